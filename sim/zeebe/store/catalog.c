/* See catalog.h. */
#include "sim/zeebe/store/catalog.h"

#include "sim/base/memory.h"
#include "sim/zeebe/store/run_task.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { RETRIES = 3, FIRST_PAUSE_US = 200000 };

static void *resized(void *items, size_t count, size_t size) {
    items = sim_must_realloc(items, (count + 1) * size);
    return items;
}

/* --- manifests -------------------------------------------------------------------------------- */

/* A search whose listings are also surveyed. */
struct search {
    struct store_catalog *catalog;
    struct wg_backup_task *task;
};

static enum wg_backup_step search_next(void *ctx, wg_time now, struct wg_store_call *ret_call,
                                       wg_time *ret_wake) {
    return wg_backup_task_next(((struct search *)ctx)->task, now, ret_call, ret_wake);
}

static void search_answer(void *ctx, wg_time now, const struct wg_store_answer *answer) {
    struct search *search = ctx;
    const char *base = search->catalog->layout.base;
    size_t skip = base[0] == 0 ? 0 : strlen(base) + 1;
    for (uint32_t i = 0; answer->result == WG_STORE_OK && i < answer->name_count; i++) {
        if (strlen(answer->names[i]) >= skip) {
            store_survey_add(&search->catalog->survey, answer->names[i] + skip);
        }
    }
    wg_backup_task_answer(search->task, now, answer);
}

static bool has_copy(const struct wg_backup_manifest *manifests, uint32_t count,
                     const struct wg_backup_manifest *copy) {
    for (uint32_t i = 0; i < count; i++) {
        if (manifests[i].checkpoint_id == copy->checkpoint_id &&
            manifests[i].partition_id == copy->partition_id &&
            manifests[i].node_id == copy->node_id) {
            return true;
        }
    }
    return false;
}

static wg_status add_layout(struct store_catalog *catalog, enum wg_manifest_dialect dialect,
                            struct wg_backup_key key) {
    struct wg_backup_layout layout = catalog->layout;
    layout.dialect = dialect;
    struct search search = {catalog, wg_backup_find(catalog->env, &layout, key)};
    catalog->finds = resized(catalog->finds, catalog->find_count, sizeof(struct wg_backup_task *));
    catalog->finds[catalog->find_count++] = search.task;
    store_run(catalog->store, catalog->env,
              &(struct store_work){&search, search_next, search_answer});
    uint32_t count, known = catalog->count;
    const struct wg_backup_manifest *found = wg_backup_task_found(search.task, &count);
    catalog->manifests = resized(catalog->manifests, (size_t)known + count, sizeof *found);
    for (uint32_t i = 0; i < count; i++) {
        if (!has_copy(catalog->manifests, known, &found[i])) {
            catalog->manifests[catalog->count++] = found[i];
        }
    }
    const char *reason;
    wg_status status = wg_backup_task_status(search.task, &reason);
    if (status != WG_OK) {
        snprintf(catalog->reason, sizeof catalog->reason, "%s", reason);
    }
    return status == WG_OK || status == WG_CORRUPT ? status : WG_IO;
}

wg_status store_catalog_add(struct store_catalog *catalog, struct wg_backup_key key) {
    catalog->survey.is_folder = catalog->layout.dialect == WG_MANIFEST_STORE;
    wg_status split = add_layout(catalog, WG_MANIFEST_STORE, key);
    wg_status flat = split == WG_IO ? WG_OK : add_layout(catalog, WG_MANIFEST_S3, key);
    return flat != WG_OK ? flat : split;
}

bool store_catalog_has_unknown_layout(struct store_catalog *catalog) {
    const char *name = store_survey_unknown_layout(&catalog->survey);
    if (name != NULL) {
        snprintf(catalog->reason, sizeof catalog->reason,
                 "the store has an unknown layout, or the base path is wrong: it contains %.300s; "
                 "expected [manifests/]PARTITION/ID/NODE/manifest.json",
                 name);
    }
    return name != NULL;
}

void store_catalog_free(struct store_catalog *catalog) {
    for (uint32_t i = 0; i < catalog->find_count; i++) {
        wg_backup_task_free(catalog->finds[i]);
    }
    free(catalog->finds);
    free(catalog->manifests);
}

/* --- files ------------------------------------------------------------------------------------ */

static bool is_from_8_9_on(struct wg_bytes version) {
    char text[80], *end;
    snprintf(text, sizeof text, "%.*s", (int)version.len,
             version.len > 0 ? (const char *)version.ptr : "");
    unsigned long major = strtoul(text, &end, 10);
    return major > 8 || (major == 8 && *end == '.' && strtoul(end + 1, NULL, 10) >= 9);
}

/* 1 or 0; -1 if the store does not say. */
static int has_files(struct store_catalog *catalog, const struct wg_backup_manifest *manifest,
                     enum wg_manifest_dialect dialect) {
    const char *base = catalog->layout.base;
    char prefix[STORE_KEY_BYTES];
    struct wg_store_answer answer;
    snprintf(prefix, sizeof prefix, "%s%s%s%" PRIu32 "/%" PRId64 "/%" PRIu32 "/segments/", base,
             base[0] == 0 ? "" : "/", dialect == WG_MANIFEST_STORE ? "contents/" : "",
             manifest->partition_id, manifest->checkpoint_id, manifest->node_id);
    struct wg_store_call call = {.kind = WG_STORE_LIST, .key = prefix};
    store_call(catalog->store, &call, &answer);
    for (unsigned retry = 0; retry < RETRIES && (answer.result == WG_STORE_UNAVAILABLE ||
                                                 answer.result == WG_STORE_UNKNOWN);
         retry++) {
        usleep((unsigned)FIRST_PAUSE_US << retry);
        store_call(catalog->store, &call, &answer);
    }
    return answer.result != WG_STORE_OK ? -1 : answer.name_count > 0;
}

/* The version of the broker that took the backup decides, wherever the manifest is. Patch releases
 * may have changed the layout too, so files that are only in the other place count as well. */
enum wg_manifest_dialect store_catalog_locate(struct store_catalog *catalog,
                                              const struct wg_backup_manifest *manifest) {
    bool split = manifest->dialect == WG_MANIFEST_STORE || is_from_8_9_on(manifest->broker_version);
    enum wg_manifest_dialect expected = split ? WG_MANIFEST_STORE : WG_MANIFEST_S3;
    enum wg_manifest_dialect other = split ? WG_MANIFEST_S3 : WG_MANIFEST_STORE;
    return has_files(catalog, manifest, expected) == 0 && has_files(catalog, manifest, other) == 1
               ? other
               : expected;
}
