/* Saves one backup: manifest IN_PROGRESS, the files, manifest COMPLETED. Whatever goes wrong after
 * the first step makes it FAILED with the reason, if it can still be said.
 *
 * A file of more than one part is sent alone, its parts side by side; smaller ones, side by side.
 * So at most BACKUP_CALLS parts are in memory. */
#include "backup/change.h"

enum phase { BEGINNING, SENDING, COMPLETING, STOPPING, GIVING_UP };
enum upload_state { NO_UPLOAD, TO_BEGIN, TO_SEND, TO_FINISH, TO_LOOK, UPLOAD_WAITS };

/* The large file that is being sent. */
struct upload {
    enum upload_state state;
    uint64_t size, id;
    uint32_t parts, begun, stored;
    bool open; /* the store knows `id` */
};

struct save {
    struct wg_backup_task task;
    struct wg_backup_manifest manifest;
    struct backup_change change;
    struct wg_backup_source *sources; /* of the snapshot, then segments */
    uint32_t snapshot_count, count;
    uint32_t next, stored; /* files */
    enum phase phase;
    struct upload upload;
};

static void set_phase(struct save *s, enum phase phase) {
    s->phase = phase;
    if (phase == COMPLETING) {
        backup_change_begin(&s->task, &s->change, BACKUP_COMPLETE);
    } else if (phase == GIVING_UP) {
        s->change.why = wg_bytes_of(s->task.reason.ptr, s->task.reason.len);
        backup_change_begin(&s->task, &s->change, BACKUP_GIVE_UP);
    }
}

/* --- files ------------------------------------------------------------------------------------ */

static struct backup_call *call_for(struct save *s, enum wg_store_call_kind kind, uint32_t file) {
    struct backup_call *call = backup_call_new(&s->task, kind, file);
    enum backup_set set = file < s->snapshot_count ? BACKUP_SNAPSHOT : BACKUP_SEGMENTS;
    backup_file_key(&s->task.names, backup_key_of(&s->manifest), set,
                    wg_bytes_str(s->sources[file].name), &call->key);
    return call;
}

/* The outcome of an operation on a source; anything but OK ends the backup. */
static bool good(struct save *s, uint32_t file, wg_status status) {
    if (status != WG_OK) {
        wg_status noted = status == WG_NOT_FOUND ? WG_NOT_FOUND : WG_IO;
        BACKUP_NOTE(&s->task, noted, "cannot read ", s->sources[file].path, ": ",
                    wg_status_text(status));
    }
    return status == WG_OK;
}

static bool size_of(struct save *s, uint32_t file, uint64_t *ret_size) {
    const struct wg_disk_ops *ops = s->task.env->disk_ops;
    wg_file handle;
    if (!good(s, file, ops->open(s->task.env->disk, s->sources[file].path, false, &handle))) {
        return false;
    }
    bool got = good(s, file, ops->size(s->task.env->disk, handle, ret_size));
    ops->close(s->task.env->disk, handle);
    return got;
}

/* `length` bytes from `offset` on; NULL, and noted: they are not there. */
static struct wg_buf *read_bytes(struct save *s, uint32_t file, uint64_t offset, uint32_t length) {
    struct wg_env *env = s->task.env;
    struct wg_disk_view view;
    wg_file handle;
    if (!good(s, file, env->disk_ops->open(env->disk, s->sources[file].path, false, &handle))) {
        return NULL;
    }
    bool shares = env->disk_ops->excerpt != NULL && (env->flags & WG_ENV_NO_SHARED_BYTES) == 0;
    wg_status status = shares ? env->disk_ops->excerpt(env->disk, handle, offset, length, &view)
                              : env->disk_ops->view(env->disk, handle, offset, length, &view);
    env->disk_ops->close(env->disk, handle);
    if (!good(s, file, status)) {
        return NULL;
    }
    if (view.len == length && view.buf->len == length) {
        return view.buf;
    }
    struct wg_buf *bytes = NULL;
    if (view.len == length) {
        bytes = wg_buf_copy(env, view.ptr, length);
    } else {
        BACKUP_NOTE(&s->task, WG_IO, s->sources[file].path, " became shorter while it was saved");
    }
    wg_buf_unref(view.buf);
    return bytes;
}

static bool start_small(struct save *s, uint32_t file, uint64_t size) {
    struct wg_buf *content = read_bytes(s, file, 0, (uint32_t)size);
    if (content == NULL) {
        return false;
    }
    call_for(s, WG_STORE_PUT, file)->call.content = content;
    s->next++;
    return true;
}

static bool start_part(struct save *s) {
    struct upload *upload = &s->upload;
    uint64_t offset = (uint64_t)upload->begun * BACKUP_PART_BYTES;
    uint64_t left = upload->size - offset;
    uint32_t length = left < BACKUP_PART_BYTES ? (uint32_t)left : BACKUP_PART_BYTES;
    struct wg_buf *content = read_bytes(s, s->next, offset, length);
    if (content == NULL) {
        return false;
    }
    struct backup_call *call = call_for(s, WG_STORE_PART, s->next);
    call->call.upload = upload->id;
    call->call.offset = offset;
    call->call.part = ++upload->begun;
    call->call.content = content;
    return true;
}

/* The next call for the large file; false: it waits for an answer. */
static bool go_on_with_upload(struct save *s) {
    struct upload *upload = &s->upload;
    struct backup_call *call;
    switch (upload->state) {
    case TO_BEGIN:
        (void)call_for(s, WG_STORE_BEGIN, s->next);
        break;
    case TO_SEND:
        return upload->begun < upload->parts && start_part(s);
    case TO_FINISH:
        call = call_for(s, WG_STORE_FINISH, s->next);
        call->call.upload = upload->id;
        call->call.part = upload->parts;
        break;
    case TO_LOOK: /* whether the last byte is the last */
        call = call_for(s, WG_STORE_GET, s->next);
        call->call.offset = upload->size - 1;
        call->call.length = 2;
        break;
    default:
        return false;
    }
    upload->state = UPLOAD_WAITS;
    return true;
}

static bool start_next(struct save *s) {
    uint64_t size;
    if (s->upload.state != NO_UPLOAD) {
        return go_on_with_upload(s);
    }
    if (s->next == s->count || !size_of(s, s->next, &size)) {
        return false;
    }
    if (size <= BACKUP_PART_BYTES) {
        return start_small(s, s->next, size);
    }
    uint64_t parts = (size + BACKUP_PART_BYTES - 1) / BACKUP_PART_BYTES;
    s->upload = (struct upload){.state = TO_BEGIN, .size = size, .parts = (uint32_t)parts};
    return true;
}

static void end_upload(struct save *s) {
    s->upload = (struct upload){.state = NO_UPLOAD};
    s->next++;
    s->stored++;
}

static void answered_upload(struct save *s, const struct backup_call *call,
                            const struct wg_store_answer *answer) {
    struct upload *upload = &s->upload;
    /* A repeated FINISH finds no upload if the first one did its work. */
    if (call->call.kind == WG_STORE_FINISH && call->unsure &&
        answer->result == WG_STORE_NOT_FOUND) {
        upload->state = TO_LOOK;
        return;
    }
    if (answer->result != WG_STORE_OK) {
        backup_note_answer(&s->task, call, answer);
        return;
    }
    if (call->call.kind == WG_STORE_BEGIN) {
        upload->id = answer->upload;
        upload->open = true;
        upload->state = TO_SEND;
    } else if (call->call.kind == WG_STORE_PART) {
        upload->state = ++upload->stored == upload->parts ? TO_FINISH : TO_SEND;
    } else if (call->call.kind == WG_STORE_FINISH || answer->content->len == 1) {
        end_upload(s);
    } else {
        BACKUP_NOTE(&s->task, WG_IO, call->key.ptr, " is not in the store as it was sent");
    }
}

/* --- the task --------------------------------------------------------------------------------- */

/* After a failure: waits for what is under way, then lets the store forget the parts. */
static bool stop(struct save *s) {
    backup_drop_calls(&s->task);
    if (backup_has_calls(&s->task)) {
        return false;
    }
    set_phase(s, GIVING_UP);
    if (s->upload.open) {
        call_for(s, WG_STORE_ABORT, s->next)->call.upload = s->upload.id;
    }
    return true;
}

static bool send(struct save *s) {
    while (backup_may_call(&s->task) && start_next(s)) {
    }
    if (s->task.status != WG_OK) {
        s->phase = STOPPING;
    } else if (s->stored == s->count) {
        set_phase(s, COMPLETING);
    }
    return s->phase != SENDING;
}

static bool change(struct save *s) {
    bool failed = s->task.status != WG_OK;
    backup_change_advance(&s->task, &s->change);
    if (s->change.state != CHANGE_OVER || (s->phase == GIVING_UP && backup_has_calls(&s->task))) {
        return false;
    }
    if (s->phase == GIVING_UP && s->change.found == WG_BACKUP_COMPLETED) {
        s->task.status = WG_OK; /* only the answer was lost */
    }
    if (s->phase != GIVING_UP && failed && s->change.sent) {
        set_phase(s, GIVING_UP);
    } else if (s->phase == BEGINNING && !failed) {
        set_phase(s, SENDING);
    } else {
        backup_end(&s->task);
    }
    return true;
}

static void save_advance(struct wg_backup_task *task) {
    struct save *s = (struct save *)task;
    bool moved = true;
    while (moved && !task->ended) {
        moved = s->phase == SENDING ? send(s) : s->phase == STOPPING ? stop(s) : change(s);
    }
}

static void save_answered(struct wg_backup_task *task, const struct backup_call *call,
                          const struct wg_store_answer *answer) {
    struct save *s = (struct save *)task;
    if (call->call.kind == WG_STORE_ABORT) {
        return; /* it is an offer to the store */
    }
    if (s->phase != SENDING) {
        backup_change_answered(task, &s->change, call, answer);
    } else if (s->upload.state != NO_UPLOAD && call->item == s->next) {
        answered_upload(s, call, answer);
    } else if (answer->result == WG_STORE_OK) {
        s->stored++;
    } else {
        backup_note_answer(task, call, answer);
    }
}

static void save_free(struct wg_backup_task *task) {
    struct save *s = (struct save *)task;
    backup_change_done(&s->change);
    wg_backup_manifest_done(&s->manifest);
    wg_free(task->env, s->sources, s->count * sizeof *s->sources);
}

static const struct backup_task_ops save_ops = {save_advance, save_answered, save_free,
                                                sizeof(struct save)};

static void list_files(struct wg_env *env, const struct wg_backup_source *sources, uint32_t count,
                       struct wg_backup_files *set) {
    struct wg_backup_file *files = wg_alloc(env, (count + 1) * sizeof *files);
    for (uint32_t i = 0; i < count; i++) {
        files[i] = (struct wg_backup_file){.name = wg_bytes_str(sources[i].name)};
    }
    *set = (struct wg_backup_files){true, files, count};
}

struct wg_backup_task *wg_backup_save(struct wg_env *env, const struct wg_backup_layout *layout,
                                      const struct wg_backup_manifest *manifest,
                                      const struct wg_backup_source *snapshot,
                                      uint32_t snapshot_count,
                                      const struct wg_backup_source *segments,
                                      uint32_t segment_count) {
    struct save *s = (struct save *)backup_task_new(env, layout, &save_ops);
    s->snapshot_count = snapshot_count;
    s->count = snapshot_count + segment_count;
    s->sources = wg_alloc(env, s->count * sizeof *s->sources);
    for (uint32_t i = 0; i < s->count; i++) {
        s->sources[i] = i < snapshot_count ? snapshot[i] : segments[i - snapshot_count];
    }
    struct wg_backup_manifest begun = *manifest;
    begun.status = WG_BACKUP_IN_PROGRESS;
    begun.has_failure_reason = false;
    begun.created_at = begun.modified_at = backup_now(env, (struct wg_instant){0, 0});
    list_files(env, snapshot, snapshot_count, &begun.snapshot);
    list_files(env, segments, segment_count, &begun.segments);
    if (backup_manifest_copy(&s->task, &begun, &s->manifest)) {
        s->change.own = &s->manifest;
        backup_change_begin(&s->task, &s->change, BACKUP_BEGIN);
    } else {
        backup_end(&s->task);
    }
    wg_free(env, (void *)(uintptr_t)begun.snapshot.files,
            (snapshot_count + 1) * sizeof(struct wg_backup_file));
    wg_free(env, (void *)(uintptr_t)begun.segments.files,
            (segment_count + 1) * sizeof(struct wg_backup_file));
    return &s->task;
}
