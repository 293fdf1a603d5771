/* See kills.h. The state at the end suggests what should have been there. But an exporter may store
 * an entity only when it ends, or delete it again. So it is required only if reference runs store
 * it both for the acknowledged records and for the offered ones. */
#include "sim/exporter_host/storage_checks/kills.h"

#include "exporters/common/json_scan.h"
#include "sim/exporter_host/storage_checks/entities.h"
#include "sim/exporter_host/storage_checks/reference.h"
#include "sim/judges/stored.h"
#include "sim/sinks/model/protobuf.h"

enum { KILLS_MAX = 4 };

struct sim_kill {
    json_t *words; /* in the sink, as from words_by_key */
    struct sim_feed acknowledged, offered;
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

/* For each key in the rows, a set: "" for the key itself, and the cells without digits of its own
 * rows. Other cells may be generated. */
static json_t *words_by_key(const struct sim_rowset *rows) {
    json_t *keys = sim_rows_keys(rows), *all = sim_must(json_object()), *unused;
    struct text key = {0}, word = {0};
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
                word.len = 0;
                text_format(&word, "%s.%s=%.*s", row->head.kind, cell->name, TEXT_ARG(cell->value));
                sim_set_add(sim_member(all, text_terminate(&key)), text_terminate(&word));
            }
        }
    }
    text_free(&key);
    text_free(&word);
    json_decref(keys);
    return all;
}

void sim_note_kill(struct sim_subject *subject, const struct sim_judges *judges) {
    struct sim_rowset rows;
    char why[400];
    if (subject->kill_count == KILLS_MAX || subject->sink.source != SIM_SOURCE_DATABASE ||
        json_integer_value(json_object_get(subject->model, "entities")) == 0 ||
        !sim_sink_read(subject, subject->run, &rows, why, sizeof why)) {
        return;
    }
    subject->kills = sim_must_realloc(subject->kills, KILLS_MAX * sizeof *subject->kills);
    subject->kills[subject->kill_count++] = (struct sim_kill){
        words_by_key(&rows), sim_settled_feed(subject, judges), sim_feed_of(&subject->offered)};
    sim_rows_free(&rows);
}

/* For each key, the index of its last event. */
static json_t *last_events(const struct sim_feed *feed) {
    json_t *last = sim_must(json_object());
    char key[24];
    for (size_t i = 0; i < feed->count; i++) {
        if (feed->records[i]->record.record_type == WG_EVENT) {
            snprintf(key, sizeof key, "%lld", (long long)feed->records[i]->record.key);
            json_object_set_new(last, key, json_integer((json_int_t)i));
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
        json_t *words = sim_reference_has_result(subject, run) ? words_by_key(&run->state) : NULL;
        narrow(suspects, words, true);
        json_decref(words);
    }
}

/* What the run has come to. */
struct ending {
    const struct sim_feed *feed;
    json_t *last_events, *words;
    json_t *entities; /* the keys in tables that have all entities of a kind */
};

/* An entity whose last event was acknowledged should have looked as it does at the end. */
static json_t *suspects_of(const struct sim_kill *kill, json_t *acknowledged,
                           const struct ending *end) {
    json_t *suspects = sim_must(json_object()), *index;
    const char *key;
    json_object_foreach(acknowledged, key, index) {
        const struct sim_offered_record *last =
            event_at(end->feed, json_object_get(end->last_events, key));
        if (last == event_at(&kill->acknowledged, index) && sim_set_has(end->words, key)) {
            json_object_update(sim_member(suspects, key), json_object_get(end->words, key));
        } else if (sim_set_has(end->entities, key)) {
            sim_set_add(sim_member(suspects, key), "");
        }
    }
    narrow(suspects, kill->words, false);
    return suspects;
}

static void report(const struct sim_subject *subject, const struct sim_offered_record *event,
                   json_t *words) {
    struct text text = {0};
    if (sim_set_has(words, "")) {
        text_add(&text, "no row for ");
    } else {
        text_format(&text, "no `%s` for ", json_object_iter_key(json_object_iter(words)));
    }
    sim_describe_entity(event, &text);
    sim_subject_find(subject, SIM_FOUND_MISMATCH, SIM_MISMATCH_LOST_IN_KILL, text_terminate(&text));
    text_free(&text);
}

static bool check_kill(struct sim_subject *subject, const struct sim_kill *kill,
                       const struct ending *end) {
    json_t *acknowledged = last_events(&kill->acknowledged);
    json_t *lost = suspects_of(kill, acknowledged, end);
    keep_stored(subject, lost, &kill->acknowledged);
    keep_stored(subject, lost, &kill->offered);
    void *first = json_object_iter(lost);
    if (first != NULL) {
        const json_t *index = json_object_get(acknowledged, json_object_iter_key(first));
        report(subject, event_at(&kill->acknowledged, index), json_object_iter_value(first));
    }
    json_decref(lost);
    json_decref(acknowledged);
    return first == NULL;
}

void sim_check_kills(struct sim_subject *subject, const struct sim_feed *feed,
                     const struct sim_rowset *state) {
    if (subject->kill_count == 0) {
        return;
    }
    struct ending end = {feed, last_events(feed), words_by_key(state), sim_must(json_object())};
    json_t *tables = sim_entity_keys(subject->model, state), *keys;
    const char *table;
    json_object_foreach(tables, table, keys) {
        json_object_update(end.entities, keys);
    }
    for (size_t i = 0; i < subject->kill_count && check_kill(subject, &subject->kills[i], &end);
         i++) {
    }
    json_decref(end.last_events);
    json_decref(end.words);
    json_decref(end.entities);
    json_decref(tables);
}

void sim_kills_done(struct sim_subject *subject) {
    for (size_t i = 0; i < subject->kill_count; i++) {
        json_decref(subject->kills[i].words);
        free(subject->kills[i].acknowledged.records);
        free(subject->kills[i].offered.records);
    }
    free(subject->kills);
}
