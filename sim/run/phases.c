/* The phases of a run.
 *
 *   WARMUP --all partitions led--> CHAOS --workload, faults, nemesis over--> HEAL --at once-->
 *   VERIFY --> END
 *
 * VERIFY first waits without load until the cluster has converged, and then takes the figures. Up
 * to there, a run does not depend on `verify`. Unless that is `brief`, a trickle of load follows
 * for two snapshot periods, and the cluster must converge again. Only the checks of compaction need
 * that much, and only if it fills segments. Otherwise `light` ends a segment (segment_ends.h), and
 * waits for one more snapshot, with a few instances before and after it.
 *
 * With `heal: coreFirst`, CHAOS does not wait for faults to end, and LIVENESS comes before HEAL.
 *
 * Warm-up and convergence are bounded in virtual time. The clock of a scenario starts at the end of
 * warm-up. */
#include "sim/base/reasons.h"
#include "sim/exporter_host/clock/flush_timers.h"
#include "sim/exporter_host/sink_access/crash_contents.h"
#include "sim/run/cluster/contract_checks.h"
#include "sim/run/evidence.h"
#include "sim/run/phases.h"

#include "sim/exporter_host/close_limit.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/judges/gauges.h"
#include "sim/judges/stored.h"
#include "sim/run/cluster/error_streak.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/cluster/timer_phases.h"
#include "sim/run/convergence.h"
#include "sim/run/faults/active.h"
#include "sim/run/file_checks.h"
#include "sim/run/liveness.h"
#include "sim/run/needless_copies.h"
#include "sim/run/open_load.h"
#include "sim/run/operator/operator.h"
#include "sim/run/overload.h"
#include "sim/run/story/availability.h"
#include "sim/run/sanitizer.h"
#include "sim/run/scenario_end.h"
#include "sim/run/segment_ends.h"
#include "sim/run/sequences.h"
#include "sim/run/stable_core.h"
#include "sim/run/story/delays.h"
#include "sim/run/story/incident_marks.h"
#include "sim/run/story/log_sizes.h"
#include "sim/run/story/story.h"
#include "sim/run/story/usage.h"
#include "sim/world/spec/load_end.h"

#include <string.h>

#define CHECK_EVERY WG_SECOND
#define WARMUP_CHECK_EVERY (100 * WG_MS)
#define WARMUP_LIMIT (60 * WG_SECOND)
#define TRIGGER_LIMIT (60 * WG_SECOND)
#define COUNT_EVERY 4096u /* units of sim_cluster_work */
#define SPARSE_EVERY (15 * WG_SECOND)
#define LIGHT_SLACK (30 * WG_SECOND) /* for the first instances, and the limit of a snapshot */

/* Each says whether the run goes on. */
static bool warm_up(struct sim_cluster *c);
static bool chaos(struct sim_cluster *c);
static bool liveness(struct sim_cluster *c);
static bool heal(struct sim_cluster *c);
static void verify(struct sim_cluster *c);

static void enter(struct sim_cluster *c, enum sim_phase phase) {
    c->phase = phase;
    struct sim_fact fact = {.kind = SIM_FACT_PHASE, .node = WG_NODE_NONE, .a = phase};
    sim_cluster_fact(c, &fact);
}

void sim_phases_run(struct sim_cluster *c) {
    if (warm_up(c) && chaos(c) && liveness(c) && heal(c)) {
        verify(c);
    }
    c->run->black_box->is_ending = 1;
    if (sim_until_is_reached(c) || c->run->is_probe) {
        return;
    }
    if (sim_operator_has_lost_log(c)) {
        sim_operator_report_mistakes(c);
        return;
    }
    if (!c->failed_start) {
        sim_crash_contents_allow_breaking_off(c->port); /* see sim_plugins_check_sinks */
        sim_plugin_port_finish(c->port);
        sim_file_checks_finish(c);
    }
    if (!c->failed_start) {
        sim_plugins_check_sinks(c);
    }
    if (!c->failed_start) {
        enter(c, SIM_PHASE_END); /* the services check their contents, before any purge */
        sim_contract_checks_finish(c);
    }
    if (c->failed_start) {
        return;
    }
    sim_needless_copies_check(c);
    sim_judges_finish(c->judges, c->now);
    sim_note_missing_compaction(c);
    sim_operator_report_mistakes(c);
    if (c->scenario->checks_leaks != 0) {
        sim_sanitizer_judge(c);
    }
    sim_until_is_reached(c);
}

/* For the limit on a run's real time, which is watched from outside. */
static void publish_stall(struct sim_cluster *c) {
    const struct sim_scenario *s = c->scenario;
    bool is_calm = c->phase == SIM_PHASE_VERIFY || sim_run_is_undisturbed(c);
    if (is_calm && s->exporter_count > 0 && s->exporters[0].path != NULL) {
        c->run->black_box->stall_mark = sim_judges_stalled_since(c->judges, 0) + 1;
        sim_evidence_publish(c);
    }
    c->run->black_box->acknowledgements = sim_plugin_port_counters(c->port).acknowledgements;
}

/* For the estimate of the time left. A new instance has been delivered nothing yet. */
static void publish_work(struct sim_cluster *c) {
    struct sim_work_done work = {.counted_at = sim_cluster_work(c),
                                 .open_percent = sim_workload_open_percent(c->workload)};
    for (wg_partition_id p = 1, last = sim_cluster_partitions(c); p <= last; p++) {
        work.committed += (uint64_t)sim_judges_last_position(c->judges, p);
        for (uint32_t e = 0; e < c->scenario->exporter_count && e < SIM_COUNTED_EXPORTERS; e++) {
            struct sim_export_gauge gauge = sim_gauge_export(c->judges, p, e);
            work.exported[e] +=
                (uint64_t)(gauge.delivered > gauge.position ? gauge.delivered : gauge.position);
        }
    }
    c->run->black_box->work = work;
}

static bool stop_at_work_limit(struct sim_cluster *c) {
    if (c->scenario->max_work != 0 && sim_cluster_work(c) > c->scenario->max_work) {
        c->is_out_of_work = true;
        snprintf(c->until.reached, sizeof c->until.reached, "at the limit `maxWork`");
    }
    return c->is_out_of_work;
}

/* Runs until the next check is due; false = nothing can happen any more or start-up failed. */
static bool run_to_check(struct sim_cluster *c, wg_time interval) {
    c->check_due = false;
    sim_cluster_push(c, c->now + interval, SIM_ITEM_CHECK, 0, 0, NULL);
    while (!c->check_due) {
        if (c->visited) {
            sim_operator_let_in(c);
        }
        if (!sim_cluster_go_on(c) || c->failed_start ||
            (c->run->until != NULL && sim_until_is_reached(c))) {
            return false;
        }
    }
    sim_hold_mark(c);
    sim_listeners_resume(c);
    sim_judges_tick(c->judges, c->now);
    publish_stall(c);
    if (sim_cluster_work(c) - c->run->black_box->work.counted_at >= COUNT_EVERY) {
        publish_work(c);
    }
    sim_delays_tick(c->delays);
    sim_log_sizes_tick(c->log_sizes);
    sim_usage_tick(c->usage);
    sim_operator_read_status(c);
    sim_operator_watch_changes(c);
    sim_operator_watch_times(c);
    if (c->story != NULL) {
        sim_story_tick(c->story);
    }
    return !sim_operator_has_lost_log(c) && !stop_at_work_limit(c);
}

static bool idle(struct sim_cluster *c, wg_time length) {
    for (wg_time end = c->now + length; c->now < end;) {
        if (!run_to_check(c, end - c->now < CHECK_EVERY ? end - c->now : CHECK_EVERY)) {
            return false;
        }
    }
    return true;
}

static bool warm_up(struct sim_cluster *c) {
    struct sim_wait_reason why = {.exporter = -1};
    enter(c, SIM_PHASE_WARMUP);
    sim_timer_phases_begin(c);
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        sim_cluster_push(c, 0, SIM_ITEM_BROKER_START, id, 0, NULL);
    }
    while (c->now < WARMUP_LIMIT) {
        if (!run_to_check(c, WARMUP_CHECK_EVERY)) {
            return false;
        }
        if (!sim_cluster_is_unsettled(c, &why)) {
            return idle(c, sim_timer_phases_end(c));
        }
    }
    char cause[sizeof why.text];
    if (why.exporter < 0 && why.partition != 0 &&
        sim_overload_is_full(c, why.partition, cause, sizeof cause)) {
        why.blame = SIM_BLAME_CONFIGURATION;
        why.id = SIM_REASON_DISKS_FULL;
        snprintf(why.text, sizeof why.text, "%s", cause);
    }
    sim_report_wait(c, &why, "warm-up did not finish within 60 s");
    return false;
}

static wg_time chaos_end(const struct sim_cluster *c) {
    wg_time end = c->t0 + c->scenario->duration;
    wg_time load_end = c->t0 + sim_load_end(c->scenario);
    end = load_end > end ? load_end : end;
    wg_time last_step = c->t0 + sim_steps_last_due(c);
    end = last_step > end ? last_step : end;
    wg_time busy = c->scenario->heal == SIM_HEAL_CORE_FIRST ? sim_fault_plan_last_start(c->faults)
                                                            : sim_fault_plan_busy_until(c->faults);
    return busy != WG_TIME_NEVER && busy > end ? busy : end;
}

static bool waits_for_recovery(const struct sim_scenario *scenario) {
    bool waits = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        waits |= scenario->faults[i].counts_from == SIM_FROM_RECOVERY;
    }
    return waits;
}

static void report_waiting_faults(struct sim_cluster *c) {
    uint32_t waiting = sim_fault_plan_waiting(c->faults);
    struct sim_violation violation = {.invariant = "fault-target",
                                      .blame = SIM_BLAME_CONFIGURATION,
                                      .at = c->now,
                                      .exporter = -1};
    if (waiting > 0 && sim_file_checks_untraceable(c) == 0) {
        snprintf(violation.message, sizeof violation.message,
                 "%u fault(s) were not injected because their trigger event never occurred%s",
                 waiting, waits_for_recovery(c->scenario) ? ", or only before a recovery" : "");
        sim_judges_report(c->judges, sim_reason("trigger-not-reached"), &violation);
    }
}

static bool prolongs_chaos(const struct sim_cluster *c) {
    return sim_fault_plan_waiting(c->faults) > 0 || sim_operator_has_waiting_step(c) ||
           (c->scenario->heal == SIM_HEAL_CORE_FIRST && !sim_core_is_possible(c));
}

/* The event that a fault waits for may be part of the exporter's next flush. */
static bool may_still_trigger(const struct sim_cluster *c) {
    wg_time overdue = c->now - chaos_end(c) - TRIGGER_LIMIT;
    return overdue < 0 ||
           (c->scenario->exporter_count > 0 && sim_judges_stalled_since(c->judges, 0) >= 0 &&
            sim_flush_is_awaited(c->port, c->now, overdue));
}

/* Without faults to come, a probe need not wait for the end of its load. */
static bool ends_probe_early(struct sim_cluster *c) {
    if (!c->run->is_probe || !sim_run_is_undisturbed(c) || !sim_probe_keeps_failing(c)) {
        return false;
    }
    struct sim_wait_reason why = {.id = sim_reason_name(REASON_CALL_FAILS),
                                  .blame = SIM_BLAME_PLUGIN,
                                  .partition = c->partition_count == 1 ? 1 : 0,
                                  .text = "it keeps failing without any fault"};
    sim_end_scenario(c);
    sim_report_wait(c, &why, "the exporter is stuck");
    return true;
}

static bool run_disturbances(struct sim_cluster *c, struct sim_sequences *sequences) {
    struct sim_open_load load = {0};
    while (c->visited || c->now < chaos_end(c) ||
           (prolongs_chaos(c) && may_still_trigger(c)) ||
           sim_sequences_continue(sequences, chaos_end(c)) ||
           sim_close_limit_is_pending(c->port, c->now) || sim_open_load_continues(&load, c)) {
        if (!run_to_check(c, CHECK_EVERY) || ends_probe_early(c)) {
            return false;
        }
        sim_segment_ends_tick(c->segment_ends);
        sim_open_load_tick(&load, c);
        sim_faults_await_requests(c);
        sim_sequences_tick(sequences);
    }
    return true;
}

static bool chaos(struct sim_cluster *c) {
    c->t0 = c->now;
    c->run->black_box->log.t0 = c->t0;
    enter(c, SIM_PHASE_CHAOS);
    sim_workload_start(c->workload, c->now);
    sim_operator_start(c);
    sim_fault_plan_on_start(c->faults, c->t0);
    publish_work(c);
    __atomic_store_n(&c->run->black_box->heals_at_ns, chaos_end(c), __ATOMIC_RELAXED);
    struct sim_sequences *sequences = sim_sequences_new(c);
    bool continues = run_disturbances(c, sequences);
    if (continues) {
        c->chaos_ended_at = c->now;
        report_waiting_faults(c);
        sim_sequences_report(sequences);
    }
    sim_sequences_free(sequences);
    return continues;
}

static bool is_light(const struct sim_cluster *c) {
    if (c->scenario->verify != SIM_VERIFY_LIGHT) {
        return false;
    }
    uint64_t largest = 0;
    for (wg_partition_id p = 1; p <= sim_cluster_partitions(c); p++) {
        const struct wg_partition_options *o = &c->partitions[p - 1];
        for (uint32_t m = 0; m < o->member_count; m++) {
            uint64_t used = sim_gauge_log_used(c->judges, o->members[m], p);
            largest = used > largest ? used : largest;
        }
    }
    return !sim_verify_may_compact(&c->scenario->cluster, largest);
}

/* The goals of the liveness phase wait for new instances, one goal after the other. */
static void start_trickle(struct sim_cluster *c) {
    sim_workload_stop_chaos(c->workload, c->now);
    bool is_thin = c->scenario->verify == SIM_VERIFY_SPARSE
                       ? sim_workload_draws_thin_trickle(c->workload)
                       : is_light(c);
    sim_workload_thin_trickle(c->workload, is_thin ? SPARSE_EVERY : 0);
}

static bool liveness(struct sim_cluster *c) {
    if (c->scenario->heal != SIM_HEAL_CORE_FIRST) {
        return true;
    }
    if (!sim_core_is_possible(c)) {
        sim_judges_not_checked_because(
            c->judges, SIM_UNCHECKED_NO_STABLE_CORE, -1,
            sim_judges_change_is_pending(c->judges)
                ? "an unfinished change of the cluster left no stable core"
                : "damaged disks, a restore or a purge left no stable core",
            1);
        return true;
    }
    enter(c, SIM_PHASE_LIVENESS);
    struct sim_liveness *phase = sim_liveness_begin(c);
    start_trickle(c);
    bool continues;
    do {
        continues = run_to_check(c, CHECK_EVERY);
    } while (continues && !sim_liveness_is_over(phase));
    sim_liveness_free(phase);
    return continues;
}

static bool heal(struct sim_cluster *c) {
    enter(c, SIM_PHASE_HEAL);
    sim_fault_plan_heal_all(c->faults, c->now);
    sim_net_calm(c->net);
    sim_operator_heal(c);
    start_trickle(c);
    return run_to_check(c, CHECK_EVERY);
}

/* Ends the scenario if that is due. Returns whether it has ended. */
static bool ends_scenario(struct sim_cluster *c) {
    struct sim_wait_reason why;
    if (c->scenario_end == NULL && !sim_has_work_left(c, &why) &&
        !sim_incident_marks_are_awaited(c->incident_marks)) {
        sim_availability_converged(c->availability);
        sim_end_scenario(c);
    }
    return c->scenario_end != NULL;
}

static bool wait_a_second(struct sim_cluster *c) {
    if (!run_to_check(c, CHECK_EVERY)) {
        return false;
    }
    sim_operator_repair(c);
    return true;
}

static bool ends_probe(struct sim_cluster *c, const struct sim_wait_reason *why) {
    return why->blame == SIM_BLAME_PLUGIN && why->exporter == 0 && sim_probe_is_stuck(c);
}

/* Waits as `converge` does, but does not give up: the load that follows may still help. */
static bool finish_scenario(struct sim_cluster *c) {
    struct sim_wait_reason why;
    struct sim_patience *patience = sim_patience_new(c);
    bool continues = true;
    while (continues && !ends_scenario(c)) {
        if (sim_has_work_left(c, &why) && sim_patience_is_worn_out(c, &why, patience)) {
            sim_end_scenario(c);
            sim_delays_await_rest(c->delays);
            sim_proxies_note_progress(c->port); /* the second wait gets its own real time */
        } else {
            continues = wait_a_second(c);
        }
    }
    sim_patience_free(patience);
    return continues;
}

static bool is_hopeless(struct sim_cluster *c, const struct sim_wait_reason *why,
                        struct sim_patience *patience) {
    if (strcmp(why->id, "service-unsettled") == 0) { /* which limits itself */
        sim_patience_note_rest(c, patience);
    }
    return sim_patience_is_worn_out(c, why, patience) && !sim_patience_saw_recent_rest(c, patience);
}

/* Waits until everything has converged, or for as long as there is hope. Returns whether it has. */
static bool converge(struct sim_cluster *c) {
    struct sim_wait_reason why = {.exporter = -1};
    struct sim_patience *patience = sim_patience_new(c);
    bool continues = true, has_converged = false;
    while (continues) {
        bool has_ended = ends_scenario(c);
        if (!sim_has_not_converged(c, &why)) {
            has_converged = has_ended;
            continues = !has_ended && wait_a_second(c);
        } else if (ends_probe(c, &why) || is_hopeless(c, &why, patience)) {
            sim_end_scenario(c);
            sim_give_up(c, &why, patience);
            continues = false;
        } else {
            continues = wait_a_second(c);
        }
    }
    sim_patience_free(patience);
    return has_converged;
}

static bool wait_while(struct sim_cluster *c, bool (*is_pending)(const struct sim_segment_ends *),
                       wg_time limit) {
    for (wg_time until = c->now + limit; c->now < until && is_pending(c->segment_ends);) {
        if (!wait_a_second(c)) {
            return false;
        }
    }
    return true;
}

/* Lets each replica delete the ended segment after its next snapshot. A backup must follow the
 * entries that a compaction keeps. */
static bool prepare_compaction(struct sim_cluster *c) {
    wg_time pace = sim_workload_thin_trickle(c->workload, 0);
    bool continues =
        wait_while(c, sim_segment_ends_lack_entries, c->scenario->cluster.snapshot_period);
    sim_workload_thin_trickle(c->workload, pace);
    if (continues && c->scenario->cluster.store.continuous != 0) {
        sim_schedule_release_log(c);
    }
    return continues;
}

/* A late compaction gets the full load: some exporters acknowledge only full batches, and the
 * checker `retention` needs steady commits. */
static bool await_compaction(struct sim_cluster *c, wg_time due) {
    if (!wait_while(c, sim_segment_ends_await_compaction, due - c->now)) {
        return false;
    }
    if (!sim_segment_ends_await_compaction(c->segment_ends)) {
        return true;
    }
    sim_workload_thin_trickle(c->workload, 0);
    sim_workload_resume(c->workload, c->now);
    wg_time limit = sim_verify_duration(&c->scenario->cluster);
    return wait_while(c, sim_segment_ends_lack_entries, limit) &&
           wait_while(c, sim_segment_ends_await_compaction, limit);
}

static bool add_load(struct sim_cluster *c) {
    const struct sim_cluster_options *cluster = &c->scenario->cluster;
    wg_time until = c->now + sim_verify_duration(cluster);
    if (is_light(c)) {
        until = c->now + cluster->snapshot_period + LIGHT_SLACK;
        sim_workload_thin_trickle(c->workload, cluster->snapshot_period);
    } else if (c->scenario->verify == SIM_VERIFY_LIGHT) {
        sim_workload_thin_trickle(c->workload, 0); /* the log may have grown since healing */
    }
    if (!sim_has_small_segments(cluster) && sim_segment_ends_demand_compaction(c->segment_ends) &&
        !prepare_compaction(c)) {
        return false;
    }
    wg_time compaction_due = c->now + cluster->snapshot_period + LIGHT_SLACK;
    while (c->now < until) {
        if (!wait_a_second(c)) {
            return false;
        }
    }
    if (sim_has_small_segments(cluster) && !sim_has_compacted(c) &&
        sim_judges_violation_count(c->judges) == 0 &&
        sim_segment_ends_demand_compaction(c->segment_ends) && cluster->store.continuous != 0) {
        sim_workload_resume(c->workload, c->now);
        if (!prepare_compaction(c)) {
            return false;
        }
    }
    return await_compaction(c, compaction_due);
}

static bool pause_load(struct sim_cluster *c) {
    sim_workload_quiesce(c->workload, c->now);
    if (!finish_scenario(c)) {
        return false;
    }
    sim_workload_resume(c->workload, c->now);
    return true;
}

/* An exporter that rarely flushes has released the log only now. */
static void await_last_snapshot(struct sim_cluster *c) {
    if (sim_segment_ends_await_compaction(c->segment_ends) &&
        wait_while(c, sim_segment_ends_await_compaction,
                   sim_verify_duration(&c->scenario->cluster))) {
        converge(c);
    }
}

static void verify(struct sim_cluster *c) {
    enter(c, SIM_PHASE_VERIFY);
    bool is_brief = c->run->brief || c->scenario->verify == SIM_VERIFY_BRIEF;
    if (is_brief || ((c->scenario->old.continuous_load || pause_load(c)) && add_load(c))) {
        sim_workload_quiesce(c->workload, c->now);
        if (converge(c)) {
            await_last_snapshot(c);
        }
    }
}
