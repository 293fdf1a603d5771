/* Follows instances, flow nodes, variables, incidents, jobs, tasks and processes through the log.
 * Memory: about 500 bytes for each, to the end of the run. */
#include "sim/services/search/truth.h"

#include <stdlib.h>

struct hearing {
    struct truth *truth;
    const struct wg_record *record;
    text_view value, key, instance;
    size_t of_case;
};

static void *allocate(struct wg_env *env, size_t bytes) {
    (void)env;
    return sim_must_alloc(bytes);
}

static void release(struct wg_env *env, void *memory, size_t bytes) {
    (void)env;
    (void)bytes;
    free(memory);
}

void truth_init(struct truth *truth) {
    static const struct wg_env_ops memory = {.alloc = allocate, .free = release};
    *truth = (struct truth){.env = {.ops = &memory}, .json = {.env = &truth->env}};
    for (size_t i = 0; i <= TRUTH_FAMILIES; i++) {
        truth->ids[i] = sim_must_zeros(sizeof *truth->ids[i]);
        truth->ids[i]->shards = 1;
    }
}

void truth_done(struct truth *truth) {
    for (size_t i = 0; i <= TRUTH_FAMILIES; i++) {
        search_index_free(truth->ids[i]);
    }
    for (size_t i = 0; i < truth->count; i++) {
        text_free(&truth->entities[i].fixed);
        text_free(&truth->entities[i].changing);
    }
    free(truth->entities);
    wg_text_free(&truth->json);
    text_free(&truth->id);
}

struct truth_entity *truth_find(const struct truth *truth, enum truth_family family, text_view id) {
    const struct search_document *known = search_index_find(truth->ids[family], id, TEXT_NONE);
    return known == NULL ? NULL : &truth->entities[known->newest->number];
}

static struct text *demand(struct text *members, const char *name) {
    text_comma(members);
    text_add(members, "\"");
    text_add(members, name);
    text_add(members, "\":");
    return members;
}

static void demand_word(struct text *members, const char *name, const char *word) {
    text_add(demand(members, name), "\"");
    text_add(members, word);
    text_add(members, "\"");
}

static void demand_property(const struct hearing *hearing, struct text *members, const char *name,
                            const char *property) {
    text_view value = scan_get(hearing->value, property);
    if (value.len > 0 && !text_is(value, "-1") && !text_is(value, "\"\"")) {
        text_put(demand(members, name), value);
    }
}

/* The entity, with nothing that is changing; valid until the next one is asked for. */
static struct truth_entity *change(const struct hearing *hearing, enum truth_family family,
                                   const char *kind, text_view id) {
    struct truth *truth = hearing->truth;
    struct truth_entity *entity = truth_find(truth, family, id);
    if (entity == NULL) {
        struct search_document *known = search_index_add(truth->ids[family], id, TEXT_NONE);
        search_index_write(truth->ids[family], known,
                           &(struct search_version){.number = (int64_t)truth->count});
        truth->entities =
            sim_must_grow(truth->entities, &truth->capacity, truth->count + 1, sizeof *entity);
        entity = &truth->entities[truth->count++];
        *entity = (struct truth_entity){
            .family = family, .kind = kind, .id = known->id, .of_case = hearing->of_case};
        if (family < TRUTH_PROCESS) {
            text_put(demand(&entity->fixed, "processInstanceKey"), hearing->instance);
        }
    }
    entity->changing.len = 0;
    return entity;
}

static void hear_life(const struct hearing *hearing, struct truth_entity *entity, const char *state,
                      const char *terminated) {
    uint8_t intent = hearing->record->intent;
    entity->shows_incidents = true;
    entity->has_ended = intent != WG_PI_ELEMENT_ACTIVATING;
    demand_word(&entity->changing, state,
                !entity->has_ended                  ? "ACTIVE"
                : intent == WG_PI_ELEMENT_COMPLETED ? "COMPLETED"
                                                    : terminated);
}

static void hear_element(const struct hearing *hearing) {
    struct truth_entity *entity = NULL;
    if (text_equal(hearing->key, hearing->instance)) {
        entity = change(hearing, TRUTH_LIST_VIEW, "process instance", hearing->key);
        hear_life(hearing, entity, "state", "CANCELED");
        demand_property(hearing, &entity->changing, "bpmnProcessId", "bpmnProcessId");
        demand_property(hearing, &entity->changing, "processVersion", "version");
        hearing->truth->entities[hearing->of_case].has_ended = entity->has_ended;
        hearing->truth->entities[hearing->of_case].has_start |= !entity->has_ended;
    } else {
        entity = change(hearing, TRUTH_LIST_VIEW, "activity", hearing->key);
        hear_life(hearing, entity, "activityState", "TERMINATED");
        demand_property(hearing, &entity->changing, "activityId", "elementId");
        entity = change(hearing, TRUTH_FLOW_NODE, "flow node instance", hearing->key);
        hear_life(hearing, entity, "state", "TERMINATED");
        demand_property(hearing, &entity->changing, "flowNodeId", "elementId");
        demand_property(hearing, &entity->changing, "type", "bpmnElementType");
    }
    text_int(demand(&entity->fixed, entity->has_ended ? "endDate" : "startDate"),
             hearing->record->timestamp_ms);
}

static void hear_variable(const struct hearing *hearing) {
    struct text *id = &hearing->truth->id;
    id->len = 0;
    text_put(id, scan_get(hearing->value, "scopeKey"));
    text_add(id, "-");
    text_put(id, scan_text(scan_get(hearing->value, "name")));
    struct text *members = &change(hearing, TRUTH_LIST_VIEW, "variable", text_all(id))->changing;
    demand_property(hearing, members, "varName", "name");
    text_int(demand(members, "position"), hearing->record->position);
    members = &change(hearing, TRUTH_VARIABLE, "variable", text_all(id))->changing;
    demand_property(hearing, members, "name", "name");
    demand_property(hearing, members, "value", "value");
}

static void count_incident(const struct hearing *hearing, enum truth_family family, text_view id,
                           bool opens) {
    struct truth_entity *entity = truth_find(hearing->truth, family, id);
    if (entity != NULL) {
        entity->open_incidents += opens ? 1 : -1;
    }
}

static void hear_incident(const struct hearing *hearing) {
    bool opens = hearing->record->intent == WG_INCIDENT_CREATED;
    text_view element = scan_get(hearing->value, "elementInstanceKey");
    struct truth_entity *entity = change(hearing, TRUTH_INCIDENT, "incident", hearing->key);
    demand_word(&entity->changing, "state", opens ? "ACTIVE" : "RESOLVED");
    if (opens) {
        demand_property(hearing, &entity->fixed, "errorType", "errorType");
        text_int(demand(&entity->fixed, "creationTime"), hearing->record->timestamp_ms);
    }
    count_incident(hearing, TRUTH_LIST_VIEW, hearing->instance, opens);
    count_incident(hearing, TRUTH_LIST_VIEW, element, opens);
    count_incident(hearing, TRUTH_FLOW_NODE, element, opens);
}

static void hear_job(const struct hearing *hearing) {
    struct text *members = &change(hearing, TRUTH_JOB, "job", hearing->key)->changing;
    demand_word(members, "state", wg_intent_name(WG_VT_JOB, hearing->record->intent));
    demand_property(hearing, members, "retries", "retries");
    demand_property(hearing, members, "type", "type");
}

static void hear_task(const struct hearing *hearing) {
    uint8_t intent = hearing->record->intent;
    struct text *members =
        &change(hearing, TRUTH_TASK, "user task", scan_get(hearing->value, "elementInstanceKey"))
             ->changing;
    demand_property(hearing, members, "flowNodeBpmnId", "elementId");
    demand_property(hearing, members, "assignee", "assignee");
    if (intent == WG_USER_TASK_CREATED || intent == WG_USER_TASK_COMPLETED ||
        intent == WG_USER_TASK_CANCELED) {
        demand_word(members, "state", wg_intent_name(WG_VT_USER_TASK, intent));
    }
}

/* Each partition tells of it, in any order; a key that was deleted is never created again. */
static void hear_process(const struct hearing *hearing) {
    struct truth_entity *entity = change(hearing, TRUTH_PROCESS, "process", hearing->key);
    entity->has_ended = entity->has_ended || hearing->record->intent == WG_PROCESS_DELETED;
    demand_word(&entity->changing, "state", entity->has_ended ? "DELETED" : "ACTIVE");
    demand_property(hearing, &entity->changing, "bpmnProcessId", "bpmnProcessId");
    demand_property(hearing, &entity->changing, "version", "version");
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
        return hear_variable;
    case WG_VT_INCIDENT:
        return hear_incident;
    case WG_VT_JOB:
        return hear_job;
    case WG_VT_USER_TASK:
        return hear_task;
    case WG_VT_PROCESS:
        return hear_process;
    default:
        return NULL;
    }
}

struct truth_entity *truth_hear(struct truth *truth, wg_partition_id partition,
                                const struct wg_record *record) {
    listener listen = listener_of(record);
    truth->json.len = 0;
    if (listen == NULL || wg_record_json(record, partition, &truth->json) != WG_OK) {
        return NULL;
    }
    struct hearing hearing = {.truth = truth, .record = record, .of_case = truth->count};
    struct scan member = scan_members((text_view){truth->json.ptr, truth->json.len});
    while ((hearing.key.len == 0 || hearing.value.len == 0) && scan_next(&member)) {
        hearing.key = text_is(member.name, "key") ? member.value : hearing.key;
        hearing.value = text_is(member.name, "value") ? member.value : hearing.value;
    }
    hearing.instance =
        listen == hear_process ? hearing.key : scan_get(hearing.value, "processInstanceKey");
    struct truth_entity *whole = change(&hearing, TRUTH_CASE, "", hearing.instance);
    whole->partition = partition;
    whole->first_position = whole->first_position == 0 ? record->position : whole->first_position;
    whole->last_position = record->position;
    whole->is_awaited = false; /* it has moved on since it was to be compared */
    hearing.of_case = whole->of_case;
    listen(&hearing);
    return &truth->entities[hearing.of_case];
}
