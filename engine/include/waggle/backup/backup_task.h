/* What is done with one backup in a store: save, mark as failed, look up, delete, fetch. Each is a
 * task that says which call of the store it needs next and takes the answer, so that the broker's
 * backup service runs it in the background, and a command line tool in a loop. A task that meets a
 * busy or silent store asks to be woken and tries again.
 *
 *     while ((step = wg_backup_task_next(task, now, &call, &wake)) != WG_BACKUP_DONE) ...
 *
 * States of a manifest: none -> IN_PROGRESS -> COMPLETED; both of these -> FAILED, for ever. */
#ifndef WG_BACKUP_BACKUP_TASK_H
#define WG_BACKUP_BACKUP_TASK_H

#include "waggle/codec/backup_manifest.h"
#include "waggle/env.h"
#include "waggle/store.h"

/* Reads files that a broker compressed. The host has the libraries for it. */
struct wg_unpack;
struct wg_unpack_ops {
    /* NULL if files of this algorithm can be read, else why not: constant text. */
    const char *(*refuse)(struct wg_bytes algorithm);
    struct wg_unpack *(*begin)(struct wg_bytes algorithm);
    /* Takes off `packed` what it reads and writes up to `room` bytes; *ret_len == 0: it needs more.
     * CORRUPT: this is no such file, or something follows behind its end. */
    wg_status (*next)(struct wg_unpack *unpack, struct wg_bytes *packed, uint8_t *bytes,
                      uint32_t room, uint32_t *ret_len);
    bool (*is_whole)(const struct wg_unpack *unpack); /* the end has been read */
    void (*end)(struct wg_unpack *unpack);
};

/* How a store names its objects and writes its manifests. */
struct wg_backup_layout {
    enum wg_manifest_dialect dialect; /* S3: PARTITION/ID/NODE/manifest.json; STORE: manifests/..
                                         and contents/.. */
    const char *base;                 /* folder of all names, "" = none */
    const struct wg_unpack_ops *unpack; /* NULL: compressed files are refused */
};

#define WG_BACKUP_ANY UINT64_MAX

/* Which backups are meant; WG_BACKUP_ANY for those of all nodes, partitions or checkpoints. */
struct wg_backup_key {
    uint64_t node, partition, checkpoint;
};

/* A file of the broker's disk that belongs to the backup. */
struct wg_backup_source {
    const char *path; /* on env->disk; borrowed until the task is done */
    const char *name; /* in the backup */
};

struct wg_backup_task;

enum wg_backup_step {
    WG_BACKUP_CALL, /* *ret_call is to be made; the task may name several before the first answer */
    WG_BACKUP_WAIT, /* nothing to do until an answer comes, or until *ret_wake */
    WG_BACKUP_DONE
};

/* Whatever is passed is copied, but for the texts of sources.
 *
 * Saves the files with `manifest`, whose status, times and files the task fills in. What is in the
 * store under this id is not touched (EXISTS). Any other failure leaves a manifest that is FAILED
 * and says why, if the store can still be reached; OK means COMPLETED. */
struct wg_backup_task *wg_backup_save(struct wg_env *env, const struct wg_backup_layout *layout,
                                      const struct wg_backup_manifest *manifest,
                                      const struct wg_backup_source *snapshot,
                                      uint32_t snapshot_count,
                                      const struct wg_backup_source *segments,
                                      uint32_t segment_count);
/* Marks one backup, which `manifest` names, as failed. A failed one keeps its first reason; where
 * there is no manifest, this one is written. */
struct wg_backup_task *wg_backup_mark_failed(struct wg_env *env,
                                             const struct wg_backup_layout *layout,
                                             const struct wg_backup_manifest *manifest,
                                             const char *reason);
/* Marks as failed what find has found in progress, unless it was completed, failed or deleted
 * since: whoever saves it may still be at work. */
struct wg_backup_task *wg_backup_give_up(struct wg_env *env, const struct wg_backup_layout *layout,
                                         const struct wg_backup_manifest *manifest,
                                         const char *reason);
/* Finds all manifests that `key` means. CORRUPT if one cannot be read; the others are found then
 * all the same. */
struct wg_backup_task *wg_backup_find(struct wg_env *env, const struct wg_backup_layout *layout,
                                      struct wg_backup_key key);
/* Deletes one backup of one partition, of any node if the key says so; also what is left of one
 * without manifest. INVALID, and nothing is done, while it is in progress. */
struct wg_backup_task *wg_backup_delete(struct wg_env *env, const struct wg_backup_layout *layout,
                                        struct wg_backup_key key);
/* Writes the files of a completed backup into `dir` on env->disk, flat, and syncs them. */
struct wg_backup_task *wg_backup_fetch(struct wg_env *env, const struct wg_backup_layout *layout,
                                       const struct wg_backup_manifest *manifest, const char *dir);

/* Calls are numbered NUMBER << 32 | 1, 2, ... (0 unless set), so that who runs several tasks knows
 * whose answer comes. */
void wg_backup_task_number(struct wg_backup_task *task, uint32_t number);
/* DONE comes once every call has been answered. A task may be freed before; its answers are then
 * nobody's. */
enum wg_backup_step wg_backup_task_next(struct wg_backup_task *task, wg_time now,
                                        struct wg_store_call *ret_call, wg_time *ret_wake);
void wg_backup_task_answer(struct wg_backup_task *task, wg_time now,
                           const struct wg_store_answer *answer);
/* After DONE: OK, or what was wrong (EXISTS, NOT_FOUND, INVALID = not in that state, CORRUPT, IO,
 * UNSUPPORTED = compressed in a way that cannot be read) with a text for people. */
wg_status wg_backup_task_status(const struct wg_backup_task *task, const char **ret_reason);
/* After DONE of find: the manifests, in the order of partition, checkpoint and node. */
const struct wg_backup_manifest *wg_backup_task_found(const struct wg_backup_task *task,
                                                      uint32_t *ret_count);
void wg_backup_task_free(struct wg_backup_task *task);

#endif
