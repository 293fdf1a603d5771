/* Collects the evidence that each part of a scenario acted, and under which load (actions.h). */
#include "sim/run/actions.h"

#include "reports/verdict/actions.h"
#include "reports/figures/step_times.h"
#include "sim/base/quorum.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/run/faults/fault.h"
#include "sim/run/faults/spans.h"
#include "sim/run/idle_faults.h"
#include "sim/run/load_cover.h"
#include "sim/run/operator/operator.h"
#include "sim/run/sequences.h"
#include "sim/world/spec/step_table.h"
#include "sim/world/spec/load_end.h"

#include <string.h>

#define TIME_FOR_A_BACKUP (10 * WG_SECOND)

static wg_time earlier(wg_time a, wg_time b) { return a < b ? a : b; }

static wg_time chaos_length(const struct sim_cluster *c) { return c->chaos_ended_at - c->t0; }

/* Times are those of the scenario. What lasts beyond the chaos phase is only being healed. */
static void set_period(const struct sim_cluster *c, struct wg_action *action, wg_time from,
                       wg_time until) {
    until = earlier(until, chaos_length(c));
    action->at_ns = from;
    action->for_ns = until > from ? until - from : 0;
}

static void add(const struct sim_cluster *c, struct wg_run_result *result, struct wg_action action,
                bool needs_load) {
    if (needs_load && action.acted) {
        sim_set_load_cover(c->scenario, chaos_length(c), &action);
    }
    action.is_optional = action.is_optional || sim_faults_may_be_idle(c->scenario);
    wg_action_add(result, action);
}

/* From 8.8, a cluster exports the records of its own set-up, which prove little unless the
 * scenario is about an idle cluster. */
static bool has_only_set_up(const struct sim_scenario *scenario,
                            const struct wg_run_result *result) {
    bool is_bare = scenario->exporter_count > 0;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        is_bare &= scenario->steps[i].idle_cluster == 0;
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        is_bare &= scenario->faults[i].idle_cluster == 0;
    }
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        is_bare &=
            scenario->exporters[e].history == NULL && scenario->exporters[e].approved == NULL;
    }
    return is_bare && result->exported > 0;
}

/* Beside other load, nothing else would show that an entry ends before its first burst. */
static void add_bursts(const struct sim_cluster *c, struct wg_run_result *result) {
    for (uint32_t i = 0; i < c->scenario->workload_count; i++) {
        const struct sim_workload_options *load = &c->scenario->workloads[i];
        if (load->burst_size > 0 && load->until != 0) {
            struct wg_action action = {.kind = WG_ACTION_BURSTS,
                                       .name = "bursts",
                                       .number = i + 1,
                                       .acted = load->from + load->burst_every < load->until};
            set_period(c, &action, load->from + load->burst_every, load->until);
            add(c, result, action, false);
        }
    }
}

static void add_workload(const struct sim_cluster *c, struct wg_run_result *result) {
    const struct sim_scenario *scenario = c->scenario;
    wg_time from = WG_TIME_NEVER, until = 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        wg_time end = load->until != 0 ? load->until : chaos_length(c);
        from = earlier(from, load->from);
        until = end > until ? end : until;
    }
    struct wg_action action = {.kind = WG_ACTION_WORKLOAD,
                               .name = "workload",
                               .acted = sim_workload_has_run(c->workload)};
    if (!action.acted && sim_has_minimal_load(scenario)) {
        return;
    }
    if (scenario->workload_count > 0) {
        set_period(c, &action, from, until);
        add(c, result, action, false);
        if (action.acted) {
            add_bursts(c, result);
        }
    } else if (has_only_set_up(scenario, result)) {
        action.acted = false;
        action.was_skipped = true;
        add(c, result, action, false);
    }
}

/* The duplicates of a failover are decided when its fault begins. */
static bool begins_between_bursts(const struct sim_cluster *c,
                                  const struct sim_fault_options *fault, wg_time at) {
    const struct sim_fault_row *row = sim_fault_row(fault->kind);
    struct wg_action start = {.at_ns = at};
    sim_set_load_cover(c->scenario, chaos_length(c), &start);
    return start.missed_bursts && (row->takes_down || row->stops_traffic);
}

/* Overlapping faults of one kind share their effects, because one may block the stream before the
 * other hits. But a fault of the sink cannot reach an exporter's own local storage. */
static bool can_reach_target(const struct sim_cluster *c, const struct wg_run_result *result,
                             const struct sim_fault_options *fault) {
    if ((fault->kind != SIM_FAULT_SINK_DOWN && fault->kind != SIM_FAULT_SINK_SLOW) ||
        fault->exporter < 0) {
        return true;
    }
    const struct sim_exporter_options *exporter = &c->scenario->exporters[fault->exporter];
    bool can_reach = exporter->sink.is_remote || exporter->service != 0, stores_elsewhere = false;
    for (uint32_t i = 0; i < result->export_count; i++) {
        const struct wg_result_export *own = &result->exports[i];
        if (strcmp(own->exporter, exporter->id) == 0 && own->delivered > 0) {
            can_reach |= own->sink == WG_SINK_SIMULATED;
            stores_elsewhere |= own->sink != WG_SINK_SIMULATED;
        }
    }
    return can_reach || !stores_elsewhere;
}

static enum wg_idle_reason idle_reason_of(const struct sim_cluster *c,
                                          const struct wg_run_result *result,
                                          const struct sim_fault_options *fault,
                                          const struct sim_fault_span *span) {
    if (!span->had_target) {
        return WG_IDLE_UNUSED_TARGET;
    }
    if (span->had_no_process && sim_fault_row(fault->kind)->targets == SIM_TARGETS_BROKER) {
        return WG_IDLE_BROKER_DOWN;
    }
    return can_reach_target(c, result, fault) ? WG_IDLE_UNEXPLAINED : WG_IDLE_OTHER_STORAGE;
}

static void add_faults(const struct sim_cluster *c, struct wg_run_result *result) {
    for (uint32_t i = 0; i < c->scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &c->scenario->faults[i];
        if (sim_waits_behind_stall(c, (struct sim_entry){false, i})) {
            continue; /* the entry at which its sequence has stalled stands for the rest */
        }
        struct sim_fault_span span = sim_fault_span_of(c, i);
        struct wg_action action = {.kind = WG_ACTION_FAULT,
                                   .name = sim_fault_row(fault->kind)->name,
                                   .number = i + 1,
                                   .was_skipped = !span.has_begun,
                                   .acted = span.has_hit && can_reach_target(c, result, fault) &&
                                            !sim_fault_met_nothing_to_store(c, i)};
        if (span.has_begun) {
            set_period(c, &action, span.from - c->t0, span.until - c->t0);
            action.began_between_bursts = begins_between_bursts(c, fault, action.at_ns);
        }
        if (span.has_begun && !action.acted) {
            action.line = fault->line;
            action.idle_reason = idle_reason_of(c, result, fault, &span);
        }
        add(c, result, action, fault->idle_cluster == 0);
    }
}

/* Whether the fault budget rules the kind out even while all brokers are healthy. */
static bool is_beyond_budget(const struct sim_scenario *scenario, const struct sim_fault_row *row) {
    uint32_t replicas = scenario->cluster.replication_factor;
    return row->targets == SIM_TARGETS_BROKER && (row->takes_down || row->destroys) &&
           !scenario->budget_exceed && replicas - 1 < sim_majority_of(replicas);
}

/* Which kinds a seed draws is chance, so the nemesis counts as one action. Only a kind that it
 * cannot afford, or has always skipped, has an entry of its own. */
static void add_nemesis(struct sim_cluster *c, struct wg_run_result *result) {
    const struct sim_nemesis_options *nemesis = &c->scenario->nemesis;
    const struct sim_fault_counters *counters = sim_fault_plan_counters(c->faults);
    struct wg_action all = {.kind = WG_ACTION_NEMESIS, .name = "nemesis"};
    all.was_skipped = counters->drawn == 0;
    for (uint32_t kind = 0; kind < sim_fault_count(); kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        bool has_fired = counters->fired[kind] > 0;
        all.acted |= !all.was_skipped && has_fired && sim_fault_effects(c, kind) > 0;
        bool is_barred = is_beyond_budget(c->scenario, row);
        if (nemesis->weights[kind] > 0 &&
            (is_barred || (!has_fired && counters->skipped[kind] > 0))) {
            struct wg_action own = {.kind = WG_ACTION_DRAWN_FAULT,
                                    .name = row->name,
                                    .was_skipped = !has_fired,
                                    .is_optional = !is_barred,
                                    .acted = has_fired};
            add(c, result, own, false);
        }
    }
    set_period(c, &all, all.was_skipped ? nemesis->from : counters->first_drawn, nemesis->until);
    add(c, result, all, true);
}

/* Reading, saving and copying disturb nothing, so no limit depends on their load. */
static bool disturbs(const struct sim_step_options *step) {
    static const char *const harmless[] = {"GET ", "/backup", "/takeSnapshot"};
    for (size_t i = 0; step->request != NULL && i < sizeof harmless / sizeof *harmless; i++) {
        if (strstr(step->request, harmless[i]) != NULL) {
            return false;
        }
    }
    return step->action == SIM_STEP_RESTORE_BACKUP ||
           (!sim_step_is_of_backups(step->action) && step->action != WG_ADMIN_TAKE_SNAPSHOT &&
            step->action != SIM_STEP_PARTITION_STATUS && step->action != SIM_STEP_EXPORTER_STATUS &&
            step->action != SIM_STEP_DUMP_SINKS && step->action != SIM_STEP_COPY_SINK);
}

static const char *name_of(const struct sim_step_options *step) {
    return step->request != NULL ? step->request : sim_step_name(step->action);
}

/* Steps and requests use the same words: `softPauseExporting`, `POST /exporting/pause`. */
static bool mentions(const struct sim_step_options *step, const char *word) {
    return strcasestr(name_of(step), word) != NULL;
}

/* A pause lasts until the same activity is resumed, which may be never. The one of
 * `prepareUpgrade` lasts until exporting is. */
static wg_time end_of_step(const struct sim_cluster *c, const struct wg_run_result *result,
                           const struct wg_step_time *time) {
    const struct sim_step_options *step = &c->scenario->steps[time->step - 1];
    if (!mentions(step, "pause") && !mentions(step, "prepareUpgrade")) {
        return time->duration_ns < 0 ? WG_TIME_NEVER : time->at_ns + time->duration_ns;
    }
    wg_time end = WG_TIME_NEVER;
    for (uint32_t i = 0; i < result->step_time_count; i++) {
        const struct wg_step_time *next = &result->step_times[i];
        const struct sim_step_options *other = &c->scenario->steps[next->step - 1];
        if (next->at_ns >= time->at_ns && mentions(other, "resume") &&
            mentions(other, "processing") == mentions(step, "processing")) {
            end = earlier(end, next->at_ns);
        }
    }
    return end;
}

/* Steps that failed have no times, and are in `step_issues`. */
static void add_steps(const struct sim_cluster *c, struct wg_run_result *result) {
    for (uint32_t i = 0; i < result->step_time_count; i++) {
        const struct wg_step_time *time = &result->step_times[i];
        const struct sim_step_options *step = &c->scenario->steps[time->step - 1];
        if (disturbs(step)) {
            struct wg_action action = {
                .kind = WG_ACTION_STEP, .name = name_of(step), .number = time->step, .acted = true};
            set_period(c, &action, time->at_ns, end_of_step(c, result, time));
            add(c, result, action, step->idle_cluster == 0 && !mentions(step, "resume"));
        }
    }
}

/* If a backup was due under load, one that began later cannot stand in for it. */
static void add_backups(struct sim_cluster *c, struct wg_run_result *result) {
    wg_time due = c->first_backup_at;
    wg_time first = sim_schedule_first_complete(c);
    const struct wg_action *load = wg_action_find(result, WG_ACTION_WORKLOAD);
    wg_time load_end = load != NULL ? load->at_ns + load->for_ns : 0;
    bool is_due_under_load = due + TIME_FOR_A_BACKUP <= load_end;
    struct wg_action action = {.kind = WG_ACTION_BACKUPS, .name = "backups", .at_ns = due};
    action.acted = first != WG_TIME_NEVER && (!is_due_under_load || first - c->t0 < load_end);
    action.was_skipped = !action.acted && due + TIME_FOR_A_BACKUP > chaos_length(c);
    add(c, result, action, false);
}

void sim_actions_fill(struct sim_cluster *c, struct wg_run_result *result) {
    if (c->phase != SIM_PHASE_END || c->chaos_ended_at == 0) {
        return;
    }
    add_workload(c, result);
    add_faults(c, result);
    if (c->scenario->nemesis.on) {
        add_nemesis(c, result);
    }
    add_steps(c, result);
    if (c->scenario->cluster.store.every > 0) {
        add_backups(c, result);
    }
}
