/* See run_task.h. */
#include "sim/zeebe/store/run_task.h"

#include <stdio.h>
#include <time.h>

static wg_time now_of(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * WG_SECOND + now.tv_nsec;
}

static void sleep_until(wg_time wake) {
    struct timespec at = {.tv_sec = wake / WG_SECOND, .tv_nsec = wake % WG_SECOND};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &at, NULL) != 0) {
    }
}

void store_run(struct store *store, struct wg_env *env, const struct store_work *work) {
    struct wg_store_call call;
    wg_time wake;
    enum wg_backup_step step;
    bool told = false;
    do {
        env->wall_ms = now_of(CLOCK_REALTIME) / WG_MS;
        step = work->next(work->ctx, now_of(CLOCK_MONOTONIC), &call, &wake);
        if (step == WG_BACKUP_CALL) {
            struct wg_store_answer answer;
            store_call(store, &call, &answer);
            if (!told && (answer.result == WG_STORE_UNAVAILABLE ||
                          answer.result == WG_STORE_UNKNOWN)) {
                fprintf(stderr, "waggle: %s; trying again\n", answer.reason);
                told = true;
            }
            env->wall_ms = now_of(CLOCK_REALTIME) / WG_MS;
            work->answer(work->ctx, now_of(CLOCK_MONOTONIC), &answer);
        } else if (step == WG_BACKUP_WAIT) {
            sleep_until(wake);
        }
    } while (step != WG_BACKUP_DONE);
}

static enum wg_backup_step task_next(void *task, wg_time now, struct wg_store_call *ret_call,
                                     wg_time *ret_wake) {
    return wg_backup_task_next(task, now, ret_call, ret_wake);
}

static void task_answer(void *task, wg_time now, const struct wg_store_answer *answer) {
    wg_backup_task_answer(task, now, answer);
}

wg_status store_run_task(struct store *store, struct wg_env *env, struct wg_backup_task *task,
                         const char **ret_reason) {
    store_run(store, env, &(struct store_work){task, task_next, task_answer});
    return wg_backup_task_status(task, ret_reason);
}
