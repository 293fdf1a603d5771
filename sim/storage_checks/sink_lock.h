/* Keeps runs that share a real sink from overlapping, across all processes of one user. */
#ifndef SIM_STORAGE_CHECKS_SINK_LOCK_H
#define SIM_STORAGE_CHECKS_SINK_LOCK_H

#include "sim/world/spec/scenario.h"

struct sim_sink_lock;

/* Waits until no other run uses a shared sink of this scenario. Sinks are the same if they have the
 * same `database`, `clear`, `contents` or `state`, whichever is given first. *ret_lock is NULL
 * if no sink is shared. false: `message` says what failed. */
bool sim_sink_lock(const struct sim_scenario *scenario, struct sim_sink_lock **ret_lock,
                   char *message, size_t size);
void sim_sink_unlock(struct sim_sink_lock *lock); /* NULL is allowed */

#endif
