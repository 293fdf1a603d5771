/* Judge process-variables: the rule at the end says what it demands.
 *
 * Sound: between ELEMENT_COMPLETING and the next event of an element or incident, only the element
 * that completes sets variables. Values are compared by hash; through mappings only texts and whole
 * numbers, whose bytes an expression leaves as they are. Evidence: committed records with their
 * values; mappings and calls of the scenario's models. Memory: about 100 bytes per open element
 * instance, 24 per variable. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scopes.h"
#include "sim/judges/rule.h"

struct variable {
    uint64_t name, content;
    bool simple;
    wg_key key;
    uint64_t entries; /* of a context: a bit for the hash of each name */
    wg_position mapped_by; /* the ELEMENT_COMPLETING whose output mapping set it; 0 = none */
};

struct row {
    struct judge_scope scope;
    struct judge_deque variables;
    struct judge_deque given; /* by its job, user or child, and not set yet */
    /* From an execution listener, until its command is processed: */
    struct judge_deque listener_variables;
    wg_key listener_event_key; /* of the PROCESS_EVENT that carries them */
    uint8_t state;
    bool is_mapped;           /* the mappings of that state were checked before its listeners */
    uint64_t for_child;       /* digest */
    bool is_triggered;        /* an event, whose variables are local at first */
};

/* A JOB COMPLETE with variables, until it is processed. Its event may lack them. */
struct completion {
    wg_position position;
    struct judge_deque variables;
};

struct process_variables {
    struct judge_deque completions; /* by position */
    struct judge_scopes scopes;
    wg_key completing;
    wg_position completing_at;
    wg_position created_locally; /* the last variable of a scope other than a process instance */
    wg_key trigger; /* whose element is activated next; its row holds the variables until then */
    /* The variables of a listener or an ad-hoc job that the next records must set, and where. */
    struct judge_deque due;
    wg_key due_from;
    bool is_due_locally;
};

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct process_variables *own;
    const struct judge_record *record;
};

static void free_row(struct row *row) {
    judge_deque_free(&row->variables);
    judge_deque_free(&row->given);
    judge_deque_free(&row->listener_variables);
}

static void release_row(void *, void *row) { free_row(row); }

static void drop_completions_before(struct process_variables *own, wg_position position) {
    while (own->completions.count > 0) {
        struct completion *first = judge_deque_at(&own->completions, 0);
        if (first->position >= position) {
            return;
        }
        judge_deque_free(&first->variables);
        judge_deque_pop_front(&own->completions, 1);
    }
}

static void release(void *state) {
    struct process_variables *own = state;
    drop_completions_before(own, INT64_MAX);
    judge_deque_free(&own->completions);
    judge_scopes_each(&own->scopes, release_row, NULL);
    judge_scopes_free(&own->scopes);
    judge_deque_free(&own->due);
}

static bool demand(const struct seen *s, bool holds, const char *reason, const char *what) {
    judge_weigh(s->b, RULE_PROCESS_VARIABLES);
    if (!holds) {
        judge_violate(s->b, RULE_PROCESS_VARIABLES, judge_reason(reason, s->record),
                      SIM_BLAME_ENGINE, s->p, -1, "record %lld %s (key %lld)",
                      (long long)s->record->position, what, (long long)s->record->key);
    }
    return holds;
}

static struct row *find(const struct seen *s, wg_key key) {
    return judge_scope_find(&s->own->scopes, key);
}

static struct variable *named(const struct judge_deque *variables, uint64_t name) {
    for (uint32_t i = 0; i < variables->count; i++) {
        struct variable *each = judge_deque_at(variables, i);
        if (each->name == name) {
            return each;
        }
    }
    return NULL;
}

static void set(struct judge_deque *variables, struct variable variable) {
    struct variable *known = named(variables, variable.name);
    known = known != NULL ? known : judge_scope_list_push(variables, sizeof variable);
    *known = variable;
}

static struct variable variable_of(struct wg_bytes name, struct wg_bytes value) {
    bool simple = value.len > 0 && (value.ptr[0] < 0x80 || value.ptr[0] >> 5 == 5);
    return (struct variable){judge_text_hash(name), judge_text_hash(value), simple, 0, 0, 0};
}

static const struct variable *visible(const struct seen *s, const struct row *from, uint64_t name) {
    const struct variable *found = NULL;
    for (; from != NULL && found == NULL; from = find(s, from->scope.around)) {
        found = named(&from->variables, name);
    }
    return found;
}

static uint64_t share_of(struct variable variable) {
    return judge_spread((int64_t)variable.name, judge_spread(0, variable.content));
}

/* Whether a scope from `from` outwards, and inside `owner`, has a variable of that name. */
static bool is_hidden(const struct seen *s, const struct row *from, const struct row *owner,
                      uint64_t name) {
    for (; from != owner; from = find(s, from->scope.around)) {
        if (named(&from->variables, name) != NULL) {
            return true;
        }
    }
    return false;
}

static uint64_t digest(const struct seen *s, const struct row *from, bool own_only) {
    uint64_t sum = 0;
    uint32_t inner_count = 0;
    for (const struct row *at = from; at != NULL;
         at = own_only ? NULL : find(s, at->scope.around)) {
        for (uint32_t i = 0; i < at->variables.count; i++) {
            const struct variable *each = judge_deque_at(&at->variables, i);
            if (inner_count == 0 || !is_hidden(s, from, at, each->name)) {
                sum += share_of(*each);
            }
        }
        inner_count += at->variables.count;
    }
    return sum;
}

/* --- jobs ------------------------------------------------------------------------------------- */

static void add_to_digest(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    *(uint64_t *)ctx += share_of(variable_of(name, value));
}

struct selection {
    const struct seen *s;
    const struct row *task;
    uint64_t sum;
};

static void select_variable(void *ctx, uint64_t number, struct wg_bytes name) {
    struct selection *selection = ctx;
    const struct variable *variable =
        visible(selection->s, selection->task, judge_text_hash(judge_content_of(name)));
    (void)number;
    selection->sum += variable == NULL ? 0 : share_of(*variable);
}

/* A worker that names no variables gets all of them. */
static uint64_t fetched(const struct seen *s, const struct row *task) {
    struct selection selection = {s, task, 0};
    struct judge_fields poll;
    judge_fields_read(s->record->value, &poll);
    bool selects = judge_field_is_present(&poll, FIELD_VARIABLES) &&
                   judge_array_items(poll.raw[FIELD_VARIABLES], select_variable, &selection) > 0;
    return selects ? selection.sum : digest(s, task, false);
}

static void check_job(void *ctx, uint64_t number, struct wg_bytes job) {
    (void)number;
    const struct seen *s = ctx;
    struct wg_bytes document = {NULL, 0};
    uint64_t sum = 0;
    judge_map_bytes(job, "variables", &document);
    judge_map_entries(document, add_to_digest, &sum);
    demand(s, sum == fetched(s, find(s, judge_key_in(job, "elementInstanceKey"))),
           "wrong-job-variables",
           "gives a worker variables that differ from those visible to its task");
}

static void check_jobs(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    if (name.len == 4 && memcmp(name.ptr, "jobs", 4) == 0) {
        judge_array_items(value, check_job, ctx);
    }
}

static void add_given(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    set(ctx, variable_of(name, value));
}

static void read_variables(const struct seen *s, struct judge_deque *variables) {
    struct wg_bytes document;
    if (judge_map_bytes(s->record->value, "variables", &document)) {
        judge_map_entries(document, add_given, variables);
    }
}

static void remove_variable(struct judge_deque *variables, struct variable *variable) {
    *variable = *(struct variable *)judge_deque_at(variables, variables->count - 1);
    judge_deque_pop_back(variables, 1);
}

/* --- listeners and ad-hoc jobs ---------------------------------------------------------------- */

static bool is_set_as_due(const struct seen *s, const struct variable *due) {
    const struct row *from = find(s, s->own->due_from);
    const struct variable *found = s->own->is_due_locally && from != NULL
                                       ? named(&from->variables, due->name)
                                       : visible(s, from, due->name);
    return found != NULL && found->content == due->content;
}

/* What does not change makes no event. */
static void expect_variables(const struct seen *s, wg_key from, bool is_local) {
    s->own->due_from = from;
    s->own->is_due_locally = is_local;
    for (uint32_t i = s->own->due.count; i-- > 0;) {
        if (is_set_as_due(s, judge_deque_at(&s->own->due, i))) {
            remove_variable(&s->own->due, judge_deque_at(&s->own->due, i));
        }
    }
}

static void check_due(const struct seen *s, const struct row *scope,
                      const struct variable *variable) {
    struct variable *due = named(&s->own->due, variable->name);
    if (due == NULL || due->content != variable->content) {
        return;
    }
    const struct row *target = find(s, s->own->due_from);
    while (!s->own->is_due_locally && target != NULL && target->scope.around > 0 &&
           named(&target->variables, variable->name) == NULL) {
        target = find(s, target->scope.around);
    }
    demand(s, target == scope, "wrong-scope", "sets a variable of a job in the wrong scope");
    remove_variable(&s->own->due, due);
}

static void settle_due(const struct seen *s) {
    if (s->own->due.count > 0) {
        demand(s, false, "variables-not-set", "follows a job whose variables were not all set");
        judge_deque_pop_back(&s->own->due, s->own->due.count);
    }
}

static void listener_triggering(const struct seen *s) {
    struct row *row = find(s, judge_key_in(s->record->value, "scopeKey"));
    if (row != NULL) {
        row->listener_event_key = s->record->key;
    }
}

static void triggered(const struct seen *s) {
    struct row *row =
        s->b->has_listeners ? find(s, judge_key_in(s->record->value, "scopeKey")) : NULL;
    s->own->trigger = s->record->key;
    if (row == NULL || row->listener_event_key != s->record->key) {
        return;
    }
    for (uint32_t i = 0; i < row->listener_variables.count; i++) {
        set(&s->own->due, *(struct variable *)judge_deque_at(&row->listener_variables, i));
    }
    const struct row *around = find(s, row->scope.around);
    bool is_local = row->state == WG_PI_ELEMENT_ACTIVATING;
    bool leaves = !is_local && around != NULL && !around->scope.element->body;
    expect_variables(s, leaves ? around->scope.key : row->scope.key, is_local);
}

static void note_completion(const struct seen *s) {
    struct completion completion = {.position = s->record->position};
    read_variables(s, &completion.variables);
    if (completion.variables.count > 0) {
        s->own->completions.elem = sizeof completion;
        *(struct completion *)judge_deque_push(&s->own->completions) = completion;
    }
}

static void read_answer(const struct seen *s, struct judge_deque *variables) {
    const struct judge_deque *waiting = &s->own->completions;
    const struct completion *command = waiting->count > 0 ? judge_deque_at(waiting, 0) : NULL;
    if (command == NULL || command->position != s->record->source) {
        read_variables(s, variables);
        return;
    }
    for (uint32_t i = 0; i < command->variables.count; i++) {
        set(variables, *(struct variable *)judge_deque_at(&command->variables, i));
    }
}

static void answered(const struct seen *s) {
    struct row *task = find(s, judge_key_in(s->record->value, "elementInstanceKey"));
    enum judge_job_kind kind = judge_job_kind(s->record->value);
    if (task != NULL && kind == JUDGE_ELEMENT_JOB) {
        read_answer(s, &task->given);
    } else if (task != NULL && kind == JUDGE_EXECUTION_LISTENER) {
        judge_deque_pop_back(&task->listener_variables, task->listener_variables.count);
        read_answer(s, &task->listener_variables);
    } else if (task != NULL && kind == JUDGE_AD_HOC_JOB) {
        read_answer(s, &s->own->due);
        expect_variables(s, task->scope.key, false);
    }
}

/* --- events ----------------------------------------------------------------------------------- */

static void drop(const struct seen *s, wg_key key) {
    free_row(find(s, key));
    judge_scope_drop(&s->own->scopes, key);
}

/* The variables of a message, a signal, an error, a script or a decision. */
static void triggering(const struct seen *s) {
    struct row *row = find(s, judge_key_in(s->record->value, "scopeKey"));
    struct wg_bytes document = {NULL, 0}, target = {NULL, 0};
    judge_map_bytes(s->record->value, "variables", &document);
    judge_map_text(s->record->value, "targetElementId", &target);
    if (document.len <= 1 || (row != NULL && row->scope.element->process.len == 0)) {
        return;
    }
    if (row == NULL || judge_text_hash(target) != judge_text_hash(row->scope.element->id)) {
        row = judge_scope_add(&s->own->scopes, s->record->key, sizeof *row);
    }
    judge_map_entries(document, add_given, &row->given);
}

static void take_trigger(const struct seen *s, struct row *event) {
    struct row *trigger = find(s, s->own->trigger);
    if (trigger != NULL) {
        event->is_triggered = true;
        event->given = trigger->given;
        trigger->given = (struct judge_deque){0};
        drop(s, s->own->trigger);
    }
}

/* --- variables and elements ------------------------------------------------------------------- */

static bool has_outputs(const struct sim_judge_element *e) {
    return e->mapping_count > 0 && e->mappings[e->mapping_count - 1].output;
}

static bool collects_in(const struct sim_judge_element *e, uint64_t name) {
    return e->role == SIM_AS_AD_HOC && judge_text_hash(e->loop.output) == name;
}

static bool lets_out(const struct sim_judge_element *e, uint64_t name) {
    for (uint32_t i = 0; i < e->mapping_count; i++) {
        if (e->mappings[i].output && judge_text_hash(e->mappings[i].target) == name) {
            return true;
        }
    }
    return e->role == SIM_AS_AD_HOC ? collects_in(e, name) : !has_outputs(e) && !e->keeps_child;
}

static void add_entry(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    (void)value;
    *(uint64_t *)ctx |= UINT64_C(1) << judge_text_hash(name) % 64;
}

/* Whether the element's output mappings set only entries of that variable. */
static bool merges_into(const struct sim_judge_element *e, uint64_t name) {
    bool merges = false;
    for (uint32_t i = 0; i < e->mapping_count; i++) {
        if (e->mappings[i].output && judge_text_hash(e->mappings[i].target) == name) {
            if (!e->mappings[i].is_nested) {
                return false;
            }
            merges = true;
        }
    }
    return merges;
}

static bool is_mapped_once(const struct sim_judge_element *e, uint64_t name) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < e->mapping_count; i++) {
        count += e->mappings[i].output && judge_text_hash(e->mappings[i].target) == name;
    }
    return count == 1 && !e->body && !collects_in(e, name);
}

static void has_arrived(struct row *element, const struct variable *variable) {
    struct variable *given = variable == NULL ? NULL : named(&element->given, variable->name);
    if (given != NULL && given->content == variable->content) {
        remove_variable(&element->given, given);
    }
}

/* Those of a process instance come before it does. */
static void variable_event(const struct seen *s) {
    struct wg_bytes value = s->record->value, name = {NULL, 0}, content = {NULL, 0};
    wg_key key = judge_key_in(value, "scopeKey");
    bool creates = s->record->intent == WG_VARIABLE_CREATED;
    struct row *scope = key == judge_key_in(value, "processInstanceKey")
                            ? judge_scope_add(&s->own->scopes, key, sizeof *scope)
                            : find(s, key);
    judge_map_text(value, "name", &name);
    judge_map_bytes(value, "value", &content);
    struct variable variable = variable_of(name, content);
    if (!demand(s, scope != NULL && creates == (named(&scope->variables, variable.name) == NULL),
                "invalid-create-or-update",
                "creates a variable twice or outside any open scope, or updates one that does not "
                "exist")) {
        return;
    }
    const struct variable *before = named(&scope->variables, variable.name);
    variable.key = s->record->key;
    judge_map_entries(content, add_entry, &variable.entries);
    demand(s, creates || (before->key == variable.key && before->content != variable.content),
           "invalid-update", "updates a variable under another key, or without changing it");
    if (creates && key != judge_key_in(value, "processInstanceKey")) {
        s->own->created_locally = s->record->position;
    }
    struct row *by = find(s, s->own->completing);
    if (by != NULL && by != scope && !scope->scope.element->body) {
        const struct variable *nearest = visible(s, find(s, by->scope.around), variable.name);
        demand(s, lets_out(by->scope.element, variable.name), "local-variable-propagated",
               "propagates a variable that must stay local to its element");
        demand(s,
               nearest == named(&scope->variables, variable.name) &&
                   (nearest != NULL || scope->scope.around < 0),
               "wrong-scope", "sets a variable outside the nearest scope that defines it");
        demand(s,
               before == NULL || before != visible(s, by, variable.name) ||
                   !merges_into(by->scope.element, variable.name) ||
                   (before->entries & ~variable.entries) == 0,
               "entries-lost", "maps one entry of a variable, but loses the others");
        if (is_mapped_once(by->scope.element, variable.name)) {
            variable.mapped_by = s->own->completing_at;
            demand(s, before == NULL || before->mapped_by != variable.mapped_by, "mapped-twice",
                   "applies an output mapping for the second time");
        }
    }
    if (by != NULL) {
        has_arrived(by, &variable);
    }
    check_due(s, scope, &variable);
    set(&scope->variables, variable);
}

static void check_mappings(const struct seen *s, const struct row *row, bool output) {
    const struct sim_judge_element *e = row->scope.element;
    const struct row *around = find(s, row->scope.around);
    for (uint32_t i = 0; i < e->mapping_count && around != NULL && !row->is_mapped; i++) {
        if (e->mappings[i].output != output) {
            continue;
        }
        uint64_t name = judge_text_hash(e->mappings[i].target);
        const struct variable *source = visible(s, row, judge_text_hash(e->mappings[i].copies));
        const struct variable *target =
            output ? visible(s, around->scope.element->body ? row : around, name)
                   : named(&row->variables, name);
        bool copied = e->mappings[i].copies.len > 0 && source != NULL && source->simple &&
                      !collects_in(e, name);
        demand(s, target != NULL && (!copied || source->content == target->content),
               "mapping-not-applied",
               "was written although a variable mapping has not set its target");
    }
}

/* Listeners run after the mappings, and may overwrite their sources and targets. */
static void job_created(const struct seen *s) {
    struct row *row = find(s, judge_key_in(s->record->value, "elementInstanceKey"));
    if (row == NULL || judge_job_kind(s->record->value) != JUDGE_EXECUTION_LISTENER) {
        return;
    }
    if (row->state != WG_PI_ELEMENT_TERMINATING) {
        check_mappings(s, row, row->state == WG_PI_ELEMENT_COMPLETING);
    }
    row->is_mapped = true;
    s->own->completing = 0;
}

static void completed(const struct seen *s, struct row *row) {
    struct row *call = find(s, row->scope.caller);
    check_mappings(s, row, true);
    demand(s, row->given.count == 0, "variables-not-set",
           "completes an element without setting all variables that it received");
    if (call != NULL && (!call->scope.element->keeps_child || has_outputs(call->scope.element))) {
        for (uint32_t i = 0; i < row->variables.count; i++) {
            set(&call->given, *(struct variable *)judge_deque_at(&row->variables, i));
        }
    }
}

/* A scope that a modification creates has no input mappings applied. */
static void element_event(const struct seen *s, const struct judge_entry *entry) {
    uint8_t intent = s->record->intent;
    struct row *row = intent == WG_PI_ELEMENT_ACTIVATING
                          ? judge_scope_begin(s->b, &s->own->scopes, s->record, sizeof *row)
                          : find(s, s->record->key);
    s->own->completing = intent == WG_PI_ELEMENT_COMPLETING ? s->record->key : 0;
    s->own->completing_at = s->record->position;
    if (row == NULL) {
        return;
    }
    const struct row *call = find(s, row->scope.caller);
    if (intent == WG_PI_ELEMENT_ACTIVATING) {
        take_trigger(s, row);
    }
    if (intent == WG_PI_ELEMENT_ACTIVATING && call != NULL) {
        demand(s, call->for_child == digest(s, row, true), "wrong-call-variables",
               "starts an instance with variables that differ from those its call activity passes");
    } else if (intent == WG_PI_ELEMENT_ACTIVATED) {
        row->is_mapped |= s->b->setup->changes_instances &&
                          judge_is_part_of(entry, s->record, WG_VT_PROCESS_INSTANCE_MODIFICATION);
        check_mappings(s, row, false);
        if (row->scope.element->calls) {
            row->for_child = digest(s, row, row->scope.element->keeps_parent);
        }
    } else if (intent == WG_PI_ELEMENT_COMPLETING) {
        bool propagates = row->is_triggered && !has_outputs(row->scope.element);
        const struct row *from = propagates ? find(s, row->scope.around) : row;
        for (uint32_t i = row->given.count; i-- > 0;) { /* what does not change makes no event */
            const struct variable *given = judge_deque_at(&row->given, i);
            has_arrived(row, visible(s, from, given->name));
        }
    } else if (intent == WG_PI_ELEMENT_COMPLETED) {
        completed(s, row);
    }
    row->state = intent;
    row->is_mapped = false;
    if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        drop(s, s->record->key);
    }
}

/* --- variables that clients set --------------------------------------------------------------- */

struct assignment {
    const struct seen *s;
    const struct row *scope;
    bool is_local;
};

static void check_assigned(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    const struct assignment *a = ctx;
    struct variable given = variable_of(name, value);
    const struct variable *found = a->is_local && a->scope != NULL
                                       ? named(&a->scope->variables, given.name)
                                       : visible(a->s, a->scope, given.name);
    demand(a->s, found != NULL && found->content == given.content, "variables-not-set",
           "has a variable that was not set in the scope that it is meant for");
}

static void check_assignment(const struct seen *s, const char *scope, bool is_local) {
    struct assignment a = {s, find(s, judge_key_in(s->record->value, scope)), is_local};
    struct wg_bytes document;
    if (judge_map_bytes(s->record->value, "variables", &document)) {
        judge_map_entries(document, check_assigned, &a);
    }
}

/* Its variable events precede it, and are the only ones in the entry. */
static void document_updated(const struct seen *s, const struct judge_entry *entry) {
    struct wg_bytes semantics = {NULL, 0};
    judge_map_text(s->record->value, "updateSemantics", &semantics);
    bool is_local = semantics.len == 5 && memcmp(semantics.ptr, "LOCAL", 5) == 0;
    check_assignment(s, "scopeKey", is_local);
    demand(s, is_local || s->own->created_locally < entry->records[0].position, "wrong-scope",
           "creates a local variable, although the update is to be propagated");
}

/* The variable events of a failure follow it, and no command does. */
static void check_failure(struct sim_judges *b, wg_partition_id p,
                          const struct judge_record *first) {
    if (first->record_type == WG_EVENT && first->value_type == WG_VT_JOB &&
        first->intent == WG_JOB_FAILED) {
        struct seen s = {b, p, judge_state(b, RULE_PROCESS_VARIABLES, p - 1), first};
        check_assignment(&s, "elementInstanceKey", true);
    }
}

/* --- incidents -------------------------------------------------------------------------------- */

/* The first variable that an error message calls missing; empty if there is none. */
static struct wg_bytes missing_name(struct wg_bytes message) {
    static const char words[] = "No variable found with name '";
    const uint32_t len = sizeof words - 1;
    for (uint32_t at = 0; at + len < message.len; at++) {
        if (memcmp(message.ptr + at, words, len) == 0) {
            const uint8_t *name = message.ptr + at + len;
            const uint8_t *end = memchr(name, '\'', message.len - at - len);
            return (struct wg_bytes){name, end == NULL ? 0 : (uint32_t)(end - name)};
        }
    }
    return (struct wg_bytes){NULL, 0};
}

/* Some expressions of an element do not see its own variables, but all see those around it. */
static void incident_created(const struct seen *s) {
    const struct row *row = find(s, judge_key_in(s->record->value, "elementInstanceKey"));
    struct wg_bytes message = {NULL, 0};
    judge_map_text(s->record->value, "errorMessage", &message);
    struct wg_bytes name = missing_name(message);
    if (row != NULL && name.len > 0 && s->record->job <= 0) {
        demand(s, visible(s, find(s, row->scope.around), judge_text_hash(name)) == NULL,
               "incident-for-visible-variable",
               "raises an incident for a missing variable that is visible to its element");
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        struct seen s = {b, p, judge_state(b, RULE_PROCESS_VARIABLES, p - 1), record};
        uint8_t type = record->record_type == WG_EVENT ? record->value_type : (uint8_t)WG_VT_NULL;
        if (type != WG_VT_VARIABLE) {
            settle_due(&s);
        }
        drop_completions_before(s.own, record->source);
        if (b->setup->may_omit_job_variables && record->record_type == WG_COMMAND &&
            record->value_type == WG_VT_JOB && record->intent == WG_JOB_COMPLETE) {
            note_completion(&s);
        }
        if (judge_follow_migration(b, &s.own->scopes, record)) {
            s.own->completing = 0;
        } else if (type == WG_VT_PROCESS_INSTANCE) {
            element_event(&s, entry);
        } else if (type == WG_VT_VARIABLE) {
            variable_event(&s);
        } else if (type == WG_VT_INCIDENT) {
            s.own->completing = 0;
            if (record->intent == WG_INCIDENT_CREATED) {
                incident_created(&s);
            }
        } else if (type == WG_VT_PROCESS_EVENT && record->intent == WG_PROCESS_EVENT_TRIGGERING) {
            (judge_follows_listener(i > 0 ? record - 1 : NULL) ? listener_triggering
                                                               : triggering)(&s);
        } else if (type == WG_VT_PROCESS_EVENT) {
            triggered(&s);
        } else if (type == WG_VT_JOB && record->intent == WG_JOB_CREATED && b->has_listeners) {
            job_created(&s);
        } else if (type == WG_VT_JOB_BATCH) {
            judge_map_entries(record->value, check_jobs, &s);
        } else if ((type == WG_VT_JOB && record->intent == WG_JOB_COMPLETED) ||
                   (type == WG_VT_USER_TASK && record->intent == WG_USER_TASK_COMPLETED)) {
            answered(&s);
        } else if (type == WG_VT_PROCESS_INSTANCE_CREATION) {
            check_assignment(&s, "processInstanceKey", true);
        } else if (type == WG_VT_VARIABLE_DOCUMENT) {
            document_updated(&s, entry);
        }
        if (i + 1 == entry->count) {
            settle_due(&s);
        }
    }
    check_failure(b, p, &entry->records[0]);
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL && entry->count > 0) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_process_variables_rule = {
    .id = "process-variables",
    .demand =
        "A worker receives the variables visible to its task, or those of them that it names, and "
        "a called instance receives those that its call activity passes. Variables of a job, a "
        "user, an event, an update or a called instance are set in the nearest scope that defines "
        "them; those of a new instance, a start listener, a failed job or a local update in their "
        "own scope. A "
        "variable keeps its key. Every mapping sets its target. An element with output mappings "
        "propagates only their targets, once, and keeps the other entries of a nested one. No "
        "incident reports a variable as missing that a scope around its element defines.",
    .scope =
        "Scenarios with a general BPMN process. The checker does not evaluate FEEL: it compares "
        "the value of a mapping only if the mapping copies a variable that holds a short string or "
        "a small number.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct process_variables),
    .release = release,
    .on = {.entry = on_entry},
};
