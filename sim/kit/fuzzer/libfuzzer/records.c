/* Converts the records of lives (records.h). */
#include "sim/kit/fuzzer/libfuzzer/records.h"

#include "sim/base/epoch.h"
#include "sim/exporter_host/plugin_port.h"
#include "sim/kit/target/hostile.h"
#include "sim/scenario/load_records.h"
#include "sim/world/spec/domain.h"

#include <stdlib.h>

enum { OLD_SETTING_BYTES = 32, OLD_WAIT_MS = 60000 };

json_t *kit_life_json_of(const struct wg_record *record) {
    static const char *const left_out[] = {"position", "sourceRecordPosition", "partitionId",
                                           "authorizations"};
    char *text = sim_plugin_record_json(record, 1);
    json_t *json = text != NULL ? json_loads(text, JSON_ALLOW_NUL, NULL) : NULL;
    for (uint32_t i = 0; i < KIT_COUNT(left_out); i++) {
        json_object_del(json, left_out[i]);
    }
    free(text);
    return json;
}

uint32_t kit_protocol_of(const struct kit_target *target) {
    return wg_zeebe_traits[target->source->cluster.version].protocol;
}

void kit_life_note_edit(json_t *record, const char *field) {
    json_object_update_missing_new(record, json_pack("{s[]}", KIT_EDITED));
    json_t *fields = json_object_get(record, KIT_EDITED);
    for (size_t i = 0; field != NULL && i < json_array_size(fields); i++) {
        const char *known = json_string_value(json_array_get(fields, i));
        field = known != NULL && strcmp(known, field) == 0 ? NULL : field;
    }
    if (field != NULL) {
        json_array_append_new(fields, json_string(field));
    }
}

json_t *kit_life_json_of_generated(const struct kit_target *target, const json_t *generated,
                                   uint32_t index) {
    struct sim_stand_in made = {0};
    char why[WG_IMPORT_WHY_BYTES];
    if (!sim_generated_import(generated, &target->source->cluster,
                              (struct sim_record_place){index, 1}, &made, why)) {
        return NULL;
    }
    made.record.timestamp_ms = made.has_timestamp ? made.record.timestamp_ms : SIM_EPOCH_MS;
    json_t *record = kit_life_json_of(&made.record), *member;
    const char *name;
    free(made.memory);
    kit_life_note_edit(record, made.has_timestamp ? "timestamp" : NULL);
    json_object_foreach(json_object_get(generated, "value"), name, member) {
        kit_life_note_edit(record, name);
    }
    return record;
}

json_t *kit_life_json_in(const struct kit_life_step *step) {
    return json_loadb(step->json.ptr, step->json.len, JSON_ALLOW_NUL, NULL);
}

char *kit_life_line_of(json_t *record) {
    char *line = record != NULL ? json_dumps(record, JSON_COMPACT) : NULL;
    json_decref(record);
    return line;
}

char *kit_life_line_of_twin(const struct wg_record *record) {
    json_t *twin = kit_life_json_of(record), *value = json_object_get(twin, "value"), *member;
    const char *name;
    void *next;
    json_object_del(twin, "timestamp");
    json_object_foreach_safe(value, next, name, member) {
        const char *type = wg_value_type_name(record->value_type);
        if (sim_domain_of_member(type, text_of(name)).syntax != SIM_SYNTAX_KEY) {
            json_object_del(value, name);
        }
    }
    return kit_life_line_of(twin);
}

bool kit_life_import(const struct kit_target *target, text_view json, struct sim_stand_in *ret,
                     char why[static KIT_LIFE_WHY_BYTES]) {
    json_error_t error;
    json_t *record = json_loadb(json.ptr, json.len, JSON_ALLOW_NUL, &error);
    *ret = (struct sim_stand_in){0};
    if (record == NULL) {
        snprintf(why, KIT_LIFE_WHY_BYTES, "invalid JSON at byte %d: %s", error.position,
                 error.text);
        return false;
    }
    json_object_del(record, KIT_EDITED);
    bool is_valid = sim_stand_in_import(record, &target->source->cluster, ret, why);
    ret->record.timestamp_ms = ret->has_timestamp ? ret->record.timestamp_ms : SIM_EPOCH_MS;
    json_decref(record);
    return is_valid;
}

static void convert_old_input(const struct kit_target *target, text_view input, struct text *out) {
    size_t len = input.len < KIT_INPUT_MAX ? input.len : KIT_INPUT_MAX;
    size_t skipped = len < OLD_SETTING_BYTES ? len : OLD_SETTING_BYTES;
    struct kit_input rest = {len > 0 ? (const uint8_t *)input.ptr + skipped : NULL, len - skipped};
    json_t *records = kit_records_of_input(target, &rest);
    text_add(out, KIT_LIFE_HEADER "\n");
    for (uint32_t i = 0; i < json_array_size(records); i++) {
        char *line =
            kit_life_line_of(kit_life_json_of_generated(target, json_array_get(records, i), i));
        if (line != NULL && out->len + strlen(line) < KIT_LIFE_BYTES - 64) {
            text_format(out, "record %s\n", line);
        }
        free(line);
    }
    text_format(out, "wait %d\n", OLD_WAIT_MS);
    json_decref(records);
}

bool kit_life_read(const struct kit_target *target, text_view input, struct kit_life *ret_life,
                   struct text *converted, char why[static KIT_LIFE_WHY_BYTES]) {
    if (!kit_is_life(input)) {
        converted->len = 0;
        convert_old_input(target, input, converted);
        input = text_all(converted);
    }
    return kit_life_parse(input, ret_life, why);
}
