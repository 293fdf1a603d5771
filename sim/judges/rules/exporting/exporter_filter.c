/* Checker exporter-filter: the rule at the end says what it demands.
 *
 * The export ledger takes both filters from what the host saw the exporter do, so a record that the
 * engine withholds without their consent violates export-at-least-once. This is the converse.
 * Evidence: facts PLUGIN_CONTRACT (intents) and PLUGIN_RETURN; committed records.
 * Memory: 2 KiB for each instance that filters intents. */
#include "sim/base/memory.h"
#include "sim/judges/rule.h"

#include <stdlib.h>

/* Of the last instance that set any: during an upgrade, brokers filter differently. */
struct intents {
    uint64_t instance, incarnation;
    uint64_t *rejected; /* by value type */
};

static struct intents *intents_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                  uint64_t exporter) {
    return judge_state(b, RULE_EXPORTER_FILTER,
                       judge_replica_number(b, node, p) * b->exporter_count + (uint32_t)exporter);
}

static void release(void *state) { free(((struct intents *)state)->rejected); }

static void on_contract(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c != SIM_CONTRACT_INTENTS) {
        return;
    }
    struct intents *intents = intents_of(b, fact->node, fact->partition, fact->b);
    uint64_t incarnation = b->brokers[fact->node].incarnation;
    if (intents->rejected == NULL || intents->instance != fact->a ||
        intents->incarnation != incarnation) {
        free(intents->rejected);
        *intents = (struct intents){fact->a, incarnation,
                                    sim_must_zeros((UINT8_MAX + 1) * sizeof(uint64_t))};
    }
    intents->rejected[fact->d] = *(const uint64_t *)fact->ptr;
}

__attribute__((noinline))
static void check_intent(struct sim_judges *b, const struct judge_delivery *delivery) {
    const struct intents *intents =
        intents_of(b, delivery->node, delivery->partition, delivery->exporter);
    const struct judge_canon_record *record =
        judge_canon_record(judge_canon(b, delivery->partition), delivery->position);
    if (record == NULL || intents->rejected == NULL ||
        intents->instance != delivery->slot->instance ||
        intents->incarnation != delivery->slot->incarnation) {
        return;
    }
    judge_weigh(b, RULE_EXPORTER_FILTER);
    if (!wg_intent_passes(intents->rejected[record->value_type], record->intent)) {
        judge_violate(b, RULE_EXPORTER_FILTER,
                      sim_reason_position("rejected-intent-delivered", delivery->position),
                      SIM_BLAME_ENGINE, delivery->partition, (int32_t)delivery->exporter,
                      "broker %u delivered record %lld to exporter %s, whose filter rejects its "
                      "intent",
                      delivery->node, (long long)delivery->position,
                      judge_exporter_id(b, delivery->exporter));
    }
}

static void on_delivery(struct sim_judges *b, const struct judge_delivery *delivery) {
    if (judge_ledger(b, delivery->partition, delivery->exporter)->filters_more) {
        check_intent(b, delivery);
    }
}

static void on_filtered(struct sim_judges *b, const struct judge_delivery *filtered) {
    const struct judge_ledger *ledger = judge_ledger(b, filtered->partition, filtered->exporter);
    uint64_t position = (uint64_t)filtered->position;
    judge_weigh(b, RULE_EXPORTER_FILTER);
    if (filtered->duplicate && filtered->position > ledger->prefix &&
        judge_ledger_takes(b, filtered->partition, ledger, filtered->position) &&
        !judge_bits_get(&ledger->durable, position) &&
        !judge_bits_get(&ledger->passed_over, position)) {
        judge_violate(b, RULE_EXPORTER_FILTER,
                      sim_reason_position("accepted-record-filtered", filtered->position),
                      SIM_BLAME_PLUGIN, filtered->partition, (int32_t)filtered->exporter,
                      "on broker %u, acceptRecord of exporter %s rejected record %lld, which it "
                      "had accepted before but not stored",
                      filtered->node, judge_exporter_id(b, filtered->exporter),
                      (long long)filtered->position);
    }
}

const struct judge_rule judge_exporter_filter_rule = {
    .id = "exporter-filter",
    .demand = "An exporter gets no record whose intent its filter rejects. Its `acceptRecord` does "
              "not reject a record that it accepted before, unless that record is stored.",
    .scope = "Exporters that use `acceptIntent` (since Zeebe 8.7) or `acceptRecord` (since 8.10). "
             "In external storage, a record that is lost this way violates ack-soundness. After "
             "an upgrade, `acceptRecord` may decide differently.",
    .blame = "engine for intents; plugin for `acceptRecord`",
    .copies = JUDGE_PER_REPLICA_STREAM,
    .bytes = sizeof(struct intents),
    .release = release,
    .on = {.fact[SIM_FACT_PLUGIN_CONTRACT] = on_contract,
           .delivery = on_delivery,
           .filtered = on_filtered},
};
