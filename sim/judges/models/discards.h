/* Counts the committed records that restores, purges and forced changes remove from the log. */
#ifndef SIM_JUDGES_MODELS_DISCARDS_H
#define SIM_JUDGES_MODELS_DISCARDS_H

#include "sim/base/fates.h"
#include "sim/judges/judge.h"

struct judge_entry;

/* The entries that one restore removes. All-zero is none. */
struct judge_removal {
    uint64_t records, instances;
    wg_time first_at, last_at;
};
/* In the order of their commits. */
void judge_removal_add(struct judge_removal *removal, const struct judge_entry *entry, wg_time at);

/* The log has gone back, but the ledgers have not. `ends` has each partition's last position
 * before the fact RESTORED. */
void judge_discards_restored(struct sim_judges *b, const struct sim_fact *fact,
                             const wg_position *ends, struct judge_removal removal);
/* A forced change has lost the records after `kept`, which ends the run. */
void judge_discards_forced(struct sim_judges *b, wg_partition_id p, wg_position kept);
/* With the last restore, the sink went back to a dump that ends at `last`. */
void sim_judges_dump_loaded(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                            wg_position last);

struct sim_discards sim_gauge_discards(const struct sim_judges *b);

/* Of one exporter, in all partitions. */
struct sim_fates {
    uint64_t of[SIM_FATES];
    uint64_t orphans; /* discarded records that the sink still had right afterwards */
    bool are_orphans_unknown;
};
struct sim_fates sim_gauge_fates(const struct sim_judges *b, uint32_t exporter);

#endif
