/* Finds out whether each exporter's sink keeps a second copy of a record that is delivered again.
 * A short run kills the leader of one partition after a small load has been stored, and before any
 * exporter position has been distributed or saved. */
#include "sim/sweep/capacity/probe.h"

#include "reports/findings/failure.h"
#include "reports/figures/figures.h"
#include "sim/run/faults/fault.h"

#include <string.h>

#define LOAD_SECONDS 5
#define INSTANCES 20.0
#define MARGIN (5 * WG_SECOND)
#define LONGEST_WAIT (30 * WG_MINUTE) /* below the distribution interval of the run */

/* The longest time until a record was stored; negative if Waggle can see none of the sinks. */
static wg_time longest_wait(const struct sim_scenario *scenario, const struct wg_run_result *run) {
    bool sees_a_sink = false;
    for (uint32_t e = 0; e < scenario->exporter_count; e++) {
        sees_a_sink |=
            wg_run_figures(run, scenario->exporters[e].id).of[WG_FIGURE_STORED_TWICE].known;
    }
    wg_time longest = 0;
    for (uint32_t i = 0; i < run->latency_count; i++) {
        longest = run->latencies[i].max_ns > longest ? run->latencies[i].max_ns : longest;
    }
    return sees_a_sink ? longest : -1;
}

static void plan_failure(struct capacity_variant *variant, wg_time at) {
    struct sim_cluster_options *cluster = &variant->scenario.cluster;
    double rate = capacity_variant_rate(variant);
    uint32_t kind = SIM_FAULT_BROKER_KILL;
    cluster->brokers = cluster->replication_factor = cluster->replication_factor < 3 ? 1 : 3;
    cluster->partitions = 1;
    cluster->write_limit.enabled = 0;
    cluster->distribution_interval = 60 * WG_MINUTE;
    cluster->snapshot_period = 24 * (60 * WG_MINUTE);
    capacity_variant_load(variant, LOAD_SECONDS * WG_SECOND,
                          rate > 0 ? INSTANCES / LOAD_SECONDS / rate : 1);
    variant->fault = (struct sim_fault_options){.kind = kind,
                                                .trigger = SIM_AT,
                                                .at = at,
                                                .duration = 15 * WG_SECOND,
                                                .exporter = -1,
                                                .target_kind = SIM_TARGET_LEADER_OF,
                                                .target = 1};
    for (uint32_t i = 0; i < SIM_FAULT_PARAMS; i++) {
        variant->fault.params[i] = sim_fault_row(kind)->params[i].standard;
    }
    variant->scenario.fault_count = 1;
}

static enum capacity_copies copies_of(const struct wg_run_result *run, const char *exporter) {
    struct wg_figure twice = wg_run_figures(run, exporter).of[WG_FIGURE_STORED_TWICE];
    bool has_stored = false;
    for (uint32_t i = 0; i < run->latency_count; i++) {
        has_stored |=
            strcmp(run->latencies[i].exporter, exporter) == 0 && run->latencies[i].records > 0;
    }
    if (twice.value > 0) {
        return CAPACITY_STORES_TWICE;
    }
    return twice.known && has_stored && wg_failure_cause(run) == NULL ? CAPACITY_STORES_ONCE
                                                                      : CAPACITY_COPIES_UNKNOWN;
}

void capacity_measure_copies(struct capacity_bench *bench, const struct wg_run_result *first) {
    const struct sim_scenario *scenario = bench->scenario;
    wg_time wait = longest_wait(scenario, first);
    if (wait < 0 || wait > LONGEST_WAIT) {
        return;
    }
    struct capacity_variant variant;
    struct capacity_probe probe = {.seed = 1, .load_time = LOAD_SECONDS};
    struct wg_phrase problem = bench->rates->problem;
    capacity_variant_init(&variant, scenario, "failover");
    plan_failure(&variant, LOAD_SECONDS * WG_SECOND + wait + MARGIN);
    bool ran = capacity_probe_run(bench, &variant, &probe);
    for (uint32_t e = 0; ran && e < scenario->exporter_count; e++) {
        bench->rates->exporters[e].copies = copies_of(&probe.result, scenario->exporters[e].id);
    }
    bench->rates->problem = problem; /* no other figure depends on this run */
    wg_run_result_done(&probe.result);
    capacity_variant_done(&variant);
}
