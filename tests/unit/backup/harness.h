/* Runs backup tasks against a store and a disk in memory, with answers in the wrong order. */
#ifndef TESTS_UNIT_BACKUP_HARNESS_H
#define TESTS_UNIT_BACKUP_HARNESS_H

#include "tests/lib/mem_disk.h"
#include "tests/lib/mem_store.h"
#include "tests/lib/test_env.h"
#include "waggle/backup/backup_task.h"

#include <setjmp.h>
#include <stdarg.h>
#include <cmocka.h>
#include <string.h>

struct world {
    struct wg_env *env;
    struct wg_disk *disk;
    struct mem_store *store;
    struct wg_backup_layout layout;
    wg_time now;
    char reason[512]; /* of the last task that was run */
    /* Called before call number `meddle_at` of a task is answered. */
    void (*meddle)(struct world *world);
    uint32_t meddle_at, answered;
};

/* Make a world for a test, whose state it is, and end it. */
int begin_s3(void **state);
int begin_s3_base(void **state);
int begin_store(void **state);
int begin_store_base(void **state);
int end(void **state);

/* Four tests: both layouts, with and without a base. */
#define EACH_LAYOUT(test)                                                                          \
    {#test ", S3", test, begin_s3, end, NULL},                                                     \
        {#test ", S3 base", test, begin_s3_base, end, NULL},                                       \
        {#test ", store", test, begin_store, end, NULL}, {                                         \
#test ", store base", test, begin_store_base, end, NULL                                    \
    }

/* The same as one test. */
void for_each_layout(void (*test)(struct world *world));

/* Makes `size` bytes that depend on the path. */
void make_file(struct world *world, const char *path, uint32_t size);
bool has_file(struct world *world, const char *path, const char *like, uint32_t size);

/* Runs a task to its end and frees it. */
wg_status run(struct world *world, struct wg_backup_task *task);

/* Backup (node, partition, checkpoint) with two files of a snapshot and two segments, which
 * make_files makes. */
struct wg_backup_manifest manifest_of(uint32_t node, uint32_t partition, int64_t checkpoint);
void make_files(struct world *world);
wg_status save(struct world *world, uint32_t node, uint32_t partition, int64_t checkpoint);
wg_status mark(struct world *world, uint32_t node, uint32_t partition, int64_t checkpoint,
               const char *reason);
wg_status delete_backup(struct world *world, struct wg_backup_key key);

/* What find says: how many, and the first one's manifest, whose texts live until the next call. */
struct found {
    wg_status status;
    uint32_t count;
    enum wg_backup_status backup;
    struct wg_instant created_at, modified_at;
    char why[256], snapshot_id[64];
    uint64_t keys[16][3]; /* partition, checkpoint, node */
};
struct found find(struct world *world, struct wg_backup_key key);
/* Fetches the backup into `dir`. */
wg_status fetch(struct world *world, struct wg_backup_key key, const char *dir);

#endif
