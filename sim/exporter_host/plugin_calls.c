/* Executes the calls of directors (plugin_port.h). CONFIGURE creates an instance; OPEN, EXPORT,
 * TIMER and CLOSE call it; DESTROY ends it. */
#include "sim/exporter_host/plugin_instance.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/clock/follow.h"
#include "sim/exporter_host/clock/own_clock.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/sink_access/crash_contents.h"
#include "sim/exporter_host/sink_access/database_rewind.h"
#include "sim/exporter_host/sink_access/plugin_http.h"
#include "sim/os/work.h"

#include <errno.h>
#include <stdlib.h>

static struct wg_exporter_ctx **slot_of(struct sim_plugin_broker *broker, uint32_t instance) {
    if (instance >= broker->instance_capacity) {
        uint32_t capacity = instance < 16 ? 32 : instance * 2;
        broker->instances =
            sim_must(realloc(broker->instances, capacity * sizeof(struct wg_exporter_ctx *)));
        for (uint32_t i = broker->instance_capacity; i < capacity; i++) {
            broker->instances[i] = NULL;
        }
        broker->instance_capacity = capacity;
    }
    return &broker->instances[instance];
}

static int32_t call_configure(struct wg_exporter_ctx *ctx) {
    bool is_created = ctx->self == NULL && sim_instance_create(ctx);
    return is_created ? sim_instance_configure(ctx) : WG_EXPORTER_RETRY;
}

static int32_t call_export(struct wg_exporter_ctx *ctx) {
    const struct wg_record *from = ctx->call->record;
    ctx->rewinds_seen = ctx->port->exporters[ctx->exporter].rewind.count;
    struct wg_exporter_record record = {
        .struct_size = sizeof record,
        .partition_id = ctx->partition,
        .position = from->position,
        .source_record_position = from->source_position,
        .key = from->key,
        .timestamp_ms = from->timestamp_ms,
        .operation_reference = from->operation_reference,
        .record_type = from->record_type,
        .value_type = from->value_type,
        .intent = from->intent,
        .rejection_type = from->rejection_type,
        .record_version = from->record_version,
        .broker_version = {from->broker_version[0], from->broker_version[1],
                           from->broker_version[2]},
        .rejection_reason = {(const char *)from->rejection_reason.ptr, from->rejection_reason.len},
        .value = {(const char *)from->value.ptr, from->value.len},
        .host_record = from,
        .batch_operation_reference = from->batch_operation_reference,
        .request_channel_type =
            from->request_channel_type == WG_CHANNEL_NULL ? -1 : from->request_channel_type,
        .agent = {(const char *)from->agent.ptr, from->agent.len},
        .request_tool_name = {(const char *)from->request_tool_name.ptr,
                              from->request_tool_name.len}};
    ctx->phase = SIM_IN_EXPORT;
    if (ctx->contract.is_bundled ||
        (ctx->contract.offered & ctx->contract.available & WG_EXPORTER_CAN_ACCEPT_RECORD) != 0) {
        int32_t answer = ctx->plugin->accept_record(ctx->self, &record);
        ctx->contract.has_filtered = answer == WG_EXPORTER_FILTERED;
        if (answer != WG_EXPORTER_OK || ctx->hangs) {
            return answer;
        }
    }
    return ctx->plugin->export_record(ctx->self, &record);
}

/* An instance's pending work ended when it was closed. */
static void end_previous_life(struct wg_exporter_ctx *ctx) {
    sim_sink_session_done(&ctx->session);
    sim_plugin_files_free(&ctx->files);
    sim_plugin_http_free(ctx);
    ctx->was_closed = false;
    ctx->backlog = 0;
}

static int32_t call_timer(struct wg_exporter_ctx *ctx) {
    if (ctx->plugin->on_timer == NULL || (ctx->stale_timers & sim_timer_bit(ctx->call->timer))) {
        return WG_EXPORTER_OK;
    }
    ctx->phase = SIM_IN_TIMER;
    return ctx->plugin->on_timer(ctx->self, ctx->call->timer);
}

static int32_t dispatch(struct wg_exporter_ctx *ctx) {
    if (ctx->self == NULL && ctx->call->kind != WG_PLUGIN_CONFIGURE) {
        return WG_EXPORTER_RETRY; /* create() has failed */
    }
    switch (ctx->call->kind) {
    case WG_PLUGIN_CONFIGURE:
        return call_configure(ctx);
    case WG_PLUGIN_OPEN:
        if (ctx->was_closed) {
            end_previous_life(ctx);
        }
        ctx->phase = SIM_IN_OPEN;
        ctx->was_opened = true;
        return ctx->plugin->open(ctx->self);
    case WG_PLUGIN_EXPORT:
        if (ctx->port->exporters[ctx->exporter].injects_errors) {
            ctx->port->injected_errors++;
            return WG_EXPORTER_RETRY;
        }
        return call_export(ctx);
    case WG_PLUGIN_TIMER:
        return call_timer(ctx);
    case WG_PLUGIN_CLOSE:
        ctx->phase = SIM_IN_CLOSE;
        ctx->was_closed = true;
        return ctx->plugin->close(ctx->self);
    default:
        return WG_EXPORTER_RETRY;
    }
}

static int32_t enter_plugin(struct wg_exporter_ctx *ctx) {
    if (ctx->process == NULL && ctx->port->options.exporters[ctx->exporter].path != NULL) {
        sim_follow_before_call(ctx, sim_own_clock());
    }
    errno = 0;
    int32_t answer = dispatch(ctx);
    sim_instance_check_memory(ctx, answer);
    return answer;
}

static void begin_call(struct wg_exporter_ctx *ctx, const struct wg_plugin_call *call,
                       wg_time now, int64_t wall_ms) {
    const struct sim_plugin_port_options *options = &ctx->port->options;
    sim_plugin_actions_clear(ctx);
    ctx->call = call;
    ctx->now = now;
    ctx->wall_ms = wall_ms;
    if (wall_ms > ctx->port->latest_wall_ms) {
        ctx->port->latest_wall_ms = wall_ms;
    }
    ctx->spent = call->kind == WG_PLUGIN_EXPORT ? options->export_cost : options->call_cost;
    ctx->waited = 0;
    ctx->retries = (struct sim_retries){0};
    ctx->hangs = false;
    ctx->error[0] = '\0';
}

static uint64_t call_position(const struct wg_plugin_call *call) {
    return call->kind == WG_PLUGIN_EXPORT ? (uint64_t)call->record->position : 0;
}

__attribute__((noinline))
static void destroy(struct sim_plugin_port *port, struct wg_exporter_ctx **slot,
                    const struct wg_plugin_call *call, wg_time now) {
    struct wg_exporter_ctx *ctx = *slot;
    *slot = NULL;
    ctx->now = now;
    ctx->call = call;
    sim_plugin_fact(ctx, SIM_FACT_PLUGIN_CALL, WG_PLUGIN_DESTROY, 0, NULL, 0);
    struct sim_plugin_broker *broker = &port->brokers[ctx->broker];
    if (ctx->process != NULL && broker->line != NULL) {
        sim_plugin_http_free(ctx);
        ctx->call = NULL;
        ctx->wait.call = *call;
        ctx->wait.next = broker->doomed;
        broker->doomed = ctx;
        return;
    }
    sim_plugin_before(port, ctx->node, call, now);
    wg_node_id node = ctx->node;
    sim_instance_free(ctx);
    sim_plugin_after(port, node, call);
}

/* The result for the engine. An invalid return value counts as a failure. */
static enum wg_plugin_result result_of(struct wg_exporter_ctx *ctx, int32_t answer) {
    uint32_t kind = ctx->call->kind;
    const char *name = sim_plugin_call_name(kind);
    int64_t position = (int64_t)call_position(ctx->call);
    if (answer == WG_EXPORTER_OK) {
        return WG_PLUGIN_OK;
    }
    if (answer == WG_EXPORTER_PENDING && kind == WG_PLUGIN_EXPORT) {
        ctx->waits_for = position;
        return WG_PLUGIN_PENDING;
    }
    if (answer == WG_EXPORTER_FILTERED && kind == WG_PLUGIN_EXPORT && ctx->contract.has_filtered) {
        ctx->port->contract.filtered_records++;
        return WG_PLUGIN_FILTERED;
    }
    if (answer == WG_EXPORTER_REOPEN && kind == WG_PLUGIN_EXPORT) {
        sim_contract_reopen(ctx);
    } else if (answer == WG_EXPORTER_FATAL && !ctx->hangs) {
        sim_plugin_breach(ctx, SIM_BREACH_FATAL, position,
                          "returned FATAL from its %s call (position %lld)%s%s", name,
                          (long long)position, ctx->error[0] == '\0' ? "" : ": ", ctx->error);
    } else if (answer != WG_EXPORTER_RETRY && !ctx->hangs) {
        sim_plugin_breach(ctx, SIM_BREACH_RESULT, answer,
                          "returned %d from its %s call, which is not a valid result", answer,
                          name);
    }
    return WG_PLUGIN_FAILED;
}

/* Whether it has returned. */
static bool run_call(struct sim_plugin_port *port, struct wg_exporter_ctx *ctx,
                     const struct wg_plugin_call *call) {
    uint64_t position = call_position(call);
    struct wg_bytes metadata = {NULL, 0};
    if (call->kind == WG_PLUGIN_OPEN) {
        metadata = call->metadata;
    }
    /* The record is for checkers, and is not hashed: it holds pointers. */
    const void *shown = call->kind == WG_PLUGIN_EXPORT ? (const void *)call->record : metadata.ptr;
    sim_plugin_fact(ctx, SIM_FACT_PLUGIN_CALL, call->kind, position, shown, metadata.len);
    sim_instance_report_stray_call(ctx);
    sim_plugin_before(port, ctx->node, call, ctx->now);
    if (sim_wait_is_possible(ctx)) {
        return sim_wait_run(ctx, enter_plugin);
    }
    ctx->wait.answer = enter_plugin(ctx);
    return true;
}

static enum wg_plugin_result report_return(struct sim_plugin_port *port,
                                         struct wg_exporter_ctx *ctx) {
    const struct wg_plugin_call *call = ctx->call;
    uint64_t position = call_position(call);
    enum wg_plugin_result result = result_of(ctx, ctx->wait.answer);
    if (call->kind == WG_PLUGIN_OPEN && result != WG_PLUGIN_OK) {
        sim_plugin_http_free(ctx); /* void like its timers */
    }
    bool accepted = call->kind == WG_PLUGIN_EXPORT && result == WG_PLUGIN_OK;
    port->exporters[ctx->exporter].has_accepted |= accepted && !sim_rewind_came_since_record(ctx);
    if (port->options.max_backlog != 0 && accepted) {
        sim_check_backlog(ctx, call->record->position);
    }
    if (port->options.exporters[ctx->exporter].path != NULL) {
        sim_pace_note_return(ctx);
        sim_flush_note_return(ctx);
        sim_leaks_report(ctx);
    }
    if (!ctx->hangs) {
        sim_plugin_return_fact(ctx, (uint64_t)call->kind << 8 | (uint64_t)result, position);
    }
    return result;
}

static void note_for_outage(struct wg_exporter_ctx *ctx, const struct sim_plugin_outcome *outcome) {
    if (ctx->port->options.max_backlog != 0) {
        sim_outage_note_call(ctx, outcome);
    }
}

struct back_off {
    const struct wg_exporter_ctx *ctx;
    struct sim_observer *observer;
    wg_time delay;
};

static text_view measure_back_off(void *self) {
    struct back_off *own = self;
    struct sim_plugin_port *port = own->ctx->port;
    own->delay = sim_observer_back_off(own->observer);
    if (own->delay > 0) { /* so it is not just waiting for its batch to age */
        port->exporters[own->ctx->exporter].flushes.last_tick = 0;
    }
    own->delay = sim_follow_needs_calls(&port->jumps) ? 0 : own->delay;
    return own->delay > 0 ? SIM_BYTES_OF(own->delay) : SIM_ABSENT;
}

/* A replay sees neither faults nor rejections, so it takes the delay from the recording. */
static wg_time back_off_of(const struct wg_exporter_ctx *ctx, struct sim_observer *observer) {
    struct back_off own = {ctx, observer, 0};
    sim_entry_to_value(sim_observe(sim_tape_of(ctx), SIM_TAPE_BACK_OFF, measure_back_off, &own),
                       &own.delay, sizeof own.delay);
    return own.delay;
}

static void back_off(struct wg_exporter_ctx *ctx, struct sim_observer *observer) {
    if (ctx->call->kind != WG_PLUGIN_TIMER || ctx->call->timer == SIM_IDLE_TIMER ||
        ctx->port->options.hooks == NULL) { /* a reference run has its own limit */
        return;
    }
    wg_time least = back_off_of(ctx, observer);
    ctx->flush_timer.has_failed |= least > 0;
    for (uint32_t i = 0; i < ctx->action_count; i++) {
        struct wg_plugin_action *action = &ctx->actions[i];
        if (action->kind == WG_PLUGIN_SCHEDULE && action->timer != SIM_IDLE_TIMER &&
            action->delay < least) {
            action->delay = least;
        }
    }
}

static void leave_plugin(struct wg_exporter_ctx *ctx, bool has_returned,
                         struct sim_plugin_outcome *outcome) {
    ctx->phase = SIM_IN_OFF;
    sim_plugin_after(ctx->port, ctx->node, ctx->call);
    outcome->call = ctx->call;
    if (!has_returned) {
        outcome->waits = true;
        outcome->waited = ctx->wait.until > ctx->now ? ctx->wait.until - ctx->now : 0;
        outcome->spent = outcome->waited;
        note_for_outage(ctx, outcome);
        return;
    }
    outcome->returned.result = (uint8_t)report_return(ctx->port, ctx);
    outcome->returned.actions = ctx->actions;
    outcome->returned.action_count = ctx->action_count;
    outcome->waited = ctx->waited;
    outcome->spent = ctx->hangs ? WG_TIME_NEVER : ctx->spent;
    note_for_outage(ctx, outcome);
    struct sim_observer *observer = sim_plugin_observer(ctx->port, ctx->exporter);
    if (observer != NULL && !ctx->hangs) {
        sim_observe_return(observer, ctx->call, &outcome->returned);
        back_off(ctx, observer);
    }
    ctx->call = NULL;
}

void sim_plugin_port_resume(struct sim_plugin_port *port, wg_node_id node, uint32_t instance,
                            wg_time now, int64_t wall_ms, struct sim_plugin_outcome *ret_outcome) {
    struct wg_exporter_ctx *ctx = port->brokers[node].instances[instance];
    *ret_outcome = (struct sim_plugin_outcome){
        .returned = {ctx->call->call_id, instance, WG_PLUGIN_FAILED, NULL, 0}};
    ctx->now = now;
    ctx->wall_ms = wall_ms;
    ctx->spent = ctx->waited = 0;
    sim_observe_resumption(sim_plugin_observer(port, ctx->exporter), ctx->node, ctx->call);
    sim_plugin_before(port, ctx->node, ctx->call, now);
    leave_plugin(ctx, sim_wait_resume(ctx), ret_outcome);
    if (!ret_outcome->waits && ctx->process != NULL) {
        sim_plugin_destroy_doomed(port, node); /* the next in line has not begun yet */
    }
}

void sim_plugin_port_call(struct sim_plugin_port *port, wg_node_id node,
                          const struct wg_plugin_call *call, wg_time now, int64_t wall_ms,
                          struct sim_plugin_outcome *ret_outcome) {
    *ret_outcome = (struct sim_plugin_outcome){
        .returned = {call->call_id, call->instance, WG_PLUGIN_FAILED, NULL, 0},
        .spent = port->options.call_cost};
    if (node >= port->broker_count || !port->brokers[node].up ||
        call->exporter >= port->options.exporter_count) {
        return;
    }
    struct wg_exporter_ctx **slot = slot_of(&port->brokers[node], call->instance);
    if (call->kind == WG_PLUGIN_CONFIGURE && *slot == NULL) {
        *slot =
            sim_instance_new(port, node, call->exporter, call->instance, (int32_t)call->partition);
    }
    struct wg_exporter_ctx *ctx = *slot;
    if (ctx == NULL) {
        return;
    }
    if (call->kind == WG_PLUGIN_DESTROY) {
        destroy(port, slot, call, now);
        return;
    }
    if (ctx->process != NULL && port->options.files != NULL && call->kind == WG_PLUGIN_EXPORT) {
        sim_crash_contents_before_export(port->options.files, ctx, call->record->position);
    }
    if (port->options.counts_work && call->exporter == 0 &&
        (call->kind == WG_PLUGIN_EXPORT || call->kind == WG_PLUGIN_OPEN)) {
        sim_work_add(call->kind == WG_PLUGIN_OPEN ? SIM_WORK_OPENS : SIM_WORK_RECORDS, 1);
    }
    port->jumps.opens += call->kind == WG_PLUGIN_OPEN;
    if (sim_plugin_observer(port, call->exporter) != NULL) {
        sim_observe_call(sim_plugin_observer(port, call->exporter), ctx->node, call);
    }
    begin_call(ctx, call, now, wall_ms);
    leave_plugin(ctx, run_call(port, ctx, call), ret_outcome);
}
