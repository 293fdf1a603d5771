/* Rows as text (rows.h). Approved files have this form, and `stateIgnore` applies to it. */
#include "sim/storage_checks/rows.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum { CELLS_MAX = 200, NAME_BYTES = 8 };

static void put_on_one_line(struct text *line, text_view value) {
    size_t done = 0;
    for (size_t i = 0; i < value.len; i++) {
        if ((unsigned char)value.ptr[i] < ' ') {
            text_put(line, (text_view){value.ptr + done, i - done});
            text_format(line, "\\x%02x", (unsigned char)value.ptr[i]);
            done = i + 1;
        }
    }
    if (done < value.len) {
        text_put(line, (text_view){value.ptr + done, value.len - done});
    }
}

void sim_row_write(const struct sim_row *row, enum sim_row_form form, struct text *out) {
    const char *separator = ": ";
    put_on_one_line(out, text_of(row->head.table));
    for (int pass = 0; pass < 2; pass++) {
        SIM_FOR_CELLS(cell, row) {
            bool is_early = form == SIM_FORM_KEYS_FIRST && cell->is_key;
            if (is_early != (pass == 0) ||
                ((cell->flags & SIM_CELL_DETAIL) != 0 && form != SIM_FORM_WITH_DETAILS)) {
                continue;
            }
            text_add(out, separator);
            put_on_one_line(out, text_of(sim_cell_name_in_text(cell)));
            if (cell->value.ptr != NULL) {
                text_add(out, "=");
                put_on_one_line(out, cell->value);
            }
            separator = " | ";
        }
    }
}

/* Ends the text at the separator, and returns what follows it, or NULL. */
static char *cut(char *text, const char *separator) {
    char *found = strstr(text, separator);
    if (found == NULL) {
        return NULL;
    }
    *found = '\0';
    return found + strlen(separator);
}

static struct sim_db_cell cell_like(const struct sim_row *like, const char *name) {
    for (size_t i = 0; like != NULL && i < like->count; i++) {
        if (strcmp(like->cells[i].name, name) == 0) {
            return like->cells[i];
        }
    }
    return (struct sim_db_cell){.name = name};
}

void sim_rows_parse(struct sim_rowset *rows, const char *line, const struct sim_row *like) {
    struct sim_db_cell cells[CELLS_MAX];
    char *table = sim_must_copy(line);
    size_t count = 0;
    for (char *cell = cut(table, ": "), *next; cell != NULL; cell = next) {
        next = count + 1 < CELLS_MAX ? cut(cell, " | ") : NULL;
        const char *value = cut(cell, "=");
        cells[count] = cell_like(like, cell);
        cells[count].flags &= ~(uint32_t)SIM_CELL_DETAIL;
        cells[count++].value = value != NULL ? text_of(value) : TEXT_NONE;
    }
    struct sim_row_head head = like != NULL ? like->head : (struct sim_row_head){.kind = table};
    head.table = table;
    head.line = line;
    sim_rows_add(rows, head, cells, count, NULL);
    free(table);
}

static bool is_table_name(const char *cell) {
    const char *end = cell;
    while (isalpha((unsigned char)*end) || *end == '_') {
        end++;
    }
    return end > cell && *end == '\0';
}

/* A JSON object is one cell, to the end of the line. */
void sim_rows_split(struct sim_rowset *rows, const char *line, bool finds_table) {
    static const char *const tables[] = {
        "whole lines",          "lines of two cells",   "lines of three cells",
        "lines of four cells",  "lines of five cells",  "lines of six cells",
        "lines of seven cells", "lines of eight cells", "longer lines"};
    const char *separator = strchr(line, '\t') ? "\t" : strchr(line, '|') ? "|" : " ";
    struct sim_db_cell cells[CELLS_MAX];
    char names[CELLS_MAX][NAME_BYTES], *copy = sim_must_copy(line);
    size_t count = 0, most = sizeof tables / sizeof tables[0];
    char *next = copy;
    do {
        char *cell = next + strspn(next, " ");
        next = count + 1 < CELLS_MAX && *cell != '{' ? cut(cell, separator) : NULL;
        snprintf(names[count], NAME_BYTES, "#%u", (unsigned)(count % CELLS_MAX) + 1);
        cells[count] = (struct sim_db_cell){.name = names[count], .value = text_of(cell)};
        count++;
    } while (next != NULL);
    size_t first = finds_table && count > 1 && is_table_name(cells[0].value.ptr);
    const char *table = first == 1 ? cells[0].value.ptr : tables[(count < most ? count : most) - 1];
    sim_rows_add(rows, (struct sim_row_head){table, table, line, SIM_ROW_LINE}, cells + first,
                 count - first, NULL);
    free(copy);
}
