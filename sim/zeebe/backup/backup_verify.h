/* Looks into completed backups: whether every file is there, can be read, and all of them together
 * are what a restore needs. */
#ifndef SIM_CLI_BACKUP_VERIFY_H
#define SIM_CLI_BACKUP_VERIFY_H

#include "sim/zeebe/backup/backup_scratch.h"

struct cli_backup_check {
    struct cli_scratch *scratch;
    const struct wg_backup_manifest *manifest;
    /* Told of everything that is wrong: the file, or "" for what concerns the whole. */
    void (*finding)(void *ctx, const struct wg_backup_manifest *manifest, struct wg_bytes file,
                    const char *what);
    void *ctx;
    uint32_t findings;
    uint64_t bytes;
    /* of the journal */
    wg_index first, last;
    bool has_cut; /* an entry begins at the checkpoint */
};

void cli_backup_verify(struct cli_backup_check *check);
/* The same checks on files that were fetched into `folder`, which ends with a slash. CORRUPT: `why`
 * is the first finding. IO: a file could not be read. */
wg_status cli_backup_verify_fetched(const struct wg_backup_manifest *manifest, const char *folder,
                                    char why[static STORE_REASON_BYTES]);

/* Pieces of it. */
void cli_backup_found(struct cli_backup_check *check, struct wg_bytes file, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Fetches the file for cli_scratch_read; false: it was complained about. */
bool cli_backup_fetch(struct cli_backup_check *check, const struct wg_backup_file *file,
                      bool of_snapshot);
void cli_backup_verify_journal(struct cli_backup_check *check);
void cli_backup_verify_snapshot(struct cli_backup_check *check);

#endif
