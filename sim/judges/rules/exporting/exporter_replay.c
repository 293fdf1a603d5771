/* Checker exporter-replay: the rule at the end says what it demands.
 *
 * That a replay delivers nothing twice, and nothing before its position, is export-order's rule.
 * Evidence: facts PLUGIN_CONTRACT (replays) and PLUGIN_RETURN; committed records.
 * Memory: the export ledger's. */
#include "sim/judges/rule.h"

__attribute__((noinline))
static void check_gap(struct sim_judges *b, const struct judge_delivery *delivery) {
    const struct judge_slot *slot = delivery->slot;
    const struct judge_ledger *ledger = judge_ledger(b, delivery->partition, delivery->exporter);
    judge_weigh(b, RULE_EXPORTER_REPLAY);
    for (wg_position at = slot->last_ok + 1; at < delivery->position && at <= slot->replay_to;
         at++) {
        if (judge_ledger_takes(b, delivery->partition, ledger, at)) {
            judge_violate(b, RULE_EXPORTER_REPLAY, sim_reason_position("replay-incomplete", at),
                          SIM_BLAME_ENGINE, delivery->partition, (int32_t)delivery->exporter,
                          "broker %u granted exporter %s a replay after position %lld, but did not "
                          "deliver record %lld again",
                          delivery->node, judge_exporter_id(b, delivery->exporter),
                          (long long)slot->replay_from, (long long)at);
            return;
        }
    }
}

static void on_delivery(struct sim_judges *b, const struct judge_delivery *delivery) {
    if (delivery->slot->last_ok < delivery->slot->replay_to) {
        check_gap(b, delivery);
    }
}

static void on_contract(struct sim_judges *b, const struct sim_fact *fact) {
    const struct judge_slot *slot =
        &judge_ledger(b, fact->partition, (uint32_t)fact->b)->slots[fact->node];
    if (fact->c != SIM_CONTRACT_REPLAY_REFUSED) {
        return;
    }
    judge_weigh(b, RULE_EXPORTER_REPLAY);
    wg_position stored = slot->stored > slot->max_ack ? slot->stored : slot->max_ack;
    if (slot->stored > 0 && (wg_position)fact->d >= stored) {
        judge_violate(b, RULE_EXPORTER_REPLAY,
                      sim_reason_position("replay-refused", (wg_position)fact->d), SIM_BLAME_ENGINE,
                      fact->partition, (int32_t)fact->b,
                      "broker %u refused exporter %s a replay after position %lld, although its "
                      "stored position %lld keeps those records in the log",
                      fact->node, judge_exporter_id(b, (uint32_t)fact->b), (long long)fact->d,
                      (long long)slot->stored);
    }
}

const struct judge_rule judge_exporter_replay_rule = {
    .id = "exporter-replay",
    .demand = "After a replay was granted, the exporter gets every record after the requested "
              "position that its filters accept. A replay of unacknowledged records is never "
              "rejected.",
    .scope = "Exporters that call `requestReplay` (since Zeebe 8.10), until they are closed.",
    .on = {.fact[SIM_FACT_PLUGIN_CONTRACT] = on_contract,
           .delivery = on_delivery,
           .filtered = on_delivery},
};
