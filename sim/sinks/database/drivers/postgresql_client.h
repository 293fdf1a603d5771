/* The few uses of libpq that PostgreSQL's driver needs. Failures append to `error`. */
#ifndef SIM_DATABASE_POSTGRESQL_CLIENT_H
#define SIM_DATABASE_POSTGRESQL_CLIENT_H

#include "sim/sinks/database/driver.h"

#include <libpq-fe.h>

/* The rows of a result as text, one after the other. A null is NULL. */
struct sim_pg_rows {
    PGresult *result;
    const char **values;
    size_t count, width;
};

extern const struct sim_db_library sim_pg_library;
extern const struct sim_db_scripts sim_pg_scripts;

enum sim_pg_access {
    SIM_PG_READ_ANY, /* wherever the database's name has led */
    SIM_PG_READ,
    SIM_PG_WRITE
};

/* Replaces `*connection`, which may be NULL, unless it is still open and for that database. */
bool sim_pg_connect(PGconn **connection, const struct sim_db_url *url, const char *database,
                    struct text *error);
/* Begins a transaction with Waggle's settings, and confirms that it is in the database that the
 * connection has asked for. A pooler keeps neither between transactions. */
bool sim_pg_begin(PGconn *connection, enum sim_pg_access access, struct text *error);
/* Follows each sim_pg_begin. Commits if `is_good`; otherwise rolls back and returns false. */
bool sim_pg_end(PGconn *connection, bool is_good, struct text *error);
void sim_pg_disconnect(PGconn *connection); /* NULL is allowed */
bool sim_pg_run(PGconn *connection, struct text *error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* `parameter` is $1, or NULL. The caller frees the rows in any case. */
bool sim_pg_query(PGconn *connection, const char *sql, const char *parameter,
                  struct sim_pg_rows *ret_rows, struct text *error);
/* The same for the last of several statements. */
bool sim_pg_query_last(PGconn *connection, const char *sql, struct sim_pg_rows *ret_rows,
                       struct text *error);
/* For a query that takes longer to plan than to run. It is prepared once for each connection,
 * except through a pooler, which would pass it on to other clients. */
bool sim_pg_query_prepared(PGconn *connection, const char *name, const char *sql,
                           struct sim_pg_rows *ret_rows, struct text *error);
/* Whether no pooler is in between, so that the session is its own. */
bool sim_pg_is_direct(PGconn *connection);
void sim_pg_rows_free(struct sim_pg_rows *rows);
/* For `COPY ... TO STDOUT` and `COPY ... FROM STDIN`. */
bool sim_pg_copy_out(PGconn *connection, const char *sql, struct text *data, struct text *error);
bool sim_pg_copy_in(PGconn *connection, const char *sql, text_view data, struct text *error);

static inline const char *const *sim_pg_row(const struct sim_pg_rows *rows, size_t index) {
    return rows->values + index * rows->width;
}

#endif
