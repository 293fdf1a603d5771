/* See kills.h. An exporter may store an entity only when it ends, and delete it again. So a key is
 * required only if reference runs store it for the acknowledged records and for the offered ones.
 */
#include "sim/exporter_host/storage_checks/kills.h"

#include "sim/exporter_host/storage_checks/entities.h"
#include "sim/exporter_host/storage_checks/reference.h"
#include "sim/judges/stored.h"

enum { KILLS_MAX = 4 };

struct sim_kill {
    json_t *keys; /* in the sink */
    struct sim_feed acknowledged, offered;
};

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
        sim_rows_keys(&rows), sim_settled_feed(subject, judges), sim_feed_of(&subject->offered)};
    sim_rows_free(&rows);
}

/* Keeps the events of `feed` whose key is in `keys`, or else those whose key is not. */
static void narrow(struct sim_feed *feed, const json_t *keys, bool is_in) {
    size_t count = 0;
    for (size_t i = 0; i < feed->count; i++) {
        const struct wg_record *record = &feed->records[i]->record;
        if (record->record_type == WG_EVENT && sim_keys_have(keys, record->key) == is_in) {
            feed->records[count++] = feed->records[i];
        }
    }
    feed->count = count;
}

static void keep_stored(struct sim_subject *subject, struct sim_feed *suspects,
                        const struct sim_feed *feed) {
    if (suspects->count > 0) {
        const struct sim_reference *run =
            sim_reference_run(subject, feed, SIM_REFERENCE_PLAIN, NULL);
        json_t *keys = sim_reference_has_result(subject, run) ? sim_rows_keys(&run->state) : NULL;
        narrow(suspects, keys, true);
        json_decref(keys);
    }
}

static bool check_kill(struct sim_subject *subject, const struct sim_kill *kill,
                       const json_t *entities) {
    struct sim_feed lost = {sim_must_zeros((kill->acknowledged.count + 1) * sizeof(void *)),
                            kill->acknowledged.count};
    for (size_t i = 0; i < lost.count; i++) {
        lost.records[i] = kill->acknowledged.records[i];
    }
    narrow(&lost, kill->keys, false);
    narrow(&lost, entities, true);
    keep_stored(subject, &lost, &kill->acknowledged);
    keep_stored(subject, &lost, &kill->offered);
    if (lost.count > 0) {
        struct text text = {0};
        sim_describe_entity(lost.records[0], &text);
        sim_subject_find(subject, SIM_FOUND_MISMATCH, SIM_MISMATCH_LOST_IN_KILL,
                         text_terminate(&text));
        text_free(&text);
    }
    free(lost.records);
    return lost.count == 0;
}

void sim_check_kills(struct sim_subject *subject, const struct sim_rowset *state) {
    json_t *tables = subject->kill_count > 0 ? sim_entity_keys(subject->model, state) : NULL;
    json_t *entities = sim_must(json_object()), *keys;
    const char *table;
    json_object_foreach(tables, table, keys) {
        json_object_update(entities, keys);
    }
    for (size_t i = 0; i < subject->kill_count && check_kill(subject, &subject->kills[i], entities);
         i++) {
    }
    json_decref(entities);
    json_decref(tables);
}

void sim_kills_done(struct sim_subject *subject) {
    for (size_t i = 0; i < subject->kill_count; i++) {
        json_decref(subject->kills[i].keys);
        free(subject->kills[i].acknowledged.records);
        free(subject->kills[i].offered.records);
    }
    free(subject->kills);
}
