/* Since when two members of a partition have heard each other, by the messages that arrived: a link
 * that is cut, clogged, late or loses something, and a broker that stands still, reset that time.
 * It tells what a replica can know of another one while faults go on elsewhere.
 *
 * Memory: 16 bytes per replica and member. */
#ifndef SIM_JUDGES_MODELS_LINKS_H
#define SIM_JUDGES_MODELS_LINKS_H

#include "sim/base/facts.h"

struct sim_judges;

struct judge_link {
    wg_time since, last; /* last = 0: nothing has arrived yet, or something was lost since */
};

void judge_links_init(struct sim_judges *b);
void judge_links_free(struct sim_judges *b);
/* Since when `one` and `other`, two members, hear each other without a pause; WG_TIME_NEVER = they
 * do not now. A leader says something every heartbeat and is answered. */
wg_time judge_in_touch_since(const struct sim_judges *b, wg_partition_id p, wg_node_id one,
                             wg_node_id other);

/* Handlers. */
void judge_links_fact(struct sim_judges *b, const struct sim_fact *fact);

#endif
