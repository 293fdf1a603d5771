/* See new_rows.h. */
#include "sim/sinks/database/new_rows.h"

#include <stdlib.h>

struct sim_db_initial_row {
    uint64_t hash;
    size_t table;  /* in `kept` */
    bool was_seen; /* in the current reading */
};

static int by_hash(const void *left, const void *right) {
    const struct sim_db_initial_row *one = left, *other = right;
    return (one->hash > other->hash) - (one->hash < other->hash);
}

/* Each initial row stands for one row of a reading. */
static bool take_initial(struct sim_db_new_rows *rows, uint64_t hash) {
    size_t low = 0;
    for (size_t high = rows->count; low < high;) {
        size_t middle = low + (high - low) / 2;
        const struct sim_db_initial_row *row = &rows->initial[middle];
        if (row->hash < hash || (row->hash == hash && row->was_seen)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    bool is_found = low < rows->count && rows->initial[low].hash == hash;
    if (is_found) {
        rows->initial[low].was_seen = true;
    }
    return is_found;
}

void sim_db_new_rows_add_initial(void *self, const char *table, const struct sim_db_cell *cells,
                                 size_t count) {
    struct sim_db_new_rows *rows = self;
    struct sim_db_initial_row row = {sim_row_hash(table, cells, count),
                                     sim_db_names_add(&rows->kept, table), false};
    rows->initial = sim_must_grow(rows->initial, &rows->capacity, rows->count + 1, sizeof row);
    rows->initial[rows->count++] = row;
}

void sim_db_new_rows_begin(struct sim_db_new_rows *rows, const struct sim_db_reader *reader) {
    rows->reader = reader;
    if (rows->count > 0) {
        qsort(rows->initial, rows->count, sizeof *rows->initial, by_hash);
    }
    for (size_t i = 0; i < rows->count; i++) {
        rows->initial[i].was_seen = false;
    }
}

void sim_db_new_rows_filter(void *self, const char *table, const struct sim_db_cell *cells,
                            size_t count) {
    struct sim_db_new_rows *rows = self;
    if (rows->count == 0 || !take_initial(rows, sim_row_hash(table, cells, count))) {
        sim_db_names_add(&rows->written, table);
        rows->reader->row(rows->reader->ctx, table, cells, count);
    }
}

void sim_db_new_rows_end(struct sim_db_new_rows *rows) {
    rows->reader = NULL;
    for (size_t i = 0; i < rows->count; i++) {
        if (!rows->initial[i].was_seen) {
            sim_db_names_add(&rows->updated, rows->kept.items[rows->initial[i].table]);
        }
    }
}

void sim_db_new_rows_clear(struct sim_db_new_rows *rows) {
    sim_db_names_free(&rows->kept);
    sim_db_names_free(&rows->written);
    sim_db_names_free(&rows->updated);
    free(rows->initial);
    *rows = (struct sim_db_new_rows){0};
}
