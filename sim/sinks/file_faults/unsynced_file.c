/* Keeps the undo log of one file (unsynced_file.h). */
#include "sim/sinks/file_faults/unsynced_file.h"

#include "sim/base/memory.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SECTOR SIM_SECTOR_BYTES
#define SECTORS_PER_READ 16
#define SECTORS_PER_PAGE (SIM_PAGE_BYTES / SECTOR)

/* Sectors, without `end`. */
struct span {
    int64_t first, end;
};

static int64_t longer(int64_t a, int64_t b) { return a > b ? a : b; }

static struct span pages_of(int64_t from, int64_t to) {
    const int64_t page = SIM_PAGE_BYTES;
    return from < to ? (struct span){from / page * SECTORS_PER_PAGE,
                                     ((to - 1) / page + 1) * SECTORS_PER_PAGE}
                     : (struct span){0, 0};
}

bool sim_is_hole(struct sim_holes *holes, int64_t sector) {
    int64_t at = sector * SECTOR;
    if (at >= holes->data_to) {
        int64_t from = lseek(holes->fd, at, SEEK_DATA);
        holes->data_from = from >= 0 ? from : errno == ENXIO ? INT64_MAX : at;
        int64_t to = from >= 0 ? lseek(holes->fd, from, SEEK_HOLE) : -1;
        holes->data_to = to >= 0 ? to : INT64_MAX;
    }
    return at + SECTOR <= holes->data_from;
}

static struct sim_sector *sector_at(struct sim_unsynced_file *file, int64_t index) {
    int64_t old = file->sector_count;
    if (index >= old) {
        file->sector_count = longer(index + 1, old + old / 2);
        file->sectors =
            sim_must_realloc(file->sectors, (size_t)file->sector_count * sizeof *file->sectors);
        memset(file->sectors + old, 0, (size_t)(file->sector_count - old) * sizeof *file->sectors);
    }
    return &file->sectors[index];
}

static void discard(struct sim_sector *sector) {
    free(sector->saved);
    sector->saved = NULL;
    sector->is_changed = false;
}

void sim_undo_reset(struct sim_unsynced_file *file, int64_t length) {
    for (int64_t i = 0; i < file->sector_count; i++) {
        free(file->sectors[i].saved);
    }
    free(file->sectors);
    file->sectors = NULL;
    file->sector_count = 0;
    file->durable = file->shortest = length;
    file->is_extended = file->has_dropped = false;
}

static void save_block(struct sim_unsynced_file *file, int fd, int64_t first, int64_t count) {
    uint8_t block[SECTORS_PER_READ * SECTOR] = {0};
    ssize_t got = pread(fd, block, (size_t)(count * SECTOR), first * SECTOR);
    for (int64_t i = 0; i * SECTOR < got; i++) {
        struct sim_sector *sector = sector_at(file, first + i);
        if (!sector->is_changed) {
            sector->saved = memcpy(sim_must_alloc(SECTOR), block + i * SECTOR, SECTOR);
            sector->is_changed = true;
        }
    }
}

void sim_undo_save(struct sim_unsynced_file *file, const char *path, int64_t from, int64_t to) {
    to = sim_shorter(to, file->durable);
    struct sim_holes holes = {.fd = from < to ? open(path, O_RDONLY | O_CLOEXEC) : -1};
    if (holes.fd < 0) {
        return;
    }
    bool is_large = to - from > (int64_t)SECTORS_PER_READ * SECTOR;
    for (int64_t at = from / SECTOR, end = sim_sectors_in(to); at < end;) {
        if (is_large && sim_is_hole(&holes, at)) {
            sector_at(file, at++)->is_changed = true;
        } else {
            save_block(file, holes.fd, at, sim_shorter(SECTORS_PER_READ, end - at));
            at += SECTORS_PER_READ;
        }
    }
    close(holes.fd);
}

static bool is_written(const struct sim_unsynced_file *file, struct span synced, int64_t index) {
    return synced.first <= index && index < synced.end &&
           (index >= file->sector_count || !file->sectors[index].is_dropped);
}

/* What the file has gained since its shortest length reads as zeros until it has been written. */
static void commit_length(struct sim_unsynced_file *file, const char *path, int64_t length,
                          struct span synced) {
    int64_t base = file->shortest, used = base % SECTOR;
    if (used > 0 && base < length && !is_written(file, synced, base / SECTOR)) {
        sim_undo_save(file, path, base - 1, base);
        uint8_t *saved = sector_at(file, base / SECTOR)->saved;
        if (saved != NULL) {
            memset(saved + used, 0, (size_t)(SECTOR - used));
        }
    }
    for (int64_t i = sim_sectors_in(base); i < file->sector_count; i++) {
        discard(&file->sectors[i]);
    }
    int64_t end = sim_sectors_in(sim_shorter(length, base + SIM_TRACKED_BYTES_MAX));
    for (int64_t i = sim_sectors_in(base); i < end; i++) {
        if (!is_written(file, synced, i)) {
            sector_at(file, i)->is_changed = true;
        }
    }
    file->durable = file->shortest = file->finished = length;
    file->is_extended = false;
}

void sim_undo_sync(struct sim_unsynced_file *file, const char *path, int64_t size, int64_t from,
                   int64_t to) {
    struct span synced = pages_of(from, sim_shorter(to, size));
    int64_t reached = longer(file->shortest, sim_shorter(size, synced.end * SECTOR));
    commit_length(file, path, file->is_extended || file->is_mapped ? size : reached, synced);
    for (int64_t i = synced.first; i < sim_shorter(synced.end, file->sector_count); i++) {
        if (!file->sectors[i].is_dropped) {
            discard(&file->sectors[i]);
        }
    }
}

void sim_undo_drop(struct sim_unsynced_file *file, int64_t size) {
    int64_t base = file->shortest;
    for (int64_t i = 0; i < sim_shorter(file->sector_count, sim_sectors_in(base)); i++) {
        file->sectors[i].is_dropped |= file->sectors[i].is_changed;
    }
    int64_t end = sim_sectors_in(sim_shorter(size, base + SIM_TRACKED_BYTES_MAX));
    for (int64_t i = base / SECTOR; base < size && i < end; i++) {
        sector_at(file, i)->is_dropped = true;
    }
    file->has_dropped = true;
}

void sim_undo_rewrite(struct sim_unsynced_file *file, int64_t from, int64_t to) {
    struct span pages = pages_of(from, to);
    for (int64_t i = pages.first; i < sim_shorter(pages.end, file->sector_count); i++) {
        file->sectors[i].is_dropped = false;
    }
}
