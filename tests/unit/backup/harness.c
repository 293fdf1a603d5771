/* See harness.h. */
#include "tests/unit/backup/harness.h"

#include <stdio.h>
#include <stdlib.h>

enum { MOST_OUT = 4 };

static int begin(void **state, enum wg_manifest_dialect dialect, const char *base) {
    static struct world world;
    world = (struct world){.layout = {dialect, base, NULL}, .now = 5 * WG_SECOND};
    world.env = test_env_new();
    world.env->wall_ms = 1700000000123;
    world.disk = mem_disk_new(world.env, (uint64_t)1 << 30);
    world.store = mem_store_new(world.env);
    *state = &world;
    return 0;
}

int begin_s3(void **state) { return begin(state, WG_MANIFEST_S3, ""); }
int begin_s3_base(void **state) { return begin(state, WG_MANIFEST_S3, "some/base"); }
int begin_store(void **state) { return begin(state, WG_MANIFEST_STORE, ""); }
int begin_store_base(void **state) { return begin(state, WG_MANIFEST_STORE, "some/base"); }

int end(void **state) {
    struct world *world = *state;
    mem_store_free(world->store);
    assert_int_equal(mem_disk_handles(world->disk), 0);
    mem_disk_free(world->disk);
    test_env_free(world->env);
    return 0;
}

void for_each_layout(void (*test)(struct world *world)) {
    int (*const begins[])(void **) = {begin_s3, begin_s3_base, begin_store, begin_store_base};
    for (uint32_t i = 0; i < 4; i++) {
        void *world;
        (void)begins[i](&world);
        test(world);
        (void)end(&world);
    }
}

/* What the bytes of a file begin with. */
static uint32_t first_of(const char *path) {
    size_t len = strlen(path);
    return (uint32_t)len + (uint8_t)path[len - 1];
}

static uint8_t byte_at(uint32_t first, uint32_t at) {
    return (uint8_t)(first + at * 31 + at / 256);
}

void make_file(struct world *world, const char *path, uint32_t size) {
    wg_file file;
    uint32_t first = first_of(path);
    struct wg_buf *bytes = wg_buf_new(world->env, size);
    for (uint32_t i = 0; i < size; i++) {
        bytes->bytes[i] = byte_at(first, i);
    }
    const struct wg_disk_ops *ops = world->env->disk_ops;
    assert_int_equal(ops->open(world->disk, path, true, &file), WG_OK);
    assert_int_equal(ops->resize(world->disk, file, size), WG_OK);
    if (size > 0) {
        assert_int_equal(ops->write(world->disk, file, 0, bytes, 0, size), WG_OK);
    }
    ops->close(world->disk, file);
    wg_buf_unref(bytes);
}

bool has_file(struct world *world, const char *path, const char *like, uint32_t size) {
    wg_file file;
    struct wg_disk_view view;
    const struct wg_disk_ops *ops = world->env->disk_ops;
    if (ops->open(world->disk, path, false, &file) != WG_OK) {
        return false;
    }
    assert_int_equal(ops->view(world->disk, file, 0, size + 1, &view), WG_OK);
    ops->close(world->disk, file);
    uint32_t first = first_of(like);
    bool same = view.len == size;
    for (uint32_t i = 0; same && i < size; i++) {
        same = view.ptr[i] == byte_at(first, i);
    }
    wg_buf_unref(view.buf);
    return same;
}

/* --- tasks ------------------------------------------------------------------------------------ */

/* A call as a host keeps it: texts are copied. */
struct kept {
    struct wg_store_call call;
    char *texts[3];
};

static const char *keep(char **text, const char *from) {
    *text = from == NULL ? NULL : strdup(from);
    return *text;
}

static struct kept keep_call(const struct wg_store_call *call) {
    struct kept kept = {.call = *call};
    kept.call.key = keep(&kept.texts[0], call->key);
    kept.call.after = keep(&kept.texts[1], call->after);
    kept.call.if_version = keep(&kept.texts[2], call->if_version);
    return kept;
}

static void answer(struct world *world, struct wg_backup_task *task, struct kept *kept) {
    struct wg_store_answer said;
    if (world->meddle != NULL && world->answered++ == world->meddle_at) {
        void (*meddle)(struct world *) = world->meddle;
        world->meddle = NULL;
        meddle(world);
    }
    world->now += WG_MS;
    world->env->wall_ms++;
    mem_store_call(world->store, &kept->call, &said);
    wg_backup_task_answer(task, world->now, &said);
    for (uint32_t i = 0; i < 3; i++) {
        free(kept->texts[i]);
    }
}

/* Until it is done; the latest call is answered first. */
static void work(struct world *world, struct wg_backup_task *task) {
    struct kept out[MOST_OUT];
    uint32_t count = 0;
    for (;;) {
        struct wg_store_call call;
        wg_time wake;
        enum wg_backup_step step = wg_backup_task_next(task, world->now, &call, &wake);
        if (step == WG_BACKUP_DONE) {
            /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): a failed assertion does not return */
            assert_int_equal(count, 0);
            return;
        }
        if (step == WG_BACKUP_CALL) {
            assert_true(count < MOST_OUT);
            out[count++] = keep_call(&call);
        } else if (count > 0) {
            answer(world, task, &out[--count]);
        } else {
            assert_true(wake > world->now && wake != WG_TIME_NEVER);
            world->now = wake;
        }
    }
}

static wg_status note(struct world *world, const struct wg_backup_task *task) {
    const char *reason;
    wg_status status = wg_backup_task_status(task, &reason);
    snprintf(world->reason, sizeof world->reason, "%s", reason);
    return status;
}

wg_status run(struct world *world, struct wg_backup_task *task) {
    work(world, task);
    wg_status status = note(world, task);
    wg_backup_task_free(task);
    return status;
}

static const struct wg_backup_source snapshot_files[] = {
    {"partitions/1/snapshots/7-1-5-4/state", "state"},
    {"partitions/1/snapshots/7-1-5-4.checksum", "7-1-5-4.checksum"}};
static const struct wg_backup_source segment_files[] = {
    {"partitions/1/journal-1.log", "journal-1.log"},
    {"partitions/1/journal-2.log", "journal-2.log"}};

void make_files(struct world *world) {
    for (uint32_t i = 0; i < 2; i++) {
        make_file(world, snapshot_files[i].path, 1000 + i);
        make_file(world, segment_files[i].path, 2000 * i);
    }
}

struct wg_backup_manifest manifest_of(uint32_t node, uint32_t partition, int64_t checkpoint) {
    static const uint8_t id[] = "7-1-5-4";
    static const uint8_t version[] = "8.6.0";
    return (struct wg_backup_manifest){.node_id = node,
                                       .partition_id = partition,
                                       .checkpoint_id = checkpoint,
                                       .has_descriptor = true,
                                       .snapshot_id = {id, 7},
                                       .checkpoint_position = 9,
                                       .number_of_partitions = 3,
                                       .broker_version = {version, 5}};
}

wg_status save(struct world *world, uint32_t node, uint32_t partition, int64_t checkpoint) {
    struct wg_backup_manifest manifest = manifest_of(node, partition, checkpoint);
    return run(world, wg_backup_save(world->env, &world->layout, &manifest, snapshot_files, 2,
                                     segment_files, 2));
}

wg_status mark(struct world *world, uint32_t node, uint32_t partition, int64_t checkpoint,
               const char *reason) {
    struct wg_backup_manifest manifest = manifest_of(node, partition, checkpoint);
    return run(world, wg_backup_mark_failed(world->env, &world->layout, &manifest, reason));
}

wg_status delete_backup(struct world *world, struct wg_backup_key key) {
    return run(world, wg_backup_delete(world->env, &world->layout, key));
}

struct found find(struct world *world, struct wg_backup_key key) {
    struct wg_backup_task *task = wg_backup_find(world->env, &world->layout, key);
    struct found found = {0};
    work(world, task);
    found.status = note(world, task);
    const struct wg_backup_manifest *manifests = wg_backup_task_found(task, &found.count);
    for (uint32_t i = 0; i < found.count && i < 16; i++) {
        found.keys[i][0] = manifests[i].partition_id;
        found.keys[i][1] = (uint64_t)manifests[i].checkpoint_id;
        found.keys[i][2] = manifests[i].node_id;
    }
    if (found.count > 0) {
        found.backup = manifests[0].status;
        found.created_at = manifests[0].created_at;
        found.modified_at = manifests[0].modified_at;
        snprintf(found.why, sizeof found.why, "%.*s", (int)manifests[0].failure_reason.len,
                 (const char *)manifests[0].failure_reason.ptr);
        snprintf(found.snapshot_id, sizeof found.snapshot_id, "%.*s",
                 (int)manifests[0].snapshot_id.len, (const char *)manifests[0].snapshot_id.ptr);
    }
    wg_backup_task_free(task);
    return found;
}

wg_status fetch(struct world *world, struct wg_backup_key key, const char *dir) {
    struct wg_backup_task *task = wg_backup_find(world->env, &world->layout, key);
    uint32_t count;
    work(world, task);
    const struct wg_backup_manifest *manifest = wg_backup_task_found(task, &count);
    assert_int_equal(count, 1);
    struct wg_backup_task *fetching = wg_backup_fetch(world->env, &world->layout, manifest, dir);
    wg_backup_task_free(task);
    return run(world, fetching);
}
