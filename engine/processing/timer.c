/* Timers (step 6): { E TIMER CREATED } while the catch event, or the activity that a boundary event
 * stands at, is activated; when it is due the leader writes C TIMER TRIGGER without source, and
 * -> { E TIMER TRIGGERED ; E PROCESS_EVENT TRIGGERING ; C COMPLETE_ELEMENT ... }. A second TRIGGER
 * finds no timer and is rejected. Always: a timer's row and its rows in the order of due dates and
 * of elements come and go together, but that a banned instance's timers are due no more. */
#include "processing/timer.h"

#include "processing/errors.h"
#include "processing/start_event.h"

#include <string.h>

_Static_assert(sizeof(struct wg_timer_row) == 40, "no padding");

static struct wg_bytes due_key(uint8_t *out, int64_t due, wg_key key) {
    wg_state_key_u64(out, (uint64_t)due);
    wg_state_key_u64(out + 8, (uint64_t)key);
    return wg_bytes_of(out, 16);
}

static bool get(const struct wg_state *state, wg_key key, struct wg_timer_row *ret_row) {
    struct wg_bytes row;
    if (!wg_row_get(state, WG_CF_TIMER, key, &row) || row.len != sizeof *ret_row) {
        return false;
    }
    memcpy(ret_row, row.ptr, sizeof *ret_row);
    return true;
}

static wg_status to_value(const struct wg_timer_row *row, const struct wg_model *model,
                          struct wg_value_timer *ret_value) {
    wg_status status = wg_value_init(WG_VT_TIMER, ret_value);
    if (status != WG_OK) {
        return status;
    }
    ret_value->element_instance_key = row->element_instance_key;
    ret_value->process_instance_key = row->process_instance_key;
    ret_value->due_date = row->due;
    ret_value->target_element_id = wg_model_id(model, row->element);
    ret_value->repetitions = (int64_t)row->further + 1;
    ret_value->process_definition_key = row->process_key;
    return WG_OK;
}

wg_status wg_timer_set(struct wg_step *step, const struct wg_site *site,
                       const struct wg_feel_timer *due) {
    struct wg_value_timer timer;
    struct wg_timer_row row = {
        .due = due->due_ms < 0 ? 0 : due->due_ms,
        .element_instance_key = site->scope.scope,
        .process_instance_key = site->scope.process_instance_key,
        .process_key = site->scope.process_key,
        .element = (uint16_t)site->element,
        .further = due->repetitions == 0 ? 0 : due->repetitions - 1,
    };
    WG_TRY(to_value(&row, site->model, &timer));
    return wg_step_event(step, wg_step_next_key(step), WG_VT_TIMER, WG_TIMER_CREATED, &timer);
}

wg_status wg_timer_create(struct wg_step *step, wg_key element_key, const struct wg_model *model,
                          uint32_t element, const struct wg_value_process_instance *value) {
    struct wg_site site = {
        .model = model, .element = element, .scope = wg_element_scope(element_key, value)};
    struct wg_feel_timer due = {.due_ms = step->now_ms + wg_model_at(model, element).number,
                                .repetitions = 1};
    return wg_timer_set(step, &site, &due);
}

wg_status wg_timer_evaluate(struct wg_step *step, const struct wg_site *site,
                            struct wg_feel_timer *ret_due) {
    static const enum wg_feel_want wants[] = {WG_FEEL_DURATION, WG_FEEL_DATE_TIME, WG_FEEL_CYCLE};
    enum wg_model_property form = WG_PROP_DURATION;
    struct wg_feel_result result;
    while (form < WG_PROP_CYCLE && wg_model_property(site->model, site->element, form).len == 0) {
        form++;
    }
    WG_TRY(wg_evaluate(step, site, form, wants[form - WG_PROP_DURATION], &result));
    *ret_due = result.timer;
    return WG_OK;
}

static wg_key owner_of(const struct wg_value_timer *value) {
    return value->element_instance_key >= 0 ? value->element_instance_key
                                            : value->process_definition_key;
}

static struct wg_bytes of_key(uint8_t *out, wg_key element, wg_key key) {
    wg_state_key_u64(out, (uint64_t)element);
    wg_state_key_u64(out + 8, (uint64_t)key);
    return wg_bytes_of(out, 16);
}

static wg_status cancel(struct wg_step *step, wg_key key, const struct wg_model *model,
                        bool starts_only) {
    struct wg_timer_row row;
    struct wg_value_timer value;
    WG_TRY(get(step->state, key, &row) ? to_value(&row, model, &value) : WG_CORRUPT);
    return starts_only && wg_model_at(model, row.element).kind != WG_MODEL_START
               ? WG_OK
               : wg_step_event(step, key, WG_VT_TIMER, WG_TIMER_CANCELED, &value);
}

wg_status wg_timers_cancel(struct wg_step *step, wg_key owner, const struct wg_model *model,
                           bool starts_only) {
    uint8_t prefix[8];
    uint8_t key[WG_STATE_MAX_KEY];
    uint32_t key_len = 8;
    struct wg_bytes value;
    wg_status status = WG_OK;
    wg_state_key_u64(prefix, (uint64_t)owner);
    memcpy(key, prefix, 8);
    while (status == WG_OK &&
           wg_state_next(step->state, WG_CF_TIMER_OF, wg_bytes_of(prefix, 8),
                         wg_bytes_of(key, key_len), false, key, &key_len, &value)) {
        status = cancel(step, (wg_key)wg_state_u64_key(key + 8), model, starts_only);
    }
    return status;
}

static wg_status created(struct wg_state *state, wg_key key, const struct wg_value_timer *value) {
    struct wg_model model;
    uint8_t bytes[16];
    wg_status status = wg_model_get(state, value->process_definition_key, true, &model);
    if (status != WG_OK) {
        return status;
    }
    struct wg_timer_row row = {
        .due = value->due_date,
        .element_instance_key = value->element_instance_key,
        .process_instance_key = value->process_instance_key,
        .process_key = value->process_definition_key,
        .element = (uint16_t)wg_model_find(&model, value->target_element_id),
        .further = (int32_t)(value->repetitions - 1),
    };
    if (row.element >= model.count) {
        return WG_CORRUPT;
    }
    wg_row_put(state, WG_CF_TIMER, key, &row, sizeof row);
    wg_state_put(state, WG_CF_TIMER_OF, of_key(bytes, owner_of(value), key), wg_bytes_of(NULL, 0));
    if (!wg_is_banned(state, row.process_instance_key)) {
        wg_state_put(state, WG_CF_TIMER_DUE, due_key(bytes, row.due, key), wg_bytes_of(NULL, 0));
    }
    return WG_OK;
}

static void stop_own(struct wg_state *state, wg_key element) {
    uint8_t prefix[8];
    uint8_t key[WG_STATE_MAX_KEY];
    uint8_t bytes[16];
    uint32_t key_len = 8;
    struct wg_bytes value;
    struct wg_timer_row row;
    wg_state_key_u64(prefix, (uint64_t)element);
    memcpy(key, prefix, 8);
    while (wg_state_next(state, WG_CF_TIMER_OF, wg_bytes_of(prefix, 8), wg_bytes_of(key, key_len),
                         false, key, &key_len, &value)) {
        wg_key timer = (wg_key)wg_state_u64_key(key + 8);
        if (get(state, timer, &row)) {
            wg_state_remove(state, WG_CF_TIMER_DUE, due_key(bytes, row.due, timer));
        }
    }
}

/* As deep as scopes are nested: WG_MODEL_DEPTH_MAX at most. */
void wg_timers_stop(struct wg_state *state, wg_key element) {
    uint8_t prefix[8];
    uint8_t key[WG_STATE_MAX_KEY];
    uint32_t key_len = 8;
    struct wg_bytes value;
    stop_own(state, element);
    wg_state_key_u64(prefix, (uint64_t)element);
    memcpy(key, prefix, 8);
    while (wg_state_next(state, WG_CF_CHILD, wg_bytes_of(prefix, 8), wg_bytes_of(key, key_len),
                         false, key, &key_len, &value)) {
        wg_timers_stop(state, (wg_key)wg_state_u64_key(key + 8));
    }
}

wg_status wg_apply_timer(struct wg_state *state, uint8_t intent, wg_key key,
                         const struct wg_value_timer *value) {
    uint8_t bytes[16];
    if (intent == WG_TIMER_CREATED) {
        return created(state, key, value);
    }
    if (intent != WG_TIMER_TRIGGERED && intent != WG_TIMER_CANCELED) {
        return WG_UNSUPPORTED;
    }
    wg_state_remove(state, WG_CF_TIMER_DUE, due_key(bytes, value->due_date, key));
    wg_state_remove(state, WG_CF_TIMER_OF, of_key(bytes, owner_of(value), key));
    return wg_row_remove(state, WG_CF_TIMER, key) ? WG_OK : WG_CORRUPT;
}

static wg_status trigger_command(struct wg_step *step, wg_key key,
                                 const struct wg_timer_row *row) {
    struct wg_value_timer value;
    struct wg_model model;
    wg_status status = wg_model_get(step->state, row->process_key, true, &model);
    if (status == WG_OK) {
        status = to_value(row, &model, &value);
    }
    return status == WG_OK ? wg_step_command(step, key, WG_VT_TIMER, WG_TIMER_TRIGGER, &value)
                           : status;
}

int64_t wg_timers_due(struct wg_step *step, uint32_t limit) {
    uint8_t key[WG_STATE_MAX_KEY];
    uint32_t key_len = 0;
    uint32_t written = 0;
    struct wg_bytes nothing = {NULL, 0};
    struct wg_bytes value;
    while (wg_state_next(step->state, WG_CF_TIMER_DUE, nothing, wg_bytes_of(key, key_len), false,
                         key, &key_len, &value)) {
        int64_t due = (int64_t)wg_state_u64_key(key);
        if (due > step->now_ms) {
            return due;
        }
        struct wg_timer_row row;
        wg_key timer = (wg_key)wg_state_u64_key(key + 8);
        if (written == limit || !get(step->state, timer, &row) ||
            trigger_command(step, timer, &row) != WG_OK) {
            return due;
        }
        written++;
    }
    return INT64_MAX;
}

/* A variable of this name in the instance makes its timers fail to trigger, which is how tests come
 * by an unexpected failure, an ERROR event and a banned instance (engine 4.4). */
static bool is_poisoned(const struct wg_state *state, const struct wg_element *element) {
    struct wg_bytes value;
    struct wg_scope scope = wg_element_scope(element->row.process_instance_key, &element->value);
    return wg_variable_find(state, &scope, wg_bytes_str(WG_POISON_VARIABLE), &value);
}

/* The next round of a cycle counts from when this one was due; rounds that were missed are left
 * out. A cycle whose expression no longer gives one ends. */
static wg_status repeat(struct wg_step *step, const struct wg_timer_row *row,
                        const struct wg_model *model) {
    struct wg_site site = {.model = model,
                           .element = row->element,
                           .scope = {row->element_instance_key, row->process_instance_key,
                                     row->process_key, wg_model_id(model, 0)}};
    struct wg_feel_timer due;
    if (row->further == 0 || wg_timer_evaluate(step, &site, &due) != WG_OK) {
        return WG_OK;
    }
    due.due_ms = wg_feel_timer_next(&due, row->due);
    due.due_ms = due.due_ms > step->now_ms ? due.due_ms : wg_feel_timer_next(&due, step->now_ms);
    due.repetitions = row->further < 0 ? -1 : row->further;
    return wg_timer_set(step, &site, &due);
}

static wg_status start_process(struct wg_step *step, const struct wg_timer_row *row) {
    struct wg_value_timer value;
    struct wg_model model;
    WG_TRY(wg_model_get(step->state, row->process_key, true, &model));
    WG_TRY(to_value(row, &model, &value));
    value.process_instance_key = wg_step_next_key(step);
    WG_TRY(wg_step_event(step, step->command->key, WG_VT_TIMER, WG_TIMER_TRIGGERED, &value));
    WG_TRY(wg_process_start(step, row->process_key, value.process_instance_key,
                            value.target_element_id, wg_bytes_of(NULL, 0)));
    return repeat(step, row, &model);
}

wg_status wg_handle_timer_trigger(struct wg_step *step) {
    struct wg_timer_row row;
    struct wg_value_timer value;
    struct wg_element element;
    wg_key key = step->command->key;
    if (!get(step->state, key, &row)) {
        return wg_step_refuse(step, WG_REJECT_NOT_FOUND, "Expected to trigger timer with key '",
                              "', but no such timer was found");
    }
    if (row.element_instance_key < 0) {
        return start_process(step, &row);
    }
    wg_status status = wg_element_load(step, row.element_instance_key, &element);
    if (status == WG_NOT_FOUND ||
        (status == WG_OK && !wg_event_is_awaited(step->state, &element, row.element))) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE, "Expected to trigger timer with key '",
                              "', but the timer is not active anymore");
    }
    if (status == WG_OK && is_poisoned(step->state, &element)) {
        return WG_UNSUPPORTED;
    }
    if (status == WG_OK) {
        status = to_value(&row, &element.model, &value);
    }
    if (status == WG_OK) {
        status = wg_step_event(step, key, WG_VT_TIMER, WG_TIMER_TRIGGERED, &value);
    }
    if (status != WG_OK) {
        return status;
    }
    WG_TRY(wg_event_reached(step, &element, row.element, wg_bytes_of(NULL, 0)));
    bool stays = (wg_model_at(&element.model, row.element).flags & WG_MODEL_NON_INTERRUPTING) != 0;
    return stays ? repeat(step, &row, &element.model) : WG_OK;
}

bool wg_timer_next(const struct wg_step *step, wg_key owner, const struct wg_model *model,
                   wg_key *key, struct wg_value_timer *ret_value) {
    uint8_t bytes[16], found[WG_STATE_MAX_KEY];
    struct wg_bytes after = of_key(bytes, owner, *key), nothing;
    struct wg_timer_row row;
    uint32_t len;
    if (!wg_state_next(step->state, WG_CF_TIMER_OF, wg_bytes_of(bytes, 8), after, false, found,
                       &len, &nothing)) {
        return false;
    }
    *key = (wg_key)wg_state_u64_key(found + 8);
    return get(step->state, *key, &row) && to_value(&row, model, ret_value) == WG_OK;
}
