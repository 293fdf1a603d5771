/* See native_threads.h. */
#include "sim/exporter_host/clock/native_threads.h"

#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/http_door.h"
#include "sim/os/real_time.h"
#include "sim/os/work.h"

#include <sys/param.h>

/* Of one wait, because a thread may never sleep. Waiting for a processor counts only against the
 * second limit, so that a busy machine rarely changes a run. */
#define WORK_LIMIT WG_SECOND
#define REAL_LIMIT (10 * WG_SECOND)
#define FIRST_PAUSE (10 * WG_US)
#define LONGEST_PAUSE (2 * WG_MS)

void sim_threads_show_life(const struct sim_plugin_port *port) {
    if (port->options.heartbeats != NULL) {
        __atomic_fetch_add(port->options.heartbeats, 1, __ATOMIC_RELAXED);
    }
}

bool sim_threads_spend(struct sim_work_budget *budget, const struct sim_plugin_port *port,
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
    if (now - budget->began > LONGEST_PAUSE) {
        sim_threads_show_life(port);
    }
    return budget->spent >= WORK_LIMIT || now - budget->began >= REAL_LIMIT;
}

static struct sim_sleepers observe_all(const struct sim_plugin_port *port) {
    struct sim_sleepers all = {.left = WG_CLOCK_NEVER};
    for (struct sim_program_clock *each = port->jumps.clocks; each != NULL; each = each->next) {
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

bool sim_threads_are_native(const struct sim_program_clock *clock) {
    return sim_program_clock_is_native(clock) &&
           (clock->kind == SIM_CLOCK_OF_PROGRAM || clock->shared->threads > 0 ||
            clock->shared->timers.due != 0 || clock->shared->is_notifying);
}

__attribute__((noinline))
struct sim_sleepers sim_threads_let_work(struct sim_plugin_port *port) {
    int64_t began = cli_monotonic_ns();
    struct sim_sleepers seen = observe_all(port);
    struct sim_work_budget budget = {0};
    for (wg_time pause = FIRST_PAUSE;
         seen.left != WG_CLOCK_NEVER && !sim_threads_spend(&budget, port, seen) &&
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
    while (each != NULL && !sim_threads_are_native(each)) {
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

bool sim_threads_have_request_of(const struct sim_plugin_port *port, uint32_t broker) {
    const struct sim_plugin_door *doors = port->brokers[broker].doors;
    bool has_any = false;
    for (uint32_t i = 0; doors != NULL && i < port->options.exporter_count; i++) {
        has_any |= doors[i].server != NULL && http_door_next(doors[i].server, 0) != NULL;
    }
    return has_any;
}

bool sim_threads_have_request(const struct sim_plugin_port *port) {
    bool has_any = false;
    for (uint32_t b = 0; b < port->broker_count; b++) {
        has_any |= sim_threads_have_request_of(port, b);
    }
    return has_any;
}
