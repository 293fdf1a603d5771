/* Checker catch-events: the rule at the end says what it demands.
 *
 * Sound: PROCESS_EVENT TRIGGERING follows its cause in the same batch, before any other element
 * changes. Evidence: committed records with their values; the scenario's models.
 * Memory: about 100 bytes per open element instance. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

struct row {
    struct judge_scope scope;
    uint8_t state;
    bool is_leaving; /* an event has reached it that ends it */
    bool is_cleared; /* an event sub-process or a terminate event ends its children */
    bool has_started; /* an event sub-process whose start event has used its trigger */
    uint64_t subscribed[2]; /* sums of hashes of events; [1]: those of event sub-processes */
    uint32_t pending;       /* events that were triggered and are to be activated in this scope */
};

struct catch_events {
    struct judge_scopes scopes;
    struct judge_map pending; /* scope and element -> count */
};

/* The event that a record must trigger. */
struct target {
    const struct judge_record *cause; /* NULL = there is none */
    wg_key holder;                    /* 0 = nothing catches it */
    const struct sim_judge_element *event;
    bool is_certain; /* false: the holder is ending, and may ignore it */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct catch_events *own;
    const struct judge_entry *entry;
    const struct judge_record *record;
    struct target target;
    struct wg_bytes escalated_to; /* by the throw event whose ESCALATION event is to come */
};

static void release(void *state) {
    struct catch_events *own = state;
    judge_scopes_free(&own->scopes);
    judge_map_free(&own->pending);
}

static void demand(const struct seen *s, const struct judge_record *record, bool holds,
                   const char *reason, const char *what) {
    judge_weigh(s->b, RULE_CATCH_EVENTS);
    if (!holds) {
        judge_violate(s->b, RULE_CATCH_EVENTS, judge_reason(reason, record), SIM_BLAME_ENGINE, s->p,
                      -1, "record %lld %s (key %lld)", (long long)record->position, what,
                      (long long)record->key);
    }
}

/* Only elements of general processes. */
static struct row *find(const struct seen *s, wg_key key) {
    struct row *row = judge_scope_find(&s->own->scopes, key);
    return row != NULL && row->scope.element->process.len > 0 ? row : NULL;
}

static struct wg_bytes text_in(const struct judge_record *record, const char *property) {
    struct wg_bytes text = {NULL, 0};
    judge_map_text(record->value, property, &text);
    return text;
}

static bool same(struct wg_bytes a, struct wg_bytes b) {
    return a.len == b.len && (a.len == 0 || memcmp(a.ptr, b.ptr, a.len) == 0);
}

static bool is_computed(struct wg_bytes name) {
    return name.len > 0 && name.ptr[0] == '=';
}

/* The holder itself or one of its events; NULL if the record names neither. */
static const struct sim_judge_element *event_named(const struct seen *s, const struct row *holder,
                                                   const char *property) {
    struct wg_bytes id = text_in(s->record, property);
    const struct sim_judge_element *e = holder->scope.element->first_event;
    while (e != NULL && !same(e->id, id)) {
        e = e->next_event;
    }
    return e == NULL && same(holder->scope.element->id, id) ? holder->scope.element : e;
}

static struct row *outer_of(const struct seen *s, const struct row *row) {
    return find(s, row->scope.around > 0 ? row->scope.around : row->scope.caller);
}

static bool is_waiting(const struct seen *s, const struct row *holder) {
    for (const struct row *row = holder; row != NULL; row = outer_of(s, row)) {
        if (row->state != WG_PI_ELEMENT_ACTIVATED || row->is_leaving ||
            (row != holder && row->is_cleared)) {
            return false;
        }
    }
    return true;
}

/* --- subscriptions ---------------------------------------------------------------------------- */

static uint64_t share_of(const struct sim_judge_element *e) {
    bool subscribes = e->event.on >= SIM_ON_TIMER && e->event.on <= SIM_ON_SIGNAL;
    return subscribes && !e->event.throws ? judge_spread(e->event.on, judge_text_hash(e->id)) : 0;
}

static void check_subscribed(const struct seen *s, const struct row *row, bool starts) {
    const struct sim_judge_element *holder = row->scope.element;
    uint64_t sum = starts || holder->holder != NULL || holder->event.starts ? 0 : share_of(holder);
    for (const struct sim_judge_element *e = holder->first_event; e != NULL; e = e->next_event) {
        sum += e->event.starts == starts && !holder->is_instant ? share_of(e) : 0;
    }
    demand(s, s->record, sum == row->subscribed[starts], "wrong-subscriptions",
           "leaves an element without exactly one timer or subscription for each of its events");
}

static const struct subscription {
    const char *holder, *event, *name;
    uint8_t opened, closed, occurred;
} subscriptions[UINT8_MAX + 1] = {
    [WG_VT_TIMER] = {"elementInstanceKey", "targetElementId", NULL, WG_TIMER_CREATED,
                     WG_TIMER_CANCELED, WG_TIMER_TRIGGERED},
    [WG_VT_PROCESS_MESSAGE_SUBSCRIPTION] = {"elementInstanceKey", "elementId", "messageName",
                                            WG_PROCESS_SUBSCRIPTION_CREATING,
                                            WG_PROCESS_SUBSCRIPTION_DELETING,
                                            WG_PROCESS_SUBSCRIPTION_CORRELATED},
    [WG_VT_SIGNAL_SUBSCRIPTION] = {"catchEventInstanceKey", "catchEventId", "signalName",
                                   WG_SIGNAL_SUBSCRIPTION_CREATED, WG_SIGNAL_SUBSCRIPTION_DELETED,
                                   UINT8_MAX},
};

static void settle(struct seen *s) {
    if (s->target.cause != NULL && s->target.holder != 0 && s->target.is_certain) {
        demand(s, s->target.cause, false, "event-not-caught",
               "does not trigger the catch event that is waiting for it");
    } else if (s->target.cause != NULL && s->target.holder != 0) {
        judge_excuse(s->b, RULE_CATCH_EVENTS, "the element that catches the event was ending");
    }
    s->target.cause = NULL;
}

static void subscription_event(struct seen *s, const struct subscription *kind) {
    uint8_t intent = s->record->intent;
    struct row *row = find(s, judge_key_in(s->record->value, kind->holder));
    const struct sim_judge_element *e = row == NULL ? NULL : event_named(s, row, kind->event);
    if (e == NULL) {
        return; /* check_subscribed notices a missing one */
    }
    if (intent == kind->opened) {
        row->subscribed[e->event.starts] += share_of(e);
        demand(s, s->record,
               kind->name == NULL || is_computed(e->event.name) ||
                   same(e->event.name, text_in(s->record, kind->name)),
               "wrong-name", "subscribes to a name that differs from that of its event");
    } else if (intent == kind->closed) {
        demand(s, s->record,
               row->state > WG_PI_ELEMENT_ACTIVATED || (e->event.starts && row->is_cleared) ||
                   judge_is_part_of(s->entry, s->record, WG_VT_PROCESS_INSTANCE_MIGRATION),
               "closed-while-waiting", "ends a timer or subscription of an element that waits");
    } else if (intent == kind->occurred) {
        settle(s);
        s->target = (struct target){s->record, row->scope.key, e, true};
        demand(s, s->record, kind->name == NULL || s->record->caught == e->event.interrupts,
               "wrong-interruption", "ends or keeps a subscription against its event's definition");
    }
}

/* --- errors and escalations ------------------------------------------------------------------- */

/* An event sub-process does not catch what is thrown inside it, which is `from`. */
static const struct sim_judge_element *catcher_at(const struct row *row,
                                                  const struct sim_judge_element *from,
                                                  enum sim_judge_trigger on, struct wg_bytes code) {
    for (uint32_t pass = row->is_cleared ? 2 : 0; pass < 4; pass++) {
        bool starts = pass < 2, is_exact = pass % 2 == 0;
        for (const struct sim_judge_element *e = row->scope.element->first_event; e != NULL;
             e = e->next_event) {
            if (e->event.on == on && e->event.starts == starts && !(starts && e->parent == from) &&
                (is_exact ? same(e->event.name, code) : e->event.name.len == 0)) {
                return e;
            }
        }
    }
    return NULL;
}

/* Has no cause if a plain process around the thrower might catch it. */
static struct target find_catcher(const struct seen *s, const struct row *row,
                                  enum sim_judge_trigger on, struct wg_bytes code) {
    for (const struct sim_judge_element *from = NULL; row != NULL; row = outer_of(s, row)) {
        const struct sim_judge_element *e = catcher_at(row, from, on, code);
        if (e != NULL) {
            return (struct target){s->record, row->scope.key, e, is_waiting(s, row)};
        }
        if (row->scope.around <= 0 && row->scope.caller <= 0) {
            return (struct target){.cause = s->record};
        }
        from = row->scope.element;
    }
    return (struct target){0};
}

static struct target thrown_by(const struct seen *s, const struct row *row) {
    const struct sim_judge_event *event = &row->scope.element->event;
    if (!event->throws || event->on < SIM_ON_ERROR) {
        return (struct target){0};
    }
    if (is_computed(event->name)) {
        judge_excuse(s->b, RULE_CATCH_EVENTS, "the code of a throw event is an expression");
        return (struct target){0};
    }
    return find_catcher(s, row, event->on, event->name);
}

static void job_throws(struct seen *s) {
    const struct row *task = find(s, judge_key_in(s->record->value, "elementInstanceKey"));
    settle(s);
    s->target = find_catcher(s, task, SIM_ON_ERROR, text_in(s->record, "errorCode"));
}

static void incident_created(const struct seen *s) {
    const struct row *row = find(s, judge_key_in(s->record->value, "elementInstanceKey"));
    const uint8_t type[] = "UNHANDLED_ERROR_EVENT";
    if (row != NULL && s->record->job <= 0 &&
        same(text_in(s->record, "errorType"), (struct wg_bytes){type, sizeof type - 1})) {
        demand(s, s->record, thrown_by(s, row).holder == 0, "incident-for-caught-error",
               "raises an incident for an error that an event catches");
    }
}

/* --- triggers and elements -------------------------------------------------------------------- */

/* Adds 1 or -1; false: there was none to take. */
static bool count_pending(const struct seen *s, struct row *scope,
                          const struct sim_judge_element *e, int32_t change) {
    uint64_t key = judge_spread(e - s->b->setup->elements, judge_spread(scope->scope.key, 0));
    uint64_t count = 0;
    if (!judge_map_get(&s->own->pending, key, &count) && change < 0) {
        return false;
    }
    judge_map_put(&s->own->pending, key, count + (uint64_t)change);
    if (count + (uint64_t)change == 0) {
        judge_map_remove(&s->own->pending, key);
    }
    scope->pending += (uint32_t)change;
    return true;
}

/* An empty document has one byte, or none. */
static struct wg_bytes variables_of(const struct judge_record *record) {
    struct wg_bytes document = {NULL, 0};
    judge_map_bytes(record->value, "variables", &document);
    return document.len > 1 ? document : (struct wg_bytes){NULL, 0};
}

static void triggering(struct seen *s) {
    struct row *row = find(s, judge_key_in(s->record->value, "scopeKey"));
    const struct sim_judge_element *e = row == NULL ? NULL : event_named(s, row, "targetElementId");
    if (s->target.cause != NULL) {
        demand(s, s->target.cause,
               row != NULL && row->scope.key == s->target.holder && e == s->target.event,
               "wrong-catch-event", "triggers an event other than the one that must catch it");
        demand(s, s->target.cause, same(variables_of(s->target.cause), variables_of(s->record)),
               "wrong-event-variables", "triggers its event with other variables than it has");
        s->target.cause = NULL;
    }
    if (e == NULL) {
        return;
    }
    if (e->event.on == SIM_ON_ESCALATION) {
        s->escalated_to = e->id;
    }
    bool is_own = e == row->scope.element;
    row->is_leaving |= is_own || (e->event.interrupts && !e->event.starts);
    row->is_cleared |= e->event.interrupts && e->event.starts;
    struct row *scope = e->event.starts ? row : find(s, row->scope.around);
    if (!is_own && scope != NULL) {
        count_pending(s, scope, e, 1);
    }
}

static void escalation_event(struct seen *s) {
    settle(s);
    demand(s, s->record,
           (s->record->intent == WG_ESCALATED) == (s->escalated_to.len > 0) &&
               same(s->escalated_to, text_in(s->record, "catchElementId")),
           "wrong-escalation", "does not name the event that caught the escalation");
    s->escalated_to.len = 0;
}

static void begins(const struct seen *s) {
    struct row *row = judge_scope_begin(s->b, &s->own->scopes, s->record, sizeof *row);
    const struct sim_judge_element *e = row->scope.element;
    struct row *scope = find(s, row->scope.around);
    row->state = WG_PI_ELEMENT_ACTIVATING;
    if (scope != NULL && e->event.starts) {
        scope->has_started = true;
        scope = find(s, scope->scope.around);
    }
    if (e->holder != NULL && scope != NULL) {
        demand(s, s->record, count_pending(s, scope, e, -1), "activated-without-trigger",
               "activates a catch event that was not triggered");
    }
}

static void completed(const struct seen *s, const struct row *row) {
    const struct sim_judge_element *e = row->scope.element;
    struct row *around = find(s, row->scope.around);
    demand(s, s->record, row->pending == 0 || row->is_cleared, "trigger-lost",
           "completes a scope in which a triggered event was never activated");
    if (around != NULL && e->event.starts) {
        check_subscribed(s, around, true);
    } else if (around != NULL && e->interrupts) {
        around->is_cleared = true;
    }
}

/* An ad-hoc sub-process can cancel an event sub-process before its start event, and go on. The
 * trigger ends with it. The checker ad-hoc-sub-processes requires a cause for the cancellation. */
static void terminated(const struct seen *s, const struct row *row) {
    struct row *around = find(s, row->scope.around);
    if (row->has_started || around == NULL || around->scope.element->role != SIM_AS_AD_HOC) {
        return;
    }
    for (const struct sim_judge_element *e = around->scope.element->first_event; e != NULL;
         e = e->next_event) {
        if (e->event.starts && e->parent == row->scope.element) {
            demand(s, s->record, count_pending(s, around, e, -1), "activated-without-trigger",
                   "terminates an event sub-process that was not triggered");
        }
    }
}

static void element_event(struct seen *s) {
    uint8_t intent = s->record->intent;
    struct row *row = find(s, s->record->key);
    settle(s);
    if (intent == WG_PI_ELEMENT_ACTIVATING) {
        begins(s);
    } else if (row != NULL) {
        row->state = intent;
    }
    if (row != NULL && intent == WG_PI_ELEMENT_ACTIVATED) {
        check_subscribed(s, row, false);
        if (row->scope.element->role == SIM_AS_AD_HOC) { /* it has no start event */
            check_subscribed(s, row, true);
        }
        s->target = thrown_by(s, row);
        demand(s, s->record,
               s->target.cause == NULL || s->target.holder != 0 ||
                   row->scope.element->event.on != SIM_ON_ERROR,
               "uncaught-error-without-incident", "throws an error that nothing catches");
    } else if (row != NULL && intent == WG_PI_ELEMENT_COMPLETED) {
        completed(s, row);
    } else if (row != NULL && intent == WG_PI_ELEMENT_TERMINATED) {
        terminated(s, row);
    }
    if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        judge_scope_drop(&s->own->scopes, s->record->key);
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s = {
        .b = b, .p = p, .own = judge_state(b, RULE_CATCH_EVENTS, p - 1), .entry = entry};
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = s.record = &entry->records[i];
        if (judge_follow_migration(b, &s.own->scopes, record)) {
            continue;
        }
        uint8_t type = record->record_type == WG_EVENT ? record->value_type : (uint8_t)WG_VT_NULL;
        if (type == WG_VT_PROCESS_INSTANCE) {
            element_event(&s);
        } else if (subscriptions[type].holder != NULL) {
            subscription_event(&s, &subscriptions[type]);
        } else if (type == WG_VT_PROCESS_EVENT && record->intent == WG_PROCESS_EVENT_TRIGGERING &&
                   !judge_follows_listener(i > 0 ? record - 1 : NULL)) {
            triggering(&s);
        } else if (type == WG_VT_JOB && record->intent == WG_JOB_ERROR_THROWN) {
            job_throws(&s);
        } else if (type == WG_VT_INCIDENT && record->intent == WG_INCIDENT_CREATED) {
            incident_created(&s);
        } else if (type == WG_VT_ESCALATION) {
            escalation_event(&s);
        }
    }
    settle(&s);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_catch_events_rule = {
    .id = "catch-events",
    .demand =
        "An active element has one timer or subscription for each of its events. A timer or "
        "message triggers its own event, with its variables. "
        "An error or escalation triggers the nearest event that "
        "catches it: an event sub-process before a boundary event, and an exact code before any "
        "code. An error raises an incident only if there is none. A boundary event, an event "
        "sub-process or an event after a gateway is activated once for each trigger.",
    .scope = "General BPMN processes. Names and codes that are expressions are not compared. A "
             "trigger may be lost if its scope is interrupted, or if an ad-hoc sub-process cancels "
             "the event sub-process before its start event.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct catch_events),
    .release = release,
    .on = {.entry = on_entry},
};
