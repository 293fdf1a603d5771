/* The inputs of the model, as a run or the short runs of `waggle capacity` have measured them.
 * Times are in seconds, and rates are per second. */
#ifndef SIM_CAPACITY_RATES_H
#define SIM_CAPACITY_RATES_H

#include "reports/figures/growth.h"
#include "reports/result.h"
#include "sim/run/growth/state.h"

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
    struct capacity_state state;
    bool stays_paused; /* no step resumes exporting */
    const char *never_acknowledges; /* the ID of such an exporter, or NULL */
    const char *accelerates; /* why the log grows faster and faster; NULL if it does not */
    struct wg_phrase endless_loop; /* the warning of a short run about one, or empty */
    struct capacity_exporter_rates *exporters; /* as in the scenario */
    /* With the seed of the exact run, by partition and then by replica; NULL = not measured. */
    double *first_snapshots;
    struct wg_phrase problem; /* what has gone wrong in a short run, or empty */
};

/* Sets `wait` and `poll` of each exporter. */
void capacity_read_waits(const struct sim_scenario *scenario, struct capacity_rates *rates);
/* Sets their `lag` from a run without faults. */
void capacity_read_lags(const struct wg_run_result *result, struct capacity_rates *rates);
uint32_t capacity_most_replicas(const struct wg_run_result *result);
/* Of the variables of any workload. */
double capacity_largest_payload(const struct sim_scenario *scenario);
/* What a log takes for that many bytes of entries, if a payload is unused in each segment. */
double capacity_with_segment_ends(const struct sim_scenario *scenario, double bytes);
bool capacity_is_rdbms(const struct sim_exporter_options *exporter);

/* Whether the exporters' position never advances. */
static inline bool capacity_log_is_held(const struct capacity_rates *rates) {
    return rates->stays_paused || rates->never_acknowledges != nullptr;
}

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
