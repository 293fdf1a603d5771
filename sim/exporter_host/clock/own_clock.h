/* The clock of the shared objects that run in this process (exporters/clock-hook/linked.h).
 *
 * Between calls it jumps like any other. In a call, the simulator's thread is the one that waits.
 * If it is alone, it skips its own sleeps. Otherwise a timekeeper thread does that, which starts
 * with the first thread of a shared object. */
#ifndef SIM_EXPORTER_HOST_OWN_CLOCK_H
#define SIM_EXPORTER_HOST_OWN_CLOCK_H

#include "sim/exporter_host/clock/program_clock.h"

struct sim_plugin_port;
struct sim_stack_request;

/* Before a broker loads the shared object. */
void sim_own_clock_prepare(struct sim_plugin_port *port, const char *path);
struct sim_program_clock *sim_own_clock(void);
/* A server may stall, so the timekeeper also skips the only thread's waits for a socket. */
void sim_own_clock_expect_stall(bool is_expected);
/* Responds with the places at which their threads wait, and prints the whole stacks. */
void sim_own_clock_show_threads(struct sim_stack_request *request);

#endif
