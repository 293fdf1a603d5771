/* Reports a clock that could not follow virtual time, which is a gap (docs/contributing/clocks.md).
 * Only the first such event of a run is reported, and it is recorded.
 *
 * If it is unknown whether the exporter depends on that clock, the gap waits for evidence: an
 * acknowledgement that its threads have prepared, or a finding that it has made no progress. */
#ifndef SIM_EXPORTER_HOST_BEHIND_H
#define SIM_EXPORTER_HOST_BEHIND_H

#include "sim/exporter_host/clock/sleepers.h"
#include "waggle/exporter.h"

struct sim_plugin_port;

/* Why a clock cannot move now. */
enum sim_obstacle : uint32_t {
    SIM_OBSTACLE_NONE,
    SIM_OBSTACLE_INTENDED, /* the process races, or retries without a pause */
    SIM_OBSTACLE_LEASE,    /* it polls its server, whose clock does not jump */
    SIM_OBSTACLE_TICKS,    /* the budget of wake-ups is spent */
    /* With the following ones, Waggle does not know that the threads have done all they can. */
    SIM_OBSTACLE_WORK,
    SIM_OBSTACLE_CHILD,
    SIM_OBSTACLE_RESPONSE,     /* of a real server */
    SIM_OBSTACLE_REQUEST,      /* that only a call of another exporter can serve */
    SIM_OBSTACLE_OTHER_SERVER, /* which may send something */
    SIM_OBSTACLE_UNKNOWN_WAIT,
    SIM_OBSTACLE_SIGNATURES, /* a real HTTP server would reject them */
    SIM_OBSTACLE_TOO_MANY,   /* sockets or timers for the hook's tables */
    SIM_OBSTACLE_NO_HOOK,
    SIM_OBSTACLE_OFF,
    SIM_OBSTACLES
};

constexpr size_t SIM_BEHIND_TEXT_BYTES = 240;

/* Of a run; all zero at its start. */
struct sim_suspicion {
    char latest[SIM_BEHIND_TEXT_BYTES];   /* of sim_behind_suspect */
    char of_stall[SIM_BEHIND_TEXT_BYTES]; /* of sim_behind_excuse_stall, or empty */
    uint32_t stalled_exporter;
    bool has_background_work; /* an exporter has worked between its calls, or needed real time */
    bool has_idle_acknowledgement; /* so that work is more than a pool's upkeep */
};

/* `overdue` is the wait that should have ended, or NULL. */
void sim_behind_report(struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                       const struct wg_clock_wait *overdue, struct sim_sleepers seen);
/* The same, but only if the instance's next acknowledgement depends on background work. */
void sim_behind_suspect(struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                        const struct wg_clock_wait *overdue, struct sim_sleepers seen);
/* The same, but only if the run ends with a finding that an exporter has made no progress. */
void sim_behind_excuse_stall(struct wg_exporter_ctx *ctx, enum sim_obstacle obstacle,
                             const struct wg_clock_wait *overdue, struct sim_sleepers seen);
/* When a call that has acknowledged more returns. */
void sim_behind_note_acknowledgement(struct wg_exporter_ctx *ctx);
/* After such a finding. */
void sim_behind_note_stall(struct sim_plugin_port *port);
/* In a replay: repeats the next recorded entry if it is one of this file. */
bool sim_behind_replay_next(struct wg_exporter_ctx *ctx);

#endif
