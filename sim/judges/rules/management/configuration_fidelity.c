/* Judge configuration-fidelity: the rule at the end says what it demands.
 *
 * In detail: every snapshot taken (a received one was taken elsewhere). A row left over from an
 * earlier configuration may stand in a snapshot that is taken before the first director has
 * started; that of a disabled exporter until 10 s after its instance is gone, and in a state that
 * was copied before. A director that is in the middle of a record when its exporter is disabled may
 * hand out that one, and one more for each note or message that may lie before the news in its
 * mailbox: three, and as many as broadcasts of positions and requests of operators that its replica
 * was sent since it leads (exporter_settings.h). Where a fault delays what threads tell each other,
 * the news may come that much later. Who is configured and not disabled by the operator runs: told
 * when a replica takes a snapshot 30 s after the last disturbance (causes.h) and keeps the
 * exporter disabled all the same, unless a request that was not answered with success may have come
 * into force (exporter_settings.h); and when the director of a leader has not opened one that is
 * enabled there, 30 s after the last disturbance, change or pause, while no call keeps a director
 * busy: none that has lasted for 2 s anywhere in those 30 s, none that goes on or is awaited in
 * this partition, and none that failed there and was not made good. Sound: between two records at
 * the latest the director does what the settings ask for. When all its exporters are configured a
 * director removes rows of all others and makes one for each that it has; it makes or removes one
 * when an exporter is enabled or disabled. Evidence: the rows of state files from facts DISK_WRITE
 * (snapfile.h); facts PLUGIN_CALL; facts PLUGIN_RETURN of the configure calls
 * (exporter_instances.h), 10 s before the snapshot or earlier; facts ADMIN, ADMIN_DONE,
 * DISK_RENAMED, BROKER_START, MESSAGE_DELIVERED and claims EXPORTER_SETTING (exporter_settings.h).
 * Memory: 8 bytes per partition. */
#include "sim/judges/rule.h"
#include "sim/judges/snapfile.h"

#define GONE_WITHIN (10 * WG_SECOND)
#define WANTED_WITHIN (30 * WG_SECOND)
#define LOOK_EVERY WG_SECOND

struct fidelity {
    wg_time next_look;
};

static bool has_row(const struct sim_judges *b, const struct judge_snapshot_state *state,
                    uint32_t exporter) {
    for (uint32_t i = 0; i < state->count; i++) {
        if (judge_exporter_number(b, state->exporters[i].id) == exporter) {
            return true;
        }
    }
    return false;
}

static bool all_configured(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        if (judge_enabled_runs(b, node, p, e) && !judge_instance_has_row(b, node, p, e)) {
            return false;
        }
    }
    return true;
}

/* Disabled or not configured there, and no instance is left. */
static bool is_gone(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                    const struct judge_snapshot_state *state, uint32_t exporter) {
    const struct judge_setting *setting = judge_enabled_on(b, node, p, exporter);
    return !judge_enabled_runs(b, node, p, exporter) &&
           !judge_enabled_holds(b, node, p, exporter) && b->now >= setting->since + GONE_WITHIN &&
           judge_instance_was_gone(b, node, p, exporter, state->processed);
}

/* The operator wants it, its process knows it, and everything has been quiet for long, but the replica
 * does not let it run. */
static void check_wanted(struct sim_judges *b, wg_node_id node, wg_partition_id p, uint32_t e) {
    const struct judge_setting *setting = judge_enabled_on(b, node, p, e);
    if (setting->disabled && !setting->dropped && judge_enabled_wanted(b, p, e) &&
        b->now >= setting->since + WANTED_WITHIN) {
        judge_violate(
            b, RULE_CONFIGURATION_FIDELITY,
            JUDGE_WHERE(sim_reason("disabled-unasked"), judge_at_cluster(), b->now - WANTED_WITHIN),
            SIM_BLAME_ENGINE, p, (int32_t)e,
            "on broker %u, exporter %s has been disabled for %lld s, although it is "
            "configured and no operator disabled it",
            node, judge_exporter_id(b, e), (long long)((b->now - setting->since) / WG_SECOND));
    }
}

static void check_row(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                      const struct judge_snapshot_state *state, uint32_t e) {
    bool row = has_row(b, state, e);
    bool is_missing = !row && judge_enabled_runs(b, node, p, e);
    if (is_missing && judge_instance_may_be_newer(b, node, p, e, state->processed)) {
        judge_excuse(b, RULE_CONFIGURATION_FIDELITY,
                     "the snapshot's state may have been copied before the exporter started");
    } else if (is_missing) {
        judge_violate(b, RULE_CONFIGURATION_FIDELITY, sim_reason("snapshot-row-missing"),
                      SIM_BLAME_ENGINE, p, (int32_t)e,
                      "broker %u took a snapshot without a position for exporter %s, which is "
                      "configured",
                      node, judge_exporter_id(b, e));
    } else if (row && is_gone(b, node, p, state, e)) {
        judge_violate(b, RULE_CONFIGURATION_FIDELITY,
                      JUDGE_WHERE(sim_reason("snapshot-row-of-inactive-exporter"),
                                  judge_at_broker(node), b->now - GONE_WITHIN,
                                  .except = ~SIM_BY(SLOW)),
                      SIM_BLAME_ENGINE, p, (int32_t)e,
                      "broker %u took a snapshot with a position for exporter %s, which is %s "
                      "there",
                      node, judge_exporter_id(b, e),
                      judge_enabled_on(b, node, p, e)->absent ? "not configured" : "disabled");
    }
}

static void on_rows(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                     const struct judge_snapshot_state *state) {
    if (state == NULL || !all_configured(b, node, p)) {
        return;
    }
    judge_weigh(b, RULE_CONFIGURATION_FIDELITY);
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        check_row(b, node, p, state, e);
        check_wanted(b, node, p, e);
    }
    for (uint32_t i = 0; i < state->count; i++) {
        struct wg_bytes id = state->exporters[i].id;
        if (judge_exporter_number(b, id) == b->setup->exporter_count) {
            judge_violate(b, RULE_CONFIGURATION_FIDELITY,
                          sim_reason("snapshot-row-of-unknown-exporter"), SIM_BLAME_ENGINE, p, -1,
                          "broker %u took a snapshot with a position for exporter \"%.*s\", which "
                          "is not configured",
                          node, (int)(id.len < 64 ? id.len : 64), (const char *)id.ptr);
        }
    }
}

/* Of an exporter that was ever disabled or deleted, a director may still act on that. */
static void on_removed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    uint32_t e = (uint32_t)claim->a;
    if (claim->a < b->setup->exporter_count && judge_enabled_holds(b, node, claim->partition, e) &&
        !judge_enabled_changed(b, claim->partition, e)) {
        judge_violate(b, RULE_CONFIGURATION_FIDELITY, sim_reason("removed-exporter-forgotten"),
                      SIM_BLAME_ENGINE, claim->partition, (int32_t)e,
                      "broker %u deleted the position of exporter %s, which was removed from the "
                      "configuration but neither disabled nor deleted",
                      node, judge_exporter_id(b, e));
    }
}

/* Whether a post between two actors of the broker, sent at `since`, may still be on its way. */
static bool post_is_late(const struct sim_judges *b, wg_node_id node, wg_time since) {
    const struct judge_broker *broker = &b->brokers[node];
    return b->now <= since + SIM_LATEST_NOTE && broker->notes_from <= since &&
           broker->notes_until > since;
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c != WG_PLUGIN_EXPORT) {
        return;
    }
    uint32_t exporter = (uint32_t)fact->b;
    const struct judge_setting *setting =
        judge_enabled_on(b, fact->node, fact->partition, exporter);
    if (!judge_enabled_runs(b, fact->node, fact->partition, exporter) &&
        setting->calls > setting->allowed && !post_is_late(b, fact->node, setting->since) &&
        !judge_enabled_may_run(b, fact->node, fact->partition, exporter)) {
        judge_violate(b, RULE_CONFIGURATION_FIDELITY,
                      sim_reason_position("exported-while-disabled", (wg_position)fact->d),
                      SIM_BLAME_ENGINE, fact->partition, (int32_t)exporter,
                      "broker %u delivered record %lld to exporter %s, which was disabled on that "
                      "broker %lld ms ago (call %u; at most %u are allowed)",
                      fact->node, (long long)fact->d, judge_exporter_id(b, exporter),
                      (long long)((b->now - setting->since) / WG_MS), setting->calls,
                      setting->allowed);
    }
    if (judge_skips(b, (wg_position)fact->d)) {
        judge_violate(b, RULE_CONFIGURATION_FIDELITY,
                      sim_reason_position("skipped-record-exported", (wg_position)fact->d),
                      SIM_BLAME_ENGINE, fact->partition, (int32_t)exporter,
                      "broker %u delivered record %lld to exporter %s although skipRecords lists "
                      "it",
                      fact->node, (long long)fact->d, judge_exporter_id(b, exporter));
    }
}

/* --- who is enabled is open ------------------------------------------------------------------ */

/* Whether plugins may keep this director, or the threads that it needs, from going on. */
static bool plugins_hold_it_up(const struct sim_judges *b, wg_partition_id p) {
    uint32_t exporters = b->setup->exporter_count;
    for (uint32_t i = 0; i < b->setup->partition_count * exporters; i++) {
        const struct judge_ledger *ledger = &b->ledgers[i];
        bool own = i / exporters == p - 1;
        if ((ledger->called_at != 0 && (own || b->now - ledger->called_at >= JUDGE_LONG_CALL)) ||
            (own && (ledger->awaited_at != 0 || ledger->refused_at != 0))) {
            return true;
        }
    }
    return false;
}

static void check_open(struct sim_judges *b, wg_partition_id p) {
    wg_node_id leader = judge_leader(b, p);
    if (leader == WG_NODE_NONE || judge_replica(b, leader, p)->given_up ||
        !judge_exporting_moves(b, leader, p)) {
        return;
    }
    for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
        const struct judge_setting *setting = judge_enabled_on(b, leader, p, e);
        if (judge_enabled_runs(b, leader, p, e) && !setting->open && !plugins_hold_it_up(b, p)) {
            struct fidelity *fidelity = judge_state(b, RULE_CONFIGURATION_FIDELITY, p - 1);
            judge_weigh(b, RULE_CONFIGURATION_FIDELITY);
            if (judge_violate(b, RULE_CONFIGURATION_FIDELITY,
                              JUDGE_WHERE(sim_reason("exporter-not-opened"),
                                          judge_at_replica(leader, p), b->now - WANTED_WITHIN),
                              SIM_BLAME_ENGINE, p, (int32_t)e,
                              "broker %u is the leader but has not opened the enabled exporter %s, "
                              "%lld s after the last disruption",
                              leader, judge_exporter_id(b, e),
                              (long long)(WANTED_WITHIN / WG_SECOND))) {
                fidelity->next_look = b->now + WANTED_WITHIN;
            }
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p) {
    struct fidelity *fidelity = judge_state(b, RULE_CONFIGURATION_FIDELITY, p - 1);
    if (b->now >= fidelity->next_look) {
        fidelity->next_look = b->now + LOOK_EVERY;
        check_open(b, p);
    }
}

const struct judge_rule judge_configuration_fidelity_rule = {
    .id = "configuration-fidelity",
    .demand =
        "Exactly the configured and enabled exporters run: they are open on the leader, only they "
        "receive records, and every snapshot has a position for each of them and for no other. "
        "From version 8.8, an exporter that was removed from the configuration keeps its position "
        "until it is disabled or deleted. "
        "Records listed in `skipRecords` are delivered to no exporter.",
    .scope =
        "Every snapshot, every export call, and every leader 30 s after the last disruption. An "
        "exporter that was just disabled may still receive the few records in flight, and its "
        "position may remain for 10 s. A new exporter needs a position only in snapshots that "
        "include a command processed after it started.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct fidelity),
    .on = {.fact[SIM_FACT_PLUGIN_CALL] = on_call,
           .claim[WG_CLAIM_EXPORTER_REMOVED] = on_removed,
           .snapshot_rows = on_rows,
           .progress = on_entry},
};
