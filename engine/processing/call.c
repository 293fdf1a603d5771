/* Call activities (step 6): { E ELEMENT_ACTIVATED(call) ; C ACTIVATE_ELEMENT(child) ; E VARIABLE
 * CREATED per variable of the child }, the latest version on this partition. The child's end brings
 * C COMPLETE_ELEMENT(call), with the child's variables as if a job had given them. Always: the
 * call's row names its child for as long as that has a row. */
#include "processing/element.h"

/* A process that calls itself has to end somewhere. */
#define CALLS_DEEP_MAX 16u

static uint32_t depth_of(const struct wg_state *state, struct wg_element_row row) {
    uint32_t depth = 1;
    while (row.parent_element_key > 0 && wg_element_get(state, row.parent_element_key, &row)) {
        depth++;
    }
    return depth;
}

static wg_status find_called(struct wg_step *step, const struct wg_element *call,
                             struct wg_process_row *ret_process, struct wg_model *ret_model) {
    static const char type[] = "CALLED_ELEMENT_ERROR";
    struct wg_site site = wg_element_site(call);
    struct wg_bytes id;
    WG_TRY(wg_evaluate_name(step, &site, &id));
    if (!wg_process_get(step->state, id, 0, ret_process)) {
        return wg_trouble(
            step, type, "Expected process with BPMN process id '%' to be deployed, but not found.",
            &id);
    }
    if (depth_of(step->state, call->row) >= CALLS_DEEP_MAX) {
        struct wg_bytes most = wg_step_number(step, CALLS_DEEP_MAX);
        return wg_trouble(step, type, "The call activity has reached the maximum depth of %.",
                          &most);
    }
    WG_TRY(wg_model_get(step->state, ret_process->key, !wg_is_one_task(id),
                        ret_model));
    return wg_model_at(ret_model, 0).first_out != 0
               ? WG_OK
               : wg_trouble(step, type,
                            "Expected process with BPMN process id '%' to have a none start event, "
                            "but not found.",
                            &id);
}

wg_status wg_call_activate(struct wg_step *step, const struct wg_element *call) {
    struct wg_scope scope = wg_element_scope(call->key, &call->value);
    struct wg_value_process_instance child;
    struct wg_process_row process;
    struct wg_model model;
    struct wg_bytes variables;
    WG_TRY(find_called(step, call, &process, &model));
    WG_TRY(wg_events_subscribe(step, call, false));
    WG_TRY(wg_element_event(step, call->key, WG_PI_ELEMENT_ACTIVATED, &call->value));
    wg_key key = wg_step_next_key(step);
    struct wg_element_row row = {.process_instance_key = key,
                                 .flow_scope_key = WG_KEY_NONE,
                                 .process_key = process.key,
                                 .version = process.version,
                                 .parent_instance_key = call->row.process_instance_key,
                                 .parent_element_key = call->key};
    wg_element_value(&model, 0, &row, &child);
    WG_TRY(wg_element_command(step, key, WG_PI_ACTIVATE_ELEMENT, &child));
    WG_TRY((wg_element_of(call).flags & WG_MODEL_KEEPS_PARENT) != 0
               ? wg_variables_local(step, &scope, &variables)
               : wg_variables_collect(step, &scope, wg_bytes_of(NULL, 0), &variables));
    scope = wg_element_scope(key, &child);
    return wg_variables_set_local(step, &scope, variables);
}

wg_status wg_call_returned(struct wg_step *step, wg_key call) {
    struct wg_element element;
    WG_TRY(wg_element_load(step, call, &element));
    return wg_scope_emptied(step, &element);
}

static wg_status keep_result(struct wg_env *env, struct wg_state *state,
                             const struct wg_value_process_instance *child) {
    struct wg_scope scope = wg_element_scope(child->process_instance_key, child);
    struct wg_results memory;
    struct wg_step reader = {.env = env, .state = state, .results = &memory};
    struct wg_bytes variables;
    uint8_t call[8];
    wg_state_key_u64(call, (uint64_t)child->parent_element_instance_key);
    wg_results_init(&memory, env, UINT32_MAX);
    wg_status status = wg_variables_local(&reader, &scope, &variables);
    if (status == WG_OK) {
        wg_row_put_tagged(env, state, WG_CF_EVENT_TRIGGER, wg_bytes_of(call, sizeof call),
                          child->process_instance_key, variables);
    }
    wg_results_done(&memory);
    return status;
}

wg_status wg_apply_called(struct wg_env *env, struct wg_state *state, uint8_t intent,
                          const struct wg_value_process_instance *child) {
    struct wg_element_row call;
    struct wg_model model;
    if (!wg_element_get(state, child->parent_element_instance_key, &call)) {
        return WG_CORRUPT;
    }
    call.job_key = intent == WG_PI_ELEMENT_ACTIVATING ? child->process_instance_key : WG_KEY_NONE;
    wg_element_put(state, child->parent_element_instance_key, &call);
    WG_TRY(wg_model_get(state, call.process_key, true, &model));
    bool wanted = (wg_model_at(&model, call.element).flags & WG_MODEL_KEEPS_CHILD) == 0 ||
                  wg_model_property(&model, call.element, WG_PROP_OUTPUT_TARGET).len > 0;
    return intent == WG_PI_ELEMENT_COMPLETED && wanted ? keep_result(env, state, child) : WG_OK;
}
