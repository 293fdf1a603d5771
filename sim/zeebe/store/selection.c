/* See selection.h. */
#include "sim/zeebe/store/selection.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

static __attribute__((format(printf, 3, 4))) wg_status
fail(struct store_catalog *catalog, wg_status status, const char *format, ...) {
    va_list values;
    va_start(values, format);
    vsnprintf(catalog->reason, sizeof catalog->reason, format, values);
    va_end(values);
    return status;
}

/* Why none of the manifests from `first` on, which are those of one partition, is completed. */
static wg_status explain_absence(struct store_catalog *catalog, uint32_t first,
                                 struct wg_backup_key key) {
    bool any = catalog->count > first;
    for (uint32_t i = first; i < catalog->count; i++) {
        if (catalog->manifests[i].deleted) {
            return fail(catalog, WG_NOT_FOUND, "partition %" PRIu64 ": the backup is DELETED",
                        key.partition);
        }
    }
    struct wg_backup_key everywhere = {WG_BACKUP_ANY, WG_BACKUP_ANY, key.checkpoint};
    if (!any && store_catalog_add(catalog, everywhere) != WG_IO &&
        store_catalog_has_unknown_layout(catalog)) {
        return WG_UNSUPPORTED;
    }
    const char *elsewhere = catalog->survey.elsewhere;
    return fail(catalog, WG_NOT_FOUND, "there is no %sbackup %" PRIu64 " of partition %" PRIu64
                "%s%.300s", any ? "completed " : "", key.checkpoint, key.partition,
                elsewhere[0] == 0 ? "" : "; check the base path: the store also contains ",
                elsewhere);
}

static wg_status find_partition(struct store_catalog *catalog, struct wg_backup_key key,
                                uint32_t partitions, struct store_selection *selection) {
    uint32_t first = catalog->count;
    bool any = false;
    wg_status status = store_catalog_add(catalog, key);
    for (uint32_t i = first; i < catalog->count && status != WG_IO; i++) {
        const struct wg_backup_manifest *copy = &catalog->manifests[i];
        if (copy->status == WG_BACKUP_COMPLETED && copy->number_of_partitions != partitions) {
            return fail(catalog, WG_INVALID,
                        "the backup has %" PRIu32 " partitions, the configuration %" PRIu32,
                        copy->number_of_partitions, partitions);
        }
        any = any || copy->status == WG_BACKUP_COMPLETED;
    }
    if (!any) {
        return status != WG_OK ? status : explain_absence(catalog, first, key);
    }
    if (status == WG_CORRUPT) {
        memcpy(selection->unreadable, catalog->reason, sizeof selection->unreadable);
    }
    return WG_OK;
}

/* A segment is called GROUP-partition-P-N.log. NULL: the group is that of another tenant. */
static const char *root_of(struct wg_bytes segment) {
    char name[WG_MANIFEST_MAX_NAME + 1];
    snprintf(name, sizeof name, "%.*s", (int)segment.len, (const char *)segment.ptr);
    const char *end = strstr(name, "-partition-");
    if (end == NULL || strncmp(name, "raft-", 5) == 0) {
        return STORE_ROOT_UP_TO_8_9;
    }
    name[end - name] = 0;
    return strcmp(name, STORE_ROOT_FROM_8_10) == 0 ? STORE_ROOT_FROM_8_10 : NULL;
}

static wg_status find_root(struct store_catalog *catalog, const struct wg_backup_manifest *copy,
                           struct store_selection *selection) {
    for (uint32_t i = 0; i < copy->segments.count; i++) {
        struct wg_bytes name = copy->segments.files[i].name;
        const char *root = root_of(name);
        if (root == NULL) {
            return fail(catalog, WG_UNSUPPORTED,
                        "segment %.*s belongs to a physical tenant other than `default`; physical "
                        "tenants are not supported",
                        (int)name.len, (const char *)name.ptr);
        }
        if (selection->root != NULL && strcmp(selection->root, root) != 0) {
            return fail(catalog, WG_UNSUPPORTED,
                        "the backup mixes the segment names of 8.10 with older ones, as during an "
                        "upgrade; that is not supported");
        }
        selection->root = root;
    }
    return WG_OK;
}

wg_status store_select(struct store_catalog *catalog, const struct store_placement *placement,
                       uint64_t id, struct store_selection *ret_selection) {
    wg_status status = WG_OK;
    *ret_selection = (struct store_selection){0};
    /* A broker without partitions needs nothing, but a wrong ID must not pass there either. */
    for (uint32_t i = 0; status == WG_OK && (i < placement->own_count || i == 0); i++) {
        struct wg_backup_key key = {WG_BACKUP_ANY,
                                    placement->own_count == 0 ? 1 : placement->own[i], id};
        status = find_partition(catalog, key, placement->partitions.value, ret_selection);
    }
    ret_selection->copies = sim_must(calloc(catalog->count + 1, sizeof *ret_selection->copies));
    for (uint32_t i = 0; status == WG_OK && placement->own_count > 0 && i < catalog->count; i++) {
        const struct wg_backup_manifest *copy = &catalog->manifests[i];
        if (copy->status == WG_BACKUP_COMPLETED) {
            status = find_root(catalog, copy, ret_selection);
            ret_selection->copies[ret_selection->count++] =
                (struct wg_restore_copy){copy, store_catalog_locate(catalog, copy)};
        }
    }
    if (ret_selection->root == NULL) {
        ret_selection->root = STORE_ROOT_UP_TO_8_9;
    }
    return status;
}
