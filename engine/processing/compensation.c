/* Compensation. A completed activity with a handler leaves a subscription, and so does a completed
 * scope that has subscriptions inside: they form a tree that outlives the element instances. A
 * throw event triggers the subscriptions of its scope with all below them, and waits for their
 * handlers, which run beside it. Each subscription ends as COMPLETED or DELETED.
 *
 * COMPENSATION  process instance key, scope key, subscription key  the record's value */
#include "processing/instance_change.h"

#define SUBSCRIPTION WG_VT_COMPENSATION_SUBSCRIPTION
#define ANY 0 /* in the place of a key */

enum { ROW_KEY_BYTES = 24 };

/* The first four say what is looked for. */
struct search {
    wg_key instance, scope, thrower, handler;
    uint8_t row_key[WG_STATE_MAX_KEY];
    uint32_t row_key_len;
    wg_key key;
    struct wg_value_compensation_subscription value; /* in the results' memory */
};

static struct wg_bytes row_key(uint8_t *out, wg_key instance, wg_key scope, wg_key key) {
    wg_state_key_u64(out, (uint64_t)instance);
    wg_state_key_u64(out + 8, (uint64_t)scope);
    wg_state_key_u64(out + 16, (uint64_t)key);
    return wg_bytes_of(out, ROW_KEY_BYTES);
}

static bool next(struct wg_step *step, struct search *s) {
    uint8_t bytes[ROW_KEY_BYTES];
    struct wg_bytes prefix = row_key(bytes, s->instance, s->scope, 0), row;
    prefix.len = s->scope == ANY ? 8 : 16;
    while (wg_state_next(step->state, WG_CF_COMPENSATION, prefix,
                         s->row_key_len == 0 ? prefix : wg_bytes_of(s->row_key, s->row_key_len),
                         false, s->row_key, &s->row_key_len, &row)) {
        if (wg_value_decode(SUBSCRIPTION, row, &s->value) == WG_OK &&
            (s->thrower == ANY || s->thrower == s->value.throw_event_instance_key) &&
            (s->handler == ANY || s->handler == s->value.compensation_handler_instance_key)) {
            s->key = (wg_key)wg_state_u64_key(s->row_key + 16);
            return wg_value_decode(SUBSCRIPTION, wg_step_keep(step, row), &s->value) == WG_OK;
        }
    }
    return false;
}

static struct search untriggered(wg_key instance, wg_key scope) {
    return (struct search){.instance = instance, .scope = scope, .thrower = WG_KEY_NONE};
}

static wg_status end_all(struct wg_step *step, struct search s, uint8_t intent) {
    while (next(step, &s)) {
        WG_TRY(wg_step_event(step, s.key, SUBSCRIPTION, intent, &s.value));
        if (s.scope != ANY) {
            WG_TRY(end_all(step, untriggered(s.instance, s.value.compensable_activity_instance_key),
                           intent));
        }
    }
    return WG_OK;
}

static wg_status subscribe(struct wg_step *step, const struct wg_element *activity) {
    struct wg_model_element e = wg_element_of(activity);
    struct search inside = untriggered(activity->row.process_instance_key, activity->key);
    struct wg_value_compensation_subscription value;
    uint32_t boundary = wg_model_compensation_of(&activity->model, activity->row.element);
    if (boundary == 0 && (e.kind == WG_MODEL_EVENT_SUBPROCESS ||
                          (e.flags & WG_MODEL_FOR_COMPENSATION) != 0 || !next(step, &inside))) {
        return WG_OK;
    }
    WG_TRY(wg_value_init(SUBSCRIPTION, &value));
    value.process_instance_key = activity->row.process_instance_key;
    value.process_definition_key = activity->row.process_key;
    value.compensable_activity_id = activity->value.element_id;
    value.compensable_activity_scope_key = activity->row.flow_scope_key;
    value.compensable_activity_instance_key = activity->key;
    if (boundary != 0) {
        value.compensation_handler_id =
            wg_model_id(&activity->model, wg_model_at(&activity->model, boundary).target);
    }
    return wg_step_event(step, wg_step_next_key(step), SUBSCRIPTION, WG_COMPENSATION_CREATED,
                         &value);
}

wg_status wg_compensation_leave(struct wg_step *step, const struct wg_element *element,
                                bool completed) {
    struct search s = {.instance = element->row.process_instance_key};
    if ((wg_model_at(&element->model, 0).flags & WG_MODEL_COMPENSATES) == 0) {
        return WG_OK;
    }
    if (element->row.element == 0) {
        return end_all(step, s, WG_COMPENSATION_DELETED);
    }
    if (completed) {
        return subscribe(step, element);
    }
    s.thrower = element->key;
    bool throws = wg_element_of(element).event == WG_ON_COMPENSATION;
    return end_all(step, throws ? s : untriggered(s.instance, element->key),
                   WG_COMPENSATION_DELETED);
}

static wg_status invoke(struct wg_step *step, const struct wg_element *thrower,
                        const struct wg_value_compensation_subscription *subscription) {
    const struct wg_model *model = &thrower->model;
    struct wg_value_process_instance value;
    uint32_t activity = wg_model_find(model, subscription->compensable_activity_id);
    uint32_t around = wg_model_at(model, activity).scope;
    uint32_t boundary = wg_model_compensation_of(
        model, wg_model_at(model, around).kind == WG_MODEL_MULTI ? around : activity);
    wg_key key = wg_step_next_key(step);
    wg_element_value(model, boundary, &thrower->row, &value);
    for (int intent = WG_PI_ELEMENT_ACTIVATING; intent <= WG_PI_ELEMENT_COMPLETED; intent++) {
        WG_TRY(wg_element_event(step, key, (uint8_t)intent, &value));
    }
    wg_element_value(model, wg_model_at(model, boundary).target, &thrower->row, &value);
    return wg_element_command(step, subscription->compensation_handler_instance_key,
                              WG_PI_ACTIVATE_ELEMENT, &value);
}

/* `only`: the activity to compensate, 0 = all. */
static wg_status trigger(struct wg_step *step, const struct wg_element *thrower, wg_key scope,
                         uint32_t only) {
    struct search s = untriggered(thrower->row.process_instance_key, scope);
    while (next(step, &s)) {
        bool has_handler = s.value.compensation_handler_id.len > 0;
        if (only != 0 &&
            !wg_bytes_equal(wg_model_id(&thrower->model, only), s.value.compensable_activity_id)) {
            continue;
        }
        s.value.throw_event_id = thrower->value.element_id;
        s.value.throw_event_instance_key = thrower->key;
        s.value.compensation_handler_instance_key =
            has_handler ? wg_step_next_key(step) : WG_KEY_NONE;
        WG_TRY(wg_step_event(step, s.key, SUBSCRIPTION, WG_COMPENSATION_TRIGGERED, &s.value));
        WG_TRY(has_handler ? invoke(step, thrower, &s.value) : WG_OK);
        WG_TRY(trigger(step, thrower, s.value.compensable_activity_instance_key, 0));
    }
    return WG_OK;
}

bool wg_compensation_awaits(struct wg_step *step, wg_key instance, wg_key handler) {
    struct search s = {.instance = instance, .handler = handler};
    return next(step, &s);
}

/* Completes the throw event unless one of its handlers is still running. */
static wg_status settle(struct wg_step *step, const struct wg_element *thrower) {
    const struct search own = {.instance = thrower->row.process_instance_key,
                               .thrower = thrower->key};
    for (struct search s = own; next(step, &s);) {
        if (s.value.compensation_handler_instance_key >= 0) {
            return WG_OK;
        }
    }
    WG_TRY(end_all(step, own, WG_COMPENSATION_COMPLETED));
    return wg_element_command(step, thrower->key, WG_PI_COMPLETE_ELEMENT, &thrower->value);
}

wg_status wg_compensation_throw(struct wg_step *step, const struct wg_element *thrower) {
    uint32_t only = wg_element_of(thrower).target;
    struct wg_element scope;
    WG_TRY(wg_element_event(step, thrower->key, WG_PI_ELEMENT_ACTIVATED, &thrower->value));
    WG_TRY(wg_element_load(step, thrower->row.flow_scope_key, &scope));
    WG_TRY(trigger(step, thrower, scope.key, only));
    if (wg_element_of(&scope).kind == WG_MODEL_EVENT_SUBPROCESS) {
        WG_TRY(trigger(step, thrower, scope.row.flow_scope_key, only));
    }
    return settle(step, thrower);
}

wg_status wg_compensation_handled(struct wg_step *step, const struct wg_element *handler) {
    struct search s = {.instance = handler->row.process_instance_key, .handler = handler->key};
    struct wg_element thrower;
    if (!next(step, &s)) { /* a modification has terminated the throw event, so a path ends here */
        return wg_flows_follow(step, &handler->model, handler->row.element, &handler->value);
    }
    WG_TRY(wg_step_event(step, s.key, SUBSCRIPTION, WG_COMPENSATION_COMPLETED, &s.value));
    WG_TRY(wg_element_load(step, s.value.throw_event_instance_key, &thrower));
    return settle(step, &thrower);
}

wg_status wg_apply_compensation(struct wg_env *env, struct wg_state *state, uint8_t intent,
                                wg_key key,
                                const struct wg_value_compensation_subscription *value) {
    uint8_t bytes[ROW_KEY_BYTES];
    struct wg_bytes row =
        row_key(bytes, value->process_instance_key, value->compensable_activity_scope_key, key);
    if (intent == WG_COMPENSATION_CREATED || intent == WG_COMPENSATION_TRIGGERED ||
        intent == WG_COMPENSATION_MIGRATED) {
        return wg_row_put_value(env, state, WG_CF_COMPENSATION, row, SUBSCRIPTION, value);
    }
    if (intent != WG_COMPENSATION_COMPLETED && intent != WG_COMPENSATION_DELETED) {
        return WG_UNSUPPORTED;
    }
    return wg_state_remove(state, WG_CF_COMPENSATION, row) ? WG_OK : WG_CORRUPT;
}

/* 0 = none. */
static uint32_t handler_of(const struct wg_model *model, uint32_t activity) {
    uint32_t around = wg_model_at(model, activity).scope;
    uint32_t boundary = wg_model_compensation_of(
        model, wg_model_at(model, around).kind == WG_MODEL_MULTI ? around : activity);
    return boundary == 0 ? 0 : wg_model_at(model, boundary).target;
}

wg_status wg_compensation_migrate(const struct wg_migration *m, wg_key instance) {
    for (struct search s = {.instance = instance}; next(m->step, &s);) {
        uint32_t source = wg_model_find(&m->source, s.value.compensable_activity_id);
        uint32_t target = m->targets[source], handler = handler_of(&m->target, target);
        if (!wg_step_has_intent(m->step, SUBSCRIPTION, WG_COMPENSATION_MIGRATED) || target == 0 ||
            (handler == 0) != (handler_of(&m->source, source) == 0)) {
            return wg_change_problem(m->step, WG_REJECT_INVALID_STATE,
                                     "the compensation of '%' cannot be migrated",
                                     s.value.compensable_activity_id);
        }
        s.value.process_definition_key = m->process.key;
        s.value.compensable_activity_id = wg_model_id(&m->target, target);
        if (s.value.compensation_handler_id.len > 0) {
            s.value.compensation_handler_id = wg_model_id(&m->target, handler);
        }
        WG_TRY(wg_step_event(m->step, s.key, SUBSCRIPTION, WG_COMPENSATION_MIGRATED, &s.value));
    }
    return WG_OK;
}
