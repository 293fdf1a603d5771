/* Says which faults left a partition without a leader for longest. */
#ifndef SIM_STORY_LOST_LEADERS_H
#define SIM_STORY_LOST_LEADERS_H

#include "reports/phrase.h"
#include "sim/run/story/leaders.h"

/* One action of a fault. */
struct sim_timed_fault {
    struct sim_period span;
    uint32_t kind, line, entry; /* as in struct sim_fault_action */
    wg_node_id node;
    const char *target; /* the ID of the only exporter or service that it is aimed at, or NULL */
    wg_partition_id leader_of; /* if the scenario chose the broker that way */
};

struct sim_leader_loss {
    struct wg_phrase sentence; /* empty if every partition always had a leader */
    bool lacked_majority;
};

/* `faults` has a struct sim_timed_fault for each action, in the order of their starts. */
struct sim_leader_loss sim_longest_leader_loss(const struct sim_cluster *c,
                                               const struct sim_leaders *leaders,
                                               const struct judge_deque *faults);

#endif
