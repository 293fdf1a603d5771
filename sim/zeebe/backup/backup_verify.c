/* See backup_verify.h. */
#include "sim/zeebe/backup/backup_verify.h"

#include "waggle/base/paths.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

void cli_backup_found(struct cli_backup_check *check, struct wg_bytes file, const char *format,
                      ...) {
    char what[STORE_REASON_BYTES];
    va_list values;
    if (check->scratch->failure[0] != 0) {
        return; /* files are missing for a reason that is not the backup's */
    }
    va_start(values, format);
    vsnprintf(what, sizeof what, format, values);
    va_end(values);
    check->findings++;
    check->finding(check->ctx, check->manifest, file, what);
}

bool cli_backup_fetch(struct cli_backup_check *check, const struct wg_backup_file *file,
                      bool of_snapshot) {
    const char *why = cli_scratch_fetch(check->scratch, check->manifest, file, of_snapshot);
    if (why != NULL) {
        cli_backup_found(check, file->name, "%s", why);
    }
    check->bytes += check->scratch->size;
    return why == NULL;
}

/* The snapshot's index, 0 if there is none. */
static wg_index snapshot_index(struct cli_backup_check *check) {
    char text[64];
    const char *at = text;
    uint64_t numbers[4] = {0};
    struct wg_bytes id = check->manifest->snapshot_id;
    snprintf(text, sizeof text, "%.*s", (int)id.len, id.len > 0 ? (const char *)id.ptr : "");
    for (uint32_t i = 0; i < 4 && id.len > 0; i++) {
        if ((i > 0 && !wg_path_read_word(&at, "-")) || !wg_path_read_number(&at, &numbers[i])) {
            cli_backup_found(check, id,
                             "not a snapshot ID; expected INDEX-TERM-PROCESSED-EXPORTED");
            return 0;
        }
    }
    if (numbers[2] >= (uint64_t)check->manifest->checkpoint_position) {
        cli_backup_found(check, id, "the snapshot is not older than the checkpoint at %" PRId64,
                         check->manifest->checkpoint_position);
    }
    return numbers[0];
}

void cli_backup_verify(struct cli_backup_check *check) {
    const struct wg_bytes whole = {NULL, 0};
    bool empty = check->manifest->snapshot_id.len == 0;
    if (empty != (check->manifest->snapshot.count == 0)) {
        cli_backup_found(check, whole, "the manifest names %s",
                         empty ? "files of a snapshot, but no snapshot"
                               : "a snapshot without files");
    }
    cli_backup_verify_snapshot(check);
    cli_backup_verify_journal(check);
    if (check->manifest->segments.count == 0) {
        cli_backup_found(check, whole, "the backup contains no journal");
        return;
    }
    wg_index index = snapshot_index(check);
    if (check->last >= check->first && check->first > index + 1) {
        cli_backup_found(check, whole,
                         "the journal begins at index %" PRIu64
                         ", and the snapshot ends at %" PRIu64,
                         check->first, index);
    }
    if (!check->has_cut) {
        cli_backup_found(check, whole, "no entry of the journal begins at the checkpoint, %" PRId64,
                         check->manifest->checkpoint_position);
    }
}

static void keep_first_finding(void *ctx, const struct wg_backup_manifest *manifest,
                               struct wg_bytes file, const char *what) {
    char *why = ctx;
    (void)manifest;
    if (why[0] == 0) {
        snprintf(why, STORE_REASON_BYTES, "%.*s%s%s", (int)file.len,
                 file.len > 0 ? (const char *)file.ptr : "", file.len > 0 ? ": " : "", what);
    }
}

wg_status cli_backup_verify_fetched(const struct wg_backup_manifest *manifest, const char *folder,
                                    char why[static STORE_REASON_BYTES]) {
    struct cli_scratch scratch = {.folder = folder};
    struct cli_backup_check check = {
        .scratch = &scratch, .manifest = manifest, .finding = keep_first_finding, .ctx = why};
    why[0] = 0;
    cli_backup_verify(&check);
    cli_scratch_release(&scratch);
    if (check.findings > 0) {
        return WG_CORRUPT;
    }
    snprintf(why, STORE_REASON_BYTES, "%.500s", scratch.failure);
    return why[0] == 0 ? WG_OK : WG_IO;
}
