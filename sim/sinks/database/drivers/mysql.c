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

static bool read_all(void *self, const char *database, const struct sim_db_reader *reader,
                     struct text *error) {
    const struct driver *driver = self;
    return sim_mysql_read(driver->link, database, reader, error);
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
                                           .scripts = &sim_mysql_scripts,
                                           .omissions = omissions,
                                           .is_intact = is_intact,
                                           .create = create,
                                           .drop = drop,
                                           .list = list,
                                           .is_claimed = is_claimed,
                                           .save = save,
                                           .restore = restore};
