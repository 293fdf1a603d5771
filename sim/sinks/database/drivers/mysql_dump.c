/* See mysql_dump.h. */
#include "sim/sinks/database/drivers/mysql_dump.h"

#include "sim/sinks/wire/mysql_names.h"
#include "sim/sinks/wire/mysql_statements.h"

#include <stdlib.h>

enum { INSERT_BYTES = 256 << 10 };

struct sim_mysql_step {
    struct text sql;
    char *view; /* the name of the view that it creates, which may need a later one; or NULL */
};

struct job {
    struct sim_mysql_link *link;
    const char *source, *target;
    struct sim_mysql_dump *dump;
    struct text *error;
    size_t omitted_tables; /* they are the first omissions */
};

static struct text *add_step(struct sim_mysql_dump *dump) {
    dump->steps = sim_must_grow(dump->steps, &dump->capacity, dump->count + 1, sizeof *dump->steps);
    dump->steps[dump->count] = (struct sim_mysql_step){.view = NULL};
    return &dump->steps[dump->count++].sql;
}

/* --- definitions ------------------------------------------------------------------------------ */

/* Only an administrator may name another user in DEFINER=user@host, so the clause is removed. */
static void put_without_definer(struct text *out, text_view sql) {
    size_t at = 0;
    text_view token;
    do {
        token = sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at);
    } while (token.len > 0 && !sim_sql_is_one_of(token, "DEFINER TABLE"));
    if (!sim_sql_is_one_of(token, "DEFINER")) {
        text_put(out, sql);
        return;
    }
    text_put(out, text_between(sql.ptr, token.ptr));
    do {
        token = sim_sql_next_mysql_token(SIM_SQL_MYSQL, sql, &at);
    } while (token.len > 0 &&
             !sim_sql_is_one_of(token, "SQL TRIGGER PROCEDURE FUNCTION AGGREGATE"));
    text_put(out, token.len == 0 ? TEXT_NONE : text_between(token.ptr, sql.ptr + sql.len));
}

/* Without a trigger, writes would silently do less. So one that fails takes its place, with the
 * error for a missing routine, which the proxy recognises. */
static bool add_failing_trigger(const struct job *job, const char *name) {
    struct sim_mysql_rows found;
    bool is_done = sim_mysql_select(
        job->link, &found, job->error,
        "SELECT action_timing, replace(event_manipulation, ',', ' OR '), event_object_table "
        "FROM information_schema.triggers WHERE trigger_schema = $t AND trigger_name = $t",
        job->source, name);
    if (found.count > 0) {
        sim_mysql_format(add_step(job->dump),
                         "CREATE TRIGGER $n $s $s ON $n FOR EACH ROW "
                         "SIGNAL SQLSTATE '42000' SET MYSQL_ERRNO = 1305, MESSAGE_TEXT = $t",
                         name, found.values[0].ptr, found.values[1].ptr, found.values[2].ptr, name);
    }
    sim_mysql_rows_free(&found);
    return is_done;
}

static bool leave_out(const struct job *job, const char *kind, const char *name,
                      const char *reason) {
    sim_omissions_add(&job->dump->omissions, name, "the %s `%s`, which %s", kind, name, reason);
    return strcmp(kind, "trigger") != 0 || add_failing_trigger(job, name);
}

/* `mode`: the sql_mode in which it was written, or NULL. Appends to `obstacle` if it is unsafe. */
static void add_renamed(const struct job *job, text_view sql, const char *mode,
                        struct text *obstacle) {
    struct text plain = {0}, renamed = {0};
    text_view keywords[2];
    bool has_escapes = mode == NULL || strstr(mode, "NO_BACKSLASH_ESCAPES") == NULL;
    enum sim_sql_dialect dialect = has_escapes ? SIM_SQL_MYSQL : SIM_SQL_MYSQL_WITHOUT_ESCAPES;
    put_without_definer(&plain, sql);
    enum sim_mysql_reach reach =
        sim_mysql_rename(dialect, text_all(&plain), job->source, job->target, &renamed);
    if (reach != SIM_MYSQL_ONLY_THE_COPY) {
        text_add(obstacle, reach == SIM_MYSQL_DYNAMIC_SQL ? "builds SQL while it runs"
                                                          : "names another database");
    } else if (!sim_mysql_is_allowed(dialect, text_all(&plain), keywords)) {
        text_format(obstacle, "uses `%.*s%s%.*s`", TEXT_ARG(keywords[0]),
                    keywords[1].len > 0 ? " " : "", TEXT_ARG(keywords[1]));
    } else {
        if (mode != NULL) {
            sim_mysql_format(add_step(job->dump), "SET sql_mode = $t", mode);
        }
        text_put(add_step(job->dump), text_all(&renamed));
    }
    text_free(&plain);
    text_free(&renamed);
}

/* If the connection is lost here, the next statement reports that. */
static bool add_definition(const struct job *job, const char *kind, const char *name) {
    struct sim_mysql_rows shown;
    struct text obstacle = {0}, cause = {0};
    bool has_mode = !sim_sql_is_one_of(text_of(kind), "table view");
    if (!sim_mysql_select(job->link, &shown, &cause, "SHOW CREATE $s $n", kind, name)) {
        text_format(&obstacle, "cannot be read: %s", text_terminate(&cause));
    } else if (shown.count == 0 || shown.width < 2u + has_mode ||
               shown.values[1 + has_mode].ptr == NULL) {
        text_add(&obstacle, "has a definition that the user may not read");
    } else {
        add_renamed(job, shown.values[1 + has_mode], has_mode ? shown.values[1].ptr : NULL,
                    &obstacle);
    }
    if (obstacle.len == 0 && strcmp(kind, "view") == 0) {
        job->dump->steps[job->dump->count - 1].view = sim_must_copy(name);
    }
    bool is_done = obstacle.len == 0 || leave_out(job, kind, name, text_terminate(&obstacle));
    sim_mysql_rows_free(&shown);
    text_free(&obstacle);
    text_free(&cause);
    return is_done;
}

static bool lacks_table(const struct job *job, const char *name) {
    for (size_t i = 0; i < job->omitted_tables; i++) {
        if (strcmp(job->dump->omissions.items[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* `query` gets the source, and lists kinds, names, and the table that each belongs to or ''. */
static bool add_definitions(const struct job *job, const char *query) {
    struct sim_mysql_rows found;
    bool is_done = sim_mysql_select(job->link, &found, job->error, query, job->source);
    for (size_t i = 0; is_done && i < found.count; i++) {
        const text_view *row = sim_mysql_row(&found, i);
        is_done = lacks_table(job, row[2].ptr) || add_definition(job, row[0].ptr, row[1].ptr);
    }
    sim_mysql_rows_free(&found);
    return is_done;
}

/* --- rows ------------------------------------------------------------------------------------- */

/* The server writes each value as SQL. A float would lose digits as text. */
static void put_literal_of(struct text *out, const text_view *column) {
    text_view type = column[SIM_MYSQL_COLUMN_TYPE];
    const char *name = column[SIM_MYSQL_COLUMN_NAME].ptr;
    if (sim_sql_is_one_of(type, "binary varbinary tinyblob blob mediumblob longblob vector "
                                "geometry point linestring polygon multipoint multilinestring "
                                "multipolygon geometrycollection geomcollection")) {
        sim_mysql_format(out, "if($n IS NULL, 'NULL', concat('x''', hex($n), ''''))", name, name);
    } else if (sim_sql_is_one_of(type, "float bit")) {
        sim_mysql_format(out, "coalesce($n + 0$s, 'NULL')", name, text_is(type, "bit") ? "" : "e0");
    } else {
        sim_mysql_format(out, "quote(convert($n USING utf8mb4))", name);
    }
}

static void add_inserts(struct sim_mysql_dump *dump, const char *table, const char *names,
                        const struct sim_mysql_rows *rows) {
    struct text *insert = NULL;
    for (size_t i = 0; i < rows->count; i++) {
        if (insert == NULL || insert->len > INSERT_BYTES) {
            insert = add_step(dump);
            sim_mysql_format(insert, "INSERT INTO $n ($s) VALUES ", table, names);
        } else {
            text_add(insert, ",");
        }
        for (size_t column = 0; column < rows->width; column++) {
            text_add(insert, column == 0 ? "(" : ",");
            text_put(insert, sim_mysql_row(rows, i)[column]);
        }
        text_add(insert, ")");
    }
}

static bool add_rows(const struct job *job, const char *table) {
    struct sim_mysql_rows columns, rows = {0};
    struct text names = {0}, literals = {0};
    bool is_done = sim_mysql_columns(job->link, job->source, table, &columns, job->error);
    for (size_t i = 0; i < columns.count; i++) {
        const text_view *column = sim_mysql_row(&columns, i);
        if (column[SIM_MYSQL_COLUMN_FORMULA].len == 0) {
            const char *comma = names.len > 0 ? "," : "";
            sim_mysql_format(&names, "$s$n", comma, column[SIM_MYSQL_COLUMN_NAME].ptr);
            text_add(&literals, comma);
            put_literal_of(&literals, column);
        }
    }
    is_done = is_done && sim_mysql_select(job->link, &rows, job->error, "SELECT $s FROM $n",
                                          text_terminate(&literals), table);
    for (size_t i = 0; is_done && i < rows.count * rows.width; i++) {
        if (rows.values[i].ptr == NULL) {
            text_format(job->error, "a value in TABLE `%s` is too large for max_allowed_packet",
                        table);
            is_done = false;
        }
    }
    add_inserts(job->dump, table, text_terminate(&names), &rows);
    sim_mysql_rows_free(&columns);
    sim_mysql_rows_free(&rows);
    text_free(&names);
    text_free(&literals);
    return is_done;
}

/* --- the whole database ----------------------------------------------------------------------- */

static bool add_table(struct job *job, const text_view *table, bool has_rows) {
    const char *name = table[SIM_MYSQL_TABLE_NAME].ptr;
    if (text_is(table[SIM_MYSQL_TABLE_TYPE], "VIEW")) {
        return true;
    }
    bool is_done = sim_sql_is_one_of(table[SIM_MYSQL_TABLE_ENGINE], SIM_MYSQL_LOCAL_ENGINES)
                       ? add_definition(job, "table", name)
                       : leave_out(job, "table", name, "may store its rows elsewhere");
    job->omitted_tables = job->dump->omissions.count;
    return is_done && (!has_rows || lacks_table(job, name) || add_rows(job, name));
}

static bool add_database(const struct job *job) {
    struct sim_mysql_rows found;
    bool is_done = sim_mysql_select(job->link, &found, job->error,
                                    "SELECT @@character_set_database, @@collation_database");
    if (is_done) {
        sim_mysql_format(add_step(job->dump), "CREATE DATABASE $n CHARACTER SET $t COLLATE $t",
                         job->target, found.values[0].ptr, found.values[1].ptr);
    }
    sim_mysql_rows_free(&found);
    return is_done;
}

/* Triggers come after the rows, so that copying does not fire them. */
static bool add_all(struct job *job, const struct sim_db_names *without_rows) {
    struct sim_mysql_rows tables = {0};
    bool is_done =
        add_database(job) && sim_mysql_tables(job->link, job->source, &tables, job->error);
    for (size_t i = 0; is_done && i < tables.count; i++) {
        const text_view *table = sim_mysql_row(&tables, i);
        bool has_rows = without_rows != NULL &&
                        !sim_db_names_have(without_rows, table[SIM_MYSQL_TABLE_NAME].ptr);
        is_done = add_table(job, table, has_rows);
    }
    sim_mysql_rows_free(&tables);
    return is_done &&
           add_definitions(job, "SELECT lower(routine_type), routine_name, '' FROM "
                                "information_schema.routines WHERE routine_schema = $t") &&
           add_definitions(job, "SELECT 'trigger', trigger_name, event_object_table "
                                "FROM information_schema.triggers "
                                "WHERE trigger_schema = $t ORDER BY action_order") &&
           add_definitions(job, "SELECT 'view', table_name, '' FROM information_schema.tables "
                                "WHERE table_schema = $t AND table_type = 'VIEW' ORDER BY 2");
}

bool sim_mysql_dump_take(struct sim_mysql_link *link, const char *source, const char *target,
                         const struct sim_db_names *without_rows, struct sim_mysql_dump *dump,
                         struct text *error) {
    struct job job = {link, source, target, dump, error, 0};
    struct text ignored = {0};
    sim_mysql_dump_free(dump);
    bool is_done = sim_mysql_use(link, source, error) &&
                   sim_mysql_run(link, error, "START TRANSACTION READ ONLY") &&
                   add_all(&job, without_rows);
    is_done = sim_mysql_run(link, is_done ? error : &ignored, "ROLLBACK") && is_done;
    text_free(&ignored);
    return is_done;
}

/* In rounds, for as long as one more view can be created. */
static void load_views(struct sim_mysql_link *link, struct sim_mysql_dump *dump, size_t first) {
    bool *exists = sim_must_zeros(dump->count + 1);
    struct text ignored = {0};
    for (bool has_created = true; has_created;) {
        has_created = false;
        for (size_t i = first; i < dump->count; i++) {
            if (!exists[i] && sim_mysql_send(link, text_all(&dump->steps[i].sql), &ignored)) {
                exists[i] = has_created = true;
            }
        }
    }
    for (size_t i = first; i < dump->count; i++) {
        if (!exists[i]) {
            sim_omissions_add(&dump->omissions, dump->steps[i].view,
                              "the view `%s`, which needs a missing object or privilege",
                              dump->steps[i].view);
        }
    }
    text_free(&ignored);
    free(exists);
}

/* This is the first step. */
static bool create_database(struct sim_mysql_link *link, const struct sim_mysql_dump *dump,
                            struct text *error) {
    bool is_done = sim_mysql_send(link, text_all(&dump->steps[0].sql), error);
    if (!is_done && sim_mysql_was_denied(link)) {
        text_add(error, "; the user needs GRANT ALL ON `waggle\\_%`.* to create a database for "
                        "each run. " SIM_DB_ASK_FOR_CONSENT);
    }
    return is_done;
}

bool sim_mysql_dump_load(struct sim_mysql_link *link, const char *target,
                         struct sim_mysql_dump *dump, struct text *error) {
    struct text ignored = {0};
    bool is_done = create_database(link, dump, error) && sim_mysql_use(link, target, error);
    size_t at = 1;
    for (; is_done && at < dump->count && dump->steps[at].view == NULL; at++) {
        is_done = sim_mysql_send(link, text_all(&dump->steps[at].sql), error);
    }
    is_done = sim_mysql_reset_mode(link, is_done ? error : &ignored) && is_done;
    text_free(&ignored);
    if (is_done) {
        load_views(link, dump, at);
    }
    return is_done;
}

void sim_mysql_dump_free(struct sim_mysql_dump *dump) {
    for (size_t i = 0; i < dump->count; i++) {
        text_free(&dump->steps[i].sql);
        free(dump->steps[i].view);
    }
    sim_omissions_free(&dump->omissions);
    free(dump->steps);
    *dump = (struct sim_mysql_dump){0};
}
