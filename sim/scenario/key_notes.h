/* What an operator needs to know before applying a scenario's value to a real cluster. `key` is
 * written as for --set. */
#ifndef SIM_SCENARIO_KEY_NOTES_H
#define SIM_SCENARIO_KEY_NOTES_H

#include "reports/phrase.h"
#include "sim/world/spec/scenario.h"

/* The matching setting in the scenario's version of Camunda; empty if none is known. */
struct wg_phrase sim_camunda_setting(const struct sim_scenario *scenario, const char *key);
/* The cost of the setting that the simulation leaves out. NULL for keys that describe the load or
 * the environment. */
const char *sim_unmodelled_cost(const char *key);

#endif
