/* Taking one backup: look whether the store has one with this id, choose what it consists of, save
 * it. A backup that fails is marked so in the store, with the reason.
 *
 * Always: what is in the store under this id is never overwritten, and only what others have left
 * unfinished is failed; what is kept on disk for the backup is let go when the outcome is known. */
#include "backup/task.h"
#include "backup/work.h"

#include "seams/backup_cut.h"
#include "waggle/base/paths.h"
#include "waggle/codec/frame.h"

#include <string.h>

enum phase { LOOKS, LOOKS_AGAIN, FAILS_OTHERS, SAVES, FAILS };

struct file {
    struct file *following;
    struct wg_path path;
    char name[WG_PATH_MAX];
};

struct files {
    struct take *take;
    struct file *first, **end;
    uint32_t count;
};

struct take {
    struct backup_work work;
    int64_t id;
    wg_position position;
    uint32_t partitions; /* of the cluster */
    bool is_scaling;
    bool is_stopped; /* by a deletion */
    enum phase phase;
    uint32_t next; /* of the copies found */
    struct files snapshot, segments;
    struct wg_path snapshot_id, version;
    char why[256];
};

static struct wg_backup_manifest manifest_of(const struct take *t) {
    struct wg_backup_manifest manifest = backup_own_manifest(t->work.service, t->id);
    manifest.has_descriptor = true;
    manifest.checkpoint_position = t->position;
    manifest.number_of_partitions = t->partitions;
    manifest.snapshot_id = wg_bytes_of(t->snapshot_id.text, t->snapshot_id.len);
    manifest.broker_version = wg_bytes_of(t->version.text, t->version.len);
    return manifest;
}

/* --- what it consists of ---------------------------------------------------------------------- */

static void add_file(void *ctx, const char *path, const char *name) {
    struct files *files = ctx;
    struct wg_env *env = files->take->work.service->env;
    struct file *file = wg_alloc(env, sizeof *file);
    file->following = NULL;
    file->path = wg_path_join(env, path, "");
    memcpy(file->name, name, strlen(name) + 1);
    *files->end = file;
    files->end = &file->following;
    files->count++;
}

#define UNREADABLE UINT64_MAX /* saving it will tell why */

/* The index of the segment's first entry. 0: the file was made ahead of time and is still empty. */
static wg_index first_index_in(struct wg_env *env, const char *path) {
    struct wg_segment_descriptor descriptor;
    struct wg_disk_view view;
    wg_index first = UNREADABLE;
    uint32_t bytes;
    wg_file file;
    if (env->disk_ops->open(env->disk, path, false, &file) != WG_OK) {
        return first;
    }
    if (env->disk_ops->view(env->disk, file, 0, WG_SEGMENT_DESCRIPTOR_BYTES, &view) == WG_OK) {
        if (view.len == 0 || view.ptr[0] == 0) {
            first = 0;
        } else if (wg_segment_descriptor_decode(wg_bytes_of(view.ptr, view.len), &descriptor,
                                                &bytes) == WG_OK) {
            first = descriptor.index;
        }
        wg_buf_unref(view.buf);
    }
    env->disk_ops->close(env->disk, file);
    return first;
}

static bool next_segment(const struct wg_backups *backups, struct wg_path *path) {
    struct wg_path prefix = wg_path_join(backups->env, backups->dir, "/raft-");
    while (wg_path_next(backups->env, prefix.text, path)) {
        if (strcmp(path->text + strlen(path->text) - 4, ".log") == 0) {
            return true;
        }
    }
    return false;
}

static uint64_t number_of(const struct wg_path *segment) {
    const char *at = strrchr(segment->text, '-') + 1;
    uint64_t number;
    return wg_path_read_number(&at, &number) ? number : 0;
}

/* The number of the last segment that is known to begin at or before `index`; 0 = there is none. */
static uint64_t segment_of(const struct wg_backups *backups, wg_index index) {
    struct wg_path path = wg_path_join(backups->env, "", "");
    uint64_t best = 0;
    while (index > 1 && next_segment(backups, &path)) {
        wg_index first = first_index_in(backups->env, path.text);
        best = first != 0 && first <= index && number_of(&path) > best ? number_of(&path) : best;
    }
    return best;
}

/* Leaves out the segments before the one that holds `needed`: the reservation does not protect
 * them, and a compaction that was delayed may delete them while they wait to be saved. They are
 * selected by number, so that a read error cannot leave a gap. */
static void list_segments(struct take *t, wg_index needed) {
    const struct wg_backups *backups = t->work.service;
    struct wg_path path = wg_path_join(backups->env, "", "");
    uint64_t from = segment_of(backups, needed);
    while (next_segment(backups, &path)) {
        if (number_of(&path) >= from && first_index_in(backups->env, path.text) != 0) {
            add_file(&t->segments, path.text, path.text + strlen(backups->dir) + 1);
        }
    }
}

static void list_snapshot(struct take *t) {
    const struct wg_backups *backups = t->work.service;
    const struct backup_hold *hold = backup_held(backups, t->id);
    if (hold->has_snapshot) {
        wg_snapshots_files(backups->snapshots, &hold->snapshot, add_file, &t->snapshot);
        t->snapshot_id = wg_snapshot_name(backups->env, &hold->snapshot);
    }
}

static struct wg_backup_source *sources_of(const struct take *t, const struct files *files) {
    struct wg_backup_source *sources =
        wg_alloc(t->work.service->env, (files->count + 1) * sizeof *sources);
    uint32_t i = 0;
    for (const struct file *file = files->first; file != NULL; file = file->following) {
        sources[i++] = (struct wg_backup_source){file->path.text, file->name};
    }
    return sources;
}

static struct wg_backup_task *save(struct take *t) {
    struct wg_env *env = t->work.service->env;
    struct wg_backup_manifest manifest = manifest_of(t);
    struct wg_backup_source *snapshot = sources_of(t, &t->snapshot);
    struct wg_backup_source *segments = sources_of(t, &t->segments);
    struct wg_backup_task *task =
        wg_backup_save(env, &t->work.service->layout, &manifest, snapshot, t->snapshot.count,
                       segments, t->segments.count);
    wg_free(env, snapshot, (t->snapshot.count + 1) * sizeof *snapshot);
    wg_free(env, segments, (t->segments.count + 1) * sizeof *segments);
    t->phase = SAVES;
    return task;
}

/* --- the steps -------------------------------------------------------------------------------- */

static struct wg_backup_task *end(struct take *t, enum wg_backup_status outcome) {
    struct wg_backups *backups = t->work.service;
    backup_release(backups, t->id);
    wg_claim(backups->env, WG_CLAIM_BACKUP, backups->partition, (uint64_t)t->id, outcome,
             (uint64_t)t->position, 0);
    return NULL;
}

static void note(struct take *t, const char *why) {
    size_t len = strlen(why) < sizeof t->why - 1 ? strlen(why) : sizeof t->why - 1;
    memcpy(t->why, why, len);
    t->why[len] = 0;
}

static struct wg_backup_task *fail(struct take *t) {
    struct wg_backups *backups = t->work.service;
    struct wg_backup_manifest manifest = manifest_of(t);
    t->phase = FAILS;
    return wg_backup_mark_failed(backups->env, &backups->layout, &manifest, t->why);
}

static struct wg_backup_task *choose_and_save(struct take *t) {
    struct wg_backups *backups = t->work.service;
    const char *why;
    bool late = backup_has_quirk(backups, WG_QUIRK_RESERVED_LATE);
    if (backup_is_being_deleted(backups, t->id)) {
        note(t, BACKUP_DELETED);
        return fail(t);
    }
    if (late) {
        list_segments(t, 0);
    }
    if (!backup_choose(backups, t->id, t->position, &why)) {
        note(t, why);
        return fail(t);
    }
    list_snapshot(t);
    if (!late) {
        const struct backup_hold *hold = backup_held(backups, t->id);
        list_segments(t, hold->has_snapshot ? hold->snapshot.index : 0);
    }
    wg_claim(backups->env, WG_CLAIM_BACKUP, backups->partition, (uint64_t)t->id,
             WG_BACKUP_IN_PROGRESS, (uint64_t)t->position, t->snapshot.count + t->segments.count);
    return save(t);
}

/* Somebody else's unfinished backup with this id: he does not lead any more, and nobody would
 * finish or fail it. */
static struct wg_backup_task *fail_others(struct take *t) {
    struct wg_backups *backups = t->work.service;
    uint32_t count;
    const struct wg_backup_manifest *found = wg_backup_task_found(t->work.kept, &count);
    while (t->next < count) {
        const struct wg_backup_manifest *one = &found[t->next++];
        if (one->status == WG_BACKUP_IN_PROGRESS) {
            return wg_backup_give_up(backups->env, &backups->layout, one, BACKUP_LEADER_CHANGED);
        }
    }
    return end(t, WG_BACKUP_FAILED);
}

static struct wg_backup_task *look(struct take *t, uint64_t node) {
    struct wg_backups *backups = t->work.service;
    struct wg_backup_key key = {node, backups->partition, (uint64_t)t->id};
    return wg_backup_find(backups->env, &backups->layout, key);
}

static struct wg_backup_task *looked(struct take *t, struct wg_backup_task *done) {
    const struct wg_backups *backups = t->work.service;
    const char *why;
    uint32_t count;
    const struct wg_backup_manifest *found = wg_backup_task_found(done, &count);
    if (wg_backup_task_status(done, &why) != WG_OK) {
        note(t, why);
        t->phase = LOOKS_AGAIN;
        return backup_has_quirk(backups, WG_QUIRK_BACKUP_UNSEEN) ? end(t, WG_BACKUP_FAILED)
                                                                 : look(t, backups->env->node);
    }
    for (uint32_t i = 0; i < count; i++) {
        if (found[i].status == WG_BACKUP_COMPLETED) {
            return end(t, WG_BACKUP_COMPLETED);
        }
    }
    if (count == 0 && t->is_scaling) {
        note(t, "partitions were being added at its checkpoint");
        return fail(t);
    }
    if (count == 0) {
        return choose_and_save(t);
    }
    t->work.kept = done;
    t->phase = FAILS_OTHERS;
    return backup_has_quirk(backups, WG_QUIRK_BACKUP_UNFINISHED) ? end(t, WG_BACKUP_FAILED)
                                                                 : fail_others(t);
}

/* The store could not say what it has. There is nothing of this broker: so it can at least say that
 * the backup failed. */
static struct wg_backup_task *looked_again(struct take *t, struct wg_backup_task *done) {
    const char *why;
    uint32_t count;
    (void)wg_backup_task_found(done, &count);
    bool is_free = wg_backup_task_status(done, &why) == WG_OK && count == 0;
    return is_free ? fail(t) : end(t, WG_BACKUP_FAILED);
}

static struct wg_backup_task *saved(struct take *t, struct wg_backup_task *done) {
    const char *why;
    wg_status status = wg_backup_task_status(done, &why);
    if (status == WG_EXISTS && backup_has_quirk(t->work.service, WG_QUIRK_BACKUP_FAILS_OTHER)) {
        note(t, why);
        return fail(t);
    }
    if (status == WG_OK && t->work.service->options->backup.continuous) {
        wg_emit_post(t->work.service->env, t->work.service->partition, WG_ACTOR_PROCESSOR,
                     WG_POST_CONFIRM_BACKUP, false, (uint64_t)t->id, (uint64_t)t->position, NULL);
    }
    return end(t, status == WG_OK ? WG_BACKUP_COMPLETED : WG_BACKUP_FAILED);
}

static struct wg_backup_task *take_next(struct backup_work *work, struct wg_backup_task *done) {
    struct take *t = (struct take *)work;
    if (done == NULL) {
        return look(t, WG_BACKUP_ANY);
    }
    switch (t->phase) {
    case LOOKS:
        return looked(t, done);
    case LOOKS_AGAIN:
        return looked_again(t, done);
    case FAILS_OTHERS:
        return fail_others(t);
    case SAVES:
        return saved(t, done);
    case FAILS:
        break;
    }
    return end(t, WG_BACKUP_FAILED);
}

static void free_files(struct wg_env *env, struct files *files) {
    while (files->first != NULL) {
        struct file *file = files->first;
        files->first = file->following;
        wg_free(env, file, sizeof *file);
    }
}

static void take_free(struct backup_work *work) {
    struct take *t = (struct take *)work;
    free_files(work->service->env, &t->snapshot);
    free_files(work->service->env, &t->segments);
}

static const struct backup_work_ops take_ops = {take_next, take_free, NULL, sizeof(struct take)};

static struct take *take_of(const struct wg_backups *backups, int64_t id) {
    struct backup_work *work = backups->works;
    while (work != NULL && (work->ops != &take_ops || ((const struct take *)work)->id != id)) {
        work = work->following;
    }
    return (struct take *)work;
}

bool backup_is_taken(const struct wg_backups *backups, int64_t id) {
    return take_of(backups, id) != NULL;
}

bool backup_goes_on(const struct wg_backups *backups, int64_t id) {
    const struct take *t = take_of(backups, id);
    return t != NULL && !t->is_stopped && !backup_is_being_deleted(backups, id);
}

void backup_stop_saving(struct wg_backups *backups, int64_t id) {
    struct take *t = take_of(backups, id);
    if (t != NULL && t->phase == SAVES) {
        t->is_stopped = true;
        BACKUP_NOTE(t->work.task, WG_NOT_FOUND, BACKUP_DELETED);
    }
}

void wg_backups_take(struct wg_backups *backups, int64_t id, wg_position cut) {
    backups->begun = id > backups->begun ? id : backups->begun;
    backup_look_later(backups); /* after a restore the store holds what nobody here has begun */
    struct take *t = (struct take *)backup_work_new(backups, &take_ops);
    const int32_t *version = wg_traits_of(backups->options)->broker_version;
    t->id = id;
    t->position = wg_cut_position(cut);
    t->partitions = wg_cut_partitions(cut);
    t->is_scaling = t->partitions == WG_CUT_WHILE_SCALING;
    if (t->is_scaling || t->partitions == WG_CUT_NO_COUNT) {
        t->partitions = backups->options->backup.partitions;
    }
    t->snapshot = (struct files){t, NULL, &t->snapshot.first, 0};
    t->segments = (struct files){t, NULL, &t->segments.first, 0};
    for (uint32_t i = 0; i < 3; i++) {
        wg_path_add(backups->env, &t->version, i == 0 ? "" : ".");
        wg_path_add_number(backups->env, &t->version, (uint64_t)version[i]);
    }
    backup_work_begin(&t->work);
}
