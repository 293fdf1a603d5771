/* The stable core: a majority of each partition that is healed before the other brokers. */
#ifndef SIM_RUN_STABLE_CORE_H
#define SIM_RUN_STABLE_CORE_H

#include "sim/run/cluster/cluster.h"

struct sim_core {
    struct sim_node_set members;
    struct sim_node_set healed;  /* the members, and other brokers that they follow as leaders */
    struct sim_node_set started; /* those that have had their one start */
};

/* Whether each partition has a majority with intact data, and the operator lets brokers run. */
bool sim_core_is_possible(const struct sim_cluster *c);
/* Chooses the members and heals them. */
struct sim_core sim_core_form(struct sim_cluster *c);
/* Starts each healed broker that is down or has a failed replica, but only once. */
void sim_core_start_brokers(struct sim_cluster *c, struct sim_core *core);
/* Heals the partition's leader if it is outside the core and Raft has no reason to replace it.
 * Returns whether it did. */
bool sim_core_heal_leader(struct sim_cluster *c, struct sim_core *core, wg_partition_id p);

#endif
