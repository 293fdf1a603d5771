/* Judge pause-fidelity: the rule at the end says what it demands.
 *
 * In detail: each replica from the moment it has answered a request with success; from a request to
 * its answer, and after a request that failed or died with its broker, either holds. Of several
 * requests under way the last one counts: requests are carried out in order, and an answer to an
 * earlier one does not say how far the replica has come since. A wiped replica begins anew. The
 * positions of a replica without an active director follow its leader and are not judged. What is
 * true after a resume is judged only while one and the same director is active.
 * Sound: the phase is durable before the answer leaves; directors are opened with it.
 * Evidence: facts ADMIN, ADMIN_DONE, DISK_WIPED, PLUGIN_CALL, PLUGIN_ACK, BROKER_END; claims
 * EXPORTER_POSITION, EXPORTER_SETTING, EXPORTER_REMOVED, SNAPSHOT; claim EXPORTING_PHASE must
 * agree.
 * Memory: 64 bytes per replica and 32 per replica and exporter. */
#include "sim/judges/rule.h"

#define RESUME_LIMIT (10 * WG_SECOND)
#define MOST_EXPORTERS 16u /* judged after a resume */

struct pause {
    wg_position under_way; /* last record handed out */
    wg_position frozen;    /* SOFT_PAUSED: lowest position then; WG_POSITION_MAX = unknown */
    bool mixed;            /* exporters were enabled or disabled since */
    bool has_new_setting;   /* ... since its director opened */
    wg_time resumed_at;    /* 0 = nothing to be seen through */
    wg_position wanted[MOST_EXPORTERS]; /* acknowledged while positions stood still, -1 = none */
};

static struct pause *pause_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct pause *all = b->states[RULE_PAUSE_FIDELITY];
    return all + judge_replica_number(b, node, p);
}

static bool is_active(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_replica(b, node, p)->director == 1;
}

/* --- what the operator says ------------------------------------------------------------------ */

__attribute__((cold, noinline))
static wg_position lowest_stored(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    wg_position lowest = WG_POSITION_MAX;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        if (!judge_enabled_runs(b, node, p, e) || judge_enabled_on(b, node, p, e)->opens_soon) {
            continue; /* it has no row */
        }
        wg_position own = judge_ledger(b, p, e)->slots[node].stored;
        lowest = own < lowest ? own : lowest;
    }
    return lowest;
}

static void forget_wanted(struct pause *pause) {
    pause->resumed_at = 0;
    for (uint32_t e = 0; e < MOST_EXPORTERS; e++) {
        pause->wanted[e] = WG_POSITION_NONE;
    }
}

/* A phase is in force now that may be the one before; or nobody knows any more which is. */
static void on_told(struct sim_judges *b, wg_node_id node, wg_partition_id p, uint32_t before) {
    judge_weigh(b, RULE_PAUSE_FIDELITY);
    struct pause *pause = pause_of(b, node, p);
    uint32_t phase = judge_exporting_phase(b, node, p);
    bool active = is_active(b, node, p);
    if (phase == JUDGE_ANY_PHASE) {
        pause->resumed_at = 0;
    } else if (phase == WG_EXPORTING) {
        pause->resumed_at = active ? b->now : 0;
    } else if (phase == WG_EXPORTING_SOFT_PAUSED && before != phase) { /* else it stays as it was */
        pause->frozen = active ? lowest_stored(b, node, p) : WG_POSITION_MAX;
        pause->mixed = false;
    }
}

/* --- records --------------------------------------------------------------------------------- */

/* Whether an acknowledgement made while positions stood still has not come through. */
__attribute__((cold, noinline))
static void see_through(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct pause *pause = pause_of(b, node, p);
    if (pause->resumed_at == 0 || b->now < pause->resumed_at + RESUME_LIMIT) {
        return;
    }
    for (uint32_t e = 0; e < b->setup->exporter_count && e < MOST_EXPORTERS; e++) {
        wg_position stored = judge_ledger(b, p, e)->slots[node].stored;
        if (stored < pause->wanted[e] && judge_enabled_runs(b, node, p, e)) {
            judge_violate(b, RULE_PAUSE_FIDELITY, sim_reason("position-not-restored"),
                          SIM_BLAME_ENGINE, p, (int32_t)e,
                          "broker %u resumed exporting %lld s ago, but the position of exporter %s "
                          "is still %lld, although it acknowledged %lld during the pause",
                          node, (long long)((b->now - pause->resumed_at) / WG_SECOND),
                          judge_exporter_id(b, e), (long long)stored, (long long)pause->wanted[e]);
        }
    }
    forget_wanted(pause);
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c != WG_PLUGIN_EXPORT) {
        return;
    }
    struct pause *pause = pause_of(b, fact->node, fact->partition);
    wg_position position = (wg_position)fact->d;
    uint32_t phase = judge_exporting_phase(b, fact->node, fact->partition);
    if (pause->resumed_at != 0) {
        see_through(b, fact->node, fact->partition);
    }
    if (phase == WG_EXPORTING_PAUSED && position != pause->under_way) {
        judge_violate(b, RULE_PAUSE_FIDELITY,
                      sim_reason_position("exported-while-paused", position), SIM_BLAME_ENGINE,
                      fact->partition, (int32_t)fact->b,
                      "broker %u exported record %lld to exporter %s although exporting is paused "
                      "on that broker",
                      fact->node, (long long)position, judge_exporter_id(b, (uint32_t)fact->b));
    }
    if (phase == WG_EXPORTING_SOFT_PAUSED && pause->frozen == WG_POSITION_MAX) {
        pause->frozen = lowest_stored(b, fact->node, fact->partition); /* it was opened so */
    }
    pause->under_way = position;
}

static void on_ack(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b >= MOST_EXPORTERS) {
        return;
    }
    struct pause *pause = pause_of(b, fact->node, fact->partition);
    wg_position last = judge_canon(b, fact->partition)->last_position;
    if (!judge_exporting_moves(b, fact->node, fact->partition) && (wg_position)fact->c <= last &&
        (wg_position)fact->c > pause->wanted[fact->b]) {
        pause->wanted[fact->b] = (wg_position)fact->c;
    }
}

/* --- positions ------------------------------------------------------------------------------- */

/* A director opens or closes: what was remembered for the earlier one is void. */
static void on_director(struct sim_judges *b, wg_node_id node,
                                 const struct wg_claim *claim) {
    struct pause *pause = pause_of(b, node, claim->partition);
    pause->under_way = 0;
    pause->mixed = pause->has_new_setting = false;
    pause->frozen = WG_POSITION_MAX; /* known when its exporters have started */
    forget_wanted(pause);
}

/* Who holds the log back is another one now, or was when a snapshot was copied that is persisted later;
 * what a former instance acknowledged is void: from the news on, and when a director that had much to do
 * before acts on it (EXPORTER_SETTING, EXPORTER_REMOVED). */
static void on_setting(struct sim_judges *b, wg_node_id node,
                                const struct wg_claim *claim) {
    struct pause *pause = pause_of(b, node, claim->partition);
    pause->mixed = pause->has_new_setting = true;
    if (claim->a < MOST_EXPORTERS) {
        pause->wanted[claim->a] = WG_POSITION_NONE;
    }
}

#define BY_ACK 1u
#define BY_SKIP 2u

static void on_position(struct sim_judges *b, wg_node_id node,
                                 const struct wg_claim *claim) {
    bool moves = claim->c == BY_ACK || claim->c == BY_SKIP;
    if (judge_exporting_phase(b, node, claim->partition) == WG_EXPORTING_SOFT_PAUSED && moves &&
        is_active(b, node, claim->partition)) {
        judge_violate(b, RULE_PAUSE_FIDELITY,
                      sim_reason_position("position-moved-while-soft-paused",
                                          (wg_position)claim->b),
                      SIM_BLAME_ENGINE, claim->partition,
                      claim->a < b->setup->exporter_count ? (int32_t)claim->a : -1,
                      "broker %u moved a stored position to %lld although exporting is soft-paused "
                      "on that broker",
                      node, (long long)claim->b);
    }
}

/* An exporter that was enabled between the copy and the pause has lowered `frozen`. */
static bool may_precede_an_exporter(const struct sim_judges *b, wg_node_id node,
                                    const struct wg_claim *claim) {
    bool may = false;
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        may |= judge_instance_may_be_newer(b, node, claim->partition, e, (wg_position)claim->c);
    }
    return may && pause_of(b, node, claim->partition)->has_new_setting;
}

static void on_snapshot(struct sim_judges *b, wg_node_id node,
                                 const struct wg_claim *claim) {
    const struct pause *pause = pause_of(b, node, claim->partition);
    wg_position frozen = pause->frozen == WG_POSITION_NONE ? 0 : pause->frozen;
    if (judge_exporting_phase(b, node, claim->partition) == WG_EXPORTING_SOFT_PAUSED &&
        !pause->mixed && (wg_position)claim->d > frozen && is_active(b, node, claim->partition) &&
        b->setup->exporter_count > 0 && !may_precede_an_exporter(b, node, claim)) {
        judge_violate(b, RULE_PAUSE_FIDELITY, sim_reason("snapshot-beyond-soft-pause"),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u took a snapshot exported up to %lld although exporting was "
                      "soft-paused at position %lld",
                      node, (long long)claim->d, (long long)frozen);
    }
}

/* --- cross-check, and the end of things ------------------------------------------------------ */

static void on_phase(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    uint32_t phase = judge_exporting_phase(b, node, claim->partition);
    if (phase != JUDGE_ANY_PHASE && claim->a != phase) {
        static const char *const names[] = {"exporting", "paused", "soft-paused"};
        judge_violate(b, RULE_PAUSE_FIDELITY, sim_reason("wrong-phase"), SIM_BLAME_ENGINE,
                      claim->partition, -1,
                      "the exporter director of broker %u is %s, but after the operator's last "
                      "request it should be %s", node,
                      claim->a < 3 ? names[claim->a] : "in an unknown phase", names[phase]);
    }
}

static void on_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        struct pause *pause = pause_of(b, fact->node, p);
        forget_wanted(pause);
        pause->under_way = 0;
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_node_id node = 0; node < b->setup->brokers; node++) {
        for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
            if (b->brokers[node].up && is_active(b, node, p)) {
                see_through(b, node, p);
            }
        }
    }
}

const struct judge_rule judge_pause_fidelity_rule = {
    .id = "pause-fidelity",
    .demand =
        "An operator's request to pause or resume exporting stays in effect until the next "
        "request, across role changes, restarts and power losses. While exporting is paused, no "
        "new record is exported. While it is soft-paused, no stored position advances. After a "
        "resume, positions catch up with the acknowledgements within 10 s.",
    .scope =
        "Every replica that has confirmed the request. Until then, and after a request that "
        "failed, either state is accepted.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct pause),
    .on = {.fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .fact[SIM_FACT_PLUGIN_ACK] = on_ack,
           .fact[SIM_FACT_BROKER_END] = on_end,
           .fact[SIM_FACT_DISK_WIPED] = on_end,
           .claim[WG_CLAIM_DIRECTOR] = on_director,
           .claim[WG_CLAIM_EXPORTER_POSITION] = on_position,
           .claim[WG_CLAIM_EXPORTER_SETTING] = on_setting,
           .claim[WG_CLAIM_EXPORTER_REMOVED] = on_setting,
           .claim[WG_CLAIM_SNAPSHOT] = on_snapshot,
           .claim[WG_CLAIM_SNAPSHOT_RECEIVED] = on_snapshot,
           .claim[WG_CLAIM_EXPORTING_PHASE] = on_phase,
           .exporting_told = on_told,
           .finish = on_finish},
};
