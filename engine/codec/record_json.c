/* A record as the JSON object that Zeebe's exporters write.
 *
 * The value's map is converted property by property in wire order, whatever its value type; names
 * decide where the exported form differs from the wire:
 *   bin `variables`, `counterValues`,
 *       `setValues`                     nested object
 *   bin `value`, `decisionOutput`,
 *       `inputValue`, `outputValue`     a string that holds JSON text
 *   any other bin                       base64
 *   `isDuplicate` and the like          `duplicate`
 *   CHECKPOINT `id`, `position`         `checkpointId`, `checkpointPosition`
 *   COMMAND_DISTRIBUTION, ASYNC_REQUEST,
 *       BUFFERED_COMMAND `intent`       a name; `commandValue` with its own type's mapping
 *   `fetchVariables`, `subscriptionPartitionId`, `activatedElementInstanceKeys`,
 *   JOB_BATCH `variables`               left out
 * and some types get `duplicate`, `tenantId` or `ancestorScopeKeys`, which the wire
 * lacks. A number without a name is shown as it is, so that later versions' records tell what they
 * are; the importer takes it back. */
#include "waggle/codec/record_json.h"

#include "waggle/codec/json.h"
#include "waggle/codec/metadata.h"
#include "waggle/codec/msgpack.h"

/* Stands for a value type whose name is not known: a retired number, which has no names at all. */
enum { UNNAMED_TYPE = 1 };

/* What is known about the map being converted. */
struct map_state {
    uint8_t value_type;  /* WG_VT_NULL for a nested map */
    uint8_t distributed; /* COMMAND_DISTRIBUTION: the value type of the command in it */
    const int32_t *version; /* of the broker: names of intents depend on it */
    uint32_t depth;
    bool first;          /* no property written yet */
    struct wg_bytes activate; /* PROCESS_INSTANCE_MODIFICATION: its activate instructions */
};

static bool put_typed_map(struct wg_text *text, struct wg_reader *r, uint8_t value_type,
                          const int32_t *version, uint32_t depth);

#define IS(name, literal)                                                                          \
    ((name).len == sizeof(literal) - 1 && memcmp((name).ptr, literal, sizeof(literal) - 1) == 0)

/* --- properties ------------------------------------------------------------------------------ */

static bool left_out(const struct map_state *map, struct wg_bytes name) {
    switch (map->value_type) {
    case WG_VT_JOB_BATCH:
        return IS(name, "variables");
    case WG_VT_PROCESS_INSTANCE_CREATION:
        return IS(name, "fetchVariables");
    case WG_VT_PROCESS_MESSAGE_SUBSCRIPTION:
        return IS(name, "subscriptionPartitionId");
    case WG_VT_PROCESS_INSTANCE_MODIFICATION:
        return IS(name, "activatedElementInstanceKeys");
    default:
        return false;
    }
}

static inline struct wg_bytes exported_name(uint8_t value_type, struct wg_bytes name) {
    if (IS(name, "isDuplicate")) {
        return wg_bytes_str("duplicate");
    }
    if (IS(name, "isCancelRemainingInstances")) {
        return wg_bytes_str("cancelRemainingInstances");
    }
    if (IS(name, "isCompletionConditionFulfilled")) {
        return wg_bytes_str("completionConditionFulfilled");
    }
    if (value_type == WG_VT_CHECKPOINT && IS(name, "id")) {
        return wg_bytes_str("checkpointId");
    }
    if (value_type == WG_VT_CHECKPOINT && IS(name, "position")) {
        return wg_bytes_str("checkpointPosition");
    }
    return name;
}

const char *wg_exported_name(uint8_t value_type, const char *wire) {
    return (const char *)exported_name(value_type, wg_bytes_str(wire)).ptr;
}

static bool holds_json_text(struct wg_bytes name) {
    return IS(name, "value") || IS(name, "decisionOutput") || IS(name, "inputValue") ||
           IS(name, "outputValue");
}

/* A document is a map; nothing at all and nil stand for an empty one. */
static bool put_document(struct wg_text *text, struct wg_bytes payload, uint32_t depth) {
    if (payload.len == 0 || (payload.len == 1 && payload.ptr[0] == 0xc0)) {
        wg_text_literal(text, "{}");
        return true;
    }
    struct wg_reader r = wg_reader_on(payload);
    size_t start = text->len;
    return wg_json_any(text, &r, depth + 1) && text->ptr[start] == '{';
}

static bool put_json_text(struct wg_text *text, struct wg_bytes payload, uint32_t depth) {
    size_t start = text->len;
    if (payload.len == 0) {
        wg_text_literal(text, "null");
    } else {
        struct wg_reader r = wg_reader_on(payload);
        if (!wg_json_any(text, &r, depth + 1)) {
            return false;
        }
    }
    wg_text_quote(text, start);
    return true;
}

static bool put_binary(struct wg_text *text, struct wg_bytes name, struct wg_bytes payload,
                       uint32_t depth) {
    if (IS(name, "variables") || IS(name, "counterValues") || IS(name, "setValues")) {
        return put_document(text, payload, depth);
    }
    if (holds_json_text(name)) {
        return put_json_text(text, payload, depth);
    }
    wg_text_base64(text, payload);
    return true;
}

/* An array of a value: its maps follow the same rules. */
static bool put_typed_array(struct wg_text *text, struct wg_reader *r, int64_t count,
                            const int32_t *version, uint32_t depth) {
    wg_text_literal(text, "[");
    for (int64_t i = 0; i < count; i++) {
        if (i > 0) {
            wg_text_literal(text, ",");
        }
        struct wg_reader ahead = *r;
        struct wg_mp_token token;
        bool map = wg_mp_read(&ahead, &token) && token.kind == WG_MP_MAP;
        if (!(map ? put_typed_map(text, r, WG_VT_NULL, version, depth + 1)
                  : wg_json_any(text, r, depth + 1))) {
            return false;
        }
    }
    wg_text_literal(text, "]");
    return true;
}

static bool put_property_value(struct wg_text *text, struct wg_reader *r,
                               const struct map_state *map, struct wg_bytes name) {
    struct wg_reader ahead = *r;
    struct wg_mp_token token;
    if (!wg_mp_read(&ahead, &token)) {
        return false;
    }
    if (token.kind == WG_MP_BIN) {
        *r = ahead;
        return put_binary(text, name, token.bytes, map->depth);
    }
    if (token.kind == WG_MP_ARRAY) {
        *r = ahead;
        return put_typed_array(text, r, token.number, map->version, map->depth + 1);
    }
    if (token.kind == WG_MP_MAP && (IS(name, "result") || IS(name, "modificationPlan"))) {
        return put_typed_map(text, r, WG_VT_NULL, map->version, map->depth + 1);
    }
    return wg_json_any(text, r, map->depth + 1);
}

static uint8_t value_type_by_name(struct wg_bytes name) {
    for (uint32_t i = 0; i <= WG_VT_NULL; i++) {
        const char *candidate = wg_value_type_name((uint8_t)i);
        if (candidate != NULL && wg_bytes_equal(wg_bytes_str(candidate), name)) {
            return (uint8_t)i;
        }
    }
    return UNNAMED_TYPE;
}

static void put_name(struct wg_text *text, const char *name, int64_t number) {
    if (name == NULL) {
        wg_text_int(text, number);
        return;
    }
    wg_text_literal(text, "\"");
    wg_text_put(text, name, strlen(name));
    wg_text_literal(text, "\"");
}

/* Zeebe has a name for what is no intent, too. */
static void put_intent_name(struct wg_text *text, const int32_t *version, uint8_t value_type,
                            int64_t intent) {
    const char *name = NULL;
    if (intent == WG_INTENT_NULL || value_type == WG_VT_NULL) {
        name = "UNKNOWN";
    } else if (intent >= 0 && intent < WG_INTENT_NULL) {
        name = wg_intent_name_of(version, value_type, (uint8_t)intent);
    }
    put_name(text, name, intent);
}

/* The value type that a COMMAND_DISTRIBUTION names, wherever in its map that stands. */
static uint8_t distributed_type(struct wg_reader properties, int64_t count) {
    uint8_t found = WG_VT_NULL;
    for (int64_t i = 0; i < count; i++) {
        struct wg_mp_token name;
        struct wg_mp_token value;
        struct wg_bytes raw;
        if (!wg_mp_read(&properties, &name) || name.kind != WG_MP_STR) {
            break;
        }
        struct wg_reader ahead = properties;
        if (IS(name.bytes, "valueType") && wg_mp_read(&ahead, &value) &&
            value.kind == WG_MP_STR) {
            found = value_type_by_name(value.bytes);
        }
        if (!wg_mp_skip(&properties, &raw)) {
            break;
        }
    }
    return found;
}

/* Properties of COMMAND_DISTRIBUTION that are resolved by the distributed command's value type.
 * *ret_done says whether this was one of them. */
static bool put_distributed(struct wg_text *text, struct wg_reader *r,
                            const struct map_state *map, struct wg_bytes name, bool *ret_done) {
    struct wg_reader ahead = *r;
    struct wg_mp_token token;
    if (!wg_mp_read(&ahead, &token)) {
        return false;
    }
    *ret_done = false;
    if (IS(name, "intent") && token.kind == WG_MP_INT) {
        put_intent_name(text, map->version, map->distributed, token.number);
        *r = ahead;
        *ret_done = true;
    } else if (IS(name, "commandValue") && token.kind == WG_MP_MAP) {
        *ret_done = true;
        if (map->distributed == WG_VT_NULL) {
            struct wg_bytes raw;
            wg_text_literal(text, "null");
            return wg_mp_skip(r, &raw);
        }
        return put_typed_map(text, r, map->distributed, map->version, map->depth + 1);
    }
    return true;
}

static bool put_property(struct wg_text *text, struct wg_reader *r, struct map_state *map) {
    struct wg_mp_token name;
    struct wg_bytes raw;
    if (!wg_mp_read(r, &name) || name.kind != WG_MP_STR) {
        return false;
    }
    if (left_out(map, name.bytes)) {
        return wg_mp_skip(r, &raw);
    }
    if (!map->first) {
        wg_text_literal(text, ",");
    }
    map->first = false;
    wg_text_string(text, exported_name(map->value_type, name.bytes));
    wg_text_literal(text, ":");
    if (map->value_type == WG_VT_PROCESS_INSTANCE_MODIFICATION &&
        IS(name.bytes, "activateInstructions")) {
        struct wg_reader ahead = *r;
        if (!wg_mp_skip(&ahead, &map->activate)) {
            return false;
        }
    }
    if (wg_value_names_command(map->value_type)) {
        bool done;
        if (!put_distributed(text, r, map, name.bytes, &done)) {
            return false;
        }
        if (done) {
            return true;
        }
    }
    return put_property_value(text, r, map, name.bytes);
}

/* Exported properties that are not on the wire. */
static void put_additions(struct wg_text *text, const struct map_state *map) {
    const char *addition;
    switch (map->value_type) {
    case WG_VT_PROCESS:
    case WG_VT_DECISION_REQUIREMENTS:
    case WG_VT_FORM:
        addition = ",\"duplicate\":false";
        break;
    case WG_VT_VARIABLE_DOCUMENT:
    case WG_VT_ESCALATION:
    case WG_VT_PROCESS_INSTANCE_BATCH:
    case WG_VT_PROCESS_INSTANCE_MODIFICATION:
        addition = ",\"tenantId\":\"<default>\"";
        break;
    default:
        return;
    }
    const char *from = map->first ? &addition[1] : addition;
    wg_text_put(text, from, strlen(from));
    if (map->value_type == WG_VT_PROCESS_INSTANCE_MODIFICATION) {
        wg_text_literal(text, ",");
        wg_json_scope_keys(text, map->activate);
    }
}

static bool put_typed_map(struct wg_text *text, struct wg_reader *r, uint8_t value_type,
                          const int32_t *version, uint32_t depth) {
    struct map_state map = {.value_type = value_type,
                            .distributed = WG_VT_NULL,
                            .version = version,
                            .depth = depth,
                            .first = true};
    struct wg_mp_token token;
    if (depth > WG_MP_MAX_DEPTH || !wg_mp_read(r, &token) || token.kind != WG_MP_MAP) {
        return false;
    }
    if (wg_value_names_command(value_type)) {
        map.distributed = distributed_type(*r, token.number);
    }
    wg_text_literal(text, "{");
    for (int64_t i = 0; i < token.number; i++) {
        if (!put_property(text, r, &map)) {
            return false;
        }
    }
    put_additions(text, &map);
    wg_text_literal(text, "}");
    return true;
}

/* --- the record ------------------------------------------------------------------------------ */

static void put_number(struct wg_text *text, const char *key, size_t key_len, int64_t number) {
    wg_text_put(text, key, key_len);
    wg_text_int(text, number);
}
#define NUMBER(text, key, number) put_number((text), (key), sizeof(key) - 1, (number))

static void put_intent(struct wg_text *text, const struct wg_record *record) {
    wg_text_literal(text, ",\"intent\":");
    if (record->value_type == WG_VT_NULL && record->intent == WG_INTENT_NULL) {
        wg_text_literal(text, "null");
    } else {
        put_intent_name(text, record->broker_version, record->value_type, record->intent);
    }
}

static void put_version(struct wg_text *text, const int32_t version[3]) {
    NUMBER(text, ",\"brokerVersion\":\"", version[0]);
    NUMBER(text, ".", version[1]);
    NUMBER(text, ".", version[2]);
    wg_text_literal(text, "\"");
}

/* One that is no map counts as none. */
static void put_agent(struct wg_text *text, struct wg_bytes agent) {
    wg_text_literal(text, ",\"agent\":");
    size_t start = text->len;
    if (agent.len == 0 || !put_document(text, agent, 0)) {
        text->len = start;
        wg_text_literal(text, "null");
    }
}

static void put_later_metadata(struct wg_text *text, const struct wg_record *record) {
    uint32_t version = wg_traits_of_writer(record->broker_version)->metadata_version;
    if (version >= WG_METADATA_WITH_BATCH_OPERATION) {
        NUMBER(text, ",\"batchOperationReference\":", record->batch_operation_reference);
    }
    if (version >= WG_METADATA_WITH_CHANNEL) {
        put_agent(text, record->agent);
        wg_text_literal(text, ",\"requestChannelType\":");
        put_name(text, wg_channel_type_name(record->request_channel_type),
                 record->request_channel_type);
        wg_text_literal(text, ",\"requestToolName\":");
        wg_text_string(text, record->request_tool_name);
    }
}

static void put_tail(struct wg_text *text, const struct wg_record *record) {
    NUMBER(text, ",\"key\":", record->key);
    NUMBER(text, ",\"timestamp\":", record->timestamp_ms);
    wg_text_literal(text, ",\"valueType\":");
    put_name(text, wg_value_type_name(record->value_type), record->value_type);
    put_version(text, record->broker_version);
    wg_text_literal(text, ",\"recordType\":");
    put_name(text, wg_record_type_name(record->record_type), record->record_type);
    NUMBER(text, ",\"sourceRecordPosition\":", record->source_position);
    put_intent(text, record);
    wg_text_literal(text, ",\"rejectionType\":");
    put_name(text, wg_rejection_type_name(record->rejection_type), record->rejection_type);
    wg_text_literal(text, ",\"rejectionReason\":");
    wg_text_string(text, record->rejection_reason);
    wg_json_authorizations(text, record->authorization);
    NUMBER(text, ",\"recordVersion\":", record->record_version);
    NUMBER(text, ",\"operationReference\":", record->operation_reference);
    put_later_metadata(text, record);
    NUMBER(text, ",\"position\":", record->position);
    wg_text_literal(text, "}");
}

wg_status wg_record_json(const struct wg_record *record, wg_partition_id partition,
                         struct wg_text *text) {
    size_t start = text->len;
    if (record->value.len == 0) {
        return WG_CORRUPT;
    }
    struct wg_reader r = wg_reader_on(record->value);
    NUMBER(text, "{\"partitionId\":", partition);
    wg_text_literal(text, ",\"value\":");
    if (!put_typed_map(text, &r, record->value_type, record->broker_version, 0)) {
        text->len = start;
        return WG_CORRUPT;
    }
    put_tail(text, record);
    return WG_OK;
}
