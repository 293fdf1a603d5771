/* Judge position-progress: the rule at the end says what it demands.
 *
 * Sound: an acknowledgement is applied with the answer of its call, and a record that a filter
 * refuses moves the position at once if nothing is under way. In a soft pause an acknowledgement is
 * under way until the end, and what is refused behind it moves nothing, as in Zeebe. An exporter
 * that was disabled is handed records until its director comes to the news; so long that one may be
 * held up by it.
 * Evidence: facts PLUGIN_CALL, PLUGIN_RETURN, PLUGIN_ACK, PLUGIN_FILTER and committed records
 * (judge_ledger_earned) against claims EXPORTER_START and EXPORTER_POSITION. Memory: 56 bytes per
 * stream. */
#include "sim/judges/rule.h"

#define LOOK_EVERY WG_SECOND
#define LIMIT (10 * WG_SECOND)
#define LONGEST_CALL WG_MINUTE

struct claimed {
    wg_time next_look;
    wg_time since;    /* `earned` was more than the position then */
    wg_position earned; /* 0 = nothing is outstanding */
    wg_node_id leader;
    uint64_t instance; /* of the exporter there: the next one begins where the state does */
    uint64_t process;  /* that broker's: numbers of instances begin anew */
    bool told;
};

/* Whether the leader's director has begun another job since then, or has been idle for a minute.
 * What a call acknowledges counts when its job ends, and a long call of any partition may hold the
 * thread that the job needs. */
static bool has_gone_on(const struct sim_judges *b, wg_partition_id p, wg_node_id leader,
                        wg_time since) {
    wg_time begun = 0, last = judge_disturbed(b, judge_at_broker(leader), SIM_BY(LONG_CALL)).until;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        const struct judge_ledger *ledger = judge_ledger(b, p, e);
        wg_time own = ledger->slots[leader].called;
        begun = own > begun ? own : begun;
        last = ledger->last_call > last ? ledger->last_call : last;
    }
    return begun > since || b->now - last >= LONGEST_CALL;
}

/* Since when the position is behind, or since a disabled exporter was called last. */
static wg_time behind_since(const struct sim_judges *b, wg_partition_id p, wg_node_id leader,
                            const struct claimed *claimed) {
    wg_time since = claimed->since;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        wg_time called = judge_ledger(b, p, e)->slots[leader].called;
        since = !judge_enabled_runs(b, leader, p, e) && called > since ? called : since;
    }
    return since;
}

static void look_at(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                    struct claimed *claimed, wg_node_id leader) {
    judge_weigh(b, RULE_POSITION_PROGRESS);
    const struct judge_slot *slot = &judge_ledger(b, p, exporter)->slots[leader];
    wg_position stored = slot->stored;
    wg_position earned = judge_ledger_earned(b, leader, p, exporter);
    if (claimed->earned == 0 || stored >= claimed->earned || claimed->leader != leader ||
        claimed->instance != slot->instance || claimed->process != slot->incarnation) {
        claimed->earned = earned > stored && earned > 0 ? earned : 0;
        claimed->since = b->now;
        claimed->leader = leader;
        claimed->instance = slot->instance;
        claimed->process = slot->incarnation;
        claimed->told = false;
        return;
    }
    wg_time since = behind_since(b, p, leader, claimed);
    if (b->now - since >= LIMIT && !claimed->told && has_gone_on(b, p, leader, since)) {
        claimed->told = judge_violate(
            b, RULE_POSITION_PROGRESS,
            JUDGE_WHERE(sim_reason("position-stalled"), judge_at_broker(leader), b->now - LIMIT),
            SIM_BLAME_ENGINE, p, (int32_t)exporter,
            "on broker %u, the position of exporter %s has stayed at %lld for %lld s, although the "
            "exporter acknowledged the records up to %lld",
            leader, judge_exporter_id(b, exporter), (long long)stored,
            (long long)((b->now - claimed->since) / WG_SECOND), (long long)claimed->earned);
    }
}

__attribute__((noinline))
static void look(struct sim_judges *b, wg_partition_id p) {
    wg_node_id leader = judge_leader(b, p);
    bool moves = leader != WG_NODE_NONE && judge_exporting_moves(b, leader, p) &&
                 judge_ledger_refuser(b, p) < 0;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct claimed *claimed =
            judge_state(b, RULE_POSITION_PROGRESS, judge_stream_number(b, p, e));
        if (moves && judge_enabled_runs(b, leader, p, e)) {
            look_at(b, p, e, claimed, leader);
        } else {
            claimed->earned = 0;
        }
    }
}

/* The positions earned so far ignore this exporter, which may slow the director down. */
static void note_opened(struct sim_judges *b, wg_partition_id p) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        struct claimed *claimed =
            judge_state(b, RULE_POSITION_PROGRESS, judge_stream_number(b, p, e));
        claimed->earned = 0;
    }
}

static void on_fact(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id p = fact->partition;
    if (b->setup->exporter_count == 0 || p < 1 || p > b->setup->partition_count) {
        return;
    }
    if (fact->kind == SIM_FACT_PLUGIN_RETURN && fact->c == (WG_PLUGIN_OPEN << 8 | WG_PLUGIN_OK)) {
        note_opened(b, p);
    }
    struct claimed *first = judge_state(b, RULE_POSITION_PROGRESS, judge_stream_number(b, p, 0));
    if (b->now >= first->next_look) {
        first->next_look = b->now + LOOK_EVERY;
        look(b, p);
    }
}

const struct judge_rule judge_position_progress_rule = {
    .id = "position-progress",
    .demand =
        "The stored position of an exporter advances within 10 s to the position it acknowledged, "
        "and past any skipped records that follow.",
    .scope = "Every exporter on the leader, while exporting is not paused and no exporter fails or "
             "hangs. An acknowledgement takes effect when its call ends. The 10 s begin again "
             "when an exporter is opened.",
    .copies = JUDGE_PER_STREAM,
    .bytes = sizeof(struct claimed),
    .on = {.fact[SIM_FACT_MESSAGE_DELIVERED] = on_fact,
           .fact[SIM_FACT_REQUEST] = on_fact,
           .fact[SIM_FACT_PLUGIN_RETURN] = on_fact},
};
