/* The planned end of a scenario's load. A workload without `until` is open-ended: the run decides
 * when it stops (sim/run/open_load.h), but never stops it before the time given here. */
#ifndef SIM_SPEC_LOAD_END_H
#define SIM_SPEC_LOAD_END_H

#include "sim/world/spec/scenario.h"

/* How often it begins. */
uint32_t sim_fault_starts(const struct sim_fault_options *fault);
/* From its first start to the planned end of its last repetition. */
wg_time sim_fault_length(const struct sim_fault_options *fault);
/* When that is at the earliest. Ranges count with their latest time. */
wg_time sim_fault_planned_end(const struct sim_fault_options *fault);

bool sim_has_open_load(const struct sim_scenario *scenario);
/* A saved finding or a shrunk scenario has just the load that its bug needed, which may be none. */
bool sim_has_minimal_load(const struct sim_scenario *scenario);
/* For how long open-ended load continues at least, after a fault or step has ended. */
wg_time sim_load_tail(const struct sim_scenario *scenario);
/* The same after the start of a fault that lasts until all are healed. */
#define SIM_ENDLESS_FAULT_LOAD WG_MINUTE
/* Its `until`, or else the earliest time at which it stops. Ranges count with their latest time. */
wg_time sim_workload_end(const struct sim_scenario *scenario,
                         const struct sim_workload_options *workload);
/* The latest of these; 0 without a workload. */
wg_time sim_load_end(const struct sim_scenario *scenario);

#endif
