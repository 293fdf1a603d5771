/* The backup service of a replica that leads, and what operators ask of it. The service lives as
 * long as the stream processor that tells it of checkpoints, and the log that it saves. */
#include "partition/partition_internal.h"

static void hold_for_backup(void *ctx, int64_t id) {
    struct wg_partition *p = ctx;
    if (p->backups != NULL) {
        wg_backups_hold(p->backups, id);
    }
}

void wg_partition_open_backups(struct wg_partition *p) {
    struct wg_partition_shared *s = p->shared;
    if (s->options.backup.store == WG_BACKUPS_NOWHERE) {
        return;
    }
    p->backups = wg_backups_new(s->env, &s->options, p->options->id, p->dir, p->snapshots,
                                &s->backup_tasks);
    p->log_resets = wg_log_resets(wg_raft_log(p->raft));
    wg_processor_use_backups(p->processor, hold_for_backup, p);
}

void wg_partition_close_backups(struct wg_partition *p) {
    wg_backups_close(p->backups);
    p->backups = NULL;
}

/* A deposed leader's services close one after another, and Raft may install a snapshot meanwhile.
 * No reservation protects a backup from that: it would go on to save segments of the new log. */
static void close_if_log_was_reset(struct wg_partition *p) {
    if (p->backups != NULL && wg_log_resets(wg_raft_log(p->raft)) != p->log_resets) {
        wg_partition_close_backups(p);
    }
}

/* Whatever is for a service that is gone is dropped: the next leader looks at the store itself. */
bool wg_partition_backup_step(struct wg_partition *p, const struct wg_event *event) {
    bool is_post = event->kind == WG_EVENT_POST;
    bool takes = is_post && event->u.post.what == WG_POST_TAKE_BACKUP;
    bool recovers = is_post && event->u.post.what == WG_POST_OLD_BACKUPS;
    bool goes_on = event->kind == WG_EVENT_STORE_ANSWER || wg_backups_is_timer(event);
    if (takes || recovers || goes_on) {
        close_if_log_was_reset(p);
    }
    if (p->backups != NULL && takes) {
        wg_backups_take(p->backups, (int64_t)event->u.post.value,
                        (wg_position)event->u.post.value2);
    } else if (p->backups != NULL && recovers) {
        wg_backups_recover(p->backups, (int64_t)event->u.post.value);
    } else if (p->backups != NULL && goes_on) {
        wg_backups_step(p->backups, event);
    }
    return takes || recovers || goes_on;
}

void wg_partition_ask_backups(struct wg_partition *p, const struct wg_admin_request *request) {
    bool all = request->kind == WG_ADMIN_LIST_BACKUPS;
    close_if_log_was_reset(p);
    if (p->shared->options.backup.store == WG_BACKUPS_NOWHERE) {
        wg_partition_admin_reply(p, request->request_id, WG_UNSUPPORTED);
    } else if (p->backups == NULL) {
        wg_partition_admin_reply(p, request->request_id, WG_NOT_LEADER);
    } else if (!all && request->backup < 1) {
        wg_partition_admin_reply(p, request->request_id, WG_INVALID);
    } else if (request->kind == WG_ADMIN_TAKE_BACKUP) {
        wg_emit_post(p->shared->env, p->options->id, WG_ACTOR_PROCESSOR, WG_POST_CHECKPOINT, false,
                     (uint64_t)request->backup, request->request_id, NULL);
    } else {
        wg_backups_ask(p->backups, request);
    }
}
