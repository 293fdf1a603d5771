/* See protocol.h. Reading and writing of one message stand side by side; a field is named once, in
 * the tables and functions both share. The schema is closed: unknown keys are refused, so that a
 * misspelt one is found at once. */
#include "exporters/stdio/protocol.h"

#include "exporters/common/json_scan.h"
#include "exporters/common/names.h"
#include "exporters/stdio/json_tree.h"
#include "sim/base/capabilities.h"
#include "waggle/record.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const call_names[STDIO_CALL_KINDS] = {
    "configure", "open",    "export",  "timer",  "close",
    "idle",      "destroy", "results", "accept", "purge", "heap"};
static const char *const feature_names[] = {"instances", "idle", "purge", "acceptRecord",
                                            "clock",     "heap"};
static const char *const result_names[] = {[WG_EXPORTER_OK] = "ok",
                                           [WG_EXPORTER_RETRY] = "retry",
                                           [WG_EXPORTER_FATAL] = "fatal",
                                           [WG_EXPORTER_REOPEN] = "reopen",
                                           [WG_EXPORTER_FILTERED] = "filtered"};
static const char *const action_names[STDIO_ACTION_KINDS] = {
    "ack",   "schedule", "cancel", "filter", "spend",  "log",   "put",
    "flush", "skip",     "choose", "replay", "strict", "clear", "uses",
    "overlap"};
static const char *const level_names[] = {"error", "warning", "info", "debug"};
enum { RESULTS = 6, LEVELS = 4, FEATURES = 6 };
enum { VALUE_TYPES = STDIO_VALUE_TYPES, RECORD_TYPES = 64, INTENTS = 64 };

const char *stdio_error_name(enum stdio_error_code code) {
    static const char *const names[] = {
#define NAME(name, text) text,
        STDIO_ERROR_MAP(NAME)
#undef NAME
    };
    return (size_t)code < sizeof names / sizeof *names ? names[code] : "stdio-unknown-error";
}

__attribute__((format(printf, 3, 4))) static bool fail(struct stdio_error *error,
                                                       enum stdio_error_code code,
                                                       const char *format, ...) {
    va_list arguments;
    if (error->code == STDIO_ERROR_NONE) {
        error->code = code;
        va_start(arguments, format);
        vsnprintf(error->what, sizeof error->what, format, arguments);
        va_end(arguments);
    }
    return false;
}

/* --- reading fields ---------------------------------------------------------------------------- */

static bool take_number(const json_t *object, const char *key, int64_t least, int64_t *number,
                        struct stdio_error *error) {
    const json_t *value = json_object_get(object, key);
    if (!json_is_integer(value)) {
        return fail(error, STDIO_ERROR_FIELD, "`%s` must be a whole number", key);
    }
    *number = json_integer_value(value);
    return *number >= least || fail(error, STDIO_ERROR_RANGE, "`%s` is out of range", key);
}

static bool take_text(const json_t *object, const char *key, struct wg_exporter_str *text,
                      struct stdio_error *error) {
    const json_t *value = json_object_get(object, key);
    if (!json_is_string(value)) {
        return fail(error, STDIO_ERROR_FIELD, "`%s` must be a string", key);
    }
    *text = (struct wg_exporter_str){json_string_value(value), json_string_length(value)};
    return true;
}

static bool take_optional(const json_t *object, const char *key, struct wg_exporter_str *text,
                          struct stdio_error *error) {
    return json_object_get(object, key) == NULL || take_text(object, key, text, error);
}

static bool take_object(const json_t *object, const char *key, const json_t **inner,
                        struct stdio_error *error) {
    *inner = json_object_get(object, key);
    return json_is_object(*inner) ||
           fail(error, STDIO_ERROR_FIELD, "`%s` must be an object", key);
}

/* The position of a name in a list, -1 if it is not there. */
static int find_name(const char *const *names, int count, const json_t *value) {
    for (int i = 0; json_is_string(value) && i < count; i++) {
        if (names[i] != NULL && strcmp(names[i], json_string_value(value)) == 0) {
            return i;
        }
    }
    return -1;
}

/* Every key must be one of the list's (which NULL ends). */
static bool only_keys(const json_t *object, const char *const *keys, struct stdio_error *error) {
    const char *key;
    json_t *value;
    json_object_foreach((json_t *)(uintptr_t)object, key, value) {
        int i = 0;
        while (keys[i] != NULL && strcmp(keys[i], key) != 0) {
            i++;
        }
        if (keys[i] == NULL) {
            return fail(error, STDIO_ERROR_FIELD, "unknown field `%.60s`", key);
        }
    }
    return true;
}

static json_t *parse_line(const char *line, size_t len, struct stdio_error *error) {
    json_error_t reason;
    len -= len > 0 && line[len - 1] == '\n';
    if (len >= STDIO_MAX_LINE_BYTES) {
        fail(error, STDIO_ERROR_TOO_LONG, "a line may have at most %u bytes", STDIO_MAX_LINE_BYTES);
        return NULL;
    }
    if (len > 0 && memchr(line, '\n', len) != NULL) {
        fail(error, STDIO_ERROR_SYNTAX, "each object must be on a single line");
        return NULL;
    }
    json_t *root = wg_json_tree(line, len, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, &reason);
    if (root == NULL) {
        fail(error, STDIO_ERROR_SYNTAX, "column %d: %.90s", reason.position, reason.text);
    } else if (!json_is_object(root)) {
        fail(error, STDIO_ERROR_SYNTAX, "a line must contain a JSON object");
        json_decref(root);
        root = NULL;
    }
    return root;
}

/* --- writing fields ---------------------------------------------------------------------------- */

/* Takes over `value`; false when it could not be made (a text that is no UTF-8, no memory). */
static bool put(json_t *object, const char *key, json_t *value) {
    return json_object_set_new(object, key, value) == 0;
}

static json_t *text_value(struct wg_exporter_str text) {
    return json_stringn(text.len == 0 ? "" : text.ptr, text.len);
}

static bool put_optional(json_t *object, const char *key, struct wg_exporter_str text) {
    return text.len == 0 || put(object, key, text_value(text));
}

static char *write_line(json_t *root, bool good, size_t *ret_len, struct stdio_error *error) {
    char *line = good ? json_dumps(root, JSON_COMPACT) : NULL;
    json_decref(root);
    if (line == NULL) {
        fail(error, STDIO_ERROR_FIELD,
             "a field has the wrong type, or a string is not valid UTF-8");
        return NULL;
    }
    size_t len = strlen(line);
    char *grown = len + 1 > STDIO_MAX_LINE_BYTES ? NULL : realloc(line, len + 2);
    if (grown == NULL) {
        fail(error, STDIO_ERROR_TOO_LONG, "a line may have at most %u bytes", STDIO_MAX_LINE_BYTES);
        free(line);
        return NULL;
    }
    grown[len] = '\n';
    grown[len + 1] = '\0';
    *ret_len = len + 1;
    return grown;
}

/* --- calls ------------------------------------------------------------------------------------- */

#define CALL_KEYS "call", "do", "now", "instance"

static bool take_names(const json_t *list, const char *key, const char *const *names, int count,
                       uint32_t *ret_bits, struct stdio_error *error) {
    if (list != NULL && !json_is_array(list)) {
        return fail(error, STDIO_ERROR_FIELD, "`%s` must be a list", key);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        int found = find_name(names, count, json_array_get(list, i));
        if (found < 0) {
            return fail(error, STDIO_ERROR_KIND, "`%s` contains an unknown name", key);
        }
        *ret_bits |= 1u << found;
    }
    return true;
}

static json_t *names_value(const char *const *names, int count, uint32_t bits) {
    json_t *list = json_array();
    for (int i = 0; i < count; i++) {
        if ((bits >> i & 1) != 0) {
            json_array_append_new(list, json_string(names[i]));
        }
    }
    return list;
}

static bool read_broker(const json_t *root, struct stdio_call *call, struct stdio_error *error) {
    return take_optional(root, "zeebeVersion", &call->zeebe_version, error) &&
           take_names(json_object_get(root, "capabilities"), "capabilities", sim_capability_names,
                      SIM_CAPABILITY_COUNT, &call->capabilities, error) &&
           take_optional(root, "clusterId", &call->cluster_id, error) &&
           take_optional(root, "physicalTenantId", &call->physical_tenant_id, error) &&
           (json_is_null(json_object_get(root, "licenseKey")) ||
            take_optional(root, "licenseKey", &call->license_key, error));
}

static bool put_broker(json_t *root, const struct stdio_call *call) {
    if (call->zeebe_version.len == 0) {
        return true;
    }
    return put(root, "zeebeVersion", text_value(call->zeebe_version)) &&
           put(root, "capabilities",
               names_value(sim_capability_names, SIM_CAPABILITY_COUNT, call->capabilities)) &&
           ((call->capabilities & WG_EXPORTER_CAN_CONTEXT) == 0 ||
            (put(root, "clusterId", text_value(call->cluster_id)) &&
             put(root, "physicalTenantId", text_value(call->physical_tenant_id)) &&
             put(root, "licenseKey",
                 call->license_key.len == 0 ? json_null() : text_value(call->license_key))));
}

static bool read_call_fields(const json_t *root, struct stdio_call *call,
                             struct stdio_error *error) {
    static const char *const configure[] = {
        CALL_KEYS,      "version",      "exporter",  "partition",        "args",       "jarPath",
        "className",    "zeebeVersion", "clusterId", "physicalTenantId", "licenseKey",
        "capabilities", NULL};
    static const char *const open[] = {CALL_KEYS, "position", "metadata", "metadataBase64", NULL};
    static const char *const export[] = {CALL_KEYS, "record", NULL};
    static const char *const timer[] = {CALL_KEYS, "timer", NULL};
    static const char *const close[] = {CALL_KEYS, NULL};
    static const char *const results[] = {CALL_KEYS, "results", NULL};
    int64_t version = 0;
    switch (call->kind) {
    case STDIO_CONFIGURE:
        return only_keys(root, configure, error) &&
               take_number(root, "version", 1, &version, error) &&
               (version == STDIO_VERSION ||
                fail(error, STDIO_ERROR_RANGE, "`version` must be %d", STDIO_VERSION)) &&
               take_text(root, "exporter", &call->exporter, error) &&
               take_number(root, "partition", INT32_MIN, &call->partition, error) &&
               take_optional(root, "jarPath", &call->jar_path, error) &&
               take_optional(root, "className", &call->class_name, error) &&
               take_optional(root, "scenario", &call->scenario, error) &&
               read_broker(root, call, error) && take_object(root, "args", &call->args, error);
    case STDIO_OPEN:
        call->has_metadata = !json_is_null(json_object_get(root, "metadata"));
        return only_keys(root, open, error) &&
               take_number(root, "position", -1, &call->position, error) &&
               take_optional(root, "metadataBase64", &call->metadata_base64, error) &&
               (!call->has_metadata || take_text(root, "metadata", &call->metadata, error));
    case STDIO_EXPORT:
    case STDIO_ACCEPT:
        return only_keys(root, export, error) &&
               take_object(root, "record", &call->record, error);
    case STDIO_TIMER:
        return only_keys(root, timer, error) &&
               take_number(root, "timer", 0, &call->timer, error) &&
               (call->timer <= UINT32_MAX ||
                fail(error, STDIO_ERROR_RANGE, "`timer` is out of range"));
    case STDIO_RESULTS:
        call->results = json_object_get(root, "results");
        return only_keys(root, results, error) &&
               (json_is_array(call->results) ||
                fail(error, STDIO_ERROR_FIELD, "`results` must be a list"));
    default:
        return only_keys(root, close, error);
    }
}

bool stdio_call_read(const char *line, size_t len, struct stdio_call *ret_call,
                     struct stdio_error *reterr) {
    struct stdio_call call = {.position = -1};
    *reterr = (struct stdio_error){STDIO_ERROR_NONE, ""};
    call.root = parse_line(line, len, reterr);
    if (call.root == NULL) {
        return false;
    }
    int kind = find_name(call_names, STDIO_CALL_KINDS, json_object_get(call.root, "do"));
    call.kind = kind < 0 ? STDIO_CLOSE : (enum stdio_call_kind)kind;
    if (kind < 0 ? !fail(reterr, STDIO_ERROR_KIND, "`do` is not a known call")
                 : !take_number(call.root, "call", 1, &call.call, reterr) ||
                       !take_number(call.root, "now", INT64_MIN, &call.now_ms, reterr) ||
                       (json_object_get(call.root, "instance") != NULL &&
                        !take_number(call.root, "instance", 1, &call.instance, reterr)) ||
                       !read_call_fields(call.root, &call, reterr)) {
        json_decref(call.root);
        return false;
    }
    *ret_call = call;
    return true;
}

void stdio_call_done(struct stdio_call *call) {
    json_decref(call->root);
    call->root = NULL;
}

static bool put_metadata(json_t *root, const struct stdio_call *call) {
    json_t *text = call->has_metadata ? text_value(call->metadata) : NULL;
    return put(root, "metadata", text != NULL ? text : json_null()) &&
           put_optional(root, "metadataBase64", call->metadata_base64);
}

static bool put_call_fields(json_t *root, const struct stdio_call *call) {
    switch (call->kind) {
    case STDIO_CONFIGURE:
        return put(root, "version", json_integer(STDIO_VERSION)) &&
               put(root, "exporter", text_value(call->exporter)) &&
               put(root, "partition", json_integer(call->partition)) &&
               put_optional(root, "jarPath", call->jar_path) &&
               put_optional(root, "scenario", call->scenario) &&
               put_optional(root, "className", call->class_name) && put_broker(root, call) &&
               put(root, "args", json_incref((json_t *)(uintptr_t)call->args));
    case STDIO_OPEN:
        return put(root, "position", json_integer(call->position)) && put_metadata(root, call);
    case STDIO_RESULTS:
        return put(root, "results", json_incref((json_t *)(uintptr_t)call->results));
    case STDIO_EXPORT:
    case STDIO_ACCEPT:
        return put(root, "record", json_incref((json_t *)(uintptr_t)call->record));
    case STDIO_TIMER:
        return put(root, "timer", json_integer(call->timer));
    default:
        return true;
    }
}

static char *copy(char *to, const char *from, const char *end) {
    memcpy(to, from, (size_t)(end - from));
    return to + (end - from);
}

/* A broker writes names, also for the types and intents of a later version, where the codec has
 * only a number. Returns the end of the copy, which is longer by at most two such names. */
static char *copy_with_names(char *to, text_view record) {
    const char *done = record.ptr;
    int left = 2;
    for (struct scan each = scan_members(record); left > 0 && scan_next(&each);) {
        if (text_is(each.name, "valueType") || text_is(each.name, "intent")) {
            left--;
            if (!scan_begins(each.value, '"')) {
                to = copy(to, done, each.value.ptr);
                to += snprintf(to, sizeof "\"UNKNOWN_255\"", "\"UNKNOWN_%u\"",
                               (unsigned)(uint8_t)scan_int_or(each.value, UINT8_MAX));
                done = each.value.ptr + each.value.len;
            }
        }
    }
    return copy(to, done, record.ptr + record.len);
}

/* A record is not parsed to be printed again: that takes time, and changes how its numbers are
 * written. Its size is the log's matter. */
static char *write_export(const struct stdio_call *call, size_t *ret_len,
                          struct stdio_error *error) {
    enum { HEAD_BYTES = 128, NAME_BYTES = 16 };
    static const char tail[] = "}\n";
    char *line = malloc(HEAD_BYTES + 2 * NAME_BYTES + call->record_text.len + sizeof tail);
    if (line == NULL) {
        fail(error, STDIO_ERROR_MEMORY, "out of memory");
        return NULL;
    }
    size_t len = (size_t)snprintf(line, HEAD_BYTES,
                                  "{\"call\":%" PRId64 ",\"do\":\"%s\",\"now\":%" PRId64
                                  ",\"instance\":%" PRId64 ",\"record\":",
                                  call->call, call_names[call->kind], call->now_ms, call->instance);
    text_view record = {call->record_text.ptr, call->record_text.len};
    len = (size_t)(copy_with_names(line + len, record) - line);
    memcpy(line + len, tail, sizeof tail);
    *ret_len = len + sizeof tail - 1;
    return line;
}

char *stdio_call_write(const struct stdio_call *call, size_t *ret_len, struct stdio_error *reterr) {
    *reterr = (struct stdio_error){STDIO_ERROR_NONE, ""};
    if ((call->kind == STDIO_EXPORT || call->kind == STDIO_ACCEPT) && call->record_text.len > 0) {
        return write_export(call, ret_len, reterr);
    }
    json_t *root = json_object();
    bool good = (size_t)call->kind < STDIO_CALL_KINDS &&
                put(root, "call", json_integer(call->call)) &&
                put(root, "do", json_string(call_names[call->kind])) &&
                put(root, "now", json_integer(call->now_ms)) &&
                (call->instance == 0 || put(root, "instance", json_integer(call->instance))) &&
                put_call_fields(root, call);
    return write_line(root, good, ret_len, reterr);
}

/* --- filters ----------------------------------------------------------------------------------- */

/* By name or by number; -1 = neither. */
static int find_intent(int value_type, const json_t *value) {
    for (int intent = 0; intent < INTENTS; intent++) {
        const char *name = wg_intent_name((uint8_t)value_type, (uint8_t)intent);
        if (json_is_integer(value) ? json_integer_value(value) == intent
                                   : find_name(&name, 1, value) == 0) {
            return intent;
        }
    }
    return -1;
}

static bool take_intents(const json_t *intents, uint64_t masks[VALUE_TYPES],
                         struct stdio_error *error) {
    const char *key;
    json_t *list;
    memset(masks, 0xff, VALUE_TYPES * sizeof *masks);
    if (intents != NULL && !json_is_object(intents)) {
        return fail(error, STDIO_ERROR_FIELD, "`intents` must be an object");
    }
    json_object_foreach((json_t *)(uintptr_t)intents, key, list) {
        size_t digits = strspn(key, "0123456789");
        bool is_number = digits > 0 && digits <= 3 && key[digits] == '\0';
        int type = is_number ? (int)strtol(key, NULL, 10) : exporter_value_type(key);
        if (type < 0 || type >= VALUE_TYPES) {
            return fail(error, STDIO_ERROR_KIND, "`%.60s` in `intents` is not a value type", key);
        }
        if (!json_is_array(list)) {
            return fail(error, STDIO_ERROR_FIELD, "the intents of %.60s must be a list", key);
        }
        masks[type] = 0;
        for (size_t i = 0; i < json_array_size(list); i++) {
            int intent = find_intent(type, json_array_get(list, i));
            if (intent < 0) {
                return fail(error, STDIO_ERROR_KIND,
                            "entry %zu for %.40s is not one of its intents, or a number below %d",
                            i + 1, key, INTENTS);
            }
            masks[type] |= (uint64_t)1 << intent;
        }
    }
    return true;
}

void stdio_filter_intents(const struct stdio_action *filter,
                          uint64_t ret_masks[STDIO_VALUE_TYPES]) {
    struct stdio_error error = {STDIO_ERROR_NONE, ""};
    take_intents(filter->list, ret_masks, &error);
}

/* A list of names, or of numbers below `bound`, as a mask; null stands for all of them. */
static bool take_mask(const json_t *object, const char *key, size_t bound, uint64_t *mask,
                      struct stdio_error *error) {
    const json_t *list = json_object_get(object, key);
    size_t i;
    json_t *each;
    for (size_t word = 0; word < bound / 64; word++) {
        mask[word] = json_is_null(list) ? UINT64_MAX : 0;
    }
    if (!json_is_array(list) && !json_is_null(list)) {
        return fail(error, STDIO_ERROR_FIELD, "`%s` must be a list or null", key);
    }
    json_array_foreach(list, i, each) {
        json_int_t number = json_is_integer(each) ? json_integer_value(each) : -1;
        if (json_is_string(each)) {
            const char *name = json_string_value(each);
            number = bound == RECORD_TYPES ? exporter_record_type(name) : exporter_value_type(name);
            if (number < 0) {
                return fail(error, STDIO_ERROR_KIND, "`%.60s` is not one of the `%s`", name, key);
            }
        }
        if (number < 0 || number >= (json_int_t)bound) {
            return fail(error, STDIO_ERROR_RANGE, "`%s` must contain only numbers below %zu", key,
                        bound);
        }
        mask[number / 64] |= (uint64_t)1 << (number % 64);
    }
    return true;
}

static json_t *mask_value(const uint64_t *mask, size_t bound) {
    bool all = true;
    for (size_t word = 0; word < bound / 64; word++) {
        all = all && mask[word] == UINT64_MAX;
    }
    if (all) {
        return json_null();
    }
    json_t *list = json_array();
    for (size_t i = 0; i < bound; i++) {
        if ((mask[i / 64] >> (i % 64) & 1u) != 0) {
            json_array_append_new(list, json_integer((json_int_t)i));
        }
    }
    return list;
}

/* --- actions ----------------------------------------------------------------------------------- */

static bool read_filter(const json_t *object, struct stdio_action *action,
                        struct stdio_error *error) {
    uint64_t masks[VALUE_TYPES];
    action->filter.struct_size = sizeof action->filter;
    action->list = json_object_get(object, "intents");
    action->list = json_is_null(action->list) ? NULL : action->list;
    return take_intents(action->list, masks, error) &&
           take_mask(object, "recordTypes", RECORD_TYPES, &action->filter.record_types, error) &&
           take_mask(object, "valueTypes", VALUE_TYPES, action->filter.value_types, error);
}

static bool is_padded_base64(struct wg_exporter_str text) {
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    size_t len = strspn(text.ptr, digits); /* jansson's strings end with a NUL */
    size_t padding = strspn(text.ptr + len, "=");
    return text.len % 4 == 0 && padding <= 2 && len + padding == text.len;
}

static const char *metadata_key(const struct stdio_action *action) {
    return action->is_base64 ? "metadataBase64" : "metadata";
}

static bool read_ack(const json_t *object, struct stdio_action *action,
                     struct stdio_error *error) {
    bool is_text = json_object_get(object, "metadata") != NULL;
    action->is_base64 = json_object_get(object, "metadataBase64") != NULL;
    action->has_text = is_text || action->is_base64;
    if (is_text && action->is_base64) {
        return fail(error, STDIO_ERROR_FIELD,
                    "`metadata` and `metadataBase64` are mutually exclusive");
    }
    return take_number(object, "position", 0, &action->number, error) &&
           take_optional(object, metadata_key(action), &action->text, error) &&
           (!action->is_base64 || is_padded_base64(action->text) ||
            fail(error, STDIO_ERROR_FIELD, "`metadataBase64` must be base64 with padding"));
}

static bool read_choose(const json_t *object, struct stdio_action *action,
                        struct stdio_error *error) {
    action->has_text = true;
    return take_text(object, "site", &action->text, error) &&
           take_number(object, "bound", 1, &action->number, error) &&
           (action->number <= UINT32_MAX ||
            fail(error, STDIO_ERROR_RANGE, "`bound` is out of range"));
}

static bool read_log(const json_t *object, struct stdio_action *action,
                     struct stdio_error *error) {
    int level = find_name(level_names, LEVELS, json_object_get(object, "level"));
    action->number = level;
    action->has_text = true;
    return (level >= 0 || fail(error, STDIO_ERROR_KIND, "`level` is not a known log level")) &&
           take_text(object, "text", &action->text, error);
}

static bool read_put(const json_t *object, struct stdio_action *action,
                     struct stdio_error *error) {
    action->has_text = true;
    return take_number(object, "position", 0, &action->number, error) &&
           take_text(object, "document", &action->text, error);
}

static bool read_timer(const json_t *object, struct stdio_action *action,
                       struct stdio_error *error) {
    return take_number(object, "timer", 0, &action->number, error) &&
           (action->number <= UINT32_MAX ||
            fail(error, STDIO_ERROR_RANGE, "`timer` is out of range")) &&
           (action->kind == STDIO_CANCEL ||
            take_number(object, "delayNs", 0, &action->more, error));
}

static bool read_strict(const json_t *object, struct stdio_action *action,
                        struct stdio_error *error) {
    action->list = json_object_get(object, "unknown");
    bool good = json_is_array(action->list);
    for (size_t i = 0; i < json_array_size(action->list); i++) {
        good = good && json_is_string(json_array_get(action->list, i));
    }
    return good || fail(error, STDIO_ERROR_FIELD, "`unknown` must be a list of strings");
}

static bool read_uses(const json_t *object, struct stdio_action *action,
                      struct stdio_error *error) {
    action->number = find_name(sim_capability_names, SIM_CAPABILITY_COUNT,
                               json_object_get(object, "capability"));
    return action->number >= 0 ||
           fail(error, STDIO_ERROR_KIND, "`capability` is not a known capability");
}

/* The keys that each kind has, `do` first. */
static const char *const action_keys[STDIO_ACTION_KINDS][5] = {
    [STDIO_ACK] = {"do", "position", "metadata", "metadataBase64"},
    [STDIO_SCHEDULE] = {"do", "timer", "delayNs"},
    [STDIO_SKIP] = {"do", "position"},            [STDIO_CHOOSE] = {"do", "site", "bound"},
    [STDIO_FILTER] = {"do", "recordTypes", "valueTypes", "intents"},
    [STDIO_CANCEL] = {"do", "timer"},             [STDIO_REPLAY] = {"do", "position"},
    [STDIO_STRICT] = {"do", "unknown"},           [STDIO_USES] = {"do", "capability"},
    [STDIO_CLEAR] = {"do"},                       [STDIO_OVERLAP] = {"do", "opens", "exports"},
    [STDIO_SPEND] = {"do", "ns"},                 [STDIO_LOG] = {"do", "level", "text"},
    [STDIO_PUT] = {"do", "position", "document"}, [STDIO_FLUSH] = {"do"}};

static bool read_action(const json_t *object, struct stdio_action *action,
                        struct stdio_error *error) {
    int kind = find_name(action_names, STDIO_ACTION_KINDS, json_object_get(object, "do"));
    if (kind < 0) {
        return fail(error, STDIO_ERROR_KIND, "`do` is not a known action");
    }
    action->kind = (enum stdio_action_kind)kind;
    if (!only_keys(object, action_keys[kind], error)) {
        return false;
    }
    switch (action->kind) {
    case STDIO_ACK:
        return read_ack(object, action, error);
    case STDIO_SCHEDULE:
    case STDIO_CANCEL:
        return read_timer(object, action, error);
    case STDIO_FILTER:
        return read_filter(object, action, error);
    case STDIO_SPEND:
        return take_number(object, "ns", INT64_MIN, &action->number, error);
    case STDIO_LOG:
        return read_log(object, action, error);
    case STDIO_PUT:
        return read_put(object, action, error);
    case STDIO_SKIP:
        return take_number(object, "position", 0, &action->number, error);
    case STDIO_CHOOSE:
        return read_choose(object, action, error);
    case STDIO_REPLAY:
        return take_number(object, "position", -1, &action->number, error);
    case STDIO_STRICT:
        return read_strict(object, action, error);
    case STDIO_USES:
        return read_uses(object, action, error);
    case STDIO_OVERLAP:
        return take_number(object, "opens", 0, &action->number, error) &&
               take_number(object, "exports", 0, &action->more, error);
    default:
        return true;
    }
}

static json_t *action_value(const struct stdio_action *action) {
    json_t *object = json_object();
    bool good = (size_t)action->kind < STDIO_ACTION_KINDS &&
                put(object, "do", json_string(action_names[action->kind]));
    switch (action->kind) {
    case STDIO_ACK:
    case STDIO_SKIP:
    case STDIO_REPLAY:
    case STDIO_PUT:
        good = good && put(object, "position", json_integer(action->number)) &&
               (!action->has_text ||
                put(object, action->kind == STDIO_ACK ? metadata_key(action) : "document",
                    text_value(action->text)));
        break;
    case STDIO_CHOOSE:
        good = good && put(object, "site", text_value(action->text)) &&
               put(object, "bound", json_integer(action->number));
        break;
    case STDIO_SCHEDULE:
    case STDIO_CANCEL:
        good = good && put(object, "timer", json_integer(action->number)) &&
               (action->kind == STDIO_CANCEL || put(object, "delayNs", json_integer(action->more)));
        break;
    case STDIO_FILTER:
        good = good &&
               put(object, "recordTypes", mask_value(&action->filter.record_types, RECORD_TYPES)) &&
               put(object, "valueTypes", mask_value(action->filter.value_types, VALUE_TYPES)) &&
               (action->list == NULL || put(object, "intents", json_deep_copy(action->list)));
        break;
    case STDIO_STRICT:
        good = good && put(object, "unknown", json_deep_copy(action->list));
        break;
    case STDIO_USES:
        good = good && (uint64_t)action->number < SIM_CAPABILITY_COUNT &&
               put(object, "capability", json_string(sim_capability_names[action->number]));
        break;
    case STDIO_OVERLAP:
        good = good && put(object, "opens", json_integer(action->number)) &&
               put(object, "exports", json_integer(action->more));
        break;
    case STDIO_SPEND:
        good = good && put(object, "ns", json_integer(action->number));
        break;
    case STDIO_LOG:
        good = good && put(object, "level", json_string(level_names[action->number & 3])) &&
               put(object, "text", text_value(action->text));
        break;
    default:
        break;
    }
    if (!good) {
        json_decref(object);
        return NULL;
    }
    return object;
}

/* --- answers ----------------------------------------------------------------------------------- */

static bool read_actions(const json_t *list, struct stdio_answer *answer,
                         struct stdio_error *error) {
    size_t i;
    json_t *each;
    if (list == NULL) {
        return true;
    }
    if (!json_is_array(list)) {
        return fail(error, STDIO_ERROR_FIELD, "`actions` must be a list");
    }
    if (json_array_size(list) > STDIO_MAX_ACTIONS) {
        return fail(error, STDIO_ERROR_TOO_MANY, "at most %u actions are allowed",
                    STDIO_MAX_ACTIONS);
    }
    answer->owned = calloc(json_array_size(list) + 1, sizeof *answer->owned);
    if (answer->owned == NULL) {
        return fail(error, STDIO_ERROR_MEMORY, "out of memory");
    }
    answer->actions = answer->owned;
    json_array_foreach(list, i, each) {
        if (!json_is_object(each)) {
            return fail(error, STDIO_ERROR_FIELD, "an action must be an object");
        }
        if (!read_action(each, &answer->owned[i], error)) {
            return false;
        }
        answer->action_count++;
    }
    return true;
}

bool stdio_answer_read(const char *line, size_t len, struct stdio_answer *ret_answer,
                       struct stdio_error *reterr) {
    static const char *const keys[] = {"call", "result", "reason", "features", "actions",
                                       "misconfigured", "heapBytes", NULL};
    struct stdio_answer answer = {.call = 0};
    *reterr = (struct stdio_error){STDIO_ERROR_NONE, ""};
    answer.root = parse_line(line, len, reterr);
    if (answer.root == NULL) {
        return false;
    }
    const json_t *result = json_object_get(answer.root, "result");
    answer.goes_on = result == NULL && json_array_size(json_object_get(answer.root, "actions")) > 0;
    answer.result = answer.goes_on ? WG_EXPORTER_OK : find_name(result_names, RESULTS, result);
    answer.is_misconfigured = json_is_true(json_object_get(answer.root, "misconfigured"));
    bool good = only_keys(answer.root, keys, reterr) &&
                take_number(answer.root, "call", 1, &answer.call, reterr) &&
                (answer.result >= 0 ||
                 fail(reterr, STDIO_ERROR_KIND,
                      "`result` must be ok, retry, fatal, reopen or filtered")) &&
                take_optional(answer.root, "reason", &answer.reason, reterr) &&
                (json_object_get(answer.root, "heapBytes") == NULL ||
                 take_number(answer.root, "heapBytes", 0, &answer.heap_bytes, reterr)) &&
                take_names(json_object_get(answer.root, "features"), "features", feature_names,
                           FEATURES, &answer.features, reterr) &&
                read_actions(json_object_get(answer.root, "actions"), &answer, reterr);
    if (!good) {
        stdio_answer_done(&answer);
        return false;
    }
    *ret_answer = answer;
    return true;
}

void stdio_answer_done(struct stdio_answer *answer) {
    free(answer->owned);
    json_decref(answer->root);
    answer->owned = NULL;
    answer->root = NULL;
}

static bool put_actions(json_t *root, const struct stdio_answer *answer) {
    json_t *list = json_array();
    bool good = true;
    for (uint32_t i = 0; good && i < answer->action_count; i++) {
        good = json_array_append_new(list, action_value(&answer->actions[i])) == 0;
    }
    return put(root, "actions", list) && good;
}

char *stdio_answer_write(const struct stdio_answer *answer, size_t *ret_len,
                         struct stdio_error *reterr) {
    json_t *root = json_object();
    *reterr = (struct stdio_error){STDIO_ERROR_NONE, ""};
    bool good = answer->result >= 0 && answer->result < RESULTS &&
                put(root, "call", json_integer(answer->call)) &&
                (answer->goes_on ||
                 put(root, "result", json_string(result_names[answer->result]))) &&
                put_optional(root, "reason", answer->reason) &&
                (!answer->is_misconfigured || put(root, "misconfigured", json_true())) &&
                (answer->heap_bytes == 0 ||
                 put(root, "heapBytes", json_integer(answer->heap_bytes))) &&
                (answer->features == 0 ||
                 put(root, "features", names_value(feature_names, FEATURES, answer->features))) &&
                (answer->action_count == 0 || put_actions(root, answer));
    return write_line(root, good, ret_len, reterr);
}
