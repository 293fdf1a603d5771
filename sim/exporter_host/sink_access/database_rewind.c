/* See database_rewind.h. */
#include "sim/exporter_host/sink_access/database_rewind.h"

#include "sim/exporter_host/sink_access/proxy_internal.h"
#include "sim/sinks/database/database.h"

#include <stdio.h>

static void add_hash(void *sum, const char *table, const struct sim_db_cell *cells, size_t count) {
    *(uint64_t *)sum += sim_row_hash(table, cells, count);
}

/* The same for any order of the rows. */
static bool hash_state(struct sim_database *database, uint64_t *ret_hash, struct text *error) {
    struct sim_db_reader reader = {.ctx = ret_hash, .row = add_hash};
    *ret_hash = 0;
    return sim_database_read_new(database, &reader, error);
}

/* In a replay, the recorded value. */
static bool exchange(struct sim_plugin_port *port, bool value) {
    struct sim_proxy_note note = {.flags = value ? SIM_PROXY_GRANTED : 0};
    sim_proxy_exchange_note(port, &note);
    return note.flags != 0;
}

void sim_rewind_begin(struct sim_plugin_port *port, uint32_t exporter) {
    struct sim_database *database = port->options.exporters[exporter].database;
    struct text error = {0};
    bool has_copy = exchange(port, database != NULL && sim_database_save(database, &error));
    port->exporters[exporter].rewind.has_copy = has_copy;
    if (!has_copy) {
        port->options.proxy_hooks->not_checked(
            port->options.ctx, SIM_UNCHECKED_DB_FAULT_IMPOSSIBLE, exporter,
            "db.rewind needs a database that Waggle has created and can copy");
    }
    text_free(&error);
}

static bool restore(struct sim_plugin_port *port, uint32_t exporter) {
    const struct sim_plugin_exporter *options = &port->options.exporters[exporter];
    struct text error = {0};
    uint64_t before = 0, after = 0;
    if (port->proxies != NULL && port->proxies[exporter].tcp != NULL) {
        sim_tcp_proxy_reset_all(port->proxies[exporter].tcp);
    }
    if (!hash_state(options->database, &before, &error) ||
        !sim_database_restore(options->database, &error) ||
        !hash_state(options->database, &after, &error)) {
        char message[512];
        snprintf(message, sizeof message, "exporter \"%s\": cannot rewind sink.database: %s",
                 options->id, text_terminate(&error));
        port->options.fail(port->options.ctx, message);
    }
    text_free(&error);
    return before != after;
}

bool sim_rewind_end(struct sim_plugin_port *port, uint32_t exporter) {
    struct sim_hosted_exporter *hosted = &port->exporters[exporter];
    bool is_live = port->options.exporters[exporter].database != NULL;
    if (!hosted->rewind.has_copy || !exchange(port, is_live && restore(port, exporter))) {
        return false;
    }
    hosted->rewind.count++;
    hosted->has_accepted = false; /* it can notice the gap only once it gets a record */
    return true;
}

bool sim_rewind_came_since_record(const struct wg_exporter_ctx *ctx) {
    return ctx->rewinds_seen != ctx->port->exporters[ctx->exporter].rewind.count;
}

bool sim_rewind_left_gap(const struct sim_plugin_port *port, uint32_t exporter) {
    const struct sim_hosted_exporter *hosted = &port->exporters[exporter];
    bool can_repair = hosted->replay.was_granted && !hosted->replay.was_rejected;
    return hosted->rewind.count > 0 && !(can_repair && hosted->has_accepted);
}
