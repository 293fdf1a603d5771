/* What every store of backups has to do, whatever its layout; named as in the test kit that
 * Zeebe's stores share. */
#include "tests/unit/backup/harness.h"

#include <stdio.h>

#define ANY WG_BACKUP_ANY
static const struct wg_backup_key first = {0, 1, 5};

static void saves(void **state) {
    struct world *w = *state;
    make_files(w);
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    assert_string_equal(w->reason, "");
    struct found found = find(w, first);
    assert_int_equal(found.backup, WG_BACKUP_COMPLETED);
    assert_int_equal(mem_store_objects(w->store), 5);
    assert_int_equal(found.created_at.seconds, 1700000000);
    assert_true(found.modified_at.nanos > found.created_at.nanos);
}

/* And there is nothing else. */
static void names_objects_as_zeebe_does(void **state) {
    struct world *w = *state;
    static const char *const files[] = {"segments/journal-1.log", "segments/journal-2.log",
                                        "snapshot/7-1-5-4.checksum", "snapshot/state"};
    const bool s3 = w->layout.dialect == WG_MANIFEST_S3;
    const char *base = w->layout.base;
    char name[128];
    make_files(w);
    assert_int_equal(save(w, 2, 1, 5), WG_OK);
    assert_int_equal(mem_store_objects(w->store), 5);
    for (size_t i = 0; i < 4; i++) {
        snprintf(name, sizeof name, "%s%s%s1/5/2/%s", base, base[0] == 0 ? "" : "/",
                 s3 ? "" : "contents/", files[i]);
        assert_non_null(mem_store_get(w->store, name));
    }
    snprintf(name, sizeof name, "%s%s%s1/5/2/manifest.json", base, base[0] == 0 ? "" : "/",
             s3 ? "" : "manifests/");
    assert_non_null(mem_store_get(w->store, name));
}

/* More than a page of the store names, and than calls that go on at once. */
static void saves_many_files(void **state) {
    enum { FILES = 1000 };
    struct world *w = *state;
    static char names[FILES][16];
    static struct wg_backup_source sources[FILES];
    struct wg_backup_manifest manifest = manifest_of(0, 1, 5);
    make_files(w);
    for (uint32_t i = 0; i < FILES; i++) {
        snprintf(names[i], sizeof names[i], "%u.sst", i);
        sources[i] = (struct wg_backup_source){"partitions/1/journal-2.log", names[i]};
    }
    assert_int_equal(run(w, wg_backup_save(w->env, &w->layout, &manifest, sources, FILES, NULL, 0)),
                     WG_OK);
    assert_int_equal(mem_store_objects(w->store), FILES + 1);
    assert_int_equal(delete_backup(w, first), WG_OK);
    assert_int_equal(mem_store_objects(w->store), 0);
}

static void refuses_an_id_twice(void **state) {
    struct world *w = *state;
    make_files(w);
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    struct found before = find(w, first);
    assert_int_equal(save(w, 0, 1, 5), WG_EXISTS);
    assert_non_null(strstr(w->reason, "completed"));
    struct found after = find(w, first);
    assert_int_equal(after.backup, WG_BACKUP_COMPLETED);
    assert_memory_equal(&before.modified_at, &after.modified_at, sizeof after.modified_at);
    assert_int_equal(mark(w, 0, 1, 6, "no"), WG_OK);
    assert_int_equal(save(w, 0, 1, 6), WG_EXISTS);
    assert_int_equal(find(w, (struct wg_backup_key){0, 1, 6}).backup, WG_BACKUP_FAILED);
}

static void names_a_missing_file(void **state) {
    struct world *w = *state;
    make_files(w);
    assert_int_equal(w->env->disk_ops->remove(w->disk, "partitions/1/journal-1.log"), WG_OK);
    assert_int_equal(save(w, 0, 1, 5), WG_NOT_FOUND);
    assert_non_null(strstr(w->reason, "journal-1.log"));
    struct found found = find(w, first);
    assert_int_equal(found.backup, WG_BACKUP_FAILED);
    assert_non_null(strstr(found.why, "journal-1.log"));
    assert_string_equal(found.snapshot_id, "7-1-5-4");
}

static void deletes(void **state) {
    struct world *w = *state;
    make_files(w);
    assert_int_equal(delete_backup(w, first), WG_OK); /* there is none */
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    assert_int_equal(save(w, 0, 1, 50), WG_OK);
    assert_int_equal(save(w, 1, 1, 5), WG_OK);
    assert_int_equal(delete_backup(w, first), WG_OK);
    assert_int_equal(find(w, first).count, 0);
    assert_int_equal(mem_store_objects(w->store), 10);
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    assert_int_equal(delete_backup(w, (struct wg_backup_key){ANY, 1, 5}), WG_OK);
    assert_int_equal(mem_store_objects(w->store), 5);
    assert_int_equal(find(w, (struct wg_backup_key){ANY, ANY, ANY}).count, 1);
}

static void deletes_what_is_left(void **state) {
    struct world *w = *state;
    char manifest[128] = "";
    make_files(w);
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    for (uint32_t i = 0; i < mem_store_objects(w->store); i++) {
        if (strstr(mem_store_name(w->store, i), "manifest.json") != NULL) {
            (void)snprintf(manifest, sizeof manifest, "%s", mem_store_name(w->store, i));
        }
    }
    mem_store_delete(w->store, manifest);
    assert_int_equal(delete_backup(w, (struct wg_backup_key){ANY, 1, 5}), WG_OK);
    assert_int_equal(mem_store_objects(w->store), 0);
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    mem_store_put(w->store, manifest, "{}");
    assert_int_equal(find(w, first).status, WG_CORRUPT);
    assert_non_null(strstr(w->reason, manifest));
    assert_int_equal(delete_backup(w, first), WG_OK);
    assert_int_equal(mem_store_objects(w->store), 0);
}

static void fetches_the_same(void **state) {
    struct world *w = *state;
    make_files(w);
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    make_file(w, "partitions/1/journal-2.log", 3000); /* another node's copy is another one */
    assert_int_equal(save(w, 1, 1, 5), WG_OK);
    assert_int_equal(fetch(w, first, "new"), WG_OK);
    assert_true(has_file(w, "new/state", "partitions/1/snapshots/7-1-5-4/state", 1000));
    assert_true(
        has_file(w, "new/7-1-5-4.checksum", "partitions/1/snapshots/7-1-5-4.checksum", 1001));
    assert_true(has_file(w, "new/journal-1.log", "partitions/1/journal-1.log", 0));
    assert_true(has_file(w, "new/journal-2.log", "partitions/1/journal-2.log", 2000));
    assert_int_equal(fetch(w, (struct wg_backup_key){1, 1, 5}, "new"), WG_OK);
    assert_true(has_file(w, "new/journal-2.log", "partitions/1/journal-2.log", 3000));
    mem_disk_power_loss(w->disk, MEM_DISK_LOSE_ALL, 0);
    assert_true(has_file(w, "new/journal-2.log", "partitions/1/journal-2.log", 3000));
}

static void marks_as_failed(void **state) {
    struct world *w = *state;
    make_files(w);
    assert_int_equal(find(w, first).count, 0);
    assert_int_equal(save(w, 0, 1, 5), WG_OK);
    struct found before = find(w, first);
    w->env->wall_ms += 5000;
    assert_int_equal(mark(w, 0, 1, 5, "the \"first\" \xff reason"), WG_OK);
    struct found after = find(w, first);
    assert_int_equal(after.backup, WG_BACKUP_FAILED);
    assert_string_equal(after.why, "the \"first\" ? reason");
    assert_string_equal(after.snapshot_id, "7-1-5-4");
    assert_memory_equal(&before.created_at, &after.created_at, sizeof after.created_at);
    assert_true(after.modified_at.seconds >= before.modified_at.seconds + 5);
    assert_int_equal(mark(w, 0, 1, 5, "another"), WG_OK);
    assert_string_equal(find(w, first).why, "the \"first\" ? reason");
    assert_int_equal(fetch(w, first, "new"), WG_INVALID);
    assert_int_equal(mark(w, 2, 3, 9, "nothing was there"), WG_OK);
    assert_string_equal(find(w, (struct wg_backup_key){2, 3, 9}).why, "nothing was there");
}

static void keeps_what_is_in_progress(void **state) {
    struct world *w = *state;
    make_files(w);
    /* The process ends after the first files. */
    struct wg_backup_manifest manifest = manifest_of(0, 1, 5);
    struct wg_backup_source source = {"partitions/1/journal-2.log", "journal-2.log"};
    struct wg_backup_task *task =
        wg_backup_save(w->env, &w->layout, &manifest, NULL, 0, &source, 1);
    for (uint32_t i = 0; i < 3; i++) {
        struct wg_store_call call;
        struct wg_store_answer answer;
        wg_time wake;
        assert_int_equal(wg_backup_task_next(task, w->now, &call, &wake), WG_BACKUP_CALL);
        mem_store_call(w->store, &call, &answer);
        wg_backup_task_answer(task, w->now, &answer);
    }
    wg_backup_task_free(task);
    assert_int_equal(find(w, first).backup, WG_BACKUP_IN_PROGRESS);
    assert_int_equal(save(w, 0, 1, 5), WG_EXISTS);
    assert_int_equal(delete_backup(w, first), WG_INVALID);
    assert_int_equal(fetch(w, first, "new"), WG_INVALID);
    assert_int_equal(find(w, first).backup, WG_BACKUP_IN_PROGRESS);
    assert_int_equal(mark(w, 0, 1, 5, "the leader changed"), WG_OK);
    assert_int_equal(delete_backup(w, first), WG_OK);
    assert_int_equal(mem_store_objects(w->store), 0);
}

/* Manifests are read side by side: the search ends when all have come, and one that does not come
 * fails it. */
static void one_manifest_that_does_not_come_fails_the_search(void **state) {
    struct world *w = *state;
    make_files(w);
    for (int64_t checkpoint = 1; checkpoint <= 6; checkpoint++) {
        assert_int_equal(save(w, 0, 1, checkpoint), WG_OK);
    }
    for (uint32_t nth = 1; nth <= 6; nth++) { /* behind the list of their names */
        mem_store_arm(w->store, MEM_STORE_DENIED, nth, 1);
        assert_int_equal(find(w, (struct wg_backup_key){0, 1, ANY}).status, WG_IO);
        assert_non_null(strstr(w->reason, "as the test wants it"));
    }
    mem_store_arm(w->store, MEM_STORE_SOUND, 0, 0);
    assert_int_equal(find(w, (struct wg_backup_key){0, 1, ANY}).count, 6);
}

static void expect(struct world *w, struct wg_backup_key key, uint32_t count) {
    struct found found = find(w, key);
    assert_int_equal(found.status, WG_OK);
    assert_int_equal(found.count, count);
    for (uint32_t i = 1; i < count; i++) {
        assert_true(memcmp(found.keys[i - 1], found.keys[i], sizeof found.keys[i]) != 0);
        for (uint32_t k = 0; k < 3 && found.keys[i - 1][k] >= found.keys[i][k]; k++) {
            assert_int_equal(found.keys[i - 1][k], found.keys[i][k]);
        }
    }
}

static void finds_by_wildcard(void **state) {
    struct world *w = *state;
    make_files(w);
    for (uint32_t node = 0; node < 2; node++) {
        for (uint32_t partition = 9; partition < 11; partition++) {
            assert_int_equal(save(w, node, partition, 1), WG_OK);
            assert_int_equal(save(w, node, partition, 10), WG_OK);
            assert_int_equal(save(w, node, partition, 9), WG_OK);
        }
    }
    expect(w, (struct wg_backup_key){1, 9, 10}, 1);
    expect(w, (struct wg_backup_key){ANY, 9, 10}, 2);
    expect(w, (struct wg_backup_key){1, ANY, 10}, 2);
    expect(w, (struct wg_backup_key){1, 9, ANY}, 3);
    expect(w, (struct wg_backup_key){ANY, ANY, 1}, 4);
    expect(w, (struct wg_backup_key){ANY, 10, ANY}, 6);
    expect(w, (struct wg_backup_key){1, ANY, ANY}, 6);
    expect(w, (struct wg_backup_key){ANY, ANY, ANY}, 12);
    expect(w, (struct wg_backup_key){ANY, 1, ANY}, 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        EACH_LAYOUT(saves),
        EACH_LAYOUT(names_objects_as_zeebe_does),
        EACH_LAYOUT(saves_many_files),
        EACH_LAYOUT(refuses_an_id_twice),
        EACH_LAYOUT(names_a_missing_file),
        EACH_LAYOUT(deletes),
        EACH_LAYOUT(deletes_what_is_left),
        EACH_LAYOUT(fetches_the_same),
        EACH_LAYOUT(marks_as_failed),
        EACH_LAYOUT(keeps_what_is_in_progress),
        EACH_LAYOUT(finds_by_wildcard),
        EACH_LAYOUT(one_manifest_that_does_not_come_fails_the_search),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
