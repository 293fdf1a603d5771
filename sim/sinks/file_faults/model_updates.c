/* See model_updates.h. Files outside the folder are followed too, because a rename or a link can
 * bring them in, synced or not. */
#include "sim/sinks/file_faults/model_updates.h"

static void before_write(struct sim_unsynced_data *data,
                         const struct sim_file_operation *operation) {
    if (!sim_unsynced_covers(data, &operation->inode, operation->offset)) {
        sim_unsynced_write(data, operation->handle, operation->offset, operation->bytes);
    }
}

static void before_sync(struct sim_crash_model *model, const char *folder,
                        const struct sim_file_operation *operation) {
    if (operation->path[0] == '\0') {
        sim_crash_model_sync_all(model, folder);
    } else {
        sim_crash_model_commit_names(model);
        sim_unsynced_sync(&model->data, operation->handle, operation->offset, operation->bytes);
    }
}

static bool before_unlink(struct sim_crash_model *model,
                          const struct sim_file_operation *operation) {
    if (operation->is_outside) {
        sim_crash_model_unlink_outside(model, operation->path);
    } else if (operation->moves_out) {
        sim_crash_model_move_out(model, operation->path);
    }
    return !operation->is_outside && !operation->moves_out;
}

bool sim_model_before(struct sim_crash_model *model, const char *folder,
                      const struct sim_file_operation *operation) {
    struct sim_unsynced_data *data = &model->data;
    enum sim_file_kind kind = operation->kind;
    if (operation->is_outside && kind != SIM_FILE_UNLINK && kind != SIM_FILE_LINK) {
        sim_unsynced_use_outside(data, operation->handle);
    }
    switch (kind) {
    case SIM_FILE_WRITE:
        before_write(data, operation);
        return operation->is_synchronous;
    case SIM_FILE_ALLOCATE:
        sim_unsynced_allocate(data, operation->handle);
        if (operation->offset >= 0) {
            before_write(data, operation);
        }
        return false;
    case SIM_FILE_TRUNCATE:
        sim_unsynced_truncate(data, operation->handle, operation->bytes);
        return false;
    case SIM_FILE_MAP:
        sim_unsynced_map(data, operation->handle);
        return false;
    case SIM_FILE_SYNC:
        before_sync(model, folder, operation);
        return false;
    case SIM_FILE_UNLINK:
        return before_unlink(model, operation);
    case SIM_FILE_LINK:
        if (operation->is_outside) {
            sim_unsynced_leave(data, operation->from, true);
        }
        return !operation->is_outside;
    default:
        return kind == SIM_FILE_CREATE || kind == SIM_FILE_MKDIR || kind == SIM_FILE_RENAME;
    }
}

void sim_model_after(struct sim_crash_model *model, const struct sim_file_operation *operation,
                     int64_t result, int replaced) {
    const char *from = operation->from[0] != '\0' ? operation->from : NULL;
    if (operation->kind == SIM_FILE_RENAME) {
        sim_crash_model_renamed(model, from, operation->path, replaced, operation->exchanges);
    } else if (operation->kind == SIM_FILE_UNLINK) {
        sim_crash_model_unlinked(model, operation->path, replaced);
    } else if (operation->is_hard_link) {
        sim_crash_model_linked(model, operation->path, from == NULL);
    } else if (operation->kind == SIM_FILE_WRITE && operation->is_synchronous) {
        sim_crash_model_commit_names(model);
        sim_unsynced_sync(&model->data, operation->handle, operation->offset, result);
    } else if (operation->kind != SIM_FILE_WRITE && operation->kind != SIM_FILE_ALLOCATE) {
        sim_crash_model_created(model, operation->path);
    }
}

void sim_model_failed(struct sim_crash_model *model, const char *folder,
                      const struct sim_file_operation *operation) {
    if (operation->kind == SIM_FILE_SYNC && operation->path[0] == '\0') {
        sim_crash_model_fail_sync_all(model, folder);
    } else if (operation->kind == SIM_FILE_SYNC) {
        sim_unsynced_fail_sync(&model->data, operation->handle);
    }
}
