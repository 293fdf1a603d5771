/* Backups as an operator sees them: what the manifests of all partitions and brokers add up to. */
#ifndef SIM_CLI_BACKUP_STATES_H
#define SIM_CLI_BACKUP_STATES_H

#include "waggle/codec/backup_manifest.h"

#include <jansson.h>
#include <stdio.h>

/* One id. The manifests belong to the list that it was made from. */
struct cli_backup {
    int64_t id;
    const char *state; /* "COMPLETED", "INCOMPLETE" ... */
    uint32_t partitions;
    /* Best copy of partition i + 1, NULL = there is none. */
    const struct wg_backup_manifest **best;
};

struct cli_backups {
    struct cli_backup *items; /* by id */
    uint32_t count;
};

struct cli_backups cli_backups_of(const struct wg_backup_manifest *manifests, uint32_t count);
void cli_backups_free(struct cli_backups *backups);
/* NULL: there is none. */
const struct cli_backup *cli_backup_by_id(const struct cli_backups *backups, uint64_t id);
/* The newest backup that is neither deleted nor probably still being taken; or NULL. */
const struct cli_backup *cli_newest_due_backup(const struct cli_backups *backups);

const char *cli_backup_status_name(enum wg_backup_status status);
/* As the management API of Zeebe shows it. */
json_t *cli_backup_json(const struct cli_backup *backup);
void cli_backup_print_list(const struct cli_backups *backups, FILE *out);
void cli_backup_print(const struct cli_backup *backup, FILE *out);

#endif
