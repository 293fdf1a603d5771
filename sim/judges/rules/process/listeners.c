/* Checker listeners: the rule at the end says what it demands.
 *
 * Sound: events are in the order in which they changed the state. A listener's type is evaluated in
 * the command that creates its job. A transition that waits for nothing, and a job that outlives
 * its element, are left to process-flow.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 150 bytes per open element instance, 50 per variable. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scope_values.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

/* Of an element or of its user task. */
struct transition {
    enum sim_judge_moment moment; /* SIM_AT_NOTHING = there is none */
    uint32_t done;                /* listeners */
    wg_key job;                   /* 0 = none is open */
    bool is_denied;
};

struct row {
    struct judge_valued_scope at;
    struct transition element, task;
    uint32_t children;
    bool is_banned; /* of a process instance */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct judge_scopes *scopes;
    const struct judge_entry *entry;
    const struct judge_record *record;
};

static bool demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    judge_weigh(s->b, RULE_LISTENERS);
    if (!holds) {
        judge_violate(s->b, RULE_LISTENERS, judge_reason(reason, s->record), SIM_BLAME_ENGINE, s->p,
                      -1, "record %lld %s (key %lld)", (long long)s->record->position, what,
                      (long long)s->record->key);
    }
    return holds;
}

static struct row *row_in(const struct seen *s, const char *property) {
    return judge_scope_find(s->scopes, judge_key_in(s->record->value, property));
}

/* NULL if all have run. */
static const struct sim_judge_listener *next_listener(const struct row *row,
                                                      const struct transition *t) {
    const struct sim_judge_element *e = row->at.scope.element;
    uint32_t at = t->done;
    for (uint32_t moment = 0; moment < t->moment; moment++) {
        at += e->listeners_at[moment];
    }
    return t->done < e->listeners_at[t->moment] ? &e->listeners[at] : NULL;
}

/* --- transitions ------------------------------------------------------------------------------ */

/* A job that is still open stays so until it is cancelled. */
static void begin(struct transition *t, enum sim_judge_moment moment) {
    *t = (struct transition){.moment = moment, .job = t->job};
}

/* A scope that a modification creates runs no start listeners. */
static bool is_created_by_modification(const struct seen *s) {
    return judge_is_part_of(s->entry, s->record, WG_VT_PROCESS_INSTANCE_MODIFICATION);
}

static void end(const struct seen *s, const struct row *row, struct transition *t) {
    if (next_listener(row, t) != NULL && !is_created_by_modification(s)) {
        const struct row *instance = judge_scope_find(s->scopes, s->record->instance);
        if ((t->moment == SIM_AT_CANCEL || t->moment == SIM_AT_CANCELING) && instance != NULL &&
            instance->is_banned) {
            judge_excuse(s->b, RULE_LISTENERS, "a banned instance was cancelled");
        } else {
            demand(s, false, "listener-skipped",
                   "ends a transition before all of its listeners have completed");
        }
    }
    begin(t, SIM_AT_NOTHING);
}

static void element_event(const struct seen *s) {
    uint8_t intent = s->record->intent;
    bool begins = intent == WG_PI_ELEMENT_ACTIVATING;
    bool ends = intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED;
    struct row *row = begins ? judge_scope_begin(s->b, s->scopes, s->record, sizeof *row)
                             : judge_scope_find(s->scopes, s->record->key);
    if (row == NULL) {
        return;
    }
    struct row *around = judge_scope_find(s->scopes, row->at.scope.around);
    if (around != NULL) {
        around->children += (uint32_t)begins - (uint32_t)ends;
    }
    if (begins) {
        begin(&row->element, row->at.scope.element->body ? SIM_AT_BEFORE_ALL : SIM_AT_START);
    } else if (intent == WG_PI_ELEMENT_COMPLETING || intent == WG_PI_ELEMENT_TERMINATING) {
        begin(&row->element, intent == WG_PI_ELEMENT_COMPLETING ? SIM_AT_END : SIM_AT_CANCEL);
    } else {
        end(s, row, &row->element);
    }
    if (ends) {
        judge_valued_scope_drop(s->scopes, s->record->key);
    }
}

/* The element creates a job, a user task, a timer or a subscription of its own. */
static void work_begins(const struct seen *s, const struct row *row) {
    if (row != NULL && row->element.moment != SIM_AT_END && row->element.moment != SIM_AT_CANCEL) {
        demand(s, next_listener(row, &row->element) == NULL || is_created_by_modification(s),
               "listener-not-awaited",
               "begins the work of an element before its start listeners have completed");
    }
}

static void user_task_event(const struct seen *s) {
    struct row *row = row_in(s, "elementInstanceKey");
    struct judge_task_event event = judge_task_event(s->record->intent);
    if (row == NULL || event.step == JUDGE_CORRECTS) {
        return;
    }
    if (event.step == JUDGE_BEGINS) {
        work_begins(s, row);
        begin(&row->task, event.transition);
    } else if (demand(s, row->task.is_denied == (event.step == JUDGE_DENIES), "wrong-denial",
                      "ends or reverts a transition against the decision of its listener") &&
               event.step == JUDGE_ENDS) {
        end(s, row, &row->task);
    } else {
        begin(&row->task, SIM_AT_NOTHING);
    }
}

/* After an incident that is not a job's, the listeners begin again. */
static void incident_resolved(const struct seen *s) {
    struct row *row = s->record->job > 0 ? NULL : row_in(s, "elementInstanceKey");
    if (row != NULL) {
        row->element.done = 0;
        row->task.done = 0;
    }
}

/* --- jobs ------------------------------------------------------------------------------------- */

static bool is_job_of(const struct seen *s, const struct row *row,
                      const struct sim_judge_listener *listener) {
    struct judge_fields job;
    judge_fields_read(s->record->value, &job);
    struct sim_judge_text text = listener->type;
    uint64_t type = text.literal.len > 0 ? judge_text_hash(text.literal)
                    : text.variable.len > 0
                        ? judge_value_visible(s->scopes, row->at.scope.key, text.variable).text
                        : 0;
    return (type == 0 || type == (uint64_t)judge_field(&job, FIELD_TYPE)) &&
           (listener->retries < 0 || listener->retries == judge_field(&job, FIELD_RETRIES));
}

static void listener_created(const struct seen *s, const struct row *row, struct transition *t) {
    const struct sim_judge_listener *listener = t->is_denied ? NULL : next_listener(row, t);
    demand(s, t->job == 0 && row->children == 0, "listener-too-early",
           "creates a listener's job while another one or a child of its element is open");
    demand(s,
           listener != NULL && judge_job_moment(s->record->value) == t->moment &&
               is_job_of(s, row, listener),
           "wrong-listener", "creates a job that is not that of the next listener");
    t->job = s->record->key;
}

static void listener_completed(const struct seen *s, struct transition *t) {
    struct judge_fields job;
    judge_fields_read(s->record->value, &job);
    t->done++;
    t->is_denied = t->moment >= SIM_AT_CREATING && judge_job_result(&job).is_denied;
    t->job = 0;
}

static void job_event(const struct seen *s) {
    uint8_t intent = s->record->intent;
    struct row *row = row_in(s, "elementInstanceKey");
    enum judge_job_kind kind = judge_job_kind(s->record->value);
    if (row == NULL || (kind != JUDGE_EXECUTION_LISTENER && kind != JUDGE_TASK_LISTENER)) {
        work_begins(s, intent == WG_JOB_CREATED ? row : NULL);
        return;
    }
    struct transition *t = kind == JUDGE_TASK_LISTENER ? &row->task : &row->element;
    if (intent == WG_JOB_CREATED) {
        listener_created(s, row, t);
    } else if (intent == WG_JOB_COMPLETED) {
        listener_completed(s, t);
    } else if (intent == WG_JOB_CANCELED) {
        t->job = 0;
    }
}

static void check_event(const struct seen *s) {
    uint8_t type = s->record->value_type, intent = s->record->intent;
    if (type == WG_VT_PROCESS_INSTANCE && intent != WG_PI_SEQUENCE_FLOW_TAKEN) {
        element_event(s);
    } else if (type == WG_VT_VARIABLE) {
        judge_value_set(s->scopes, s->record, sizeof(struct row));
    } else if (type == WG_VT_JOB) {
        job_event(s);
    } else if (type == WG_VT_USER_TASK) {
        user_task_event(s);
    } else if (type == WG_VT_INCIDENT && intent == WG_INCIDENT_RESOLVED) {
        incident_resolved(s);
    } else if ((type == WG_VT_TIMER && intent == WG_TIMER_CREATED) ||
               (type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION &&
                intent == WG_PROCESS_SUBSCRIPTION_CREATING)) {
        work_begins(s, row_in(s, "elementInstanceKey"));
    } else if (type == WG_VT_SIGNAL_SUBSCRIPTION && intent == WG_SIGNAL_SUBSCRIPTION_CREATED) {
        work_begins(s, row_in(s, "catchEventInstanceKey"));
    } else if (type == WG_VT_ERROR && row_in(s, "processInstanceKey") != NULL) {
        row_in(s, "processInstanceKey")->is_banned = true;
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s = {b, p, judge_state(b, RULE_LISTENERS, p - 1), entry, NULL};
    for (uint32_t i = 0; i < entry->count; i++) {
        s.record = &entry->records[i];
        if (s.record->record_type == WG_EVENT && !judge_follow_migration(b, s.scopes, s.record)) {
            check_event(&s);
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->has_listeners && entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_listeners_rule = {
    .id = "listeners",
    .demand = "Each transition of an element or a user task runs its listeners once, one at a time "
              "and in the order of the model, and ends only after the last one. An element begins "
              "its work after its start listeners. A transition is reverted if, and only if, a "
              "listener denies it. An interrupted transition has its job cancelled before the next "
              "one begins.",
    .scope = "General BPMN processes. The listeners begin again after an incident that is not a "
             "job's. A banned instance is cancelled without listeners. Types and retries are "
             "compared as in `element-properties`.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct judge_scopes),
    .release = judge_valued_scopes_free,
    .on = {.entry = on_entry},
};
