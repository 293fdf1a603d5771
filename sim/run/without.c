/* See without.h. Until the omitted entry would have begun, both runs are the same. From then on,
 * whatever the original run decided for itself is taken from its result. */
#include "sim/run/without.h"

#include "reports/figures/availability.h"
#include "reports/figures/step_times.h"
#include "reports/verdict/actions.h"
#include "sim/base/memory.h"
#include "sim/run/faults/fault.h"
#include "sim/world/spec/load_end.h"
#include "sim/world/spec/sequence_links.h"

#include <string.h>

/* An event that comes this close to its original time still triggers its fault. That keeps the
 * order of the two, which may be what the scenario is about. */
#define EVENT_SLACK (250 * WG_MS)

static wg_time later(wg_time a, wg_time b) {
    return a > b ? a : b;
}

static wg_time start_of_fault(const struct wg_run_result *run, uint32_t index) {
    for (const struct wg_action *one = run->actions; one < run->actions + run->action_count;
         one++) {
        if (one->kind == WG_ACTION_FAULT && one->number == index + 1 && !one->was_skipped) {
            return one->at_ns;
        }
    }
    return -1;
}

static wg_time start_of_step(const struct wg_run_result *run, uint32_t index) {
    for (uint32_t i = 0; i < run->step_time_count; i++) {
        if (run->step_times[i].step == index + 1) {
            return run->step_times[i].at_ns;
        }
    }
    return -1;
}

wg_time sim_without_start(const struct sim_without *without) {
    if (without->what == SIM_OMIT_ALL || without->what == SIM_OMIT_SETTINGS) {
        return 0;
    }
    if (without->what != SIM_OMIT_DRAWN_KIND) {
        return (without->what == SIM_OMIT_FAULT ? start_of_fault : start_of_step)(without->original,
                                                                                  without->index);
    }
    for (uint32_t i = 0; i < without->drawn_count; i++) {
        if (without->drawn[i].kind == without->index) {
            return without->drawn[i].at;
        }
    }
    return -1;
}

static void keep_end_of_load(struct sim_scenario *scenario, const struct wg_run_result *original) {
    const struct wg_action *load = wg_action_find(original, WG_ACTION_WORKLOAD);
    if (load == NULL || !sim_has_open_load(scenario)) {
        return;
    }
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        if (scenario->workloads[i].until == 0) {
            scenario->workloads[i].until = load->at_ns + load->for_ns;
        }
    }
}

static wg_node_id broker_hit(const struct wg_run_result *run, const struct sim_fault_options *fault,
                             wg_time at) {
    const struct wg_availability *all = run->availability;
    for (uint32_t i = 0; all != NULL && i < all->recovery_count; i++) {
        const struct wg_recovery *one = &all->recoveries[i];
        if (one->at_ns == at && one->broker >= 0 &&
            strcmp(one->fault, sim_fault_row(fault->kind)->name) == 0) {
            return (wg_node_id)one->broker;
        }
    }
    return WG_NODE_NONE;
}

/* It stays in the list, because the other faults have their random streams by their places. */
static void omit_fault(struct sim_fault_options *fault, wg_time start) {
    fault->is_omitted = true;
    fault->trigger = SIM_AT;
    fault->at = later(start, 0);
    fault->duration = start < 0 ? 0 : fault->duration;
    fault->repeat_count = start < 0 ? 0 : fault->repeat_count;
}

static void pin_faults(struct sim_scenario *scenario, const struct wg_run_result *original,
                       wg_time from) {
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        struct sim_fault_options *fault = &scenario->faults[i];
        wg_time start = start_of_fault(original, i), event = start - fault->delay;
        if (fault->trigger == SIM_AFTER_EVENT && start < 0) {
            omit_fault(fault, start);
        } else if (fault->trigger == SIM_AFTER_EVENT && event >= from) {
            fault->nth = 1;
            fault->counts_from = SIM_FROM_START;
            fault->pin.opens_at = later(event - EVENT_SLACK, from);
            fault->pin.due_at = start + EVENT_SLACK;
            fault->pin.node = broker_hit(original, fault, start);
        } else if (fault->trigger == SIM_AFTER_PREVIOUS && start >= from) {
            fault->trigger = SIM_AT;
            fault->at = start;
        }
    }
}

static void pin_steps(struct sim_scenario *scenario, const struct wg_run_result *original,
                      wg_time from) {
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        wg_time start = start_of_step(original, i);
        if ((scenario->steps[i].waits || scenario->steps[i].follows) && start >= from) {
            scenario->steps[i].waits = scenario->steps[i].follows = false;
            scenario->steps[i].at = start;
        }
    }
}

/* What the nemesis draws depends on the state of the cluster, so its later faults are listed. */
static void pin_nemesis(struct sim_scenario *scenario, const struct sim_without *without,
                        wg_time from) {
    size_t room = (size_t)scenario->fault_count + without->drawn_count + 1;
    scenario->faults = sim_must_realloc(scenario->faults, room * sizeof *scenario->faults);
    scenario->nemesis.is_replaced = true;
    scenario->nemesis.replaced_at = from;
    for (uint32_t i = 0; i < without->drawn_count; i++) {
        struct sim_fault_options fault = without->drawn[i];
        bool is_omitted = without->what == SIM_OMIT_ALL ||
                          (without->what == SIM_OMIT_DRAWN_KIND && fault.kind == without->index);
        if (fault.at >= from && !is_omitted) {
            fault.keeps_budget = 1;
            scenario->faults[scenario->fault_count++] = fault;
        }
    }
}

static void omit_step(struct sim_scenario *scenario, uint32_t index) {
    struct sim_step_options *step = &scenario->steps[index];
    scenario->duration = later(scenario->duration, step->at);
    sim_unlink_step(scenario, index);
    memmove(step, step + 1, (--scenario->step_count - index) * sizeof *step);
}

/* They name steps by their numbers, and have no bounds that an experiment could explain. */
static void drop_expected_answers(struct sim_scenario *scenario) {
    struct sim_expect_options *kept = sim_must_zeros((scenario->expect_count + 1) * sizeof *kept);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        if (scenario->expects[i].kind != SIM_EXPECT_ANSWER) {
            kept[count++] = scenario->expects[i];
        }
    }
    scenario->expects = kept;
    scenario->expect_count = count;
}

static void omit_all(struct sim_scenario *scenario, const struct wg_run_result *original) {
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        omit_fault(&scenario->faults[i], start_of_fault(original, i));
    }
    while (scenario->step_count > 0) {
        omit_step(scenario, scenario->step_count - 1);
    }
}

void sim_omit(struct sim_scenario *fixed, const struct sim_without *without) {
    wg_time from = later(sim_without_start(without), 0);
    keep_end_of_load(fixed, without->original);
    if (without->what == SIM_OMIT_FAULT && without->index < fixed->fault_count) {
        omit_fault(&fixed->faults[without->index], from);
    }
    if (without->what != SIM_OMIT_SETTINGS) {
        pin_faults(fixed, without->original, from);
        pin_steps(fixed, without->original, from);
    }
    pin_nemesis(fixed, without, from);
    if (without->what == SIM_OMIT_ALL) {
        omit_all(fixed, without->original);
    }
    if (without->what == SIM_OMIT_STEP && without->index < fixed->step_count) {
        omit_step(fixed, without->index);
    }
    drop_expected_answers(fixed);
}
