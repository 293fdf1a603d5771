/* The key `extends`: merges a scenario's tree with those of its base files.
 *
 * An inherited node gets the line of `extends`, which is what the messages of a run name. Its
 * column leads to its place in the base file (SIM_COLUMN_OF_BASE), which is what errors name. */
#ifndef SIM_SCENARIO_EXTENDS_H
#define SIM_SCENARIO_EXTENDS_H

#include "sim/scenario/loader.h"

/* As sim_yaml_parse. The tree has no `extends` afterwards. */
bool sim_yaml_parse_extended(struct sim_diagnostics *diagnostics, struct sim_yaml_tree *ret_tree);
/* The paths of the base files that it has read. */
struct sim_patterns sim_base_files(const struct sim_diagnostics *diagnostics);
/* Reports an error, because only --set can leave this key in a tree. */
SIM_READER(sim_read_extends);

#endif
