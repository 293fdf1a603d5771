/* Judge rejections: the rule at the end says what it demands.
 *
 * In detail: JOB COMPLETE, FAIL, THROW_ERROR and UPDATE_RETRIES, PROCESS_INSTANCE CANCEL, USER_TASK
 * COMPLETE and INCIDENT RESOLVE. What the committed log says of the thing with that key decides:
 *
 *                     gone        there                            failed (a job)
 *   job commands      NOT_FOUND   done, INVALID_STATE for errors   INVALID_STATE, new retries: done
 *   CANCEL            NOT_FOUND   done, NOT_FOUND if it ends       -
 *   USER_TASK         NOT_FOUND   done                             -
 *   RESOLVE           NOT_FOUND   done or INVALID_STATE            -
 *
 * An error may be refused by what would catch it, an incident by its job. Besides, a command may
 * name too few retries, or take more room than a batch has.
 * Sound: commands are handled in the order of the log, and what follows from one stands there whole
 * before what follows from the next. So the log up to the first record that follows from a command
 * is the state that it met. Keys are never used again.
 * Evidence: committed records (key, source, rejection type; retries and recurringTime of a job that
 * failed, jobKey of an incident).
 * Memory: a map entry per open job, instance, user task and incident. */
#include "sim/judges/rule.h"

enum state { GONE, THERE, FAILED, ENDING };

struct rejections {
    struct judge_map things; /* key -> value type << 8 | enum state */
    wg_position answered;    /* highest command that something follows from */
};

static void release(void *state) { judge_map_free(&((struct rejections *)state)->things); }

/* --- what there is ---------------------------------------------------------------------------- */

static enum state state_of(const struct rejections *r, uint8_t value_type, wg_key key) {
    uint64_t found;
    bool known = judge_map_get(&r->things, (uint64_t)key, &found) && found >> 8 == value_type;
    return known ? (enum state)(found & 0xff) : GONE;
}

static void becomes(struct rejections *r, uint8_t value_type, wg_key key, enum state state) {
    if (state == GONE) {
        judge_map_remove(&r->things, (uint64_t)key);
    } else {
        judge_map_put(&r->things, (uint64_t)key, (uint64_t)value_type << 8 | state);
    }
}

static void job_event(struct rejections *r, const struct judge_record *record) {
    bool waits = record->deadline > 0 || !record->has_retries;
    switch (record->intent) {
    case WG_JOB_COMPLETED:
    case WG_JOB_CANCELED:
        becomes(r, WG_VT_JOB, record->key, GONE);
        break;
    case WG_JOB_ERROR_THROWN:
        becomes(r, WG_VT_JOB, record->key, record->caught ? GONE : FAILED);
        break;
    case WG_JOB_FAILED:
        becomes(r, WG_VT_JOB, record->key, waits ? FAILED : THERE);
        break;
    case WG_JOB_RETRIES_UPDATED:
        break;
    default: /* it can be worked on (again) */
        becomes(r, WG_VT_JOB, record->key, THERE);
        break;
    }
}

static void instance_event(struct rejections *r, const struct judge_record *record) {
    if (record->key != record->instance) {
        return; /* an element in it */
    }
    bool over =
        record->intent == WG_PI_ELEMENT_COMPLETED || record->intent == WG_PI_ELEMENT_TERMINATED;
    if (record->intent == WG_PI_ELEMENT_ACTIVATING || over) {
        becomes(r, WG_VT_PROCESS_INSTANCE, record->key, over ? GONE : THERE);
    } else if (record->intent == WG_PI_ELEMENT_TERMINATING) {
        becomes(r, WG_VT_PROCESS_INSTANCE, record->key, ENDING);
    }
}

static void incident_event(struct rejections *r, const struct judge_record *record) {
    bool resolved = record->intent == WG_INCIDENT_RESOLVED;
    becomes(r, WG_VT_INCIDENT, record->key, resolved ? GONE : THERE);
    if (resolved && state_of(r, WG_VT_JOB, record->job) == FAILED) {
        becomes(r, WG_VT_JOB, record->job, THERE);
    }
}

static void take_in(struct rejections *r, const struct judge_record *record) {
    if (record->value_type == WG_VT_JOB) {
        job_event(r, record);
    } else if (record->value_type == WG_VT_PROCESS_INSTANCE) {
        instance_event(r, record);
    } else if (record->value_type == WG_VT_INCIDENT) {
        incident_event(r, record);
    } else if (record->value_type == WG_VT_USER_TASK) {
        bool over = record->intent == WG_USER_TASK_COMPLETED ||
                    record->intent == WG_USER_TASK_CANCELED;
        becomes(r, WG_VT_USER_TASK, record->key, over ? GONE : THERE);
    }
}

/* --- what is due to a command ----------------------------------------------------------------- */

#define DONE UINT32_C(0x80000000)
#define KIND(rejection) (UINT32_C(1) << (rejection))

static uint32_t due_to_job_command(uint8_t intent, enum state state) {
    bool retries = intent == WG_JOB_UPDATE_RETRIES;
    uint32_t more = retries ? KIND(WG_REJECT_INVALID_ARGUMENT) : 0;
    if (state == GONE) {
        return KIND(WG_REJECT_NOT_FOUND) | more;
    }
    if (state == FAILED && !retries) {
        return KIND(WG_REJECT_INVALID_STATE);
    }
    return DONE | more | (intent == WG_JOB_THROW_ERROR ? KIND(WG_REJECT_INVALID_STATE) : 0);
}

/* Outcomes that are right: DONE and kinds of rejections; 0 = no command that is judged here. */
static uint32_t due_to(const struct rejections *r, const struct judge_canon_record *command) {
    enum state state = state_of(r, command->value_type, command->key);
    uint8_t intent = command->intent;
    switch (command->value_type) {
    case WG_VT_JOB:
        return intent == WG_JOB_COMPLETE || intent == WG_JOB_FAIL || intent == WG_JOB_THROW_ERROR ||
                       intent == WG_JOB_UPDATE_RETRIES
                   ? due_to_job_command(intent, state)
                   : 0;
    case WG_VT_PROCESS_INSTANCE:
        return intent != WG_PI_CANCEL ? 0 : state == THERE ? DONE : KIND(WG_REJECT_NOT_FOUND);
    case WG_VT_USER_TASK:
        return intent != WG_USER_TASK_COMPLETE ? 0
               : state == THERE                ? DONE
                                               : KIND(WG_REJECT_NOT_FOUND);
    case WG_VT_INCIDENT:
        return intent != WG_INCIDENT_RESOLVE ? 0
               : state == THERE              ? DONE | KIND(WG_REJECT_INVALID_STATE)
                                             : KIND(WG_REJECT_NOT_FOUND);
    default:
        return 0;
    }
}

static const char *state_name(enum state state) {
    static const char *const names[] = {[GONE] = "absent", [THERE] = "present",
                                        [FAILED] = "present but failed", [ENDING] = "ending"};
    return names[state];
}

/* As judge_kind_name takes it. */
static uint32_t kind_of(const struct judge_record *record) {
    return (uint32_t)record->rejection << 24 | (uint32_t)record->record_type << 16 |
           (uint32_t)record->value_type << 8 | record->intent;
}

/* `record` is the first one that follows from the command. */
static void judge(struct sim_judges *b, wg_partition_id p, const struct rejections *r,
                  const struct judge_canon_record *command, const struct judge_record *record) {
    uint32_t due = due_to(r, command);
    if (due == 0 || command->record_type != WG_COMMAND || command->key < 0) {
        return;
    }
    judge_weigh(b, RULE_REJECTIONS);
    bool refused = record->record_type == WG_REJECTION;
    uint32_t got = !refused ? DONE : record->rejection < 31 ? KIND(record->rejection) : 0;
    if (record->key != command->key) {
        judge_violate(b, RULE_REJECTIONS, judge_reason("wrong-key", record), SIM_BLAME_ENGINE, p,
                      -1,
                      "command %lld is for key %lld, but its result affects key %lld",
                      (long long)record->source, (long long)command->key, (long long)record->key);
    } else if ((got & (due | KIND(WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE))) == 0) {
        char text[JUDGE_KIND_TEXT];
        judge_violate(b, RULE_REJECTIONS, judge_reason("wrong-outcome", record), SIM_BLAME_ENGINE,
                      p, -1,
                      "command %lld resulted in %s, although its target, key %lld, is %s",
                      (long long)record->source, judge_kind_name(b, kind_of(record), text),
                      (long long)command->key,
                      state_name(state_of(r, command->value_type, command->key)));
    }
}

static void on_record(struct sim_judges *b, wg_partition_id p, const struct judge_record *record) {
    struct rejections *r = judge_state(b, RULE_REJECTIONS, p - 1);
    if (record->source > r->answered) {
        const struct judge_canon_record *command = judge_canon_record(judge_canon(b, p),
                                                                      record->source);
        r->answered = record->source;
        if (command != NULL && b->setup->has_process_model) {
            judge(b, p, r, command, record);
        }
    }
    if (record->record_type == WG_EVENT) {
        take_in(r, record);
    }
}

const struct judge_rule judge_rejections_rule = {
    .id = "rejections",
    .demand = "A command for a job, a process instance, a user task or an incident affects only "
              "that entity. It is rejected if, and only if, the entity does not exist (NOT_FOUND) "
              "or is in a state that does not allow the command (INVALID_STATE).",
    .scope = "All committed client commands that name a key of any partition. Throwing an error "
             "may also be rejected because of the event that catches it, and resolving an incident "
             "because of its job.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct rejections),
    .release = release,
    .on = {.record = on_record},
};
