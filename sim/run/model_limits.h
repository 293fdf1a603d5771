/* Finds the settings of a scenario under which its figures are known to mislead. Each is also in
 * docs/reference/fidelity.md. */
#ifndef SIM_RUN_MODEL_LIMITS_H
#define SIM_RUN_MODEL_LIMITS_H

#include "reports/result.h"
#include "sim/world/spec/scenario.h"

void sim_model_limits_fill(const struct sim_scenario *scenario, struct wg_run_result *result);

#endif
