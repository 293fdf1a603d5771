/* Checker search-layout: which records the filters by variable and process ID let through. It reads
 * a record's MessagePack, whereas the exporter reads its JSON. */
#include "sim/judges/wire.h"
#include "sim/sinks/search_checks/layout.h"

#include <strings.h>

/* `escaped`: as the name is written in JSON. The end of `key` says how it is compared. */
static bool matches(text_view key, text_view entry, text_view escaped) {
    bool is_end = search_name_fits(text_of("*EndWith"), key);
    if (entry.len > escaped.len ||
        (entry.len < escaped.len && !search_name_fits(text_of("*With"), key))) {
        return false;
    }
    const char *part = escaped.ptr + (is_end ? escaped.len - entry.len : 0);
    return search_name_fits(text_of("*Type*"), key) ? strncasecmp(part, entry.ptr, entry.len) == 0
                                                    : memcmp(part, entry.ptr, entry.len) == 0;
}

/* Whether `name` passes the lists whose keys fit that pattern. */
static bool passes(struct text *buffer, text_view index, const char *keys, struct wg_bytes name) {
    uint32_t listed[2] = {0, 0}, matched[2] = {0, 0}; /* inclusions, exclusions */
    if (name.len == 0) {
        return true;
    }
    buffer->len = 0;
    text_escaped(buffer, (text_view){(const char *)name.ptr, name.len});
    for (struct walk list = walk_members(index); walk_next(&list);) {
        struct walk entry = walk_items(list.value);
        while (search_name_fits(text_of(keys), list.name) && walk_next(&entry)) {
            bool excludes = search_name_fits(text_of("*Exclusion*"), list.name);
            listed[excludes]++;
            matched[excludes] += matches(list.name, walk_text(entry.value), text_all(buffer));
        }
    }
    return matched[1] == 0 && (listed[0] == 0 || matched[0] > 0);
}

static const char *type_of(struct wg_bytes value) {
    uint8_t tag = value.len == 0 ? 0xc0 : value.ptr[0];
    return tag == 0xc0                                                ? "null"
           : tag == 0xc2 || tag == 0xc3                               ? "boolean"
           : tag < 0x80 || tag > 0xdf || (tag >= 0xca && tag <= 0xd3) ? "number"
           : tag < 0xa0 || tag >= 0xdc                                ? "object"
                                                                      : "string";
}

bool layout_wants_record(struct text *buffer, text_view index, const struct wg_record *record) {
    struct wg_bytes process = {NULL, 0}, name = {NULL, 0}, value = {NULL, 0};
    judge_map_text(record->value, "bpmnProcessId", &process);
    bool is_wanted = passes(buffer, index, "bpmnProcessId*", process);
    if (!is_wanted || record->value_type != WG_VT_VARIABLE) {
        return is_wanted;
    }
    judge_map_text(record->value, "name", &name);
    judge_map_bytes(record->value, "value", &value);
    struct wg_bytes type = {(const uint8_t *)type_of(value), (uint32_t)strlen(type_of(value))};
    return passes(buffer, index, "variableName*", name) &&
           passes(buffer, index, "variableValueType*", type);
}
