/* The key `extends`: merges a scenario's tree with those of its base files.
 *
 * An inherited node gets the line of `extends`, and a column that leads to its place in the base
 * file (SIM_COLUMN_OF_BASE). */
#ifndef SIM_SCENARIO_EXTENDS_H
#define SIM_SCENARIO_EXTENDS_H

#include "sim/scenario/loader.h"

/* As sim_yaml_parse. The tree has no `extends` afterwards. */
bool sim_yaml_parse_extended(struct sim_diagnostics *diagnostics, struct sim_yaml_tree *ret_tree);
/* Returns the file that has this place, and changes it to the place in that file. */
const struct sim_diagnostics *sim_file_with(const struct sim_diagnostics *file, uint32_t *line,
                                            uint32_t *column);
/* The line of an entry for the messages of a run (reports/scenario_line.h). */
uint32_t sim_line_of(const struct sim_loader *loader, const struct sim_yaml_node *entry);
/* The paths of the base files that it has read. */
struct sim_patterns sim_base_files(const struct sim_diagnostics *diagnostics);
/* Reports an error, because only --set can leave this key in a tree. */
SIM_READER(sim_read_extends);

#endif
