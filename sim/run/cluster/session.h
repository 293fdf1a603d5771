/* A session that drives a run: whenever what it waits for has happened, the run stands still
 * between two items of the queue and calls its `next`, which says what to wait for then.
 *
 * Waiting only observes. What a session adds to the run, it first adds to the scenario, so that
 * the scenario alone gives the same run (sim/run/operator/outside.c). */
#ifndef SIM_CLUSTER_SESSION_H
#define SIM_CLUSTER_SESSION_H

#include "sim/run/cluster/run_options.h"
#include "sim/world/spec/trigger_hit.h"

enum sim_wait_kind {
    SIM_WAIT_TIME,
    SIM_WAIT_FREE_MOMENT, /* the first microsecond from `until` at which nothing else is due */
    SIM_WAIT_CONDITION,
    SIM_WAIT_RESPONSE
};

/* Times count from the end of warm-up. */
struct sim_wait {
    enum sim_wait_kind kind;
    wg_time until;                      /* for a condition or a response, the limit */
    struct sim_fault_options condition; /* the fields of `after` */
    uint32_t seen;                      /* events that match it */
    uint32_t step;                      /* whose response is awaited */
    bool is_met;
};

struct sim_cluster;

/* The `ctx` of every session. */
struct sim_driver {
    struct sim_session session;
    struct sim_cluster *cluster; /* set when warm-up ends */
    bool follows_requests;       /* it begins after the scenario's own requests */
    bool has_ended;
    wg_time now; /* everything before it has happened; the cluster's clock may be earlier */
    struct sim_wait wait;
};

/* Tells the checkers about steps that the session has added, before these are carried out. */
void sim_driver_note_steps(struct sim_cluster *c);

/* NULL if nobody drives the run, or no longer. */
static inline struct sim_driver *sim_driver_of(const struct sim_run_options *run) {
    struct sim_driver *driver = run->session == NULL ? NULL : run->session->ctx;
    return driver == NULL || driver->has_ended ? NULL : driver;
}

static inline bool sim_driver_awaits_record(const struct sim_run_options *run) {
    const struct sim_driver *driver = sim_driver_of(run);
    return driver != NULL && driver->wait.kind == SIM_WAIT_CONDITION &&
           driver->wait.condition.event == SIM_TRIGGER_RECORD;
}

static inline void sim_driver_observe(const struct sim_run_options *run,
                                      const struct sim_trigger_hit *hit) {
    struct sim_driver *driver = sim_driver_of(run);
    if (driver != NULL && driver->wait.kind == SIM_WAIT_CONDITION &&
        sim_trigger_matches(&driver->wait.condition, hit)) {
        driver->wait.is_met = ++driver->wait.seen >= driver->wait.condition.nth;
    }
}

static inline void sim_driver_note_document(const struct sim_run_options *run, uint32_t exporter,
                                            int64_t partition, wg_position position,
                                            struct wg_exporter_str text) {
    if (run->session != NULL) {
        run->session->document(run->session->ctx, exporter, partition, position, text);
    }
}

#endif
