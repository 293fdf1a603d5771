/* A counter must grow by the same amount for each repetition of the same records (table.h). */
#include "sim/sinks/model/table.h"

#include "exporters/common/json_scan.h"

#include <stdlib.h>

#define UNKNOWN INT64_MIN

static int64_t sum_of(const struct sim_seen_table *table, const char *column, uint64_t step) {
    int64_t sum = 0, number;
    SIM_FOR_ROWS(row, table) {
        const json_t *values =
            (row->steps & step) != 0 ? json_object_get(row->values, column) : NULL;
        for (size_t i = 0; i < json_array_size(values); i++) {
            if (!scan_int(sim_view(json_array_get(values, i)), &number) ||
                number <= -SIM_FIRST_TEXT_NUMBER || number >= SIM_FIRST_TEXT_NUMBER) {
                return UNKNOWN;
            }
            sum += number;
        }
    }
    return sum;
}

/* A new row brings numbers that count nothing, such as its partition. */
static int64_t growth_in(struct sim_table_run run, const char *column, uint32_t step) {
    uint64_t now = SIM_STEP(step), before = run.seen->previous[step];
    if (run.seen->sample->steps[step].is_first || (~run.seen->settled & (now | before)) != 0 ||
        sim_seen_count(run.table, now) != sim_seen_count(run.table, before)) {
        return UNKNOWN;
    }
    int64_t from = sum_of(run.table, column, before), to = sum_of(run.table, column, now);
    return from == UNKNOWN || to == UNKNOWN ? UNKNOWN : to - from;
}

/* The size of the last batch is positive, and the same after equal steps of a partition. */
static bool may_be_batch_size(struct sim_table_run run, const char *column, uint32_t step) {
    const struct sim_sample_step *steps = run.seen->sample->steps;
    int64_t sum = sum_of(run.table, column, SIM_STEP(step));
    for (uint32_t i = 0; i < step; i++) {
        if (steps[i].group == steps[step].group && steps[i].partition == steps[step].partition &&
            growth_in(run, column, i) != UNKNOWN && sum_of(run.table, column, SIM_STEP(i)) != sum) {
            return false;
        }
    }
    return sum > 0;
}

/* Records change it, by the same amounts in most steps of both runs. It is false for a gauge, which
 * also falls, and NULL for anything else. */
static json_t *counter_of(const struct sim_table *table, const char *column) {
    size_t same = 0, different = 0;
    bool only_rises = true, is_gauge = false;
    for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
        const struct sim_sample_step *step = &table->runs[0].seen->sample->steps[i];
        int64_t one = growth_in(table->runs[0], column, i);
        int64_t other = growth_in(table->runs[1], column, i);
        if (one == UNKNOWN || other == UNKNOWN) {
            continue;
        }
        if (llabs(one) > 2 * (int64_t)(step->end - step->first)) {
            return NULL;
        }
        only_rises &= one >= 0 && other >= 0;
        is_gauge |= !may_be_batch_size(table->runs[0], column, i);
        same += one == other && one != 0;
        different += one != other;
    }
    return same > 1 && same > different && (only_rises || is_gauge) ? json_boolean(only_rises)
                                                                    : NULL;
}

void sim_find_counters(struct sim_table *table) {
    const struct sim_seen_table *first = table->runs[0].table;
    bool replaces_rows = sim_seen_count(first, SIM_LAST_STEP) < first->count;
    const char *column;
    json_t *unused;
    table->counters = sim_must(json_object());
    json_object_foreach(first->columns, column, unused) {
        if (replaces_rows && (first->flags & SIM_CELL_IN_QUEUE) == 0 &&
            !sim_set_has(first->defaults, column) && !sim_set_has(first->keys, column)) {
            json_object_set(table->counters, column, counter_of(table, column));
        }
    }
}

static void put_positions(const struct sim_sample *sample, uint32_t step, struct text *out) {
    text_format(out, "positions %lld to %lld",
                (long long)sample->records[sample->steps[step].first].record.position,
                (long long)sample->records[sample->steps[step].end - 1].record.position);
}

static void check_step(struct sim_table_run run, const char *column, const int64_t *growth,
                       uint32_t step, struct sim_found *found) {
    const struct sim_sample *sample = run.seen->sample;
    uint32_t larger = 0, example = 0;
    for (uint32_t i = 0; growth[step] != UNKNOWN && i < SIM_SAMPLE_STEPS; i++) {
        if (sample->steps[i].group == sample->steps[step].group && growth[i] > growth[step]) {
            larger++;
            example = i;
        }
    }
    if (larger < 2) {
        return;
    }
    struct text evidence = {0}, name = {0};
    text_format(&evidence, "the sum of `%s` grew by %lld for ", column, (long long)growth[step]);
    put_positions(sample, step, &evidence);
    text_format(&evidence, ", but by %lld for the same records of another instance at ",
                (long long)growth[example]);
    put_positions(sample, example, &evidence);
    text_format(&name, "%u %s", step, column);
    sim_add_violation(found, text_terminate(&name), &evidence, 0, column);
    text_free(&name);
}

/* What counts timers or the flushes of a thread ends at another value in the second run. */
void sim_check_counters(const struct sim_table *table, struct sim_table_run run,
                        struct sim_found *found) {
    const char *column;
    json_t *only_rises;
    json_object_foreach(table->counters, column, only_rises) {
        int64_t growth[SIM_SAMPLE_STEPS];
        if (json_is_false(only_rises) || sum_of(table->runs[0].table, column, SIM_LAST_STEP) !=
                                             sum_of(table->runs[1].table, column, SIM_LAST_STEP)) {
            continue;
        }
        for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
            growth[i] = growth_in(run, column, i);
        }
        for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
            check_step(run, column, growth, i, found);
        }
    }
}
