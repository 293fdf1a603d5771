/* Steps that change the cluster's brokers, replicas or partitions. */
#ifndef SIM_SCENARIO_LOAD_SCALING_H
#define SIM_SCENARIO_LOAD_SCALING_H

#include "sim/scenario/loader.h"

/* Adds the spare brokers and partitions to the cluster, so that faults can name them. It is called
 * when `cluster` has been read, and looks ahead at `steps`. */
void sim_reserve_spares(struct sim_loader *loader);
/* Warns of changes that will be rejected, do nothing or outgrow a disk, unless the scenario expects
 * their rejection. */
void sim_check_cluster_changes(struct sim_loader *loader);

#endif
