/* Applies a scenario's `expect` and `tolerate` to the result of a run. */
#ifndef SIM_RUN_EXPECTATIONS_H
#define SIM_RUN_EXPECTATIONS_H

#include "reports/result.h"
#include "sim/run/cluster/cluster.h"

/* Marks expected violations, and adds one for each expectation that is not met. */
void sim_expectations_check(const struct sim_cluster *c, struct wg_run_result *r);
/* Marks tolerated violations, and adds one for each bound that is exceeded. */
void sim_tolerations_check(const struct sim_cluster *c, struct wg_run_result *r);
/* Last: fails a run that would pass although it has lost records which nothing allows. */
void sim_losses_check(const struct sim_cluster *c, struct wg_run_result *r);

#endif
