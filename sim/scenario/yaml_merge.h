/* Lays one YAML node over another. Implemented in overlay.c. */
#ifndef SIM_SCENARIO_YAML_MERGE_H
#define SIM_SCENARIO_YAML_MERGE_H

#include "sim/scenario/yaml_tree.h"

/* Mappings are merged by key; any other value of `upper` replaces that of `lower`. New nodes belong
 * to `tree`, and the arguments are not changed. */
struct sim_yaml_node *sim_yaml_merged(struct sim_yaml_tree *tree, struct sim_yaml_node *lower,
                                      struct sim_yaml_node *upper);
/* A copy of the mapping without `keys`, which are separated by spaces. */
struct sim_yaml_node *sim_yaml_without(struct sim_yaml_tree *tree,
                                       const struct sim_yaml_node *mapping, const char *keys);

#endif
