/* The backups in a real store, which may hold both layouts (P partition, X backup, N node):
 *
 *   split  manifests/P/X/N/manifest.json  contents/P/X/N/{snapshot|segments}/FILE
 *   flat   P/X/N/manifest.json            P/X/N/{snapshot|segments}/FILE
 *
 * The file system store is split; S3 is flat up to 8.8 and split from 8.9. A folder can be a copy
 * of a bucket, so every store is searched for both. */
#ifndef SIM_STORE_CATALOG_H
#define SIM_STORE_CATALOG_H

#include "sim/zeebe/store/survey.h"
#include "waggle/backup/backup_task.h"

struct store_catalog {
    struct store *store;
    struct wg_env *env;
    struct wg_backup_layout layout; /* its dialect only tells a folder from a bucket */
    /* One for each copy. Of a copy that is in both layouts, the split one counts. */
    struct wg_backup_manifest *manifests;
    uint32_t count;
    struct store_survey survey; /* of the names that were listed */
    char reason[STORE_REASON_BYTES];
    struct wg_backup_task **finds; /* own what the manifests refer to */
    uint32_t find_count;
};

/* Adds the copies that `key` means. With any partition the whole store is listed. CORRUPT: a
 * manifest is unreadable, and the others were added. IO: the store cannot be read. Both set
 * catalog->reason. */
wg_status store_catalog_add(struct store_catalog *catalog, struct wg_backup_key key);
/* The layout in which the files of a copy are stored. */
enum wg_manifest_dialect store_catalog_locate(struct store_catalog *catalog,
                                              const struct wg_backup_manifest *manifest);
/* After the whole store was listed: true, with catalog->reason, if it has an unknown layout. */
bool store_catalog_has_unknown_layout(struct store_catalog *catalog);
void store_catalog_free(struct store_catalog *catalog);

#endif
