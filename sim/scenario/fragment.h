/* A single fault, step or condition in YAML, which a session gives to a scenario that is running.
 * Each function returns NULL, or the errors as text to be freed. None opens a file. */
#ifndef SIM_SCENARIO_FRAGMENT_H
#define SIM_SCENARIO_FRAGMENT_H

#include "sim/world/spec/scenario.h"

/* An entry of `faults` without `at` and `after`. */
char *sim_fragment_fault(const struct sim_scenario *scenario, const char *yaml,
                         struct sim_fault_options *ret_fault);
/* An entry of `steps` without `at`. The caller owns its texts. */
char *sim_fragment_step(const struct sim_scenario *scenario, const char *yaml,
                        struct sim_step_options *ret_step);
/* The value of a fault's `after`. Its further key `within`, if present, replaces `*limit`. */
char *sim_fragment_condition(const struct sim_scenario *scenario, const char *yaml,
                             struct sim_fault_options *ret_condition, wg_time *limit);

#endif
