/* Judge election-safety: the rule at the end says what it demands.
 *
 * Sound: a leader needs the votes of a majority, each node votes once per term and keeps its vote
 * over restarts, and two majorities share a node.
 * Evidence: claim ROLE with role leader (a=role, b=term).
 * Memory: 16 bytes per term with a leader. */
#include "sim/judges/rule.h"

static void release(void *state) { judge_terms_free(state); }

static void on_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->a != WG_ROLE_LEADER) {
        return;
    }
    judge_weigh(b, RULE_ELECTION_SAFETY);
    struct judge_terms *leaders = judge_state(b, RULE_ELECTION_SAFETY, claim->partition - 1);
    uint64_t first = judge_terms_first(leaders, claim->b, node);
    if (first != node) {
        judge_violate(b, RULE_ELECTION_SAFETY, sim_reason("two-leaders"), SIM_BLAME_ENGINE,
                      claim->partition, -1, "brokers %llu and %u were both leader in term %llu",
                      (unsigned long long)first, node, (unsigned long long)claim->b);
    }
}

const struct judge_rule judge_election_safety_rule = {
    .id = "election-safety",
    .demand = "A partition has at most one leader in each term.",
    .scope = "Every partition and term, across restarts and wiped disks.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct judge_terms),
    .release = release,
    .on = {.claim[WG_CLAIM_ROLE] = on_role},
};
