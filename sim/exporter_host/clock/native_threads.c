/* See native_threads.h. The clocks move from one deadline to the next, so no timeout can overtake
 * the thread that it waits for. What they cannot catch up is dropped. */
#include "sim/exporter_host/clock/native_threads.h"

#include "exporters/loader/debugger.h"
#include "sim/exporter_host/clock/own_clock.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/http_door.h"
#include "sim/os/real_time.h"
#include "sim/os/work.h"

#include <sys/param.h>

#define LONGEST_LAG WG_SECOND /* before other calls than timers catch up too */
/* Of one wait, because a thread may never sleep. Waiting for a processor counts only against the
 * second limit, so that a busy machine rarely changes a run. */
#define WORK_LIMIT WG_SECOND
#define REAL_LIMIT (10 * WG_SECOND)
#define FIRST_PAUSE (10 * WG_US)
#define LONGEST_PAUSE (2 * WG_MS)

enum { MOST_JUMPS = 8 };    /* in one call; a thread that ticks quickly would make runs slow */
enum { MOST_FAILURES = 8 }; /* a thread may retry without a pause until virtual time ends a fault */
enum { MOST_OVERRUNS = 2 }; /* then calls stop waiting, until the threads are seen asleep */

struct budget {
    int64_t began, seen_at, used; /* the last two are of the latest observation */
    wg_time spent;
};

static bool is_spent(struct budget *budget, const struct sim_plugin_port *port,
                     struct sim_sleepers seen) {
    int64_t now = cli_monotonic_ns();
    if (budget->began == 0) {
        budget->began = now;
    } else {
        wg_time passed = now - budget->seen_at;
        budget->spent += seen.is_running ? MIN(MAX(seen.used - budget->used, 0), passed) : passed;
    }
    budget->seen_at = now;
    budget->used = seen.used;
    if (now - budget->began > LONGEST_PAUSE && port->options.heartbeats != NULL) {
        __atomic_fetch_add(port->options.heartbeats, 1, __ATOMIC_RELAXED);
    }
    return budget->spent >= WORK_LIMIT || now - budget->began >= REAL_LIMIT;
}

/* --- all processes ---------------------------------------------------------------------------- */

static struct sim_sleepers observe_all(const struct sim_plugin_port *port) {
    struct sim_sleepers all = {.left = WG_CLOCK_NEVER};
    for (struct sim_program_clock *each = port->jumps.clocks; each != NULL; each = each->next) {
        if (each->shared != NULL) {
            sim_program_clock_advance(each, 0); /* a signal may have come just before a wait */
        }
        struct sim_sleepers seen = sim_sleepers_observe(each);
        all.left = MIN(all.left, seen.left);
        all.used += seen.used;
        all.is_running |= seen.is_running;
        all.is_busy |= seen.is_busy || (seen.polls && sim_program_clock_is_native(each) &&
                                        sim_jumps_may_await_server(each, false));
        all.polls |= seen.polls;
    }
    return all;
}

static bool has_native_threads(const struct sim_program_clock *clock) {
    return sim_program_clock_is_native(clock) &&
           (clock->kind == SIM_CLOCK_OF_PROGRAM || clock->shared->threads > 0);
}

__attribute__((noinline))
struct sim_sleepers sim_threads_let_work(struct sim_plugin_port *port) {
    if (has_native_threads(sim_own_clock())) {
        sim_jumps_join(&port->jumps, sim_own_clock());
    }
    int64_t began = cli_monotonic_ns();
    struct sim_sleepers seen = observe_all(port);
    struct budget budget = {0};
    for (wg_time pause = FIRST_PAUSE;
         seen.left != WG_CLOCK_NEVER && !is_spent(&budget, port, seen) &&
         (seen.is_busy || !sim_watchers_stay_idle(&port->watchers, -1, 0, 0));
         seen = observe_all(port)) {
        bool is_idle = sim_watchers_stay_idle(&port->watchers, -1, 0, pause);
        pause = is_idle ? MIN(2 * pause, LONGEST_PAUSE) : FIRST_PAUSE;
        sim_watchers_wait(&port->watchers, NULL, -1, 0, 0);
    }
    sim_work_add(SIM_WORK_WAITING_NS, seen.left != WG_CLOCK_NEVER ? cli_monotonic_ns() - began : 0);
    return seen;
}

bool sim_threads_have_native(const struct sim_plugin_port *port) {
    const struct sim_program_clock *each = port->jumps.clocks;
    while (each != NULL && !has_native_threads(each)) {
        each = each->next;
    }
    return each != NULL;
}

bool sim_threads_may_await_server(const struct sim_plugin_port *port) {
    const struct sim_program_clock *each = port->jumps.clocks;
    while (each != NULL && (each->shared == NULL ||
                            !(each->shared->is_unsafe || sim_jumps_may_await_server(each, true)))) {
        each = each->next;
    }
    return each != NULL;
}

bool sim_threads_have_request(const struct sim_plugin_port *port) {
    bool has_any = false;
    for (uint32_t b = 0; b < port->broker_count; b++) {
        const struct sim_plugin_door *doors = port->brokers[b].doors;
        for (uint32_t i = 0; doors != NULL && i < port->options.exporter_count; i++) {
            has_any |= doors[i].server != NULL && http_door_next(doors[i].server, 0) != NULL;
        }
    }
    return has_any;
}

/* --- one call --------------------------------------------------------------------------------- */

static uint64_t failures_of(const struct sim_plugin_port *port) {
    return port->jumps.faults + port->jumps.file_errors;
}

/* Returns whether there was anything to serve within `pause`. */
static bool serve(struct wg_exporter_ctx *ctx, wg_time pause) {
    struct sim_watchers *watchers = &ctx->port->watchers;
    if (sim_watchers_stay_idle(watchers, -1, 0, pause)) {
        return false;
    }
    /* A call in this process cannot take the operations of another one. */
    sim_watchers_wait(watchers, ctx->process != NULL ? ctx : NULL, -1, 0, 0);
    if (ctx->process != NULL && !ctx->wait.is_cut_off) {
        sim_door_serve(ctx);
    }
    return true;
}

/* Returns whether the clocks may move now. */
static bool await_sleep(struct wg_exporter_ctx *ctx, struct budget *budget,
                        uint64_t most_failures) {
    struct sim_plugin_port *port = ctx->port;
    for (wg_time pause = FIRST_PAUSE; !ctx->wait.is_cut_off && failures_of(port) < most_failures;) {
        struct sim_sleepers seen = observe_all(port);
        if (!seen.is_busy && sim_watchers_stay_idle(&port->watchers, -1, 0, 0)) {
            bool may_be_sending = cli_monotonic_ns() - port->jumps.http_at < SIM_NAGLE_DELAY;
            port->jumps.overruns = 0;
            return seen.left > 0 && !(seen.polls && may_be_sending) &&
                   !sim_threads_have_request(port);
        }
        if (port->jumps.is_racing && pause > FIRST_PAUSE) {
            return false;
        }
        if (port->jumps.overruns >= MOST_OVERRUNS || is_spent(budget, port, seen)) {
            port->jumps.overruns += port->jumps.overruns < MOST_OVERRUNS;
            return false;
        }
        pause = serve(ctx, pause) ? FIRST_PAUSE : MIN(2 * pause, LONGEST_PAUSE);
    }
    return false;
}

static void move_clocks(struct wg_exporter_ctx *ctx, wg_time lag) {
    struct budget budget = {0};
    uint64_t most_failures = failures_of(ctx->port) + MOST_FAILURES;
    if (ctx->process != NULL && !sim_door_serve(ctx)) {
        return;
    }
    for (int i = 0; await_sleep(ctx, &budget, most_failures) && i < MOST_JUMPS && lag > 0; i++) {
        lag -= sim_jumps_follow(ctx, lag);
    }
}

/* The threads of a JVM or Python follow only until an outage has hit one of their requests. */
static bool follows(const struct sim_plugin_port *port, const struct sim_program_clock *clock) {
    if (clock == NULL || clock->shared == NULL || port->options.is_concurrent) {
        return false;
    }
    return sim_program_clock_is_native(clock)
               ? has_native_threads(clock)
               : port->outage.clocks.is_down && port->jumps.faults == 0 && clock->link != NULL;
}

void sim_threads_catch_up(struct wg_exporter_ctx *ctx, struct sim_program_clock *clock) {
    struct sim_jumps *jumps = &ctx->port->jumps;
    uint8_t kind = ctx->call != NULL ? ctx->call->kind : WG_PLUGIN_VALIDATE;
    bool owes = kind == WG_PLUGIN_OPEN || ctx->flush_timer.offered > ctx->acknowledged;
    bool may_wait = kind == WG_PLUGIN_OPEN || kind == WG_PLUGIN_EXPORT || kind == WG_PLUGIN_TIMER;
    if (!owes || !may_wait || !follows(ctx->port, clock)) {
        ctx->idle_at = ctx->now;
        return;
    }
    wg_time lag = ctx->now - MAX(ctx->idle_at, jumps->followed_at);
    sim_jumps_join(jumps, clock);
    if ((kind == WG_PLUGIN_TIMER || lag >= LONGEST_LAG) && !wg_debugger_is_enabled()) {
        jumps->followed_at = ctx->now;
        move_clocks(ctx, lag);
    }
}

__attribute__((noinline))
void sim_threads_before_own_call(struct wg_exporter_ctx *ctx) {
    sim_threads_catch_up(ctx, sim_own_clock());
}
