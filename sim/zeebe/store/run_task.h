/* Runs a task of the backup service (backup/backup_task.h) against a real store, in real time. */
#ifndef SIM_STORE_RUN_TASK_H
#define SIM_STORE_RUN_TASK_H

#include "sim/zeebe/store/store.h"
#include "waggle/backup/backup_task.h"

/* Until it is done. The env is the one that the task was made with. */
wg_status store_run_task(struct store *store, struct wg_env *env, struct wg_backup_task *task,
                         const char **ret_reason);

/* The same for whatever works like a task. */
struct store_work {
    void *ctx;
    enum wg_backup_step (*next)(void *ctx, wg_time now, struct wg_store_call *ret_call,
                                wg_time *ret_wake);
    void (*answer)(void *ctx, wg_time now, const struct wg_store_answer *answer);
};
void store_run(struct store *store, struct wg_env *env, const struct store_work *work);

#endif
