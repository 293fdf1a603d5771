/* Ends open-ended load (open_load.h). Every wait is bounded, so an event that never occurs, a step
 * that never finishes or an exporter that never catches up cannot keep a run alive. */
#include "sim/run/open_load.h"

#include "sim/run/convergence.h"
#include "sim/run/faults/spans.h"
#include "sim/run/operator/operator.h"
#include "sim/run/story/usage.h"
#include "sim/world/spec/load_end.h"

#define SHORTEST_PATIENCE (10 * WG_MINUTE)
#define LOOK_EVERY WG_MINUTE

static wg_time later(wg_time a, wg_time b) { return a > b ? a : b; }

/* The event may be the next snapshot or backup. */
wg_time sim_patience_for_steps(const struct sim_scenario *scenario) {
    wg_time period = later(scenario->cluster.snapshot_period, scenario->cluster.store.every);
    return later(SHORTEST_PATIENCE, 2 * period);
}

void sim_open_load_tick(struct sim_open_load *load, const struct sim_cluster *c) {
    if (sim_has_open_load(c->scenario) && sim_operator_has_pending_step(c)) {
        load->step_pending_at = c->now;
    }
}

/* The first minute is always granted, because an exporter may still be backing off. After that,
 * its backlog must shrink. */
static bool is_recovering(struct sim_open_load *load, const struct sim_cluster *c) {
    struct sim_wait_reason why;
    uint64_t backlog = sim_usage_records_late(c->usage);
    if (backlog == 0 && !sim_cluster_is_unsettled(c, &why)) {
        return false;
    }
    if (c->now < load->next_look) {
        return true;
    }
    bool is_hopeful = load->next_look == 0 || backlog < load->backlog;
    load->backlog = load->next_look == 0 ? UINT64_MAX : backlog;
    load->next_look = c->now + LOOK_EVERY;
    return is_hopeful;
}

bool sim_open_load_continues(struct sim_open_load *load, const struct sim_cluster *c) {
    const struct sim_scenario *scenario = c->scenario;
    if (!sim_has_open_load(scenario)) {
        return false;
    }
    struct sim_fault_history faults = sim_fault_history_of(c);
    wg_time tail = sim_load_tail(scenario);
    wg_time end = c->t0 + sim_load_end(scenario);
    wg_time last_step = sim_steps_last_due(c);
    end = later(end, last_step < 0 ? 0 : c->t0 + last_step + tail);
    end = later(end, faults.last_end == 0 ? 0 : faults.last_end + tail);
    end = later(end, faults.last_endless == 0 ? 0 : faults.last_endless + SIM_ENDLESS_FAULT_LOAD);
    bool is_awaited = sim_fault_plan_waiting(c->faults) > 0 ||
                      (load->step_pending_at != 0 && c->now < load->step_pending_at + tail);
    if (c->now < end || (is_awaited && c->now < end + sim_patience_for_steps(scenario))) {
        return true;
    }
    return !faults.is_any_active && is_recovering(load, c);
}
