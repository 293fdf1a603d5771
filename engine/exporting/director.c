/* Record flow step 7, the director: takes committed records from its own reader, gives them to
 * exporters through plugin-call effects, keeps their positions in the state, and tells followers.
 *
 * This file holds the door: events come in, the phases in lifecycle.c and export_loop.c do the
 * work, at most one plugin call is outstanding, and every step ends with stored positions and one
 * armed timer slot.
 *
 * Invariants
 *  1. Nothing happens while a call is outstanding, but that commits and a close request are noted.
 *  2. A return with an unknown call id (of an earlier director) changes nothing.
 *  3. PASSIVE never opens, never exports, never reads the log. */
#include "exporting/director_internal.h"

#include "exporting/distribution.h"
#include "seams/exporter_rows.h"
#include "waggle/base/assert.h"

#include <string.h>

enum { RECORDS_PER_STEP = 256, TIMER_SLOT = 0 };

struct wg_director *wg_director_new(struct wg_env *env, const struct wg_node_options *options,
                                    const struct wg_partition_options *partition,
                                    struct wg_log *log, struct wg_state *state,
                                    enum wg_director_mode mode, enum wg_exporting_phase exporting,
                                    wg_term term, wg_index commit, uint32_t *next_instance,
                                    uint64_t *next_call) {
    struct wg_director *director = wg_alloc(env, sizeof *director);
    memset(director, 0, sizeof *director);
    director->env = env;
    director->options = options;
    director->partition = partition;
    director->log = log;
    director->state = state;
    director->mode = mode;
    director->exporting = exporting;
    director->term = term;
    director->commit = commit;
    director->next_instance = next_instance;
    director->next_call = next_call;
    director->next_distribution = WG_TIME_NEVER;
    director->armed_at = WG_TIME_NEVER;
    uint32_t all = options->exporter_count;
    if (all > 0) {
        director->containers = wg_alloc(env, all * sizeof *director->containers);
        director->order = wg_alloc(env, all * sizeof *director->order);
    }
    for (uint32_t i = 0; i < all; i++) {
        wg_container_init(&director->containers[i], i, options->exporters[i].id);
        director->containers[i].quirks = wg_quirks_of(options);
    }
    return director;
}

void wg_director_set_metrics(struct wg_director *director, struct wg_exporter_metrics *metrics) {
    director->metrics = metrics;
    for (uint32_t i = 0; i < director->options->exporter_count; i++) {
        director->containers[i].gauge = &metrics->last_updated[i];
    }
}

void wg_director_tell_exported(struct wg_director *director, wg_position *exported) {
    director->exported = exported;
}

void wg_director_report_new_exporters(struct wg_director *director, bool *flag) {
    director->has_new_exporter = flag;
}

__attribute__((noinline))
void wg_director_note_new_exporters(struct wg_director *director) {
    if (director->has_new_exporter != NULL &&
        wg_exporter_rows_lowest(director->state) == WG_POSITION_NONE) {
        *director->has_new_exporter = true;
    }
}

void wg_director_free(struct wg_director *director) {
    if (director == NULL) {
        return;
    }
    struct wg_env *env = director->env;
    wg_director_drop_record(director);
    if (director->reader_open) {
        wg_log_reader_done(&director->reader);
    }
    uint32_t all = director->options->exporter_count;
    for (uint32_t i = 0; i < all; i++) {
        wg_container_done(&director->containers[i], env);
    }
    wg_exporter_timers_done(&director->timers, env);
    wg_free(env, director->containers, all * sizeof *director->containers);
    wg_free(env, director->order, all * sizeof *director->order);
    wg_free(env, director, sizeof *director);
}

/* --- calls --------------------------------------------------------------------------------- */

/* A log without records has lost all that the exporter has had. */
__attribute__((noinline))
static wg_position compacted_to(const struct wg_director *director,
                                const struct wg_container *container) {
    wg_position before = wg_log_position_before_first(director->log);
    return before == WG_POSITION_NONE && container->position > 0 ? container->position : before;
}

void wg_director_call(struct wg_director *director, enum wg_plugin_call_kind kind,
                      uint32_t container, uint32_t timer) {
    struct wg_container *target = &director->containers[container];
    WG_ASSERT(director->env, !director->pending.active);
    uint64_t id = (*director->next_call)++;
    /* A destroyed instance does not answer. */
    director->pending =
        (struct wg_pending_call){kind != WG_PLUGIN_DESTROY, (uint8_t)kind, container, id};
    struct wg_effect spare;
    struct wg_effect *effect = wg_effect_begin(director->env, &spare, WG_EFFECT_PLUGIN_CALL,
                                               director->partition->id, WG_ACTOR_EXPORTER);
    effect->u.call = (struct wg_plugin_call){
        .call_id = id,
        .instance = target->instance,
        .exporter = target->exporter,
        .kind = (uint8_t)kind,
        .partition = director->partition->id,
        .record = kind == WG_PLUGIN_EXPORT ? &director->record : NULL,
        .timer = timer,
        .last_position = target->position,
        .compacted_to = kind == WG_PLUGIN_OPEN ? compacted_to(director, target) : 0,
        .metadata = {target->metadata_len == 0 ? NULL : target->metadata, target->metadata_len}};
    wg_effect_end(director->env, &spare, effect);
}

static void apply_action(struct wg_director *director, uint32_t container,
                         const struct wg_plugin_action *action) {
    struct wg_container *target = &director->containers[container];
    bool closing = director->pending.kind == WG_PLUGIN_CLOSE;
    switch (action->kind) {
    case WG_PLUGIN_ACK:
        if (closing) {
            wg_met(director->env, WG_MET_ACK_IN_CLOSE);
        }
        wg_container_ack(target, director->env, director->state, director->partition->id,
                         action->position, action->has_metadata ? &action->metadata : NULL);
        break;
    case WG_PLUGIN_SCHEDULE:
        if (!closing) {
            wg_time delay = action->delay > 0 ? action->delay : 0;
            wg_time room = WG_TIME_NEVER - 1 - director->env->now;
            wg_exporter_timers_set(&director->timers, director->env, container, action->timer,
                                   director->env->now + (delay < room ? delay : room));
        }
        break;
    case WG_PLUGIN_CANCEL_TIMER:
        wg_exporter_timers_cancel(&director->timers, container, action->timer);
        break;
    case WG_PLUGIN_COMPLETE:
        wg_director_complete(director, container, action);
        break;
    case WG_PLUGIN_REPLAY:
        wg_director_want_replay(director, target, action->position);
        break;
    case WG_PLUGIN_REOPEN:
        director->reopen = WG_REOPEN_CLOSE;
        break;
    default: /* filters belong to configure; what a newer host knows is ignored */
        break;
    }
}

void wg_director_apply(struct wg_director *director, uint32_t container,
                       const struct wg_plugin_return *returned) {
    bool reversed = wg_has_quirk(director->options, WG_QUIRK_ACKS_REVERSED);
    for (uint32_t i = 0; i < returned->action_count; i++) {
        if (!reversed || returned->actions[i].kind != WG_PLUGIN_ACK) {
            apply_action(director, container, &returned->actions[i]);
        }
    }
    for (uint32_t i = returned->action_count; reversed && i-- > 0;) {
        if (returned->actions[i].kind == WG_PLUGIN_ACK) {
            apply_action(director, container, &returned->actions[i]);
        }
    }
}

void wg_director_take_filter(struct wg_director *director, struct wg_container *container,
                             const struct wg_plugin_return *returned) {
    for (uint32_t i = 0; i < returned->action_count; i++) {
        if (returned->actions[i].kind == WG_PLUGIN_SET_FILTER) {
            container->filter = returned->actions[i].filter;
        } else if (returned->actions[i].kind == WG_PLUGIN_REJECT_INTENTS) {
            wg_container_reject_intents(container, director->env, returned->actions[i].value_type,
                                        returned->actions[i].intents);
        }
    }
}

static void on_returned(struct wg_director *director, const struct wg_plugin_return *returned) {
    if (!director->pending.active || returned->call_id != director->pending.id) {
        return;
    }
    director->pending.active = false;
    uint32_t index = director->pending.container;
    struct wg_container *container = &director->containers[index];
    WG_ASSERT(director->env, returned->instance == container->instance);
    bool ok = returned->result == WG_PLUGIN_OK;
    if (director->change != WG_CHANGE_NONE) {
        wg_director_change_returned(director, container, returned);
        return;
    }
    if (director->reopen != WG_REOPEN_NONE) {
        wg_director_reopen_returned(director, container, returned);
        return;
    }
    switch (director->pending.kind) {
    case WG_PLUGIN_EXPORT:
        wg_director_export_returned(director, container, returned);
        return;
    case WG_PLUGIN_CLOSE: /* a failure stops nobody; acknowledgements count all the same */
        wg_director_apply(director, index, returned);
        return;
    case WG_PLUGIN_OPEN:
        wg_director_opened(director, container, returned);
        return;
    default:
        break;
    }
    if (!ok) {
        wg_director_fail(director);
    } else if (director->pending.kind == WG_PLUGIN_CONFIGURE) {
        wg_director_take_filter(director, container, returned);
    } else {
        wg_director_apply(director, index, returned);
    }
}

/* --- events -------------------------------------------------------------------------------- */

/* The instance may have been closed since. */
static void make_timer_due(struct wg_director *director, uint32_t instance, uint32_t timer) {
    for (uint32_t i = 0; i < director->count; i++) {
        const struct wg_container *container = &director->containers[director->order[i]];
        if (container->opened && container->instance == instance) {
            wg_exporter_timers_set(&director->timers, director->env, director->order[i], timer,
                                   director->env->now);
        }
    }
}

static void note_disabled_while_failing(const struct wg_director *director) {
    for (uint32_t i = 0; i < director->options->exporter_count; i++) {
        if (director->containers[i].failed_open && !wg_setting_of(director->options, i).enabled) {
            wg_quirk_reached(director->env, WG_QUIRK_OPEN_TRIED_AGAIN);
        }
    }
}

static void on_post(struct wg_director *director, const struct wg_event *event) {
    switch (event->u.post.what) {
    case WG_POST_WAKE:
        if (director->phase == WG_DIRECTOR_NEW && !director->close_requested) {
            wg_director_start(director);
        }
        break;
    case WG_POST_COMMIT:
        if (event->u.post.value > director->commit) {
            director->commit = event->u.post.value;
        }
        if (director->reader_open) {
            wg_log_reader_set_commit(&director->reader, director->commit);
        }
        director->stalled = false;
        break;
    case WG_POST_EXPORTING:
        wg_director_set_exporting(director, (enum wg_exporting_phase)event->u.post.value);
        break;
    case WG_POST_SETTINGS:
        note_disabled_while_failing(director);
        director->settings_changed = true;
        break;
    case WG_POST_PLUGIN_TIMER:
        make_timer_due(director, (uint32_t)event->u.post.value, (uint32_t)event->u.post.value2);
        break;
    case WG_POST_CLOSE:
        if (wg_director_retries(director)) {
            wg_met(director->env, WG_MET_CLOSE_IN_RETRY);
        }
        director->close_requested = true;
        break;
    default:
        break;
    }
}

static void on_message(struct wg_director *director, const struct wg_message *message) {
    bool listening =
        director->mode == WG_DIRECTOR_PASSIVE && director->phase == WG_DIRECTOR_LIVE;
    if (!listening || message->kind != WG_MSG_EXPORTER_STATE) {
        return;
    }
    const struct wg_buf *payload = ((const struct wg_exporter_state_message *)message)->payload;
    struct wg_bytes bytes = {payload->bytes, payload->len};
    wg_director_note_new_exporters(director);
    wg_exporter_state_apply(director->env, director->options, director->partition->id,
                            director->state, wg_log_position_before_first(director->log), bytes);
}

/* One thing to do while LIVE or IDLE; what an operator has changed comes first. */
static wg_status go_on(struct wg_director *director, bool *ret_more) {
    bool done = false;
    if (director->reopen != WG_REOPEN_NONE) {
        wg_director_reopen_step(director);
        return WG_OK;
    }
    wg_status status = wg_director_reconcile(director, &done);
    *ret_more = done;
    if (done || status != WG_OK || director->mode == WG_DIRECTOR_PASSIVE ||
        director->phase != WG_DIRECTOR_LIVE) {
        return status;
    }
    return wg_director_export_step(director, ret_more);
}

/* Goes on until a call is outstanding or there is nothing to do now. */
static wg_status advance(struct wg_director *director) {
    bool more = true;
    while (more && !director->pending.active) {
        bool closing =
            director->phase == WG_DIRECTOR_CLOSING || director->phase == WG_DIRECTOR_CLOSED;
        if (director->close_requested && !closing) {
            wg_director_begin_close(director);
        }
        wg_status status = WG_OK;
        switch (director->phase) {
        case WG_DIRECTOR_CONFIGURING:
            wg_director_configure_step(director);
            break;
        case WG_DIRECTOR_OPENING:
            status = wg_director_open_step(director, &more);
            break;
        case WG_DIRECTOR_CLOSING:
            wg_director_close_step(director);
            break;
        case WG_DIRECTOR_LIVE:
        case WG_DIRECTOR_IDLE:
            status = go_on(director, &more);
            break;
        case WG_DIRECTOR_WAITING:
            if (director->restart_at > director->env->now) {
                return WG_OK;
            }
            wg_director_start(director);
            break;
        default:
            return WG_OK;
        }
        if (status != WG_OK) {
            return status;
        }
    }
    return WG_OK;
}

static wg_time next_due(const struct wg_director *director) {
    if (director->phase == WG_DIRECTOR_WAITING) {
        return director->restart_at;
    }
    bool changes = director->phase == WG_DIRECTOR_OPENING ||
                   (director->settings_changed && (director->phase == WG_DIRECTOR_LIVE ||
                                                   director->phase == WG_DIRECTOR_IDLE));
    wg_time due = changes ? wg_director_next_open(director) : WG_TIME_NEVER;
    bool works = director->phase == WG_DIRECTOR_LIVE || director->phase == WG_DIRECTOR_OPENING;
    if (!works || director->mode != WG_DIRECTOR_ACTIVE) {
        return due;
    }
    wg_time timer = wg_exporter_timers_next(&director->timers);
    due = timer < due ? timer : due;
    due = director->next_distribution < due ? director->next_distribution : due;
    wg_time retry = wg_director_next_retry(director);
    return retry < due ? retry : due;
}

static void end_step(struct wg_director *director) {
    for (uint32_t i = 0; i < director->count; i++) {
        wg_container_store(&director->containers[director->order[i]], director->env,
                           director->state, director->partition->id);
    }
    /* While a call is outstanding nothing could be done anyway: its return looks at the clock. */
    wg_time due = next_due(director);
    if (director->pending.active || due == director->armed_at) {
        return;
    }
    director->armed_at = due;
    wg_emit_timer(director->env, director->partition->id, WG_ACTOR_EXPORTER, TIMER_SLOT, due);
}

/* For throttling. Records that a filter drops count as handled; without exporters, all do. */
static void publish_progress(struct wg_director *director) {
    wg_position handled = director->in_record ? director->record.position - 1 : director->read_to;
    if (handled == WG_POSITION_NONE) {
        handled = wg_director_lowest_running(director);
    }
    *director->exported = director->count == 0 ? WG_POSITION_MAX : handled;
}

__attribute__((flatten, noinline))
wg_status wg_director_step(struct wg_director *director, const struct wg_event *event) {
    /* After each record whoever waits goes first: a request to close, other directors (Zeebe: the
     * next read is submitted to the end of the queue). */
    bool yields = event->kind == WG_EVENT_PLUGIN_RETURNED && director->env->contended;
    director->budget = yields ? 0 : RECORDS_PER_STEP;
    switch (event->kind) {
    case WG_EVENT_POST:
        on_post(director, event);
        break;
    case WG_EVENT_TIMER:
        director->armed_at = WG_TIME_NEVER; /* one-shot */
        break;
    case WG_EVENT_MESSAGE:
        on_message(director, event->u.message);
        break;
    case WG_EVENT_PLUGIN_RETURNED:
        on_returned(director, event->u.returned);
        break;
    default:
        break;
    }
    wg_status status = advance(director);
    end_step(director);
    if (director->options->write_limit.throttled != 0 && director->exported != NULL) {
        publish_progress(director);
    }
    return status;
}
