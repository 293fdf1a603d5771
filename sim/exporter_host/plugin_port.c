/* Runs plugins on behalf of directors. This file has the port and its settings.
 *
 * Invariants
 *  1. Plugin code runs only between `before` and `after`, and only for a broker that is up.
 *  2. An instance's host refuses everything outside its phase; what an instance left pending in
 *     its sink is gone with it.
 *  3. Facts, results and times depend on the calls and the choices only: never on addresses, the
 *     real clock or the output folder. */
#include "sim/exporter_host/plugin_internal.h"

#include "sim/base/fatal.h"
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/reach_guard.h"

#include <stdlib.h>

/* --- memory of the JSON writer ------------------------------------------------------------- */

static void *json_alloc(struct wg_env *env, size_t size) {
    (void)env;
    return sim_must(malloc(size == 0 ? 1 : size));
}

static void json_free(struct wg_env *env, void *ptr, size_t size) {
    (void)env;
    (void)size;
    free(ptr);
}

static void __attribute__((noreturn)) json_panic(struct wg_env *env, const char *file, int line,
                                                 const char *what) {
    (void)env;
    sim_fatal("%s:%d: %s", file, line, what);
}

static const struct wg_env_ops json_ops = {
    .alloc = json_alloc, .free = json_free, .panic = json_panic};

char *sim_plugin_record_json(const struct wg_record *record, wg_partition_id partition) {
    struct wg_env env = {.ops = &json_ops};
    struct wg_text json = {.env = &env};
    bool is_valid = wg_record_json(record, partition, &json) == WG_OK;
    char *copy = is_valid ? sim_must(strndup(json.ptr, json.len)) : NULL;
    wg_text_free(&json);
    return copy;
}

/* --- port ---------------------------------------------------------------------------------- */

void sim_plugin_port_options_init(struct sim_plugin_port_options *options) {
    *options = (struct sim_plugin_port_options){.export_cost = 20 * WG_US,
                                                .call_cost = 20 * WG_US,
                                                .printed = -1};
}

struct sim_plugin_port *sim_plugin_port_new(const struct sim_plugin_port_options *options) {
    struct sim_plugin_port *port = sim_must(calloc(1, sizeof *port));
    uint32_t count = options->exporter_count;
    port->options = *options;
    port->options.watchers = &port->watchers;
    port->jumps.lead = options->clock_lead;
    port->options.files = sim_traced_files_new(port);
    port->options.reach = sim_reach_guard_new(port);
    port->exporters = sim_must(calloc(count + 1u, sizeof *port->exporters));
    port->json_env.ops = &json_ops;
    port->json.env = &port->json_env;
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_plugin_exporter *exporter = &options->exporters[i];
        port->exporters[i].spec =
            (struct wg_exporter_spec){exporter->id, exporter->type, exporter->path};
        struct sim_sink_options sink = {i,
                                        exporter->sink_base,
                                        exporter->sink_jitter,
                                        options->choices,
                                        options->fact,
                                        options->ctx};
        port->exporters[i].sink = sim_sink_new(&sink);
    }
    return port;
}

void sim_plugin_port_free(struct sim_plugin_port *port) {
    if (port == NULL) {
        return;
    }
    port->over = true;
    for (uint32_t node = 0; node < port->broker_count; node++) {
        sim_plugin_port_end_broker(port, node);
        free(port->brokers[node].instances);
    }
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        sim_sink_free(port->exporters[i].sink);
    }
    sim_reach_guard_free(port->options.reach);
    sim_traced_files_free(port->options.files);
    sim_proxies_free(port);
    sim_wait_free_stacks(port);
    wg_text_free(&port->json);
    free(port->brokers);
    free(port->exporters);
    free(port->metrics);
    sim_jumps_done(&port->jumps);
    text_free(&port->file_names);
    free(port);
}

void sim_plugin_port_set_error(struct sim_plugin_port *port, uint32_t exporter, bool on) {
    port->exporters[exporter].injects_errors = on;
}

void sim_plugin_port_set_sink_down(struct sim_plugin_port *port, uint32_t exporter, bool down) {
    sim_sink_set_down(port->exporters[exporter].sink, down);
}

void sim_plugin_port_set_sink_slow(struct sim_plugin_port *port, uint32_t exporter,
                                   wg_time extra) {
    sim_sink_set_slow(port->exporters[exporter].sink, extra);
}

void sim_plugin_port_set_meter(struct sim_plugin_port *port, uint32_t exporter,
                               struct sim_meter *meter) {
    sim_sink_set_meter(port->exporters[exporter].sink, meter);
}

struct wg_exporter_str sim_plugin_port_file_names(const struct sim_plugin_port *port) {
    return text_all(&port->file_names);
}

wg_position sim_plugin_port_stored(const struct sim_plugin_port *port, uint32_t exporter,
                                   wg_partition_id partition) {
    return sim_sink_stored(port->exporters[exporter].sink, partition);
}

void sim_plugin_port_note_stored(struct sim_plugin_port *port, uint32_t exporter,
                                 wg_partition_id partition, wg_position position) {
    sim_sink_note_stored(port->exporters[exporter].sink, partition, position);
}

struct sim_plugin_counters sim_plugin_port_counters(const struct sim_plugin_port *port) {
    struct sim_plugin_counters counters = {.injected_errors = port->injected_errors,
                                           .resources_checked = port->resources_checked,
                                           .has_real_clocks = port->has_real_clocks,
                                           .acknowledgements = port->acknowledgements,
                                           .latest_clock_ms = port->latest_wall_ms,
                                           .outage = port->outage.counters,
                                           .contract = port->contract};
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        struct sim_sink_counters sink = sim_sink_counters(port->exporters[i].sink);
        counters.first_refusals += i == 0 ? sink.refusals : 0;
        bool is_measured = i == 0 && port->jumps.behind[0] == '\0';
        counters.flush_interval += is_measured ? port->exporters[i].flushes.own_interval : 0;
        counters.sink_refusals += sink.refusals;
        counters.sink_slowed += sink.slowed;
    }
    return counters;
}

struct sim_retry_figures sim_plugin_port_retries(const struct sim_plugin_port *port,
                                                 uint32_t exporter) {
    return port->exporters[exporter].pace.reported;
}

struct sim_growth_finding sim_plugin_port_growth(const struct sim_plugin_port *port,
                                                 uint32_t exporter) {
    return port->exporters[exporter].growth;
}

const char *sim_plugin_call_name(uint32_t kind) {
    static const char *const names[] = {"validate", "configure", "open",   "export",
                                        "timer",    "close",     "destroy", "purge"};
    return kind < sizeof names / sizeof names[0] ? names[kind] : "unknown";
}

void sim_plugin_port_set_version(struct sim_plugin_port *port, uint32_t version) {
    port->options.zeebe_version = version;
}

void sim_plugin_port_close_tried(struct sim_plugin_port *port, bool on) { port->closes_tried = on; }

void sim_plugin_port_set_absent(struct sim_plugin_port *port, uint32_t absent) {
    for (uint32_t i = 0; i < port->options.exporter_count; i++, absent >>= 1) {
        port->exporters[i].is_absent = (absent & 1) != 0;
    }
}
