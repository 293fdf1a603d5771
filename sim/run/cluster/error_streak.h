/* Keeps evidence in the black box, for the limits on real time (sim/sweep/time_limit.h): the errors
 * of an exporter that makes no progress although nothing disturbs it, and its first violation. */
#ifndef SIM_RUN_CLUSTER_ERROR_STREAK_H
#define SIM_RUN_CLUSTER_ERROR_STREAK_H

#include "sim/run/cluster/cluster.h"

/* Whether the run has no faults and no operator. */
bool sim_run_is_undisturbed(const struct sim_cluster *c);
/* For each line that an exporter logs, which includes the reason of a failed call. */
void sim_error_streak_add(const struct sim_cluster *c, const struct sim_log_line *line);
/* Call it if the checkers have found further violations. */
void sim_publish_violation(const struct sim_cluster *c);

#endif
