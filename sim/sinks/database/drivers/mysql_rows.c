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
    const struct sim_mysql_rows *foreign_keys;
    struct text query;
    struct sim_db_cell *cells;
    size_t count;
    struct sim_db_names names; /* of the parents' cells */
};

static void add_parent_cell(struct selection *s, const text_view *key, const text_view *about) {
    const char *column = about[SIM_MYSQL_COLUMN_NAME].ptr;
    struct sim_db_cell cell = {.flags = SIM_CELL_OF_PARENT};
    cell.flags |= text_is(about[SIM_MYSQL_COLUMN_TYPE], "bigint") ? SIM_CELL_ONLY_IF_KEY : 0;
    struct text name = {0};
    text_format(&name, "%s" SIM_ARROW "%s", key[SIM_MYSQL_FOREIGN_KEY].ptr, column);
    size_t index = sim_db_names_add(&s->names, text_terminate(&name));
    cell.name = s->names.items[index];
    for (size_t i = 0; i < s->count; i++) {
        cell.is_key |= s->cells[i].is_key && text_is(key[SIM_MYSQL_FOREIGN_KEY], s->cells[i].name);
    }
    s->cells = sim_must_realloc(s->cells, (s->count + 1) * sizeof cell);
    s->cells[s->count++] = cell;
    sim_mysql_format(&s->query, ", (SELECT min(p.$n) FROM $n.$n p WHERE p.$n = t.$n)", column,
                     s->database, key[SIM_MYSQL_PARENT].ptr, key[SIM_MYSQL_PARENT_KEY].ptr,
                     key[SIM_MYSQL_FOREIGN_KEY].ptr);
    text_free(&name);
}

static bool is_foreign_key(const struct selection *s, text_view table, text_view column) {
    bool is_found = false;
    for (size_t i = 0; i < s->foreign_keys->count; i++) {
        const text_view *key = sim_mysql_row(s->foreign_keys, i);
        is_found |= text_equal(key[SIM_MYSQL_CHILD], table) &&
                    text_equal(key[SIM_MYSQL_FOREIGN_KEY], column);
    }
    return is_found;
}

/* The parent's other unique columns, or else its `bigint` ones. */
static bool add_parent(struct selection *s, const text_view *key, struct text *error) {
    struct sim_mysql_rows columns;
    bool is_done =
        sim_mysql_columns(s->link, s->database, key[SIM_MYSQL_PARENT].ptr, &columns, error);
    for (size_t pass = 0, before = s->count; pass < 2 && s->count == before; pass++) {
        for (size_t i = 0; i < columns.count; i++) {
            const text_view *column = sim_mysql_row(&columns, i);
            if ((pass == 0 ? text_is(column[SIM_MYSQL_COLUMN_IS_KEY], "1")
                           : text_is(column[SIM_MYSQL_COLUMN_TYPE], "bigint")) &&
                !text_equal(column[SIM_MYSQL_COLUMN_NAME], key[SIM_MYSQL_PARENT_KEY]) &&
                !is_foreign_key(s, key[SIM_MYSQL_PARENT], column[SIM_MYSQL_COLUMN_NAME]) &&
                generator_of(column) == NULL) {
                add_parent_cell(s, key, column);
            }
        }
    }
    sim_mysql_rows_free(&columns);
    return is_done;
}

static void pass_rows(const struct selection *s, const struct sim_mysql_rows *rows,
                      const char *table, const struct sim_db_reader *reader) {
    struct sim_db_cell *cells = sim_must_zeros((s->count + 1) * sizeof *cells);
    for (size_t row = 0; row < rows->count; row++) {
        for (size_t i = 0; i < s->count; i++) {
            cells[i] = s->cells[i];
            cells[i].value = sim_mysql_row(rows, row)[i];
        }
        reader->row(reader->ctx, table, cells, sim_keep_natural_keys(cells, s->count));
    }
    free(cells);
}

static bool read_table(struct selection s, const char *table, const struct sim_db_reader *reader,
                       struct text *error) {
    struct sim_mysql_rows columns, rows = {0};
    bool is_done = sim_mysql_columns(s.link, s.database, table, &columns, error);
    s.cells = sim_must_zeros((columns.count + 1) * sizeof *s.cells);
    describe_cells(&columns, s.cells);
    for (; s.count < columns.count; s.count++) {
        sim_mysql_format(&s.query, "$s$n", s.count == 0 ? "SELECT " : ", ", s.cells[s.count].name);
    }
    for (size_t i = 0; is_done && i < s.foreign_keys->count; i++) {
        const text_view *key = sim_mysql_row(s.foreign_keys, i);
        is_done = !text_is(key[SIM_MYSQL_CHILD], table) || add_parent(&s, key, error);
    }
    sim_mysql_format(&s.query, " FROM $n.$n t", s.database, table);
    if (reader->most_rows > 0) {
        text_format(&s.query, " LIMIT %u", reader->most_rows);
    }
    is_done = is_done && sim_mysql_select(s.link, &rows, error, "$s", text_terminate(&s.query));
    pass_rows(&s, &rows, table, reader);
    free(s.cells);
    text_free(&s.query);
    sim_db_names_free(&s.names);
    sim_mysql_rows_free(&rows);
    sim_mysql_rows_free(&columns);
    return is_done;
}

bool sim_mysql_read(struct sim_mysql_link *link, const char *database,
                    const struct sim_db_reader *reader, struct text *error) {
    struct sim_mysql_rows tables, foreign_keys = {0};
    struct selection selection = {link, database, .foreign_keys = &foreign_keys};
    bool is_done = sim_mysql_tables(link, database, &tables, error) &&
                   sim_mysql_foreign_keys(link, database, &foreign_keys, error);
    for (size_t i = 0; is_done && i < tables.count; i++) {
        const text_view *table = sim_mysql_row(&tables, i);
        is_done =
            sim_sql_is_one_of(table[SIM_MYSQL_TABLE_TYPE], "VIEW SEQUENCE") ||
            sim_db_names_have(reader->skipped, table[SIM_MYSQL_TABLE_NAME].ptr) ||
            !sim_sql_is_one_of(table[SIM_MYSQL_TABLE_ENGINE], SIM_MYSQL_LOCAL_ENGINES) ||
            read_table(selection, table[SIM_MYSQL_TABLE_NAME].ptr, reader, error);
    }
    sim_mysql_rows_free(&tables);
    sim_mysql_rows_free(&foreign_keys);
    return is_done;
}
