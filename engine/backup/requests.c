/* What operators ask about a partition's backups. Of several copies, one from each broker that took
 * it, the best counts. */
#include "backup/work.h"

#include "waggle/base/bytes.h"

#include <string.h>

struct request {
    struct backup_work work;
    uint64_t number;
    uint8_t kind; /* enum wg_admin_kind */
    int64_t id;
    uint32_t next; /* DELETE_BACKUP: of the copies found */
    bool deletes;  /* all that was in progress is failed */
};

/* --- answers ---------------------------------------------------------------------------------- */

static size_t texts_of(const struct wg_backup_manifest *m) {
    return (size_t)m->snapshot_id.len + m->broker_version.len + m->failure_reason.len;
}

static struct wg_bytes keep_text(uint8_t **at, struct wg_bytes text) {
    struct wg_bytes kept = {*at, text.len};
    if (text.len > 0) {
        memcpy(*at, text.ptr, text.len);
    }
    *at += text.len;
    return kept;
}

static struct wg_backup_info info_of(const struct wg_backup_manifest *m, uint8_t **texts) {
    return (struct wg_backup_info){.id = m->checkpoint_id,
                                   .status = m->status,
                                   .node = m->node_id,
                                   .has_descriptor = m->has_descriptor,
                                   .position = m->checkpoint_position,
                                   .snapshot = keep_text(texts, m->snapshot_id),
                                   .version = keep_text(texts, m->broker_version),
                                   .reason = keep_text(texts, m->failure_reason),
                                   .created = m->created_at,
                                   .modified = m->modified_at};
}

/* Of each id the best copy, in the order of ids: an array, and its texts behind it. */
static struct wg_buf *best_of(struct wg_env *env, const struct wg_backup_manifest *found,
                              uint32_t count, uint32_t *ret_count) {
    size_t bytes = count * sizeof(struct wg_backup_info);
    for (uint32_t i = 0; i < count; i++) {
        bytes += texts_of(&found[i]);
    }
    struct wg_buf *buf = wg_buf_new(env, (uint32_t)bytes);
    struct wg_backup_info *infos = (struct wg_backup_info *)(void *)buf->bytes;
    uint8_t *texts = buf->bytes + count * sizeof *infos;
    *ret_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct wg_backup_info *last = *ret_count == 0 ? NULL : &infos[*ret_count - 1];
        if (last == NULL || last->id != found[i].checkpoint_id) {
            infos[(*ret_count)++] = info_of(&found[i], &texts);
        } else if (found[i].status > last->status) {
            *last = info_of(&found[i], &texts);
        }
    }
    return buf;
}

static struct wg_backup_task *answer(struct request *r, struct wg_backup_task *found,
                                     wg_status status) {
    struct wg_env *env = r->work.service->env;
    struct wg_effect effect = {.kind = WG_EFFECT_ADMIN_REPLY,
                               .partition = r->work.service->partition};
    effect.u.admin_reply.request_id = r->number;
    effect.u.admin_reply.status = (uint32_t)status;
    effect.u.admin_reply.checkpoint = r->id;
    if (status == WG_OK && found != NULL) {
        uint32_t count;
        const struct wg_backup_manifest *manifests = wg_backup_task_found(found, &count);
        effect.u.admin_reply.backups =
            best_of(env, manifests, count, &effect.u.admin_reply.backup_count);
    }
    env->ops->emit(env, &effect);
    return NULL;
}

/* --- deleting --------------------------------------------------------------------------------- */

/* A former leader that still saves it finds it failed and gives it up. This leader is stopped: it
 * could repeat a call that creates the manifest, and complete a backup whose files are deleted. */
static struct wg_backup_task *next_of_delete(struct request *r, struct wg_backup_task *done) {
    struct wg_backups *backups = r->work.service;
    const char *why;
    uint32_t count;
    if (r->deletes || (r->work.kept != NULL && wg_backup_task_status(done, &why) != WG_OK)) {
        return answer(r, NULL, wg_backup_task_status(done, &why));
    }
    r->work.kept = r->work.kept == NULL ? done : r->work.kept;
    const struct wg_backup_manifest *found = wg_backup_task_found(r->work.kept, &count);
    if (count == 0 && (r->id > backups->begun || backup_goes_on(backups, r->id))) {
        return answer(r, NULL,
                      wg_backup_task_status(done, &why)); /* its files may be on their way */
    }
    while (r->next < count) {
        const struct wg_backup_manifest *manifest = &found[r->next++];
        if (manifest->status == WG_BACKUP_IN_PROGRESS) {
            return wg_backup_give_up(backups->env, &backups->layout, manifest, BACKUP_DELETED);
        }
    }
    r->deletes = true;
    backup_stop_saving(backups, r->id);
    return wg_backup_delete(backups->env, &backups->layout,
                            backup_any_node(backups, (uint64_t)r->id));
}

/* --- requests --------------------------------------------------------------------------------- */

static struct wg_backup_task *request_next(struct backup_work *work, struct wg_backup_task *done) {
    struct request *r = (struct request *)work;
    struct wg_backups *backups = work->service;
    const char *why;
    if (done == NULL) {
        uint64_t id = r->kind == WG_ADMIN_LIST_BACKUPS ? WG_BACKUP_ANY : (uint64_t)r->id;
        return wg_backup_find(backups->env, &backups->layout, backup_any_node(backups, id));
    }
    return r->kind == WG_ADMIN_DELETE_BACKUP ? next_of_delete(r, done)
                                             : answer(r, done, wg_backup_task_status(done, &why));
}

static void request_close(struct backup_work *work) {
    (void)answer((struct request *)work, NULL, WG_NOT_LEADER);
}

static const struct backup_work_ops request_ops = {request_next, NULL, request_close,
                                                   sizeof(struct request)};

bool backup_is_being_deleted(const struct wg_backups *backups, int64_t id) {
    for (const struct backup_work *work = backups->works; work != NULL; work = work->following) {
        const struct request *r = work->ops == &request_ops ? (const struct request *)work : NULL;
        if (r != NULL && r->deletes && r->id == id) {
            return true;
        }
    }
    return false;
}

void wg_backups_ask(struct wg_backups *backups, const struct wg_admin_request *request) {
    struct request *r = (struct request *)backup_work_new(backups, &request_ops);
    r->number = request->request_id;
    r->kind = request->kind;
    r->id = request->backup;
    backup_work_begin(&r->work);
}
