/* Checker element-properties: the rule at the end says what it demands.
 *
 * Sound: an expression is evaluated in the command that writes its result, with no variable event
 * in between. Evidence: committed records with their values; the scenario's models.
 * Memory: about 80 bytes per open element instance, 50 per variable. */
#include "sim/judges/models/instance_changes.h"
#include "sim/judges/models/jobs.h"
#include "sim/judges/models/scope_values.h"
#include "sim/judges/rule.h"
#include "waggle/intents.h"

#include <stdio.h>

#define TEXT_BYTES 256

struct seen {
    struct sim_judges *b;
    wg_partition_id p;
    struct judge_scopes *scopes;
    const struct judge_record *record;
    struct judge_fields fields;
};

struct spelling {
    char bytes[TEXT_BYTES];
    uint32_t len;
};

static void demand(const struct seen *s, bool holds, enum judge_field field) {
    judge_weigh(s->b, RULE_ELEMENT_PROPERTIES);
    if (!holds) {
        judge_violate(s->b, RULE_ELEMENT_PROPERTIES, judge_reason("wrong-property", s->record),
                      SIM_BLAME_ENGINE, s->p, -1,
                      "`%s` of record %lld is not what its model defines (key %lld)",
                      judge_field_name(field), (long long)s->record->position,
                      (long long)s->record->key);
    }
}

/* Writes a string or an integer as a model would, and the items of a list with commas. */
static void append(void *ctx, uint64_t index, struct wg_bytes raw) {
    struct spelling *text = ctx;
    struct wg_bytes content = judge_content_of(raw);
    size_t room = sizeof text->bytes - text->len;
    const char *comma = index > 0 ? "," : "";
    int64_t number;
    if (judge_array_items(raw, append, text) >= 0) {
        return;
    }
    int len = judge_int(raw, &number)
                  ? snprintf(text->bytes + text->len, room, "%s%lld", comma, (long long)number)
                  : snprintf(text->bytes + text->len, room, "%s%.*s", comma, (int)content.len,
                             content.len > 0 ? (const char *)content.ptr : "");
    text->len += (size_t)len < room ? (uint32_t)len : (uint32_t)room - 1;
}

static uint64_t text_hash(const struct seen *s, enum judge_field field) {
    struct spelling text = {.len = 0};
    if (judge_field_is_present(&s->fields, field)) {
        append(&text, 0, s->fields.raw[field]);
    }
    return judge_text_hash((struct wg_bytes){(const uint8_t *)text.bytes, text.len});
}

/* `scope` is where an expression is evaluated. */
static void check(const struct seen *s, enum judge_field field, struct sim_judge_text defined,
                  wg_key scope) {
    if (defined.literal.len > 0 && defined.literal.len < TEXT_BYTES) {
        demand(s, text_hash(s, field) == judge_text_hash(defined.literal), field);
    } else if (defined.variable.len > 0) {
        struct judge_value value = judge_value_visible(s->scopes, scope, defined.variable);
        if (value.text != 0) {
            demand(s, value.text == (uint64_t)judge_field(&s->fields, field), field);
        }
    }
}

struct header_search {
    const struct sim_judge_header *wanted;
    bool has_name, has_value;
};

/* In the job of a user task, the task's data replaces the value of such a header. */
static bool is_replaceable(const struct seen *s, struct wg_bytes name) {
    static const char prefix[] = "io.camunda.zeebe:", type[] = "io.camunda.zeebe:userTask";
    return name.len >= strlen(prefix) && memcmp(name.ptr, prefix, strlen(prefix)) == 0 &&
           text_hash(s, FIELD_TYPE) ==
               judge_text_hash((struct wg_bytes){(const uint8_t *)type, sizeof type - 1});
}

static void find_header(void *ctx, struct wg_bytes name, struct wg_bytes value) {
    struct header_search *search = ctx;
    if (judge_text_hash(name) == judge_text_hash(search->wanted->name)) {
        search->has_name = true;
        search->has_value |=
            judge_text_hash(judge_content_of(value)) == judge_text_hash(search->wanted->value);
    }
}

static void check_header(const struct seen *s, const struct sim_judge_header *wanted) {
    struct header_search search = {.wanted = wanted};
    if (judge_field_is_present(&s->fields, FIELD_HEADERS)) {
        judge_map_entries(s->fields.raw[FIELD_HEADERS], find_header, &search);
    }
    bool is_replaced = search.has_name && !search.has_value && is_replaceable(s, wanted->name);
    if (is_replaced) {
        judge_excuse(s->b, RULE_ELEMENT_PROPERTIES,
                     "the data of a user task may replace a header of its job");
    }
    demand(s, search.has_value || is_replaced, FIELD_HEADERS);
}

static void task_created(const struct seen *s, const struct judge_scope *task) {
    const struct sim_judge_properties *defined = &task->element->properties;
    enum judge_job_kind kind = judge_job_kind(s->record->value);
    bool is_listener = kind == JUDGE_EXECUTION_LISTENER || kind == JUDGE_TASK_LISTENER;
    if (s->record->value_type == WG_VT_JOB) {
        demand(s,
               is_listener ? task->element->listener_count > 0
                           : (kind == JUDGE_AD_HOC_JOB) == (task->element->role == SIM_AS_AD_HOC),
               FIELD_JOB_KIND);
    }
    if (kind == JUDGE_EXECUTION_LISTENER) {
        return; /* its headers depend on the version */
    }
    if (s->record->value_type == WG_VT_JOB && !is_listener) {
        check(s, FIELD_TYPE, defined->name, task->key);
        check(s, FIELD_RETRIES, defined->retries, task->key);
    } else if (s->record->value_type == WG_VT_USER_TASK) {
        check(s, FIELD_ASSIGNEE, defined->assignee, task->key);
        check(s, FIELD_GROUPS, defined->groups, task->key);
        check(s, FIELD_USERS, defined->users, task->key);
        check(s, FIELD_PRIORITY, defined->priority, task->key);
    }
    for (uint32_t i = 0; i < defined->header_count; i++) {
        check_header(s, &defined->headers[i]);
    }
}

/* The key of a boundary event does not see the variables of its activity. */
static void subscription_created(const struct seen *s, const struct judge_scope *holder) {
    uint64_t id = (uint64_t)judge_field(&s->fields, FIELD_ELEMENT_ID);
    const struct sim_judge_element *e = holder->element->first_event;
    while (e != NULL && judge_text_hash(e->id) != id) {
        e = e->next_event;
    }
    bool is_boundary = e != NULL && !e->event.starts && holder->element->exit != SIM_LEFT_BY_NONE;
    e = e != NULL ? e : holder->element;
    check(s, FIELD_CORRELATION_KEY, e->properties.correlation_key,
          is_boundary ? holder->around : holder->key);
}

static void element_event(struct seen *s) {
    uint8_t intent = s->record->intent;
    if (intent == WG_PI_ELEMENT_COMPLETED || intent == WG_PI_ELEMENT_TERMINATED) {
        judge_valued_scope_drop(s->scopes, s->record->key);
    } else if (intent == WG_PI_ELEMENT_ACTIVATING) {
        const struct judge_scope *row =
            judge_scope_begin(s->b, s->scopes, s->record, sizeof(struct judge_valued_scope));
        const struct judge_scope *call = judge_scope_find(s->scopes, row->caller);
        if (call != NULL) { /* a variable may have changed since the call */
            judge_fields_read(s->record->value, &s->fields);
            check(s, FIELD_PROCESS,
                  (struct sim_judge_text){.literal = call->element->properties.name.literal}, 0);
        }
    }
}

static void check_event(struct seen *s) {
    uint8_t type = s->record->value_type, intent = s->record->intent;
    bool subscribes =
        type == WG_VT_PROCESS_MESSAGE_SUBSCRIPTION && intent == WG_PROCESS_SUBSCRIPTION_CREATING;
    if (type == WG_VT_PROCESS_INSTANCE) {
        element_event(s);
    } else if (type == WG_VT_VARIABLE) {
        judge_value_set(s->scopes, s->record, sizeof(struct judge_valued_scope));
    } else if (subscribes || (type == WG_VT_JOB && intent == WG_JOB_CREATED) ||
               (type == WG_VT_USER_TASK && intent == WG_USER_TASK_CREATING)) {
        judge_fields_read(s->record->value, &s->fields);
        const struct judge_scope *holder =
            judge_scope_find(s->scopes, judge_field(&s->fields, FIELD_ELEMENT));
        if (holder != NULL) {
            (subscribes ? subscription_created : task_created)(s, holder);
        }
    }
}

static void __attribute__((noinline)) check_entry(struct sim_judges *b, wg_partition_id p,
                                                  const struct judge_entry *entry) {
    struct seen s = {.b = b, .p = p, .scopes = judge_state(b, RULE_ELEMENT_PROPERTIES, p - 1)};
    for (uint32_t i = 0; i < entry->count; i++) {
        s.record = &entry->records[i];
        if (s.record->record_type == WG_EVENT && !judge_follow_migration(b, s.scopes, s.record)) {
            check_event(&s);
        }
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->values != NULL) {
        check_entry(b, p, entry);
    }
}

const struct judge_rule judge_element_properties_rule = {
    .id = "element-properties",
    .demand =
        "A job has the kind, type, retries and headers that its model defines, and a new user "
        "task the assignee, candidates, priority and headers. A subscription has the "
        "correlation key of its message, and a call activity starts the process that it "
        "names.",
    .scope = "General BPMN processes. A property is compared if it is a literal without spaces, or "
             "a variable that holds a string. A number must consist of up to 9 digits. The "
             "headers of execution listeners are not compared. In the job of a user task, a header "
             "whose name begins with `io.camunda.zeebe:` may differ from the model; that is "
             "excused.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct judge_scopes),
    .release = judge_valued_scopes_free,
    .on = {.entry = on_entry},
};
