/* The machine's clock, for waits on other processes. Nothing else in a run may depend on it. */
#ifndef SIM_OS_REAL_TIME_H
#define SIM_OS_REAL_TIME_H

#include <stdint.h>

/* Monotonic, from an arbitrary start. */
int64_t sim_real_time_ms(void);

#endif
