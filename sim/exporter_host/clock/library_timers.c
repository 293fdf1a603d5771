/* See library_timers.h. */
#include "sim/exporter_host/clock/library_timers.h"

#include "sim/exporter_host/clock/sleepers.h"
#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/http_door.h"
#include "sim/os/real_time.h"
#include "sim/os/work.h"

#include <sys/param.h>

#define WORK_LIMIT WG_SECOND /* real time of one wait; a thread may never sleep */

enum { ROUNDS = 12, DOUBLINGS = 6 }; /* from one second: over seven minutes in all */

/* Also true if a thread is running. */
static bool has_timer(const struct sim_plugin_port *port, bool *ret_is_running) {
    bool has_any = false;
    *ret_is_running = false;
    for (const struct sim_program_clock *each = port->jumps.clocks; each != NULL;
         each = each->next) {
        bool is_running = false;
        has_any |=
            each->shared != NULL && sim_sleepers_observe(each, &is_running) != WG_CLOCK_NEVER;
        *ret_is_running |= is_running;
    }
    return has_any;
}

/* Serves their transfers and file operations until they sleep. Returns whether one has a timer. */
static bool let_threads_work(struct sim_plugin_port *port) {
    int64_t began = cli_monotonic_ns();
    bool is_running, has_any = has_timer(port, &is_running);
    while (has_any && cli_monotonic_ns() - began < WORK_LIMIT &&
           (is_running || !sim_watchers_stay_idle(&port->watchers, -1, 0, 0))) {
        sim_watchers_wait(&port->watchers, NULL, -1, 0, 1);
        has_any = has_timer(port, &is_running);
    }
    sim_work_add(SIM_WORK_WAITING_NS, has_any ? cli_monotonic_ns() - began : 0);
    return has_any;
}

/* Only a call serves it, and a jump would let it time out before that. */
static bool has_waiting_request(const struct sim_plugin_port *port) {
    bool has_any = false;
    for (uint32_t b = 0; b < port->broker_count; b++) {
        const struct sim_plugin_door *doors = port->brokers[b].doors;
        for (uint32_t i = 0; doors != NULL && i < port->options.exporter_count; i++) {
            has_any |= doors[i].server != NULL && http_door_next(doors[i].server, 0) != NULL;
        }
    }
    return has_any;
}

static wg_time longest_jump(const struct sim_plugin_port *port) {
    bool has_server = false;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        has_server |= port->options.exporters[i].sink == SIM_SINK_REAL;
    }
    return has_server ? sim_jumps_allowance(&port->jumps) : WG_TIME_NEVER;
}

static bool run_round(struct sim_plugin_port *port) {
    struct sim_jumps *jumps = &port->jumps;
    if (port->proxies != NULL || jumps->timer_rounds >= ROUNDS || !sim_jumps_can_force(port)) {
        return false;
    }
    bool has_any = let_threads_work(port), has_request = has_waiting_request(port);
    wg_time length = WG_SECOND << MIN(jumps->timer_rounds, DOUBLINGS);
    if (has_any && !has_request) {
        sim_jumps_force(port, MIN(length, longest_jump(port)));
        let_threads_work(port);
    }
    jumps->timer_rounds += has_any || has_request;
    return has_any || has_request;
}

bool sim_library_timers_run(struct sim_plugin_port *port) {
    struct sim_plugin_tape *tape = port->options.tape;
    return (sim_plugin_tape_replays(tape) || run_round(port)) &&
           sim_plugin_tape_exchange_mark(tape, SIM_TAPE_LIBRARY_TIMERS);
}
