/* Decides when a run asks for its clocks to jump (jumps.h).
 *
 * A server's clock does not jump. So a run jumps only once a fault has hit its sink, in `close`,
 * while Waggle grants time to threads, or in a call of native code. It stops when the client seems
 * to poll the server, perhaps until a lease expires. */
#include "sim/exporter_host/clock/jumps.h"

#include "exporters/loader/debugger.h"
#include "sim/exporter_host/clock/file_history.h"
#include "sim/exporter_host/clock/move.h"
#include "sim/exporter_host/clock/native_threads.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/real_time.h"
#include "sim/os/work.h"

#include <sys/param.h>

#define USUAL_LIMIT (30 * WG_SECOND) /* a lower `sink.stallLimit` also holds with jumps */
#define LONG_LIMIT (10 * WG_MINUTE)
/* Servers reject signed requests from a clock that is a quarter of an hour ahead. */
#define MAX_SKIPPED_WITHOUT_FAULT (10 * WG_MINUTE)
#define SHORTEST_PAUSE (100 * WG_US)
#define FIRST_PAUSE WG_MS
#define LONGEST_PAUSE (16 * WG_MS)

enum { POLLS = 8 };

/* Of all runs, because a reused process may still have sockets of earlier ones. */
static bool is_own_port[UINT16_MAX + 1];
static struct {
    uint16_t port;
    const struct sim_keepers_server *server;
} keeper;

void sim_jumps_note_own_port(uint16_t number) { is_own_port[number] = number != 0; }

void sim_jumps_note_keepers_port(uint16_t number, const struct sim_keepers_server *server) {
    keeper.port = number;
    keeper.server = server;
}

wg_time sim_jumps_now(const struct sim_jumps *jumps) { return cli_monotonic_ns() + jumps->skipped; }

wg_time sim_jumps_time_of(const struct wg_exporter_ctx *ctx) {
    return cli_monotonic_ns() + ctx->skipped;
}

void sim_jumps_keep_going(struct sim_jumps *jumps) { jumps->polls_left = POLLS; }

void sim_jumps_expect_wait(struct sim_jumps *jumps) {
    jumps->quiet_since = sim_jumps_now(jumps);
    jumps->polls_left = POLLS;
    jumps->had_response = false;
}

void sim_jumps_note_fault(struct wg_exporter_ctx *ctx) {
    ctx->close_watch.failures++;
    ctx->port->jumps.faults++;
    sim_jumps_expect_wait(&ctx->port->jumps);
}

void sim_jumps_note_response(struct sim_jumps *jumps) {
    jumps->quiet_since = sim_jumps_now(jumps);
    jumps->had_response = true;
    jumps->responses++;
}

void sim_jumps_note_progress(struct sim_jumps *jumps) {
    jumps->idle_polls = 0;
    jumps->progress++;
}

int64_t sim_jumps_unexplained_polling(const struct sim_jumps *jumps) {
    bool is_unexplained = jumps->idle_polls >= POLLS && jumps->faults == 0 && jumps->opens == 1;
    return is_unexplained ? cli_monotonic_ns() - jumps->first_poll : 0;
}

/* All processes of a run agree on the wall clock, which starts at the real time. */
void sim_jumps_join(struct sim_jumps *jumps, struct sim_program_clock *clock) {
    for (const struct sim_program_clock *each = jumps->clocks; each != NULL; each = each->next) {
        if (each == clock) {
            return;
        }
    }
    sim_program_clock_unlink(clock);
    clock->next = jumps->clocks;
    clock->link = &jumps->clocks;
    if (clock->next != NULL) {
        clock->next->link = &clock->next;
    }
    jumps->clocks = clock;
    jumps->is_off = wg_debugger_is_enabled() || sim_program_clocks_are_off();
    clock->follower = (struct sim_follower){.skipped = jumps->followed};
    bool is_own = clock->kind == SIM_CLOCK_OF_WAGGLE; /* a reference run may have borrowed it */
    if (clock->shared != NULL && !(is_own && jumps->has_own_clock)) {
        bool is_program = clock->kind == SIM_CLOCK_OF_PROGRAM;
        jumps->began = jumps->began != 0 ? jumps->began : sim_file_history_latest_past();
        clock->shared->run_began = jumps->began;
        clock->shared->wall_offset = jumps->skipped + (is_program ? 0 : jumps->lead);
        clock->shared->period_count = 0;
    }
    jumps->has_own_clock |= is_own;
}

void sim_jumps_begin_call(struct sim_jumps *jumps, struct sim_program_clock *clock, bool is_close) {
    sim_jumps_join(jumps, clock);
    bool is_native = sim_program_clock_is_native(clock) && !clock->shared->is_python;
    if (jumps->quiet_since == 0 || is_native) {
        jumps->quiet_since = sim_jumps_now(jumps);
    }
    jumps->skips_until = is_native ? jumps->quiet_since + SIM_SKIPPED_IN_CALL : 0;
    jumps->pause = jumps->is_granting ? 2 * SHORTEST_PAUSE : FIRST_PAUSE;
    jumps->is_closing = is_close;
    jumps->has_hang = jumps->is_held_up = false;
    jumps->awaited = 0;
    if (is_close) {
        sim_jumps_expect_wait(jumps);
    }
}

void sim_jumps_done(struct sim_jumps *jumps) {
    while (jumps->clocks != NULL) {
        sim_program_clock_unlink(jumps->clocks);
    }
}

/* --- limits ----------------------------------------------------------------------------------- */

static wg_time stall_limit(const struct sim_plugin_port *port, uint32_t exporter) {
    return port->options.exporters[exporter].stall_limit;
}

bool sim_jumps_are_recent(const struct sim_plugin_port *port, uint32_t exporter) {
    const struct sim_jumps *jumps = &port->jumps;
    return jumps->skipped > 0 &&
           sim_jumps_now(jumps) - jumps->last_jump_at < stall_limit(port, exporter) / 2;
}

wg_time sim_jumps_long_limit(const struct sim_plugin_port *port, uint32_t exporter) {
    wg_time limit = stall_limit(port, exporter);
    return limit < USUAL_LIMIT ? limit : MAX(limit, LONG_LIMIT);
}

wg_time sim_jumps_limit(const struct sim_plugin_port *port, uint32_t exporter) {
    return sim_jumps_are_recent(port, exporter) ? sim_jumps_long_limit(port, exporter)
                                                : stall_limit(port, exporter);
}

/* Later than all other limits, which name the cause better. */
bool sim_jumps_show_hang(struct sim_plugin_port *port, wg_time lasted) {
    struct sim_jumps *jumps = &port->jumps;
    wg_time limit = LONG_LIMIT;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        limit = MAX(limit, stall_limit(port, i));
    }
    if (jumps->has_hang ||
        MIN(lasted, jumps->last_jump_at - jumps->quiet_since) < limit + limit / 2) {
        return false;
    }
    jumps->has_hang = true;
    return true;
}

/* --- one jump --------------------------------------------------------------------------------- */

static bool may_grant(const struct sim_plugin_port *port) {
    return port->jumps.idle_polls < POLLS && sim_jumps_allowance(port, false) > 0;
}

bool sim_jumps_have_reason(const struct sim_plugin_port *port) {
    const struct sim_jumps *jumps = &port->jumps;
    return ((jumps->faults > 0 || jumps->is_closing) && jumps->polls_left > 0) ||
           (jumps->is_granting && jumps->idle_polls < POLLS &&
            (jumps->faults > 0 || jumps->skipped - jumps->followed < MAX_SKIPPED_WITHOUT_FAULT)) ||
           (sim_jumps_now(jumps) < jumps->skips_until && may_grant(port));
}

/* Native code may also wait for a response by trying to read between short sleeps. */
bool sim_jumps_may_await_server(const struct sim_program_clock *clock, bool polls) {
    for (int fd = 0; fd < MIN(clock->shared->socket_count, WG_CLOCK_SOCKETS); fd++) {
        const struct wg_clock_socket *socket = &clock->shared->sockets[fd];
        bool is_keepers = keeper.port != 0 && socket->peer_port == keeper.port;
        if (is_keepers && socket->own_port != 0 && socket->own_port == keeper.server->silent_port) {
            continue;
        }
        int state = is_keepers ? keeper.server->state : SIM_SERVER_UNKNOWN;
        bool may_get_more = state == SIM_SERVER_BUSY ||
                            (state == SIM_SERVER_UNKNOWN && polls && !socket->sends_datagrams);
        if (socket->inode != 0 && (is_keepers || !is_own_port[socket->peer_port]) &&
            (may_get_more || socket->awaits_response || !clock->shared->is_native) &&
            sim_program_clock_socket(clock, fd) != NULL) {
            return true;
        }
    }
    return false;
}

static void note_jump(struct sim_plugin_port *port) {
    struct sim_jumps *jumps = &port->jumps;
    jumps->last_jump_at = sim_jumps_now(jumps);
    jumps->polls_left -= jumps->had_response && jumps->polls_left > 0;
    jumps->first_poll = jumps->idle_polls == 0 ? cli_monotonic_ns() : jumps->first_poll;
    jumps->idle_polls += jumps->had_response;
    jumps->had_response = false;
    sim_threads_show_life(port);
}

static bool wait_or_jump(struct sim_plugin_port *port, struct wg_exporter_ctx *caller, int fd,
                         short events, int limit_ms) {
    struct sim_jumps *jumps = &port->jumps;
    if (!sim_jumps_have_reason(port) || !sim_move_is_enabled(port)) {
        return sim_watchers_wait(&port->watchers, caller, fd, events, limit_ms);
    }
    bool is_idle;
    bool is_ready =
        sim_watchers_wait_briefly(&port->watchers, caller, fd, events, jumps->pause, &is_idle);
    if (is_idle) {
        struct sim_move move = {
            .most = WG_TIME_NEVER, .caller = caller, .fd = fd, .events = events};
        if (sim_move_clocks(port, move) > 0) {
            note_jump(port);
            jumps->pause = SHORTEST_PAUSE;
        } else {
            jumps->pause = MIN(2 * jumps->pause, LONGEST_PAUSE);
        }
    }
    return is_idle ? sim_watchers_wait(&port->watchers, caller, fd, events, 0) : is_ready;
}

wg_time sim_jumps_withheld(struct sim_jumps *jumps) {
    int64_t now = cli_monotonic_ns(), had = jumps->awaited_time.had_ns;
    if (jumps->awaited != 0) {
        jumps->withheld += sim_own_time_update(&jumps->awaited_time, jumps->awaited, now);
        if (jumps->awaited_time.sampled_ns == now) {
            jumps->is_held_up = jumps->awaited_time.had_ns == had;
        }
    }
    return jumps->withheld;
}

static void measure_own_time(struct sim_jumps *jumps, pid_t pid) {
    if (pid == jumps->awaited) {
        sim_jumps_withheld(jumps);
    } else {
        jumps->awaited = pid;
        jumps->awaited_time = sim_own_time_begin(cli_monotonic_ns());
    }
}

__attribute__((noinline))
bool sim_jumps_wait(struct sim_plugin_port *port, struct wg_exporter_ctx *caller, int fd,
                    short events, int limit_ms) {
    if (caller != NULL && caller->pid != 0) {
        measure_own_time(&port->jumps, caller->pid);
    }
    if (!port->jumps.is_granting) {
        return wait_or_jump(port, caller, fd, events, limit_ms);
    }
    int64_t began = cli_monotonic_ns(), skipped = port->jumps.skipped;
    bool is_ready = wait_or_jump(port, caller, fd, events, limit_ms);
    if (port->jumps.skipped == skipped) {
        sim_work_add(SIM_WORK_WAITING_NS, cli_monotonic_ns() - began);
    }
    return is_ready;
}

wg_time sim_jumps_time_asleep(const struct wg_exporter_ctx *ctx, bool *ret_is_running) {
    struct sim_program_clock *clock = ctx->port->jumps.clocks;
    while (clock != NULL && clock->pid != ctx->pid) {
        clock = clock->next;
    }
    *ret_is_running = false;
    if (clock == NULL || clock->shared == NULL || !sim_program_clock_is_attached(clock)) {
        return 0;
    }
    struct sim_sleepers seen = sim_sleepers_observe(clock);
    *ret_is_running = seen.is_running;
    return sim_move_room(clock, seen);
}

/* Only HTTP requests are signed with the time. */
wg_time sim_jumps_allowance(const struct sim_plugin_port *port, bool is_to_follow) {
    const struct sim_jumps *jumps = &port->jumps;
    bool has_http_server = false;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        has_http_server |= port->options.exporters[i].sink == SIM_SINK_REAL && !jumps->is_simulated;
    }
    if (jumps->faults > 0 || !(has_http_server || (port->proxies != NULL && !is_to_follow))) {
        return WG_TIME_NEVER;
    }
    wg_time counted = jumps->skipped - (has_http_server ? 0 : jumps->followed);
    return MAX(MAX_SKIPPED_WITHOUT_FAULT - counted, 0);
}
