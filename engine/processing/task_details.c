/* Headers, candidates and dates of tasks (step 6). A user task that is a job carries the latter as
 * headers, lists as JSON. */
#include "processing/control_job.h"
#include "waggle/codec/json.h"

#define STANDARD_RETRIES 3
#define TEXT_HEAD 5u /* bytes before a text or in place of it, at most */

struct header {
    const char *key;
    struct wg_bytes value; /* empty = left out */
};

/* Counts the pairs of a listener's own headers; only that with `key`, unless it is empty. */
static uint32_t count_pairs(struct wg_bytes pairs, struct wg_bytes key) {
    struct wg_reader in = wg_reader_on(pairs);
    uint32_t count = 0;
    for (struct wg_mp_token name, value; wg_mp_read(&in, &name) && wg_mp_read(&in, &value);) {
        count += key.len == 0 || wg_bytes_equal(key, name.bytes);
    }
    return count;
}

static bool is_overridden(struct wg_bytes key, struct wg_bytes pairs, const struct header *more,
                          uint32_t more_count) {
    for (uint32_t i = 0; i < more_count; i++) {
        if (more[i].value.len > 0 && wg_bytes_equal(key, wg_bytes_str(more[i].key))) {
            return true;
        }
    }
    return count_pairs(pairs, key) > 0;
}

/* Those of the element, overridden by those of the site's listener and by `more`. */
static struct wg_bytes headers_of(struct wg_step *step, const struct wg_site *site,
                                  const struct header *more, uint32_t more_count) {
    struct wg_bytes pairs = site->listener != NULL ? site->listener->headers : wg_bytes_str("");
    uint32_t count = count_pairs(pairs, wg_bytes_str("")), room = TEXT_HEAD + pairs.len;
    const struct wg_model_values
        all_keys = wg_model_values_of(site->model, site->element, WG_PROP_HEADER_KEY),
        all_values = wg_model_values_of(site->model, site->element, WG_PROP_HEADER_VALUE);
    struct wg_model_values keys = all_keys, values = all_values;
    struct wg_bytes key;
    while ((key = wg_model_next_value(&keys)).len > 0) {
        count += !is_overridden(key, pairs, more, more_count);
        room += 2 * TEXT_HEAD + key.len + wg_model_next_value(&values).len;
    }
    for (uint32_t i = 0; i < more_count; i++) {
        count += more[i].value.len > 0;
        room += 2 * TEXT_HEAD + (uint32_t)strlen(more[i].key) + more[i].value.len;
    }
    struct wg_writer out = wg_step_writer(step, room);
    wg_mp_write_map(&out, count);
    for (keys = all_keys, values = all_values; (key = wg_model_next_value(&keys)).len > 0;) {
        struct wg_bytes value = wg_model_next_value(&values);
        if (!is_overridden(key, pairs, more, more_count)) {
            wg_mp_write_str(&out, key);
            wg_mp_write_str(&out, value);
        }
    }
    wg_write_bytes(&out, pairs.ptr, pairs.len);
    for (uint32_t i = 0; i < more_count; i++) {
        if (more[i].value.len > 0) {
            wg_mp_write_str(&out, wg_bytes_str(more[i].key));
            wg_mp_write_str(&out, more[i].value);
        }
    }
    return wg_writer_bytes(&out);
}

/* Null or an empty text stand for none. */
static wg_status date(struct wg_step *step, const struct wg_site *site, enum wg_model_property name,
                      struct wg_bytes *text) {
    struct wg_bytes value = wg_bytes_str("\xc0");
    WG_TRY(wg_evaluate_bytes(step, site, name, WG_FEEL_ANY, &value));
    return wg_bytes_equal(value, wg_bytes_str("\xc0")) ||
                   wg_bytes_equal(value, wg_bytes_str("\xa0"))
               ? WG_OK
               : wg_evaluate_bytes(step, site, name, WG_FEEL_DATE_TIME, text);
}

wg_status wg_user_task_details(struct wg_step *step, const struct wg_site *site,
                               struct wg_value_user_task *task) {
    WG_TRY(wg_evaluate_bytes(step, site, WG_PROP_ASSIGNEE, WG_FEEL_TEXT, &task->assignee));
    WG_TRY(wg_evaluate_bytes(step, site, WG_PROP_CANDIDATE_GROUPS, WG_FEEL_TEXTS,
                             &task->candidate_groups_list));
    WG_TRY(wg_evaluate_bytes(step, site, WG_PROP_CANDIDATE_USERS, WG_FEEL_TEXTS,
                             &task->candidate_users_list));
    WG_TRY(date(step, site, WG_PROP_DUE_DATE, &task->due_date));
    WG_TRY(date(step, site, WG_PROP_FOLLOW_UP_DATE, &task->follow_up_date));
    WG_TRY(wg_evaluate_bytes(step, site, WG_PROP_FORM_REFERENCE, WG_FEEL_TEXT,
                             &task->external_form_reference));
    task->custom_headers = headers_of(step, site, NULL, 0);
    return wg_evaluate_number(step, site, WG_PROP_PRIORITY, &task->priority);
}

static void write_quoted(struct wg_writer *out, struct wg_bytes text) {
    char escape[WG_JSON_ESCAPE_MAX];
    wg_write_le(out, '"', 1);
    for (uint32_t i = 0; i < text.len; i++) {
        wg_write_bytes(out, escape, wg_json_escape(text.ptr[i], escape));
    }
    wg_write_le(out, '"', 1);
}

static struct wg_bytes as_json(struct wg_step *step, struct wg_bytes texts) {
    struct wg_mp_token token;
    if (texts.len == 0) {
        return texts;
    }
    struct wg_reader in = wg_reader_on(texts);
    struct wg_writer out = wg_step_writer(step, 6 * texts.len);
    wg_write_le(&out, '[', 1);
    for (uint32_t i = 0; wg_mp_read(&in, &token); i++) {
        if (token.kind == WG_MP_STR) {
            wg_write_bytes(&out, ",", i > 1);
            write_quoted(&out, token.bytes);
        }
    }
    wg_write_le(&out, ']', 1);
    return wg_writer_bytes(&out);
}

wg_status wg_job_details(struct wg_step *step, const struct wg_site *site,
                         struct wg_value_job *job) {
    struct wg_value_user_task task = {0};
    job->retries = STANDARD_RETRIES;
    WG_TRY(wg_evaluate_name(step, site, &job->type));
    WG_TRY(wg_evaluate_number(step, site, WG_PROP_RETRIES, &job->retries));
    if (wg_model_at(site->model, site->element).guise == WG_AS_USER_TASK) {
        WG_TRY(wg_user_task_details(step, site, &task));
    }
    const struct header more[] = {
        {"io.camunda.zeebe:assignee", task.assignee},
        {"io.camunda.zeebe:candidateGroups", as_json(step, task.candidate_groups_list)},
        {"io.camunda.zeebe:candidateUsers", as_json(step, task.candidate_users_list)},
        {"io.camunda.zeebe:dueDate", task.due_date},
        {"io.camunda.zeebe:followUpDate", task.follow_up_date},
    };
    job->custom_headers = headers_of(step, site, more, sizeof more / sizeof *more);
    return WG_OK;
}

static struct wg_bytes unless_empty(struct wg_step *step, struct wg_bytes texts) {
    return as_json(step, texts.len > 1 ? texts : wg_bytes_of(NULL, 0));
}

wg_status wg_listener_job_details(struct wg_step *step, const struct wg_site *site,
                                  const struct wg_value_user_task *task, struct wg_value_job *job) {
    job->retries = STANDARD_RETRIES;
    WG_TRY(wg_evaluate_name(step, site, &job->type));
    WG_TRY(wg_evaluate_number(step, site, WG_PROP_RETRIES, &job->retries));
    if (task == NULL) {
        /* Execution listeners get headers since the version that has task listeners. */
        if (wg_step_has_intent(step, WG_VT_USER_TASK, WG_USER_TASK_COMPLETE_TASK_LISTENER)) {
            job->custom_headers = headers_of(step, site, NULL, 0);
        }
        return WG_OK;
    }
    const struct header more[] = {
        {"io.camunda.zeebe:action", task->action},
        {"io.camunda.zeebe:assignee", task->assignee},
        {"io.camunda.zeebe:candidateGroups", unless_empty(step, task->candidate_groups_list)},
        {"io.camunda.zeebe:candidateUsers", unless_empty(step, task->candidate_users_list)},
        {"io.camunda.zeebe:changedAttributes", unless_empty(step, task->changed_attributes)},
        {"io.camunda.zeebe:dueDate", task->due_date},
        {"io.camunda.zeebe:followUpDate", task->follow_up_date},
        {"io.camunda.zeebe:priority", wg_step_number(step, task->priority)},
        {"io.camunda.zeebe:userTaskKey", wg_step_number(step, task->user_task_key)},
    };
    job->custom_headers = headers_of(step, site, more, sizeof more / sizeof *more);
    return WG_OK;
}
