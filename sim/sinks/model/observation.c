/* See observation.h. */
#include "sim/sinks/model/observation.h"

#include "sim/sinks/model/decode.h"

#include <stdlib.h>

void sim_observation_begin_step(struct sim_observation *seen, uint32_t step, bool is_settled) {
    seen->previous[step] = seen->current;
    seen->current = SIM_STEP(step);
    seen->settled |= is_settled ? seen->current : 0;
}

struct sim_seen_table *sim_observation_table(const struct sim_observation *seen, const char *name) {
    for (size_t i = 0; i < seen->count; i++) {
        if (strcmp(seen->tables[i].name, name) == 0) {
            return &seen->tables[i];
        }
    }
    return NULL;
}

static struct sim_seen_table *table_named(struct sim_observation *seen, const char *name) {
    struct sim_seen_table *table = sim_observation_table(seen, name);
    if (table == NULL) {
        seen->tables = sim_must_grow(seen->tables, &seen->capacity, seen->count + 1, sizeof *table);
        table = &seen->tables[seen->count++];
        *table = (struct sim_seen_table){.name = sim_must_copy(name),
                                         .columns = json_object(),
                                         .keys = json_object(),
                                         .nested = json_object(),
                                         .defaults = json_object(),
                                         .declared = json_object()};
    }
    return table;
}

struct reading {
    struct sim_seen_table *table;
    const struct sim_db_cell *cell;
    json_t *values;
};

static void add_leaf(void *ctx, const struct sim_leaf *leaf) {
    const struct reading *reading = ctx;
    const struct sim_seen_table *table = reading->table;
    sim_values_add(reading->values, leaf);
    sim_set_add(table->columns, leaf->column);
    if (reading->cell->is_key) {
        sim_set_add(table->keys, leaf->column);
    }
    if (leaf->is_nested) {
        sim_set_add(table->nested, leaf->column);
    }
    if (reading->cell->generated != NULL) {
        json_object_set_new(table->defaults, leaf->column, json_string(reading->cell->generated));
    }
    if ((reading->cell->flags & SIM_CELL_DECLARED) != 0) {
        sim_set_add(table->declared, leaf->column);
    }
}

static json_t *values_of(struct sim_seen_table *table, const struct sim_db_cell *cells,
                         size_t count) {
    struct reading reading = {table, cells, sim_must(json_object())};
    struct text buffer = {0};
    for (; reading.cell < cells + count; reading.cell++) {
        if ((reading.cell->flags & (SIM_CELL_WHOLE_ROW | SIM_CELL_DETAIL)) == 0) {
            sim_leaves_visit(reading.cell->name, sim_decode(reading.cell->value, &buffer), add_leaf,
                             &reading);
        }
    }
    text_free(&buffer);
    return reading.values;
}

void sim_observation_add(void *self, const char *table, const struct sim_db_cell *cells,
                         size_t count) {
    struct sim_observation *seen = self;
    struct text name = {0};
    struct sim_seen_table *into = table_named(seen, sim_row_table(table, cells, count, &name));
    struct sim_seen_row row = {sim_row_hash(table, cells, count), seen->current, NULL};
    text_free(&name);
    into->layout = into->count == 0 ? sim_row_layout(cells, count) : into->layout;
    into->flags |= sim_row_flags(cells, count);
    for (size_t i = 0; i < into->count; i++) {
        if (into->rows[i].hash == row.hash && (into->rows[i].steps & row.steps) == 0) {
            into->rows[i].steps |= row.steps;
            return;
        }
    }
    row.values = values_of(into, cells, count);
    into->rows = sim_must_grow(into->rows, &into->capacity, into->count + 1, sizeof row);
    into->rows[into->count++] = row;
}

void sim_observation_done(struct sim_observation *seen) {
    for (size_t i = 0; i < seen->count; i++) {
        struct sim_seen_table *table = &seen->tables[i];
        for (size_t k = 0; k < table->count; k++) {
            json_decref(table->rows[k].values);
        }
        json_decref(table->columns);
        json_decref(table->keys);
        json_decref(table->nested);
        json_decref(table->defaults);
        json_decref(table->declared);
        free(table->rows);
        free(table->name);
    }
    free(seen->tables);
    *seen = (struct sim_observation){.sample = seen->sample};
}

bool sim_observation_is_set_up(const struct sim_observation *seen, const char *name) {
    const struct sim_seen_table *table = sim_observation_table(seen, name);
    bool is_set_up = table != NULL;
    for (size_t i = 0; is_set_up && i < table->count; i++) {
        const char *column;
        json_t *values;
        is_set_up = table->rows[i].steps == table->rows[0].steps &&
                    (table->rows[i].steps & SIM_LAST_STEP) != 0;
        json_object_foreach(table->rows[i].values, column, values) {
            text_view value = sim_view(json_array_get(values, 0));
            is_set_up &= sim_trace_next(seen->sample, &value) == NULL;
        }
    }
    return is_set_up;
}

bool sim_observation_has_other_partition(const struct sim_observation *seen) {
    for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
        for (size_t k = 0; seen->sample->steps[i].partition != 1 && k < seen->count; k++) {
            const struct sim_seen_table *table = &seen->tables[k];
            if (sim_seen_count(table, seen->previous[i] | SIM_STEP(i)) >
                sim_seen_count(table, seen->previous[i])) {
                return true;
            }
        }
    }
    return false;
}

size_t sim_seen_count(const struct sim_seen_table *table, uint64_t step) {
    size_t count = 0;
    for (size_t i = 0; i < table->count; i++) {
        count += (table->rows[i].steps & step) != 0;
    }
    return count;
}

void sim_seen_describe(const struct sim_seen_row *row, size_t width, struct text *out) {
    struct text line = {0};
    const char *column;
    json_t *values;
    json_object_foreach(row->values, column, values) {
        text_format(&line, "%s%s", line.len > 0 ? " | " : "", column);
        for (size_t i = 0; i < json_array_size(values); i++) {
            text_add(&line, i == 0 ? "=" : ",");
            text_put(&line, sim_view(json_array_get(values, i)));
        }
    }
    text_add(out, "`");
    sim_put_printable(out, text_all(&line), width);
    text_add(out, "`");
    text_free(&line);
}
