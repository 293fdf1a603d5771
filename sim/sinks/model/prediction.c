/* Links rows with their subjects, and checks their cells, states and existence (prediction.h). */
#include "sim/sinks/model/rules.h"

#include "exporters/common/json_scan.h"

#include <stdlib.h>

struct walk {
    const struct sim_prediction *prediction;
    sim_miss_visitor *visit;
    void *ctx;
    bool is_over;
};

static void report(struct walk *walk, const struct sim_miss *miss) {
    walk->is_over = walk->is_over || !walk->visit(walk->ctx, miss);
}

static bool is_by_position(const struct sim_rules *source) {
    return strcmp(source->link, "position") == 0;
}

/* Several partitions use the same positions. */
static bool may_be_record(const struct sim_prediction *prediction, const struct sim_table_row *row,
                          size_t index) {
    const struct sim_log *log = prediction->log;
    if (row->partition != 0) {
        return row->partition == log->records[index].partition;
    }
    return prediction->is_sample ||
           log->records[0].partition == log->records[log->count - 1].partition ||
           row->key == log->records[index].record->key;
}

/* The subjects for which the row may stand. The caller frees the array, which may be NULL. */
static json_t *subjects_of(const struct sim_prediction *prediction, const struct sim_rules *source,
                           const struct sim_table_row *row) {
    json_t *all = sim_log_linked(prediction->log, source->type, source->link,
                                 is_by_position(source) ? row->position : row->key);
    if (all == NULL || !is_by_position(source)) {
        return json_incref(all);
    }
    for (size_t i = 0; i < json_array_size(all); i++) {
        if (may_be_record(prediction, row, sim_subject_event(json_array_get(all, i), 0))) {
            return sim_must(json_pack("[O]", json_array_get(all, i)));
        }
    }
    return NULL;
}

/* --- rows ------------------------------------------------------------------------------------- */

/* An exporter may close the rows of an instance only when it sees the end of that. */
static bool has_ended(struct sim_log *log, const json_t *subject) {
    size_t last = sim_last(subject);
    if (!sim_ends_entity(log->records[last].record)) {
        return false;
    }
    int64_t key = scan_int_or(sim_log_value(log, last, "value.processInstanceKey"), 0);
    const json_t *instance = json_array_get(sim_log_linked(log, "PROCESS_INSTANCE", "key", key), 0);
    return instance == NULL || sim_ends_entity(log->records[sim_last(instance)].record);
}

static void check_row(struct walk *walk, const struct sim_rules *source, json_t *row,
                      const json_t *subjects) {
    const struct sim_prediction *prediction = walk->prediction;
    json_t *subject = json_array_get(subjects, 0);
    if (!prediction->is_sample && json_object_size(source->closing) > 0 &&
        sim_row_is_open(source, row) && has_ended(prediction->log, subject)) {
        report(walk, &(struct sim_miss){SIM_MISS_OPEN, source, subject, row, sim_last(subject),
                                        .column = ""});
    }
    SIM_FOR_COLUMNS(rule, source) {
        struct sim_miss miss = {.source = source, .row = row, .column = rule->name};
        if (sim_cell_is_wrong(prediction, subjects, &miss)) {
            report(walk, &miss);
        }
    }
}

/* `has_row` is indexed by the first event of each subject. */
static void mark_stored(const struct sim_prediction *prediction, const struct sim_rules *source,
                        json_t *row, const json_t *subjects, bool *has_row) {
    for (size_t i = 0; i < json_array_size(subjects); i++) {
        const json_t *subject = json_array_get(subjects, i);
        bool *is_stored = &has_row[sim_subject_event(subject, 0)];
        *is_stored = *is_stored || (sim_row_names(prediction->log, source, row, subject, "") &&
                                    !sim_row_lacks_member(prediction->log, source, row, subject));
    }
}

static bool needs_row(struct sim_log *log, const json_t *stored, const json_t *subject) {
    struct text kind = {0};
    sim_subject_kind(log, subject, json_array_size(subject), &kind);
    const json_t *all = json_object_get(stored, kind.ptr);
    const json_t *named = json_object_get(stored, sim_add_subject_name(log, subject, &kind));
    text_free(&kind);
    return json_is_true(all) || json_is_true(named);
}

static void check_existence(struct walk *walk, const struct sim_rules *source,
                            const bool *has_row) {
    struct sim_log *log = walk->prediction->log;
    const json_t *stored = source->stored;
    json_t *all = sim_log_subjects(log, source->type, source->link), *subjects;
    const char *number;
    json_object_foreach(all, number, subjects) {
        for (size_t i = 0; stored != NULL && i < json_array_size(subjects); i++) {
            json_t *subject = json_array_get(subjects, i);
            size_t first = sim_subject_event(subject, 0);
            if (!has_row[first] && needs_row(log, stored, subject)) {
                report(walk, &(struct sim_miss){SIM_MISS_ROW, source, subject, NULL, first,
                                                .column = ""});
            }
        }
    }
}

static void check_source(struct walk *walk, const struct sim_rules *source) {
    const struct sim_prediction *prediction = walk->prediction;
    bool *has_row = sim_must_zeros(prediction->log->count * sizeof *has_row);
    for (size_t i = 0; !walk->is_over && i < prediction->rows->count; i++) {
        json_t *subjects = subjects_of(prediction, source, &prediction->rows->items[i]);
        if (subjects != NULL) {
            json_t *row = sim_table_row_values(&prediction->rows->items[i]);
            check_row(walk, source, row, subjects);
            mark_stored(prediction, source, row, subjects, has_row);
            json_decref(row);
        }
        json_decref(subjects);
    }
    if (!prediction->is_sample && !walk->is_over) {
        check_existence(walk, source, has_row);
    }
    free(has_row);
}

void sim_predict(const struct sim_prediction *prediction, sim_miss_visitor *visit, void *ctx) {
    struct walk walk = {prediction, visit, ctx, false};
    for (size_t i = 0; !walk.is_over && i < prediction->table->source_count; i++) {
        check_source(&walk, &prediction->table->sources[i]);
    }
}

/* --- after an experiment ---------------------------------------------------------------------- */

static bool has_subject(const json_t *subjects, const json_t *subject) {
    bool has = false;
    for (size_t i = 0; i < json_array_size(subjects); i++) {
        has |= json_equal(json_array_get(subjects, i), subject) != 0;
    }
    return has;
}

json_t *sim_rows_of_subject(const struct sim_prediction *prediction, const struct sim_miss *miss) {
    json_t *own = sim_must(json_array());
    for (size_t i = 0; i < prediction->rows->count; i++) {
        json_t *subjects = subjects_of(prediction, miss->source, &prediction->rows->items[i]);
        if (has_subject(subjects, miss->subject)) {
            json_t *row = sim_table_row_values(&prediction->rows->items[i]);
            if (sim_row_names(prediction->log, miss->source, row, miss->subject, "")) {
                json_array_append(own, row);
            }
            json_decref(row);
        }
        json_decref(subjects);
    }
    return own;
}

static bool is_right(const struct sim_prediction *prediction, json_t *row,
                     const struct sim_miss *miss) {
    text_view cell = sim_only_value(row, miss->column);
    switch (miss->kind) {
    case SIM_MISS_ROW:
        return !sim_row_lacks_member(prediction->log, miss->source, row, miss->subject);
    case SIM_MISS_OPEN:
        return !sim_row_is_open(miss->source, row);
    case SIM_MISS_WORD:
        return text_equal(cell, miss->expected);
    default:
        return sim_functions_between(sim_log_value(prediction->log, miss->event, miss->field),
                                     cell) != 0;
    }
}

/* Among all rows that are linked with its subject. */
static size_t count_wrong_cells(const struct sim_prediction *prediction,
                                const struct sim_miss *miss) {
    size_t count = 0;
    for (size_t i = 0; i < prediction->rows->count; i++) {
        json_t *subjects = subjects_of(prediction, miss->source, &prediction->rows->items[i]);
        if (has_subject(subjects, miss->subject)) {
            struct sim_miss other = {.source = miss->source,
                                     .row = sim_table_row_values(&prediction->rows->items[i]),
                                     .column = miss->column};
            count +=
                sim_cell_is_wrong(prediction, subjects, &other) && other.kind != SIM_MISS_IGNORED;
            json_decref(other.row);
        }
        json_decref(subjects);
    }
    return count;
}

/* The wrong cell may be that of a sibling, and then remains beside the right one. */
bool sim_miss_is_repaired(const struct sim_prediction *before, const struct sim_prediction *after,
                          const struct sim_miss *miss) {
    json_t *rows = sim_rows_of_subject(after, miss);
    bool has_row = json_array_size(rows) > 0, has_right_row = false;
    for (size_t i = 0; !has_right_row && i < json_array_size(rows); i++) {
        has_right_row = is_right(after, json_array_get(rows, i), miss);
    }
    json_decref(rows);
    if (has_right_row) {
        return miss->field == NULL ||
               count_wrong_cells(after, miss) < count_wrong_cells(before, miss);
    }
    return miss->kind == SIM_MISS_OPEN && !has_row && miss->source->deletes;
}
