/* See move.h. A move is one half of a handshake: it signals the threads whose waits it has changed,
 * and there is no further move until they have taken those signals. */
#include "sim/exporter_host/clock/move.h"

#include "sim/exporter_host/clock/file_history.h"
#include "sim/exporter_host/clock/native_threads.h"
#include "sim/exporter_host/plugin_internal.h"
#include "sim/os/real_time.h"

#include <sys/param.h>

constexpr wg_time LONGEST_JUMP = 5 * WG_SECOND; /* limits are checked between jumps */
/* The threads of a JVM or Python may wake late by this part of the time waited so far. Those of
 * native code are never late. */
constexpr int RUNTIME_LATENESS = 32;
constexpr wg_time MOST_LATENESS = 2 * WG_SECOND;
constexpr wg_time WAKE_UP_LIMIT = WG_SECOND;
constexpr wg_time WAKE_UP_PAUSE = 100 * WG_US;

/* A move is of one clock, or of all in the run. */
static struct sim_program_clock *next_of(const struct sim_move *move,
                                         const struct sim_program_clock *clock) {
    return move->clock == nullptr ? clock->next : nullptr;
}

/* --- how far ---------------------------------------------------------------------------------- */

static bool is_movable(struct sim_program_clock *clock) {
    return clock->shared != nullptr && !clock->shared->is_unsafe &&
           sim_program_clock_is_attached(clock);
}

wg_time sim_move_room(struct sim_program_clock *clock, struct sim_sleepers seen) {
    return seen.left > 0 && is_movable(clock) && !sim_jumps_may_await_server(clock, seen.polls)
               ? seen.left
               : 0;
}

bool sim_move_is_enabled(const struct sim_plugin_port *port) {
    const struct sim_jumps *jumps = &port->jumps;
    bool is_enabled = jumps->clocks != nullptr && !port->options.is_concurrent &&
                      !jumps->has_hang && !jumps->is_off;
    for (auto each = jumps->clocks; is_enabled && each != nullptr; each = each->next) {
        is_enabled = each->shared != nullptr && !each->shared->is_unsafe;
    }
    return is_enabled;
}

bool sim_move_is_possible(const struct sim_plugin_port *port, bool polls) {
    bool is_possible = sim_move_is_enabled(port);
    for (auto each = port->jumps.clocks; is_possible && each != nullptr; each = each->next) {
        is_possible = sim_move_room(each, (struct sim_sleepers){.left = 1, .polls = polls}) > 0;
    }
    return is_possible;
}

/* A traced thread takes its signal only when the watchers are served, which a caller in the middle
 * of an operation cannot allow. It then sees both moves at once. */
static void await_wake_ups(const struct sim_plugin_port *port,
                           const struct sim_program_clock *clock) {
    int64_t deadline = cli_monotonic_ns() + WAKE_UP_LIMIT;
    while (sim_sleepers_are_waking(clock) && cli_monotonic_ns() < deadline &&
           sim_watchers_stay_idle(&port->watchers, -1, 0, WAKE_UP_PAUSE)) {
    }
}

static wg_time room_of(const struct sim_plugin_port *port, const struct sim_move *move,
                       struct sim_program_clock *clock) {
    if (move->purpose == SIM_MOVE_FOLLOW && move->seen == nullptr) {
        return WG_TIME_NEVER; /* it has neither threads nor sockets */
    }
    if (!is_movable(clock)) {
        return 0;
    }
    if (move->purpose != SIM_MOVE_OVERTAKE) {
        return sim_move_room(clock, move->seen != nullptr ? *move->seen
                                                          : sim_sleepers_observe(clock));
    }
    await_wake_ups(port, clock);
    bool polls = move->seen == nullptr || move->seen->polls;
    return sim_move_room(clock, (struct sim_sleepers){.left = WG_TIME_NEVER, .polls = polls});
}

/* For a skip whose threads nobody else has observed. One may have sent something before it fell
 * asleep, and the run's limits on waiting must get their turns. */
static wg_time fit_skip(const struct sim_plugin_port *port, const struct sim_move *move,
                        wg_time length) {
    const struct sim_jumps *jumps = &port->jumps;
    if (!sim_watchers_stay_idle(&port->watchers, move->events != 0 ? move->fd : -1, move->events,
                                0)) {
        return 0;
    }
    bool may_be_late = true;
    for (auto each = jumps->clocks; each != nullptr; each = each->next) {
        may_be_late &= !sim_threads_are_native(each) && !each->is_called;
    }
    wg_time waited = sim_jumps_now(jumps) - jumps->quiet_since;
    length = may_be_late ? MAX(length, MIN(waited / RUNTIME_LATENESS, MOST_LATENESS)) : length;
    for (uint32_t i = 0; i < port->options.exporter_count; i++) {
        length = MIN(length, port->options.exporters[i].stall_limit / 4);
    }
    return MIN(length, LONGEST_JUMP);
}

static wg_time length_of(const struct sim_plugin_port *port, const struct sim_move *move) {
    bool is_of_run = move->clock == nullptr;
    bool is_plain_skip = is_of_run && move->purpose == SIM_MOVE_SKIP && move->seen == nullptr;
    if ((is_of_run && !sim_move_is_enabled(port)) ||
        (is_plain_skip && !sim_proxies_are_idle(port))) {
        return 0;
    }
    wg_time room = WG_TIME_NEVER;
    for (auto each = is_of_run ? port->jumps.clocks : move->clock; each != nullptr && room > 0;
         each = next_of(move, each)) {
        wg_time own = room_of(port, move, each);
        room = MIN(room, own);
    }
    room = is_plain_skip && room > 0 ? fit_skip(port, move, room) : room;
    return MIN(room, move->most);
}

/* --- moving ----------------------------------------------------------------------------------- */

/* Client time is that of the clock which has come furthest. */
static void count(struct sim_plugin_port *port, const struct sim_move *move, wg_time length) {
    struct sim_jumps *jumps = &port->jumps;
    if (move->purpose == SIM_MOVE_FOLLOW) {
        move->clock->follower.skipped += length;
        length = MAX(move->clock->follower.skipped - jumps->followed, 0);
        jumps->followed += length;
    }
    if (length > 0) {
        jumps->skipped += length;
        sim_proxies_skip(port, length);
    }
    if (move->caller != nullptr) {
        move->caller->skipped += length;
        jumps->skipped_in_calls += length;
    }
}

wg_time sim_move_clocks(struct sim_plugin_port *port, struct sim_move move) {
    wg_time length = move.most > 0 ? length_of(port, &move) : 0;
    if (length == 0) {
        return 0;
    }
    for (auto each = move.clock != nullptr ? move.clock : port->jumps.clocks; each != nullptr;
         each = next_of(&move, each)) {
        bool may_trail = port != nullptr && each->follower.date_source != SIM_DATE_OF_BROKER;
        wg_time lead = may_trail ? port->jumps.followed - each->follower.skipped : 0;
        sim_file_history_note_move(each->shared, length, lead);
        each->shared->wall_offset += length;
        each->shared->offset += length;
        sim_program_clock_wake(each, move.purpose == SIM_MOVE_FOLLOW ? SIM_WAKE_DUE : SIM_WAKE_ALL);
    }
    if (port != nullptr) {
        count(port, &move, length);
    }
    return length;
}

void sim_move_date(struct sim_program_clock *clock, int64_t date, bool may_go_back) {
    struct timespec real = sim_file_time_now();
    int64_t step = date - (real.tv_sec * WG_SECOND + real.tv_nsec + clock->shared->wall_offset);
    if (step > 0 && !may_go_back) {
        sim_file_history_note_move(clock->shared, step, 0);
    }
    if (step > 0 || may_go_back) {
        clock->shared->wall_offset += step;
    }
}
