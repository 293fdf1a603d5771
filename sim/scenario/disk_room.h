/* Whether a broker's disk has room for its replicas, whatever the load. */
#ifndef SIM_SCENARIO_DISK_ROOM_H
#define SIM_SCENARIO_DISK_ROOM_H

#include "sim/scenario/loader.h"

struct sim_disk_shortage {
    char text[200]; /* the size needed, and what to change */
};

/* Each replica keeps a live segment and the next one preallocated. */
uint64_t sim_empty_log_bytes(const struct sim_cluster_options *cluster, uint64_t replicas);
/* Twice the empty logs leave room for what is not compacted yet. */
uint64_t sim_least_disk_bytes(const struct sim_cluster_options *cluster, uint64_t replicas);
/* On any one broker, before the cluster changes. */
uint32_t sim_most_initial_replicas(const struct sim_cluster_options *cluster);
bool sim_disk_is_too_small(const struct sim_cluster_options *cluster, uint32_t replicas,
                           struct sim_disk_shortage *ret_shortage);

#endif
