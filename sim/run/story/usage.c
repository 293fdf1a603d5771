/* Follows each broker's disk and the clients' rejected requests; backlogs.c follows exporters. */
#include "sim/run/story/usage.h"

#include "sim/run/cluster/cluster.h"
#include "sim/run/story/backlogs.h"
#include "sim/run/story/footprint.h"
#include "sim/run/story/instance_times.h"
#include "sim/run/story/sink_growth.h"
#include "sim/run/story/timeline.h"

#include <stdlib.h>
#include <string.h>

#define REJECTIONS_END_AFTER (10 * WG_SECOND) /* without another one for the same reason */

/* Times are those of the cluster until the run ends, because t0 is not known in warm-up. */
struct broker {
    struct wg_broker_usage usage;
    bool has_new_snapshot;
};

/* Rejections for one reason that the timeline does not have yet. */
struct streak {
    uint64_t counted, count;
    wg_time from, until;
};

struct sim_usage {
    const struct sim_cluster *c;
    struct broker *brokers;
    uint64_t reserve;
    uint32_t full_brokers;
    struct wg_full_time full;
    struct streak streaks[WG_REJECTED_NOT_LEADER];
    uint64_t just_rejected;
    struct sim_backlogs *backlogs;
    struct sim_sink_growth *growth;
    struct sim_footprint *footprint;
    struct sim_instance_times *instance_times;
};

struct sim_usage *sim_usage_new(const struct sim_cluster *c) {
    struct sim_usage *usage = sim_must_zeros(sizeof *usage);
    usage->c = c;
    usage->brokers = sim_must_zeros(c->broker_count * sizeof *usage->brokers);
    usage->reserve = sim_disk_reserve(&c->scenario->cluster);
    usage->backlogs = sim_backlogs_new(c);
    usage->growth = sim_sink_growth_new(c);
    usage->footprint = sim_footprint_new(c);
    return usage;
}

void sim_usage_attach(struct sim_usage *usage) {
    sim_sink_growth_attach(usage->growth);
    usage->instance_times = sim_instance_times_new(usage->c);
}

void sim_usage_free(struct sim_usage *usage) {
    sim_backlogs_free(usage->backlogs);
    sim_sink_growth_free(usage->growth);
    sim_footprint_free(usage->footprint);
    sim_instance_times_free(usage->instance_times);
    free(usage->brokers);
    free(usage);
}

/* --- disks ------------------------------------------------------------------------------------ */

/* While a period lasts, `at_end` is set and `until_ns` is how far `total_ns` has been counted. */
static void follow_full_time(struct wg_full_time *full, bool is_full, wg_time now) {
    if (full->at_end) {
        full->total_ns += now - full->until_ns;
        full->until_ns = now;
    } else if (is_full) {
        full->from_ns = full->periods++ == 0 ? now : full->from_ns;
        full->until_ns = now;
    }
    full->at_end = is_full;
}

static void note_free_space(struct sim_usage *usage, wg_node_id node, uint64_t free_bytes) {
    const struct sim_cluster *c = usage->c;
    struct wg_full_time *full = &usage->brokers[node].usage.full;
    bool is_full = free_bytes < usage->reserve;
    if (is_full != full->at_end) {
        usage->full_brokers = is_full ? usage->full_brokers + 1 : usage->full_brokers - 1;
        sim_timeline_disk(c->timeline, c->now, node, is_full, free_bytes);
    }
    follow_full_time(full, is_full, c->now);
    follow_full_time(&usage->full, usage->full_brokers > 0, c->now);
}

static void note_size(struct wg_bytes_used *bytes, uint64_t size) {
    bytes->final = size;
    bytes->peak = size > bytes->peak ? size : bytes->peak;
}

/* A broker that is down keeps the sizes that it had. */
static void measure_replicas(const struct sim_broker *broker, struct wg_broker_usage *usage) {
    uint64_t log = 0, state = 0;
    if (broker->node == NULL) {
        return;
    }
    for (uint32_t i = 0; i < broker->partition_count; i++) {
        struct wg_partition_view view;
        if (wg_node_glance(broker->node, broker->partitions[i].id, &view) == WG_OK) {
            log += view.log_bytes;
            state += view.state_bytes;
        }
    }
    note_size(&usage->log, log);
    note_size(&usage->state, state);
}

static void add_snapshot_file(void *total, const char *path, uint64_t size) {
    *(uint64_t *)total += strstr(path, "/snapshots/") != NULL ? size : 0;
}

static void measure_broker(struct sim_usage *usage, wg_node_id node) {
    const struct sim_broker *broker = usage->c->brokers[node];
    struct broker *own = &usage->brokers[node];
    struct sim_disk_counters counters = sim_disk_counters(broker->disk);
    if (counters.peak_used_bytes > own->usage.disk.peak) {
        own->usage.peak_at_ns = usage->c->now;
    }
    own->usage.disk = (struct wg_bytes_used){counters.peak_used_bytes, counters.used_bytes};
    measure_replicas(broker, &own->usage);
    if (own->has_new_snapshot) {
        uint64_t total = 0;
        sim_disk_cached_list(broker->disk, add_snapshot_file, &total);
        note_size(&own->usage.snapshots, total);
        own->has_new_snapshot = false;
    }
    note_free_space(usage, node, sim_disk_free_bytes(broker->disk));
}

void sim_usage_snapshot(struct sim_usage *usage, wg_node_id node) {
    usage->brokers[node].has_new_snapshot = true;
}

void sim_usage_fact(struct sim_usage *usage, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_DISK_RENAMED) { /* the log still counts that segment */
        measure_replicas(usage->c->brokers[fact->node], &usage->brokers[fact->node].usage);
    } else if (fact->kind == SIM_FACT_RESTORED) {
        sim_sink_growth_restored(usage->growth);
    } else {
        sim_backlogs_fact(usage->backlogs, fact);
    }
}

const struct wg_broker_usage *sim_usage_of_broker(const struct sim_usage *usage, wg_node_id node) {
    return &usage->brokers[node].usage;
}

/* --- requests --------------------------------------------------------------------------------- */

static struct wg_request_usage requests_of(const struct sim_cluster *c) {
    struct sim_workload_counters counters = sim_workload_counters(c->workload);
    return (struct wg_request_usage){
        .sent = counters.requests,
        .timed_out = counters.timeouts,
        .rejected = {[WG_REJECTED_DISK_FULL] = counters.errors[WG_EXHAUSTED_DISK],
                     [WG_REJECTED_REQUEST_LIMIT] = counters.errors[WG_EXHAUSTED_REQUESTS],
                     [WG_REJECTED_WRITE_LIMIT] = counters.errors[WG_EXHAUSTED_WRITES],
                     [WG_REJECTED_APPEND_LIMIT] = counters.errors[WG_EXHAUSTED_APPENDS],
                     [WG_REJECTED_NOT_LEADER] = counters.not_leader,
                     [WG_REJECTED_OTHER] =
                         counters.errors[WG_EXHAUSTED_NOTHING] - counters.not_leader},
        .rejected_creations = counters.rejected_creations};
}

static void follow_rejections(struct sim_usage *usage, bool run_ends) {
    const struct sim_cluster *c = usage->c;
    struct wg_request_usage requests = requests_of(c);
    usage->just_rejected = 0;
    for (uint32_t kind = 0; kind < WG_REJECTED_NOT_LEADER; kind++) {
        struct streak *streak = &usage->streaks[kind];
        uint64_t added = requests.rejected[kind] - streak->counted;
        if (added > 0) {
            streak->from = streak->count == 0 ? c->now : streak->from;
            streak->until = c->now;
            streak->count += added;
            streak->counted += added;
            usage->just_rejected += added;
        }
        if (streak->count > 0 && (run_ends || c->now >= streak->until + REJECTIONS_END_AFTER)) {
            sim_timeline_rejections(c->timeline, c->now, kind, streak->count, streak->from,
                                    streak->until);
            streak->count = 0;
        }
    }
}

uint64_t sim_usage_just_rejected(const struct sim_usage *usage) {
    return usage->just_rejected;
}

/* --- all together ----------------------------------------------------------------------------- */

void sim_usage_tick(struct sim_usage *usage) {
    uint64_t state_bytes = 0;
    for (wg_node_id node = 0; node < usage->c->broker_count; node++) {
        measure_broker(usage, node);
        state_bytes += usage->brokers[node].usage.state.final;
    }
    if (usage->c->phase != SIM_PHASE_WARMUP && usage->c->scenario_end == NULL) {
        sim_footprint_tick(usage->footprint, state_bytes);
    }
    if (usage->c->timeline != NULL) {
        follow_rejections(usage, false);
    }
    sim_backlogs_tick(usage->backlogs);
    sim_sink_growth_tick(usage->growth);
}

const struct sim_backlogs *sim_usage_backlogs(const struct sim_usage *usage) {
    return usage->backlogs;
}

const struct sim_footprint *sim_usage_footprint(const struct sim_usage *usage) {
    return usage->footprint;
}

uint64_t sim_usage_records_late(const struct sim_usage *usage) {
    return sim_backlogs_records_late(usage->backlogs);
}

void sim_usage_add_warnings(const struct sim_usage *usage, struct wg_warnings *warnings) {
    sim_backlogs_add_warnings(usage->backlogs, warnings);
}

static struct wg_full_time since_start(struct wg_full_time full, wg_time t0) {
    full.from_ns -= t0;
    full.until_ns -= t0;
    return full;
}

struct wg_usage *sim_usage_take(struct sim_usage *usage) {
    const struct sim_cluster *c = usage->c;
    const struct sim_cluster_options *cluster = &c->scenario->cluster;
    struct wg_usage *result = sim_must_zeros(sizeof *result);
    result->disk_bytes = cluster->disk_bytes;
    result->reserve_bytes = usage->reserve;
    result->optimistic_costs = !cluster->production_costs && cluster->export_per_hour == 0;
    result->broker_count = c->broker_count;
    result->brokers = sim_must_alloc(c->broker_count * sizeof *result->brokers);
    for (wg_node_id node = 0; node < c->broker_count; node++) {
        struct wg_broker_usage *broker = &result->brokers[node];
        usage->brokers[node].has_new_snapshot = true;
        measure_broker(usage, node);
        *broker = usage->brokers[node].usage;
        broker->peak_at_ns -= c->t0;
        broker->full = since_start(broker->full, c->t0);
    }
    result->full = since_start(usage->full, c->t0);
    result->requests = requests_of(c);
    result->instances = sim_footprint_instances(usage->footprint);
    result->service_levels.instances = sim_instance_durations(usage->instance_times);
    sim_backlogs_fill(usage->backlogs, result);
    sim_sink_growth_end_scenario(usage->growth);
    return result;
}

void sim_usage_finish(struct sim_usage *usage, struct wg_usage *result) {
    for (wg_node_id node = 0; node < result->broker_count; node++) {
        const struct wg_broker_usage *now = &usage->brokers[node].usage;
        usage->brokers[node].has_new_snapshot = true;
        measure_broker(usage, node);
        result->brokers[node].disk.final = now->disk.final;
        result->brokers[node].log.final = now->log.final;
        result->brokers[node].snapshots.final = now->snapshots.final;
        result->brokers[node].state.final = now->state.final;
    }
    follow_rejections(usage, true);
    sim_sink_growth_fill(usage->growth, result);
}
