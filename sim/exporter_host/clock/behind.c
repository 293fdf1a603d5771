/* See behind.h. */
#include "sim/exporter_host/clock/behind.h"

#include "sim/exporter_host/isolation/plugin_tape.h"
#include "sim/exporter_host/plugin_internal.h"

#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>

static const struct {
    const char *cause, *remedy;
} obstacles[SIM_OBSTACLES] = {
    [SIM_OBSTACLE_LEASE] = {"it polls its server as if it waited for a lease",
                            "acknowledge sooner, or send no heartbeats in tests"},
    [SIM_OBSTACLE_TICKS] = {"its threads wake too often",
                            "wait once for the whole delay, or use a longer tick in tests"},
    [SIM_OBSTACLE_WORK] = {"a thread does not stop working", "let it block while it has no work"},
    [SIM_OBSTACLE_CHILD] = {"it has a child process", "test it without that process"},
    [SIM_OBSTACLE_RESPONSE] = {"a server takes too long to respond",
                               "check the server for locks and slow requests"},
    [SIM_OBSTACLE_REQUEST] = {"another exporter in its process has sent a request",
                              "test one exporter at a time"},
    [SIM_OBSTACLE_OTHER_SERVER] = {"it has a connection that does not lead to Waggle",
                                   "connect only to the sink's address from `${sink...}`"},
    [SIM_OBSTACLE_UNKNOWN_WAIT] = {"Waggle cannot tell when that wait ends",
                                   "wait with `poll`, a condition variable or a sleep instead"},
    [SIM_OBSTACLE_SIGNATURES] = {"it may be only 10 minutes ahead of a real HTTP server",
                                 "shorten the scenario, or use a simulated service"},
    [SIM_OBSTACLE_TOO_MANY] = {"it has over 1,024 descriptors or 256 timers", "use fewer"}};

static void name_system_call(long number, char name[static WG_CLOCK_CALL_BYTES]) {
    static const struct {
        long number;
        const char *name;
    } calls[] = {{SYS_futex, "futex"},       {SYS_nanosleep, "nanosleep"},
                 {SYS_clock_nanosleep, "clock_nanosleep"}, {SYS_ppoll, "ppoll"},
                 {SYS_pselect6, "pselect6"}, {SYS_epoll_pwait, "epoll_pwait"},
                 {SYS_flock, "flock"},       {SYS_fcntl, "fcntl"},
                 {SYS_connect, "connect"},   {SYS_read, "read"},
                 {SYS_recvfrom, "recvfrom"}, {SYS_semtimedop, "semtimedop"},
                 {SYS_io_uring_enter, "io_uring_enter"}};
    snprintf(name, WG_CLOCK_CALL_BYTES, "system call %ld", number);
    for (size_t i = 0; i < sizeof calls / sizeof calls[0]; i++) {
        if (calls[i].number == number) {
            snprintf(name, WG_CLOCK_CALL_BYTES, "%s", calls[i].name);
        }
    }
}

/* The exporter's process can write anything into its list, and a recording may be damaged. */
static void tell(struct wg_exporter_ctx *ctx, const char *text, size_t len) {
    struct sim_plugin_port *port = ctx->port;
    char *reason = port->jumps.behind;
    if (reason[0] != '\0') {
        return;
    }
    for (size_t i = 0; i < len && i < sizeof port->jumps.behind - 1; i++) {
        reason[i] = (char)(text[i] >= ' ' && text[i] <= '~' ? text[i] : '?');
    }
    if (port->options.proxy_hooks != NULL) {
        port->options.proxy_hooks->not_checked(port->options.ctx, SIM_UNCHECKED_CLOCK_BEHIND,
                                               ctx->exporter, reason);
    }
}

void sim_behind_report(struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                       const struct wg_clock_wait *overdue, struct sim_sleepers seen) {
    char call[WG_CLOCK_CALL_BYTES] = "a wait", text[sizeof ctx->port->jumps.behind];
    if (ctx->port->jumps.behind[0] != '\0' || obstacles[obstacle].cause == NULL) {
        return;
    }
    if (obstacle == SIM_OBSTACLE_UNKNOWN_WAIT && seen.is_unknown) {
        name_system_call(seen.call, call);
    } else if (obstacle != SIM_OBSTACLE_UNKNOWN_WAIT && overdue != NULL) {
        memcpy(call, overdue->call, sizeof call - 1);
    }
    snprintf(text, sizeof text, "its clock fell behind virtual time in %s, because %s; %s", call,
             obstacles[obstacle].cause, obstacles[obstacle].remedy);
    if (ctx->process != NULL) { /* a replay runs the other shared objects again */
        sim_plugin_tape_put(ctx->port->options.tape, SIM_TAPE_CLOCK_BEHIND, text, strlen(text));
    }
    tell(ctx, text, strlen(text));
}

bool sim_behind_replay_next(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_tape *tape = ctx->port->options.tape;
    enum sim_tape_kind kind;
    const uint8_t *bytes;
    size_t len;
    if (!sim_plugin_tape_next_is(tape, SIM_TAPE_CLOCK_BEHIND) ||
        !sim_plugin_tape_take(tape, &kind, &bytes, &len)) {
        return false;
    }
    tell(ctx, (const char *)bytes, len);
    return true;
}
