/* See sink_hooks.h. */
#include "sim/run/cluster/sink_hooks.h"

#include "sim/exporter_host/evidence/observer.h"
#include "sim/exporter_host/sequence.h"
#include "sim/judges/gauges.h"
#include "sim/run/cluster/cluster.h"

#include <inttypes.h>
#include <stdio.h>

static void report_event(void *ctx, uint32_t event, uint32_t exporter, wg_node_id node,
                         wg_partition_id partition) {
    sim_cluster_trigger(ctx, event, (int32_t)exporter, node, partition);
}

static bool is_awaited(void *ctx, uint32_t event) {
    const struct sim_cluster *c = ctx;
    return c->hooks->wants_trigger(c, event);
}

static void resume_at(void *ctx, wg_node_id node, wg_node_id process,
                      const struct wg_plugin_call *call, wg_time at) {
    struct sim_cluster *c = ctx;
    struct sim_broker *newest = c->brokers[node];
    struct sim_broker *broker = newest->process == process ? newest : newest->twin;
    struct sim_actor *actor = sim_broker_actor(broker, call->partition, WG_ACTOR_EXPORTER);
    sim_cluster_push(c, at, SIM_ITEM_PLUGIN_RETURN, actor->number, broker->incarnation, NULL);
}

static const uint64_t *hits(void *ctx, uint32_t kind, const struct sim_operation *operation) {
    struct sim_cluster *c = ctx;
    return c->hooks->fault_hits(c, kind, operation);
}

static void killed(void *ctx, const struct sim_operation *operation) {
    sim_cluster_note_hit(ctx, "kill", operation);
}

const struct sim_sink_hooks sim_cluster_sink_hooks = {report_event, is_awaited, resume_at, hits,
                                                      killed};

bool sim_scenario_holds_calls(const struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct sim_fault_options *fault = &scenario->faults[i];
        if (fault->trigger == SIM_AFTER_EVENT && sim_trigger_holds_exporter(fault->event)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        if (scenario->exporters[i].sink.has_proxy) {
            return true; /* its faults let virtual time pass in a call */
        }
    }
    return false;
}

static void describe_call(const struct wg_plugin_call *call, char *text, size_t size) {
    if (call != NULL && call->kind == WG_PLUGIN_EXPORT) {
        snprintf(text, size, "export of record %" PRId64, call->record->position);
    } else if (call != NULL) {
        snprintf(text, size, "%s", sim_plugin_call_name(call->kind));
    }
}

void sim_cluster_note_hit(struct sim_cluster *c, const char *name,
                          const struct sim_operation *operation) {
    struct sim_exporter_log *log = &c->run->black_box->log;
    wg_partition_id partition = operation->call == NULL ? 0 : operation->call->partition;
    struct sim_logged_hit hit = {
        .at = c->now, .exporter = operation->exporter, .partition = partition};
    if (partition >= 1 && partition <= c->partition_count) {
        hit.acknowledged = sim_gauge_export(c->judges, partition, operation->exporter).position;
    }
    snprintf(hit.fault, sizeof hit.fault, "%s", name);
    snprintf(hit.operation, sizeof hit.operation, "%s", operation->description);
    describe_call(operation->call, hit.call, sizeof hit.call);
    sim_hit_log_add(&log->hits, &hit);
    c->run->black_box->fault_hits++;
    sim_observe_fault(c->plugins.exporters[hit.exporter].observer, name);
    sim_sequence_note(SIM_SEQUENCE_HIT, hit.exporter, partition, "%s: %s", name, hit.operation);
    if (c->exposure != NULL) {
        sim_exposure_hit(c->exposure, operation->exporter);
    }
    sim_cluster_trigger(c, SIM_TRIGGER_SINK_FAULT, (int32_t)operation->exporter, operation->node,
                        partition);
}
