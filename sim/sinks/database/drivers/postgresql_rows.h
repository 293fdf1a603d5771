/* Reads and deletes the rows of a PostgreSQL database. Both need an open transaction. */
#ifndef SIM_DATABASE_POSTGRESQL_ROWS_H
#define SIM_DATABASE_POSTGRESQL_ROWS_H

#include "sim/sinks/database/drivers/postgresql_client.h"

/* A reader that wants only a sample gets none of the tables that the role may not read. */
bool sim_pg_read(PGconn *data, const struct sim_db_reader *reader, struct text *error);
/* `labels`: of tables, one on each line. */
bool sim_pg_truncate(PGconn *data, const char *labels, struct text *error);

#endif
