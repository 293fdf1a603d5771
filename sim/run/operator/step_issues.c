/* Finds the steps that were not simulated, failed or were delayed (reports/verdict/steps.h), from
 * their responses and from what the operator saw where there is no response. */
#include "reports/fields.h"
#include "reports/verdict/steps.h"
#include "sim/run/operator/parts.h"
#include "sim/run/operator/response_match.h"
#include "sim/world/spec/step_table.h"

#include <stdlib.h>

#define NOTABLE_DELAY (5 * WG_SECOND)
#define NOTABLE_OFFSET WG_SECOND

struct progress {
    const char *failure, *waited_for; /* literals, or NULL */
    wg_time waited;
    int64_t backup;       /* that it started, until that is seen to be complete; else 0 */
    wg_time triggered_at; /* in the scenario's time: when its `waitFor` ended; else 0 */
    const struct wg_result_answer *error, *last; /* responses, filled in at the end */
    uint64_t first_request; /* of those that it sent directly to replicas, which are consecutive */
    uint32_t requests, replies;
    wg_status replica_status; /* the last error among the replies, or WG_OK */
    int64_t restored;         /* the last backup of its restore */
    wg_time offset;           /* from its `to` to that backup */
};

/* A live session adds steps during the run. */
static struct progress *progress_of(const struct sim_cluster *c, uint32_t step) {
    struct judge_deque *steps = &c->operator->progress;
    steps->elem = sizeof(struct progress);
    while (steps->count <= step) {
        judge_deque_push(steps);
    }
    return judge_deque_at(steps, step);
}

void sim_step_note_failure(struct sim_cluster *c, uint32_t step, const char *reason) {
    progress_of(c, step)->failure = reason;
}

void sim_step_note_wait(struct sim_cluster *c, uint32_t step, wg_time time, const char *reason) {
    if (step != SIM_NO_STEP) {
        progress_of(c, step)->waited += time;
        progress_of(c, step)->waited_for = reason;
    }
}

void sim_step_request_of_replica(struct sim_cluster *c, uint32_t step, wg_node_id node,
                                 wg_partition_id partition) {
    struct sim_broker *broker = c->brokers[node];
    struct progress *own = progress_of(c, step);
    if (!sim_broker_replicates(broker, partition)) {
        return;
    }
    if (broker->node == NULL || broker->stopping) {
        own->failure = "the broker of a replica was down";
    } else if (own->requests++ == 0) {
        own->first_request = sim_requests_last(c) + 1;
    }
    sim_operator_request(c, node, partition, c->scenario->steps[step].action);
}

void sim_steps_replied(struct sim_cluster *c, uint64_t request, uint32_t status) {
    for (uint32_t step = 0; step < c->operator->progress.count; step++) {
        struct progress *own = progress_of(c, step);
        if (request >= own->first_request && request < own->first_request + own->requests) {
            own->replies++;
            sim_step_note_end(c, step);
            own->replica_status = status != WG_OK ? (wg_status)status : own->replica_status;
        }
    }
}

bool sim_step_has_ended_without_response(const struct sim_cluster *c, uint32_t step) {
    const struct progress *own = progress_of(c, step);
    return own->replies >= own->requests &&
           (own->failure != NULL || !sim_step_has_answer(&c->scenario->steps[step]));
}

void sim_step_note_trigger(struct sim_cluster *c, uint32_t step) {
    progress_of(c, step)->triggered_at = c->now - c->t0;
}

void sim_step_note_backup(struct sim_cluster *c, uint32_t step, int64_t id) {
    progress_of(c, step)->backup = id;
    sim_step_awaits_backup(c, step, id);
}

void sim_step_note_restore(struct sim_cluster *c, uint32_t step, int64_t id, wg_time offset) {
    progress_of(c, step)->restored = id;
    progress_of(c, step)->offset = offset;
}

void sim_steps_check_backups(struct sim_cluster *c) {
    struct sim_points points = {NULL, 0};
    for (uint32_t step = 0; step < c->operator->progress.count; step++) {
        struct progress *own = progress_of(c, step);
        if (own->backup != 0 && points.list == NULL) {
            points = sim_points_look(c);
        }
        for (uint32_t i = 0; own->backup != 0 && i < points.count; i++) {
            const struct sim_point *point = &points.list[i];
            if (point->id == own->backup && point->completed == point->partitions) {
                own->backup = 0;
            }
        }
    }
    free(points.list);
}

/* Zeebe responds to /exporting with 200, and puts the real status into the body. */
static uint32_t status_of(const struct wg_result_answer *answer) {
    if (answer->status != 200 || strstr(answer->request, " /exporting/") == NULL) {
        return answer->status;
    }
    json_t *body = json_loads(answer->body, 0, NULL);
    uint32_t inner = (uint32_t)wg_count_field(body, "status");
    json_decref(body);
    return inner != 0 ? inner : answer->status;
}

static bool is_error(const struct wg_result_answer *answer) {
    return answer->status == 0 || status_of(answer) >= 400;
}

static struct wg_phrase message_of(const struct wg_result_answer *answer) {
    json_t *body = json_loads(answer->body, 0, NULL), *inner = json_object_get(body, "body");
    const char *message = wg_text_field(inner != NULL ? inner : body, "message");
    struct wg_phrase phrase = wg_phrase("%.300s", message[0] != '\0' ? message : answer->body);
    json_decref(body);
    return phrase;
}

static struct wg_phrase describe_error(const struct wg_result_answer *answer) {
    if (answer->status == 0) {
        return wg_phrase("broker %d did not respond", answer->broker < 0 ? 0 : answer->broker);
    }
    struct wg_phrase message = message_of(answer);
    return message.text[0] == '\0' ? wg_phrase("status %u", status_of(answer))
                                   : wg_phrase("status %u (%s)", status_of(answer), message.text);
}

static bool is_expected(const struct sim_scenario *scenario, const struct wg_result_answer *error) {
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct sim_expect_options *e = &scenario->expects[i];
        if (e->kind == SIM_EXPECT_ANSWER && e->step == error->step && e->min > 0 &&
            (e->body != NULL || e->json != NULL ? sim_response_body_matches(e, error->body)
                                                : e->status == status_of(error))) {
            return true;
        }
    }
    return false;
}

/* An upgrade or a restore takes long by itself, so only a late start counts. */
static wg_time response_delay(const struct sim_step_options *step, const struct progress *own,
                              wg_time due) {
    if (own->last == NULL) {
        return 0;
    }
    bool is_long = step->action == SIM_STEP_UPGRADE || step->action == SIM_STEP_RESTORE_BACKUP;
    return (is_long ? own->last->asked_ns : own->last->at_ns) -
           (own->triggered_at > due ? own->triggered_at : due);
}

static struct wg_phrase describe_offset(const struct sim_step_options *step,
                                        const struct progress *own, wg_time delay) {
    struct wg_phrase phrase =
        wg_phrase("the closest restore point to %s is backup %lld, which was taken %s %s",
                  wg_clock(step->to).text, (long long)own->restored,
                  wg_span(llabs(own->offset)).text, own->offset < 0 ? "earlier" : "later");
    if (delay >= NOTABLE_DELAY) {
        wg_phrase_add(&phrase, "; the step was also delayed by %s", wg_span(delay).text);
    }
    return phrase;
}

/* Sets the outcome and returns the reason, which is empty if the step went as planned. */
static struct wg_phrase assess(const struct sim_cluster *c, const struct sim_step_options *step,
                               const struct progress *own, struct wg_step_issue *issue) {
    bool is_retried = wg_admin_changes_exporter(step->action);
    issue->outcome = WG_STEP_FAILED;
    if (own->error != NULL && own->error->status == 501) {
        issue->outcome = WG_STEP_NOT_SIMULATED;
        return message_of(own->error);
    }
    if (own->error != NULL && (!is_retried || own->error == own->last)) {
        issue->expected = is_expected(c->scenario, own->error);
        return step->action == SIM_STEP_RESTORE_BACKUP
                   ? wg_phrase("restore rejected: %s", own->error->body)
                   : describe_error(own->error);
    }
    if (own->failure != NULL) {
        return wg_phrase("%s", own->failure);
    }
    if (own->replica_status != WG_OK) {
        return wg_phrase("a replica returned an error (%s)", wg_status_text(own->replica_status));
    }
    if (own->replies < own->requests && c->phase == SIM_PHASE_END) {
        return wg_phrase("a replica did not respond");
    }
    if (own->backup != 0 && c->phase == SIM_PHASE_END) {
        return wg_phrase("it was accepted, but the store has no complete backup %lld",
                         (long long)own->backup);
    }
    if (own->last == NULL && sim_step_has_answer(step) && c->phase == SIM_PHASE_END) {
        return wg_phrase("it had not finished when the run ended");
    }
    wg_time late = response_delay(step, own, issue->at_ns);
    issue->delay_ns = late + own->waited;
    if (llabs(own->offset) >= NOTABLE_OFFSET) {
        issue->outcome = WG_STEP_APPROXIMATED;
        return describe_offset(step, own, issue->delay_ns);
    }
    issue->outcome = WG_STEP_DELAYED;
    if (own->error != NULL && own->waited <= late) {
        return wg_phrase("it was repeated after %s", describe_error(own->error).text);
    }
    return wg_phrase("%s", own->error == NULL && issue->delay_ns < NOTABLE_DELAY ? ""
                           : own->waited > late ? own->waited_for
                                                : "it waited for a response or an earlier step");
}

void sim_step_issues_fill(struct sim_cluster *c, struct wg_run_result *result) {
    sim_steps_check_backups(c);
    for (uint32_t i = 0; i < result->answer_count; i++) {
        struct progress *own = progress_of(c, result->answers[i].step - 1);
        own->last = &result->answers[i];
        own->error = is_error(own->last) ? own->last : own->error;
    }
    for (uint32_t i = 0; i < c->scenario->step_count; i++) {
        const struct sim_step_options *step = &c->scenario->steps[i];
        struct wg_step_issue issue = {.step = i + 1, .at_ns = sim_step_due_at(c, i)};
        if (issue.at_ns == WG_TIME_NEVER) {
            continue; /* its sequence has stalled, which is a violation */
        }
        struct wg_phrase reason = assess(c, step, progress_of(c, i), &issue);
        if (reason.text[0] == '\0') {
            continue;
        }
        issue.name =
            sim_must_copy(step->request != NULL ? step->request : sim_step_name(step->action));
        issue.reason = sim_must_copy(reason.text);
        result->step_issues =
            sim_must_realloc(result->step_issues, (result->step_issue_count + 1) * sizeof issue);
        result->step_issues[result->step_issue_count++] = issue;
    }
}
