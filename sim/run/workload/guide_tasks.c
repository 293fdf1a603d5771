/* The users of user tasks, and the workers of their listeners. A user sends one command whenever
 * the log shows that the task is not in a transition. Changes and denials are limited, so that
 * every task is completed in the end. */
#include "sim/run/workload/guide.h"

#include "waggle/codec/job_result.h"

#define CHANGES_MOST 3u /* before a task is completed */
#define DENIALS_MOST 2u
/* Per million. */
#define ASSIGNMENTS 500000u
#define UPDATES 500000u
#define DENIALS 150000u
#define CORRECTIONS 250000u

enum { SITE_CHANGE = 300, SITE_CLAIM, SITE_VALUES, SITE_ATTRIBUTES, SITE_VERDICT };

#define ALL_ATTRIBUTES (WG_TASK_UNKNOWN - 1u)

bool guide_has_listener(const struct guide *g, const struct thing *thing,
                        enum wg_listener_event event) {
    struct wg_model_listener listener;
    return wg_model_listener(&g->models[thing->process], thing->element, event, 0, &listener);
}

/* Returns some of the `allowed` attributes, at least one, and sets their values in `task`. */
static uint32_t draw_attributes(struct guide *g, uint32_t allowed,
                                struct wg_value_user_task *task) {
    static const struct {
        const char *assignee, *groups, *users, *due, *follow_up;
        int64_t priority;
    } rows[] = {
        {"ada", "\x91\xa5sales", "\x92\xa2jo\xa3max", "2031-03-01T09:00Z", "2031-02-01T09:00Z", 80},
        {"max", "\x92\xa5legal\xa5sales", "\x91\xa2jo", "2032-06-30T17:30+02:00", "", 20},
        {"", "\x90", "\x90", "", "2030-12-24T08:15Z", 50},
    };
    uint32_t row = sim_choose(&g->stream, SITE_VALUES, sizeof rows / sizeof *rows);
    uint32_t drawn = allowed & sim_choose(&g->stream, SITE_ATTRIBUTES, ALL_ATTRIBUTES + 1);
    drawn = drawn != 0 ? drawn : allowed;
    const struct wg_value_user_task values = {
        .assignee = wg_bytes_str(rows[row].assignee),
        .candidate_groups_list = wg_bytes_str(rows[row].groups),
        .candidate_users_list = wg_bytes_str(rows[row].users),
        .due_date = wg_bytes_str(rows[row].due),
        .follow_up_date = wg_bytes_str(rows[row].follow_up),
        .priority = rows[row].priority};
    wg_task_attributes_copy(drawn, &values, task);
    return drawn;
}

/* --- users ------------------------------------------------------------------------------------ */

static uint8_t draw_intent(struct guide *g, struct thing *task) {
    if (task->rounds++ >= CHANGES_MOST) {
        return WG_USER_TASK_COMPLETE;
    }
    if (guide_has_listener(g, task, WG_AT_ASSIGNING) &&
        sim_chance(&g->stream, SITE_CHANGE, ASSIGNMENTS)) {
        return sim_choose(&g->stream, SITE_CLAIM, 2) == 1 ? WG_USER_TASK_CLAIM
                                                          : WG_USER_TASK_ASSIGN;
    }
    if (guide_has_listener(g, task, WG_AT_UPDATING) &&
        sim_chance(&g->stream, SITE_CHANGE, UPDATES)) {
        return WG_USER_TASK_UPDATE;
    }
    return WG_USER_TASK_COMPLETE;
}

void workload_guide_user(struct sim_workload *w, struct job_slot *j,
                         struct wg_value_user_task *command) {
    struct guide *g = w->guide;
    struct thing *task = guide_find(g, j->job);
    if (j->attempts == 1 && task != NULL && !j->mistaken) {
        task->planned = false;
        j->intent = draw_intent(g, task);
    }
    if (j->intent == WG_USER_TASK_CLAIM) {
        command->assignee = wg_bytes_str("ada");
    } else if (j->intent == WG_USER_TASK_ASSIGN) {
        draw_attributes(g, WG_TASK_ASSIGNEE, command);
    } else if (j->intent == WG_USER_TASK_UPDATE) {
        struct wg_writer names = wg_writer_on(g->result, GUIDE_DOCUMENT_MAX);
        wg_task_attributes_write(
            draw_attributes(g, ALL_ATTRIBUTES & ~(uint32_t)WG_TASK_ASSIGNEE, command), &names);
        command->changed_attributes = wg_writer_bytes(&names);
    } else {
        command->variables = workload_guide_answer(w, j->job, command->variables);
    }
}

/* --- listeners -------------------------------------------------------------------------------- */

static void draw_verdict(struct guide *g, const struct thing *job, struct wg_job_result *result) {
    struct thing *element = guide_find(g, job->holder);
    bool creates = job->listener == WG_AT_CREATING;
    bool can_deny = !creates && job->listener != WG_AT_CANCELING && element != NULL &&
                    element->rounds < DENIALS_MOST;
    if (can_deny && sim_chance(&g->stream, SITE_VERDICT, DENIALS)) {
        element->rounds++;
        result->denied = true;
        result->denied_reason = wg_bytes_str("denied on purpose");
    } else if (sim_chance(&g->stream, SITE_VERDICT, CORRECTIONS)) {
        bool keeps_assignee =
            creates &&
            wg_model_property(&g->models[job->process], job->element, WG_PROP_ASSIGNEE).len > 0;
        uint32_t allowed = ALL_ATTRIBUTES & ~(keeps_assignee ? (uint32_t)WG_TASK_ASSIGNEE : 0);
        result->corrected = draw_attributes(g, allowed, &result->corrections);
    }
}

/* The command is rejected, and the job times out. */
static void make_invalid(struct guide *g, const struct thing *job, struct wg_job_result *result,
                         struct wg_value_job *command) {
    if (sim_choose(&g->stream, SITE_VERDICT, 2) == 1) {
        command->variables = wg_bytes_str("\x81\xa4note\xa4late");
        return;
    }
    result->denied = true;
    if (job->listener != WG_AT_CREATING && job->listener != WG_AT_CANCELING) {
        result->corrected = draw_attributes(g, WG_TASK_PRIORITY, &result->corrections);
    }
}

void guide_task_listener_result(struct sim_workload *w, const struct thing *job,
                                struct wg_value_job *command) {
    struct guide *g = w->guide;
    struct wg_job_result result = {.corrections.priority = -1};
    command->variables = wg_bytes_of(NULL, 0);
    if (workload_draw_invalid(w)) {
        make_invalid(g, job, &result, command);
    } else if (!guide_is_scripted(w, job->process)) {
        draw_verdict(g, job, &result);
    }
    struct wg_writer out = wg_writer_on(g->result, GUIDE_DOCUMENT_MAX);
    wg_job_result_write(&result, &out);
    command->unknown = wg_writer_bytes(&out);
}
