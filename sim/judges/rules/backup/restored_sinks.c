/* Judge restored-sinks: the rule at the end says what it demands.
 *
 * That nothing is missing in them is judge export-at-least-once's.
 * Evidence: facts SINK_RESTORED, which follow RESTORED; committed entries. */
#include "sim/judges/rule.h"

static void on_restored(struct sim_judges *b, const struct sim_fact *fact) {
    wg_position last = judge_canon(b, fact->partition)->last_position;
    judge_weigh(b, RULE_RESTORED_SINKS);
    if ((wg_position)fact->b > last) {
        judge_violate(b, RULE_RESTORED_SINKS, sim_reason("sink-ahead-of-log"), SIM_BLAME_ENGINE,
                      fact->partition, (int32_t)fact->a,
                      "the sink of exporter %s was restored with records up to %lld, but the "
                      "restored log ends at record %lld",
                      judge_exporter_id(b, (uint32_t)fact->a), (long long)fact->b, (long long)last);
    }
}

const struct judge_rule judge_restored_sinks_rule = {
    .id = "restored-sinks",
    .demand = "If sinks are restored together with the brokers, no sink contains a record from "
              "after the checkpoint, because the restored log reuses those positions for other "
              "records.",
    .scope = "Every simulated sink that was restored from a dump.",
    .on = {.fact[SIM_FACT_SINK_RESTORED] = on_restored}};
