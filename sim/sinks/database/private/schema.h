/* Applies the files of `sink.schema` to a private server, which is running. */
#ifndef SIM_DATABASE_PRIVATE_SCHEMA_H
#define SIM_DATABASE_PRIVATE_SCHEMA_H

#include "sim/sinks/database/private/programs.h"
#include "sim/sinks/database/schema_files.h"
#include "sim/sinks/database/url.h"

/* Starts in the URL's database, and changes the URL to the one that has the tables afterwards. An
 * error has the file, the line and a remedy. `notes` gets lines as in schema_notes.h. */
bool sim_schema_apply(const struct sim_private_server *server, const struct sim_schema_files *files,
                      struct sim_db_url *url, struct text *notes, struct text *error);

#endif
