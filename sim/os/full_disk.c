/* Recognizes a full disk and ends the run (full_disk.h). */
#include "sim/os/full_disk.h"

#include "sim/base/limit.h"
#include "sim/os/scratch.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/statvfs.h>

#define ADVICE "is full. Free some space, or choose another disk with --out or TMPDIR"
/* File systems reject writes before their last block is used. */
#define MARGIN_BYTES (64u << 10)

bool sim_disk_lacks_space(const char *folder, uint64_t bytes) {
    struct statvfs disk;
    if (statvfs(folder, &disk) != 0 || disk.f_blocks == 0) { /* some have no fixed size */
        return false;
    }
    uint64_t free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize;
    return free_bytes < MARGIN_BYTES || free_bytes - MARGIN_BYTES < bytes ||
           (disk.f_files > 0 && disk.f_favail == 0);
}

const char *sim_find_full_disk(const char *folder) {
    return folder != NULL && sim_disk_lacks_space(folder, 0) ? folder
           : sim_disk_lacks_space(sim_scratch_root(), 0)     ? sim_scratch_root()
                                                             : NULL;
}

void sim_describe_full_disk(const char *path, char *message, size_t size) {
    snprintf(message, size, "the disk with %.300s " ADVICE, path);
}

void sim_stop_for_full_disk(const char *path) {
    char message[SIM_LIMIT_MESSAGE_BYTES];
    sim_describe_full_disk(path, message, sizeof message);
    sim_limit_reached("%s", message);
}

void sim_stop_if_no_space(int error, const char *folder) {
    if (error == ENOSPC || error == EDQUOT) {
        cli_remove_folder(folder);
        sim_stop_for_full_disk(folder);
    }
}

void sim_stop_if_disk_full(const char *folder) {
    const char *full = folder == NULL ? NULL : sim_find_full_disk(folder);
    if (full != NULL) {
        cli_remove_folder(folder);
        sim_stop_for_full_disk(full);
    }
}

bool sim_is_full_disk_error(const char *message) {
    return message != NULL && strstr(message, ADVICE) != NULL;
}
