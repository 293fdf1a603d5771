/* See record_text.h. */
#include "sim/exporter_host/evidence/record_text.h"

#include "sim/base/memory.h"
#include "sim/base/safe_text.h"
#include "sim/os/files.h"

#include <stdlib.h>
#include <string.h>

enum { EXCERPT_BYTES = 70 };

static struct wg_phrase name_or_number(const char *name, uint8_t number) {
    return name != NULL ? wg_phrase("%s", name) : wg_number(number);
}

struct wg_phrase sim_record_kind(const struct wg_record *record) {
    uint8_t type = record->value_type;
    struct wg_phrase kind =
        wg_phrase("%s %s", name_or_number(wg_value_type_name(type), type).text,
                  name_or_number(wg_intent_name(type, record->intent), record->intent).text);
    struct wg_phrase record_type =
        name_or_number(wg_record_type_name(record->record_type), record->record_type);
    if (strcmp(record_type.text, "EVENT") != 0) {
        wg_phrase_add(&kind, " (%s)", record_type.text);
    }
    return kind;
}

char *sim_value_excerpt(const json_t *value) {
    char *json = sim_must(json_dumps(value, JSON_ENCODE_ANY));
    size_t len = strlen(json);
    if (len <= EXCERPT_BYTES) {
        return json;
    }
    size_t shown = wg_utf8_cut(json, len, EXCERPT_BYTES);
    len = json_is_string(value) ? json_string_length(value) : len;
    char *excerpt = cli_text("%.*s... (%s)", (int)shown, json, wg_counted(len, "byte").text);
    free(json);
    return excerpt;
}
