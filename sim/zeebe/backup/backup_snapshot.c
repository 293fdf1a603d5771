/* The snapshot of a backup: each file has the checksum that the list beside it says, and what it
 * holds is older than the checkpoint. */
#include "sim/zeebe/backup/backup_verify.h"

#include "sim/base/memory.h"
#include "waggle/base/bytes.h"
#include "waggle/base/crc32c.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

enum { STEP_BYTES = 1 << 20, MOST_LIST_BYTES = 16 << 20 };

struct sum {
    struct wg_bytes name;
    uint32_t crc;
    bool listed;
};

static bool ends_in(struct wg_bytes name, const char *end) {
    size_t len = strlen(end);
    return name.len >= len && memcmp(name.ptr + name.len - len, end, len) == 0;
}

static uint32_t checksum(struct cli_backup_check *check) {
    struct cli_scratch *scratch = check->scratch;
    uint32_t crc = 0;
    for (uint64_t at = 0; at < scratch->size; at += STEP_BYTES) {
        struct wg_bytes piece = cli_scratch_read(scratch, at, STEP_BYTES);
        crc = wg_crc32c(crc, piece.ptr, piece.len);
    }
    return crc;
}

static void check_metadata(struct cli_backup_check *check, struct wg_bytes name) {
    int64_t cut = check->manifest->checkpoint_position;
    struct wg_bytes text = cli_scratch_read(check->scratch, 0, STEP_BYTES);
    json_t *json = json_loadb((const char *)text.ptr, text.len, 0, NULL);
    const json_t *processed = json_object_get(json, "processedPosition");
    const json_t *followup = json_object_get(json, "lastFollowupEventPosition");
    if (!json_is_integer(processed) || !json_is_integer(followup)) {
        cli_backup_found(check, name, "it lacks the snapshot's positions");
    } else if (json_integer_value(processed) >= cut || json_integer_value(followup) >= cut) {
        cli_backup_found(check, name,
                         "the snapshot contains state from after the checkpoint at %" PRId64, cut);
    }
    json_decref(json);
}

/* One line: NAME, blanks, checksum in hexadecimal digits. */
static void check_line(struct cli_backup_check *check, const char *line, struct sum *sums,
                       uint32_t count, struct wg_bytes list) {
    size_t len = strcspn(line, " \t");
    struct wg_bytes name = wg_bytes_of(line, len);
    char *end;
    unsigned long crc = strtoul(line + len, &end, 16);
    uint32_t i = 0;
    while (i < count && !wg_bytes_equal(sums[i].name, name)) {
        i++;
    }
    if (len == 0 || end == line + len || *end != 0) {
        cli_backup_found(check, list, "a line is not a file name with a checksum");
    } else if (i == count) {
        cli_backup_found(check, name, "the snapshot's file is not in the manifest");
    } else {
        sums[i].listed = true;
        if (sums[i].crc != crc) {
            cli_backup_found(check, name, "its checksum is %08" PRIx32 ", and should be %08lx",
                             sums[i].crc, crc);
        }
    }
}

static void check_list(struct cli_backup_check *check, const struct wg_backup_file *list,
                       struct sum *sums, uint32_t count) {
    if (!cli_backup_fetch(check, list, true)) {
        return;
    }
    if (check->scratch->size > MOST_LIST_BYTES) {
        cli_backup_found(check, list->name, "too large for a list of checksums");
        return;
    }
    struct wg_bytes bytes = cli_scratch_read(check->scratch, 0, MOST_LIST_BYTES);
    char *text = sim_must(strndup(bytes.len > 0 ? (const char *)bytes.ptr : "", bytes.len));
    char *rest = text;
    for (char *line = strsep(&rest, "\r\n"); line != NULL; line = strsep(&rest, "\r\n")) {
        if (line[0] != 0 && line[0] != ';') {
            check_line(check, line, sums, count, list->name);
        }
    }
    free(text);
    for (uint32_t i = 0; i < count; i++) {
        if (!sums[i].listed) {
            cli_backup_found(check, sums[i].name, "the snapshot has no checksum for it");
        }
    }
}

void cli_backup_verify_snapshot(struct cli_backup_check *check) {
    const struct wg_backup_files *files = &check->manifest->snapshot;
    const struct wg_backup_file *list = NULL;
    struct sum *sums = sim_must_zeros((files->count + 1) * sizeof *sums);
    uint32_t count = 0;
    for (uint32_t i = 0; i < files->count; i++) {
        const struct wg_backup_file *file = &files->files[i];
        if (ends_in(file->name, ".checksum")) {
            list = file;
        } else if (cli_backup_fetch(check, file, true)) {
            if (ends_in(file->name, "zeebe.metadata")) {
                check_metadata(check, file->name);
            }
            sums[count++] = (struct sum){file->name, checksum(check), false};
        }
    }
    if (list != NULL) {
        check_list(check, list, sums, count);
    } else if (files->count > 0) {
        cli_backup_found(check, check->manifest->snapshot_id,
                         "the snapshot's checksums are missing");
    }
    free(sums);
}
