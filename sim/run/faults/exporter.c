/* Faults of exporters and their sinks. Calls fail and sinks are down while any such fault holds;
 * latencies of sinks add up. */
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

static void add_error(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->export_fails = true;
}

static void add_sink_down(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    (void)fault;
    sum->sink_down = true;
}

static void end_sink_down(struct sim_cluster *c, const struct sim_active_fault *fault) {
    (void)fault;
    sim_proxies_end_outage(c->port);
}

static void add_sink_slow(struct sim_conditions *sum, const struct sim_active_fault *fault) {
    sum->sink_slow += (wg_time)fault->action.params[0];
}

static uint64_t felt_error(const struct sim_cluster *c) {
    return sim_plugin_port_counters(c->port).injected_errors;
}

static uint64_t hits_in_proxies(const struct sim_cluster *c, enum sim_fault_kind kind) {
    return sim_fault_plan_counters(c->faults)->effect[kind];
}

static uint64_t felt_sink_down(const struct sim_cluster *c) {
    return sim_plugin_port_counters(c->port).sink_refusals +
           hits_in_proxies(c, SIM_FAULT_SINK_DOWN);
}

static uint64_t felt_sink_slow(const struct sim_cluster *c) {
    return sim_plugin_port_counters(c->port).sink_slowed + hits_in_proxies(c, SIM_FAULT_SINK_SLOW);
}

const struct sim_fault_row sim_faults_of_exporter[] = {
    {.kind = SIM_FAULT_EXPORTER_ERROR,
     .name = "exporter.error",
     .effect = "The exporter's export calls fail, so the exporter director retries them.",
     .healing = "Export calls reach the exporter again.",
     .targets = SIM_TARGETS_EXPORTER,
     .add = add_error,
     .felt = felt_error},
    {.kind = SIM_FAULT_SINK_DOWN,
     .name = "sink.down",
     .effect = "The exporter's sink rejects documents and flushes.",
     .healing = "The sink accepts writes again; its durable data is intact.",
     .targets = SIM_TARGETS_EXPORTER,
     .add = add_sink_down,
     .end = end_sink_down,
     .felt = felt_sink_down},
    {.kind = SIM_FAULT_SINK_SLOW,
     .name = "sink.slow",
     .effect = "Flushes of the exporter's sink take longer.",
     .healing = "Sink latency returns to normal.",
     .targets = SIM_TARGETS_EXPORTER,
     .params = {SIM_PARAM_DURATION("latency", WG_US, 10 * WG_MINUTE, 2 * WG_SECOND,
                                   10 * WG_MS, 30 * WG_SECOND)},
     .add = add_sink_slow,
     .felt = felt_sink_slow},
    {.name = NULL}};
