/* Decides whether SQL for PostgreSQL stays in the database of its connection. */
#ifndef SIM_WIRE_POSTGRESQL_SCOPE_H
#define SIM_WIRE_POSTGRESQL_SCOPE_H

#include "sim/base/text.h"

/* Checks all statements, and the bodies of their routines. They may name `database`, which can be
 * NULL. If the result is false, the keywords at fault were appended to `what`. */
bool sim_pg_stays_in_database(text_view sql, const char *database, struct text *what);

#endif
