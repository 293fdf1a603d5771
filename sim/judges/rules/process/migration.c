/* Checker migration: the rule at the end says what it demands.
 *
 * Sound: a migration is the first command of its entry, and its own event ends it. So the log
 * before that entry is the state that it met. What an element instance holds is compared as a sum
 * of hashes of keys. That migrated events keep their other properties is left to record-fields.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 100 bytes per open element instance, and a map entry per timer and subscription. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/rule.h"

#define BIT(intent) (1u << (intent))

struct row {
    struct judge_scope scope;
    wg_key instance;
    uint64_t held;       /* its jobs, user tasks, incidents, timers, subscriptions and variables */
    uint64_t moved;      /* those that the last migration has moved or created */
    uint64_t subscribed; /* the events that it has subscribed to */
    uint64_t flows;      /* the targets of those that a migration has deleted and not yet taken */
    wg_position migrated;
    uint32_t opening; /* message subscriptions */
    uint8_t state;
    bool is_supported;
    bool may_refuse; /* for a reason that this checker does not follow */
};

struct migration {
    struct judge_scopes scopes;
    struct judge_map definitions; /* key -> hash of the process ID */
    struct judge_map events;      /* timer or subscription -> hash of its catch event's ID */
    struct judge_map opening;     /* message subscriptions */
    struct judge_map banned;
    struct judge_backlog backlog;
};

/* The mapping instructions, of which a large process has thousands. IDs are hashed. */
struct plan {
    struct judge_map targets; /* by source */
    struct judge_map sources; /* by target */
    uint64_t count;
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct migration *own;
    const struct judge_record *record;
    const struct judge_record *result; /* of the migration that is under way, or NULL */
    struct wg_bytes mappings;
    struct plan plan;
    wg_position began;
};

static void release(void *state) {
    struct migration *own = state;
    judge_scopes_free(&own->scopes);
    judge_map_free(&own->definitions);
    judge_map_free(&own->events);
    judge_map_free(&own->opening);
    judge_map_free(&own->banned);
}

static void demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    judge_weigh(s->b, RULE_MIGRATION);
    if (!holds) {
        judge_violate(s->b, RULE_MIGRATION, judge_reason(reason, s->record), SIM_BLAME_ENGINE, s->p,
                      -1, "record %lld %s (key %lld)", (long long)s->record->position, what,
                      (long long)s->record->key);
    }
}

static struct row *find(const struct seen *s, wg_key key) {
    return judge_scope_find(&s->own->scopes, key);
}

static uint64_t hash_in(struct wg_bytes value, const char *name) {
    return judge_text_hash(judge_text_in(value, name));
}

/* --- the plan --------------------------------------------------------------------------------- */

static void add_mapping(void *ctx, uint64_t index, struct wg_bytes mapping) {
    struct plan *plan = ctx;
    uint64_t source = hash_in(mapping, "sourceElementId");
    uint64_t target = hash_in(mapping, "targetElementId");
    judge_map_put(&plan->targets, source, target);
    judge_map_put(&plan->sources, target, source);
    (void)index;
    plan->count++;
}

/* 0 = it is not mapped. */
static uint64_t target_id_of(const struct seen *s, uint64_t source) {
    uint64_t target = 0;
    judge_map_get(&s->plan.targets, source, &target);
    return target;
}

static bool is_mapped_to(const struct seen *s, const struct sim_judge_element *target) {
    uint64_t source;
    return judge_map_get(&s->plan.sources, judge_text_hash(target->id), &source);
}

/* --- the result that is due ------------------------------------------------------------------- */

struct verdict {
    const struct seen *s;
    uint64_t source, target; /* hashes of the process IDs */
    bool has_wrong_id, must_refuse, may_refuse;
};

static const struct sim_judge_element *element_of(const struct verdict *v, uint64_t process,
                                                  uint64_t id, bool body) {
    return judge_element_named(v->s->b, &v->s->own->scopes, process, id, body);
}

static const struct sim_judge_element *target_of(const struct verdict *v,
                                                 const struct sim_judge_element *e) {
    uint64_t id = e->parent == NULL ? v->target : target_id_of(v->s, judge_text_hash(e->id));
    return element_of(v, v->target, id, e->body);
}

static void check_ids(void *ctx, uint64_t index, struct wg_bytes mapping) {
    struct verdict *v = ctx;
    uint64_t source = hash_in(mapping, "sourceElementId");
    (void)index;
    v->has_wrong_id |=
        element_of(v, v->source, source, false) == NULL ||
        element_of(v, v->target, hash_in(mapping, "targetElementId"), false) == NULL;
}

/* A new subscription may be impossible, and two events may have the same target. */
static void judge_events(struct verdict *v, const struct sim_judge_element *from,
                         const struct sim_judge_element *to) {
    int32_t difference = 0;
    for (const struct sim_judge_element *e = from->first_event; e != NULL; e = e->next_event) {
        const struct sim_judge_element *target = target_of(v, e);
        v->must_refuse |= target != NULL && (target->holder != to || target->type != e->type);
        difference += target != NULL;
    }
    for (const struct sim_judge_element *e = to->first_event; e != NULL; e = e->next_event) {
        v->may_refuse |= !is_mapped_to(v->s, e);
        difference -= is_mapped_to(v->s, e);
    }
    v->may_refuse |= difference != 0;
}

static void judge_element(struct verdict *v, const struct row *row) {
    const struct sim_judge_element *from = row->scope.element, *to = target_of(v, from);
    if (!row->is_supported || to == NULL || to->type != from->type ||
        to->loop.is_sequential != from->loop.is_sequential ||
        (from->parent != NULL && to->parent != target_of(v, from->parent))) {
        v->must_refuse = true;
        return;
    }
    v->must_refuse |= row->state == WG_PI_ELEMENT_TERMINATING;
    v->may_refuse |=
        row->may_refuse || row->opening > 0 || from->body || row->state != WG_PI_ELEMENT_ACTIVATED;
    judge_events(v, from, to);
}

static uint32_t due_result(const struct seen *s) {
    const struct migration *own = s->own;
    wg_key key = judge_key_in(s->result->value, "processInstanceKey");
    wg_key definition = judge_key_in(s->result->value, "targetProcessDefinitionKey");
    const struct row *instance = find(s, key);
    struct verdict v = {.s = s};
    uint64_t ignored;
    if (instance == NULL || instance->instance != key ||
        judge_map_get(&own->banned, (uint64_t)key, &ignored)) {
        return JUDGE_REJECTED(NOT_FOUND);
    }
    if (!judge_map_get(&own->definitions, (uint64_t)definition, &v.target)) {
        bool may_be_inherited = s->p > judge_initial_partitions(s->b);
        return may_be_inherited ? UINT32_MAX : JUDGE_REJECTED(NOT_FOUND);
    }
    v.source = judge_text_hash(instance->scope.element->process);
    judge_array_items(s->mappings, check_ids, &v);
    if (v.has_wrong_id || s->plan.targets.count < s->plan.count) { /* or a source is repeated */
        return JUDGE_REJECTED(INVALID_ARGUMENT);
    }
    v.may_refuse = own->backlog.last_deferred > s->result->source || own->banned.count > 0;
    for (uint32_t i = 0; i < own->scopes.rows.count; i++) {
        const struct row *row = sim_slab_at(&own->scopes.rows, i);
        if (row->scope.key != 0 && row->instance == key) {
            judge_element(&v, row);
        }
    }
    return (v.must_refuse ? 0 : JUDGE_ACCEPTED) |
           (v.must_refuse || v.may_refuse ? JUDGE_REJECTED(INVALID_STATE) : 0);
}

/* --- elements --------------------------------------------------------------------------------- */

static bool is_supported(struct wg_bytes type) {
    static const char *const types[] = {"PROCESS",
                                        "SUB_PROCESS",
                                        "EVENT_SUB_PROCESS",
                                        "CALL_ACTIVITY",
                                        "SERVICE_TASK",
                                        "USER_TASK",
                                        "RECEIVE_TASK",
                                        "SEND_TASK",
                                        "SCRIPT_TASK",
                                        "BUSINESS_RULE_TASK",
                                        "MULTI_INSTANCE_BODY",
                                        "EXCLUSIVE_GATEWAY",
                                        "EVENT_BASED_GATEWAY",
                                        "INTERMEDIATE_CATCH_EVENT"};
    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        if (type.len == strlen(types[i]) && memcmp(type.ptr, types[i], type.len) == 0) {
            return true;
        }
    }
    return false;
}

static bool names_target(const struct seen *s) {
    return judge_key_in(s->record->value, "processDefinitionKey") ==
           judge_key_in(s->result->value, "targetProcessDefinitionKey");
}

static void element_migrated(const struct seen *s, struct row *row) {
    const struct sim_judge_element *from = row->scope.element;
    demand(s, row->migrated < s->began, "migrated-twice", "migrates an element instance again");
    if (s->record->intent == WG_PI_ELEMENT_MIGRATED) {
        uint64_t id = target_id_of(s, judge_text_hash(from->id));
        demand(s,
               row->instance == s->result->key && names_target(s) &&
                   (from->parent == NULL || id == hash_in(s->record->value, "elementId")),
               "wrong-target", "migrates an element instance against the plan");
    }
    judge_scope_migrate(s->b, &s->own->scopes, s->record);
    row->migrated = s->record->position;
    row->moved = row->subscribed = 0;
}

static void flow_event(const struct seen *s) {
    const struct sim_judge_element *flow = judge_element_of(s->b, &s->own->scopes, s->record);
    struct row *scope = find(s, judge_key_in(s->record->value, "flowScopeKey"));
    uint64_t id = judge_text_hash(flow->id);
    if (scope == NULL) {
        return;
    }
    scope->may_refuse |= flow->leads_to != NULL && flow->leads_to->entry > SIM_ENTERED_BY_ONE;
    if (s->record->intent == WG_PI_SEQUENCE_FLOW_DELETED) {
        demand(s, s->result != NULL, "migrated-without-command", "is part of no migration");
        scope->flows += target_id_of(s, id);
    } else if (s->result != NULL) {
        scope->flows -= id;
    }
}

static void element_event(const struct seen *s) {
    struct judge_scopes *scopes = &s->own->scopes;
    uint8_t intent = s->record->intent;
    struct row *row = find(s, s->record->key);
    if (intent == WG_PI_SEQUENCE_FLOW_TAKEN || intent == WG_PI_SEQUENCE_FLOW_DELETED) {
        flow_event(s);
    } else if (intent == WG_PI_ELEMENT_ACTIVATING) {
        row = judge_scope_begin(s->b, scopes, s->record, sizeof *row);
        row->instance = s->record->instance;
        row->is_supported = is_supported(judge_text_in(s->record->value, "bpmnElementType"));
        row->state = intent;
    } else if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        judge_scope_drop(scopes, s->record->key);
        judge_map_remove(&s->own->banned, (uint64_t)s->record->key);
    } else if (row != NULL && intent < WG_PI_ELEMENT_MIGRATED) {
        row->state = intent;
    } else if (row != NULL && s->result != NULL) {
        element_migrated(s, row);
    }
}

/* --- what they hold --------------------------------------------------------------------------- */

static const struct kind {
    const char *holder, *event; /* properties */
    uint32_t opens, closes, closes_if_caught;
} kinds[UINT8_MAX + 1] = {
    [WG_VT_VARIABLE] = {"scopeKey", NULL, BIT(WG_VARIABLE_CREATED), 0, 0},
    [WG_VT_JOB] = {"elementInstanceKey", NULL, BIT(WG_JOB_CREATED),
                   BIT(WG_JOB_COMPLETED) | BIT(WG_JOB_CANCELED), BIT(WG_JOB_ERROR_THROWN)},
    [WG_VT_USER_TASK] = {"elementInstanceKey", NULL, BIT(WG_USER_TASK_CREATING),
                         BIT(WG_USER_TASK_COMPLETED) | BIT(WG_USER_TASK_CANCELED), 0},
    [WG_VT_INCIDENT] = {"elementInstanceKey", NULL, BIT(WG_INCIDENT_CREATED),
                        BIT(WG_INCIDENT_RESOLVED), 0},
    [WG_VT_TIMER] = {"elementInstanceKey", "targetElementId", BIT(WG_TIMER_CREATED),
                     BIT(WG_TIMER_TRIGGERED) | BIT(WG_TIMER_CANCELED), 0},
    [WG_VT_SIGNAL_SUBSCRIPTION] = {"catchEventInstanceKey", "catchEventId",
                                   BIT(WG_SIGNAL_SUBSCRIPTION_CREATED),
                                   BIT(WG_SIGNAL_SUBSCRIPTION_DELETED), 0},
    [WG_VT_PROCESS_MESSAGE_SUBSCRIPTION] = {"elementInstanceKey", "elementId",
                                            BIT(WG_PROCESS_SUBSCRIPTION_CREATING),
                                            BIT(WG_PROCESS_SUBSCRIPTION_DELETING),
                                            BIT(WG_PROCESS_SUBSCRIPTION_CORRELATED)},
};

static void catch_event(const struct seen *s, struct row *row, uint64_t id, bool opens,
                        bool closes) {
    uint64_t key = (uint64_t)s->record->key, before = 0;
    judge_map_get(&s->own->events, key, &before);
    if (s->result != NULL && !opens) {
        demand(s, target_id_of(s, before) == (closes ? 0 : id), "wrong-catch-event",
               "closes or migrates a timer or subscription against the plan");
    }
    row->subscribed += opens ? id : 0;
    if (closes) {
        judge_map_remove(&s->own->events, key);
    } else {
        judge_map_put(&s->own->events, key, id);
    }
}

static void held_event(const struct seen *s, const struct kind *kind) {
    const struct judge_record *record = s->record;
    uint32_t intent = BIT(record->intent % 32);
    bool opens = (kind->opens & intent) != 0;
    bool closes = ((kind->closes | (record->caught ? kind->closes_if_caught : 0)) & intent) != 0;
    bool moves = judge_is_migrated_intent(record->value_type, record->intent);
    wg_key holder = judge_key_in(record->value, kind->holder);
    bool is_early = record->value_type == WG_VT_VARIABLE && opens; /* before its instance */
    struct row *row =
        is_early ? judge_scope_add(&s->own->scopes, holder, sizeof *row) : find(s, holder);
    if (record->value_type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION && row != NULL && !moves) {
        row->opening += (uint32_t)opens - judge_map_remove(&s->own->opening, (uint64_t)record->key);
        if (opens) {
            judge_map_put(&s->own->opening, (uint64_t)record->key, 1);
        }
    }
    if (row == NULL || !(opens || closes || moves)) {
        return;
    }
    uint64_t share = judge_spread(record->key, 0);
    row->held += opens ? share : closes ? 0 - share : 0;
    row->moved += closes ? 0 : share;
    if (kind->event != NULL) {
        catch_event(s, row, hash_in(record->value, kind->event), opens, closes);
    }
    if (moves && record->value_type == WG_VT_VARIABLE) {
        struct wg_bytes value = {NULL, 0};
        judge_map_bytes(record->value, "value", &value);
        demand(s, value.len == 1 && value.ptr[0] == 0xC0, "value-repeated",
               "migrates a variable with another value than null");
    }
}

/* --- the end of a migration ------------------------------------------------------------------- */

static uint64_t new_events(const struct seen *s, const struct row *row) {
    uint64_t sum = 0;
    bool is_interrupted = false;
    for (uint32_t i = 0; i < s->own->scopes.rows.count; i++) {
        const struct judge_scope *child = sim_slab_at(&s->own->scopes.rows, i);
        is_interrupted |=
            child->key != 0 && child->around == row->scope.key && child->element->interrupts;
    }
    for (const struct sim_judge_element *e = row->scope.element->first_event; e != NULL;
         e = e->next_event) {
        bool subscribes = e->event.on >= SIM_ON_TIMER && e->event.on <= SIM_ON_SIGNAL &&
                          !(e->event.starts && is_interrupted);
        sum += subscribes && !is_mapped_to(s, e) ? judge_text_hash(e->id) : 0;
    }
    return row->state == WG_PI_ELEMENT_ACTIVATED ? sum : 0;
}

static bool is_called_by(const struct seen *s, const struct row *row, wg_key instance) {
    while (row != NULL && row->instance != instance) {
        const struct row *process = find(s, row->instance);
        row = process == NULL ? NULL : find(s, process->scope.caller);
    }
    return row != NULL;
}

/* ANCESTOR_MIGRATED came with the same version as the identity setup. */
static void migration_ends(const struct seen *s) {
    for (uint32_t i = 0; i < s->own->scopes.rows.count; i++) {
        const struct row *row = sim_slab_at(&s->own->scopes.rows, i);
        bool has_event = row->migrated >= s->began;
        if (row->scope.key != 0 && row->instance == s->result->key) {
            demand(s, has_event, "element-left-behind",
                   "ends a migration that has left out an element instance");
            demand(s, !has_event || row->moved == row->held, "entity-left-behind",
                   "ends a migration that has left out a job, user task, incident, timer, "
                   "subscription or variable");
            demand(s, row->flows == 0, "flow-not-moved",
                   "ends a migration that has not moved a taken sequence flow as planned");
            demand(s, !has_event || row->subscribed == new_events(s, row), "wrong-subscriptions",
                   "ends a migration without subscribing to exactly the new catch events");
        } else if (row->scope.key != 0 && is_called_by(s, row, s->result->key)) {
            demand(
                s, has_event || !s->b->setup->identity_setup, "called-instance-not-told",
                "ends a migration without ANCESTOR_MIGRATED for an element of a called instance");
        }
    }
}

static void other_event(struct seen *s) {
    const struct judge_record *record = s->record;
    uint8_t type = record->value_type, intent = record->intent;
    if (type == WG_VT_PROCESS && intent == WG_PROCESS_CREATED) {
        judge_map_put(&s->own->definitions, (uint64_t)record->key,
                      hash_in(record->value, "bpmnProcessId"));
    } else if (type == WG_VT_PROCESS) {
        judge_map_remove(&s->own->definitions, (uint64_t)record->key);
    } else if (type == WG_VT_ERROR && record->instance > 0) {
        judge_map_put(&s->own->banned, (uint64_t)record->instance, 1);
    } else if ((type == WG_VT_COMPENSATION_SUBSCRIPTION && intent == WG_COMPENSATION_CREATED) ||
               type == WG_VT_MESSAGE_START_EVENT_SUBSCRIPTION) {
        wg_key key = judge_key_in(record->value, "processInstanceKey");
        struct row *instance =
            key > 0 ? judge_scope_add(&s->own->scopes, key, sizeof *instance) : NULL;
        if (instance != NULL) {
            instance->may_refuse = true;
        }
    } else if (record == s->result) {
        migration_ends(s);
        s->result = NULL;
    }
}

static void __attribute__((noinline))
check_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct seen s = {.b = b, .p = p, .own = judge_state(b, RULE_MIGRATION, p - 1)};
    s.record = s.result = judge_result_in(entry, WG_VT_PROCESS_INSTANCE_MIGRATION);
    if (s.result != NULL) {
        bool is_accepted = s.result->record_type == WG_EVENT;
        s.began = entry->records[0].position;
        s.mappings = judge_raw_in(s.result->value, "mappingInstructions");
        judge_array_items(s.mappings, add_mapping, &s.plan);
        demand(&s, judge_is_due_result(s.result, due_result(&s)), "wrong-result",
               is_accepted ? "accepts a migration that must be rejected"
                           : "rejects a migration that is valid, or for another reason");
        demand(&s, is_accepted || entry->count == 1, "partly-migrated",
               "rejects a migration that has other results");
    }
    for (s.record = entry->records; s.record < entry->records + entry->count; s.record++) {
        judge_backlog_note(&s.own->backlog, s.record);
        if (s.record->record_type != WG_EVENT) {
            continue;
        }
        if (judge_is_migrated_intent(s.record->value_type, s.record->intent)) {
            demand(&s, s.result != NULL, "migrated-without-command", "is part of no migration");
        }
        if (s.record->value_type == WG_VT_PROCESS_INSTANCE) {
            element_event(&s);
        } else if (kinds[s.record->value_type].holder != NULL) {
            held_event(&s, &kinds[s.record->value_type]);
        } else {
            other_event(&s);
        }
    }
    judge_map_free(&s.plan.targets);
    judge_map_free(&s.plan.sources);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->setup->changes_instances && entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_migration_rule = {
    .id = "migration",
    .demand =
        "A migration moves every element instance to the element that its plan names, with all of "
        "its jobs, user tasks, incidents, variables and paths that wait at a join. Timers and "
        "subscriptions of mapped events "
        "are migrated, the others are closed, and new events are subscribed to. Since 8.8, every "
        "element of a called instance gets ANCESTOR_MIGRATED. A migration is rejected as a whole, "
        "with the documented type, if the instance, the target or an element does not exist, a "
        "source is mapped twice, or an active element is unsupported or unmapped, or would change "
        "its type or flow scope or lose a mapped event.",
    .scope =
        "Scenarios with `migrations` or `modifications`. A valid plan may also be rejected while "
        "the engine has commands left or an instance is banned, and if the instance has an element "
        "in a transition, a loop, a path at a join, a compensation, a subscription that is being "
        "opened or new catch events, or was started by a message.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct migration),
    .release = release,
    .on = {.entry = on_entry},
};
