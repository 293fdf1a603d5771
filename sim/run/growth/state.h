/* The state of a cluster under a lasting load. Open instances take rate x lifetime x size, and
 * those that never end grow without limit. Times are seconds. */
#ifndef SIM_GROWTH_STATE_H
#define SIM_GROWTH_STATE_H

#include "reports/figures/usage.h"
#include "sim/world/spec/scenario.h"

/* Published measurements give 6 to 7 KB of snapshot for a waiting instance, besides its variables.
 * The simulator's own format takes far less. */
constexpr double CAPACITY_INSTANCE_BYTES = 6500;
constexpr double CAPACITY_SIMULATED_INSTANCE_BYTES = 300;

struct capacity_state {
    double open;          /* instances of the cluster that do end */
    double lifetime;      /* on average */
    double settles_after; /* when `steady` is reached */
    double bytes_each;
    bool is_stated;       /* `workload.lifetime` decides, and not the run */
    double endless_share; /* of the instances */
    /* Bytes on the broker with most replicas: */
    double empty, steady; /* without instances; what the load adds to that */
    double growth;        /* per second, without limit */
    double unsimulated;   /* the part of `steady` that a run lacks */
};

/* The load that goes on until the scenario's load ends. */
struct capacity_load {
    double rate;     /* instances that clients create per second */
    double created;  /* by clients in the measured run */
    uint32_t replicas; /* on the broker that has most */
};

struct capacity_state capacity_state_of(const struct sim_scenario *scenario,
                                        const struct wg_instance_usage *measured,
                                        struct capacity_load load);
/* The final rate of a workload, with bursts spread evenly; 0 if it ends before the others. */
double capacity_lasting_rate(const struct sim_scenario *scenario,
                             const struct sim_workload_options *workload);
/* "all instances stay open" */
struct wg_phrase capacity_growth_cause(const struct capacity_state *state);

#endif
