/* Start events of processes (step 6). Always: only those of the latest version are subscribed,
 * timers on partition 1 alone; of one process, one instance at a time runs for a correlation key.
 *
 * START_LOCK     hash(process id, correlation key)  empty
 * START_LOCK_OF  process instance key               the correlation key that started it */
#include "processing/start_event.h"

#include "processing/listener.h"
#include "processing/message.h"
#include "processing/timer.h"

#define TIMER_PARTITION 1u

wg_key wg_process_latest(const struct wg_state *state, struct wg_bytes id) {
    struct wg_process_row row;
    return wg_process_get(state, id, 0, &row) ? row.key : WG_KEY_NONE;
}

static wg_status subscribe(struct wg_step *step, const struct wg_site *site, uint32_t on) {
    struct wg_bytes name;
    struct wg_feel_timer due;
    if (on == WG_ON_TIMER) {
        WG_TRY(wg_timer_evaluate(step, site, &due));
        return step->partition == TIMER_PARTITION ? wg_timer_set(step, site, &due) : WG_OK;
    }
    WG_TRY(wg_evaluate_name(step, site, &name));
    return on == WG_ON_SIGNAL ? wg_listen(step, site, WG_VT_SIGNAL_SUBSCRIPTION, name)
                              : wg_listen(step, site, WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION, name);
}

wg_status wg_start_events_renew(struct wg_step *step, struct wg_bytes id, wg_key before) {
    wg_key latest = wg_process_latest(step->state, id);
    struct wg_model model;
    if (latest == before || wg_is_one_task(id)) {
        return WG_OK;
    }
    if (before >= 0) {
        WG_TRY(wg_model_get(step->state, before, true, &model));
        WG_TRY(wg_timers_cancel(step, before, &model, false));
        WG_TRY(wg_listeners_close(step, before, &model, false));
    }
    if (latest < 0) {
        return WG_OK;
    }
    WG_TRY(wg_model_get(step->state, latest, true, &model));
    struct wg_site site = {.model = &model, .scope = {WG_KEY_NONE, WG_KEY_NONE, latest, id}};
    for (; site.element < model.count; site.element++) {
        struct wg_model_element e = wg_model_at(&model, site.element);
        if (e.kind == WG_MODEL_START && e.scope == 0 && e.event > WG_ON_NONE) {
            WG_TRY(subscribe(step, &site, e.event));
        }
    }
    return WG_OK;
}

wg_status wg_process_start(struct wg_step *step, wg_key process, wg_key instance,
                           struct wg_bytes start_event, struct wg_bytes variables) {
    struct wg_element new = {.key = instance,
                             .row = {.process_instance_key = instance,
                                     .flow_scope_key = WG_KEY_NONE,
                                     .process_key = process}};
    struct wg_process_row latest;
    WG_TRY(wg_model_get(step->state, process, true, &new.model));
    uint32_t event = wg_model_find(&new.model, start_event);
    if (event == new.model.count ||
        !wg_process_get(step->state, wg_model_id(&new.model, 0), 0, &latest)) {
        return WG_CORRUPT;
    }
    new.row.version = latest.version;
    wg_element_value(&new.model, 0, &new.row, &new.value);
    WG_TRY(wg_element_triggering(step, &new, event, variables));
    return wg_element_command(step, instance, WG_PI_ACTIVATE_ELEMENT, &new.value);
}

/* --- messages --------------------------------------------------------------------------------- */

static wg_key lock_of(struct wg_bytes process_id, struct wg_bytes correlation_key) {
    return (wg_key)wg_message_hash(process_id, correlation_key);
}

static wg_status correlate(struct wg_step *step, const struct wg_listener *listener, wg_key message,
                           struct wg_bytes correlation_key, struct wg_bytes variables) {
    struct wg_value_message_start_event_subscription value = listener->value.message;
    value.process_instance_key = wg_step_next_key(step);
    value.message_key = message;
    value.correlation_key = correlation_key;
    value.variables = variables;
    WG_TRY(wg_step_event(step, listener->key, listener->value_type, WG_MESSAGE_START_CORRELATED,
                         &value));
    return wg_process_start(step, value.process_definition_key, value.process_instance_key,
                            value.start_event_id, variables);
}

wg_status wg_start_by_message(struct wg_step *step, wg_key key,
                              const struct wg_value_message *message) {
    struct wg_listener each = {0};
    struct wg_bytes lock;
    while (wg_listener_next(step, WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION, message->name, &each)) {
        struct wg_bytes id = each.value.message.bpmn_process_id;
        if (!wg_message_is_correlated(step->state, key, id) &&
            !wg_row_get(step->state, WG_CF_START_LOCK, lock_of(id, message->correlation_key),
                        &lock)) {
            WG_TRY(correlate(step, &each, key, message->correlation_key, message->variables));
        }
    }
    return WG_OK;
}

/* The oldest message for that start event that came after it was deployed; INT64_MAX = none. */
static wg_key oldest_for(const struct wg_step *step, const struct wg_listener *listener,
                         struct wg_bytes correlation_key) {
    const struct wg_value_message_start_event_subscription *start = &listener->value.message;
    struct wg_message_walk walk = wg_message_walk(start->message_name, correlation_key);
    struct wg_message_row row;
    for (wg_key key; wg_message_walk_next(step->state, &walk, &key);) {
        if (key > listener->key && wg_message_get(step->state, key, &row) &&
            wg_bytes_equal(row.name, start->message_name) &&
            wg_bytes_equal(row.correlation_key, correlation_key) &&
            wg_message_may_correlate(step, key, &row, start->bpmn_process_id)) {
            return key;
        }
    }
    return INT64_MAX;
}

static wg_status start_next(struct wg_step *step, struct wg_bytes id,
                            struct wg_bytes correlation_key) {
    struct wg_listener each = {0}, first = {0};
    struct wg_message_row row;
    wg_key oldest = INT64_MAX;
    while (wg_listener_next_of(step, wg_process_latest(step->state, id), &each)) {
        wg_key key = each.value_type == WG_VT_SIGNAL_SUBSCRIPTION
                         ? INT64_MAX
                         : oldest_for(step, &each, correlation_key);
        if (key < oldest) {
            oldest = key;
            first = each;
        }
    }
    return wg_message_get(step->state, oldest, &row)
               ? correlate(step, &first, oldest, correlation_key, wg_step_keep(step, row.variables))
               : WG_OK;
}

wg_status wg_process_end(struct wg_step *step, const struct wg_element *process, uint8_t intent) {
    struct wg_bytes key = {NULL, 0};
    if (wg_model_is_general(&process->model) &&
        wg_row_get(step->state, WG_CF_START_LOCK_OF, process->key, &key)) {
        key = wg_step_keep(step, key);
    }
    WG_TRY(wg_element_event(step, process->key, intent, &process->value));
    if (process->row.parent_element_key > 0) {
        return wg_call_returned(step, process->row.parent_element_key);
    }
    return key.len > 0 ? start_next(step, process->value.bpmn_process_id, key) : WG_OK;
}

void wg_apply_started_by_message(struct wg_state *state,
                                 const struct wg_value_message_start_event_subscription *value) {
    struct wg_bytes key = value->correlation_key;
    wg_message_set_correlated(state, value->message_key, value->bpmn_process_id, true);
    if (key.len > 0) {
        wg_row_put(state, WG_CF_START_LOCK, lock_of(value->bpmn_process_id, key), NULL, 0);
        wg_row_put(state, WG_CF_START_LOCK_OF, value->process_instance_key, key.ptr, key.len);
    }
}

void wg_apply_process_ended(struct wg_state *state, const struct wg_value_process_instance *value) {
    struct wg_bytes key;
    if (wg_row_get(state, WG_CF_START_LOCK_OF, value->process_instance_key, &key)) {
        wg_row_remove(state, WG_CF_START_LOCK, lock_of(value->bpmn_process_id, key));
        wg_row_remove(state, WG_CF_START_LOCK_OF, value->process_instance_key);
    }
}
