/* A scenario has the defaults of the release that its key `writtenFor` names, and without that key
 * those of this release (old_settings.h). See "Stored scenarios" in
 * docs/reference/stability.md. */
#ifndef SIM_SCENARIO_MIGRATION_H
#define SIM_SCENARIO_MIGRATION_H

#include "sim/scenario/loader.h"

#define SIM_WRITTEN_FOR "writtenFor"
#define SIM_MINIMAL_LOAD "minimalLoad"

/* For one parsed file: adds those two keys if there is proof that an earlier release wrote it
 * (release_evidence.h), and says so in a note. */
void sim_add_proven_release(struct sim_yaml_tree *tree, struct sim_diagnostics *file);
/* The release whose defaults that document has (sim/base/release.h). */
uint32_t sim_release_of(const struct sim_yaml_node *root);
/* As the option `--set`, but the key counts as a part of the file, which an option may change. */
bool sim_add_to_file(const char *assignment, struct sim_yaml_tree *tree,
                     struct sim_diagnostics *file);
/* false, after an error with both readings, if an earlier release may have written the document. */
bool sim_check_release_is_known(const struct sim_yaml_node *root, struct sim_diagnostics *file);
SIM_READER(sim_read_written_for);
/* As sim_release_of. A file that cannot be read counts as one of this release. */
uint32_t sim_release_of_file(const char *path);

#endif
