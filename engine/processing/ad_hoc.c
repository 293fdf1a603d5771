/* Ad-hoc sub-processes. An expression, a worker or a client chooses elements, and each gets
 * { E ELEMENT_ACTIVATING(inner) ; E ELEMENT_ACTIVATED(inner) ; E VARIABLE .. ; C ACTIVATE_ELEMENT }
 * or only the command in a model for 8.7. Whenever a path inside ends, the worker gets a new job,
 * or else the completion condition is evaluated. If that fails, the incident belongs to the
 * activated sub-process. */
#include "processing/control_job.h"
#include "processing/errors.h"

#define INSTRUCTION WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION
/* In the `job_key` of its row: terminated children do not imply that its condition was met. */
#define CANCELLED_BY_INSTRUCTION 0

static struct wg_bytes property(const struct wg_element *element, enum wg_model_property name) {
    return wg_model_property(&element->model, element->row.element, name);
}

static bool needs_worker(const struct wg_element *element) {
    return wg_element_of(element).kind == WG_MODEL_AD_HOC && !element->row.interrupted &&
           !element->row.fulfilled && property(element, WG_PROP_NAME).len > 0;
}

bool wg_ad_hoc_is_undecided(const struct wg_element *element) {
    return needs_worker(element) || (wg_element_of(element).kind == WG_MODEL_AD_HOC &&
                                     element->row.job_key == CANCELLED_BY_INSTRUCTION);
}

/* 0 = there is none of that id that can be activated. */
static uint32_t find_activatable(const struct wg_element *ad_hoc, struct wg_bytes id) {
    const struct wg_model *model = &ad_hoc->model;
    uint32_t element = wg_model_find(model, id);
    if (element == model->count) {
        return 0;
    }
    uint32_t around = wg_model_at(model, element).scope;
    element = wg_model_at(model, around).kind == WG_MODEL_MULTI ? around : element;
    return wg_model_is_activatable(model, ad_hoc->row.element, element) ? element : 0;
}

static wg_status start(struct wg_step *step, const struct wg_element *ad_hoc, struct wg_bytes id,
                       struct wg_bytes variables) {
    uint32_t inner = wg_element_of(ad_hoc).target;
    struct wg_element_row row = ad_hoc->row;
    struct wg_value_process_instance value;
    row.flow_scope_key = ad_hoc->key;
    if (inner != 0) {
        wg_element_value(&ad_hoc->model, inner, &row, &value);
        row.flow_scope_key = wg_step_next_key(step);
        struct wg_scope scope = wg_element_scope(row.flow_scope_key, &value);
        WG_TRY(wg_element_event(step, scope.scope, WG_PI_ELEMENT_ACTIVATING, &value));
        WG_TRY(wg_element_event(step, scope.scope, WG_PI_ELEMENT_ACTIVATED, &value));
        WG_TRY(wg_variables_set_local(step, &scope, variables));
    }
    wg_element_value(&ad_hoc->model, find_activatable(ad_hoc, id), &row, &value);
    return wg_element_command(step, wg_step_next_key(step), WG_PI_ACTIVATE_ELEMENT, &value);
}

/* Reads the texts of an array one by one. */
static bool next_id(struct wg_reader *ids, struct wg_bytes *ret_id) {
    struct wg_mp_token token = {.kind = WG_MP_ARRAY};
    while (token.kind != WG_MP_STR && wg_mp_read(ids, &token)) {
        *ret_id = token.bytes;
    }
    return !ids->failed;
}

static wg_status set_local(struct wg_step *step, const struct wg_scope *scope, struct wg_bytes name,
                           struct wg_bytes value) {
    return name.len > 0 && value.len > 0
               ? wg_variables_set_local(step, scope, wg_document_of(step, name, value))
               : WG_OK;
}

wg_status wg_ad_hoc_activate(struct wg_step *step, const struct wg_element *ad_hoc) {
    const struct wg_bytes empty_list = wg_bytes_of("\x90", 1);
    struct wg_site site = wg_element_site(ad_hoc);
    struct wg_bytes ids = empty_list, id;
    struct wg_value_job job;
    bool has_job = needs_worker(ad_hoc);
    WG_TRY(has_job ? wg_ad_hoc_job(step, ad_hoc, &job)
                   : wg_evaluate_bytes(step, &site, WG_PROP_COLLECTION, WG_FEEL_TEXTS, &ids));
    for (struct wg_reader in = wg_reader_on(ids); next_id(&in, &id);) {
        if (find_activatable(ad_hoc, id) == 0) {
            return wg_trouble(step, WG_EXTRACT_VALUE_ERROR,
                              "Expected to activate the element '%' of the ad-hoc sub-process, "
                              "but it has no such element that can be activated",
                              &id);
        }
    }
    WG_TRY(wg_events_subscribe(step, ad_hoc, false));
    WG_TRY(set_local(step, &site.scope, wg_bytes_str("adHocSubProcessElements"),
                     property(ad_hoc, WG_PROP_AD_HOC_ELEMENTS)));
    WG_TRY(set_local(step, &site.scope, property(ad_hoc, WG_PROP_RESULT_VARIABLE), empty_list));
    if (has_job) {
        WG_TRY(wg_step_event(step, wg_step_next_key(step), WG_VT_JOB, WG_JOB_CREATED, &job));
    }
    WG_TRY(wg_element_event(step, ad_hoc->key, WG_PI_ELEMENT_ACTIVATED, &ad_hoc->value));
    for (struct wg_reader in = wg_reader_on(ids); next_id(&in, &id);) {
        WG_TRY(start(step, ad_hoc, id, wg_bytes_of(NULL, 0)));
    }
    return WG_OK;
}

/* If somebody has overwritten the collection with something other than a list, it stays so. */
wg_status wg_ad_hoc_collect(struct wg_step *step, const struct wg_element *inner) {
    struct wg_site site = wg_element_site(inner);
    struct wg_bytes output = {NULL, 0}, list;
    struct wg_mp_token head;
    site.element = wg_element_of(inner).scope;
    WG_TRY(wg_evaluate_bytes(step, &site, WG_PROP_RESULT, WG_FEEL_ANY, &output));
    struct wg_bytes name = wg_model_output(site.model, site.element);
    site.scope.scope = inner->row.flow_scope_key;
    if (name.len == 0 || !wg_variable_find(step->state, &site.scope, name, &list)) {
        return WG_OK;
    }
    struct wg_reader in = wg_reader_on(list);
    if (!wg_mp_read(&in, &head) || head.kind != WG_MP_ARRAY) {
        return WG_OK;
    }
    struct wg_writer out = wg_step_writer(step, 5 + list.len + output.len);
    wg_mp_write_array(&out, (uint32_t)head.number + 1);
    wg_write_bytes(&out, in.at, wg_reader_left(&in));
    wg_write_bytes(&out, output.ptr, output.len);
    return set_local(step, &site.scope, name, wg_writer_bytes(&out));
}

wg_status wg_ad_hoc_stop(struct wg_step *step, const struct wg_element *ad_hoc) {
    WG_TRY(wg_control_job_cancel(step, ad_hoc));
    return wg_incident_close(step, WG_KEY_NONE, ad_hoc->key);
}

static wg_status complete(struct wg_step *step, const struct wg_element *ad_hoc, bool cancels) {
    if (ad_hoc->row.children > 0) {
        return cancels ? wg_scope_clear(step, ad_hoc) : WG_OK;
    }
    return ad_hoc->row.flows > 0
               ? WG_OK
               : wg_element_command(step, ad_hoc->key, WG_PI_COMPLETE_ELEMENT, &ad_hoc->value);
}

static wg_status decide(struct wg_step *step, const struct wg_element *ad_hoc) {
    struct wg_site site = wg_element_site(ad_hoc);
    struct wg_value_job job;
    bool holds;
    if (needs_worker(ad_hoc)) {
        WG_TRY(wg_ad_hoc_job(step, ad_hoc, &job));
        return wg_step_event(step, wg_step_next_key(step), WG_VT_JOB, WG_JOB_CREATED, &job);
    }
    if (ad_hoc->row.interrupted || ad_hoc->row.fulfilled ||
        property(ad_hoc, WG_PROP_CONDITION).len == 0) {
        return complete(step, ad_hoc, false);
    }
    WG_TRY(wg_evaluate_condition(step, &site, &holds));
    bool cancels = (wg_element_of(ad_hoc).flags & WG_MODEL_KEEPS_REMAINING) == 0;
    return holds ? complete(step, ad_hoc, cancels) : WG_OK;
}

wg_status wg_ad_hoc_continue(struct wg_step *step, const struct wg_element *ad_hoc) {
    WG_TRY(wg_ad_hoc_stop(step, ad_hoc));
    return wg_incident_if_troubled(step, decide(step, ad_hoc), ad_hoc);
}

/* --- instructions ----------------------------------------------------------------------------- */

bool wg_ad_hoc_rejects(struct wg_step *step, const struct wg_element *ad_hoc,
                       struct wg_bytes activate_elements) {
    struct wg_reader in = wg_activations(activate_elements);
    for (struct wg_bytes id, variables; wg_activation_next(&in, &id, &variables);) {
        if (find_activatable(ad_hoc, id) == 0) {
            const struct wg_bytes parts[] = {wg_bytes_str("Expected to activate the element '"),
                                             id.len > 0 ? id : wg_bytes_str(" "),
                                             wg_bytes_str("', but the ad-hoc sub-process '"),
                                             ad_hoc->value.element_id,
                                             wg_bytes_str("' has none that can be activated"),
                                             {NULL, 0}};
            return wg_step_refuse_text(step, WG_REJECT_NOT_FOUND, parts) == WG_OK;
        }
    }
    return false;
}

static struct wg_bytes encoded(struct wg_step *step, const struct wg_ad_hoc_instruction *value) {
    struct wg_writer out =
        wg_step_writer(step, WG_AD_HOC_INSTRUCTION_BYTES + value->activate_elements.len);
    wg_ad_hoc_instruction_write(value, &out);
    return wg_writer_bytes(&out);
}

void wg_ad_hoc_result_follow(struct wg_step *step, wg_key key, const struct wg_job_result *result) {
    const struct wg_ad_hoc_instruction value = {key, result->activate_elements,
                                                result->cancel_remaining, result->fulfilled};
    if (value.fulfilled || value.cancel_remaining || value.activate_elements.len > 1) {
        wg_step_encoded(step, WG_COMMAND, key, INSTRUCTION,
                        value.fulfilled ? WG_AD_HOC_COMPLETE : WG_AD_HOC_ACTIVATE,
                        encoded(step, &value));
    }
}

/* A batch command would come too late to spare the elements that are activated with it. */
static wg_status cancel_children(struct wg_step *step, const struct wg_element *ad_hoc) {
    struct wg_element child;
    for (wg_key key = 0; wg_element_child(step->state, ad_hoc, key + 1, &key);) {
        WG_TRY(wg_element_load(step, key, &child));
        if (child.row.state != WG_PI_ELEMENT_TERMINATING) {
            WG_TRY(wg_element_command(step, key, WG_PI_TERMINATE_ELEMENT, &child.value));
        }
    }
    return WG_OK;
}

static wg_status activate_elements(struct wg_step *step, const struct wg_element *ad_hoc,
                                   const struct wg_ad_hoc_instruction *value) {
    struct wg_reader in = wg_activations(value->activate_elements);
    bool stays_empty = ad_hoc->row.children == 0 && wg_reader_left(&in) == 0;
    if (value->cancel_remaining) {
        WG_TRY(cancel_children(step, ad_hoc));
    }
    for (struct wg_bytes id, variables; wg_activation_next(&in, &id, &variables);) {
        WG_TRY(start(step, ad_hoc, id, variables));
    }
    WG_TRY(wg_step_answer_encoded(step, ad_hoc->key, INSTRUCTION, WG_AD_HOC_ACTIVATED,
                                  encoded(step, value)));
    return stays_empty && needs_worker(ad_hoc) ? wg_ad_hoc_continue(step, ad_hoc) : WG_OK;
}

wg_status wg_handle_ad_hoc_instruction(struct wg_step *step) {
    struct wg_ad_hoc_instruction value;
    struct wg_element ad_hoc;
    wg_ad_hoc_instruction_read(step->command->value, &value);
    bool found = wg_element_load(step, value.key, &ad_hoc) == WG_OK &&
                 wg_element_of(&ad_hoc).kind == WG_MODEL_AD_HOC &&
                 wg_step_has_intent(step, INSTRUCTION, WG_AD_HOC_ACTIVATED);
    if (!found || ad_hoc.row.state != WG_PI_ELEMENT_ACTIVATED || ad_hoc.row.interrupted ||
        ad_hoc.row.fulfilled || wg_is_banned(step->state, ad_hoc.row.process_instance_key)) {
        const struct wg_bytes parts[] = {
            wg_bytes_str("Expected to instruct ad-hoc sub-process with key '"),
            wg_step_number(step, value.key),
            wg_bytes_str(found ? "', but it is not active" : "', but none was found"),
            {NULL, 0}};
        return wg_step_refuse_text(step, found ? WG_REJECT_INVALID_STATE : WG_REJECT_NOT_FOUND,
                                   parts);
    }
    if (step->command->intent == WG_AD_HOC_ACTIVATE) {
        return wg_ad_hoc_rejects(step, &ad_hoc, value.activate_elements)
                   ? WG_OK
                   : activate_elements(step, &ad_hoc, &value);
    }
    WG_TRY(wg_ad_hoc_stop(step, &ad_hoc));
    WG_TRY(wg_step_answer_encoded(step, ad_hoc.key, INSTRUCTION, WG_AD_HOC_COMPLETED,
                                  encoded(step, &value)));
    ad_hoc.row.fulfilled = 1;
    return complete(step, &ad_hoc, value.cancel_remaining);
}

wg_status wg_apply_ad_hoc(struct wg_state *state, const struct wg_record *event) {
    struct wg_ad_hoc_instruction value;
    struct wg_element_row row;
    if (!wg_element_get(state, event->key, &row)) {
        return WG_CORRUPT;
    }
    wg_ad_hoc_instruction_read(event->value, &value);
    row.fulfilled = event->intent == WG_AD_HOC_COMPLETED;
    row.job_key = value.cancel_remaining ? CANCELLED_BY_INSTRUCTION : row.job_key;
    wg_element_put(state, event->key, &row);
    return WG_OK;
}
