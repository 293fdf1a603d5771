/* Checker record-fields: the rule at the end says what it demands.
 *
 * Sound: an entity keeps its owner for life, and its definition until it is migrated.
 * A property is compared only in records that have it, which depends on the broker's version.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 200 bytes per process version, open element instance and what it waits for. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

#define F FIELD_BIT
#define BIT(intent) (1u << (intent))
#define OF_PROCESS (F(DEFINITION) | F(PROCESS) | F(VERSION) | F(TENANT))
#define OF_INSTANCE (OF_PROCESS | F(INSTANCE) | F(ROOT) | F(PARENT_INSTANCE) | F(CALLER))
#define OF_ELEMENT (OF_INSTANCE | F(ELEMENT_ID) | F(ELEMENT_TYPE))
#define MIGRATED                                                                                   \
    (F(DEFINITION) | F(PROCESS) | F(VERSION) | F(ELEMENT_ID) | F(TARGET) | F(CATCH_EVENT) |        \
     F(INTERRUPTING))
#define KEPT (FIELD_EVENT_TYPE + 1) /* rows keep that many fields one by one */
#define PATHS 3
#define JOB_ACTIVATED 31 /* stands for the intent of a job in a batch */

static const struct job_field {
    enum judge_field field;
    uint32_t set_by; /* intents */
} job_fields[] = {
    {FIELD_RETRIES, BIT(WG_JOB_FAILED) | BIT(WG_JOB_RETRIES_UPDATED)},
    {FIELD_ERROR_MESSAGE, BIT(WG_JOB_FAILED) | BIT(WG_JOB_ERROR_THROWN)},
    {FIELD_WORKER, BIT(JOB_ACTIVATED)},
    {FIELD_TIMEOUT, BIT(JOB_ACTIVATED)},
};
enum { JOB_RETRIES, JOB_ERROR, JOB_FIELDS = sizeof job_fields / sizeof job_fields[0] };

struct row {
    struct judge_scope scope;
    uint64_t known; /* bits of `fields` */
    int64_t fields[KEPT];
    uint64_t constant;     /* digest of the fields that its events repeat */
    uint64_t until_migrated; /* the same of those that a migration may change */
    uint64_t paths[PATHS]; /* digests, in the order of their fields */
    int64_t job[JOB_FIELDS];
    enum judge_job_kind job_kind;
    enum sim_judge_moment transition; /* that a user task is in */
    uint8_t intent;                   /* of its last event */
};

static const struct kind {
    enum judge_field holder; /* the element instance that it belongs to */
    uint64_t shared;         /* with that element */
    uint64_t constant;
    uint32_t begins, ends; /* intents */
} kinds[UINT8_MAX + 1] = {
    [WG_VT_PROCESS_INSTANCE] = {FIELD_FLOW_SCOPE, OF_INSTANCE,
                                (OF_ELEMENT & ~F(ROOT)) | F(EVENT_TYPE) | F(FLOW_SCOPE),
                                BIT(WG_PI_ELEMENT_ACTIVATING),
                                BIT(WG_PI_ELEMENT_COMPLETED) | BIT(WG_PI_ELEMENT_TERMINATED)},
    [WG_VT_JOB] = {FIELD_ELEMENT, OF_ELEMENT,
                   F(ELEMENT) | F(TYPE) | F(HEADERS) | F(JOB_KIND) | F(LISTENER_EVENT),
                   BIT(WG_JOB_CREATED), BIT(WG_JOB_COMPLETED) | BIT(WG_JOB_CANCELED)},
    [WG_VT_USER_TASK] = {FIELD_ELEMENT, OF_ELEMENT,
                         F(ELEMENT) | F(USER_TASK) | F(FORM) | F(HEADERS) | F(CREATED_AT),
                         BIT(WG_USER_TASK_CREATING),
                         BIT(WG_USER_TASK_COMPLETED) | BIT(WG_USER_TASK_CANCELED)},
    [WG_VT_INCIDENT] = {FIELD_ELEMENT, OF_ELEMENT,
                        F(ELEMENT) | F(ERROR_TYPE) | F(ERROR_MESSAGE) | F(JOB) | F(VARIABLE_SCOPE),
                        BIT(WG_INCIDENT_CREATED), BIT(WG_INCIDENT_RESOLVED)},
    [WG_VT_TIMER] = {FIELD_ELEMENT, OF_INSTANCE,
                     F(ELEMENT) | F(DEFINITION) | F(TARGET) | F(DUE_DATE) | F(REPETITIONS),
                     BIT(WG_TIMER_CREATED), BIT(WG_TIMER_TRIGGERED) | BIT(WG_TIMER_CANCELED)},
    [WG_VT_PROCESS_MESSAGE_SUBSCRIPTION] = {FIELD_ELEMENT, OF_INSTANCE,
                                            F(ELEMENT) | F(INSTANCE) | F(PROCESS) | F(ELEMENT_ID) |
                                                F(MESSAGE_NAME) | F(CORRELATION_KEY) |
                                                F(INTERRUPTING),
                                            BIT(WG_PROCESS_SUBSCRIPTION_CREATING),
                                            BIT(WG_PROCESS_SUBSCRIPTION_DELETED)},
    [WG_VT_SIGNAL_SUBSCRIPTION] = {FIELD_CATCHER, OF_INSTANCE,
                                   F(CATCHER) | F(DEFINITION) | F(SIGNAL_NAME) | F(CATCH_EVENT),
                                   BIT(WG_SIGNAL_SUBSCRIPTION_CREATED),
                                   BIT(WG_SIGNAL_SUBSCRIPTION_DELETED)},
    [WG_VT_COMPENSATION_SUBSCRIPTION] = {FIELD_INSTANCE, OF_INSTANCE, 0, 0, 0},
    [WG_VT_VARIABLE] = {FIELD_SCOPE, OF_INSTANCE, 0, 0, 0},
    [WG_VT_PROCESS_EVENT] = {FIELD_SCOPE, OF_INSTANCE, 0, 0, 0},
    [WG_VT_DECISION_EVALUATION] = {FIELD_ELEMENT, OF_ELEMENT, 0, 0, 0},
    [WG_VT_PROCESS_INSTANCE_CREATION] = {FIELD_INSTANCE, OF_INSTANCE, 0, 0, 0},
    [WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION] = {FIELD_DEFINITION, OF_PROCESS, 0, 0, 0},
    [WG_VT_PROCESS] = {FIELD_DEFINITION, OF_PROCESS, 0, 0, 0},
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct judge_scopes *rows;
    const struct judge_entry *entry;
    const struct judge_record *record;
    wg_key key; /* this and the rest are those of a job, if the record is a batch of them */
    uint8_t type, intent;
    struct judge_fields fields;
};

static void release(void *state) {
    judge_scopes_free(state);
}

static void demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    if (!holds) {
        judge_violate(s->b, RULE_RECORD_FIELDS, judge_reason(reason, s->record), SIM_BLAME_ENGINE,
                      s->p, -1, "record %lld %s (key %lld)", (long long)s->record->position, what,
                      (long long)s->key);
    }
}

static void demand_field(const struct seen *s, bool holds, const char *reason,
                         enum judge_field field, const char *source) {
    if (!holds) {
        judge_violate(s->b, RULE_RECORD_FIELDS, judge_reason(reason, s->record), SIM_BLAME_ENGINE,
                      s->p, -1, "`%s` of record %lld does not match %s (key %lld)",
                      judge_field_name(field), (long long)s->record->position, source,
                      (long long)s->key);
    }
}

static int64_t field(const struct seen *s, enum judge_field which) {
    return judge_field(&s->fields, which);
}

static struct row *row_in(const struct seen *s, enum judge_field which) {
    return judge_scope_find(s->rows, field(s, which));
}

static void compare(const struct seen *s, const struct row *row, uint64_t fields,
                    const char *source) {
    fields &= row == NULL ? 0 : row->known & s->fields.present;
    for (enum judge_field i = 0; fields >> i != 0; i++) {
        demand_field(s, (fields >> i & 1) == 0 || field(s, i) == row->fields[i], "wrong-owner", i,
                     source);
    }
}

static void remember(const struct seen *s, struct row *row, uint64_t fields) {
    fields &= s->fields.present;
    row->known |= fields;
    for (enum judge_field i = 0; fields >> i != 0; i++) {
        row->fields[i] = (fields >> i & 1) != 0 ? field(s, i) : row->fields[i];
    }
}

static uint64_t digest(const struct seen *s, uint64_t fields) {
    uint64_t sum = 0;
    for (enum judge_field i = 0; fields >> i != 0; i++) {
        sum += (fields >> i & 1) != 0 ? judge_spread(i + 1, (uint64_t)field(s, i)) : 0;
    }
    return sum;
}

/* --- paths ------------------------------------------------------------------------------------ */

#define NEXT_INSTANCE (-2) /* begins each inner array of an element instance path */

static uint64_t extended(uint64_t path, int64_t item) {
    return judge_spread(item, judge_spread(1, path + 1));
}

static void read_path(void *ctx, uint64_t index, struct wg_bytes item) {
    uint64_t *path = ctx;
    int64_t number = NEXT_INSTANCE;
    (void)index;
    bool is_number = judge_int(item, &number);
    *path = extended(*path, number);
    if (!is_number) {
        judge_array_items(item, read_path, path);
    }
}

static void check_paths(const struct seen *s, const struct row *element) {
    for (uint32_t i = 0; element != NULL && i < PATHS; i++) {
        uint64_t path = 0;
        if (judge_field_is_present(&s->fields, FIELD_ELEMENT_PATH + i)) {
            judge_array_items(s->fields.raw[FIELD_ELEMENT_PATH + i], read_path, &path);
            demand_field(s, path == element->paths[i], "wrong-path", FIELD_ELEMENT_PATH + i,
                         "the scopes and callers of its element");
        }
    }
}

static bool sorts_before(struct wg_bytes a, struct wg_bytes b) {
    int order = memcmp(a.ptr, b.ptr, a.len < b.len ? a.len : b.len);
    return order != 0 ? order < 0 : a.len < b.len;
}

/* Its place among the call activities of its process, sorted by ID. */
static int64_t call_index(const struct seen *s, const struct sim_judge_element *call) {
    int64_t index = 0;
    for (uint32_t i = 0; i < s->b->setup->element_count; i++) {
        const struct sim_judge_element *e = &s->b->setup->elements[i];
        index += e->calls && e->process.ptr == call->process.ptr && sorts_before(e->id, call->id);
    }
    return index;
}

/* --- elements --------------------------------------------------------------------------------- */

static void instance_begins(const struct seen *s, const struct row *call) {
    demand_field(s, field(s, FIELD_INSTANCE) == s->key, "wrong-owner", FIELD_INSTANCE, "its key");
    demand_field(s,
                 field(s, FIELD_PARENT_INSTANCE) == (call ? call->fields[FIELD_INSTANCE] : -1),
                 "wrong-owner", FIELD_PARENT_INSTANCE, "its caller");
    }

/* `outer` is its flow scope or its call. */
static void set_paths(const struct seen *s, struct row *row, const struct row *outer) {
    for (uint32_t i = 0; i < PATHS; i++) {
        row->paths[i] = outer != NULL ? outer->paths[i] : 0;
    }
    if (row->scope.around < 0) {
        row->paths[0] = extended(row->paths[0], NEXT_INSTANCE);
        row->paths[1] = extended(row->paths[1], row->fields[FIELD_DEFINITION]);
    }
    if (row->scope.around < 0 && outer != NULL) {
        row->paths[2] = extended(row->paths[2], call_index(s, outer->scope.element));
    }
    row->paths[0] = extended(row->paths[0], row->scope.key);
}

static struct row *outer_of(const struct seen *s, const struct row *row) {
    return judge_scope_find(s->rows, row->scope.around < 0 ? row->scope.caller : row->scope.around);
}

/* Of the element, and of all between it and `migrated`; false if that is not around it. */
static bool renew_paths(const struct seen *s, struct row *row, const struct row *migrated) {
    struct row *outer = outer_of(s, row);
    if (row != migrated && (outer == NULL || !renew_paths(s, outer, migrated))) {
        return false;
    }
    set_paths(s, row, outer);
    return true;
}

/* Before 8.8, the paths of a called instance change without an event. */
static void element_migrated(const struct seen *s, struct row *row) {
    judge_scope_migrate(s->b, s->rows, s->record);
    remember(s, row, OF_ELEMENT & MIGRATED);
    set_paths(s, row, outer_of(s, row));
    for (uint32_t i = 0; row->scope.element->calls && i < s->rows->rows.count; i++) {
        renew_paths(s, sim_slab_at(&s->rows->rows, i), row);
    }
}

static void element_begins(const struct seen *s) {
    struct row *row = judge_scope_begin(s->b, s->rows, s->record, sizeof *row);
    bool is_instance = row->scope.around < 0;
    const struct row *outer = row_in(s, is_instance ? FIELD_CALLER : FIELD_FLOW_SCOPE);
    compare(s, row, OF_INSTANCE, "the variables that were created for it");
    remember(s, row, OF_ELEMENT);
    row->fields[FIELD_ROOT] = outer != NULL ? outer->fields[FIELD_ROOT] : s->key;
    row->known |= F(ROOT);
    compare(s, row, F(ROOT), "its outermost caller");
    if (is_instance) {
        instance_begins(s, outer);
    }
    set_paths(s, row, outer);
    check_paths(s, row);
}

/* --- what elements wait for ------------------------------------------------------------------- */

static void job_event(const struct seen *s, struct row *job) {
    if (s->intent == WG_JOB_CREATED) {
        job->job_kind = judge_job_kind(s->record->value);
    }
    for (uint32_t i = 0; i < JOB_FIELDS; i++) {
        int64_t value = field(s, job_fields[i].field);
        bool sets = ((job_fields[i].set_by | BIT(WG_JOB_CREATED)) & BIT(s->intent)) != 0;
        demand_field(s, sets || value == job->job[i], "field-changed", job_fields[i].field,
                     "the event that last set it");
        job->job[i] = value;
    }
}

static void incident_event(const struct seen *s) {
    static const char *const no_retries[] = {
        [JUDGE_ELEMENT_JOB] = "JOB_NO_RETRIES",
        [JUDGE_EXECUTION_LISTENER] = "EXECUTION_LISTENER_NO_RETRIES",
        [JUDGE_TASK_LISTENER] = "TASK_LISTENER_NO_RETRIES",
        [JUDGE_AD_HOC_JOB] = "AD_HOC_SUB_PROCESS_NO_RETRIES"};
    const struct row *job = row_in(s, FIELD_JOB);
    check_paths(s, row_in(s, FIELD_ELEMENT));
    if (job == NULL) {
        return;
    }
    if (s->intent == WG_INCIDENT_RESOLVED) {
        demand(s, job->job[JOB_RETRIES] > 0, "resolved-without-retries",
               "resolves the incident of a job that has no retries");
        return;
    }
    bool has_failed = job->intent == WG_JOB_FAILED;
    const char *type = no_retries[job->job_kind];
    struct wg_bytes name = {(const uint8_t *)type, (uint32_t)strlen(type)};
    demand_field(s, has_failed == ((uint64_t)field(s, FIELD_ERROR_TYPE) == judge_text_hash(name)),
                 "wrong-incident", FIELD_ERROR_TYPE, "the last event of its job");
    demand_field(s, !has_failed || job->job[JOB_ERROR] == 0 ||
                        job->job[JOB_ERROR] == field(s, FIELD_ERROR_MESSAGE),
                 "wrong-incident", FIELD_ERROR_MESSAGE, "the last event of its job");
}

/* Only a cancellation interrupts another transition. */
static void user_task_event(const struct seen *s, struct row *task) {
    struct judge_task_event event = judge_task_event(s->intent);
    bool is_in_order = task->transition == event.transition;
    if (event.step == JUDGE_CORRECTS) {
        is_in_order = task->transition != SIM_AT_NOTHING;
    } else if (event.step == JUDGE_BEGINS) {
        is_in_order = task->transition == SIM_AT_NOTHING ||
                      (event.transition == SIM_AT_CANCELING && !is_in_order);
        task->transition = event.transition;
    } else {
        task->transition = SIM_AT_NOTHING;
    }
    demand(s, is_in_order, "event-missing", "is out of order in its user task's lifecycle");
    demand_field(s, field(s, FIELD_USER_TASK) == s->key, "wrong-owner", FIELD_USER_TASK, "its key");
}

/* --- all records ------------------------------------------------------------------------------ */

/* An added partition may have inherited it from partition 1. */
static const struct row *definition_of(const struct seen *s) {
    const struct row *row = row_in(s, FIELD_DEFINITION);
    if (row != NULL || s->p <= judge_initial_partitions(s->b)) {
        return row;
    }
    struct seen first = *s;
    first.rows = judge_state(s->b, RULE_RECORD_FIELDS, 0);
    return row_in(&first, FIELD_DEFINITION);
}

static void check_owner(const struct seen *s, const struct kind *kind) {
    /* The job of an error that nothing catches says so in place of its element's ID. */
    bool hides_id = s->type == WG_VT_JOB && s->intent == WG_JOB_ERROR_THROWN && !s->record->caught;
    compare(s, definition_of(s), OF_PROCESS, "its process definition");
    /* A subscription that was closing when its element was migrated stays in the old process. */
    bool may_be_left = s->b->setup->changes_instances &&
                       s->type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION &&
                       s->intent == WG_PROCESS_SUBSCRIPTION_DELETED;
    compare(s, row_in(s, kind->holder),
            kind->shared & ~(hides_id ? F(ELEMENT_ID) : 0) & ~(may_be_left ? MIGRATED : 0),
            "its element instance");
    bool precedes_instance = s->type == WG_VT_VARIABLE && row_in(s, FIELD_SCOPE) == NULL &&
                             field(s, FIELD_SCOPE) == field(s, FIELD_INSTANCE);
    if (precedes_instance) {
        remember(s, judge_scope_add(s->rows, field(s, FIELD_SCOPE), sizeof(struct row)),
                 OF_INSTANCE);
    } else if (s->type == WG_VT_PROCESS && s->intent == WG_PROCESS_CREATED) {
        remember(s, judge_scope_add(s->rows, s->key, sizeof(struct row)), OF_PROCESS);
        demand(s, field(s, FIELD_DEFINITION) == s->key && field(s, FIELD_DEPLOYMENT) > 0,
               "wrong-owner", "creates a process without its own key or that of its deployment");
    }
}

static void migrated_event(const struct seen *s, struct row *row, const struct kind *kind) {
    bool is_element = s->type == WG_VT_PROCESS_INSTANCE;
    if (!is_element || s->intent == WG_PI_ELEMENT_MIGRATED) {
        row->until_migrated = digest(s, kind->constant & MIGRATED);
    }
    demand(s,
           row->constant == digest(s, kind->constant & ~MIGRATED) &&
               row->until_migrated == digest(s, kind->constant & MIGRATED),
           "field-changed", "changes a property that a migration must keep");
    if (s->type == WG_VT_JOB) {
        job_event(s, row);
    } else if (is_element && s->intent == WG_PI_ELEMENT_MIGRATED) {
        element_migrated(s, row);
    }
    if (is_element || s->type == WG_VT_INCIDENT) {
        check_paths(s, is_element ? row : row_in(s, FIELD_ELEMENT));
    }
}

static void check_event(const struct seen *s) {
    const struct kind *kind = &kinds[s->type];
    uint32_t intent = BIT(s->intent % 32);
    judge_weigh(s->b, RULE_RECORD_FIELDS);
    check_owner(s, kind);
    if ((kind->begins & intent) != 0) {
        if (s->type == WG_VT_PROCESS_INSTANCE) {
            element_begins(s);
        }
        struct row *added = judge_scope_add(s->rows, s->key, sizeof *added);
        added->constant = digest(s, kind->constant & ~MIGRATED);
        added->until_migrated = digest(s, kind->constant & MIGRATED);
    }
    struct row *row = kind->constant == 0 ? NULL : judge_scope_find(s->rows, s->key);
    if (row == NULL) {
        return;
    }
    if (judge_is_migrated_intent(s->type, s->intent)) {
        migrated_event(s, row, kind);
        return;
    }
    demand(s,
           row->constant == digest(s, kind->constant & ~MIGRATED) &&
               row->until_migrated == digest(s, kind->constant & MIGRATED), "field-changed",
           "differs from the event that created its entity in a property that cannot change");
    if (s->type == WG_VT_JOB) {
        job_event(s, row);
    } else if (s->type == WG_VT_INCIDENT) {
        incident_event(s);
    } else if (s->type == WG_VT_USER_TASK) {
        user_task_event(s, row);
    } else if (s->type == WG_VT_PROCESS_INSTANCE) {
        compare(s, row, F(ROOT), "its outermost caller");
    }
    row->intent = s->intent;
    bool is_caught = s->type == WG_VT_JOB && s->intent == WG_JOB_ERROR_THROWN && s->record->caught;
    if ((kind->ends & intent) != 0 || is_caught) {
        judge_scope_drop(s->rows, s->key);
    }
}

static void check_activated_job(void *ctx, uint64_t index, struct wg_bytes job) {
    struct seen *s = ctx;
    if (index < s->record->jobs) {
        s->key = s->entry->jobs[s->record->first_job + index];
        s->type = WG_VT_JOB;
        s->intent = JOB_ACTIVATED;
        judge_fields_read(job, &s->fields);
        check_event(s);
    }
}

static void check_record(struct seen *s, const struct judge_record *record) {
    s->record = record;
    s->key = record->key;
    s->type = record->value_type;
    s->intent = record->intent;
    if (s->type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION &&
        s->intent == WG_PROCESS_SUBSCRIPTION_CORRELATED) {
        /* Its value comes from the message's partition. */
        judge_scope_drop(s->rows, record->caught ? record->key : 0);
    } else if (s->type == WG_VT_JOB_BATCH && record->jobs > 0) {
        judge_fields_read(record->value, &s->fields);
        judge_array_items(s->fields.raw[FIELD_JOBS], check_activated_job, s);
    } else if (kinds[s->type].shared != 0) {
        judge_fields_read(record->value, &s->fields);
        check_event(s);
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s = {
        .b = b, .p = p, .rows = judge_state(b, RULE_RECORD_FIELDS, p - 1), .entry = entry};
    for (uint32_t i = 0; i < entry->count; i++) {
        if (entry->records[i].record_type == WG_EVENT) {
            check_record(&s, &entry->records[i]);
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_record_fields_rule = {
    .id = "record-fields",
    .demand = "An event names the process, version, instance, root instance, caller and paths of "
              "the element that it belongs to. The events of an element, job, user task, incident, "
              "timer or subscription repeat the properties that they do not set; a migration sets "
              "only the process and the element. A job's incident "
              "has the type and message of its failure, and is resolved only if the job has "
              "retries or is gone.",
    .scope = "Committed events in scenarios with a general BPMN process. Of an error message, the "
             "first 200 bytes are compared.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct judge_scopes),
    .release = release,
    .on = {.entry = on_entry},
};
