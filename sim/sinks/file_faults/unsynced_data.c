/* The list of files with an undo log (unsynced_file.h), and the changes that go into the logs.
 *
 * Inside the folder, an overwrite that was not announced or cannot be saved survives a power loss.
 * A file from outside is trusted only as far as its syncs were seen. */
#include "sim/sinks/file_faults/unsynced_file.h"

#include "sim/base/memory.h"
#include "sim/os/real_time.h"

#include <fcntl.h>
#include <stdlib.h>

/* Each sync of a mapped file copies it, and most of those outside never enter the folder. */
#define MAPPED_OUTSIDE_BYTES_MAX (1 << 20)

/* --- the list --------------------------------------------------------------------------------- */

struct sim_unsynced_file *sim_unsynced_find(const struct sim_unsynced_data *data,
                                            const struct stat *inode) {
    struct sim_unsynced_file *file = data->files;
    while (file != NULL && (file->inode != inode->st_ino || file->device != inode->st_dev)) {
        file = file->next;
    }
    return file;
}

static struct sim_unsynced_file *add(struct sim_unsynced_data *data, const struct stat *inode,
                                     int64_t durable) {
    struct sim_unsynced_file *file = sim_must_alloc(sizeof *file);
    *file = (struct sim_unsynced_file){.next = data->files,
                                       .device = inode->st_dev,
                                       .inode = inode->st_ino,
                                       .durable = durable,
                                       .shortest = durable,
                                       .finished = durable};
    return data->files = file;
}

static struct sim_unsynced_file *find_or_add(struct sim_unsynced_data *data, const char *path,
                                             struct stat *ret_inode) {
    if (stat(path, ret_inode) != 0 || !S_ISREG(ret_inode->st_mode)) {
        return NULL;
    }
    struct sim_unsynced_file *file = sim_unsynced_find(data, ret_inode);
    return file != NULL ? file : add(data, ret_inode, ret_inode->st_size);
}

static void remove_file(struct sim_unsynced_data *data, struct sim_unsynced_file *file) {
    struct sim_unsynced_file **link = &data->files;
    while (*link != file) {
        link = &(*link)->next;
    }
    *link = file->next;
    sim_undo_reset(file, 0);
    free(file);
}

void sim_unsynced_forget(struct sim_unsynced_data *data, const struct stat *inode) {
    struct sim_unsynced_file *file = sim_unsynced_find(data, inode);
    if (file != NULL) {
        remove_file(data, file);
    }
}

void sim_unsynced_move(struct sim_unsynced_data *data, const struct stat *from,
                       const struct stat *to) {
    sim_unsynced_forget(data, to);
    struct sim_unsynced_file *file = sim_unsynced_find(data, from);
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

static void save_mapped(struct sim_unsynced_file *file, const char *path, int64_t from,
                        int64_t to) {
    if (file->is_mapped) {
        int64_t limit = file->is_out ? MAPPED_OUTSIDE_BYTES_MAX : SIM_TRACKED_BYTES_MAX;
        sim_undo_save(file, path, from, sim_shorter(to, limit));
    }
}

bool sim_unsynced_covers(const struct sim_unsynced_data *data, const struct stat *inode,
                         int64_t offset) {
    const struct sim_unsynced_file *file = sim_unsynced_find(data, inode);
    return file != NULL && !file->has_dropped && (offset < 0 || offset >= file->durable);
}

void sim_unsynced_write(struct sim_unsynced_data *data, const char *path, int64_t offset,
                        int64_t bytes) {
    struct stat inode;
    struct sim_unsynced_file *file = find_or_add(data, path, &inode);
    if (file == NULL) {
        return;
    }
    int64_t from = offset < 0 ? inode.st_size : offset;
    int64_t to = from + sim_shorter(bytes, INT64_MAX / 2 - from);
    sim_undo_save(file, path, from, to);
    sim_undo_rewrite(file, from, to);
}

void sim_unsynced_allocate(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    struct sim_unsynced_file *file = find_or_add(data, path, &inode);
    if (file != NULL) {
        file->is_extended = true;
    }
}

void sim_unsynced_truncate(struct sim_unsynced_data *data, const char *path, int64_t length) {
    struct stat inode;
    struct sim_unsynced_file *file = find_or_add(data, path, &inode);
    if (file != NULL && length >= 0) {
        sim_undo_save(file, path, length, file->durable);
        sim_undo_rewrite(file, length, inode.st_size);
        file->shortest = sim_shorter(file->shortest, length);
        file->finished = sim_shorter(file->finished, length);
        file->is_extended |= length > inode.st_size;
    }
}

void sim_unsynced_map(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    struct sim_unsynced_file *file = find_or_add(data, path, &inode);
    if (file != NULL) {
        file->is_mapped = true;
        sim_undo_rewrite(file, 0, inode.st_size);
        save_mapped(file, path, 0, inode.st_size);
    }
}

/* --- syncs ------------------------------------------------------------------------------------ */

static struct sim_unsynced_file *find_at(const struct sim_unsynced_data *data, const char *path,
                                         struct stat *ret_inode) {
    return stat(path, ret_inode) == 0 ? sim_unsynced_find(data, ret_inode) : NULL;
}

void sim_unsynced_sync(struct sim_unsynced_data *data, const char *path, int64_t offset,
                       int64_t bytes) {
    const int64_t page = SIM_PAGE_BYTES;
    struct stat inode;
    struct sim_unsynced_file *file = find_at(data, path, &inode);
    if (file == NULL) {
        return;
    }
    int64_t from = offset < 0 ? inode.st_size - sim_shorter(bytes, inode.st_size) : offset;
    int64_t to = from + sim_shorter(bytes, inode.st_size - from);
    if (from > 0 || to < inode.st_size || file->has_dropped) {
        sim_undo_sync(file, path, inode.st_size, from, to);
    } else if (file->is_mapped || file->has_been_out) {
        sim_undo_reset(file, inode.st_size);
        file->finished = inode.st_size;
    } else {
        remove_file(data, file);
        return;
    }
    save_mapped(file, path, from / page * page, (to + page - 1) / page * page);
}

/* Stores to a mapping are not seen, so its pages may have been written again at any time. */
void sim_unsynced_fail_sync(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    struct sim_unsynced_file *file = find_at(data, path, &inode);
    if (file != NULL && !file->is_mapped) {
        sim_undo_drop(file, inode.st_size);
    }
}

/* --- files outside the folder ----------------------------------------------------------------- */

void sim_unsynced_settle_outside(struct sim_unsynced_data *data) {
    data->settled_at = sim_file_time_now();
    for (struct sim_unsynced_file *file = data->files, *next; file != NULL; file = next) {
        next = file->next;
        if (file->is_out) {
            remove_file(data, file);
        }
    }
}

static bool is_after(struct statx_timestamp stamp, struct timespec time) {
    return stamp.tv_sec != time.tv_sec ? stamp.tv_sec > time.tv_sec : stamp.tv_nsec > time.tv_nsec;
}

/* A copy can have the modification time of its original. */
static bool is_settled(const struct sim_unsynced_data *data, const char *path) {
    struct statx times;
    return statx(AT_FDCWD, path, 0, STATX_MTIME | STATX_BTIME, &times) == 0 &&
           !is_after(times.stx_mtime, data->settled_at) &&
           ((times.stx_mask & STATX_BTIME) == 0 || !is_after(times.stx_btime, data->settled_at));
}

static struct sim_unsynced_file *find_or_distrust(struct sim_unsynced_data *data, const char *path,
                                                  struct stat *ret_inode) {
    if (stat(path, ret_inode) != 0 || !S_ISREG(ret_inode->st_mode)) {
        return NULL;
    }
    struct sim_unsynced_file *file = sim_unsynced_find(data, ret_inode);
    if (file == NULL) {
        file = add(data, ret_inode, is_settled(data, path) ? ret_inode->st_size : 0);
        file->is_out = true;
    }
    file->has_been_out = true;
    return file;
}

/* Creations outside are not seen, so an empty file may be a new one with an old inode number. */
void sim_unsynced_use_outside(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    struct sim_unsynced_file *file = find_or_distrust(data, path, &inode);
    if (file != NULL && file->is_out && inode.st_size == 0) {
        sim_undo_reset(file, 0);
        file->finished = 0;
    }
}

void sim_unsynced_arrive(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    struct sim_unsynced_file *file = find_or_distrust(data, path, &inode);
    if (file != NULL) {
        file->is_out = false;
        save_mapped(file, path, 0, inode.st_size);
    }
}

void sim_unsynced_leave(struct sim_unsynced_data *data, const char *path, bool stays_inside) {
    struct stat inode;
    struct sim_unsynced_file *file = find_or_add(data, path, &inode);
    if (file != NULL) {
        file->has_been_out = true;
        file->is_out = !stays_inside && inode.st_nlink == 1;
    }
}
