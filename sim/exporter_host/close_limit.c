/* Limits how long close may wait for a sink (close_limit.h). */
#include "sim/exporter_host/close_limit.h"

#include "exporters/loader/debugger.h"
#include "sim/exporter_host/clock/waiter.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/real_time.h"

#include <sys/param.h>

#define GRACE (2 * WG_SECOND) /* the exporter's own limit may equal ours */
#define VIRTUAL_LIMIT (10 * WG_MINUTE)
/* Lets the heal phase begin before the next retry, however rarely the client retries. */
#define OVERDUE_TAKES (2 * WG_SECOND)
#define HELD_AFTER WG_MINUTE

/* Two minutes of attempts, ten in a second, are fewer than MOST_FAILURES. */
enum { MOST_FAILURES = 1500, DELAYED_RETRIES = 20 };

static bool is_closing(const struct wg_exporter_ctx *ctx) {
    return ctx != NULL && ctx->port->options.checks_close && ctx->call != NULL &&
           ctx->call->kind == WG_PLUGIN_CLOSE && ctx->partition != INT32_MIN;
}

static struct sim_close_watch *watch_of(struct wg_exporter_ctx *ctx, int64_t now) {
    struct sim_close_watch *watch = &ctx->close_watch;
    if (!watch->is_on || watch->call_id != ctx->call->call_id) {
        *watch = (struct sim_close_watch){.is_on = true,
                                          .call_id = ctx->call->call_id,
                                          .began = now,
                                          .skipped = ctx->skipped,
                                          .withheld = ctx->port->jumps.withheld};
    }
    return watch;
}

static wg_time real_limit(const struct wg_exporter_ctx *ctx) {
    return ctx->port->options.exporters[ctx->exporter].stall_limit;
}

static void report(struct wg_exporter_ctx *ctx, struct sim_waiter waiter) {
    struct sim_stack_summary stack = sim_waiter_evidence(ctx->port, waiter);
    watch_of(ctx, 0)->is_overdue = true;
    ctx->spent += OVERDUE_TAKES;
    if (stack.text[0] != '\0') {
        wg_time limit = sim_jumps_long_limit(ctx->port, ctx->exporter);
        sim_plugin_breach(ctx, SIM_BREACH_CLOSE_BLOCKS, 0,
                          "had not returned from close after %g s by its own clock, or %d "
                          "attempts: %s",
                          (double)limit / (double)WG_SECOND, MOST_FAILURES, stack.text);
    } else {
        sim_plugin_breach(ctx, SIM_BREACH_CLOSE_BLOCKS, 0,
                          "had not returned from close after %g s of real time (sink.stallLimit)",
                          (double)real_limit(ctx) / (double)WG_SECOND);
    }
}

static bool is_running(const struct wg_exporter_ctx *ctx) {
    return is_closing(ctx) &&
           (!ctx->close_watch.is_overdue || ctx->close_watch.call_id != ctx->call->call_id);
}

wg_time sim_close_limit_retry_delay(const struct wg_exporter_ctx *ctx, uint32_t earlier) {
    bool is_in_vain = earlier >= DELAYED_RETRIES && ctx->process != NULL && is_running(ctx);
    return is_in_vain ? WG_MS : sim_retry_delay(earlier);
}

void sim_close_limit_note_sleep(struct wg_exporter_ctx *ctx, wg_time span) {
    if (is_running(ctx) && span > 0) {
        watch_of(ctx, sim_real_time_ms())->slept += MIN(span, VIRTUAL_LIMIT);
    }
}

void sim_close_limit_watch(struct wg_exporter_ctx *ctx) {
    if (!is_running(ctx) || ctx->wait.is_cut_off || wg_debugger_is_enabled()) {
        return;
    }
    int64_t now = sim_real_time_ms();
    const struct sim_close_watch *watch = watch_of(ctx, now);
    wg_time withheld = ctx->port->jumps.withheld - watch->withheld;
    wg_time real = (now - watch->began) * WG_MS - withheld - GRACE;
    wg_time skipped = ctx->skipped - watch->skipped;
    wg_time limit = sim_jumps_long_limit(ctx->port, ctx->exporter);
    struct sim_waiter waiter = sim_waiter_of_call(ctx);
    wg_time with_sleeps =
        watch->failures < MOST_FAILURES ? MAX(limit, VIRTUAL_LIMIT) : real_limit(ctx);
    bool is_late_by_own_clock =
        waiter.clock != NULL &&
        (real + skipped > limit || real + skipped + watch->slept > with_sleeps);
    if (is_late_by_own_clock || real > sim_jumps_limit(ctx->port, ctx->exporter)) {
        sim_plugin_tape_put(ctx->port->options.tape, SIM_TAPE_CLOSE_OVERDUE, "", 0);
        report(ctx, is_late_by_own_clock ? waiter : (struct sim_waiter){0});
    }
}

bool sim_close_limit_replay_next(struct wg_exporter_ctx *ctx) {
    if (!is_closing(ctx) ||
        !sim_observe_mark(ctx->port->options.tape, SIM_TAPE_CLOSE_OVERDUE, false)) {
        return false;
    }
    report(ctx, (struct sim_waiter){0});
    return true;
}

/* The call cannot run: another call occupies its process, or it should have continued long ago
 * but its broker is frozen. Only the heal phase may be able to change that. */
static bool is_held(const struct wg_exporter_ctx *ctx, wg_time now) {
    const struct wg_exporter_ctx *first = ctx->port->brokers[ctx->broker].line;
    bool is_queued = ctx->process != NULL && first != NULL && first != ctx;
    return is_queued || now - HELD_AFTER > ctx->wait.until;
}

static bool is_pending(struct wg_exporter_ctx *ctx, wg_time now) {
    if (!is_closing(ctx) || is_held(ctx, now)) {
        return false;
    }
    if (ctx->process != NULL) {
        return is_running(ctx);
    }
    struct sim_close_watch *watch = watch_of(ctx, now);
    if (!watch->is_overdue && now - watch->began > VIRTUAL_LIMIT) {
        watch->is_overdue = true;
        sim_plugin_breach(ctx, SIM_BREACH_CLOSE_BLOCKS, 0,
                          "had not returned from close after %d virtual minutes",
                          (int)(VIRTUAL_LIMIT / WG_MINUTE));
    }
    return !watch->is_overdue;
}

bool sim_close_limit_is_pending(struct sim_plugin_port *port, wg_time now) {
    bool any = false;
    for (uint32_t node = 0; port->options.checks_close && node < port->broker_count; node++) {
        const struct sim_plugin_broker *broker = &port->brokers[node];
        for (uint32_t i = 0; i < broker->instance_capacity; i++) {
            any = is_pending(broker->instances[i], now) || any;
        }
    }
    return any;
}
