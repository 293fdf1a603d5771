/* Keeps virtual time and the clocks of client libraries together during an outage (outage.h).
 *
 * Between calls, virtual time leads and the clocks jump after it. While one call retries, the
 * client's pauses lead, and virtual time follows them. */
#include "sim/exporter_host/outage/outage.h"

#include "sim/exporter_host/clock/move.h"
#include "sim/exporter_host/clock/waiter.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/real_time.h"

#include <stdio.h>
#include <sys/param.h>

/* Pauses are rounded to this, so that the machine's speed does not change virtual time. */
#define STEP (500 * WG_MS)
/* Servers reject signed requests from a clock that is a quarter of an hour ahead. */
#define LONGEST_OUTAGE (10 * WG_MINUTE)
#define REAL_LIMIT (20 * WG_SECOND) /* for one call, which must not seem to hang */
#define SETTLE_LIMIT (4 * WG_MS)
#define SETTLE_PAUSE (250 * WG_US)

/* The attempts of one call at which its stack is read. The last is above the usual limits of a
 * bounded recursion. */
enum { FIRST_STACK = 32, STACK_EVERY = 8, LAST_STACK = 128 };
enum { RECURSIVE_FRAMES = 16 };

static wg_time lag_at(const struct sim_plugin_port *port, wg_time now) {
    const struct sim_outage_clocks *clocks = &port->outage.clocks;
    return MIN(now - clocks->began, LONGEST_OUTAGE) -
           (sim_jumps_now(&port->jumps) - clocks->client_began);
}

/* Only attempts at the proxy or at a loopback port are counted. */
static bool has_network_client(const struct sim_plugin_port *port) {
    return port->outage.clocks.attempts > 0;
}

struct outage_end {
    struct sim_plugin_port *port;
    wg_time now;
};

static text_view overtake(void *self) {
    const struct outage_end *end = self;
    struct sim_plugin_port *port = end->port;
    if (has_network_client(port)) {
        if (!sim_move_is_possible(port, true)) {
            return SIM_ABSENT;
        }
        port->outage.overtaken += sim_move_clocks(
            port, (struct sim_move){.purpose = SIM_MOVE_OVERTAKE, .most = lag_at(port, end->now)});
    }
    return port->outage.counters.was_too_slow ? SIM_ABSENT : text_of("");
}

static bool end_outage(struct sim_plugin_port *port, wg_time now) {
    return sim_is_present(sim_observe(port->options.tape, SIM_TAPE_OUTAGE_TIMED, overtake,
                                      &(struct outage_end){port, now}));
}

void sim_outage_set_down(struct sim_plugin_port *port, bool is_down, wg_time now) {
    struct sim_outage_clocks *clocks = &port->outage.clocks;
    if (is_down == clocks->is_down) {
        return;
    }
    if (!is_down && port->options.outage_check == SIM_OUTAGE_CLOCKS) {
        port->outage.counters.timed += end_outage(port, now);
    } else if (!is_down && port->options.max_backlog != 0) {
        port->outage.counters.not_accepting = sim_outage_time_not_accepting(&port->outage, now);
    }
    *clocks = (struct sim_outage_clocks){.is_down = is_down};
}

static bool is_in_outage(const struct wg_exporter_ctx *ctx) {
    return ctx->port->outage.clocks.is_down && sim_outage_checks(ctx, SIM_OUTAGE_CLOCKS);
}

/* Lets the threads that the last jump has woken make their attempts. */
static void await_threads(struct wg_exporter_ctx *ctx) {
    int64_t deadline = cli_monotonic_ns() + SETTLE_LIMIT;
    bool is_running;
    do {
        sim_jumps_time_asleep(ctx, &is_running);
    } while (is_running && cli_monotonic_ns() < deadline &&
             sim_watchers_stay_idle(&ctx->port->watchers, -1, 0, SETTLE_PAUSE));
}

static void move_clocks(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_port *port = ctx->port;
    wg_time lag = is_in_outage(ctx) && has_network_client(port) ? lag_at(port, ctx->now) : 0;
    if (lag > STEP && sim_move_is_possible(port, true)) {
        await_threads(ctx);
        sim_move_clocks(port, (struct sim_move){.purpose = SIM_MOVE_OVERTAKE, .most = lag});
    }
}

void sim_outage_catch_up(struct wg_exporter_ctx *ctx) {
    if (!ctx->has_followed) {
        move_clocks(ctx);
    }
}

/* A bounded recursion returns or stays at its limit, so some sample is no deeper than the last. */
static void check_stack(struct wg_exporter_ctx *ctx, struct sim_outage_note *note) {
    struct sim_outage_clocks *clocks = &ctx->port->outage.clocks;
    if (clocks->is_stack_bounded || clocks->attempts < FIRST_STACK ||
        clocks->attempts > LAST_STACK || clocks->attempts % STACK_EVERY != 0) {
        return;
    }
    struct sim_recursion seen = sim_waiter_recursion(ctx->port, sim_waiter_of_call(ctx));
    bool is_deep = seen.depth >= RECURSIVE_FRAMES;
    clocks->is_stack_bounded = seen.depth <= clocks->depth && !(is_deep && seen.is_truncated);
    clocks->depth = seen.depth;
    if (clocks->attempts == LAST_STACK && is_deep && !clocks->is_stack_bounded) {
        note->breach = SIM_BREACH_STACK_GROWS;
        snprintf(note->text, sizeof note->text,
                 "retries recursively %s, and was still doing so after %d attempts in one call",
                 seen.frame.text, LAST_STACK);
        clocks->is_recursive = true; /* more attempts would add nothing */
    }
}

bool sim_outage_pace_attempt(struct wg_exporter_ctx *ctx) {
    struct sim_outage_clocks *clocks = &ctx->port->outage.clocks;
    if (!is_in_outage(ctx)) {
        return false;
    }
    if (clocks->attempts == 0) { /* for the client, the outage begins now */
        clocks->began = ctx->now;
        clocks->client_began = sim_jumps_now(&ctx->port->jumps);
    }
    if (clocks->attempts == 0 || clocks->call != ctx->call->call_id ||
        (ctx->is_catching_up && ctx->has_followed)) {
        clocks->call = ctx->call->call_id;
        clocks->attempts = clocks->depth = 0;
        clocks->real_began = cli_monotonic_ns();
    }
    clocks->attempts++;
    bool is_paced = clocks->attempts > 1 && !clocks->is_recursive &&
                    !ctx->port->outage.counters.was_too_slow &&
                    ctx->now - clocks->began < LONGEST_OUTAGE &&
                    sim_move_is_possible(ctx->port, true);
    if (is_paced) {
        wg_time pause = sim_jumps_time_of(ctx) - clocks->client_attempt_at;
        wg_time wanted = MAX((pause + STEP / 10) / STEP, 1) * STEP;
        wg_time passed = ctx->now + ctx->spent - clocks->attempt_at;
        struct sim_outage_note note = {.delay = MAX(wanted - passed, WG_MS)};
        note.was_too_slow = cli_monotonic_ns() - clocks->real_began >= REAL_LIMIT;
        check_stack(ctx, &note);
        sim_outage_apply(ctx, &note);
        wg_time skipped = ctx->port->jumps.skipped;
        move_clocks(ctx);
        ctx->port->outage.overtaken += ctx->port->jumps.skipped - skipped;
    }
    clocks->attempt_at = ctx->now + ctx->spent;
    clocks->client_attempt_at = sim_jumps_time_of(ctx);
    return is_paced;
}
