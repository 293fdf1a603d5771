/* A real cluster has been running for an arbitrary time when a fault strikes. So the seed chooses
 * how much of its first period each timer has behind it (docs/reference/moments.md). */
#ifndef SIM_RUN_CLUSTER_TIMER_PHASES_H
#define SIM_RUN_CLUSTER_TIMER_PHASES_H

#include "waggle/ids.h"

struct sim_cluster;
struct wg_run_result;

/* Around the warm-up. Timers that start later, such as a new leader's, have their full period. The
 * end returns how long the cluster must still idle for the timers of users' exporters. */
void sim_timer_phases_begin(struct sim_cluster *c);
wg_time sim_timer_phases_end(struct sim_cluster *c);
/* Adds a warning for each exporter whose flushes every seed meets at the same phase. */
void sim_timer_phases_warn(const struct sim_cluster *c, struct wg_run_result *result);

#endif
