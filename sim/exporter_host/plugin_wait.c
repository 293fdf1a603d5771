/* Runs calls on stacks of their own (plugin_wait.h). A stack belongs to a call, not to an instance:
 * there are only as many as calls wait at one time. */
#include "sim/exporter_host/call_stack.h"
#include "sim/exporter_host/plugin_internal.h"

#include <errno.h>

enum { VAIN_ASKS_MAX = 1000 };

static bool is_isolated(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.exporters[ctx->exporter].isolated;
}

static struct wg_exporter_ctx **line_of(const struct wg_exporter_ctx *ctx) {
    return &ctx->port->brokers[ctx->broker].line;
}

bool sim_wait_is_possible(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.exporters[ctx->exporter].sink != SIM_SINK_OWN ||
           (is_isolated(ctx) && (*line_of(ctx) != NULL || ctx->port->options.holds_calls)) ||
           sim_retry_is_possible(ctx);
}

static void swap_json(struct wg_exporter_ctx *ctx) {
    struct wg_text own = ctx->wait.json;
    ctx->wait.json = ctx->port->json;
    ctx->port->json = own;
}

void sim_wait_until(struct wg_exporter_ctx *ctx, wg_time latest) {
    uint32_t phase = ctx->phase;
    ctx->wait.until = latest;
    swap_json(ctx);
    sim_call_stack_wait(ctx->wait.stack);
    swap_json(ctx);
    ctx->phase = phase;
    errno = 0; /* other calls have run meanwhile, and their ENOMEM says nothing about this one */
}

void sim_wait_wake(struct wg_exporter_ctx *ctx) {
    const struct sim_plugin_port_options *options = &ctx->port->options;
    options->wake(options->ctx, ctx->node, ctx->broker, &ctx->wait.call, NULL);
}

void sim_wait_ask_in_vain(struct wg_exporter_ctx *ctx) {
    if (ctx->wait.is_cut_off && ctx->wait.stack != NULL && ++ctx->wait.vain_asks > VAIN_ASKS_MAX) {
        sim_call_stack_wait(ctx->wait.stack);
    }
}

static void take_turn(struct wg_exporter_ctx *ctx) {
    struct wg_exporter_ctx **end = line_of(ctx);
    while (*end != NULL) {
        end = &(*end)->wait.next;
    }
    *end = ctx;
    ctx->wait.next = NULL;
    if (*line_of(ctx) != ctx) {
        sim_wait_until(ctx, (*line_of(ctx))->wait.until);
    }
}

static void pass_turn(struct wg_exporter_ctx *ctx) {
    *line_of(ctx) = ctx->wait.next;
    if (ctx->wait.next != NULL) {
        sim_wait_wake(ctx->wait.next);
    }
}

static void on_stack(void *argument) {
    struct wg_exporter_ctx *ctx = argument;
    if (is_isolated(ctx)) {
        take_turn(ctx);
    }
    if (!ctx->wait.is_cut_off) {
        ctx->wait.answer = ctx->wait.function(ctx);
    }
    if (is_isolated(ctx) && !ctx->wait.is_cut_off) {
        pass_turn(ctx);
    }
}

static bool settle(struct wg_exporter_ctx *ctx, bool has_returned) {
    struct sim_plugin_port *port = ctx->port;
    if (!has_returned) {
        return false;
    }
    if (port->spare_count < SIM_SPARE_STACKS) {
        port->spare_stacks[port->spare_count++] = ctx->wait.stack;
    } else {
        sim_call_stack_free(ctx->wait.stack);
    }
    ctx->wait.stack = NULL;
    return true;
}

__attribute__((noinline))
bool sim_wait_run(struct wg_exporter_ctx *ctx, int32_t (*function)(struct wg_exporter_ctx *)) {
    struct sim_plugin_port *port = ctx->port;
    ctx->wait.call = *ctx->call;
    ctx->call = &ctx->wait.call;
    ctx->wait.function = function;
    ctx->wait.stack =
        port->spare_count > 0 ? port->spare_stacks[--port->spare_count] : sim_call_stack_new();
    return settle(ctx, sim_call_stack_run(ctx->wait.stack, on_stack, ctx));
}

bool sim_wait_resume(struct wg_exporter_ctx *ctx) {
    return settle(ctx, sim_call_stack_resume(ctx->wait.stack));
}

/* The call goes on so that it can free what it holds. An isolated exporter hears no more of it. */
void sim_wait_cut_off(struct wg_exporter_ctx *ctx) {
    ctx->wait.is_cut_off = ctx->hangs = true;
    if (!sim_wait_resume(ctx)) {
        sim_call_stack_free(ctx->wait.stack);
        ctx->wait.stack = NULL;
    }
    ctx->call = NULL;
}

void sim_wait_free_stacks(struct sim_plugin_port *port) {
    while (port->spare_count > 0) {
        sim_call_stack_free(port->spare_stacks[--port->spare_count]);
    }
}
