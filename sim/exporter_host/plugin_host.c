/* The host table: what plugins may ask for, and when.
 *
 * Invariants
 *  1. A function called in a phase that exporter.h does not allow has no effect.
 *  2. Nothing a plugin does takes effect before its call has ended: acknowledgements, filters and
 *     timers are collected as actions in order. Sink and file are outside: they act at once.
 *  3. Time in a call is virtual: it moves by `spend` and by what sinks take.
 *  4. What a plugin must not do is refused, or bent into what exporter.h says, and told as a
 *     breach: nobody has to guess why nothing happened. */
#include "sim/base/text.h"
#include "sim/exporter_host/clock/flush_phase.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/plugin_metrics.h"
#include "sim/exporter_host/sink_access/crash_contents.h"
#include "sim/exporter_host/sink_access/database_rewind.h"
#include "sim/exporter_host/sink_access/reach_guard.h"

#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/plugin_http.h"
#include "sim/os/secrets/secrets.h"
#include "sim/sinks/services/shared_json.h"
#include "waggle/base/hash.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A plugin that asks for more in one call is refused: it must not eat the simulator's memory. */
enum { ACTIONS_MAX = 4096, METADATA_MAX = 1 << 20 };

static inline struct sim_fact fact_of(const struct wg_exporter_ctx *ctx, enum sim_fact_kind kind,
                                      uint64_t c, uint64_t d, const void *ptr, uint32_t len) {
    return (struct sim_fact){.kind = (uint32_t)kind,
                             .node = ctx->node,
                             .partition = (wg_partition_id)ctx->partition,
                             .at = ctx->now,
                             .a = ctx->instance,
                             .b = ctx->exporter,
                             .c = c,
                             .d = d,
                             .ptr = ptr,
                             .len = len};
}

void sim_plugin_fact(const struct wg_exporter_ctx *ctx, enum sim_fact_kind kind, uint64_t c,
                     uint64_t d, const void *ptr, uint32_t len) {
    struct sim_fact fact = fact_of(ctx, kind, c, d, ptr, len);
    ctx->port->options.fact(ctx->port->options.ctx, &fact);
}

void sim_plugin_return_fact(const struct wg_exporter_ctx *ctx, uint64_t c, uint64_t d) {
    struct sim_fact fact = fact_of(ctx, SIM_FACT_PLUGIN_RETURN, c, d, NULL, 0);
    fact.more = (uint64_t)ctx->spent;
    ctx->port->options.fact(ctx->port->options.ctx, &fact);
}

void sim_plugin_breach(const struct wg_exporter_ctx *ctx, enum sim_breach breach, int64_t value,
                       const char *format, ...) {
    char text[400];
    if (ctx->call == NULL) {
        return;
    }
    va_list list;
    va_start(list, format);
    int len = vsnprintf(text, sizeof text, format, list);
    va_end(list);
    len = len < (int)sizeof text ? len : (int)sizeof text - 1;
    struct sim_fact fact =
        fact_of(ctx, SIM_FACT_PLUGIN_BREACH, breach & 0xff, (uint64_t)value, text, (uint32_t)len);
    fact.more = breach;
    ctx->port->options.fact(ctx->port->options.ctx, &fact);
}

/* Code that runs on behind a hang is code that a real hang would never reach: no breach. */
static bool allowed(struct wg_exporter_ctx *ctx, uint32_t phases, const char *function) {
    if (ctx->hangs) {
        return false;
    }
    if (ctx->phase == SIM_IN_OFF) {
        ctx->called_outside = true; /* told when the next call begins: now nobody expects facts */
        return false;
    }
    bool good = (ctx->phase & phases) != 0;
    if (!good && ctx->call != NULL) {
        const char *where = ctx->phase == SIM_IN_CREATE ? "create"
                                                        : sim_plugin_call_name(ctx->call->kind);
        sim_plugin_breach(ctx, SIM_BREACH_PHASE, 0, "called %s in its %s call", function, where);
    }
    return good;
}

bool sim_plugin_allowed(struct wg_exporter_ctx *ctx, uint32_t phases, const char *function) {
    return allowed(ctx, phases, function);
}

/* --- actions ------------------------------------------------------------------------------- */

void sim_plugin_actions_clear(struct wg_exporter_ctx *ctx) {
    for (uint32_t i = 0; i < ctx->action_count; i++) {
        if (ctx->actions[i].metadata.ptr != NULL) {
            free((void *)(uintptr_t)ctx->actions[i].metadata.ptr);
        }
    }
    ctx->action_count = 0;
}

static struct wg_plugin_action *add_action(struct wg_exporter_ctx *ctx,
                                           enum wg_plugin_action_kind kind) {
    if (ctx->action_count == ACTIONS_MAX) {
        sim_plugin_breach(ctx, SIM_BREACH_TOO_MANY_ACTIONS, ACTIONS_MAX,
                          "made more than %d acknowledge and schedule calls in one call",
                          ACTIONS_MAX);
        return NULL;
    }
    if (ctx->action_count == ctx->action_capacity) {
        ctx->action_capacity = ctx->action_capacity == 0 ? 4 : ctx->action_capacity * 2;
        ctx->actions = sim_must(realloc(ctx->actions, ctx->action_capacity * sizeof *ctx->actions));
    }
    struct wg_plugin_action *action = &ctx->actions[ctx->action_count++];
    *action = (struct wg_plugin_action){.kind = (uint8_t)kind};
    return action;
}

struct wg_plugin_action *sim_plugin_add_action(struct wg_exporter_ctx *ctx,
                                               enum wg_plugin_action_kind kind) {
    return add_action(ctx, kind);
}

static int32_t set_filter(struct wg_exporter_ctx *ctx, const struct wg_exporter_filter *filter) {
    if (!allowed(ctx, SIM_IN_CONFIGURE, "set_filter")) {
        return WG_EXPORTER_RETRY;
    }
    if (filter == NULL || filter->struct_size < sizeof *filter) {
        sim_plugin_breach(ctx, SIM_BREACH_INVALID_FILTER, 0,
                          "passed set_filter a struct that is too small");
        return WG_EXPORTER_FATAL;
    }
    struct wg_plugin_action *action = add_action(ctx, WG_PLUGIN_SET_FILTER);
    if (action == NULL) {
        return WG_EXPORTER_RETRY;
    }
    action->filter.record_types = filter->record_types;
    memcpy(action->filter.value_types, filter->value_types, sizeof filter->value_types);
    if (ctx->call != NULL) {
        sim_plugin_fact(ctx, SIM_FACT_PLUGIN_FILTER, 0, 0, &action->filter, sizeof action->filter);
    }
    return WG_EXPORTER_OK;
}

static int32_t acknowledge(struct wg_exporter_ctx *ctx, int64_t position,
                           struct wg_exporter_str metadata) {
    if (!allowed(ctx, SIM_IN_RUNNING, "acknowledge")) {
        return WG_EXPORTER_RETRY;
    }
    if (metadata.ptr != NULL && metadata.len > METADATA_MAX) {
        sim_plugin_breach(ctx, SIM_BREACH_METADATA_TOO_LARGE, (int64_t)metadata.len,
                          "acknowledged %lld with %llu bytes of metadata; the limit is %d",
                          (long long)position, (unsigned long long)metadata.len, METADATA_MAX);
        return WG_EXPORTER_FATAL;
    }
    if (position < 0) {
        sim_plugin_breach(ctx, SIM_BREACH_ACK, position, "acknowledged position %lld",
                          (long long)position);
        return WG_EXPORTER_FATAL;
    }
    struct wg_plugin_action *action = add_action(ctx, WG_PLUGIN_ACK);
    if (action == NULL) {
        return WG_EXPORTER_RETRY;
    }
    if (position > ctx->acknowledged) {
        sim_reach_guard_note_acknowledgement(ctx->port->options.reach, ctx->exporter);
        ctx->acknowledged = position;
        ctx->backlog = 0;
        ctx->port->acknowledgements += ctx->exporter == 0;
    }
    action->position = position;
    action->has_metadata = metadata.ptr != NULL;
    if (action->has_metadata && metadata.len > 0) {
        uint8_t *copy = sim_must(malloc(metadata.len));
        memcpy(copy, metadata.ptr, metadata.len);
        action->metadata = (struct wg_bytes){copy, (uint32_t)metadata.len};
    }
    struct sim_fact fact = fact_of(ctx, SIM_FACT_PLUGIN_ACK, (uint64_t)position, 0,
                                   action->metadata.ptr, action->metadata.len);
    fact.more = action->has_metadata;
    sim_observe_acknowledgement(sim_plugin_observer(ctx->port, ctx->exporter), fact.partition,
                                position);
    ctx->port->options.fact(ctx->port->options.ctx, &fact);
    if (ctx->process != NULL) {
        sim_crash_contents_note_ack(ctx->port->options.files, ctx);
        ctx->port->exporters[ctx->exporter].has_acknowledged = true;
        sim_sink_acknowledgement(ctx, position);
    }
    return WG_EXPORTER_OK;
}

static int32_t schedule(struct wg_exporter_ctx *ctx, uint32_t timer, int64_t delay_ns) {
    if (!allowed(ctx, SIM_IN_BEFORE_CLOSE, "schedule")) {
        return WG_EXPORTER_RETRY;
    }
    struct wg_plugin_action *action = add_action(ctx, WG_PLUGIN_SCHEDULE);
    if (action == NULL) {
        return WG_EXPORTER_RETRY;
    }
    if (delay_ns < 0) {
        sim_plugin_breach(ctx, SIM_BREACH_INVALID_DELAY, delay_ns,
                          "scheduled its timer %u with a delay of %lld ns", timer,
                          (long long)delay_ns);
    }
    /* Timers have milliseconds, or a plugin could stop virtual time. */
    action->timer = timer;
    action->delay = delay_ns < WG_MS ? WG_MS : sim_flush_phase_schedule(ctx, delay_ns);
    ctx->stale_timers &= ~sim_timer_bit(timer);
    return WG_EXPORTER_OK;
}

static int32_t cancel(struct wg_exporter_ctx *ctx, uint32_t timer) {
    bool may = allowed(ctx, SIM_IN_BEFORE_CLOSE, "cancel");
    struct wg_plugin_action *action = may ? add_action(ctx, WG_PLUGIN_CANCEL_TIMER) : NULL;
    if (action == NULL) {
        return WG_EXPORTER_RETRY;
    }
    action->timer = timer;
    sim_plugin_http_cancel(ctx, timer);
    return WG_EXPORTER_OK;
}

static int32_t complete(struct wg_exporter_ctx *ctx, int64_t position, int32_t result) {
    if (!allowed(ctx, SIM_IN_TIMER, "complete")) {
        return WG_EXPORTER_RETRY;
    }
    if (ctx->waits_for != position || position == WG_POSITION_NONE) {
        sim_plugin_breach(ctx, SIM_BREACH_NOTHING_PENDING, position,
                          "completed position %lld, which is not pending", (long long)position);
        return WG_EXPORTER_FATAL;
    }
    if (result != WG_EXPORTER_OK && result != WG_EXPORTER_RETRY) {
        sim_plugin_breach(ctx, SIM_BREACH_RESULT, result, "completed position %lld with result %d",
                          (long long)position, result);
    }
    struct wg_plugin_action *action = add_action(ctx, WG_PLUGIN_COMPLETE);
    if (action == NULL) {
        return WG_EXPORTER_RETRY;
    }
    ctx->waits_for = WG_POSITION_NONE;
    action->position = position;
    action->result = result == WG_EXPORTER_OK ? WG_PLUGIN_OK : WG_PLUGIN_FAILED;
    ctx->port->exporters[ctx->exporter].has_accepted |=
        result == WG_EXPORTER_OK && !sim_rewind_came_since_record(ctx);
    if (result == WG_EXPORTER_OK && ctx->port->options.max_backlog != 0) {
        sim_check_backlog(ctx, position);
        sim_outage_note_completion(ctx);
    }
    sim_plugin_fact(ctx, SIM_FACT_PLUGIN_RETURN, WG_PLUGIN_EXPORT << 8 | action->result,
                    (uint64_t)position, NULL, 0);
    return WG_EXPORTER_OK;
}

static int32_t skip(struct wg_exporter_ctx *ctx, int64_t position) {
    if (!allowed(ctx, SIM_IN_EXPORT, "skip")) {
        return WG_EXPORTER_RETRY;
    }
    if (position != ctx->call->record->position) {
        sim_plugin_breach(ctx, SIM_BREACH_WRONG_RECORD_SKIPPED, position,
                          "skipped position %lld while exporting %lld", (long long)position,
                          (long long)ctx->call->record->position);
        return WG_EXPORTER_FATAL;
    }
    ctx->backlog -= ctx->backlog > 0;
    sim_plugin_fact(ctx, SIM_FACT_PLUGIN_SKIP, (uint64_t)position, 0, NULL, 0);
    return WG_EXPORTER_OK;
}

/* --- questions ----------------------------------------------------------------------------- */

static struct wg_exporter_str id(struct wg_exporter_ctx *ctx) {
    return allowed(ctx, SIM_IN_ANY, "id")
               ? text_of(ctx->port->options.exporters[ctx->exporter].id)
               : (struct wg_exporter_str){NULL, 0};
}

static int32_t partition_id(struct wg_exporter_ctx *ctx) {
    return allowed(ctx, SIM_IN_ANY, "partition_id") ? ctx->partition : 0;
}

static struct wg_exporter_str args_json(struct wg_exporter_ctx *ctx) {
    const char *args = sim_door_of(ctx)->args_json;
    return allowed(ctx, SIM_IN_ANY, "args_json") ? text_of(args == NULL ? "{}" : args)
                                                 : (struct wg_exporter_str){NULL, 0};
}

static int64_t last_position(struct wg_exporter_ctx *ctx) {
    return allowed(ctx, SIM_IN_RUNNING, "last_position") ? ctx->call->last_position
                                                         : WG_POSITION_NONE;
}

static struct wg_exporter_str metadata(struct wg_exporter_ctx *ctx) {
    if (!allowed(ctx, SIM_IN_RUNNING, "metadata")) {
        return (struct wg_exporter_str){NULL, 0};
    }
    return (struct wg_exporter_str){(const char *)ctx->call->metadata.ptr,
                                    ctx->call->metadata.len};
}

static int64_t now_ms(struct wg_exporter_ctx *ctx) {
    int64_t lag_ms = ctx->port->options.exporters[ctx->exporter].clock_lag_ms;
    ctx->flush_timer.has_read_clock = true;
    return allowed(ctx, SIM_IN_RUNNING | SIM_IN_CONFIGURE | SIM_IN_PURGE, "now_ms")
               ? ctx->wall_ms + ctx->spent / WG_MS - lag_ms
               : 0;
}

static struct wg_exporter_str record_json(struct wg_exporter_ctx *ctx,
                                          const struct wg_exporter_record *record) {
    struct sim_plugin_port *port = ctx->port;
    struct wg_exporter_str none = {NULL, 0};
    if (!allowed(ctx, SIM_IN_EXPORT, "record_json")) {
        return none;
    }
    if (record == NULL || record->host_record != ctx->call->record) {
        sim_plugin_breach(ctx, SIM_BREACH_WRONG_RECORD_JSON, 0,
                          "requested the JSON of a record other than the current one");
        return none;
    }
    port->json.len = 0;
    if (sim_shared_json(ctx->call->record, ctx->call->partition, &port->json) != WG_OK) {
        return none;
    }
    return (struct wg_exporter_str){port->json.ptr, port->json.len};
}

static uint32_t choose(struct wg_exporter_ctx *ctx, struct wg_exporter_str site, uint32_t bound) {
    if (!allowed(ctx, SIM_IN_ANY, "choose") || bound == 0) {
        return 0;
    }
    if (!ctx->stream_ready) {
        uint64_t entity = wg_hash_mix((uint64_t)ctx->node << 32 | ctx->incarnation,
                                      (uint64_t)ctx->exporter << 32 | ctx->instance);
        sim_stream_init(&ctx->stream, ctx->port->options.choices, SIM_CONCERN_PLUGIN, entity);
        ctx->stream_ready = true;
    }
    uint64_t name = wg_hash_bytes(site.ptr, (size_t)site.len, 0);
    return sim_choose(&ctx->stream, (uint32_t)(name ^ name >> 32), bound);
}

/* --- deeds --------------------------------------------------------------------------------- */

static void spend(struct wg_exporter_ctx *ctx, int64_t ns) {
    if (!allowed(ctx, SIM_IN_RUNNING | SIM_IN_CONFIGURE | SIM_IN_PURGE, "spend")) {
        return;
    }
    if (ns < 0 || ns > WG_TIME_NEVER / 2 - ctx->spent) {
        ctx->hangs = true;
    } else {
        ctx->spent += ns;
    }
}

static void observe_default_sink(const struct wg_exporter_ctx *ctx, const char *request,
                                 bool has_succeeded) {
    struct sim_observer *observer = sim_plugin_observer(ctx->port, ctx->exporter);
    if (observer != NULL) {
        sim_observe_request(observer, SIM_REQUEST_WRITE, request);
    }
    if (!has_succeeded) {
        sim_observe_fault(observer, "sink.down");
    }
}

static void log_text(struct wg_exporter_ctx *ctx, int32_t level, struct wg_exporter_str text) {
    const struct sim_plugin_port_options *options = &ctx->port->options;
    if (!allowed(ctx, SIM_IN_ANY, "log")) {
        return;
    }
    sim_contract_check_log(ctx, text);
    char *masked = NULL; /* before anybody truncates the line */
    if (sim_secrets_count(options->secrets) > 0 && text.ptr != NULL && text.len > 0) {
        text.ptr = masked = memcpy(sim_must(malloc(text.len)), text.ptr, text.len);
        sim_secrets_mask(options->secrets, masked, text.len);
    }
    if (level == 0) {
        size_t len = text.len < sizeof ctx->error ? (size_t)text.len : sizeof ctx->error - 1;
        if (len > 0) {
            memcpy(ctx->error, text.ptr, len);
        }
        ctx->error[len] = '\0';
    }
    if (options->log != NULL) {
        wg_partition_id partition = ctx->partition < 0 ? 0 : (wg_partition_id)ctx->partition;
        options->log(options->ctx, ctx->node, partition, ctx->exporter, level, text.ptr,
                     (size_t)text.len);
    }
    free(masked);
}

static void metric(struct wg_exporter_ctx *ctx, struct wg_exporter_str name, int64_t more) {
    if (allowed(ctx, SIM_IN_ANY, "metric")) {
        sim_plugin_count(ctx, name, more);
    }
}

static bool has_service(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.exporters[ctx->exporter].sink == SIM_SINK_SERVICE;
}

/* If the sink fails a call, an earlier ENOMEM is not the reason (end_if_memory_was_denied). */
static int32_t sink_result(int32_t result) {
    if (result != WG_EXPORTER_OK) {
        errno = 0;
    }
    return result;
}

static int32_t put(struct wg_exporter_ctx *ctx, int64_t position,
                   struct wg_exporter_str document) {
    if (has_service(ctx)) {
        return sink_result(sim_plugin_http_put(ctx, position, document));
    }
    sim_retry_await_default_sink(ctx, position);
    bool taken = allowed(ctx, SIM_IN_RUNNING, "sink_put") &&
                 sim_sink_put(&ctx->session, ctx->now, position, document.ptr,
                              (size_t)document.len);
    struct sim_observer *observer = sim_plugin_observer(ctx->port, ctx->exporter);
    if (observer != NULL) {
        char digits[24];
        snprintf(digits, sizeof digits, "%lld", (long long)position);
        sim_observe_payload(observer, text_of(digits));
    }
    observe_default_sink(ctx, "put", taken);
    const struct sim_plugin_port_options *options = &ctx->port->options;
    const struct sim_plugin_exporter *exporter = &options->exporters[ctx->exporter];
    bool is_checked = exporter->path != NULL || exporter->place != NULL; /* the latter: `assert` */
    if (taken && options->document != NULL && is_checked) {
        options->document(options->ctx, ctx->exporter, ctx->partition, position, document);
    }
    return sink_result(taken ? WG_EXPORTER_OK : WG_EXPORTER_RETRY);
}

static void wait_for_sink(struct wg_exporter_ctx *ctx, wg_time waited) {
    ctx->spent += waited;
    ctx->waited += waited;
}

static int32_t flush(struct wg_exporter_ctx *ctx) {
    if (has_service(ctx)) {
        return sink_result(sim_plugin_http_flush(ctx));
    }
    sim_retry_await_default_sink(ctx, WG_POSITION_NONE);
    wg_time waited = 0;
    bool done = allowed(ctx, SIM_IN_RUNNING | SIM_IN_PURGE, "sink_flush") &&
                sim_sink_flush(&ctx->session, ctx->now, &waited);
    observe_default_sink(ctx, "flush", done);
    wait_for_sink(ctx, waited);
    return sink_result(done ? WG_EXPORTER_OK : WG_EXPORTER_RETRY);
}

static int32_t file_append(struct wg_exporter_ctx *ctx, struct wg_exporter_str name,
                           int64_t position, struct wg_exporter_str bytes) {
    sim_retry_await_default_sink(ctx, position);
    if (!allowed(ctx, SIM_IN_RUNNING, "file_append")) {
        return WG_EXPORTER_RETRY;
    }
    if (!sim_plugin_file_name_ok(name.ptr, (size_t)name.len)) {
        sim_plugin_breach(ctx, SIM_BREACH_INVALID_FILE_NAME, (int64_t)name.len,
                          "named a file outside its folder");
        return WG_EXPORTER_FATAL;
    }
    struct sim_plugin_file *file =
        sim_plugin_file_get(&ctx->files, name.ptr, (size_t)name.len, &ctx->session);
    if (!file->is_claimed && ctx->port->options.output_dir != NULL) {
        sim_plugin_file_claim(&ctx->port->file_names, ctx->port->options.output_dir, file->name);
        file->is_claimed = true;
    }
    bool taken = sim_plugin_file_append(file, ctx->port->options.output_dir, ctx->now, position,
                                        bytes.ptr, (size_t)bytes.len);
    return sink_result(taken ? WG_EXPORTER_OK : WG_EXPORTER_RETRY);
}

static int32_t file_sync(struct wg_exporter_ctx *ctx, struct wg_exporter_str name) {
    sim_retry_await_default_sink(ctx, WG_POSITION_NONE);
    if (!allowed(ctx, SIM_IN_RUNNING, "file_sync")) {
        return WG_EXPORTER_RETRY;
    }
    if (!sim_plugin_file_name_ok(name.ptr, (size_t)name.len)) {
        sim_plugin_breach(ctx, SIM_BREACH_INVALID_FILE_NAME, (int64_t)name.len,
                          "named a file outside its folder");
        return WG_EXPORTER_FATAL;
    }
    struct sim_plugin_file *file =
        sim_plugin_file_get(&ctx->files, name.ptr, (size_t)name.len, &ctx->session);
    wg_time waited = 0;
    bool done = sim_plugin_file_sync(file, ctx->port->options.output_dir, ctx->now, &waited);
    wait_for_sink(ctx, waited);
    return sink_result(done ? WG_EXPORTER_OK : WG_EXPORTER_RETRY);
}

const struct wg_exporter_host *sim_plugin_host(void) {
    static const struct wg_exporter_host host = {.struct_size = sizeof host,
                                                 .abi_major = WG_EXPORTER_ABI_MAJOR,
                                                 .abi_minor = WG_EXPORTER_ABI_MINOR,
                                                 .id = id,
                                                 .partition_id = partition_id,
                                                 .args_json = args_json,
                                                 .set_filter = set_filter,
                                                 .acknowledge = acknowledge,
                                                 .last_position = last_position,
                                                 .metadata = metadata,
                                                 .schedule = schedule,
                                                 .cancel = cancel,
                                                 .now_ms = now_ms,
                                                 .spend = spend,
                                                 .log = log_text,
                                                 .record_json = record_json,
                                                 .choose = choose,
                                                 .sink_put = put,
                                                 .sink_flush = flush,
                                                 .file_append = file_append,
                                                 .file_sync = file_sync,
                                                 .complete = complete,
                                                 .skip = skip,
                                                 .http = sim_plugin_http,
                                                 .http_start = sim_plugin_http_start,
                                                 .http_take = sim_plugin_http_take,
                                                 .metric = metric,
                                                 .capabilities = sim_contract_capabilities,
                                                 .uses = sim_contract_uses,
                                                 .context = sim_contract_context,
                                                 .accept_intents = sim_contract_accept_intents,
                                                 .strict_args = sim_contract_strict_args,
                                                 .request_replay = sim_contract_request_replay,
                                                 .sink_clear = sim_contract_sink_clear};
    return &host;
}
