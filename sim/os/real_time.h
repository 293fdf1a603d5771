/* The machine's clock, for waits and time limits. Nothing else in a run may depend on it. */
#ifndef SIM_OS_REAL_TIME_H
#define SIM_OS_REAL_TIME_H

#include <stdint.h>
#include <time.h>

/* Monotonic, from an arbitrary start. */
int64_t cli_monotonic_ns(void);

/* The clock of the timestamps of files. */
struct timespec sim_file_time_now(void);

static inline int64_t sim_real_time_ms(void) {
    return cli_monotonic_ns() / 1000000;
}

#endif
