/* Exporters are disabled and enabled while the director runs.
 *
 *   disable   CLOSING (if it was opened) -> row deleted, timers gone, instance destroyed
 *   enable    CONFIGURING -> row initialised -> OPENING (ACTIVE) -> gets records
 *
 * An exporter that is enabled anew under a newer version is disabled first. Where it begins: as a
 * copy of another one, then the reader goes back to what that one had not acknowledged; else with
 * the next record. A call that fails makes the director fail as at its start, and the restart goes
 * by what the settings say then: who is disabled meanwhile is not tried again. With
 * WG_QUIRK_OPEN_TRIED_AGAIN it is the enabling that is tried again, with a new instance, and the
 * others go on.
 *
 * Invariants
 *  1. One change at a time; no record is handed out while one goes on.
 *  2. Disabling happens at once, also in the middle of a record; enabling between two records (in
 * Zeebe in the middle of one as well, which the new exporter then gets too).
 *  3. When nothing is left to change, the union of the filters is that of those who run. */
#include "exporting/director_internal.h"

#include "waggle/base/assert.h"

static bool has_quirk(const struct wg_director *director, enum wg_quirk quirk) {
    return wg_has_quirk(director->options, quirk);
}

static bool runs(const struct wg_director *director, uint32_t exporter) {
    for (uint32_t i = 0; i < director->count; i++) {
        if (director->order[i] == exporter) {
            return true;
        }
    }
    return false;
}

/* --- disable ------------------------------------------------------------------------------- */

/* Zeebe applies what was acknowledged in close after the row is gone, and so makes it again; not during a
 * soft pause, which it only remembers. */
static void revive(struct wg_director *director, const struct wg_container *container,
                   const struct wg_plugin_return *returned) {
    if (container->frozen) {
        return;
    }
    for (uint32_t i = 0; i < returned->action_count; i++) {
        const struct wg_plugin_action *action = &returned->actions[i];
        if (action->kind != WG_PLUGIN_ACK || action->position <= container->position) {
            continue;
        }
        struct wg_exporter_row row = {.position = action->position, .metadata = action->metadata};
        wg_exporter_row_put(director->state, container->id, &row);
        wg_claim(director->env, WG_CLAIM_EXPORTER_POSITION, director->partition->id,
                 container->exporter, (uint64_t)action->position, WG_CAUSE_ACK, 0);
    }
}

/* `returned` is the answer of the close call, NULL if there was none. */
static void end_disable(struct wg_director *director, uint32_t at,
                        const struct wg_plugin_return *returned) {
    uint32_t number = director->order[at];
    struct wg_container *container = &director->containers[number];
    director->change = WG_CHANGE_NONE;
    wg_director_remove_row(director, container);
    if (returned != NULL && has_quirk(director, WG_QUIRK_ZOMBIE_ROW)) {
        revive(director, container, returned);
    }
    wg_exporter_timers_cancel_all(&director->timers, number);
    director->count--;
    for (uint32_t i = at; i < director->count; i++) {
        director->order[i] = director->order[i + 1];
    }
    wg_director_forget_turn(director, at);
    container->created = false;
    wg_director_call(director, WG_PLUGIN_DESTROY, number, 0);
    if (director->count == 0) {
        wg_met(director->env, WG_MET_DISABLE_LAST);
        wg_director_go_idle(director);
    }
}

static void disable(struct wg_director *director, uint32_t at) {
    struct wg_container *container = &director->containers[director->order[at]];
    if (wg_director_retries(director) && director->next == at) {
        wg_met(director->env, WG_MET_DISABLE_FAILING);
    } else if (director->in_record) {
        wg_met(director->env, WG_MET_DISABLE_IN_RECORD);
    }
    if (!container->opened && !has_quirk(director, WG_QUIRK_CLOSES_UNOPENED)) {
        end_disable(director, at, NULL);
        return;
    }
    container->opened = false;
    director->change = WG_CHANGE_CLOSING;
    director->changing = at;
    wg_director_call(director, WG_PLUGIN_CLOSE, director->order[at], 0);
}

/* --- enable -------------------------------------------------------------------------------- */

static void enable(struct wg_director *director, uint32_t exporter) {
    struct wg_container *container = &director->containers[exporter];
    struct wg_container before = *container;
    wg_container_renew(container, (*director->next_instance)++);
    container->open_failures = before.open_failures;
    bool is_first = director->phase == WG_DIRECTOR_IDLE && before.open_failures == 0;
    container->owed_behind =
        is_first ? wg_log_position_up_to(director->log, director->commit) : before.owed_behind;
    if (director->mode == WG_DIRECTOR_ACTIVE &&
        director->exporting == WG_EXPORTING_SOFT_PAUSED) {
        wg_container_freeze(container);
    }
    container->created = true;
    director->order[director->count++] = exporter;
    director->change = WG_CHANGE_CONFIGURING;
    director->changing = exporter;
    wg_director_call(director, WG_PLUGIN_CONFIGURE, exporter, 0);
}

/* The reader goes back for what the source of the copy had in flight. */
static wg_status reread(struct wg_director *director, wg_position behind) {
    wg_met(director->env, WG_MET_ENABLE_REREADS);
    director->rereads_to =
        director->read_to > director->rereads_to ? director->read_to : director->rereads_to;
    if (behind > director->reader.after) {
        return WG_OK; /* it has gone back further for another copy */
    }
    return wg_log_reader_seek_after(&director->reader, behind);
}

static bool begins_as_copy(const struct wg_director *director,
                           const struct wg_container *container) {
    return wg_setting_of(director->options, container->exporter).source != WG_NO_EXPORTER;
}

/* The last record that an exporter which is enabled now does not get. */
static wg_position last_before(const struct wg_director *director) {
    return director->in_record ? director->record.position - 1 : director->read_to;
}

/* Who is enabled without a source begins there, unless its row already says where. */
static void begin_behind(struct wg_director *director, struct wg_container *container,
                         wg_position position) {
    if (!begins_as_copy(director, container) && container->position == WG_POSITION_NONE &&
        !has_quirk(director, WG_QUIRK_ENABLED_AT_MINUS_ONE)) {
        wg_container_skip(container, director->env, director->state, director->partition->id,
                          position);
    }
}

/* Opened at last: what went out since it was enabled is still owed to it. */
static wg_status catch_up(struct wg_director *director, const struct wg_container *container) {
    wg_position behind = container->owed_behind;
    if (begins_as_copy(director, container) && container->position < behind &&
        !has_quirk(director, WG_QUIRK_ENABLE_MISSES_IN_FLIGHT)) {
        behind = container->position;
    }
    return behind < director->read_to ? reread(director, behind) : WG_OK;
}

/* Where an exporter begins that was enabled beside others. */
static wg_status find_start(struct wg_director *director, struct wg_container *container) {
    bool copy = begins_as_copy(director, container);
    if (copy && container->position < director->read_to &&
        !has_quirk(director, WG_QUIRK_ENABLE_MISSES_IN_FLIGHT)) {
        return reread(director, container->position);
    }
    begin_behind(director, container, last_before(director));
    return WG_OK;
}

/* The only exporter begins with the next record, too. No position has held the older ones, so a
 * compaction may delete them while they are read, and followers may have deleted them already. */
static wg_status begin_alone(struct wg_director *director, struct wg_container *container) {
    wg_status status = wg_director_go_live(director);
    if (status != WG_OK || container->position != WG_POSITION_NONE ||
        begins_as_copy(director, container) || has_quirk(director, WG_QUIRK_ENABLED_AT_MINUS_ONE)) {
        return status;
    }
    /* If that has been compacted during the open call, the reader stays at the log's start. */
    if (wg_log_reader_seek_after(&director->reader, container->owed_behind) == WG_OK) {
        director->read_to = container->owed_behind;
        begin_behind(director, container, director->read_to);
    }
    return WG_OK;
}

static wg_status end_enable(struct wg_director *director) {
    struct wg_container *container = &director->containers[director->changing];
    bool late = container->open_failures > 0;
    director->change = WG_CHANGE_NONE;
    container->open_failures = 0;
    if (director->mode == WG_DIRECTOR_PASSIVE) {
        director->phase = WG_DIRECTOR_LIVE;
        return WG_OK;
    }
    if (director->phase == WG_DIRECTOR_IDLE) {
        return late ? wg_director_go_live(director) : begin_alone(director, container);
    }
    wg_status status =
        late ? catch_up(director, container) : find_start(director, container);
    if (status != WG_OK) {
        director->phase = WG_DIRECTOR_DEAD;
    }
    return status;
}

__attribute__((noinline))
static wg_status go_on_enabling(struct wg_director *director) {
    if (director->change == WG_CHANGE_CONFIGURED && director->mode == WG_DIRECTOR_ACTIVE) {
        director->change = WG_CHANGE_OPENING;
        wg_director_call(director, WG_PLUGIN_OPEN, director->changing, 0);
        return WG_OK;
    }
    return end_enable(director);
}

/* --- both ---------------------------------------------------------------------------------- */

static void enabling_failed(struct wg_director *director, struct wg_container *container) {
    director->change = WG_CHANGE_NONE;
    if (!has_quirk(director, WG_QUIRK_OPEN_TRIED_AGAIN)) {
        wg_director_fail(director);
        return;
    }
    WG_ASSERT(director->env, director->order[director->count - 1] == container->exporter);
    director->count--;
    container->created = false;
    if (container->open_failures == 0) {
        container->owed_behind = last_before(director);
    }
    begin_behind(director, container, container->owed_behind);
    wg_container_store(container, director->env, director->state, director->partition->id);
    wg_director_put_off(director, container);
    wg_director_call(director, WG_PLUGIN_DESTROY, container->exporter, 0);
}

__attribute__((noinline))
void wg_director_change_returned(struct wg_director *director, struct wg_container *container,
                                 const struct wg_plugin_return *returned) {
    bool ok = returned->result == WG_PLUGIN_OK;
    switch (director->change) {
    case WG_CHANGE_CLOSING: /* its failure stops nobody */
        end_disable(director, director->changing, returned);
        return;
    case WG_CHANGE_CONFIGURING:
        wg_director_take_filter(director, container, returned);
        director->change = WG_CHANGE_CONFIGURED;
        if (ok ||
            has_quirk(director, WG_QUIRK_OPEN_TRIED_AGAIN)) { /* also what is owed is in its row */
            struct wg_exporter_setting setting =
                wg_setting_of(director->options, container->exporter);
            const char *source = setting.source == WG_NO_EXPORTER
                                     ? NULL
                                     : director->options->exporters[setting.source].id;
            wg_container_initialise(container, director->env, director->state, setting.version,
                                    source);
            wg_container_load(container, director->env, director->state, director->partition->id);
        }
        break;
    default:
        container->opened = ok;
        container->failed_open = !ok;
        director->change = WG_CHANGE_OPENED;
        if (ok) {
            wg_director_apply(director, director->changing, returned);
        }
        break;
    }
    if (!ok) {
        enabling_failed(director, container);
    }
}

/* The place of one that must not run, or not as it does; `count` = none. */
static uint32_t find_unwanted(const struct wg_director *director) {
    uint32_t at = 0;
    for (; at < director->count; at++) {
        struct wg_exporter_setting setting =
            wg_setting_of(director->options, director->order[at]);
        if (!setting.enabled ||
            setting.version > director->containers[director->order[at]].asked_version) {
            break;
        }
    }
    return at;
}

static uint32_t find_missing(const struct wg_director *director) {
    uint32_t exporter = 0;
    while (exporter < director->options->exporter_count &&
           (!wg_setting_of(director->options, exporter).enabled || runs(director, exporter) ||
            director->containers[exporter].open_at > director->env->now)) {
        exporter++;
    }
    return exporter;
}

/* Who was put off and is disabled by now is not tried again; what it has of a row goes. */
static void forget_put_off(struct wg_director *director) {
    for (uint32_t i = 0; i < director->options->exporter_count; i++) {
        struct wg_container *container = &director->containers[i];
        if (container->open_failures > 0 && !wg_setting_of(director->options, i).enabled) {
            container->open_failures = 0;
            wg_director_remove_row(director, container);
        }
    }
}

/* Between two records. A copy of an exporter that has the record under way would get it out of turn. */
static bool may_enable(const struct wg_director *director, uint32_t exporter) {
    bool copy = wg_setting_of(director->options, exporter).source != WG_NO_EXPORTER;
    return !director->in_record ||
           (has_quirk(director, WG_QUIRK_ENABLED_IN_RECORD) && !director->awaiting &&
            (!copy || has_quirk(director, WG_QUIRK_ENABLE_MISSES_IN_FLIGHT)));
}

static wg_status __attribute__((noinline)) follow_settings(struct wg_director *director,
                                                           bool *ret_done) {
    wg_director_update_held_rows(director);
    uint32_t unwanted = find_unwanted(director), missing = find_missing(director);
    if (unwanted < director->count) {
        disable(director, unwanted);
        *ret_done = true;
    } else if (missing == director->options->exporter_count) {
        forget_put_off(director);
        director->settings_changed = wg_director_next_open(director) != WG_TIME_NEVER;
        if (!has_quirk(director, WG_QUIRK_FROZEN_UNION)) {
            wg_director_unite_filters(director);
        }
    } else if (may_enable(director, missing)) {
        enable(director, missing);
        *ret_done = true;
    }
    return WG_OK;
}

wg_status wg_director_reconcile(struct wg_director *director, bool *ret_done) {
    *ret_done = true;
    if (director->change != WG_CHANGE_NONE) {
        return go_on_enabling(director);
    }
    *ret_done = false;
    return director->settings_changed ? follow_settings(director, ret_done) : WG_OK;
}
