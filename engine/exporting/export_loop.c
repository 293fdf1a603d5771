/* One record after the other to one exporter after the other (reference: exporters 3.3, 3.4).
 *
 *   read -> union filter rejects: every container skips -> read
 *        -> accepts: container 0 .. n-1: already past it | export call | skip
 *                    call fails: back-off 2, 4, 8, 10, 10 .. s, then again at the same container
 *                    call is pending: timers go on until one of them completes it, then as above
 *
 * Invariants
 *  1. At most one record is on its way, and its frame is referenced until it is done.
 *  2. A container after the failing one waits; one before it is not called again.
 *  3. last_unacked is raised before the acknowledgements of the same call are applied.
 *  4. While PAUSED no record is read and the one under way stands still; acknowledgements, timers
 *     and distribution go on.
 *  5. While an answer is awaited no record is read and no container is visited.
 *  6. What the reader takes up again for an exporter that began as a copy goes to nobody who had it. */
#include "exporting/director_internal.h"

#include "exporting/distribution.h"

static struct wg_container *visited(struct wg_director *director, uint32_t at) {
    return &director->containers[director->order[at]];
}

void wg_director_drop_record(struct wg_director *director) {
    wg_buf_unref(director->frame);
    director->frame = NULL;
    director->in_record = false;
    director->awaiting = false;
}

bool wg_director_may_go_on(const struct wg_director *director) {
    return director->exporting != WG_EXPORTING_PAUSED ||
           wg_has_quirk(director->options, WG_QUIRK_PAUSED_RECORD_GOES_ON);
}

wg_time wg_director_next_retry(const struct wg_director *director) {
    bool retries = director->in_record && director->attempts > 0 && !director->awaiting &&
                   wg_director_may_go_on(director);
    return retries ? director->retry_at : WG_TIME_NEVER;
}

void wg_director_forget_turn(struct wg_director *director, uint32_t at) {
    if (!director->in_record) {
        return;
    }
    if (at == director->next) { /* the others need not wait for what it would have done */
        bool waits = director->attempts > 0 && !director->awaiting &&
                     wg_has_quirk(director->options, WG_QUIRK_BACK_OFF_STAYS);
        director->awaiting = false;
        director->attempts = waits ? director->attempts : 0;
        director->retry_at = waits ? director->retry_at : director->env->now;
    } else if (at < director->next) {
        director->next--;
    }
    if (wg_has_quirk(director->options, WG_QUIRK_DISABLE_STARTS_RECORD_OVER) &&
        !director->awaiting) {
        director->next = 0;
    }
}

/* Whether an exporter is past the record: it was acknowledged, skipped (during a soft pause that is
 * only remembered), or handed over before the reader went back for another exporter. */
static bool is_past(const struct wg_director *director, const struct wg_container *container,
                    wg_position position) {
    if (container->replays) {
        return container->replayed_to >= position;
    }
    bool is_skipped = container->frozen && container->remembered >= position &&
                      container->remembered_cause == WG_CAUSE_SKIP;
    return container->position >= position || is_skipped ||
           (director->rereads_to >= position && container->last_unacked >= position);
}

/* The record was this exporter's turn, whatever became of it. */
static void gauge_turn(struct wg_director *director, const struct wg_container *container) {
    if (director->metrics != NULL) {
        director->metrics->last_exported[container->exporter] = director->record.position;
    }
}

/* The exporter has taken the current record, or does not want it. */
static void pass_turn(struct wg_director *director, struct wg_container *container) {
    wg_position position = director->record.position;
    gauge_turn(director, container);
    if (container->replays) {
        container->replayed_to = position;
        container->replays = position < container->position || position < container->last_unacked;
    }
}

static void skip(struct wg_director *director, struct wg_container *container) {
    pass_turn(director, container);
    wg_container_skip(container, director->env, director->state, director->partition->id,
                      director->record.position);
}

static void note_accepted(struct wg_director *director, struct wg_container *container) {
    if (!container->replays || director->record.position > container->last_unacked) {
        container->last_unacked = director->record.position;
    }
}

/* Goes on with the current record; emits at most one call. */
static void visit(struct wg_director *director) {
    const struct wg_record *record = &director->record;
    for (; director->next < director->count; director->next++) {
        struct wg_container *container = visited(director, director->next);
        if (is_past(director, container, record->position)) {
            gauge_turn(director, container);
            continue;
        }
        if (wg_container_accepts(container, record)) {
            wg_director_call(director, WG_PLUGIN_EXPORT, director->order[director->next], 0);
            return;
        }
        skip(director, container);
    }
    if (director->metrics != NULL) {
        director->metrics->exported[record->value_type]++;
    }
    wg_director_drop_record(director);
}

static void skip_everywhere(struct wg_director *director, wg_position position) {
    for (uint32_t i = 0; i < director->count; i++) {
        wg_container_skip(visited(director, i), director->env, director->state,
                          director->partition->id, position);
    }
}

/* An operator has named it in exporting.skipRecords. */
static bool is_to_be_skipped(const struct wg_director *director, wg_position position) {
    const wg_position *skip = director->options->skip_records;
    uint32_t low = 0, high = director->options->skip_record_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (skip[middle] == position) {
            wg_met(director->env, WG_MET_EXPORT_SKIPPED_BY_HAND);
            return true;
        }
        if (skip[middle] < position) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return false;
}

static void take_record(struct wg_director *director, const struct wg_record *record) {
    director->read_to = record->position > director->read_to ? record->position : director->read_to;
    if (!wg_filter_accepts(&director->any, record) ||
        is_to_be_skipped(director, record->position)) {
        if (director->metrics != NULL) {
            director->metrics->skipped[record->value_type]++;
        }
        skip_everywhere(director, record->position);
        return;
    }
    /* Zeebe has no class for it: it counts as exported, and no position moves. */
    if (!wg_value_type_exists(wg_traits_of(director->options)->protocol, record->value_type)) {
        return;
    }
    director->record = *record;
    director->frame = director->reader.batch == NULL ? NULL : wg_buf_ref(director->reader.batch);
    director->in_record = true;
    director->next = 0;
    director->attempts = 0;
    director->retry_at = director->env->now;
    visit(director);
}

/* The reader may have started, or gone back, for an exporter that has been disabled since. Nothing
 * holds the log before the remaining exporters' positions, and none of them needs it. */
__attribute__((noinline)) static bool skip_unneeded(struct wg_director *director) {
    wg_position lowest = WG_POSITION_MAX;
    for (uint32_t i = 0; i < director->count; i++) {
        wg_position position = visited(director, i)->position;
        lowest = position < lowest ? position : lowest;
    }
    bool replays =
        director->replay_unprotected > 0 && director->reader.after < director->replay_unprotected;
    return !replays && lowest > director->reader.after &&
           wg_log_reader_seek_after(&director->reader, lowest) == WG_OK;
}

static wg_status read_one(struct wg_director *director, bool *ret_more) {
    if (director->budget == 0) {
        /* Others wait for this thread: go on in the next job. */
        wg_emit_post(director->env, director->partition->id, WG_ACTOR_EXPORTER, WG_POST_WAKE, true,
                     0, 0, NULL);
        *ret_more = false;
        return WG_OK;
    }
    wg_status status = WG_OK;
    const struct wg_record *record = wg_log_reader_next(&director->reader, &status);
    if (record == NULL) {
        if (status == WG_GAP && skip_unneeded(director)) {
            *ret_more = true;
            return WG_OK;
        }
        if (status == WG_GAP && director->reader.after < director->replay_unprotected) {
            wg_director_fail(director);
            return WG_OK;
        }
        *ret_more = false;
        if (status != WG_OK) {
            director->phase = WG_DIRECTOR_DEAD;
        }
        return status;
    }
    director->budget--;
    wg_charge(director->env, director->options->costs.export_record);
    take_record(director, record);
    *ret_more = true;
    return WG_OK;
}

static void distribute(struct wg_director *director) {
    wg_time interval = director->options->distribution_interval;
    wg_exporter_state_send(director->env, director->options, director->partition,
                           director->state);
    /* Armed again when this job ends, so what held it up moves all later ones too. */
    director->next_distribution = director->env->now + director->env->cost + interval;
}

static void store_all(struct wg_director *director) {
    for (uint32_t i = 0; i < director->count; i++) {
        wg_container_store(visited(director, i), director->env, director->state,
                           director->partition->id);
    }
}

/* Timers and retries that take longer than their delays are always due, and would keep a waiting
 * request from ever being read. So after a timer they wait for the job that end_step arms. */
static bool yields_after_timer(const struct wg_director *director, wg_time now) {
    return director->budget == 0 && director->pending.kind == WG_PLUGIN_TIMER &&
           (wg_exporter_timers_next(&director->timers) <= now ||
            wg_director_next_retry(director) <= now);
}

wg_status wg_director_export_step(struct wg_director *director, bool *ret_more) {
    wg_time now = director->env->now;
    *ret_more = !yields_after_timer(director, now);
    if (!*ret_more) {
        return WG_OK;
    }
    /* In the order in which they came due, or slow timers would keep followers from learning. */
    wg_time next_timer = wg_exporter_timers_next(&director->timers);
    if (next_timer <= now && next_timer <= director->next_distribution) {
        struct wg_exporter_timer due = wg_exporter_timers_pop(&director->timers);
        if (wg_director_retries(director)) {
            wg_met(director->env, WG_MET_EXPORT_TIMER_IN_RETRY);
        }
        wg_director_call(director, WG_PLUGIN_TIMER, due.container, due.timer);
        return WG_OK;
    }
    if (director->next_distribution <= now) {
        store_all(director);
        distribute(director);
        return WG_OK;
    }
    if (director->replay_wanted && !wg_director_begin_replays(director)) {
        return WG_OK;
    }
    if (!director->in_record) {
        if (director->exporting == WG_EXPORTING_PAUSED || director->stalled) {
            *ret_more = false;
            return WG_OK;
        }
        return read_one(director, ret_more);
    }
    if (director->awaiting || director->retry_at > now || !wg_director_may_go_on(director)) {
        *ret_more = false;
        return WG_OK;
    }
    visit(director);
    return WG_OK;
}

/* The container `next` has answered for the current record. */
static void answered(struct wg_director *director, bool ok) {
    director->awaiting = false;
    if (ok) {
        pass_turn(director, visited(director, director->next));
        director->next++;
        return;
    }
    wg_met(director->env, WG_MET_EXPORT_FAILED);
    director->attempts++;
    director->retry_at = director->env->now + wg_director_backoff(director->attempts);
}

void wg_director_complete(struct wg_director *director, uint32_t container,
                          const struct wg_plugin_action *action) {
    bool awaited = director->awaiting && director->order[director->next] == container &&
                   director->record.position == action->position;
    if (!awaited) {
        return;
    }
    bool ok = action->result == WG_PLUGIN_OK;
    if (ok) {
        note_accepted(director, &director->containers[container]);
    }
    answered(director, ok);
}

void wg_director_export_returned(struct wg_director *director, struct wg_container *container,
                                 const struct wg_plugin_return *returned) {
    bool ok = returned->result == WG_PLUGIN_OK;
    if (ok) {
        note_accepted(director, container);
    }
    wg_director_apply(director, director->pending.container, returned);
    if (returned->result == WG_PLUGIN_FILTERED) {
        skip(director, container);
        director->next++;
        return;
    }
    if (returned->result == WG_PLUGIN_PENDING) {
        wg_met(director->env, WG_MET_EXPORT_PENDING);
        director->awaiting = true;
        return;
    }
    answered(director, ok);
}
