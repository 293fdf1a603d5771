/* A cluster with everything that acts on it or records it: faults, operator and timeline. */
#ifndef SIM_RUN_ASSEMBLY_H
#define SIM_RUN_ASSEMBLY_H

#include "sim/run/cluster/cluster.h"

/* To be freed with sim_cluster_free. */
struct sim_cluster *sim_assemble_cluster(const struct sim_run_options *run);

#endif
