/* Tells the user what Waggle has ignored or changed in a schema. Notes are lines, and the first
 * character of each is its kind. */
#ifndef SIM_DATABASE_SCHEMA_NOTES_H
#define SIM_DATABASE_SCHEMA_NOTES_H

#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/schema_files.h"

#define SIM_SCHEMA_REMARK "-"  /* is printed once */
#define SIM_SCHEMA_WARNING "!" /* could change a verdict, so every run has it as a warning too */

/* Appends each of `notes` after a line break. `kind` is empty if they begin with their own. */
void sim_schema_notes_write(const struct sim_db_names *notes, const char *kind, struct text *lines);
/* Masks and prints the lines, and keeps the warnings for all processes of the command. */
void sim_schema_notes_publish(const char *database, const char *schema, char *lines,
                              const struct sim_secrets *secrets);
/* The same for the files of an embedded database, once. Their errors are left to the runs. */
void sim_schema_notes_publish_files(const char *database, const char *schema,
                                    const struct sim_secrets *secrets);
/* The published warnings. The caller frees them. */
struct sim_db_names sim_schema_warnings(const char *database, const char *schema);

#endif
