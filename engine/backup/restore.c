/* Partition after partition: find its backups, fetch a completed one beside the place of its files,
 * move them there, check the snapshot, cut the log behind the checkpoint. If that copy turns out to
 * be damaged, its files are removed and the next completed one is tried. In a range, the logs of
 * the later backups are then fetched and appended, one backup at a time. */
#include "waggle/backup/restore.h"

#include "backup/log_cut.h"
#include "backup/snapshot_check.h"
#include "waggle/base/paths.h"
#include "waggle/seams/restore_marker.h"

#define FETCHED "/restoring/"

enum phase { BEGIN, FIND, FETCH, ENDED };

struct wg_restore {
    struct wg_env *env;
    struct wg_restore_options options;
    enum phase phase;
    uint32_t at;                  /* index of the partition */
    struct wg_backup_task *finds; /* holds the manifests while files are fetched */
    struct wg_backup_task *fetches;
    const struct wg_backup_manifest *chosen;
    uint32_t next_copy; /* index of the first copy that has not been tried for this partition */
    uint64_t backup;    /* that is being read */
    bool extends;       /* it continues `log`, which earlier backups of the range have restored */
    struct wg_log_cut log;
    wg_status status;
    struct wg_path reason;
};

struct wg_restore *wg_restore_new(struct wg_env *env, const struct wg_restore_options *options) {
    struct wg_restore *restore = wg_alloc(env, sizeof *restore);
    memset(restore, 0, sizeof *restore);
    restore->env = env;
    restore->options = *options;
    restore->backup = options->checkpoint;
    return restore;
}

static void drop_tasks(struct wg_restore *restore) {
    wg_backup_task_free(restore->fetches);
    wg_backup_task_free(restore->finds);
    restore->fetches = restore->finds = NULL;
    restore->chosen = NULL;
    restore->next_copy = 0;
}

void wg_restore_free(struct wg_restore *restore) {
    drop_tasks(restore);
    wg_free(restore->env, restore, sizeof *restore);
}

wg_status wg_restore_status(const struct wg_restore *restore, const char **ret_reason) {
    *ret_reason = restore->reason.text;
    return restore->status;
}

uint64_t wg_restore_last_backup(const struct wg_restore *restore) { return restore->backup; }

static wg_partition_id partition(const struct wg_restore *restore) {
    return restore->options.partitions[restore->at];
}

/* --- the directory ---------------------------------------------------------------------------- */

static struct wg_path folder_of(const struct wg_restore *restore, const char *rest) {
    struct wg_path path = wg_path_join(restore->env, restore->options.root, "/");
    wg_path_add_number(restore->env, &path, partition(restore));
    wg_path_add(restore->env, &path, rest);
    return path;
}

static bool is_empty(struct wg_env *env) {
    struct wg_path path = wg_path_join(env, "", "");
    return !wg_path_next(env, "", &path);
}

/* For good: no power loss may bring the file back when the marker is gone. */
static wg_status remove_file(struct wg_env *env, const char *path) {
    struct wg_path folder = wg_path_join(env, path, "");
    wg_status status = env->disk_ops->remove(env->disk, path);
    if (folder.len > 0 && folder.text[folder.len - 1] == '/') {
        folder.len--; /* an empty folder */
    }
    while (folder.len > 0 && folder.text[folder.len - 1] != '/') {
        folder.len--;
    }
    folder.text[folder.len > 0 ? folder.len - 1 : 0] = 0;
    if (status == WG_OK) {
        status = env->disk_ops->sync_dir(env->disk, folder.text);
    }
    return status == WG_NOT_FOUND ? WG_OK : status; /* the folder went with its last file */
}

/* Everything with that prefix but the marker, which goes last. */
static wg_status remove_all(struct wg_env *env, const char *prefix) {
    struct wg_path path = wg_path_join(env, "", "");
    while (wg_path_next(env, prefix, &path)) {
        wg_status status =
            strcmp(path.text, WG_RESTORE_MARKER) == 0 ? WG_OK : remove_file(env, path.text);
        if (status != WG_OK) {
            return status;
        }
    }
    return WG_OK;
}

static wg_status store_marker(struct wg_env *env) {
    wg_file file;
    wg_status status = env->disk_ops->open(env->disk, WG_RESTORE_MARKER, true, &file);
    if (status == WG_OK) {
        status = env->disk_ops->sync(env->disk, file);
        env->disk_ops->close(env->disk, file);
    }
    return status == WG_OK ? env->disk_ops->sync_dir(env->disk, "") : status;
}

static wg_status remove_marker(struct wg_env *env) {
    wg_status status = env->disk_ops->remove(env->disk, WG_RESTORE_MARKER);
    return status == WG_OK ? env->disk_ops->sync_dir(env->disk, "") : status;
}

/* --- how it ends ------------------------------------------------------------------------------ */

static void say(struct wg_restore *restore, const char *text) {
    size_t room = WG_PATH_MAX - 1 - restore->reason.len;
    size_t len = strlen(text);
    wg_path_add_bytes(restore->env, &restore->reason, text, len < room ? len : room);
}

static void say_number(struct wg_restore *restore, uint64_t number) {
    char digits[WG_DIGITS_MAX + 1] = {0};
    size_t count = wg_digits(digits, number);
    say(restore, digits + WG_DIGITS_MAX - count);
}

/* The reason has been said. */
static void fail(struct wg_restore *restore, wg_status status) {
    restore->status = status;
    restore->phase = ENDED;
    drop_tasks(restore);
    if (remove_all(restore->env, "") != WG_OK || remove_marker(restore->env) != WG_OK) {
        say(restore, "; the directory could not be emptied");
    }
}

static void fail_partition(struct wg_restore *restore, wg_status status, const char *what) {
    say(restore, "partition ");
    say_number(restore, partition(restore));
    say(restore, ": ");
    say(restore, what);
    fail(restore, status);
}

static void begin(struct wg_restore *restore) {
    struct wg_env *env = restore->env;
    if (!wg_restore_is_unfinished(env) && !is_empty(env)) {
        restore->status = WG_EXISTS;
        restore->phase = ENDED;
        say(restore, "the data directory is not empty");
        return;
    }
    wg_status status = store_marker(env);
    if (status == WG_OK) {
        status = remove_all(env, "");
    }
    restore->phase = FIND;
    if (status != WG_OK) {
        say(restore, "the data directory cannot be written: ");
        say(restore, wg_status_text(status));
        fail(restore, status);
    }
}

/* --- one partition ---------------------------------------------------------------------------- */

/* The copy with that index, of any partition; its manifest is NULL after the last. */
static struct wg_restore_copy copy_at(const struct wg_restore *restore, uint32_t index) {
    const struct wg_restore_options *o = &restore->options;
    uint32_t count = o->copy_count;
    const struct wg_backup_manifest *found =
        o->copies != NULL ? NULL : wg_backup_task_found(restore->finds, &count);
    if (index >= count) {
        return (struct wg_restore_copy){NULL, o->layout.dialect};
    }
    return o->copies != NULL ? o->copies[index]
                             : (struct wg_restore_copy){&found[index], o->layout.dialect};
}

/* The next completed copy of the partition, or NULL. */
static const struct wg_backup_manifest *take_copy(struct wg_restore *restore) {
    const struct wg_backup_manifest *copy;
    while ((copy = copy_at(restore, restore->next_copy).manifest) != NULL) {
        restore->next_copy++;
        if (copy->partition_id == partition(restore) && copy->status == WG_BACKUP_COMPLETED) {
            break;
        }
    }
    return copy;
}

/* Continues with that copy, or fails. */
static void choose(struct wg_restore *restore, const struct wg_backup_manifest *copy) {
    if (copy == NULL) {
        say(restore,
            restore->next_copy == 0 ? "there is no backup " : "there is no completed backup ");
        say_number(restore, restore->backup);
        say(restore, " of partition ");
        say_number(restore, partition(restore));
        fail(restore, WG_NOT_FOUND);
    } else if (copy->number_of_partitions != restore->options.cluster_partitions) {
        say(restore, "the backup has ");
        say_number(restore, copy->number_of_partitions);
        say(restore, " partitions, the configuration ");
        say_number(restore, restore->options.cluster_partitions);
        fail(restore, WG_INVALID);
    } else {
        restore->chosen = copy;
        restore->phase = FETCH;
    }
}

/* The chosen copy could not be restored. Another one cannot help if the disk or the store fails. */
static void reject_copy(struct wg_restore *restore, wg_status status, const char *what) {
    const struct wg_restore_options *o = &restore->options;
    const struct wg_backup_manifest *next =
        status == WG_IO || status == WG_NO_SPACE ? NULL : take_copy(restore);
    struct wg_path folder = folder_of(restore, restore->extends ? FETCHED : "/");
    if (next == NULL || remove_all(restore->env, folder.text) != WG_OK) {
        fail_partition(restore, status, what);
        return;
    }
    if (o->on_damaged != NULL) {
        o->on_damaged(o->ctx, restore->chosen, what);
    }
    wg_backup_task_free(restore->fetches);
    restore->fetches = NULL;
    choose(restore, next);
}

static bool is_checksum_file(struct wg_bytes name) {
    static const char end[] = ".checksum";
    size_t len = sizeof end - 1;
    return name.len > len && memcmp(name.ptr + name.len - len, end, len) == 0;
}

/* Where a file of the backup belongs; `snapshot`: it is one of the snapshot's. */
static struct wg_path place_of(const struct wg_restore *restore, struct wg_bytes name,
                               bool snapshot) {
    struct wg_env *env = restore->env;
    const char *of_segments = restore->extends ? FETCHED : "/";
    struct wg_path path = folder_of(restore, snapshot ? "/snapshots/" : of_segments);
    if (snapshot && !is_checksum_file(name)) {
        const struct wg_bytes *id = &restore->chosen->snapshot_id;
        wg_path_add_bytes(env, &path, (const char *)id->ptr, id->len);
        wg_path_add(env, &path, "/");
    }
    wg_path_add_bytes(env, &path, (const char *)name.ptr, name.len);
    return path;
}

/* Whether all names fit the paths that this code makes of them. */
static bool fits(const struct wg_restore *restore, const struct wg_backup_files *files) {
    size_t longest = folder_of(restore, "/snapshots//").len + restore->chosen->snapshot_id.len;
    for (uint32_t i = 0; i < files->count; i++) {
        if (longest + files->files[i].name.len >= WG_PATH_MAX) {
            return false;
        }
    }
    return true;
}

/* The snapshot's ID becomes the name of a folder, and must not lead out of the partition's. */
static bool has_usable_names(const struct wg_restore *restore) {
    const struct wg_backup_manifest *m = restore->chosen;
    struct wg_bytes id = m->snapshot_id;
    bool plain = id.len == 0 || (id.ptr[0] != '.' && memchr(id.ptr, '/', id.len) == NULL &&
                                 memchr(id.ptr, 0, id.len) == NULL);
    return plain && folder_of(restore, "/snapshots/.checksum").len + id.len < WG_PATH_MAX &&
           fits(restore, &m->snapshot) && fits(restore, &m->segments);
}

static wg_status move_files(struct wg_restore *restore, const struct wg_backup_files *files,
                            bool snapshot) {
    struct wg_env *env = restore->env;
    for (uint32_t i = 0; i < files->count; i++) {
        struct wg_bytes name = files->files[i].name;
        struct wg_path from = folder_of(restore, FETCHED);
        wg_path_add_bytes(env, &from, (const char *)name.ptr, name.len);
        struct wg_path to = place_of(restore, name, snapshot);
        wg_status status = env->disk_ops->rename(env->disk, from.text, to.text);
        if (status != WG_OK) {
            return status;
        }
    }
    return WG_OK;
}

static wg_status check_snapshot(struct wg_restore *restore) {
    const struct wg_bytes *id = &restore->chosen->snapshot_id;
    if (id->len == 0) {
        return WG_OK;
    }
    struct wg_path folder = place_of(restore, wg_bytes_of("", 0), true);
    struct wg_path sums = folder_of(restore, "/snapshots/");
    wg_path_add_bytes(restore->env, &sums, (const char *)id->ptr, id->len);
    wg_path_add(restore->env, &sums, ".checksum");
    wg_status status = wg_backup_check_snapshot(restore->env, folder.text, sums.text);
    return status == WG_OK && restore->options.check_checksum_file != NULL
               ? restore->options.check_checksum_file(restore->env, sums.text)
               : status;
}

/* The number in "raft-12.log", and in the longer names of Zeebe. */
static uint64_t segment_number(const char *path) {
    const char *at = path;
    uint64_t number = 0;
    for (const char *p = path; *p != 0; p++) {
        at = *p == '-' ? p + 1 : at;
    }
    return wg_path_read_number(&at, &number) ? number : 0;
}

static void sort_segments(struct wg_path *paths, uint32_t count) {
    for (uint32_t i = 1; i < count; i++) {
        struct wg_path path = paths[i];
        uint32_t at = i;
        for (; at > 0 && segment_number(paths[at - 1].text) > segment_number(path.text); at--) {
            paths[at] = paths[at - 1];
        }
        paths[at] = path;
    }
}

static wg_status cut_log(struct wg_restore *restore, struct wg_log_cut *cut) {
    struct wg_env *env = restore->env;
    const struct wg_backup_files *files = &restore->chosen->segments;
    size_t path_bytes = (files->count + 1) * sizeof(struct wg_path);
    size_t name_bytes = (files->count + 1) * sizeof(char *);
    struct wg_path *paths = wg_alloc(env, path_bytes);
    const char **names = wg_alloc(env, name_bytes);
    for (uint32_t i = 0; i < files->count; i++) {
        paths[i] = place_of(restore, files->files[i].name, false);
    }
    sort_segments(paths, files->count);
    for (uint32_t i = 0; i < files->count; i++) {
        names[i] = paths[i].text;
    }
    wg_position end = restore->chosen->checkpoint_position;
    struct wg_path folder = folder_of(restore, "");
    wg_status status = restore->extends
                           ? wg_log_extend(env, folder.text, names, files->count, end, cut)
                           : wg_log_cut(env, names, files->count, end, cut);
    wg_free(env, names, name_bytes);
    wg_free(env, paths, path_bytes);
    return status;
}

/* Whether the log goes on where the snapshot ends. */
static bool joins(const struct wg_restore *restore, const struct wg_log_cut *cut) {
    const struct wg_bytes *name = &restore->chosen->snapshot_id;
    if (name->len == 0) {
        return cut->first <= 1;
    }
    struct wg_path id = wg_path_join(restore->env, "", "");
    wg_path_add_bytes(restore->env, &id, (const char *)name->ptr, name->len);
    const char *at = id.text;
    uint64_t index = 0;
    return wg_path_read_number(&at, &index) && cut->first <= index + 1;
}

static wg_status sync_folders(const struct wg_restore *restore) {
    struct wg_env *env = restore->env;
    struct wg_path folder = folder_of(restore, "");
    struct wg_path snapshots = folder_of(restore, "/snapshots");
    wg_status status = env->disk_ops->sync_dir(env->disk, folder.text);
    if (status == WG_OK && restore->chosen->snapshot_id.len > 0) {
        struct wg_path own = place_of(restore, wg_bytes_of("", 0), true);
        own.text[own.len - 1] = 0;
        status = env->disk_ops->sync_dir(env->disk, own.text);
        status = status == WG_OK ? env->disk_ops->sync_dir(env->disk, snapshots.text) : status;
    }
    return status;
}

static wg_status check_fetched(const struct wg_restore *restore, const char **ret_reason) {
    const struct wg_restore_options *o = &restore->options;
    struct wg_path folder = folder_of(restore, FETCHED);
    return o->check == NULL ? WG_OK : o->check(o->ctx, restore->chosen, folder.text, ret_reason);
}

static void go_to_next_backup(struct wg_restore *restore) {
    drop_tasks(restore);
    restore->extends = restore->backup != restore->options.checkpoint;
    restore->at += !restore->extends;
    restore->phase = FIND;
}

static void extend_log(struct wg_restore *restore) {
    struct wg_env *env = restore->env;
    struct wg_path folder = folder_of(restore, ""), fetched = folder_of(restore, FETCHED);
    wg_status status = cut_log(restore, &restore->log);
    if (status != WG_OK) {
        reject_copy(restore, status,
                    status == WG_GAP ? "there is a gap between two backups"
                                     : "the log of a later backup cannot be appended");
    } else if ((status = remove_all(env, fetched.text)) != WG_OK ||
               (status = env->disk_ops->sync_dir(env->disk, folder.text)) != WG_OK) {
        reject_copy(restore, status, "its files could not be stored");
    } else {
        go_to_next_backup(restore);
    }
}

static void put_in_place(struct wg_restore *restore) {
    const struct wg_backup_manifest *m = restore->chosen;
    struct wg_log_cut cut;
    const char *finding = "";
    wg_status checked = check_fetched(restore, &finding); /* before files are moved and cut */
    if (checked == WG_IO) { /* the copy was not read, so it cannot be called damaged */
        reject_copy(restore, checked, finding);
        return;
    }
    wg_status status = move_files(restore, &m->snapshot, true);
    if (status == WG_OK) {
        status = move_files(restore, &m->segments, false);
    }
    if (status != WG_OK) {
        reject_copy(restore, status, "its files could not be moved into place");
    } else if ((status = check_snapshot(restore)) != WG_OK) {
        reject_copy(restore, status, "the snapshot does not match its checksums");
    } else if ((status = cut_log(restore, &cut)) != WG_OK) {
        reject_copy(restore, status,
                    status == WG_NOT_FOUND || status == WG_INVALID
                        ? "the log does not contain the checkpoint"
                        : "the log cannot be read up to the checkpoint");
    } else if (!joins(restore, &cut)) {
        reject_copy(restore, WG_GAP, "the log begins after the snapshot ends");
    } else if (checked != WG_OK) {
        reject_copy(restore, checked, finding);
    } else if ((status = sync_folders(restore)) != WG_OK) {
        reject_copy(restore, status, "its files could not be stored");
    } else {
        restore->log = cut;
        go_to_next_backup(restore);
    }
}

static void finish(struct wg_restore *restore) {
    wg_status status = restore->env->disk_ops->sync_dir(restore->env->disk, restore->options.root);
    if (status == WG_OK) {
        status = remove_marker(restore->env);
    }
    restore->phase = ENDED;
    if (status != WG_OK) {
        say(restore, "the data directory cannot be written");
        fail(restore, status);
    }
}

/* --- steps ------------------------------------------------------------------------------------ */

static void task_is_done(struct wg_restore *restore, struct wg_backup_task *task) {
    const char *reason;
    wg_status status = wg_backup_task_status(task, &reason);
    struct wg_path kept = wg_path_join(restore->env, "", ""); /* outlives the task */
    size_t len = strlen(reason);
    wg_path_add_bytes(restore->env, &kept, reason, len < 150 ? len : 150);
    if (restore->phase == FIND) {
        /* One unreadable manifest does not spoil the other copies. */
        const struct wg_backup_manifest *copy =
            status == WG_OK || status == WG_CORRUPT ? take_copy(restore) : NULL;
        if (copy == NULL && status != WG_OK) {
            fail_partition(restore, status, kept.text);
        } else {
            choose(restore, copy);
        }
    } else if (status != WG_OK) {
        reject_copy(restore, status, kept.text);
    } else if (restore->extends) {
        extend_log(restore);
    } else {
        put_in_place(restore);
    }
}

static void begin_find(struct wg_restore *restore) {
    const struct wg_restore_options *o = &restore->options;
    if (o->copies != NULL) {
        choose(restore, take_copy(restore));
        return;
    }
    if (o->next_backup != NULL) {
        restore->backup =
            o->next_backup(o->ctx, partition(restore), restore->extends ? restore->backup : 0);
    }
    struct wg_backup_key key = {WG_BACKUP_ANY, partition(restore), restore->backup};
    restore->finds = wg_backup_find(restore->env, &o->layout, key);
}

static void begin_fetch(struct wg_restore *restore) {
    if (!has_usable_names(restore)) {
        reject_copy(restore, WG_INVALID, "the backup has file names that are too long or invalid");
        return;
    }
    struct wg_backup_layout layout = restore->options.layout;
    struct wg_path dir = folder_of(restore, FETCHED);
    dir.text[dir.len - 1] = 0;
    layout.dialect = copy_at(restore, restore->next_copy - 1).files;
    struct wg_backup_manifest wanted = *restore->chosen;
    wanted.snapshot.count = restore->extends ? 0 : wanted.snapshot.count;
    restore->fetches = wg_backup_fetch(restore->env, &layout, &wanted, dir.text);
}

enum wg_backup_step wg_restore_next(struct wg_restore *restore, wg_time now,
                                    struct wg_store_call *ret_call, wg_time *ret_wake) {
    if (restore->phase == BEGIN) {
        begin(restore);
    }
    while (restore->phase != ENDED) {
        if (restore->at == restore->options.partition_count) {
            finish(restore);
            break;
        }
        struct wg_backup_task *task = restore->phase == FETCH ? restore->fetches : restore->finds;
        if (task == NULL) {
            (restore->phase == FETCH ? begin_fetch : begin_find)(restore);
            continue;
        }
        enum wg_backup_step step = wg_backup_task_next(task, now, ret_call, ret_wake);
        if (step != WG_BACKUP_DONE) {
            return step;
        }
        task_is_done(restore, task);
    }
    return WG_BACKUP_DONE;
}

void wg_restore_answer(struct wg_restore *restore, wg_time now,
                       const struct wg_store_answer *answer) {
    if (restore->phase != ENDED) {
        wg_backup_task_answer(restore->phase == FETCH ? restore->fetches : restore->finds, now,
                              answer);
    }
}
