/* Judge duplicates: the rule at the end says what it demands.
 *
 * Sound: a director starts behind its stored position (export-position judges that) and reads on. A
 * deposed leader that still exports repeats what its successor delivered: that is failover too. A
 * call that did not return is no delivery; a sink may still have got it.
 * Evidence: facts PLUGIN_CALL, PLUGIN_RETURN, BROKER_END; claims EXPORTER_START, SNAPSHOT_RECEIVED.
 * Memory: one bit per record and exporter above the rollback horizon (export ledger). */
#include "sim/judges/rule.h"

static uint32_t cause_of(const struct judge_ledger *ledger, const struct judge_delivery *delivery) {
    const struct judge_slot *slot = delivery->slot;
    if (delivery->position <= slot->last_ok) {
        return SIM_DUP_UNEXPLAINED; /* a retry comes only where the attempt failed: no delivery */
    }
    if (delivery->position <= slot->replay_to) {
        return SIM_DUP_REPLAY;
    }
    if (slot->has_start && delivery->position <= slot->start) {
        return SIM_DUP_UNEXPLAINED;
    }
    if (delivery->position > slot->repeats.up_to && ledger->instances > 1) {
        return SIM_DUP_FAILOVER; /* a deposed leader and its successor export side by side */
    }
    return judge_repeats_cause(&slot->repeats, delivery->position);
}

static void on_delivery(struct sim_judges *b, const struct judge_delivery *delivery) {
    if (!delivery->duplicate) {
        return;
    }
    judge_weigh(b, RULE_DUPLICATES);
    struct judge_ledger *ledger = judge_ledger(b, delivery->partition, delivery->exporter);
    uint32_t cause = cause_of(ledger, delivery);
    ledger->stats.by_cause[cause]++;
    if (cause == SIM_DUP_UNEXPLAINED) {
        judge_violate(b, RULE_DUPLICATES,
                      sim_reason_position("redelivered-without-cause", delivery->position),
                      SIM_BLAME_ENGINE, delivery->partition, (int32_t)delivery->exporter,
                      "broker %u delivered record %lld to exporter %s again without a cause (the "
                      "instance started at position %lld and had received records up to %lld)",
                      delivery->node, (long long)delivery->position,
                      judge_exporter_id(b, delivery->exporter), (long long)delivery->slot->start,
                      (long long)delivery->slot->last_ok);
    }
}

const struct judge_rule judge_duplicates_rule = {
    .id = "duplicates",
    .demand =
        "A record is delivered again only if a new director started at an earlier position, after "
        "a failover, a restart, a power loss, a restore or a received snapshot, or if the "
        "exporter requested a replay. Even then only records above that position are repeated, in "
        "order and once each.",
    .scope = "All successful export calls. A retry after a failed call is not a duplicate.",
    .on = {.delivery = on_delivery},
};
