/* Rows of signal subscriptions and of message start events (step 6).
 *
 * LISTENER     value type, name, 0, key  the record's value
 * LISTENER_OF  owner, key                key of the row above */
#include "processing/listener.h"

static struct wg_bytes row_key(uint8_t *out, uint8_t value_type, struct wg_bytes name, wg_key key) {
    out[0] = value_type;
    return wg_bytes_of(out, 1 + (size_t)wg_process_key(out + 1, name, key).len);
}

static struct wg_bytes owner_key(uint8_t *out, wg_key owner, wg_key key) {
    wg_state_key_u64(out, (uint64_t)owner);
    wg_state_key_u64(out + 8, (uint64_t)key);
    return wg_bytes_of(out, 16);
}

static bool read_row(struct wg_step *step, struct wg_bytes key, struct wg_listener *ret_listener) {
    struct wg_bytes row;
    ret_listener->value_type = key.ptr[0];
    ret_listener->key = (wg_key)wg_state_u64_key(key.ptr + key.len - 8);
    return wg_state_get(step->state, WG_CF_LISTENER, key, &row) &&
           wg_value_decode(key.ptr[0], wg_step_keep(step, row), &ret_listener->value) == WG_OK;
}

bool wg_listener_next(struct wg_step *step, uint8_t value_type, struct wg_bytes name,
                      struct wg_listener *listener) {
    uint8_t bytes[WG_STATE_MAX_KEY], found[WG_STATE_MAX_KEY];
    struct wg_bytes after = row_key(bytes, value_type, name, listener->key);
    struct wg_bytes row;
    uint32_t len;
    return wg_state_next(step->state, WG_CF_LISTENER, wg_bytes_of(bytes, after.len - 8), after,
                         false, found, &len, &row) &&
           read_row(step, wg_bytes_of(found, len), listener);
}

bool wg_listener_next_of(struct wg_step *step, wg_key owner, struct wg_listener *listener) {
    uint8_t bytes[16], found[WG_STATE_MAX_KEY];
    struct wg_bytes after = owner_key(bytes, owner, listener->key);
    struct wg_bytes row;
    uint32_t len;
    return wg_state_next(step->state, WG_CF_LISTENER_OF, wg_bytes_of(bytes, 8), after, false, found,
                         &len, &row) &&
           read_row(step, row, listener);
}

wg_status wg_listen(struct wg_step *step, const struct wg_site *site, uint8_t value_type,
                    struct wg_bytes name) {
    struct wg_listener listener = {.key = wg_step_next_key(step)};
    struct wg_value_signal_subscription *signal = &listener.value.signal;
    struct wg_value_message_start_event_subscription *message = &listener.value.message;
    WG_TRY(wg_value_init(value_type, &listener.value));
    if (value_type == WG_VT_SIGNAL_SUBSCRIPTION) {
        signal->process_definition_key = site->scope.process_key;
        signal->bpmn_process_id = site->scope.process_id;
        signal->signal_name = name;
        signal->catch_event_id = wg_model_id(site->model, site->element);
        signal->catch_event_instance_key = site->scope.scope;
        return wg_step_event(step, listener.key, value_type, WG_SIGNAL_SUBSCRIPTION_CREATED,
                             signal);
    }
    message->process_definition_key = site->scope.process_key;
    message->bpmn_process_id = site->scope.process_id;
    message->message_name = name;
    message->start_event_id = wg_model_id(site->model, site->element);
    return wg_step_event(step, listener.key, value_type, WG_MESSAGE_START_CREATED, message);
}

wg_status wg_listeners_close(struct wg_step *step, wg_key owner, const struct wg_model *model,
                             bool starts_only) {
    for (struct wg_listener each = {0}; wg_listener_next_of(step, owner, &each);) {
        bool signal = each.value_type == WG_VT_SIGNAL_SUBSCRIPTION;
        if (!signal || !starts_only || wg_model_is_start(model, each.value.signal.catch_event_id)) {
            uint8_t intent = signal ? (uint8_t)WG_SIGNAL_SUBSCRIPTION_DELETED
                                    : (uint8_t)WG_MESSAGE_START_DELETED;
            WG_TRY(wg_step_event(step, each.key, each.value_type, intent, &each.value));
        }
    }
    return WG_OK;
}

wg_status wg_apply_listener(struct wg_env *env, struct wg_state *state, uint8_t value_type,
                            bool created, wg_key key, const void *value) {
    uint8_t row_bytes[WG_STATE_MAX_KEY], owner_bytes[16];
    struct wg_bytes row, of;
    if (value_type == WG_VT_SIGNAL_SUBSCRIPTION) {
        const struct wg_value_signal_subscription *signal = value;
        wg_key holder = signal->catch_event_instance_key;
        row = row_key(row_bytes, value_type, signal->signal_name, key);
        of = owner_key(owner_bytes, holder >= 0 ? holder : signal->process_definition_key, key);
    } else {
        const struct wg_value_message_start_event_subscription *message = value;
        row = row_key(row_bytes, value_type, message->message_name, key);
        of = owner_key(owner_bytes, message->process_definition_key, key);
    }
    if (created) {
        wg_state_put(state, WG_CF_LISTENER_OF, of, row);
        return wg_row_put_value(env, state, WG_CF_LISTENER, row, value_type, value);
    }
    wg_state_remove(state, WG_CF_LISTENER_OF, of);
    return wg_state_remove(state, WG_CF_LISTENER, row) ? WG_OK : WG_CORRUPT;
}
