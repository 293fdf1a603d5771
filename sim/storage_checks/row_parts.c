/* See row_parts.h. */
#include "sim/storage_checks/row_parts.h"

#include "sim/storage_checks/search_sink.h"

enum { SHOWN_COLUMNS = 4 };

struct parts {
    const struct sim_place *place;
    struct sim_rowset rows; /* of the place's table, with its key in their IDs */
};

static void take_part(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    struct parts *parts = ctx;
    bool has_key = false;
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        has_key |= cell->is_key && cell->value.ptr != NULL &&
                   memmem(cell->value.ptr, cell->value.len, parts->place->key,
                          strlen(parts->place->key)) != NULL;
    }
    struct text kind = {0};
    if (has_key && strcmp(sim_row_table(table, cells, count, &kind), parts->place->table) == 0) {
        sim_rows_add(&parts->rows, (struct sim_row_head){table, parts->place->table, NULL, 0},
                     cells, count, NULL);
    }
    text_free(&kind);
}

static text_view value_in(const struct sim_row *row, const char *column) {
    SIM_FOR_CELLS(cell, row) {
        if (strcmp(cell->name, column) == 0) {
            return cell->value;
        }
    }
    return TEXT_NONE;
}

static bool are_parts(const struct sim_row *one, const struct sim_row *other) {
    bool has_same_id = true;
    SIM_FOR_CELLS(cell, one) {
        has_same_id &= !cell->is_key || text_equal(cell->value, value_in(other, cell->name));
    }
    return has_same_id && strcmp(one->head.table, other->head.table) != 0;
}

static void put_part(const struct sim_row *part, const struct sim_row *other, struct text *out) {
    size_t count = 0;
    text_add(out, part->head.table);
    SIM_FOR_CELLS(cell, part) {
        if (cell->value.ptr != NULL && value_in(other, cell->name).ptr == NULL &&
            count++ < SHOWN_COLUMNS) {
            text_format(out, "%s%s", count == 1 ? " with " : ", ", cell->name);
        }
    }
    text_add(out, count > SHOWN_COLUMNS ? ", ..." : "");
}

/* The rows of a search engine's state lack the dates in the names of their indices. */
static void collect_parts(const struct sim_study *study, struct parts *parts) {
    if (study->subject->sink.source == SIM_SOURCE_SERVICE) {
        sim_search_sink_read(study->subject, study->subject->run, true,
                             &(struct sim_db_reader){.ctx = parts, .row = take_part});
        return;
    }
    for (size_t i = 0; i < study->state.count; i++) {
        const struct sim_row *row = study->state.items[i];
        take_part(parts, row->head.table, row->cells, row->count);
    }
}

bool sim_describe_row_parts(const struct sim_study *study, const struct sim_place *place,
                            struct text *out) {
    struct parts parts = {.place = place};
    collect_parts(study, &parts);
    struct sim_row **rows = parts.rows.items;
    size_t other = 1;
    while (other < parts.rows.count && !are_parts(rows[0], rows[other])) {
        other++;
    }
    bool is_found = other < parts.rows.count;
    if (is_found) {
        text_format(out, "key %s has two rows: one in ", place->key);
        put_part(rows[0], rows[other], out);
        text_add(out, ", and one in ");
        put_part(rows[other], rows[0], out);
    }
    sim_rows_free(&parts.rows);
    return is_found;
}
