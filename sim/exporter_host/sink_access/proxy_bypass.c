/* Finds out whether an exporter reaches its sink without the proxy (plugin_proxy.h).
 *
 * A record that the exporter first received after the proxy had forwarded its last byte cannot have
 * passed through the proxy. If it is stored, it has taken another route. A request that was
 * forwarded before an outage may take effect at any later time, but it holds only older records.
 *
 * If only `state` shows the sink, the evidence is that it changes while nothing is forwarded, after
 * such a record was acknowledged. An exporter acknowledges none while an older request is open. */
#include "sim/exporter_host/sink_access/proxy_internal.h"

#include "sim/base/fnv.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/database_guard.h"
#include "sim/exporter_host/sink_access/plugin_contents.h"
#include "sim/exporter_host/sink_access/sink_command.h"
#include "sim/sinks/database/database.h"
#include "sim/sinks/tcp_proxy/bypass.h"
#include "sim/world/spec/storage.h"

#include <stdlib.h>
#include <sys/param.h>

static void note_forwarding(struct sim_plugin_proxy *proxy) {
    uint64_t forwarded = sim_tcp_proxy_forwarded(proxy->tcp);
    if (forwarded != proxy->forwarded) {
        proxy->forwarded = forwarded;
        proxy->has_outage_state = false;
        for (wg_partition_id p = 1; p <= proxy->port->options.partition_count; p++) {
            proxy->offers[p].forwardable = proxy->offers[p].highest;
        }
    }
}

/* A command that reads the run's folder may show a local spool. */
static const char *state_of_server(const struct sim_plugin_exporter *exporter) {
    const char *state = exporter->entry != NULL ? exporter->entry->state : NULL;
    return state != NULL && !exporter->lists_records && !sim_names_run_folder(state) ? state : NULL;
}

/* A command that fails is reported where its output is needed. */
static bool hash_state(const struct sim_plugin_proxy *proxy, uint64_t *ret_hash) {
    const struct sim_plugin_port_options *run = &proxy->port->options;
    const struct sim_plugin_exporter *exporter = &run->exporters[proxy->exporter];
    struct text output = {}, errors = {};
    const struct sim_sink_command command = {.command = state_of_server(exporter),
                                             .place = exporter->place,
                                             .folder = run->folder,
                                             .run_id = run->run_id,
                                             .secrets = run->secrets,
                                             .errors = &errors};
    char message[512];
    bool is_read = sim_sink_command_run(&command, &output, message, sizeof message);
    *ret_hash = sim_fnv(SIM_FNV_EMPTY, output.ptr, output.len);
    text_free(&errors);
    text_free(&output);
    return is_read;
}

static bool is_in_outage(const struct sim_plugin_proxy *proxy) {
    const struct sim_plugin_port_options *run = &proxy->port->options;
    auto hits = run->proxy_hooks->always_hits;
    return hits != NULL && (hits(run->ctx, SIM_FAULT_TCP_REFUSE, proxy->exporter) != NULL ||
                            hits(run->ctx, SIM_FAULT_SINK_DOWN, proxy->exporter) != NULL);
}

static void remember_state(struct sim_plugin_proxy *proxy, const struct sim_proxy_offers *offers) {
    if (!proxy->has_outage_state && !proxy->stored_unforwarded &&
        MIN(offers->acknowledged, offers->highest) > offers->forwardable &&
        state_of_server(&proxy->port->options.exporters[proxy->exporter]) != NULL &&
        is_in_outage(proxy)) {
        proxy->has_outage_state = hash_state(proxy, &proxy->outage_state);
    }
}

static bool has_state_changed(const struct sim_plugin_proxy *proxy) {
    uint64_t state = 0;
    return proxy->has_outage_state && hash_state(proxy, &state) && state != proxy->outage_state;
}

void sim_proxy_note_call(struct sim_plugin_proxy *proxy, const struct wg_plugin_call *call) {
    if (proxy->offers == NULL) {
        proxy->offers =
            sim_must_zeros((proxy->port->options.partition_count + 1u) * sizeof *proxy->offers);
    }
    note_forwarding(proxy);
    struct sim_proxy_offers *offers = &proxy->offers[call->partition];
    offers->acknowledged = call->last_position;
    remember_state(proxy, offers);
    if (call->kind == WG_PLUGIN_EXPORT && call->record->position > offers->highest) {
        offers->highest = call->record->position;
    }
}

static bool has_unforwarded(const struct sim_plugin_proxy *proxy) {
    bool any = false;
    for (wg_partition_id p = 1; p <= proxy->port->options.partition_count; p++) {
        any = any || proxy->offers[p].highest > proxy->offers[p].forwardable;
    }
    return any;
}

/* A command that fails is reported where its output is needed. */
static bool lists_unforwarded(const struct sim_plugin_proxy *proxy) {
    const struct sim_plugin_port_options *run = &proxy->port->options;
    const struct sim_plugin_exporter *exporter = &run->exporters[proxy->exporter];
    struct sim_contents_flaws flaws = {false, false};
    const struct sim_contents_options options = {
        .command = {exporter->contents, exporter->place, run->folder, run->run_id, run->secrets,
                    exporter->database, NULL},
        .partitions = run->partition_count,
        .flaws = &flaws};
    struct sim_stored *list = NULL;
    size_t count = 0;
    char message[512];
    bool is_found = false;
    sim_contents_read(&options, &list, &count, message, sizeof message);
    for (size_t i = 0; i < count && !is_found; i++) {
        const struct sim_proxy_offers *offers = &proxy->offers[list[i].partition];
        is_found = list[i].position > offers->forwardable && list[i].position <= offers->highest;
    }
    free(list);
    return is_found;
}

/* A command that reads the run's folder may list records that wait in a local spool. */
static bool lists_only_server(const struct sim_plugin_exporter *exporter) {
    return exporter->lists_records && !sim_names_run_folder(exporter->contents);
}

void sim_proxies_end_outage(struct sim_plugin_port *port) {
    for (uint32_t i = 0; port->proxies != NULL && i < port->options.exporter_count; i++) {
        struct sim_plugin_proxy *proxy = &port->proxies[i];
        if (proxy->offers != NULL && !proxy->stored_unforwarded) {
            note_forwarding(proxy);
            proxy->stored_unforwarded = lists_only_server(&port->options.exporters[i])
                                            ? has_unforwarded(proxy) && lists_unforwarded(proxy)
                                            : has_state_changed(proxy);
            proxy->has_outage_state = false;
        }
    }
}

static bool has_direct_connection(const struct sim_plugin_proxy *proxy) {
    const struct sim_database *database = proxy->port->options.exporters[proxy->exporter].database;
    if (database != NULL && !sim_database_is_shared(database) &&
        sim_traced_files_traces(proxy->port->options.files, proxy->exporter) &&
        !sim_traced_files_is_refused(proxy->port->options.files) &&
        proxy->port->options.exporters[proxy->exporter].proxy_port == 0) {
        return false; /* the tracer prevents it (reach_servers.c) */
    }
    uint16_t own_port = proxy->port->options.exporters[proxy->exporter].proxy_port;
    uint32_t open = sim_tcp_proxy_open(proxy->tcp);
    uint32_t to_server_port = sim_tcp_connections_of_children(proxy->server_port, open);
    return to_server_port > (own_port == proxy->server_port ? open : 0);
}

static bool has_several_servers(const struct sim_plugin_proxy *proxy) {
    return sim_tcp_proxy_sightings(proxy->tcp).has_several_servers;
}

static uint64_t finding_of(const struct sim_plugin_proxy *proxy) {
    return proxy->tcp == NULL                        ? 0
           : sim_tcp_proxy_accepted(proxy->tcp) == 0 ? SIM_PROXY_UNUSED
           : has_several_servers(proxy)              ? SIM_PROXY_SEVERAL_SERVERS
           : has_direct_connection(proxy)            ? SIM_PROXY_BYPASSED
           : proxy->stored_unforwarded               ? SIM_PROXY_STORED_UNFORWARDED
                                                     : 0;
}

static const char *reason_for(uint64_t flags) {
    if ((flags & SIM_PROXY_UNUSED) != 0) {
        return "the exporter never connected to the proxy at " SIM_SINK_HOST " and " SIM_SINK_PORT;
    }
    if ((flags & SIM_PROXY_SEVERAL_SERVERS) != 0) {
        return "the sink is a cluster of several servers, so the exporter bypasses the proxy; test "
               "with a single server";
    }
    if ((flags & SIM_PROXY_BYPASSED) != 0) {
        return "a connection to the server bypasses the proxy (see sink.proxyPort)";
    }
    if ((flags & SIM_PROXY_STORED_UNFORWARDED) != 0) {
        return "the exporter bypasses the proxy: it stored records during an outage, perhaps at an "
               "address that the server advertises (see sink.proxyPort)";
    }
    return NULL;
}

void sim_proxies_check_use(struct sim_plugin_port *port) {
    const struct sim_plugin_port_options *run = &port->options;
    for (uint32_t i = 0; port->proxies != NULL && i < run->exporter_count; i++) {
        struct sim_plugin_proxy *proxy = &port->proxies[i];
        struct sim_proxy_note note = {.flags = finding_of(proxy) | sim_proxy_database_flags(proxy)};
        sim_proxy_exchange_note(port, &note);
        sim_database_check_arrival(proxy, (note.flags & SIM_PROXY_BYPASSED) != 0);
        if (reason_for(note.flags) != NULL) {
            run->proxy_hooks->not_checked(run->ctx, SIM_UNCHECKED_PROXY_BYPASSED, i,
                                          reason_for(note.flags));
        }
        sim_proxy_report_database(proxy, note.flags);
    }
}
