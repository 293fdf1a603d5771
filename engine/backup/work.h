/* What the backup service does at a time: pieces of work, each a row of tasks for the store, side
 * by side. */
#ifndef WG_BACKUP_WORK_H
#define WG_BACKUP_WORK_H

#include "backup/service.h"
#include "waggle/backup/backup_task.h"

struct backup_work;

struct backup_work_ops {
    /* The next task, or NULL: it is over. `done` is the one that has ended, NULL at first; the work
     * may keep it as `kept`. */
    struct wg_backup_task *(*next)(struct backup_work *work, struct wg_backup_task *done);
    void (*free)(struct backup_work *work);  /* what it has of its own; NULL = nothing */
    void (*close)(struct backup_work *work); /* the leadership is over; NULL = nobody minds */
    size_t size;
};

/* Head of each kind. */
struct backup_work {
    struct backup_work *following;
    struct wg_backups *service;
    const struct backup_work_ops *ops;
    struct wg_backup_task *task, *kept;
    uint32_t number; /* of the task */
    wg_time wake;    /* WG_TIME_NEVER = it waits for an answer */
};

/* What is kept for a backup while it is read. */
struct backup_hold {
    int64_t id; /* of the backup; 0 = free */
    bool has_snapshot;
    struct wg_snapshot_id snapshot; /* reserved; else the whole log is held */
};
#define BACKUP_HOLDS 16u

#define BACKUP_DELETED "the backup was deleted"
#define BACKUP_LEADER_CHANGED "the partition's leader changed while the backup was taken"

struct wg_backups {
    struct wg_env *env;
    const struct wg_node_options *options;
    wg_partition_id partition;
    const char *dir;
    struct wg_snapshots *snapshots;
    uint32_t *calls;
    bool was_clean;            /* a periodic search has succeeded and found no abandoned backup */
    struct backup_work *works; /* the oldest first */
    int64_t begun;             /* the highest id whose backup has begun, here or before */
    struct backup_hold holds[BACKUP_HOLDS];
    struct wg_backup_layout layout;
    wg_time look_at; /* for unfinished backups; WG_TIME_NEVER = nobody knows of any */
};

/* service.c */
/* Begins a piece of work: memory of ops->size, all zero but for the head. */
struct backup_work *backup_work_new(struct wg_backups *backups, const struct backup_work_ops *ops);
void backup_work_begin(struct backup_work *work);
/* A manifest that names the partition's backup `id` of this broker. */
struct wg_backup_manifest backup_own_manifest(const struct wg_backups *backups, int64_t id);
static inline struct wg_backup_key backup_any_node(const struct wg_backups *backups, uint64_t id) {
    return (struct wg_backup_key){WG_BACKUP_ANY, backups->partition, id};
}
static inline bool backup_has_quirk(const struct wg_backups *backups, enum wg_quirk quirk) {
    return wg_has_quirk(backups->options, quirk);
}

/* take.c */
/* Whether this leader is taking the backup now. */
bool backup_is_taken(const struct wg_backups *backups, int64_t id);
/* The same, unless a deletion has stopped it or keeps it from starting to save. */
bool backup_goes_on(const struct wg_backups *backups, int64_t id);
/* If this leader is saving the backup, it gives up as soon as it can. */
void backup_stop_saving(struct wg_backups *backups, int64_t id);

/* requests.c */
/* Whether this leader is removing the backup's manifests or files. */
bool backup_is_being_deleted(const struct wg_backups *backups, int64_t id);

/* leftovers.c */
/* Searches for abandoned backups in a minute, and then again a minute after each search. */
void backup_look_later(struct wg_backups *backups);
void backup_look_now(struct wg_backups *backups);

/* hold.c */
/* Keeps the best snapshot that lies before `position`, the whole log if there is none at all, in
 * place of what was kept for `id`. false: *ret_why is the reason. */
bool backup_choose(struct wg_backups *backups, int64_t id, wg_position position,
                   const char **ret_why);
/* What is kept for `id`, or NULL. */
const struct backup_hold *backup_held(const struct wg_backups *backups, int64_t id);
void backup_release(struct wg_backups *backups, int64_t id);

#endif
