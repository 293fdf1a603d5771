/* See store_checks.h. */
#include "sim/zeebe/store/run_task.h"
#include "tests/lib/mem_disk.h"
#include "tests/lib/store_checks.h"
#include "tests/lib/test_env.h"
#include "waggle/backup/backup_task.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHECK(condition)                                                                           \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            fprintf(stderr, "%s:%d: %s; the store said: %s\n", __FILE__, __LINE__, #condition,     \
                    said);                                                                         \
            abort();                                                                               \
        }                                                                                          \
    } while (0)

static char said[STORE_REASON_BYTES] = "nothing";

static struct wg_store_answer ask(struct store *store, struct wg_store_call call) {
    static uint64_t number;
    struct wg_store_answer answer;
    call.call_id = ++number;
    store_call(store, &call, &answer);
    snprintf(said, sizeof said, "%s", answer.reason == NULL ? "ok" : answer.reason);
    CHECK(answer.call_id == number);
    CHECK((answer.result == WG_STORE_OK) == (answer.reason == NULL));
    return answer;
}

static struct wg_buf *text(struct store *store, const char *chars) {
    return wg_buf_copy(store->env, chars, (uint32_t)strlen(chars));
}

static struct wg_store_answer put(struct store *store, const char *key, const char *chars) {
    return ask(store, (struct wg_store_call){
                          .kind = WG_STORE_PUT, .key = key, .content = text(store, chars)});
}

static struct wg_store_answer get(struct store *store, const char *key, uint64_t offset,
                                  uint32_t length) {
    return ask(store, (struct wg_store_call){
                          .kind = WG_STORE_GET, .key = key, .offset = offset, .length = length});
}

static struct wg_store_answer drop(struct store *store, const char *key) {
    return ask(store, (struct wg_store_call){.kind = WG_STORE_DELETE, .key = key});
}

static bool says(const struct wg_store_answer *answer, const char *chars) {
    return answer->result == WG_STORE_OK && answer->content->len == strlen(chars) &&
           memcmp(answer->content->bytes, chars, strlen(chars)) == 0;
}

/* --- single objects --------------------------------------------------------------------------- */

static void check_get(struct store *store, uint32_t flags) {
    struct wg_store_answer answer = get(store, "1/5/0/none", 0, 10);
    CHECK(answer.result == WG_STORE_NOT_FOUND);
    CHECK(put(store, "1/5/0/a", "0123456789").result == WG_STORE_OK);
    answer = get(store, "1/5/0/a", 0, 100);
    CHECK(says(&answer, "0123456789"));
    answer = get(store, "1/5/0/a", 3, 4);
    CHECK(says(&answer, "3456"));
    answer = get(store, "1/5/0/a", 8, 4);
    CHECK(says(&answer, "89"));
    CHECK(answer.size == 10);
    if ((flags & STORE_IS_EXACT) != 0) {
        answer = get(store, "1/5/0/a", 10, 4);
        CHECK(says(&answer, ""));
    }
    CHECK(put(store, "1/5/0/a", "").result == WG_STORE_OK);
    if ((flags & STORE_IS_EXACT) != 0) {
        answer = get(store, "1/5/0/a", 0, 4);
        CHECK(says(&answer, ""));
    }
    CHECK(drop(store, "1/5/0/a").result == WG_STORE_OK);
    CHECK(drop(store, "1/5/0/a").result == WG_STORE_OK);
    CHECK(get(store, "1/5/0/a", 0, 4).result == WG_STORE_NOT_FOUND);
}

static void check_odd_names(struct store *store, uint32_t flags) {
    static const char *const names[] = {"odd/a b+c&d=e", "odd/x%2Fy%", "odd/\xc3\xa9\xe2\x82\xac",
                                        "odd/'(quoted)'!*~$@", "odd/a;b,c:?#"};
    enum { COUNT = sizeof names / sizeof names[0] };
    for (uint32_t i = 0; i < COUNT; i++) {
        CHECK(put(store, names[i], names[i]).result == WG_STORE_OK);
    }
    for (uint32_t i = 0; i < COUNT; i++) {
        struct wg_store_answer answer = get(store, names[i], 0, 100);
        CHECK(says(&answer, names[i]));
        if ((flags & STORE_IS_EXACT) == 0 && strpbrk(names[i], "&'") != NULL) {
            continue;
        }
        answer = ask(store, (struct wg_store_call){.kind = WG_STORE_LIST, .key = names[i]});
        CHECK(answer.result == WG_STORE_OK && answer.name_count == 1 && !answer.more);
        CHECK(strcmp(answer.names[0], names[i]) == 0);
    }
    for (uint32_t i = 0; i < COUNT; i++) {
        CHECK(drop(store, names[i]).result == WG_STORE_OK);
    }
}

static void check_conditions(struct store *store, uint32_t flags) {
    char version[128];
    struct wg_store_call call = {.kind = WG_STORE_PUT, .key = "m", .if_absent = true};
    call.content = text(store, "first");
    CHECK(ask(store, call).result == WG_STORE_OK);
    call.content = text(store, "second");
    CHECK(ask(store, call).result == WG_STORE_EXISTS);
    struct wg_store_answer answer = get(store, "m", 0, 100);
    CHECK(says(&answer, "first"));
    CHECK(answer.version != NULL);
    snprintf(version, sizeof version, "%s", answer.version);
    call = (struct wg_store_call){.kind = WG_STORE_PUT, .key = "m", .if_version = version};
    call.content = text(store, "third");
    CHECK(ask(store, call).result == WG_STORE_OK);
    call.content = text(store, "fourth");
    CHECK(ask(store, call).result == WG_STORE_EXISTS);
    answer = get(store, "m", 0, 100);
    CHECK(says(&answer, "third"));
    CHECK(drop(store, "m").result == WG_STORE_OK);
    call.content = text(store, "fifth");
    bool is_stored = (flags & STORE_MATCHES_MISSING) != 0;
    CHECK(ask(store, call).result == (is_stored ? WG_STORE_OK : WG_STORE_NOT_FOUND));
    CHECK(!is_stored || drop(store, "m").result == WG_STORE_OK);
}

/* --- lists ------------------------------------------------------------------------------------ */

static uint32_t count(struct store *store, const char *prefix) {
    char last[STORE_KEY_BYTES] = "";
    uint32_t names = 0;
    bool more = true;
    while (more) {
        struct wg_store_answer answer =
            ask(store, (struct wg_store_call){.kind = WG_STORE_LIST, .key = prefix, .after = last});
        CHECK(answer.result == WG_STORE_OK);
        CHECK(!answer.more || answer.name_count > 0);
        for (uint32_t i = 0; i < answer.name_count; i++) {
            CHECK(strcmp(answer.names[i], last) > 0);
            CHECK(strncmp(answer.names[i], prefix, strlen(prefix)) == 0);
            snprintf(last, sizeof last, "%s", answer.names[i]);
        }
        names += answer.name_count;
        more = answer.more;
    }
    return names;
}

/* With characters that stand before '/' where a server sorts by bytes. */
static void name_of(uint32_t i, uint32_t flags, char name[static 64]) {
    static const char *const ends[] = {"/", "-/", ".x/"};
    const char *end = ends[(flags & STORE_IS_EXACT) == 0 ? 0 : i % 3];
    snprintf(name, 64, "list/%u%sfile-%u", i / 100, end, i);
}

static void check_prefix(struct store *store, uint32_t flags, uint32_t most, const char *prefix) {
    char name[64];
    uint32_t expected = 0;
    for (uint32_t i = 0; i < most; i++) {
        name_of(i, flags, name);
        expected += strncmp(name, prefix, strlen(prefix)) == 0;
    }
    CHECK(count(store, prefix) == expected);
}

static void check_lists(struct store *store, uint32_t flags, uint32_t most) {
    static const char *const prefixes[] = {"", "list/", "list/0", "list/0/file-9", "lost"};
    char name[64];
    CHECK(count(store, "") == 0);
    for (uint32_t i = 0; i < most; i++) {
        name_of(i, flags, name);
        CHECK(put(store, name, "x").result == WG_STORE_OK);
    }
    for (uint32_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
        check_prefix(store, flags, most, prefixes[i]);
    }
    for (uint32_t i = 0; i < most; i++) {
        name_of(i, flags, name);
        CHECK(drop(store, name).result == WG_STORE_OK);
    }
    CHECK(count(store, "") == 0);
}

/* --- uploads ---------------------------------------------------------------------------------- */

static void check_aborted(struct store *store) {
    struct wg_store_call call = {.kind = WG_STORE_BEGIN, .key = "up/given-up"};
    call.upload = ask(store, call).upload;
    call.kind = WG_STORE_ABORT;
    CHECK(ask(store, call).result == WG_STORE_OK);
    call.kind = WG_STORE_FINISH;
    call.part = 1;
    CHECK(ask(store, call).result == WG_STORE_NOT_FOUND);
    CHECK(count(store, "") == 0);
}

static void check_parts(struct store *store) {
    enum { PART = 5 << 20, LAST = 10 };
    struct wg_store_call call = {.kind = WG_STORE_BEGIN, .key = "up/large"};
    struct wg_store_answer answer = ask(store, call);
    CHECK(answer.result == WG_STORE_OK);
    call.upload = answer.upload;
    CHECK(get(store, "up/large", 0, 1).result == WG_STORE_NOT_FOUND);
    for (uint32_t part = 3; part >= 1; part--) { /* the last one first */
        call.kind = WG_STORE_PART;
        call.part = part;
        call.offset = (uint64_t)(part - 1) * PART;
        call.content = wg_buf_new(store->env, part == 3 ? LAST : PART);
        memset(call.content->bytes, (int)('0' + part), call.content->len);
        CHECK(ask(store, call).result == WG_STORE_OK);
    }
    CHECK(count(store, "up/") == 0);
    call.kind = WG_STORE_FINISH;
    call.part = 3;
    call.content = NULL;
    CHECK(ask(store, call).result == WG_STORE_OK);
    answer = get(store, "up/large", PART - 2, 4);
    CHECK(says(&answer, "1122"));
    answer = get(store, "up/large", 2 * PART - 1, 100);
    CHECK(says(&answer, "23333333333"));
    CHECK(drop(store, "up/large").result == WG_STORE_OK);
}

void check_store(struct store *store, uint32_t flags, uint32_t most) {
    check_get(store, flags);
    check_odd_names(store, flags);
    if ((flags & STORE_KEEPS_CONDITIONS) != 0) {
        check_conditions(store, flags);
    }
    check_lists(store, flags, most);
    check_parts(store);
    if ((flags & STORE_IS_EXACT) != 0) {
        check_aborted(store);
    }
}

/* --- tasks ------------------------------------------------------------------------------------ */

static void run(struct store *store, struct wg_backup_task *task, wg_status expected) {
    const char *reason;
    wg_status status = store_run_task(store, store->env, task, &reason);
    snprintf(said, sizeof said, "%s", reason);
    CHECK(status == expected);
    wg_backup_task_free(task);
}

static void make_file(struct wg_env *env, const char *path, uint32_t size) {
    wg_file file;
    struct wg_buf *bytes = wg_buf_new(env, size);
    for (uint32_t i = 0; i < size; i++) {
        bytes->bytes[i] = (uint8_t)(i * 7 + i / 4099);
    }
    CHECK(env->disk_ops->open(env->disk, path, true, &file) == WG_OK);
    CHECK(env->disk_ops->write(env->disk, file, 0, bytes, 0, size) == WG_OK);
    env->disk_ops->close(env->disk, file);
    wg_buf_unref(bytes);
}

static bool same_file(struct wg_env *env, const char *a, const char *b) {
    const char *paths[] = {a, b};
    struct wg_disk_view views[2];
    for (uint32_t i = 0; i < 2; i++) {
        wg_file file;
        CHECK(env->disk_ops->open(env->disk, paths[i], false, &file) == WG_OK);
        CHECK(env->disk_ops->view(env->disk, file, 0, UINT32_MAX, &views[i]) == WG_OK);
        env->disk_ops->close(env->disk, file);
    }
    bool same =
        views[0].len == views[1].len && memcmp(views[0].ptr, views[1].ptr, views[0].len) == 0;
    wg_buf_unref(views[0].buf);
    wg_buf_unref(views[1].buf);
    return same;
}

void check_backup(struct store *store, enum wg_manifest_dialect dialect, const char *base) {
    struct wg_env *env = store->env;
    struct wg_disk *disk = mem_disk_new(env, (uint64_t)1 << 30);
    struct wg_backup_layout layout = {dialect, base, NULL};
    struct wg_backup_source snapshot[] = {{"state", "state"}, {"sum", "1-1-1-1.checksum"}};
    struct wg_backup_source segment = {"large", "journal-1.log"};
    struct wg_backup_key key = {2, 1, 77};
    struct wg_backup_manifest manifest = {.node_id = 2, .partition_id = 1, .checkpoint_id = 77,
                                          .has_descriptor = true, .checkpoint_position = 5,
                                          .number_of_partitions = 1};
    make_file(env, "state", 1000);
    make_file(env, "sum", 1);
    make_file(env, "large", (17 << 20) + 3);
    run(store, wg_backup_save(env, &layout, &manifest, snapshot, 2, &segment, 1), WG_OK);
    run(store, wg_backup_save(env, &layout, &manifest, snapshot, 2, &segment, 1), WG_EXISTS);
    struct wg_backup_task *find = wg_backup_find(
        env, &layout, (struct wg_backup_key){WG_BACKUP_ANY, WG_BACKUP_ANY, WG_BACKUP_ANY});
    const char *reason;
    uint32_t found;
    CHECK(store_run_task(store, env, find, &reason) == WG_OK);
    const struct wg_backup_manifest *is = wg_backup_task_found(find, &found);
    CHECK(found == 1 && is->status == WG_BACKUP_COMPLETED && is->checkpoint_id == 77);
    run(store, wg_backup_fetch(env, &layout, is, "new"), WG_OK);
    wg_backup_task_free(find);
    CHECK(same_file(env, "large", "new/journal-1.log"));
    CHECK(same_file(env, "state", "new/state"));
    run(store, wg_backup_mark_failed(env, &layout, &manifest, "a test"), WG_OK);
    run(store, wg_backup_delete(env, &layout, key), WG_OK);
    CHECK(count(store, "") == 0);
    mem_disk_free(disk);
}
