/* A name, type or process ID passes if it matches no exclusion, and matches an inclusion where
 * there are any. A record must pass with each of the three that it has. */
#include "exporters/elasticsearch/value_filters.h"

#include "exporters/common/json_scan.h"

#include <strings.h>

enum subject { NAME, TYPE, PROCESS };
enum match { WHOLE, START, END };

static const struct rule {
    const char *key;
    enum subject subject;
    enum match match;
    bool excludes;
} rules[ES_VALUE_FILTERS] = {
    {"variableNameInclusionExact", NAME, WHOLE, false},
    {"variableNameInclusionStartWith", NAME, START, false},
    {"variableNameInclusionEndWith", NAME, END, false},
    {"variableNameExclusionExact", NAME, WHOLE, true},
    {"variableNameExclusionStartWith", NAME, START, true},
    {"variableNameExclusionEndWith", NAME, END, true},
    {"variableValueTypeInclusion", TYPE, WHOLE, false},
    {"variableValueTypeExclusion", TYPE, WHOLE, true},
    {"bpmnProcessIdInclusion", PROCESS, WHOLE, false},
    {"bpmnProcessIdExclusion", PROCESS, WHOLE, true},
};

static const struct {
    const char *name, *first_characters; /* of its JSON */
} types[] = {{"String", "\""}, {"Number", "-0123456789"}, {"Boolean", "tf"}, {"Object", "{["},
             {"Null", "n"}};
#define TYPE_COUNT (sizeof types / sizeof types[0])

/* Also gives a type its usual spelling. */
static bool accept_entry(const struct rule *rule, json_t *entry) {
    for (size_t i = 0; rule->subject == TYPE && json_is_string(entry) && i < TYPE_COUNT; i++) {
        if (strcasecmp(json_string_value(entry), types[i].name) == 0) {
            return json_string_set(entry, types[i].name) == 0;
        }
    }
    return rule->subject != TYPE && json_string_length(entry) > 0;
}

void es_value_filters_read(struct es_value_filters *filters, struct exporter_args *args,
                           json_t *index) {
    for (uint32_t r = 0; r < ES_VALUE_FILTERS; r++) {
        json_t *list = json_object_get(index, rules[r].key);
        bool is_valid = list == NULL || json_is_array(list);
        for (size_t i = 0; i < json_array_size(list); i++) {
            is_valid = is_valid && accept_entry(&rules[r], json_array_get(list, i));
        }
        if (!is_valid) {
            exporter_args_fail(args, "index.%s: expected a list of %s", rules[r].key,
                               rules[r].subject == TYPE ? "String, Number, Boolean, Object or Null"
                                                        : "names");
        } else if (json_array_size(list) > 0) {
            filters->lists[r] = json_incref(list);
            filters->is_active = true;
        }
        json_object_del(index, rules[r].key);
    }
}

void es_value_filters_done(struct es_value_filters *filters) {
    for (uint32_t r = 0; r < ES_VALUE_FILTERS; r++) {
        json_decref(filters->lists[r]);
    }
}

static text_view view_of(const json_t *string) {
    return (text_view){json_string_value(string), json_string_length(string)};
}

static bool matches(text_view text, enum match match, text_view entry) {
    if (match == WHOLE || text.len < entry.len) {
        return text_equal(text, entry);
    }
    return memcmp(text.ptr + (match == END ? text.len - entry.len : 0), entry.ptr, entry.len) == 0;
}

static bool passes(const struct es_value_filters *filters, enum subject subject, text_view text) {
    bool has_inclusions = false, is_included = false;
    for (uint32_t r = 0; r < ES_VALUE_FILTERS; r++) {
        const json_t *list = rules[r].subject == subject ? filters->lists[r] : NULL;
        for (size_t i = 0; i < json_array_size(list); i++) {
            bool is_match = matches(text, rules[r].match, view_of(json_array_get(list, i)));
            if (is_match && rules[r].excludes) {
                return false;
            }
            has_inclusions = has_inclusions || !rules[r].excludes;
            is_included = is_included || is_match;
        }
    }
    return is_included || !has_inclusions;
}

/* A property that is absent or empty passes. */
static bool property_passes(const struct es_value_filters *filters, enum subject subject,
                            text_view json) {
    json_t *string = json_loadb(json.ptr, json.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    bool has_passed = json_string_length(string) == 0 || passes(filters, subject, view_of(string));
    json_decref(string);
    return has_passed;
}

/* A variable's value is JSON within a string, so a quote has a backslash before it. */
static text_view type_of(text_view value) {
    size_t first = scan_begins(value, '\\');
    for (size_t i = 0; first < value.len && i < TYPE_COUNT; i++) {
        if (strchr(types[i].first_characters, value.ptr[first]) != NULL) {
            return text_of(types[i].name);
        }
    }
    return text_of("Null");
}

bool es_value_filters_accept(const struct es_value_filters *filters, text_view record) {
    text_view value = scan_get(record, "value");
    if (!property_passes(filters, PROCESS, scan_get(value, "bpmnProcessId"))) {
        return false;
    }
    return !text_is(scan_text(scan_get(record, "valueType")), "VARIABLE") ||
           (property_passes(filters, NAME, scan_get(value, "name")) &&
            passes(filters, TYPE, type_of(scan_text(scan_get(value, "value")))));
}
