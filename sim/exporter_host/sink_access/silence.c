/* See silence.h.
 *
 * A client that blocks its call is simply waited for. One that sends in the background may time out
 * by the exporter's timers, so virtual time goes on for a while first; then it stands still, or the
 * run would be over before a timeout in real time could fire. Real time that its calls spend
 * waiting in the meantime counts towards the limit. */
#include "sim/exporter_host/sink_access/silence.h"

#include "sim/exporter_host/clock/waiter.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/http_door.h"

#include <sys/param.h>

#define GRACE_MS 2000 /* a timeout may equal the limit, and some clients check once a second */
#define VIRTUAL_GRACE (30 * WG_SECOND)
#define CHECK_EVERY_MS 20

static wg_time limit_of(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.exporters[ctx->exporter].stall_limit;
}

/* Without the virtual time that its clock has followed, which has a limit of its own. */
static int64_t client_ms(const struct wg_exporter_ctx *ctx) {
    const struct sim_jumps *jumps = &ctx->port->jumps;
    return (sim_jumps_now(jumps) - jumps->followed - jumps->withheld) / WG_MS;
}

static bool *is_decided(const struct wg_exporter_ctx *ctx, bool has_headers) {
    return &ctx->port->exporters[ctx->exporter].is_timeout_known[has_headers];
}

bool sim_silence_begin(struct wg_exporter_ctx *ctx, struct wg_exporter_str start) {
    struct sim_plugin_door *door = sim_door_of(ctx);
    if (*is_decided(ctx, start.len > 0)) {
        return false;
    }
    http_door_withhold(door->server, start.ptr, start.len);
    door->silence = (struct sim_silence){.is_on = true,
                                         .has_headers = start.len > 0,
                                         .began_at = ctx->now,
                                         .failed_at = ctx->now,
                                         .call_at = ctx->now,
                                         .waiting_since_ms = client_ms(ctx)};
    door->silence.watched_ms = door->silence.waiting_since_ms;
    return true;
}

void sim_silence_note_request(struct wg_exporter_ctx *ctx, bool has_failed) {
    struct sim_silence *silence = &sim_door_of(ctx)->silence;
    silence->has_sent_again = true;
    silence->failed_at = has_failed ? ctx->now : silence->failed_at;
}

static void report(struct wg_exporter_ctx *ctx, bool has_headers) {
    const char *awaited = has_headers ? "the body of a response" : "an unresponsive service";
    bool has_jumped = sim_jumps_are_recent(ctx->port, ctx->exporter);
    struct sim_waiter waiter = has_jumped ? sim_waiter_of_call(ctx) : (struct sim_waiter){0};
    struct sim_stack_summary stack = sim_waiter_evidence(ctx->port, waiter);
    if (stack.text[0] != '\0') {
        wg_time limit = sim_jumps_long_limit(ctx->port, ctx->exporter);
        sim_plugin_breach(ctx, SIM_BREACH_NO_TIMEOUT, limit / WG_SECOND,
                          "was still waiting for %s after %g s by its own "
                          "clock (see sink.stallLimit); no timeout seen: %s",
                          awaited, (double)limit / (double)WG_SECOND, stack.text);
        return;
    }
    sim_plugin_breach(ctx, SIM_BREACH_NO_TIMEOUT, limit_of(ctx) / WG_SECOND,
                      "was still waiting for %s after %g s of real time "
                      "(sink.stallLimit): no timeout seen",
                      awaited, (double)limit_of(ctx) / (double)WG_SECOND);
}

bool sim_silence_replay_next(struct wg_exporter_ctx *ctx) {
    text_view entry = sim_observe(ctx->port->options.tape, SIM_TAPE_NO_TIMEOUT, nullptr, nullptr);
    if (sim_is_present(entry)) {
        report(ctx, entry.len > 0);
    }
    return sim_is_present(entry);
}

static void end(struct sim_plugin_door *door) {
    http_door_drop_withheld(door->server);
    door->silence = (struct sim_silence){.is_on = false};
}

/* Ends the silence if the client has given up, or if it has had its time. */
static void check(struct wg_exporter_ctx *ctx, struct sim_plugin_door *door) {
    const struct sim_plugin_port_options *port = &ctx->port->options;
    if (port->heartbeats != NULL && !ctx->port->jumps.is_held_up) { /* else the sweep gives up */
        __atomic_fetch_add(port->heartbeats, 1, __ATOMIC_RELAXED);
    }
    bool has_headers = door->silence.has_headers;
    if (!*is_decided(ctx, has_headers) && !http_door_has_hangup(door->server)) {
        if (client_ms(ctx) - door->silence.waiting_since_ms <
            sim_jumps_limit(ctx->port, ctx->exporter) / WG_MS + GRACE_MS) {
            sim_jumps_keep_going(&ctx->port->jumps);
            return;
        }
        sim_plugin_tape_put(port->tape, SIM_TAPE_NO_TIMEOUT, "", has_headers ? 1 : 0);
        report(ctx, has_headers);
        *is_decided(ctx, !has_headers) = true; /* one violation is enough */
    }
    *is_decided(ctx, has_headers) = true;
    end(door);
}

/* Until the silence has ended, or another request needs a response. */
static void await_background(struct wg_exporter_ctx *ctx, struct sim_plugin_door *door) {
    for (check(ctx, door); door->silence.is_on; check(ctx, door)) {
        sim_jumps_wait(ctx->port, ctx, -1, 0, CHECK_EVERY_MS);
        if (ctx->wait.is_cut_off) {
            end(door);
        } else if (http_door_next(door->server, 0) != NULL) {
            return;
        }
    }
}

/* Another request is not enough, because a client may have several under way. One that has the
 * status may have no use for the body. */
static bool has_moved_on(struct wg_exporter_ctx *ctx, const struct sim_silence *silence) {
    struct sim_silence_backlog *backlog = &ctx->silence;
    if (backlog->began_at != silence->began_at) {
        backlog->began_at = silence->began_at;
        backlog->before_silence = backlog->offered;
    }
    if (ctx->call->kind == WG_PLUGIN_EXPORT) {
        backlog->offered = ctx->call->record->position;
    }
    return (silence->has_sent_again || (silence->has_headers && ctx->now != silence->began_at)) &&
           MAX(ctx->call->last_position, 0) >= backlog->before_silence;
}

void sim_silence_watch(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_door *door = sim_door_of(ctx);
    struct sim_silence *silence = &door->silence;
    if (ctx->call == NULL || has_moved_on(ctx, silence) || !silence->is_on) {
        return;
    }
    bool is_new_call = silence->call_at != ctx->now;
    int64_t now_ms = client_ms(ctx);
    if (is_new_call) {
        int64_t waited_ms = silence->watched_ms - silence->waiting_since_ms;
        silence->call_at = ctx->now;
        silence->waiting_since_ms = now_ms - (silence->has_sent_again ? 0 : waited_ms);
    }
    silence->watched_ms = now_ms;
    check(ctx, door);
    wg_time patience = limit_of(ctx) + VIRTUAL_GRACE;
    if (silence->is_on && is_new_call && ctx->now - silence->failed_at >= patience) {
        await_background(ctx, door);
    }
}
