/* Describes a difference for people (difference.h). Secrets are masked before a text is shortened,
 * or a part of one would remain. */
#include "sim/storage_checks/difference.h"
#include "sim/storage_checks/excerpt.h"

#include <stdio.h>
#include <stdlib.h>

enum { VALUE_WIDTH = 40, ROW_WIDTH = 70, LISTED_WIDTH = 2000, MESSAGE_BYTES = 150 };
enum { COLUMNS_SHOWN = 3, ROWS_SHOWN = 3, ROWS_LISTED = 1000 };

static struct text masked(text_view text, const struct sim_secrets *secrets) {
    struct text copy = {0};
    text_put(&copy, text);
    sim_secrets_mask(secrets, text_terminate(&copy), copy.len);
    return copy;
}

/* Shows the place where it differs from `other`. */
static void put_masked(struct text *out, text_view text, text_view other, size_t width,
                       const struct sim_secrets *secrets) {
    struct text own = masked(text, secrets), theirs = masked(other, secrets);
    sim_excerpt(out, text_all(&own), text_all(&theirs), width);
    text_free(&own);
    text_free(&theirs);
}

/* --- missing and extra rows ------------------------------------------------------------------- */

/* 0 if there is none. */
static long long number_after(const char *line, const char *name) {
    const char *found = strstr(line, name);
    return found != NULL ? strtoll(found + strlen(name), NULL, 10) : 0;
}

static struct text line_of(const struct sim_row *row) {
    struct text line = {0};
    if (row->head.line != NULL) {
        text_add(&line, row->head.line);
    } else {
        sim_row_write(row, SIM_FORM_KEYS_FIRST, &line);
    }
    return line;
}

static void quote(struct text *out, const struct sim_row *row, size_t width,
                  const struct sim_secrets *secrets) {
    struct text line = line_of(row);
    text_add(out, "`");
    put_masked(out, text_all(&line), TEXT_NONE, width, secrets);
    text_add(out, "`");
    long long position = number_after(text_terminate(&line), "\"position\":");
    long long partition = number_after(line.ptr, "\"partitionId\":");
    if (line.len > width && position > 0 && partition > 0) {
        text_format(out, " (record %lld of partition %lld)", position, partition);
    }
    text_free(&line);
}

static bool begins_table(const struct sim_rowset *rows, size_t index) {
    return index == 0 ||
           strcmp(rows->items[index]->head.table, rows->items[index - 1]->head.table) != 0;
}

void sim_rows_quote(const struct sim_rowset *rows, const struct sim_secrets *secrets,
                    struct text *out) {
    size_t shown = 0;
    for (size_t i = 0; i < rows->count && shown < ROWS_SHOWN; i++) {
        if (begins_table(rows, i)) {
            text_add(out, shown == 0 ? "" : ", ");
            quote(out, rows->items[i], shown++ == 0 ? ROW_WIDTH : VALUE_WIDTH, secrets);
        }
    }
    text_add(out, shown < rows->count ? ", ..." : "");
}

/* --- changed rows ----------------------------------------------------------------------------- */

static void put_own_key(struct text *out, const struct sim_row *row, const char *prefix) {
    size_t start = out->len;
    SIM_FOR_CELLS(cell, row) {
        if (cell->is_key && (cell->flags & SIM_CELL_DETAIL) == 0) {
            text_add(out, out->len == start ? prefix : "/");
            text_put(out, cell->value);
        }
    }
    if (out->len == start && sim_row_entity(row).len > 0) {
        text_format(out, "%s%.*s", prefix, TEXT_ARG(sim_row_entity(row)));
    }
}

/* Without the keys of its table or a record's key, a row is known by its first unchanged cell. */
static void put_key(struct text *out, const struct sim_row *row, const json_t *changes) {
    size_t start = out->len;
    put_own_key(out, row, ", key ");
    SIM_FOR_CELLS(cell, row) {
        if (out->len == start && cell->value.len > 0 && !sim_set_has(changes, cell->name)) {
            text_format(out, ", %s=%.*s", cell->name, TEXT_ARG(cell->value));
        }
    }
}

static void put_value(struct text *out, const json_t *value, const json_t *other,
                      const struct sim_secrets *secrets) {
    if (json_string_length(value) > 0) {
        put_masked(out, sim_view(value), sim_view(other), VALUE_WIDTH, secrets);
    } else {
        text_add(out, json_is_string(value) ? "empty" : json_is_null(value) ? "null" : "absent");
    }
}

static void put_change(struct text *out, const struct sim_difference *difference, size_t index,
                       size_t most_columns, struct sim_wording wording) {
    const struct sim_row *row = difference->after.items[index];
    json_t *changes = sim_row_changes(difference->before.items[index], row), *values;
    struct text name = {0};
    const char *column;
    size_t shown = 0;
    text_add(&name, row->head.table);
    put_key(&name, row, changes);
    put_masked(out, text_all(&name), TEXT_NONE, 2 * (size_t)VALUE_WIDTH, wording.secrets);
    json_object_foreach(changes, column, values) {
        if (shown++ < most_columns) {
            text_add(out, shown == 1 ? ": " : "; ");
            put_masked(out, text_of(column), TEXT_NONE, ROW_WIDTH, wording.secrets);
            text_add(out, " is ");
            put_value(out, json_array_get(values, 1), json_array_get(values, 0), wording.secrets);
            text_add(out, ", but ");
            put_value(out, json_array_get(values, 0), json_array_get(values, 1), wording.secrets);
            text_format(out, "%s%s", shown == 1 ? " " : "", shown == 1 ? wording.expectation : "");
        }
    }
    text_add(out, shown > most_columns ? "; ..." : "");
    text_free(&name);
    json_decref(changes);
}

/* --- the whole difference --------------------------------------------------------------------- */

void sim_difference_describe(const struct sim_difference *difference, struct sim_wording wording,
                             struct text *out) {
    const struct sim_rowset *lists[] = {&difference->missing, &difference->extra};
    size_t start = out->len, shown = 0;
    for (size_t i = 0; i < difference->after.count && out->len - start < MESSAGE_BYTES; i++) {
        if (begins_table(&difference->after, i)) {
            text_add(out, shown++ == 0 ? "" : "; ");
            put_change(out, difference, i, COLUMNS_SHOWN, wording);
        }
    }
    if (shown < difference->after.count) {
        text_format(out, "; %zu more row(s) changed", difference->after.count - shown);
    }
    for (size_t i = 0; i < 2; i++) {
        if (lists[i]->count > 0) {
            text_format(out, "%s%zu row(s) %s: ", out->len > start ? "; " : "", lists[i]->count,
                        i == 0 ? "missing" : "extra");
            sim_rows_quote(lists[i], wording.secrets, out);
        }
    }
}

void sim_difference_list(const struct sim_difference *difference, struct sim_wording wording,
                         struct text *out) {
    const struct sim_rowset *lists[] = {&difference->after, &difference->missing,
                                        &difference->extra};
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        for (size_t k = 0; k < lists[i]->count && k < ROWS_LISTED; k++) {
            if (i == 0) {
                put_change(out, difference, k, SIZE_MAX, wording);
            } else {
                text_add(out, i == 1 ? "missing: " : "extra: ");
                quote(out, lists[i]->items[k], LISTED_WIDTH, wording.secrets);
            }
            text_add(out, "\n");
        }
        if (lists[i]->count > ROWS_LISTED) {
            text_format(out, "and %zu more\n", lists[i]->count - ROWS_LISTED);
        }
    }
}

void sim_place_set(char part[static SIM_PLACE_BYTES], const char *text,
                   const struct sim_secrets *secrets) {
    struct text whole = masked(text_of(text != NULL ? text : ""), secrets), shown = {0};
    sim_put_printable(&shown, text_all(&whole), ROW_WIDTH);
    snprintf(part, SIM_PLACE_BYTES, "%s", text_terminate(&shown));
    text_free(&whole);
    text_free(&shown);
}

/* A command's line names its table only if it begins like `jobs: `. */
static text_view table_of(const struct sim_row *row) {
    if ((row->head.flags & SIM_ROW_LINE) == 0) {
        return text_of(row->head.kind);
    }
    size_t len = strcspn(row->head.line, " \"");
    return (text_view){row->head.line, len > 0 && row->head.line[len - 1] == ':' ? len - 1 : 0};
}

struct sim_place sim_rows_place(const struct sim_rowset *rows, const char *key,
                                const struct sim_secrets *secrets) {
    struct sim_place place = {0};
    for (size_t i = 0; i < rows->count; i++) {
        SIM_FOR_CELLS(cell, rows->items[i]) {
            if (key == NULL || (cell->value.ptr != NULL && strstr(cell->value.ptr, key) != NULL)) {
                struct text table = {0};
                text_put(&table, table_of(rows->items[i]));
                sim_place_set(place.table, text_terminate(&table), secrets);
                text_free(&table);
                return place;
            }
        }
    }
    return place;
}

struct sim_place sim_difference_place(const struct sim_difference *d,
                                      const struct sim_secrets *secrets) {
    const struct sim_rowset *lists[] = {&d->after, &d->missing, &d->extra};
    const struct sim_rowset *first = lists[d->after.count > 0 ? 0 : d->missing.count > 0 ? 1 : 2];
    const struct sim_row *row = first->items[0];
    json_t *changes = d->after.count > 0 ? sim_row_changes(d->before.items[0], row) : NULL;
    struct sim_place place = {0};
    struct text table = {0}, key = {0}, line = line_of(row);
    bool has_table = true;
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        for (size_t k = 0; k < lists[i]->count; k++) {
            has_table &= text_equal(table_of(lists[i]->items[k]), table_of(row));
        }
    }
    put_own_key(&key, row, "");
    text_put(&table, has_table ? table_of(row) : TEXT_NONE);
    sim_place_set(place.table, text_terminate(&table), secrets);
    sim_place_set(place.key, text_terminate(&key), secrets);
    sim_place_set(place.column, json_object_iter_key(json_object_iter(changes)), secrets);
    if (changes == NULL && first->count == sim_difference_count(d)) {
        place.rows = (uint32_t)first->count;
        sim_place_set(place.example, text_terminate(&line), secrets);
    }
    json_decref(changes);
    text_free(&table);
    text_free(&key);
    text_free(&line);
    return place;
}
