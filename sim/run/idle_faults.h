/* Finds the faults of a scenario that have tested nothing (reports/verdict/run_notices.h). */
#ifndef SIM_RUN_IDLE_FAULTS_H
#define SIM_RUN_IDLE_FAULTS_H

#include "sim/run/cluster/cluster.h"

/* It tolerates `fault-target`, which says that its faults may find nothing to hit. */
bool sim_faults_may_be_idle(const struct sim_scenario *scenario);
/* Every fault has a fixed time, at which the load is over. Sets the first of them and that end. */
bool sim_faults_miss_load(const struct sim_cluster *c, wg_time *ret_first, wg_time *ret_load_end);

#endif
