/* Applies a power loss to the contents of one file (unsynced_data.h). */
#include "sim/sinks/file_faults/folder_image.h"
#include "sim/sinks/file_faults/unsynced_file.h"
#include "waggle/base/hash.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#define SECTOR SIM_SECTOR_BYTES

uint64_t sim_crash_choose(struct sim_crash *crash, uint64_t most) {
    uint64_t drawn = wg_hash_mix(wg_hash_mix(crash->seed, ++crash->draws), crash->seed);
    return crash->tears ? (drawn >> 16) % (most + 1) : 0;
}

/* `saved` is NULL for zeros, and then a hole stays a hole. */
static bool restore(struct sim_holes *holes, int64_t sector, const uint8_t *saved, int64_t length) {
    static const uint8_t zeros[SECTOR];
    size_t bytes = (size_t)sim_shorter(SECTOR, length - sector * SECTOR);
    return (saved == NULL && sim_is_hole(holes, sector)) ||
           pwrite(holes->fd, saved == NULL ? zeros : saved, bytes, sector * SECTOR) ==
               (ssize_t)bytes;
}

/* An append survives up to a sector boundary, or completely. */
static int64_t choose_length(struct sim_crash *crash, int64_t least, int64_t most) {
    if (most <= least) {
        return least;
    }
    int64_t first = least / SECTOR;
    int64_t kept = (int64_t)sim_crash_choose(crash, (uint64_t)(sim_sectors_in(most) - first));
    return kept == 0 ? least : sim_shorter(most, (first + kept) * SECTOR);
}

/* Restores sectors, and returns the length that the file is left with. */
static int64_t roll_back(const struct sim_unsynced_file *file, int fd, int64_t length,
                         struct sim_crash *crash) {
    bool is_truncated = file->shortest < file->durable;
    bool undoes_truncation = is_truncated && sim_crash_choose(crash, 1) == 0;
    int64_t base = is_truncated && !undoes_truncation ? file->shortest : file->durable;
    int64_t least = base, most = undoes_truncation ? base : length;
    struct sim_holes holes = {.fd = fd};
    for (int64_t i = 0; i < sim_shorter(file->sector_count, sim_sectors_in(base)); i++) {
        const struct sim_sector *sector = &file->sectors[i];
        int64_t end = (i + 1) * SECTOR;
        if (!sector->is_changed) {
            continue;
        }
        bool is_lost = (undoes_truncation && end > file->shortest) || sector->is_dropped ||
                       !sim_crash_choose(crash, 1);
        is_lost = is_lost && restore(&holes, i, sector->saved, file->durable);
        /* A sector is written as a whole, together with what was appended within it. */
        if (end > base && is_lost) {
            most = base;
        } else if (end > base) {
            least = sim_shorter(end, length);
        }
    }
    return choose_length(crash, least, most);
}

/* Also a file that its owner has made read-only. */
static int open_for_writing(const char *path, mode_t mode) {
    if ((mode & S_IWUSR) != 0) {
        return open(path, O_WRONLY | O_CLOEXEC);
    }
    chmod(path, mode | S_IWUSR);
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    chmod(path, mode);
    return fd;
}

/* Replaces the name with a copy, so that a file outside the folder is never changed. */
static bool detach(struct sim_unsynced_data *data, const char *path) {
    struct stat copy;
    int original = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    if (original < 0) {
        return false;
    }
    bool is_copied =
        unlink(path) == 0 && sim_image_copy_entry(original, path, -1) && lstat(path, &copy) == 0;
    close(original);
    if (is_copied) {
        sim_unsynced_forget(data, &copy);
    }
    return is_copied;
}

bool sim_unsynced_has_changes(const struct sim_unsynced_data *data, const struct stat *inode) {
    const struct sim_unsynced_file *file = sim_unsynced_find(data, inode);
    bool has_changes = file != NULL && file->durable != inode->st_size;
    for (int64_t i = 0; file != NULL && i < file->sector_count; i++) {
        has_changes |= file->sectors[i].is_changed;
    }
    return has_changes;
}

void sim_unsynced_crash(struct sim_unsynced_data *data, const char *path, struct sim_crash *crash) {
    struct stat inode;
    struct sim_unsynced_file *file =
        lstat(path, &inode) == 0 ? sim_unsynced_find(data, &inode) : NULL;
    bool is_shared = file != NULL && file->has_been_out && inode.st_nlink > 1;
    if (file == NULL || (is_shared && !detach(data, path))) {
        return;
    }
    int fd = open_for_writing(path, inode.st_mode & ALLPERMS);
    if (fd < 0) {
        return;
    }
    /* The length of a mapped file is set first, and its pages reach the disk in any order. */
    if (file->is_mapped && inode.st_size > file->durable && sim_crash_choose(crash, 1) == 1) {
        sim_undo_sync(file, path, inode.st_size, 0, 0);
    } else if (file->is_mapped) {
        inode.st_size = sim_shorter(inode.st_size, file->durable);
    }
    int64_t length = roll_back(file, fd, inode.st_size, crash);
    if (ftruncate(fd, length) != 0) {
        length = inode.st_size;
    }
    close(fd);
    file->is_out = is_shared;
    if (!is_shared) {
        file->finished = crash->tears ? sim_shorter(file->finished, length) : length;
        file->is_mapped = file->has_been_out = false;
        sim_undo_reset(file, length);
    }
}

/* The end of the last complete line behind `from`; `from` without one, or in a binary file. */
static int64_t last_line_end(int fd, int64_t from, int64_t length) {
    char block[8 * SECTOR];
    while (length > from) {
        int64_t start = length - sim_shorter(length - from, (int64_t)sizeof block);
        ssize_t got = pread(fd, block, (size_t)(length - start), start);
        if (got <= 0 || memchr(block, '\0', (size_t)got) != NULL) {
            break;
        }
        const char *feed = memrchr(block, '\n', (size_t)got);
        if (feed != NULL) {
            return start + (feed - block) + 1;
        }
        length = start;
    }
    return from;
}

int64_t sim_unsynced_finished_length(const struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    const struct sim_unsynced_file *file =
        lstat(path, &inode) == 0 ? sim_unsynced_find(data, &inode) : NULL;
    int fd = file == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return -1;
    }
    int64_t length = last_line_end(fd, file->finished, inode.st_size);
    close(fd);
    return length < inode.st_size || length == 0 ? length : -1;
}
