/* Chooses the `db.*` fault for an operation of a database, and reports connections that such faults
 * cannot reach (plugin_proxy.h). */
#include "sim/exporter_host/sink_access/proxy_internal.h"

static bool can_hit(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                    const struct sim_wire_operation *operation, enum sim_wire_fault fault,
                    enum sim_fault_kind kind) {
    return (operation->faults & SIM_WIRE_BIT(fault)) != 0 &&
           sim_proxy_fault_hits(proxy, ctx, kind) != NULL;
}

enum sim_wire_fault sim_proxy_database_fault(struct sim_plugin_proxy *proxy,
                                             struct wg_exporter_ctx *ctx,
                                             const struct sim_tcp_operation *operation) {
    const struct sim_wire_operation *wire = &operation->database;
    if (!proxy->has_database_faults) {
        return SIM_WIRE_NO_FAULT;
    }
    if (can_hit(proxy, ctx, wire, SIM_WIRE_SHUTDOWN, SIM_FAULT_DB_SHUTDOWN)) {
        return SIM_WIRE_SHUTDOWN;
    }
    if (can_hit(proxy, ctx, wire, SIM_WIRE_OVERLOADED, SIM_FAULT_DB_OVERLOADED)) {
        return SIM_WIRE_OVERLOADED;
    }
    if ((operation->connection <= proxy->last_demoted &&
         can_hit(proxy, ctx, wire, SIM_WIRE_READ_ONLY, SIM_FAULT_DB_READ_ONLY)) ||
        wire->is_doomed) {
        return SIM_WIRE_READ_ONLY;
    }
    uint32_t impossible = (SIM_WIRE_ERRORS & ~wire->faults) * SIM_HIT_EXCEPT(0);
    const uint64_t *params = sim_proxy_fault_hits(proxy, ctx, SIM_FAULT_DB_ERROR | impossible);
    return params == NULL ? SIM_WIRE_NO_FAULT : (enum sim_wire_fault)params[0];
}

uint64_t sim_proxy_database_flags(const struct sim_plugin_proxy *proxy) {
    if (proxy->tcp == NULL) {
        return 0;
    }
    struct sim_tcp_sightings seen = sim_tcp_proxy_sightings(proxy->tcp);
    uint64_t obstacle = seen.has_encrypted ? SIM_PROXY_ENCRYPTED
                        : seen.has_unknown ? SIM_PROXY_UNKNOWN_PROTOCOL
                        : seen.was_outlasted ? SIM_PROXY_ERROR_HIDDEN
                                             : 0;
    return (uint64_t)seen.protocols << SIM_PROXY_PROTOCOLS_SHIFT |
           (proxy->has_database_faults ? obstacle : 0);
}

void sim_proxy_report_database(const struct sim_plugin_proxy *proxy, uint64_t flags) {
    const struct sim_plugin_port_options *run = &proxy->port->options;
    if (run->proxy_hooks->saw_protocols != NULL) {
        run->proxy_hooks->saw_protocols(run->ctx, (uint32_t)(flags >> SIM_PROXY_PROTOCOLS_SHIFT));
    }
    if ((flags & (SIM_PROXY_ENCRYPTED | SIM_PROXY_UNKNOWN_PROTOCOL)) != 0) {
        run->proxy_hooks->not_checked(
            run->ctx, SIM_UNCHECKED_DB_FAULT_IMPOSSIBLE, proxy->exporter,
            (flags & SIM_PROXY_ENCRYPTED) != 0
                ? "the exporter's connection uses TLS, so the proxy cannot inject database errors; "
                  "turn TLS off for tests"
                : "the proxy does not know the server's protocol, so it cannot inject database "
                  "errors");
    }
    if ((flags & SIM_PROXY_ERROR_HIDDEN) != 0) {
        run->proxy_hooks->not_checked(
            run->ctx, SIM_UNCHECKED_DB_ERROR_HIDDEN, proxy->exporter,
            "the client library kept retrying after an injected error, so the exporter never saw "
            "it; raise sink.reconnectLimit above twice its delivery.timeout.ms");
    }
}

static void observe_request(void *observer, enum sim_wire_request kind, const char *request) {
    sim_observe_request(observer,
                        kind == SIM_WIRE_WRITE    ? SIM_REQUEST_WRITE
                        : kind == SIM_WIRE_COMMIT ? SIM_REQUEST_COMMIT
                                                  : SIM_REQUEST_OTHER,
                        request);
}

static void observe_error(void *observer, const char *protocol, const char *request,
                          text_view error) {
    sim_observe_rejection(observer, protocol, request, error);
}

static void observe_demotion(void *observer, const char *protocol, const char *request,
                             text_view error) {
    sim_observe_demotion(observer, protocol, request, error);
}

static void observe_payload(void *observer, text_view bytes) {
    sim_observe_payload(observer, bytes);
}

void sim_proxy_observe(struct sim_plugin_proxy *proxy) {
    proxy->listener.ctx = sim_plugin_observer(proxy->port, proxy->exporter);
    proxy->listener.request = observe_request;
    proxy->listener.error = observe_error;
    proxy->listener.demotion = observe_demotion;
    proxy->listener.payload = observe_payload;
    if (proxy->listener.ctx != NULL) {
        sim_tcp_proxy_set_listener(proxy->tcp, &proxy->listener);
    }
}
