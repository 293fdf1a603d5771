/* Reads the rows of all tables (mysql_link.h). */
#include "sim/sinks/database/drivers/mysql_link.h"
#include "sim/sinks/wire/mysql_statements.h"

#include <stdlib.h>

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

struct selection {
    struct sim_mysql_link *link;
    const char *database;
    const struct sim_mysql_rows *tables, *foreign_keys, *key_parts;
    struct text query;
    struct sim_db_cell *cells;
    size_t count;
    struct sim_db_names names; /* of the parents' cells */
};

/* A foreign key of the table that is being read, or of one of its ancestors. */
struct link {
    const text_view *key;
    const char *name, *expression; /* of its cell */
    bool is_key;
    uint32_t depth; /* 0 in the table itself */
};

static void add_cell(struct selection *s, struct sim_db_cell cell, const char *expression) {
    size_t index = sim_db_names_add(&s->names, cell.name);
    cell.name = s->names.items[index];
    s->cells = sim_must_realloc(s->cells, (s->count + 1) * sizeof cell);
    s->cells[s->count++] = cell;
    text_format(&s->query, ", %s", expression);
}

/* NULL if the column is none. */
static const text_view *foreign_key_of(const struct selection *s, text_view table,
                                       text_view column) {
    for (size_t i = 0; i < s->foreign_keys->count; i++) {
        const text_view *key = sim_mysql_row(s->foreign_keys, i);
        if (text_equal(key[SIM_MYSQL_CHILD], table) &&
            text_equal(key[SIM_MYSQL_FOREIGN_KEY], column)) {
            return key;
        }
    }
    return NULL;
}

static bool add_parent(struct selection *s, struct link link, struct text *error);

/* NOLINTNEXTLINE(misc-no-recursion): limited by SIM_DB_ANCESTORS_MAX */
static bool add_parent_cell(struct selection *s, struct link link, const text_view *about,
                            struct text *error) {
    text_view column = about[SIM_MYSQL_COLUMN_NAME], type = about[SIM_MYSQL_COLUMN_TYPE];
    const text_view *own_key = foreign_key_of(s, link.key[SIM_MYSQL_PARENT], column);
    bool only_if_key = own_key == NULL ? text_is(type, "bigint")
                                       : generator_of(about) != NULL ||
                                             !sim_sql_is_one_of(type, "char varchar");
    struct text name = {0}, expression = {0};
    text_format(&name, "%s" SIM_ARROW "%s", link.name, column.ptr);
    sim_mysql_format(&expression, "(SELECT min(p.$n) FROM $n.$n p WHERE p.$n = $s)", column.ptr,
                     s->database, link.key[SIM_MYSQL_PARENT].ptr,
                     link.key[SIM_MYSQL_PARENT_KEY].ptr, link.expression);
    struct sim_db_cell cell = {.name = text_terminate(&name), .is_key = link.is_key};
    cell.flags = SIM_CELL_OF_PARENT | (only_if_key ? SIM_CELL_ONLY_IF_KEY : 0u) |
                 (own_key != NULL || link.depth > 0 ? SIM_CELL_OF_LINK : 0u);
    add_cell(s, cell, text_terminate(&expression));
    struct link next = {own_key, name.ptr, expression.ptr, link.is_key, link.depth + 1};
    bool is_done =
        own_key == NULL || next.depth == SIM_DB_ANCESTORS_MAX || add_parent(s, next, error);
    text_free(&name);
    text_free(&expression);
    return is_done;
}

static bool is_plain(const struct selection *s, const text_view *key, const text_view *column) {
    return !text_equal(column[SIM_MYSQL_COLUMN_NAME], key[SIM_MYSQL_PARENT_KEY]) &&
           foreign_key_of(s, key[SIM_MYSQL_PARENT], column[SIM_MYSQL_COLUMN_NAME]) == NULL &&
           generator_of(column) == NULL;
}

/* The parent's other unique columns, or else its `bigint` ones, and its unique foreign keys. */
/* NOLINTNEXTLINE(misc-no-recursion): limited by SIM_DB_ANCESTORS_MAX */
static bool add_parent(struct selection *s, struct link link, struct text *error) {
    struct sim_mysql_rows columns;
    text_view parent = link.key[SIM_MYSQL_PARENT];
    bool is_done = sim_mysql_columns(s->link, s->database, parent.ptr, &columns, error);
    bool has_key = false;
    for (size_t i = 0; i < columns.count; i++) {
        const text_view *column = sim_mysql_row(&columns, i);
        has_key |= text_is(column[SIM_MYSQL_COLUMN_IS_KEY], "1") && is_plain(s, link.key, column);
    }
    for (size_t i = 0; is_done && i < columns.count; i++) {
        const text_view *column = sim_mysql_row(&columns, i);
        bool is_unique = text_is(column[SIM_MYSQL_COLUMN_IS_KEY], "1");
        if (is_plain(s, link.key, column)
                ? is_unique || (!has_key && text_is(column[SIM_MYSQL_COLUMN_TYPE], "bigint"))
                : is_unique && foreign_key_of(s, parent, column[SIM_MYSQL_COLUMN_NAME]) != NULL) {
            is_done = add_parent_cell(s, link, column, error);
        }
    }
    sim_mysql_rows_free(&columns);
    return is_done;
}

static bool add_foreign_key(struct selection *s, const text_view *key, struct text *error) {
    struct text expression = {0};
    sim_mysql_format(&expression, "t.$n", key[SIM_MYSQL_FOREIGN_KEY].ptr);
    struct link link = {key, key[SIM_MYSQL_FOREIGN_KEY].ptr, text_terminate(&expression), false, 0};
    for (size_t i = 0; i < s->count; i++) {
        link.is_key |= s->cells[i].is_key && strcmp(link.name, s->cells[i].name) == 0;
    }
    bool is_done = add_parent(s, link, error);
    text_free(&expression);
    return is_done;
}

/* With `foreign_key_checks = 0`, a row may lack its parent. */
static void add_orphan_mark(struct selection *s, size_t first) {
    const char *parent = sim_mysql_row(s->key_parts, first)[SIM_MYSQL_PARENT].ptr;
    struct text name = {0}, is_set = {0}, is_equal = {0}, expression = {0};
    for (size_t i = first; i < s->key_parts->count; i++) {
        const text_view *part = sim_mysql_row(s->key_parts, i);
        const char *column = part[SIM_MYSQL_FOREIGN_KEY].ptr;
        if (i > first && text_is(part[SIM_MYSQL_PART], "1")) {
            break;
        }
        text_format(&name, "%s%s", i == first ? SIM_ORPHAN : ", ", column);
        sim_mysql_format(&is_set, "t.$n IS NOT NULL AND ", column);
        sim_mysql_format(&is_equal, "$sp.$n = t.$n", i == first ? "" : " AND ",
                         part[SIM_MYSQL_PARENT_KEY].ptr, column);
    }
    sim_mysql_format(&expression, "IF($sNOT EXISTS (SELECT 1 FROM $n.$n p WHERE $s), $t, NULL)",
                     text_terminate(&is_set), s->database, parent, text_terminate(&is_equal),
                     parent);
    add_cell(s, (struct sim_db_cell){.name = text_terminate(&name), .flags = SIM_ORPHAN_FLAGS},
             text_terminate(&expression));
    text_free(&name);
    text_free(&is_set);
    text_free(&is_equal);
    text_free(&expression);
}

static bool has_table(const struct selection *s, text_view name) {
    bool is_found = false;
    for (size_t i = 0; i < s->tables->count; i++) {
        is_found |= text_equal(sim_mysql_row(s->tables, i)[SIM_MYSQL_TABLE_NAME], name);
    }
    return is_found;
}

struct streamed_table {
    const struct selection *selection;
    const char *name;
    const struct sim_db_reader *reader;
    struct sim_db_cell *cells; /* of the current row */
};

static void pass_streamed_row(void *ctx, const text_view *row) {
    const struct streamed_table *table = ctx;
    size_t count = table->selection->count;
    for (size_t i = 0; i < count; i++) {
        table->cells[i] = table->selection->cells[i];
        table->cells[i].value = row[i];
    }
    table->reader->row(table->reader->ctx, table->name, table->cells,
                       sim_keep_natural_keys(table->cells, count));
}

static bool read_table(struct selection s, const char *table, const struct sim_db_reader *reader,
                       struct text *error) {
    struct sim_mysql_rows columns;
    bool is_done = sim_mysql_columns(s.link, s.database, table, &columns, error);
    s.cells = sim_must_zeros((columns.count + 1) * sizeof *s.cells);
    describe_cells(&columns, s.cells);
    for (; s.count < columns.count; s.count++) {
        sim_mysql_format(&s.query, "$s$n", s.count == 0 ? "SELECT " : ", ", s.cells[s.count].name);
    }
    for (size_t i = 0; is_done && i < s.foreign_keys->count; i++) {
        const text_view *key = sim_mysql_row(s.foreign_keys, i);
        is_done = !text_is(key[SIM_MYSQL_CHILD], table) || add_foreign_key(&s, key, error);
    }
    for (size_t i = 0; i < s.key_parts->count; i++) {
        const text_view *part = sim_mysql_row(s.key_parts, i);
        if (text_is(part[SIM_MYSQL_CHILD], table) && text_is(part[SIM_MYSQL_PART], "1") &&
            has_table(&s, part[SIM_MYSQL_PARENT])) {
            add_orphan_mark(&s, i);
        }
    }
    sim_mysql_format(&s.query, " FROM $n.$n t", s.database, table);
    if (reader->most_rows > 0) {
        text_format(&s.query, " LIMIT %u", reader->most_rows);
    }
    struct streamed_table streamed = {&s, table, reader,
                                      sim_must_zeros((s.count + 1) * sizeof *s.cells)};
    is_done = is_done &&
              sim_mysql_stream(s.link, text_all(&s.query), pass_streamed_row, &streamed, error);
    free(streamed.cells);
    free(s.cells);
    text_free(&s.query);
    sim_db_names_free(&s.names);
    sim_mysql_rows_free(&columns);
    return is_done;
}

bool sim_mysql_read(struct sim_mysql_link *link, const char *database,
                    const struct sim_db_reader *reader, struct text *error) {
    struct sim_mysql_rows tables, foreign_keys = {0}, key_parts = {0};
    struct selection selection = {link, database, &tables, &foreign_keys, .key_parts = &key_parts};
    bool is_done = sim_mysql_tables(link, database, &tables, error) &&
                   sim_mysql_foreign_keys(link, database, &foreign_keys, error) &&
                   sim_mysql_foreign_key_parts(link, database, &key_parts, error);
    for (size_t i = 0; is_done && i < tables.count; i++) {
        const text_view *table = sim_mysql_row(&tables, i);
        is_done =
            sim_sql_is_one_of(table[SIM_MYSQL_TABLE_TYPE], "VIEW SEQUENCE") ||
            !sim_db_reader_takes(reader, table[SIM_MYSQL_TABLE_NAME].ptr) ||
            !sim_sql_is_one_of(table[SIM_MYSQL_TABLE_ENGINE], SIM_MYSQL_LOCAL_ENGINES) ||
            read_table(selection, table[SIM_MYSQL_TABLE_NAME].ptr, reader, error);
    }
    sim_mysql_rows_free(&tables);
    sim_mysql_rows_free(&foreign_keys);
    sim_mysql_rows_free(&key_parts);
    return is_done;
}
