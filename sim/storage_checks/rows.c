/* See rows.h. */
#include "sim/storage_checks/rows.h"

#include "sim/base/sort.h"
#include "sim/storage_checks/row_store.h"

#include <stdio.h>
#include <stdlib.h>

/* --- one row ---------------------------------------------------------------------------------- */

void sim_rows_share(struct sim_rowset *rows, struct sim_row *row) {
    rows->items = sim_must_grow(rows->items, &rows->capacity, rows->count + 1, sizeof(void *));
    rows->items[rows->count++] = row;
    row->references++;
}

void sim_rows_add(struct sim_rowset *rows, struct sim_row_head head,
                  const struct sim_db_cell *cells, size_t count, const json_t *left_out) {
    if (json_object_size(left_out) == 0) {
        sim_rows_share(rows, sim_row_intern(head, cells, count));
        return;
    }
    struct sim_db_cell *kept = sim_must_zeros(count * sizeof *kept);
    struct text *buffers = sim_must_zeros(count * sizeof *buffers);
    size_t kept_count = 0;
    for (size_t i = 0; i < count; i++) {
        kept[kept_count] = cells[i];
        kept_count += sim_cell_mask(&kept[kept_count], left_out, &buffers[i]);
    }
    sim_rows_share(rows, sim_row_intern(head, kept, kept_count));
    for (size_t i = 0; i < count; i++) {
        text_free(&buffers[i]);
    }
    free(buffers);
    free(kept);
}

/* --- lists ------------------------------------------------------------------------------------ */

static int order_of(const struct sim_row *one, const struct sim_row *other) {
    int order = strcmp(one->head.table, other->head.table);
    return order != 0 ? order : (one->hash > other->hash) - (one->hash < other->hash);
}

static bool is_before(const void *one, const void *other) {
    return order_of(*(struct sim_row *const *)one, *(struct sim_row *const *)other) < 0;
}

void sim_rows_sort(struct sim_rowset *rows) {
    sim_sort(rows->items, rows->count, sizeof(void *), is_before);
}

void sim_rows_free(struct sim_rowset *rows) {
    for (size_t i = 0; i < rows->count; i++) {
        sim_row_release(rows->items[i]);
    }
    free(rows->items);
    json_decref(rows->left_out);
    *rows = (struct sim_rowset){0};
}

const char *sim_row_name(const struct sim_row *row) {
    text_view own = sim_row_own_name(row->head.table, row->cells, row->count);
    return own.ptr != NULL ? own.ptr : row->head.kind;
}

bool sim_row_is_in(const struct sim_row *row, const char *name) {
    return strcmp(row->head.kind, name) == 0 || strcmp(sim_row_name(row), name) == 0;
}

void sim_rows_drop(struct sim_rowset *rows, const json_t *kinds) {
    size_t kept = 0;
    for (size_t i = 0; i < rows->count; i++) {
        struct sim_row *row = rows->items[i];
        if (kinds == NULL ||
            !(sim_set_has(kinds, row->head.kind) || sim_set_has(kinds, sim_row_name(row)))) {
            rows->items[kept++] = row;
        } else {
            sim_row_release(row);
        }
    }
    rows->count = kept;
}

size_t sim_rows_count(const struct sim_rowset *rows, const char *kind) {
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        count += sim_row_is_in(rows->items[i], kind);
    }
    return count;
}

struct sim_rowset sim_rows_without(const struct sim_rowset *rows, const json_t *columns) {
    struct sim_rowset rest = {0};
    for (size_t i = 0; i < rows->count; i++) {
        struct sim_row *row = rows->items[i];
        const json_t *left_out = json_object_get(columns, row->head.kind);
        if (left_out != NULL) {
            sim_rows_add(&rest, row->head, row->cells, row->count, left_out);
        } else {
            sim_rows_share(&rest, row);
        }
    }
    sim_rows_sort(&rest);
    return rest;
}

struct sim_rowset sim_rows_subtract(const struct sim_rowset *one, const struct sim_rowset *other) {
    struct sim_rowset rest = {0};
    for (size_t i = 0, k = 0; i < one->count;) {
        int order = k < other->count ? order_of(one->items[i], other->items[k]) : -1;
        if (order < 0) {
            sim_rows_share(&rest, one->items[i]);
        }
        i += order <= 0;
        k += order >= 0;
    }
    return rest;
}

bool sim_rows_equal(const struct sim_rowset *one, const struct sim_rowset *other) {
    bool is_equal = one->count == other->count;
    for (size_t i = 0; is_equal && i < one->count; i++) {
        is_equal = order_of(one->items[i], other->items[i]) == 0;
    }
    return is_equal;
}

/* --- keys ------------------------------------------------------------------------------------- */

text_view sim_next_key(text_view *rest) {
    text_view digits = sim_next_digits(rest);
    while (digits.len > 0 && !sim_is_key(digits)) {
        digits = sim_next_digits(rest);
    }
    return digits;
}

static void add_keys(json_t *keys, text_view rest) {
    for (text_view key; (key = sim_next_key(&rest)).len > 0;) {
        json_object_setn_new_nocheck(keys, key.ptr, key.len, json_true());
    }
}

json_t *sim_rows_keys(const struct sim_rowset *rows) {
    json_t *keys = sim_must(json_object());
    for (size_t i = 0; i < rows->count; i++) {
        SIM_FOR_CELLS(cell, rows->items[i]) {
            add_keys(keys, text_of(cell->name));
            add_keys(keys, cell->value);
        }
    }
    return keys;
}

bool sim_keys_have(const json_t *keys, int64_t key) {
    char digits[24];
    snprintf(digits, sizeof digits, "%lld", (long long)key);
    return sim_set_has(keys, digits);
}
