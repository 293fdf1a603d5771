/* See real_time.h. */
#include "sim/os/real_time.h"

#include <time.h>

int64_t sim_real_time_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}
