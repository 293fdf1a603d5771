/* Checker ad-hoc-sub-processes: the rule at the end says what it demands.
 *
 * Sound: whatever an event obliges the sub-process to do, it writes an event or a command for in
 * the same entry. The commands that activate or terminate elements come before the event of their
 * instruction, and after the sub-process's ELEMENT_ACTIVATED if its collection asks for them.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 300 bytes per open element instance, 50 per variable. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scope_values.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

enum duty { CREATE_JOB = 1, COMPLETE = 2, CANCEL_REMAINING = 4, INSTRUCT = 8, ACTIVATE = 16 };

struct row {
    struct judge_valued_scope at;
    uint8_t state;
    /* Of an inner instance: */
    uint64_t given;         /* the sum of judge_variable_share, until its element is requested */
    wg_position completing; /* where it began to complete */
    /* Of an ad-hoc sub-process: */
    uint32_t duties;          /* that this entry has yet to fulfil */
    wg_position obliged_at;   /* by this record */
    uint64_t instruction;     /* INSTRUCT: its digest */
    uint64_t collection;      /* ACTIVATE: the sum of judge_activation_share */
    bool is_collection_known;
    uint64_t started; /* the same sum, of the elements that no instruction has claimed yet */
    uint32_t starts, terminations;
    uint32_t active, running; /* children; those that are not terminating */
    uint32_t expected;        /* event sub-processes that were triggered and have not begun */
    wg_key last_child, last_before_starts, last_cancelled;
    wg_key job;
    bool may_complete, must_complete, is_interrupted, is_handed_on, was_told_to_cancel;
    bool is_banned; /* of a process instance */
    wg_key instance;
    struct judge_value output_before; /* its last change */
};

struct ad_hoc {
    struct judge_scopes scopes;
    struct judge_deque obliged; /* keys of the rows with duties */
    wg_key completing;          /* the sub-process that this entry is completing; 0 = none */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct ad_hoc *own;
    const struct judge_record *record;
    bool is_first; /* of its entry */
};

static void release(void *state) {
    struct ad_hoc *own = state;
    judge_valued_scopes_free(&own->scopes);
    judge_deque_free(&own->obliged);
}

static void demand_at(const struct seen *s, wg_position position, const struct row *row, bool holds,
                      const char *reason, const char *what) {
    judge_weigh(s->b, RULE_AD_HOC_SUB_PROCESSES);
    if (!holds) {
        judge_violate(s->b, RULE_AD_HOC_SUB_PROCESSES, sim_reason_position(reason, position),
                      SIM_BLAME_ENGINE, s->p, -1, "record %lld %s (key %lld)", (long long)position,
                      what, (long long)(row != NULL ? row->at.scope.key : s->record->key));
    }
}

static void demand(const struct seen *s, const struct row *row, bool holds, const char *reason,
                   const char *what) {
    demand_at(s, s->record->position, row, holds, reason, what);
}

static struct row *find(const struct seen *s, wg_key key) {
    return judge_scope_find(&s->own->scopes, key);
}

static const struct sim_judge_element *element_of(const struct row *row) {
    return row->at.scope.element;
}

static struct row *find_ad_hoc(const struct seen *s, wg_key key) {
    struct row *row = find(s, key);
    return row != NULL && element_of(row)->role == SIM_AS_AD_HOC ? row : NULL;
}

static struct row *ad_hoc_in(const struct seen *s, const char *property) {
    return find_ad_hoc(s, judge_key_in(s->record->value, property));
}

static struct judge_value value_at(const struct seen *s, wg_key scope, struct wg_bytes name) {
    return name.len == 0 ? (struct judge_value){.kind = JUDGE_IS_OTHER}
                         : judge_value_visible(&s->own->scopes, scope, name);
}

/* --- duties ----------------------------------------------------------------------------------- */

static void oblige(const struct seen *s, struct row *row, uint32_t duties) {
    row->duties |= duties;
    row->obliged_at = s->record->position;
    s->own->obliged.elem = sizeof(wg_key);
    *(wg_key *)judge_deque_push(&s->own->obliged) = row->at.scope.key;
}

static void forget_starts(struct row *row) {
    row->started = row->starts = row->terminations = 0;
    row->last_before_starts = row->last_child;
}

static void settle_starts(const struct seen *s, struct row *row) {
    if ((row->duties & ACTIVATE) != 0 && !row->is_collection_known) {
        judge_excuse(s->b, RULE_AD_HOC_SUB_PROCESSES, "the elements to activate are computed");
    } else {
        demand_at(s, row->obliged_at, row,
                  row->started == ((row->duties & ACTIVATE) != 0 ? row->collection : 0),
                  "wrong-activations", "activates other elements than were requested");
    }
    row->duties &= ~(uint32_t)ACTIVATE;
    forget_starts(row);
}

static void settle(const struct seen *s, struct row *row) {
    wg_position at = row->obliged_at;
    settle_starts(s, row);
    demand_at(s, at, row, (row->duties & CREATE_JOB) == 0, "job-missing",
              "is not followed by a new job for the worker of the ad-hoc sub-process");
    demand_at(s, at, row, (row->duties & COMPLETE) == 0, "completion-missing",
              "leaves an ad-hoc sub-process active that must complete");
    demand_at(s, at, row, (row->duties & CANCEL_REMAINING) == 0, "remaining-not-canceled",
              "does not cancel the remaining instances of an ad-hoc sub-process");
    demand_at(s, at, row, (row->duties & INSTRUCT) == 0, "result-ignored",
              "completes a job whose result does not become the same instruction");
    row->duties = 0;
}

/* --- completion ------------------------------------------------------------------------------- */

static void fulfil(const struct seen *s, struct row *row, bool is_certain, bool cancels) {
    row->may_complete = true;
    row->must_complete = is_certain;
    row->last_cancelled = cancels ? INT64_MAX : row->last_cancelled;
    if (is_certain && row->active + row->expected == 0) {
        oblige(s, row, COMPLETE);
    } else if (is_certain && cancels && row->running > 0) {
        oblige(s, row, CANCEL_REMAINING);
    }
}

static void evaluate_condition(const struct seen *s, struct row *row) {
    const struct sim_judge_element *e = element_of(row);
    enum judge_outcome outcome = judge_condition_outcome(
        &e->loop.condition, value_at(s, row->at.scope.key, e->loop.condition.variable));
    row->must_complete = false;
    if (outcome == JUDGE_UNKNOWN) {
        judge_excuse(s->b, RULE_AD_HOC_SUB_PROCESSES, "the checker cannot evaluate a condition");
    }
    if (outcome == JUDGE_YES || outcome == JUDGE_UNKNOWN) {
        fulfil(s, row, outcome == JUDGE_YES, !e->ad_hoc.keeps_remaining);
    }
}

/* An event sub-process that interrupts it is left to process-flow, and so is 8.7. */
static void child_ended(const struct seen *s, struct row *row, bool completed) {
    const struct sim_judge_element *e = element_of(row);
    bool has_condition = e->loop.has_condition && !e->ad_hoc.has_job;
    bool is_emptied_by_instruction = row->active == 0 && row->was_told_to_cancel;
    if (row->state != WG_PI_ELEMENT_ACTIVATED || row->is_interrupted) {
        return;
    }
    if (!e->ad_hoc.has_inner_instances) {
        row->may_complete = true;
    } else if (has_condition && (completed || is_emptied_by_instruction)) {
        evaluate_condition(s, row);
    } else if (row->must_complete) {
        fulfil(s, row, true, false);
    } else if (e->ad_hoc.has_job && (completed || row->active == 0)) {
        oblige(s, row, CREATE_JOB);
    } else if (!e->ad_hoc.has_job && !has_condition && row->active == 0) {
        row->may_complete = true;
        oblige(s, row, row->expected == 0 ? COMPLETE : 0);
    }
}

/* False if the command that terminates it is on its way. */
static bool allows_work(const struct seen *s, const struct row *row) {
    const struct row *around = find(s, row->at.scope.around);
    return around != NULL && around->state == WG_PI_ELEMENT_ACTIVATED && !around->is_interrupted;
}

/* An incident takes the place of a job. A client that resolves it makes the sub-process decide
 * again; the engine resolves it when there is a new reason to decide. */
static void incident_event(const struct seen *s, struct row *row) {
    if (s->record->intent == WG_INCIDENT_CREATED) {
        row->duties &= ~(uint32_t)CREATE_JOB;
    } else if (row->state == WG_PI_ELEMENT_COMPLETING) {
        s->own->completing = row->at.scope.key;
    } else if (s->is_first && allows_work(s, row)) {
        child_ended(s, row, true);
    }
}

static void event_triggering(const struct seen *s, struct row *row) {
    struct wg_bytes id = {NULL, 0};
    judge_map_text(s->record->value, "targetElementId", &id);
    for (const struct sim_judge_element *e = element_of(row)->first_event; e != NULL;
         e = e->next_event) {
        if (!e->event.starts || judge_text_hash(e->id) != judge_text_hash(id)) {
            continue;
        }
        row->expected++;
        if (e->event.interrupts) {
            row->is_interrupted = row->may_complete = true;
            row->last_cancelled = INT64_MAX;
        }
    }
}

/* --- outputs ---------------------------------------------------------------------------------- */

static struct judge_value output_at(const struct seen *s, const struct row *row, wg_key scope) {
    return value_at(s, scope, element_of(row)->loop.output);
}

static bool is_propagated(const struct seen *s, const struct row *row) {
    struct judge_value own = output_at(s, row, row->at.scope.key);
    struct judge_value outer = output_at(s, row, row->at.scope.around);
    return own.kind == outer.kind && own.number == outer.number && own.integers == outer.integers &&
           own.texts == outer.texts;
}

/* A multi-instance body collects before ELEMENT_COMPLETED, maybe into a variable of that name. */
static void before_body_changes(const struct seen *s, const struct row *body) {
    struct row *row = find_ad_hoc(s, s->own->completing);
    if (row != NULL && row->at.scope.around == body->at.scope.key) {
        row->is_handed_on |= is_propagated(s, row);
    }
}

static void variable_event(const struct seen *s) {
    struct row *row = find(s, judge_key_in(s->record->value, "scopeKey"));
    enum sim_judge_role role = row == NULL ? SIM_AS_OTHER : element_of(row)->role;
    struct wg_bytes name = {NULL, 0}, content = {NULL, 0};
    if (role == SIM_AS_AD_HOC || role == SIM_AS_INNER_INSTANCE) {
        judge_map_text(s->record->value, "name", &name);
        judge_map_bytes(s->record->value, "value", &content);
        row->given += judge_variable_share(name, content);
    }
    if (role == SIM_AS_AD_HOC &&
        judge_text_hash(name) == judge_text_hash(element_of(row)->loop.output)) {
        row->output_before = output_at(s, row, row->at.scope.key);
    }
    if (row != NULL && element_of(row)->body) {
        before_body_changes(s, row);
    }
    judge_value_set(&s->own->scopes, s->record, sizeof *row);
}

static void check_collected(const struct seen *s, const struct row *row, const struct row *inner) {
    const struct sim_judge_loop *loop = &element_of(row)->loop;
    struct judge_value before = row->output_before, output = output_at(s, row, row->at.scope.key);
    struct judge_value result = value_at(s, inner->at.scope.key, loop->result);
    if (output.kind != JUDGE_IS_LIST) {
        judge_excuse(s->b, RULE_AD_HOC_SUB_PROCESSES, "the output collection was overwritten");
        return;
    }
    bool is_compared =
        loop->result.len > 0 && judge_text_hash(loop->result) != judge_text_hash(loop->output);
    uint64_t share =
        result.kind == JUDGE_IS_INTEGER ? judge_integer_share(output.number, result.number) : 0;
    demand(s, row,
           output.changed > inner->completing && output.number == before.number + 1 &&
               (!is_compared || (output.integers == before.integers + share &&
                                 output.texts == before.texts + result.text)),
           "wrong-output", "completes an inner instance without appending its result");
}

/* Before its end listeners, which may overwrite it. */
static void check_handed_on(const struct seen *s, struct row *row) {
    demand(s, row, row->is_handed_on || is_propagated(s, row), "output-not-propagated",
           "completes an ad-hoc sub-process without its output collection");
    row->is_handed_on = true;
}

/* --- jobs and instructions -------------------------------------------------------------------- */

static void job_completed(const struct seen *s, struct row *row) {
    struct judge_fields fields;
    judge_fields_read(s->record->value, &fields);
    struct judge_instruction instruction = judge_job_result(&fields).instruction;
    row->instruction = judge_instruction_digest(&instruction);
    if (row->instruction != 0) {
        oblige(s, row, INSTRUCT);
    }
}

static void job_event(const struct seen *s, struct row *row) {
    uint8_t intent = s->record->intent;
    if (judge_job_kind(s->record->value) != JUDGE_AD_HOC_JOB) {
        if (row->state == WG_PI_ELEMENT_COMPLETING && intent == WG_JOB_CREATED) {
            check_handed_on(s, row);
        }
    } else if (intent == WG_JOB_CREATED) {
        bool is_first = row->state == WG_PI_ELEMENT_ACTIVATING && element_of(row)->ad_hoc.has_job;
        demand(s, row, row->job == 0 && (is_first || (row->duties & CREATE_JOB) != 0), "extra-job",
               "creates a job for an ad-hoc sub-process that has one, or needs none");
        row->job = s->record->key;
        row->duties &= ~(uint32_t)CREATE_JOB;
    } else if (intent == WG_JOB_COMPLETED || intent == WG_JOB_CANCELED || s->record->caught) {
        row->job = 0;
        if (intent == WG_JOB_COMPLETED) {
            job_completed(s, row);
        }
    }
}

static bool must_reject(const struct seen *s, const struct row *row) {
    const struct row *instance = find(s, row->instance);
    return row->state != WG_PI_ELEMENT_ACTIVATED || row->is_interrupted ||
           (instance != NULL && instance->is_banned) ||
           (row->must_complete && element_of(row)->ad_hoc.has_job);
}

static void check_result(const struct seen *s, const struct row *row,
                         const struct judge_instruction *instruction) {
    bool is_found = row != NULL && judge_can_activate(element_of(row), instruction);
    bool is_right = true;
    if (s->record->record_type == WG_EVENT) {
        is_right = is_found && !must_reject(s, row);
    } else if (s->record->rejection == WG_REJECT_NOT_FOUND) {
        is_right = !is_found || !element_of(row)->ad_hoc.has_inner_instances;
    } else if (s->record->rejection == WG_REJECT_INVALID_STATE) {
        is_right = row != NULL && must_reject(s, row);
    }
    demand(s, row, is_right, "wrong-instruction-result",
           "rejects a valid instruction, or executes an invalid one");
}

static void activated(const struct seen *s, struct row *row,
                      const struct judge_instruction *instruction) {
    demand(s, row, row->started == instruction->activations, "wrong-activations",
           "activates other elements, or with other variables, than were requested");
    if (instruction->cancels) {
        demand(s, row, row->terminations + row->starts >= row->running, "remaining-not-canceled",
               "does not cancel the remaining instances of an ad-hoc sub-process");
        row->last_cancelled =
            row->last_cancelled == INT64_MAX ? INT64_MAX : row->last_before_starts;
        row->was_told_to_cancel = true;
    }
    if (row->active == 0 && element_of(row)->ad_hoc.has_job) {
        oblige(s, row, CREATE_JOB);
    }
    forget_starts(row);
}

static void instruction_record(const struct seen *s) {
    struct row *row = ad_hoc_in(s, "adHocSubProcessInstanceKey");
    struct judge_instruction instruction = judge_instruction_of(s->record->value);
    if (s->record->record_type != WG_COMMAND) {
        check_result(s, row, &instruction);
    }
    if (row == NULL || s->record->record_type == WG_REJECTION) {
        return;
    }
    if (s->record->record_type == WG_COMMAND) {
        if (judge_instruction_digest(&instruction) == row->instruction &&
            instruction.is_fulfilled == (s->record->intent == WG_AD_HOC_COMPLETE)) {
            row->duties &= ~(uint32_t)INSTRUCT;
        }
    } else if (s->record->intent == WG_AD_HOC_ACTIVATED) {
        activated(s, row, &instruction);
    } else {
        fulfil(s, row, true, instruction.cancels);
    }
}

/* --- elements --------------------------------------------------------------------------------- */

static void sub_process_activated(const struct seen *s, struct row *row) {
    const struct sim_judge_element *e = element_of(row);
    struct judge_value ids = judge_text_hash(e->loop.collection) == judge_text_hash(e->loop.output)
                                 ? row->output_before
                                 : value_at(s, row->at.scope.key, e->loop.collection);
    struct judge_value output = output_at(s, row, row->at.scope.key);
    row->is_collection_known = e->ad_hoc.has_literal || ids.kind == JUDGE_IS_LIST;
    row->collection = e->ad_hoc.has_literal ? e->ad_hoc.literal_ids : ids.texts;
    oblige(s, row, e->ad_hoc.has_job && row->job == 0 ? ACTIVATE | CREATE_JOB : ACTIVATE);
    demand(s, row, e->loop.output.len == 0 || (output.kind == JUDGE_IS_LIST && output.number == 0),
           "wrong-output", "activates an ad-hoc sub-process without an empty output collection");
}

static void sub_process_event(const struct seen *s, struct row *row) {
    uint8_t intent = s->record->intent;
    if (intent == WG_PI_ELEMENT_ACTIVATED) {
        sub_process_activated(s, row);
    } else if (intent == WG_PI_ELEMENT_COMPLETING) {
        s->own->completing = row->at.scope.key;
        demand(s, row, row->may_complete, "completed-too-early",
               "completes an ad-hoc sub-process whose completion condition has not held");
    } else if (intent == WG_PI_ELEMENT_COMPLETED) {
        check_handed_on(s, row);
    }
    if (intent != WG_PI_ELEMENT_ACTIVATING && intent != WG_PI_ELEMENT_ACTIVATED) {
        settle(s, row);
    }
}

static void child_event(const struct seen *s, struct row *row, struct row *child) {
    uint8_t intent = s->record->intent;
    bool is_inner = element_of(child)->role == SIM_AS_INNER_INSTANCE;
    bool is_event_sub_process = element_of(child)->role == SIM_AS_EVENT_SUBPROCESS;
    if (intent == WG_PI_ELEMENT_ACTIVATING) {
        row->expected -= is_event_sub_process;
        row->active++;
        row->running++;
        row->last_child = s->record->key;
        row->last_before_starts = is_inner ? row->last_before_starts : s->record->key;
    } else if (intent == WG_PI_ELEMENT_COMPLETING) {
        child->completing = s->record->position;
    } else if (intent == WG_PI_ELEMENT_TERMINATING) {
        row->running--;
        demand(s, row,
               !(is_inner || is_event_sub_process) || row->state != WG_PI_ELEMENT_ACTIVATED ||
                   s->record->key <= row->last_cancelled,
               "canceled-without-cause", "cancels a child that its ad-hoc sub-process awaits");
    } else if (intent != WG_PI_ELEMENT_ACTIVATED) {
        bool completed = intent == WG_PI_ELEMENT_COMPLETED;
        row->active--;
        row->running -= completed;
        if (completed && is_inner && element_of(row)->loop.output.len > 0) {
            check_collected(s, row, child);
        }
        child_ended(s, row, completed);
    }
}

static void element_event(const struct seen *s) {
    uint8_t intent = s->record->intent;
    struct row *row = intent == WG_PI_ELEMENT_ACTIVATING
                          ? judge_scope_begin(s->b, &s->own->scopes, s->record, sizeof *row)
                          : find(s, s->record->key);
    if (row == NULL) {
        return;
    }
    struct row *around = find_ad_hoc(s, row->at.scope.around);
    row->state = intent;
    row->instance = s->record->instance;
    if (element_of(row)->role == SIM_AS_AD_HOC) {
        sub_process_event(s, row);
    }
    if (around != NULL) {
        child_event(s, around, row);
    }
    if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        judge_valued_scope_drop(&s->own->scopes, s->record->key);
    }
}

static void activation_requested(const struct seen *s) {
    const struct row *scope = find(s, judge_key_in(s->record->value, "flowScopeKey"));
    bool is_inner = scope != NULL && element_of(scope)->role == SIM_AS_INNER_INSTANCE;
    struct row *row =
        is_inner ? find_ad_hoc(s, scope->at.scope.around) : ad_hoc_in(s, "flowScopeKey");
    const struct sim_judge_element *e =
        row == NULL ? NULL : judge_element_of(s->b, &s->own->scopes, s->record);
    if (e != NULL && e->is_activatable) {
        row->started += judge_activation_share(judge_text_hash(e->id), is_inner ? scope->given : 0);
        row->starts++;
        oblige(s, row, 0);
    }
}

static void element_command(const struct seen *s) {
    uint8_t intent = s->record->intent;
    struct row *row = NULL;
    if (intent == WG_PI_ACTIVATE_ELEMENT) {
        activation_requested(s);
    } else if (intent == WG_PI_COMPLETE_ELEMENT && (row = find_ad_hoc(s, s->record->key)) != NULL) {
        row->duties &= ~(uint32_t)COMPLETE;
    } else if (intent == WG_PI_TERMINATE_ELEMENT && (row = ad_hoc_in(s, "flowScopeKey")) != NULL) {
        row->terminations++;
        oblige(s, row, 0);
    }
}

static void check_event(const struct seen *s) {
    uint8_t type = s->record->value_type, intent = s->record->intent;
    struct row *row = NULL;
    if (type == WG_VT_PROCESS_INSTANCE) {
        element_event(s);
    } else if (type == WG_VT_VARIABLE) {
        variable_event(s);
    } else if (type == WG_VT_JOB && (row = ad_hoc_in(s, "elementInstanceKey")) != NULL) {
        job_event(s, row);
    } else if (type == WG_VT_PROCESS_EVENT && intent == WG_PROCESS_EVENT_TRIGGERING &&
               (row = find(s, judge_key_in(s->record->value, "scopeKey"))) != NULL) {
        event_triggering(s, row);
    } else if (type == WG_VT_INCIDENT && s->record->job <= 0 &&
               (row = ad_hoc_in(s, "elementInstanceKey")) != NULL) {
        incident_event(s, row);
    } else if (type == WG_VT_ERROR && (row = find(s, s->record->instance)) != NULL) {
        row->is_banned = true;
    }
}

static void check_record(const struct seen *s) {
    const struct judge_record *record = s->record;
    struct row *row = NULL;
    if (judge_follow_migration(s->b, &s->own->scopes, record)) {
        return;
    }
    if (record->value_type == WG_VT_AD_HOC_SUB_PROCESS_INSTRUCTION) {
        instruction_record(s);
    } else if (record->record_type == WG_EVENT) {
        check_event(s);
    } else if (record->record_type == WG_COMMAND && record->value_type == WG_VT_PROCESS_INSTANCE) {
        element_command(s);
    } else if (record->value_type == WG_VT_PROCESS_INSTANCE_BATCH &&
               (row = ad_hoc_in(s, "batchElementInstanceKey")) != NULL) {
        row->duties &= ~(uint32_t)CANCEL_REMAINING;
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s = {b, p, judge_state(b, RULE_AD_HOC_SUB_PROCESSES, p - 1), NULL, false};
    struct judge_deque *obliged = &s.own->obliged;
    s.own->completing = 0;
    for (uint32_t i = 0; i < entry->count; i++) {
        s.record = &entry->records[i];
        s.is_first = i == 0;
        check_record(&s);
    }
    for (; obliged->count > 0; judge_deque_pop_front(obliged, 1)) {
        struct row *row = find(&s, *(const wg_key *)judge_deque_at(obliged, 0));
        if (row != NULL) {
            settle(&s, row);
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->has_ad_hoc && entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_ad_hoc_sub_processes_rule = {
    .id = "ad-hoc-sub-processes",
    .demand =
        "An ad-hoc sub-process activates exactly the elements that its collection, its worker "
        "or a client requests, with their variables. With a worker, it has at most one job, "
        "and a new one whenever an inner instance completes. It completes when its condition "
        "holds, or without one when nothing is active, and cancels or awaits the remaining "
        "instances as requested. It appends each result to its output collection, and "
        "propagates that. It rejects only invalid instructions.",
    .scope = "General BPMN processes. The collection must be a variable or a list of strings. Of "
             "results, only integers and strings are compared. The checker evaluates the same "
             "conditions as `sequence-flows`. Completion in 8.7, and after an interrupting event "
             "sub-process, is left to `process-flow`.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct ad_hoc),
    .release = release,
    .on = {.entry = on_entry},
};
