/* The seconds around a loss, ten looks a second: the exporter's position, and how far its sink
 * has got. */
#ifndef SIM_STORY_CLOSE_UP_H
#define SIM_STORY_CLOSE_UP_H

#include "sim/run/story/focus.h"

#define SIM_CLOSE_UP_LOOKS 400u

struct json_t;
struct sim_cluster;

/* Zeroed at the start. */
struct sim_close_up {
    wg_position positions[SIM_CLOSE_UP_LOOKS], stored[SIM_CLOSE_UP_LOOKS]; /* rings */
    uint64_t looks;
    uint32_t looks_since; /* the position has passed the record */
};

/* Whenever something happens. */
void sim_close_up_look(struct sim_close_up *close_up, const struct sim_cluster *c,
                       const struct sim_focus *focus);
/* Sets `close_up` if there was a loss. */
void sim_close_up_tell(const struct sim_close_up *close_up, const struct sim_cluster *c,
                       const struct sim_focus *focus, struct json_t *story);

#endif
