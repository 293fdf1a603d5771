/* Names of a backup's objects, P = partition, X = checkpoint, N = node:
 *
 *   S3     [BASE/]P/X/N/manifest.json           [BASE/]P/X/N/{snapshot|segments}/FILE
 *   store  [BASE/]manifests/P/X/N/manifest.json [BASE/]contents/P/X/N/{snapshot|segments}/FILE */
#ifndef WG_BACKUP_NAMES_H
#define WG_BACKUP_NAMES_H

#include "waggle/backup/backup_task.h"

struct backup_names {
    enum wg_manifest_dialect dialect;
    struct wg_text base; /* "" or "BASE/" */
};

enum backup_set { BACKUP_SNAPSHOT, BACKUP_SEGMENTS };

/* Each writes a name into `key`, ending in NUL. */
void backup_manifest_key(const struct backup_names *names, struct wg_backup_key backup,
                         struct wg_text *key);
void backup_file_key(const struct backup_names *names, struct wg_backup_key backup,
                     enum backup_set set, struct wg_bytes file, struct wg_text *key);
/* What the names of manifests, or of the files, of all meant backups begin with: the order is
 * partition, checkpoint, node, and it ends before the first that may be any. */
void backup_manifest_prefix(const struct backup_names *names, struct wg_backup_key backup,
                            struct wg_text *key);
void backup_content_prefix(const struct backup_names *names, struct wg_backup_key backup,
                           struct wg_text *key);
/* Which backup a manifest's name is of; false: it is no manifest's. */
bool backup_read_manifest_key(const struct backup_names *names, const char *key,
                              struct wg_backup_key *ret_backup);
bool backup_key_means(struct wg_backup_key meant, struct wg_backup_key backup);

#endif
