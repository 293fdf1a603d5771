/* Scenarios that Waggle wrote up to version 0.9 leave out settings whose defaults were different.
 * Since then, each scenario that it writes states `cluster.preset`. */
#ifndef SIM_SCENARIO_MIGRATION_H
#define SIM_SCENARIO_MIGRATION_H

#include "sim/scenario/yaml_tree.h"

/* Adds those settings to such a file's tree, and leaves any other as it is. `file` has its text. */
bool sim_migrate(struct sim_yaml_tree *tree, struct sim_diagnostics *file);
/* Adds them to any tree that lacks them. */
bool sim_supply_earlier_defaults(struct sim_yaml_tree *tree, struct sim_diagnostics *file);

#endif
