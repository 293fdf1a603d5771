/* Checker modification: the rule at the end says what it demands.
 *
 * Sound: a modification is the first command of its entry, and its own event ends it. The commands
 * that it writes precede that event, and are processed after it; process-flow checks what follows.
 * Evidence: committed records with their values; the scenario's models.
 * Memory: about 100 bytes per open element instance, 50 per variable. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/scope_values.h"
#include "sim/judges/rule.h"

struct row {
    struct judge_valued_scope at;
    wg_key instance;
    wg_position began;
    wg_position named, needed, ordered; /* the last modification that terminates it by its key,
                                         * activates something in it, and writes its command */
    uint8_t state;
    bool is_interrupted, is_banned;
};

struct modification {
    struct judge_scopes scopes; /* first, for the release */
    struct judge_backlog backlog;
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct modification *own;
    const struct judge_entry *entry;
    const struct judge_record *result;
    const struct row *instance;
    bool must_reject, may_reject;
};

static void demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    judge_weigh(s->b, RULE_MODIFICATION);
    if (!holds) {
        judge_violate(s->b, RULE_MODIFICATION, judge_reason(reason, s->result), SIM_BLAME_ENGINE,
                      s->p, -1, "record %lld %s (key %lld)", (long long)s->result->position, what,
                      (long long)s->result->key);
    }
}

static struct row *find(const struct seen *s, wg_key key) {
    return judge_scope_find(&s->own->scopes, key);
}

static struct row *row_at(const struct seen *s, uint32_t i) {
    return i < s->own->scopes.rows.count ? sim_slab_at(&s->own->scopes.rows, i) : NULL;
}

static void each_of(struct seen *s, const char *property,
                    void (*visit)(void *ctx, uint64_t index, struct wg_bytes item)) {
    judge_array_items(judge_raw_in(s->result->value, property), visit, s);
}

static const struct sim_judge_element *element_of(const struct seen *s, struct wg_bytes value) {
    return judge_activated_element(s->b, &s->own->scopes, s->instance->at.scope.element,
                                   judge_text_in(value, "elementId"));
}

static bool is_within(const struct sim_judge_element *e, const struct sim_judge_element *scope) {
    while (e != NULL && e != scope) {
        e = e->parent;
    }
    return e != NULL;
}

/* --- the result that is due ------------------------------------------------------------------- */

static bool is_special(const struct sim_judge_element *e) {
    return e->body || e->role != SIM_AS_OTHER || e->compensation.is_handler;
}

/* A new instance of it may fail to subscribe to its events. */
static void judge_scope(struct seen *s, const struct sim_judge_element *scope, bool is_new) {
    uint32_t count = 0;
    const struct row *row;
    for (uint32_t i = 0; (row = row_at(s, i)) != NULL; i++) {
        if (row->instance == s->instance->instance && row->at.scope.element == scope) {
            count++;
            s->may_reject |= row->state != WG_PI_ELEMENT_ACTIVATED || row->is_interrupted;
        }
    }
    s->may_reject |=
        is_special(scope) || count > 1 || ((is_new || count == 0) && scope->first_event != NULL);
}

struct variables {
    struct seen *s;
    const struct sim_judge_element *element;
    const struct row *scope; /* of the activated element, or the one that gets the variables */
};

static void judge_variable_scope(void *ctx, uint64_t index, struct wg_bytes instruction) {
    struct variables *v = ctx;
    const struct sim_judge_element *scope = element_of(v->s, instruction);
    (void)index;
    v->s->must_reject |= judge_text_in(instruction, "elementId").len > 0 &&
                         (scope == NULL || !is_within(v->element->parent, scope));
}

static void judge_activation(void *ctx, uint64_t index, struct wg_bytes instruction) {
    struct seen *s = ctx;
    const struct sim_judge_element *e = element_of(s, instruction);
    wg_key key = judge_key_in(instruction, "ancestorScopeKey");
    const struct row *ancestor = find(s, key);
    s->may_reject |= index > 0;
    if (e == NULL || e->entry == SIM_ENTERED_BY_EVENT ||
        (key >= 0 && (ancestor == NULL || ancestor->instance != s->instance->instance ||
                      !is_within(e->parent, ancestor->at.scope.element)))) {
        s->must_reject = true;
        return;
    }
    for (const struct sim_judge_element *scope = e->parent; scope != NULL; scope = scope->parent) {
        judge_scope(s, scope, ancestor != NULL && !is_within(ancestor->at.scope.element, scope));
    }
    judge_array_items(judge_raw_in(instruction, "variableInstructions"), judge_variable_scope,
                      &(struct variables){s, e, NULL});
}

static void judge_termination(void *ctx, uint64_t index, struct wg_bytes instruction) {
    struct seen *s = ctx;
    struct row *row = find(s, judge_key_in(instruction, "elementInstanceKey"));
    (void)index;
    if (row == NULL || row->instance != s->instance->instance ||
        row->state == WG_PI_ELEMENT_TERMINATING) {
        s->must_reject = true;
        return;
    }
    row->named = s->result->position;
    s->may_reject |= s->instance->at.scope.caller > 0;
    for (const struct sim_judge_element *e = row->at.scope.element; e != NULL; e = e->parent) {
        s->may_reject |= is_special(e);
    }
}

/* Whether the scope is one that the activation would be in. */
static void judge_conflict(void *ctx, uint64_t index, struct wg_bytes instruction) {
    struct seen *s = ctx;
    const struct sim_judge_element *e = element_of(s, instruction);
    const struct row *row;
    (void)index;
    for (uint32_t i = 0; e != NULL && (row = row_at(s, i)) != NULL; i++) {
        s->may_reject |=
            row->named == s->result->position && is_within(e->parent, row->at.scope.element);
    }
}

static uint32_t due_result(struct seen *s) {
    wg_key key = judge_key_in(s->result->value, "processInstanceKey");
    s->instance = find(s, key);
    if (s->instance == NULL || s->instance->instance != key || s->instance->is_banned) {
        return JUDGE_REJECTED(NOT_FOUND);
    }
    s->may_reject = s->own->backlog.last_deferred > s->result->source;
    each_of(s, "activateInstructions", judge_activation);
    each_of(s, "terminateInstructions", judge_termination);
    each_of(s, "activateInstructions", judge_conflict);
    return (s->must_reject ? JUDGE_REJECTED(INVALID_ARGUMENT) : JUDGE_ACCEPTED) |
           (s->may_reject ? JUDGE_REJECTED(INVALID_ARGUMENT) | JUDGE_REJECTED(INVALID_STATE) : 0);
}

/* --- what an accepted one has done ------------------------------------------------------------ */

static bool is_command(const struct judge_record *record, uint8_t intent) {
    return record->record_type == WG_COMMAND && record->value_type == WG_VT_PROCESS_INSTANCE &&
           record->intent == intent;
}

static const struct judge_record *nth_activation(const struct seen *s, uint64_t n) {
    for (const struct judge_record *r = s->entry->records; r < s->result; r++) {
        if (is_command(r, WG_PI_ACTIVATE_ELEMENT) && n-- == 0) {
            return r;
        }
    }
    return NULL;
}

static void check_variable(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    const struct variables *v = ctx;
    const struct judge_scopes *scopes = &v->s->own->scopes;
    struct judge_value found = judge_value_visible(scopes, v->scope->at.scope.key, name);
    struct judge_value outer = judge_value_visible(scopes, v->scope->at.scope.around, name);
    int64_t number = found.number;
    judge_int(value, &number);
    demand(v->s, found.changed != outer.changed && found.number == number, "variables-not-set",
           "has a variable that was not set in the scope that it is meant for");
}

static void check_variables(void *ctx, uint64_t index, struct wg_bytes instruction) {
    struct variables v = *(const struct variables *)ctx;
    uint64_t id = judge_text_hash(judge_text_in(instruction, "elementId"));
    struct wg_bytes document = {NULL, 0};
    (void)index;
    while (v.scope->at.scope.around > 0 && judge_text_hash(v.scope->at.scope.element->id) != id) {
        v.scope = find(v.s, v.scope->at.scope.around);
    }
    judge_map_bytes(instruction, "variables", &document);
    judge_map_entries(document, check_variable, &v);
}

static bool has_older_twin(const struct seen *s, const struct row *scope) {
    const struct row *row;
    for (uint32_t i = 0; (row = row_at(s, i)) != NULL; i++) {
        if (row->at.scope.key != 0 && row->at.scope.around == scope->at.scope.around &&
            row->at.scope.element == scope->at.scope.element && row->began < scope->began) {
            return true;
        }
    }
    return false;
}

/* Below a chosen ancestor all scopes are new. Without one, only those that had no instance are. */
static void check_scopes(const struct seen *s, struct row *scope, wg_key ancestor) {
    bool is_below = ancestor >= 0;
    for (; scope != NULL; scope = find(s, scope->at.scope.around)) {
        bool is_new = scope->began >= s->entry->records[0].position;
        is_below = is_below && scope->at.scope.key != ancestor;
        scope->needed = s->result->position;
        demand(s, ancestor >= 0 ? is_new == is_below : !is_new || !has_older_twin(s, scope),
               "wrong-scope", "activates an element in another scope than its instruction chooses");
    }
}

static void check_activation(void *ctx, uint64_t index, struct wg_bytes instruction) {
    struct seen *s = ctx;
    const struct judge_record *command = nth_activation(s, index);
    const struct sim_judge_element *e = element_of(s, instruction);
    struct row *scope = find(s, judge_last_key_in(instruction, "ancestorScopeKeys"));
    bool is_activated = command != NULL && e != NULL && scope != NULL &&
                        judge_element_of(s->b, &s->own->scopes, command) == e &&
                        judge_key_in(command->value, "flowScopeKey") == scope->at.scope.key &&
                        scope->at.scope.element == e->parent;
    demand(s, is_activated, "not-activated", "has an instruction whose element is not activated");
    if (is_activated) {
        check_scopes(s, scope, judge_key_in(instruction, "ancestorScopeKey"));
        judge_array_items(judge_raw_in(instruction, "variableInstructions"), check_variables,
                          &(struct variables){s, e, scope});
    }
}

/* By its key, or because all of its children are. */
static bool is_to_end(const struct seen *s, const struct row *scope) {
    const struct row *row;
    uint32_t children = 0;
    if (scope->named == s->result->position) {
        return true;
    }
    for (uint32_t i = 0; (row = row_at(s, i)) != NULL; i++) {
        if (row->at.scope.key != 0 && row->at.scope.around == scope->at.scope.key) {
            if (!is_to_end(s, row)) {
                return false;
            }
            children++;
        }
    }
    return children > 0 && scope->needed != s->result->position;
}

static bool is_ordered(const struct seen *s, const struct row *row) {
    while (row != NULL && row->ordered != s->result->position) {
        row = find(s, row->at.scope.around);
    }
    return row != NULL;
}

/* A scope with a path between two elements is not empty. */
static void check_terminations(const struct seen *s) {
    bool has_backlog = s->own->backlog.last_deferred > s->result->source;
    struct row *row;
    for (const struct judge_record *r = s->entry->records; r < s->result; r++) {
        if (is_command(r, WG_PI_TERMINATE_ELEMENT)) {
            row = find(s, r->key);
            demand(s, row != NULL && is_to_end(s, row), "terminated-without-cause",
                   "terminates an element instance that no instruction ends or leaves empty");
            if (row != NULL) {
                row->ordered = s->result->position;
            }
        }
    }
    for (uint32_t i = 0; (row = row_at(s, i)) != NULL; i++) {
        if (row->at.scope.key != 0 && row->instance == s->result->key &&
            (row->named == s->result->position ||
             (!has_backlog && row->state == WG_PI_ELEMENT_ACTIVATED && is_to_end(s, row)))) {
            demand(s, is_ordered(s, row), "not-terminated",
                   "keeps an element instance that an instruction ends or leaves empty");
        }
    }
}

static void check_modified(struct seen *s) {
    s->instance = find(s, s->result->key);
    if (s->instance != NULL) {
        each_of(s, "activateInstructions", check_activation);
        check_terminations(s);
    }
}

/* --- following the log ------------------------------------------------------------------------ */

static void element_event(const struct seen *s, const struct judge_record *record) {
    struct judge_scopes *scopes = &s->own->scopes;
    struct row *row = find(s, record->key);
    if (record->intent == WG_PI_ELEMENT_ACTIVATING) {
        row = judge_scope_begin(s->b, scopes, record, sizeof *row);
        row->instance = record->instance;
        row->began = record->position;
    }
    if (row == NULL) {
        return;
    }
    struct row *around = find(s, row->at.scope.around);
    row->state = record->intent;
    if (around != NULL && row->at.scope.element->interrupts) {
        around->is_interrupted = true;
    }
    if (record->intent == WG_PI_ELEMENT_COMPLETED || record->intent == WG_PI_ELEMENT_TERMINATED) {
        judge_valued_scope_drop(scopes, record->key);
    }
}

/* An event that starts an event sub-process may have interrupted the scope. */
static void check_event(struct seen *s, const struct judge_record *record) {
    struct row *row;
    if (record->value_type == WG_VT_PROCESS_INSTANCE) {
        element_event(s, record);
    } else if (record->value_type == WG_VT_VARIABLE) {
        judge_value_set(&s->own->scopes, record, sizeof(struct row));
    } else if (record->value_type == WG_VT_PROCESS_EVENT &&
               (row = find(s, judge_key_in(record->value, "scopeKey"))) != NULL) {
        row->is_interrupted |= row->at.scope.element->first_event != NULL;
    } else if (record->value_type == WG_VT_ERROR && (row = find(s, record->instance)) != NULL) {
        row->is_banned = true;
    } else if (record == s->result) {
        check_modified(s);
    }
}

static void __attribute__((noinline))
check_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct seen s = {.b = b,
                     .p = p,
                     .own = judge_state(b, RULE_MODIFICATION, p - 1),
                     .entry = entry,
                     .result = judge_result_in(entry, WG_VT_PROCESS_INSTANCE_MODIFICATION)};
    const struct judge_record *end = entry->records + entry->count;
    if (s.result != NULL) {
        bool is_accepted = s.result->record_type == WG_EVENT;
        demand(&s, judge_is_due_result(s.result, due_result(&s)), "wrong-result",
               is_accepted ? "accepts a modification that must be rejected"
                           : "rejects a modification that is valid, or for another reason");
        demand(&s, is_accepted || entry->count == 1, "partly-modified",
               "rejects a modification that has other results");
    }
    for (const struct judge_record *record = entry->records; record < end; record++) {
        if (record->record_type == WG_EVENT && !judge_follow_migration(b, &s.own->scopes, record)) {
            check_event(&s, record);
        }
    }
    for (const struct judge_record *record = entry->records; record < end; record++) {
        judge_backlog_note(&s.own->backlog, record);
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (b->setup->changes_instances && entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_modification_rule = {
    .id = "modification",
    .demand =
        "A modification activates each element that it names, in the existing instances of its "
        "scopes or in new ones below the chosen ancestor, and sets its variables in the scope that "
        "they are meant for. It terminates the element instances that it names and the scopes that "
        "it leaves empty, and no others. It is rejected as a whole if the instance, an element, an "
        "element instance, the ancestor or the scope of a variable does not exist, or if no "
        "sequence flow leads to an element.",
    .scope = "Scenarios with `migrations` or `modifications`. Of variables, only integers are "
             "compared by value. A valid modification may also be rejected while the engine has "
             "commands left, in a called instance, a loop, an event sub-process, an ad-hoc "
             "sub-process or a compensation handler, and if a scope is ambiguous, in a transition, "
             "or new and has catch events.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct modification),
    .release = judge_valued_scopes_free,
    .on = {.entry = on_entry},
};
