/* The driver for MySQL and MariaDB (driver.h). A run's database is claimed with a named lock. */
#include "sim/sinks/database/drivers/mysql_dump.h"
#include "sim/sinks/wire/mysql_statements.h"

#include <stdio.h>
#include <stdlib.h>

struct driver {
    struct sim_mysql_link *link;
    const char *original;
    struct sim_mysql_dump saved;
    struct sim_omissions omissions;
};

static void *connect_to(const struct sim_db_url *url, struct text *error) {
    struct sim_mysql_link *link = sim_mysql_connect(url, error);
    if (link == NULL) {
        return NULL;
    }
    struct driver *driver = sim_must_alloc(sizeof *driver);
    *driver = (struct driver){.link = link, .original = url->database};
    return driver;
}

static void disconnect(void *self) {
    struct driver *driver = self;
    sim_mysql_disconnect(driver->link);
    sim_mysql_dump_free(&driver->saved);
    sim_omissions_free(&driver->omissions);
    free(driver);
}

/* --- reading ---------------------------------------------------------------------------------- */

static const char *generator_of(const text_view *column) {
    static const struct {
        const char *words, *kind;
    } generators[] = {
        {"auto_increment nextval", "a sequence"},
        {"current_timestamp now sysdate curdate curtime unix_timestamp utc_timestamp utc_date "
         "utc_time",
         "a clock"},
        {"uuid uuid_short uuid_v4 uuid_v7 sys_guid rand random_bytes connection_id",
         "a random ID"}};
    text_view token, sql = column[SIM_MYSQL_COLUMN_DEFAULT];
    for (size_t at = 0; (token = sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at)).len > 0;) {
        for (size_t i = 0; i < sizeof generators / sizeof generators[0]; i++) {
            if (sim_sql_is_one_of(token, generators[i].words)) {
                return generators[i].kind;
            }
        }
    }
    return NULL;
}

/* A computed column is left out of the comparison if it depends on a generated one. */
static void describe_cells(const struct sim_mysql_rows *columns, struct sim_db_cell *cells) {
    for (size_t i = 0; i < columns->count; i++) {
        const text_view *column = sim_mysql_row(columns, i);
        cells[i] = (struct sim_db_cell){.name = column[SIM_MYSQL_COLUMN_NAME].ptr,
                                        .is_key = text_is(column[SIM_MYSQL_COLUMN_IS_KEY], "1"),
                                        .generated = generator_of(column)};
    }
    for (size_t i = 0; i < columns->count; i++) {
        const char *formula = sim_mysql_row(columns, i)[SIM_MYSQL_COLUMN_FORMULA].ptr;
        for (size_t other = 0; other < columns->count && cells[i].generated == NULL; other++) {
            struct text name = {0};
            sim_mysql_format(&name, "$n", cells[other].name);
            cells[i].generated =
                strstr(formula, text_terminate(&name)) != NULL ? cells[other].generated : NULL;
            text_free(&name);
        }
        if (strcmp(formula, "ROW START") == 0 || strcmp(formula, "ROW END") == 0) {
            cells[i].generated = "a clock";
        }
    }
}

static bool read_table(struct sim_mysql_link *link, const char *database, const char *table,
                       const struct sim_db_reader *reader, struct text *error) {
    struct sim_mysql_rows columns, rows = {0};
    struct text query = {0};
    bool is_done = sim_mysql_columns(link, database, table, &columns, error);
    struct sim_db_cell *cells = sim_must_zeros((columns.count + 1) * sizeof *cells);
    describe_cells(&columns, cells);
    for (size_t i = 0; i < columns.count; i++) {
        sim_mysql_format(&query, "$s$n", i == 0 ? "SELECT " : ", ", cells[i].name);
    }
    sim_mysql_format(&query, " FROM $n.$n", database, table);
    if (reader->most_rows > 0) {
        text_format(&query, " LIMIT %u", reader->most_rows);
    }
    is_done = is_done && sim_mysql_select(link, &rows, error, "$s", text_terminate(&query));
    for (size_t row = 0; row < rows.count; row++) {
        for (size_t i = 0; i < columns.count; i++) {
            cells[i].value = sim_mysql_row(&rows, row)[i];
        }
        reader->row(reader->ctx, table, cells, columns.count);
    }
    free(cells);
    text_free(&query);
    sim_mysql_rows_free(&rows);
    sim_mysql_rows_free(&columns);
    return is_done;
}

static bool read_all(void *self, const char *database, const struct sim_db_reader *reader,
                     struct text *error) {
    const struct driver *driver = self;
    struct sim_mysql_rows tables;
    bool is_done = sim_mysql_tables(driver->link, database, &tables, error);
    for (size_t i = 0; is_done && i < tables.count; i++) {
        const text_view *table = sim_mysql_row(&tables, i);
        is_done =
            sim_sql_is_one_of(table[SIM_MYSQL_TABLE_TYPE], "VIEW SEQUENCE") ||
            sim_db_names_have(reader->skipped, table[SIM_MYSQL_TABLE_NAME].ptr) ||
            !sim_sql_is_one_of(table[SIM_MYSQL_TABLE_ENGINE], SIM_MYSQL_LOCAL_ENGINES) ||
            read_table(driver->link, database, table[SIM_MYSQL_TABLE_NAME].ptr, reader, error);
    }
    sim_mysql_rows_free(&tables);
    return is_done;
}

/* The objects that a copy would leave out are all there. */
static bool may_share(void *self, struct text *error) {
    const struct driver *driver = self;
    struct sim_mysql_dump dump = {0};
    bool is_safe =
        sim_mysql_dump_take(driver->link, driver->original, driver->original, NULL, &dump, error);
    if (is_safe && dump.omissions.count > 0) {
        text_format(error,
                    "the exporter could reach other data through %s. Remove it, or let each run "
                    "have a copy, without sink.disposable",
                    dump.omissions.items[0].description);
        is_safe = false;
    }
    sim_mysql_dump_free(&dump);
    return is_safe;
}

/* TRUNCATE fires no triggers, and restarts the table's counter. */
static bool empty(void *self, const char *database, const struct sim_db_names *tables,
                  struct text *error) {
    const struct driver *driver = self;
    bool is_done = true;
    for (size_t i = 0; is_done && i < tables->count; i++) {
        is_done = sim_mysql_run(driver->link, error, "TRUNCATE $n.$n", database, tables->items[i]);
    }
    return is_done;
}

/* --- a database for each run ------------------------------------------------------------------ */

/* False if the query fails. */
static bool is_true(struct sim_mysql_link *link, const char *query, const char *name,
                    struct text *error) {
    struct sim_mysql_rows rows;
    bool result = sim_mysql_select(link, &rows, error, query, name) && text_is(rows.values[0], "1");
    sim_mysql_rows_free(&rows);
    return result;
}

static bool create(void *self, const char *name, const struct sim_db_names *exported,
                   char ret_database[static SIM_DB_NAME_BYTES], struct text *error) {
    struct driver *driver = self;
    struct sim_mysql_dump dump = {0};
    size_t error_len = error->len;
    if (!is_true(driver->link, "SELECT get_lock($t, 0)", name, error)) {
        text_add(error, error->len == error_len ? "another connection holds its lock" : "");
        return false;
    }
    snprintf(ret_database, SIM_DB_NAME_BYTES, "%s", name);
    bool is_done =
        sim_mysql_dump_take(driver->link, driver->original, name, exported, &dump, error) &&
        sim_mysql_dump_load(driver->link, name, &dump, error);
    sim_omissions_free(&driver->omissions);
    driver->omissions = dump.omissions;
    dump.omissions = (struct sim_omissions){0};
    sim_mysql_dump_free(&dump);
    return is_done;
}

static const struct sim_omissions *omissions(void *self) {
    return &((const struct driver *)self)->omissions;
}

static bool exists(const struct driver *driver, const char *name, struct text *error) {
    return is_true(driver->link,
                   "SELECT count(*) FROM information_schema.schemata WHERE schema_name = $t", name,
                   error);
}

static bool is_intact(void *self, const char *name) {
    struct text ignored = {0};
    bool result = exists(self, name, &ignored);
    text_free(&ignored);
    return result;
}

/* An open transaction would block DROP. A session may end by itself before it is killed. */
static bool drop(void *self, const char *name, struct text *error) {
    const struct driver *driver = self;
    struct sim_mysql_rows sessions;
    struct text ignored = {0};
    size_t error_len = error->len;
    if (!exists(driver, name, error) || !sim_mysql_use(driver->link, name, error)) {
        return error->len == error_len;
    }
    sim_mysql_select(driver->link, &sessions, &ignored,
                     "SELECT id FROM information_schema.processlist "
                     "WHERE db = $t AND id <> connection_id()",
                     name);
    for (size_t i = 0; i < sessions.count; i++) {
        sim_mysql_run(driver->link, &ignored, "KILL $s", sessions.values[i].ptr);
    }
    sim_mysql_rows_free(&sessions);
    text_free(&ignored);
    return sim_mysql_run(driver->link, error, "DROP DATABASE IF EXISTS $n", name);
}

static bool list(void *self, struct sim_db_names *names, struct text *error) {
    const struct driver *driver = self;
    struct sim_mysql_rows rows;
    bool is_done = sim_mysql_select(driver->link, &rows, error,
                                    "SELECT schema_name FROM information_schema.schemata");
    for (size_t i = 0; i < rows.count; i++) {
        sim_db_names_add(names, rows.values[i].ptr);
    }
    sim_mysql_rows_free(&rows);
    return is_done;
}

/* A cluster or a replica receives the databases of other servers, but not their locks. */
static bool sees_all_locks(struct sim_mysql_link *link, struct text *error) {
    struct sim_mysql_rows signs;
    bool is_known = sim_mysql_select(
        link, &signs, error,
        "SHOW GLOBAL VARIABLES WHERE value NOT IN ('', 'OFF') AND variable_name IN ('wsrep_on', "
        "'group_replication_group_name', 'ndb_connectstring', 'gtid_slave_pos', 'read_only')");
    bool is_alone = is_known && signs.count == 0;
    sim_mysql_rows_free(&signs);
    return is_alone;
}

static bool is_claimed(void *self, const char *name) {
    const struct driver *driver = self;
    struct text ignored = {0};
    bool is_free = is_true(driver->link, "SELECT is_free_lock($t)", name, &ignored) &&
                   sees_all_locks(driver->link, &ignored);
    text_free(&ignored);
    return !is_free;
}

static bool save(void *self, const char *database, struct text *error) {
    struct driver *driver = self;
    return sim_mysql_dump_take(driver->link, database, database, &(struct sim_db_names){0},
                               &driver->saved, error);
}

static bool restore(void *self, const char *database, struct text *error) {
    struct driver *driver = self;
    return drop(self, database, error) &&
           sim_mysql_dump_load(driver->link, database, &driver->saved, error);
}

const struct sim_db_driver sim_db_mysql = {.library = &sim_mysql_library,
                                           .connect = connect_to,
                                           .disconnect = disconnect,
                                           .read = read_all,
                                           .empty = empty,
                                           .may_share = may_share,
                                           .omissions = omissions,
                                           .is_intact = is_intact,
                                           .create = create,
                                           .drop = drop,
                                           .list = list,
                                           .is_claimed = is_claimed,
                                           .save = save,
                                           .restore = restore};
