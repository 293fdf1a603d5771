/* Checks the rows that the model predicts. A rule may have held in the sample log by chance, so a
 * wrong prediction fails only if it becomes right once the suspected cause is gone. */
#include "exporters/common/json_scan.h"
#include "sim/storage_checks/checks/interventions.h"
#include "sim/storage_checks/search_sink.h"
#include "sim/sinks/model/functions.h"

enum { VALUE_WIDTH = 60, SMALL_NUMBER = 1000 };

struct check {
    struct sim_subject *subject;
    const struct sim_study *study;
    const struct sim_rowset *state;
    const char *table;
    struct sim_prediction prediction;
    json_t *tried; /* a set of misses, by their kind, column and intent */
    enum sim_outcome outcome;
    bool is_over_budget;          /* for the current miss */
    char filter[SIM_PLACE_BYTES]; /* the `field` of the change that repaired the prediction */
};

/* --- experiments ------------------------------------------------------------------------------ */

static void count_leaf(void *count, const struct sim_leaf *leaf) {
    *(size_t *)count += leaf->value.ptr != NULL;
}

static size_t count_values(const struct sim_rowset *state) {
    size_t count = 0;
    for (size_t i = 0; i < state->count; i++) {
        SIM_FOR_CELLS(cell, state->items[i]) {
            sim_leaves_visit(cell->name, cell->value, count_leaf, &count);
        }
    }
    return count;
}

static bool has_grown(const struct check *check, const struct sim_miss *miss,
                      const struct sim_rowset *state) {
    return sim_is_member(check->prediction.log, miss->source, miss->subject)
               ? count_values(state) > count_values(check->state)
               : state->count > check->state->count;
}

/* A row that was missing only from this table may have been in another one. */
static bool is_repaired(const struct check *check, const struct sim_change *change,
                        const struct sim_rowset *state) {
    bool has_all = change->feed.count == check->study->feed->count; /* or else none has changed */
    struct sim_log log = sim_log_of_feed(&change->feed);
    struct sim_table_rows rows = sim_rows_of_table(state, check->prediction.table);
    struct sim_prediction changed = {check->prediction.table,
                                     has_all ? &log : check->prediction.log, &rows, false};
    bool must_grow = change->miss->kind == SIM_MISS_ROW && has_all;
    bool holds = sim_miss_is_repaired(&check->prediction, &changed, change->miss) &&
                 (!must_grow || has_grown(check, change->miss, state));
    sim_log_done(&log);
    sim_table_rows_free(&rows);
    return holds;
}

/* true: the prediction has become right, and `words` say what was changed. */
static bool try_change(struct check *check, const struct sim_miss *miss,
                       enum sim_experiment experiment, struct text *words) {
    struct sim_change change = {check->study, &check->prediction, .miss = miss};
    const struct sim_reference *run = sim_intervene(&change, experiment);
    bool is_right =
        run != NULL && run->problem[0] == '\0' && is_repaired(check, &change, &run->state);
    check->is_over_budget = run != NULL && run->is_over_budget;
    text_put(words, is_right ? text_all(&change.words) : TEXT_NONE);
    if (is_right) {
        memcpy(check->filter, change.field, sizeof check->filter);
    }
    sim_change_done(&change);
    return is_right;
}

static bool is_borrowed(const struct check *check, const struct sim_miss *miss) {
    struct sim_log *log = check->prediction.log;
    bool is_found = sim_is_unset(miss->cell);
    for (size_t i = 0; !is_found && i < log->count; i++) {
        is_found = sim_functions_between(sim_log_value(log, i, miss->field), miss->cell) != 0;
    }
    return is_found;
}

/* A table may keep only the latest entity with some value. Another value then brings the row back,
 * but so does the absence of other instances. */
static bool may_be_displaced(struct check *check, const struct sim_miss *miss) {
    struct text unused = {0};
    bool is_displaced = try_change(check, miss, SIM_WITH_ONE_INSTANCE, &unused);
    text_free(&unused);
    return is_displaced || check->is_over_budget;
}

/* A small number may equal a field by chance, as a count may equal the retries. Positions and
 * variables have had many values in the sample log. */
static bool follows_field(const struct check *check, const struct sim_miss *miss) {
    int64_t number = scan_int_or(miss->expected, SMALL_NUMBER);
    if (number >= SMALL_NUMBER || sim_is_variable(miss->field) ||
        strcasestr(miss->field, "position") != NULL) {
        return true;
    }
    struct sim_change change = {check->study, &check->prediction, .miss = miss};
    const struct sim_reference *run = sim_intervene(&change, SIM_WITH_PROBED_NUMBER);
    struct sim_prediction probed = check->prediction;
    struct sim_table_rows all =
        run != NULL ? sim_rows_of_table(&run->state, probed.table) : (struct sim_table_rows){0};
    probed.rows = &all;
    json_t *rows = sim_rows_of_subject(&probed, miss);
    bool follows = false;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        text_view cell = sim_only_value(json_array_get(rows, i), miss->column);
        follows |= scan_int_or(cell, 0) == number + SIM_PROBE_STEP;
    }
    json_decref(rows);
    sim_table_rows_free(&all);
    sim_change_done(&change);
    return follows;
}

static bool is_right_alone(struct check *check, const struct sim_miss *miss, struct text *words) {
    return try_change(check, miss, SIM_WITH_ONE_INSTANCE, words) && follows_field(check, miss);
}

/* A number or a time of another event may be a maximum. A row that is gone may have been filtered
 * by its new values. */
static bool is_confirmed(struct check *check, const struct sim_miss *miss, struct text *words) {
    switch (miss->kind) {
    case SIM_MISS_VALUE:
        return try_change(check, miss, SIM_WITH_ORDINARY_VALUE, words) ||
               (is_borrowed(check, miss) && is_right_alone(check, miss, words));
    case SIM_MISS_STALE:
        return (!sim_is_number(miss->expected) &&
                try_change(check, miss, SIM_WITH_ORDINARY_VALUE, words)) ||
               is_right_alone(check, miss, words);
    case SIM_MISS_WORD:
        return try_change(check, miss, SIM_WITH_ONE_INSTANCE, words);
    case SIM_MISS_OPEN:
        return try_change(check, miss, SIM_WITH_OTHER_ENDING, words) ||
               (!miss->source->deletes &&
                try_change(check, miss, SIM_WITH_ORDINARY_ENTITY, words)) ||
               try_change(check, miss, SIM_WITH_ONE_INSTANCE, words);
    case SIM_MISS_ROW:
        return (try_change(check, miss, SIM_WITH_ORDINARY_ENTITY, words) ||
                try_change(check, miss, SIM_WITH_ORDINARY_TEXTS, words)) &&
               !may_be_displaced(check, miss);
    default:
        return false;
    }
}

/* --- findings --------------------------------------------------------------------------------- */

/* Shortening it first would leave a part of a secret. */
static void put_masked(const void *ctx, text_view value, struct text *out) {
    const struct sim_subject *subject = ctx;
    struct text masked = {0};
    text_put(&masked, value);
    sim_secrets_mask(subject->scenario->secrets, text_terminate(&masked), masked.len);
    sim_put_printable(out, text_all(&masked), VALUE_WIDTH);
    text_free(&masked);
}

static void fail(struct check *check, const struct sim_miss *miss, struct text *text,
                 const char *words) {
    enum sim_mismatch how = miss->kind == SIM_MISS_ROW    ? SIM_CONTRADICTS_RUN
                            : miss->kind == SIM_MISS_OPEN ? SIM_CONTRADICTS_END
                                                          : SIM_CONTRADICTS_REWRITE;
    text_format(text, "; %s %s",
                miss->kind == SIM_MISS_ROW    ? "there is one"
                : miss->kind == SIM_MISS_OPEN ? "the row changes"
                                              : "it is right",
                words);
    text_add(text, miss->kind == SIM_MISS_ROW ? ". Declare a filter in selectsBy" : "");
    wg_key key = check->prediction.log->records[miss->event].record->key;
    struct sim_place place = sim_place_of(check->subject, check->table, key, miss->column);
    sim_place_set(place.field, miss->kind == SIM_MISS_ROW ? check->filter : miss->field,
                  check->subject->scenario->secrets);
    check->outcome = sim_violated(check->subject, how, &place, "%s", text_terminate(text));
}

/* Entities with different names may be missing for different reasons. */
static bool is_first_of_kind(struct check *check, const struct sim_miss *miss) {
    struct sim_log *log = check->prediction.log;
    struct text kind = {0};
    text_format(&kind, "%s %d %s %s %s ", check->table, miss->kind, miss->column,
                sim_log_type(log, miss->event), sim_log_intent(log, miss->event));
    if (miss->kind == SIM_MISS_ROW) {
        sim_put_printable(&kind, sim_log_value(log, miss->event, "value.name"), VALUE_WIDTH);
    }
    bool is_first = !sim_set_has(check->tried, text_terminate(&kind));
    sim_set_add(check->tried, kind.ptr);
    text_free(&kind);
    return is_first;
}

/* Cells that are left out of a run's rows might show that the entity has ended, unless the sample
 * log has shown that they do not. */
static bool is_excused(const struct check *check, const struct sim_miss *miss) {
    const json_t *generated = check->prediction.table->left_out;
    const json_t *left_out = json_object_get(check->state->left_out, check->table);
    bool is_hidden = false;
    const char *column;
    json_t *unused;
    if (miss->kind != SIM_MISS_OPEN) {
        return miss->field != NULL &&
               sim_matchers_find(&check->subject->content_ignore, miss->field);
    }
    json_object_foreach(miss->source->open, column, unused) {
        is_hidden |= sim_set_has(generated, column) || sim_set_has(left_out, column);
    }
    const char *intent = sim_log_intent(check->prediction.log, miss->event);
    return is_hidden && (!sim_set_has(miss->source->doubtful, intent) ||
                         sim_set_has(miss->source->closing, intent));
}

/* Other rows have the expected text, and so has this one without the other instances. A table may
 * replace repeated or outdated texts on purpose, so that is no proof. */
static bool is_doubtful(struct check *check, const struct sim_miss *miss, struct text *words) {
    const struct sim_table_rows *rows = check->prediction.rows;
    bool is_stored = false;
    if (miss->kind != SIM_MISS_VALUE || sim_is_number(miss->expected) || is_borrowed(check, miss)) {
        return false;
    }
    for (size_t i = 0; !is_stored && i < rows->count; i++) {
        json_t *row = sim_table_row_values(&rows->items[i]);
        is_stored = text_equal(sim_only_value(row, miss->column), miss->expected);
        json_decref(row);
    }
    return is_stored && is_right_alone(check, miss, words);
}

static bool examine(void *ctx, const struct sim_miss *miss) {
    struct check *check = ctx;
    struct text text = {0}, words = {0};
    if (sim_is_set_aside(check->study, check->prediction.log, miss->event) ||
        is_excused(check, miss) || !is_first_of_kind(check, miss)) {
        return true;
    }
    if (sim_counts_writes(check->subject, check->table, miss->column)) {
        sim_warn_of_count(check->study, check->table, miss->column);
        return true;
    }
    if (is_confirmed(check, miss, &words)) {
        text_format(&text, "%s: ", check->table);
        sim_miss_describe(&check->prediction, miss, put_masked, check->subject, &text);
        fail(check, miss, &text, text_terminate(&words));
    } else if (is_doubtful(check, miss, &words)) {
        sim_miss_describe(&check->prediction, miss, put_masked, check->subject, &text);
        sim_note(check->subject, SIM_FOUND_UNCONFIRMED_MISS, "%s: %s; it is right %s", check->table,
                 text_terminate(&text), text_terminate(&words));
    }
    text_free(&text);
    text_free(&words);
    return check->outcome != SIM_VIOLATED;
}

/* Generated records form no history. */
static void check_silent_losses(struct check *check) {
    const struct sim_table_model *table = check->prediction.table;
    size_t count = check->subject->scenario->stand_in_count == 0 ? table->source_count : 0;
    for (size_t i = 0; i < count && check->outcome != SIM_VIOLATED; i++) {
        struct sim_source_rows rows = {check->study, check->table, check->prediction,
                                       &table->sources[i]};
        check->outcome = sim_worse(check->outcome, sim_check_lost_values(&rows));
        check->outcome = sim_worse(check->outcome, sim_check_shared_rows(&rows));
    }
}

/* The records in a search engine have their own checkers, and are not part of the state. */
static bool has_rows(const struct sim_subject *subject, const char *table) {
    return subject->sink.source != SIM_SOURCE_SERVICE ||
           !sim_indices_hold_records(&subject->indices, text_of(table), false);
}

enum sim_outcome sim_check_predictions(struct sim_study *study) {
    struct sim_subject *subject = study->subject;
    if (!sim_sink_has_tables(&subject->sink) || study->plain->problem[0] != '\0') {
        return SIM_HELD;
    }
    struct sim_log log = sim_log_of_feed(study->feed);
    struct check check = {subject, study, &study->plain->state, .prediction.log = &log,
                          .tried = sim_must(json_object())};
    SIM_FOR_TABLES(table, subject->model) {
        if (check.outcome != SIM_VIOLATED && table->source_count > 0 && !table->is_capped &&
            has_rows(subject, table->name)) {
            check.table = table->name;
            struct sim_table_rows rows = sim_rows_of_table(check.state, table);
            check.prediction.table = table;
            check.prediction.rows = &rows;
            sim_predict(&check.prediction, examine, &check);
            check_silent_losses(&check);
            sim_table_rows_free(&rows);
        }
    }
    json_decref(check.tried);
    sim_log_done(&log);
    return check.outcome;
}
