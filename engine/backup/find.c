/* Looks up backups by their manifests. One that cannot be read makes the outcome CORRUPT, and the
 * others are found all the same. */
#include "backup/search.h"

#include "waggle/base/assert.h"

struct find {
    struct wg_backup_task task;
    struct backup_search search;
};

static void find_advance(struct wg_backup_task *task) {
    if (backup_search_advance(task, &((struct find *)task)->search)) {
        backup_end(task);
    }
}

static void find_answered(struct wg_backup_task *task, const struct backup_call *call,
                          const struct wg_store_answer *answer) {
    backup_search_answered(task, &((struct find *)task)->search, call, answer);
}

static void find_free(struct wg_backup_task *task) {
    backup_search_done(task, &((struct find *)task)->search);
}

static const struct backup_task_ops find_ops = {find_advance, find_answered, find_free,
                                                sizeof(struct find)};

struct wg_backup_task *wg_backup_find(struct wg_env *env, const struct wg_backup_layout *layout,
                                      struct wg_backup_key key) {
    struct find *find = (struct find *)backup_task_new(env, layout, &find_ops);
    backup_search_begin(&find->task, &find->search, key);
    return &find->task;
}

const struct wg_backup_manifest *wg_backup_task_found(const struct wg_backup_task *task,
                                                      uint32_t *ret_count) {
    const struct find *find = (const struct find *)task;
    WG_ASSERT(task->env, task->ops == &find_ops);
    *ret_count = find->search.found_count;
    return find->search.found;
}
