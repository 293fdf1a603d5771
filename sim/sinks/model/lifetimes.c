/* Learns which entities have a row, and how a row shows that its entity has ended (table.h). */
#include "sim/sinks/model/rules.h"
#include "sim/sinks/model/table.h"

#include <stdlib.h>

struct study {
    const struct sim_table *table;
    struct sim_log *log;
    struct sim_rules *source;
    const struct sim_trace **identities; /* by row */
    json_t *classes; /* for each column and original event, the set of those in open rows */
};

/* An entity after a step of its own instance. */
struct moment {
    const json_t *subject;
    size_t count, last; /* of its events so far */
    json_t *row;        /* may be NULL */
    bool has_had_row;
};

static void find_row(const struct study *study, const struct sim_trace *key, uint32_t step,
                     struct moment *moment) {
    const struct sim_seen_table *seen = study->table->runs[0].table;
    for (size_t i = 0; i < seen->count; i++) {
        const struct sim_seen_row *row = &seen->rows[i];
        if (study->identities[i] == key &&
            sim_row_names(study->log, study->source, row->values, moment->subject, "")) {
            moment->has_had_row = true;
            moment->row = (row->steps & SIM_STEP(step)) != 0 ? row->values : moment->row;
        }
    }
}

typedef void moment_visitor(const struct study *study, const struct moment *moment);

static void visit_subject(const struct study *study, const struct sim_trace *key,
                          const json_t *subject, moment_visitor *visit) {
    const struct sim_observation *seen = study->table->runs[0].seen;
    uint32_t instance = seen->sample->records[sim_subject_event(subject, 0)].instance;
    for (uint32_t half = 0; instance != SIM_NO_INSTANCE && half < 2; half++) {
        uint32_t step = 2 * instance + half;
        struct moment moment = {subject,
                                .count = sim_subject_count(subject, seen->sample->steps[step].end)};
        if (moment.count > 0 && (seen->settled & SIM_STEP(step)) != 0) {
            moment.last = sim_subject_event(subject, moment.count - 1);
            find_row(study, key, step, &moment);
            visit(study, &moment);
        }
    }
}

static void visit_moments(const struct study *study, moment_visitor *visit) {
    json_t *all = sim_log_subjects(study->log, study->source->type, study->source->link), *subjects;
    const char *number;
    json_object_foreach(all, number, subjects) {
        const struct sim_trace *key =
            sim_trace_find(study->table->runs[0].seen->sample, sim_nth_number(text_of(number), 0));
        for (size_t i = 0; key != NULL && i < json_array_size(subjects); i++) {
            visit_subject(study, key, json_array_get(subjects, i), visit);
        }
    }
}

static void note_kind(json_t *stored, const char *kind, const struct moment *moment) {
    bool has_all = moment->row != NULL && !json_is_false(json_object_get(stored, kind));
    json_object_set_new(stored, kind, json_boolean(has_all));
}

static void note_existence(const struct study *study, const struct moment *moment) {
    json_t *stored = sim_table_at(&study->source->stored);
    struct text kind = {0};
    note_kind(stored, sim_subject_kind(study->log, moment->subject, moment->count, &kind), moment);
    sim_note_member(study->log, study->source, moment->row, moment->subject);
    if (sim_shares_layout(study->table)) {
        note_kind(stored, sim_add_subject_name(study->log, moment->subject, &kind), moment);
    }
    text_free(&kind);
}

/* A copy of a worker's name, for example, says nothing about the state. */
static bool may_show_state(const struct sim_table *table, const char *column) {
    const json_t *fields = json_object_get(table->copies, column);
    if (sim_set_has(table->bookkeeping, column)) {
        return false;
    }
    return fields == NULL || sim_set_has(fields, "intent") || sim_set_has(fields, "timestamp") ||
           sim_set_has(fields, "position");
}

static bool has_ended(const struct study *study, const struct moment *moment) {
    return sim_ends_entity(study->log->records[moment->last].record);
}

/* Later runs lack the generated columns, so these count only as long as they are empty. */
static void note_open_row(const struct study *study, const struct moment *moment) {
    const struct sim_table *table = study->table;
    const char *column;
    json_t *unused;
    if (moment->row == NULL || has_ended(study, moment)) {
        return;
    }
    json_t *open = sim_table_at(&study->source->open);
    struct text original = {0};
    text_int(&original, table->runs[0].seen->sample->records[moment->last].original);
    text_terminate(&original);
    json_object_foreach(table->runs[0].table->columns, column, unused) {
        const char *class = sim_cell_class(moment->row, column);
        if (may_show_state(table, column)) {
            if (!sim_set_has(table->generated, column) || *class == '\0') {
                sim_set_add(sim_member(open, column), class);
            }
            sim_set_add(sim_member(sim_member(study->classes, column), original.ptr), class);
        }
    }
    text_free(&original);
}

/* Repetitions of an entity are in the same state, so what tells them apart shows none. */
static void drop_other_columns(const struct study *study) {
    const char *column, *original;
    json_t *originals, *classes;
    json_object_foreach(study->classes, column, originals) {
        json_object_foreach(originals, original, classes) {
            if (json_object_size(classes) > 1) {
                json_object_del(study->source->open, column);
            }
        }
    }
    json_object_clear(study->classes);
}

static void note_ending(const struct study *study, const struct moment *moment) {
    if (!moment->has_had_row || !has_ended(study, moment)) {
        return;
    }
    const char *intent = sim_log_intent(study->log, moment->last);
    if (moment->row != NULL && sim_row_is_open(study->source, moment->row)) {
        sim_set_add(sim_table_at(&study->source->doubtful), intent);
        return;
    }
    sim_set_add(sim_table_at(&study->source->closing), intent);
    if (moment->row == NULL) {
        study->source->deletes = true;
    }
}

void sim_find_lifetimes(const struct sim_table *table, struct sim_log *log) {
    struct sim_table_run run = table->runs[0];
    if (table->kind != SIM_TABLE_ENTITIES || table->is_queue) {
        return;
    }
    struct study study = {table, log, NULL, sim_must_zeros(run.table->count * sizeof(void *)),
                          sim_must(json_object())};
    for (size_t i = 0; i < run.table->count; i++) {
        study.identities[i] = sim_row_identity(run, &run.table->rows[i], table->key);
    }
    SIM_FOR_SOURCES(source, table) {
        study.source = source;
        visit_moments(&study, note_existence);
        if (!table->has_parts && strcmp(source->link, "key") == 0) {
            visit_moments(&study, note_open_row);
            drop_other_columns(&study);
        }
        if (source->open != NULL) {
            visit_moments(&study, note_ending);
        }
    }
    json_decref(study.classes);
    free(study.identities);
}
