/* Judge committed-durable: the rule at the end says what it demands.
 *
 * Sound: with direct flush a leader flushes before it announces and a follower before it
 * acknowledges. The announcing claim may be heard before the end of the sync of its own job: a
 * majority that lacks only the claimer's own disk is waited for, until a later job of the claimer
 * speaks or exports; if the claimer dies first the claim was never announced to anybody and is void
 * (the entry may still become committed later). An announced entry that stands in no file is filed
 * here too.
 * Evidence: claim COMMIT; facts DISK_WRITE, DISK_SYNCED, DISK_REMOVED, DISK_POWER_LOST
 * (disk_mirror.c).
 * Memory: one index per replica; committed_log.c keeps the first announcement. */
#include "sim/judges/rule.h"

static void on_unstored(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                        wg_index announced, wg_index missing) {
    judge_violate(b, RULE_COMMITTED_DURABLE, sim_reason_entry("not-on-own-disk", missing),
                  SIM_BLAME_ENGINE, p, -1,
                  "broker %u announced index %llu as committed, but entry %llu is not on its disk",
                  node, (unsigned long long)announced, (unsigned long long)missing);
}

static void on_undurable(struct sim_judges *b, wg_node_id node, wg_partition_id p, wg_index index,
                         uint32_t holders) {
    if (!b->setup->budget_exceeded) {
        judge_violate(b, RULE_COMMITTED_DURABLE, sim_reason_entry("not-on-majority", index),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u announced index %llu as committed while it was durable on %u of "
                      "%u replicas",
                      node, (unsigned long long)index, holders,
                      judge_members_at(b, node, p)->member_count);
    }
}

/* The model has looked who holds it. */
static void on_announced(struct sim_judges *b, wg_node_id node, wg_partition_id p, wg_index index) {
    (void)node, (void)p, (void)index;
    judge_weigh(b, RULE_COMMITTED_DURABLE);
}

const struct judge_rule judge_committed_durable_rule = {
    .id = "committed-durable",
    .demand =
        "When a replica announces an index as committed, the entry is durable on a majority of the "
        "partition's voters at that moment: of both the old and the new ones in a joint "
        "configuration.",
    .scope =
        "The first announcement of each index, by leader or follower. A replica whose persisted "
        "snapshot covers the index has the entry. One that a forced change has deleted counts "
        "with what it had stored. Not checked if the scenario deliberately exceeds "
        "the fault budget.",
    .on = {.unstored = on_unstored, .undurable = on_undurable, .announced = on_announced},
};
