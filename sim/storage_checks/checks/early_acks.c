/* The entities of acknowledged records must have their rows at any moment (moments.h).
 * The state at the end suggests what should have been there. But an exporter may
 * store an entity only when it ends, or delete it again. So it is required only if reference runs
 * store it both for the acknowledged records and for the offered ones. */
#include "sim/storage_checks/checks/checks.h"

#include "exporters/common/json_scan.h"
#include "sim/storage_checks/damaged_records.h"
#include "sim/sinks/model/leaves.h"
#include "sim/sinks/model/log.h"
#include "sim/sinks/model/protobuf.h"

/* That is the row's own entity, because it is younger than its parents. */
static text_view highest_key(const struct sim_row *row) {
    text_view highest = TEXT_NONE;
    SIM_FOR_CELLS(cell, row) {
        for (text_view rest = cell->value, key; (key = sim_next_key(&rest)).len > 0;) {
            highest = scan_int_or(key, 0) > scan_int_or(highest, 0) ? key : highest;
        }
    }
    return highest;
}

/* For each key, the set of the tables of entities that have a row for it. */
static json_t *tables_by_key(const struct sim_subject *subject, const struct sim_rowset *rows) {
    json_t *tables = sim_entity_keys(subject->model, rows, true), *all = sim_must(json_object());
    json_t *keys, *unused;
    const char *table, *key;
    json_object_foreach(tables, table, keys) {
        json_object_foreach(keys, key, unused) {
            sim_set_add(sim_member(all, key), table);
        }
    }
    json_decref(tables);
    return all;
}

struct row_words {
    const char *table, *cell;
    json_t *set;
};

/* The members of JSON count singly, because their order may differ from write to write. */
static void add_word(void *ctx, const struct sim_leaf *leaf) {
    const struct row_words *words = ctx;
    text_view value = leaf->value.ptr != NULL ? leaf->value : text_of("");
    struct text word = {0};
    text_format(&word, "%s.%s%s%s=%.*s", words->table, words->cell,
                leaf->column[0] != '\0' ? "." : "", leaf->column, TEXT_ARG(value));
    sim_set_add(words->set, text_terminate(&word));
    text_free(&word);
}

/* For each key in the rows, a set: those tables, "" for the key itself, and the cells without
 * digits of its own rows. Other cells may be generated. */
static json_t *words_by_key(const struct sim_subject *subject, const struct sim_rowset *rows) {
    json_t *keys = sim_rows_keys(rows), *all = tables_by_key(subject, rows), *unused;
    struct text key = {0};
    const char *name;
    json_object_foreach(keys, name, unused) {
        sim_set_add(sim_member(all, name), "");
    }
    for (size_t i = 0; i < rows->count; i++) {
        const struct sim_row *row = rows->items[i];
        key.len = 0;
        text_put(&key, highest_key(row));
        SIM_FOR_CELLS(cell, row) {
            if (key.len > 0 && !sim_has_digit(cell->value) && sim_is_plain_text(cell->value)) {
                struct row_words words = {row->head.kind, cell->name,
                                          sim_member(all, text_terminate(&key))};
                sim_leaves_visit("", cell->value, add_word, &words);
            }
        }
    }
    text_free(&key);
    json_decref(keys);
    return all;
}

void sim_add_moment(struct sim_subject *subject, struct sim_sink_moment moment,
                    const struct sim_rowset *rows) {
    moment.words = words_by_key(subject, rows);
    subject->moments =
        sim_must_realloc(subject->moments, (subject->moment_count + 1) * sizeof moment);
    subject->moments[subject->moment_count++] = moment;
}

static void set_index(json_t *indexes, wg_key key, size_t index) {
    char name[24];
    snprintf(name, sizeof name, "%lld", (long long)key);
    json_object_set_new(indexes, name, json_integer((json_int_t)index));
}

/* For each key, the index of its last event. A variable may be stored under its instance's key. */
static json_t *last_events(const struct sim_subject *subject, const struct sim_feed *feed) {
    json_t *last = sim_must(json_object());
    for (size_t i = 0; i < feed->count; i++) {
        const struct wg_record *record = &feed->records[i]->record;
        if (record->record_type == WG_EVENT) {
            set_index(last, record->key, i);
        }
        if (record->record_type == WG_EVENT && record->value_type == WG_VT_VARIABLE) {
            wg_key instance;
            sim_selection_hash(subject, feed->records[i], &instance);
            set_index(last, instance, i);
        }
    }
    return last;
}

static const struct sim_offered_record *event_at(const struct sim_feed *feed, const json_t *index) {
    return index != NULL ? feed->records[json_integer_value(index)] : NULL;
}

/* Keeps the words that `others` has too, or else those that it lacks; and only keys with some. */
static void narrow(json_t *suspects, const json_t *others, bool is_in) {
    const char *key, *word;
    json_t *words, *unused;
    void *next_key, *next_word;
    json_object_foreach_safe(suspects, next_key, key, words) {
        json_object_foreach_safe(words, next_word, word, unused) {
            if (sim_set_has(json_object_get(others, key), word) != is_in) {
                json_object_del(words, word);
            }
        }
        if (json_object_size(words) == 0) {
            json_object_del(suspects, key);
        }
    }
}

static enum sim_outcome keep_stored(struct sim_subject *subject, json_t *suspects,
                                    const struct sim_sink_moment *moment) {
    const struct sim_feed *feeds[] = {&moment->acknowledged, &moment->offered};
    for (size_t i = 0; i < 2 && json_object_size(suspects) > 0; i++) {
        const struct sim_reference *run = sim_reference_run(
            subject, feeds[i], moment->is_kill ? SIM_WITH_PREFIX : SIM_WITH_PREFIX_AT_ACK, NULL);
        SIM_REQUIRE(sim_check_result(subject, run));
        json_t *words = words_by_key(subject, &run->state);
        narrow(suspects, words, true);
        json_decref(words);
    }
    return SIM_HELD;
}

/* The end of the run. */
struct ending {
    const struct sim_feed *feed;
    json_t *last_events, *words;
    json_t *entities; /* as from tables_by_key */
    const struct sim_rowset *state;
};

/* An entity whose last event was acknowledged should have looked as it does at the end. */
static json_t *suspects_of(const struct sim_sink_moment *moment, json_t *acknowledged,
                           const struct ending *end) {
    json_t *suspects = sim_must(json_object()), *index;
    const char *key;
    json_object_foreach(acknowledged, key, index) {
        const struct sim_offered_record *last =
            event_at(end->feed, json_object_get(end->last_events, key));
        if (last == event_at(&moment->acknowledged, index) && sim_set_has(end->words, key)) {
            json_object_update(sim_member(suspects, key), json_object_get(end->words, key));
        } else if (sim_set_has(end->entities, key)) {
            json_object_update(sim_member(suspects, key), json_object_get(end->entities, key));
        }
    }
    narrow(suspects, moment->words, false);
    return suspects;
}

/* The broker stores metadata with the position, so rows that wait there survive a kill. */
static void report(const struct sim_subject *subject, const struct sim_offered_record *event,
                   const char *key, json_t *words, const struct sim_rowset *state) {
    struct text text = {0};
    const char *word = json_object_iter_key(json_object_iter(words));
    if (strchr(word, '=') == NULL) {
        text_add(&text, "no row for ");
    } else {
        text_format(&text, "no `%s` for ", word);
    }
    if (scan_int_or(text_of(key), 0) != event->record.key) {
        text_format(&text, "instance %s of ", key);
    }
    sim_describe_event(&event->record, event->partition, &text);
    if (subject->has_metadata) {
        text_add(&text, " when it was acknowledged; this is a bug unless the exporter keeps it in "
                        "its metadata, which Waggle cannot interpret");
        sim_unknown(subject, SIM_UNCHECKED_CRASH_NOT_READ, "%s", text_terminate(&text));
    } else {
        struct sim_place found = sim_rows_place(state, key, subject->scenario->secrets);
        bool is_table = sim_model_find(subject->model, word)->is_known;
        struct sim_place place =
            sim_place_of(subject, is_table ? word : found.table, event->record.key, NULL);
        sim_violated(subject, SIM_MISMATCH_EARLY_ACK, &place, "%s", text_terminate(&text));
        sim_report_damage(subject, (struct sim_damage){SIM_MISSING, event->partition,
                                                       event->record.position, 0});
    }
    text_free(&text);
}

/* Returns whether it has found a missing row. */
static bool check_moment(struct sim_subject *subject, const struct sim_sink_moment *moment,
                         const struct ending *end, enum sim_outcome *outcome) {
    json_t *acknowledged = last_events(subject, &moment->acknowledged);
    json_t *lost = suspects_of(moment, acknowledged, end);
    enum sim_outcome own = keep_stored(subject, lost, moment);
    void *first = own == SIM_HELD ? json_object_iter(lost) : NULL;
    if (first != NULL) {
        const char *key = json_object_iter_key(first);
        const json_t *index = json_object_get(acknowledged, key);
        report(subject, event_at(&moment->acknowledged, index), key, json_object_iter_value(first),
               end->state);
        own = subject->has_metadata ? SIM_UNKNOWN : SIM_VIOLATED;
    }
    *outcome = sim_worse(*outcome, own);
    json_decref(lost);
    json_decref(acknowledged);
    return first != NULL;
}

enum sim_outcome sim_check_early_acks(struct sim_study *study) {
    struct sim_subject *subject = study->subject;
    enum sim_outcome outcome = SIM_HELD;
    if (subject->moment_count == 0) {
        return outcome;
    }
    struct ending end = {study->feed, last_events(subject, study->feed),
                         words_by_key(subject, &study->state),
                         tables_by_key(subject, &study->state), &study->state};
    bool is_found = false;
    for (size_t i = 0; !is_found && i < subject->moment_count; i++) {
        is_found = check_moment(subject, &subject->moments[i], &end, &outcome);
    }
    json_decref(end.last_events);
    json_decref(end.words);
    json_decref(end.entities);
    return outcome;
}

void sim_sink_moments_done(struct sim_subject *subject) {
    for (size_t i = 0; i < subject->moment_count; i++) {
        json_decref(subject->moments[i].words);
        free(subject->moments[i].acknowledged.records);
        free(subject->moments[i].offered.records);
    }
    free(subject->moments);
}
