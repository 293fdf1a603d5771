/* Finds exporters, and readers of ring buffers, that were still falling behind when the load ended.
 * Their backlog would have grown for as long as the load had lasted. */
#ifndef SIM_STORY_PACE_H
#define SIM_STORY_PACE_H

#include <stdbool.h>
#include <stdint.h>

#define SIM_PACE_SECONDS 60u

/* The last seconds of one queue. All-zero is empty. */
struct sim_pace {
    struct sim_pace_sample {
        uint64_t arrived, left; /* records so far */
    } samples[SIM_PACE_SECONDS];
    uint32_t count;
};

/* In records per second. */
struct sim_shortfall {
    uint64_t arriving, leaving;
};

/* Once a second. */
void sim_pace_add(struct sim_pace *pace, struct sim_pace_sample sample);
/* Whether the queue has kept moving, and has kept growing. */
bool sim_pace_falls_behind(const struct sim_pace *pace, struct sim_shortfall *ret_shortfall);

#endif
