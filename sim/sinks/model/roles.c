/* The roles that the sample log shows, and those that the user declares (model.h, table.h).
 *
 * The sample has only ordinary records, so no table that it fills holds dead letters. Its two runs
 * have the same records at other times, which tells what follows the records from what follows a
 * clock. */
#include "sim/sinks/model/functions.h"
#include "sim/sinks/model/table.h"

#include <stdlib.h>

enum { MOST_KEYS = 4, SHORTEST_NAME = 3 };

/* --- declarations ----------------------------------------------------------------------------- */

json_t *sim_declared_roles(char *const *declarations, size_t count) {
    json_t *declared = sim_must(json_object());
    struct text name = {0};
    for (size_t i = 0; i < count; i++) {
        char *table = sim_must_copy(declarations[i]);
        *strrchr(table, '=') = '\0';
        json_object_set_new_nocheck(declared, sim_row_table(table, NULL, 0, &name),
                                    json_integer(sim_role_declared(declarations[i])));
        free(table);
    }
    text_free(&name);
    return declared;
}

/* One asterisk is a part of the name of a family of keys. */
static bool matches(const char *pattern, const char *table) {
    size_t len = strlen(pattern);
    return len >= 2 && strcmp(pattern + len - 2, "**") == 0 &&
           strncmp(pattern, table, len - 2) == 0;
}

enum sim_role sim_declared_role(json_t *declared, const char *table) {
    json_t *role = json_object_get(declared, table), *each;
    const char *pattern;
    json_object_foreach(declared, pattern, each) {
        role = role == NULL && matches(pattern, table) ? each : role;
    }
    return (enum sim_role)json_integer_value(role);
}

/* --- housekeeping ----------------------------------------------------------------------------- */

static bool is_from_record(const struct sim_sample *sample, text_view value) {
    text_view rest = value;
    bool is_name = value.len >= SHORTEST_NAME && !sim_is_number(value) && !text_is(value, "true") &&
                   !text_is(value, "false");
    for (size_t i = 0; is_name && i < sample->trace_count; i++) {
        if (sim_set_has(sample->traces[i].own, value.ptr)) {
            return true;
        }
    }
    return sim_trace_next(sample, &rest) != NULL;
}

/* A few keys may name the partitions, or the entries of one hash. */
static bool column_follows_records(struct sim_table_run run, const char *column) {
    bool is_key = sim_set_has(run.table->keys, column);
    if (is_key && sim_count_values(run.table, column, MOST_KEYS + 1) > MOST_KEYS) {
        return true;
    }
    const json_t *first = NULL;
    SIM_FOR_ROWS(row, run.table) {
        const json_t *values = json_object_get(row->values, column);
        first = first != NULL ? first : values;
        if (values != NULL &&
            ((!is_key && !json_equal(first, values)) ||
             is_from_record(run.seen->sample, sim_view(json_array_get(values, 0))))) {
            return true;
        }
    }
    return false;
}

static bool follows_records(const struct sim_table *table) {
    bool follows = table->position.column != NULL || table->key.column != NULL;
    const char *column;
    json_t *unused;
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        follows = follows || (!sim_set_has(table->generated, column) &&
                              column_follows_records(table->runs[0], column));
    }
    return follows;
}

/* A row has appeared in a step whose records the exporter had already seen in another instance. */
static bool is_written_late(struct sim_table_run run) {
    SIM_FOR_ROWS(row, run.table) {
        for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
            if ((row->steps & SIM_STEP(i)) != 0 && (row->steps & run.seen->previous[i]) == 0 &&
                !run.seen->sample->steps[i].is_first) {
                return true;
            }
        }
    }
    return false;
}

/* The steps after which it had a new row. */
static uint64_t steps_that_add(const struct sim_observation *seen,
                               const struct sim_seen_table *table) {
    uint64_t steps = 0;
    SIM_FOR_ROWS(row, table) {
        for (uint32_t i = 0; i < SIM_SAMPLE_STEPS; i++) {
            steps |= (row->steps & seen->previous[i]) == 0 ? row->steps & SIM_STEP(i) : 0;
        }
    }
    return steps;
}

/* A clock would leave other numbers of rows in the two runs, and batches one for each step. */
static bool is_filled_by_records(const struct sim_table *table) {
    const struct sim_observation *seen = table->runs[0].seen;
    size_t count = sim_seen_count(table->runs[0].table, SIM_LAST_STEP);
    uint64_t own = steps_that_add(seen, table->runs[0].table), all = 0;
    for (size_t i = 0; i < seen->count; i++) {
        all |= steps_that_add(seen, &seen->tables[i]);
    }
    return count > MOST_KEYS && count == sim_seen_count(table->runs[1].table, SIM_LAST_STEP) &&
           (count > (size_t)__builtin_popcountll(own) ||
            2 * __builtin_popcountll(own) <= __builtin_popcountll(all));
}

static bool follows_clock(const struct sim_table *table) {
    return !follows_records(table) && !is_filled_by_records(table) &&
           (json_object_size(table->generated) > 0 || is_written_late(table->runs[0]) ||
            is_written_late(table->runs[1]));
}

static enum sim_role observed_role(const struct sim_table *table) {
    struct sim_table_run run = table->runs[0];
    if (table->is_ignored || table->kind == SIM_TABLE_POSITIONS ||
        (sim_observation_is_set_up(run.seen, run.table->name) &&
         (run.table->rows[0].steps & SIM_STEP(0)) != 0)) {
        return SIM_ROLE_HOUSEKEEPING;
    }
    return table->kind == SIM_TABLE_RECORDS ? SIM_ROLE_ARCHIVE : SIM_ROLE_PROJECTION;
}

void sim_find_role(struct sim_table *table, enum sim_role declared) {
    table->is_declared = declared != SIM_ROLE_NONE;
    table->is_ignored =
        table->is_declared ? declared == SIM_ROLE_HOUSEKEEPING : follows_clock(table);
    table->role = table->is_declared ? declared : observed_role(table);
    if (table->is_declared) {
        table->lists_records = declared == SIM_ROLE_ARCHIVE && table->position.column != NULL &&
                               table->partition.column != NULL;
    }
}

/* --- dead letters ----------------------------------------------------------------------------- */

static const char *kind_of(const json_t *fields, struct text *kind) {
    static const char *const parts[] = {"recordType", "valueType", "intent",
                                        "value.bpmnElementType"};
    kind->len = 0;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        sim_put_printable(kind, sim_only_value(fields, parts[i]), SIZE_MAX);
        text_add(kind, " ");
    }
    return text_terminate(kind);
}

bool sim_model_has_sampled(const struct sim_model *model, const json_t *fields) {
    struct text kind = {0};
    bool has =
        model != NULL && model->filled > 0 && sim_set_has(model->sampled, kind_of(fields, &kind));
    text_free(&kind);
    return has;
}

bool sim_model_expects_archives(const struct sim_model *model) {
    bool expects = model == NULL || model->filled == 0;
    SIM_FOR_TABLES(table, model) {
        expects |= table->lists_records;
    }
    return expects;
}

/* The record with the row's highest position, or else the first with one of its keys; or NULL. */
static const struct sim_sample_record *mentioned_in(const struct sim_sample *sample,
                                                    const struct sim_seen_row *row) {
    const struct sim_trace *best = NULL, *trace;
    const char *column;
    json_t *values;
    json_object_foreach(row->values, column, values) {
        text_view rest = sim_view(json_array_get(values, 0));
        while ((trace = sim_trace_next(sample, &rest)) != NULL) {
            bool is_better = best == NULL || trace->kind < best->kind ||
                             (trace->kind == best->kind && trace->number > best->number);
            best = is_better ? trace : best;
        }
    }
    return best != NULL ? best->record : NULL;
}

/* Of one instance, or of all for SIM_NO_INSTANCE. */
static size_t count_diverted(const struct sim_observation *usual, struct sim_table_run unusual,
                             uint32_t instance) {
    size_t count = 0;
    if (sim_observation_table(usual, unusual.table->name) != NULL) {
        return 0;
    }
    SIM_FOR_ROWS(row, unusual.table) {
        const struct sim_sample_record *record = mentioned_in(unusual.seen->sample, row);
        count += (row->steps & SIM_LAST_STEP) != 0 && record != NULL &&
                 (instance == SIM_NO_INSTANCE || record->instance == instance);
    }
    return count;
}

bool sim_is_diverted(const struct sim_observation *usual, const struct sim_observation *unusual,
                     uint32_t instance) {
    size_t count = 0;
    for (size_t i = 0; i < unusual->count; i++) {
        count +=
            count_diverted(usual, (struct sim_table_run){unusual, &unusual->tables[i]}, instance);
    }
    return count > 0;
}

void sim_find_exceptions(const struct sim_model_input *input, struct sim_model *model) {
    const struct sim_sample *sample = input->first->sample;
    struct text kind = {0};
    for (size_t i = 0; i < sample->count; i++) {
        sim_set_add(sim_table_at(&model->sampled), kind_of(sample->records[i].fields, &kind));
    }
    text_free(&kind);
    for (size_t i = 0; input->unusual != NULL && i < input->unusual->count; i++) {
        struct sim_table_run run = {input->unusual, &input->unusual->tables[i]};
        size_t count = count_diverted(input->first, run, SIM_NO_INSTANCE);
        if (count > 0) {
            json_object_set_new_nocheck(sim_table_at(&model->diverted), run.table->name,
                                        json_integer((json_int_t)count));
        }
    }
}
