/* Lists the timer events of a scenario's processes for the checkers. */
#ifndef SIM_CLUSTER_MODEL_TIMERS_H
#define SIM_CLUSTER_MODEL_TIMERS_H

#include "sim/judges/judge.h"
#include "sim/world/spec/scenario.h"

/* Sets `timers`, which the caller frees, and `timer_count`. */
void sim_model_timers(const struct sim_scenario *scenario, struct sim_judge_setup *setup);

#endif
