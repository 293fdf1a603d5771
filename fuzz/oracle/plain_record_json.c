/* The JSON form of a record, from the tree of its value. See plain_json.h. */
#include "fuzz/oracle/plain_json.h"

#include <inttypes.h>

enum { ANY_TYPE = -1, UNNAMED_TYPE = 1 };

struct export {
    struct output out;
    const int32_t *version;
    bool is_near_depth_limit; /* then either answer is right */
};

static const struct {
    int type;
    const char *wire, *exported; /* NULL: left out */
} renamed[] = {{ANY_TYPE, "isDuplicate", "duplicate"},
               {ANY_TYPE, "isCancelRemainingInstances", "cancelRemainingInstances"},
               {ANY_TYPE, "isCompletionConditionFulfilled", "completionConditionFulfilled"},
               {WG_VT_CHECKPOINT, "id", "checkpointId"},
               {WG_VT_CHECKPOINT, "position", "checkpointPosition"},
               {WG_VT_JOB_BATCH, "variables", NULL},
               {WG_VT_PROCESS_INSTANCE_CREATION, "fetchVariables", NULL},
               {WG_VT_PROCESS_MESSAGE_SUBSCRIPTION, "subscriptionPartitionId", NULL},
               {WG_VT_PROCESS_INSTANCE_MODIFICATION, "activatedElementInstanceKeys", NULL}};

static bool put_map(struct export *e, const struct node *map, uint8_t type);

static const struct node *parse(struct export *e, struct wg_bytes bytes) {
    const struct node *node = plain_parse(bytes);
    e->is_near_depth_limit |= node != NULL && node->height > WG_MP_MAX_DEPTH / 2;
    return node;
}

static void put_name(struct output *out, const char *name, int64_t number) {
    if (name != NULL) {
        put_format(out, "\"%s\"", name);
    } else {
        put_format(out, "%" PRId64, number);
    }
}

static void put_intent(struct export *e, uint8_t type, int64_t intent) {
    bool is_byte = intent >= 0 && intent <= UINT8_MAX;
    const char *name = is_byte ? wg_intent_name_of(e->version, type, (uint8_t)intent) : NULL;
    put_name(&e->out, type == WG_VT_NULL || intent == WG_INTENT_NULL ? "UNKNOWN" : name, intent);
}

static bool put_document(struct export *e, struct wg_bytes payload) {
    bool is_empty = payload.len == 0 || wg_bytes_equal(payload, wg_bytes_str("\xc0"));
    const struct node *node = parse(e, is_empty ? wg_bytes_str("\x80") : payload);
    return node != NULL && node->token.kind == WG_MP_MAP && plain_json(&e->out, node);
}

static bool put_binary(struct export *e, const struct node *name, const struct node *value) {
    struct wg_bytes payload = value->token.bytes;
    if (node_is_text(name, "variables") || node_is_text(name, "counterValues") ||
        node_is_text(name, "setValues")) {
        return put_document(e, payload);
    }
    if (!node_is_text(name, "value") && !node_is_text(name, "decisionOutput") &&
        !node_is_text(name, "inputValue") && !node_is_text(name, "outputValue")) {
        return plain_json(&e->out, value);
    }
    struct output inner = {0};
    const struct node *node = parse(e, payload.len == 0 ? wg_bytes_str("\xc0") : payload);
    bool is_valid = node != NULL && plain_json(&inner, node);
    plain_string(&e->out, bytes_in(&inner));
    return is_valid;
}

static bool put_array(struct export *e, const struct node *array) {
    bool is_valid = true;
    put_text(&e->out, "[");
    for (uint32_t i = 0; i < array->count; i++) {
        const struct node *each = &array->children[i];
        put_text(&e->out, i > 0 ? "," : "");
        is_valid &= each->token.kind == WG_MP_MAP ? put_map(e, each, WG_VT_NULL)
                                                  : plain_json(&e->out, each);
    }
    put_text(&e->out, "]");
    return is_valid;
}

static uint8_t type_of_command(const struct node *map) {
    uint8_t type = WG_VT_NULL;
    for (const struct node *pair = map->children; pair < map->children + map->count; pair += 2) {
        if (node_is_text(pair, "valueType") && pair[1].token.kind == WG_MP_STR) {
            type = UNNAMED_TYPE;
            for (uint32_t i = 0; i <= UINT8_MAX; i++) {
                const char *name = wg_value_type_name((uint8_t)i);
                type = name != NULL && node_is_text(&pair[1], name) ? (uint8_t)i : type;
            }
        }
    }
    return type;
}

static bool put_property(struct export *e, const struct node *map, uint8_t type,
                         const struct node *name) {
    const struct node *value = name + 1;
    enum wg_mp_kind kind = value->token.kind;
    bool has_command = type == WG_VT_COMMAND_DISTRIBUTION || type == WG_VT_ASYNC_REQUEST ||
                       type == WG_VT_BUFFERED_COMMAND;
    if (has_command && kind == WG_MP_INT && node_is_text(name, "intent")) {
        put_intent(e, type_of_command(map), value->token.number);
        return true;
    }
    if (has_command && kind == WG_MP_MAP && node_is_text(name, "commandValue")) {
        uint8_t command = type_of_command(map);
        put_text(&e->out, command == WG_VT_NULL ? "null" : "");
        return command == WG_VT_NULL || put_map(e, value, command);
    }
    if (kind == WG_MP_MAP &&
        (node_is_text(name, "result") || node_is_text(name, "modificationPlan"))) {
        return put_map(e, value, WG_VT_NULL);
    }
    return kind == WG_MP_BIN     ? put_binary(e, name, value)
           : kind == WG_MP_ARRAY ? put_array(e, value)
                                 : plain_json(&e->out, value);
}

static int compare_keys(const void *a, const void *b) {
    int64_t left = *(const int64_t *)a, right = *(const int64_t *)b;
    return (left > right) - (left < right);
}

/* 0 if anything has the wrong type. */
static uint32_t collect_scope_keys(const struct node *instructions, int64_t *keys) {
    uint32_t count = 0;
    bool is_valid = instructions->token.kind == WG_MP_ARRAY;
    for (uint32_t i = 0; is_valid && i < instructions->count; i++) {
        const struct node *map = &instructions->children[i];
        is_valid = map->token.kind == WG_MP_MAP;
        for (uint32_t k = 0; is_valid && k < map->count; k += 2) {
            const struct node *list = &map->children[k + 1];
            if (!node_is_text(&map->children[k], "ancestorScopeKeys")) {
                continue;
            }
            is_valid = list->token.kind == WG_MP_ARRAY;
            for (uint32_t n = 0; n < list->count; n++) {
                is_valid &= list->children[n].token.kind == WG_MP_INT;
                keys[count++] = list->children[n].token.number;
            }
        }
    }
    return is_valid ? count : 0;
}

static void put_scope_keys(struct output *out, const struct node *map) {
    int64_t *keys = scratch(map->raw.len * sizeof *keys);
    uint32_t count = 0;
    for (uint32_t i = 0; i < map->count; i += 2) {
        if (node_is_text(&map->children[i], "activateInstructions")) {
            count = collect_scope_keys(&map->children[i + 1], keys);
        }
    }
    qsort(keys, count, sizeof *keys, compare_keys);
    put_text(out, ",\"ancestorScopeKeys\":[");
    for (uint32_t i = 0; i < count; i++) {
        if (i == 0 || keys[i] != keys[i - 1]) {
            put_format(out, "%s%" PRId64, i > 0 ? "," : "", keys[i]);
        }
    }
    put_text(out, "]");
}

static bool put_map(struct export *e, const struct node *map, uint8_t type) {
    const char *comma = "";
    put_text(&e->out, "{");
    for (const struct node *name = map->children; name < map->children + map->count; name += 2) {
        struct wg_bytes shown = name->token.bytes;
        bool is_left_out = false;
        for (size_t i = 0; i < COUNT_OF(renamed); i++) {
            if ((renamed[i].type == ANY_TYPE || renamed[i].type == type) &&
                node_is_text(name, renamed[i].wire)) {
                is_left_out = renamed[i].exported == NULL;
                shown = is_left_out ? shown : wg_bytes_str(renamed[i].exported);
            }
        }
        if (is_left_out) {
            continue;
        }
        put_text(&e->out, comma);
        comma = ",";
        plain_string(&e->out, shown);
        put_text(&e->out, ":");
        if (name->token.kind != WG_MP_STR || !put_property(e, map, type, name)) {
            return false;
        }
    }
    if (type == WG_VT_PROCESS || type == WG_VT_DECISION_REQUIREMENTS || type == WG_VT_FORM) {
        put_format(&e->out, "%s\"duplicate\":false", comma);
    }
    if (type == WG_VT_VARIABLE_DOCUMENT || type == WG_VT_ESCALATION ||
        type == WG_VT_PROCESS_INSTANCE_BATCH || type == WG_VT_PROCESS_INSTANCE_MODIFICATION) {
        put_format(&e->out, "%s\"tenantId\":\"<default>\"", comma);
    }
    if (type == WG_VT_PROCESS_INSTANCE_MODIFICATION) {
        put_scope_keys(&e->out, map);
    }
    put_text(&e->out, "}");
    return true;
}

static void put_later_metadata(struct export *e, const struct wg_record *r) {
    struct output *out = &e->out;
    uint32_t version = wg_traits_of_writer(r->broker_version)->metadata_version;
    if (version >= 6) {
        put_format(out, ",\"batchOperationReference\":%" PRId64, r->batch_operation_reference);
    }
    if (version >= 10) {
        put_text(out, ",\"agent\":");
        size_t start = out->len;
        if (r->agent.len == 0 || !put_document(e, r->agent)) {
            out->len = start;
            put_text(out, "null");
        }
        put_text(out, ",\"requestChannelType\":");
        put_name(out, wg_channel_type_name(r->request_channel_type), r->request_channel_type);
        put_text(out, ",\"requestToolName\":");
        plain_string(out, r->request_tool_name);
    }
}

static void put_metadata(struct export *e, struct wg_env *env, const struct wg_record *r) {
    struct output *out = &e->out;
    put_format(out, ",\"key\":%" PRId64 ",\"timestamp\":%" PRId64 ",\"valueType\":", r->key,
               r->timestamp_ms);
    put_name(out, wg_value_type_name(r->value_type), r->value_type);
    put_format(out, ",\"brokerVersion\":\"%d.%d.%d\",\"recordType\":", r->broker_version[0],
               r->broker_version[1], r->broker_version[2]);
    put_name(out, wg_record_type_name(r->record_type), r->record_type);
    put_format(out, ",\"sourceRecordPosition\":%" PRId64 ",\"intent\":", r->source_position);
    if (r->value_type == WG_VT_NULL && r->intent == WG_INTENT_NULL) {
        put_text(out, "null");
    } else {
        put_intent(e, r->value_type, r->intent);
    }
    put_text(out, ",\"rejectionType\":");
    put_name(out, wg_rejection_type_name(r->rejection_type), r->rejection_type);
    put_text(out, ",\"rejectionReason\":");
    plain_string(out, r->rejection_reason);
    struct wg_text claims = {.env = env}; /* the target json_reading compares these with Jansson */
    wg_json_authorizations(&claims, r->authorization);
    put_bytes(out, bytes_of_text(&claims));
    wg_text_free(&claims);
    put_format(out, ",\"recordVersion\":%u,\"operationReference\":%" PRId64, r->record_version,
               r->operation_reference);
    put_later_metadata(e, r);
    put_format(out, ",\"position\":%" PRId64 "}", r->position);
}

void check_record_json(const struct wg_record *record) {
    struct export e = {.version = record->broker_version};
    struct wg_text text = {.env = test_env_new()};
    wg_partition_id partition = (wg_partition_id)draw_below(8192);
    wg_text_literal(&text, "before");
    put_format(&e.out, "before{\"partitionId\":%u,\"value\":", (unsigned)partition);
    const struct node *map = parse(&e, record->value);
    bool is_valid =
        map != NULL && map->token.kind == WG_MP_MAP && put_map(&e, map, record->value_type);
    put_metadata(&e, text.env, record);
    wg_status status = wg_record_json(record, partition, &text);
    if (!e.is_near_depth_limit) {
        FUZZ_CHECK(status == (is_valid ? WG_OK : WG_CORRUPT));
        FUZZ_CHECK(wg_bytes_equal(bytes_of_text(&text),
                                  is_valid ? bytes_in(&e.out) : wg_bytes_str("before")));
    }
    wg_text_free(&text);
    test_env_free(text.env);
}
