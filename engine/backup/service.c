/* See service.h. Tasks ask for calls of the store and are given the answers; this file carries
 * both, whoever the work is for.
 *
 * Always: a work has one task at a time; its calls bear the task's number, which no other task of
 * the process has, so that late answers of former ones find nobody. */
#include "backup/work.h"

#include "waggle/base/assert.h"

#include <string.h>

#define TIMER_SLOT (WG_TIMER_SLOTS - 3u) /* the actor's others: topology.c, disk_monitor.c */

struct wg_backups *wg_backups_new(struct wg_env *env, const struct wg_node_options *options,
                                  wg_partition_id partition, const char *dir,
                                  struct wg_snapshots *snapshots, uint32_t *calls) {
    struct wg_backups *backups = wg_alloc(env, sizeof *backups);
    memset(backups, 0, sizeof *backups);
    backups->env = env;
    backups->options = options;
    backups->partition = partition;
    backups->dir = dir;
    backups->snapshots = snapshots;
    backups->calls = calls;
    backups->look_at = WG_TIME_NEVER;
    bool is_s3 = options->backup.store == WG_BACKUPS_AS_S3;
    backups->layout.dialect = is_s3 ? WG_MANIFEST_S3 : WG_MANIFEST_STORE;
    backups->layout.base = options->backup.base;
    return backups;
}

static void free_work(struct backup_work *work) {
    struct wg_env *env = work->service->env;
    if (work->ops->free != NULL) {
        work->ops->free(work);
    }
    wg_backup_task_free(work->task);
    wg_backup_task_free(work->kept);
    wg_free(env, work, work->ops->size);
}

void wg_backups_free(struct wg_backups *backups) {
    if (backups == NULL) {
        return;
    }
    while (backups->works != NULL) {
        struct backup_work *work = backups->works;
        backups->works = work->following;
        free_work(work);
    }
    for (uint32_t i = 0; i < BACKUP_HOLDS; i++) {
        if (backups->holds[i].id != 0) {
            backup_release(backups, backups->holds[i].id);
        }
    }
    wg_free(backups->env, backups, sizeof *backups);
}

void wg_backups_close(struct wg_backups *backups) {
    struct backup_work *work = backups == NULL ? NULL : backups->works;
    for (; work != NULL; work = work->following) {
        if (work->ops->close != NULL) {
            work->ops->close(work);
        }
    }
    wg_backups_free(backups);
}

/* --- carrying calls and answers --------------------------------------------------------------- */

static void call_store(struct wg_backups *backups, const struct wg_store_call *call) {
    struct wg_effect effect = {.kind = WG_EFFECT_STORE_CALL,
                               .actor = WG_ACTOR_PARTITION,
                               .partition = backups->partition,
                               .u.store = wg_alloc(backups->env, sizeof *call)};
    *effect.u.store = *call;
    backups->env->ops->emit(backups->env, &effect);
}

static void next_task(struct backup_work *work) {
    struct wg_backup_task *done = work->task;
    work->task = work->ops->next(work, done);
    if (done != work->kept) {
        wg_backup_task_free(done);
    }
    if (work->task != NULL) {
        work->number = ++*work->service->calls;
        wg_backup_task_number(work->task, work->number);
    }
}

/* Lets the work go on as far as it can; false: it is over. */
static bool advance(struct backup_work *work) {
    struct wg_backups *backups = work->service;
    while (work->task != NULL) {
        struct wg_store_call call;
        enum wg_backup_step step =
            wg_backup_task_next(work->task, backups->env->now, &call, &work->wake);
        if (step == WG_BACKUP_WAIT) {
            return true;
        }
        if (step == WG_BACKUP_CALL) {
            call_store(backups, &call);
        } else {
            next_task(work);
        }
    }
    return false;
}

/* Every work that something has happened to, or whose time has come; and when to look again. */
static void advance_all(struct wg_backups *backups) {
    if (backups->look_at <= backups->env->now) {
        backups->look_at = WG_TIME_NEVER;
        backup_look_now(backups);
    }
    wg_time wake = WG_TIME_NEVER;
    struct backup_work **at = &backups->works;
    while (*at != NULL) {
        struct backup_work *work = *at;
        if (!advance(work)) {
            *at = work->following;
            free_work(work);
            continue;
        }
        wake = work->wake < wake ? work->wake : wake;
        at = &work->following;
    }
    wake = backups->look_at < wake ? backups->look_at : wake;
    if (wake != WG_TIME_NEVER) {
        wg_emit_timer(backups->env, backups->partition, WG_ACTOR_PARTITION, TIMER_SLOT, wake);
    }
}

struct backup_work *backup_work_new(struct wg_backups *backups, const struct backup_work_ops *ops) {
    struct backup_work *work = wg_alloc(backups->env, ops->size);
    memset(work, 0, ops->size);
    work->service = backups;
    work->ops = ops;
    struct backup_work **at = &backups->works;
    while (*at != NULL) {
        at = &(*at)->following;
    }
    *at = work;
    return work;
}

void backup_work_begin(struct backup_work *work) {
    next_task(work);
    advance_all(work->service);
}

bool wg_backups_is_timer(const struct wg_event *event) {
    return event->kind == WG_EVENT_TIMER && event->u.timer == TIMER_SLOT;
}

void wg_backups_step(struct wg_backups *backups, const struct wg_event *event) {
    if (event->kind == WG_EVENT_STORE_ANSWER) {
        const struct wg_store_answer *answer = event->u.answer;
        for (struct backup_work *work = backups->works; work != NULL; work = work->following) {
            if (work->number == answer->call_id >> 32) {
                wg_backup_task_answer(work->task, backups->env->now, answer);
            }
        }
    }
    advance_all(backups);
}

struct wg_backup_manifest backup_own_manifest(const struct wg_backups *backups, int64_t id) {
    return (struct wg_backup_manifest){.dialect = backups->layout.dialect,
                                       .node_id = backups->env->node,
                                       .partition_id = backups->partition,
                                       .checkpoint_id = id};
}
