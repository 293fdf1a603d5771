/* What the short runs have measured. Times are in seconds, and rates are per second. */
#ifndef SIM_CAPACITY_RATES_H
#define SIM_CAPACITY_RATES_H

#include "reports/figures/growth.h"
#include "sim/world/spec/scenario.h"

#define CAPACITY_NOTABLE_REJECTIONS 0.01

/* What a sink does with a record that is delivered again. */
enum capacity_copies { CAPACITY_COPIES_UNKNOWN, CAPACITY_STORES_ONCE, CAPACITY_STORES_TWICE };

struct capacity_exporter_rates {
    double records; /* that it accepts, per partition */
    double lag;     /* the longest usual time from a commit to its sink */
    double wait;    /* from there to the acknowledgement, which waits for a database's replicas */
    double poll;    /* the part of `wait` that is the interval between two polls */
    enum capacity_copies copies;
    struct wg_growth sink; /* borrows the exporter's name from the scenario */
};

struct capacity_rates {
    bool known;        /* false: nothing was measured */
    uint32_t runs;     /* that have finished */
    double load_time;  /* of these runs together */
    double instances;  /* that the cluster creates */
    double rejected;   /* the share of new instances that it rejects even without an outage */
    bool is_sparse;    /* there were too few instances for reliable rates */
    double records;    /* per partition */
    double log_bytes;  /* per partition, with the unused ends of segments */
    double exported;   /* records per partition while it catches up; 0 = unknown */
    double buffered;   /* seconds of load that exporters hold while their sink is down */
    uint32_t replicas; /* on the broker that has most */
    double snapshot_bytes, snapshot_growth; /* on that broker: at first, and added per second */
    double lifetime;    /* of instances that wait for long timers; 0 = there are none */
    bool keeps_waiting; /* that is beyond the horizon, so the rates are those before the timers */
    const char *accelerates; /* why the log grows faster and faster; NULL if it does not */
    struct wg_phrase endless_loop; /* the warning of a short run about one, or empty */
    struct capacity_exporter_rates *exporters; /* as in the scenario */
    /* With the seed of the exact run, by partition and then by replica; NULL = not measured. */
    double *first_snapshots;
    struct wg_phrase problem; /* what has gone wrong in a short run, or empty */
};

/* Makes the short runs, for at most `budget_ns` of wall time. `horizon` is how far they will be
 * extrapolated. Returns CLI_OK even if they measured nothing; otherwise the exit code for an
 * interruption or an internal error. */
int capacity_measure(const struct sim_scenario *scenario, wg_time horizon, int64_t budget_ns,
                     struct capacity_rates *ret_rates);
void capacity_rates_done(struct capacity_rates *rates);

/* False if the exporter's filters were measured to pass hardly any records. */
bool capacity_receives_records(const struct sim_scenario *scenario,
                               const struct capacity_rates *rates, uint32_t exporter);
/* Whether an outage of the services is known to stop a built-in exporter. Other exporters may drop
 * or buffer records. */
bool capacity_has_known_service(const struct sim_scenario *scenario,
                                const struct capacity_rates *rates);

/* Whether the rates can be extrapolated. */
static inline bool capacity_is_linear(const struct capacity_rates *rates) {
    return rates->known && rates->accelerates == NULL && rates->endless_loop.text[0] == '\0';
}

static inline bool capacity_is_at_write_limit(const struct sim_cluster_options *cluster,
                                              const struct capacity_rates *rates) {
    return cluster->write_limit.enabled != 0 && rates->rejected >= CAPACITY_NOTABLE_REJECTIONS;
}

/* Replicas are dealt to brokers in turn, and replica 0 leads. Partitions count from 0 here. */
static inline uint32_t capacity_broker_of(const struct sim_cluster_options *cluster,
                                          uint32_t partition, uint32_t replica) {
    return (partition + replica) % cluster->brokers;
}

#endif
