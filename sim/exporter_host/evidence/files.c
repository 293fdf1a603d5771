/* Turns file operations into events: files without byte counts, and the pages and journals of
 * SQLite as its transactions (observations.h). */
#include "sim/exporter_host/evidence/observations.h"

#include "sim/sinks/file_faults/file_operation.h"

#include <stdio.h>

static const char *base_name(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

static size_t length_before(const char *name, const char *suffix) {
    size_t len = strlen(name), own = strlen(suffix);
    return len > own && strcmp(name + len - own, suffix) == 0 ? len - own : 0;
}

/* The end of a transaction stands for its writes. After a fault, it is a rollback. */
static void end_transaction(struct sim_observer *observer) {
    size_t count = observer->event_count;
    if (count > 0 && observer->events[count - 1].kind == SIM_SAW_WRITE &&
        observer->events[count - 1].subject == NULL) {
        sim_events_remove(observer, count - 1, count);
    }
    bool has_failed = observer->last_fault_tick > observer->transaction_tick;
    sim_observe_request(observer, has_failed ? SIM_REQUEST_OTHER : SIM_REQUEST_COMMIT,
                        has_failed ? "ROLLBACK" : "COMMIT");
    observer->transaction_tick = observer->ticks;
}

/* SQLite commits by removing or emptying its journal, or by syncing its write-ahead log. */
static bool observe_sqlite(struct sim_observer *observer, enum sim_file_kind kind,
                           const char *name) {
    size_t journal = length_before(name, "-journal"), log = length_before(name, "-wal");
    if (journal + log > 0) {
        snprintf(observer->sqlite_file, sizeof observer->sqlite_file, "%.*s", (int)(journal + log),
                 name);
    } else if (observer->sqlite_file[0] == '\0' ||
               (strcmp(name, observer->sqlite_file) != 0 && length_before(name, "-shm") == 0)) {
        return false;
    }
    if ((journal > 0 && kind == SIM_FILE_CREATE) || (log > 0 && kind == SIM_FILE_WRITE)) {
        observer->transaction_tick = observer->ticks;
    }
    observer->last_sync_tick = kind == SIM_FILE_SYNC ? observer->ticks : observer->last_sync_tick;
    if (journal > 0 ? kind == SIM_FILE_UNLINK || kind == SIM_FILE_TRUNCATE
                    : log > 0 && kind == SIM_FILE_SYNC) {
        end_transaction(observer);
    } else if (kind == SIM_FILE_WRITE) {
        sim_observe_request(observer, SIM_REQUEST_WRITE,
                            wg_phrase("write to %s", observer->sqlite_file).text);
    }
    return true;
}

static void add_file_event(struct sim_observer *observer, enum sim_event_kind kind,
                           const char *text, const struct sim_file_operation *operation) {
    struct sim_observed_event *event = sim_events_add(observer, kind, text_of(text));
    if (event->times == 1) {
        event->subject = sim_must_copy(operation->path);
        event->place = operation->from[0] != '\0' ? sim_must_copy(operation->from) : NULL;
    }
    event->bytes += kind == SIM_SAW_WRITE ? operation->bytes : 0;
    event->syncs = operation->kind == SIM_FILE_SYNC ||
                   (kind == SIM_SAW_WRITE && operation->is_synchronous);
}

void sim_observe_file(struct sim_observer *observer, const struct sim_file_operation *operation,
                      const char *folder, const char *description) {
    enum sim_file_kind kind = operation->kind;
    const char *name = base_name(operation->path);
    if (observer == NULL || observe_sqlite(observer, kind, name) ||
        (observer->sqlite_file[0] != '\0' && strcmp(operation->path, folder) == 0)) {
        return;
    }
    if (kind == SIM_FILE_WRITE || kind == SIM_FILE_SYNC) {
        observer->knows_protocol = true;
        sim_events_note_write(observer);
    }
    bool discards = kind == SIM_FILE_UNLINK || kind == SIM_FILE_RENAME ||
                    (kind == SIM_FILE_TRUNCATE && operation->bytes == 0);
    add_file_event(observer,
                   kind == SIM_FILE_WRITE ? SIM_SAW_WRITE
                   : discards             ? SIM_SAW_REPLACEMENT
                                          : SIM_SAW_REQUEST,
                   kind == SIM_FILE_WRITE ? wg_phrase("write to %s", name).text : description,
                   operation);
}

void sim_observe_unsynced(struct sim_observer *observer, const char *path, bool is_name) {
    if (observer != NULL) {
        struct wg_phrase text =
            wg_phrase("%s%s", is_name ? SIM_UNSYNCED_NAME : "", base_name(path));
        struct sim_observed_event *event =
            sim_events_add(observer, SIM_SAW_UNSYNCED, text_of(text.text));
        event->subject = sim_must_copy(path);
        event->last_sync_tick = observer->last_sync_tick;
    }
}

/* The removal or replacement of the file that this write went to, under any later name. */
static const struct sim_observed_event *end_of_file(const struct sim_observer *observer,
                                                    const struct sim_observed_event *write) {
    const char *file = write->subject;
    for (const struct sim_observed_event *each = write;
         each < observer->events + observer->event_count; each++) {
        if (each->kind == SIM_SAW_REPLACEMENT && strcmp(each->subject, file) == 0) {
            return each;
        }
        if (each->kind == SIM_SAW_REPLACEMENT && each->place != NULL &&
            strcmp(each->place, file) == 0) {
            file = each->subject;
        }
    }
    return NULL;
}

/* Such as the file that holds the exporter's position. */
static bool is_replaced_routinely(const struct sim_observer *observer, const char *file) {
    size_t batches = 0, replacements = 0;
    for (size_t i = 0; i < observer->event_count; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        batches += each->kind == SIM_SAW_ACKNOWLEDGEMENT;
        replacements += each->kind == SIM_SAW_REPLACEMENT && strcmp(each->subject, file) == 0;
    }
    return replacements > 2 && replacements * 2 > batches;
}

const struct sim_observed_event *sim_files_replacement(struct sim_episode batch) {
    for (size_t i = batch.start; i < batch.end; i++) {
        const struct sim_observed_event *write = &batch.observer->events[i];
        const struct sim_observed_event *end =
            sim_episode_has(batch, i, SIM_SAW_WRITE) && write->subject != NULL
                ? end_of_file(batch.observer, write)
                : NULL;
        if (end != NULL && !is_replaced_routinely(batch.observer, end->subject)) {
            return end;
        }
    }
    return NULL;
}

/* A smaller write may be that of a position or of a log. */
static const struct sim_observed_event *largest_write(struct sim_episode batch) {
    const struct sim_observed_event *largest = NULL;
    for (size_t i = batch.start; i < batch.end; i++) {
        const struct sim_observed_event *each = &batch.observer->events[i];
        if (sim_episode_has(batch, i, SIM_SAW_WRITE) && each->subject != NULL &&
            (largest == NULL || each->bytes >= largest->bytes)) {
            largest = each;
        }
    }
    return largest;
}

/* An open transaction has unsynced writes too, so SQLite must have synced nothing since. */
static const struct sim_observed_event *unsynced_database(struct sim_episode batch) {
    const struct sim_observer *observer = batch.observer;
    const struct sim_observed_event *write =
        sim_episode_first(batch, SIM_SAW_WRITE | SIM_SAW_COMMIT);
    for (size_t i = batch.end; write != NULL && i < observer->event_count; i++) {
        const struct sim_observed_event *each = &observer->events[i];
        if (each->kind == SIM_SAW_UNSYNCED && each->last_sync_tick + 1 < write->tick &&
            (strcmp(each->text, observer->sqlite_file) == 0 ||
             length_before(each->text, "-wal") > 0)) {
            return each;
        }
    }
    return NULL;
}

/* A file that replaces an unsynced one may carry its records on. */
const struct sim_observed_event *sim_files_unsynced(struct sim_episode batch) {
    if (batch.observer->sqlite_file[0] != '\0') {
        return unsynced_database(batch);
    }
    const struct sim_observed_event *events = batch.observer->events, *write = largest_write(batch);
    const char *file = write != NULL ? write->subject : NULL;
    bool is_synced = false;
    for (const struct sim_observed_event *each = write;
         each != NULL && each < events + batch.observer->event_count; each++) {
        bool is_own = each->subject != NULL && strcmp(each->subject, file) == 0;
        if (each->kind == SIM_SAW_REPLACEMENT && each->place != NULL &&
            strcmp(each->place, file) == 0) {
            file = each->subject;
        } else if (each->kind == SIM_SAW_REPLACEMENT && is_own && is_synced) {
            return NULL;
        } else if (each->kind == SIM_SAW_UNSYNCED && is_own &&
                   (!is_synced || sim_undoes_name(each))) {
            return each >= events + batch.end ? each : NULL;
        }
        is_synced |= each->syncs && (each == write || each->kind != SIM_SAW_WRITE) &&
                     (is_own || each->subject[0] == '\0');
    }
    return NULL;
}
