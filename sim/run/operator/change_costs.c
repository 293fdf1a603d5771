/* Measures what each change of the cluster costs (reports/figures/cluster_changes.h). It only
 * listens. */
#include "sim/run/operator/scaling.h"

#include "reports/figures/cluster_changes.h"
#include "sim/judges/gauges.h"

#include <stdlib.h>

/* The election after the last operation belongs to the change. */
#define AFTERMATH (15 * WG_SECOND)

struct totals {
    uint64_t failed_requests;
    uint64_t disk_bytes[WG_CHANGE_MAX_BROKERS];
    wg_time leaderless[WG_CHANGE_MAX_PARTITIONS];
};

/* One exporter in one partition. Its duplicates count until it has caught up after the change. */
struct stream {
    uint64_t duplicates; /* at the last measurement */
    wg_position until;   /* the end of the log at the end of the change; 0 = it has passed that */
};

struct sim_change_costs {
    struct stream streams[WG_CHANGE_MAX_PARTITIONS][SIM_EXPORTERS_MAX];
    struct wg_change_cost *list;
    uint32_t count;
    struct totals before; /* the last of them */
    wg_time ended;        /* WG_TIME_NEVER while that is in progress */
};

struct sim_change_costs *sim_change_costs_new(void) {
    return sim_must_zeros(sizeof(struct sim_change_costs));
}

void sim_change_costs_free(struct sim_change_costs *costs) {
    free(costs->list);
    free(costs);
}

static struct totals totals_of(const struct sim_cluster *c) {
    struct sim_workload_counters requests = sim_workload_counters(c->workload);
    struct totals totals = {.failed_requests = requests.timeouts};
    for (size_t i = 0; i < sizeof requests.errors / sizeof *requests.errors; i++) {
        totals.failed_requests += requests.errors[i];
    }
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        totals.leaderless[p - 1] = c->hooks->time_without_leader(c->availability, p);
    }
    for (wg_node_id id = 0; id < c->broker_count; id++) {
        totals.disk_bytes[id] = sim_disk_counters(c->brokers[id]->disk).used_bytes;
    }
    return totals;
}

static uint64_t rise(uint64_t from, uint64_t to) { return to > from ? to - from : 0; }

static void note_disks(const struct totals *before, const struct totals *now,
                       struct wg_change_cost *cost) {
    uint64_t all_before = 0, all_now = 0;
    for (wg_node_id id = 0; id < WG_CHANGE_MAX_BROKERS; id++) {
        wg_change_cost_raise(cost, WG_COST_BROKER_DISK,
                             rise(before->disk_bytes[id], now->disk_bytes[id]));
        all_before += before->disk_bytes[id];
        all_now += now->disk_bytes[id];
    }
    wg_change_cost_raise(cost, WG_COST_CLUSTER_DISK, rise(all_before, all_now));
}

/* Since the last measurement. */
static uint64_t count_duplicates(const struct sim_cluster *c, struct sim_change_costs *costs,
                                 bool is_over) {
    uint64_t sum = 0;
    for (wg_partition_id p = 1; p <= c->partition_count; p++) {
        for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
            struct stream *stream = &costs->streams[p - 1][e];
            uint64_t duplicates = sim_gauge_counts(c->judges, p, e)->duplicates;
            sum += !is_over || stream->until > 0 ? rise(stream->duplicates, duplicates) : 0;
            stream->duplicates = duplicates;
            if (costs->ended == WG_TIME_NEVER) {
                stream->until = sim_judges_last_position(c->judges, p);
            } else if (is_over && (!sim_judges_owes(c->judges, p, e) ||
                                   sim_gauge_export(c->judges, p, e).position >= stream->until)) {
                stream->until = 0;
            }
        }
    }
    return sum;
}

void sim_change_costs_measure(struct sim_cluster *c) {
    struct sim_change_costs *costs = c->operator->scaling->costs;
    if (c->scenario_end != NULL && costs->ended != WG_TIME_NEVER) {
        return;
    }
    bool is_over = c->now - AFTERMATH > costs->ended;
    uint64_t duplicates = count_duplicates(c, costs, is_over);
    if (costs->count == 0) {
        return;
    }
    struct wg_change_cost *cost = &costs->list[costs->count - 1];
    cost->of[WG_COST_DUPLICATES] += duplicates;
    cost->has_faults |= c->active_count > 0 && (!is_over || duplicates > 0);
    if (is_over) {
        return;
    }
    const struct totals now = totals_of(c), *before = &costs->before;
    cost->of[WG_COST_FAILED_REQUESTS] = now.failed_requests - before->failed_requests;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        wg_change_cost_raise(cost, WG_COST_WITHOUT_LEADER,
                             (uint64_t)(now.leaderless[i] - before->leaderless[i]));
    }
    if (costs->ended == WG_TIME_NEVER) {
        cost->of[WG_COST_DURATION] = (uint64_t)(c->now - c->t0 - cost->at_ns);
        note_disks(before, &now, cost);
    }
}

/* After a forced removal, partitions can differ in their number of replicas: the least counts. */
static struct wg_cluster_size size_of(const struct wg_cluster_state *state) {
    uint32_t replicas = WG_MAX_MEMBERS;
    for (uint32_t i = 0; i < state->partition_count; i++) {
        uint32_t members = state->partitions[i].member_count;
        replicas = members < replicas ? members : replicas;
    }
    return (struct wg_cluster_size){(uint32_t)__builtin_popcountll(state->brokers),
                                    state->partition_count, replicas};
}

void sim_change_costs_begin(struct sim_cluster *c, uint32_t step, uint32_t operations,
                            const struct wg_cluster_state *planned) {
    struct sim_change_costs *costs = c->operator->scaling->costs;
    sim_change_costs_measure(c);
    costs->list = sim_must_realloc(costs->list, (costs->count + 1) * sizeof *costs->list);
    costs->list[costs->count++] = (struct wg_change_cost){
        .step = step + 1, .operations = operations, .at_ns = c->now - c->t0,
        .before = size_of(&c->operator->scaling->newest), .planned = size_of(planned)};
    struct wg_change_cost *cost = &costs->list[costs->count - 1];
    int of_brokers = __builtin_popcountll(planned->brokers ^ c->operator->scaling->newest.brokers);
    cost->moves_replicas = !c->operator->scaling->start.goal.force && (int)operations > of_brokers;
    costs->before = totals_of(c);
    costs->ended = WG_TIME_NEVER;
}

void sim_change_costs_end(struct sim_cluster *c, bool completed) {
    struct sim_change_costs *costs = c->operator->scaling->costs;
    sim_change_costs_measure(c);
    costs->list[costs->count - 1].completed = completed;
    costs->ended = c->now;
}

void sim_change_costs_note_equal_sinks(struct sim_cluster *c) {
    struct sim_change_costs *costs = c->operator->scaling->costs;
    costs->list[costs->count - 1].sinks_equal = true;
}

void sim_change_costs_fill(struct sim_cluster *c, struct wg_run_result *result) {
    if (c->operator->scaling == NULL) {
        return;
    }
    struct sim_change_costs *costs = c->operator->scaling->costs;
    for (uint32_t i = 0; i < costs->count && c->phase == SIM_PHASE_END; i++) {
        if (!costs->list[i].completed) {
            sim_step_note_failure(c, costs->list[i].step - 1,
                                  "it was accepted, but the change did not complete");
        }
    }
    result->cluster_changes = costs->list;
    result->cluster_change_count = costs->count;
    *costs = (struct sim_change_costs){0};
}
