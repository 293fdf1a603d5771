/* See early_acks.h. The state at the end suggests what should have been there. But an exporter may
 * store an entity only when it ends, or delete it again. So it is required only if reference runs
 * store it both for the acknowledged records and for the offered ones. */
#include "sim/exporter_host/storage_checks/early_acks.h"

#include "exporters/common/json_scan.h"
#include "sim/exporter_host/storage_checks/entities.h"
#include "sim/exporter_host/storage_checks/reference.h"
#include "sim/exporter_host/storage_checks/selection.h"
#include "sim/judges/stored.h"
#include "sim/sinks/model/leaves.h"
#include "sim/sinks/model/protobuf.h"
#include "sim/world/spec/trigger_table.h"

/* Each confirmation costs up to two reference runs. */
enum { KILLS_MAX = 4, MOMENTS_MAX = 24, FIRST_ACKS = 8, ACKS_APART = 5, CONFIRMATIONS_MAX = 4 };

struct sim_sink_moment {
    json_t *words; /* in the sink, as from words_by_key */
    struct sim_feed acknowledged, offered;
    bool is_kill;
};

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

/* A second delivery may take a row back to an earlier state, until it has passed the first. */
static struct sim_feed acknowledged_feed(const struct sim_subject *subject,
                                         const struct sim_judges *judges) {
    struct sim_feed feed = sim_settled_feed(subject, judges);
    size_t kept = 0;
    for (size_t i = 0; i < feed.count; i++) {
        const struct sim_offered_record *each = feed.records[i];
        const struct sim_offered_partition *log = &subject->offered.partitions[each->partition - 1];
        if (log->acknowledged >= log->repeated || each->record.position <= log->acknowledged) {
            feed.records[kept++] = each;
        }
    }
    feed.count = kept;
    return feed;
}

static bool note_moment(struct sim_subject *subject, const struct sim_judges *judges,
                        bool is_kill) {
    struct sim_rowset rows;
    char why[400];
    if (subject->sink.source != SIM_SOURCE_DATABASE ||
        json_integer_value(json_object_get(subject->model, "entities")) == 0 ||
        !sim_sink_read(subject, subject->run, &rows, why, sizeof why)) {
        return false;
    }
    subject->moments =
        sim_must_realloc(subject->moments, (subject->moment_count + 1) * sizeof *subject->moments);
    subject->moments[subject->moment_count++] =
        (struct sim_sink_moment){words_by_key(subject, &rows), acknowledged_feed(subject, judges),
                                 sim_feed_of(&subject->offered), is_kill};
    sim_rows_free(&rows);
    return true;
}

void sim_note_kill(struct sim_subject *subject, const struct sim_judges *judges) {
    if (subject->kills++ < KILLS_MAX) {
        note_moment(subject, judges, true);
    }
}

/* Reading is not free, so it is left to plain runs, and to those that are about acknowledgements.
 * A single fault is one of the hundreds that a card tries on the same log. */
static bool wants_moments(const struct sim_scenario *s) {
    if (s->fault_count > 0) {
        return s->fault_count > 1 && s->faults[0].trigger == SIM_AFTER_EVENT &&
               s->faults[0].event == SIM_TRIGGER_EXPORTER_ACK;
    }
    bool is_plain = s->contract_check == SIM_CHECK_NOTHING ||
                    s->contract_check == SIM_CHECK_STRICT_CONFIGURATION; /* follows the run */
    return s->step_count == 0 && !s->nemesis.on && is_plain && s->stand_in_count == 0 &&
           s->rewrites == NULL;
}

static bool may_be_of_instance(const struct sim_subject *subject, wg_position position) {
    const struct sim_offered_record *offered = sim_offered_find(&subject->offered, 1, position);
    wg_key instance = 0;
    if (offered != NULL) {
        sim_selection_hash(subject, offered, &instance);
    }
    return offered == NULL || instance > 0;
}

static void note_progress(struct sim_subject *subject, const struct sim_judges *judges,
                          const struct wg_plugin_call *call) {
    struct sim_offered_partition *log = &subject->offered.partitions[call->partition - 1];
    wg_position position = call->record->position;
    log->acknowledged = call->last_position > 0 ? call->last_position : 0;
    if (position > log->repeated &&
        sim_judges_is_settled(judges, subject->index, call->partition, position)) {
        log->repeated = position;
    }
    subject->has_metadata |= call->metadata.len > 0;
}

/* An exporter that holds a lock between its calls would delay each reading. */
void sim_note_export(struct sim_subject *subject, const struct sim_judges *judges,
                     const struct wg_plugin_call *call) {
    note_progress(subject, judges, call);
    if (call->partition != 1 || call->last_position <= subject->acknowledged ||
        subject->has_metadata || subject->readings >= MOMENTS_MAX ||
        !wants_moments(subject->scenario)) {
        return;
    }
    subject->acknowledged = call->last_position;
    if (subject->acks == 0 && !may_be_of_instance(subject, call->last_position)) {
        return; /* a log may begin with a hundred records of identities */
    }
    if (++subject->acks <= FIRST_ACKS || subject->acks % ACKS_APART == 0) {
        subject->readings += note_moment(subject, judges, false) ? 1 : MOMENTS_MAX;
    }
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

static void keep_stored(struct sim_subject *subject, json_t *suspects,
                        const struct sim_feed *feed) {
    if (json_object_size(suspects) > 0) {
        const struct sim_reference *run =
            sim_reference_run(subject, feed, SIM_REFERENCE_PLAIN, NULL);
        json_t *words =
            sim_reference_has_result(subject, run) ? words_by_key(subject, &run->state) : NULL;
        narrow(suspects, words, true);
        json_decref(words);
    }
}

/* The end of the run. */
struct ending {
    uint32_t confirmations; /* so far */
    const struct sim_feed *feed;
    json_t *last_events, *words;
    json_t *entities; /* as from tables_by_key */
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
                   const char *key, json_t *words) {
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
    sim_describe_entity(event, &text);
    if (subject->has_metadata) {
        text_add(&text, " when it was acknowledged; this is a bug unless the exporter keeps it in "
                        "its metadata, which Waggle cannot interpret");
        sim_subject_doubt(subject, SIM_UNCHECKED_CRASH_NOT_READ, text_terminate(&text));
    } else {
        sim_subject_find(subject, SIM_FOUND_MISMATCH, SIM_MISMATCH_EARLY_ACK,
                         text_terminate(&text));
    }
    text_free(&text);
}

static bool check_moment(struct sim_subject *subject, const struct sim_sink_moment *moment,
                         struct ending *end) {
    json_t *acknowledged = last_events(subject, &moment->acknowledged);
    json_t *lost = suspects_of(moment, acknowledged, end);
    end->confirmations += json_object_size(lost) > 0;
    keep_stored(subject, lost, &moment->acknowledged);
    keep_stored(subject, lost, &moment->offered);
    void *first = json_object_iter(lost);
    if (first != NULL) {
        const char *key = json_object_iter_key(first);
        const json_t *index = json_object_get(acknowledged, key);
        report(subject, event_at(&moment->acknowledged, index), key, json_object_iter_value(first));
    }
    json_decref(lost);
    json_decref(acknowledged);
    return first == NULL;
}

void sim_check_early_acks(struct sim_subject *subject, const struct sim_feed *feed,
                          const struct sim_rowset *state) {
    if (subject->moment_count == 0) {
        return;
    }
    struct ending end = {0, feed, last_events(subject, feed), words_by_key(subject, state),
                         tables_by_key(subject, state)};
    bool good = true;
    for (size_t i = 0; good && i < subject->moment_count; i++) {
        if (subject->moments[i].is_kill || end.confirmations < CONFIRMATIONS_MAX) {
            good = check_moment(subject, &subject->moments[i], &end);
        }
    }
    json_decref(end.last_events);
    json_decref(end.words);
    json_decref(end.entities);
}

void sim_early_acks_done(struct sim_subject *subject) {
    for (size_t i = 0; i < subject->moment_count; i++) {
        json_decref(subject->moments[i].words);
        free(subject->moments[i].acknowledged.records);
        free(subject->moments[i].offered.records);
    }
    free(subject->moments);
}
