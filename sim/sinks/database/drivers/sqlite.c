/* The driver of SQLite (driver.h). It has no link, and a database is the path of a file. */
#include "sim/sinks/database/drivers/sqlite.h"

struct sim_sqlite_functions sim_sqlite;
bool sim_sqlite_found_corruption;
static const char *const names[] = {SIM_SQLITE_FUNCTIONS(SIM_DB_LIBRARY_NAME) NULL};
static const struct sim_db_library library = {"libsqlite3.so.0", "libsqlite3-0", names,
                                              &sim_sqlite};

static bool found_corruption(void) { return sim_sqlite_found_corruption; }

bool sim_sqlite_fail(sqlite3 *db, struct text *error) {
    int code = sim_sqlite.sqlite3_errcode(db);
    bool is_corrupt = code == SQLITE_CORRUPT || code == SQLITE_NOTADB;
    sim_sqlite_found_corruption |= is_corrupt;
    text_add(error, is_corrupt ? SIM_SQLITE_CORRUPT : "");
    text_add(error, sim_sqlite.sqlite3_errmsg(db));
    return false;
}

sqlite3_stmt *sim_sqlite_prepare(sqlite3 *db, struct text *error, const char *format, ...) {
    sqlite3_stmt *statement = NULL;
    va_list arguments;
    va_start(arguments, format);
    char *sql = sim_must(sim_sqlite.sqlite3_vmprintf(format, arguments));
    va_end(arguments);
    if (sim_sqlite.sqlite3_prepare_v2(db, sql, -1, &statement, NULL) != SQLITE_OK) {
        sim_sqlite_fail(db, error);
    }
    sim_sqlite.sqlite3_free(sql);
    return statement;
}

bool sim_sqlite_finish(sqlite3 *db, sqlite3_stmt *statement, struct text *error) {
    return statement != NULL &&
           (sim_sqlite.sqlite3_finalize(statement) == SQLITE_OK || sim_sqlite_fail(db, error));
}

/* The caller closes the connection in any case. */
static bool open_file(const char *path, sqlite3 **ret_db, struct text *error) {
    const char *settings = "PRAGMA synchronous = OFF; PRAGMA foreign_keys = OFF";
    sim_sqlite_found_corruption = false;
    return (sim_sqlite.sqlite3_open(path, ret_db) == SQLITE_OK &&
            sim_sqlite.sqlite3_exec(*ret_db, settings, NULL, NULL, NULL) == SQLITE_OK) ||
           sim_sqlite_fail(*ret_db, error);
}

static bool create_file(const char *path, const char *schema, struct text *error) {
    sqlite3 *db = NULL;
    bool good = open_file(path, &db, error) && sim_sqlite_apply_schema(db, schema, error);
    sim_sqlite.sqlite3_close(db);
    return good;
}

static bool read_file(void *link, const char *path, const struct sim_db_reader *reader,
                      struct text *error) {
    sqlite3 *db = NULL;
    (void)link;
    bool good = open_file(path, &db, error) && sim_sqlite_read(db, reader, error);
    sim_sqlite.sqlite3_close(db);
    return good;
}

static bool empty_tables(void *link, const char *path, const struct sim_db_names *tables,
                         struct text *error) {
    sqlite3 *db = NULL;
    (void)link;
    bool good = open_file(path, &db, error);
    if (good) {
        sim_sqlite.sqlite3_db_config(db, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, NULL);
    }
    for (size_t i = 0; good && i < tables->count; i++) {
        sqlite3_stmt *removal =
            sim_sqlite_prepare(db, error, "DELETE FROM \"%w\"", tables->items[i]);
        sim_sqlite.sqlite3_step(removal);
        good = sim_sqlite_finish(db, removal, error);
    }
    sim_sqlite.sqlite3_close(db);
    return good;
}

const struct sim_db_driver sim_db_sqlite = {.library = &library,
                                            .read = read_file,
                                            .empty = empty_tables,
                                            .create_file = create_file,
                                            .found_corruption = found_corruption,
                                            .file_suffixes = {"", "-wal", "-journal"}};
