/* A real cluster has been running for an arbitrary time when a fault strikes. So the seed chooses
 * how much of its first period each timer has behind it (docs/reference/moments.md). */
#ifndef SIM_RUN_CLUSTER_TIMER_PHASES_H
#define SIM_RUN_CLUSTER_TIMER_PHASES_H

struct sim_cluster;

/* Around the warm-up. Timers that start later, such as a new leader's, have their full period. */
void sim_timer_phases_begin(struct sim_cluster *c);
void sim_timer_phases_end(struct sim_cluster *c);

#endif
