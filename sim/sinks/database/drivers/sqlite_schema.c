/* Applies `sink.schema` to a new SQLite database (sqlite.h). */
#include "sim/os/real_time.h"
#include "sim/sinks/database/drivers/sqlite.h"
#include "sim/sinks/database/schema_files.h"
#include "sim/sinks/wire/sql.h"

enum { STEPS_BETWEEN_CLOCK_CHECKS = 100000 };

/* ATTACH and VACUUM INTO could change the user's files. A plain VACUUM attaches the empty name. */
static int authorize(void *ctx, int action, const char *file, const char *detail,
                     const char *database, const char *trigger) {
    (void)ctx, (void)detail, (void)database, (void)trigger;
    return action == SQLITE_ATTACH && (file == NULL || file[0] != '\0') ? SQLITE_DENY : SQLITE_OK;
}

static int is_late(void *deadline) { return cli_monotonic_ns() > *(int64_t *)deadline; }

/* The output of `.schema` includes the tables that SQLite creates itself, and rejects from us. */
static bool creates_internal_table(text_view sql) {
    size_t at = 0;
    return sim_sql_is_one_of(sim_sql_next_token(sql, &at), "CREATE") &&
           sim_sql_is_one_of(sim_sql_next_token(sql, &at), "TABLE") &&
           sim_sql_is_one_of(sim_sql_next_token(sql, &at), "sqlite_sequence sqlite_stat*");
}

static const char *remedy_for(int code, const char *statement) {
    return code == SQLITE_AUTH        ? "Remove this statement: a schema may not open other files"
           : code == SQLITE_INTERRUPT ? "The schema takes too long; remove its largest data"
           : statement[0] == '.'      ? "Remove the commands of the sqlite3 shell"
                                      : "Fix or remove this statement; it must be SQL for SQLite";
}

/* Moves `*rest` behind the statement. */
static bool execute_next(sqlite3 *db, const char **rest) {
    sqlite3_stmt *statement = NULL;
    if (sim_sqlite.sqlite3_prepare_v2(db, *rest, -1, &statement, rest) != SQLITE_OK) {
        return false;
    }
    while (statement != NULL && sim_sqlite.sqlite3_step(statement) == SQLITE_ROW) {
    }
    return sim_sqlite.sqlite3_finalize(statement) == SQLITE_OK;
}

static bool apply_file(sqlite3 *db, const struct sim_schema_file *file, struct text *error) {
    const char *rest = file->text, *end = rest + strlen(rest), *transaction = rest;
    while (rest < end) {
        text_view first = sim_sql_next_token(text_between(rest, end), &(size_t){0});
        const char *start = first.len > 0 ? first.ptr : rest;
        transaction = sim_sqlite.sqlite3_get_autocommit(db) ? start : transaction;
        if (text_is(first, ";")) {
            rest = start + 1;
        } else if (creates_internal_table(text_between(start, end))) {
            rest = start + strcspn(start, ";");
        } else if (!execute_next(db, &rest)) {
            text_format(error, "%s:%zu: %s. %s", file->path, sim_schema_line(file, start),
                        sim_sqlite.sqlite3_errmsg(db),
                        remedy_for(sim_sqlite.sqlite3_errcode(db), start));
            return false;
        }
    }
    if (!sim_sqlite.sqlite3_get_autocommit(db)) {
        text_format(error, "%s:%zu: this transaction never ends. Add a COMMIT", file->path,
                    sim_schema_line(file, transaction));
        return false;
    }
    return true;
}

bool sim_sqlite_apply_schema(sqlite3 *db, const char *schema, struct text *error) {
    struct sim_schema_files files;
    bool good = sim_schema_files_read(schema, SIM_SQLITE_TARGET, &files, error);
    int64_t deadline = cli_monotonic_ns() + SIM_DB_TIMEOUT_S * INT64_C(1000000000);
    sim_sqlite.sqlite3_set_authorizer(db, authorize, NULL);
    sim_sqlite.sqlite3_progress_handler(db, STEPS_BETWEEN_CLOCK_CHECKS, is_late, &deadline);
    for (size_t i = 0; good && i < files.count; i++) {
        good = apply_file(db, &files.items[i], error);
    }
    sim_sqlite.sqlite3_progress_handler(db, 0, NULL, NULL);
    sim_schema_files_free(&files);
    return good;
}
