/* A run lasts for minutes, and a cluster for weeks. This applies the model of growth (growth/) to
 * a run: a limit on sizes that held only because the load ended is a gap. */
#ifndef SIM_RUN_STEADY_STATE_H
#define SIM_RUN_STEADY_STATE_H

#include "reports/result.h"
#include "sim/run/cluster/cluster.h"

/* Before the limits are checked: a sink also keeps the history of instances while they are open. */
void sim_steady_state_fill(const struct sim_cluster *c, struct wg_run_result *result);
/* After they were checked. */
void sim_steady_state_check(const struct sim_cluster *c, struct wg_run_result *result);

#endif
