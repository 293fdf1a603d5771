/* From ELEMENT_ACTIVATING to ELEMENT_ACTIVATED in a general process (step 6): input mappings, then
 * what the kind of element does. Always: whatever may end in trouble comes before anything is
 * created or subscribed to, so that all of it can be done again when the incident is resolved. */
#include "processing/control_job.h"
#include "processing/labels.h"
#include "waggle/base/hash.h"

static wg_status create_job(struct wg_step *step, const struct wg_element *task) {
    struct wg_site site = wg_element_site(task);
    struct wg_value_job job;
    wg_job_new(site.model, site.element, task->key, &task->value, &job);
    WG_TRY(wg_job_details(step, &site, &job));
    WG_TRY(wg_events_subscribe(step, task, false));
    return wg_step_event(step, wg_step_next_key(step), WG_VT_JOB, WG_JOB_CREATED, &job);
}

static wg_status create_user_task(struct wg_step *step, const struct wg_element *task) {
    struct wg_site site = wg_element_site(task);
    struct wg_value_user_task trial = {0};
    WG_TRY(wg_user_task_details(step, &site, &trial));
    WG_TRY(wg_events_subscribe(step, task, false));
    return wg_user_task_create(step, task->key);
}

static wg_status give_result(struct wg_step *step, const struct wg_element *task,
                             struct wg_bytes result) {
    uint32_t element = task->row.element;
    struct wg_bytes name = wg_model_property(&task->model, element, WG_PROP_RESULT_VARIABLE);
    return wg_element_triggering(step, task, element, wg_document_of(step, name, result));
}

/* One of the model's answers, by their weights and the task's key; empty = there are none. */
static struct wg_bytes pick_answer(const struct wg_element *task) {
    struct wg_bytes picked = {NULL, 0};
    uint64_t total = 0;
    struct wg_model_values answers =
        wg_model_values_of(&task->model, task->row.element, WG_PROP_ANSWER);
    for (uint32_t i = 0;; i++) {
        struct wg_bytes answer = wg_model_next_value(&answers);
        if (answer.len < 2 || answer.ptr[0] == 0) {
            return picked;
        }
        total += answer.ptr[0];
        if (wg_hash_bytes(&task->key, sizeof task->key, i) % total < answer.ptr[0]) {
            picked = wg_bytes_of(answer.ptr + 1, answer.len - 1);
        }
    }
}

static void write_text(struct wg_writer *out, const char *name, struct wg_bytes text) {
    wg_mp_write_str(out, wg_bytes_str(name));
    wg_mp_write_str(out, text);
}

static struct wg_bytes evaluated_decisions(struct wg_step *step,
                                           const struct wg_value_decision_evaluation *value) {
    struct wg_writer out =
        wg_step_writer(step, 320 + 2 * value->decision_id.len + value->decision_output.len);
    wg_mp_write_array(&out, 1);
    wg_mp_write_map(&out, 9);
    write_text(&out, "decisionId", value->decision_id);
    write_text(&out, "decisionName", value->decision_name);
    wg_mp_write_str(&out, wg_bytes_str("decisionKey"));
    wg_mp_write_int(&out, value->decision_key);
    wg_mp_write_str(&out, wg_bytes_str("decisionVersion"));
    wg_mp_write_int(&out, value->decision_version);
    write_text(&out, "decisionType", wg_bytes_str("LITERAL_EXPRESSION"));
    wg_mp_write_str(&out, wg_bytes_str("decisionOutput"));
    wg_mp_write_bin(&out, value->decision_output);
    wg_mp_write_str(&out, wg_bytes_str("evaluatedInputs"));
    wg_mp_write_array(&out, 0);
    wg_mp_write_str(&out, wg_bytes_str("matchedRules"));
    wg_mp_write_array(&out, 0);
    write_text(&out, "tenantId", value->tenant_id);
    return wg_writer_bytes(&out);
}

/* No DMN is deployed: what a decision may give came with the process. */
static wg_status decide(struct wg_step *step, const struct wg_element *task) {
    struct wg_site site = wg_element_site(task);
    struct wg_value_decision_evaluation value;
    WG_TRY(wg_value_init(WG_VT_DECISION_EVALUATION, &value));
    WG_TRY(wg_evaluate_name(step, &site, &value.decision_id));
    value.decision_output = pick_answer(task);
    if (value.decision_output.len == 0) {
        return wg_trouble(step, "CALLED_DECISION_ERROR",
                          "Expected to evaluate decision '%', but no such decision was found",
                          &value.decision_id);
    }
    value.decision_name = value.decision_id;
    value.decision_version = 1;
    value.bpmn_process_id = task->value.bpmn_process_id;
    value.process_definition_key = task->row.process_key;
    value.process_instance_key = task->row.process_instance_key;
    value.element_id = task->value.element_id;
    value.element_instance_key = task->key;
    value.tenant_id = wg_tenant_of(step, task->row.process_key);
    value.evaluated_decisions = evaluated_decisions(step, &value);
    WG_TRY(wg_step_event(step, wg_step_next_key(step), WG_VT_DECISION_EVALUATION,
                         WG_DECISION_EVALUATED, &value));
    return give_result(step, task, value.decision_output);
}

static wg_status prepare(struct wg_step *step, const struct wg_element *element) {
    struct wg_site site = wg_element_site(element);
    struct wg_bytes value = wg_bytes_of("\xc0", 1);
    switch ((enum wg_model_kind)wg_element_of(element).kind) {
    case WG_MODEL_TASK:
        return create_job(step, element);
    case WG_MODEL_USER_TASK:
        return create_user_task(step, element);
    case WG_MODEL_SCRIPT:
        WG_TRY(wg_evaluate_bytes(step, &site, WG_PROP_RESULT, WG_FEEL_ANY, &value));
        return give_result(step, element, value);
    case WG_MODEL_DECISION:
        return decide(step, element);
    case WG_MODEL_EXCLUSIVE:
    case WG_MODEL_INCLUSIVE:
        return wg_flows_check(step, element);
    case WG_MODEL_MULTI:
        WG_TRY(wg_evaluate_bytes(step, &site, WG_PROP_COLLECTION, WG_FEEL_LIST, &value));
        return wg_events_subscribe(step, element, false);
    case WG_MODEL_PASS:
        return WG_OK;
    default:
        return wg_events_subscribe(step, element, false);
    }
}

wg_status wg_element_activate(struct wg_step *step, const struct wg_element *element) {
    WG_TRY(wg_map_inputs(step, element));
    return wg_element_start(step, element);
}

wg_status wg_element_start(struct wg_step *step, const struct wg_element *element) {
    struct wg_model_element e = wg_element_of(element);
    struct wg_boundary_trigger start;
    enum wg_listener_event event = e.kind == WG_MODEL_MULTI ? WG_AT_BEFORE_ALL : WG_AT_START;
    bool waits;
    WG_TRY(wg_listener_job_create(step, element, event, element->row.listeners, NULL, &waits));
    if (waits) {
        return WG_OK;
    }
    if (e.kind == WG_MODEL_AD_HOC) {
        return wg_ad_hoc_activate(step, element);
    }
    if (e.kind == WG_MODEL_CALL) {
        return wg_call_activate(step, element);
    }
    if (e.kind == WG_MODEL_THROW || e.kind == WG_MODEL_END) {
        return wg_throw_activate(step, element);
    }
    if (wg_model_is_container(&e) && wg_boundary_read_trigger(step, element->key, &start)) {
        WG_TRY(wg_element_event(step, element->key, WG_PI_ELEMENT_ACTIVATED, &element->value));
        return wg_boundary_activate(step, element, &start);
    }
    WG_TRY(prepare(step, element));
    return wg_element_activated(step, &element->model, element->row.element, element->key,
                                &element->value);
}
