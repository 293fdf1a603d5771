/* How long root process instances took, from the commit of their first event to that of their last.
 * Memory: a histogram, and about 40 bytes for each open instance. */
#ifndef SIM_STORY_INSTANCE_TIMES_H
#define SIM_STORY_INSTANCE_TIMES_H

#include "reports/figures/service_levels.h"

struct sim_cluster;
struct sim_instance_times;

/* The cluster must have its checkers. */
struct sim_instance_times *sim_instance_times_new(const struct sim_cluster *c);
void sim_instance_times_free(struct sim_instance_times *times);
struct wg_percentiles sim_instance_durations(const struct sim_instance_times *times);

#endif
