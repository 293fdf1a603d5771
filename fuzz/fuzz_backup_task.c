/* A task of the backup service against a store that answers what the input says. First byte: which
 * task; then for each call its result, and for a list or a content what it holds. The task ends,
 * has at most four calls under way, says why it failed, and writes only manifests that can be read.
 */
#include "fuzz/fuzz.h"

#include "sim/zeebe/store/unpack.h"
#include "tests/lib/mem_disk.h"
#include "waggle/backup/backup_task.h"

enum { MOST_OUT = 4, MOST_CALLS = 100000, NAMES = 8, NAME_BYTES = 64 };

struct world {
    struct wg_env *env;
    struct wg_bytes input;
    struct wg_backup_layout layout;
    char texts[NAMES][NAME_BYTES];
    const char *names[NAMES];
    struct wg_buf *content;
};

static const struct wg_backup_key whole = {0, 1, 5};
static const struct wg_backup_source source = {"file", "journal-1.log"};

static struct wg_backup_manifest manifest_of(enum wg_manifest_dialect dialect, uint8_t byte) {
    static const struct wg_backup_file file = {{(const uint8_t *)"journal-1.log", 13}, {NULL, 0}};
    return (struct wg_backup_manifest){.dialect = dialect,
                                       .status = (enum wg_backup_status)(1 + byte % 3),
                                       .node_id = byte >> 6,
                                       .partition_id = 1,
                                       .checkpoint_id = 5,
                                       .has_descriptor = true,
                                       .checkpoint_position = 9,
                                       .number_of_partitions = 1,
                                       .snapshot = {true, NULL, 0},
                                       .segments = {true, &file, 1},
                                       .created_at = {1000 + (byte >> 5 & 1), 0}};
}

/* A manifest that could be there, or any bytes. */
static void fill_content(struct world *world, struct wg_store_answer *answer) {
    uint8_t byte = fuzz_byte(&world->input);
    if ((byte & 16u) != 0) {
        struct wg_text text = {.env = world->env};
        struct wg_backup_manifest manifest = manifest_of(world->layout.dialect, byte);
        wg_backup_manifest_encode(&manifest, &text);
        world->content = wg_buf_copy(world->env, text.ptr, (uint32_t)text.len);
        wg_text_free(&text);
    } else {
        struct wg_bytes bytes = fuzz_take(&world->input, byte);
        world->content = wg_buf_copy(world->env, bytes.ptr, bytes.len);
    }
    answer->content = world->content;
    answer->version = (byte & 8u) != 0 ? "1" : NULL;
}

static void fill_names(struct world *world, struct wg_store_answer *answer) {
    uint8_t byte = fuzz_byte(&world->input);
    const char *folder = world->layout.dialect == WG_MANIFEST_S3 ? "" : "manifests/";
    answer->name_count = byte % NAMES;
    answer->more = (byte & 8u) != 0;
    for (uint32_t i = 0; i < answer->name_count; i++) {
        struct wg_bytes bytes = fuzz_take(&world->input, fuzz_byte(&world->input) % 32);
        int len = (int)(bytes.len == 0 ? 0 : strnlen((const char *)bytes.ptr, bytes.len));
        if ((byte & 16u) != 0) {
            snprintf(world->texts[i], NAME_BYTES, "%s1/5/%d/manifest.json", folder, len);
        } else {
            snprintf(world->texts[i], NAME_BYTES, "%s%.*s", folder, len, (const char *)bytes.ptr);
        }
        world->names[i] = world->texts[i];
    }
    answer->names = world->names;
}

/* Whoever writes a manifest writes one that others can read, and not over what he has not seen. */
static void check_call(struct world *world, const struct wg_store_call *call) {
    struct wg_backup_manifest manifest;
    struct wg_manifest_error error;
    if (call->kind == WG_STORE_PUT && strstr(call->key, "manifest.json") != NULL) {
        struct wg_bytes text = wg_bytes_of(call->content->bytes, call->content->len);
        FUZZ_CHECK(wg_backup_manifest_decode(world->env, text, &manifest, &error) == WG_OK);
        FUZZ_CHECK(manifest.status != WG_BACKUP_IN_PROGRESS || call->if_absent);
        wg_backup_manifest_done(&manifest);
    }
}

static void answer(struct world *world, struct wg_backup_task *task, wg_time now,
                   const struct wg_store_call *call) {
    static const uint8_t results[] = {WG_STORE_OK,          WG_STORE_OK,     WG_STORE_OK,
                                      WG_STORE_NOT_FOUND,   WG_STORE_EXISTS, WG_STORE_DENIED,
                                      WG_STORE_UNAVAILABLE, WG_STORE_UNKNOWN};
    struct wg_store_answer said = {.call_id = call->call_id,
                                   .result = results[fuzz_byte(&world->input) % sizeof results],
                                   .upload = 7,
                                   .reason = "so"};
    if (said.result == WG_STORE_OK && call->kind == WG_STORE_GET) {
        fill_content(world, &said);
    } else if (said.result == WG_STORE_OK && call->kind == WG_STORE_LIST) {
        fill_names(world, &said);
    }
    wg_backup_task_answer(task, now, &said);
    wg_buf_unref(call->content);
    wg_buf_unref(world->content);
    world->content = NULL;
}

static void run(struct world *world, struct wg_backup_task *task) {
    struct wg_store_call out[MOST_OUT];
    uint32_t count = 0;
    uint32_t calls = 0;
    wg_time now = 1;
    for (;;) {
        struct wg_store_call call;
        wg_time wake;
        enum wg_backup_step step = wg_backup_task_next(task, now, &call, &wake);
        if (step == WG_BACKUP_DONE) {
            break;
        }
        if (step == WG_BACKUP_CALL) {
            FUZZ_CHECK(count < MOST_OUT && ++calls < MOST_CALLS);
            check_call(world, &call);
            out[count++] = call;
        } else if (count > 0) {
            answer(world, task, now, &out[--count]);
        } else {
            FUZZ_CHECK(wake > now && wake != WG_TIME_NEVER);
            now = wake;
        }
    }
    const char *reason;
    FUZZ_CHECK(count == 0);
    FUZZ_CHECK((wg_backup_task_status(task, &reason) == WG_OK) == (reason[0] == 0));
}

/* One file, which may be compressed. */
static struct wg_backup_task *fetch(struct world *world, uint8_t kind) {
    static const struct wg_backup_file files[] = {
        {{(const uint8_t *)"journal-1.log", 13}, {NULL, 0}},
        {{(const uint8_t *)"journal-1.log", 13}, {(const uint8_t *)"zstd", 4}},
        {{(const uint8_t *)"journal-1.log", 13}, {(const uint8_t *)"gz", 2}},
        {{(const uint8_t *)"journal-1.log", 13}, {(const uint8_t *)"deflate", 7}}};
    struct wg_backup_manifest manifest = manifest_of(WG_MANIFEST_S3, 2);
    manifest.segments.files = &files[kind >> 5 & 3];
    world->layout.unpack = &store_unpack;
    return wg_backup_fetch(world->env, &world->layout, &manifest, "new");
}

static void make_file(struct wg_env *env) {
    wg_file file;
    struct wg_buf *bytes = wg_buf_copy(env, "content", 7);
    FUZZ_CHECK(env->disk_ops->open(env->disk, source.path, true, &file) == WG_OK);
    FUZZ_CHECK(env->disk_ops->write(env->disk, file, 0, bytes, 0, 7) == WG_OK);
    env->disk_ops->close(env->disk, file);
    wg_buf_unref(bytes);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    struct world world = {.env = test_env_new(), .input = wg_bytes_of(data, size)};
    uint8_t kind = fuzz_byte(&world.input);
    bool needs_disk = kind % 5 == 0 || kind % 5 == 4;
    struct wg_disk *disk = needs_disk ? mem_disk_new(world.env, 1u << 20) : NULL;
    struct wg_backup_key key = whole;
    struct wg_backup_manifest manifest = manifest_of(WG_MANIFEST_S3, 2);
    world.env->wall_ms = 1000000;
    world.layout.dialect = (kind & 8u) != 0 ? WG_MANIFEST_STORE : WG_MANIFEST_S3;
    key.node = (kind & 16u) != 0 ? WG_BACKUP_ANY : 0;
    if (needs_disk) {
        make_file(world.env);
    }
    struct wg_backup_task *task;
    switch (kind % 5) {
    case 0:
        task = wg_backup_save(world.env, &world.layout, &manifest, NULL, 0, &source, 1);
        break;
    case 1:
        task = wg_backup_mark_failed(world.env, &world.layout, &manifest, "why");
        break;
    case 2:
        task = wg_backup_find(world.env, &world.layout, key);
        break;
    case 3:
        task = wg_backup_delete(world.env, &world.layout, key);
        break;
    default:
        task = fetch(&world, kind);
    }
    run(&world, task);
    wg_backup_task_free(task);
    if (needs_disk) {
        mem_disk_free(disk);
    }
    test_env_free(world.env);
    return 0;
}
