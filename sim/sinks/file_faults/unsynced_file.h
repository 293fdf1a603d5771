/* The undo log of one file: its durable length, and the durable contents of every sector that has
 * been overwritten or cut off since. So an append costs no memory, and a sync copies nothing.
 * Internal to unsynced_data.h. */
#ifndef SIM_FILE_FAULTS_UNSYNCED_FILE_H
#define SIM_FILE_FAULTS_UNSYNCED_FILE_H

#include "sim/sinks/file_faults/unsynced_data.h"

#include <stddef.h>

/* Of a mapping, or of an extension that is only partly synced; the rest always survives. */
#define SIM_TRACKED_BYTES_MAX (64 << 20)

struct sim_sector {
    uint8_t *saved;  /* its durable contents, unless they are zeros */
    bool is_changed; /* a power loss can restore them */
    bool is_dropped; /* a sync has failed to write it, and no later one will try again */
};

struct sim_unsynced_file {
    struct sim_unsynced_file *next;
    dev_t device;
    ino_t inode;
    int64_t durable;  /* length after a power loss that keeps nothing */
    int64_t shortest; /* length since then; less than `durable` after a truncation */
    int64_t finished; /* length at the last sync; a power loss may leave a torn append behind it */
    struct sim_sector *sectors;
    int64_t sector_count;
    bool is_mapped;
    bool is_extended;   /* its length was set ahead of its data since the last sync */
    bool has_dropped;   /* sectors, perhaps */
    bool has_been_out;  /* of the folder, where it may still have a name or a descriptor */
    bool is_out;        /* and has not arrived in the folder since */
};

/* Finds the holes of a file whose sectors are visited in ascending order. */
struct sim_holes {
    int fd;
    int64_t data_from, data_to; /* the next part with data; both 0 at first */
};

static inline int64_t sim_sectors_in(int64_t bytes) {
    return (bytes + SIM_SECTOR_BYTES - 1) / SIM_SECTOR_BYTES;
}

static inline int64_t sim_shorter(int64_t a, int64_t b) { return a < b ? a : b; }

/* NULL if the inode is not listed. */
struct sim_unsynced_file *sim_unsynced_find(const struct sim_unsynced_data *data,
                                            const struct stat *inode);
bool sim_is_hole(struct sim_holes *holes, int64_t sector);

/* Empties the log: the first `length` bytes are durable as they are. */
void sim_undo_reset(struct sim_unsynced_file *file, int64_t length);
/* Before the bytes in [from, to) change. */
void sim_undo_save(struct sim_unsynced_file *file, const char *path, int64_t from, int64_t to);
/* The pages that overlap [from, to) are synced. The file now has `size` bytes. */
void sim_undo_sync(struct sim_unsynced_file *file, const char *path, int64_t size, int64_t from,
                   int64_t to);
/* A sync has failed, so later ones skip what is unsynced now, */
void sim_undo_drop(struct sim_unsynced_file *file, int64_t size);
/* except for the pages that overlap [from, to), which are being written again. */
void sim_undo_rewrite(struct sim_unsynced_file *file, int64_t from, int64_t to);

#endif
