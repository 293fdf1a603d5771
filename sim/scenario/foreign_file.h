/* Keeps the text of a file that is not a scenario out of errors. Anyone who may write a scenario
 * can name any file, or link to it, and that file may hold a password. */
#ifndef SIM_SCENARIO_FOREIGN_FILE_H
#define SIM_SCENARIO_FOREIGN_FILE_H

#include "sim/scenario/yaml_tree.h"

/* After sim_yaml_parse, whether or not it succeeded. If the tree is not that of a scenario or of a
 * part of one, returns true and leaves `file` with errors that quote none of its text.
 * A base file needs no `apiVersion`. */
bool sim_reject_foreign_file(struct sim_diagnostics *file, const struct sim_yaml_tree *tree,
                             bool is_base);

#endif
