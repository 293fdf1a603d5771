/* Waits for the threads of exporters between calls (docs/contributing/clocks.md). */
#ifndef SIM_EXPORTER_HOST_NATIVE_THREADS_H
#define SIM_EXPORTER_HOST_NATIVE_THREADS_H

#include "sim/exporter_host/clock/sleepers.h"
#include "waggle/exporter.h"

struct sim_plugin_port;

/* The real time that one wait for threads has taken; all zero at its start. */
struct sim_work_budget {
    int64_t began, seen_at, used; /* the last two are of the latest observation */
    wg_time spent;
};

/* After each observation. Returns whether the wait must end, because a thread may never sleep. */
bool sim_threads_spend(struct sim_work_budget *budget, const struct sim_plugin_port *port,
                       struct sim_sleepers seen);
/* Tells the watchdog that the run does not hang. */
void sim_threads_show_life(const struct sim_plugin_port *port);
/* Whether native code in that process can act between calls, by a thread or a timer. */
bool sim_threads_are_native(const struct sim_program_clock *clock);

/* Between calls: serves the transfers and file operations of all threads until they sleep. */
struct sim_sleepers sim_threads_let_work(struct sim_plugin_port *port);

/* These are about all processes of a run. */
bool sim_threads_have_native(const struct sim_plugin_port *port);
bool sim_threads_may_await_server(const struct sim_plugin_port *port);
/* One that only a call can serve. A jump would let it time out before that. */
bool sim_threads_have_request(const struct sim_plugin_port *port);
/* The same for one broker. */
bool sim_threads_have_request_of(const struct sim_plugin_port *port, uint32_t broker);

#endif
