/* Learns each table, applies the relations to it, and collects the results (model.h). */
#include "sim/sinks/model/table.h"

#include <ctype.h>
#include <stdlib.h>

/* The run to which a relation applies. With USUAL, a violation must occur in both such runs. */
enum values { USUAL, UNUSUAL, LARGE_COUNTERS };

static const struct relation {
    sim_relation *check;
    enum sim_model_violation kind;
    enum values values;
} relations[] = {
    {sim_check_cut_keys, SIM_MODEL_WRONG_COPY, LARGE_COUNTERS},
    {sim_check_completeness, SIM_MODEL_INCOMPLETE, USUAL},
    {sim_check_counters, SIM_MODEL_INCOMPLETE, USUAL},
    {sim_check_swaps, SIM_MODEL_SWAPPED, USUAL},
    {sim_check_commands, SIM_MODEL_CHANGED_BY_COMMAND, USUAL},
    {sim_check_copies, SIM_MODEL_WRONG_COPY, UNUSUAL},
    {sim_check_same_rows, SIM_MODEL_INCOMPLETE, UNUSUAL},
};

enum { DEFINITIONS = 4 }; /* in the sample log */

struct learner {
    const struct sim_model_input *input;
    struct sim_model *model;
    uint32_t listed, queues; /* tables of records, and the queues among them */
};

void sim_add_violation(struct sim_found *found, const char *name, struct text *evidence, wg_key key,
                       const char *column) {
    if (!sim_set_has(found->names, name)) {
        struct sim_contradiction added = {.evidence = sim_must_copy(text_terminate(evidence)),
                                          .column = sim_copy_or_null(column),
                                          .key = key};
        sim_set_add(sim_table_at(&found->names), name);
        SIM_APPEND(found->items, found->count, added);
    }
    text_free(evidence);
}

static void found_done(struct sim_found *found) {
    for (size_t i = 0; i < found->count; i++) {
        free(found->items[i].evidence);
        free(found->items[i].column);
    }
    free(found->items);
    json_decref(found->names);
}

void sim_log_of_sample(const struct sim_sample *sample, struct sim_log *log) {
    for (size_t i = 0; i < sample->count; i++) {
        const struct sim_sample_record *each = &sample->records[i];
        sim_log_add(log, &each->record, each->partition, each->fields);
    }
}

/* --- declared filters ------------------------------------------------------------------------- */

const char *sim_declared_field(const char *declared, const char *value_type) {
    const char *dot = strchr(declared, '.');
    if (dot == NULL || !isupper((unsigned char)declared[0])) {
        return declared;
    }
    return text_is(text_between(declared, dot), value_type) ? dot + 1 : NULL;
}

/* Keys, positions, times and free texts are the values with large numbers. */
static bool differs_between_repetitions(const struct sim_sample_record *record,
                                        const char *declared) {
    const char *field = sim_declared_field(declared, wg_value_type_name(record->record.value_type));
    if (field == NULL) {
        return false;
    }
    struct text nested = {0};
    text_format(&nested, "value.%s", field);
    const json_t *values = json_object_get(record->fields, text_terminate(&nested));
    values = values != NULL ? values : json_object_get(record->fields, field);
    text_free(&nested);
    return strcmp(field, "partitionId") == 0 ||
           sim_nth_number(sim_view(json_array_get(values, 0)), 0) >= SIM_FIRST_TEXT_NUMBER;
}

/* The row of an instance or an aggregate may stem from records of any type. */
static bool may_affect(const char *declared, const struct sim_table *table) {
    SIM_FOR_ROWS(row, table->runs[0].table) {
        const struct sim_trace *trace = sim_row_identity(table->runs[0], row, table->identity);
        uint8_t type = trace != NULL ? trace->record->record.value_type : WG_VT_PROCESS_INSTANCE;
        if (type == WG_VT_PROCESS_INSTANCE ||
            sim_declared_field(declared, wg_value_type_name(type)) != NULL) {
            return true;
        }
    }
    return false;
}

static bool selects_repetitions(const struct sim_model_input *input,
                                const struct sim_table *table) {
    const struct sim_sample *sample = input->first->sample;
    for (size_t i = 0; i < input->selects_by_count; i++) {
        size_t count = may_affect(input->selects_by[i], table) ? sample->count : 0;
        for (size_t k = 0; k < count; k++) {
            if (differs_between_repetitions(&sample->records[k], input->selects_by[i])) {
                return true;
            }
        }
    }
    return false;
}

/* --- relations -------------------------------------------------------------------------------- */

static struct sim_table_run run_of(const struct sim_observation *seen, const char *name) {
    static struct sim_seen_row no_row;
    static const struct sim_seen_table empty = {.rows = &no_row};
    const struct sim_seen_table *table = seen != NULL ? sim_observation_table(seen, name) : NULL;
    return (struct sim_table_run){seen, table != NULL ? table : &empty};
}

/* Returns whether it is violated. */
static bool apply(struct learner *learner, const struct relation *relation,
                  const struct sim_table *table) {
    const struct sim_model_input *input = learner->input;
    const char *table_name = table->runs[0].table->name, *name;
    struct sim_found found = {0}, again = {0};
    json_t *unused;
    size_t index = 0;
    const struct sim_observation *seen[] = {input->first, input->unusual, input->large};
    bool is_usual = relation->values == USUAL;
    if (seen[relation->values] != NULL) {
        relation->check(table, run_of(seen[relation->values], table_name), &found);
    }
    if (is_usual && found.count > 0) {
        relation->check(table, table->runs[1], &again);
    }
    json_object_foreach(found.names, name, unused) {
        const struct sim_contradiction *each = &found.items[index++];
        bool is_field = !is_usual || relation->kind == SIM_MODEL_SWAPPED;
        if ((!is_usual || sim_set_has(again.names, name)) &&
            !(is_field && input->may_change(input->ctx, name))) {
            struct sim_contradiction kept = {relation->kind,
                                             sim_must_copy(each->evidence),
                                             sim_must_copy(table_name),
                                             sim_copy_or_null(each->column),
                                             is_field ? sim_must_copy(name) : NULL,
                                             each->key};
            SIM_APPEND(learner->model->violations, learner->model->violation_count, kept);
            break;
        }
    }
    bool is_violated = name != NULL;
    found_done(&found);
    found_done(&again);
    return is_violated;
}

/* Definitions are not repeated, and unacknowledged records need not be stored yet. */
static bool has_repetitions(const struct sim_table *table) {
    struct sim_table_run run = table->runs[0];
    if (2 * __builtin_popcountll(run.seen->settled & table->runs[1].seen->settled) <=
        SIM_SAMPLE_STEPS) {
        return false;
    }
    SIM_FOR_ROWS(row, run.table) {
        const struct sim_trace *trace = sim_row_trace(run, row, table->identity, 0);
        if (trace != NULL && trace->record->instance != SIM_NO_INSTANCE) {
            return true;
        }
    }
    return json_object_size(table->counters) > 0;
}

static void check(struct learner *learner, const struct sim_table *table, bool may_omit) {
    for (size_t i = 0; i < sizeof relations / sizeof relations[0]; i++) {
        bool is_excused = relations[i].kind == SIM_MODEL_INCOMPLETE && may_omit;
        if (!is_excused && apply(learner, &relations[i], table)) {
            return;
        }
    }
}

/* --- the result ------------------------------------------------------------------------------- */

static void add_table(struct learner *learner, struct sim_table *table) {
    struct sim_model *model = learner->model;
    struct sim_table_model added = sim_table_model_of(table);
    SIM_APPEND(model->tables, model->table_count, added);
    model->checked += table->is_checked;
    model->entities += added.keeps_entities;
    model->filled += table->is_checked || (table->role != SIM_ROLE_HOUSEKEEPING &&
                                           table->runs[0].table->count > DEFINITIONS);
    model->needs_dated |= table->has_dates && !table->is_ignored;
    model->removes_rows |= table->removes_rows && !table->is_ignored;
    learner->listed += table->lists_records;
    learner->queues += table->lists_records && table->is_queue;
}

/* The exporter's data comes first, then its position, then what a migration tool has written. */
static int rank_of(const struct sim_table *table) {
    return table->is_ignored ||
                   sim_observation_is_set_up(table->runs[0].seen, table->runs[0].table->name)
               ? 2
               : table->kind == SIM_TABLE_POSITIONS;
}

static void add_lines(struct learner *learner, const struct sim_table *all, size_t count) {
    struct text line = {0};
    for (int rank = 0; rank <= 2; rank++) {
        for (size_t i = 0; i < count; i++, line.len = 0) {
            if (!all[i].has_earlier_alike && rank_of(&all[i]) == rank) {
                sim_table_describe(&all[i], &line);
                json_array_append_new(learner->model->lines, json_string(text_terminate(&line)));
            }
        }
    }
    text_free(&line);
}

static struct sim_table learn_table(const struct sim_model_input *input, const char *name,
                                    struct sim_log *log) {
    struct sim_table table = {.runs = {run_of(input->first, name), run_of(input->second, name)}};
    sim_find_sources(&table);
    sim_find_counters(&table);
    sim_find_generated(&table);
    sim_find_kind(&table);
    sim_find_bookkeeping(&table);
    sim_find_columns(&table, log);
    sim_find_dates(&table, run_of(input->dated, name));
    sim_find_copies(&table);
    sim_find_lifetimes(&table, log);
    sim_find_role(&table, sim_declared_role(input->declared, name));
    return table;
}

/* The cap of a queue must not excuse what its archive has lost. */
static void finish_table(struct learner *learner, struct sim_table *table,
                         const struct sim_table *all) {
    const struct sim_model_input *input = learner->input;
    bool is_exempt = table->is_ignored || table->role == SIM_ROLE_DEAD_LETTERS ||
                     input->is_exempt(input->ctx, table->runs[0].table->name);
    bool may_omit =
        selects_repetitions(input, table) || sim_is_shard(table, all, input->first->count);
    table->lists_records &= !sim_is_archived(table, all, input->first->count);
    if (!is_exempt) {
        check(learner, table, may_omit);
        learner->model->needs_large |= input->unusual != NULL && sim_may_cut_keys(table);
        const char *name = table->runs[0].table->name;
        sim_list_unchecked_columns(
            table, input->unusual != NULL ? run_of(input->unusual, name).table : NULL,
            learner->model->unchecked);
    } else {
        sim_forget_columns(table);
    }
    table->is_checked = !is_exempt && !may_omit && has_repetitions(table);
}

static void free_table(struct sim_table *table) {
    json_decref(table->generated);
    json_decref(table->counters);
    json_decref(table->bookkeeping);
    json_decref(table->highest);
    json_decref(table->copies);
}

struct sim_model *sim_model_learn(const struct sim_model_input *input) {
    struct sim_model *model = sim_must_alloc(sizeof *model);
    struct learner learner = {.input = input, .model = model};
    *model =
        (struct sim_model){.is_learned = true, .lines = json_array(), .unchecked = json_array()};
    struct sim_log log = {0};
    sim_log_of_sample(input->first->sample, &log);
    struct sim_table *all = sim_must_zeros(input->first->count * sizeof *all);
    for (size_t i = 0; i < input->first->count; i++) {
        all[i] = learn_table(input, input->first->tables[i].name, &log);
    }
    for (size_t i = 0; i < input->first->count; i++) {
        finish_table(&learner, &all[i], all);
    }
    sim_find_exceptions(input, model);
    sim_group_queues(all, input->first->count);
    add_lines(&learner, all, input->first->count);
    for (size_t i = 0; i < input->first->count; i++) {
        add_table(&learner, &all[i]);
        free_table(&all[i]);
    }
    free(all);
    sim_log_done(&log);
    model->has_only_queues = learner.listed > 0 && learner.queues == learner.listed;
    return model;
}
