/* Announces the operations of a proxy and applies the faults that hit them (plugin_proxy.h). */
#include "sim/exporter_host/sink_access/proxy_internal.h"

#include "sim/exporter_host/sink_access/database_guard.h"
#include "sim/exporter_host/sink_access/sink_use.h"
#include "sim/exporter_host/sink_access/stopped_server.h"
#include "sim/sinks/tcp_proxy/describe.h"
#include "waggle/base/hash.h"

#include <stdio.h>
#include <string.h>

/* Virtual time that passes in a call after a hit. Without it, a fault would never end for a client
 * that retries inside one call, and no backlog would build up behind a stall. */
#define SILENCE_TAKES (5 * WG_SECOND)
#define LONGEST_DELAY (60 * WG_MINUTE) /* a recording with more is damaged */

/* A connection pool blocks each call until its timeout while the server is down. If these calls
 * took no virtual time, an outage of ten minutes would need hundreds of them. */
#define LONG_OUTAGE (10 * WG_SECOND) /* virtual */
#define BLOCKED_AFTER (200 * WG_MS)  /* client time */
#define BLOCKED_CALL_TAKES (20 * WG_SECOND)

/* --- notes ------------------------------------------------------------------------------------ */

static void apply_note(struct wg_exporter_ctx *ctx, struct sim_proxy_note note) {
    const struct sim_plugin_port_options *run = &ctx->port->options;
    if ((note.flags & SIM_PROXY_NO_TIMEOUT) != 0) {
        sim_proxy_report_expiry(&ctx->port->proxies[ctx->exporter], ctx, note.flags);
    }
    if ((note.flags & SIM_PROXY_DATABASE_FORGOTTEN) != 0) {
        sim_plugin_breach(ctx, SIM_BREACH_DATABASE_FORGOTTEN, 0,
                          "wrote a key to another Redis database than before it had to reconnect");
    }
    if (note.delay > 0 && note.delay <= LONGEST_DELAY && ctx->wait.stack != NULL) {
        wg_time until = ctx->now + ctx->spent + note.delay;
        run->hooks->resume_at(run->ctx, ctx->node, ctx->broker, ctx->call, until);
        sim_wait_until(ctx, until);
    }
}

static void record_and_apply(struct wg_exporter_ctx *ctx, struct sim_proxy_note note) {
    sim_proxy_exchange_note(ctx->port, &note);
    apply_note(ctx, note);
}

bool sim_proxy_replay_next(struct wg_exporter_ctx *ctx) {
    struct sim_proxy_note note;
    if (ctx->port->proxies == NULL || !sim_proxy_exchange_note(ctx->port, &note)) {
        return false;
    }
    apply_note(ctx, note);
    return true;
}

/* --- which fault hits ------------------------------------------------------------------------- */

static bool hits(struct wg_exporter_ctx *ctx, enum sim_fault_kind fault) {
    return sim_sink_fault_hits(ctx, fault) != NULL;
}

static enum sim_tcp_action action_for_request(struct sim_plugin_proxy *proxy,
                                              struct wg_exporter_ctx *ctx, uint32_t connection) {
    if (sim_proxy_is_refused(proxy, ctx)) {
        return SIM_TCP_RESET;
    }
    const uint64_t *params = sim_sink_fault_hits(ctx, SIM_FAULT_TCP_RESET);
    if (params != NULL) {
        return params[0] == 0 ? SIM_TCP_RESET : SIM_TCP_RESET_INSIDE;
    }
    if (connection <= proxy->last_old && hits(ctx, SIM_FAULT_TCP_HALF_OPEN)) {
        return proxy->has_no_timeout ? SIM_TCP_RESET : SIM_TCP_HALF_OPEN;
    }
    params = sim_sink_fault_hits(ctx, SIM_FAULT_TCP_LATE_REQUEST);
    if (params != NULL) {
        proxy->has_delayed = true;
        proxy->calls_until_late = params[0];
        ctx->proxy_call.had_response = true; /* this call does not count */
        return SIM_TCP_DELAY;
    }
    return SIM_TCP_PASS;
}

static enum sim_tcp_action action_for(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                                      const struct sim_tcp_operation *operation) {
    if (operation->kind == SIM_TCP_CONNECT) {
        return sim_proxy_is_refused(proxy, ctx) ? SIM_TCP_RESET : SIM_TCP_PASS;
    }
    if (operation->kind == SIM_TCP_REQUEST) {
        return action_for_request(proxy, ctx, operation->connection);
    }
    if (hits(ctx, SIM_FAULT_TCP_RESPONSE_LOSS)) {
        return SIM_TCP_RESET;
    }
    if (hits(ctx, SIM_FAULT_TCP_STALL)) {
        return proxy->has_no_timeout ? SIM_TCP_RESET : SIM_TCP_STALL;
    }
    if (proxy->calls_until_late > 0 && !ctx->proxy_call.had_response) {
        proxy->calls_until_late--;
    }
    ctx->proxy_call.had_response = true;
    return SIM_TCP_PASS;
}

/* The virtual time that the call loses. `sink.slow` counts once in a call, as for a flush. */
static wg_time delay_after(struct wg_exporter_ctx *ctx, enum sim_tcp_operation_kind kind,
                           enum sim_tcp_action action) {
    struct sim_proxy_call *call = &ctx->proxy_call;
    if (action == SIM_TCP_PASS) {
        bool can_slow = kind == SIM_TCP_REQUEST && !call->was_slowed;
        const uint64_t *params = can_slow ? sim_sink_fault_hits(ctx, SIM_FAULT_SINK_SLOW) : NULL;
        call->was_slowed = call->was_slowed || params != NULL;
        return params == NULL ? 0 : (wg_time)params[0];
    }
    if (action == SIM_TCP_STALL || action == SIM_TCP_HALF_OPEN) {
        return SILENCE_TAKES;
    }
    return sim_outage_pace_attempt(ctx) ? 0 : sim_close_limit_retry_delay(ctx, call->hits++);
}

/* --- serving ---------------------------------------------------------------------------------- */

static uint32_t event_of(const struct sim_tcp_operation *operation) {
    static const uint32_t events[] = {[SIM_TCP_CONNECT] = SIM_TRIGGER_TCP_CONNECT,
                                      [SIM_TCP_REQUEST] = SIM_TRIGGER_TCP_REQUEST,
                                      [SIM_TCP_RESPONSE] = SIM_TRIGGER_TCP_RESPONSE};
    static const uint32_t of_database[] = {[SIM_WIRE_CONNECT] = SIM_TRIGGER_DB_CONNECT,
                                           [SIM_WIRE_READ] = SIM_TRIGGER_DB_READ,
                                           [SIM_WIRE_WRITE] = SIM_TRIGGER_DB_WRITE,
                                           [SIM_WIRE_COMMIT] = SIM_TRIGGER_DB_COMMIT};
    return operation->kind == SIM_TCP_DATABASE ? of_database[operation->database.request]
                                               : events[operation->kind];
}

/* These two return the virtual time that the call loses. */
static wg_time decide_tcp(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                          const struct sim_tcp_operation *operation) {
    enum sim_tcp_action action = action_for(proxy, ctx, operation);
    sim_tcp_proxy_decide(proxy->tcp, operation->id, action);
    ctx->proxy_call.was_rejected = false;
    if (action != SIM_TCP_PASS) {
        proxy->was_hit = true;
        sim_jumps_note_fault(ctx);
        sim_leaks_note_error(ctx);
        sim_pace_note_failure(ctx);
    } else if (operation->kind == SIM_TCP_RESPONSE) {
        sim_jumps_note_response(&ctx->port->jumps);
    }
    if (action != SIM_TCP_RESET) {
        proxy->down_since = 0;
    } else if (proxy->down_since == 0) {
        proxy->down_since = ctx->now;
    }
    return delay_after(ctx, operation->kind, action);
}

/* All rejected commands of one pipeline are one failed attempt. */
static wg_time decide_database(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                               const struct sim_tcp_operation *operation) {
    enum sim_wire_fault fault = sim_proxy_database_fault(proxy, ctx, operation);
    sim_tcp_proxy_decide_database(proxy->tcp, operation->id, fault);
    if (fault != SIM_WIRE_NO_FAULT) {
        proxy->was_hit = true;
        sim_jumps_note_fault(ctx);
    }
    if (fault == SIM_WIRE_NO_FAULT || ctx->proxy_call.was_rejected) {
        return 0;
    }
    sim_leaks_note_error(ctx);
    sim_pace_note_failure(ctx);
    ctx->proxy_call.was_rejected = true;
    return sim_close_limit_retry_delay(ctx, ctx->proxy_call.hits++);
}

/* The same statement in another kind of call is usually sent by other code. */
static bool is_new_kind(struct wg_exporter_ctx *ctx, const struct sim_tcp_operation *operation) {
    const struct sim_wire_operation *wire = &operation->database;
    if (operation->kind != SIM_TCP_DATABASE || wire->request == SIM_WIRE_CONNECT) {
        return false;
    }
    uint64_t kind = wg_hash_mix(wire->shape, (uint64_t)ctx->call->kind);
    return sim_operation_kinds_add(&ctx->port->statement_kinds,
                                   sim_operation_kind(kind, text_of(wire->name)));
}

static void handle(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx,
                   struct sim_tcp_operation *operation) {
    char description[SIM_OPERATION_TEXT];
    proxy->operations++;
    ctx->proxy_progress.idle_timers = 0;
    if (operation->kind != SIM_TCP_DATABASE) {
        sim_secrets_mask(ctx->port->options.secrets, (char *)operation->head, operation->head_len);
    }
    sim_tcp_describe(operation, description, sizeof description);
    if (is_new_kind(ctx, operation)) {
        sim_sink_operation(ctx, SIM_TRIGGER_DB_NEW_KIND, description);
    }
    if (!sim_sink_operation(ctx, event_of(operation), description) ||
        !sim_tcp_proxy_is_pending(proxy->tcp, operation->id)) {
        return;
    }
    wg_time delay = operation->kind == SIM_TCP_DATABASE ? decide_database(proxy, ctx, operation)
                                                        : decide_tcp(proxy, ctx, operation);
    if (delay > 0) {
        record_and_apply(ctx, (struct sim_proxy_note){.delay = delay});
    }
}

void sim_proxy_report_refusal(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx) {
    if (!sim_stopped_server_take_refusal(ctx)) {
        return;
    }
    proxy->operations++;
    proxy->was_hit = true;
    ctx->proxy_progress.idle_timers = 0;
    sim_sink_note_use(proxy->port->options.exporters[proxy->exporter].id);
    if (sim_sink_operation(ctx, SIM_TRIGGER_TCP_CONNECT, "opening of a connection") &&
        sim_proxy_is_refused(proxy, ctx)) {
        proxy->down_since = proxy->down_since == 0 ? ctx->now : proxy->down_since;
        wg_time delay = delay_after(ctx, SIM_TCP_CONNECT, SIM_TCP_RESET);
        if (delay > 0) {
            record_and_apply(ctx, (struct sim_proxy_note){.delay = delay});
        }
    }
}

/* Faults spare the connections that a call such as `configure` opens. Older ones belong to the
 * threads of other instances. */
static void decide_outside_work(struct sim_plugin_proxy *proxy,
                                const struct sim_tcp_operation *operation) {
    if (operation->connection > proxy->last_before_call) {
        sim_tcp_proxy_decide(proxy->tcp, operation->id, SIM_TCP_PASS);
    } else {
        sim_tcp_proxy_leave_to_outage(proxy->tcp, operation->id);
    }
}

void sim_proxy_check_silence(struct sim_plugin_proxy *proxy) {
    const struct sim_plugin_port *port = proxy->port;
    bool is_any_silent = false;
    if (proxy->is_silent != sim_tcp_proxy_is_silent(proxy->tcp)) {
        proxy->is_silent = !proxy->is_silent;
        proxy->withheld_before = port->jumps.withheld;
        sim_proxy_mark_offers(proxy);
        for (uint32_t i = 0; i < port->options.exporter_count; i++) {
            is_any_silent = is_any_silent || port->proxies[i].is_silent;
        }
        port->options.proxy_hooks->expect_delay(port->options.ctx, is_any_silent);
    }
}

static void check_server(const struct sim_plugin_proxy *proxy) {
    const struct sim_plugin_port_options *run = &proxy->port->options;
    const struct sim_plugin_exporter *options = &run->exporters[proxy->exporter];
    char message[512];
    if (sim_tcp_proxy_error(proxy->tcp) != 0) {
        snprintf(message, sizeof message,
                 "exporter \"%s\": cannot connect to %s (sink.proxy) any more: %s", options->id,
                 options->proxy != NULL ? options->proxy : "the server of sink.database",
                 strerror(sim_tcp_proxy_error(proxy->tcp)));
        run->fail(run->ctx, message);
    }
}

/* An exporter that uses two databases on purpose does so without a fault too, which is a limit of
 * the set-up. After a fault, it has forgotten its choice. `ctx`: a running instance, or NULL. */
static void check_route(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx) {
    if (!proxy->route.has_changed_database || !proxy->was_hit) {
        sim_database_check_route(proxy);
    } else if (ctx != NULL) {
        proxy->route.has_changed_database = false;
        proxy->route.refusal = NULL;
        memset(proxy->route.written, 0, sizeof proxy->route.written);
        record_and_apply(ctx, (struct sim_proxy_note){.flags = SIM_PROXY_DATABASE_FORGOTTEN});
    }
}

__attribute__((noinline))
void sim_proxy_serve(void *self, struct wg_exporter_ctx *caller) {
    struct sim_plugin_proxy *proxy = self;
    struct sim_tcp_operation operation;
    bool is_own = caller != NULL && caller->exporter == proxy->exporter;
    bool is_running = is_own && caller->call != NULL && (caller->phase & SIM_IN_RUNNING) != 0;
    /* A client that requires TLS loses a connection by this, which `configure` need not survive. */
    sim_tcp_proxy_decline_tls(proxy->tcp, proxy->has_database_faults && (is_running || !is_own));
    while (sim_tcp_proxy_next(proxy->tcp, is_own ? caller->broker : SIM_TCP_NOBODY, &operation)) {
        if (!is_running) {
            decide_outside_work(proxy, &operation);
            continue;
        }
        handle(proxy, caller, &operation);
        if (caller->wait.is_cut_off) {
            return;
        }
    }
    if (sim_tcp_proxy_accepted(proxy->tcp) > 0) {
        sim_sink_note_use(proxy->port->options.exporters[proxy->exporter].id);
    }
    if (sim_proxy_check_expiry(proxy, is_running ? caller : NULL, caller) && is_running) {
        record_and_apply(caller, (struct sim_proxy_note){.flags = sim_proxy_expiry_flags(proxy)});
    }
    sim_proxy_check_silence(proxy);
    check_server(proxy);
    check_route(proxy, is_running ? caller : NULL);
}

static void check_blocked_call(const struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx) {
    struct sim_proxy_call *call = &ctx->proxy_call;
    if (proxy->down_since != 0 && ctx->now - proxy->down_since >= LONG_OUTAGE &&
        !call->was_blocked && ctx->call->kind != WG_PLUGIN_CLOSE &&
        sim_jumps_time_of(ctx) - call->began_at >= BLOCKED_AFTER) {
        call->was_blocked = true;
        record_and_apply(ctx, (struct sim_proxy_note){.delay = BLOCKED_CALL_TAKES});
    }
}

static void begin_spared_call(struct sim_plugin_proxy *proxy, struct wg_exporter_ctx *ctx) {
    if (!ctx->proxy_call.is_spared) {
        ctx->proxy_call.is_spared = true;
        sim_proxy_serve(proxy, NULL);
        proxy->last_before_call = sim_tcp_proxy_accepted(proxy->tcp);
    }
}

void sim_proxy_begin_call(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_proxy *proxy = &ctx->port->proxies[ctx->exporter];
    struct sim_proxy_call *call = &ctx->proxy_call;
    if (proxy->tcp == NULL || ctx->call == NULL || ctx->wait.is_cut_off) {
        return;
    }
    if ((ctx->phase & SIM_IN_RUNNING) == 0) {
        begin_spared_call(proxy, ctx);
        return;
    }
    if (call->has_begun && call->id == ctx->call->call_id) {
        check_blocked_call(proxy, ctx);
        sim_proxy_report_refusal(proxy, ctx);
        return;
    }
    bool had_response = call->had_response;
    *call = (struct sim_proxy_call){
        .id = ctx->call->call_id, .has_begun = true, .began_at = sim_jumps_time_of(ctx)};
    if (proxy->has_delayed && proxy->calls_until_late == 0) {
        proxy->has_delayed = false;
        sim_tcp_proxy_deliver_delayed(proxy->tcp);
    }
    sim_proxy_count_hit(proxy, ctx);
    uint64_t operations = proxy->operations;
    sim_proxy_serve(proxy, ctx); /* what was sent since the last call */
    sim_proxy_report_refusal(proxy, ctx);
    proxy->pacing.sends_between_calls |= proxy->operations != operations;
    sim_proxy_pace(proxy, ctx, had_response);
    sim_tcp_proxy_end_requests(proxy->tcp, ctx->broker);
    sim_proxy_note_call(proxy, ctx->call);
}
