/* What happens around a violation: faults, brokers, leaders, operators, and messages. */
#ifndef SIM_STORY_SURROUNDINGS_H
#define SIM_STORY_SURROUNDINGS_H

#include "sim/run/story/sentences.h"

#define SIM_LAST_MESSAGES 12u

struct sim_surroundings {
    struct sim_moments *moments;
    struct sim_fact messages[SIM_LAST_MESSAGES]; /* a ring, of those that arrived or were lost */
    uint64_t message_count;
};

void sim_surroundings_fact(struct sim_surroundings *around, const struct sim_fact *fact);
void sim_surroundings_claim(struct sim_surroundings *around, wg_node_id node,
                            const struct wg_claim *claim);
/* Takes any fact. */
void sim_surroundings_message(struct sim_surroundings *around, const struct sim_fact *fact);
/* The last ones before the violation: a list of `at_ns` and `text`. */
struct json_t *sim_surroundings_messages(const struct sim_surroundings *around);

#endif
