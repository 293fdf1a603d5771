/* See footprint.h. A run lets all instances end, so the time integral of their number is the sum of
 * their lifetimes, however short the load was. */
#include "sim/run/story/footprint.h"

#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"

#include <stdlib.h>

struct sample {
    wg_time at; /* with the jumps of the clocks */
    uint64_t started, open, state_bytes;
};

struct sim_footprint {
    const struct sim_cluster *c;
    struct sample first, last; /* the first is that with an instance */
    uint64_t empty_bytes;      /* at the last sample without an open instance */
    wg_time last_start, last_open;
    double busy_ms, open_ms, byte_ms; /* integrals over the time with open instances */
    wg_position *measured;            /* by partition - 1: the end of `log_bytes` */
    uint64_t log_bytes;
};

struct sim_footprint *sim_footprint_new(const struct sim_cluster *c) {
    struct sim_footprint *footprint = sim_must_zeros(sizeof *footprint);
    footprint->c = c;
    footprint->measured = sim_must_zeros(c->partition_count * sizeof *footprint->measured);
    return footprint;
}

void sim_footprint_free(struct sim_footprint *footprint) {
    free(footprint->measured);
    free(footprint);
}

static uint64_t excess(uint64_t value, uint64_t base) { return value > base ? value - base : 0; }

static void measure_log(struct sim_footprint *footprint, wg_partition_id p) {
    const struct sim_cluster *c = footprint->c;
    wg_position from = footprint->measured[p - 1];
    wg_position to = sim_judges_last_position(c->judges, p);
    wg_node_id leader = sim_cluster_leader(c, p);
    if (from == to || leader == WG_NODE_NONE) {
        return;
    }
    if (footprint->first.started > 0) {
        footprint->log_bytes += excess(sim_gauge_log_behind(c->judges, leader, p, from),
                                       sim_gauge_log_behind(c->judges, leader, p, to));
    }
    footprint->measured[p - 1] = to;
}

/* A jump of the clocks follows a quiet time, so the earlier sample holds for all of it. */
static void integrate(struct sim_footprint *footprint, wg_time until) {
    const struct sample *last = &footprint->last;
    double ms = (double)(until - last->at) / (double)WG_MS;
    if (last->open == 0) {
        return;
    }
    footprint->busy_ms += ms;
    footprint->open_ms += ms * (double)last->open;
    footprint->byte_ms += ms * (double)last->state_bytes;
    footprint->last_open = until;
}

void sim_footprint_tick(struct sim_footprint *footprint, uint64_t state_bytes) {
    const struct sim_cluster *c = footprint->c;
    struct sample now = {.at = c->now + c->skipped,
                         .state_bytes = state_bytes / c->scenario->cluster.replication_factor};
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        now.started += sim_gauge_instance_tally(c->judges, p).started;
        now.open += sim_gauge_open_instances(c->judges, p);
        if (c->scenario->expect_count > 0) {
            measure_log(footprint, p);
        }
    }
    integrate(footprint, now.at);
    footprint->empty_bytes = now.open == 0 ? now.state_bytes : footprint->empty_bytes;
    if (now.started > footprint->last.started) {
        footprint->last_start = now.at;
    }
    footprint->first = footprint->first.started == 0 ? now : footprint->first;
    footprint->last = now;
}

static uint64_t whole(double value) {
    return value <= 0 ? 0 : wg_scaled_count(1, value);
}

struct wg_instance_usage sim_footprint_instances(const struct sim_footprint *footprint) {
    const struct sim_cluster *c = footprint->c;
    struct sim_instance_counts general;
    (void)sim_workload_instances(c->workload, &general);
    uint64_t endless = footprint->last.open + general.waiting;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        endless += sim_gauge_banned_instances(c->judges, p);
    }
    double own = footprint->byte_ms - ((double)footprint->empty_bytes * footprint->busy_ms);
    return (struct wg_instance_usage){
        .started = footprint->last.started,
        .endless = endless < footprint->last.started ? endless : footprint->last.started,
        .open_ms = whole(footprint->open_ms),
        .longest_ms =
            excess((uint64_t)footprint->last_open, (uint64_t)footprint->last_start) / WG_MS,
        .bytes_each = footprint->open_ms > 0 ? whole(own / footprint->open_ms) : 0,
        .empty_bytes = footprint->empty_bytes,
        .leftover_bytes = excess(footprint->empty_bytes, footprint->first.state_bytes)};
}

struct sim_written_log sim_footprint_log(const struct sim_footprint *footprint) {
    return (struct sim_written_log){
        .bytes = footprint->log_bytes,
        .instances = excess(footprint->last.started, footprint->first.started)};
}
