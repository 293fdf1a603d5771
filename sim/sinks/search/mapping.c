/* Builds mappings from their JSON, and prints them. */
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/date_formats.h"
#include "sim/sinks/search/engine.h"
#include "sim/sinks/search/field.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define MALFORMED "mapper_parsing_exception"
#define STRUCTURE "type,properties,fields,dynamic,enabled"
/* Those that are simulated, those that only searches would notice, and those without an effect. */
#define FIELD_PARAMETERS                                                                           \
    STRUCTURE ",ignore_above,format,ignore_malformed,analyzer,search_analyzer,normalizer,"         \
              "null_value,index,doc_values,store,norms,eager_global_ordinals,index_options,meta,"  \
              "relations,scaling_factor,boost,similarity,term_vector,fielddata,index_phrases,"     \
              "index_prefixes,position_increment_gap,locale,coerce"
#define ROOT_PARAMETERS                                                                            \
    "properties,dynamic,enabled,_meta,_routing,_source,dynamic_templates,date_detection,"          \
    "numeric_detection"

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
             {"half_float", SEARCH_DOUBLE},
             {"scaled_float", SEARCH_DOUBLE},
             {"match_only_text", SEARCH_TEXT},
             {"wildcard", SEARCH_KEYWORD},
             {"ip", SEARCH_KEYWORD},
             {"date_nanos", SEARCH_DATE},
             {"binary", SEARCH_UNINDEXED},
             {"flattened", SEARCH_UNINDEXED},
             {"flat_object", SEARCH_UNINDEXED},
             {NULL, SEARCH_UNINDEXED}};

static void __attribute__((format(printf, 4, 0)))
refuse(struct search_refusal *refusal, uint32_t status, const char *type, const char *format,
       va_list list) {
    vsnprintf(refusal->reason, sizeof refusal->reason, format, list);
    /* It may quote half a character. */
    for (char *at = refusal->reason; *at != 0; at++) {
        if ((unsigned char)*at > '~') {
            *at = '?';
        }
    }
    refusal->status = status;
    refusal->type = type;
}

bool search_refuse(struct search_refusal *refusal, uint32_t status, const char *type,
                   const char *format, ...) {
    va_list list;
    va_start(list, format);
    refuse(refusal, status, type, format, list);
    va_end(list);
    return false;
}

bool search_not_simulated(struct search_refusal *refusal, const char *type, const char *format,
                          ...) {
    va_list list;
    va_start(list, format);
    refuse(refusal, 400, type, format, list);
    va_end(list);
    if (refusal->not_simulated[0] == '\0') {
        memcpy(refusal->not_simulated, refusal->reason, sizeof refusal->reason);
    }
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
        text_free(&field->parameters);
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

static bool is_object(const struct search_field *field) {
    return strcmp(field->type_name, "object") == 0 || strcmp(field->type_name, "nested") == 0;
}

static uint32_t depth_of(const struct search_field *field) {
    return field->parent == NULL ? 0 : 1 + depth_of(field->parent);
}

/* The field of that name and type, made if need be; NULL = refused. */
static struct search_field *add_field(struct search_mapping *mapping, struct search_field *object,
                                      text_view name, text_view type,
                                      struct search_refusal *refusal) {
    const struct type_row *row = types;
    while (row->name != NULL && !text_is(type, row->name)) {
        row++;
    }
    struct search_field *field = search_field_find(object, name);
    if (row->name == NULL) {
        search_not_simulated(refusal, MALFORMED,
                             "the type [%.*s] of field [%.*s] is unknown or not simulated",
                             TEXT_ARG(type), TEXT_ARG(name));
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
    if (mapping->field_count >= mapping->field_limit) {
        search_refuse(refusal, 400, "illegal_argument_exception",
                      "Limit of total fields [%lld] has been exceeded",
                      (long long)mapping->field_limit);
        return NULL;
    }
    if (depth_of(object) > DEEPEST) {
        search_refuse(refusal, 400, "illegal_argument_exception",
                      "Limit of mapping depth [%u] has been exceeded", DEEPEST);
        return NULL;
    }
    field = new_field(name);
    field->indexing.type = row->type;
    field->type_name = row->name;
    field->dynamic = object->dynamic;
    field->mark = object == mapping->root ? search_mark_of(name) : SEARCH_MARK_NONE;
    field->number = ++mapping->field_count;
    field->parent = object;
    field->sibling = object->children;
    object->children = field;
    return field;
}

static bool says(text_view json, const char *name, const char *value) {
    return text_is(scan_text(scan_get(json, name)), value);
}

static bool is_simulated(const struct search_field *field, text_view json,
                         struct search_refusal *refusal) {
    bool is_root = field->parent == NULL;
    text_view dynamic = scan_text(scan_get(json, "dynamic"));
    text_view format = scan_text(scan_get(json, "format")), source = scan_get(json, "_source");
    const char *parameter = NULL;
    if (dynamic.len > 0 && !search_name_fits(text_of("true,false,strict"), dynamic)) {
        parameter = "dynamic";
    } else if (!search_date_format_is_simulated(format)) {
        parameter = "format";
    } else if (says(json, "coerce", "false")) {
        parameter = "coerce";
    } else if (says(json, "numeric_detection", "true")) {
        parameter = "numeric_detection";
    } else if (says(source, "enabled", "false")) {
        parameter = "_source";
    }
    if (parameter != NULL) {
        return search_not_simulated(refusal, MALFORMED, "[%s] of [%.*s] is not simulated as %.*s",
                                    parameter, TEXT_ARG(search_field_name(field)),
                                    TEXT_ARG(scan_get(json, parameter)));
    }
    return search_knows_all(json, is_root ? ROOT_PARAMETERS : FIELD_PARAMETERS, refusal) &&
           search_knows_all(source, "enabled", refusal) &&
           search_check_dynamic_templates(scan_get(json, "dynamic_templates"), refusal);
}

static const char *unsearchable_by(const struct search_field *field) {
    static const char *const names[] = {"analyzer", "search_analyzer", "normalizer", "null_value"};
    text_view json = text_all(&field->parameters);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (scan_get(json, names[i]).len > 0 && !says(json, names[i], "standard")) {
            return names[i];
        }
    }
    if (says(json, "index", "false")) {
        return "index: false";
    }
    return strncmp(field->type_name, "flat", strlen("flat")) == 0 ? field->type_name : NULL;
}

/* Puts the parameters among the members of `json` that `newer` does not have. */
static void put_parameters(struct text *out, text_view json, text_view newer) {
    for (struct scan member = scan_members(json); scan_next(&member);) {
        if (!search_name_fits(text_of(STRUCTURE), member.name) &&
            scan_find(newer, member.name).len == 0) {
            text_comma(out);
            text_put(out, text_between(member.name.ptr - 1, member.at));
        }
    }
}

static void take_parameters(struct search_field *field, text_view json) {
    struct text all = {.ptr = NULL};
    text_add(&all, "{");
    put_parameters(&all, text_all(&field->parameters), json);
    put_parameters(&all, json, TEXT_NONE);
    text_add(&all, "}");
    text_free(&field->parameters);
    field->parameters = all;
    json = text_all(&all);
    field->indexing.ignore_above = (size_t)scan_int_or(scan_get(json, "ignore_above"), 0);
    field->indexing.format = scan_text(scan_get(json, "format"));
    field->indexing.unsearchable_by = unsearchable_by(field);
    field->ignores_malformed = says(json, "ignore_malformed", "true");
}

static bool extend(struct search_mapping *mapping, struct search_field *field, text_view json,
                   struct search_refusal *refusal) {
    struct scan member = scan_members(json);
    if (scan_next(&member) && text_is(member.name, "type") && !scan_next(&member)) {
        return true; /* as most fields are declared */
    }
    if (!is_simulated(field, json, refusal)) {
        return false;
    }
    take_parameters(field, json);
    if (scan_get(json, "dynamic").len > 0) {
        field->dynamic = says(json, "dynamic", "strict")  ? SEARCH_STRICT
                         : says(json, "dynamic", "false") ? SEARCH_IGNORES
                                                          : SEARCH_LEARNS;
    }
    if (says(json, "enabled", "false")) {
        field->indexing.type = SEARCH_UNINDEXED;
        field->dynamic = SEARCH_IGNORES;
        return true;
    }
    text_view children = scan_get(json, is_object(field) ? "properties" : "fields");
    for (struct scan child = scan_members(children); scan_next(&child);) {
        if (search_field_declare(mapping, field, child.name, child.value, "object", refusal) ==
            NULL) {
            return false;
        }
    }
    return true;
}

struct search_field *search_field_declare(struct search_mapping *mapping,
                                          struct search_field *object, text_view name,
                                          text_view declaration, const char *usual_type,
                                          struct search_refusal *refusal) {
    text_view step = text_cut(&name, '.');
    for (; object != NULL && name.len > 0; step = text_cut(&name, '.')) {
        struct search_field *known = search_field_find(object, step);
        object = known != NULL && is_object(known)
                     ? known
                     : add_field(mapping, object, step, text_of("object"), refusal);
    }
    text_view type = scan_text(scan_get(declaration, "type"));
    type = type.len == 0 || text_is(type, "{dynamic_type}") ? text_of(usual_type) : type;
    struct search_field *field =
        object == NULL ? NULL : add_field(mapping, object, step, type, refusal);
    if (field == NULL) {
        return NULL;
    }
    field->indexing.unsearchable_by = unsearchable_by(field);
    return extend(mapping, field, declaration, refusal) ? field : NULL;
}

static void remove_later(struct search_field *object, uint32_t count) {
    while (object->children != NULL && object->children->number > count) {
        struct search_field *field = object->children;
        object->children = field->sibling;
        field->sibling = NULL;
        free_fields(field);
    }
    object->likely_first = object->likely_next = NULL;
    for (struct search_field *child = object->children; child != NULL; child = child->sibling) {
        remove_later(child, count);
    }
}

void search_mapping_undo(struct search_mapping *mapping, uint32_t count) {
    if (mapping->field_count > count) {
        remove_later(mapping->root, count);
        mapping->field_count = count;
    }
}

bool search_mapping_extend(struct search_mapping *mapping, text_view json,
                           struct search_refusal *refusal) {
    uint32_t count = mapping->field_count;
    if (!extend(mapping, mapping->root, json, refusal)) {
        search_mapping_undo(mapping, count);
        return false;
    }
    mapping->needs_routing =
        says(scan_get(text_all(&mapping->root->parameters), "_routing"), "required", "true");
    return true;
}

struct search_mapping *search_mapping_new(text_view json, int64_t field_limit,
                                          struct search_refusal *refusal) {
    struct search_mapping *mapping = sim_must_zeros(sizeof *mapping);
    mapping->field_limit = field_limit;
    mapping->root = new_field(text_of("_doc"));
    mapping->root->indexing.type = SEARCH_OBJECT;
    mapping->root->type_name = "object";
    if (!search_mapping_extend(mapping, json, refusal)) {
        search_mapping_free(mapping);
        return NULL;
    }
    return mapping;
}

void search_mapping_set_limit(struct search_mapping *mapping, int64_t field_limit) {
    mapping->field_limit = field_limit;
}

void search_mapping_free(struct search_mapping *mapping) {
    if (mapping != NULL) {
        free_fields(mapping->root);
        free(mapping);
    }
}

bool search_mapping_needs_routing(const struct search_mapping *mapping) {
    return mapping->needs_routing;
}

struct search_indexing search_mapping_indexing(const struct search_mapping *mapping,
                                               text_view *path) {
    const struct search_field *field = mapping->root;
    for (text_view rest = *path; field != NULL && rest.len > 0;) {
        if (field->indexing.type == SEARCH_UNINDEXED) {
            return field->indexing;
        }
        path->len -= is_object(field) || rest.len >= path->len ? 0 : rest.len + 1;
        /* Only a `nested` query would find what is within such a field. */
        bool is_nested = strcmp(field->type_name, "nested") == 0;
        field = is_nested ? NULL : search_field_find(field, text_cut(&rest, '.'));
    }
    return field == NULL ? (struct search_indexing){.type = SEARCH_UNINDEXED} : field->indexing;
}

static void print(const struct search_field *field, struct text *out) {
    static const char *const dynamics[] = {"true", "false", "strict"};
    bool is_open = field->indexing.type == SEARCH_OBJECT;
    text_add(out, "{");
    if (field->parent != NULL &&
        (strcmp(field->type_name, "object") != 0 || field->children == NULL)) {
        text_format(out, "\"type\":\"%s\"", field->type_name);
    }
    put_parameters(out, text_all(&field->parameters), TEXT_NONE);
    if (is_object(field) && !is_open) {
        text_comma(out);
        text_add(out, "\"enabled\":false");
    } else if (is_open &&
               field->dynamic != (field->parent == NULL ? SEARCH_LEARNS : field->parent->dynamic)) {
        text_comma(out);
        text_format(out, "\"dynamic\":\"%s\"", dynamics[field->dynamic]);
    }
    if (field->children != NULL) {
        text_comma(out);
        text_add(out, is_object(field) ? "\"properties\":{" : "\"fields\":{");
        for (const struct search_field *child = field->children; child != NULL;
             child = child->sibling) {
            text_comma(out);
            text_add(out, child->key);
            print(child, out);
        }
        text_add(out, "}");
    }
    text_add(out, "}");
}

void search_mapping_print(const struct search_mapping *mapping, struct text *out) {
    print(mapping->root, out);
}
