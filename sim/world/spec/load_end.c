/* Works out from a scenario alone how long its load lasts at least (load_end.h). */
#include "sim/world/spec/load_end.h"

#define SHORTEST_TAIL (30 * WG_SECOND)
#define UNDISTURBED_LOAD WG_MINUTE

static wg_time later(wg_time a, wg_time b) { return a > b ? a : b; }

uint32_t sim_fault_starts(const struct sim_fault_options *fault) {
    return fault->repeat_count > 0 ? fault->repeat_count : 1;
}

wg_time sim_fault_length(const struct sim_fault_options *fault) {
    return (sim_fault_starts(fault) - 1) * fault->repeat_every + fault->duration;
}

/* A fault's event may occur at once. */
wg_time sim_fault_planned_end(const struct sim_fault_options *fault) {
    wg_time start = fault->trigger == SIM_AFTER_EVENT ? fault->delay : fault->at + fault->at_range;
    return start + sim_fault_length(fault);
}

bool sim_has_minimal_load(const struct sim_scenario *scenario) {
    return scenario->finding_seed != 0 || scenario->minimal_load != 0;
}

bool sim_has_open_load(const struct sim_scenario *scenario) {
    bool is_open = false;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        is_open = is_open || scenario->workloads[i].until == 0;
    }
    return is_open;
}

/* Only a later burst can show that the cluster has recovered. */
wg_time sim_load_tail(const struct sim_scenario *scenario) {
    wg_time longest_gap = 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        if (load->until == 0 && load->burst_size > 0) {
            longest_gap = later(longest_gap, load->burst_every + load->quiet_for);
        }
    }
    return SHORTEST_TAIL + longest_gap;
}

/* -1 if the scenario has no fault or step. */
static wg_time end_of_disturbances(const struct sim_scenario *scenario) {
    wg_time end = scenario->nemesis.on ? scenario->nemesis.until : -1;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        end = later(end, sim_fault_planned_end(&scenario->faults[i]));
    }
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        end = later(end, scenario->steps[i].at + scenario->steps[i].at_range);
    }
    return end;
}

static wg_time end_of_open_load(const struct sim_scenario *scenario) {
    wg_time disturbed = end_of_disturbances(scenario), tail = sim_load_tail(scenario);
    wg_time end = later(scenario->duration, disturbed < 0 ? 0 : disturbed + tail);
    wg_time least = end == 0 ? later(tail, UNDISTURBED_LOAD) : tail;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        const struct sim_workload_options *load = &scenario->workloads[i];
        wg_time started = load->from + load->ramp;
        if (load->until != 0) {
            end = later(end, load->until);
        } else if (scenario->duration <= started) {
            end = later(end, started + least);
        }
    }
    return end;
}

wg_time sim_workload_end(const struct sim_scenario *scenario,
                         const struct sim_workload_options *workload) {
    return workload->until != 0 ? workload->until : end_of_open_load(scenario);
}

wg_time sim_load_end(const struct sim_scenario *scenario) {
    wg_time end = 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        end = later(end, sim_workload_end(scenario, &scenario->workloads[i]));
    }
    return end;
}
