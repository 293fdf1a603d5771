/* The servers that a command starts if `sink.database` is only a name (docs/reference/sinks.md).
 *
 * Scenarios keep that name, so no file depends on a server's port or password. The command's first
 * process starts a supervisor (supervisor.h) for each name and schema, and workers look up its URL.
 *
 * `database` may contain ${env.NAME}. `schema` is a path, or NULL. */
#ifndef SIM_DATABASE_PRIVATE_SERVERS_H
#define SIM_DATABASE_PRIVATE_SERVERS_H

#include "sim/os/secrets/secrets.h"
#include "sim/sinks/database/private/recipes.h"

#define SIM_SERVER_PASSWORD_VARIABLE "WAGGLE_SERVER_PASSWORD"
#define SIM_SCHEMA_NEEDS                                                                           \
    "`schema` needs a private server or SQLite: `database` must be postgresql, mysql, mariadb "    \
    "or sqlite"

/* NULL if `database` is NULL or a URL. */
const struct sim_recipe *sim_private_server_recipe(const char *database);
/* What the user must know if another server stands in for that one, or NULL. */
const char *sim_private_server_stand_in(const char *database);
/* The same for all servers and processes of a command. */
const char *sim_private_server_password(void);
/* Unless it is running, or `database` is a URL. It ends with this process. */
bool sim_private_server_start(const char *database, const char *schema,
                              const struct sim_secrets *secrets, struct text *error);
/* The caller frees it. NULL if that server was not started. */
char *sim_private_server_url(const char *database, const char *schema);

#endif
