/* Finds the faults of a scenario that have tested nothing (reports/verdict/run_notices.h). */
#ifndef SIM_RUN_IDLE_FAULTS_H
#define SIM_RUN_IDLE_FAULTS_H

#include "sim/run/cluster/cluster.h"

/* It tolerates `fault-target`, which says that its faults may find nothing to hit. */
bool sim_faults_may_be_idle(const struct sim_scenario *scenario);

/* These are false for such a scenario, and for a run that ended early. */
bool sim_nemesis_was_idle(struct sim_cluster *c);
/* It was injected without any effect, and the scenario lists it or has no fault with an effect. */
bool sim_fault_was_idle(struct sim_cluster *c, uint32_t kind);
/* Every fault has a fixed time, at which the load is over. Sets the first of them and that end. */
bool sim_faults_miss_load(const struct sim_cluster *c, wg_time *ret_first, wg_time *ret_load_end);

#endif
