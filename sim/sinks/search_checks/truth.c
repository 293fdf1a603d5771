/* Follows instances, flow nodes, variables, incidents, jobs, tasks and processes through the log.
 * Memory, paged: about 600 bytes for each, to the end of the run, and in a run with a restore the
 * JSON of their records. */
#include "sim/sinks/search_checks/truth.h"

#include "sim/base/safe_text.h"
#include "sim/sinks/search_checks/calendar.h"
#include "sim/sinks/search_checks/json_walk.h"
#include "waggle/intents.h"

#define OF_PROCESS "tenantId bpmnProcessId processDefinitionKey "
#define LONGEST_ID 512u /* that a search engine accepts */

struct state {
    wg_position position;
    uint64_t text_at;
    uint32_t fixed_len, changing_len, older;
    bool has_ended;
};

struct logged_record {
    wg_position position;
    int64_t timestamp_ms;
    uint64_t json_at;
    uint32_t json_len;
    wg_partition_id partition;
    uint8_t value_type, intent;
    struct truth_effects effects;
};

struct hearing {
    struct truth *truth;
    const struct wg_record *record;
    wg_partition_id partition;
    struct walk_finder *value;
    text_view key, instance;
    uint32_t of_case;
};

void truth_init(struct truth *truth, bool keeps_log, int64_t preview_bytes) {
    *truth = (struct truth){.entities = {.elem = sizeof(struct truth_entity)},
                            .states = {.elem = sizeof(struct state)},
                            .log = {.elem = sizeof(struct logged_record)},
                            .keeps_log = keeps_log,
                            .preview_bytes = preview_bytes};
    record_text_init(&truth->record);
}

void truth_copy_free(struct truth_copy *copy) {
    text_free(&copy->id);
    text_free(&copy->fixed);
    text_free(&copy->changing);
}

void truth_done(struct truth *truth) {
    for (size_t i = 0; i <= TRUTH_FAMILIES; i++) {
        search_id_table_free(&truth->ids[i]);
        sim_paged_bytes_free(&truth->texts[i]);
    }
    sim_paged_free(&truth->entities);
    sim_paged_free(&truth->states);
    sim_paged_free(&truth->log);
    sim_paged_bytes_free(&truth->log_texts);
    truth_copy_free(&truth->open);
    record_text_done(&truth->record);
    text_free(&truth->id);
}

static uint32_t find_key(struct search_id_table *ids, const struct search_id_key *key) {
    uint32_t found = search_id_find(ids, key);
    return found == SEARCH_NO_ID ? found : (uint32_t)search_id_at(ids, found)->value;
}

uint32_t truth_find(struct truth *truth, enum truth_family family, text_view id) {
    struct search_id_key key = search_id_key_of(id, TEXT_NONE, 1);
    return find_key(&truth->ids[family], &key);
}

text_view truth_id(const struct truth *truth, uint32_t number, struct text *buffer) {
    const struct truth_entity *entity = truth_at(truth, number);
    return sim_paged_text(&truth->texts[entity->family], entity->text_at, entity->id_len, buffer);
}

static void load_fixed(const struct truth *truth, uint32_t number, struct truth_copy *copy) {
    copy->number = number;
    copy->entity = *truth_at(truth, number);
    sim_paged_text(&truth->texts[copy->entity.family], copy->entity.text_at + copy->entity.id_len,
                   copy->entity.fixed_len, &copy->fixed);
}

void truth_load(const struct truth *truth, uint32_t number, struct truth_copy *copy) {
    const struct truth_entity *entity = &copy->entity;
    load_fixed(truth, number, copy);
    truth_id(truth, number, &copy->id);
    sim_paged_text(&truth->texts[entity->family],
                   entity->text_at + entity->id_len + entity->fixed_len, entity->changing_len,
                   &copy->changing);
}

static struct state state_of(const struct truth_entity *entity) {
    return (struct state){entity->position,     entity->text_at, entity->fixed_len,
                          entity->changing_len, entity->older,   entity->has_ended};
}

bool truth_load_at(const struct truth *truth, uint32_t number, wg_position position,
                   struct truth_copy *copy) {
    copy->number = number;
    copy->entity = *truth_at(truth, number);
    struct state state = state_of(&copy->entity);
    while (state.position > position && state.older != 0) {
        state = *(const struct state *)sim_paged_at(&truth->states, state.older - 1);
    }
    const struct sim_paged_bytes *texts = &truth->texts[copy->entity.family];
    uint64_t fixed_at = state.text_at + copy->entity.id_len;
    copy->entity.has_ended = state.has_ended;
    sim_paged_text(texts, fixed_at, state.fixed_len, &copy->fixed);
    sim_paged_text(texts, fixed_at + state.fixed_len, state.changing_len, &copy->changing);
    return state.position == position;
}

static void store_open(struct truth *truth) {
    struct truth_copy *open = &truth->open;
    if (!truth->is_open) {
        return;
    }
    struct sim_paged_bytes *texts = &truth->texts[open->entity.family];
    open->entity.id_len = (uint32_t)open->id.len;
    open->entity.fixed_len = (uint32_t)open->fixed.len;
    open->entity.changing_len = (uint32_t)open->changing.len;
    open->entity.text_at = sim_paged_append(texts, open->id.ptr, open->id.len);
    sim_paged_append(texts, open->fixed.ptr, open->fixed.len);
    sim_paged_append(texts, open->changing.ptr, open->changing.len);
    *truth_edit(truth, open->number) = open->entity;
    truth->is_open = false;
}

/* Inlined, because names are literals. */
static inline __attribute__((always_inline)) struct text *demand(struct text *members,
                                                                 const char *name) {
    text_comma(members);
    text_add(members, "\"");
    text_add(members, name);
    text_add(members, "\":");
    return members;
}

static void demand_text(struct text *members, const char *name, text_view text) {
    text_add(demand(members, name), "\"");
    text_put(members, text);
    text_add(members, "\"");
}

static void demand_word(struct text *members, const char *name, const char *word) {
    demand_text(members, name, text_of(word));
}

/* Of a child of the instance in the list view. */
static void demand_join(const struct hearing *hearing, struct text *members, const char *name) {
    text_add(demand(members, "joinRelation"), "{");
    demand_word(members, "name", name);
    demand_text(members, "parent", hearing->instance);
    text_add(members, "}");
}

/* `names` has words such as "worker" or "flowNodeId=elementId". */
static void demand_properties(const struct hearing *hearing, struct text *members,
                              const char *names) {
    for (text_view rest = text_of(names); rest.len > 0;) {
        text_view property = text_cut(&rest, ' '), name = text_cut(&property, '=');
        text_view value = walk_finder_find(hearing->value, property.len > 0 ? property : name);
        bool is_set = value.len > 0 && !text_is(value, "-1") && !text_is(value, "\"\"");
        text_comma(members);
        text_add(members, "\"");
        text_put(members, name);
        text_add(members, "\":");
        text_put(members, is_set ? value : text_of("null"));
    }
}

static void demand_end(const struct hearing *hearing, struct text *members, const char *name,
                       bool has_ended) {
    if (has_ended) {
        text_int(demand(members, name), hearing->record->timestamp_ms);
    } else {
        text_add(demand(members, name), "null");
    }
}

/* The number of the entity, which is added without any text if it is new. */
static uint32_t find_or_add(const struct hearing *hearing, enum truth_family family,
                            const char *kind, text_view id) {
    struct truth *truth = hearing->truth;
    struct search_id_key key = search_id_key_of(id, TEXT_NONE, 1);
    uint32_t number = find_key(&truth->ids[family], &key);
    if (number == SEARCH_NO_ID) {
        number = truth->entities.count;
        search_id_add(&truth->ids[family], &key, number);
        *(struct truth_entity *)sim_paged_push(&truth->entities) =
            (struct truth_entity){.family = family, .kind = kind, .of_case = hearing->of_case};
    }
    return number;
}

/* Opens the entity, with nothing that is changing; valid until the next one is asked for. */
static struct truth_copy *change(const struct hearing *hearing, enum truth_family family,
                                 const char *kind, text_view id) {
    struct truth *truth = hearing->truth;
    struct truth_copy *open = &truth->open;
    store_open(truth);
    load_fixed(truth, find_or_add(hearing, family, kind, id), open);
    truth->is_open = true;
    if (open->entity.position != 0) {
        *(struct state *)sim_paged_push_blank(&truth->states) = state_of(&open->entity);
        open->entity.older = truth->states.count;
    }
    if (family != TRUTH_CASE) {
        open->entity.position = hearing->record->position;
        truth->effects.changed[truth->effects.changed_count++] = open->number;
    }
    open->id.len = open->changing.len = 0;
    text_put(&open->id, id);
    if (family < TRUTH_PROCESS && open->fixed.len == 0) {
        text_put(demand(&open->fixed, "processInstanceKey"), hearing->instance);
        text_put(demand(&open->fixed, "key"), hearing->key);
        demand_text(&open->fixed, "id", id);
        text_int(demand(&open->fixed, "partitionId"), hearing->partition);
    }
    return open;
}

static void hear_life(const struct hearing *hearing, struct truth_copy *copy, const char *state,
                      const char *terminated) {
    uint8_t intent = hearing->record->intent;
    copy->entity.shows_incidents = true;
    copy->entity.has_ended = intent != WG_PI_ELEMENT_ACTIVATING;
    demand_word(&copy->changing, state,
                !copy->entity.has_ended             ? "ACTIVE"
                : intent == WG_PI_ELEMENT_COMPLETED ? "COMPLETED"
                                                    : terminated);
}

static void hear_element(const struct hearing *hearing) {
    struct truth_copy *copy = NULL;
    if (text_equal(hearing->key, hearing->instance)) {
        copy = change(hearing, TRUTH_LIST_VIEW, "process instance", hearing->key);
        hear_life(hearing, copy, "state", "CANCELED");
        demand_properties(hearing, &copy->changing,
                          OF_PROCESS "processVersion=version parentProcessInstanceKey "
                                     "parentFlowNodeInstanceKey=parentElementInstanceKey "
                                     "processName=bpmnProcessId");
        text_format(demand(&copy->changing, "treePath"), "\"PI_%.*s\"", TEXT_ARG(hearing->key));
        text_add(demand(&copy->changing, "joinRelation"), "{\"name\":\"processInstance\"}");
        struct truth_entity *whole = truth_edit(hearing->truth, hearing->of_case);
        whole->has_ended = hearing->truth->effects.ends_instance = copy->entity.has_ended;
        whole->has_start |= !copy->entity.has_ended;
        whole->ended_ms = hearing->record->timestamp_ms;
    } else {
        copy = change(hearing, TRUTH_LIST_VIEW, "activity", hearing->key);
        hear_life(hearing, copy, "activityState", "TERMINATED");
        demand_properties(hearing, &copy->changing,
                          "tenantId activityId=elementId activityType=bpmnElementType");
        demand_join(hearing, &copy->changing, "activity");
        copy = change(hearing, TRUTH_FLOW_NODE, "flow node instance", hearing->key);
        hear_life(hearing, copy, "state", "TERMINATED");
        demand_properties(hearing, &copy->changing,
                          OF_PROCESS "flowNodeId=elementId type=bpmnElementType "
                                     "scopeKey=flowScopeKey");
        text_add(demand(&copy->changing, "treePath"), "\"");
        text_put(&copy->changing, hearing->instance);
        text_add(&copy->changing, "/");
        text_put(&copy->changing, hearing->key);
        text_add(&copy->changing, "\"");
        text_add(demand(&copy->changing, "level"), "1");
    }
    if (!copy->entity.has_ended) {
        text_add(demand(&copy->changing, "endDate"), "null");
    }
    text_int(demand(&copy->fixed, copy->entity.has_ended ? "endDate" : "startDate"),
             hearing->record->timestamp_ms);
}

/* The characters of a JSON string that fit completely into that many bytes, escapes resolved. */
static text_view first_bytes(text_view text, int64_t bytes) {
    size_t end = (int64_t)text.len <= bytes ? text.len : 0;
    for (; end < text.len && bytes > 0; bytes--) {
        end += text.ptr[end] != '\\' ? 1 : text.ptr[end + 1] == 'u' ? 6 : 2;
    }
    return (text_view){text.ptr, wg_utf8_cut(text.ptr, text.len, end)};
}

/* Returns whether the value is cut. */
static bool demand_preview(const struct hearing *hearing, struct text *members, const char *name) {
    text_view whole = walk_text(walk_finder_get(hearing->value, "value"));
    text_view preview = first_bytes(whole, hearing->truth->preview_bytes);
    demand_text(members, name, preview);
    return preview.len < whole.len;
}

static void hear_variable(const struct hearing *hearing) {
    bool knows_preview = hearing->truth->preview_bytes > 0;
    struct text *id = &hearing->truth->id;
    id->len = 0;
    text_put(id, walk_finder_get(hearing->value, "scopeKey"));
    text_add(id, "-");
    text_put(id, walk_text(walk_finder_get(hearing->value, "name")));
    if (id->len > LONGEST_ID) {
        id->len = 0;
        text_put(id, hearing->key);
    }
    struct text *members = &change(hearing, TRUTH_LIST_VIEW, "variable", text_all(id))->changing;
    demand_properties(hearing, members, "tenantId scopeKey varName=name");
    demand_join(hearing, members, "variable");
    if (knows_preview) {
        demand_preview(hearing, members, "varValue");
    }
    text_int(demand(members, "position"), hearing->record->position);
    members = &change(hearing, TRUTH_VARIABLE, "variable", text_all(id))->changing;
    demand_properties(hearing, members, OF_PROCESS "scopeKey name");
    text_put(demand(members, TRUTH_WHOLE_VALUE), walk_finder_get(hearing->value, "value"));
    if (knows_preview) {
        bool is_cut = demand_preview(hearing, members, "value");
        text_add(demand(members, "isPreview"), is_cut ? "true" : "false,\"fullValue\":null");
    }
}

static void count_incident(const struct hearing *hearing, enum truth_family family, text_view id,
                           uint32_t incident) {
    bool opens = hearing->record->intent == WG_INCIDENT_CREATED;
    uint32_t number = truth_find(hearing->truth, family, id);
    if (number != SEARCH_NO_ID) {
        struct truth_effects *effects = &hearing->truth->effects;
        struct truth_entity *entity = truth_edit(hearing->truth, number);
        entity->open_incidents += opens ? 1 : -1;
        entity->has_resolved_incident |= !opens;
        entity->last_incident = opens ? incident : 0;
        entity->incident_position = hearing->record->position;
        effects->marked[effects->marked_count++] = number;
    }
}

static void hear_queue_entry(const struct hearing *hearing) {
    const char *intent = wg_intent_name(WG_VT_INCIDENT, hearing->record->intent);
    struct text *id = &hearing->truth->id;
    id->len = 0;
    text_format(id, "%.*s-%s", TEXT_ARG(hearing->key), intent);
    struct text *members = &change(hearing, TRUTH_QUEUE, "queue entry", text_all(id))->changing;
    demand_word(members, "actionType", "INCIDENT");
    demand_word(members, "intent", intent);
    demand_properties(hearing, members, "tenantId flowNodeInstanceKey=elementInstanceKey");
    text_int(demand(members, "creationTime"), hearing->record->timestamp_ms);
}

static void hear_incident(const struct hearing *hearing) {
    bool opens = hearing->record->intent == WG_INCIDENT_CREATED;
    text_view element = walk_finder_get(hearing->value, "elementInstanceKey");
    struct truth_copy *copy = change(hearing, TRUTH_INCIDENT, "incident", hearing->key);
    demand_word(&copy->changing, "state", opens ? "ACTIVE" : "RESOLVED");
    copy->entity.incident_position = hearing->record->position;
    if (opens) {
        struct truth_effects *effects = &hearing->truth->effects;
        effects->marked[effects->marked_count++] = copy->number;
        demand_properties(hearing, &copy->fixed,
                          "errorType errorMessage jobKey flowNodeInstanceKey=elementInstanceKey");
        text_int(demand(&copy->fixed, "creationTime"), hearing->record->timestamp_ms);
    }
    demand_properties(hearing, &copy->changing, OF_PROCESS "flowNodeId=elementId");
    text_view element_id = walk_text(walk_finder_get(hearing->value, "elementId"));
    text_format(demand(&copy->changing, "treePath"), "\"PI_%.*s/FN_%.*s/FNI_%.*s\"",
                TEXT_ARG(hearing->instance), TEXT_ARG(element_id), TEXT_ARG(element));
    count_incident(hearing, TRUTH_LIST_VIEW, hearing->instance, copy->number);
    count_incident(hearing, TRUTH_LIST_VIEW, element, copy->number);
    count_incident(hearing, TRUTH_FLOW_NODE, element, copy->number);
    hear_queue_entry(hearing);
}

static void hear_job(const struct hearing *hearing) {
    struct text *members = &change(hearing, TRUTH_JOB, "job", hearing->key)->changing;
    uint8_t intent = hearing->record->intent;
    bool will_retry =
        intent == WG_JOB_FAILED && walk_int_or(walk_finder_get(hearing->value, "retries"), 0) > 0;
    demand_word(members, "state", wg_intent_name(WG_VT_JOB, intent));
    demand_properties(hearing, members,
                      OF_PROCESS "retries type worker errorMessage errorCode deadline jobKind "
                                 "customHeaders flowNodeId=elementId "
                                 "flowNodeInstanceId=elementInstanceKey "
                                 "listenerEventType=jobListenerEventType");
    demand_end(hearing, members, "endTime",
               intent == WG_JOB_COMPLETED || intent == WG_JOB_CANCELED);
    text_add(demand(members, "jobFailedWithRetriesLeft"), will_retry ? "true" : "false");
    text_view result = walk_finder_get(hearing->value, "result");
    bool is_denied = text_is(walk_get(result, "denied"), "true");
    text_add(demand(members, "denied"), is_denied ? "true" : "null");
    text_put(demand(members, "deniedReason"),
             is_denied ? walk_get(result, "deniedReason") : text_of("null"));
}

/* The record has it as text, possibly with the name of a zone in brackets. */
static void demand_date(const struct hearing *hearing, struct text *members, const char *name) {
    text_view text = walk_text(walk_finder_get(hearing->value, name));
    int64_t ms = 0;
    if (calendar_time(text_cut(&text, '['), &ms) && ms >= 0) {
        text_int(demand(members, name), ms);
    } else {
        text_add(demand(members, name), "null");
    }
}

/* A transition that a listener can deny counts only when it has succeeded. */
static bool changes_task(uint8_t intent) {
    return (intent <= WG_USER_TASK_CANCELED && intent != WG_USER_TASK_COMPLETING) ||
           intent == WG_USER_TASK_ASSIGNED || intent == WG_USER_TASK_UPDATED ||
           intent == WG_USER_TASK_MIGRATED;
}

static void hear_task(const struct hearing *hearing) {
    uint8_t intent = hearing->record->intent;
    text_view element = walk_finder_get(hearing->value, "elementInstanceKey");
    struct text *members = &change(hearing, TRUTH_TASK, "user task", element)->changing;
    bool has_ended = intent == WG_USER_TASK_COMPLETED || intent == WG_USER_TASK_CANCELED;
    demand_properties(hearing, members,
                      OF_PROCESS "flowNodeBpmnId=elementId assignee processDefinitionVersion "
                                 "formKey externalFormReference customHeaders priority action "
                                 "changedAttributes candidateGroups=candidateGroupsList "
                                 "candidateUsers=candidateUsersList "
                                 "creationTime=creationTimestamp");
    demand_end(hearing, members, "completionTime", has_ended);
    demand_date(hearing, members, "dueDate");
    demand_date(hearing, members, "followUpDate");
    demand_text(members, "flowNodeInstanceId", element);
    demand_text(members, "processInstanceId", hearing->instance);
    demand_text(members, "processDefinitionId",
                walk_finder_get(hearing->value, "processDefinitionKey"));
    demand_word(members, "implementation", "ZEEBE_USER_TASK");
    /* A task that is being created, or was changed, waits for a user like a new one. */
    bool is_leaving = intent == WG_USER_TASK_CANCELING;
    demand_word(members, "state",
                has_ended || is_leaving ? wg_intent_name(WG_VT_USER_TASK, intent) : "CREATED");
}

/* Each partition tells of it, in any order; a key that was deleted is never created again. */
static void hear_process(const struct hearing *hearing) {
    struct truth_copy *copy = change(hearing, TRUTH_PROCESS, "process", hearing->key);
    copy->entity.has_ended =
        copy->entity.has_ended || hearing->record->intent == WG_PROCESS_DELETED;
    demand_word(&copy->changing, "state", copy->entity.has_ended ? "DELETED" : "ACTIVE");
    demand_properties(hearing, &copy->changing, "tenantId bpmnProcessId version");
    text_put(demand(&copy->changing, "key"), hearing->key);
    demand_text(&copy->changing, "id", hearing->key);
    if (!copy->entity.has_ended) {
        demand_properties(hearing, &copy->changing, "resourceName versionTag name=bpmnProcessId");
    }
}

typedef void (*listener)(const struct hearing *hearing);

static listener listener_of(const struct wg_record *record) {
    uint8_t intent = record->intent;
    switch (record->record_type == WG_EVENT ? record->value_type : WG_VT_NULL) {
    case WG_VT_PROCESS_INSTANCE:
        return intent == WG_PI_ELEMENT_ACTIVATING || intent == WG_PI_ELEMENT_COMPLETED ||
                       intent == WG_PI_ELEMENT_TERMINATED
                   ? hear_element
                   : NULL;
    case WG_VT_VARIABLE:
        return intent != WG_VARIABLE_MIGRATED ? hear_variable : NULL;
    case WG_VT_INCIDENT:
        return intent != WG_INCIDENT_MIGRATED ? hear_incident : NULL;
    case WG_VT_JOB:
        return hear_job;
    case WG_VT_USER_TASK:
        return changes_task(intent) ? hear_task : NULL;
    case WG_VT_PROCESS:
        return hear_process;
    default:
        return NULL;
    }
}

static uint32_t hear_json(struct truth *truth, wg_partition_id partition,
                          const struct wg_record *record, text_view json) {
    listener listen = listener_of(record);
    truth->effects = (struct truth_effects){.ends_instance = false};
    struct walk_finder members, value;
    walk_finder_init(&members, json);
    walk_finder_init(&value, walk_finder_get(&members, "value"));
    struct hearing hearing = {.truth = truth,
                              .record = record,
                              .partition = partition,
                              .value = &value,
                              .key = walk_finder_get(&members, "key"),
                              .of_case = truth->entities.count};
    hearing.instance =
        listen == hear_process ? hearing.key : walk_finder_get(&value, "processInstanceKey");
    hearing.of_case = find_or_add(&hearing, TRUTH_CASE, "", hearing.instance);
    if (truth_at(truth, hearing.of_case)->first_position == 0) {
        change(&hearing, TRUTH_CASE, "", hearing.instance); /* stores its id */
        store_open(truth);
    }
    struct truth_entity *whole = truth_edit(truth, hearing.of_case);
    whole->partition = partition;
    whole->first_position = whole->first_position == 0 ? record->position : whole->first_position;
    whole->last_position = record->position;
    whole->records++;
    whole->is_awaited = false; /* it has moved on since it was to be compared */
    listen(&hearing);
    store_open(truth);
    if (truth->keeps_log) {
        uint64_t json_at = sim_paged_append(&truth->log_texts, json.ptr, json.len);
        *(struct logged_record *)sim_paged_push(&truth->log) =
            (struct logged_record){record->position, record->timestamp_ms, json_at,
                                   (uint32_t)json.len, partition, record->value_type,
                                   record->intent, truth->effects};
    }
    return hearing.of_case;
}

uint32_t truth_hear(struct truth *truth, wg_partition_id partition,
                    const struct wg_record *record) {
    text_view json =
        listener_of(record) == NULL ? TEXT_NONE : record_text_of(&truth->record, partition, record);
    return json.len == 0 ? SEARCH_NO_ID : hear_json(truth, partition, record, json);
}

void truth_make_stale(struct truth *truth, const uint32_t *entities, uint32_t count) {
    for (uint32_t i = 0; i < count; i++) {
        truth_edit(truth, entities[i])->is_stale = true;
    }
}

void truth_cut_log(struct truth *truth, wg_partition_id partition, wg_position last,
                   bool documents_stay) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < truth->log.count; i++) {
        struct logged_record logged = *(const struct logged_record *)sim_paged_at(&truth->log, i);
        if (logged.partition != partition || logged.position <= last) {
            *(struct logged_record *)sim_paged_edit(&truth->log, kept++) = logged;
        } else if (documents_stay) {
            truth_make_stale(truth, logged.effects.changed, logged.effects.changed_count);
            truth_make_stale(truth, logged.effects.marked, logged.effects.marked_count);
        }
    }
    sim_paged_pop_back(&truth->log, truth->log.count - kept);
}

wg_partition_id truth_hear_again(struct truth *truth, const struct truth *from, uint32_t i,
                                 struct wg_record *ret_record) {
    struct logged_record logged = *(const struct logged_record *)sim_paged_at(&from->log, i);
    struct text json = {.ptr = NULL};
    *ret_record = (struct wg_record){.position = logged.position,
                                     .timestamp_ms = logged.timestamp_ms,
                                     .record_type = WG_EVENT,
                                     .value_type = logged.value_type,
                                     .intent = logged.intent};
    hear_json(truth, logged.partition, ret_record,
              sim_paged_text(&from->log_texts, logged.json_at, logged.json_len, &json));
    text_free(&json);
    return logged.partition;
}
