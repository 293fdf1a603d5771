/* Checker user-tasks: the rule at the end says what it demands.
 *
 * Sound: the first record of an entry is the result of the client's command that is its source.
 * The order of a task's events is left to record-fields.
 * Evidence: committed records with their values.
 * Memory: about 250 bytes per open user task, and 80 per waiting command. */
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

#include <stdio.h>

struct row {
    struct judge_scope scope;        /* has the key of the task's element instance */
    struct judge_attributes stored;  /* before the transition */
    struct judge_attributes pending; /* after it, with the corrections so far */
    uint32_t corrected;              /* bits of the corrections that no event has shown yet */
    int64_t assignee;                /* from the model, until the task is assigned to it */
    int64_t variables;
    wg_key task;
    bool is_changing;
};

struct command {
    wg_position position; /* 0 = none */
    uint8_t intent;
    struct judge_attributes change;
};

struct user_tasks {
    struct judge_scopes rows;
    struct judge_map elements;  /* user task -> its element instance */
    struct judge_deque waiting; /* struct command, by position */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct user_tasks *own;
    const struct judge_record *record, *next; /* `next` is NULL at the end of the entry */
    struct judge_fields fields;
    struct command command; /* whose result the record is */
};

static void release(void *state) {
    struct user_tasks *own = state;
    judge_scopes_free(&own->rows);
    judge_map_free(&own->elements);
    judge_deque_free(&own->waiting);
}

static void demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    judge_weigh(s->b, RULE_USER_TASKS);
    if (!holds) {
        judge_violate(s->b, RULE_USER_TASKS, judge_reason(reason, s->record), SIM_BLAME_ENGINE,
                      s->p, -1, "record %lld %s (key %lld)", (long long)s->record->position, what,
                      (long long)s->record->key);
    }
}

/* --- commands --------------------------------------------------------------------------------- */

static void note_command(const struct seen *s) {
    uint8_t intent = s->record->intent;
    struct command command = {s->record->position, intent, judge_attributes_of(&s->fields)};
    if (intent != WG_USER_TASK_UPDATE) {
        command.change.listed = intent == WG_USER_TASK_COMPLETE ? 0 : 1u << JUDGE_ASSIGNEE;
    } else {
        command.change.listed &= ~(1u << JUDGE_ASSIGNEE);
    }
    s->own->waiting.elem = sizeof command;
    *(struct command *)judge_deque_push_blank(&s->own->waiting) = command;
}

static struct command take_command(struct user_tasks *own, wg_position position) {
    struct command command = {.position = 0};
    while (own->waiting.count > 0) {
        const struct command *first = judge_deque_at(&own->waiting, 0);
        if (first->position > position) {
            break;
        }
        command = first->position == position ? *first : command;
        judge_deque_pop_front(&own->waiting, 1);
    }
    return command;
}

/* The checker rejections decides about a task that is gone or in a transition. */
static void check_claim(const struct seen *s) {
    uint64_t element = 0;
    judge_map_get(&s->own->elements, (uint64_t)s->record->key, &element);
    const struct row *row = judge_scope_find(&s->own->rows, (wg_key)element);
    bool is_rejected = s->record->record_type == WG_REJECTION;
    if (row == NULL || row->is_changing ||
        (is_rejected && s->record->rejection != WG_REJECT_INVALID_STATE)) {
        return;
    }
    int64_t holder = row->stored.values[JUDGE_ASSIGNEE];
    int64_t claimant = s->command.change.values[JUDGE_ASSIGNEE];
    demand(s, is_rejected == (claimant == 0 || (holder != 0 && holder != claimant)), "wrong-claim",
           "rejects the claim of a free task, or accepts that of somebody else's");
}

/* --- events ----------------------------------------------------------------------------------- */

static void check_event(const struct seen *s, struct row *row, uint32_t changed) {
    struct judge_attributes got = judge_attributes_of(&s->fields);
    bool is_right = judge_attributes_compare(&got, &row->pending) == 0;
    demand(s, is_right, "wrong-attributes",
           "has other attributes than its task after the changes and corrections so far");
    demand(s, !is_right || got.listed == changed, "wrong-changed-attributes",
           "does not list exactly the attributes that have changed");
    row->pending = got; /* to report it once */
}

static uint32_t changes_of(const struct row *row) {
    return judge_attributes_compare(&row->stored, &row->pending);
}

static void check_recorded(const struct seen *s, struct row *row) {
    demand(s, row->corrected == 0, "correction-not-recorded",
           "follows a listener's correction that has no CORRECTED event");
    row->corrected = 0;
}

static void transition_begins(const struct seen *s, struct row *row) {
    row->pending = row->stored;
    row->corrected = 0;
    row->is_changing = true;
    row->variables = judge_field(&s->fields, FIELD_VARIABLES);
    if (s->command.position != 0) {
        judge_attributes_apply(&row->pending, &s->command.change);
    } else if (s->record->intent == WG_USER_TASK_ASSIGNING) {
        row->pending.values[JUDGE_ASSIGNEE] = row->assignee;
    }
    check_event(s, row, changes_of(row));
}

/* Since 8.8, the assignee from the model is set by a transition of its own. Both forms are
 * accepted unless all brokers have the identity setup, which came with the same version. */
static void separate_assignee(const struct seen *s, struct row *row) {
    bool assigns = s->next != NULL && s->next->value_type == WG_VT_USER_TASK &&
                   s->next->intent == WG_USER_TASK_ASSIGNING;
    demand(s, assigns || row->assignee == 0 || !s->b->setup->identity_setup, "assignment-missing",
           "creates a user task without going on to assign it as its model says");
    if (assigns && row->assignee != 0) {
        row->stored.values[JUDGE_ASSIGNEE] = row->pending.values[JUDGE_ASSIGNEE] = 0;
    }
}

static void transition_ends(const struct seen *s, struct row *row, bool is_denied) {
    if (s->record->intent == WG_USER_TASK_CREATED) {
        separate_assignee(s, row);
    }
    check_recorded(s, row);
    check_event(s, row, changes_of(row));
    demand(s, judge_field(&s->fields, FIELD_VARIABLES) == row->variables, "wrong-attributes",
           "has other variables than the first event of its transition");
    row->stored = is_denied ? row->stored : row->pending;
    row->is_changing = false;
}

static void task_event(const struct seen *s) {
    uint8_t intent = s->record->intent;
    enum judge_task_step step = judge_task_event(intent).step;
    wg_key element = judge_field(&s->fields, FIELD_ELEMENT);
    struct row *row = judge_scope_find(&s->own->rows, element);
    if (intent == WG_USER_TASK_CREATING) {
        row = judge_scope_add(&s->own->rows, element, sizeof *row);
        row->task = s->record->key;
        row->stored = judge_attributes_of(&s->fields);
        row->assignee = row->stored.values[JUDGE_ASSIGNEE];
        judge_map_put(&s->own->elements, (uint64_t)s->record->key, (uint64_t)element);
    }
    if (row == NULL) {
        return;
    }
    if (intent == WG_USER_TASK_MIGRATED) {
        struct judge_attributes got = judge_attributes_of(&s->fields);
        demand(s, judge_attributes_compare(&got, &row->stored) == 0, "wrong-attributes",
               "changes the attributes of a task that it migrates");
    } else if (step == JUDGE_BEGINS) {
        transition_begins(s, row);
    } else if (step == JUDGE_CORRECTS) {
        check_event(s, row, row->corrected);
        row->corrected = 0;
    } else {
        transition_ends(s, row, step == JUDGE_DENIES);
    }
    if (intent == WG_USER_TASK_COMPLETED || intent == WG_USER_TASK_CANCELED) {
        judge_scope_drop(&s->own->rows, element);
        judge_map_remove(&s->own->elements, (uint64_t)s->record->key);
    }
}

/* --- listeners -------------------------------------------------------------------------------- */

static bool has_number(const struct seen *s, const char *header, int64_t number) {
    char digits[24];
    struct wg_bytes text = judge_job_header(&s->fields, header);
    int len = snprintf(digits, sizeof digits, "%lld", (long long)number);
    return text.len == (uint32_t)len && memcmp(text.ptr, digits, text.len) == 0;
}

static void check_headers(const struct seen *s, const struct row *row) {
    struct wg_bytes assignee = judge_job_header(&s->fields, "io.camunda.zeebe:assignee");
    int64_t priority = row->pending.values[JUDGE_PRIORITY];
    demand(s,
           (assignee.len == 0 ? 0 : (int64_t)judge_text_hash(assignee)) ==
                   row->pending.values[JUDGE_ASSIGNEE] &&
               (priority <= 0 || has_number(s, "io.camunda.zeebe:priority", priority)) &&
               has_number(s, "io.camunda.zeebe:userTaskKey", row->task),
           "wrong-listener-headers", "does not show a listener its task as corrected so far");
}

static void job_event(const struct seen *s) {
    struct row *row = judge_scope_find(&s->own->rows, judge_field(&s->fields, FIELD_ELEMENT));
    if (row != NULL && s->record->intent == WG_JOB_CREATED) {
        check_recorded(s, row);
        check_headers(s, row);
    } else if (row != NULL && s->record->intent == WG_JOB_COMPLETED) {
        struct judge_attributes before = row->pending;
        struct judge_job_result result = judge_job_result(&s->fields);
        judge_attributes_apply(&row->pending, &result.corrections);
        row->corrected = judge_attributes_compare(&before, &row->pending);
    }
}

static void task_record(struct seen *s) {
    const struct judge_record *record = s->record;
    judge_fields_read(record->value, &s->fields);
    if (record->record_type == WG_COMMAND) {
        if (record->source <= 0) {
            note_command(s);
        }
        return;
    }
    if (s->command.position != 0 && s->command.intent == WG_USER_TASK_CLAIM) {
        check_claim(s);
    }
    if (record->record_type == WG_EVENT) {
        task_event(s);
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s; /* its fields are large, and are read before they are used */
    s.b = b;
    s.p = p;
    s.own = judge_state(b, RULE_USER_TASKS, p - 1);
    s.command = take_command(s.own, entry->records[0].source);
    for (uint32_t i = 0; i < entry->count; i++, s.command.position = 0) {
        s.record = &entry->records[i];
        s.next = i + 1 < entry->count ? s.record + 1 : NULL;
        if (s.record->value_type == WG_VT_USER_TASK) {
            task_record(&s);
        } else if (b->has_listeners && s.record->value_type == WG_VT_JOB &&
                   s.record->record_type == WG_EVENT &&
                   judge_job_kind(s.record->value) == JUDGE_TASK_LISTENER) {
            judge_fields_read(s.record->value, &s.fields);
            job_event(&s);
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL && entry->count > 0) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_user_tasks_rule = {
    .id = "user-tasks",
    .demand = "The assignee, candidates, dates and priority of a user task change only as commands "
              "request and listeners correct, and each event lists the changed ones. A correction "
              "has a CORRECTED event, and later listeners see it. A denied or interrupted "
              "transition changes nothing. Only a task that nobody else has can be claimed. "
              "Since 8.8, the assignee from the model is set by an assignment after the creation.",
    .scope = "Scenarios with a general BPMN process. Of a listener's headers, the assignee, the "
             "priority and the key of the task are compared. A cluster that starts before 8.8 may "
             "set the assignee from the model in either way, even after an upgrade.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct user_tasks),
    .release = release,
    .on = {.entry = on_entry},
};
