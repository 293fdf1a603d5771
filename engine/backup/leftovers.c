/* Backups that nobody goes on with: former leaders did not finish them, or the store could not be
 * told that they had failed. Nobody else would ever say so. */
#include "backup/work.h"

static const wg_time pause = 60 * WG_SECOND;

#define LEFT "nobody went on with the backup"

struct leftovers {
    struct backup_work work;
    int64_t latest; /* newer backups belong to this leader or to a successor */
    uint32_t next;  /* of those found */
    bool is_periodic;
};

void backup_look_later(struct wg_backups *backups) {
    bool once = backup_has_quirk(backups, WG_QUIRK_ONLY_LATEST_FAILS) ||
                backup_has_quirk(backups, WG_QUIRK_BACKUP_UNFINISHED);
    if (!once && backups->look_at == WG_TIME_NEVER) {
        backups->look_at = backups->env->now + pause;
    }
}

static struct wg_backup_task *leftovers_next(struct backup_work *work,
                                             struct wg_backup_task *done) {
    struct leftovers *l = (struct leftovers *)work;
    struct wg_backups *backups = work->service;
    bool one = backup_has_quirk(backups, WG_QUIRK_ONLY_LATEST_FAILS);
    if (done == NULL) {
        return wg_backup_find(backups->env, &backups->layout,
                              backup_any_node(backups, one ? (uint64_t)l->latest : WG_BACKUP_ANY));
    }
    if (work->kept == NULL) {
        work->kept = done;
    }
    uint32_t count;
    const struct wg_backup_manifest *found = wg_backup_task_found(work->kept, &count);
    while (l->next < count) {
        const struct wg_backup_manifest *manifest = &found[l->next++];
        if (manifest->status == WG_BACKUP_IN_PROGRESS && manifest->checkpoint_id <= l->latest &&
            !backup_is_taken(backups, manifest->checkpoint_id)) {
            if (manifest->checkpoint_id < l->latest) {
                wg_quirk_reached(backups->env, WG_QUIRK_ONLY_LATEST_FAILS);
            }
            wg_claim(backups->env, WG_CLAIM_BACKUP, backups->partition,
                     (uint64_t)manifest->checkpoint_id, WG_BACKUP_FAILED,
                     (uint64_t)manifest->checkpoint_position, 0);
            return wg_backup_give_up(backups->env, &backups->layout, manifest,
                                     l->is_periodic ? LEFT : BACKUP_LEADER_CHANGED);
        }
    }
    const char *why;
    if (l->is_periodic && done == work->kept && wg_backup_task_status(done, &why) == WG_OK) {
        backups->was_clean = true;
    }
    /* A former leader that was frozen may begin a backup at any later time. */
    backup_look_later(backups);
    return NULL;
}

static const struct backup_work_ops leftovers_ops = {leftovers_next, NULL, NULL,
                                                     sizeof(struct leftovers)};

static void look(struct wg_backups *backups, int64_t latest, bool is_periodic) {
    struct leftovers *l = (struct leftovers *)backup_work_new(backups, &leftovers_ops);
    l->latest = latest;
    l->is_periodic = is_periodic;
    backup_work_begin(&l->work);
}

void wg_backups_recover(struct wg_backups *backups, int64_t latest) {
    backups->begun = latest > backups->begun ? latest : backups->begun;
    look(backups, latest, false);
}

/* After a restore, the store may hold abandoned backups that are newer than the log. Once they have
 * been failed, a newer backup can only be a successor's. */
void backup_look_now(struct wg_backups *backups) {
    look(backups, backups->was_clean ? backups->begun : INT64_MAX, true);
}
