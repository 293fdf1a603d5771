/* What the files of SQLite's driver share. */
#ifndef SIM_DATABASE_SQLITE_H
#define SIM_DATABASE_SQLITE_H

#include "sim/sinks/database/driver.h"

#include <sqlite3.h>

#define SIM_SQLITE_FUNCTIONS(X)                                                                    \
    X(sqlite3_open) X(sqlite3_close) X(sqlite3_exec) X(sqlite3_errmsg) X(sqlite3_errcode)          \
    X(sqlite3_prepare_v2) X(sqlite3_step) X(sqlite3_finalize) X(sqlite3_column_type)               \
    X(sqlite3_column_text) X(sqlite3_column_blob) X(sqlite3_column_bytes) X(sqlite3_column_int)    \
    X(sqlite3_column_double) X(sqlite3_vmprintf) X(sqlite3_free) X(sqlite3_db_config)              \
    X(sqlite3_set_authorizer) X(sqlite3_progress_handler) X(sqlite3_get_autocommit)

extern struct sim_sqlite_functions {
    SIM_SQLITE_FUNCTIONS(SIM_DB_LIBRARY_MEMBER)
} sim_sqlite;

#define SIM_SQLITE_CORRUPT "the database is corrupt: "
extern bool sim_sqlite_found_corruption; /* in the file that was opened last */

/* Appends the connection's latest error, and returns false. */
bool sim_sqlite_fail(sqlite3 *db, struct text *error);
/* Prepares a statement; NULL after an error. In `format`, %Q is a string and "%w" a name. */
sqlite3_stmt *sim_sqlite_prepare(sqlite3 *db, struct text *error, const char *format, ...);
/* Frees a statement, or NULL. Returns whether it was prepared and all its steps succeeded. */
bool sim_sqlite_finish(sqlite3 *db, sqlite3_stmt *statement, struct text *error);

bool sim_sqlite_apply_schema(sqlite3 *db, const char *schema, struct text *error);
bool sim_sqlite_read(sqlite3 *db, const struct sim_db_reader *reader, struct text *error);

#endif
