/* See row_store.h. The rows are in a hash table with chaining, whose order nobody sees. */
#include "sim/storage_checks/row_store.h"

#include "waggle/base/hash.h"

#include <stdlib.h>

static struct {
    struct sim_row **buckets;
    size_t bucket_count, count, bytes;
} row_store;

/* --- one row ---------------------------------------------------------------------------------- */

static text_view view_or_none(const char *text) { return text != NULL ? text_of(text) : TEXT_NONE; }

/* The last cell of a line is often most of it, and needs no copy of its own. */
static bool ends_line(text_view value, text_view line) {
    return value.len > 0 && value.len <= line.len &&
           memcmp(value.ptr, line.ptr + line.len - value.len, value.len) == 0;
}

static size_t bytes_of_row(struct sim_row_head head, const struct sim_db_cell *cells,
                           size_t count) {
    text_view line = view_or_none(head.line);
    size_t bytes = strlen(head.table) + strlen(head.kind) + line.len + 3;
    for (size_t i = 0; i < count; i++) {
        bytes += strlen(cells[i].name) + 1;
        bytes += ends_line(cells[i].value, line) ? 0 : cells[i].value.len + 1;
        bytes += cells[i].generated != NULL ? strlen(cells[i].generated) + 1 : 0;
    }
    return sizeof(struct sim_row) + count * sizeof *cells + bytes;
}

/* Texts follow the cells in the row's allocation. */
static const char *place(char **free_space, text_view text) {
    char *start = *free_space;
    if (text.ptr == NULL) {
        return NULL;
    }
    memcpy(start, text.ptr, text.len);
    start[text.len] = '\0';
    *free_space += text.len + 1;
    return start;
}

static uint64_t hash_of(const struct sim_db_cell *cell) {
    bool counts = (cell->flags & SIM_CELL_DETAIL) == 0;
    return counts ? wg_hash_bytes(cell->name, strlen(cell->name), sim_value_hash(cell->value)) : 0;
}

static struct sim_row *new_row(struct sim_row_head head, const struct sim_db_cell *cells,
                               size_t count) {
    size_t bytes = bytes_of_row(head, cells, count);
    struct sim_row *row = sim_must_alloc(bytes);
    char *free_space = (char *)(row->cells + count);
    *row = (struct sim_row){.head.flags = head.flags, .count = count};
    row->head.table = place(&free_space, text_of(head.table));
    row->head.kind = place(&free_space, text_of(head.kind));
    text_view line = view_or_none(head.line);
    row->head.line = place(&free_space, line);
    for (size_t i = 0; i < count; i++) {
        row->cells[i] = cells[i];
        row->cells[i].name = place(&free_space, text_of(cells[i].name));
        row->cells[i].value.ptr = ends_line(cells[i].value, line)
                                      ? row->head.line + line.len - cells[i].value.len
                                      : place(&free_space, cells[i].value);
        row->cells[i].generated = place(&free_space, view_or_none(cells[i].generated));
        row->hash += hash_of(&cells[i]);
    }
    row_store.bytes += bytes;
    row_store.count++;
    return row;
}

static uint64_t identity_of_row(struct sim_row_head head, const struct sim_db_cell *cells,
                                size_t count) {
    text_view line = view_or_none(head.line);
    uint64_t hash = wg_hash_bytes(head.table, strlen(head.table), head.flags);
    hash = wg_hash_bytes(line.ptr, line.len, hash);
    for (size_t i = 0; i < count; i++) {
        hash = wg_hash_bytes(cells[i].name, strlen(cells[i].name), hash);
        hash = wg_hash_bytes(cells[i].value.ptr, cells[i].value.len, hash);
    }
    return hash;
}

static bool is_same_or_null(text_view one, text_view other) {
    return (one.ptr == NULL) == (other.ptr == NULL) && text_equal(one, other);
}

static bool has_content(const struct sim_row *row, struct sim_row_head head,
                        const struct sim_db_cell *cells, size_t count) {
    bool is_same = row->count == count && row->head.flags == head.flags &&
                   strcmp(row->head.table, head.table) == 0 &&
                   strcmp(row->head.kind, head.kind) == 0 &&
                   is_same_or_null(view_or_none(row->head.line), view_or_none(head.line));
    for (size_t i = 0; is_same && i < count; i++) {
        const struct sim_db_cell *own = &row->cells[i];
        is_same = own->flags == cells[i].flags && own->is_key == cells[i].is_key &&
                  strcmp(own->name, cells[i].name) == 0 &&
                  is_same_or_null(view_or_none(own->generated), view_or_none(cells[i].generated)) &&
                  is_same_or_null(own->value, cells[i].value);
    }
    return is_same;
}

/* --- the table -------------------------------------------------------------------------------- */

static struct sim_row **bucket_of_row(uint64_t identity) {
    return &row_store.buckets[identity & (row_store.bucket_count - 1)];
}

static void link_row(struct sim_row *row) {
    row->next = *bucket_of_row(row->identity);
    *bucket_of_row(row->identity) = row;
}

static void double_row_buckets(void) {
    struct sim_row **old = row_store.buckets;
    size_t old_count = row_store.bucket_count;
    row_store.bucket_count = old_count == 0 ? 256 : 2 * old_count;
    row_store.buckets = sim_must_zeros(row_store.bucket_count * sizeof(void *));
    for (size_t i = 0; i < old_count; i++) {
        for (struct sim_row *row = old[i], *next; row != NULL; row = next) {
            next = row->next;
            link_row(row);
        }
    }
    free(old);
}

struct sim_row *sim_row_intern(struct sim_row_head head, const struct sim_db_cell *cells,
                               size_t count) {
    if (row_store.count >= row_store.bucket_count) {
        double_row_buckets();
    }
    uint64_t identity = identity_of_row(head, cells, count);
    struct sim_row *row = *bucket_of_row(identity);
    while (row != NULL && !(row->identity == identity && has_content(row, head, cells, count))) {
        row = row->next;
    }
    if (row == NULL) {
        row = new_row(head, cells, count);
        row->identity = identity;
        link_row(row);
    }
    return row;
}

void sim_row_release(struct sim_row *row) {
    if (--row->references > 0) {
        return;
    }
    struct sim_row **link = bucket_of_row(row->identity);
    while (*link != row) {
        link = &(*link)->next;
    }
    *link = row->next;
    row_store.bytes -= bytes_of_row(row->head, row->cells, row->count);
    row_store.count--;
    free(row);
}

size_t sim_row_store_bytes(void) { return row_store.bytes; }
