/* The one place that moves the clocks of exporters (docs/contributing/clocks.md). Its callers only
 * say why they want a move, and how long it may be. */
#ifndef SIM_EXPORTER_HOST_MOVE_H
#define SIM_EXPORTER_HOST_MOVE_H

#include "sim/exporter_host/clock/sleepers.h"
#include "waggle/exporter.h"

struct sim_plugin_port;

enum sim_move_purpose : uint8_t {
    SIM_MOVE_SKIP,    /* over a time in which all threads wait */
    SIM_MOVE_FOLLOW,  /* after virtual time; SIM_WAKE_ALL must follow the last such move */
    SIM_MOVE_OVERTAKE /* beyond deadlines, whatever the threads do, as while the sink is down */
};

struct sim_move {
    enum sim_move_purpose purpose;
    wg_time most;
    struct sim_program_clock *clock; /* nullptr = all of the run */
    const struct sim_sleepers *seen; /* if the caller has just observed their threads */
    struct wg_exporter_ctx *caller;  /* whose call the time belongs to, or nullptr */
    int fd;                          /* with `events`: what that call waits for */
    short events;
};

/* Returns how far the clocks have moved, which is 0 if they must not move now. Without a port, the
 * move counts for no run, and may be made on any thread. */
wg_time sim_move_clocks(struct sim_plugin_port *port, struct sim_move move);
/* Sets only the wall clock, in nanoseconds since the epoch. As with a real one, that ends no wait.
 * A clock that is ahead keeps its lead, unless it may go back. */
void sim_move_date(struct sim_program_clock *clock, int64_t date, bool may_go_back);
/* False if the run's clocks will not move for the time being, so that it need not ask. */
bool sim_move_is_enabled(const struct sim_plugin_port *port);
/* Whether the run's clocks could move if all threads slept. `polls` is that of sleepers.h. */
bool sim_move_is_possible(const struct sim_plugin_port *port, bool polls);
/* For how long the clock could move, given what its threads do. */
wg_time sim_move_room(struct sim_program_clock *clock, struct sim_sleepers seen);

#endif
