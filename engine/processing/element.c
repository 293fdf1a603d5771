/* PROCESS_INSTANCE ACTIVATE_ELEMENT and COMPLETE_ELEMENT (step 6), the heart of execution: each
 * moves one element instance through its life and asks for what follows by commands, which the
 * stream processor handles in the same batch. Gateways complete at once,
 * within the command that activates them. */
#include "processing/control_job.h"
#include "processing/message.h"
#include "processing/timer.h"
#include "processing/start_event.h"

void wg_element_value(const struct wg_model *model, uint32_t element,
                      const struct wg_element_row *row,
                      struct wg_value_process_instance *ret_value) {
    wg_status status = wg_value_init(WG_VT_PROCESS_INSTANCE, ret_value);
    (void)status; /* the table of this type is built in */
    wg_model_describe(model, element, ret_value);
    ret_value->version = row->version;
    ret_value->process_definition_key = row->process_key;
    ret_value->process_instance_key = row->process_instance_key;
    ret_value->flow_scope_key = row->flow_scope_key;
    if (row->parent_element_key > 0) {
        ret_value->parent_process_instance_key = row->parent_instance_key;
        ret_value->parent_element_instance_key = row->parent_element_key;
    }
}

wg_status wg_element_event(struct wg_step *step, wg_key key, uint8_t intent,
                           const struct wg_value_process_instance *value) {
    return wg_step_event(step, key, WG_VT_PROCESS_INSTANCE, intent, value);
}

wg_status wg_element_command(struct wg_step *step, wg_key key, uint8_t intent,
                             const struct wg_value_process_instance *value) {
    return wg_step_command(step, key, WG_VT_PROCESS_INSTANCE, intent, value);
}

struct wg_element_row wg_element_row_of(const struct wg_value_process_instance *value) {
    return (struct wg_element_row){
        .process_instance_key = value->process_instance_key,
        .flow_scope_key = value->flow_scope_key,
        .process_key = value->process_definition_key,
        .version = value->version,
        .parent_instance_key = value->parent_process_instance_key,
        .parent_element_key = value->parent_element_instance_key,
    };
}

wg_status wg_element_load(struct wg_step *step, wg_key key, struct wg_element *ret_element) {
    if (key < 0 || !wg_element_get(step->state, key, &ret_element->row)) {
        return WG_NOT_FOUND;
    }
    ret_element->key = key;
    wg_status status =
        wg_model_get(step->state, ret_element->row.process_key,
                     ret_element->row.modelled != 0, &ret_element->model);
    if (status == WG_OK) {
        wg_element_value(&ret_element->model, ret_element->row.element, &ret_element->row,
                         &ret_element->value);
    }
    return status;
}

struct wg_model_element wg_element_of(const struct wg_element *element) {
    return wg_model_at(&element->model, element->row.element);
}

struct wg_scope wg_element_scope(wg_key key, const struct wg_value_process_instance *value) {
    return (struct wg_scope){key, value->process_instance_key, value->process_definition_key,
                             value->bpmn_process_id};
}

bool wg_element_child(const struct wg_state *state, const struct wg_element *scope, wg_key from,
                      wg_key *ret_key) {
    uint8_t bytes[16];
    uint8_t key[WG_STATE_MAX_KEY];
    uint32_t key_len;
    struct wg_bytes value;
    if (scope->row.modelled == 0) {
        *ret_key = scope->row.job_key;
        return scope->row.flow_scope_key < 0 && *ret_key >= from && *ret_key >= 0;
    }
    wg_state_key_u64(bytes, (uint64_t)scope->key);
    wg_state_key_u64(bytes + 8, (uint64_t)from);
    if (!wg_state_next(state, WG_CF_CHILD, wg_bytes_of(bytes, 8), wg_bytes_of(bytes, 16), true, key,
                       &key_len, &value)) {
        return false;
    }
    *ret_key = (wg_key)wg_state_u64_key(key + 8);
    return true;
}

bool wg_scope_allows(const struct wg_state *state, wg_key scope, uint32_t element) {
    struct wg_element_row row;
    return scope < 0 ||
           (wg_element_get(state, scope, &row) && row.state == WG_PI_ELEMENT_ACTIVATED &&
            (!row.interrupted || row.job_key == (int64_t)element));
}

static wg_status create_job(struct wg_step *step, wg_key element_key, const struct wg_model *model,
                            uint32_t element, const struct wg_value_process_instance *value) {
    struct wg_value_job job;
    wg_job_new(model, element, element_key, value, &job);
    return wg_step_event(step, wg_step_next_key(step), WG_VT_JOB, WG_JOB_CREATED, &job);
}

wg_status wg_element_activated(struct wg_step *step, const struct wg_model *model, uint32_t element,
                               wg_key key, const struct wg_value_process_instance *value) {
    WG_TRY(wg_element_event(step, key, WG_PI_ELEMENT_ACTIVATED, value));
    struct wg_model_element e = wg_model_at(model, element);
    struct wg_value_process_instance start;
    struct wg_element_row row;
    switch ((enum wg_model_kind)e.kind) {
    case WG_MODEL_PROCESS:
    case WG_MODEL_SUBPROCESS:
        row = wg_element_row_of(value);
        row.flow_scope_key = key;
        wg_element_value(model, e.kind == WG_MODEL_PROCESS ? e.first_out : e.target, &row, &start);
        return wg_element_command(step, WG_KEY_NONE, WG_PI_ACTIVATE_ELEMENT, &start);
    case WG_MODEL_MULTI:
        return wg_multi_start(step, model, element, key, value);
    case WG_MODEL_TASK:
    case WG_MODEL_USER_TASK:
    case WG_MODEL_TIMER:
    case WG_MODEL_MESSAGE:
    case WG_MODEL_EVENT_GATEWAY:
    case WG_MODEL_CALL:
        return WG_OK; /* waits */
    case WG_MODEL_CATCH:
        return e.event == WG_ON_LINK ? wg_element_command(step, key, WG_PI_COMPLETE_ELEMENT, value)
                                     : WG_OK;
    case WG_MODEL_INCLUSIVE:
    case WG_MODEL_EXCLUSIVE:
    case WG_MODEL_PARALLEL:
        return wg_gateway_complete(step, model, element, key, value);
    default:
        return wg_element_command(step, key, WG_PI_COMPLETE_ELEMENT, value);
    }
}

/* An element may be activated inside a running scope, a process instance once. */
static bool may_activate(const struct wg_step *step, const struct wg_model *model,
                         uint32_t element, const struct wg_value_process_instance *value) {
    struct wg_element_row row;
    wg_key key = step->command->key;
    if (key >= 0 && wg_element_get(step->state, key, &row)) {
        return false;
    }
    struct wg_model_element e = wg_model_at(model, element);
    if (e.kind == WG_MODEL_PROCESS) {
        return key >= 0 && key == value->process_instance_key &&
               wg_scope_allows(step->state, value->parent_element_instance_key, element);
    }
    if (wg_model_at(model, e.scope).kind == WG_MODEL_MULTI &&
        wg_element_get(step->state, value->flow_scope_key, &row) && row.fulfilled) {
        return false;
    }
    if (wg_model_is_join(&e) && wg_element_get(step->state, value->flow_scope_key, &row) &&
        row.process_key != value->process_definition_key) {
        return false; /* the scope was migrated; the last path to arrive activates the new gateway
                       */
    }
    return e.kind != WG_MODEL_FLOW && value->flow_scope_key >= 0 &&
           wg_scope_allows(step->state, value->flow_scope_key, element);
}

/* What the element waits for while it is activated. */
static wg_status subscribe(struct wg_step *step, const struct wg_model *model, uint32_t element,
                           wg_key key, const struct wg_value_process_instance *value) {
    wg_status status = wg_boundary_subscribe(step, key, model, element, value);
    if (status != WG_OK) {
        return status;
    }
    switch ((enum wg_model_kind)wg_model_at(model, element).kind) {
    case WG_MODEL_TASK:
        return create_job(step, key, model, element, value);
    case WG_MODEL_USER_TASK:
        return wg_user_task_create(step, key);
    case WG_MODEL_TIMER:
        return wg_timer_create(step, key, model, element, value);
    case WG_MODEL_MESSAGE:
        return wg_message_open(step, key, model, element, value);
    default:
        return WG_OK;
    }
}

wg_status wg_element_go_on(struct wg_step *step, const struct wg_model *model, uint32_t element,
                           wg_key key, const struct wg_value_process_instance *value) {
    struct wg_model_element e = wg_model_at(model, element);
    wg_status status = WG_OK;
    if (wg_model_is_general(model)) {
        struct wg_element stored;
        WG_TRY(wg_element_load(step, key, &stored));
        return wg_incident_if_troubled(step, wg_element_activate(step, &stored), &stored);
    }
    if (e.kind == WG_MODEL_MULTI) {
        bool good_items;
        status = wg_multi_check(step, model, element, key, value, &good_items);
        if (status != WG_OK || !good_items) {
            return status;
        }
    }
    bool good;
    status = wg_message_check(step, model, element, key, value, &good);
    if (status != WG_OK || !good) {
        return status;
    }
    WG_TRY(subscribe(step, model, element, key, value));
    return wg_element_activated(step, model, element, key, value);
}

wg_status wg_handle_activate_element(struct wg_step *step) {
    struct wg_value_process_instance value;
    struct wg_model model;
    wg_status status = wg_value_decode(WG_VT_PROCESS_INSTANCE, step->command->value, &value);
    if (status == WG_OK) {
        status = wg_model_get(step->state, value.process_definition_key,
                              !wg_is_one_task(value.bpmn_process_id), &model);
    }
    if (status != WG_OK) {
        return status;
    }
    uint32_t element = wg_model_find_instance(&model, &value);
    if (element == model.count || !may_activate(step, &model, element, &value)) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE,
                              "Expected to activate an element inside an active scope, but the "
                              "scope or the element with key '",
                              "' does not allow it");
    }
    struct wg_model_element e = wg_model_at(&model, element);
    if ((e.flags & WG_MODEL_FOR_COMPENSATION) != 0 &&
        !wg_compensation_awaits(step, value.process_instance_key, step->command->key)) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE,
                              "Expected to activate the compensation handler with key '",
                              "', but its throw event was terminated");
    }
    if (wg_model_is_join(&e) &&
        !wg_join_is_ready(step, &model, element, value.flow_scope_key)) {
        const struct wg_bytes parts[] = {
            wg_bytes_str("Expected to be able to activate "),
            wg_bytes_str(e.kind == WG_MODEL_PARALLEL ? "parallel" : "inclusive"),
            wg_bytes_str(" gateway '"),
            value.element_id,
            wg_bytes_str("', but not all sequence flows have been taken."),
            {NULL, 0}};
        return wg_step_refuse_text(step, WG_REJECT_INVALID_STATE, parts);
    }
    wg_key key = step->command->key >= 0 ? step->command->key : wg_step_next_key(step);
    status = wg_element_event(step, key, WG_PI_ELEMENT_ACTIVATING, &value);
    if (status == WG_OK && wg_model_at(&model, e.scope).kind == WG_MODEL_MULTI) {
        status = wg_multi_enter(step, &model, key, &value);
    }
    return status == WG_OK ? wg_element_go_on(step, &model, element, key, &value) : status;
}

/* What happens between COMPLETING and the end listeners. */
static wg_status wind_up(struct wg_step *step, const struct wg_element *element) {
    struct wg_model_element e = wg_element_of(element);
    wg_status status = wg_map_outputs(step, element);
    if (status == WG_OK && (e.boundaries > 0 || e.kind == WG_MODEL_CATCH)) {
        status = wg_element_unsubscribe(step, element);
    }
    if (status == WG_OK && (e.kind == WG_MODEL_MULTI || e.kind == WG_MODEL_AD_HOC)) {
        status = wg_multi_hand_over(step, element);
    }
    return status;
}

/* The element's output goes into the collection of the body or ad-hoc sub-process around it. */
static wg_status collect(struct wg_step *step, const struct wg_element *element) {
    struct wg_model_element e = wg_element_of(element);
    if (e.kind == WG_MODEL_AD_HOC_INNER) {
        return wg_ad_hoc_collect(step, element);
    }
    bool repeated = wg_model_at(&element->model, e.scope).kind == WG_MODEL_MULTI;
    return repeated ? wg_multi_collect(step, element) : WG_OK;
}

/* What may end in trouble. Event sub-processes listen from when the start event is through, whose
 * variables they may need. */
static wg_status wind_up_general(struct wg_step *step, const struct wg_element *element,
                                 bool *ret_enough) {
    struct wg_model_element e = wg_element_of(element);
    struct wg_model_element around = wg_model_at(&element->model, e.scope);
    struct wg_element scope;
    WG_TRY(collect(step, element));
    if (e.kind == WG_MODEL_START && around.boundaries > 0) {
        WG_TRY(wg_element_load(step, element->row.flow_scope_key, &scope));
        WG_TRY(wg_events_subscribe(step, &scope, true));
    }
    return around.kind == WG_MODEL_MULTI ? wg_multi_is_enough(step, element, ret_enough) : WG_OK;
}

static wg_status stop_completing(struct wg_step *step, wg_status status,
                                 const struct wg_element *element) {
    WG_TRY(wg_element_unsubscribe(step, element)); /* no event reaches it any more */
    return wg_incident_if_troubled(step, status, element);
}

wg_status wg_element_finish(struct wg_step *step, const struct wg_element *element) {
    struct wg_model_element e = wg_element_of(element);
    struct wg_boundary_trigger trigger;
    struct wg_element scope;
    bool enough = e.event == WG_ON_TERMINATE;
    bool waits;
    wg_status status =
        wg_listener_job_create(step, element, WG_AT_END, element->row.listeners, NULL, &waits);
    if (waits) {
        return wg_incident_if_troubled(step, status, element);
    }
    status = wind_up_general(step, element, &enough);
    if (status != WG_OK) {
        return stop_completing(step, status, element);
    }
    WG_TRY(wg_compensation_leave(step, element, true));
    if (e.kind == WG_MODEL_PROCESS) {
        return wg_process_end(step, element, WG_PI_ELEMENT_COMPLETED);
    }
    bool chosen =
        e.kind == WG_MODEL_EVENT_GATEWAY && wg_boundary_triggered(step, element, &trigger);
    WG_TRY(wg_element_event(step, element->key, WG_PI_ELEMENT_COMPLETED, &element->value));
    if (chosen) {
        return wg_boundary_activate(step, element, &trigger);
    }
    if (enough) {
        WG_TRY(wg_element_load(step, element->row.flow_scope_key, &scope));
        return wg_scope_clear(step, &scope);
    }
    if ((e.flags & WG_MODEL_FOR_COMPENSATION) != 0) {
        return wg_compensation_handled(step, element);
    }
    return wg_flows_follow(step, &element->model, element->row.element, &element->value);
}

static wg_status complete_general(struct wg_step *step, const struct wg_element *element) {
    wg_status status = wind_up(step, element);
    return status == WG_OK ? wg_element_finish(step, element)
                           : stop_completing(step, status, element);
}

wg_status wg_element_resume(struct wg_step *step, const struct wg_element *element) {
    if (wg_user_task_remains(step->state, element)) {
        return wg_user_task_resume(step, element);
    }
    if (element->row.state == WG_PI_ELEMENT_TERMINATING) {
        return wg_scope_emptied(step, element);
    }
    if (wg_model_is_general(&element->model) &&
        !wg_scope_allows(step->state, element->row.flow_scope_key, element->row.element)) {
        return WG_OK; /* the command that terminates it is on its way */
    }
    if (element->row.state == WG_PI_ELEMENT_ACTIVATED) {
        return wg_ad_hoc_continue(step, element);
    }
    return element->row.state == WG_PI_ELEMENT_COMPLETING
               ? complete_general(step, element)
               : wg_element_go_on(step, &element->model, element->row.element, element->key,
                                  &element->value);
}

/* An interrupting boundary event was triggered, and the command that terminates the activity is
 * still waiting. Completing the activity would lose the event. */
static bool is_interrupted(struct wg_step *step, const struct wg_element *element) {
    struct wg_boundary_trigger trigger;
    return wg_element_of(element).kind != WG_MODEL_EVENT_GATEWAY &&
           wg_boundary_triggered(step, element, &trigger);
}

/* A body may have met its completion condition while commands for more instances were waiting. */
static wg_status reject_completion(struct wg_step *step, const struct wg_element *element) {
    wg_step_reject(step, WG_REJECT_INVALID_STATE, WG_REJECT_INVALID_STATE,
                   "Expected to complete element instance with key '",
                   "', but it is not in state 'ELEMENT_ACTIVATED'");
    return wg_element_of(element).kind == WG_MODEL_MULTI && element->row.children > 0 &&
                   element->row.state == WG_PI_ELEMENT_ACTIVATED
               ? wg_scope_clear(step, element)
               : WG_OK;
}

wg_status wg_handle_complete_element(struct wg_step *step) {
    struct wg_element element;
    wg_status status = wg_element_load(step, step->command->key, &element);
    if (status == WG_NOT_FOUND) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE,
                              "Expected to complete element instance with key '",
                              "', but no such element instance was found");
    }
    if (status != WG_OK) {
        return status;
    }
    if (element.row.state != WG_PI_ELEMENT_ACTIVATED || element.row.children > 0 ||
        element.row.flows > 0 ||
        !wg_scope_allows(step->state, element.row.flow_scope_key, element.row.element)) {
        return reject_completion(step, &element);
    }
    if (is_interrupted(step, &element)) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE,
                              "Expected to complete element instance with key '",
                              "', but a boundary event has interrupted it");
    }
    if (wg_element_of(&element).kind == WG_MODEL_AD_HOC) {
        WG_TRY(wg_ad_hoc_stop(step, &element));
    }
    WG_TRY(wg_element_event(step, element.key, WG_PI_ELEMENT_COMPLETING, &element.value));
    if (wg_model_is_general(&element.model)) {
        return complete_general(step, &element);
    }
    WG_TRY(wind_up(step, &element));
    WG_TRY(collect(step, &element));
    if (element.row.element == 0) {
        return wg_process_end(step, &element, WG_PI_ELEMENT_COMPLETED);
    }
    WG_TRY(wg_element_event(step, element.key, WG_PI_ELEMENT_COMPLETED, &element.value));
    return wg_flows_follow(step, &element.model, element.row.element, &element.value);
}

static wg_status process_event(struct wg_step *step, uint8_t intent, wg_key event_key,
                               const struct wg_element *element, uint32_t target,
                               struct wg_bytes variables) {
    struct wg_value_process_event value;
    wg_status status = wg_value_init(WG_VT_PROCESS_EVENT, &value);
    if (status != WG_OK) {
        return status;
    }
    struct wg_model_element e = wg_model_at(&element->model, target);
    bool starts_process = e.kind == WG_MODEL_START && element->row.element == 0 && e.scope == 0;
    value.scope_key = starts_process ? element->row.process_key : element->key;
    value.target_element_id = wg_model_id(&element->model, target);
    /* As replay will read it: the row outlives the batch if that is full. */
    value.variables = variables.len > 0 ? variables : wg_bytes_of("\x80", 1);
    value.process_definition_key = element->row.process_key;
    value.process_instance_key = element->row.process_instance_key;
    return wg_step_event(step, event_key, WG_VT_PROCESS_EVENT, intent, &value);
}

wg_status wg_element_triggering(struct wg_step *step, const struct wg_element *element,
                                uint32_t target, struct wg_bytes variables) {
    return process_event(step, WG_PROCESS_EVENT_TRIGGERING, wg_step_next_key(step), element, target,
                         variables);
}

wg_status wg_element_triggered(struct wg_step *step, const struct wg_element *element,
                               uint32_t target, wg_key event_key) {
    return process_event(step, WG_PROCESS_EVENT_TRIGGERED, event_key, element, target,
                         wg_bytes_of(NULL, 0));
}

wg_status wg_element_trigger(struct wg_step *step, wg_key key, struct wg_bytes variables) {
    struct wg_element element;
    wg_status status = wg_element_load(step, key, &element);
    if (status != WG_OK) {
        return status == WG_NOT_FOUND ? WG_OK : status; /* the element is gone: nothing to complete */
    }
    status = wg_element_triggering(step, &element, element.row.element, variables);
    return status == WG_OK
               ? wg_element_command(step, key, WG_PI_COMPLETE_ELEMENT, &element.value)
               : status;
}
