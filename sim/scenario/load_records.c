/* `records:` from JSON as exporters write it to bytes as a broker writes them. A broker writes
 * every property, so those that are left out get their defaults. */
#include "sim/scenario/load_records.h"

#include "exporters/stdio/json_tree.h"
#include "reports/import/import_value.h"
#include "sim/scenario/loader.h"
#include "sim/world/spec/domain.h"
#include "waggle/codec/record_json.h"
#include "waggle/codec/value_layout.h"

#include <inttypes.h>
#include <stdlib.h>

/* In the order of enum sim_contract_check. */
static const char *const contract_names[] = {
    "none", "purge", "strictConfiguration", "context", "batchEnds", "partitionOrder",
    "concurrency", "sampleLog"};
const struct sim_words sim_contract_words = {contract_names, SIM_COUNT_OF(contract_names)};

static json_t *default_of(const struct wg_property *property) {
    switch (property->kind) {
    case WG_P_INT64:
    case WG_P_INT32:
        return json_integer(property->number);
    case WG_P_BOOL:
        return json_boolean(property->number > 0);
    case WG_P_STR:
    case WG_P_ENUM:
        return json_string(property->text);
    case WG_P_BIN:
        return json_string(wg_import_holds_json(property->name) ? "null" : "");
    case WG_P_ARRAY:
        return json_array();
    default:
        return json_object();
    }
}

static void add_defaults(json_t *value, uint32_t protocol, const struct wg_layout *layout,
                         uint8_t value_type) {
    for (uint32_t i = 0; i < layout->count; i++) {
        const struct wg_property *property = layout->properties[i];
        const char *name = wg_exported_name(value_type, property->name);
        if (json_object_get(value, name) == NULL) {
            json_object_set_new(value, name, default_of(property));
        }
        if (property->element == NULL || property->kind == WG_P_DOC) {
            continue;
        }
        struct wg_layout inner;
        json_t *given = json_object_get(value, name);
        wg_layout_of_element(protocol, property, &inner);
        if (json_is_object(given)) {
            add_defaults(given, protocol, &inner, WG_VT_NULL);
        }
        for (size_t k = 0; k < json_array_size(given); k++) {
            add_defaults(json_array_get(given, k), protocol, &inner, WG_VT_NULL);
        }
    }
}

/* A scenario that names its version may name only that version's types; numbers stand for any. */
static bool fits_version(const json_t *object, const struct wg_record *record, uint32_t version,
                         char *why) {
    uint32_t protocol = wg_zeebe_traits[version].protocol;
    const char *type = json_string_value(json_object_get(object, "valueType"));
    const char *intent = json_string_value(json_object_get(object, "intent"));
    const char *known = wg_intent_name_in(protocol, record->value_type, record->intent);
    if (type == NULL || intent == NULL || record->intent == WG_INTENT_NULL ||
        (known != NULL && strcmp(known, intent) == 0)) {
        return true;
    }
    snprintf(why, WG_IMPORT_WHY_BYTES, "%s %s does not exist in version %s", type, intent,
             wg_zeebe_version_names[version]);
    return false;
}

static bool import_head(json_t *object, const struct sim_cluster_options *cluster,
                        struct wg_imported *ret_imported, char *why) {
    const int32_t *version = wg_zeebe_traits[cluster->version].broker_version;
    bool names_writer = json_object_get(object, "brokerVersion") != NULL;
    json_object_update_missing_new(
        object, json_pack("{sss{}so}", "recordType", "EVENT", "value", "brokerVersion",
                          json_sprintf("%d.%d.%d", version[0], version[1], version[2])));
    if (!wg_import_head(object, ret_imported, why)) {
        return false;
    }
    if (json_object_get(object, "valueType") == NULL || json_object_get(object, "intent") == NULL) {
        snprintf(why, WG_IMPORT_WHY_BYTES, "valueType and intent are required");
        return false;
    }
    return !cluster->has_version || names_writer ||
           fits_version(object, &ret_imported->record, cluster->version, why);
}

/* The head tells its type, and so which defaults it needs. */
static bool import_whole(json_t *object, const struct sim_cluster_options *cluster,
                         struct wg_imported *ret_imported, char *why) {
    if (!import_head(object, cluster, ret_imported, why)) {
        return false;
    }
    struct wg_record head = ret_imported->record;
    struct wg_layout layout;
    uint32_t protocol = wg_traits_of_writer(head.broker_version)->protocol;
    wg_layout_of_value(protocol, head.value_type, &layout);
    add_defaults(json_object_get(object, "value"), protocol, &layout, head.value_type);
    return wg_import_record(object, ret_imported, why);
}

bool sim_stand_in_import(json_t *object, const struct sim_cluster_options *cluster,
                         struct sim_stand_in *stand_in, char why[static WG_IMPORT_WHY_BYTES]) {
    struct wg_imported imported;
    stand_in->has_key = json_object_get(object, "key") != NULL;
    stand_in->has_timestamp = json_object_get(object, "timestamp") != NULL;
    if (!import_whole(object, cluster, &imported, why)) {
        return false;
    }
    stand_in->record = imported.record;
    stand_in->memory = imported.memory;
    return true;
}

bool sim_generated_import(const json_t *object, const struct sim_cluster_options *cluster,
                          struct sim_record_place place, struct sim_stand_in *stand_in,
                          char why[static WG_IMPORT_WHY_BYTES]) {
    json_t *record = sim_must(json_deep_copy(object));
    struct wg_imported head;
    struct text path = {0};
    bool is_valid = import_head(record, cluster, &head, why);
    if (is_valid) {
        sim_complete_generated(record, &head.record, place);
    }
    if (is_valid && !sim_record_is_in_domains(record, &path)) {
        snprintf(why, WG_IMPORT_WHY_BYTES, "no broker writes this %s", text_terminate(&path));
        is_valid = false;
    }
    is_valid = is_valid && sim_stand_in_import(record, cluster, stand_in, why);
    text_free(&path);
    json_decref(record);
    return is_valid;
}

static bool import_for_each_partition(const json_t *object,
                                      const struct sim_cluster_options *cluster, uint32_t index,
                                      struct sim_stand_in *stand_in, char *why) {
    struct sim_record_place place = {index, 1};
    while (sim_generated_import(object, cluster, place, stand_in, why)) {
        if (place.partition++ >= cluster->partitions) {
            return true;
        }
        stand_in->in_next_partition = sim_must_zeros(sizeof *stand_in);
        stand_in = stand_in->in_next_partition;
    }
    return false;
}

/* After the list is read, because a generated record depends on its index. */
static void import_entry(struct sim_loader *loader, const struct sim_yaml_node *node,
                         uint32_t index, struct sim_stand_in *stand_in) {
    const struct sim_cluster_options *cluster = &loader->scenario->cluster;
    json_error_t error;
    json_t *object = wg_json_tree(node->text, node->len, JSON_ALLOW_NUL, &error);
    if (object == NULL) {
        sim_load_error(loader, node, SIM_WG_JSON, "invalid JSON at byte %d: %s", error.position,
                       error.text);
        return;
    }
    char why[WG_IMPORT_WHY_BYTES] = "";
    free(stand_in->json);
    stand_in->json = json_dumps(object, JSON_ENSURE_ASCII);
    if (stand_in->is_generated ? !import_for_each_partition(object, cluster, index, stand_in, why)
                               : !sim_stand_in_import(object, cluster, stand_in, why)) {
        sim_load_error(loader, node, SIM_WG_JSON, "not a record: %s", why);
    }
    json_decref(object);
}

static const char *const switch_names[] = {"false", "true"};
static const struct sim_words switch_words = {switch_names, SIM_COUNT_OF(switch_names)};

static const struct sim_field rows[] = {
    {"json", sim_read_text, offsetof(struct sim_stand_in, json), 0, 0, true, NULL,
     "The record in exporter JSON, with at least `valueType` and `intent`. It takes the positions "
     "of the record that it replaces, and also that record's `key` and `timestamp` unless they are "
     "given. Missing properties get the defaults of `cluster.version`; if the scenario names that, "
     "the value type and the intent must exist in it.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"from", sim_read_count64, offsetof(struct sim_stand_in, from), 1, 1000000000, false, NULL,
     "This entry and the following ones wait until exporting has reached this position.", "1", NULL,
     0},
    {"generated", sim_read_word, offsetof(struct sim_stand_in, is_generated), 0, 0, false,
     &switch_words,
     "Make the record an entity of its own, as the report card does. It gets new keys in each "
     "partition, counted from `key` if that is given, and ordinary values for missing properties "
     "that a broker always sets. In `value`, a key of 1 stands for a new one. A value that no "
     "broker writes is an error.",
     "false", NULL, 0},
};
SIM_TABLE(sim_record_keys, rows);

static SIM_READER(read_one) {
    (void)field;
    sim_load_fields(loader, node, rows, SIM_COUNT_OF(rows), target);
}

SIM_READER(sim_read_records) {
    struct sim_scenario *scenario = target;
    (void)field;
    scenario->stand_ins = sim_load_list(loader, node, sizeof *scenario->stand_ins,
                                        SIM_STAND_INS_MAX, read_one, &scenario->stand_in_count);
    for (uint32_t i = 0; i < scenario->stand_in_count; i++) {
        if (scenario->stand_ins[i].json != NULL) {
            size_t length = sim_path_push_index(loader, i);
            sim_path_push_key(loader, "json");
            import_entry(loader, sim_find_key(node->items[i], "json"), i, &scenario->stand_ins[i]);
            sim_path_pop(loader, length);
        }
    }
}

void sim_stand_in_dump(uint64_t from, const char *json, bool is_generated, FILE *out) {
    fputs("  - json: '", out);
    while (*json != '\0') {
        size_t plain = strcspn(json, "'\x7f"); /* JSON allows DEL as it is, YAML does not */
        fwrite(json, 1, plain, out);
        json += plain;
        if (*json != '\0') {
            fputs(*json++ == '\'' ? "''" : "\\u007F", out);
        }
    }
    fputs(is_generated ? "'\n    generated: true\n" : "'\n", out);
    if (from > 1) {
        fprintf(out, "    from: %" PRIu64 "\n", from);
    }
}

void sim_dump_records(const struct sim_scenario *scenario, FILE *out) {
    fputs(scenario->stand_in_count == 0 ? "" : "records:\n", out);
    for (uint32_t i = 0; i < scenario->stand_in_count; i++) {
        const struct sim_stand_in *each = &scenario->stand_ins[i];
        sim_stand_in_dump(each->from, each->json, each->is_generated, out);
    }
}

void sim_free_records(struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->stand_in_count; i++) {
        free(scenario->stand_ins[i].json);
        free(scenario->stand_ins[i].memory);
        for (struct sim_stand_in *next = scenario->stand_ins[i].in_next_partition; next != NULL;) {
            struct sim_stand_in *copy = next;
            next = copy->in_next_partition;
            free(copy->memory);
            free(copy);
        }
    }
    free(scenario->stand_ins);
}
