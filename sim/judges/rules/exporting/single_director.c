/* Judge single-director: the rule at the end says what it demands.
 *
 * Sound: directors are opened active only by the installed leader of a term, and a term has one.
 * Evidence: claim DIRECTOR (a=mode, b=term); fact PLUGIN_CALL (export).
 * Memory: 16 bytes per term with an active director. */
#include "sim/judges/rule.h"

#define OPENED_ACTIVE 1u

static void release(void *state) { judge_terms_free(state); }

static void on_claim(struct sim_judges *b, wg_node_id node,
                               const struct wg_claim *claim) {
    if (claim->a != OPENED_ACTIVE) {
        return;
    }
    judge_weigh(b, RULE_SINGLE_DIRECTOR);
    struct judge_terms *active = judge_state(b, RULE_SINGLE_DIRECTOR, claim->partition - 1);
    uint64_t first = judge_terms_first(active, claim->b, node);
    if (first != node) {
        judge_violate(b, RULE_SINGLE_DIRECTOR, sim_reason("two-directors"), SIM_BLAME_ENGINE,
                      claim->partition, -1,
                      "brokers %llu and %u both opened an active director in term %llu",
                      (unsigned long long)first, node, (unsigned long long)claim->b);
    }
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c != WG_PLUGIN_EXPORT) {
        return;
    }
    if (judge_replica(b, fact->node, fact->partition)->director != OPENED_ACTIVE) {
        judge_violate(b, RULE_SINGLE_DIRECTOR,
                      sim_reason_position("no-active-director", (wg_position)fact->d),
                      SIM_BLAME_ENGINE, fact->partition, (int32_t)fact->b,
                      "broker %u exported record %lld without an active director", fact->node,
                      (long long)fact->d);
    }
}

const struct judge_rule judge_single_director_rule = {
    .id = "single-director",
    .demand =
        "A partition has at most one active exporter director in each term, and only a replica "
        "with an active director exports.",
    .scope =
        "All terms. A deposed leader may continue exporting in its old term until its director "
        "closes.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct judge_terms),
    .release = release,
    .on = {.fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .claim[WG_CLAIM_DIRECTOR] = on_claim},
};
