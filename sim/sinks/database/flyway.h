/* Flyway's conventions for the names of migrations, their order and their placeholders. */
#ifndef SIM_DATABASE_FLYWAY_H
#define SIM_DATABASE_FLYWAY_H

#include "sim/sinks/database/schema_files.h"

/* Appends those of `paths` that `flyway migrate` runs on an empty database, without their texts. */
bool sim_flyway_order(char *const *paths, size_t count, struct sim_schema_files *files,
                      struct text *error);
/* Replaces the placeholders in the file's text. `settings` has lines as in flyway.conf, of which
 * later ones win; Flyway's environment variables override them. */
bool sim_flyway_expand(struct sim_schema_file *file, const char *settings, struct text *error);

#endif
