/* See idle_faults.h. */
#include "sim/run/idle_faults.h"

#include "sim/base/reasons.h"
#include "sim/run/faults/fault.h"
#include "sim/run/faults/spans.h"
#include "sim/run/load_cover.h"
#include "sim/world/spec/load_end.h"

bool sim_faults_may_be_idle(const struct sim_scenario *scenario) {
    bool may_be = false;
    for (uint32_t i = 0; i < scenario->tolerate_count; i++) {
        const char *invariant = scenario->tolerates[i].invariant;
        may_be = may_be || sim_invariant_named(invariant) == INVARIANT_FAULT_TARGET;
    }
    return may_be;
}

bool sim_faults_miss_load(const struct sim_cluster *c, wg_time *ret_first, wg_time *ret_load_end) {
    const struct sim_scenario *scenario = c->scenario;
    bool are_timed = true;
    *ret_first = scenario->nemesis.on ? scenario->nemesis.from : WG_TIME_NEVER;
    *ret_load_end = sim_load_end(scenario);
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        are_timed = are_timed && fault->trigger == SIM_AT;
        bool needs_load =
            fault->idle_cluster == 0 && sim_fault_row(fault->kind)->targets != SIM_TARGETS_SHARED;
        if (needs_load && fault->at < *ret_first) {
            *ret_first = fault->at;
        }
    }
    return are_timed && *ret_first != WG_TIME_NEVER && *ret_load_end > 0 &&
           *ret_first > *ret_load_end + SIM_AFTER_LOAD && c->phase == SIM_PHASE_END &&
           !sim_faults_may_be_idle(scenario) && !sim_has_minimal_load(scenario);
}
