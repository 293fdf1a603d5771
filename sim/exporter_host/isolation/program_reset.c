/* See program_reset.h. These lines are known only to Waggle's own Java host. */
#include "sim/exporter_host/isolation/program_reset.h"

#include "sim/base/text.h"
#include "sim/exporter_host/clock/move.h"
#include "sim/exporter_host/sink_access/watchers.h"
#include "sim/os/real_time.h"

#include <poll.h>
#include <unistd.h>

#define REQUEST "reset\n"
#define RESPONSE "reset done"
#define LIMIT (2 * WG_SECOND) /* about the cost of a new JVM */
#define LONGEST_SKIP (5 * WG_SECOND)
enum { POLL_MS = 1 };

static bool has_response(struct stdio_lines *lines) {
    text_view line;
    while (stdio_lines_is_cut(lines) && stdio_lines_next(lines, &line.ptr, &line.len)) {
        if (text_is(line, RESPONSE)) {
            return true;
        }
    }
    return false;
}

/* A host that cannot comply exits. */
bool sim_program_reset(struct sim_program_talk *talk) {
    struct sim_program_pipe *pipe = &talk->pipe;
    int64_t deadline = cli_monotonic_ns() + LIMIT;
    bool is_alive = write(pipe->to, REQUEST, strlen(REQUEST)) == (ssize_t)strlen(REQUEST);
    while (is_alive && !has_response(&pipe->lines)) {
        char bytes[16 << 10];
        is_alive = cli_monotonic_ns() < deadline;
        if (is_alive &&
            sim_watchers_wait(talk->port->watchers, NULL, pipe->from, POLLIN, POLL_MS)) {
            ssize_t got = read(pipe->from, bytes, sizeof bytes);
            is_alive = got > 0 && stdio_lines_feed(&pipe->lines, bytes, (size_t)got);
        } else {
            sim_program_clock_unlink(pipe->clock); /* it is cut off from the run's servers */
            sim_move_clocks(nullptr, (struct sim_move){.most = LONGEST_SKIP, .clock = pipe->clock});
        }
    }
    return is_alive;
}
