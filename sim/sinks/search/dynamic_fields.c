/* The field that a dynamic mapping makes for a new member: by the first dynamic template that
 * matches, or else by the kind of its value. */
#include "exporters/common/dates.h"
#include "exporters/common/json_scan.h"
#include "sim/sinks/search/engine.h"
#include "sim/sinks/search/field.h"

struct kind {
    const char *name; /* as `match_mapping_type` has it */
    const char *type, *declaration;
};

static const struct kind
    object_kind = {"object", "object", "{}"},
    date_kind = {"date", "date", "{}"}, boolean_kind = {"boolean", "boolean", "{}"},
    long_kind = {"long", "long", "{}"}, double_kind = {"double", "float", "{}"},
    string_kind = {"string", "text",
                   "{\"fields\":{\"keyword\":{\"type\":\"keyword\",\"ignore_above\":256}}}"};

/* NULL = the value tells nothing. */
static const struct kind *kind_of(text_view value, bool detects_dates) {
    int64_t number = 0;
    const struct kind *kind = NULL;
    switch (value.ptr[0]) {
    case '[':
        for (struct scan item = scan_items(value); kind == NULL && scan_next(&item);) {
            kind = kind_of(item.value, detects_dates);
        }
        return kind;
    case '{':
        return &object_kind;
    case '"':
        return detects_dates && date_parse(scan_text(value), &number) ? &date_kind : &string_kind;
    case 'n':
        return NULL;
    case 't':
    case 'f':
        return &boolean_kind;
    default:
        return scan_int(value, &number) ? &long_kind : &double_kind;
    }
}

/* A condition that is absent gives `otherwise`. */
static bool meets(text_view template, const char *condition, text_view name, bool otherwise) {
    text_view patterns = scan_get(template, condition);
    for (struct scan pattern = scan_items(patterns); scan_next(&pattern);) {
        if (search_name_fits(scan_text(pattern.value), name)) {
            return true;
        }
    }
    return patterns.len == 0 && otherwise;
}

static void put_path(struct text *path, const struct search_field *object) {
    if (object->parent != NULL) {
        put_path(path, object->parent);
        text_put(path, search_field_name(object));
        text_add(path, ".");
    }
}

/* Each is an object whose one member is the template. */
static text_view template_in(text_view item) {
    struct scan member = scan_members(item);
    return scan_next(&member) ? member.value : TEXT_NONE;
}

static text_view declaration_for(const struct search_mapping *mapping,
                                 const struct search_field *object, text_view name,
                                 const struct kind *kind) {
    text_view templates = scan_get(text_all(&mapping->root->parameters), "dynamic_templates");
    text_view found = TEXT_NONE;
    struct text path = {.ptr = NULL};
    put_path(&path, object);
    text_put(&path, name);
    for (struct scan item = scan_items(templates); found.len == 0 && scan_next(&item);) {
        text_view template = template_in(item.value);
        if (meets(template, "match_mapping_type", text_of(kind->name), true) &&
            meets(template, "match", name, true) && !meets(template, "unmatch", name, false) &&
            meets(template, "path_match", text_all(&path), true) &&
            !meets(template, "path_unmatch", text_all(&path), false)) {
            found = scan_get(template, "mapping");
        }
    }
    text_free(&path);
    return found.len > 0 ? found : text_of(kind->declaration);
}

bool search_field_learn(struct search_mapping *mapping, struct search_field *object, text_view name,
                        text_view value, struct search_field **ret_field,
                        struct search_refusal *refusal) {
    text_view detection = scan_get(text_all(&mapping->root->parameters), "date_detection");
    const struct kind *kind = kind_of(value, !text_is(scan_text(detection), "false"));
    *ret_field = kind == NULL ? NULL
                              : search_field_declare(mapping, object, name,
                                                     declaration_for(mapping, object, name, kind),
                                                     kind->type, refusal);
    return kind == NULL || *ret_field != NULL;
}

bool search_check_dynamic_templates(text_view templates, struct search_refusal *refusal) {
    for (struct scan item = scan_items(templates); scan_next(&item);) {
        if (!search_knows_all(template_in(item.value),
                              "mapping,match_mapping_type,match,unmatch,path_match,path_unmatch",
                              refusal)) {
            return false;
        }
    }
    return true;
}
