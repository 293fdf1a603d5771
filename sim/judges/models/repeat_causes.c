/* Finds the cause of repeated deliveries (see repeat_causes.h). */
#include "sim/judges/models/repeat_causes.h"

#include "sim/judges/models/models.h"

void judge_repeats_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (uint32_t i = 0; i < b->partition_count * b->exporter_count; i++) {
        struct judge_ledger *ledger = &b->ledgers[i];
        struct judge_repeat_history *history = &ledger->repeats;
        if (ledger->instances > 0 && ledger->last_node == fact->node && !history->ended) {
            history->ended = true;
            history->ended_at = b->now;
            history->lost_power = fact->b == SIM_END_POWER_LOSS;
        }
    }
}

static uint32_t cause_of_opening(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                 const struct judge_ledger *ledger) {
    const struct judge_repeat_history *history = &ledger->repeats;
    const struct judge_broker *broker = &b->brokers[node];
    bool same_broker = ledger->last_node == node;
    if (ledger->instances == 0) {
        return SIM_DUP_UNEXPLAINED;
    }
    if (history->restored) {
        return SIM_DUP_RESTORE;
    }
    if (same_broker ? ledger->last_incarnation != broker->incarnation
                    : history->ended && broker->started_at >= history->ended_at) {
        bool lost_power =
            broker->last_end == SIM_END_POWER_LOSS || (same_broker && history->lost_power);
        return lost_power ? SIM_DUP_POWER_LOSS : SIM_DUP_RESTART;
    }
    if (!same_broker) {
        return SIM_DUP_FAILOVER;
    }
    return judge_replica(b, node, p)->received ? SIM_DUP_SNAPSHOT_INSTALL
                                               : SIM_DUP_DIRECTOR_RESTART;
}

struct judge_repeats judge_repeats_open(const struct sim_judges *b, wg_node_id node,
                                        wg_partition_id p, struct judge_ledger *ledger) {
    struct judge_repeat_history *history = &ledger->repeats;
    struct judge_repeats repeats = {.cause = cause_of_opening(b, node, p, ledger),
                                    .up_to = history->delivered};
    if (ledger->instances > 0 && !history->restored) {
        repeats.inherited_cause = judge_repeats_cause(&history->last, history->last.up_to);
        repeats.inherited_from = judge_slot_progress(&ledger->slots[ledger->last_node]);
        repeats.inherited_to = history->last.up_to;
    }
    *history = (struct judge_repeat_history){.last = repeats, .delivered = history->delivered};
    return repeats;
}

uint32_t judge_repeats_cause(const struct judge_repeats *repeats, wg_position position) {
    bool inherited = position > repeats->inherited_from && position <= repeats->inherited_to;
    return inherited ? repeats->inherited_cause : repeats->cause;
}
