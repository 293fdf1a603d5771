/* What the threads of a process with the clock hook are waiting for. */
#ifndef SIM_EXPORTER_HOST_SLEEPERS_H
#define SIM_EXPORTER_HOST_SLEEPERS_H

#include "sim/exporter_host/clock/program_clock.h"

/* Nanoseconds until the first thread wakes by itself, or WG_CLOCK_NEVER. Not positive if a thread
 * is running or ready to run, has a child process, or is in a wait that a jump would overtake. */
int64_t sim_sleepers_time_left(const struct sim_program_clock *clock);
/* The same, and whether the reason is a thread that runs, or waits only for a processor. */
int64_t sim_sleepers_observe(const struct sim_program_clock *clock, bool *ret_is_running);
/* The thread that waits for that descriptor alone, and not just briefly; or 0. */
pid_t sim_sleepers_blocked_on(const struct sim_program_clock *clock, int fd, bool *ret_is_timed);

#endif
