/* Checks a document against a mapping. Every byte of every bulk comes by here, once: a member's
 * name is compared with the one that stood there last time, and looked up only if it is another. */
#include "exporters/common/json_scan.h"
#include "sim/base/safe_text.h"
#include "sim/sinks/search/date_formats.h"
#include "sim/sinks/search/field.h"

#define LONGEST_TERM 32766u

struct check {
    struct search_mapping *mapping;
    const char *end;
    bool routed;
    text_view *marks;
    struct search_refusal *refusal;
};

/* Numbers may stand between quotes, and a fraction is cut off where there is no room for it. */
static bool is_number(text_view value, int64_t most) {
    const size_t always_fits = most == INT64_MAX ? 18 : 9;
    int64_t number = 0;
    if (value.len <= always_fits && value.ptr[0] >= '-' && value.ptr[0] <= '9') {
        return true;
    }
    text_view rest = scan_text(value);
    text_view whole = text_cut(&rest, '.');
    return text_is(value, "\"\"") ||
           (scan_int(whole, &number) && number <= most && number >= -most - 1 &&
            (rest.ptr == NULL || scan_whole(scan_text(value)).len > 0));
}

bool search_is_ignored(const struct search_indexing *indexing, text_view text) {
    size_t units = 0; /* of UTF-16, as Java counts */
    if (indexing->ignore_above == 0 || text.len <= indexing->ignore_above) {
        return false;
    }
    for (size_t i = 0; i < text.len; i++) {
        unsigned char c = (unsigned char)text.ptr[i];
        units += (size_t)!wg_utf8_continues(text.ptr[i]) + (c >= 0xf0);
        i += c != '\\' ? 0 : i + 1 < text.len && text.ptr[i + 1] == 'u' ? 5 : 1;
    }
    return units > indexing->ignore_above;
}

static inline bool fits(const struct check *check, const struct search_indexing *indexing,
                        text_view value) {
    text_view text = scan_text(value);
    int64_t ms = 0;
    switch (indexing->type) {
    case SEARCH_KEYWORD:
        return value.ptr[0] != '{' &&
               (text.len <= LONGEST_TERM || search_is_ignored(indexing, text));
    case SEARCH_TEXT:
        return value.ptr[0] != '{';
    case SEARCH_LONG:
        return is_number(value, INT64_MAX);
    case SEARCH_INTEGER:
        return is_number(value, INT32_MAX);
    case SEARCH_DOUBLE:
        return scan_whole(text).len > 0 && text.ptr[0] >= '-' && text.ptr[0] <= '9';
    case SEARCH_BOOLEAN:
        return text_is(text, "true") || text_is(text, "false") || text.len == 0;
    case SEARCH_DATE:
        return search_date_parse(indexing->format, text, &ms);
    case SEARCH_JOIN:
        return check->routed || scan_get(value, "parent").len == 0;
    default:
        return indexing->type == SEARCH_UNINDEXED;
    }
}

static bool refuse_value(const struct check *check, const struct search_field *field,
                         text_view value) {
    return (field->ignores_malformed && value.ptr[0] != '{') ||
           search_refuse(check->refusal, 400, "mapper_parsing_exception",
                         "failed to parse field [%.*s] of type [%s]: %.*s",
                         TEXT_ARG(search_field_name(field)), field->type_name, TEXT_ARG(value));
}

static bool fits_multi_fields(const struct check *check, const struct search_field *field,
                              text_view value) {
    for (field = field->children; field != NULL; field = field->sibling) {
        if (!fits(check, &field->indexing, value) && !refuse_value(check, field, value)) {
            return false;
        }
    }
    return true;
}

/* These say where it ends; NULL = it is malformed, or was refused. */
static const char *check_object(struct check *check, struct search_field *object, const char *at,
                                uint32_t depth);
static const char *check_array(struct check *check, struct search_field *field, const char *at,
                               uint32_t depth);

static inline const char *check_value(struct check *check, struct search_field *field,
                                      const char *at, uint32_t depth) {
    if (at == check->end) {
        return NULL;
    }
    if (*at == '{' && field->indexing.type == SEARCH_OBJECT) {
        return depth < DEEPEST ? check_object(check, field, at, depth + 1) : NULL;
    }
    if (*at == '[' && field->indexing.type != SEARCH_UNINDEXED) {
        return depth < DEEPEST ? check_array(check, field, at, depth + 1) : NULL;
    }
    const char *to = scan_value(at, check->end);
    if (to == NULL || *at == 'n') {
        return to;
    }
    text_view value = text_between(at, to);
    if ((!fits(check, &field->indexing, value) && !refuse_value(check, field, value)) ||
        (field->children != NULL && !fits_multi_fields(check, field, value))) {
        return NULL;
    }
    check->marks[field->mark] = value;
    return to;
}

static const char *check_array(struct check *check, struct search_field *field, const char *at,
                               uint32_t depth) {
    struct scan item = scan_items(text_between(at, check->end));
    while (scan_next(&item)) {
        if (check_value(check, field, item.value.ptr, depth) == NULL) {
            return NULL;
        }
    }
    return item.complete ? scan_space(item.at, check->end) + 1 : NULL;
}

/* The field of a member, learned if need be; NULL if it gets none. false = refused. */
static bool field_for(struct check *check, struct search_field *object, text_view name,
                      text_view value, struct search_field **ret_field) {
    *ret_field = search_field_find(object, name);
    if (*ret_field != NULL || object->dynamic == SEARCH_IGNORES) {
        return true;
    }
    if (object->dynamic == SEARCH_STRICT) {
        return search_refuse(check->refusal, 400, "strict_dynamic_mapping_exception",
                             "the mapping is strict and has no field [%.*s] within [%.*s]",
                             TEXT_ARG(name), TEXT_ARG(search_field_name(object)));
    }
    return search_field_learn(check->mapping, object, name, value, ret_field, check->refusal);
}

/* A name with dots stands for objects within each other. */
static const char *check_dotted(struct check *check, struct search_field *object,
                                const struct scan *member, uint32_t depth) {
    for (text_view rest = member->name; depth < DEEPEST; depth++) {
        text_view step = text_cut(&rest, '.');
        if (!field_for(check, object, step, rest.len > 0 ? text_of("{}") : member->value,
                       &object)) {
            return NULL;
        }
        if (object == NULL || object->indexing.type == SEARCH_UNINDEXED) {
            return member->at;
        }
        if (rest.len == 0) {
            return check_value(check, object, member->value.ptr, depth);
        }
        if (object->indexing.type != SEARCH_OBJECT) {
            search_refuse(check->refusal, 400, "mapper_parsing_exception",
                          "[%.*s] needs an object, but [%.*s] has the type [%s]",
                          TEXT_ARG(member->name), TEXT_ARG(step), object->type_name);
            return NULL;
        }
    }
    return NULL;
}

/* A member that was not foreseen. *ret_field: its field, if that is a child of the object. */
static const char *check_by_name(struct check *check, struct search_field *object, const char *at,
                                 uint32_t depth, struct search_field **ret_field) {
    struct scan member = {.at = at, .end = check->end, .closing = '}'};
    *ret_field = NULL;
    if (!scan_next(&member)) {
        return NULL;
    }
    if (member.name.len > 0 && memchr(member.name.ptr, '.', member.name.len) != NULL) {
        return check_dotted(check, object, &member, depth);
    }
    if (!field_for(check, object, member.name, member.value, ret_field)) {
        return NULL;
    }
    if (*ret_field == NULL) {
        check->marks[depth == 0 ? search_mark_of(member.name) : SEARCH_MARK_NONE] = member.value;
        return member.at;
    }
    return check_value(check, *ret_field, member.value.ptr, depth);
}

static const char *check_object(struct check *check, struct search_field *object, const char *at,
                                uint32_t depth) {
    const char *end = check->end;
    struct search_field **likely = &object->likely_first;
    at = scan_space(at + 1, end);
    if (at < end && *at == '}') {
        return at + 1;
    }
    for (;; at = scan_space(at + 1, end)) {
        struct search_field *field = *likely;
        if (field != NULL && (size_t)(end - at) > field->key_len &&
            memcmp(at, field->key, field->key_len) == 0) {
            at = check_value(check, field, scan_space(at + field->key_len, end), depth);
        } else {
            at = check_by_name(check, object, at, depth, likely);
        }
        likely = *likely == NULL ? likely : &(*likely)->likely_next;
        at = at == NULL ? end : scan_space(at, end);
        if (at == end || *at != ',') {
            return at < end && *at == '}' ? at + 1 : NULL;
        }
    }
}

bool search_mapping_check(struct search_mapping *mapping, text_view document, bool routed,
                          text_view marks[SEARCH_MARK_COUNT], struct search_refusal *refusal) {
    uint32_t field_count = mapping->field_count;
    refusal->status = 0;
    if (scan_begins(document, '{')) {
        struct check check = {mapping, document.ptr + document.len, routed, marks, refusal};
        const char *to = check_object(&check, mapping->root, document.ptr, 0);
        if (to != NULL && scan_space(to, check.end) == check.end) {
            return true;
        }
    }
    search_mapping_undo(mapping, field_count);
    return refusal->status == 0 &&
           search_refuse(refusal, 400, "mapper_parsing_exception",
                         "the document is no JSON object, or is deeper than %u", DEEPEST);
}
