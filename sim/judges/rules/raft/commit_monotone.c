/* Judge commit-monotone: the rule at the end says what it demands.
 *
 * Sound: raft only ever raises the commit index; it is not persisted.
 * Evidence: claim COMMIT (a=commit index).
 * Memory: one index per replica, kept by the models. */
#include "sim/judges/rule.h"

static void on_commit(struct sim_judges *b, wg_node_id node,
                                const struct wg_claim *claim) {
    wg_index before = judge_replica(b, node, claim->partition)->commit;
    judge_weigh(b, RULE_COMMIT_MONOTONE);
    if (claim->a < before) {
        judge_violate(b, RULE_COMMIT_MONOTONE, sim_reason_entry("commit-index-lowered", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u lowered its commit index from %llu to %llu", node,
                      (unsigned long long)before, (unsigned long long)claim->a);
    }
}

const struct judge_rule judge_commit_monotone_rule = {
    .id = "commit-monotone",
    .demand = "A replica's commit index never decreases while its process is running.",
    .scope = "Every replica, from the start of a broker process to its end.",
    .on = {.claim_before[WG_CLAIM_COMMIT] = on_commit},
};
