/* The costs of `costs: production`, and the cost that gives a measured export rate. The comparison
 * with published measurements is in docs/reference/capacity.md. */
#include "sim/run/cluster/costs.h"

#include "sim/run/cluster/actor.h"

/* Camunda measured 160 to 274 instances of one task a second, with three partitions. */
#define PUBLISHED_RATE (274.0 / 3)

/* Partitions that one broker leads share its exporter threads. A measured rate already includes
 * that, so each record gets only its share of the time. */
static wg_time cost_of_rate(const struct sim_cluster_options *cluster) {
    uint64_t led = sim_partitions_led(cluster);
    uint64_t cost = (uint64_t)(60 * WG_MINUTE) / cluster->export_per_hour;
    return (wg_time)(led > SIM_THREADS ? cost * SIM_THREADS / led : cost);
}

void sim_costs_apply(const struct sim_cluster_options *cluster, struct wg_costs *costs) {
    if (cluster->production_costs) {
        costs->export_record = 150 * WG_US;
        costs->replay_record = 15 * WG_US;
        costs->replay_per_kib = 70 * WG_US;
    }
    if (cluster->export_per_hour > 0) {
        costs->export_record = cost_of_rate(cluster);
    }
}

uint64_t sim_costs_export_limit(const struct sim_cluster_options *cluster) {
    struct wg_node_options options;
    wg_node_options_init(&options);
    sim_costs_apply(cluster, &options.costs);
    uint64_t led = sim_partitions_led(cluster);
    uint64_t cost = options.costs.export_record > 0 ? (uint64_t)options.costs.export_record : 1;
    uint64_t rate = (uint64_t)WG_SECOND / cost;
    return led > SIM_THREADS ? rate * SIM_THREADS / led : rate;
}

bool sim_exceeds_published_rate(const struct sim_cluster_options *cluster, double instances) {
    return instances > PUBLISHED_RATE * cluster->partitions;
}

struct wg_phrase sim_published_rate_phrase(const struct sim_cluster_options *cluster) {
    return wg_phrase("the load is above published measurements, by which real brokers take at most "
                     "%.0f instances/s with %s",
                     PUBLISHED_RATE * cluster->partitions,
                     wg_counted(cluster->partitions, "partition").text);
}
