/* Scenarios that Waggle wrote up to version 0.9 leave out settings whose defaults were different.
 * Since then, each scenario that it writes states `cluster.preset`. */
#ifndef SIM_SCENARIO_MIGRATION_H
#define SIM_SCENARIO_MIGRATION_H

#include "sim/base/text.h"
#include "sim/scenario/yaml_tree.h"

/* `text` is that of the file. */
bool sim_is_from_earlier_release(const struct sim_yaml_node *root, const char *text);
/* Adds those settings to such a file's tree, and leaves any other as it is. `file` has its text. */
bool sim_migrate(struct sim_yaml_tree *tree, struct sim_diagnostics *file);
/* Those that any scenario file lacks, as a list of overrides (overrides.h). To be freed. */
struct text sim_earlier_defaults_of(const char *path);

#endif
