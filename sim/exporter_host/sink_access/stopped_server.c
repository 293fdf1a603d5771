/* See stopped_server.h. */
#include "sim/exporter_host/sink_access/stopped_server.h"

#include "sim/exporter_host/sink_access/proxy_internal.h"
#include "sim/os/http_door.h"
#include "sim/sinks/services/services.h"
#include "sim/sinks/tcp_proxy/destination.h"

static bool is_service_down(const struct sim_plugin_port *port, uint32_t exporter) {
    return port->options.exporters[exporter].sink != SIM_SINK_OWN &&
           (sim_sink_is_down(port->exporters[exporter].sink) ||
            sim_services_refuse(port->options.services, exporter));
}

static bool is_server_down(const struct sim_plugin_port *port, uint32_t exporter) {
    const struct sim_plugin_port_options *run = &port->options;
    return run->proxy_hooks->may_hit(run->ctx, SIM_FAULT_TCP_REFUSE, exporter) ||
           run->proxy_hooks->may_hit(run->ctx, SIM_FAULT_SINK_DOWN, exporter);
}

static void admit(struct sim_plugin_port *port, wg_node_id process, uint32_t exporter,
                  uint16_t number) {
    struct sim_plugin_door *door = &port->brokers[process].doors[exporter];
    bool refuses = false;
    if (door->server != nullptr && door->http_port == number) {
        refuses = door->is_exposed && is_service_down(port, exporter);
        http_door_set_refusing(door->server, refuses);
    } else if (door->proxy_port == number && port->proxies[exporter].tcp != nullptr) {
        refuses = door->is_exposed && is_server_down(port, exporter);
        sim_tcp_proxy_set_refusing(port->proxies[exporter].tcp, process, refuses);
    }
    door->refusals += refuses;
}

void sim_stopped_server_admit(struct sim_plugin_port *port, const void *programs,
                              const struct sockaddr_storage *address) {
    uint16_t number = sim_destination_port(address);
    if (port->options.hooks == nullptr || number == 0 || !sim_destination_is_localhost(address)) {
        return;
    }
    for (wg_node_id process = 0; process < port->broker_count; process++) {
        const struct sim_plugin_broker *broker = &port->brokers[process];
        bool is_own = broker->process != nullptr && broker->doors != nullptr &&
                      sim_plugin_process_programs(broker->process) == programs;
        for (uint32_t i = 0; is_own && i < port->options.exporter_count; i++) {
            admit(port, process, i, number);
        }
    }
}

bool sim_stopped_server_take_refusal(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_door *door = sim_door_of(ctx);
    if (door->refusals == 0 || ctx->call == nullptr || (ctx->phase & SIM_IN_RUNNING) == 0 ||
        ctx->wait.is_cut_off) {
        return false;
    }
    for (; door->refusals > 0; door->refusals--) {
        sim_leaks_note_error(ctx);
        sim_pace_note_operation(ctx);
        sim_pace_note_failure(ctx);
    }
    sim_jumps_note_fault(ctx);
    return true;
}
