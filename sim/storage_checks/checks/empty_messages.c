/* Finds records that were stored as empty messages, in runs without faults.
 *
 * A body is a cell in which other rows have the document of a record. It is empty if it has at most
 * the envelope of those documents, without a position or a key; or if it has neither, and all such
 * bodies of its table are equal. A queue's entry without any value is empty too.
 *
 * Signals and heartbeats may be empty on purpose, so two experiments must confirm the suspicion:
 * other batches give as many empty messages, and there are none without the missing records. */
#include "sim/storage_checks/checks/checks.h"

#include "sim/judges/lookup.h"
#include "sim/sinks/model/row_records.h"
#include "waggle/base/hash.h"

enum { LEAST_MESSAGES = 2, EXAMPLE_WIDTH = 100 };

struct survey {
    const struct sim_subject *subject;
    json_t *bodies;          /* for each body's name, the set of the columns in its documents */
    json_t *positions;       /* those columns that hold a position; a rare queue has no model */
    json_t *placeholders;    /* for each table, its only body without a position, or else false */
    struct judge_map stored; /* the records whose rows are not empty */
    bool has_other_rows;     /* than empty ones and the exporter's position */
};

/* What one cell holds. */
struct content {
    const struct sim_table_model *model;
    json_t *positions;      /* the survey's */
    const json_t *envelope; /* may be NULL */
    json_t *columns;        /* receives those of its leaves; may be NULL */
    bool has_value, has_position, has_key, exceeds_envelope;
};

static bool is_position(const struct content *content, const struct sim_leaf *leaf) {
    const struct sim_table_model *model = content->model;
    const char *name = strrchr(leaf->column, '.');
    return (model->position.column != NULL && strcmp(leaf->column, model->position.column) == 0) ||
           (name != NULL && strcmp(name, ".position") == 0) ||
           (content->envelope != NULL && sim_set_has(content->positions, leaf->column));
}

static void visit(void *ctx, const struct sim_leaf *leaf) {
    struct content *content = ctx;
    text_view value = leaf->value;
    if (leaf->is_name || value.len == 0 || text_is(value, "null")) {
        return;
    }
    if (content->columns != NULL && leaf->is_nested) {
        sim_set_add(content->columns, leaf->column);
    }
    content->has_value = true;
    if (leaf->is_nested && is_position(content, leaf) && sim_nth_number(value, 0) > 0) {
        content->has_position = true;
        sim_set_add(content->positions, leaf->column);
    }
    if (!content->has_position) { /* or these do not matter */
        content->has_key |= sim_next_key(&value).len > 0;
        content->exceeds_envelope |= !sim_set_has(content->envelope, leaf->column);
    }
}

static bool is_payload(const struct sim_db_cell *cell) {
    return cell->generated == NULL && (cell->flags & (SIM_CELL_NAMES_TABLE | SIM_CELL_DETAIL)) == 0;
}

/* All queues share their bodies, because each kind of record may have its own. A name may be a
 * time. */
static const char *body_name(const struct sim_row *row, const struct sim_db_cell *cell,
                             struct text *name) {
    name->len = 0;
    text_format(name, "%s: ", (row->head.flags & SIM_ROW_QUEUED) != 0 ? "" : row->head.kind);
    sim_put_printable(name, (text_view){cell->name, strcspn(cell->name, "0123456789")}, SIZE_MAX);
    return text_terminate(name);
}

static struct sim_table_model model_of(const struct survey *survey, const struct sim_row *row) {
    return sim_model_table(survey->subject->model, row->head.table, row->cells, row->count);
}

static void find_bodies(struct survey *survey, const struct sim_row *row) {
    struct sim_table_model model = model_of(survey, row);
    struct text name = {0};
    SIM_FOR_CELLS(cell, row) {
        struct content content = {&model, survey->positions, .columns = sim_must(json_object())};
        if (is_payload(cell) && (model.is_queue || model.lists_records)) {
            sim_leaves_visit(cell->name, cell->value, visit, &content);
        }
        if (content.has_position) {
            json_object_update(sim_member(survey->bodies, body_name(row, cell, &name)),
                               content.columns);
        }
        json_decref(content.columns);
    }
    text_free(&name);
}

static void find_placeholders(struct survey *survey, const struct sim_row *row) {
    struct sim_table_model model = model_of(survey, row);
    struct text name = {0};
    SIM_FOR_CELLS(cell, row) {
        const json_t *envelope = json_object_get(survey->bodies, body_name(row, cell, &name));
        struct content content = {&model, survey->positions, .envelope = envelope};
        if (envelope != NULL && is_payload(cell) && cell->value.ptr != NULL) {
            sim_leaves_visit(cell->name, cell->value, visit, &content);
        }
        if (content.has_value && !content.has_position) {
            const json_t *known = json_object_get(survey->placeholders, row->head.kind);
            bool is_only = known == NULL || text_equal(sim_view(known), cell->value);
            json_object_set_new_nocheck(
                survey->placeholders, row->head.kind,
                is_only ? json_stringn_nocheck(cell->value.ptr, cell->value.len) : json_false());
        }
    }
    text_free(&name);
}

/* A null is no message: in a topic, it deletes a key. */
static bool is_empty(const struct survey *survey, const struct sim_row *row) {
    struct sim_table_model model = model_of(survey, row);
    struct text name = {0};
    bool has_value = false, has_position = false, has_empty_body = false, has_cell = false;
    SIM_FOR_CELLS(cell, row) {
        if (is_payload(cell) && cell->value.ptr != NULL) {
            const json_t *envelope = json_object_get(survey->bodies, body_name(row, cell, &name));
            struct content content = {&model, survey->positions, .envelope = envelope};
            sim_leaves_visit(cell->name, cell->value, visit, &content);
            has_cell = true;
            has_value |= content.has_value;
            has_position |= content.has_position;
            has_empty_body |=
                content.envelope != NULL && !content.has_key &&
                (!content.exceeds_envelope ||
                 json_is_string(json_object_get(survey->placeholders, row->head.kind)));
        }
    }
    text_free(&name);
    return !has_position && (has_empty_body || (model.is_queue && has_cell && !has_value));
}

static size_t count_empty(const struct survey *survey, const struct sim_rowset *rows,
                          const struct sim_row **ret_example) {
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        if (is_empty(survey, rows->items[i])) {
            *ret_example = rows->items[i];
            count++;
        }
    }
    return count;
}

/* --- the experiments -------------------------------------------------------------------------- */

static uint64_t identity_of(int64_t partition, int64_t position) {
    return wg_hash_mix(wg_hash_mix(0, (uint64_t)partition), (uint64_t)position);
}

static void note_stored(void *ctx, struct sim_row_record record) {
    struct survey *survey = ctx;
    judge_map_put(&survey->stored, identity_of(record.partition, record.position), 1);
}

/* A record in a table does not make up for its message, nor the other way round. */
static void find_stored(struct survey *survey, const struct sim_row *row,
                        const struct sim_row *empty) {
    struct sim_table_model model = model_of(survey, row);
    if (model.has_progress || is_empty(survey, row)) {
        return;
    }
    survey->has_other_rows = true;
    if ((empty->head.flags & SIM_ROW_QUEUED) != 0 ? model.is_queue
                                                  : strcmp(row->head.kind, empty->head.kind) == 0) {
        sim_row_records(&model, row->cells, row->count, note_stored, survey);
    }
}

static bool is_stored(const struct survey *survey, const struct sim_offered_record *offered) {
    uint64_t unused;
    wg_position position = offered->record.position;
    return judge_map_get(&survey->stored, identity_of(offered->partition, position), &unused) ||
           judge_map_get(&survey->stored, identity_of(0, position), &unused);
}

static bool leaves(struct sim_subject *subject, const struct survey *survey,
                   const struct sim_feed *feed, size_t count) {
    const struct sim_row *unused;
    const struct sim_reference *run = sim_reference_run(
        subject, feed, count > 0 ? SIM_REFERENCE_PLAIN : SIM_WITH_STORED_RECORDS, NULL);
    return run->problem[0] == '\0' && count_empty(survey, &run->state, &unused) == count;
}

/* Beside entities or aggregates, an empty message cannot be told from a signal. */
static bool is_confirmed(struct sim_subject *subject, const struct survey *survey,
                         const struct sim_feed *feed, size_t count) {
    struct sim_feed stored = {sim_must_zeros(feed->count * sizeof(void *)), 0};
    for (size_t i = 0; i < feed->count; i++) {
        if (is_stored(survey, feed->records[i])) {
            stored.records[stored.count++] = feed->records[i];
        }
    }
    bool is_so = stored.count < feed->count && leaves(subject, survey, feed, count) &&
                 (stored.count > 0 ? leaves(subject, survey, &stored, 0) : !survey->has_other_rows);
    free(stored.records);
    return is_so;
}

static void report(const struct sim_subject *subject, const struct survey *survey,
                   const struct sim_feed *feed, size_t count, const struct sim_row *example) {
    struct text text = {0}, line = {0};
    size_t missing[UINT8_MAX + 1] = {0};
    const char *separator = "; as many records are missing of the type ";
    sim_row_write(example, SIM_FORM_PLAIN, &line);
    sim_secrets_mask(subject->scenario->secrets, line.ptr, line.len);
    text_format(&text, "%zu such as `", count);
    sim_put_printable(&text, text_all(&line), EXAMPLE_WIDTH);
    text_add(&text, "`");
    for (size_t i = 0; i < feed->count; i++) {
        missing[feed->records[i]->record.value_type] += !is_stored(survey, feed->records[i]);
    }
    for (size_t type = 0; type <= UINT8_MAX; type++) {
        const char *name = missing[type] == count ? wg_value_type_name((uint8_t)type) : NULL;
        if (name != NULL) {
            text_format(&text, "%s%s", separator, name);
            separator = " or ";
        }
    }
    struct sim_place place = sim_place_of(subject, example->head.kind, 0, NULL);
    sim_violated(subject, SIM_MISMATCH_EMPTY_MESSAGES, &place, "%s", text_terminate(&text));
    text_free(&text);
    text_free(&line);
}

enum sim_outcome sim_check_empty_messages(struct sim_study *study) {
    struct sim_subject *subject = study->subject;
    const struct sim_rowset *state = &study->state;
    if (subject->sink.source != SIM_SOURCE_DATABASE || subject->scenario->fault_count > 0 ||
        subject->scenario->nemesis.on) {
        return SIM_HELD;
    }
    struct survey survey = {subject, .bodies = sim_must(json_object()),
                            .positions = sim_must(json_object()),
                            .placeholders = sim_must(json_object())};
    const struct sim_row *example = NULL;
    for (size_t i = 0; i < state->count; i++) {
        find_bodies(&survey, state->items[i]);
    }
    for (size_t i = 0; i < state->count; i++) {
        find_placeholders(&survey, state->items[i]);
    }
    size_t count = count_empty(&survey, state, &example);
    for (size_t i = 0; count >= LEAST_MESSAGES && i < state->count; i++) {
        find_stored(&survey, state->items[i], example);
    }
    bool is_found = count >= LEAST_MESSAGES && is_confirmed(subject, &survey, study->feed, count);
    if (is_found) {
        report(subject, &survey, study->feed, count, example);
    }
    json_decref(survey.bodies);
    json_decref(survey.positions);
    json_decref(survey.placeholders);
    judge_map_free(&survey.stored);
    return is_found ? SIM_VIOLATED : SIM_HELD;
}
