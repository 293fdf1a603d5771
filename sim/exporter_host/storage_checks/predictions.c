/* See predictions.h. A rule may have held in the sample log by chance. So a wrong prediction fails
 * only if the same history is stored as predicted once the suspected cause is gone. */
#include "sim/exporter_host/storage_checks/predictions.h"

#include "sim/exporter_host/storage_checks/changed_feed.h"
#include "sim/judges/stored.h"
#include "sim/sinks/model/functions.h"

enum { EXPERIMENTS_MAX = 4, VALUE_WIDTH = 60 };

struct check {
    struct sim_subject *subject;
    const struct sim_feed *feed;
    const struct sim_rowset *state;
    enum sim_reference_variant variant; /* of the run with that state, and so of experiments */
    const char *table;
    struct sim_prediction prediction;
    json_t *tried; /* a set of misses, by their kind, column and intent */
    uint32_t experiments;
    bool has_failed, has_note;
    bool is_displaced; /* of the current miss */
};

static void log_of(const struct sim_feed *feed, struct sim_log *log) {
    for (size_t i = 0; i < feed->count; i++) {
        sim_log_add(log, &feed->records[i]->record, feed->records[i]->partition, NULL);
    }
}

static json_t *rows_of(const struct sim_rowset *state, const char *table) {
    json_t *rows = sim_must(json_array());
    for (size_t i = 0; i < state->count; i++) {
        const struct sim_row *row = state->items[i];
        if (strcmp(row->head.kind, table) != 0) {
            continue;
        }
        json_t *values = sim_must(json_object());
        SIM_FOR_CELLS(cell, row) {
            if ((cell->flags & SIM_CELL_DETAIL) == 0) {
                sim_leaves_visit(cell->name, cell->value, sim_values_add, values);
            }
        }
        json_array_append_new(rows, values);
    }
    return rows;
}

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
static bool is_repaired(struct check *check, const struct sim_feed *feed,
                        const struct sim_miss *miss) {
    bool must_grow = miss->kind == SIM_MISS_ROW && feed->count == check->feed->count;
    const struct sim_reference *run = sim_reference_run(check->subject, feed, check->variant, NULL);
    struct sim_log log = {0};
    struct sim_prediction changed = check->prediction;
    json_t *rows = rows_of(&run->state, check->table);
    changed.rows = rows;
    if (feed->count == check->feed->count) { /* otherwise no record has changed */
        log_of(feed, &log);
        changed.log = &log;
    }
    bool holds = run->problem[0] == '\0' &&
                 sim_miss_is_repaired(&check->prediction, &changed, miss) &&
                 (!must_grow || has_grown(check, miss, &run->state));
    sim_log_done(&log);
    json_decref(rows);
    return holds;
}

/* true: it has confirmed the miss, and `words` say what was changed. */
static bool try_change(struct check *check, const struct sim_miss *miss, sim_changer *changer,
                       struct text *words) {
    struct sim_change change = {check->subject, check->feed, &check->prediction, .miss = miss};
    bool is_confirmed = false;
    sim_offered_init(&change.records, check->subject->offered.partition_count, true);
    if (check->experiments < EXPERIMENTS_MAX && changer(&change)) {
        struct sim_feed feed = sim_feed_of(&change.records);
        check->experiments++;
        is_confirmed = is_repaired(check, &feed, miss);
        free(feed.records);
    }
    text_put(words, is_confirmed ? text_all(&change.words) : TEXT_NONE);
    text_free(&change.words);
    sim_offered_done(&change.records);
    return is_confirmed;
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
static bool is_displaced(struct check *check, const struct sim_miss *miss) {
    struct text unused = {0};
    check->experiments--; /* the limit must not leave a failure without this control */
    check->is_displaced = try_change(check, miss, sim_change_neighbours, &unused);
    text_free(&unused);
    return check->is_displaced;
}

/* A number or a time of another event may be a maximum. A row that is gone may have been filtered
 * by its new values. */
static bool is_confirmed(struct check *check, const struct sim_miss *miss, struct text *words) {
    switch (miss->kind) {
    case SIM_MISS_VALUE:
        return try_change(check, miss, sim_change_value, words) ||
               (is_borrowed(check, miss) && try_change(check, miss, sim_change_neighbours, words));
    case SIM_MISS_STALE:
        return (!sim_is_number(miss->expected) &&
                try_change(check, miss, sim_change_value, words)) ||
               try_change(check, miss, sim_change_neighbours, words);
    case SIM_MISS_WORD:
        return try_change(check, miss, sim_change_neighbours, words);
    case SIM_MISS_OPEN:
        return try_change(check, miss, sim_change_ending, words) ||
               (!sim_set_has(miss->source, "deletes") &&
                try_change(check, miss, sim_change_drawn_values, words)) ||
               try_change(check, miss, sim_change_neighbours, words);
    case SIM_MISS_ROW:
        return try_change(check, miss, sim_change_drawn_values, words) &&
               !is_displaced(check, miss);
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
    enum sim_contradiction how = miss->kind == SIM_MISS_ROW    ? SIM_CONTRADICTS_RUN
                                 : miss->kind == SIM_MISS_OPEN ? SIM_CONTRADICTS_END
                                                               : SIM_CONTRADICTS_REWRITE;
    text_format(text, "; %s %s",
                miss->kind == SIM_MISS_ROW    ? "there is one"
                : miss->kind == SIM_MISS_OPEN ? "the row changes"
                                              : "it is right",
                words);
    text_add(text, miss->kind == SIM_MISS_ROW ? ". Declare a filter in selectsBy" : "");
    sim_subject_find(check->subject, SIM_FOUND_CONTRADICTION, how, text_terminate(text));
    check->has_failed = true;
}

/* A row may be missing because of a filter, and generated records form no history. */
static void note(struct check *check, const struct sim_miss *miss, struct text *text) {
    if (!check->has_note && (miss->kind != SIM_MISS_ROW || check->is_displaced) &&
        check->subject->scenario->stand_in_count == 0) {
        text_add(text, check->is_displaced            ? "; another instance has taken its place"
                       : miss->kind == SIM_MISS_VALUE ? "; this may be intended"
                                                      : "; the exporter may ignore that event");
        sim_subject_find(check->subject, SIM_FOUND_UNCONFIRMED_MISS, 0, text_terminate(text));
        check->has_note = true;
    }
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
    const json_t *generated = json_object_get(check->prediction.table, "leftOut");
    const json_t *left_out = json_object_get(check->state->left_out, check->table);
    bool is_hidden = false;
    const char *column;
    json_t *unused;
    if (miss->kind != SIM_MISS_OPEN) {
        return miss->field != NULL &&
               sim_matchers_find(&check->subject->content_ignore, miss->field);
    }
    json_object_foreach(json_object_get(miss->source, "open"), column, unused) {
        is_hidden |= sim_set_has(generated, column) || sim_set_has(left_out, column);
    }
    const char *intent = sim_log_intent(check->prediction.log, miss->event);
    return is_hidden && (!sim_set_has(json_object_get(miss->source, "doubtful"), intent) ||
                         sim_set_has(json_object_get(miss->source, "closing"), intent));
}

static bool examine(void *ctx, const struct sim_miss *miss) {
    struct check *check = ctx;
    struct text text = {0}, words = {0};
    if (is_excused(check, miss) || !is_first_of_kind(check, miss)) {
        return true;
    }
    text_format(&text, "%s: ", check->table);
    sim_miss_describe(&check->prediction, miss, put_masked, check->subject, &text);
    check->is_displaced = false;
    if (is_confirmed(check, miss, &words)) {
        fail(check, miss, &text, text_terminate(&words));
    } else {
        note(check, miss, &text);
    }
    text_free(&text);
    text_free(&words);
    return !check->has_failed;
}

static bool predicts(const json_t *table) {
    return json_array_size(json_object_get(table, "sources")) > 0 && !sim_set_has(table, "capped");
}

void sim_check_predictions(struct sim_subject *subject, const struct sim_feed *feed,
                           const struct sim_reference *plain) {
    if (subject->sink.source != SIM_SOURCE_DATABASE || plain->problem[0] != '\0') {
        return;
    }
    struct sim_log log = {0};
    struct check check = {subject, feed, &plain->state, plain->variant, .prediction.log = &log,
                          .tried = sim_must(json_object())};
    json_t *table;
    log_of(feed, &log);
    json_object_foreach(json_object_get(subject->model, "tables"), check.table, table) {
        if (!check.has_failed && predicts(table)) {
            json_t *rows = rows_of(check.state, check.table);
            check.prediction.table = table;
            check.prediction.rows = rows;
            check.has_note = false;
            sim_predict(&check.prediction, examine, &check);
            json_decref(rows);
        }
    }
    json_decref(check.tried);
    sim_log_done(&log);
}
