/* The virtual time that a broker's work takes: `cluster.costs` and `cluster.exportRate`. */
#ifndef SIM_CLUSTER_COSTS_H
#define SIM_CLUSTER_COSTS_H

#include "reports/phrase.h"
#include "sim/world/spec/scenario.h"
#include "waggle/node.h"

/* Changes the engine's default costs as the cluster's settings ask. */
void sim_costs_apply(const struct sim_cluster_options *cluster, struct wg_costs *costs);
/* The most records per second that they let a partition export while all partitions catch up. */
uint64_t sim_costs_export_limit(const struct sim_cluster_options *cluster);

/* Whether that many instances a second are more than real partitions are known to take. */
bool sim_exceeds_published_rate(const struct sim_cluster_options *cluster, double instances);
struct wg_phrase sim_published_rate_phrase(const struct sim_cluster_options *cluster);

/* The most partitions that a broker leads while leadership is balanced. */
static inline uint32_t sim_partitions_led(const struct sim_cluster_options *cluster) {
    uint32_t brokers = cluster->brokers - cluster->spare_brokers;
    return (cluster->partitions - cluster->spare_partitions + brokers - 1) / brokers;
}

#endif
