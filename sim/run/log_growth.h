/* A log grows until its next snapshot. If the load is shorter than a snapshot period, a limit on
 * the size of logs or disks can hold only because the load ended. */
#ifndef SIM_RUN_LOG_GROWTH_H
#define SIM_RUN_LOG_GROWTH_H

#include "reports/result.h"
#include "sim/world/spec/scenario.h"

/* After the limits were checked: warns of one that a whole period of that load would exceed. */
void sim_log_growth_check(const struct sim_scenario *scenario, struct wg_run_result *result);

#endif
