/* Faults on the connections between an exporter and the server behind `sink.proxy`. They hit single
 * operations; sim/exporter_host/sink_access/proxy_faults.c applies them. */
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/run/cluster/cluster.h"
#include "sim/run/faults/active.h"

#define OF_TCP(number, text)                                                                       \
    .kind = (number), .name = (text), .targets = SIM_TARGETS_EXPORTER, .by_name = true,            \
    .hits_operations = true, .needs_proxy = true

static const char *const points[] = {"before", "inside"};

static void mark_connections(struct sim_cluster *c, struct sim_active_fault *fault) {
    sim_proxies_mark_connections(c->port, fault->action.exporter, SIM_FAULT_TCP_HALF_OPEN);
}

static void end_outage(struct sim_cluster *c, const struct sim_active_fault *fault) {
    (void)fault;
    sim_proxies_end_outage(c->port);
}

const struct sim_fault_row sim_faults_of_tcp[] = {
    {OF_TCP(SIM_FAULT_TCP_REFUSE, "tcp.refuse"),
     .effect = "New connections to the exporter's server are refused, and open ones are reset at "
               "their next request.",
     .healing = "The server accepts connections again.", .end = end_outage},
    {OF_TCP(SIM_FAULT_TCP_RESET, "tcp.reset"),
     .effect = "The connection is reset before a request reaches the server, or after half of it.",
     .healing = "Requests reach the server again.", .params = {SIM_PARAM_WORD("point", points)}},
    {OF_TCP(SIM_FAULT_TCP_RESPONSE_LOSS, "tcp.responseLoss"),
     .effect = "The server handles a request, and the connection is reset instead of its response.",
     .healing = "Responses arrive again."},
    {OF_TCP(SIM_FAULT_TCP_STALL, "tcp.stall"),
     .effect = "The server handles a request, and its response is held until the client gives up.",
     .healing = "New responses arrive again."},
    {OF_TCP(SIM_FAULT_TCP_LATE_REQUEST, "tcp.lateRequest"),
     .effect = "The client's connection is reset, and its request reaches the server after that "
               "many later `calls` of the exporter have had responses.",
     .healing = "New requests are on time again.",
     .params = {{.name = "calls",
                 .unit = SIM_UNIT_COUNT,
                 .min = 1,
                 .max = 1000,
                 .standard = 2,
                 .mild = 1,
                 .harsh = 10}}},
    {OF_TCP(SIM_FAULT_TCP_HALF_OPEN, "tcp.halfOpen"),
     .effect = "Connections that were open when the fault began drop requests and stay silent; new "
               "ones work.",
     .healing = "None for the connections that were hit.", .begin = mark_connections},
    {.name = NULL}};
