/* Fills in what the faults, steps, backups and workloads of a run did (reports/actions.h). */
#ifndef SIM_RUN_ACTIONS_H
#define SIM_RUN_ACTIONS_H

#include "reports/result.h"
#include "sim/run/cluster/cluster.h"

/* After the times of the steps were filled in. A run that ended early gets no actions. */
void sim_actions_fill(struct sim_cluster *c, struct wg_run_result *result);

#endif
