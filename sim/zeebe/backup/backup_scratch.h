/* Files of a backup, one at a time in a temporary file without a name, so that a backup of any size
 * can be looked into with little memory, and nothing is left behind however the process ends. */
#ifndef SIM_CLI_BACKUP_SCRATCH_H
#define SIM_CLI_BACKUP_SCRATCH_H

#include "sim/zeebe/formats/stream_window.h"
#include "sim/zeebe/store/store.h"
#include "waggle/codec/backup_manifest.h"

#include "waggle/backup/backup_task.h"

struct cli_scratch {
    struct wg_env *env; /* whose disk has that file alone */
    struct store *store;
    struct wg_backup_layout layout;
    const char *folder; /* not NULL: the files are read from there, and the store is not used */
    int file;
    FILE *in; /* the file that was fetched last, or NULL */
    uint64_t size;
    struct cli_window window;
    /* Not empty: the store or TMPDIR has failed, which says nothing about the backup. No further
     * file is fetched. */
    char failure[STORE_REASON_BYTES + 100];
};

/* False after a complaint. */
bool cli_scratch_open(struct cli_scratch *scratch, struct wg_env *env);
void cli_scratch_close(struct cli_scratch *scratch);
/* Fetches one file of a completed backup, which can be read until the next one is. NULL, or
 * why there is none; valid until the next call. */
const char *cli_scratch_fetch(struct cli_scratch *scratch, const struct wg_backup_manifest *backup,
                              const struct wg_backup_file *file, bool of_snapshot);
/* As cli_window_at, in that file. An error sets `failure`. */
struct wg_bytes cli_scratch_read(struct cli_scratch *scratch, uint64_t offset, uint32_t len);
/* Closes that file, if there is one. */
void cli_scratch_release(struct cli_scratch *scratch);

#endif
