/* See postgresql_rows.h. */
#include "sim/sinks/database/drivers/postgresql_rows.h"

#include "sim/sinks/database/drivers/postgresql_catalog.h"

#include <stdlib.h>

/* Of sim_pg_columns. */
enum { NAME, LABEL, COLUMN, IS_KEY, GENERATED, IS_BINARY, IS_READABLE, SELECTION };
enum { FOREIGN_KEY = 10, ONLY_IF_KEY, OF_LINK }; /* of a parent's column; otherwise 0 and false */
enum { FETCHED_ROWS = 500 };
#define OF_ORPHAN "32767" /* in place of a foreign key, for the mark of a missing parent */

static uint32_t flags_of(const char *const *column) {
    if (strcmp(column[FOREIGN_KEY], OF_ORPHAN) == 0) {
        return SIM_ORPHAN_FLAGS;
    }
    return (column[FOREIGN_KEY][0] != '0' ? SIM_CELL_OF_PARENT : 0u) |
           (column[ONLY_IF_KEY][0] == 't' ? SIM_CELL_ONLY_IF_KEY : 0u) |
           (column[OF_LINK][0] == 't' ? SIM_CELL_OF_LINK : 0u);
}

/* From `\x` and pairs of digits. */
static text_view decode_bytes(const char *hex, struct text *out) {
    out->len = 0;
    for (hex += 2; hex[0] != '\0' && hex[1] != '\0'; hex += 2) {
        char byte = (char)strtol((char[]){hex[0], hex[1], 0}, NULL, 16);
        text_put(out, (text_view){&byte, 1});
    }
    text_terminate(out);
    return text_all(out);
}

static void pass_rows(const struct sim_pg_rows *rows, const struct sim_pg_rows *columns,
                      size_t first, const struct sim_db_reader *reader) {
    struct sim_db_cell *cells = sim_must_zeros(rows->width * sizeof *cells);
    struct text *decoded = sim_must_zeros(rows->width * sizeof *decoded);
    for (size_t i = 0; i < rows->count; i++) {
        for (size_t k = 0; k < rows->width; k++) {
            const char *const *column = sim_pg_row(columns, first + k);
            const char *value = sim_pg_row(rows, i)[k];
            cells[k] = (struct sim_db_cell){.name = column[COLUMN],
                                            .is_key = column[IS_KEY][0] == 't',
                                            .generated = column[GENERATED],
                                            .flags = flags_of(column)};
            if (value != NULL) {
                cells[k].value = column[IS_BINARY][0] == 't' ? decode_bytes(value, &decoded[k])
                                                             : text_of(value);
            }
        }
        reader->row(reader->ctx, sim_pg_row(columns, first)[LABEL], cells,
                    sim_keep_natural_keys(cells, rows->width));
    }
    for (size_t k = 0; k < rows->width; k++) {
        text_free(&decoded[k]);
    }
    free(decoded);
    free(cells);
}

/* The table's columns are those from `first` to before `end`. Its cursor ends with the transaction,
 * so a small table needs only one round trip. */
static bool read_table(PGconn *data, const struct sim_pg_rows *columns, size_t first, size_t end,
                       const struct sim_db_reader *reader, struct text *error) {
    struct text sql = {0};
    text_format(&sql, "DECLARE waggle_%zu NO SCROLL CURSOR FOR ", first);
    for (size_t i = first; i < end; i++) {
        text_format(&sql, "%s%s", i == first ? "SELECT " : ", ", sim_pg_row(columns, i)[SELECTION]);
    }
    text_format(&sql, " FROM ONLY %s t", sim_pg_row(columns, first)[NAME]);
    if (reader->most_rows > 0) {
        text_format(&sql, " LIMIT %u", reader->most_rows);
    }
    text_add(&sql, "; ");
    bool good = true;
    for (bool has_more = true; has_more; sql.len = 0) {
        struct sim_pg_rows rows;
        text_format(&sql, "FETCH %d FROM waggle_%zu", FETCHED_ROWS, first);
        good = sim_pg_query_last(data, text_terminate(&sql), &rows, error);
        if (good) {
            pass_rows(&rows, columns, first, reader);
        }
        has_more = good && rows.count == FETCHED_ROWS;
        sim_pg_rows_free(&rows);
    }
    text_free(&sql);
    return good;
}

bool sim_pg_read(PGconn *data, const struct sim_db_reader *reader, struct text *error) {
    struct sim_pg_rows columns;
    bool good = sim_pg_query_prepared(data, "columns", sim_pg_columns, &columns, error);
    for (size_t first = 0, end = 0; good && first < columns.count; first = end) {
        const char *const *table = sim_pg_row(&columns, first);
        while (end < columns.count && strcmp(sim_pg_row(&columns, end)[NAME], table[NAME]) == 0) {
            end++;
        }
        bool is_readable = table[IS_READABLE] != NULL && table[IS_READABLE][0] == 't';
        good = (reader->most_rows > 0 && !is_readable) ||
               !sim_db_reader_takes(reader, table[LABEL]) ||
               read_table(data, &columns, first, end, reader, error);
    }
    sim_pg_rows_free(&columns);
    return good;
}

bool sim_pg_truncate(PGconn *data, const char *labels, struct text *error) {
    struct sim_pg_rows tables;
    struct text list = {0};
    bool good = sim_pg_query(data, sim_pg_tables, labels, &tables, error);
    for (size_t i = 0; i < tables.count; i++) {
        if (sim_pg_row(&tables, i)[1][0] == 't') {
            text_format(&list, "%sONLY %s", list.len > 0 ? ", " : "", sim_pg_row(&tables, i)[0]);
        }
    }
    good = good &&
           (list.len == 0 || sim_pg_run(data, error, "TRUNCATE %s CASCADE", text_terminate(&list)));
    sim_pg_rows_free(&tables);
    text_free(&list);
    return good;
}
