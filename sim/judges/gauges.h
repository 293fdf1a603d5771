/* What reports read off the judges' models. Reading changes nothing. */
#ifndef SIM_JUDGES_GAUGES_H
#define SIM_JUDGES_GAUGES_H

#include "sim/judges/judge.h"

/* How one exporter stands in one partition. Positions are 0 before the first. */
struct sim_export_gauge {
    wg_position position;     /* as stored where it was opened last: on the leader */
    wg_position complete;     /* its sink lacks nothing up to here */
    wg_position delivered;    /* the last record that it has accepted */
    wg_position sink_highest; /* the last record that its sink has */
    wg_node_id node;          /* where it was opened last */
    uint32_t instances;       /* opened so far */
};
struct sim_export_gauge sim_gauge_export(const struct sim_judges *b, wg_partition_id p,
                                         uint32_t exporter);
/* Deliveries and duplicates so far; valid as long as the judges. */
const struct sim_export_stats *sim_gauge_counts(const struct sim_judges *b, wg_partition_id p,
                                                uint32_t exporter);
/* Behind which position its instance on that broker has begun. */
wg_position sim_gauge_start(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                            uint32_t exporter);
/* Whether it has storage of its own, so that accepted calls stand in for the sink. */
bool sim_gauge_is_unseen(const struct sim_judges *b, wg_partition_id p, uint32_t exporter);
bool sim_gauge_is_stored(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                         wg_position position);
/* Whether the sink has got a record in (after, last]. True if a restore or an unseen sink hides
 * that, unless the range is empty. */
bool sim_gauge_may_have_stored(const struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                               wg_position after, wg_position last);
/* Whether a call of it has not been answered yet. */
bool sim_gauge_waits(const struct sim_judges *b, wg_partition_id p, uint32_t exporter);

/* Records that the exporter has acknowledged and that its sink does not have now. */
uint64_t sim_gauge_unstored(const struct sim_judges *b, wg_partition_id p, uint32_t exporter);

/* The first stretch of records that the sink lacks although the exporter's position has passed
 * them; 0 = there is none. */
struct sim_loss_gauge {
    wg_position first, first_end;
};
struct sim_loss_gauge sim_gauge_loss(const struct sim_judges *b, wg_partition_id p,
                                     uint32_t exporter);

/* The sink at the end of the run. A count that is not known is a lower bound. */
struct sim_sink_count {
    uint64_t stored_twice, skipped, lost, missed;
    uint64_t skipped_by_configuration;
    bool stored_twice_known, lost_known;
    bool forbids_duplicates; /* its service */
    uint64_t extra_copies; /* of the records that are stored twice, if those are known */
    uint64_t added_rows, added_copies; /* in `sink.contents`, of records after the scenario's end */
    uint64_t lost_acknowledged;
    wg_position first_lost, last_lost;
};
/* The first record that is stored twice, or 0. */
wg_position sim_gauge_first_copy(const struct sim_judges *b, wg_partition_id p, uint32_t exporter);
struct sim_sink_count sim_gauge_sink(const struct sim_judges *b, wg_partition_id p,
                                     uint32_t exporter);

/* How many jobs the partition's committed log has completed. */
uint64_t sim_gauge_jobs_completed(const struct sim_judges *b, wg_partition_id p);
/* How many process instances are open in it. */
uint64_t sim_gauge_open_instances(const struct sim_judges *b, wg_partition_id p);
uint64_t sim_gauge_banned_instances(const struct sim_judges *b, wg_partition_id p);
/* By its committed log. */
struct sim_instance_tally {
    uint64_t started, completed, terminated, incidents, resolved;
};
struct sim_instance_tally sim_gauge_instance_tally(const struct sim_judges *b, wg_partition_id p);
/* Whether that request has created an instance there. Known only with `clients_retry`. */
bool sim_gauge_has_created(const struct sim_judges *b, wg_partition_id p, uint64_t request_id);

/* When the leader last sent a follower a chunk of a snapshot for the first time; 0 = never. */
wg_time sim_gauge_transfer_advanced(const struct sim_judges *b, wg_partition_id p);
/* When the replica last installed its services, which starts a new snapshot period. */
wg_time sim_gauge_services_since(const struct sim_judges *b, wg_node_id node, wg_partition_id p);

/* Bytes of the entries in that replica's log: all, and those with records behind `position`. */
uint64_t sim_gauge_log_used(const struct sim_judges *b, wg_node_id node, wg_partition_id p);
uint64_t sim_gauge_log_behind(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                              wg_position position);
/* The indexes with which its log and the second segment begin, and the last one; 0 = none. */
struct sim_log_extent {
    wg_index first, second_segment, last;
};
struct sim_log_extent sim_gauge_log_extent(const struct sim_judges *b, wg_node_id node,
                                           wg_partition_id p);
/* The partition whose log segment that path names, 0 = it is another file. */
wg_partition_id sim_gauge_segment_partition(const char *path);
bool sim_gauge_backup_holds(const struct sim_judges *b, wg_node_id node, wg_partition_id p);
/* Whether a backup is still in progress although its partition has begun a later one. */
bool sim_gauge_has_overtaken_backup(const struct sim_judges *b);
/* With continuous backups, the position up to which the log may be compacted; 0 = no backup yet. */
wg_position sim_gauge_backed_up(const struct sim_judges *b, wg_partition_id p);
/* The first position after the snapshot of the backup that this broker took; 0 = unknown. */
wg_position sim_gauge_backup_start(const struct sim_judges *b, wg_partition_id p, wg_node_id node,
                                   int64_t id);

#endif
