/* Judge sink-content: the rule at the end says what it demands.
 *
 * Sound: a committed record never changes, so a document that does depends on who exported it, as
 * with a counter that was not stored together with the position.
 * Evidence: facts SINK_HOLDS. Memory: that of the holdings. */
#include "sim/judges/rule.h"

static void on_holds(struct sim_judges *b, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->a;
    judge_weigh(b, RULE_SINK_CONTENT);
    if (judge_ledger(b, fact->partition, exporter)->holdings.has_changed) {
        judge_violate(
            b, RULE_SINK_CONTENT,
            sim_reason_position(fact->d == SIM_HOLD_REPLACED ? "overwritten" : "copy-differs",
                                (wg_position)fact->b),
            SIM_BLAME_PLUGIN, fact->partition, (int32_t)exporter,
            "exporter %s %s record %lld with other content", judge_exporter_id(b, exporter),
            fact->d == SIM_HOLD_REPLACED ? "overwrote" : "stored a second copy of",
            (long long)fact->b);
    }
}

const struct judge_rule judge_sink_content_rule = {
    .id = "sink-content",
    .demand = "A record that is written to a service again has the same document as before.",
    .scope = "Simulated services; documents that stand for one record.",
    .blame = "plugin",
    .on = {.fact[SIM_FACT_SINK_HOLDS] = on_holds},
};
