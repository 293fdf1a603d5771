/* The start and end of an exporter's instance (plugin_instance.h). */
#include "sim/exporter_host/plugin_instance.h"

#include "exporters/loader/lending.h"
#include "sim/base/limit.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/plugin_http.h"
#include "sim/sinks/services/services.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define BESIDE (1u << 30) /* marks the instance numbers of a node's second process */

bool sim_plugin_port_is_beside(uint64_t instance) { return (instance & BESIDE) != 0; }

__attribute__((noinline))
struct wg_exporter_ctx *sim_instance_new(struct sim_plugin_port *port, wg_node_id node,
                                         uint32_t exporter, uint32_t instance, int32_t partition) {
    struct sim_plugin_broker *broker = &port->brokers[node];
    struct wg_exporter_ctx *ctx = sim_must(calloc(1, sizeof *ctx));
    ctx->port = port;
    ctx->plugin = broker->plugins[exporter];
    ctx->process = port->options.exporters[exporter].isolated ? broker->process : NULL;
    ctx->node = broker->is_beside ? broker->node : node;
    ctx->incarnation = broker->incarnation;
    ctx->broker = node;
    ctx->wait.json.env = &port->json_env;
    ctx->exporter = exporter;
    ctx->instance = broker->is_beside ? instance | BESIDE : instance;
    ctx->partition = partition;
    ctx->waits_for = WG_POSITION_NONE;
    ctx->flush_timer.phase = port->flush_phase;
    ctx->contract.available = sim_contract_of_version(broker->zeebe_version);
    if (broker->zeebe_version >= WG_ZEEBE_8_9 &&
        sim_services_has_position(port->options.services, exporter)) {
        ctx->contract.available |= WG_EXPORTER_CAN_REQUEST_REPLAY; /* as in the patches of 8.9 */
    }
    ctx->contract.offered = wg_loader_offers(ctx->plugin);
    const char *type = port->options.exporters[exporter].type;
    if (type != NULL && strcmp(type, "elasticsearch") == 0 && ctx->plugin->accept_record != NULL) {
        ctx->contract.is_bundled = true; /* it filters in 8.9, before the API has that method */
        ctx->contract.offered &= ~WG_EXPORTER_CAN_ACCEPT_RECORD;
    }
    sim_sink_session_init(&ctx->session, port->exporters[exporter].sink, ctx->node,
                          (wg_partition_id)partition, ctx->instance);
    return ctx;
}

void sim_instance_check_memory(const struct wg_exporter_ctx *ctx, int32_t answer) {
    bool has_failed = answer == WG_EXPORTER_RETRY || answer == WG_EXPORTER_FATAL;
    if (has_failed && errno == ENOMEM && ctx->process == NULL) {
        sim_memory_limit_reached();
    }
}

bool sim_instance_create(struct wg_exporter_ctx *ctx) {
    ctx->phase = SIM_IN_CREATE;
    errno = 0;
    bool is_loaded_here = ctx->port->exporters[ctx->exporter].spec.path != NULL && !ctx->process;
    ctx->self = is_loaded_here ? wg_lending_create(&ctx->plugin, sim_plugin_host(), ctx)
                               : ctx->plugin->create(sim_plugin_host(), ctx);
    sim_instance_check_memory(ctx, ctx->self == NULL ? WG_EXPORTER_RETRY : WG_EXPORTER_OK);
    ctx->phase = SIM_IN_OFF;
    return ctx->self != NULL;
}

int32_t sim_instance_configure(struct wg_exporter_ctx *ctx) {
    ctx->phase = SIM_IN_CONFIGURE;
    errno = 0;
    int32_t answer = ctx->plugin->configure(ctx->self);
    sim_instance_check_memory(ctx, answer);
    int32_t result = sim_contract_configured(ctx, answer);
    ctx->phase = SIM_IN_OFF;
    return result;
}

void sim_instance_report_stray_call(struct wg_exporter_ctx *ctx) {
    if (ctx->called_outside) {
        sim_plugin_breach(ctx, SIM_BREACH_PHASE, 0, "called the host in destroy or between calls");
        ctx->called_outside = false;
    }
}

void sim_instance_free(struct wg_exporter_ctx *ctx) {
    ctx->phase = SIM_IN_OFF;
    if (ctx->self != NULL) {
        ctx->plugin->destroy(ctx->self);
    }
    sim_instance_report_stray_call(ctx);
    if (ctx->port->options.checks_close) {
        sim_check_resources(ctx);
    }
    sim_plugin_actions_clear(ctx);
    free(ctx->actions);
    sim_leaks_done(&ctx->leaks);
    sim_sink_session_done(&ctx->session);
    sim_plugin_files_free(&ctx->files);
    sim_plugin_http_free(ctx);
    wg_text_free(&ctx->wait.json);
    free(ctx);
}

void sim_plugin_destroy_doomed(struct sim_plugin_port *port, wg_node_id node) {
    struct sim_plugin_broker *broker = &port->brokers[node];
    while (broker->doomed != NULL) {
        struct wg_exporter_ctx *ctx = broker->doomed;
        struct wg_plugin_call call = ctx->wait.call;
        broker->doomed = ctx->wait.next;
        sim_plugin_before(port, node, &call, ctx->now);
        sim_instance_free(ctx);
        sim_plugin_after(port, node, &call);
    }
}

struct wg_exporter_ctx *sim_plugin_trial_begin(struct sim_plugin_port *port, wg_node_id process,
                                               uint32_t exporter, uint8_t kind, int64_t wall_ms) {
    struct wg_exporter_ctx *ctx = sim_instance_new(port, process, exporter, 0, 1);
    ctx->wall_ms = wall_ms;
    ctx->wait.call = (struct wg_plugin_call){.exporter = exporter, .kind = kind, .partition = 1};
    sim_plugin_before(port, process, &ctx->wait.call, 0);
    return ctx;
}

int32_t sim_plugin_trial_configure(struct wg_exporter_ctx *ctx) {
    return sim_instance_create(ctx) ? sim_instance_configure(ctx) : WG_EXPORTER_RETRY;
}

void sim_plugin_trial_end(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_port *port = ctx->port;
    struct wg_plugin_call call = ctx->wait.call;
    wg_node_id process = ctx->broker;
    sim_instance_free(ctx);
    sim_plugin_after(port, process, &call);
}
