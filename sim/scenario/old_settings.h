/* The defaults of earlier releases. They are written into a scenario for such a release before it
 * is read, so that it keeps its settings, and nothing later needs to know its release. */
#ifndef SIM_SCENARIO_OLD_SETTINGS_H
#define SIM_SCENARIO_OLD_SETTINGS_H

#include "sim/scenario/loader.h"

struct json_t;

/* States the settings that the document leaves out. Those that depend on other keys wait until it
 * `has_options`: the changes that the command line makes. false after an error. */
bool sim_migrate(struct sim_yaml_tree *tree, struct sim_diagnostics *file, bool has_options);
/* The same for the args of a built-in exporter, once their names have the usual spelling. They may
 * come from a broker's configuration instead of the tree. */
void sim_migrate_args(const struct sim_yaml_node *root, const char *type, struct json_t *args);

#endif
