/* Makes outages hold for operations that no call of their broker takes (plugin_proxy.h).
 *
 * Those come at a moment of real time, so they must not change the run. They meet only the faults
 * that hit every operation, and the exporter's next call counts the hit. */
#include "sim/exporter_host/sink_access/proxy_internal.h"

#include <stdio.h>

const uint64_t *sim_proxy_fault_hits(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                                     uint32_t fault_kind) {
    const struct sim_plugin_port_options *run = &proxy->port->options;
    if (ctx != NULL) {
        return sim_sink_fault_hits(ctx, fault_kind);
    }
    const uint64_t *params = run->proxy_hooks->always_hits(run->ctx, fault_kind, proxy->exporter);
    if (params != NULL) {
        proxy->uncounted_hit = fault_kind;
        proxy->was_hit = true;
    }
    return params;
}

bool sim_proxy_is_refused(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx) {
    return sim_proxy_fault_hits(proxy, ctx, SIM_FAULT_TCP_REFUSE) != NULL ||
           sim_proxy_fault_hits(proxy, ctx, SIM_FAULT_SINK_DOWN) != NULL;
}

static bool refuses(void *proxy) { return sim_proxy_is_refused(proxy, NULL); }

static enum sim_wire_fault rejects(void *proxy, const struct sim_tcp_operation *operation) {
    return sim_proxy_database_fault(proxy, NULL, operation);
}

void sim_proxy_follow_outages(struct sim_plugin_proxy *proxy) {
    if (proxy->port->options.proxy_hooks->always_hits != NULL) {
        sim_tcp_proxy_set_outage(proxy->tcp, (struct sim_tcp_outage){refuses, rejects, proxy});
    }
}

void sim_proxy_count_hit(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx) {
    uint32_t fault_kind = proxy->uncounted_hit;
    if (fault_kind != 0 && sim_proxy_fault_hits(proxy, NULL, fault_kind) != NULL) {
        snprintf(ctx->operation, sizeof ctx->operation, "an operation between two calls");
        sim_sink_fault_hits(ctx, fault_kind);
        sim_jumps_note_fault(ctx);
        sim_leaks_note_error(ctx);
        sim_pace_note_operation(ctx);
        sim_pace_note_failure(ctx);
    }
    proxy->uncounted_hit = 0;
}
