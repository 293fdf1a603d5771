/* Measures what process instances cost: the state that they keep while they are open, and the log
 * that they write. These are the inputs of the model of growth (sim/run/growth). */
#ifndef SIM_STORY_FOOTPRINT_H
#define SIM_STORY_FOOTPRINT_H

#include "reports/figures/usage.h"
#include "sim/base/facts.h"

struct sim_cluster;
struct sim_footprint;

/* Of all partitions, from the first second with an instance on, which leaves out deployments. */
struct sim_written_log {
    uint64_t bytes, instances;
};

struct sim_footprint *sim_footprint_new(const struct sim_cluster *c);
void sim_footprint_free(struct sim_footprint *footprint);
/* Until the scenario ends. `state_bytes` is the sum over all replicas. */
void sim_footprint_tick(struct sim_footprint *footprint, uint64_t state_bytes);
struct wg_instance_usage sim_footprint_instances(const struct sim_footprint *footprint);
/* Only measured if the scenario has expectations. */
struct sim_written_log sim_footprint_log(const struct sim_footprint *footprint);

#endif
