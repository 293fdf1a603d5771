/* Copies of a folder of traced files, for commands that could change what they read. */
#ifndef SIM_FILE_FAULTS_FOLDER_IMAGE_H
#define SIM_FILE_FAULTS_FOLDER_IMAGE_H

#include "sim/sinks/file_faults/unsynced_data.h"

typedef void sim_image_visitor(void *ctx, const char *path, const struct stat *inode);

/* Visits everything below `folder` in order of names, each folder before its entries. */
void sim_image_walk(const char *folder, sim_image_visitor *visit, void *ctx);
/* Creates at `to` a copy of the file, empty folder or symbolic link that the O_PATH descriptor
 * `from` refers to. A file is cut after `length` bytes, unless that is -1. */
bool sim_image_copy_entry(int from, const char *to, int64_t length);
/* Copies `folder` to a new folder beside it, whose path the caller frees; NULL after an error.
 * With `data`, unfinished appends are left out, and so are files that hold nothing else. */
char *sim_image_copy(const char *folder, const struct sim_unsynced_data *data);
/* The same into the empty folder `to`, which it takes over and returns. Accepts NULL. */
char *sim_image_copy_into(const char *folder, const struct sim_unsynced_data *data, char *to);

struct sim_image_summary {
    bool has_bytes;           /* some file is not empty */
    bool has_unfinished;      /* a copy with `data` would leave something out, */
    bool has_unfinished_text; /* such as part of a line */
};
struct sim_image_summary sim_image_summarize(const char *folder,
                                             const struct sim_unsynced_data *data);

#endif
