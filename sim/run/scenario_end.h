/* The figures of a run as they were when the cluster had worked off the scenario. What `verify`
 * adds afterwards is checked, but is not measured. */
#ifndef SIM_RUN_SCENARIO_END_H
#define SIM_RUN_SCENARIO_END_H

#include "reports/result.h"
#include "sim/run/cluster/cluster.h"

struct sim_deliveries {
    uint64_t all, again;
};

struct sim_scenario_end {
    wg_time at;
    uint64_t committed;
    uint64_t created; /* instances, by clients */
    struct sim_deliveries *deliveries; /* by exporter, then by partition */
    bool has_instances;                /* of general processes */
    struct sim_instance_counts instances;
    uint64_t banned, created_twice;    /* instances of any process */
    uint64_t untraced_retries;         /* which may have created further ones */
    char **incident_causes; /* one for each open incident */
    uint32_t incident_count;
    uint64_t *metrics; /* the values of sim_plugin_metric */
    uint32_t metric_count;
    struct wg_usage *usage; /* the result takes over this and the next */
    struct wg_availability *availability;
};

/* Sets `c->scenario_end`, which stops the recorders. Only the first call has an effect. */
void sim_end_scenario(struct sim_cluster *c);
/* NULL is allowed. */
void sim_scenario_end_free(struct sim_scenario_end *end);

#endif
