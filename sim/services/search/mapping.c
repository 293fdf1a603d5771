/* Builds mappings from their JSON, and prints them. */
#include "sim/services/search/field.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define MOST_FIELDS 1000u

static const struct type_row {
    const char *name;
    enum search_type type;
} types[] = {{"keyword", SEARCH_KEYWORD},
             {"long", SEARCH_LONG},
             {"integer", SEARCH_INTEGER},
             {"object", SEARCH_OBJECT},
             {"text", SEARCH_TEXT},
             {"date", SEARCH_DATE},
             {"boolean", SEARCH_BOOLEAN},
             {"join", SEARCH_JOIN},
             {"nested", SEARCH_OBJECT},
             {"short", SEARCH_INTEGER},
             {"byte", SEARCH_INTEGER},
             {"double", SEARCH_DOUBLE},
             {"float", SEARCH_DOUBLE},
             {"wildcard", SEARCH_KEYWORD},
             {"ip", SEARCH_KEYWORD},
             {"date_nanos", SEARCH_DATE},
             {"binary", SEARCH_UNINDEXED},
             {"flattened", SEARCH_UNINDEXED},
             {"flat_object", SEARCH_UNINDEXED},
             {NULL, SEARCH_UNINDEXED}};

bool search_refuse(struct search_refusal *refusal, uint32_t status, const char *type,
                   const char *format, ...) {
    va_list list;
    va_start(list, format);
    vsnprintf(refusal->reason, sizeof refusal->reason, format, list);
    va_end(list);
    /* It may quote half a character. */
    for (char *at = refusal->reason; *at != 0; at++) {
        if ((unsigned char)*at > '~') {
            *at = '?';
        }
    }
    refusal->status = status;
    refusal->type = type;
    return false;
}

enum search_mark search_mark_of(text_view name) {
    static const char *const names[] = {"", "partitionId", "position", "valueType", "sequence"};
    for (enum search_mark mark = SEARCH_MARK_PARTITION; mark < SEARCH_MARK_COUNT; mark++) {
        if (text_is(name, names[mark])) {
            return mark;
        }
    }
    return SEARCH_MARK_NONE;
}

static struct search_field *new_field(text_view name) {
    struct search_field *field = sim_must_zeros(sizeof *field + name.len + 4);
    field->key[0] = '"';
    memcpy(field->key + 1, name.ptr, name.len);
    memcpy(field->key + 1 + name.len, "\":", 3);
    field->key_len = name.len + 3;
    return field;
}

static void free_fields(struct search_field *field) {
    while (field != NULL) {
        struct search_field *sibling = field->sibling;
        free_fields(field->children);
        free(field);
        field = sibling;
    }
}

struct search_field *search_field_find(const struct search_field *object, text_view name) {
    struct search_field *field = object->children;
    while (field != NULL && !text_equal(search_field_name(field), name)) {
        field = field->sibling;
    }
    return field;
}

struct search_field *search_field_add(struct search_mapping *mapping, struct search_field *object,
                                      text_view name, text_view type,
                                      struct search_refusal *refusal) {
    const struct type_row *row = types;
    while (row->name != NULL && !text_is(type, row->name)) {
        row++;
    }
    struct search_field *field = search_field_find(object, name);
    if (row->name == NULL) {
        search_refuse(refusal, 400, "mapper_parsing_exception",
                      "field [%.*s] has the unknown type [%.*s]", TEXT_ARG(name), TEXT_ARG(type));
        return NULL;
    }
    if (field != NULL && field->type_name != row->name) {
        search_refuse(refusal, 400, "illegal_argument_exception",
                      "field [%.*s] cannot be changed from type [%s] to [%s]", TEXT_ARG(name),
                      field->type_name, row->name);
        return NULL;
    }
    if (field != NULL) {
        return field;
    }
    if (mapping->field_count == MOST_FIELDS) {
        search_refuse(refusal, 400, "illegal_argument_exception",
                      "an index has at most [%u] fields", MOST_FIELDS);
        return NULL;
    }
    field = new_field(name);
    field->type = row->type;
    field->type_name = row->name;
    field->dynamic = object->dynamic;
    field->mark = object == mapping->root ? search_mark_of(name) : SEARCH_MARK_NONE;
    field->sibling = object->children;
    object->children = field;
    mapping->field_count++;
    return field;
}

static bool extend(struct search_mapping *mapping, struct search_field *object, text_view json,
                   struct search_refusal *refusal) {
    text_view dynamic = scan_text(scan_get(json, "dynamic"));
    if (dynamic.len > 0) {
        object->dynamic = text_is(dynamic, "strict")  ? SEARCH_STRICT
                          : text_is(dynamic, "false") ? SEARCH_IGNORES
                                                      : SEARCH_LEARNS;
    }
    if (text_is(scan_text(scan_get(json, "enabled")), "false")) {
        object->type = SEARCH_UNINDEXED;
        object->dynamic = SEARCH_IGNORES;
    }
    for (struct scan member = scan_members(scan_get(json, "properties")); scan_next(&member);) {
        text_view type = scan_text(scan_get(member.value, "type"));
        struct search_field *field = search_field_add(
            mapping, object, member.name, type.len > 0 ? type : text_of("object"), refusal);
        if (field == NULL ||
            (field->type == SEARCH_OBJECT && !extend(mapping, field, member.value, refusal))) {
            return false;
        }
    }
    return true;
}

bool search_mapping_extend(struct search_mapping *mapping, text_view json,
                           struct search_refusal *refusal) {
    return extend(mapping, mapping->root, json, refusal);
}

struct search_mapping *search_mapping_new(text_view json, struct search_refusal *refusal) {
    struct search_mapping *mapping = sim_must_zeros(sizeof *mapping);
    mapping->root = new_field(text_of("_doc"));
    mapping->root->type = SEARCH_OBJECT;
    mapping->root->type_name = "object";
    if (!search_mapping_extend(mapping, json, refusal)) {
        search_mapping_free(mapping);
        return NULL;
    }
    return mapping;
}

void search_mapping_free(struct search_mapping *mapping) {
    if (mapping != NULL) {
        free_fields(mapping->root);
        free(mapping);
    }
}

enum search_type search_mapping_type(const struct search_mapping *mapping, text_view *path) {
    const struct search_field *field = mapping->root;
    for (text_view rest = *path; field != NULL && rest.len > 0;) {
        if (field->type == SEARCH_TEXT && text_is(rest, "keyword")) {
            path->len -= rest.len + 1;
            return SEARCH_KEYWORD;
        }
        field = search_field_find(field, text_cut(&rest, '.'));
    }
    return field == NULL ? SEARCH_UNINDEXED : field->type;
}

static void print(const struct search_field *field, struct text *out) {
    static const char *const dynamics[] = {"", "\"dynamic\":\"false\",", "\"dynamic\":\"strict\","};
    if (field->type != SEARCH_OBJECT) {
        text_format(out, "{\"type\":\"%s\"%s}", field->type_name,
                    strcmp(field->type_name, "object") == 0 ? ",\"enabled\":false" : "");
        return;
    }
    text_format(out, "{%s\"properties\":{", dynamics[field->dynamic]);
    for (const struct search_field *child = field->children; child != NULL;
         child = child->sibling) {
        text_comma(out);
        text_add(out, child->key);
        print(child, out);
    }
    text_add(out, "}}");
}

void search_mapping_print(const struct search_mapping *mapping, struct text *out) {
    print(mapping->root, out);
}
