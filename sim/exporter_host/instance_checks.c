/* See instance_checks.h. What /proc showed is recorded, so that a replay has the same verdict. */
#include "sim/exporter_host/instance_checks.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

void sim_check_backlog(struct wg_exporter_ctx *ctx, int64_t position) {
    uint64_t most = ctx->port->options.max_backlog;
    struct sim_outage *outage = &ctx->port->outage;
    bool needs_growth = ctx->exporter == 0 && ctx->port->options.outage_check == SIM_OUTAGE_MEMORY;
    bool is_excused = needs_growth && outage->counters.memory != SIM_BACKLOG_GROWS;
    if (++ctx->backlog == most + 1 && !is_excused) {
        sim_plugin_breach(ctx, SIM_BREACH_BACKLOG, position,
                          "has accepted more than %" PRIu64 " records since its last "
                          "acknowledgement, and still accepts more: it either buffers them "
                          "without a limit or drops them",
                          most);
    }
}

void sim_check_unopened_close(struct wg_exporter_ctx *ctx, int32_t result) {
    ctx->port->contract.unopened_closes += ctx->port->options.checks_close;
    if (ctx->port->options.checks_close && result != WG_EXPORTER_OK) {
        struct wg_plugin_call call = {.exporter = ctx->exporter, .kind = WG_PLUGIN_CLOSE};
        ctx->call = &call;
        ctx->partition = 1; /* a violation belongs to a partition */
        sim_plugin_breach(ctx, SIM_BREACH_UNOPENED_CLOSE, 0,
                          "fails in close if it was never opened%s%s",
                          ctx->error[0] == '\0' ? "" : ": ", ctx->error);
        ctx->partition = INT32_MIN;
        ctx->call = NULL;
    }
}

struct leak_search {
    struct sim_resources *history;
    pid_t pid;
    char *what;
    size_t size;
};

static text_view sample_resources(void *self) {
    struct leak_search *s = self;
    return sim_resources_sample(s->history, s->pid, s->what, s->size) ? text_of(s->what)
                                                                      : SIM_ABSENT;
}

/* Leaves `what` empty unless something has leaked. */
static void find_leak(struct wg_exporter_ctx *ctx, struct sim_resources *history, char *what,
                      size_t size) {
    struct leak_search search = {history, ctx->pid, what, size};
    text_view leak = sim_observe(sim_tape_of(ctx), SIM_TAPE_LEAK, sample_resources, &search);
    if (sim_entry_to_prefix(leak, what, size)) {
        what[leak.len] = '\0';
    }
}

void sim_check_resources(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_port *port = ctx->port;
    bool is_built_in = port->options.exporters[ctx->exporter].path == NULL;
    struct sim_closed_instances *closed = &port->brokers[ctx->broker].closed[ctx->exporter];
    char what[100] = "";
    if (!ctx->was_closed || ctx->call == NULL) {
        return;
    }
    port->resources_checked += ++closed->count == SIM_RESOURCE_SAMPLES;
    if (!is_built_in) { /* those have no way to create any */
        find_leak(ctx, &closed->resources, what, sizeof what);
    }
    if (what[0] != '\0') {
        sim_plugin_breach(ctx, SIM_BREACH_RESOURCES, 0,
                          "leaks a %s: their number grew with %u closed instances and never fell",
                          what, SIM_RESOURCE_SAMPLES - 1);
    }
}
