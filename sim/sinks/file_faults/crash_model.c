/* An undo log of the changes of names that are not committed yet. A power loss undoes the newest of
 * them first, and then rolls back the contents of the files that remain. */
#include "sim/sinks/file_faults/crash_model.h"

#include "sim/base/memory.h"
#include "sim/os/scratch.h"
#include "sim/sinks/file_faults/folder_image.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void release(struct sim_crash_model *model, struct sim_name_change *change) {
    struct stat inode;
    if (change->replaced >= 0) {
        if (fstat(change->replaced, &inode) == 0 && inode.st_nlink == 0) {
            sim_unsynced_forget(&model->data, &inode);
        }
        close(change->replaced);
    }
    free(change->path);
    free(change->from);
}

void sim_crash_model_commit_names(struct sim_crash_model *model) {
    while (model->pending_count > 0) {
        release(model, &model->pending[--model->pending_count]);
    }
}

static void add(struct sim_crash_model *model, struct sim_name_change change) {
    if (model->pending_count == SIM_PENDING_NAMES_MAX) {
        release(model, &model->pending[0]);
        memmove(model->pending, model->pending + 1, --model->pending_count * sizeof change);
    }
    model->pending[model->pending_count++] = change;
}

/* Unless it is a hard link to a file that exists elsewhere. */
static void forget_file(struct sim_unsynced_data *data, const char *path) {
    struct stat inode;
    if (lstat(path, &inode) == 0 && inode.st_nlink == 1) {
        sim_unsynced_forget(data, &inode);
    }
}

typedef void file_action(struct sim_unsynced_data *data, const char *path);

struct applying {
    struct sim_unsynced_data *data;
    file_action *action;
};

static void apply_to_file(void *ctx, const char *path, const struct stat *inode) {
    const struct applying *applying = ctx;
    if (S_ISREG(inode->st_mode)) {
        applying->action(applying->data, path);
    }
}

/* To a file, or to all files below a folder. */
static void apply(struct sim_crash_model *model, const char *path, file_action *action) {
    struct applying applying = {&model->data, action};
    struct stat inode;
    if (lstat(path, &inode) != 0) {
        return;
    }
    apply_to_file(&applying, path, &inode);
    if (S_ISDIR(inode.st_mode)) {
        sim_image_walk(path, apply_to_file, &applying);
    }
}

/* Listing the file now covers appends that are not seen, such as a clone of another file. */
static void list_file(struct sim_unsynced_data *data, const char *path) {
    sim_unsynced_write(data, path, -1, 0);
}

void sim_crash_model_created(struct sim_crash_model *model, const char *path) {
    forget_file(&model->data, path);
    apply(model, path, list_file);
    sim_crash_model_linked(model, path, false);
}

void sim_crash_model_linked(struct sim_crash_model *model, const char *path, bool is_from_outside) {
    if (is_from_outside) {
        apply(model, path, sim_unsynced_arrive);
    }
    add(model, (struct sim_name_change){.path = sim_must_copy(path), .replaced = -1});
}

int sim_crash_model_keep(const char *path) { return open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC); }

void sim_crash_model_renamed(struct sim_crash_model *model, const char *from, const char *path,
                             int replaced, bool exchanges) {
    if (from == NULL) {
        apply(model, path, sim_unsynced_arrive);
    }
    add(model, (struct sim_name_change){.path = sim_must_copy(path),
                                        .from = from == NULL ? NULL : sim_must_copy(from),
                                        .replaced = replaced,
                                        .exchanges = exchanges && from != NULL});
}

void sim_crash_model_unlinked(struct sim_crash_model *model, const char *path, int removed) {
    sim_crash_model_commit_names(model);
    add(model, (struct sim_name_change){
                   .path = sim_must_copy(path), .replaced = removed, .removes = true});
}

void sim_crash_model_unlink_outside(struct sim_crash_model *model, const char *path) {
    forget_file(&model->data, path);
}

static void leave(struct sim_unsynced_data *data, const char *path) {
    sim_unsynced_leave(data, path, false);
}

void sim_crash_model_move_out(struct sim_crash_model *model, const char *path) {
    sim_crash_model_commit_names(model);
    apply(model, path, leave);
}

static void sync_file(struct sim_unsynced_data *data, const char *path) {
    sim_unsynced_sync(data, path, 0, SIM_WHOLE_FILE);
}

void sim_crash_model_sync(struct sim_crash_model *model, const char *path) {
    sim_crash_model_commit_names(model);
    sync_file(&model->data, path);
}

void sim_crash_model_sync_all(struct sim_crash_model *model, const char *folder) {
    sim_crash_model_commit_names(model);
    apply(model, folder, sync_file);
    sim_unsynced_settle_outside(&model->data);
}

void sim_crash_model_fail_sync_all(struct sim_crash_model *model, const char *folder) {
    apply(model, folder, sim_unsynced_fail_sync);
}

/* An inode without a name cannot be linked again, so it comes back as a copy. */
static void bring_back(struct sim_crash_model *model, int replaced, const char *path) {
    struct stat old, copy;
    if (sim_image_copy_entry(replaced, path, -1) && fstat(replaced, &old) == 0 &&
        lstat(path, &copy) == 0 && old.st_nlink == 0) {
        sim_unsynced_move(&model->data, &old, &copy);
        for (size_t i = 0; i < model->pending_count; i++) {
            struct stat other;
            int *fd = &model->pending[i].replaced;
            if (*fd >= 0 && fstat(*fd, &other) == 0 && other.st_ino == old.st_ino) {
                close(*fd); /* an earlier rename replaced another link to it */
                *fd = sim_crash_model_keep(path);
            }
        }
    }
}

static void undo(struct sim_crash_model *model, const struct sim_name_change *change) {
    if (change->exchanges) {
        renameat2(AT_FDCWD, change->path, AT_FDCWD, change->from, RENAME_EXCHANGE);
        return;
    }
    if (change->from == NULL && !change->removes) {
        apply(model, change->path, forget_file);
        cli_remove_folder(change->path);
    }
    bool is_undone = change->from == NULL || rename(change->path, change->from) == 0;
    if (is_undone && change->replaced >= 0) {
        bring_back(model, change->replaced, change->path);
    }
}

struct crashing {
    struct sim_unsynced_data *data;
    struct sim_crash *crash;
};

static void crash_file(void *ctx, const char *path, const struct stat *inode) {
    const struct crashing *crashing = ctx;
    if (S_ISREG(inode->st_mode)) {
        sim_unsynced_crash(crashing->data, path, crashing->crash);
    }
}

static void report_changes(void *ctx, const char *path, const struct stat *inode) {
    const struct crashing *crashing = ctx;
    if (S_ISREG(inode->st_mode) && sim_unsynced_has_changes(crashing->data, inode)) {
        crashing->crash->on_loss(crashing->crash->ctx, path, false);
    }
}

/* Before any name is undone, so that each file has the name that its writer has given it. */
static void report_losses(struct sim_crash_model *model, const char *folder,
                          struct sim_crash *crash, size_t kept_names) {
    sim_image_walk(folder, report_changes, &(struct crashing){&model->data, crash});
    for (size_t i = kept_names; i < model->pending_count; i++) {
        crash->on_loss(crash->ctx, model->pending[i].path, true);
    }
}

void sim_crash_model_power_loss(struct sim_crash_model *model, const char *folder,
                                struct sim_crash crash) {
    size_t kept = (size_t)sim_crash_choose(&crash, model->pending_count);
    if (crash.on_loss != NULL) {
        report_losses(model, folder, &crash, kept);
    }
    while (model->pending_count > kept) {
        struct sim_name_change *change = &model->pending[--model->pending_count];
        undo(model, change);
        release(model, change);
    }
    sim_crash_model_commit_names(model);
    sim_image_walk(folder, crash_file, &(struct crashing){&model->data, &crash});
    sim_unsynced_settle_outside(&model->data);
}

void sim_crash_model_free(struct sim_crash_model *model) {
    sim_crash_model_commit_names(model);
    sim_unsynced_free(&model->data);
}
