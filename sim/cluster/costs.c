/* The costs of `costs: production`, and the cost that gives a measured export rate. The comparison
 * with published measurements is in docs/reference/capacity.md. */
#include "sim/cluster/costs.h"

#include "sim/cluster/actor.h"

/* Partitions that one broker leads share its exporter threads. A measured rate already includes
 * that, so each record gets only its share of the time. */
static wg_time cost_of_rate(const struct sim_cluster_options *cluster) {
    uint64_t led = (cluster->partitions + cluster->brokers - 1) / cluster->brokers;
    uint64_t cost = (uint64_t)(60 * WG_MINUTE) / cluster->export_per_hour;
    return (wg_time)(led > SIM_THREADS ? cost * SIM_THREADS / led : cost);
}

void sim_costs_apply(const struct sim_cluster_options *cluster, struct wg_costs *costs) {
    if (cluster->production_costs) {
        costs->export_record = 150 * WG_US;
        costs->replay_record = 15 * WG_US;
        costs->replay_per_kib = 60 * WG_US;
    }
    if (cluster->export_per_hour > 0) {
        costs->export_record = cost_of_rate(cluster);
    }
}
