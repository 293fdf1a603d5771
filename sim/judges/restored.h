/* What judges know after the cluster was restored from a backup: everything that follows from the
 * committed log up to the checkpoint, and nothing of what came behind it.
 *
 * The log is kept as judges have heard it, in runs whose scenario restores one. At the fact
 * RESTORED models and judges are as at the start of a run; then they hear the log again up to the
 * checkpoint, each entry at its time. What is found now was judged then: nobody speaks meanwhile.
 * A purge is the same with an empty log.
 * Facts about the world (clocks, faults, sinks) stay as they are.
 *
 * Memory, paged: about 150 bytes per committed record, for ever. */
#ifndef SIM_JUDGES_RESTORED_H
#define SIM_JUDGES_RESTORED_H

#include "sim/judges/models/committed_log.h"

/* An entry as it was committed. */
struct judge_heard {
    wg_time at;
    wg_partition_id partition;
    wg_term committed_in; /* judge_canon_committed_in */
    bool asks_for_checkpoint;
    int64_t checkpoint;
    uint64_t offset; /* of the entry, followed by its records, jobs, details and values */
};

void judge_heard_keep(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry);
void judge_heard_free(struct sim_judges *b);
/* Handler of RESTORED. */
void judge_restored(struct sim_judges *b, const struct sim_fact *fact);

#endif
