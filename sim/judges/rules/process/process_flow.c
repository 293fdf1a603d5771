/* Judge process-flow: the rule at the end says what it demands.
 *
 * Sound: events stand in the order in which they changed the state. Waiting is checked only when
 * every command that the engine wrote for an instance has had its turn. Evidence: committed
 * records with their values; flows and joins of the scenario's models. Memory: about 100 bytes per
 * open element instance. */
#include "sim/base/memory.h"
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

#include <stdlib.h>

struct row {
    struct judge_scope scope;
    wg_key instance;
    wg_position began, changed; /* of a process instance: when a variable was last updated */
    uint32_t children, waits;   /* a call's instance is a child */
    uint32_t work;              /* of its waits: jobs and incidents */
    uint32_t handlers;          /* of a compensation throw event: the active ones */
    uint32_t flows, parked;     /* taken and not used up; of those, into parallel joins */
    uint8_t state;
    bool interrupted, banned, contains;
    bool is_changing; /* its user task is in a transition */
    bool has_thrown;  /* its job has thrown an error that was caught */
};

struct process_flow {
    struct judge_scopes scopes;
    struct judge_map tokens; /* scope and flow -> count */
    struct judge_map open;   /* scope and element -> count of its open instances */
    struct judge_map wanted; /* process instances that a client or an event has asked for */
    struct judge_map throwers; /* compensation handler instance -> its throw event instance */
    uint32_t wanted_count;
    wg_position asked, answered;
    wg_time next_check; /* WG_TIME_NEVER once something stuck was reported */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct process_flow *own;
    const struct judge_entry *entry;
    const struct judge_record *record;
};

static void release(void *state) {
    struct process_flow *own = state;
    judge_scopes_free(&own->scopes);
    judge_map_free(&own->tokens);
    judge_map_free(&own->open);
    judge_map_free(&own->wanted);
    judge_map_free(&own->throwers);
}

static bool demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    if (!holds) {
        judge_violate(s->b, RULE_PROCESS_FLOW, judge_reason(reason, s->record), SIM_BLAME_ENGINE,
                      s->p, -1, "record %lld %s (key %lld)", (long long)s->record->position, what,
                      (long long)s->record->key);
    }
    return holds;
}

static struct row *find(const struct seen *s, wg_key key) {
    return judge_scope_find(&s->own->scopes, key);
}

static uint64_t token_of(const struct seen *s, const struct row *scope,
                         const struct sim_judge_element *flow) {
    return judge_spread(flow - s->b->setup->elements, judge_spread(scope->scope.key, 0));
}

/* Adds 1 or -1; false: there was none to take. */
static bool move_token(const struct seen *s, struct row *scope,
                       const struct sim_judge_element *flow, int32_t change) {
    uint64_t key = token_of(s, scope, flow);
    uint64_t count = 0;
    if (!judge_map_get(&s->own->tokens, key, &count) && change < 0) {
        return false;
    }
    count += (uint64_t)change;
    if (count == 0) {
        judge_map_remove(&s->own->tokens, key);
    } else {
        judge_map_put(&s->own->tokens, key, count);
    }
    scope->flows += (uint32_t)change;
    scope->parked += flow->leads_to->entry == SIM_ENTERED_BY_ALL ? (uint32_t)change : 0;
    return true;
}

static bool has_token(const struct seen *s, const struct row *scope,
                      const struct sim_judge_element *flow) {
    uint64_t count;
    return judge_map_get(&s->own->tokens, token_of(s, scope, flow), &count);
}

/* Adds 1, -1 or 0, and returns the sum. Only elements of general processes are counted. */
static uint64_t count_open(const struct seen *s, const struct row *scope,
                           const struct sim_judge_element *e, int32_t change) {
    if (e->parent == NULL) {
        return 0;
    }
    uint64_t key = token_of(s, scope, e), count = 0;
    judge_map_get(&s->own->open, key, &count);
    count += (uint64_t)change;
    if (count == 0) {
        judge_map_remove(&s->own->open, key);
    } else {
        judge_map_put(&s->own->open, key, count);
    }
    return count;
}

enum { TO_EMPTY_FLOW = 1, TO_TAKEN_FLOW = 2 };

/* Which incoming flows of a gateway can be reached from each element. */
struct upstream {
    const struct sim_judge_element *all, *gateway;
    uint32_t *found, count; /* an element is there once for each of its marks */
    uint8_t *marks;
};

static void mark_element(struct upstream *up, const struct sim_judge_element *e, uint8_t mark) {
    if (e != NULL && e != up->gateway && (up->marks[e - up->all] & mark) == 0) {
        up->marks[e - up->all] |= mark;
        up->found[up->count++] = (uint32_t)(e - up->all);
    }
}

static void mark_upstream(struct upstream *up, const struct sim_judge_element *from, uint8_t mark) {
    uint32_t next = up->count;
    for (mark_element(up, from, mark); next < up->count; next++) {
        const struct sim_judge_element *e = &up->all[up->found[next]];
        mark_element(up, e->source != NULL ? e->source : e->holder, mark);
        for (const struct sim_judge_element *in = e->first_in; in != NULL; in = in->next_in) {
            mark_element(up, in, mark);
        }
    }
}

/* Whether the scope holds more than the tokens at the gateway. */
static bool has_other_paths(const struct seen *s, const struct row *scope,
                            const struct sim_judge_element *gateway) {
    uint32_t come = 0;
    for (const struct sim_judge_element *in = gateway->first_in; in != NULL; in = in->next_in) {
        come += has_token(s, scope, in);
    }
    return scope->flows != come || scope->children > 0;
}

/* As BPMN defines it: a path that can also reach a taken flow belongs to the next round. */
static bool __attribute__((noinline)) must_wait(const struct seen *s, const struct row *scope,
                                                const struct sim_judge_element *gateway) {
    if (!has_other_paths(s, scope, gateway)) {
        return false;
    }
    size_t count = s->b->setup->element_count;
    struct upstream up = {.all = s->b->setup->elements,
                          .gateway = gateway,
                          .found = sim_must_alloc(2 * count * sizeof *up.found),
                          .marks = sim_must_zeros(count)};
    bool waits = false;
    for (const struct sim_judge_element *in = gateway->first_in; in != NULL; in = in->next_in) {
        mark_upstream(&up, in, has_token(s, scope, in) ? TO_TAKEN_FLOW : TO_EMPTY_FLOW);
    }
    for (uint32_t i = 0; i < up.count && !waits; i++) {
        const struct sim_judge_element *e = &up.all[up.found[i]];
        waits = up.marks[up.found[i]] == TO_EMPTY_FLOW &&
                (has_token(s, scope, e) || count_open(s, scope, e, 0) > 0);
    }
    free(up.found);
    free(up.marks);
    return waits;
}

static void use_flows(const struct seen *s, struct row *scope, const struct sim_judge_element *e) {
    uint32_t all = 0, come = 0;
    demand(s, e->entry != SIM_ENTERED_BY_SOME || !must_wait(s, scope, e), "joined-too-early",
           "activates an inclusive gateway while another path may still reach it");
    for (const struct sim_judge_element *flow = e->first_in; flow != NULL; flow = flow->next_in) {
        all++;
        come += (come == 0 || e->entry != SIM_ENTERED_BY_ONE) && move_token(s, scope, flow, -1);
    }
    demand(s,
           come >= (e->entry == SIM_ENTERED_BY_ALL ? all : 1) ||
               judge_is_part_of(s->entry, s->record, WG_VT_PROCESS_INSTANCE_MODIFICATION),
           "activated-without-flows",
           "activates an element although its incoming sequence flows were not taken");
}

static bool take_wanted(struct process_flow *own, wg_key instance) {
    uint64_t ignored;
    bool wanted = judge_map_get(&own->wanted, (uint64_t)instance, &ignored);
    judge_map_remove(&own->wanted, (uint64_t)instance);
    own->wanted_count -= wanted;
    return wanted;
}

/* Adds 1 or -1 if the record is that of a compensation handler. */
static void count_handler(const struct seen *s, const struct sim_judge_element *e, int32_t change) {
    uint64_t key = 0;
    if (e->compensation.is_handler &&
        judge_map_get(&s->own->throwers, (uint64_t)s->record->key, &key) &&
        find(s, (wg_key)key) != NULL) {
        find(s, (wg_key)key)->handlers += (uint32_t)change;
    }
}

static void compensation_event(const struct seen *s) {
    wg_key handler = judge_key_in(s->record->value, "compensationHandlerInstanceKey");
    if (s->record->intent != WG_COMPENSATION_TRIGGERED) {
        judge_map_remove(&s->own->throwers, (uint64_t)handler);
    } else if (handler > 0) {
        judge_map_put(&s->own->throwers, (uint64_t)handler,
                      (uint64_t)judge_key_in(s->record->value, "throwEventInstanceKey"));
    }
}

static void begins(const struct seen *s) {
    struct row *row = judge_scope_begin(s->b, &s->own->scopes, s->record, sizeof *row);
    const struct sim_judge_element *e = row->scope.element;
    row->state = WG_PI_ELEMENT_ACTIVATING;
    row->instance = s->record->instance;
    row->began = s->record->position;
    if (row->scope.around < 0 && row->scope.caller < 0) {
        demand(s, take_wanted(s->own, row->instance), "instance-not-requested",
               "starts an instance that nothing requested");
        return;
    }
    struct row *outer = find(s, row->scope.around < 0 ? row->scope.caller : row->scope.around);
    if (!demand(s, outer != NULL && outer->state == WG_PI_ELEMENT_ACTIVATED && !outer->interrupted,
                "scope-not-active", "activates an element in a scope that is not active")) {
        return;
    }
    if (e->entry != SIM_ENTERED_BY_EVENT) {
        use_flows(s, outer, e);
    } else if (e->interrupts || row->scope.around < 0) {
        demand(s, outer->children == 0, "not-alone-in-scope",
               "activates a start event or an interrupting element while other elements of its "
               "scope are active");
        outer->interrupted = true;
    }
    outer->children++;
    count_open(s, outer, e, 1);
    count_handler(s, e, 1);
    outer->contains = true;
}

static void ends(const struct seen *s, const struct row *row) {
    const struct sim_judge_element *e = row->scope.element;
    struct row *outer = find(s, row->scope.around < 0 ? row->scope.caller : row->scope.around);
    bool completes = s->record->intent == WG_PI_ELEMENT_COMPLETED;
    judge_weigh(s->b, RULE_PROCESS_FLOW);
    demand(s, row->children == 0, "ended-before-children",
           "ends an element before its children or called instances have ended");
    demand(s, row->waits == 0, "ended-while-waiting",
           "ends an element whose job, timer, subscription or incident is open");
    demand(s, !completes || row->flows == 0 || row->interrupted, "completed-with-pending-flow",
           "completes a scope in which a sequence flow is still pending");
    if (outer != NULL) {
        outer->children--;
        count_open(s, outer, e, -1);
        count_handler(s, e, -1);
        outer->interrupted |= completes && e->interrupts;
        if (completes && e->leads_to != NULL) {
            move_token(s, outer, e, 1);
        }
    }
    judge_scope_drop(&s->own->scopes, s->record->key);
}

static void element_event(const struct seen *s) {
    uint8_t intent = s->record->intent;
    if (intent == WG_PI_SEQUENCE_FLOW_TAKEN || intent == WG_PI_SEQUENCE_FLOW_DELETED) {
        const struct sim_judge_element *flow = judge_element_of(s->b, &s->own->scopes, s->record);
        struct row *scope = find(s, judge_key_in(s->record->value, "flowScopeKey"));
        if (demand(s, scope != NULL, "flow-without-scope",
                   "takes a sequence flow outside any open scope") && flow->leads_to != NULL) {
            demand(s, move_token(s, scope, flow, intent == WG_PI_SEQUENCE_FLOW_TAKEN ? 1 : -1),
                   "flow-not-pending", "deletes a sequence flow that is not pending");
        }
        return;
    }
    if (intent == WG_PI_ELEMENT_ACTIVATING) {
        begins(s);
        return;
    }
    struct row *row = find(s, s->record->key);
    if (!demand(s,
                row != NULL && (intent == WG_PI_ELEMENT_TERMINATING ? row->state < intent
                                                                    : row->state + 1 == intent),
                "lifecycle-out-of-order", "is out of order in its element's lifecycle")) {
        return;
    }
    row->state = intent;
    if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        ends(s, row);
    }
}

#define BIT(intent) (1u << (intent))

static const struct wait {
    const char *holder;
    uint32_t opens, closes, closes_if_caught;
} waits[UINT8_MAX + 1] = {
    [WG_VT_JOB] = {"elementInstanceKey", BIT(WG_JOB_CREATED),
                   BIT(WG_JOB_COMPLETED) | BIT(WG_JOB_CANCELED), BIT(WG_JOB_ERROR_THROWN)},
    [WG_VT_USER_TASK] = {"elementInstanceKey", BIT(WG_USER_TASK_CREATING),
                         BIT(WG_USER_TASK_COMPLETED) | BIT(WG_USER_TASK_CANCELED), 0},
    [WG_VT_TIMER] = {"elementInstanceKey", BIT(WG_TIMER_CREATED),
                     BIT(WG_TIMER_TRIGGERED) | BIT(WG_TIMER_CANCELED), 0},
    [WG_VT_INCIDENT] = {"elementInstanceKey", BIT(WG_INCIDENT_CREATED), BIT(WG_INCIDENT_RESOLVED),
                        0},
    [WG_VT_PROCESS_MESSAGE_SUBSCRIPTION] = {"elementInstanceKey",
                                            BIT(WG_PROCESS_SUBSCRIPTION_CREATING),
                                            BIT(WG_PROCESS_SUBSCRIPTION_DELETING),
                                            BIT(WG_PROCESS_SUBSCRIPTION_CORRELATED)},
    [WG_VT_SIGNAL_SUBSCRIPTION] = {"catchEventInstanceKey", BIT(WG_SIGNAL_SUBSCRIPTION_CREATED),
                                   BIT(WG_SIGNAL_SUBSCRIPTION_DELETED), 0},
};

static void wait_event(const struct seen *s, const struct wait *wait) {
    uint32_t intent = BIT(s->record->intent % 32);
    bool opens = (wait->opens & intent) != 0;
    bool closes = ((wait->closes | (s->record->caught ? wait->closes_if_caught : 0)) & intent) != 0;
    uint8_t type = s->record->value_type;
    wg_key holder = opens || closes || type == WG_VT_USER_TASK
                        ? judge_key_in(s->record->value, wait->holder)
                        : -1;
    struct row *row = find(s, holder);
    if (holder < 0 ||
        !demand(s, row != NULL, "element-not-open", "does not belong to an open element")) {
        return;
    }
    uint32_t change = (uint32_t)opens - (uint32_t)closes;
    row->waits += change;
    row->has_thrown |= type == WG_VT_JOB && s->record->caught;
    if (type == WG_VT_JOB || type == WG_VT_INCIDENT) {
        row->work += change;
    } else if (type == WG_VT_USER_TASK) {
        enum judge_task_step step = judge_task_event(s->record->intent).step;
        row->is_changing = step == JUDGE_BEGINS || step == JUDGE_CORRECTS;
    }
}

static void other_event(const struct seen *s) {
    const struct judge_record *record = s->record;
    bool starts = record->value_type == WG_VT_PROCESS_INSTANCE_CREATION ||
                  (record->value_type == WG_VT_PROCESS_EVENT &&
                   record->intent == WG_PROCESS_EVENT_TRIGGERING &&
                   find(s, judge_key_in(record->value, "scopeKey")) == NULL);
    bool updates = record->value_type == WG_VT_VARIABLE && record->intent == WG_VARIABLE_UPDATED;
    if (!starts && !updates && record->value_type != WG_VT_ERROR) {
        return;
    }
    wg_key key = judge_key_in(record->value, "processInstanceKey");
    struct row *instance = find(s, key);
    if (starts) {
        judge_map_put(&s->own->wanted, (uint64_t)key, 1);
        s->own->wanted_count++;
    } else if (instance != NULL) {
        instance->changed = record->position;
        instance->banned |= !updates;
    } else if (!updates) {
        take_wanted(s->own, key); /* banned before it began */
    }
}

static void migrated(const struct seen *s) {
    const struct row *row =
        s->record->value_type == WG_VT_PROCESS_INSTANCE ? find(s, s->record->key) : NULL;
    const struct row *outer = row == NULL ? NULL : find(s, row->scope.around);
    if (outer != NULL) {
        count_open(s, outer, row->scope.element, -1);
    }
    judge_scope_migrate(s->b, &s->own->scopes, s->record);
    if (outer != NULL) {
        count_open(s, outer, row->scope.element, 1);
    }
    if (row != NULL && s->record->intent == WG_PI_ELEMENT_MIGRATED) {
        demand(s, row->flows == 0 || row->interrupted, "migrated-with-pending-flow",
               "migrates a scope in which a sequence flow is still pending");
    }
}

/* A modification activates an element as if the flows that it needs had been taken. */
static void activation(void *ctx, uint64_t index, struct wg_bytes instruction) {
    const struct seen *s = ctx;
    struct row *scope = find(s, judge_last_key_in(instruction, "ancestorScopeKeys"));
    const struct sim_judge_element *e =
        scope == NULL ? NULL
                      : judge_activated_element(s->b, &s->own->scopes, scope->scope.element,
                                                judge_text_in(instruction, "elementId"));
    (void)index;
    for (const struct sim_judge_element *flow = e == NULL ? NULL : e->first_in; flow != NULL;
         flow = flow->next_in) {
        if (e->entry == SIM_ENTERED_BY_ALL || flow->next_in == NULL) {
            move_token(s, scope, flow, 1);
        }
    }
}

/* If a called instance is banned before it begins, its caller waits for ever. */
static void note_failed_call(const struct seen *s) {
    const struct judge_record *record = s->record;
    if (record->value_type == WG_VT_PROCESS_INSTANCE && record->intent == WG_PI_ACTIVATE_ELEMENT &&
        record->key == record->instance &&
        (record->rejection == WG_REJECT_PROCESSING_ERROR ||
         record->rejection == WG_REJECT_EXCEEDED_BATCH_RECORD_SIZE)) {
        struct row *caller = find(s, judge_key_in(record->value, "parentElementInstanceKey"));
        if (caller != NULL) {
            caller->banned = true;
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    for (uint32_t i = 0; entry->values != NULL && i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        struct seen s = {b, p, judge_state(b, RULE_PROCESS_FLOW, p - 1), entry, record};
        s.own->answered = record->source > s.own->answered ? record->source : s.own->answered;
        if (record->record_type == WG_REJECTION) {
            note_failed_call(&s);
        } else if (record->record_type == WG_COMMAND) {
            bool later = record->source > 0 && !record->skip;
            s.own->asked = later ? record->position : s.own->asked;
        } else if (judge_is_migrated_intent(record->value_type, record->intent)) {
            migrated(&s);
        } else if (record->value_type == WG_VT_PROCESS_INSTANCE) {
            element_event(&s);
        } else if (waits[record->value_type].holder != NULL) {
            wait_event(&s, &waits[record->value_type]);
        } else if (record->value_type == WG_VT_COMPENSATION_SUBSCRIPTION) {
            compensation_event(&s);
        } else if (record->value_type == WG_VT_PROCESS_INSTANCE_MODIFICATION) {
            judge_array_items(judge_raw_in(record->value, "activateInstructions"), activation, &s);
        } else {
            other_event(&s);
        }
    }
}

/* The checker ad-hoc-sub-processes knows when one with inner instances has to go on. */
static bool awaits_instruction(const struct row *row) {
    const struct sim_judge_element *e = row->scope.element;
    return e->role == SIM_AS_AD_HOC && row->state == WG_PI_ELEMENT_ACTIVATED &&
           !row->interrupted && (e->ad_hoc.has_inner_instances || !row->contains);
}

/* Events are no reason to stay for a scope that has run empty, or for an element or a user task in
 * a transition. */
static bool is_waiting(const struct row *row) {
    bool needs_work = row->contains || row->is_changing || row->state != WG_PI_ELEMENT_ACTIVATED;
    return (needs_work ? row->work : row->waits) > 0 || row->handlers > 0 ||
           awaits_instruction(row);
}

/* An element that throws to a caller waits to be terminated, and a ban may prevent that. */
static bool awaits_banned_caller(const struct process_flow *own, const struct row *row) {
    const struct sim_judge_event *event = &row->scope.element->event;
    if (!row->has_thrown &&
        !(event->throws && (event->on == SIM_ON_ERROR || event->on == SIM_ON_ESCALATION))) {
        return false;
    }
    while (row != NULL && !row->banned) {
        row = judge_scope_find(&own->scopes,
                               row->scope.around < 0 ? row->scope.caller : row->scope.around);
    }
    return row != NULL;
}

static bool is_stuck(const struct process_flow *own, const struct row *row) {
    const struct row *instance = judge_scope_find(&own->scopes, row->instance);
    return instance != NULL && !instance->banned && !row->banned && row->children == 0 &&
           !is_waiting(row) && (row->parked == 0 || row->interrupted) &&
           !(row->scope.element->body && instance->changed > row->began) &&
           !awaits_banned_caller(own, row);
}

struct scan {
    struct sim_judges *b;
    wg_partition_id p;
    struct process_flow *own;
};

static void check_not_stuck(void *ctx, void *element) {
    const struct scan *scan = ctx;
    const struct row *row = element;
    if (is_stuck(scan->own, row)) {
        scan->own->next_check = WG_TIME_NEVER;
        judge_violate(scan->b, RULE_PROCESS_FLOW, sim_reason("element-stuck"), SIM_BLAME_ENGINE,
                      scan->p, -1, "`%.*s` (key %lld) is open but is not waiting for anything",
                      (int)row->scope.element->id.len, (const char *)row->scope.element->id.ptr,
                      (long long)row->scope.key);
    }
}

static void __attribute__((noinline)) check_waiting(struct sim_judges *b, wg_partition_id p,
                                                    struct process_flow *own) {
    if (own->asked > own->answered || own->next_check == WG_TIME_NEVER) {
        return;
    }
    own->next_check = judge_next_scan(b->now, own->scopes.rows.count);
    judge_scopes_each(&own->scopes, check_not_stuck, &(struct scan){b, p, own});
    if (own->wanted_count > 0) {
        own->next_check = WG_TIME_NEVER;
        judge_violate(b, RULE_PROCESS_FLOW, sim_reason("instance-never-started"), SIM_BLAME_ENGINE,
                      p, -1, "%u process instances were requested but never started",
                      own->wanted_count);
    }
}

static void on_progress(struct sim_judges *b, wg_partition_id p) {
    struct process_flow *own = judge_state(b, RULE_PROCESS_FLOW, p - 1);
    if (b->setup->element_count > 0 && b->now >= own->next_check) {
        check_waiting(b, p, own);
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        struct process_flow *own = judge_state(b, RULE_PROCESS_FLOW, p - 1);
        if (own->asked > own->answered) {
            judge_excuse(b, RULE_PROCESS_FLOW,
                         "the engine had commands left at the end of the run");
        }
        check_waiting(b, p, own);
    }
}

const struct judge_rule judge_process_flow_rule = {
    .id = "process-flow",
    .demand =
        "An instance starts only when a client, an event or a call activity requests it. An "
        "element is activated only in an active scope, after its incoming sequence flows were "
        "taken or a modification names it; an inclusive gateway waits for every path that can "
        "still reach it. An element "
        "ends after its children and called instances, leaving no job, timer, "
        "subscription or incident. Whenever the engine has processed its own commands, every open "
        "element is waiting for one of those, for a compensation handler, or for an instruction if "
        "it is an ad-hoc sub-process.",
    .scope =
        "Scenarios with a general BPMN process. As in Zeebe, these may remain stuck: a "
        "banned instance and its callers, an element that has thrown an error or escalation under "
        "a banned caller, a scope with a token waiting at a parallel gateway, "
        "and a multi-instance body whose collection may have changed.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct process_flow),
    .release = release,
    .on = {.entry = on_entry, .progress = on_progress, .finish = on_finish},
};
