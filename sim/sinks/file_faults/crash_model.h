/* What a power loss does to a folder of real files (docs/reference/file-faults.md).
 *
 * The contents of a file are durable once it is synced (unsynced_data.h). Changes of names persist
 * in order. Any sync or unlink commits those that were made before it. */
#ifndef SIM_FILE_FAULTS_CRASH_MODEL_H
#define SIM_FILE_FAULTS_CRASH_MODEL_H

#include "sim/sinks/file_faults/unsynced_data.h"

#include <stddef.h>

/* Older ones are committed, as a file system's journal does when it is full. */
#define SIM_PENDING_NAMES_MAX 64

struct sim_name_change {
    char *path;    /* the new name, or the removed one */
    char *from;    /* the old name of a rename within the folder, else NULL */
    int replaced;  /* O_PATH descriptor of what `path` named before, or -1 */
    bool exchanges, removes;
};

/* All zero is a folder in which everything is durable. */
struct sim_crash_model {
    struct sim_unsynced_data data;
    struct sim_name_change pending[SIM_PENDING_NAMES_MAX]; /* oldest first */
    size_t pending_count;
};

/* After a file, folder or symbolic link has been created. */
void sim_crash_model_created(struct sim_crash_model *model, const char *path);
/* After a hard link has been created. */
void sim_crash_model_linked(struct sim_crash_model *model, const char *path, bool is_from_outside);
/* Before an unlink of `path`, or a rename to it: keeps what it names, as a descriptor or -1. */
int sim_crash_model_keep(const char *path);
/* After the rename. Takes over `replaced`. `from` is NULL if it is outside the folder. */
void sim_crash_model_renamed(struct sim_crash_model *model, const char *from, const char *path,
                             int replaced, bool exchanges);
/* After a name has been removed from the folder. Takes over `removed`. */
void sim_crash_model_unlinked(struct sim_crash_model *model, const char *path, int removed);
/* Before a name is removed elsewhere. */
void sim_crash_model_unlink_outside(struct sim_crash_model *model, const char *path);
/* Before a file or folder is renamed to a place outside. */
void sim_crash_model_move_out(struct sim_crash_model *model, const char *path);
/* A sync of a file or a folder. */
void sim_crash_model_sync(struct sim_crash_model *model, const char *path);
/* A sync of the whole file system, and one that has failed. */
void sim_crash_model_sync_all(struct sim_crash_model *model, const char *folder);
void sim_crash_model_fail_sync_all(struct sim_crash_model *model, const char *folder);
void sim_crash_model_commit_names(struct sim_crash_model *model);

/* Changes the real files. No process may be using them. */
void sim_crash_model_power_loss(struct sim_crash_model *model, const char *folder,
                                struct sim_crash crash);
void sim_crash_model_free(struct sim_crash_model *model);

#endif
