/* Makes runs compact their logs although their load fills no segment (docs/reference/moments.md).
 *
 * A real cluster's current segment is partly used. So the seed chooses when the first segment of
 * each partition has no room left, and a segment ends once more after healing. The files keep their
 * real size, and the part that earlier entries would fill stays empty. */
#ifndef SIM_RUN_SEGMENT_ENDS_H
#define SIM_RUN_SEGMENT_ENDS_H

struct sim_cluster;
struct sim_segment_ends;

/* NULL, which the other functions accept, if the scenario was written for a release in which
 * segments ended only when they were full. */
struct sim_segment_ends *sim_segment_ends_new(struct sim_cluster *c);
void sim_segment_ends_free(struct sim_segment_ends *ends);
/* Each second of the chaos phase. */
void sim_segment_ends_tick(struct sim_segment_ends *ends);

/* After healing: ends the segment of each replica that has only one. Returns false if the scenario
 * needs or allows no further compaction. */
bool sim_segment_ends_demand_compaction(struct sim_segment_ends *ends);
/* Whether a replica needs more entries before it may delete a segment. */
bool sim_segment_ends_lack_entries(const struct sim_segment_ends *ends);
/* Whether a replica has deleted none since the demand. */
bool sim_segment_ends_await_compaction(const struct sim_segment_ends *ends);

bool sim_has_compacted(const struct sim_cluster *c);
/* At the end of a run: records that retention was not checked, if it had load and no compaction. */
void sim_note_missing_compaction(const struct sim_cluster *c);

#endif
