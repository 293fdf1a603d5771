/* What an exporter of Zeebe 8.10 can ask for to recover: a replay, and to be reopened.
 *
 *   reopen   export fails -> close -> open -> back-off -> the same record, or a replay
 *   replay   open succeeds -> the reader goes back -> only that exporter gets the records again
 *
 * Invariants
 *  1. A replay changes no stored position. So compaction may overtake one that reaches below that
 *     position; the director then fails, and the next open can be refused.
 *  2. A replay never passes over a record that the exporter would have got without it.
 *  3. Nothing else happens between the close and the open of a reopened exporter. */
#include "exporting/director_internal.h"

void wg_director_want_replay(struct wg_director *director, struct wg_container *container,
                             wg_position position) {
    position = position < 0 ? 0 : position;
    if (!container->wants_replay || position < container->replay_after) {
        container->replay_after = position;
    }
    container->wants_replay = director->replay_wanted = true;
}

/* The last record that the exporter will not get again by itself. */
static wg_position progress_of(const struct wg_container *container) {
    if (container->replays) {
        return container->replayed_to;
    }
    return container->position > container->last_unacked ? container->position
                                                         : container->last_unacked;
}

static wg_status begin_replay(struct wg_director *director, struct wg_container *container) {
    wg_position after = container->replay_after;
    container->wants_replay = false;
    if (after >= progress_of(container)) {
        return WG_OK;
    }
    container->replays = true;
    container->replayed_to = after;
    if (after < container->position && container->position > director->replay_unprotected) {
        director->replay_unprotected = container->position;
    }
    if (after >= (director->in_record ? director->record.position - 1 : director->reader.after)) {
        return WG_OK; /* the reader has yet to come there */
    }
    director->rereads_to = director->read_to;
    wg_director_drop_record(director);
    return wg_log_reader_seek_after(&director->reader, after);
}

/* Between two records, or instead of the retry of an exporter that was reopened. */
static bool may_begin(const struct wg_director *director, uint32_t at) {
    return !director->in_record ||
           (at == director->next && !director->awaiting &&
            director->retry_at <= director->env->now && wg_director_may_go_on(director));
}

__attribute__((noinline))
bool wg_director_begin_replays(struct wg_director *director) {
    director->replay_wanted = false;
    for (uint32_t at = 0; at < director->count; at++) {
        struct wg_container *container = &director->containers[director->order[at]];
        if (container->wants_replay && may_begin(director, at) &&
            begin_replay(director, container) != WG_OK) {
            wg_director_fail(director);
            return false;
        }
    }
    for (uint32_t at = 0; at < director->count; at++) {
        director->replay_wanted |= director->containers[director->order[at]].wants_replay;
    }
    return true;
}

__attribute__((noinline))
void wg_director_reopen_step(struct wg_director *director) {
    uint32_t number = director->order[director->next];
    struct wg_container *container = &director->containers[number];
    if (director->reopen == WG_REOPEN_OPEN) {
        wg_director_call(director, WG_PLUGIN_OPEN, number, 0);
        return;
    }
    container->opened = false;
    container->closed = true;
    wg_exporter_timers_cancel_all(&director->timers, number);
    wg_director_call(director, WG_PLUGIN_CLOSE, number, 0);
}

__attribute__((noinline))
void wg_director_reopen_returned(struct wg_director *director, struct wg_container *container,
                                 const struct wg_plugin_return *returned) {
    if (director->reopen == WG_REOPEN_CLOSE) { /* as in any close, a failure is ignored */
        director->reopen = WG_REOPEN_OPEN;
        wg_director_apply(director, container->exporter, returned);
        return;
    }
    director->reopen = WG_REOPEN_NONE;
    container->closed = false;
    container->opened = returned->result == WG_PLUGIN_OK;
    if (container->opened) {
        wg_director_apply(director, container->exporter, returned);
    } else {
        wg_director_fail(director);
    }
}
