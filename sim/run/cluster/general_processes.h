/* What judges and clients need of the cluster for general processes. */
#ifndef SIM_CLUSTER_GENERAL_PROCESSES_H
#define SIM_CLUSTER_GENERAL_PROCESSES_H

#include "sim/run/cluster/cluster.h"

/* Adds their elements, and the clients as readers of the committed log; nothing if there are none.
 */
void sim_general_setup(struct sim_cluster *c, struct sim_judge_setup *setup);
void sim_general_setup_done(struct sim_judge_setup *setup);
/* The workload's port. */
void sim_general_advance_clocks(void *ctx, int64_t wall_ms);

#endif
