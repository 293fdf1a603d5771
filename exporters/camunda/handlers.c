/* What each kind of record does to the entities. Instances, flow nodes, incidents and processes
 * begin and end, and each of the two records sets members of its own. Variables, jobs and tasks are
 * replaced whole, with the position as their version. */
#include "exporters/camunda/parts.h"
#include "exporters/common/dates.h"

/* Zeebe's numbers. */
enum { JOB = 0, PROCESS_INSTANCE = 5, INCIDENT = 6, VARIABLE = 17, PROCESS = 22, USER_TASK = 37 };
enum { CREATED = 0, UPDATED = 1, RESOLVED = 2, DELETED = 2 };
enum { ELEMENT_ACTIVATING = 2, ELEMENT_COMPLETED = 5, ELEMENT_TERMINATED = 7 };
/* The events of a user task whose values a listener may deny, or has denied: COMPLETING, ASSIGNING,
 * UPDATING, and the five from COMPLETION_DENIED to UPDATE_DENIED. */
enum { UNCONFIRMED = 1 << 3 | 1 << 8 | 1 << 12 | 0x1F << 17 };

enum { MOST_PROPERTIES = 32, LONGEST_ID = 512 };

/* Names are literals, so that measuring, comparing and copying them needs no call. */
#define INLINE static inline __attribute__((always_inline))

struct event {
    struct camunda *self;
    const struct wg_exporter_record *record;
    text_view json;
    text_view names[MOST_PROPERTIES], values[MOST_PROPERTIES];
    size_t count;
    struct text *document, *patch;
};

INLINE text_view property(const struct event *event, const char *name) {
    text_view wanted = text_of(name);
    for (size_t i = 0; i < event->count; i++) {
        if (text_equal(event->names[i], wanted)) {
            return event->values[i];
        }
    }
    return text_of("null");
}

static int64_t number(const struct event *event, const char *name) {
    return scan_int_or(property(event, name), -1);
}

/* Begins a member, whose value the caller appends. */
INLINE struct text *member(struct text *object, const char *name) {
    text_comma(object);
    text_add(object, "\"");
    text_add(object, name);
    text_add(object, "\":");
    return object;
}

INLINE void put_text(struct text *object, const char *name, text_view text) {
    text_add(member(object, name), "\"");
    text_put(object, text);
    text_add(object, "\"");
}

static void put_date(struct text *object, const char *name, int64_t ms) {
    if (ms >= 0) {
        date_format(member(object, name), "\"" DATE_ISO "\"", ms);
    }
}

/* Unless the record has nothing there. */
INLINE void copy(const struct event *event, const char *name, const char *from) {
    text_view value = property(event, from);
    if (!text_is(value, "null") && !text_is(value, "-1") && !text_is(value, "\"\"")) {
        text_put(member(event->document, name), value);
    }
}

static struct text *set_id(const struct event *event, int64_t key) {
    event->self->id.len = 0;
    text_int(&event->self->id, key);
    return &event->self->id;
}

/* Where in the log the entity was changed last. */
static void put_origin(const struct event *event, struct text *object) {
    text_int(member(object, "partitionId"), event->record->partition_id);
    text_int(member(object, "position"), event->record->position);
}

/* Begins document and patch; `ends`: this is the last record of the entity. */
static void begin(const struct event *event, bool ends) {
    event->document->len = event->patch->len = 0;
    text_add(event->document, "{");
    text_add(event->patch, "{");
    copy(event, "processInstanceKey", "processInstanceKey");
    put_origin(event, ends ? event->patch : event->document);
    put_text(event->document, "id", text_all(&event->self->id));
    text_int(member(event->document, "key"), event->record->key);
    copy(event, "tenantId", "tenantId");
}

static void put_process(const struct event *event) {
    copy(event, "processDefinitionKey", "processDefinitionKey");
    copy(event, "bpmnProcessId", "bpmnProcessId");
}

/* Where to write the members that a migration changes. The last record of an entity overwrites
 * them. A MIGRATED event does not, because a late copy of it would undo a later one. */
static struct event for_migrated(const struct event *event, bool ends) {
    struct event view = *event;
    view.document = ends ? event->patch : event->document;
    return view;
}

enum operation { PATCH, REPLACE_OLDER, REPLACE_ANY };

static void finish(const struct event *event, enum camunda_family family,
                   enum operation operation) {
    text_add(event->document, event->patch->len > 1 ? "," : "");
    text_add(event->patch, "}");
    text_put(event->document, (text_view){event->patch->ptr + 1, event->patch->len - 1});
    bool is_routed = family == CAMUNDA_LIST_VIEW || family == CAMUNDA_TASK;
    struct camunda_change change = {
        .family = family,
        .id = text_all(&event->self->id),
        .routing = is_routed ? number(event, "processInstanceKey") : 0,
        .document = text_all(event->document),
        .version = operation == REPLACE_OLDER ? event->record->position : 0,
        .patch = operation == PATCH ? text_all(event->patch) : TEXT_NONE};
    camunda_batch_add(&event->self->batch, &change, event->record->position);
}

static void put_parent(const struct event *event, const char *relation) {
    text_add(member(event->document, "joinRelation"), "{");
    put_text(event->document, "name", text_of(relation));
    put_text(event->document, "parent", scan_text(property(event, "processInstanceKey")));
    text_add(event->document, "}");
}

/* --- elements --------------------------------------------------------------------------------- */

static void begin_element(const struct event *event, const char *state, const char *terminated) {
    int32_t intent = event->record->intent;
    bool ends = intent != ELEMENT_ACTIVATING;
    struct text *object = ends ? event->patch : event->document;
    begin(event, ends);
    put_text(object, state,
             text_of(!ends                         ? "ACTIVE"
                     : intent == ELEMENT_COMPLETED ? "COMPLETED"
                                                   : terminated));
    text_add(member(object, "incident"), "false");
}

static void put_element_date(const struct event *event) {
    put_date(event->patch, event->record->intent == ELEMENT_ACTIVATING ? "startDate" : "endDate",
             event->record->timestamp_ms);
}

static void on_instance(const struct event *event, const struct event *migrated) {
    begin_element(event, "state", "CANCELED");
    put_element_date(event);
    put_process(migrated);
    copy(migrated, "processName", "bpmnProcessId");
    copy(migrated, "processVersion", "version");
    copy(event, "parentProcessInstanceKey", "parentProcessInstanceKey");
    copy(event, "parentFlowNodeInstanceKey", "parentElementInstanceKey");
    text_format(member(event->document, "treePath"), "\"PI_%lld\"", (long long)event->record->key);
    text_add(member(event->document, "joinRelation"), "{\"name\":\"processInstance\"}");
    finish(event, CAMUNDA_LIST_VIEW, PATCH);
}

static void on_element(const struct event *event) {
    const struct event migrated = for_migrated(event, event->record->intent != ELEMENT_ACTIVATING);
    if (text_is(property(event, "bpmnElementType"), "\"PROCESS\"")) {
        on_instance(event, &migrated);
        return;
    }
    begin_element(event, "activityState", "TERMINATED");
    copy(&migrated, "activityId", "elementId");
    copy(event, "activityType", "bpmnElementType");
    put_parent(event, "activity");
    finish(event, CAMUNDA_LIST_VIEW, PATCH);

    begin_element(event, "state", "TERMINATED");
    put_element_date(event);
    put_process(&migrated);
    copy(&migrated, "flowNodeId", "elementId");
    copy(event, "type", "bpmnElementType");
    copy(event, "scopeKey", "flowScopeKey");
    text_add(member(event->document, "treePath"), "\"");
    text_int(event->document, number(event, "processInstanceKey"));
    text_add(event->document, "/");
    text_int(event->document, event->record->key);
    text_add(event->document, "\",\"level\":1");
    finish(event, CAMUNDA_FLOW_NODE, PATCH);
}

/* --- other entities --------------------------------------------------------------------------- */

/* The longest beginning of a JSON string that has at most so many bytes, and whole characters. */
static text_view preview_of(text_view text, int64_t bytes) {
    size_t len = (int64_t)text.len < bytes ? text.len : 0;
    while (len < text.len) {
        unsigned char first = (unsigned char)text.ptr[len];
        size_t width = first < 0xC0 ? 1 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
        bytes -= (int64_t)width;
        if (bytes < 0) {
            return (text_view){text.ptr, len};
        }
        len += first != '\\' ? width : text.ptr[len + 1] == 'u' ? 6 : 2;
    }
    return text;
}

static void on_variable(const struct event *event) {
    text_view whole = scan_text(property(event, "value"));
    text_view preview = preview_of(whole, event->self->options.variable_threshold);
    struct text *id = set_id(event, number(event, "scopeKey"));
    text_add(id, "-");
    text_put(id, scan_text(property(event, "name")));
    if (id->len > LONGEST_ID) {
        set_id(event, event->record->key); /* or the whole bulk would be refused for ever */
    }
    begin(event, false);
    copy(event, "scopeKey", "scopeKey");
    copy(event, "varName", "name");
    put_text(event->document, "varValue", preview);
    put_parent(event, "variable");
    finish(event, CAMUNDA_LIST_VIEW, REPLACE_OLDER);

    begin(event, false);
    put_process(event);
    copy(event, "scopeKey", "scopeKey");
    copy(event, "name", "name");
    put_text(event->document, "value", preview);
    text_add(member(event->document, "isPreview"), preview.len < whole.len ? "true" : "false");
    if (preview.len < whole.len) {
        put_text(event->document, "fullValue", whole);
    }
    finish(event, CAMUNDA_VARIABLE, REPLACE_OLDER);
}

static text_view intent_of(const struct event *event) {
    return scan_text(scan_get(event->json, "intent"));
}

static bool is_final(text_view intent) {
    return text_is(intent, "COMPLETED") || text_is(intent, "CANCELED");
}

static void on_job(const struct event *event) {
    static const char *const alike[] = {"type",      "worker",        "retries", "errorMessage",
                                        "errorCode", "customHeaders", "jobKind"};
    text_view intent = intent_of(event);
    begin(event, false);
    put_process(event);
    put_text(event->document, "state", intent);
    text_view result = property(event, "result");
    if (text_is(scan_get(result, "denied"), "true")) {
        text_add(member(event->document, "denied"), "true");
        text_put(member(event->document, "deniedReason"), scan_get(result, "deniedReason"));
    }
    for (size_t i = 0; i < sizeof alike / sizeof alike[0]; i++) {
        copy(event, alike[i], alike[i]);
    }
    copy(event, "flowNodeId", "elementId");
    copy(event, "flowNodeInstanceId", "elementInstanceKey");
    copy(event, "listenerEventType", "jobListenerEventType");
    put_date(event->document, "deadline", number(event, "deadline"));
    put_date(event->document, "endTime", is_final(intent) ? event->record->timestamp_ms : -1);
    text_add(member(event->document, "jobFailedWithRetriesLeft"),
             text_is(intent, "FAILED") && number(event, "retries") > 0 ? "true" : "false");
    finish(event, CAMUNDA_JOB, REPLACE_OLDER);
}

/* Java writes the name of the zone behind such a date, in brackets. */
static void copy_date(const struct event *event, const char *name) {
    text_view text = scan_text(property(event, name));
    int64_t ms = 0;
    if (date_parse(text_cut(&text, '['), &ms)) {
        put_date(event->document, name, ms);
    }
}

static void on_task(const struct event *event) {
    static const char *const alike[] = {"processDefinitionVersion",
                                        "assignee",
                                        "formKey",
                                        "externalFormReference",
                                        "customHeaders",
                                        "priority",
                                        "action",
                                        "changedAttributes"};
    text_view intent = intent_of(event);
    bool waits = !is_final(intent) && !text_is(intent, "CANCELING");
    set_id(event, number(event, "elementInstanceKey"));
    begin(event, false);
    put_process(event);
    put_text(event->document, "state", waits ? text_of("CREATED") : intent);
    for (size_t i = 0; i < sizeof alike / sizeof alike[0]; i++) {
        copy(event, alike[i], alike[i]);
    }
    copy(event, "flowNodeBpmnId", "elementId");
    copy(event, "candidateGroups", "candidateGroupsList");
    copy(event, "candidateUsers", "candidateUsersList");
    copy_date(event, "dueDate");
    copy_date(event, "followUpDate");
    put_text(event->document, "flowNodeInstanceId", text_all(&event->self->id));
    put_text(event->document, "processInstanceId",
             scan_text(property(event, "processInstanceKey")));
    put_text(event->document, "processDefinitionId",
             scan_text(property(event, "processDefinitionKey")));
    put_text(event->document, "implementation", text_of("ZEEBE_USER_TASK"));
    put_date(event->document, "creationTime", number(event, "creationTimestamp"));
    put_date(event->document, "completionTime",
             is_final(intent) ? event->record->timestamp_ms : -1);
    finish(event, CAMUNDA_TASK, REPLACE_OLDER);
}

static void on_incident(const struct event *event) {
    const struct wg_exporter_record *record = event->record;
    text_view element = scan_text(property(event, "elementId"));
    bool ends = record->intent == RESOLVED;
    const struct event migrated = for_migrated(event, ends);
    begin(event, ends);
    put_process(&migrated);
    put_text(ends ? event->patch : event->document, "state",
             text_of(ends ? "RESOLVED" : "PENDING"));
    put_date(event->patch, "creationTime", ends ? -1 : record->timestamp_ms);
    copy(event, "errorType", "errorType");
    copy(event, "errorMessage", "errorMessage");
    copy(event, "jobKey", "jobKey");
    copy(&migrated, "flowNodeId", "elementId");
    copy(event, "flowNodeInstanceKey", "elementInstanceKey");
    text_format(member(migrated.document, "treePath"), "\"PI_%lld/FN_%.*s/FNI_%lld\"",
                (long long)number(event, "processInstanceKey"), TEXT_ARG(element),
                (long long)number(event, "elementInstanceKey"));
    finish(event, CAMUNDA_INCIDENT, PATCH);

    text_add(&event->self->id, ends ? "-RESOLVED" : "-CREATED");
    begin(event, false);
    put_text(event->document, "actionType", text_of("INCIDENT"));
    put_text(event->document, "intent", intent_of(event));
    put_date(event->document, "creationTime", record->timestamp_ms);
    copy(event, "flowNodeInstanceKey", "elementInstanceKey");
    finish(event, CAMUNDA_QUEUE, REPLACE_ANY);
    event->self->incidents.last_queued = record->position;
}

/* Every partition has a CREATED and a DELETED of its own for this one document. */
static void on_process(const struct event *event) {
    bool ends = event->record->intent == DELETED;
    bool overwrites = !ends && (event->self->options.quirks & CAMUNDA_PROCESS_OVERWRITTEN) != 0;
    begin(event, ends);
    put_text(ends ? event->patch : event->document, "state", text_of(ends ? "DELETED" : "ACTIVE"));
    copy(event, "bpmnProcessId", "bpmnProcessId");
    copy(event, "name", "bpmnProcessId");
    copy(event, "version", "version");
    copy(event, "versionTag", "versionTag");
    text_put(member(ends ? event->document : event->patch, "resourceName"),
             property(event, "resourceName"));
    finish(event, CAMUNDA_PROCESS, overwrites ? REPLACE_ANY : PATCH);
}

static const struct handler {
    int32_t value_type;
    uint32_t intents; /* a bit for each */
    void (*handle)(const struct event *event);
} handlers[] = {
    {PROCESS_INSTANCE, 1 << ELEMENT_ACTIVATING | 1 << ELEMENT_COMPLETED | 1 << ELEMENT_TERMINATED,
     on_element},
    {JOB, UINT32_MAX, on_job},
    {VARIABLE, 1 << CREATED | 1 << UPDATED, on_variable},
    {INCIDENT, 1 << CREATED | 1 << RESOLVED, on_incident},
    {USER_TASK, ~(uint32_t)UNCONFIRMED, on_task},
    {PROCESS, 1 << CREATED | 1 << DELETED, on_process},
    {0, 0, NULL},
};

static const struct handler *handler_of(const struct wg_exporter_record *record) {
    const struct handler *handler = handlers;
    while (handler->handle != NULL && handler->value_type != record->value_type) {
        handler++;
    }
    return handler;
}

struct wg_exporter_filter camunda_filter(void) {
    const uint64_t events = 1;
    struct wg_exporter_filter filter = {.struct_size = sizeof filter, .record_types = events};
    for (const struct handler *handler = handlers; handler->handle != NULL; handler++) {
        filter.value_types[0] |= UINT64_C(1) << handler->value_type;
    }
    return filter;
}

bool camunda_wants(const struct wg_exporter_record *record) {
    return record->intent >= 0 && record->intent < 32 &&
           (handler_of(record)->intents >> record->intent & 1) != 0;
}

bool camunda_handle(struct camunda *self, const struct wg_exporter_record *record) {
    const struct handler *handler = handler_of(record);
    struct event event = {.self = self,
                          .record = record,
                          .document = &self->document,
                          .patch = &self->patch,
                          .json = self->client.host->record_json(self->client.ctx, record)};
    if (event.json.len == 0 || handler->handle == NULL) {
        return client_fail(&self->client, "the value of record %lld cannot be read",
                           (long long)record->position);
    }
    struct scan next = scan_members_within(event.json, "value");
    for (; event.count < MOST_PROPERTIES && scan_next(&next); event.count++) {
        event.names[event.count] = next.name;
        event.values[event.count] = next.value;
    }
    set_id(&event, record->key);
    handler->handle(&event);
    return true;
}
