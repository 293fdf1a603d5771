/* User tasks with the extension `zeebe:userTask`: no job, but records of their own. Each transition
 * is a pair of events, such as { E COMPLETING ; E COMPLETED }, and its listeners run in between:
 * { E JOB CREATED ; .. ; E JOB COMPLETED ; C COMPLETE_TASK_LISTENER ; [E CORRECTED] } for each, or
 * C DENY_TASK_LISTENER and a denial in the place of the second event. Until then, the changed task
 * is pending beside the stored one. */
#include "processing/control_job.h"
#include "processing/instance_change.h"

#include <string.h>

#define ALL_ATTRIBUTES (WG_TASK_UNKNOWN - 1u)
#define NO_DENIAL WG_INTENT_NULL

struct user_task_row {
    int64_t element_instance_key, process_instance_key, process_key, version, created_ms;
    uint8_t low_element; /* the low byte of its number in the model */
    uint8_t has_details;
    uint8_t has_listeners; /* without any, no transition is ever pending */
    uint8_t transition;    /* enum wg_listener_event of the pending one */
    uint8_t high_element;
    uint8_t unused[3];
};

_Static_assert(sizeof(struct user_task_row) == 48, "no padding");

static const struct {
    uint8_t first, last, denial;
} transitions[WG_AT_COUNT] = {
    [WG_AT_CREATING] = {WG_USER_TASK_CREATING, WG_USER_TASK_CREATED, NO_DENIAL},
    [WG_AT_ASSIGNING] = {WG_USER_TASK_ASSIGNING, WG_USER_TASK_ASSIGNED,
                         WG_USER_TASK_ASSIGNMENT_DENIED},
    [WG_AT_UPDATING] = {WG_USER_TASK_UPDATING, WG_USER_TASK_UPDATED, WG_USER_TASK_UPDATE_DENIED},
    [WG_AT_COMPLETING] = {WG_USER_TASK_COMPLETING, WG_USER_TASK_COMPLETED,
                          WG_USER_TASK_COMPLETION_DENIED},
    [WG_AT_CANCELING] = {WG_USER_TASK_CANCELING, WG_USER_TASK_CANCELED, NO_DENIAL},
};

struct task {
    wg_key key;
    struct wg_element element;
    enum wg_listener_event transition;
    struct wg_value_user_task stored, pending; /* equal if there is no transition */
};

static bool get(const struct wg_state *state, wg_key key, struct user_task_row *ret_row) {
    struct wg_bytes row;
    if (!wg_row_get(state, WG_CF_USER_TASK, key, &row) || row.len != sizeof *ret_row) {
        return false;
    }
    memcpy(ret_row, row.ptr, sizeof *ret_row);
    return true;
}

static wg_status new_value(wg_key key, const struct wg_element *element, int64_t created_ms,
                           struct wg_value_user_task *ret_value) {
    WG_TRY(wg_value_init(WG_VT_USER_TASK, ret_value));
    ret_value->user_task_key = key;
    ret_value->bpmn_process_id = element->value.bpmn_process_id;
    ret_value->process_definition_version = element->row.version;
    ret_value->process_definition_key = element->row.process_key;
    ret_value->process_instance_key = element->row.process_instance_key;
    ret_value->element_id = element->value.element_id;
    ret_value->element_instance_key = element->key;
    ret_value->creation_timestamp = created_ms;
    return WG_OK;
}

static wg_status read_value(struct wg_step *step, uint8_t family, wg_key key,
                            struct wg_value_user_task *ret_value) {
    struct wg_bytes row;
    return wg_row_get(step->state, family, key, &row)
               ? wg_value_decode(WG_VT_USER_TASK, wg_step_keep(step, row), ret_value)
               : WG_CORRUPT;
}

/* NOT_FOUND: there is no such task. */
static wg_status load(struct wg_step *step, wg_key key, struct task *ret_task) {
    struct user_task_row row;
    if (key < 0 || !get(step->state, key, &row)) {
        return WG_NOT_FOUND;
    }
    ret_task->key = key;
    ret_task->transition = (enum wg_listener_event)row.transition;
    WG_TRY(wg_element_load(step, row.element_instance_key, &ret_task->element));
    WG_TRY(row.has_details ? read_value(step, WG_CF_DETAILS, key, &ret_task->stored)
                           : new_value(key, &ret_task->element, row.created_ms, &ret_task->stored));
    ret_task->pending = ret_task->stored;
    return row.transition == WG_AT_NOTHING
               ? WG_OK
               : read_value(step, WG_CF_USER_TASK_PENDING, key, &ret_task->pending);
}

static void list_attributes(struct wg_step *step, struct task *task, uint32_t attributes) {
    struct wg_writer out = wg_step_writer(step, WG_TASK_ATTRIBUTES_BYTES);
    wg_task_attributes_write(attributes, &out);
    task->pending.changed_attributes = wg_writer_bytes(&out);
}

static void list_changes(struct wg_step *step, struct task *task) {
    struct wg_value_user_task copy = task->stored;
    list_attributes(step, task, wg_task_attributes_copy(ALL_ATTRIBUTES, &task->pending, &copy));
}

static wg_status write_event(struct wg_step *step, const struct task *task, uint8_t intent,
                             bool answers) {
    return answers ? wg_step_answer(step, task->key, WG_VT_USER_TASK, intent, &task->pending)
                   : wg_step_event(step, task->key, WG_VT_USER_TASK, intent, &task->pending);
}

/* --- transitions ------------------------------------------------------------------------------ */

static wg_status begin(struct wg_step *step, struct task *task, enum wg_listener_event transition,
                       bool answers);

/* Since 8.8, the assignee of the model is set by a transition of its own. */
static wg_status finish(struct wg_step *step, struct task *task, bool answers) {
    struct wg_bytes assignee = task->stored.assignee;
    bool assigns = task->transition == WG_AT_CREATING && assignee.len > 0 &&
                   wg_step_has_intent(step, WG_VT_USER_TASK, WG_USER_TASK_COMPLETE_TASK_LISTENER);
    task->pending.assignee.len = assigns ? 0 : task->pending.assignee.len;
    WG_TRY(write_event(step, task, transitions[task->transition].last, answers));
    if (assigns) {
        task->stored = task->pending;
        task->pending.assignee = assignee;
        return begin(step, task, WG_AT_ASSIGNING, false);
    }
    return task->transition == WG_AT_COMPLETING
               ? wg_element_trigger(step, task->element.key, task->pending.variables)
               : WG_OK;
}

/* The job of that listener or, if there is none, the end of the transition. */
static wg_status proceed(struct wg_step *step, struct task *task, uint32_t nth, bool answers) {
    bool waits;
    wg_status status =
        wg_listener_job_create(step, &task->element, task->transition, nth, &task->pending, &waits);
    if (waits) {
        return wg_incident_if_troubled(step, status, &task->element);
    }
    WG_TRY(finish(step, task, answers));
    return task->transition == WG_AT_CANCELING && step->command->intent != WG_PI_TERMINATE_ELEMENT
               ? wg_element_command(step, task->element.key, WG_PI_CONTINUE_TERMINATING_ELEMENT,
                                    &task->element.value)
               : WG_OK;
}

/* A client does not wait for listeners: if there are any, the first event is its response. */
static wg_status begin(struct wg_step *step, struct task *task, enum wg_listener_event transition,
                       bool answers) {
    struct wg_model_listener listener;
    bool waits = wg_model_listener(&task->element.model, task->element.row.element, transition, 0,
                                   &listener);
    bool claims = answers && step->command->intent == WG_USER_TASK_CLAIM &&
                  wg_step_has_intent(step, WG_VT_USER_TASK, WG_USER_TASK_CLAIMING);
    task->transition = transition;
    list_changes(step, task);
    WG_TRY(write_event(step, task, claims ? WG_USER_TASK_CLAIMING : transitions[transition].first,
                       answers && waits));
    return proceed(step, task, 0, answers);
}

wg_status wg_user_task_create(struct wg_step *step, wg_key element_key) {
    struct task task = {.key = wg_step_next_key(step)};
    WG_TRY(wg_element_load(step, element_key, &task.element));
    WG_TRY(new_value(task.key, &task.element, step->now_ms, &task.stored));
    if (wg_model_is_general(&task.element.model)) {
        struct wg_site site = wg_element_site(&task.element);
        WG_TRY(wg_user_task_details(step, &site, &task.stored));
    }
    task.pending = task.stored;
    return begin(step, &task, WG_AT_CREATING, false);
}

wg_status wg_user_task_cancel(struct wg_step *step, const struct wg_element *element) {
    struct task task;
    wg_status status = load(step, element->row.job_key, &task);
    if (status != WG_OK) {
        return status == WG_NOT_FOUND ? WG_OK : status;
    }
    WG_TRY(wg_incident_close(step, WG_KEY_NONE, element->key));
    task.pending = task.stored;
    return begin(step, &task, WG_AT_CANCELING, false);
}

bool wg_user_task_remains(const struct wg_state *state, const struct wg_element *element) {
    struct user_task_row row;
    return wg_element_of(element).kind == WG_MODEL_USER_TASK &&
           get(state, element->row.job_key, &row);
}

wg_status wg_user_task_resume(struct wg_step *step, const struct wg_element *element) {
    struct task task;
    WG_TRY(load(step, element->row.job_key, &task));
    list_changes(step, &task);
    return proceed(step, &task, 0, false);
}

/* --- commands --------------------------------------------------------------------------------- */

static const struct request {
    const char *action, *expected;
    enum wg_listener_event transition;
} requests[] = {
    [WG_USER_TASK_COMPLETE] = {"complete", "Expected to complete user task with key '",
                               WG_AT_COMPLETING},
    [WG_USER_TASK_ASSIGN] = {"assign", "Expected to assign user task with key '", WG_AT_ASSIGNING},
    [WG_USER_TASK_CLAIM] = {"claim", "Expected to claim user task with key '", WG_AT_ASSIGNING},
    [WG_USER_TASK_UPDATE] = {"update", "Expected to update user task with key '", WG_AT_UPDATING},
};

static const char *why_not_now(const struct task *task, bool claims, struct wg_bytes assignee) {
    if (task->transition != WG_AT_NOTHING) {
        return "', but it is waiting for the listeners of another transition";
    }
    if (claims && assignee.len == 0) {
        return "', but the assignee is empty";
    }
    return claims && task->stored.assignee.len > 0 &&
                   !wg_bytes_equal(task->stored.assignee, assignee)
               ? "', but it has already been assigned"
               : NULL;
}

wg_status wg_handle_user_task_request(struct wg_step *step) {
    const struct request *request = &requests[step->command->intent];
    struct wg_value_user_task asked;
    struct task task;
    WG_TRY(wg_value_decode(WG_VT_USER_TASK, step->command->value, &asked));
    if (load(step, step->command->key, &task) != WG_OK) {
        return wg_step_refuse(step, WG_REJECT_NOT_FOUND, request->expected,
                              "', but no such user task was found");
    }
    const char *why_not =
        why_not_now(&task, step->command->intent == WG_USER_TASK_CLAIM, asked.assignee);
    if (why_not != NULL) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE, request->expected, why_not);
    }
    if (request->transition == WG_AT_COMPLETING) {
        task.pending.variables = asked.variables;
    } else if (request->transition == WG_AT_ASSIGNING) {
        task.pending.assignee = asked.assignee;
    } else {
        uint32_t named = wg_task_attributes_read(asked.changed_attributes);
        wg_task_attributes_copy(named & ~(uint32_t)WG_TASK_ASSIGNEE, &asked, &task.pending);
    }
    task.pending.action = asked.action.len > 0 ? asked.action : wg_bytes_str(request->action);
    return begin(step, &task, request->transition, true);
}

const char *wg_task_result_problem(struct wg_step *step, const struct wg_element *element,
                                   const struct wg_job_result *result, struct wg_bytes variables) {
    struct task task;
    if (load(step, element->row.job_key, &task) != WG_OK) {
        return "', but its user task was not found";
    }
    if (variables.len > 1) {
        return "', but the job of a task listener cannot have variables";
    }
    if (result->denied && transitions[task.transition].denial == NO_DENIAL) {
        return "', but creating and canceling listeners cannot deny";
    }
    if (result->denied && result->corrected != 0) {
        return "', but its result both denies and corrects";
    }
    if ((result->corrected & WG_TASK_UNKNOWN) != 0) {
        return "', but its result corrects an unknown attribute";
    }
    return task.transition == WG_AT_CREATING && task.stored.assignee.len > 0 &&
                   (result->corrected & WG_TASK_ASSIGNEE) != 0
               ? "', but a creating listener cannot correct the assignee that the process gives"
               : NULL;
}

wg_status wg_task_result_follow(struct wg_step *step, const struct wg_element *element,
                                const struct wg_job_result *result) {
    struct task task;
    WG_TRY(load(step, element->row.job_key, &task));
    wg_task_attributes_copy(result->corrected, &result->corrections, &task.pending);
    list_attributes(step, &task, result->corrected);
    return wg_step_command(step, task.key, WG_VT_USER_TASK,
                           result->denied ? WG_USER_TASK_DENY_TASK_LISTENER
                                          : WG_USER_TASK_COMPLETE_TASK_LISTENER,
                           &task.pending);
}

/* The task may have been cancelled since the job was completed: that resets the count. */
wg_status wg_handle_task_listener(struct wg_step *step) {
    struct wg_value_user_task asked;
    struct task task;
    WG_TRY(wg_value_decode(WG_VT_USER_TASK, step->command->value, &asked));
    if (load(step, step->command->key, &task) != WG_OK || task.transition == WG_AT_NOTHING ||
        !wg_listener_has_completed(step->state, &task.element)) {
        return wg_step_refuse(step, WG_REJECT_INVALID_STATE,
                              "Expected to continue after a listener of user task with key '",
                              "', but the task has been cancelled");
    }
    uint32_t corrected = wg_task_attributes_copy(wg_task_attributes_read(asked.changed_attributes),
                                                 &asked, &task.pending);
    if (corrected != 0) {
        list_attributes(step, &task, corrected);
        WG_TRY(write_event(step, &task, WG_USER_TASK_CORRECTED, false));
    }
    list_changes(step, &task);
    return step->command->intent == WG_USER_TASK_DENY_TASK_LISTENER
               ? write_event(step, &task, transitions[task.transition].denial, false)
               : proceed(step, &task, task.element.row.listeners, false);
}

/* --- events ----------------------------------------------------------------------------------- */

/* The stored task has nothing of the transition that made it. */
static wg_status put_value(struct wg_env *env, struct wg_state *state, uint8_t family, wg_key key,
                           struct wg_value_user_task value) {
    uint8_t bytes[8];
    wg_state_key_u64(bytes, (uint64_t)key);
    if (family == WG_CF_DETAILS) {
        value.action = value.changed_attributes = wg_bytes_of(NULL, 0);
    }
    return wg_row_put_value(env, state, family, wg_bytes_of(bytes, sizeof bytes), WG_VT_USER_TASK,
                            &value);
}

static wg_status new_row(const struct wg_state *state, const struct wg_element_row *element,
                         const struct wg_value_user_task *value, struct user_task_row *ret_row) {
    struct wg_model model;
    struct wg_model_listener listener;
    WG_TRY(wg_model_get(state, element->process_key, true, &model));
    *ret_row = (struct user_task_row){
        .element_instance_key = value->element_instance_key,
        .process_instance_key = value->process_instance_key,
        .process_key = value->process_definition_key,
        .version = value->process_definition_version,
        .created_ms = value->creation_timestamp,
        .low_element = (uint8_t)element->element,
        .high_element = (uint8_t)(element->element >> 8),
        .has_details = wg_model_is_general(&model),
    };
    for (enum wg_listener_event at = WG_AT_CREATING; at < WG_AT_COUNT; at++) {
        ret_row->has_listeners |= wg_model_listener(&model, element->element, at, 0, &listener);
    }
    return WG_OK;
}

/* The transition that the event begins or ends; NOTHING if it is no such event. */
static enum wg_listener_event transition_of(uint8_t intent, bool *ret_begins) {
    intent = intent == WG_USER_TASK_CLAIMING ? WG_USER_TASK_ASSIGNING : intent;
    for (enum wg_listener_event at = WG_AT_CREATING; at < WG_AT_COUNT; at++) {
        *ret_begins = intent == transitions[at].first;
        if (*ret_begins || intent == transitions[at].last ||
            (intent == transitions[at].denial && intent != NO_DENIAL)) {
            return at;
        }
    }
    return WG_AT_NOTHING;
}

wg_status wg_apply_user_task(struct wg_env *env, struct wg_state *state, uint8_t intent, wg_key key,
                             const struct wg_value_user_task *value) {
    struct wg_element_row element;
    struct user_task_row row;
    bool begins, creates = intent == WG_USER_TASK_CREATING;
    enum wg_listener_event transition = transition_of(intent, &begins);
    if (transition == WG_AT_NOTHING) {
        return intent == WG_USER_TASK_CORRECTED
                   ? put_value(env, state, WG_CF_USER_TASK_PENDING, key, *value)
                   : WG_UNSUPPORTED;
    }
    if (!wg_element_get(state, value->element_instance_key, &element) ||
        (creates ? new_row(state, &element, value, &row) != WG_OK : !get(state, key, &row))) {
        return WG_CORRUPT;
    }
    bool removes = intent == WG_USER_TASK_COMPLETED || intent == WG_USER_TASK_CANCELED;
    bool changes = intent == WG_USER_TASK_ASSIGNED || intent == WG_USER_TASK_UPDATED ||
                   (intent == WG_USER_TASK_CREATED && row.has_listeners);
    if (!creates && !removes && !changes && !row.has_listeners) {
        return WG_OK;
    }
    element.job_key = removes ? WG_KEY_NONE : key;
    element.listeners = 0;
    wg_element_put(state, value->element_instance_key, &element);
    if (row.has_listeners && begins) {
        WG_TRY(put_value(env, state, WG_CF_USER_TASK_PENDING, key, *value));
    } else if (row.has_listeners) {
        wg_row_remove(state, WG_CF_USER_TASK_PENDING, key);
    }
    if (removes) {
        wg_row_remove(state, WG_CF_DETAILS, key);
        wg_row_remove(state, WG_CF_USER_TASK, key);
        return WG_OK;
    }
    row.has_details |= changes;
    row.transition = (uint8_t)(row.has_listeners && begins ? transition : WG_AT_NOTHING);
    wg_row_put(state, WG_CF_USER_TASK, key, &row, sizeof row);
    return changes || (creates && row.has_details)
               ? put_value(env, state, WG_CF_DETAILS, key, *value)
               : WG_OK;
}

/* --- migration -------------------------------------------------------------------------------- */

static void set_process(struct wg_value_user_task *task, const struct wg_value_user_task *from) {
    task->bpmn_process_id = from->bpmn_process_id;
    task->process_definition_key = from->process_definition_key;
    task->process_definition_version = from->process_definition_version;
    task->element_id = from->element_id;
}

wg_status wg_user_task_migrate(struct wg_step *step, const struct wg_element *element) {
    struct wg_value_user_task fresh;
    struct task task;
    WG_TRY(load(step, element->row.job_key, &task));
    WG_TRY(new_value(task.key, element, step->now_ms, &fresh));
    set_process(&task.stored, &fresh);
    return wg_step_event(step, task.key, WG_VT_USER_TASK, WG_USER_TASK_MIGRATED, &task.stored);
}

/* A pending transition goes on, with the listeners of the new element. */
wg_status wg_apply_user_task_migrated(struct wg_env *env, struct wg_state *state, wg_key key,
                                      const struct wg_value_user_task *value) {
    struct user_task_row before, row;
    struct wg_element_row element;
    struct wg_value_user_task pending;
    struct wg_bytes bytes;
    if (!get(state, key, &before) ||
        !wg_element_get(state, value->element_instance_key, &element)) {
        return WG_CORRUPT;
    }
    WG_TRY(new_row(state, &element, value, &row));
    row.has_listeners |= before.has_listeners;
    row.transition = before.transition;
    wg_row_put(state, WG_CF_USER_TASK, key, &row, sizeof row);
    if (wg_row_get(state, WG_CF_USER_TASK_PENDING, key, &bytes)) {
        WG_TRY(wg_value_decode(WG_VT_USER_TASK, bytes, &pending));
        set_process(&pending, value);
        WG_TRY(put_value(env, state, WG_CF_USER_TASK_PENDING, key, pending));
    }
    return put_value(env, state, WG_CF_DETAILS, key, *value);
}
