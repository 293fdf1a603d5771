/* What waits because a link is clogged or a process stands still. */
#ifndef SIM_CLUSTER_HELD_ITEMS_H
#define SIM_CLUSTER_HELD_ITEMS_H

#include "sim/world/kernel/queue.h"

struct sim_cluster;

struct sim_held_items {
    struct sim_item *items; /* in the order in which they would have happened */
    uint32_t count, capacity;
    bool possible; /* anything is clogged or paused: else nobody need ask */
};

/* Something began that may hold items back. */
void sim_hold_begins(struct sim_cluster *c);
/* true = the item waits. */
bool sim_hold_item(struct sim_cluster *c, const struct sim_item *item);
/* Records that the held items have been delayed until now. */
void sim_hold_mark(struct sim_cluster *c);
/* Something ended that may have held items back. */
void sim_hold_release(struct sim_cluster *c);

#endif
