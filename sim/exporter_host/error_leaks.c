/* See error_leaks.h. */
#include "sim/exporter_host/error_leaks.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/files.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

enum { SAMPLE_EVERY = 8 };
enum { SPARE = 2, NOTABLE_GROWTH = 4 };
enum { LINGER_MS = 3000, LINGER_STEP_MS = 50 }; /* a thread may only be waiting to retry */

struct growth {
    const struct sim_resource_kind *kind; /* NULL = none */
    uint32_t by;
};

/* Only the kinds count that have also grown since `latest`. */
static struct growth largest_growth(const struct sim_resources *now,
                                    const struct sim_resources *first,
                                    const struct sim_resources *latest) {
    struct growth largest = {0};
    for (const struct sim_resource_kind *kind = now->kinds; kind < now->kinds + now->count;
         kind++) {
        uint32_t at_first = sim_resources_count(first, kind->name);
        if (kind->count > at_first + largest.by &&
            kind->count > sim_resources_count(latest, kind->name)) {
            largest = (struct growth){kind, kind->count - at_first};
        }
    }
    return largest;
}

static uint32_t pool_size(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.exporters[ctx->exporter].pool_size;
}

/* Each instance in the process may have a pool. Waggle's own process also holds the other end of
 * each connection. */
static uint32_t room_for_pools(const struct wg_exporter_ctx *ctx, struct growth growth) {
    const struct sim_plugin_port *port = ctx->port;
    uint32_t pools = 0;
    for (uint32_t b = 0; b < port->broker_count; b++) {
        for (uint32_t i = 0; i < port->brokers[b].instance_capacity; i++) {
            const struct wg_exporter_ctx *each = port->brokers[b].instances[i];
            pools += each != NULL && each->pid == ctx->pid && each->was_opened &&
                     port->options.exporters[each->exporter].path != NULL;
        }
    }
    bool has_both_ends = ctx->pid == 0 && strstr(growth.kind->name, "`socket:") != NULL;
    return (pools > 0 ? pools : 1) * pool_size(ctx) * (has_both_ends ? 2 : 1) + SPARE;
}

static char *words_for(struct growth growth, uint32_t errors) {
    return cli_text("their number grew by %u, to %u, during %u errors of its sink", growth.by,
                    growth.kind->count, errors);
}

static void look_for_leak(struct wg_exporter_ctx *ctx) {
    struct sim_error_leaks *leaks = &ctx->leaks;
    for (int waited = 0;; waited += LINGER_STEP_MS) {
        struct sim_resources now = sim_resources_of(ctx->pid);
        struct growth growth = largest_growth(&now, &leaks->first, &leaks->latest);
        bool is_suspect = growth.by > pool_size(ctx) && growth.by > room_for_pools(ctx, growth);
        if (is_suspect && waited >= LINGER_MS) {
            char *words = words_for(growth, leaks->errors);
            leaks->found = cli_text("leaks a %s at errors: %s; `sink.poolSize` allows a pool of %u",
                                    growth.kind->name, words, pool_size(ctx));
            leaks->has_leak = true;
            free(words);
        }
        if (!is_suspect || leaks->has_leak) {
            sim_resources_done(&leaks->latest);
            leaks->latest = now;
            return;
        }
        sim_resources_done(&now);
        poll(NULL, 0, LINGER_STEP_MS);
    }
}

void sim_leaks_note_error(struct wg_exporter_ctx *ctx) {
    const struct sim_plugin_port_options *options = &ctx->port->options;
    struct sim_error_leaks *leaks = &ctx->leaks;
    if (options->hooks == NULL || options->exporters[ctx->exporter].path == NULL ||
        sim_plugin_tape_replays(sim_tape_of(ctx))) {
        return;
    }
    if (++leaks->errors == 1) {
        leaks->first = sim_resources_of(ctx->pid);
    } else if (leaks->errors > pool_size(ctx) && leaks->errors % SAMPLE_EVERY == 1 &&
               !leaks->has_leak) {
        look_for_leak(ctx);
    }
}

static text_view found_leak(void *found) { return found != NULL ? text_of(found) : SIM_ABSENT; }

void sim_leaks_report(struct wg_exporter_ctx *ctx) {
    char *found = ctx->leaks.found;
    text_view leak = sim_observe(sim_tape_of(ctx), SIM_TAPE_ERROR_LEAK, found_leak, found);
    if (sim_is_present(leak)) {
        sim_plugin_breach(ctx, SIM_BREACH_ERROR_LEAK, 0, "%.*s", TEXT_ARG(leak));
        ctx->leaks.found = NULL;
        free(found);
    }
}

static char *growth_of(const struct wg_exporter_ctx *ctx) {
    struct sim_resources now = sim_resources_of(ctx->pid);
    struct growth growth = largest_growth(&now, &ctx->leaks.first, &ctx->leaks.first);
    char *words = growth.by >= NOTABLE_GROWTH ? words_for(growth, ctx->leaks.errors) : NULL;
    char *text = words != NULL ? cli_text("a %s at errors: %s", growth.kind->name, words) : NULL;
    free(words);
    sim_resources_done(&now);
    return text;
}

char *sim_leaks_describe_growth(const struct sim_plugin_port *port, uint32_t exporter) {
    char *text = NULL;
    for (uint32_t b = 0; b < port->broker_count; b++) {
        for (uint32_t i = 0; i < port->brokers[b].instance_capacity && text == NULL; i++) {
            const struct wg_exporter_ctx *ctx = port->brokers[b].instances[i];
            if (ctx != NULL && ctx->exporter == exporter && ctx->leaks.errors >= NOTABLE_GROWTH) {
                text = growth_of(ctx);
            }
        }
    }
    return text;
}

void sim_leaks_done(struct sim_error_leaks *leaks) {
    sim_resources_done(&leaks->first);
    sim_resources_done(&leaks->latest);
    free(leaks->found);
}
