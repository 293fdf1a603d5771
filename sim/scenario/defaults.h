/* What a scenario gets for the settings that it leaves out: those of Camunda, in its newest
 * version. */
#ifndef SIM_SCENARIO_DEFAULTS_H
#define SIM_SCENARIO_DEFAULTS_H

#include "sim/scenario/loader.h"

/* By default the newest, unless the scenario's quirks or its first upgrade need an older one. */
uint32_t sim_first_version_of(const struct sim_yaml_node *root);
/* Before the keys are read. */
void sim_set_defaults(struct sim_loader *loader);
/* After that: the defaults that depend on other keys. */
void sim_complete_defaults(struct sim_scenario *scenario);

#endif
