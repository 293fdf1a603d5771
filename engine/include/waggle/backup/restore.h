/* Restores the replicas of one broker from a backup, on a directory that holds nothing. The same
 * code serves simulated brokers and `waggle restore`. Like a backup task it names the calls of the
 * store that it needs and takes their answers.
 *
 * A marker is stored before anything else and removed after everything else. A directory that holds
 * it counts as empty here, and no broker starts on it. */
#ifndef WG_BACKUP_RESTORE_H
#define WG_BACKUP_RESTORE_H

#include "waggle/backup/backup_task.h"

/* One broker's copy of one partition's backup. */
struct wg_restore_copy {
    const struct wg_backup_manifest *manifest;
    enum wg_manifest_dialect files; /* the layout in which its files are stored */
};

struct wg_restore_options {
    struct wg_backup_layout layout;
    uint64_t checkpoint;
    const wg_partition_id *partitions; /* those that this broker has a replica of; borrowed */
    uint32_t partition_count;
    uint32_t cluster_partitions; /* must be as many as when the backup was taken */
    const char *root;            /* folder of the partitions' folders: "partitions" */
    /* Optional, borrowed: the copies to choose from, in that order. NULL: they are looked up. */
    const struct wg_restore_copy *copies;
    uint32_t copy_count;
    /* Optional: further checks of a copy, whose files have been fetched into `folder`. CORRUPT: it
     * is damaged. After any error *ret_reason is valid until the next call. */
    wg_status (*check)(void *ctx, const struct wg_backup_manifest *manifest, const char *folder,
                       const char **ret_reason);
    /* Optional: how the broker that will start on the directory checks that file of a snapshot. */
    wg_status (*check_checksum_file)(struct wg_env *env, const char *path);
    /* Optional: a copy is damaged, and the next one of its partition is tried. */
    void (*on_damaged)(void *ctx, const struct wg_backup_manifest *manifest, const char *reason);
    void *ctx;
    /* Optional, and not with `copies`: the partition's next backup in a range that ends with
     * `checkpoint`. `after` is 0 for the first, whose snapshot is used; the others add logs. */
    uint64_t (*next_backup)(void *ctx, wg_partition_id partition, uint64_t after);
};

struct wg_restore;

struct wg_restore *wg_restore_new(struct wg_env *env, const struct wg_restore_options *options);
enum wg_backup_step wg_restore_next(struct wg_restore *restore, wg_time now,
                                    struct wg_store_call *ret_call, wg_time *ret_wake);
void wg_restore_answer(struct wg_restore *restore, wg_time now,
                       const struct wg_store_answer *answer);
/* After DONE. EXISTS: the directory was not empty, and is as it was. After any other error it is
 * empty again, or holds the marker, if even that failed. *ret_reason: for people. */
wg_status wg_restore_status(const struct wg_restore *restore, const char **ret_reason);
/* The backup that was read last. */
uint64_t wg_restore_last_backup(const struct wg_restore *restore);
void wg_restore_free(struct wg_restore *restore);

#endif
