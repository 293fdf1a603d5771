/* A connection to MySQL or MariaDB through libmariadb, and what the server says about its tables.
 * Errors are reported as in driver.h. */
#ifndef SIM_DATABASE_MYSQL_LINK_H
#define SIM_DATABASE_MYSQL_LINK_H

#include "sim/sinks/database/driver.h"

struct sim_mysql_link;

/* A value's `ptr` is NULL for a null, and ends with a NUL otherwise. */
struct sim_mysql_rows {
    text_view *values; /* row after row */
    size_t count, width;
    void *result;
};

static inline const text_view *sim_mysql_row(const struct sim_mysql_rows *rows, size_t index) {
    return rows->values + index * rows->width;
}

extern const struct sim_db_library sim_mysql_library;
extern const struct sim_db_scripts sim_mysql_scripts;

struct sim_mysql_link *sim_mysql_connect(const struct sim_db_url *url, struct text *error);
void sim_mysql_disconnect(struct sim_mysql_link *link);

/* Appends `pattern`, in which $n stands for a quoted name, $t for a quoted text, and $s for SQL. */
void sim_mysql_format(struct text *out, const char *pattern, ...);
bool sim_mysql_send(struct sim_mysql_link *link, text_view sql, struct text *error);
/* These take a pattern as above. The caller frees the rows, also after a failure. */
bool sim_mysql_run(struct sim_mysql_link *link, struct text *error, const char *pattern, ...);
bool sim_mysql_select(struct sim_mysql_link *link, struct sim_mysql_rows *ret_rows,
                      struct text *error, const char *pattern, ...);
void sim_mysql_rows_free(struct sim_mysql_rows *rows);
/* Passes on each row of the query as it arrives. `take` must not use the link. */
bool sim_mysql_stream(struct sim_mysql_link *link, text_view sql,
                      void (*take)(void *ctx, const text_view *row), void *ctx, struct text *error);
/* Selects the database, and asks the server whether the connection has arrived there. */
bool sim_mysql_use(struct sim_mysql_link *link, const char *database, struct text *error);
/* Whether the latest statement failed for lack of a privilege on a database. */
bool sim_mysql_was_denied(struct sim_mysql_link *link);
/* Returns to the settings with which the link started. */
bool sim_mysql_reset_mode(struct sim_mysql_link *link, struct text *error);

enum { SIM_MYSQL_TABLE_NAME, SIM_MYSQL_TABLE_TYPE, SIM_MYSQL_TABLE_ENGINE };
/* Sequences come first, then tables, then views. */
bool sim_mysql_tables(struct sim_mysql_link *link, const char *database,
                      struct sim_mysql_rows *ret_tables, struct text *error);

enum {
    SIM_MYSQL_COLUMN_NAME,
    SIM_MYSQL_COLUMN_TYPE,
    SIM_MYSQL_COLUMN_DEFAULT, /* and attributes, also of a column it refers to; lower case */
    SIM_MYSQL_COLUMN_FORMULA, /* empty unless it is computed */
    SIM_MYSQL_COLUMN_IS_KEY
};
bool sim_mysql_columns(struct sim_mysql_link *link, const char *database, const char *table,
                       struct sim_mysql_rows *ret_columns, struct text *error);

enum { SIM_MYSQL_CHILD, SIM_MYSQL_FOREIGN_KEY, SIM_MYSQL_PARENT, SIM_MYSQL_PARENT_KEY };
/* Those of one column, within the database. */
bool sim_mysql_foreign_keys(struct sim_mysql_link *link, const char *database,
                            struct sim_mysql_rows *ret_keys, struct text *error);
enum { SIM_MYSQL_PART = SIM_MYSQL_PARENT_KEY + 1 }; /* from 1 in each key */
/* The columns of all foreign keys within the database, key by key. */
bool sim_mysql_foreign_key_parts(struct sim_mysql_link *link, const char *database,
                                 struct sim_mysql_rows *ret_parts, struct text *error);

/* --- mysql_rows.c --- */

bool sim_mysql_read(struct sim_mysql_link *link, const char *database,
                    const struct sim_db_reader *reader, struct text *error);

#endif
