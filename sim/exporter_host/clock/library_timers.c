/* See library_timers.h. */
#include "sim/exporter_host/clock/library_timers.h"

#include "sim/exporter_host/clock/behind.h"
#include "sim/exporter_host/clock/follow.h"
#include "sim/exporter_host/clock/move.h"
#include "sim/exporter_host/clock/native_threads.h"
#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/os/real_time.h"
#include "sim/os/work.h"

#include <sys/param.h>

#define SHORTEST_SLICE (20 * WG_MS)
#define LONGEST_SLICE (500 * WG_MS)
/* Servers reject signed requests from a clock that is a quarter of an hour ahead. */
#define MOST_HURRIED (5 * WG_MINUTE)

enum { ROUNDS = 12, DOUBLINGS = 6 }; /* from one second: over seven minutes in all */
constexpr uint32_t VIRTUAL_ROUNDS = 42; /* as long as those, with the virtual time between them */
/* A thread with such a distant deadline may flush rarely, so it gets that many times the rounds. */
constexpr wg_time DISTANT = 2 * WG_MINUTE;
constexpr uint32_t DISTANT_FACTOR = 8;

static wg_time real_limit(const struct sim_plugin_port *port) {
    wg_time limit = 0;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        limit = MAX(limit, port->options.exporters[i].reconnect_limit);
    }
    return limit;
}

/* Slices grow, so that a thread that needs little time does not get much. */
static bool wait_in_real_time(struct sim_plugin_port *port) {
    struct sim_jumps *jumps = &port->jumps;
    if (jumps->granted >= real_limit(port)) {
        return false;
    }
    int64_t began = cli_monotonic_ns();
    wg_time slice = MIN(jumps->granted / 2 + SHORTEST_SLICE, LONGEST_SLICE);
    struct sim_sleepers seen = sim_threads_let_work(port);
    bool may_wake = seen.left != WG_CLOCK_NEVER || sim_threads_have_request(port) ||
                    (seen.polls && sim_threads_may_await_server(port));
    while (may_wake && cli_monotonic_ns() - began < slice && !sim_threads_have_request(port)) {
        sim_watchers_wait(&port->watchers, NULL, -1, 0, SHORTEST_SLICE / WG_MS);
    }
    wg_time waited = cli_monotonic_ns() - began;
    sim_work_add(SIM_WORK_WAITING_NS, may_wake ? waited : 0);
    /* Its last thread may have finished only now, which a further call has to show. */
    bool is_first = jumps->granted == 0;
    jumps->granted += MAX(waited, SHORTEST_SLICE);
    return may_wake || (is_first && sim_threads_have_native(port));
}

/* Native threads wake at each of their deadlines, until a request needs a call. Once the run cannot
 * afford that any more, they wake late. */
static void skip_ahead(struct sim_plugin_port *port, wg_time length, struct sim_sleepers seen) {
    while (seen.left > 0 && seen.left != WG_CLOCK_NEVER && !sim_threads_have_request(port)) {
        struct sim_move move = {.most = length, .seen = &seen};
        move.purpose = sim_follow_has_budget(&port->jumps) ? SIM_MOVE_SKIP : SIM_MOVE_OVERTAKE;
        wg_time step = sim_move_clocks(port, move);
        if (step == 0) {
            return;
        }
        port->jumps.wakes++;
        length -= step;
        sim_threads_show_life(port);
        seen = sim_threads_let_work(port);
    }
}

static bool run_round(struct sim_plugin_port *port, bool may_wait) {
    struct sim_jumps *jumps = &port->jumps;
    if (port->proxies != NULL || jumps->clocks == NULL || jumps->timer_rounds >= ROUNDS) {
        return false;
    }
    if (!sim_move_is_possible(port, false)) {
        return may_wait && wait_in_real_time(port);
    }
    struct sim_sleepers seen = sim_threads_let_work(port);
    if (sim_threads_have_native(port) &&
        (seen.left <= 0 || seen.left == WG_CLOCK_NEVER ||
         !sim_move_is_possible(port, seen.polls))) {
        return may_wait && wait_in_real_time(port);
    }
    bool has_any = seen.left != WG_CLOCK_NEVER, has_request = sim_threads_have_request(port);
    wg_time length = WG_SECOND << MIN(jumps->timer_rounds, DOUBLINGS);
    length = MIN(length, sim_jumps_allowance(port, false));
    if (sim_threads_have_native(port)) {
        skip_ahead(port, length, seen);
    } else if (has_any && !has_request) {
        sim_move_clocks(port, (struct sim_move){.purpose = SIM_MOVE_OVERTAKE, .most = length});
        sim_threads_let_work(port);
    }
    jumps->timer_rounds += has_any || has_request;
    return has_any || has_request;
}

/* A refusal is recorded too. If no call comes between two waits, a replay would otherwise give the
 * first one the rounds of the second. */
static bool observe_round(struct sim_plugin_port *port, sim_measure *refusal) {
    struct sim_plugin_tape *tape = port->options.tape;
    return !sim_is_present(sim_observe(tape, SIM_TAPE_NO_LIBRARY_TIMERS, refusal, port)) &&
           sim_observe_mark(tape, SIM_TAPE_LIBRARY_TIMERS, true);
}

static text_view try_round(void *self) {
    struct sim_plugin_port *port = self;
    bool has_run = run_round(port, true);
    port->jumps.has_late_request |=
        has_run && !sim_threads_have_native(port) && sim_threads_have_request(port);
    return has_run ? SIM_ABSENT : text_of("");
}

static text_view count_virtual_rounds(void *self) {
    const struct sim_plugin_port *port = self;
    return port->jumps.virtual_rounds <= VIRTUAL_ROUNDS * DISTANT_FACTOR ? SIM_ABSENT : text_of("");
}

bool sim_library_timers_run(struct sim_plugin_port *port) { return observe_round(port, try_round); }

/* The time to the next deadline, if virtual time alone will bring it; otherwise 0. */
static wg_time time_to_follow(struct sim_plugin_port *port) {
    const struct sim_jumps *jumps = &port->jumps;
    bool follows = port->proxies == nullptr && jumps->behind[0] == '\0' &&
                   sim_threads_have_native(port) && sim_follow_has_budget(jumps);
    for (auto each = jumps->clocks; follows && each != nullptr; each = each->next) {
        follows = sim_program_clock_is_native(each) && !each->follower.was_hindered &&
                  each->follower.excuse == SIM_OBSTACLE_NONE;
    }
    if (!follows || !sim_move_is_possible(port, false)) {
        return 0;
    }
    wg_time left = sim_threads_let_work(port).left;
    return left != WG_CLOCK_NEVER ? MAX(left, 0) : 0;
}

bool sim_library_timers_await(struct sim_plugin_port *port) {
    struct sim_plugin_tape *tape = port->options.tape;
    struct sim_jumps *jumps = &port->jumps;
    wg_time left = sim_plugin_tape_replays(tape) ? 0 : time_to_follow(port);
    if (left == 0) {
        return sim_proxies_grant_time(port);
    }
    bool may_be_back_off = jumps->faults + jumps->file_errors > 0;
    bool may_be_flush = left > DISTANT && left <= SIM_LONGEST_FLUSH && !may_be_back_off;
    jumps->virtual_rounds += may_be_flush ? 1 : DISTANT_FACTOR;
    return observe_round(port, count_virtual_rounds);
}

bool sim_library_timers_hurry(struct sim_plugin_port *port) {
    bool has_server = false, continues = !sim_plugin_tape_replays(port->options.tape);
    wg_time skipped = port->jumps.skipped;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        has_server |= port->options.exporters[i].sink == SIM_SINK_REAL;
    }
    while (continues && !sim_threads_have_request(port)) {
        continues = (!has_server || port->jumps.skipped < MOST_HURRIED) && run_round(port, false);
    }
    bool has_sent = continues && port->jumps.skipped > skipped;
    port->jumps.timer_rounds = 0;
    return has_sent;
}
