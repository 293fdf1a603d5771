/* See difference.h. Whether two states differ depends only on their rows. Pairing a missing row
 * with an extra one explains how: it takes the row with the same key that shares most values. */
#include "sim/storage_checks/difference.h"

#include "exporters/common/json_scan.h"
#include "sim/base/sort.h"
#include "sim/sinks/model/protobuf.h"
#include "waggle/base/hash.h"

#include <stdlib.h>

enum { PAIRS_MAX = 2000, CANDIDATES_MAX = 500, FEW_ROWS = 8 };
#define NO_ROW SIZE_MAX

/* --- the values of rows ----------------------------------------------------------------------- */

struct value {
    uint64_t hash; /* with its column */
    size_t row, length;
};

struct values {
    struct value *items;
    size_t count, capacity;
    size_t row; /* that is being added */
};

static void add_value(struct values *values, uint64_t hash, size_t length) {
    struct value value = {hash, values->row, length + 1};
    values->items =
        sim_must_grow(values->items, &values->capacity, values->count + 1, sizeof value);
    values->items[values->count++] = value;
}

static void add_leaf(void *values, const struct sim_leaf *leaf) {
    uint64_t seed = sim_value_hash(leaf->value);
    add_value(values, wg_hash_bytes(leaf->column, strlen(leaf->column), seed), leaf->value.len);
}

static uint64_t key_of(const struct sim_row *row) {
    uint64_t hash = 0;
    SIM_FOR_CELLS(cell, row) {
        hash += cell->is_key ? sim_value_hash(cell->value) : 0;
    }
    return hash;
}

text_view sim_row_entity(const struct sim_row *row) {
    text_view key = TEXT_NONE;
    for (size_t i = 0; i < row->count && key.len == 0; i++) {
        text_view rest = row->cells[i].value;
        key = sim_next_key(&rest);
    }
    return key;
}

/* The row's key is one more value, so that rows can be paired that have nothing else in common. */
static void add_row(struct values *values, const struct sim_row *row, bool by_key) {
    add_value(values, by_key ? key_of(row) : 0, 0);
    SIM_FOR_CELLS(cell, row) {
        sim_leaves_visit(cell->name, cell->value, add_leaf, values);
    }
}

static bool is_before(const void *left, const void *right) {
    const struct value *one = left, *other = right;
    return one->hash != other->hash ? one->hash < other->hash : one->row < other->row;
}

/* The index of the first value that is not before this one. */
static size_t find(const struct values *sorted, uint64_t hash, size_t row) {
    size_t low = 0;
    for (size_t high = sorted->count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (is_before(&sorted->items[middle], &(struct value){hash, row, 0})) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* --- pairing, within one table ---------------------------------------------------------------- */

struct pair_key {
    uint64_t key;
    text_view entity; /* only without a key */
};

struct pair_candidate {
    struct pair_key identity;
    size_t rated_in; /* the number of the latest choice that has rated it */
};

struct pairing {
    struct sim_row **missing, **extra; /* a row that has been paired is replaced by NULL */
    size_t missing_count, extra_count;
    bool by_key;
    struct values index, own;          /* of all extra rows, and of one missing row */
    struct pair_key identity;          /* of that one */
    struct pair_candidate *candidates; /* as `extra` */
    size_t choices;                    /* begun so far */
};

struct choice {
    size_t missing, extra, likeness;
};

static struct pair_key identity_of_row(const struct sim_row *row) {
    uint64_t key = key_of(row);
    return (struct pair_key){key, key == 0 ? sim_row_entity(row) : TEXT_NONE};
}

static bool have_same_key(struct pair_key one, struct pair_key other) {
    return one.key == other.key &&
           (one.entity.len == 0 || other.entity.len == 0 || text_equal(one.entity, other.entity));
}

/* A long value, such as a record's key, is less likely to be equal by chance. */
static size_t likeness_of(const struct pairing *p, size_t extra) {
    size_t likeness = 0;
    for (size_t i = 0; i < p->own.count; i++) {
        size_t at = find(&p->index, p->own.items[i].hash, extra);
        if (at < p->index.count && p->index.items[at].hash == p->own.items[i].hash &&
            p->index.items[at].row == extra) {
            likeness += p->own.items[i].length;
        }
    }
    return likeness;
}

static void try_rows(const struct pairing *p, size_t from, size_t end, struct choice *best) {
    for (size_t tried = 0; from < end && tried < CANDIDATES_MAX; from++) {
        size_t extra = p->index.items[from].row;
        struct pair_candidate *candidate = &p->candidates[extra];
        tried += p->extra[extra] != NULL;
        if (p->extra[extra] != NULL && candidate->rated_in != p->choices &&
            (!p->by_key || have_same_key(p->identity, candidate->identity))) {
            candidate->rated_in = p->choices;
            size_t likeness = likeness_of(p, extra);
            best->extra = likeness > best->likeness ? extra : best->extra;
            best->likeness = likeness > best->likeness ? likeness : best->likeness;
        }
    }
}

/* The candidates share a rare value with the row, or else its rarest one. */
static struct choice choose(struct pairing *p, size_t missing) {
    struct choice best = {missing, NO_ROW, 0};
    size_t rarest = 0, rarest_count = NO_ROW;
    p->choices++;
    p->identity = identity_of_row(p->missing[missing]);
    p->own.count = 0;
    add_row(&p->own, p->missing[missing], p->by_key);
    for (size_t i = 0; i < p->own.count; i++) {
        size_t from = find(&p->index, p->own.items[i].hash, 0);
        size_t count = find(&p->index, p->own.items[i].hash, NO_ROW) - from;
        if (count <= FEW_ROWS) {
            try_rows(p, from, from + count, &best);
        } else if (count < rarest_count) {
            rarest = from;
            rarest_count = count;
        }
    }
    if (rarest_count != NO_ROW) {
        try_rows(p, rarest, rarest + rarest_count, &best);
    }
    return best;
}

static bool is_more_alike(const void *one, const void *other) {
    return ((const struct choice *)one)->likeness > ((const struct choice *)other)->likeness;
}

static void pair_rows(struct pairing *p, struct sim_difference *into) {
    size_t count = p->missing_count < PAIRS_MAX ? p->missing_count : PAIRS_MAX;
    struct choice *choices = sim_must_zeros(count * sizeof *choices);
    p->candidates = sim_must_zeros(p->extra_count * sizeof *p->candidates);
    for (p->index.row = 0; p->index.row < p->extra_count; p->index.row++) {
        p->candidates[p->index.row].identity = identity_of_row(p->extra[p->index.row]);
        add_row(&p->index, p->extra[p->index.row], p->by_key);
    }
    sim_sort(p->index.items, p->index.count, sizeof *p->index.items, is_before);
    for (size_t i = 0; i < count; i++) {
        choices[i] = choose(p, i);
    }
    sim_sort(choices, count, sizeof *choices, is_more_alike);
    for (size_t i = 0; i < count && choices[i].extra != NO_ROW; i++) {
        struct choice best =
            p->extra[choices[i].extra] != NULL ? choices[i] : choose(p, choices[i].missing);
        if (best.extra != NO_ROW) {
            sim_rows_share(&into->before, p->missing[best.missing]);
            sim_rows_share(&into->after, p->extra[best.extra]);
            p->missing[best.missing]->references--;
            p->extra[best.extra]->references--;
            p->missing[best.missing] = p->extra[best.extra] = NULL;
        }
    }
    free(choices);
    free(p->candidates);
    free(p->index.items);
    free(p->own.items);
}

static size_t count_in_table(const struct sim_rowset *rows, size_t first, const char *table) {
    size_t end = first;
    while (end < rows->count && strcmp(rows->items[end]->head.table, table) == 0) {
        end++;
    }
    return end - first;
}

static void close_gaps(struct sim_rowset *rows) {
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        rows->items[count] = rows->items[i];
        count += rows->items[i] != NULL;
    }
    rows->count = count;
}

static void pair_tables(struct sim_difference *d, bool by_key) {
    for (size_t i = 0, k = 0; i < d->missing.count && k < d->extra.count;) {
        const char *one = d->missing.items[i]->head.table, *other = d->extra.items[k]->head.table;
        const char *table = strcmp(one, other) < 0 ? one : other;
        struct pairing pairing = {.missing = d->missing.items + i,
                                  .extra = d->extra.items + k,
                                  .missing_count = count_in_table(&d->missing, i, table),
                                  .extra_count = count_in_table(&d->extra, k, table),
                                  .by_key = by_key};
        if (pairing.missing_count > 0 && pairing.extra_count > 0) {
            pair_rows(&pairing, d);
        }
        i += pairing.missing_count;
        k += pairing.extra_count;
    }
    close_gaps(&d->missing);
    close_gaps(&d->extra);
}

/* --- the comparison --------------------------------------------------------------------------- */

static void add_capped(json_t *capped, const struct sim_rowset *rows) {
    for (size_t i = 0; i < rows->count; i++) {
        if ((rows->items[i]->head.flags & SIM_ROW_CAPPED) != 0) {
            sim_set_add(capped, rows->items[i]->head.kind);
        }
    }
}

/* `allowed`: the flags of the rows that do not count. */
static struct sim_rowset surplus(const struct sim_rowset *one, const struct sim_rowset *other,
                                 const json_t *capped, uint32_t allowed) {
    struct sim_rowset all = sim_rows_subtract(one, other), rest = {0};
    for (size_t i = 0; i < all.count; i++) {
        const struct sim_row_head *head = &all.items[i]->head;
        if ((head->flags & allowed) == 0 && !sim_set_has(capped, head->kind)) {
            sim_rows_share(&rest, all.items[i]);
        }
    }
    sim_rows_free(&all);
    return rest;
}

struct sim_difference sim_rows_compare(const struct sim_rowset *expected,
                                       const struct sim_rowset *actual, enum sim_match match) {
    json_t *capped = sim_must(json_object());
    add_capped(capped, expected);
    add_capped(capped, actual);
    struct sim_difference difference = {.missing = surplus(expected, actual, capped, 0)};
    if (match != SIM_MATCH_AT_LEAST) {
        difference.extra =
            surplus(actual, expected, capped, match == SIM_MATCH_QUEUES ? SIM_ROW_QUEUED : 0);
    }
    pair_tables(&difference, match != SIM_MATCH_ANY_KEY);
    json_decref(capped);
    return difference;
}

size_t sim_difference_count(const struct sim_difference *difference) {
    return difference->before.count + difference->missing.count + difference->extra.count;
}

void sim_difference_done(struct sim_difference *difference) {
    sim_rows_free(&difference->before);
    sim_rows_free(&difference->after);
    sim_rows_free(&difference->missing);
    sim_rows_free(&difference->extra);
}

bool sim_difference_discard(struct sim_difference difference) {
    size_t count = sim_difference_count(&difference);
    sim_difference_done(&difference);
    return count == 0;
}

/* --- the cells of a pair ---------------------------------------------------------------------- */

/* The items of an array are joined. */
static void join_leaf(void *columns, const struct sim_leaf *leaf) {
    const json_t *earlier = json_object_get(columns, leaf->column);
    struct text value = {0};
    text_put(&value, sim_view(earlier));
    text_add(&value, earlier != NULL ? ", " : "");
    text_put(&value, leaf->value);
    if (!text_is(leaf->value, SIM_GENERATED)) {
        json_object_set_new_nocheck(columns, leaf->column,
                                    earlier == NULL && leaf->value.ptr == NULL
                                        ? json_null()
                                        : json_stringn_nocheck(text_terminate(&value), value.len));
    }
    text_free(&value);
}

static bool has_raw_bytes(const struct sim_row *row, const char *column) {
    SIM_FOR_CELLS(cell, row) {
        if (strcmp(cell->name, column) == 0) {
            return !sim_is_plain_text(cell->value) && !scan_begins(cell->value, '{');
        }
    }
    return false;
}

/* Random bytes may look like a message in just one of the rows. */
static json_t *columns_of(const struct sim_row *row, const struct sim_row *other,
                          bool splits_documents) {
    json_t *columns = sim_must(json_object());
    SIM_FOR_CELLS(cell, row) {
        bool is_whole = scan_begins(cell->value, '{') && has_raw_bytes(other, cell->name);
        if ((cell->flags & SIM_CELL_DETAIL) == 0 && splits_documents && !is_whole) {
            sim_leaves_visit(cell->name, cell->value, join_leaf, columns);
        } else if ((cell->flags & SIM_CELL_DETAIL) == 0) {
            join_leaf(columns, &(struct sim_leaf){.column = cell->name, .value = cell->value});
        }
    }
    return columns;
}

static json_t *changes_of(const struct sim_row *before, const struct sim_row *after,
                          bool splits_documents) {
    json_t *sides[] = {columns_of(before, after, splits_documents),
                       columns_of(after, before, splits_documents)};
    json_t *changes = sim_must(json_object()), *unused;
    const char *column;
    for (size_t i = 0; i < 2; i++) {
        json_object_foreach(sides[i], column, unused) {
            json_t *one = json_object_get(sides[0], column);
            json_t *other = json_object_get(sides[1], column);
            if (!json_equal(one, other)) {
                json_object_set_new_nocheck(changes, column,
                                            json_pack("[OO]", one != NULL ? one : json_false(),
                                                      other != NULL ? other : json_false()));
            }
        }
    }
    json_decref(sides[0]);
    json_decref(sides[1]);
    return changes;
}

/* Documents with equal values may differ in their types or structure. */
json_t *sim_row_changes(const struct sim_row *before, const struct sim_row *after) {
    json_t *changes = changes_of(before, after, true);
    if (json_object_size(changes) > 0) {
        return changes;
    }
    json_decref(changes);
    return changes_of(before, after, false);
}
