/* See state_cells.h. */
#include "sim/exporter_host/storage_checks/state_cells.h"

#include "sim/sinks/model/values.h"
#include "waggle/base/hash.h"

#include <stdio.h>
#include <stdlib.h>

enum { CELLS_MAX = 200, NAME_BYTES = 8 };

/* --- splitting -------------------------------------------------------------------------------- */

/* Ends the text at the separator, and returns what follows it, or NULL. */
static char *cut(char *text, const char *separator) {
    char *found = strstr(text, separator);
    if (found == NULL) {
        return NULL;
    }
    *found = '\0';
    return found + strlen(separator);
}

static void pass_database_line(char *line, const struct sim_db_reader *reader) {
    struct sim_db_cell cells[CELLS_MAX];
    size_t count = 0;
    for (char *cell = cut(line, ": "), *next; cell != NULL; cell = next) {
        next = count + 1 < CELLS_MAX ? cut(cell, " | ") : NULL;
        const char *value = cut(cell, "=");
        cells[count++] =
            (struct sim_db_cell){.name = cell, .value = value != NULL ? text_of(value) : TEXT_NONE};
    }
    reader->row(reader->ctx, line, cells, count);
}

/* A JSON object is one cell, to the end of the line. */
static void pass_free_line(char *line, const struct sim_db_reader *reader) {
    static const char *const tables[] = {
        "whole lines",          "lines of two cells",   "lines of three cells",
        "lines of four cells",  "lines of five cells",  "lines of six cells",
        "lines of seven cells", "lines of eight cells", "longer lines"};
    const char *separator = strchr(line, '\t') ? "\t" : strchr(line, '|') ? "|" : " ";
    struct sim_db_cell cells[CELLS_MAX];
    char names[CELLS_MAX][NAME_BYTES];
    size_t count = 0, most = sizeof tables / sizeof tables[0];
    for (char *cell = line, *next; cell != NULL; cell = next, count++) {
        cell += strspn(cell, " ");
        next = count + 1 < CELLS_MAX && *cell != '{' ? cut(cell, separator) : NULL;
        snprintf(names[count], NAME_BYTES, "#%u", (unsigned)(count % CELLS_MAX) + 1);
        cells[count] = (struct sim_db_cell){.name = names[count], .value = text_of(cell)};
    }
    reader->row(reader->ctx, tables[(count < most ? count : most) - 1], cells, count);
}

void sim_lines_as_rows(const struct sim_lines *lines, bool of_database,
                       const struct sim_db_reader *reader) {
    for (size_t i = 0; i < lines->count; i++) {
        char *copy = sim_must_copy(lines->items[i]);
        (of_database ? pass_database_line : pass_free_line)(copy, reader);
        free(copy);
    }
}

bool sim_line_is_in(const char *line, const struct sim_db_names *tables) {
    for (size_t i = 0; i < tables->count; i++) {
        size_t len = strlen(tables->items[i]);
        if (strncmp(line, tables->items[i], len) == 0 &&
            (line[len] == '\0' || strncmp(line + len, ": ", 2) == 0)) {
            return true;
        }
    }
    return false;
}

/* --- masks ------------------------------------------------------------------------------------ */

/* The sums of hashes by name are 0 where the two states agree. */
struct pass {
    const struct sim_state_mask *mask;
    json_t *sums;
    bool subtracts;
    struct sim_lines lines;
    struct text name, line;
};

static const char *column_of(struct pass *pass, const char *table, const struct sim_db_cell *cell) {
    pass->name.len = 0;
    text_format(&pass->name, "%s.%s", table, cell->name);
    return text_terminate(&pass->name);
}

static const char *masked(struct pass *pass, const char *table, const struct sim_db_cell *cells,
                          size_t count) {
    bool has_names = pass->mask->of_database;
    const char *separator = has_names ? ": " : "";
    pass->line.len = 0;
    text_add(&pass->line, has_names ? table : "");
    for (const struct sim_db_cell *cell = cells; cell < cells + count; cell++) {
        if (!sim_db_names_have(&pass->mask->columns, column_of(pass, table, cell))) {
            text_format(&pass->line, "%s%s%s%.*s", separator, has_names ? cell->name : "",
                        has_names && cell->value.ptr != NULL ? "=" : "", TEXT_ARG(cell->value));
            separator = " | ";
        }
    }
    return text_terminate(&pass->line);
}

static void add_to_sum(struct pass *pass, const char *name, text_view value) {
    uint64_t hash = value.ptr == NULL ? 1 : wg_hash_bytes(value.ptr, value.len, 0);
    uint64_t sum = (uint64_t)json_integer_value(json_object_get(pass->sums, name));
    json_object_set_new_nocheck(
        pass->sums, name, json_integer((json_int_t)(pass->subtracts ? sum - hash : sum + hash)));
}

static void sum_columns(void *ctx, const char *table, const struct sim_db_cell *cells,
                        size_t count) {
    for (size_t i = 0; i < count; i++) {
        add_to_sum(ctx, column_of(ctx, table, &cells[i]), cells[i].value);
    }
}

static void sum_rows(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    add_to_sum(ctx, table, text_of(masked(ctx, table, cells, count)));
}

static void keep_row(void *ctx, const char *table, const struct sim_db_cell *cells, size_t count) {
    struct pass *pass = ctx;
    if (!sim_db_names_have(&pass->mask->tables, table)) {
        sim_lines_add(&pass->lines, masked(pass, table, cells, count));
    }
}

static void find_differences(struct sim_state_mask *mask, const struct sim_lines *one,
                             const struct sim_lines *other, bool of_columns) {
    struct pass pass = {.mask = mask, .sums = sim_must(json_object())};
    struct sim_db_reader reader = {.ctx = &pass, .row = of_columns ? sum_columns : sum_rows};
    const char *name;
    json_t *sum;
    sim_lines_as_rows(one, mask->of_database, &reader);
    pass.subtracts = true;
    sim_lines_as_rows(other, mask->of_database, &reader);
    json_object_foreach(pass.sums, name, sum) {
        if (json_integer_value(sum) != 0) {
            sim_db_names_add(of_columns ? &mask->columns : &mask->tables, name);
        }
    }
    json_decref(pass.sums);
    text_free(&pass.name);
    text_free(&pass.line);
}

struct sim_state_mask sim_state_mask_of(const struct sim_lines *one, const struct sim_lines *other,
                                        bool of_database) {
    struct sim_state_mask mask = {.of_database = of_database};
    find_differences(&mask, one, other, true);
    find_differences(&mask, one, other, false);
    return mask;
}

struct sim_lines sim_state_mask_apply(const struct sim_state_mask *mask,
                                      const struct sim_lines *lines) {
    struct pass pass = {.mask = mask};
    sim_lines_as_rows(lines, mask->of_database,
                      &(struct sim_db_reader){.ctx = &pass, .row = keep_row});
    sim_lines_sort(&pass.lines);
    text_free(&pass.name);
    text_free(&pass.line);
    return pass.lines;
}

void sim_state_mask_done(struct sim_state_mask *mask) {
    sim_db_names_free(&mask->columns);
    sim_db_names_free(&mask->tables);
}
