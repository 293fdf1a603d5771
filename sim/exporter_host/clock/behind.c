/* See behind.h. */
#include "sim/exporter_host/clock/behind.h"

#include "sim/exporter_host/isolation/observe.h"
#include "sim/exporter_host/plugin_internal.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>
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
    [SIM_OBSTACLE_TOO_MANY] = {"it has over 1,024 descriptors, 256 timers, or one in a JVM",
                               "use fewer, or Netty's NIO transport"},
    [SIM_OBSTACLE_NO_HOOK] = {"Waggle cannot move the clocks of its process",
                              "wait with the protocol's timers, or start it without a launcher"},
    [SIM_OBSTACLE_OFF] = {"clock jumps are off", "unset WAGGLE_CLOCK_JUMPS"}};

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
static void copy_printable(char to[static SIM_BEHIND_TEXT_BYTES], const char *text, size_t len) {
    len = MIN(len, SIM_BEHIND_TEXT_BYTES - 1);
    for (size_t i = 0; i < len; i++) {
        to[i] = (char)(text[i] >= ' ' && text[i] <= '~' ? text[i] : '?');
    }
    to[len] = '\0';
}

static void tell(struct sim_plugin_port *port, uint32_t exporter, const char *text, size_t len) {
    static_assert(sizeof port->jumps.behind == SIM_BEHIND_TEXT_BYTES);
    if (port->jumps.behind[0] != '\0') {
        return;
    }
    copy_printable(port->jumps.behind, text, len);
    if (port->options.proxy_hooks != NULL) {
        port->options.proxy_hooks->not_checked(port->options.ctx, SIM_UNCHECKED_CLOCK_BEHIND,
                                               exporter, port->jumps.behind);
    }
}

static void take_note(struct wg_exporter_ctx *ctx, enum sim_tape_kind kind, const char *text,
                      size_t len) {
    if (kind == SIM_TAPE_CLOCK_BEHIND) {
        tell(ctx->port, ctx->exporter, text, len);
    } else {
        copy_printable(ctx->port->suspicion.of_stall, text, len);
        ctx->port->suspicion.stalled_exporter = ctx->exporter;
    }
}

static void record_note(struct wg_exporter_ctx *ctx, enum sim_tape_kind kind, const char *text) {
    sim_plugin_tape_put(sim_tape_of(ctx), kind, text, strlen(text));
    take_note(ctx, kind, text, strlen(text));
}

/* Returns false if there is nothing to report. */
static bool describe(const struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                     const struct wg_clock_wait *overdue, struct sim_sleepers seen,
                     char text[static SIM_BEHIND_TEXT_BYTES]) {
    char call[WG_CLOCK_CALL_BYTES] = "a wait";
    if (ctx->port->jumps.behind[0] != '\0' || obstacles[obstacle].cause == nullptr) {
        return false;
    }
    if (obstacle == SIM_OBSTACLE_UNKNOWN_WAIT && seen.is_unknown) {
        name_system_call(seen.call, call);
    } else if (obstacle != SIM_OBSTACLE_UNKNOWN_WAIT && overdue != nullptr) {
        memcpy(call, overdue->call, sizeof call - 1);
    }
    snprintf(text, SIM_BEHIND_TEXT_BYTES,
             "its clock fell behind virtual time in %s, because %s; %s", call,
             obstacles[obstacle].cause, obstacles[obstacle].remedy);
    return true;
}

void sim_behind_report(struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                       const struct wg_clock_wait *overdue, struct sim_sleepers seen) {
    char text[SIM_BEHIND_TEXT_BYTES];
    if (describe(ctx, obstacle, overdue, seen, text)) {
        record_note(ctx, SIM_TAPE_CLOCK_BEHIND, text);
    }
}

void sim_behind_suspect(struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                        const struct wg_clock_wait *overdue, struct sim_sleepers seen) {
    ctx->suspect_calls += describe(ctx, obstacle, overdue, seen, ctx->port->suspicion.latest);
}

void sim_behind_excuse_stall(struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                             const struct wg_clock_wait *overdue, struct sim_sleepers seen) {
    char text[SIM_BEHIND_TEXT_BYTES];
    if (ctx->port->suspicion.of_stall[0] == '\0' && describe(ctx, obstacle, overdue, seen, text)) {
        record_note(ctx, SIM_TAPE_CLOCK_EXCUSE, text);
    }
}

/* A program that lets its own timers pass without a fault may be reading its real clock. */
static bool has_waited_for_clock(const struct wg_exporter_ctx *ctx) {
    return ctx->port->suspicion.has_background_work ||
           (ctx->port->has_real_clocks && ctx->suspect_calls > 1 && !ctx->flush_timer.has_failed);
}

static text_view why_it_waited(void *self) {
    const struct wg_exporter_ctx *ctx = self;
    bool is_behind =
        ctx->suspect_calls > 0 && has_waited_for_clock(ctx) && ctx->port->jumps.behind[0] == '\0';
    return is_behind ? text_of(ctx->port->suspicion.latest) : SIM_ABSENT;
}

static bool observe_note(struct wg_exporter_ctx *ctx, enum sim_tape_kind kind,
                         sim_measure *measure) {
    text_view note = sim_observe(sim_tape_of(ctx), kind, measure, ctx);
    if (sim_is_present(note)) {
        take_note(ctx, kind, note.ptr, note.len);
    }
    return sim_is_present(note);
}

void sim_behind_note_acknowledgement(struct wg_exporter_ctx *ctx) {
    struct sim_plugin_port *port = ctx->port;
    port->suspicion.has_idle_acknowledgement |= ctx->flush_timer.is_idle_call;
    port->suspicion.has_background_work |= ctx->flush_timer.is_idle_call || port->jumps.granted > 0;
    if (!observe_note(ctx, SIM_TAPE_CLOCK_BEHIND, why_it_waited)) {
        observe_note(ctx, SIM_TAPE_CLOCK_EXCUSE, nullptr);
    }
    ctx->suspect_calls = 0;
}

void sim_behind_note_stall(struct sim_plugin_port *port) {
    const struct sim_suspicion *suspicion = &port->suspicion;
    if (suspicion->of_stall[0] != '\0') {
        tell(port, suspicion->stalled_exporter, suspicion->of_stall, strlen(suspicion->of_stall));
    }
}

bool sim_behind_replay_next(struct wg_exporter_ctx *ctx) {
    return observe_note(ctx, SIM_TAPE_CLOCK_BEHIND, nullptr) ||
           observe_note(ctx, SIM_TAPE_CLOCK_EXCUSE, nullptr);
}
