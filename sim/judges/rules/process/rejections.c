/* Judge rejections: the rule at the end says what it demands.
 *
 * In detail: JOB COMPLETE, FAIL, THROW_ERROR and UPDATE_RETRIES, PROCESS_INSTANCE CANCEL, USER_TASK
 * commands and INCIDENT RESOLVE. What the committed log says of the thing with that key decides:
 *
 *                     gone        there                            failed (a job)
 *   job commands      NOT_FOUND   done, INVALID_STATE for errors   INVALID_STATE, new retries: done
 *   CANCEL            NOT_FOUND   done, NOT_FOUND if it ends       -
 *   USER_TASK         NOT_FOUND   done, INVALID_STATE if changing  -
 *   RESOLVE           NOT_FOUND   done or INVALID_STATE            -
 *
 * An error may be refused by what would catch it, an incident by its job. Besides, a command may
 * name too few retries. Other commands name their target in their value: a scope, a process, or the
 * ID of a message. A job's kind limits its results. The checkers user-tasks and
 * ad-hoc-sub-processes decide about claims and instructions. Unexpected failures are left to the
 * checker command-results.
 * Sound: commands are handled in the order of the log, and what follows from one stands there whole
 * before what follows from the next. So the log up to the first record that follows from a command
 * is the state that it met. Keys are never used again.
 * Evidence: committed records (key, source, rejection type; retries and recurringTime of a job that
 * failed, jobKey of an incident).
 * Memory: a map entry per open job, element, user task, incident, message and process. */
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

enum state { GONE, THERE, FAILED, ENDING, CALLED, CHANGING, STALLED };

struct rejections {
    struct judge_map things; /* key -> value type << 8 | enum state */
    struct judge_map names;  /* key of a process or message -> hash of its ID */
    struct judge_map named;  /* value type << 54 | that hash -> how many exist */
    struct judge_map targets; /* a client's command without a key -> target, or NAMED | hash */
    struct judge_map limits;  /* job of a listener or an ad-hoc sub-process -> LIMIT bits */
    struct judge_map invalid; /* command that breaks such a limit -> its due rejections */
    struct judge_map assigned; /* elements whose user task is being created with an assignee */
    struct judge_scopes elements; /* only to look them up */
    wg_position answered;    /* highest command that something follows from */
};

#define NAME_BITS 54
#define NAMED (UINT64_C(1) << 63)
#define INCOMPLETE UINT64_MAX /* as a target */
#define INNER_ELEMENT                                                                              \
    WG_VT_VARIABLE_DOCUMENT /* as a value type: only those commands may name one */

static void release(void *state) {
    struct rejections *r = state;
    judge_map_free(&r->things);
    judge_map_free(&r->names);
    judge_map_free(&r->named);
    judge_map_free(&r->targets);
    judge_map_free(&r->limits);
    judge_map_free(&r->invalid);
    judge_map_free(&r->assigned);
    judge_scopes_free(&r->elements);
}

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
    case WG_JOB_MIGRATED:
    case WG_JOB_RETRIES_UPDATED:
        break;
    default: /* it can be worked on (again) */
        becomes(r, WG_VT_JOB, record->key, THERE);
        break;
    }
}

enum {
    LIMIT_NO_ERROR = 1,
    LIMIT_TASK_RESULT = 2,
    LIMIT_NO_DENIAL = 4,
    LIMIT_KEEPS_ASSIGNEE = 8,
    LIMIT_AD_HOC_SHIFT = 4 /* the rest is the number of the sub-process's element, + 1 */
};

static uint64_t limits_of(const struct sim_judges *b, struct rejections *r,
                          const struct judge_record *job) {
    enum judge_job_kind kind = judge_job_kind(job->value);
    if (kind == JUDGE_AD_HOC_JOB) {
        const struct sim_judge_element *e = judge_element_of(b, &r->elements, job);
        return e->role == SIM_AS_AD_HOC
                   ? (uint64_t)(e - b->setup->elements + 1) << LIMIT_AD_HOC_SHIFT
                   : 0;
    }
    if (kind != JUDGE_TASK_LISTENER) {
        return kind == JUDGE_EXECUTION_LISTENER ? LIMIT_NO_ERROR : 0;
    }
    enum sim_judge_moment moment = judge_job_moment(job->value);
    uint64_t known;
    bool has_assignee = judge_map_get(
        &r->assigned, (uint64_t)judge_key_in(job->value, "elementInstanceKey"), &known);
    return LIMIT_NO_ERROR | LIMIT_TASK_RESULT |
           (moment == SIM_AT_CREATING || moment == SIM_AT_CANCELING ? LIMIT_NO_DENIAL : 0u) |
           (moment == SIM_AT_CREATING && has_assignee ? LIMIT_KEEPS_ASSIGNEE : 0u);
}

static void __attribute__((noinline)) note_limits(const struct sim_judges *b, struct rejections *r,
                                                  const struct judge_record *job) {
    uint64_t limits = job->intent == WG_JOB_CREATED ? limits_of(b, r, job) : 0;
    if (limits != 0) {
        judge_map_put(&r->limits, (uint64_t)job->key, limits);
    } else if (state_of(r, WG_VT_JOB, job->key) == GONE) {
        judge_map_remove(&r->limits, (uint64_t)job->key);
    }
}

static void __attribute__((noinline)) note_assignee(struct rejections *r,
                                                    const struct judge_record *task) {
    uint64_t element = (uint64_t)judge_key_in(task->value, "elementInstanceKey");
    struct wg_bytes assignee = {NULL, 0};
    judge_map_text(task->value, "assignee", &assignee);
    if (task->intent == WG_USER_TASK_CREATING && assignee.len > 0) {
        judge_map_put(&r->assigned, element, 1);
    } else if (task->intent != WG_USER_TASK_CORRECTED) {
        judge_map_remove(&r->assigned, element);
    }
}

/* Only general processes have call activities, and only their records keep their values. */
static bool is_called(const struct sim_judges *b, const struct judge_record *process) {
    return b->setup->element_count > 0 &&
           judge_key_in(process->value, "parentProcessInstanceKey") > 0;
}

static void instance_event(const struct sim_judges *b, struct rejections *r,
                           const struct judge_record *record) {
    bool is_process = record->key == record->instance;
    uint8_t type = is_process ? WG_VT_PROCESS_INSTANCE : INNER_ELEMENT;
    if (record->intent == WG_PI_ELEMENT_ACTIVATING) {
        becomes(r, type, record->key, is_process && is_called(b, record) ? CALLED : THERE);
    } else if (record->intent == WG_PI_ELEMENT_TERMINATING) {
        becomes(r, type, record->key, ENDING);
    } else if (record->intent == WG_PI_ELEMENT_COMPLETED ||
               record->intent == WG_PI_ELEMENT_TERMINATED) {
        becomes(r, type, record->key, GONE);
    }
}

static uint64_t count_named(const struct rejections *r, uint8_t value_type, uint64_t name) {
    uint64_t count = 0;
    judge_map_get(&r->named, (uint64_t)value_type << NAME_BITS | name, &count);
    return count;
}

static uint64_t name_of(const struct judge_record *record) {
    return record->value_type == WG_VT_MESSAGE ? (uint64_t)record->target : record->name;
}

/* A process or a message begins or ceases to exist. */
static void named_event(struct rejections *r, const struct judge_record *record, bool exists) {
    uint64_t name = name_of(record);
    bool existed = judge_map_get(&r->names, (uint64_t)record->key, &name);
    if (existed == exists || name == 0) {
        return;
    }
    uint64_t count = count_named(r, record->value_type, name);
    name |= (uint64_t)record->value_type << NAME_BITS;
    if (exists || count > 1) {
        judge_map_put(&r->named, name, exists ? count + 1 : count - 1);
    } else {
        judge_map_remove(&r->named, name);
    }
    if (exists) {
        judge_map_put(&r->names, (uint64_t)record->key, name_of(record));
    } else {
        judge_map_remove(&r->names, (uint64_t)record->key);
    }
    becomes(r, record->value_type, record->key, exists ? THERE : GONE);
}

static void incident_event(struct rejections *r, const struct judge_record *record) {
    bool resolved = record->intent == WG_INCIDENT_RESOLVED;
    becomes(r, WG_VT_INCIDENT, record->key, resolved ? GONE : THERE);
    if (resolved && state_of(r, WG_VT_JOB, record->job) == FAILED) {
        becomes(r, WG_VT_JOB, record->job, THERE);
    }
}

/* An element that is ending takes variables while it has an incident of its own. */
static void __attribute__((noinline)) note_stalled(struct rejections *r,
                                                   const struct judge_record *incident) {
    wg_key key = judge_key_in(incident->value, "elementInstanceKey");
    uint8_t type = key == incident->instance ? WG_VT_PROCESS_INSTANCE : INNER_ELEMENT;
    if (state_of(r, type, key) == ENDING || state_of(r, type, key) == STALLED) {
        becomes(r, type, key, incident->intent == WG_INCIDENT_CREATED ? STALLED : ENDING);
    }
}

/* Partitions that are added later start with the processes of partition 1. */
static void __attribute__((noinline))
process_event(const struct sim_judges *b, struct rejections *r, const struct judge_record *record) {
    bool is_first = r == judge_state(b, RULE_REJECTIONS, 0);
    named_event(r, record, record->intent != WG_PROCESS_DELETED);
    for (uint32_t i = judge_current_partitions(b); is_first && i < b->partition_count; i++) {
        named_event(judge_state(b, RULE_REJECTIONS, i), record,
                    record->intent != WG_PROCESS_DELETED);
    }
}

static void take_in(const struct sim_judges *b, struct rejections *r,
                    const struct judge_record *record) {
    if (record->value_type == WG_VT_JOB) {
        job_event(r, record);
        if (b->has_listeners || b->has_ad_hoc) {
            note_limits(b, r, record);
        }
    } else if (record->value_type == WG_VT_PROCESS_INSTANCE) {
        instance_event(b, r, record);
    } else if (record->value_type == WG_VT_PROCESS) {
        process_event(b, r, record);
    } else if (record->value_type == WG_VT_MESSAGE) {
        named_event(r, record, record->intent != WG_MESSAGE_EXPIRED);
    } else if (record->value_type == WG_VT_INCIDENT) {
        incident_event(r, record);
        if (b->has_listeners && record->job <= 0) {
            note_stalled(r, record);
        }
    } else if (record->value_type == WG_VT_USER_TASK && record->intent != WG_USER_TASK_MIGRATED) {
        bool over = record->intent == WG_USER_TASK_COMPLETED ||
                    record->intent == WG_USER_TASK_CANCELED;
        enum judge_task_step step = judge_task_event(record->intent).step;
        bool is_changing = step == JUDGE_BEGINS || step == JUDGE_CORRECTS;
        becomes(r, WG_VT_USER_TASK, record->key, over ? GONE : is_changing ? CHANGING : THERE);
        if (b->has_listeners) {
            note_assignee(r, record);
        }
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

static bool is_valid_for_task(const struct judge_fields *command, uint64_t limits) {
    struct judge_job_result result = judge_job_result(command);
    uint32_t forbidden = result.is_denied ? UINT32_MAX
                         : (limits & LIMIT_KEEPS_ASSIGNEE) != 0
                             ? JUDGE_UNKNOWN_ATTRIBUTE | 1u << JUDGE_ASSIGNEE
                             : JUDGE_UNKNOWN_ATTRIBUTE;
    return judge_field(command, FIELD_VARIABLES) == 0 &&
           (result.corrections.listed & forbidden) == 0 &&
           !(result.is_denied && (limits & LIMIT_NO_DENIAL) != 0);
}

/* The rejections that a job's command has earned by its content alone; 0 = none. */
static uint32_t broken_limits(const struct sim_judges *b, const struct judge_record *command,
                              uint64_t limits) {
    if (command->intent != WG_JOB_COMPLETE) {
        bool throws = command->intent == WG_JOB_THROW_ERROR && (limits & LIMIT_NO_ERROR) != 0;
        return throws ? KIND(WG_REJECT_INVALID_STATE) : 0;
    }
    struct judge_fields fields;
    judge_fields_read(command->value, &fields);
    if (limits >> LIMIT_AD_HOC_SHIFT == 0) {
        bool is_valid = (limits & LIMIT_TASK_RESULT) == 0 || is_valid_for_task(&fields, limits);
        return is_valid ? 0 : KIND(WG_REJECT_INVALID_ARGUMENT);
    }
    struct judge_instruction instruction = judge_job_result(&fields).instruction;
    const struct sim_judge_element *e = &b->setup->elements[(limits >> LIMIT_AD_HOC_SHIFT) - 1];
    return (instruction.is_fulfilled && instruction.count > 0 ? KIND(WG_REJECT_INVALID_ARGUMENT)
                                                              : 0) |
           (judge_can_activate(e, &instruction) ? 0 : KIND(WG_REJECT_NOT_FOUND));
}

static void __attribute__((noinline)) note_invalid(const struct sim_judges *b, struct rejections *r,
                                                   const struct judge_record *command) {
    uint64_t limits = 0;
    uint32_t due = judge_map_get(&r->limits, (uint64_t)command->key, &limits)
                       ? broken_limits(b, command, limits)
                       : 0;
    if (due != 0) {
        judge_map_put(&r->invalid, (uint64_t)command->position, due);
    }
}

static uint32_t due_to_task_command(uint8_t intent, enum state state) {
    if (intent != WG_USER_TASK_COMPLETE && intent != WG_USER_TASK_ASSIGN &&
        intent != WG_USER_TASK_CLAIM && intent != WG_USER_TASK_UPDATE) {
        return 0;
    }
    return state == GONE       ? KIND(WG_REJECT_NOT_FOUND)
           : state == CHANGING ? KIND(WG_REJECT_INVALID_STATE)
           : DONE | (intent == WG_USER_TASK_CLAIM ? KIND(WG_REJECT_INVALID_STATE) : 0);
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
        return intent != WG_PI_CANCEL ? 0
               : state == THERE       ? DONE
               : state == CALLED      ? KIND(WG_REJECT_INVALID_STATE)
                                      : KIND(WG_REJECT_NOT_FOUND);
    case WG_VT_USER_TASK:
        return due_to_task_command(intent, state);
    case WG_VT_INCIDENT:
        return intent != WG_INCIDENT_RESOLVE ? 0
               : state == THERE              ? DONE | KIND(WG_REJECT_INVALID_STATE)
                                             : KIND(WG_REJECT_NOT_FOUND);
    default:
        return 0;
    }
}

static bool is_open_scope(const struct rejections *r, wg_key key) {
    enum state process = state_of(r, WG_VT_PROCESS_INSTANCE, key);
    enum state state = process != GONE ? process : state_of(r, INNER_ELEMENT, key);
    return state != GONE && state != ENDING;
}

/* A general process may have no start event for clients. */
static uint32_t due_to_creation(const struct sim_judges *b, const struct rejections *r,
                                uint64_t target) {
    if (target == NAMED) {
        return KIND(WG_REJECT_INVALID_ARGUMENT);
    }
    bool exists = (target & NAMED) != 0 ? count_named(r, WG_VT_PROCESS, target & ~NAMED) > 0
                                        : state_of(r, WG_VT_PROCESS, (wg_key)target) == THERE;
    return !exists ? KIND(WG_REJECT_NOT_FOUND)
                   : DONE | (b->setup->element_count > 0 ? KIND(WG_REJECT_INVALID_STATE) : 0);
}

/* The same for a client's command whose record has no key. */
static uint32_t due_by_value(const struct sim_judges *b, const struct rejections *r,
                             uint8_t value_type, uint64_t target) {
    switch (value_type) {
    case WG_VT_PROCESS_INSTANCE_CREATION:
        return due_to_creation(b, r, target);
    case WG_VT_VARIABLE_DOCUMENT:
        return is_open_scope(r, (wg_key)target) ? DONE : KIND(WG_REJECT_NOT_FOUND);
    case WG_VT_RESOURCE_DELETION:
        return state_of(r, WG_VT_PROCESS, (wg_key)target) == THERE ? DONE
                                                                   : KIND(WG_REJECT_NOT_FOUND);
    case WG_VT_MESSAGE:
        return count_named(r, WG_VT_MESSAGE, target & ~NAMED) > 0 ? KIND(WG_REJECT_ALREADY_EXISTS)
                                                                  : DONE;
    case WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION:
        return KIND(WG_REJECT_NOT_FOUND) |
               (b->has_ad_hoc ? DONE | KIND(WG_REJECT_INVALID_STATE) : 0);
    default: /* polls, signals and deployments */
        return target == INCOMPLETE ? KIND(WG_REJECT_INVALID_ARGUMENT) : DONE;
    }
}

static void skip_item(void *ctx, uint64_t number, struct wg_bytes item) {
    (void)ctx, (void)number, (void)item;
}

/* Only the `commands` of general processes can leave out what a poll or a deployment needs. */
static bool is_incomplete(const struct sim_judges *b, const struct judge_record *command) {
    struct judge_fields fields;
    uint8_t type = command->value_type;
    if (b->setup->element_count == 0 || (type != WG_VT_JOB_BATCH && type != WG_VT_DEPLOYMENT)) {
        return false;
    }
    judge_fields_read(command->value, &fields);
    if (type == WG_VT_DEPLOYMENT) {
        return judge_field_is_present(&fields, FIELD_RESOURCES) &&
               judge_array_items(fields.raw[FIELD_RESOURCES], skip_item, NULL) == 0;
    }
    return judge_field(&fields, FIELD_TYPE) == 0 || judge_field(&fields, FIELD_WORKER) == 0 ||
           judge_field(&fields, FIELD_TIMEOUT) < 1 || judge_field(&fields, FIELD_MAX_JOBS) < 1;
}

static void note_target(const struct sim_judges *b, struct rejections *r,
                        const struct judge_record *command) {
    uint8_t type = command->value_type;
    bool by_key = type == WG_VT_VARIABLE_DOCUMENT || type == WG_VT_RESOURCE_DELETION ||
                  (type == WG_VT_PROCESS_INSTANCE_CREATION && command->target >= 0);
    bool has_own_checker =
        type == WG_VT_PROCESS_INSTANCE_MIGRATION || type == WG_VT_PROCESS_INSTANCE_MODIFICATION;
    if (is_incomplete(b, command)) {
        judge_map_put(&r->targets, (uint64_t)command->position, INCOMPLETE);
    } else if (command->key < 0 && type != WG_VT_CHECKPOINT && !has_own_checker) {
        judge_map_put(&r->targets, (uint64_t)command->position,
                      by_key ? (uint64_t)command->target : NAMED | name_of(command));
    }
}

static const char *state_name(enum state state) {
    static const char *const names[] = {[GONE] = "absent", [THERE] = "present",
                                        [FAILED] = "present but failed", [ENDING] = "ending",
                                        [CALLED] = "an instance that another one called",
                                        [CHANGING] = "in a transition", [STALLED] = "ending"};
    return names[state];
}

/* As judge_kind_name takes it. */
static uint32_t kind_of(const struct judge_record *record) {
    return (uint32_t)record->rejection << 24 | (uint32_t)record->record_type << 16 |
           (uint32_t)record->value_type << 8 | record->intent;
}

static bool is_allowed(uint32_t due, const struct judge_record *record) {
    bool rejected = record->record_type == WG_REJECTION;
    uint32_t got = !rejected ? DONE : record->rejection < 31 ? KIND(record->rejection) : 0;
    return (got & (due | KIND(WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE) |
                   KIND(WG_REJECT_PROCESSING_ERROR))) != 0;
}

static void check_by_value(struct sim_judges *b, wg_partition_id p, const struct rejections *r,
                           const struct judge_canon_record *command,
                           const struct judge_record *record, uint64_t target) {
    judge_weigh(b, RULE_REJECTIONS);
    uint32_t due = due_by_value(b, r, command->value_type, target);
    if (!is_allowed(due, record)) {
        char text[JUDGE_KIND_TEXT];
        judge_violate(b, RULE_REJECTIONS, judge_reason("wrong-result", record), SIM_BLAME_ENGINE, p,
                      -1, "command %lld resulted in %s, although %s", (long long)record->source,
                      judge_kind_name(b, kind_of(record), text),
                      (due & DONE) != 0                       ? "it is valid"
                      : target == INCOMPLETE                  ? "it is incomplete"
                      : due == KIND(WG_REJECT_ALREADY_EXISTS) ? "a message with its ID exists"
                                                              : "its target does not exist");
    }
}

/* `record` is the first one that follows from the command. */
static void judge(struct sim_judges *b, wg_partition_id p, struct rejections *r,
                  const struct judge_canon_record *command, const struct judge_record *record) {
    uint32_t due = due_to(r, command);
    if (due == 0 || command->record_type != WG_COMMAND) {
        return;
    }
    judge_weigh(b, RULE_REJECTIONS);
    uint64_t earned = 0;
    if (r->invalid.count > 0 && judge_map_get(&r->invalid, (uint64_t)record->source, &earned)) {
        judge_map_remove(&r->invalid, (uint64_t)record->source);
        due = (due & DONE) != 0 ? (uint32_t)earned : due | (uint32_t)earned;
    }
    if (record->key != command->key) {
        judge_violate(b, RULE_REJECTIONS, judge_reason("wrong-key", record), SIM_BLAME_ENGINE, p,
                      -1,
                      "command %lld is for key %lld, but its result affects key %lld",
                      (long long)record->source, (long long)command->key, (long long)record->key);
    } else if (earned != 0 && record->record_type != WG_REJECTION) {
        judge_violate(b, RULE_REJECTIONS, judge_reason("invalid-job-result", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "command %lld was executed, although job %lld cannot end in that way",
                      (long long)record->source, (long long)command->key);
    } else if (!is_allowed(due, record)) {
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
        uint64_t target = 0;
        bool has_no_key = judge_map_get(&r->targets, (uint64_t)record->source, &target);
        judge_map_remove(&r->targets, (uint64_t)record->source);
        bool is_checked = command != NULL && b->setup->has_process_model;
        if (is_checked && has_no_key && due_to(r, command) == 0) {
            check_by_value(b, p, r, command, record, target);
        } else if (is_checked && (has_no_key || command->key >= 0)) {
            judge(b, p, r, command, record);
        }
    }
    if (record->record_type == WG_EVENT) {
        take_in(b, r, record);
    } else if (record->record_type == WG_COMMAND && record->request_id != UINT64_MAX) {
        note_target(b, r, record);
        if (r->limits.count > 0 && record->value_type == WG_VT_JOB) {
            note_invalid(b, r, record);
        }
    }
}

const struct judge_rule judge_rejections_rule = {
    .id = "rejections",
    .demand =
        "A command for a job, a process instance, a user task or an incident affects only "
        "that entity. A client's command is rejected if, and only if, its target does not "
        "exist (NOT_FOUND) or is in a state that does not allow it (INVALID_STATE), or a "
        "message with its ID exists (ALREADY_EXISTS). So is an error of a listener, and a job "
        "result that its task listener or ad-hoc sub-process does not allow.",
    .scope = "All committed client commands, with any key. Throwing an error may also be rejected "
             "because of the event that catches it, resolving an incident because of its job, and "
             "creating an instance of a general process because of its start events. "
             "`command-results` checks unexpected failures.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct rejections),
    .release = release,
    .on = {.record = on_record},
};
