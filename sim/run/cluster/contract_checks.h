/* The checks of the scenario key `contract` that need an instance of their own. */
#ifndef SIM_CLUSTER_CONTRACT_CHECKS_H
#define SIM_CLUSTER_CONTRACT_CHECKS_H

struct sim_cluster;

/* After all other checks of the sinks, because a purge empties them. */
void sim_contract_checks_finish(struct sim_cluster *c);

#endif
