/* The virtual time that a broker's work takes: `cluster.costs` and `cluster.exportRate`. */
#ifndef SIM_CLUSTER_COSTS_H
#define SIM_CLUSTER_COSTS_H

#include "sim/spec/scenario.h"
#include "waggle/node.h"

/* Changes the engine's default costs as the cluster's settings ask. */
void sim_costs_apply(const struct sim_cluster_options *cluster, struct wg_costs *costs);

#endif
