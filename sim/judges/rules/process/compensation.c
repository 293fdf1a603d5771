/* Checker compensation: the rule at the end says what it demands.
 *
 * An open scope holds the subscriptions of the activities that have completed in it, and takes over
 * those of a sub-process that completes. Sound: a throw event triggers them in the command that
 * activates it. A throw event that waits for no handler is left to process-flow.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 130 bytes per open element instance and per subscription. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

struct row {
    struct judge_scope scope;
    struct judge_deque untriggered; /* keys of subscriptions that it holds, and of deleted ones */
    uint32_t held;                  /* a throw event holds those that it has triggered */
    uint32_t due;                   /* of a throw event: those that it has yet to trigger */
    uint32_t handlers;              /* of a throw event: those that have not completed */
    uint8_t state;
    bool has_subscription;
};

struct subscription {
    struct judge_scope of;                /* `element` is the activity, `around` the holder */
    const struct sim_judge_element *root; /* the activity, or the sub-process that the holder has */
    wg_key activity, scope, handler;      /* instances; `handler` is 0 unless one was invoked */
    wg_key thrower;                       /* the throw event that must trigger it, or has */
    bool is_triggered, is_handled;
};

struct compensation {
    struct judge_scopes rows, subscriptions;
    struct judge_map handlers; /* handler instance -> its subscription */
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct compensation *own;
    const struct judge_record *record;
    const struct judge_record *thrown; /* the ELEMENT_ACTIVATED whose triggers follow, or NULL */
};

static void free_untriggered(void *, void *row) {
    judge_deque_free(&((struct row *)row)->untriggered);
}

static void release(void *state) {
    struct compensation *own = state;
    judge_scopes_each(&own->rows, free_untriggered, NULL);
    judge_scopes_free(&own->rows);
    judge_scopes_free(&own->subscriptions);
    judge_map_free(&own->handlers);
}

static bool demand_of(const struct seen *s, const struct judge_record *record, bool holds,
                      const char *reason, const char *what) {
    judge_weigh(s->b, RULE_COMPENSATION);
    if (!holds) {
        judge_violate(s->b, RULE_COMPENSATION, judge_reason(reason, record), SIM_BLAME_ENGINE, s->p,
                      -1, "record %lld %s (key %lld)", (long long)record->position, what,
                      (long long)record->key);
    }
    return holds;
}

static bool demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    return demand_of(s, s->record, holds, reason, what);
}

static struct row *find(const struct seen *s, wg_key key) {
    return judge_scope_find(&s->own->rows, key);
}

static struct subscription *subscription_of(const struct seen *s, wg_key key) {
    return judge_scope_find(&s->own->subscriptions, key);
}

static bool names(const struct seen *s, const char *property, const struct sim_judge_element *e) {
    struct wg_bytes id = {NULL, 0};
    judge_map_text(s->record->value, property, &id);
    return e == NULL ? id.len == 0 : judge_text_hash(id) == judge_text_hash(e->id);
}

/* --- subscriptions ---------------------------------------------------------------------------- */

static void hand_to(const struct seen *s, struct subscription *subscription, struct row *holder) {
    struct row *before = find(s, subscription->of.around);
    if (before != NULL) {
        before->held--;
    }
    subscription->of.around = holder == NULL ? 0 : holder->scope.key;
    if (holder == NULL) {
        return;
    }
    holder->held++;
    if (!subscription->is_triggered) {
        holder->untriggered.elem = sizeof(wg_key);
        *(wg_key *)judge_deque_push(&holder->untriggered) = subscription->of.key;
    }
}

static struct subscription *untriggered_at(const struct seen *s, const struct row *row,
                                           uint32_t i) {
    return subscription_of(s, *(const wg_key *)judge_deque_at(&row->untriggered, i));
}

/* What has completed in anything else is out of reach, and stays until the process ends. */
static bool passes_on(const struct row *row) {
    const struct sim_judge_element *e = row->scope.element;
    return row->scope.around > 0 && e->role != SIM_AS_EVENT_SUBPROCESS &&
           !e->compensation.is_handler && !e->compensation.throws;
}

static bool needs_subscription(const struct row *row) {
    return row->scope.element->compensation.handler != NULL || (row->held > 0 && passes_on(row));
}

static bool describes(const struct seen *s, const struct subscription *subscription) {
    const struct sim_judge_element *e = subscription->of.element;
    return judge_key_in(s->record->value, "compensableActivityInstanceKey") ==
               subscription->activity &&
           judge_key_in(s->record->value, "compensableActivityScopeKey") == subscription->scope &&
           names(s, "compensableActivityId", e) &&
           names(s, "compensationHandlerId", e->compensation.handler);
}

static void created(const struct seen *s) {
    struct row *row = find(s, judge_key_in(s->record->value, "compensableActivityInstanceKey"));
    if (!demand(s,
                row != NULL && row->state == WG_PI_ELEMENT_COMPLETING && !row->has_subscription &&
                    needs_subscription(row),
                "wrong-subscription", "creates a subscription that no completed activity needs")) {
        return;
    }
    struct subscription *added =
        judge_scope_add(&s->own->subscriptions, s->record->key, sizeof *added);
    added->of.element = added->root = row->scope.element;
    added->activity = row->scope.key;
    added->scope = row->scope.around;
    row->has_subscription = true;
    hand_to(s, added, find(s, row->scope.around));
}

static void triggered(const struct seen *s, struct subscription *subscription) {
    struct row *thrower = find(s, judge_key_in(s->record->value, "throwEventInstanceKey"));
    if (!demand(s,
                thrower != NULL && subscription->thrower == thrower->scope.key &&
                    !subscription->is_triggered && names(s, "throwEventId", thrower->scope.element),
                "triggered-without-cause",
                "triggers a subscription again, or one that its throw event does not reach")) {
        return;
    }
    subscription->is_triggered = true;
    hand_to(s, subscription, thrower);
    thrower->due--;
    if (subscription->of.element->compensation.handler != NULL) {
        thrower->handlers++;
        subscription->handler = judge_key_in(s->record->value, "compensationHandlerInstanceKey");
        judge_map_put(&s->own->handlers, (uint64_t)subscription->handler,
                      (uint64_t)s->record->key);
    }
}

static bool may_end(const struct subscription *subscription, const struct row *holder,
                    bool completes) {
    if (!completes) {
        return holder->state == WG_PI_ELEMENT_TERMINATING ||
               (holder->scope.around < 0 && holder->state == WG_PI_ELEMENT_COMPLETING);
    }
    return subscription->is_triggered &&
           (subscription->handler != 0 ? subscription->is_handled : holder->handlers == 0);
}

static void subscription_event(const struct seen *s) {
    uint8_t intent = s->record->intent;
    if (intent == WG_COMPENSATION_CREATED) {
        created(s);
    }
    struct subscription *subscription = subscription_of(s, s->record->key);
    if (intent == WG_COMPENSATION_CREATED && subscription == NULL) {
        return;
    }
    if (!demand(s, subscription != NULL && describes(s, subscription), "wrong-subscription",
                "does not describe an open subscription, its activity and its handler")) {
        return;
    }
    if (intent == WG_COMPENSATION_TRIGGERED) {
        triggered(s, subscription);
    } else if (intent != WG_COMPENSATION_CREATED) {
        const struct row *holder = find(s, subscription->of.around);
        demand(s,
               holder == NULL || may_end(subscription, holder, intent == WG_COMPENSATION_COMPLETED),
               "ended-without-cause", "ends a subscription before its handler or its scope ends");
        hand_to(s, subscription, NULL);
        judge_map_remove(&s->own->handlers, (uint64_t)subscription->handler);
        judge_scope_drop(&s->own->subscriptions, s->record->key);
    }
}

/* The process instance is migrated before its subscriptions. */
static void migrated(const struct seen *s) {
    struct subscription *subscription = subscription_of(s, s->record->key);
    const struct row *instance = find(s, judge_key_in(s->record->value, "processInstanceKey"));
    if (subscription == NULL || instance == NULL) {
        return;
    }
    const struct sim_judge_element *from = subscription->of.element;
    const struct sim_judge_element *to = judge_element_named(
        s->b, &s->own->rows, judge_text_hash(instance->scope.element->process),
        judge_text_hash(judge_text_in(s->record->value, "compensableActivityId")), from->body);
    subscription->of.element = to != NULL ? to : from;
    demand(s, to != NULL && describes(s, subscription), "wrong-subscription",
           "does not describe an open subscription, its activity and its handler");
    for (; from != subscription->root && from != NULL && to != NULL; from = from->parent) {
        to = to->parent;
    }
    subscription->root = from != NULL ? to : NULL;
}

/* --- throw events and handlers ---------------------------------------------------------------- */

static void reach(const struct seen *s, struct row *thrower, struct row *scope) {
    const struct sim_judge_element *named = thrower->scope.element->compensation.activity;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < scope->untriggered.count; i++) {
        struct subscription *each = untriggered_at(s, scope, i);
        if (each != NULL && each->root != NULL && (named == NULL || named == each->root)) {
            each->thrower = thrower->scope.key;
            thrower->due++;
        } else if (each != NULL) {
            *(wg_key *)judge_deque_at(&scope->untriggered, kept++) = each->of.key;
        }
    }
    judge_deque_pop_back(&scope->untriggered, scope->untriggered.count - kept);
}

static void settle(struct seen *s) {
    const struct row *thrower = s->thrown == NULL ? NULL : find(s, s->thrown->key);
    if (thrower != NULL) {
        demand_of(s, s->thrown, thrower->due == 0, "not-compensated",
                  "activates a throw event that leaves out a completed activity of its scope");
    }
    s->thrown = NULL;
}

static void throws(struct seen *s, struct row *thrower) {
    settle(s);
    s->thrown = s->record;
    struct row *scope = find(s, thrower->scope.around);
    if (scope == NULL) {
        return;
    }
    reach(s, thrower, scope);
    if (scope->scope.element->role == SIM_AS_EVENT_SUBPROCESS &&
        (scope = find(s, scope->scope.around)) != NULL) {
        reach(s, thrower, scope);
    }
}

static struct subscription *handled_by(const struct seen *s, const struct row *handler) {
    uint64_t key = 0;
    judge_map_get(&s->own->handlers, (uint64_t)handler->scope.key, &key);
    return subscription_of(s, (wg_key)key);
}

static void handler_begins(const struct seen *s, const struct row *handler) {
    const struct subscription *subscription = handled_by(s, handler);
    const struct row *thrower = subscription == NULL ? NULL : find(s, subscription->thrower);
    demand(s,
           thrower != NULL && thrower->scope.around == handler->scope.around &&
               subscription->of.element->compensation.handler == handler->scope.element,
           "handler-without-trigger", "activates a handler that no throw event has invoked there");
}

static void handler_completed(const struct seen *s, const struct row *handler) {
    struct subscription *subscription = handled_by(s, handler);
    struct row *thrower = subscription == NULL ? NULL : find(s, subscription->thrower);
    if (thrower != NULL) {
        subscription->is_handled = true;
        thrower->handlers--;
    }
}

/* --- elements --------------------------------------------------------------------------------- */

static void hand_on(const struct seen *s, struct row *row) {
    for (uint32_t i = 0; i < row->untriggered.count; i++) {
        struct subscription *each = untriggered_at(s, row, i);
        if (each != NULL) {
            each->root = passes_on(row) && each->root != NULL ? row->scope.element : NULL;
            hand_to(s, each, find(s, each->root != NULL ? row->scope.around : s->record->instance));
        }
    }
}

static void ends(struct seen *s, struct row *row) {
    if (s->thrown != NULL && s->thrown->key == row->scope.key) {
        settle(s);
    }
    if (s->record->intent == WG_PI_ELEMENT_COMPLETED && row->scope.around > 0) {
        demand(s, row->has_subscription || !needs_subscription(row), "subscription-missing",
               "completes an activity that can be compensated without a subscription");
        handler_completed(s, row);
        hand_on(s, row);
    }
    demand(s, row->held == 0, "subscription-left",
           "ends a scope or a throw event without ending its subscriptions");
    judge_deque_free(&row->untriggered);
    judge_scope_drop(&s->own->rows, s->record->key);
}

static void element_event(struct seen *s) {
    uint8_t intent = s->record->intent;
    struct row *row = intent == WG_PI_ELEMENT_ACTIVATING
                          ? judge_scope_begin(s->b, &s->own->rows, s->record, sizeof *row)
                          : find(s, s->record->key);
    if (row == NULL) {
        return;
    }
    const struct sim_judge_compensation *part = &row->scope.element->compensation;
    row->state = intent;
    if (intent == WG_PI_ELEMENT_ACTIVATING && part->is_handler) {
        handler_begins(s, row);
    } else if (intent == WG_PI_ELEMENT_ACTIVATED && part->throws) {
        throws(s, row);
    } else if (intent == WG_PI_ELEMENT_COMPLETING && part->throws) {
        demand(s, row->handlers == 0, "handler-not-awaited",
               "completes a throw event before all of its handlers have completed");
    } else if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        ends(s, row);
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s = {b, p, judge_state(b, RULE_COMPENSATION, p - 1), NULL, NULL};
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = s.record = &entry->records[i];
        uint8_t type = record->record_type == WG_EVENT ? record->value_type : (uint8_t)WG_VT_NULL;
        if (judge_follow_migration(b, &s.own->rows, record)) {
            migrated(&s);
        } else if (type == WG_VT_PROCESS_INSTANCE) {
            element_event(&s);
        } else if (type == WG_VT_COMPENSATION_SUBSCRIPTION) {
            subscription_event(&s);
        }
    }
    settle(&s);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->has_compensation && entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_compensation_rule = {
    .id = "compensation",
    .demand = "A completed activity with a handler, and a completed sub-process around one, has "
              "one subscription. A throw event triggers those of its scope, or of the activity "
              "that it names, each once. From an event sub-process it also reaches the scope "
              "around it. A handler runs only for a triggered subscription, and the throw event "
              "waits for it. A subscription ends with its handler, its terminated scope or its "
              "process instance, and not before.",
    .scope = "General BPMN processes.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct compensation),
    .release = release,
    .on = {.entry = on_entry},
};
