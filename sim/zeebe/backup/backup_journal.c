/* The journal of a backup: segments that join each other up to the checkpoint. What stands behind
 * it was perhaps being written when it was saved, and a restore cuts it off. */
#include "sim/zeebe/backup/backup_verify.h"

#include "sim/base/memory.h"
#include "waggle/base/bytes.h"
#include "waggle/journal/journal_verify.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct reading {
    struct cli_backup_check *check;
    struct segment *segments; /* in the order of their numbers */
    bool behind_cut;
};

struct segment {
    const struct wg_backup_file *file;
    uint64_t number;
    bool missing;
};

/* Of "<journal>-<number>.log"; 0 if it is none. */
static uint64_t number_of(struct wg_bytes name) {
    uint64_t number = 0;
    uint64_t unit = 1;
    uint32_t at = name.len;
    if (at < 4 || memcmp(name.ptr + at - 4, ".log", 4) != 0) {
        return 0;
    }
    for (at -= 4; at > 0 && name.ptr[at - 1] >= '0' && name.ptr[at - 1] <= '9'; at--) {
        if (unit > UINT32_MAX) {
            return 0;
        }
        number += unit * (uint64_t)(name.ptr[at - 1] - '0');
        unit *= 10;
    }
    return at > 1 && name.ptr[at - 1] == '-' ? number : 0;
}

static int by_number(const void *a, const void *b) {
    uint64_t first = ((const struct segment *)a)->number;
    uint64_t second = ((const struct segment *)b)->number;
    return first < second ? -1 : first > second;
}

static struct wg_bytes content(void *ctx, uint32_t file, uint64_t offset, uint32_t len) {
    struct reading *reading = ctx;
    struct segment *segment = &reading->segments[file];
    if (offset == 0) {
        segment->missing = !cli_backup_fetch(reading->check, segment->file, false);
    }
    return segment->missing ? wg_bytes_of(NULL, 0)
                            : cli_scratch_read(reading->check->scratch, offset, len);
}

static void on_entry(void *ctx, const struct wg_verify_entry *entry) {
    struct reading *reading = ctx;
    int64_t cut = reading->check->manifest->checkpoint_position;
    bool has_records = entry->frame.kind == 0;
    reading->behind_cut = reading->behind_cut || (has_records && entry->frame.lowest > cut);
    if (has_records && entry->frame.lowest == cut) {
        reading->check->has_cut = true;
        if (entry->frame.highest != cut) {
            cli_backup_found(reading->check, wg_bytes_of(NULL, 0),
                             "the entry at the checkpoint, %" PRId64 ", also holds later records",
                             cut);
        }
    }
}

static void on_finding(void *ctx, const struct wg_verify_finding *finding) {
    struct reading *reading = ctx;
    const struct segment *segment = &reading->segments[finding->file];
    bool tail = reading->behind_cut || (reading->check->has_cut && finding->ends_file);
    if (!tail && !segment->missing) {
        cli_backup_found(reading->check, segment->file->name, "offset %" PRIu64 ": %s",
                         finding->offset, finding->what);
    }
}

void cli_backup_verify_journal(struct cli_backup_check *check) {
    const struct wg_backup_files *files = &check->manifest->segments;
    struct reading reading = {
        .check = check, .segments = sim_must_zeros((files->count + 1) * sizeof *reading.segments)};
    struct wg_verify_result result = {0};
    for (uint32_t i = 0; i < files->count; i++) {
        reading.segments[i] =
            (struct segment){&files->files[i], number_of(files->files[i].name), false};
        if (reading.segments[i].number == 0) {
            cli_backup_found(check, files->files[i].name, "not a valid segment name");
        }
    }
    qsort(reading.segments, files->count, sizeof *reading.segments, by_number);
    struct wg_verify_source source = {.ctx = &reading,
                                      .files = files->count,
                                      .content = content,
                                      .entry = on_entry,
                                      .finding = on_finding};
    wg_journal_verify(&source, 0, &result);
    if (result.is_unread) {
        snprintf(check->scratch->failure, sizeof check->scratch->failure,
                 WG_VERIFY_FRAME_TOO_LARGE);
    }
    check->first = result.first;
    check->last = result.last;
    /* Reading ends where something is wrong; the other files have to be there all the same. */
    for (uint32_t i = result.files + 1; i < files->count; i++) {
        (void)cli_backup_fetch(check, reading.segments[i].file, false);
    }
    free(reading.segments);
}
