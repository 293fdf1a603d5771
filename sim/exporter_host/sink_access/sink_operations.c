/* See sink_operations.h. */
#include "sim/exporter_host/sink_access/sink_operations.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sequence.h"
#include "waggle/base/hash.h"

#include <stdio.h>
#include <string.h>

/* An entry of the recording. Only the used part of the description is written. */
struct recorded {
    uint32_t number; /* of the event, or of the fault */
    char description[SIM_OPERATION_TEXT];
};

static void record(const struct wg_exporter_ctx *ctx, enum sim_tape_kind kind, uint32_t number,
                   const char *description) {
    struct sim_plugin_tape *tape = ctx->port->options.tape;
    if (tape != NULL) {
        struct recorded entry = {.number = number};
        snprintf(entry.description, sizeof entry.description, "%s", description);
        sim_plugin_tape_put(tape, kind, &entry, sizeof number + strlen(entry.description));
    }
}

static bool can_hold(const struct wg_exporter_ctx *ctx) {
    return ctx->process != NULL && ctx->wait.stack != NULL && !ctx->wait.is_cut_off;
}

static struct sim_operation operation_of(const struct wg_exporter_ctx *ctx) {
    return (struct sim_operation){.exporter = ctx->exporter,
                                  .node = ctx->node,
                                  .call = ctx->call,
                                  .description = ctx->operation};
}

static void wait_for(struct wg_exporter_ctx *ctx, wg_time delay) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    wg_time until = ctx->now + ctx->spent + delay;
    port->hooks->resume_at(port->ctx, ctx->node, ctx->broker, ctx->call, until);
    sim_wait_until(ctx, until);
}

static void hold(struct wg_exporter_ctx *ctx) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    wait_for(ctx, 1); /* for everything that is due now */
    if (ctx->wait.is_cut_off) {
        struct sim_operation operation = operation_of(ctx);
        port->hooks->killed(port->ctx, &operation);
    }
}

/* Version 0.2.0 never held a call there, and its recordings must replay as they ran. */
static bool exchange_hold(struct sim_plugin_tape *tape) {
    return sim_observe_mark(tape, SIM_TAPE_HOLD, true);
}

void sim_sink_acknowledgement(struct wg_exporter_ctx *ctx, int64_t position) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    if (can_hold(ctx) && port->holds_calls &&
        port->hooks->is_awaited(port->ctx, SIM_TRIGGER_EXPORTER_ACK) && exchange_hold(port->tape)) {
        snprintf(ctx->operation, sizeof ctx->operation, "acknowledgement of position %lld",
                 (long long)position);
        hold(ctx);
    }
}

void sim_sink_pause(struct wg_exporter_ctx *ctx, wg_time delay) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    if (delay > 0 && port->hooks != NULL && ctx->wait.stack != NULL && !ctx->hangs &&
        (ctx->process == NULL || exchange_hold(port->tape))) {
        wait_for(ctx, delay);
    }
}

static bool report_event(struct wg_exporter_ctx *ctx, uint32_t event) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    port->hooks->event(port->ctx, event, ctx->exporter, ctx->node,
                          (wg_partition_id)ctx->partition);
    return port->hooks->is_awaited(port->ctx, event);
}

/* Not an instance that only validates the configuration, nor one that is being destroyed. */
static bool is_at_work(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.hooks != NULL && ctx->partition != INT32_MIN &&
           ctx->call != NULL && ctx->phase != SIM_IN_OFF && !ctx->wait.is_cut_off;
}

/* A kind consists of an operation and the one before it. */
static bool is_new_file_kind(struct wg_exporter_ctx *ctx) {
    uint64_t previous = ctx->last_file_kind;
    ctx->last_file_kind = sim_operation_kind(0, text_of(ctx->operation));
    return sim_operation_kinds_add(&ctx->port->file_kinds,
                                   wg_hash_mix(wg_hash_mix(0, previous), ctx->last_file_kind));
}

bool sim_sink_operation(struct wg_exporter_ctx *ctx, uint32_t event, const char *description) {
    bool is_lock = event == SIM_TRIGGER_FILE_LOCK; /* it matters only if it is denied */
    ctx->flush_timer.has_used_sink |= !is_lock;
    if (!is_at_work(ctx)) {
        return !ctx->wait.is_cut_off;
    }
    snprintf(ctx->operation, sizeof ctx->operation, "%s", description);
    sim_secrets_mask_text(ctx->port->options.secrets, ctx->operation);
    record(ctx, SIM_TAPE_OPERATION, event, ctx->operation);
    if (event == SIM_TRIGGER_TCP_REQUEST) { /* the proxy and the tracer report all others */
        sim_observe_request(sim_plugin_observer(ctx->port, ctx->exporter), SIM_REQUEST_BYTES,
                            ctx->operation);
    }
    if (!is_lock && event != SIM_TRIGGER_DB_NEW_KIND) { /* its own event follows */
        sim_sequence_note(SIM_SEQUENCE_REQUEST, ctx->exporter, ctx->call->partition, "%s",
                          ctx->operation);
    }
    sim_retry_await(ctx);
    if (ctx->wait.is_cut_off) {
        return false;
    }
    sim_pace_note_operation(ctx);
    bool is_awaited = report_event(ctx, event);
    if (event == SIM_TRIGGER_FILE_WRITE || event == SIM_TRIGGER_FILE_SYNC) {
        event = SIM_TRIGGER_FILE_OPERATION;
        is_awaited = report_event(ctx, event) || is_awaited;
    }
    if (event == SIM_TRIGGER_FILE_OPERATION && is_new_file_kind(ctx)) {
        is_awaited = report_event(ctx, SIM_TRIGGER_FILE_NEW_KIND) || is_awaited;
    }
    if (is_awaited && can_hold(ctx)) {
        hold(ctx);
    }
    return !ctx->wait.is_cut_off;
}

const uint64_t *sim_sink_fault_hits(struct wg_exporter_ctx *ctx, uint32_t fault_kind) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    if (!is_at_work(ctx)) {
        return NULL;
    }
    record(ctx, SIM_TAPE_HIT, fault_kind, "");
    struct sim_operation operation = operation_of(ctx);
    const uint64_t *params = port->hooks->hits(port->ctx, fault_kind, &operation);
    ctx->flush_timer.has_failed |= params != NULL;
    uint32_t kind = SIM_HIT_KIND(fault_kind);
    if (params != NULL && (kind == SIM_FAULT_FILE_ERROR || kind == SIM_FAULT_FILE_SYNC_ERROR ||
                           kind == SIM_FAULT_FILE_LOCKED)) {
        sim_retry_note_failure(ctx);
        sim_leaks_note_error(ctx);
        sim_pace_note_failure(ctx);
    }
    return params;
}

bool sim_sink_replay_next(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_tape *tape = ctx->port->options.tape;
    struct recorded entry = {0};
    text_view bytes = sim_observe(tape, SIM_TAPE_HIT, nullptr, nullptr);
    bool is_hit = sim_is_present(bytes);
    bytes = is_hit ? bytes : sim_observe(tape, SIM_TAPE_OPERATION, nullptr, nullptr);
    if (!sim_entry_to_prefix(bytes, &entry, sizeof entry)) {
        return false;
    }
    if (is_hit) {
        sim_sink_fault_hits(ctx, entry.number);
    } else if (entry.number < SIM_TRIGGER_COUNT) {
        sim_sink_operation(ctx, entry.number, entry.description);
    }
    return true;
}
