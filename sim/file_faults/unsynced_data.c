/* An undo log for each file: its durable length, and the durable contents of every sector that has
 * been overwritten or cut off since. So an append costs no memory, and a sync copies nothing.
 *
 * A change that was not announced, or that cannot be saved, survives a power loss. The model may
 * thus miss a loss, but it never invents one. */
#include "sim/file_faults/unsynced_data.h"

#include "sim/base/memory.h"
#include "waggle/base/hash.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SECTOR SIM_SECTOR_BYTES
#define SECTORS_PER_READ 16
#define MAPPED_BYTES_MAX (64 << 20) /* stores beyond this offset of a mapped file always survive */

struct sim_unsynced_file {
    struct sim_unsynced_file *next;
    dev_t device;
    ino_t inode;
    int64_t durable;  /* length after a power loss that keeps nothing */
    int64_t shortest; /* length since then; less than `durable` after a truncation */
    int64_t finished; /* length at the last sync; a power loss may leave a torn append behind it */
    uint8_t **saved;  /* by sector below `durable`; NULL = unchanged */
    bool is_mapped;
};

static int64_t min(int64_t a, int64_t b) { return a < b ? a : b; }
static int64_t sectors_in(int64_t bytes) { return (bytes + SECTOR - 1) / SECTOR; }

uint64_t sim_crash_choose(struct sim_crash *crash, uint64_t most) {
    uint64_t drawn = wg_hash_mix(wg_hash_mix(crash->seed, ++crash->draws), crash->seed);
    return crash->tears ? (drawn >> 16) % (most + 1) : 0;
}

/* --- the list --------------------------------------------------------------------------------- */

static struct sim_unsynced_file *find(const struct sim_unsynced_data *data,
                                      const struct stat *inode) {
    struct sim_unsynced_file *file = data->files;
    while (file != NULL && (file->inode != inode->st_ino || file->device != inode->st_dev)) {
        file = file->next;
    }
    return file;
}

static void set_durable(struct sim_unsynced_file *file, int64_t length) {
    for (int64_t i = 0; file->saved != NULL && i < sectors_in(file->durable); i++) {
        free(file->saved[i]);
    }
    free(file->saved);
    file->saved = NULL;
    file->durable = file->shortest = length;
}

static struct sim_unsynced_file *find_or_add(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    if (stat(path, &inode) != 0 || !S_ISREG(inode.st_mode)) {
        return NULL;
    }
    struct sim_unsynced_file *file = find(data, &inode);
    if (file == NULL) {
        file = sim_must_alloc(sizeof *file);
        *file = (struct sim_unsynced_file){.next = data->files,
                                           .device = inode.st_dev,
                                           .inode = inode.st_ino,
                                           .durable = inode.st_size,
                                           .shortest = inode.st_size,
                                           .finished = inode.st_size};
        data->files = file;
    }
    return file;
}

static void remove_file(struct sim_unsynced_data *data, struct sim_unsynced_file *file) {
    struct sim_unsynced_file **link = &data->files;
    while (*link != file) {
        link = &(*link)->next;
    }
    *link = file->next;
    set_durable(file, 0);
    free(file);
}

void sim_unsynced_forget(struct sim_unsynced_data *data, const struct stat *inode) {
    struct sim_unsynced_file *file = find(data, inode);
    if (file != NULL) {
        remove_file(data, file);
    }
}

void sim_unsynced_move(struct sim_unsynced_data *data, const struct stat *from,
                       const struct stat *to) {
    sim_unsynced_forget(data, to);
    struct sim_unsynced_file *file = find(data, from);
    if (file != NULL) {
        file->device = to->st_dev;
        file->inode = to->st_ino;
    }
}

void sim_unsynced_free(struct sim_unsynced_data *data) {
    while (data->files != NULL) {
        remove_file(data, data->files);
    }
}

/* --- changes ---------------------------------------------------------------------------------- */

static void save(struct sim_unsynced_file *file, const char *path, int64_t from, int64_t to) {
    to = min(to, file->durable);
    int fd = from < to ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0) {
        return;
    }
    if (file->saved == NULL) {
        file->saved = sim_must_zeros((size_t)sectors_in(file->durable) * sizeof *file->saved);
    }
    for (int64_t first = from / SECTOR; first < sectors_in(to); first += SECTORS_PER_READ) {
        uint8_t block[SECTORS_PER_READ * SECTOR] = {0};
        int64_t count = min(SECTORS_PER_READ, sectors_in(to) - first);
        ssize_t got = pread(fd, block, (size_t)(count * SECTOR), first * SECTOR);
        for (int64_t i = 0; i * SECTOR < got; i++) {
            if (file->saved[first + i] == NULL) {
                file->saved[first + i] = memcpy(sim_must_alloc(SECTOR), block + i * SECTOR, SECTOR);
            }
        }
    }
    close(fd);
}

bool sim_unsynced_covers(const struct sim_unsynced_data *data, const struct stat *inode,
                         int64_t offset) {
    const struct sim_unsynced_file *file = find(data, inode);
    return file != NULL && (offset < 0 || offset >= file->durable);
}

void sim_unsynced_write(struct sim_unsynced_data *data, const char *path, int64_t offset,
                        int64_t bytes) {
    struct sim_unsynced_file *file = find_or_add(data, path);
    if (file != NULL && offset >= 0 && offset < file->durable) {
        save(file, path, offset, offset + min(bytes, file->durable));
    }
}

void sim_unsynced_truncate(struct sim_unsynced_data *data, const char *path, int64_t length) {
    struct sim_unsynced_file *file = find_or_add(data, path);
    if (file != NULL && length >= 0) {
        save(file, path, length, file->durable);
        file->shortest = min(file->shortest, length);
        file->finished = min(file->finished, length);
    }
}

void sim_unsynced_map(struct sim_unsynced_data *data, const char *path) {
    struct sim_unsynced_file *file = find_or_add(data, path);
    if (file != NULL) {
        file->is_mapped = true;
        save(file, path, 0, MAPPED_BYTES_MAX);
    }
}

void sim_unsynced_sync(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    if (path == NULL) {
        sim_unsynced_free(data);
        return;
    }
    struct sim_unsynced_file *file = stat(path, &inode) == 0 ? find(data, &inode) : NULL;
    if (file != NULL) {
        bool is_mapped = file->is_mapped;
        remove_file(data, file);
        if (is_mapped) {
            sim_unsynced_map(data, path);
        }
    }
}

/* --- power loss ------------------------------------------------------------------------------- */

static bool restore(const struct sim_unsynced_file *file, int fd, int64_t sector) {
    size_t bytes = (size_t)min(SECTOR, file->durable - sector * SECTOR);
    return pwrite(fd, file->saved[sector], bytes, sector * SECTOR) == (ssize_t)bytes;
}

/* An append survives up to a sector boundary, or completely. */
static int64_t choose_length(struct sim_crash *crash, int64_t least, int64_t most) {
    if (most <= least) {
        return least;
    }
    int64_t first = least / SECTOR;
    int64_t kept = (int64_t)sim_crash_choose(crash, (uint64_t)(sectors_in(most) - first));
    return kept == 0 ? least : min(most, (first + kept) * SECTOR);
}

/* Restores sectors, and returns the length that the file is left with. */
static int64_t roll_back(const struct sim_unsynced_file *file, int fd, int64_t length,
                         struct sim_crash *crash) {
    bool is_truncated = file->shortest < file->durable;
    bool undoes_truncation = is_truncated && sim_crash_choose(crash, 1) == 0;
    int64_t base = is_truncated && !undoes_truncation ? file->shortest : file->durable;
    int64_t least = base, most = undoes_truncation ? base : length;
    for (int64_t i = 0; file->saved != NULL && i < sectors_in(base); i++) {
        int64_t end = (i + 1) * SECTOR;
        if (file->saved[i] == NULL) {
            continue;
        }
        bool is_lost = (undoes_truncation && end > file->shortest) || !sim_crash_choose(crash, 1);
        is_lost = is_lost && restore(file, fd, i);
        /* A sector is written as a whole, together with what was appended within it. */
        if (end > base && is_lost) {
            most = base;
        } else if (end > base) {
            least = min(end, length);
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

void sim_unsynced_crash(struct sim_unsynced_data *data, const char *path, struct sim_crash *crash) {
    struct stat inode;
    struct sim_unsynced_file *file = lstat(path, &inode) == 0 ? find(data, &inode) : NULL;
    int fd = file == NULL ? -1 : open_for_writing(path, inode.st_mode & ALLPERMS);
    if (fd < 0) {
        return;
    }
    int64_t length = roll_back(file, fd, inode.st_size, crash);
    if (ftruncate(fd, length) != 0) {
        length = inode.st_size;
    }
    close(fd);
    file->finished = crash->tears ? min(file->finished, length) : length;
    file->is_mapped = false;
    set_durable(file, length);
}

/* The end of the last complete line behind `from`; `from` without one, or in a binary file. */
static int64_t last_line_end(int fd, int64_t from, int64_t length) {
    char block[8 * SECTOR];
    while (length > from) {
        int64_t start = length - min(length - from, (int64_t)sizeof block);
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
    const struct sim_unsynced_file *file = lstat(path, &inode) == 0 ? find(data, &inode) : NULL;
    int fd = file == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return -1;
    }
    int64_t length = last_line_end(fd, file->finished, inode.st_size);
    close(fd);
    return length < inode.st_size || length == 0 ? length : -1;
}
