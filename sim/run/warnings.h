/* Finds what a run should warn about although it may have passed (reports/verdict/warnings.h). */
#ifndef SIM_RUN_WARNINGS_H
#define SIM_RUN_WARNINGS_H

#include "reports/result.h"
#include "sim/run/cluster/cluster.h"

void sim_warnings_fill(struct sim_cluster *c, struct wg_run_result *result);

#endif
