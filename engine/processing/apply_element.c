/* PROCESS_INSTANCE and PROCESS_EVENT events change the state (step 6): element instances, the flows
 * that were taken between them, and what has reached them. Used when the event is appended and when
 * it is replayed. */
#include "processing/errors.h"
#include "processing/instance_change.h"
#include "processing/start_event.h"

#include <string.h>

static void remove_of_scope(struct wg_state *state, uint8_t cf, wg_key scope) {
    uint8_t prefix[8];
    uint8_t key[WG_STATE_MAX_KEY];
    uint32_t key_len;
    struct wg_bytes value;
    wg_state_key_u64(prefix, (uint64_t)scope);
    while (wg_state_next(state, cf, wg_bytes_of(prefix, 8), wg_bytes_of(prefix, 8),
                         true, key, &key_len, &value)) {
        wg_state_remove(state, cf, wg_bytes_of(key, key_len));
    }
}

/* What wg_element_child finds. The built-in process has no such rows: see child_changed. */
static void index_child(struct wg_state *state, wg_key key,
                        const struct wg_value_process_instance *value, bool add) {
    uint8_t bytes[16];
    if (value->flow_scope_key < 0) {
        return;
    }
    wg_state_key_u64(bytes, (uint64_t)value->flow_scope_key);
    wg_state_key_u64(bytes + 8, (uint64_t)key);
    if (add) {
        wg_state_put(state, WG_CF_CHILD, wg_bytes_of(bytes, 16), wg_bytes_of(NULL, 0));
    } else {
        wg_state_remove(state, WG_CF_CHILD, wg_bytes_of(bytes, 16));
    }
}

/* The built-in process has one active child at a time: its row, which is written anyway, names it. */
static void child_changed(struct wg_state *state, wg_key parent, wg_key child, bool comes) {
    struct wg_element_row row;
    if (parent < 0 || !wg_element_get(state, parent, &row)) {
        return;
    }
    row.children += comes ? 1 : -1;
    if (row.modelled == 0) {
        row.job_key = comes ? child : WG_KEY_NONE;
    }
    wg_element_put(state, parent, &row);
}

/* Whether it is kept which of its flows were taken into that element. */
static bool counts_flows(const struct wg_model *model, const struct wg_model_element *e) {
    return wg_model_is_join(e) || (wg_model_at(model, 0).flags & WG_MODEL_INCLUSIVE_JOINS) != 0;
}

/* The flows that led to the element are used up: one, or all that a joining gateway waited for.
 * None is taken from an event-based gateway. */
static void use_up_flows(struct wg_state *state, const struct wg_model *model, uint32_t element,
                         wg_key scope, struct wg_element_row *scope_row) {
    struct wg_model_element e = wg_model_at(model, element);
    if (e.in_count == 0 || (e.flags & WG_MODEL_ATTACHED) != 0) {
        return;
    }
    if (!counts_flows(model, &e)) {
        scope_row->flows = (uint16_t)(scope_row->flows - (scope_row->flows > 0));
        return;
    }
    for (uint32_t flow = 0; (flow = wg_model_next_in(model, element, flow)) != 0;) {
        uint64_t taken = wg_taken_get(state, scope, flow);
        if (taken > 0) {
            wg_taken_set(state, scope, flow, taken - 1);
            scope_row->flows = (uint16_t)(scope_row->flows - (scope_row->flows > 0));
            if (!wg_model_is_join(&e)) {
                return;
            }
        }
    }
}

/* The oldest event for that start event goes from the scope to the new event sub-process. */
static wg_status pass_trigger(struct wg_env *env, struct wg_state *state, wg_key scope, wg_key to,
                              uint32_t start) {
    uint8_t prefix[8], target[8], key[WG_STATE_MAX_KEY];
    uint32_t key_len = 8;
    struct wg_bytes row;
    wg_key event_key;
    wg_state_key_u64(prefix, (uint64_t)scope);
    wg_state_key_u64(target, (uint64_t)to);
    memcpy(key, prefix, 8);
    while (wg_state_next(state, WG_CF_SCOPE_TRIGGER, wg_bytes_of(prefix, 8),
                         wg_bytes_of(key, key_len), false, key, &key_len, &row)) {
        struct wg_bytes number = wg_row_tagged(row, &event_key, &row) ? row : wg_bytes_str("");
        uint32_t event;
        if (wg_element_number_take(&number, &event) && event == start) {
            wg_row_put_tagged(env, state, WG_CF_BOUNDARY_TRIGGER, wg_bytes_of(target, 8), event_key,
                              row);
            wg_state_remove(state, WG_CF_SCOPE_TRIGGER, wg_bytes_of(key, key_len));
            return WG_OK;
        }
    }
    return WG_CORRUPT;
}

/* Nothing moves in the scope any more but the event sub-process `by`, if there is one. */
static void interrupt(struct wg_state *state, wg_key key, struct wg_element_row *scope,
                      int64_t by) {
    scope->interrupted = 1;
    scope->job_key = by;
    scope->flows = 0;
    remove_of_scope(state, WG_CF_TAKEN_FLOW, key);
    remove_of_scope(state, WG_CF_SCOPE_TRIGGER, key);
}

static wg_status enter_model(struct wg_env *env, struct wg_state *state, wg_key key,
                             const struct wg_value_process_instance *value,
                             struct wg_element_row *ret_row) {
    struct wg_model model;
    struct wg_element_row scope;
    wg_status status = wg_model_get(state, value->process_definition_key, true, &model);
    if (status != WG_OK) {
        return status;
    }
    uint32_t element = wg_model_find_instance(&model, value);
    if (element == model.count) {
        return WG_CORRUPT;
    }
    ret_row->element = (uint16_t)element;
    struct wg_model_element e = wg_model_at(&model, element);
    if (e.kind == WG_MODEL_MULTI) {
        ret_row->job_key = 0; /* instances activated so far */
    }
    if (value->flow_scope_key >= 0 && wg_element_get(state, value->flow_scope_key, &scope)) {
        scope.job_key += wg_model_at(&model, scope.element).kind == WG_MODEL_MULTI;
        use_up_flows(state, &model, element, value->flow_scope_key, &scope);
        if (e.kind == WG_MODEL_EVENT_SUBPROCESS) {
            WG_TRY(pass_trigger(env, state, value->flow_scope_key, key, e.target));
            scope.flows--;
        }
        wg_element_put(state, value->flow_scope_key, &scope);
    }
    return WG_OK;
}

/* Only processes with gateways need to know which flows lead to nothing active yet. */
static wg_status flow_taken(struct wg_state *state, const struct wg_value_process_instance *value) {
    struct wg_model model;
    struct wg_element_row scope;
    if (wg_is_one_task(value->bpmn_process_id)) {
        return WG_OK;
    }
    wg_status status = wg_model_get(state, value->process_definition_key, true, &model);
    if (status != WG_OK || !wg_element_get(state, value->flow_scope_key, &scope)) {
        return WG_CORRUPT;
    }
    uint32_t flow = wg_model_find(&model, value->element_id);
    if (flow == model.count || scope.flows >= wg_pending_flows_max(&model)) {
        return WG_CORRUPT;
    }
    struct wg_model_element target = wg_model_at(&model, wg_model_at(&model, flow).target);
    if (counts_flows(&model, &target)) {
        wg_taken_set(state, value->flow_scope_key, flow,
                     wg_taken_get(state, value->flow_scope_key, flow) + 1);
    }
    scope.flows++;
    wg_element_put(state, value->flow_scope_key, &scope);
    return WG_OK;
}

static bool is_called_process(const struct wg_value_process_instance *value) {
    return value->parent_element_instance_key > 0 && value->flow_scope_key < 0;
}

static wg_status element_activating(struct wg_env *env, struct wg_state *state, wg_key key,
                                    const struct wg_value_process_instance *value) {
    struct wg_element_row row = {
        .process_instance_key = value->process_instance_key,
        .flow_scope_key = value->flow_scope_key,
        .process_key = value->process_definition_key,
        .version = value->version,
        .job_key = WG_KEY_NONE,
        .state = WG_PI_ELEMENT_ACTIVATING,
        .parent_instance_key = value->parent_process_instance_key,
        .parent_element_key = value->parent_element_instance_key,
    };
    if (is_called_process(value)) {
        WG_TRY(wg_apply_called(env, state, WG_PI_ELEMENT_ACTIVATING, value));
    }
    if (wg_is_one_task(value->bpmn_process_id)) {
        struct wg_model model = wg_one_task_model();
        row.element = (uint16_t)wg_model_find(&model, value->element_id);
    } else {
        row.modelled = 1;
        wg_status status = enter_model(env, state, key, value, &row);
        if (status != WG_OK) {
            return status;
        }
        index_child(state, key, value, true);
    }
    wg_element_put(state, key, &row);
    child_changed(state, value->flow_scope_key, key, true);
    return WG_OK;
}

/* Only its completion condition makes a running body terminate an instance. */
static void mark_fulfilled_body(struct wg_state *state, wg_key key) {
    struct wg_element_row body;
    struct wg_model model;
    if (wg_element_get(state, key, &body) && body.state == WG_PI_ELEMENT_ACTIVATED &&
        wg_model_get(state, body.process_key, body.modelled != 0, &model) == WG_OK &&
        wg_model_at(&model, body.element).kind == WG_MODEL_MULTI) {
        body.fulfilled = 1;
        wg_element_put(state, key, &body);
    }
}

static wg_status element_moved(struct wg_state *state, wg_key key, uint8_t intent) {
    struct wg_element_row row;
    if (!wg_element_get(state, key, &row)) {
        return WG_CORRUPT;
    }
    row.state = intent;
    row.listeners = 0;
    wg_element_put(state, key, &row);
    if (intent == WG_PI_ELEMENT_TERMINATING) {
        mark_fulfilled_body(state, row.flow_scope_key);
    }
    return WG_OK;
}

static wg_status element_completed(struct wg_state *state, wg_key key,
                                   const struct wg_value_process_instance *value) {
    struct wg_element_row scope;
    struct wg_bytes type = value->bpmn_element_type;
    if (wg_bytes_equal(value->bpmn_event_type, wg_bytes_str("TERMINATE")) &&
        wg_element_get(state, value->flow_scope_key, &scope)) {
        interrupt(state, value->flow_scope_key, &scope, WG_KEY_NONE);
        wg_element_put(state, value->flow_scope_key, &scope);
    } else if (wg_bytes_equal(type, wg_bytes_str("CALL_ACTIVITY"))) {
        wg_row_remove(state, WG_CF_BOUNDARY_TRIGGER, key); /* it came too late */
    }
    bool links = wg_bytes_equal(value->bpmn_event_type, wg_bytes_str("LINK")) &&
                 wg_bytes_equal(type, wg_bytes_str("INTERMEDIATE_THROW_EVENT"));
    return links ? flow_taken(state, value) : WG_OK;
}

static wg_status leave_model(struct wg_state *state, uint8_t intent, wg_key key,
                             const struct wg_value_process_instance *value) {
    index_child(state, key, value, false);
    if (value->flow_scope_key < 0) {
        wg_apply_process_ended(state, value);
    }
    if (intent == WG_PI_ELEMENT_COMPLETED) {
        return element_completed(state, key, value);
    }
    remove_of_scope(state, WG_CF_TAKEN_FLOW, key); /* flows that waited at a gateway */
    remove_of_scope(state, WG_CF_SCOPE_TRIGGER, key);
    wg_row_remove(state, WG_CF_BOUNDARY_TRIGGER, key);
    return WG_OK;
}

static wg_status element_left(struct wg_env *env, struct wg_state *state, uint8_t intent,
                              wg_key key, const struct wg_value_process_instance *value) {
    if (is_called_process(value)) {
        WG_TRY(wg_apply_called(env, state, intent, value));
    }
    remove_of_scope(state, WG_CF_VARIABLE, key);
    wg_row_remove(state, WG_CF_EVENT_TRIGGER, key);
    if (!wg_is_one_task(value->bpmn_process_id)) {
        WG_TRY(leave_model(state, intent, key, value));
    }
    child_changed(state, value->flow_scope_key, key, false);
    return wg_row_remove(state, WG_CF_ELEMENT_INSTANCE, key) ? WG_OK : WG_CORRUPT;
}

wg_status wg_apply_element(struct wg_env *env, struct wg_state *state, uint8_t intent, wg_key key,
                           const struct wg_value_process_instance *value) {
    switch (intent) {
    case WG_PI_SEQUENCE_FLOW_TAKEN:
        return flow_taken(state, value);
    case WG_PI_ELEMENT_ACTIVATING:
        return element_activating(env, state, key, value);
    case WG_PI_ELEMENT_ACTIVATED:
    case WG_PI_ELEMENT_COMPLETING:
    case WG_PI_ELEMENT_TERMINATING:
        return element_moved(state, key, intent);
    case WG_PI_ELEMENT_COMPLETED:
    case WG_PI_ELEMENT_TERMINATED:
        return element_left(env, state, intent, key, value);
    case WG_PI_ELEMENT_MIGRATED:
        return wg_apply_element_migrated(state, key, value);
    case WG_PI_SEQUENCE_FLOW_DELETED:
        return wg_apply_flow_deleted(state, value);
    case WG_PI_ANCESTOR_MIGRATED: /* paths are not stored */
        return WG_OK;
    default:
        return WG_UNSUPPORTED;
    }
}

/* The event that starts a process names the process; it waits under the key of the new instance. */
static wg_key holder_of(const struct wg_value_process_event *value) {
    return value->scope_key == value->process_definition_key ? value->process_instance_key
                                                             : value->scope_key;
}

/* An event sub-process that is to come keeps its scope from completing, as a flow does. In a banned
 * instance none ever comes, so there is no bound on their number. */
static wg_status expect_sub_process(struct wg_state *state, wg_key key,
                                    struct wg_element_row *scope, const struct wg_model *model,
                                    const struct wg_model_element *start) {
    if ((start->flags & WG_MODEL_NON_INTERRUPTING) == 0) {
        interrupt(state, key, scope, start->scope);
    }
    if (scope->flows < wg_pending_flows_max(model)) {
        scope->flows++;
    } else if (!wg_is_banned(state, scope->process_instance_key)) {
        return WG_CORRUPT;
    }
    wg_element_put(state, key, scope);
    return WG_OK;
}

/* What reached the element itself waits in one row, an event that stands at it in another: its number
 * in the model and its variables. */
static wg_status triggering(struct wg_env *env, struct wg_state *state, wg_key key,
                            const struct wg_value_process_event *value) {
    uint8_t bytes[16];
    struct wg_element_row row = {.process_key = value->process_definition_key, .modelled = 1};
    struct wg_model model;
    wg_key holder = holder_of(value);
    wg_state_key_u64(bytes, (uint64_t)holder);
    struct wg_bytes scope = wg_bytes_of(bytes, 8);
    if ((holder == value->scope_key && !wg_element_get(state, holder, &row)) || row.modelled == 0 ||
        wg_model_get(state, row.process_key, true, &model) != WG_OK ||
        wg_bytes_equal(wg_model_id(&model, row.element), value->target_element_id)) {
        wg_row_put_tagged(env, state, WG_CF_EVENT_TRIGGER, scope, key, value->variables);
        return WG_OK;
    }
    uint32_t event = wg_model_find(&model, value->target_element_id);
    if (event == model.count) {
        return WG_CORRUPT;
    }
    struct wg_model_element e = wg_model_at(&model, event);
    uint8_t family = WG_CF_BOUNDARY_TRIGGER;
    if (e.kind == WG_MODEL_START && e.scope != 0) {
        WG_TRY(expect_sub_process(state, holder, &row, &model, &e));
        family = WG_CF_SCOPE_TRIGGER;
        wg_state_key_u64(bytes + 8, (uint64_t)key);
        scope.len = 16;
    }
    size_t room = WG_ELEMENT_NUMBER_BYTES + (size_t)value->variables.len;
    uint8_t *tail = wg_alloc(env, room);
    size_t len = wg_element_number_put(tail, event);
    if (value->variables.len > 0) {
        memcpy(tail + len, value->variables.ptr, value->variables.len);
    }
    wg_row_put_tagged(env, state, family, scope, key,
                      wg_bytes_of(tail, len + value->variables.len));
    wg_free(env, tail, room);
    return WG_OK;
}

/* At most one of the two rows is there: what has been reached is reached by nothing else. */
wg_status wg_apply_process_event(struct wg_env *env, struct wg_state *state, uint8_t intent,
                                 wg_key key, const struct wg_value_process_event *value) {
    if (intent == WG_PROCESS_EVENT_TRIGGERING) {
        return triggering(env, state, key, value);
    }
    if (!wg_row_remove(state, WG_CF_EVENT_TRIGGER, value->scope_key)) {
        wg_row_remove(state, WG_CF_BOUNDARY_TRIGGER, holder_of(value));
    }
    return WG_OK;
}
