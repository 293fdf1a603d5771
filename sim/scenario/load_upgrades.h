/* What depends on earlier steps: upgrades, and steps that only some versions have. */
#ifndef SIM_SCENARIO_LOAD_UPGRADES_H
#define SIM_SCENARIO_LOAD_UPGRADES_H

#include "sim/scenario/loader.h"

#define SIM_UPGRADES_MAX 16

/* `list` is the node of `steps`, whose entries have been read without errors. */
void sim_load_upgrades(struct sim_loader *loader, const struct sim_yaml_node *list);

#endif
