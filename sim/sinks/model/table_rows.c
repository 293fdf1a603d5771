/* See table_rows.h. */
#include "sim/sinks/model/table_rows.h"

#include "sim/sinks/model/values.h"

#include <stdlib.h>

json_t *sim_values_of_cells(const struct sim_db_cell *cells, size_t count) {
    json_t *values = sim_must(json_object());
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        if ((cell->flags & SIM_CELL_DETAIL) == 0) {
            sim_leaves_visit(cell->name, cell->value, sim_values_add, values);
        }
    }
    return values;
}

json_t *sim_table_row_values(const struct sim_table_row *row) {
    return row->values != NULL ? json_incref(row->values)
                               : sim_values_of_cells(row->cells, row->count);
}

static int64_t linking_number(struct sim_source source, const json_t *values) {
    return source.column == NULL
               ? 0
               : sim_nth_number(sim_only_value(values, source.column), source.index);
}

static struct sim_table_row *add_linked_row(struct sim_table_rows *rows,
                                            const struct sim_table_model *table,
                                            const json_t *values) {
    rows->items = sim_must_grow(rows->items, &rows->capacity, rows->count + 1, sizeof *rows->items);
    rows->items[rows->count] =
        (struct sim_table_row){.position = linking_number(table->position, values),
                               .partition = linking_number(table->partition, values),
                               .key = linking_number(table->key, values)};
    return &rows->items[rows->count++];
}

void sim_table_rows_add_values(struct sim_table_rows *rows, const struct sim_table_model *table,
                               json_t *values) {
    add_linked_row(rows, table, values)->values = values;
}

struct row_links {
    const char *columns[3]; /* each may be NULL */
    json_t *values;         /* of those */
    bool may_be_in_cell;
};

/* The name of a cell's own column begins those of all its leaves. */
static void note_linking_cell(void *ctx, const struct sim_leaf *leaf) {
    struct row_links *links = ctx;
    for (size_t i = 0; i < sizeof links->columns / sizeof links->columns[0]; i++) {
        const char *column = links->columns[i];
        links->may_be_in_cell |=
            column != NULL && strncmp(column, leaf->column, strlen(leaf->column)) == 0;
    }
}

static void add_linking_leaf(void *ctx, const struct sim_leaf *leaf) {
    const struct row_links *links = ctx;
    for (size_t i = 0; i < sizeof links->columns / sizeof links->columns[0]; i++) {
        if (links->columns[i] != NULL && strcmp(links->columns[i], leaf->column) == 0) {
            sim_values_add(links->values, leaf);
            return;
        }
    }
}

void sim_table_rows_add(struct sim_table_rows *rows, const struct sim_table_model *table,
                        const struct sim_db_cell *cells, size_t count) {
    struct row_links links = {{table->position.column, table->partition.column, table->key.column},
                              .values = sim_must(json_object())};
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        links.may_be_in_cell = false;
        sim_leaves_visit(cell->name, TEXT_NONE, note_linking_cell, &links);
        if (links.may_be_in_cell && (cell->flags & SIM_CELL_DETAIL) == 0) {
            sim_leaves_visit(cell->name, cell->value, add_linking_leaf, &links);
        }
    }
    struct sim_table_row *row = add_linked_row(rows, table, links.values);
    row->cells = cells;
    row->count = count;
    json_decref(links.values);
}

void sim_table_rows_free(struct sim_table_rows *rows) {
    free(rows->items);
    *rows = (struct sim_table_rows){0};
}
