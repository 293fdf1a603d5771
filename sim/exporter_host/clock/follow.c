/* See follow.h. A catch-up alternates between two things until no virtual time is left: it serves
 * the process until all its threads wait, and it moves the clock to their next deadline. */
#include "sim/exporter_host/clock/follow.h"

#include "exporters/loader/debugger.h"
#include "sim/exporter_host/clock/behind.h"
#include "sim/exporter_host/clock/move.h"
#include "sim/exporter_host/clock/native_threads.h"
#include "sim/exporter_host/sink_access/proxy_internal.h"
#include "sim/os/real_time.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>

#define LONGEST_LAG WG_SECOND /* before other calls than timers catch up too */
#define SHORTEST_TIMEOUT (1500 * WG_MS)
#define TOLERATED_LATENESS (2 * WG_SECOND)
/* A run waits that long for an acknowledgement. An exporter whose clock has followed is stuck. */
#define ENOUGH_IN_VAIN (5 * WG_MINUTE)
#define RESERVED_LEAD (8 * WG_MINUTE)
#define LONGEST_HOLD WG_MINUTE /* of a clock whose process may be waiting for a lease */
constexpr wg_time PROMPT_ACKNOWLEDGEMENT = 1500 * WG_MS; /* by the first call that asks for it */
constexpr wg_time DEADLINE_ROUNDING = 2 * WG_MS; /* of timeouts in milliseconds */
#define FIRST_PAUSE (10 * WG_US)
#define LONGEST_PAUSE (2 * WG_MS)

/* Each wake-up costs real time, and a failed attempt as much as several. Beyond the budget of a
 * run, each call still gets a few. */
enum { WAKES_IN_RUN = 30000, WAKES_PER_FAILURE = 4, WAKES_IN_CALL = 8 };
enum { FAILURES_PER_THREAD = 8 }; /* without a pause, and so until virtual time ends the fault */
enum { MOST_OVERRUNS = 2 };       /* then calls stop waiting, until the threads are seen asleep */
enum { MOST_POLLS = 8 };
constexpr uint32_t MOST_OVERRUNS_IN_JVM = 8; /* a thread's first request loads many classes */

struct catch_up {
    struct wg_exporter_ctx *ctx;
    struct sim_program_clock *clock;
    wg_time owed_for; /* since when the process has owed an acknowledgement; negative = nothing */
    struct sim_sleepers seen;
};

bool sim_follow_has_budget(const struct sim_jumps *jumps) {
    return jumps->wakes < WAKES_IN_RUN;
}

static bool is_jvm(const struct sim_program_clock *clock) {
    return !sim_program_clock_is_native(clock);
}

static uint64_t failures_of(const struct sim_plugin_port *port) {
    return port->jumps.faults + port->jumps.file_errors;
}

/* --- waiting until the process waits ---------------------------------------------------------- */

/* In an unknown protocol, only a long silence shows that a response is complete. Waiting for that
 * is needless if no thread waits for a socket, or if the next jump is too short for a timeout. */
static bool may_miss_rest(const struct catch_up *up) {
    struct sim_follower *follower = &up->clock->follower;
    if (follower->latest_response != up->ctx->port->jumps.responses) {
        follower->latest_response = up->ctx->port->jumps.responses;
        follower->skipped_by_then = follower->skipped;
    }
    wg_time since = follower->skipped - follower->skipped_by_then;
    return up->seen.polls && since + MIN(follower->lag, up->seen.left) > SHORTEST_TIMEOUT;
}

static bool awaits_proxy(const struct catch_up *up) {
    const struct sim_plugin_port *port = up->ctx->port;
    for (uint32_t i = 0; port->proxies != NULL && i < port->options.exporter_count; i++) {
        const struct sim_tcp_proxy *tcp = port->proxies[i].tcp;
        enum sim_tcp_traffic traffic =
            tcp != NULL ? sim_tcp_proxy_traffic(tcp, up->ctx->broker) : SIM_TCP_NO_TRAFFIC;
        if (traffic == SIM_TCP_POSSIBLE_TRAFFIC) {
            struct sim_tcp_sightings sightings = sim_tcp_proxy_sightings(tcp);
            if (!(sightings.has_encrypted || sightings.has_unknown) || may_miss_rest(up)) {
                return true;
            }
        } else if (traffic == SIM_TCP_RESPONSE_DUE) {
            return true;
        }
    }
    return false;
}

static enum sim_obstacle observe(struct catch_up *up) {
    struct sim_plugin_port *port = up->ctx->port;
    up->seen = sim_sleepers_observe(up->clock);
    if (up->seen.is_busy || up->seen.has_child ||
        !sim_watchers_stay_idle(&port->watchers, -1, 0, 0)) {
        return up->seen.has_child ? SIM_OBSTACLE_CHILD : SIM_OBSTACLE_WORK;
    }
    if (up->seen.left <= 0) {
        return SIM_OBSTACLE_UNKNOWN_WAIT;
    }
    if (sim_jumps_may_await_server(up->clock, up->seen.polls)) {
        bool will_read = up->seen.polls || up->seen.left < WG_SECOND;
        bool is_due = will_read && sim_program_clock_is_native(up->clock) &&
                      sim_jumps_may_await_server(up->clock, false);
        return is_due ? SIM_OBSTACLE_RESPONSE : SIM_OBSTACLE_OTHER_SERVER;
    }
    if (up->ctx->process != NULL && awaits_proxy(up)) {
        return SIM_OBSTACLE_RESPONSE;
    }
    return sim_threads_have_request_of(port, up->ctx->broker) ? SIM_OBSTACLE_REQUEST
                                                              : SIM_OBSTACLE_NONE;
}

/* Returns whether there was anything to serve within `pause`. */
static bool serve_process(struct wg_exporter_ctx *ctx, wg_time pause) {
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

static bool passes_in_real_time(const struct catch_up *up, enum sim_obstacle obstacle) {
    return obstacle == SIM_OBSTACLE_WORK ||
           (up->owed_for >= 0 &&
            (obstacle == SIM_OBSTACLE_RESPONSE || obstacle == SIM_OBSTACLE_CHILD));
}

static enum sim_obstacle await_sleep(struct catch_up *up, bool has_woken) {
    struct sim_plugin_port *port = up->ctx->port;
    struct sim_follower *follower = &up->clock->follower;
    struct sim_work_budget budget = {0};
    uint32_t most_overruns = is_jvm(up->clock) ? MOST_OVERRUNS_IN_JVM : MOST_OVERRUNS;
    int threads = MAX(up->clock->shared->wait_count - 1, 1);
    uint64_t most_failures = failures_of(port) + FAILURES_PER_THREAD * (uint64_t)threads;
    if (has_woken) {
        serve_process(up->ctx, FIRST_PAUSE);
    }
    for (wg_time pause = FIRST_PAUSE; !up->ctx->wait.is_cut_off;) {
        enum sim_obstacle obstacle = observe(up);
        if (!passes_in_real_time(up, obstacle)) {
            follower->overruns = obstacle == SIM_OBSTACLE_NONE ? 0 : follower->overruns;
            return obstacle;
        }
        if (failures_of(port) >= most_failures || (port->jumps.is_racing && pause > FIRST_PAUSE)) {
            break;
        }
        if (follower->overruns >= most_overruns || sim_threads_spend(&budget, port, up->seen)) {
            follower->overruns += follower->overruns < most_overruns;
            return obstacle;
        }
        pause = serve_process(up->ctx, pause) ? FIRST_PAUSE : MIN(2 * pause, LONGEST_PAUSE);
    }
    return SIM_OBSTACLE_INTENDED;
}

/* --- moving the clock ------------------------------------------------------------------------- */

/* When the last thread began its wait. A JVM's service threads keep waking in real time, and an
 * event loop returns to the same deadline after each call. Neither has worked for the exporter. */
static int64_t waiting_since(const struct sim_program_clock *clock, struct sim_follower *follower) {
    const struct wg_clock_wait *next = sim_program_clock_next_wait(clock);
    int64_t since = follower->real_at, earlier_due = follower->due;
    follower->due = next != nullptr ? next->due : 0;
    if (next != nullptr && llabs(follower->due - earlier_due) <= DEADLINE_ROUNDING &&
        earlier_due > sim_program_clock_now(clock)) {
        return since;
    }
    for (int i = 0; i < MIN(clock->shared->wait_count, WG_CLOCK_THREADS); i++) {
        const struct wg_clock_wait *wait = &clock->shared->waits[i];
        bool counts = wait->due != 0 && !(is_jvm(clock) && wait->due == WG_CLOCK_NEVER);
        since = counts ? MAX(since, wait->since) : since;
    }
    return since;
}

/* A JVM's periodic threads keep waking, so the start of one timed wait decides: the oldest, or
 * after an attempt the longest that is new, which is its back-off. */
static int64_t jvm_waiting_since(const struct sim_program_clock *clock, bool has_attempt) {
    int64_t real_at = clock->follower.real_at, oldest = INT64_MAX, back_off = INT64_MAX, due = 0;
    for (int i = 0; i < MIN(clock->shared->wait_count, WG_CLOCK_THREADS); i++) {
        const struct wg_clock_wait *wait = &clock->shared->waits[i];
        if (wait->due == 0 || wait->due == WG_CLOCK_NEVER) {
            continue;
        }
        oldest = MIN(oldest, MAX(wait->since, real_at));
        if (wait->since > real_at && wait->due > due) {
            back_off = wait->since;
            due = wait->due;
        }
    }
    return has_attempt ? back_off : oldest;
}

/* The real time during which all threads have waited is on their clock already. */
static void credit_real_time(const struct sim_plugin_port *port, struct sim_program_clock *clock) {
    struct sim_follower *follower = &clock->follower;
    uint64_t outcomes = failures_of(port) + port->jumps.progress;
    int64_t since = waiting_since(clock, follower);
    if (is_jvm(clock)) {
        since = MIN(jvm_waiting_since(clock, outcomes != follower->outcomes), since);
    }
    follower->outcomes = outcomes;
    wg_time gained = since == follower->real_at ? follower->lead : 0;
    follower->real_at = cli_monotonic_ns();
    gained += MAX(follower->real_at - since, 0);
    follower->lead = MAX(gained - follower->lag, 0);
    follower->lag = MAX(follower->lag - gained, 0);
}

/* Where the clock's lead is limited, time in which nothing is owed must not use it all. */
static wg_time allowance_of(const struct sim_plugin_port *port, bool is_owed) {
    return MAX(sim_jumps_allowance(port, true) - (is_owed ? 0 : RESERVED_LEAD), 0);
}

static bool may_wake(const struct catch_up *up, uint32_t wakes) {
    if (up->owed_for < 0) {
        return wakes == 0;
    }
    return wakes < WAKES_IN_CALL || (up->clock->follower.in_vain < ENOUGH_IN_VAIN &&
                                     sim_follow_has_budget(&up->ctx->port->jumps));
}

/* An exporter's own code in a JVM has exact time, so this clock may not matter to it. */
static bool depends_on_clock(const struct catch_up *up) {
    return !is_jvm(up->clock) || up->ctx->port->suspicion.has_background_work;
}

static bool is_prompt(const struct catch_up *up) {
    return up->owed_for <= PROMPT_ACKNOWLEDGEMENT &&
           failures_of(up->ctx->port) == up->clock->follower.failures;
}

/* Java and Python have many periodic threads. While no acknowledgement is waiting for them, the
 * clock passes all their deadlines in one step, so that each wakes once and late. In a JVM, the
 * first acknowledgement shows whether they matter at all, and after a failure its retries. */
static bool may_wake_late(const struct catch_up *up) {
    if (!is_jvm(up->clock)) {
        return up->owed_for < 0 && up->clock->shared->is_python;
    }
    const struct sim_follower *follower = &up->clock->follower;
    constexpr uint32_t TELLING_SETBACKS = 3; /* the first may have preceded an acknowledgement */
    bool may_have_worker = up->ctx->port->jumps.progress == 0 ||
                           (follower->setbacks > 0 && follower->setbacks < TELLING_SETBACKS);
    return depends_on_clock(up) ? is_prompt(up)
                                : !may_have_worker || follower->in_vain >= ENOUGH_IN_VAIN;
}

/* It then gets the time back, because it may only be waiting for a deadline of its own. */
static bool is_held_for_lease(const struct catch_up *up) {
    const struct sim_follower *follower = &up->clock->follower;
    return follower->polls >= MOST_POLLS && up->ctx->now - follower->polled_at < LONGEST_HOLD;
}

static enum sim_obstacle follow_deadlines(struct catch_up *up) {
    struct sim_plugin_port *port = up->ctx->port;
    struct sim_follower *follower = &up->clock->follower;
    for (uint32_t wakes = 0;; wakes++) {
        uint64_t failures = failures_of(port);
        enum sim_obstacle obstacle = await_sleep(up, wakes > 0);
        port->jumps.wakes += (failures_of(port) - failures) * WAKES_PER_FAILURE;
        if (obstacle != SIM_OBSTACLE_NONE) {
            return obstacle;
        }
        sim_retry_note_pause(up->ctx);
        if (is_jvm(up->clock) || sim_threads_are_native(up->clock)) {
            credit_real_time(port, up->clock);
        }
        bool is_late = may_wake_late(up);
        wg_time length = is_late ? follower->lag : MIN(follower->lag, up->seen.left);
        bool wakes_thread = length >= up->seen.left;
        if (is_held_for_lease(up)) {
            return SIM_OBSTACLE_LEASE;
        }
        if (length > allowance_of(port, up->owed_for >= 0)) {
            return SIM_OBSTACLE_SIGNATURES;
        }
        if (wakes_thread && !is_late && !may_wake(up, wakes)) {
            return SIM_OBSTACLE_TICKS;
        }
        wg_time lateness = MAX(MIN(length - up->seen.left, up->owed_for), 0);
        if (lateness > 0 && lateness + follower->overslept > TOLERATED_LATENESS) {
            sim_behind_suspect(up->ctx, SIM_OBSTACLE_TICKS, nullptr, up->seen);
        }
        follower->overslept += up->owed_for > PROMPT_ACKNOWLEDGEMENT ? lateness : 0;
        struct sim_sleepers passed = up->seen;
        passed.left = MAX(passed.left, length);
        struct sim_move move = {
            .purpose = SIM_MOVE_FOLLOW, .most = length, .clock = up->clock, .seen = &passed};
        length = sim_move_clocks(port, move);
        follower->lag -= length;
        follower->in_vain += length;
        port->jumps.last_jump_at = sim_jumps_now(&port->jumps);
        bool is_awaited = !is_late || (up->owed_for >= 0 && depends_on_clock(up));
        if (!wakes_thread || !is_awaited || length == 0) {
            return SIM_OBSTACLE_NONE;
        }
        port->jumps.wakes += up->owed_for >= 0;
        sim_threads_show_life(port);
    }
}

/* --- one call --------------------------------------------------------------------------------- */

static wg_time debt_of(const struct wg_exporter_ctx *instance, wg_time now) {
    const struct sim_flush_timer *timer = &instance->flush_timer;
    return timer->offered > timer->acknowledged ? MAX(now - timer->waiting_since, 0) : -1;
}

/* Shared objects in this process have one clock for all brokers. */
static wg_time debt_of_process(const struct wg_exporter_ctx *ctx) {
    const struct sim_plugin_port *port = ctx->port;
    wg_time longest = ctx->call->kind == WG_PLUGIN_OPEN ? 0 : debt_of(ctx, ctx->now);
    for (uint32_t b = 0; b < port->broker_count; b++) {
        for (uint32_t i = 0; i < port->brokers[b].instance_capacity; i++) {
            const struct wg_exporter_ctx *each = port->brokers[b].instances[i];
            if (each != NULL && each->pid == ctx->pid && !each->was_closed) {
                longest = MAX(longest, debt_of(each, ctx->now));
            }
        }
    }
    return longest;
}

/* A client that keeps getting responses without new records, and acknowledges nothing, may be
 * waiting for a lease. That expires by the server's clock, so its own must not run away. Only
 * another instance or a lost connection can hold one. */
static bool has_polled(const struct catch_up *up) {
    const struct sim_plugin_port *port = up->ctx->port;
    const struct sim_follower *follower = &up->clock->follower;
    const struct sim_plugin_exporter *options = &port->options.exporters[up->ctx->exporter];
    return (options->has_proxy || options->sink == SIM_SINK_REAL) &&
           (port->jumps.faults > 0 || port->jumps.opens > 1) &&
           port->jumps.responses != follower->responses;
}

static void note_events(const struct catch_up *up) {
    const struct sim_plugin_port *port = up->ctx->port;
    struct sim_follower *follower = &up->clock->follower;
    bool is_export = up->ctx->call->kind == WG_PLUGIN_EXPORT;
    uint64_t events = port->jumps.progress + failures_of(port);
    if (follower->excuse != SIM_OBSTACLE_NONE && port->jumps.progress != follower->progress) {
        /* It was not stuck after all. */
        if (depends_on_clock(up)) {
            sim_behind_report(up->ctx, follower->excuse, sim_program_clock_next_wait(up->clock),
                              up->seen);
        }
        follower->excuse = SIM_OBSTACLE_NONE;
    }
    if (events != follower->events || up->owed_for < 0) {
        follower->in_vain = follower->polls = 0;
    } else if (port->jumps.offers != follower->offers) {
        follower->polls = 0;
    } else if (!is_export && follower->polls < MOST_POLLS && has_polled(up)) {
        follower->polls++;
        follower->polled_at = up->ctx->now;
    }
    if (port->jumps.progress != follower->progress) {
        follower->failures = failures_of(port);
        follower->overslept = follower->setbacks = 0;
    }
    follower->setbacks += failures_of(port) != follower->events - follower->progress;
    follower->events = events;
    follower->progress = port->jumps.progress;
    follower->offers = port->jumps.offers;
    follower->responses = is_export ? follower->responses : port->jumps.responses;
}

/* A request that is waiting before a call was not sent by that call. */
static void note_background_work(const struct wg_exporter_ctx *ctx) {
    struct sim_plugin_port *port = ctx->port;
    port->suspicion.has_background_work =
        port->suspicion.has_background_work || ctx->flush_timer.has_used_sink ||
        (port->proxies != nullptr && port->proxies[ctx->exporter].pacing.sends_between_calls) ||
        sim_threads_have_request_of(port, ctx->broker);
}

/* No deadline is overdue, but the exporter may be a child of this process, or read its clock. */
static void note_unseen_waits(const struct catch_up *up, enum sim_obstacle obstacle) {
    if (obstacle == SIM_OBSTACLE_CHILD && up->clock->kind == SIM_CLOCK_OF_PROGRAM) {
        note_background_work(up->ctx);
        sim_behind_suspect(up->ctx, obstacle, nullptr, up->seen);
    }
    if (obstacle == SIM_OBSTACLE_CHILD || obstacle >= SIM_OBSTACLE_OTHER_SERVER) {
        sim_behind_excuse_stall(up->ctx, obstacle, nullptr, up->seen);
    }
}

/* Time that was not followed is kept for as long as a record has been waiting. It matters if a
 * thread should have woken in it, unless the exporter is stuck anyway. */
static void keep_lag(const struct catch_up *up, enum sim_obstacle obstacle) {
    struct sim_follower *follower = &up->clock->follower;
    bool is_kept = obstacle != SIM_OBSTACLE_INTENDED;
    follower->lag = is_kept ? MIN(follower->lag, MAX(up->owed_for, 0)) : 0;
    const struct wg_clock_wait *next = sim_program_clock_next_wait(up->clock);
    wg_time left = obstacle == SIM_OBSTACLE_UNKNOWN_WAIT ? 0
                   : next != NULL ? next->due - sim_program_clock_now(up->clock)
                                  : follower->lag;
    if (follower->lag - MAX(left, 0) <= TOLERATED_LATENESS) {
        if (follower->lag > TOLERATED_LATENESS && obstacle >= SIM_OBSTACLE_CHILD &&
            follower->in_vain < ENOUGH_IN_VAIN) {
            note_unseen_waits(up, obstacle);
        }
        return;
    }
    if (obstacle == SIM_OBSTACLE_LEASE) {
        follower->excuse = obstacle;
    } else if (follower->in_vain < ENOUGH_IN_VAIN && !depends_on_clock(up)) {
        sim_behind_suspect(up->ctx, obstacle, next, up->seen);
        sim_behind_excuse_stall(up->ctx, obstacle, next, up->seen);
    } else if (follower->in_vain < ENOUGH_IN_VAIN) {
        sim_behind_report(up->ctx, obstacle, next, up->seen);
    } else {
        follower->lag = 0;
        follower->excuse = obstacle;
    }
}

/* Behind a proxy, operations between calls may be only those of a connection pool. Until the first
 * acknowledgement, nothing is known. */
static bool has_worker(const struct sim_plugin_port *port) {
    return port->suspicion.has_idle_acknowledgement || port->jumps.progress == 0 ||
           (port->suspicion.has_background_work && port->proxies == nullptr);
}

static void catch_up(struct wg_exporter_ctx *ctx, struct sim_program_clock *clock) {
    struct catch_up up = {ctx, clock, debt_of_process(ctx), {0}};
    if (is_jvm(clock) && up.owed_for <= (has_worker(ctx->port) ? -1 : PROMPT_ACKNOWLEDGEMENT)) {
        clock->follower.lag = MIN(clock->follower.lag, MAX(up.owed_for, 0));
        ctx->has_followed = false;
        return; /* observing its many threads would take longer than most calls */
    }
    ctx->is_catching_up = true;
    ctx->has_followed = !clock->follower.was_hindered;
    if (ctx->process == NULL || sim_door_serve(ctx)) {
        note_events(&up);
        enum sim_obstacle obstacle =
            clock->shared->is_unsafe ? SIM_OBSTACLE_TOO_MANY : follow_deadlines(&up);
        if (!ctx->wait.is_cut_off) { /* or its process has gone, with its clock */
            sim_program_clock_wake(clock, SIM_WAKE_ALL);
            if (is_jvm(clock)) {
                note_background_work(ctx);
            }
            keep_lag(&up, obstacle);
            bool is_restless = obstacle == SIM_OBSTACLE_INTENDED && !ctx->port->jumps.is_racing;
            sim_pace_note_catch_up(ctx, is_restless);
            clock->follower.is_passive = clock->shared->is_python && !up.seen.polls &&
                                         up.seen.left == WG_CLOCK_NEVER;
            clock->follower.was_hindered = obstacle > SIM_OBSTACLE_TICKS;
            clock->follower.offset = clock->shared->offset;
        }
    }
    ctx->is_catching_up = false;
}

static bool has_one_thread(pid_t pid) {
    constexpr nlink_t LINKS_OF_EMPTY_FOLDER = 2;
    char path[64];
    struct stat status;
    snprintf(path, sizeof path, "/proc/%ld/task", (long)pid);
    return stat(path, &status) == 0 && status.st_nlink == LINKS_OF_EMPTY_FOLDER + 1;
}

/* There is then nothing to wait for. */
static bool acts_only_in_calls(const struct sim_program_clock *clock) {
    if (clock->kind == SIM_CLOCK_OF_PROGRAM) {
        return clock->follower.is_passive && clock->shared->timers.due == 0 &&
               has_one_thread(clock->pid);
    }
    return !sim_threads_are_native(clock) && clock->shared->socket_count == 0;
}

bool sim_follow_needs_calls(const struct sim_jumps *jumps) {
    const struct sim_program_clock *each = jumps->clocks;
    while (each != nullptr && (!sim_threads_are_native(each) || acts_only_in_calls(each))) {
        each = each->next;
    }
    return each != nullptr;
}

/* Other jumps have moved the clock too, such as those over the sleeps of a call. A broker that
 * takes over must also reach the time that the others have seen. */
static void add_lag(const struct wg_exporter_ctx *ctx, struct sim_program_clock *clock) {
    struct sim_follower *follower = &clock->follower;
    int64_t offset = clock->shared->offset;
    if (follower->has_begun) {
        wg_time passed = MAX(ctx->now - follower->at, 0);
        follower->lag = MAX(follower->lag + passed - (offset - follower->offset), 0);
        follower->unchecked += passed;
    }
    if (!follower->has_begun || ctx->call->kind == WG_PLUGIN_OPEN) {
        follower->lag = MAX(follower->lag, ctx->port->jumps.followed - follower->skipped);
        follower->unchecked = MAX(follower->unchecked, follower->lag > 0 ? LONGEST_LAG : 0);
        follower->real_at = cli_monotonic_ns();
    }
    follower->has_begun = true;
    follower->at = ctx->now;
    follower->offset = offset;
}

/* Nothing shows what the process waits for. One that takes its time from the calls, and has no
 * background work, does not need its clock. */
static void leave_behind(struct wg_exporter_ctx *ctx, const struct sim_program_clock *clock,
                         enum sim_obstacle obstacle) {
    const struct sim_plugin_port *port = ctx->port;
    if (debt_of(ctx, ctx->now) <= TOLERATED_LATENESS || wg_debugger_is_enabled()) {
        return;
    }
    note_background_work(ctx);
    if (ctx->call->kind == WG_PLUGIN_TIMER || port->suspicion.has_background_work) {
        sim_behind_suspect(ctx, obstacle, nullptr, (struct sim_sleepers){});
    }
    if (port->suspicion.has_background_work || port->has_real_clocks ||
        (ctx->flush_timer.is_idle_call && !clock->is_java) ||
        (clock->kind != SIM_CLOCK_OF_PROGRAM && sim_threads_are_native(clock))) {
        sim_behind_excuse_stall(ctx, obstacle, nullptr, (struct sim_sleepers){});
    }
}

[[gnu::noinline]]
void sim_follow_before_call(struct wg_exporter_ctx *ctx, struct sim_program_clock *clock) {
    struct sim_plugin_port *port = ctx->port;
    if (clock == NULL || ctx->call == NULL || port->options.is_concurrent) {
        return;
    }
    if (clock->shared == NULL) {
        leave_behind(ctx, clock,
                     sim_program_clocks_are_off() ? SIM_OBSTACLE_OFF : SIM_OBSTACLE_NO_HOOK);
        return;
    }
    struct sim_follower *follower = &clock->follower;
    sim_jumps_join(&port->jumps, clock);
    add_lag(ctx, clock);
    uint8_t kind = ctx->call->kind;
    if (port->jumps.is_off || !sim_program_clock_is_attached(clock)) {
        leave_behind(ctx, clock, port->jumps.is_off ? SIM_OBSTACLE_OFF : SIM_OBSTACLE_NO_HOOK);
        return;
    }
    if (is_jvm(clock) && kind == WG_PLUGIN_OPEN && clock->service_count == 0) {
        sim_sleepers_find_services(clock);
    }
    if (acts_only_in_calls(clock)) {
        ctx->has_followed |= follower->is_passive;
        wg_time allowance = allowance_of(port, debt_of(ctx, ctx->now) >= 0);
        sim_move_clocks(port, (struct sim_move){.purpose = SIM_MOVE_FOLLOW,
                                                .most = MIN(follower->lag, allowance),
                                                .clock = clock});
        follower->lag = 0;
        follower->offset = clock->shared->offset;
        return;
    }
    bool may_wait = kind == WG_PLUGIN_OPEN || kind == WG_PLUGIN_EXPORT || kind == WG_PLUGIN_TIMER;
    bool is_urgent = kind == WG_PLUGIN_TIMER && debt_of(ctx, ctx->now) >= 0;
    if (may_wait && (is_urgent || follower->unchecked >= LONGEST_LAG)) {
        follower->unchecked = 0;
        catch_up(ctx, clock);
    }
}
