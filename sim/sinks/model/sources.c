/* Finds where a table has the position, the partition and the key of what a row stands for. A row
 * may have several keys or positions; its own is the one whose records explain most cells. */
#include "sim/sinks/model/table.h"

#include <stdlib.h>

enum { NUMBERS_MAX = 8 }; /* in one value */

static size_t count_values(const struct sim_seen_row *row, struct sim_source source) {
    return source.column == NULL ? 0 : json_array_size(json_object_get(row->values, source.column));
}

static int64_t number_at(const struct sim_seen_row *row, struct sim_source source, size_t index) {
    const json_t *values = json_object_get(row->values, source.column);
    return sim_nth_number(sim_view(json_array_get(values, index)), source.index);
}

const struct sim_trace *sim_row_trace(struct sim_table_run run, const struct sim_seen_row *row,
                                      struct sim_source source, size_t index) {
    return index < count_values(row, source)
               ? sim_trace_find(run.seen->sample, number_at(row, source, index))
               : NULL;
}

const struct sim_trace *sim_row_identity(struct sim_table_run run, const struct sim_seen_row *row,
                                         struct sim_source source) {
    return count_values(row, source) == 1 ? sim_row_trace(run, row, source, 0) : NULL;
}

size_t sim_count_distinct(struct sim_table_run run, struct sim_source source, uint64_t steps) {
    const struct sim_sample *sample = run.seen->sample;
    bool *is_counted = sim_must_zeros(sample->trace_count * sizeof *is_counted);
    size_t count = 0;
    SIM_FOR_ROWS(row, run.table) {
        for (size_t i = 0; (row->steps & steps) != 0 && i < count_values(row, source); i++) {
            const struct sim_trace *trace = sim_row_trace(run, row, source, i);
            if (trace != NULL && !is_counted[trace - sample->traces]) {
                is_counted[trace - sample->traces] = true;
                count++;
            }
        }
    }
    free(is_counted);
    return count;
}

/* A row may lack it, as does a position of -1. A row has one key, but may hold many records. */
static bool holds(struct sim_table_run run, struct sim_source source, enum sim_trace_kind kind) {
    size_t rows = 0;
    SIM_FOR_ROWS(row, run.table) {
        for (size_t i = 0; i < count_values(row, source); i++) {
            const struct sim_trace *trace = sim_row_trace(run, row, source, i);
            if ((trace != NULL ? trace->kind != kind : number_at(row, source, i) != 0) ||
                (i > 0 && kind == SIM_TRACE_KEY)) {
                return false;
            }
            rows += i == 0 && trace != NULL;
        }
    }
    return 2 * rows > run.table->count;
}

static size_t count_explained(struct sim_table_run run, struct sim_source source) {
    size_t count = 0;
    SIM_FOR_ROWS(row, run.table) {
        const struct sim_trace *trace = sim_row_trace(run, row, source, 0);
        const char *column;
        json_t *values;
        json_object_foreach(row->values, column, values) {
            const char *value = json_string_value(json_array_get(values, 0));
            count += trace != NULL && value != NULL && sim_set_has(trace->own, value);
        }
    }
    return count;
}

/* A value that is only the number is more reliable than one with other text around it. */
static uint64_t plainness(struct sim_table_run run, struct sim_source source) {
    const json_t *values = json_object_get(run.table->rows[0].values, source.column);
    text_view value = sim_view(json_array_get(values, 0)), rest = value;
    return 2u * (sim_next_digits(&rest).len == value.len) +
           !sim_set_has(run.table->nested, source.column);
}

/* Each of these is 0 for a source that does not qualify. */
typedef uint64_t rating(const struct sim_table *table, struct sim_source source);

static uint64_t rate(struct sim_table_run run, struct sim_source source, enum sim_trace_kind kind) {
    if (!holds(run, source, kind)) {
        return 0;
    }
    uint64_t is_key = kind == SIM_TRACE_KEY && sim_set_has(run.table->keys, source.column);
    return is_key << 60 | (uint64_t)sim_count_distinct(run, source, UINT64_MAX) << 40 |
           (uint64_t)count_explained(run, source) << 2 | plainness(run, source);
}

static uint64_t rate_position(const struct sim_table *table, struct sim_source source) {
    return rate(table->runs[0], source, SIM_TRACE_POSITION);
}

static uint64_t rate_key(const struct sim_table *table, struct sim_source source) {
    return rate(table->runs[0], source, SIM_TRACE_KEY);
}

/* A constant, such as a version of 1, equals the partition of the rows of one partition. */
static uint64_t rate_partition(const struct sim_table *table, struct sim_source source) {
    struct sim_table_run run = table->runs[0];
    bool has_other = run.seen->sample->steps[SIM_SAMPLE_STEPS - 2].partition == 1;
    SIM_FOR_ROWS(row, run.table) {
        const struct sim_trace *trace = sim_row_trace(run, row, table->position, 0);
        if (trace != NULL && number_at(row, source, 0) != trace->record->partition) {
            return 0;
        }
        has_other |= trace != NULL && trace->record->partition != 1;
    }
    return has_other && table->position.column != NULL ? 1 + plainness(run, source) : 0;
}

/* How many numbers the column has in more than half of the rows, which `holds` requires. */
static size_t count_usual_numbers(const struct sim_seen_table *table, const char *column) {
    size_t rows[NUMBERS_MAX] = {0}, count = 0;
    SIM_FOR_ROWS(row, table) {
        text_view rest = sim_view(json_array_get(json_object_get(row->values, column), 0));
        for (size_t i = 0; i < NUMBERS_MAX && sim_next_digits(&rest).len > 0; i++) {
            rows[i]++;
        }
    }
    while (count < NUMBERS_MAX && 2 * rows[count] > table->count) {
        count++;
    }
    return count;
}

/* `numbers` has for each column how many are worth rating; NULL = all. */
static struct sim_source best_source(const struct sim_table *table, rating *rating_of,
                                     const size_t *numbers) {
    struct sim_source best = {0}, each;
    uint64_t highest = 0;
    json_t *unused;
    json_object_foreach(table->runs[0].table->columns, each.column, unused) {
        size_t count = numbers != NULL ? *numbers++ : NUMBERS_MAX;
        for (each.index = 0; each.index < count; each.index++) {
            uint64_t rated = rating_of(table, each);
            best = rated > highest ? each : best;
            highest = rated > highest ? rated : highest;
        }
    }
    return best;
}

void sim_find_sources(struct sim_table *table) {
    const struct sim_seen_table *seen = table->runs[0].table;
    size_t *numbers = sim_must_zeros((json_object_size(seen->columns) + 1) * sizeof *numbers);
    size_t count = 0;
    const char *column;
    json_t *unused;
    json_object_foreach(seen->columns, column, unused) {
        numbers[count++] = count_usual_numbers(seen, column);
    }
    table->position = best_source(table, rate_position, numbers);
    table->partition = best_source(table, rate_partition, NULL);
    table->key = best_source(table, rate_key, numbers);
    free(numbers);
}
