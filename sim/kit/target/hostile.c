/* Makes records by the codec's tables: each property has a value in its domain, and texts are
 * UTF-8. A record names only what is unusual, so a finding is short; the loader adds the rest. */
#include "sim/kit/target/hostile.h"

#include "reports/import/import_value.h"
#include "sim/base/memory.h"
#include "sim/base/varied_text.h"
#include "sim/exporter_host/stand_ins.h"
#include "sim/scenario/generated_record.h"
#include "sim/world/spec/domain.h"
#include "waggle/codec/record_json.h"
#include "waggle/codec/value_layout.h"

#include <stdlib.h>

#define LONG_TEXTS_MAX (256u << 10) /* together: escaped they still fit into a scenario */
#define HUGE_BYTES (3u << 20)
#define LARGE_BYTES 70000u    /* more than an index term or a column with a 16-bit length takes */
#define LARGE_RECORDS_MAX 32u /* so that they fit into a scenario */
#define DEEPEST 48u
#define LONGEST_NAME_FROM_8_9 32768 /* also of IDs; Camunda's issue 46672 */
#define DRAWN_EDGES 6u
#define NO_EDGE UINT32_MAX
#define UNKNOWN_VALUE_TYPE 199
#define UNKNOWN_INTENT 200

#define TEXT(literal)                                                                              \
    { (const uint8_t *)(literal), sizeof(literal) - 1 }
static const struct wg_bytes texts[] = {
    TEXT(""),
    TEXT("it's \"quoted\" \\"),
    TEXT("line\nbreak\r\n\ttab"),
    TEXT("nul\0inside"),
    TEXT("%s%s%s%s%n"),
    TEXT("\xc3\xa4\xe6\x97\xa5\xf0\x9f\x90\x9d\xe2\x80\xa8\xef\xbb\xbf"), /* 2 to 4 bytes each */
    TEXT("\x01\x1b\x7f"),
    TEXT("a/b c,d;e.f?g=<h>&i"),
    TEXT("\",\"position\":1}"),
    TEXT(" "),
    TEXT("null"),
};
static const int64_t numbers[] = {0,
                                  -1,
                                  1,
                                  255,
                                  65536,
                                  INT32_MAX,
                                  INT32_MIN,
                                  INT64_C(1) << 32,
                                  INT64_MAX,
                                  INT64_MIN,
                                  (INT64_C(1) << 53) + 1};
/* 1970, a leap day's last millisecond, the end of 32 bits, the end of the year 9999. */
static const int64_t timestamps[] = {0, 1709251199999, 2147483648000, SIM_LAST_TIMESTAMP_MS};
/* Keys of these partitions are above 2^53, and have 19 digits. */
static const wg_partition_id high_partitions[] = {4, 2048};
/* JSON numbers that no integer, float or decimal column of a usual size holds. */
static const double reals[] = {0.1, -0.0, 1.7976931348623157e308, 5e-324, 1e19};

struct maker {
    struct kit_input *input;
    uint32_t protocol;
    bool limits_names;
    size_t long_bytes;
};

static uint32_t protocol_of(const struct kit_target *target) {
    return wg_zeebe_traits[target->source->cluster.version].protocol;
}

static struct wg_layout layout_of(const struct kit_target *target, uint8_t value_type) {
    struct wg_layout layout;
    wg_layout_of_value(protocol_of(target), value_type, &layout);
    return layout;
}

static struct sim_domain domain_of(uint8_t value_type, const struct wg_property *property) {
    return sim_domain_of_member(value_type == WG_VT_NULL ? "" : wg_value_type_name(value_type),
                                text_of(wg_exported_name(value_type, property->name)));
}

static json_t *string_of(struct wg_bytes text) {
    return json_stringn((const char *)text.ptr, text.len);
}

/* The nearest value in the domain, or else its edge with that number; NULL if it has neither.
 * Takes `odd` over. The loader chooses keys, so only an optional one can be present or absent. */
static json_t *within(const struct sim_domain *domain, json_t *odd, uint32_t edge) {
    json_t *fit = sim_domain_fit(domain, odd);
    if (domain->syntax == SIM_SYNTAX_KEY && !domain->is_required && domain->source == NULL) {
        fit = json_integer(json_integer_value(odd) > 0 ? SIM_NEW_KEY : -1);
    } else if (fit == NULL && sim_domain_edge(domain, edge) != NULL) {
        fit = json_string(sim_domain_edge(domain, edge));
    }
    json_decref(odd);
    return fit;
}

json_t *kit_repeated_text(const char *unit, size_t len) {
    size_t width = strlen(unit);
    char *bytes = sim_must_alloc(len);
    for (size_t i = 0; i < width; i++) {
        bytes[i] = unit[i];
    }
    for (size_t done = width; done < len; done *= 2) {
        memcpy(bytes + done, bytes, done < len - done ? done : len - done);
    }
    json_t *text = json_stringn_nocheck(bytes, len - len % width);
    free(bytes);
    return text;
}

json_t *kit_long_text(const char *unit, size_t len, uint64_t seed) {
    constexpr size_t LEAST_VARIED = 16 << 10;
    if (len < LEAST_VARIED || strcmp(unit, "x") != 0) {
        return kit_repeated_text(unit, len);
    }
    char *bytes = sim_must_alloc(len);
    sim_fill_varied_text(bytes, len, seed);
    json_t *text = json_stringn_nocheck(bytes, len);
    free(bytes);
    return text;
}

/* The input's own bytes, up to the first that is not printable. */
static json_t *verbatim_text(struct kit_input *input) {
    const char *start = input->left == 0 ? "" : (const char *)input->bytes;
    size_t len = 0;
    for (uint32_t c = kit_choose(input, 256); c >= ' ' && c < 0x7f; c = kit_choose(input, 256)) {
        len++;
    }
    return json_stringn(start, len);
}

static json_t *make_text(struct maker *maker) {
    static const size_t lengths[] = {32, 64, 128, 256, 257, 1024, 4097, 65537};
    static const char *const units[] = {"x", "\xe6\x97\xa5", "\""};
    uint32_t sort = kit_choose(maker->input, 8);
    if (sort < 3) {
        return verbatim_text(maker->input);
    }
    if (sort < 7 || maker->long_bytes > LONG_TEXTS_MAX) {
        return string_of(KIT_PICK(maker->input, texts));
    }
    size_t len = KIT_PICK(maker->input, lengths);
    maker->long_bytes += len;
    return kit_long_text(KIT_PICK(maker->input, units), len, maker->long_bytes);
}

static int64_t make_number(struct kit_input *input) {
    if (kit_choose(input, 4) < 3) {
        return KIT_PICK(input, numbers);
    }
    uint64_t verbatim = 0;
    for (unsigned i = 0; i < 8; i++) {
        verbatim |= (uint64_t)kit_choose(input, 256) << 8 * i;
    }
    return (int64_t)verbatim;
}

static json_t *integer_for(uint8_t kind, int64_t number) {
    return json_integer(kind == WG_P_INT32 ? (int32_t)number : number);
}

static json_t *make_scalar(struct maker *maker) {
    switch (kit_choose(maker->input, 6)) {
    case 0:
        return json_null();
    case 1:
        return json_boolean(kit_choose(maker->input, 2));
    case 2:
        return json_integer(make_number(maker->input));
    case 3:
        return json_real(KIT_PICK(maker->input, reals));
    default:
        return make_text(maker);
    }
}

/* The value of a variable. Its names are those that a search in the record's text stumbles on. */
static json_t *make_any(struct maker *maker) {
    static const uint32_t depths[] = {0, 0, 0, 0, 1, 2, 3, DEEPEST};
    static const char *const names[] = {NULL, "position", "value", "key", "a.b", ""};
    json_t *value = make_scalar(maker);
    const char *name = KIT_PICK(maker->input, names);
    for (uint32_t depth = KIT_PICK(maker->input, depths); depth > 0; depth--) {
        value = name == NULL ? json_pack("[o]", value) : json_pack("{so}", name, value);
    }
    return value;
}

json_t *kit_odd_text(struct kit_input *input) { return string_of(KIT_PICK(input, texts)); }

json_t *kit_odd_variable(struct kit_input *input) {
    return make_any(&(struct maker){.input = input});
}

/* A text or a number, or NULL. */
static json_t *make_within(struct maker *maker, const struct sim_domain *given, uint8_t kind) {
    struct sim_domain limited = *given, *domain = &limited;
    if (maker->limits_names && given->ordinary != NULL && given->max == 0) {
        limited.max = LONGEST_NAME_FROM_8_9;
    }
    json_t *odd =
        kind == WG_P_STR ? make_text(maker) : integer_for(kind, make_number(maker->input));
    bool needs_edge = kind == WG_P_STR && !sim_domain_has(domain, odd);
    return within(domain, odd, needs_edge ? kit_choose(maker->input, DRAWN_EDGES) : NO_EDGE);
}

/* Variables or headers. */
static json_t *make_map(struct maker *maker, struct sim_domain domain) {
    json_t *map = json_object();
    domain.is_required = true;
    for (uint32_t count = 1 + kit_choose(maker->input, 3); count > 0; count--) {
        json_t *name = make_within(maker, &domain, WG_P_STR);
        json_t *entry = domain.syntax == SIM_SYNTAX_JSON ? make_any(maker)
                                                         : make_within(maker, &domain, WG_P_STR);
        if (name != NULL && entry != NULL && !sim_is_reserved_header(json_string_value(name))) {
            json_object_set(map, json_string_value(name), entry);
        }
        json_decref(name);
        json_decref(entry);
    }
    return map;
}

static json_t *as_json_text(json_t *value) {
    char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
    json_t *string = json_string(text);
    free(text);
    json_decref(value);
    return string;
}

static json_t *make_value(struct maker *maker, const struct wg_layout *layout, uint8_t value_type);

static json_t *make_element(struct maker *maker, const struct wg_property *property) {
    struct wg_layout layout;
    wg_layout_of_element(maker->protocol, property, &layout);
    return make_value(maker, &layout, sim_element_value_type(property));
}

static json_t *make_array(struct maker *maker, const struct wg_property *property,
                          struct sim_domain domain) {
    json_t *array = json_array();
    domain.is_required = true;
    for (uint32_t count = 1 + kit_choose(maker->input, 3); count > 0; count--) {
        uint8_t kind = property->element_kind;
        json_t *element = kind == WG_P_MAP                  ? make_element(maker, property)
                          : domain.syntax == SIM_SYNTAX_KEY ? json_integer(SIM_NEW_KEY)
                                                            : make_within(maker, &domain, kind);
        if (element != NULL) {
            json_array_append_new(array,
                                  kind == WG_P_ARRAY ? json_pack("[o]", element) : element);
        }
    }
    return array;
}

/* NULL: it is left to the loader, as constants and files are. */
static json_t *make_property(struct maker *maker, const struct wg_property *property,
                             struct sim_domain domain) {
    static const char *const binaries[] = {"AA==", "//7/", "PD94bWw="};
    if (!sim_domain_is_free(&domain) && domain.syntax != SIM_SYNTAX_KEY) {
        return NULL;
    }
    if (property->element != NULL && property->kind != WG_P_ARRAY) {
        return make_element(maker, property);
    }
    switch (property->kind) {
    case WG_P_INT64:
    case WG_P_INT32:
    case WG_P_STR:
        return make_within(maker, &domain, property->kind);
    case WG_P_BOOL:
        return json_boolean(property->number <= 0);
    case WG_P_BIN:
        return wg_import_holds_json(property->name) ? as_json_text(make_any(maker))
                                                    : json_string(KIT_PICK(maker->input, binaries));
    case WG_P_DOC:
    case WG_P_RAW:
        return make_map(maker, domain);
    case WG_P_ARRAY:
        return make_array(maker, property, domain);
    default:
        return NULL;
    }
}

static json_t *make_value(struct maker *maker, const struct wg_layout *layout, uint8_t value_type) {
    json_t *value = json_object();
    for (uint32_t count = kit_choose(maker->input, 6); count > 0; count--) {
        const struct wg_property *property =
            layout->properties[kit_choose(maker->input, layout->count)];
        json_t *made = make_property(maker, property, domain_of(value_type, property));
        if (made != NULL) {
            json_object_set_new(value, wg_exported_name(value_type, property->name), made);
        }
    }
    return value;
}

/* --- types ------------------------------------------------------------------------------------ */

struct choices {
    uint8_t numbers[256];
    uint32_t count;
};

/* An event, or a command and its rejection, as far as the filter takes them. */
static struct choices record_types_of(const struct kit_target *target, uint8_t value_type,
                                      uint8_t intent) {
    struct choices types = {0};
    for (uint32_t type = WG_EVENT; type <= WG_REJECTION; type++) {
        if ((type == WG_EVENT) == wg_intent_is_event(value_type, intent) &&
            sim_filter_takes(&target->traits.filter, (uint8_t)type, value_type)) {
            types.numbers[types.count++] = (uint8_t)type;
        }
    }
    return types;
}

/* The first one from `intent` on that exists and that the filter takes, or UNKNOWN_INTENT. */
static uint8_t next_intent(const struct kit_target *target, uint8_t value_type, uint8_t intent) {
    while (intent < UNKNOWN_INTENT &&
           (wg_intent_name_in(protocol_of(target), value_type, intent) == NULL ||
            record_types_of(target, value_type, intent).count == 0)) {
        intent++;
    }
    return intent;
}

static struct choices intents_of(const struct kit_target *target, uint8_t value_type) {
    struct choices intents = {0};
    for (uint8_t intent = next_intent(target, value_type, 0); intent < UNKNOWN_INTENT;
         intent = next_intent(target, value_type, (uint8_t)(intent + 1))) {
        intents.numbers[intents.count++] = intent;
    }
    return intents;
}

/* Not distributed commands: their values hold another one, and must agree with it. */
static struct choices value_types_of(const struct kit_target *target) {
    struct choices types = {0};
    for (uint32_t type = 0; type < WG_VT_NULL; type++) {
        if (layout_of(target, (uint8_t)type).count > 0 && type != WG_VT_COMMAND_DISTRIBUTION &&
            next_intent(target, (uint8_t)type, 0) < UNKNOWN_INTENT) {
            types.numbers[types.count++] = (uint8_t)type;
        }
    }
    return types;
}

static uint8_t choose_of(struct kit_input *input, struct choices choices) {
    return choices.numbers[choices.count == 0 ? 0 : kit_choose(input, choices.count)];
}

static json_t *name_or_number(const char *name, uint8_t number) {
    return name != NULL ? json_string(name) : json_integer(number);
}

/* Adds a record to the list, which takes `value` over. */
static void add_record(json_t *list, const struct kit_target *target, uint8_t record_type,
                       uint8_t value_type, uint8_t intent, json_t *value) {
    const char *intent_name = wg_intent_name_in(protocol_of(target), value_type, intent);
    if (record_type == WG_EVENT && wg_value_type_name(value_type) != NULL) {
        sim_domain_cut_event(wg_value_type_name(value_type), value);
    }
    json_t *record =
        json_pack("{sssososo}", "recordType", wg_record_type_name(record_type), "valueType",
                  name_or_number(wg_value_type_name(value_type), value_type), "intent",
                  name_or_number(intent_name, intent), "value", value);
    if (record_type == WG_REJECTION) {
        json_object_set_new(record, "rejectionType", json_string("INVALID_ARGUMENT"));
    }
    json_array_append_new(list, record);
}

/* With the first intent that the filter takes, of an event if there is one: those are stored. */
static void add_typical(json_t *list, const struct kit_target *target, uint8_t value_type,
                        json_t *value) {
    struct choices intents = intents_of(target, value_type);
    uint32_t i = 0;
    while (i + 1 < intents.count && !wg_intent_is_event(value_type, intents.numbers[i])) {
        i++;
    }
    uint8_t intent = intents.numbers[i];
    add_record(list, target, record_types_of(target, value_type, intent).numbers[0], value_type,
               intent, value);
}

/* --- lists ------------------------------------------------------------------------------------ */

static void use_keys_of(json_t *list, size_t index, wg_partition_id partition) {
    wg_key key = sim_generated_key((struct sim_record_place){(uint32_t)index, partition});
    json_object_set_new(json_array_get(list, index), "key", json_integer(key));
}

/* Of the last record. */
static void vary_head(struct maker *maker, json_t *list, uint8_t record_type) {
    size_t last = json_array_size(list) - 1;
    json_t *record = json_array_get(list, last);
    uint32_t sort = kit_choose(maker->input, 12);
    if (sort == 8 && record_type != WG_EVENT) {
        json_object_set_new(record, "key", json_integer(-1));
    } else if (sort == 9) {
        use_keys_of(list, last, KIT_PICK(maker->input, high_partitions));
    } else if (sort == 10) {
        json_object_set_new(record, "timestamp", json_integer(KIT_PICK(maker->input, timestamps)));
    } else if (sort == 11) {
        json_object_set_new(record, "operationReference", json_integer(make_number(maker->input)));
    }
    if (record_type == WG_REJECTION) {
        json_object_set_new(record, "rejectionReason", make_text(maker));
    }
}

static json_t *draw_records(const struct kit_target *target, struct kit_input *input,
                            struct choices types, size_t most) {
    struct maker maker = {.input = input,
                          .protocol = protocol_of(target),
                          .limits_names = target->source->cluster.version >= WG_ZEEBE_8_9};
    json_t *list = json_array();
    while (types.count > 0 && input->left > 0 && json_array_size(list) < most) {
        uint8_t type = choose_of(input, types);
        uint8_t intent = choose_of(input, intents_of(target, type));
        uint8_t record_type = choose_of(input, record_types_of(target, type, intent));
        struct wg_layout layout = layout_of(target, type);
        json_t *value = make_value(&maker, &layout, type);
        add_record(list, target, record_type, type, intent, value);
        vary_head(&maker, list, record_type);
    }
    return list;
}

json_t *kit_records_of_input(const struct kit_target *target, struct kit_input *input) {
    return draw_records(target, input, value_types_of(target), KIT_RECORDS_MAX);
}

json_t *kit_records_of_other_types(const struct kit_target *target, struct kit_input *input) {
    static const uint8_t in_histories[] = {
        WG_VT_JOB,       WG_VT_JOB_BATCH, WG_VT_DEPLOYMENT, WG_VT_PROCESS_INSTANCE,
        WG_VT_PROCESS,   WG_VT_INCIDENT,  WG_VT_VARIABLE,   WG_VT_PROCESS_INSTANCE_CREATION,
        WG_VT_USER_TASK, WG_VT_TIMER,     WG_VT_MESSAGE,    WG_VT_MESSAGE_SUBSCRIPTION};
    struct choices all = value_types_of(target), others = {0};
    for (uint32_t i = 0; i < all.count; i++) {
        if (memchr(in_histories, all.numbers[i], sizeof in_histories) == NULL) {
            others.numbers[others.count++] = all.numbers[i];
        }
    }
    json_t *list = draw_records(target, input, others, kit_magnitude(input, 4));
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_object_del(json_array_get(list, i), "timestamp"); /* time is another dimension */
    }
    return list;
}

json_t *kit_records_of_all_types(const struct kit_target *target) {
    struct choices types = value_types_of(target);
    json_t *list = json_array();
    for (uint32_t i = 0; i < types.count; i++) {
        struct choices intents = intents_of(target, types.numbers[i]);
        for (uint32_t k = 0; k < intents.count; k++) {
            uint8_t type = types.numbers[i], intent = intents.numbers[k];
            add_record(list, target, record_types_of(target, type, intent).numbers[0], type,
                       intent, json_object());
        }
    }
    return list;
}

json_t *kit_records_unknown(const struct kit_target *target) {
    bool takes_events = (target->traits.filter.record_types >> WG_EVENT & 1) != 0;
    uint8_t record_type = takes_events ? WG_EVENT : WG_COMMAND;
    uint8_t known = value_types_of(target).numbers[0];
    json_t *list = json_array(), *value = json_pack("{s[is]}", "ofALaterVersion", 1, "two");
    add_typical(list, target, known, json_incref(value));
    add_record(list, target, record_type, known, UNKNOWN_INTENT, json_object());
    add_record(list, target, record_type, UNKNOWN_VALUE_TYPE, 0, value);
    return list;
}

/* `odd` as a value of that property; NULL if it cannot be one. For `edge`, see within(). */
static json_t *fitted(uint8_t value_type, const struct wg_property *property, json_t *odd,
                      uint32_t edge) {
    bool is_number = property->kind == WG_P_INT64 || property->kind == WG_P_INT32;
    struct sim_domain domain = domain_of(value_type, property);
    if (property->element != NULL) {
        return NULL;
    }
    if (property->kind == WG_P_DOC) {
        return json_pack("{sO}", "odd", odd);
    }
    if (property->kind == WG_P_BIN && wg_import_holds_json(property->name)) {
        return as_json_text(json_incref(odd));
    }
    if (json_is_integer(odd) && is_number) {
        return within(&domain, integer_for(property->kind, json_integer_value(odd)), NO_EDGE);
    }
    bool is_text = json_is_string(odd) && property->kind == WG_P_STR;
    return is_text ? within(&domain, json_incref(odd), edge) : NULL;
}

/* One record of each type, with `odd` wherever it fits. Takes `odd` over. */
static void add_each_type(json_t *list, const struct kit_target *target, json_t *odd,
                          uint32_t edge) {
    struct choices types = value_types_of(target);
    for (uint32_t i = 0; i < types.count; i++) {
        uint8_t type = types.numbers[i];
        json_t *value = json_object();
        struct wg_layout layout = layout_of(target, type);
        for (uint32_t k = 0; k < layout.count; k++) {
            const struct wg_property *property = layout.properties[k];
            json_t *made = fitted(type, property, odd, edge);
            if (made != NULL) {
                json_object_set_new(value, wg_exported_name(type, property->name), made);
            }
        }
        add_typical(list, target, type, value);
    }
    json_decref(odd);
}

json_t *kit_records_with_odd_texts(const struct kit_target *target) {
    json_t *list = json_array();
    for (uint32_t i = 0; i < KIT_COUNT(texts); i++) {
        add_each_type(list, target, string_of(texts[i]), i == 0 ? NO_EDGE : i);
    }
    return list;
}

/* A map with any names and values. */
static bool is_free_document(const struct wg_property *property) {
    return property->kind == WG_P_DOC && property->element == NULL;
}

/* Where users put what they like: variables, and messages of errors. */
static bool may_be_huge(const struct wg_property *property) {
    return is_free_document(property) || strcmp(property->name, "value") == 0 ||
           strcmp(property->name, "errorMessage") == 0;
}

/* Only the command that brings an error has its whole text. Takes `text` over. */
static void add_failing_command(json_t *list, const struct kit_target *target, json_t *text) {
    struct choices record_types = record_types_of(target, WG_VT_JOB, WG_JOB_FAIL);
    if (record_types.count > 0) {
        add_record(list, target, record_types.numbers[0], WG_VT_JOB, WG_JOB_FAIL,
                   json_pack("{sO}", "errorMessage", text));
    }
    json_decref(text);
}

/* One record for each such property, up to `most`, each with a text of its own. */
static void add_each_huge(json_t *list, const struct kit_target *target, size_t len, size_t most) {
    struct choices types = value_types_of(target);
    for (uint32_t i = 0; i < types.count; i++) {
        uint8_t type = types.numbers[i];
        struct wg_layout layout = layout_of(target, type);
        for (uint32_t k = 0; k < layout.count && most > 0; k++) {
            const struct wg_property *property = layout.properties[k];
            bool is_cut = domain_of(type, property).max_in_events > 0;
            if (!may_be_huge(property) || (is_cut && len >= HUGE_BYTES)) {
                continue;
            }
            json_t *text = kit_long_text("x", len, json_array_size(list));
            json_t *made = fitted(type, property, text, NO_EDGE);
            json_decref(text);
            if (made != NULL) {
                add_typical(list, target, type, json_pack("{so}", property->name, made));
                most--;
            }
        }
    }
}

json_t *kit_records_with_long_texts(const struct kit_target *target) {
    json_t *list = json_array();
    /* The single large records are likely to end up in different batches from the others. */
    add_each_huge(list, target, LARGE_BYTES, 1);
    add_each_type(list, target, kit_repeated_text("x", 300), NO_EDGE);
    add_each_huge(list, target, LARGE_BYTES, 1);
    add_each_type(list, target, kit_repeated_text("y", 5000), NO_EDGE);
    add_each_huge(list, target, LARGE_BYTES, LARGE_RECORDS_MAX);
    add_failing_command(list, target, kit_long_text("x", LARGE_BYTES, 0));
    return list;
}

/* One VARIABLE record for each element of `values`, which it takes over. */
static void add_variables(json_t *list, const struct kit_target *target, json_t *values) {
    bool is_accepted = intents_of(target, WG_VT_VARIABLE).count > 0;
    for (size_t i = 0; is_accepted && i < json_array_size(values); i++) {
        json_t *text = as_json_text(json_incref(json_array_get(values, i)));
        add_typical(list, target, WG_VT_VARIABLE, json_pack("{so}", "value", text));
    }
    json_decref(values);
}

static json_t *nested(uint32_t levels) {
    json_t *deep = json_integer(1);
    for (uint32_t depth = 0; depth < levels; depth++) {
        deep = depth % 2 == 0 ? json_pack("[o]", deep) : json_pack("{so}", "a", deep);
    }
    return deep;
}

/* Common parsers and databases stop at 100, 128 or 1,000 levels. Brokers have written more than
 * that (Camunda's issues 54335 and 58165). */
json_t *kit_records_with_deep_variables(const struct kit_target *target) {
    json_t *list = json_array();
    add_variables(list, target, json_pack("[ooo]", nested(130), nested(1000), nested(1100)));
    return list;
}

static json_t *odd_structures(void) {
    json_t *deep = nested(DEEPEST);
    return json_pack("[n b [] {} [i s n {}] {si si si si} o]", false, 1, "two", "", 1, "a", 2,
                     "a.b", 3, "$id", 4, deep);
}

/* In a sink that derives columns or fields from keys, these conflict with each other. */
json_t *kit_records_with_odd_keys(const struct kit_target *target) {
    static const char *const maps[] = {
        "{\"a\":\"1\",\"a.b\":\"2\"}", "{\"A\":\"1\",\"a\":\"2\",\"$id\":\"3\",\"a b\":\"4\"}",
        "{\"v\":1}", "{\"v\":\"text\"}", "{\"v\":{\"w\":true}}"};
    const uint32_t header_maps = 2; /* the values of headers are always strings */
    struct choices types = value_types_of(target);
    json_t *list = json_array();
    for (uint32_t i = 0; i < types.count; i++) {
        uint8_t type = types.numbers[i];
        struct wg_layout layout = layout_of(target, type);
        for (uint32_t k = 0; k < layout.count; k++) {
            const struct wg_property *property = layout.properties[k];
            uint32_t count = is_free_document(property)                     ? KIT_COUNT(maps)
                             : strcmp(property->name, "customHeaders") == 0 ? header_maps
                                                                            : 0;
            for (uint32_t m = 0; m < count; m++) {
                add_typical(list, target, type,
                            json_pack("{so}", property->name, json_loads(maps[m], 0, NULL)));
            }
        }
    }
    add_variables(list, target, odd_structures());
    return list;
}

json_t *kit_records_with_odd_numbers(const struct kit_target *target) {
    json_t *list = json_array();
    for (uint32_t i = 0; i < KIT_COUNT(numbers); i++) {
        size_t first = json_array_size(list);
        add_each_type(list, target, json_integer(numbers[i]), NO_EDGE);
        for (size_t k = first; numbers[i] > INT64_C(1) << 53 && k < json_array_size(list); k++) {
            use_keys_of(list, k, high_partitions[numbers[i] == INT64_MAX]);
        }
    }
    for (uint32_t i = 0; i < KIT_COUNT(reals); i++) {
        add_variables(list, target, json_pack("[f]", reals[i]));
    }
    for (size_t i = 0; i < json_array_size(list) && i < KIT_COUNT(timestamps); i++) {
        json_object_set_new(json_array_get(list, i), "timestamp", json_integer(timestamps[i]));
    }
    return list;
}

json_t *kit_records_with_delicate_values(const struct kit_target *target) {
    json_t *list = json_array();
    add_each_type(list, target, json_string("Z\xc3\xbcrich \xe6\x97\xa5\xf0\x9f\x90\x9d"), 0);
    add_each_type(list, target, json_integer((INT64_C(1) << 53) + 1), NO_EDGE);
    for (size_t i = 0; i < json_array_size(list); i++) {
        use_keys_of(list, i, high_partitions[0]);
    }
    return list;
}

json_t *kit_records_huge(const struct kit_target *target) {
    json_t *list = json_array();
    add_each_huge(list, target, HUGE_BYTES, 1);
    return list;
}
