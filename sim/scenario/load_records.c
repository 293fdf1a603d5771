/* `records:` from JSON as exporters write it to bytes as a broker writes them. A broker writes
 * every property, so those that are left out get their defaults. */
#include "sim/scenario/load_records.h"

#include "reports/import/import_value.h"
#include "sim/scenario/loader.h"
#include "waggle/codec/value_tables.h"

#include <inttypes.h>
#include <stdlib.h>

/* In the order of enum sim_contract_check. */
static const char *const contract_names[] = {"none", "purge", "strictConfiguration", "context"};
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

static void add_defaults(json_t *value, const struct wg_schema *schema, uint8_t value_type) {
    for (uint32_t i = 0; i < schema->count; i++) {
        const struct wg_property *property = &schema->properties[i];
        const char *name = wg_import_exported_name(value_type, property->name);
        json_t *given = json_object_get(value, name);
        if (given == NULL) {
            json_object_set_new(value, name, default_of(property));
        }
        for (size_t k = 0; property->element != NULL && k < json_array_size(given); k++) {
            add_defaults(json_array_get(given, k), property->element, WG_VT_NULL);
        }
    }
}

/* The first reading checks it and tells its type. */
static bool import_whole(json_t *object, struct wg_imported *ret_imported, char *why) {
    json_object_update_missing_new(object, json_pack("{sss{}}", "recordType", "EVENT", "value"));
    if (!wg_import_record(object, ret_imported, why)) {
        return false;
    }
    uint8_t type = ret_imported->record.value_type;
    wg_imported_free(ret_imported);
    if (json_object_get(object, "valueType") == NULL || json_object_get(object, "intent") == NULL) {
        snprintf(why, WG_IMPORT_WHY_BYTES, "valueType and intent are required");
        return false;
    }
    add_defaults(json_object_get(object, "value"), &wg_value_schemas[type], type);
    return wg_import_record(object, ret_imported, why);
}

bool sim_stand_in_import(json_t *object, struct sim_stand_in *stand_in,
                         char why[static WG_IMPORT_WHY_BYTES]) {
    struct wg_imported imported;
    stand_in->has_key = json_object_get(object, "key") != NULL;
    stand_in->has_timestamp = json_object_get(object, "timestamp") != NULL;
    if (!import_whole(object, &imported, why)) {
        return false;
    }
    stand_in->record = imported.record;
    stand_in->memory = imported.memory;
    return true;
}

static SIM_READER(read_json) {
    struct sim_stand_in *stand_in = target;
    (void)field;
    if (sim_scalar_text(loader, node) == NULL) {
        return;
    }
    json_error_t error;
    json_t *object = json_loadb(node->text, node->len, JSON_ALLOW_NUL, &error);
    if (object == NULL) {
        sim_load_error(loader, node, SIM_WG_JSON, "invalid JSON at byte %d: %s", error.position,
                       error.text);
        return;
    }
    char why[WG_IMPORT_WHY_BYTES] = "";
    stand_in->json = json_dumps(object, JSON_ENSURE_ASCII);
    if (!sim_stand_in_import(object, stand_in, why)) {
        sim_load_error(loader, node, SIM_WG_JSON, "not a record: %s", why);
    }
    json_decref(object);
}

static const struct sim_field rows[] = {
    {"json", read_json, 0, 0, 0, true, NULL,
     "The record in exporter JSON, with at least `valueType` and `intent`. It takes the positions "
     "of the record that it replaces, and also that record's `key` and `timestamp` unless they are "
     "given.",
     NULL, NULL, SIM_SHAPE_TEXT},
    {"from", sim_read_count64, offsetof(struct sim_stand_in, from), 1, 1000000000, false, NULL,
     "This entry and the following ones wait until exporting has reached this position.", "1", NULL,
     0},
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
}

void sim_stand_in_dump(uint64_t from, const char *json, FILE *out) {
    fputs("  - json: '", out);
    while (*json != '\0') {
        size_t plain = strcspn(json, "'\x7f"); /* JSON allows DEL as it is, YAML does not */
        fwrite(json, 1, plain, out);
        json += plain;
        if (*json != '\0') {
            fputs(*json++ == '\'' ? "''" : "\\u007F", out);
        }
    }
    fputs("'\n", out);
    if (from > 1) {
        fprintf(out, "    from: %" PRIu64 "\n", from);
    }
}

void sim_dump_records(const struct sim_scenario *scenario, FILE *out) {
    fputs(scenario->checks_leaks != 0 ? "leaks: check\n" : "", out);
    fputs(scenario->checks_close != 0 ? "close: check\n" : "", out);
    if (scenario->contract_check != 0) {
        fprintf(out, "contract: %s\n", contract_names[scenario->contract_check]);
    }
    if (scenario->max_backlog != 0) {
        fprintf(out, "maxBacklog: %" PRIu64 "\n", scenario->max_backlog);
    }
    fputs(scenario->brief_verify != 0 ? "verify: brief\n" : "", out);
    fputs(scenario->stand_in_count == 0 ? "" : "records:\n", out);
    for (uint32_t i = 0; i < scenario->stand_in_count; i++) {
        sim_stand_in_dump(scenario->stand_ins[i].from, scenario->stand_ins[i].json, out);
    }
}

void sim_free_records(struct sim_scenario *scenario) {
    for (uint32_t i = 0; i < scenario->stand_in_count; i++) {
        free(scenario->stand_ins[i].json);
        free(scenario->stand_ins[i].memory);
    }
    free(scenario->stand_ins);
}
