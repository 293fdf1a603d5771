/* See mysql_dump.h. */
#include "sim/sinks/database/drivers/mysql_dump.h"

#include "sim/sinks/wire/mysql_names.h"

#include <stdlib.h>

enum { INSERT_BYTES = 256 << 10 };

struct sim_mysql_step {
    struct text sql;
    bool is_view; /* it may need a view that comes later */
};

struct job {
    struct sim_mysql_link *link;
    const char *source, *target;
    struct sim_mysql_dump *dump;
    struct text *error;
};

static struct text *add_step(struct sim_mysql_dump *dump) {
    dump->steps = sim_must_grow(dump->steps, &dump->capacity, dump->count + 1, sizeof *dump->steps);
    dump->steps[dump->count] = (struct sim_mysql_step){.is_view = false};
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

static bool cannot_copy(const struct job *job, const char *kind, const char *name,
                        const char *reason) {
    text_format(job->error, "%s `%s` cannot be copied safely, because %s", kind, name, reason);
    return false;
}

/* `mode`: the sql_mode in which it was written, or NULL. */
static bool add_renamed(const struct job *job, const char *kind, const char *name, text_view sql,
                        const char *mode) {
    struct text plain = {0};
    bool has_escapes = mode == NULL || strstr(mode, "NO_BACKSLASH_ESCAPES") == NULL;
    if (mode != NULL) {
        sim_mysql_format(add_step(job->dump), "SET sql_mode = $t", mode);
    }
    put_without_definer(&plain, sql);
    enum sim_mysql_reach reach =
        sim_mysql_rename(has_escapes ? SIM_SQL_MYSQL : SIM_SQL_MYSQL_WITHOUT_ESCAPES,
                         text_all(&plain), job->source, job->target, add_step(job->dump));
    job->dump->steps[job->dump->count - 1].is_view = strcmp(kind, "VIEW") == 0;
    text_free(&plain);
    return reach == SIM_MYSQL_ONLY_THE_COPY ||
           cannot_copy(job, kind, name,
                       reach == SIM_MYSQL_DYNAMIC_SQL ? "it builds SQL while it runs"
                                                      : "it names another database");
}

static bool add_definition(const struct job *job, const char *kind, const char *name) {
    struct sim_mysql_rows shown;
    bool has_mode = !sim_sql_is_one_of(text_of(kind), "TABLE VIEW");
    bool is_done = sim_mysql_select(job->link, &shown, job->error, "SHOW CREATE $s $n", kind, name);
    if (is_done && (shown.count == 0 || shown.width < 2u + has_mode ||
                    shown.values[1 + has_mode].ptr == NULL)) {
        is_done = cannot_copy(job, kind, name, "the user may not read its definition");
    }
    is_done = is_done && add_renamed(job, kind, name, shown.values[1 + has_mode],
                                     has_mode ? shown.values[1].ptr : NULL);
    sim_mysql_rows_free(&shown);
    return is_done;
}

/* `query` gets the source, and lists kinds and names. */
static bool add_definitions(const struct job *job, const char *query) {
    struct sim_mysql_rows found;
    bool is_done = sim_mysql_select(job->link, &found, job->error, query, job->source);
    for (size_t i = 0; is_done && i < found.count; i++) {
        const text_view *row = sim_mysql_row(&found, i);
        is_done = add_definition(job, row[0].ptr, row[1].ptr);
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
        is_done = rows.values[i].ptr != NULL ||
                  cannot_copy(job, "TABLE", table, "a value is too large for max_allowed_packet");
    }
    add_inserts(job->dump, table, text_terminate(&names), &rows);
    sim_mysql_rows_free(&columns);
    sim_mysql_rows_free(&rows);
    text_free(&names);
    text_free(&literals);
    return is_done;
}

/* --- the whole database ----------------------------------------------------------------------- */

static bool add_table(const struct job *job, const text_view *table, bool has_rows) {
    const char *name = table[SIM_MYSQL_TABLE_NAME].ptr;
    if (text_is(table[SIM_MYSQL_TABLE_TYPE], "VIEW")) {
        return true;
    }
    if (!sim_sql_is_one_of(table[SIM_MYSQL_TABLE_ENGINE],
                           "InnoDB MyISAM Aria MEMORY CSV ARCHIVE BLACKHOLE ROCKSDB")) {
        return cannot_copy(job, "TABLE", name, "its engine may store the rows elsewhere");
    }
    return add_definition(job, "TABLE", name) && (!has_rows || add_rows(job, name));
}

static bool add_database(const struct job *job) {
    struct sim_mysql_rows found;
    bool is_done = sim_mysql_select(job->link, &found, job->error,
                                    "SELECT @@character_set_database, @@collation_database");
    if (is_done) {
        sim_mysql_format(add_step(job->dump), "CREATE DATABASE $n CHARACTER SET $t COLLATE $t",
                         job->target, found.values[0].ptr, found.values[1].ptr);
        sim_mysql_format(add_step(job->dump), "USE $n", job->target);
    }
    sim_mysql_rows_free(&found);
    return is_done;
}

/* Triggers come after the rows, so that copying does not fire them. */
static bool add_all(const struct job *job, const struct sim_db_names *without_rows) {
    struct sim_mysql_rows tables = {0};
    bool is_done =
        add_database(job) && sim_mysql_tables(job->link, job->source, &tables, job->error);
    for (size_t i = 0; is_done && i < tables.count; i++) {
        const text_view *table = sim_mysql_row(&tables, i);
        is_done = add_table(job, table,
                            !sim_db_names_have(without_rows, table[SIM_MYSQL_TABLE_NAME].ptr));
    }
    sim_mysql_rows_free(&tables);
    return is_done &&
           add_definitions(job, "SELECT routine_type, routine_name FROM "
                                "information_schema.routines WHERE routine_schema = $t") &&
           add_definitions(job, "SELECT 'TRIGGER', trigger_name FROM information_schema.triggers "
                                "WHERE trigger_schema = $t ORDER BY action_order") &&
           add_definitions(job, "SELECT 'VIEW', table_name FROM information_schema.tables "
                                "WHERE table_schema = $t AND table_type = 'VIEW' ORDER BY 2");
}

bool sim_mysql_dump_take(struct sim_mysql_link *link, const char *source, const char *target,
                         const struct sim_db_names *without_rows, struct sim_mysql_dump *dump,
                         struct text *error) {
    struct job job = {link, source, target, dump, error};
    struct text ignored = {0};
    sim_mysql_dump_free(dump);
    bool is_done = sim_mysql_run(link, error, "USE $n", source) &&
                   sim_mysql_run(link, error, "START TRANSACTION READ ONLY") &&
                   add_all(&job, without_rows);
    is_done = sim_mysql_run(link, is_done ? error : &ignored, "ROLLBACK") && is_done;
    text_free(&ignored);
    return is_done;
}

/* In rounds, for as long as one more view can be created. */
static bool load_views(struct sim_mysql_link *link, const struct sim_mysql_dump *dump, size_t first,
                       struct text *error) {
    bool *exists = sim_must_zeros(dump->count + 1);
    size_t left = dump->count - first, error_len = error->len;
    for (size_t before = SIZE_MAX; left > 0 && left < before;) {
        before = left;
        for (size_t i = first; i < dump->count; i++) {
            if (!exists[i]) {
                error->len = error_len;
                exists[i] = sim_mysql_send(link, text_all(&dump->steps[i].sql), error);
                left -= exists[i];
            }
        }
    }
    free(exists);
    return left == 0;
}

bool sim_mysql_dump_load(struct sim_mysql_link *link, const struct sim_mysql_dump *dump,
                         struct text *error) {
    struct text ignored = {0};
    bool is_done = true;
    size_t at = 0;
    for (; is_done && at < dump->count && !dump->steps[at].is_view; at++) {
        is_done = sim_mysql_send(link, text_all(&dump->steps[at].sql), error);
    }
    is_done = sim_mysql_reset_mode(link, is_done ? error : &ignored) && is_done;
    text_free(&ignored);
    return is_done && load_views(link, dump, at, error);
}

void sim_mysql_dump_free(struct sim_mysql_dump *dump) {
    for (size_t i = 0; i < dump->count; i++) {
        text_free(&dump->steps[i].sql);
    }
    free(dump->steps);
    *dump = (struct sim_mysql_dump){0};
}
