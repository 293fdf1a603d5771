/* Judge export-order, in detail: within one active exporter instance successful exports strictly
 * increase in position, each record once. Records go to the exporters one at a time: after a failed
 * attempt the next call is the same record at the same exporter, not an earlier or later one in the
 * row and not another record, unless that exporter has acknowledged the record meanwhile; and
 * exporters take turns in one order, which the calls that open them show.
 *
 * Scope: each director incarnation on each broker by itself; timers may come in between.
 * Sound: the director reads committed records in order, one at a time; a retry starts at the
 * failing exporter; the order of exporters is chosen when it starts.
 * Blame: engine.
 * Evidence: facts PLUGIN_CALL, PLUGIN_RETURN, PLUGIN_ACK.
 * Memory: the export ledger's slot per broker, and 48 bytes per replica. */
#include "sim/judges/rule.h"

struct turns {
    wg_position position; /* record under way, 0 = none */
    uint32_t exporter;    /* called last with it */
    uint32_t failures;    /* of that call; 0 = it did not fail */
    wg_time failed_at; /* by the broker's own clock */
    uint32_t opened;      /* exporters opened so far by this process */
    wg_position offered;  /* like `position`, but it outlasts a close */
    wg_position reread;   /* `offered` at the last open call */
};

static struct turns *turns_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct turns *all = b->states[RULE_EXPORT_ORDER];
    return all + judge_replica_number(b, node, p);
}

static void on_delivery(struct sim_judges *b, const struct judge_delivery *delivery) {
    wg_position last = delivery->slot->last_ok;
    judge_weigh(b, RULE_EXPORT_ORDER);
    if (delivery->position <= last) {
        judge_violate(b, RULE_EXPORT_ORDER, sim_reason_position("out-of-order", delivery->position),
                      SIM_BLAME_ENGINE, delivery->partition, (int32_t)delivery->exporter,
                      "broker %u exported record %lld to exporter %s after record %lld in the same "
                      "instance",
                      delivery->node, (long long)delivery->position,
                      judge_exporter_id(b, delivery->exporter), (long long)last);
    }
}

__attribute__((cold, noinline))
static void complain(struct sim_judges *b, const struct sim_fact *fact, const struct turns *turns,
                     const char *reason, const char *why) {
    judge_violate(b, RULE_EXPORT_ORDER, sim_reason_position(reason, (wg_position)fact->d),
                  SIM_BLAME_ENGINE, fact->partition, (int32_t)fact->b,
                  "broker %u delivered record %lld to exporter %s after record %lld to exporter "
                  "%s, %s", fact->node,
                  (long long)fact->d, judge_exporter_id(b, (uint32_t)fact->b),
                  (long long)turns->position, judge_exporter_id(b, turns->exporter), why);
}

/* Whether the failed attempt has settled itself: its exporter acknowledged the record. */
__attribute__((cold, noinline))
static bool is_settled(const struct sim_judges *b, const struct sim_fact *fact,
                       const struct turns *turns) {
    const struct judge_slot *slot =
        &judge_ledger(b, fact->partition, turns->exporter)->slots[fact->node];
    return slot->max_ack >= turns->position;
}

static uint32_t rank_of(const struct sim_judges *b, const struct sim_fact *fact,
                        uint32_t exporter) {
    return judge_ledger(b, fact->partition, exporter)->slots[fact->node].rank;
}

/* The reader may go back for an exporter that was just opened, and then offers the last record
 * again to those whose acceptRecord rejected it. on_delivery reports any other repetition. */
__attribute__((cold, noinline))
static bool is_offered_again(const struct sim_judges *b, const struct sim_fact *fact,
                             const struct turns *turns) {
    return turns->position == turns->reread &&
           judge_ledger(b, fact->partition, (uint32_t)fact->b)->slots[fact->node].last_ok ==
               turns->position;
}

static void take_turn(struct sim_judges *b, const struct sim_fact *fact, struct turns *turns) {
    bool same = (wg_position)fact->d == turns->position;
    bool again = same && fact->b == turns->exporter;
    if (turns->failures > 0 && !again && !is_settled(b, fact, turns)) {
        complain(b, fact, turns, "failed-export-overtaken",
                 "which had failed and must be retried first");
    } else if (turns->failures > 0 && again) {
        struct judge_attempt attempt = {fact->node, fact->partition, (uint32_t)fact->b,
                                        turns->failures, (wg_position)fact->d, turns->failed_at};
        judge_tell_attempt(b, &attempt);
    } else if (same && !again &&
               rank_of(b, fact, (uint32_t)fact->b) <= rank_of(b, fact, turns->exporter) &&
               !is_offered_again(b, fact, turns)) {
        complain(b, fact, turns, "exporter-out-of-turn",
                 "which comes later in the order of exporters");
    }
    turns->failures = again ? turns->failures : 0;
    turns->position = turns->offered = (wg_position)fact->d;
    turns->exporter = (uint32_t)fact->b;
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    struct turns *turns = turns_of(b, fact->node, fact->partition);
    switch (fact->c) {
    case WG_PLUGIN_CLOSE:
    case WG_PLUGIN_DESTROY: /* the end of an incarnation, or of one exporter that is disabled */
        *turns = (struct turns){
            .opened = turns->opened, .offered = turns->offered, .reread = turns->reread};
        break;
    case WG_PLUGIN_OPEN: {
        struct judge_slot *slot =
            &judge_ledger(b, fact->partition, (uint32_t)fact->b)->slots[fact->node];
        slot->rank =
            slot->rank > 0 ? slot->rank : ++turns->opened; /* opened again: it keeps its turn */
        turns->reread = turns->offered;
        break;
    }
    case WG_PLUGIN_EXPORT:
        take_turn(b, fact, turns);
        break;
    default:
        break;
    }
}

static void on_return(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c >> 8 != WG_PLUGIN_EXPORT) {
        return;
    }
    struct turns *turns = turns_of(b, fact->node, fact->partition);
    if ((fact->c & 0xff) == WG_PLUGIN_PENDING || turns->position != (wg_position)fact->d) {
        return;
    }
    if ((fact->c & 0xff) != WG_PLUGIN_FAILED) {
        turns->failures = 0;
    } else {
        turns->failures++;
        turns->failed_at = judge_own_time(b, fact->node);
    }
}

static void on_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        *turns_of(b, fact->node, p) = (struct turns){0};
    }
}

const struct judge_rule judge_export_order_rule = {
    .id = "export-order",
    .demand =
        "An exporter instance receives each record once, in ascending order of position. Exporters "
        "are called in a fixed order. After a failed call, the same record is retried with the "
        "same exporter first, unless the exporter has acknowledged it in the meantime.",
    .scope = "Each exporter director on each broker separately. A replay restarts the order. After "
             "an exporter is opened, the last record may be offered again to those whose "
             "`acceptRecord` rejected it.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct turns),
    .on = {.fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .fact[SIM_FACT_PLUGIN_RETURN] = on_return,
           .fact[SIM_FACT_BROKER_END] = on_end,
           .delivery = on_delivery},
};
