/* Flyway's settings, from flyway.conf and from its environment variables. */
#ifndef SIM_DATABASE_FLYWAY_SETTINGS_H
#define SIM_DATABASE_FLYWAY_SETTINGS_H

#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/schema_files.h"

/* `settings` has lines as in flyway.conf, of which later ones win, and `variable` overrides them.
 * The pointer is NULL if neither is set. */
text_view sim_flyway_setting(const char *settings, const char *key, const char *variable);
/* Sets `schemas` and `creates_schemas`. */
void sim_flyway_read_schemas(const char *settings, struct sim_schema_files *files);

/* These add a warning for each setting that Waggle does not follow, unless it cannot change what a
 * migration of an empty database creates. `path`: of the file that has the settings. */
void sim_flyway_check_file(const char *path, const char *settings, struct sim_schema_target target,
                           struct sim_db_names *warnings);
void sim_flyway_check_variables(const char *folder, struct sim_schema_target target,
                                struct sim_db_names *warnings);

/* Adds the values with secret names in the variables, and in the .conf files of `schema`. */
void sim_flyway_add_secrets(const char *schema, struct sim_secrets *secrets);

#endif
