/* See mask.h. A text has no digit, or is a flag of 0 or 1. Generated IDs, times and the numbers of
 * batches cannot explain a text or a record's key that only one run has stored. */
#include "sim/storage_checks/mask.h"

#include "exporters/common/json_scan.h"
#include "sim/storage_checks/experiment.h"
#include "sim/sinks/model/protobuf.h"

#include <ctype.h>

enum { SMALL = 1000000 }; /* a number below it may count something */
enum { NONE = -SMALL };   /* for what is no number */
enum { MANY = 10 };       /* rows */
#define HUGE_NUMBER (INT64_C(1) << 51)
#define ALL_LINES ""      /* a kind: a line changes its table with the number of its cells */

struct sim_mask sim_mask_new(const struct sim_model *model) {
    return (struct sim_mask){model, sim_must(json_object()), .regrouped = sim_must(json_object())};
}

void sim_mask_done(struct sim_mask *mask) {
    json_decref(mask->columns);
    json_decref(mask->regrouped);
    json_decref(mask->skipped);
    json_decref(mask->repeating);
}

json_t *sim_mask_names(const struct sim_mask *mask) {
    json_t *names = sim_must(json_object()), *columns, *unused;
    const char *kind, *column;
    struct text name = {0};
    json_object_foreach(mask->columns, kind, columns) {
        json_object_foreach(columns, column, unused) {
            name.len = 0;
            const char *field = strstr(column, ".#"); /* of Protobuf */
            text_format(&name, "%s.%.*s%s", kind,
                        (int)(field != NULL ? (size_t)(field - column) : strlen(column)), column,
                        field != NULL ? " (some fields)" : "");
            sim_set_add(names, text_terminate(&name));
        }
    }
    text_free(&name);
    return names;
}

static json_int_t count_of(const json_t *counts, const char *name) {
    return json_integer_value(json_object_get(counts, name));
}

static void add_to(json_t *counts, const char *name, json_int_t amount) {
    json_object_set_new_nocheck(counts, name, json_integer(count_of(counts, name) + amount));
}

/* --- rows that stand for batches -------------------------------------------------------------- */

static const char *group_of(const struct sim_row *row) {
    return (row->head.flags & SIM_ROW_LINE) != 0 ? ALL_LINES : row->head.kind;
}

static void count_words(json_t *counts, text_view text) {
    struct text word = {0};
    for (size_t i = 0; i <= text.len; i++) {
        if (i < text.len && isalnum((unsigned char)text.ptr[i])) {
            text_put(&word, (text_view){text.ptr + i, 1});
        } else if (word.len > 0) {
            if (sim_is_key(text_all(&word)) || !sim_has_digit(text_all(&word))) {
                add_to(counts, text_terminate(&word), 1);
            }
            word.len = 0;
        }
    }
    text_free(&word);
}

/* Counts the keys and words of the regrouped rows that have a key, and returns the other tables. */
static struct sim_rowset sort_out(const struct sim_mask *mask, const struct sim_rowset *rows,
                                  json_t *counts) {
    struct sim_rowset others = {0};
    for (size_t i = 0; i < rows->count; i++) {
        struct sim_row *row = rows->items[i];
        if (!sim_set_has(mask->regrouped, group_of(row))) {
            sim_rows_share(&others, row);
        } else if (sim_row_entity(row).len > 0 && row->head.line != NULL) {
            count_words(counts, text_of(row->head.line));
        } else if (sim_row_entity(row).len > 0) {
            SIM_FOR_CELLS(cell, row) {
                count_words(counts, cell->value);
            }
        }
    }
    return others;
}

/* Splitting a message replaces its row, and keeps all its keys and words. */
static bool is_split_of(json_t *many, json_t *few) {
    const char *word;
    json_t *count;
    bool is_split = true;
    json_object_foreach(few, word, count) {
        is_split &= json_integer_value(count) <= count_of(many, word);
    }
    json_object_foreach(many, word, count) {
        is_split &= sim_set_has(few, word) || !sim_is_key(text_of(word));
    }
    return is_split;
}

static struct sim_difference compare_regrouped(const struct sim_mask *mask,
                                               const struct sim_rowset *expected,
                                               const struct sim_rowset *actual,
                                               enum sim_match match) {
    struct sim_rowset missing = sim_rows_subtract(expected, actual);
    struct sim_rowset extra = sim_rows_subtract(actual, expected);
    json_t *one = sim_must(json_object()), *other = sim_must(json_object());
    struct sim_rowset rest[] = {sort_out(mask, &missing, one), sort_out(mask, &extra, other)};
    struct sim_difference difference = is_split_of(one, other) || is_split_of(other, one)
                                           ? sim_rows_compare(&rest[0], &rest[1], match)
                                           : sim_rows_compare(&missing, &extra, match);
    json_decref(one);
    json_decref(other);
    sim_rows_free(&rest[0]);
    sim_rows_free(&rest[1]);
    sim_rows_free(&missing);
    sim_rows_free(&extra);
    return difference;
}

void sim_mask_add_columns(struct sim_mask *mask, json_t *left_out) {
    const char *kind;
    json_t *columns;
    json_object_foreach(left_out, kind, columns) {
        json_object_update(sim_member(mask->columns, kind), columns);
    }
}

/* In a table that has also gained rows, they may only have other generated keys. */
static struct sim_rowset removed_rows(const struct sim_mask *mask, const struct sim_rowset *young,
                                      const struct sim_rowset *aged) {
    struct sim_rowset one = sim_rows_without(young, mask->columns);
    struct sim_rowset other = sim_rows_without(aged, mask->columns), removed = {0};
    struct sim_difference found = sim_rows_compare(&one, &other, SIM_MATCH_EQUAL);
    json_t *grown = sim_must(json_object());
    for (size_t i = 0; i < found.extra.count; i++) {
        sim_set_add(grown, found.extra.items[i]->head.kind);
    }
    for (size_t i = 0; i < found.missing.count; i++) {
        if (!sim_set_has(grown, found.missing.items[i]->head.kind)) {
            sim_rows_share(&removed, found.missing.items[i]);
        }
    }
    json_decref(grown);
    sim_difference_done(&found);
    sim_rows_free(&one);
    sim_rows_free(&other);
    return removed;
}

static void remove_rows(struct sim_rowset *rows, const struct sim_rowset *removed) {
    struct sim_rowset rest = sim_rows_subtract(rows, removed);
    sim_rows_free(rows);
    *rows = rest;
}

struct sim_difference sim_mask_compare(struct sim_mask *mask, const struct sim_rowset *expected,
                                       const struct sim_rowset *actual, enum sim_match match) {
    sim_mask_add_columns(mask, expected->left_out);
    sim_mask_add_columns(mask, actual->left_out);
    struct sim_rowset one = sim_rows_without(expected, mask->columns);
    struct sim_rowset other = sim_rows_without(actual, mask->columns);
    for (uint32_t i = 0; i < mask->ageing.count; i++) {
        struct sim_rowset removed = removed_rows(mask, &mask->ageing.pairs[i].young->state,
                                                 &mask->ageing.pairs[i].aged->state);
        remove_rows(&one, &removed);
        remove_rows(&other, &removed);
        sim_rows_free(&removed);
    }
    sim_rows_drop(&one, mask->skipped);
    sim_rows_drop(&other, mask->skipped);
    struct sim_difference difference = json_object_size(mask->regrouped) > 0
                                           ? compare_regrouped(mask, &one, &other, match)
                                           : sim_rows_compare(&one, &other, match);
    sim_rows_drop(&difference.extra, mask->repeating);
    sim_rows_free(&one);
    sim_rows_free(&other);
    return difference;
}

/* --- learning --------------------------------------------------------------------------------- */

static void count_rows(json_t *counts, const struct sim_rowset *rows, json_int_t amount) {
    for (size_t i = 0; i < rows->count; i++) {
        add_to(counts, rows->items[i]->head.kind, amount);
    }
}

/* A table of records or entities has no row for a batch. */
static void regroup(struct sim_mask *mask, const struct sim_row *row) {
    if ((row->head.flags & SIM_ROW_TRACED) == 0) {
        sim_set_add(mask->regrouped, group_of(row));
        mask->hides_more = true;
    }
}

static size_t count_keys(text_view rest) {
    size_t count = 0;
    while (sim_next_key(&rest).len > 0) {
        count++;
    }
    return count;
}

static bool is_text(const json_t *value) {
    return !sim_has_digit(sim_view(value)) && sim_is_plain_text(sim_view(value));
}

/* One random number of 64 bits in 2,000 looks like a key. Its counterpart then shows what it is. */
static bool is_random_number(const json_t *value) {
    int64_t number = scan_int_or(sim_view(value), 0);
    return (number > HUGE_NUMBER || number < -HUGE_NUMBER) && !sim_is_key(sim_view(value));
}

static size_t count_keys_of_pair(const json_t *one, const json_t *other) {
    return is_random_number(one) || is_random_number(other)
               ? 0
               : count_keys(sim_view(one)) + count_keys(sim_view(other));
}

/* Counts for each column how many rows differ in it, and in which ways. */
static void tally(struct sim_mask *mask, json_t *tallies, const struct sim_row *before,
                  const struct sim_row *after) {
    json_t *changes = sim_row_changes(before, after), *values;
    const char *column;
    json_object_foreach(changes, column, values) {
        json_t *counts = sim_member(sim_member(tallies, before->head.kind), column);
        const json_t *one = json_array_get(values, 0), *other = json_array_get(values, 1);
        int64_t first = scan_int_or(sim_view(one), NONE),
                second = scan_int_or(sim_view(other), NONE);
        size_t keys = count_keys_of_pair(one, other);
        bool is_small = first >= 0 && first < SMALL && second >= 0 && second < SMALL;
        add_to(counts, "rows", 1);
        add_to(counts, "texts", is_text(one) || is_text(other));
        add_to(counts, "flags", (first == 0 && second == 1) || (first == 1 && second == 0));
        add_to(counts, "keys", keys > 0);
        add_to(counts, "bare keys", sim_is_key(sim_view(one)));
        add_to(counts, "lines", (before->head.flags & SIM_ROW_LINE) != 0);
        add_to(counts, "starts",
               first >= 0 && second - 1 == first && (before->head.flags & SIM_ROW_POSITION));
        add_to(counts, "small", is_small);
        add_to(counts, "ones", second == 1);
        add_to(counts, "sums",
               sim_row_entity(before).len == 0 && first > NONE && first < SMALL && second < SMALL &&
                   (first < 0 || second < first + first / 2));
        add_to(counts, "zeros", second == 0);
        add_to(counts, "rise", is_small ? second - first : 0);
        add_to(counts, "grown", first >= 0 && first < SMALL && second > first + first / 10);
        if (keys > 2) { /* they have moved to another message */
            regroup(mask, before);
        }
    }
    json_decref(changes);
}

/* More flushes use more IDs and numbers of batches, never fewer. A row without a key that counts
 * them grows by more than a wrong sum does. */
static bool follows_flushes(const json_t *counts) {
    return count_of(counts, "rise") >= 0 && count_of(counts, "sums") == 0;
}

/* A cell of a command's line may hold a key together with a generated ID or time. */
static bool varies_in_every_line(const json_t *counts, json_int_t table_rows) {
    return table_rows > 1 && count_of(counts, "lines") == table_rows &&
           count_of(counts, "bare keys") == 0;
}

static bool is_harmless(const json_t *counts, const struct sim_table_model *table_model,
                        const char *column, json_int_t table_rows, enum sim_variation variation) {
    json_int_t rows = count_of(counts, "rows");
    bool has_texts = count_of(counts, "texts") > 0 || count_of(counts, "flags") == rows;
    bool has_keys = count_of(counts, "keys") > 0;
    const json_t *counter = json_object_get(table_model->counters, column);
    bool is_number = !has_keys && !has_texts;
    bool is_of_batch = counter == NULL && /* its size, or a place in it */
                       (count_of(counts, "ones") == rows ||
                        (rows >= MANY && count_of(counts, "zeros") == rows));
    switch (variation) {
    case SIM_VARY_CLOCK:
        return counter == NULL &&
               (2 * count_of(counts, "keys") <= rows || varies_in_every_line(counts, table_rows)) &&
               (!has_texts || 2 * rows > table_rows);
    case SIM_VARY_PAUSES:
        return is_number && counter == NULL;
    case SIM_VARY_TIMING:
        return is_number;
    case SIM_VARY_BATCHES:
        return is_number && (is_of_batch || (!json_is_false(counter) && follows_flushes(counts)));
    case SIM_VARY_FLUSHES:
        return json_is_true(counter) && 2 * rows >= table_rows && count_of(counts, "grown") == rows;
    case SIM_VARY_STARTS:
        return count_of(counts, "starts") == rows;
    default:
        return !json_is_true(counter) && (!has_texts || variation == SIM_VARY_WRITER);
    }
}

/* Lines of different tables may have the same number of cells, and so share a column. Nor does any
 * model tell their counters from IDs. */
static void add_harmless(struct sim_mask *mask, json_t *tallies, const json_t *sizes,
                         enum sim_variation variation) {
    const char *kind, *column;
    json_t *columns, *counts;
    json_object_foreach(tallies, kind, columns) {
        const struct sim_table_model *table_model = sim_model_find(mask->model, kind);
        json_object_foreach(columns, column, counts) {
            if (is_harmless(counts, table_model, column, count_of(sizes, kind), variation)) {
                json_int_t lines = count_of(counts, "lines");
                sim_set_add(sim_member(mask->columns, kind), column);
                mask->hides_more |= lines > 0 && (lines < count_of(sizes, kind) ||
                                                  count_of(counts, "small") == lines ||
                                                  (variation == SIM_VARY_CLOCK &&
                                                   2 * count_of(counts, "keys") > lines));
            }
        }
    }
}

struct sim_difference sim_mask_learn(struct sim_mask *mask, const struct sim_rowset *one,
                                     const struct sim_rowset *other, enum sim_variation variation) {
    struct sim_difference found = sim_mask_compare(mask, one, other, SIM_MATCH_ANY_KEY);
    json_t *sizes = sim_must(json_object()), *growth = sim_must(json_object());
    json_t *tallies = sim_must(json_object());
    const struct sim_rowset *unpaired[] = {&found.missing, &found.extra};
    count_rows(sizes, one, 1);
    count_rows(growth, &found.extra, 1);
    count_rows(growth, &found.missing, -1);
    for (size_t i = 0; i < 2 && variation != SIM_VARY_STARTS; i++) {
        for (size_t k = 0; k < unpaired[i]->count; k++) {
            if (count_of(growth, unpaired[i]->items[k]->head.kind) != 0) {
                regroup(mask, unpaired[i]->items[k]);
            }
        }
    }
    for (size_t i = 0; i < found.before.count; i++) {
        const struct sim_row *row = found.before.items[i];
        if (count_of(growth, row->head.kind) == 0 || (row->head.flags & SIM_ROW_TRACED) != 0) {
            tally(mask, tallies, row, found.after.items[i]);
        }
    }
    add_harmless(mask, tallies, sizes, variation);
    json_decref(sizes);
    json_decref(growth);
    json_decref(tallies);
    sim_difference_done(&found);
    return sim_mask_compare(mask, one, other, SIM_MATCH_EQUAL);
}
