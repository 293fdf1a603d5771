/* See fields.h. */
#include "sim/kit/fuzzer/libfuzzer/fields.h"

#include "reports/import/import_value.h"
#include "reports/phrase.h"
#include "sim/kit/target/document.h"
#include "sim/kit/fuzzer/libfuzzer/records.h"
#include "sim/kit/target/hostile.h"
#include "sim/scenario/generated_record.h"
#include "sim/world/spec/domain.h"
#include "waggle/codec/record_json.h"
#include "waggle/codec/value_layout.h"

#include <inttypes.h>
#include <stdlib.h>

enum { MOST_FIELDS = 128, LONGEST_TEXT = 70000, USUAL_LENGTH_BITS = 10, MOST_MEMBERS = 40 };

struct field {
    json_t *object;
    const char *name, *top_name; /* the latter is that of a direct member of the record's value */
    enum form { INT32, INT64, BOOLEAN, TEXT, JSON_TEXT, ANY_JSON, MAP } form;
    struct sim_domain domain;
};

struct fields {
    json_t *record;
    uint32_t protocol, count;
    struct field items[MOST_FIELDS];
};

/* --- finding fields --------------------------------------------------------------------------- */

static json_t *value_of(const struct field *field) {
    return json_object_get(field->object, field->name);
}

static void add(struct fields *all, struct field field, enum form form) {
    field.form = form;
    if (all->count < MOST_FIELDS) {
        all->items[all->count++] = field;
    }
}

/* Variables or headers. */
static void add_map(struct fields *all, struct field field) {
    json_t *member;
    add(all, field, MAP);
    field.object = value_of(&field);
    json_object_foreach(field.object, field.name, member) {
        if (!sim_is_reserved_header(field.name)) {
            add(all, field, field.domain.syntax == SIM_SYNTAX_JSON ? ANY_JSON : TEXT);
        }
    }
}

static void add_object(struct fields *all, json_t *object, const struct wg_layout *layout,
                       uint8_t value_type, const char *top_name);

static void add_property(struct fields *all, struct field field,
                         const struct wg_property *property) {
    json_t *value = value_of(&field);
    struct wg_layout inner;
    if (property->element != NULL) {
        wg_layout_of_element(all->protocol, property, &inner);
        add_object(all, json_is_array(value) ? json_array_get(value, 0) : value, &inner,
                   sim_element_value_type(property), field.top_name);
    } else if (property->kind == WG_P_INT32 || property->kind == WG_P_INT64) {
        add(all, field, property->kind == WG_P_INT32 ? INT32 : INT64);
    } else if (property->kind == WG_P_BOOL || property->kind == WG_P_STR) {
        add(all, field, property->kind == WG_P_BOOL ? BOOLEAN : TEXT);
    } else if (property->kind == WG_P_BIN && wg_import_holds_json(property->name)) {
        add(all, field, JSON_TEXT);
    } else if ((property->kind == WG_P_DOC || property->kind == WG_P_RAW) &&
               json_is_object(value)) {
        add_map(all, field);
    }
}

static void add_object(struct fields *all, json_t *object, const struct wg_layout *layout,
                       uint8_t value_type, const char *top_name) {
    const char *type = value_type == WG_VT_NULL ? "" : wg_value_type_name(value_type);
    for (uint32_t i = 0; i < layout->count; i++) {
        const char *name = wg_exported_name(value_type, layout->properties[i]->name);
        struct field field = {object, name, top_name != NULL ? top_name : name,
                              .domain = sim_domain_of_member(type, text_of(name))};
        if (value_of(&field) != NULL && sim_domain_is_free(&field.domain)) {
            add_property(all, field, layout->properties[i]);
        }
    }
}

static void find_fields(struct fields *all, json_t *record, uint32_t protocol) {
    const char *type = kit_text_in(record, "valueType");
    int value_type = wg_import_value_type(type);
    struct wg_layout layout;
    all->record = record;
    all->protocol = protocol;
    all->count = 0;
    const char *timestamp = "timestamp";
    add(all, (struct field){record, timestamp, timestamp, INT64, sim_domain_of(type, timestamp)},
        INT64);
    if (value_type >= 0 && value_type != WG_VT_NULL) {
        wg_layout_of_value(protocol, (uint8_t)value_type, &layout);
        add_object(all, json_object_get(record, "value"), &layout, (uint8_t)value_type, NULL);
    }
}

/* --- writing them ----------------------------------------------------------------------------- */

static text_view view_of(const json_t *string) {
    return (text_view){json_string_value(string), json_string_length(string)};
}

/* A field with JSON in a text is read and written as that JSON. The caller frees the result. */
static json_t *content_of(const struct field *field) {
    text_view text = view_of(value_of(field));
    return field->form == JSON_TEXT && text.ptr != NULL
               ? json_loadb(text.ptr, text.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL)
               : json_incref(value_of(field));
}

/* As the field can hold it, or NULL. */
static json_t *fitted(const struct field *field, json_t *content) {
    json_int_t number = json_integer_value(content);
    if (field->form == JSON_TEXT) {
        char *text = json_dumps(content, JSON_ENCODE_ANY | JSON_COMPACT);
        json_t *string = json_string(text);
        free(text);
        return string;
    }
    if (field->form == TEXT && json_is_integer(content)) {
        json_t *digits = json_sprintf("%" PRId64, (int64_t)number), *fit = fitted(field, digits);
        json_decref(digits);
        return fit;
    }
    bool has_type = field->form == TEXT    ? json_is_string(content)
                    : field->form == INT32 ? json_is_integer(content) && number == (int32_t)number
                    : field->form == INT64 ? json_is_integer(content)
                                           : field->form == ANY_JSON;
    return has_type ? sim_domain_fit(&field->domain, content) : NULL;
}

/* Takes `content` over, which may be NULL. */
static bool set(const struct fields *all, const struct field *field, json_t *content) {
    json_t *value = content != NULL ? fitted(field, content) : NULL;
    json_decref(content);
    if (value != NULL) {
        kit_life_note_edit(all->record, field->top_name);
        json_object_set_new(field->object, field->name, value);
    }
    return value != NULL;
}

/* Takes `name` and `content` over. */
static bool set_member(const struct fields *all, const struct field *map, json_t *name,
                       json_t *content) {
    struct field member = *map;
    member.object = value_of(map);
    member.name = json_string_value(name);
    member.form = map->domain.syntax == SIM_SYNTAX_JSON ? ANY_JSON : TEXT;
    member.domain.is_required = true;
    bool is_valid = json_string_length(name) > 0 && sim_domain_has(&member.domain, name) &&
                    !sim_is_reserved_header(member.name) &&
                    json_object_size(member.object) < MOST_MEMBERS &&
                    set(all, &member, json_incref(content));
    json_decref(name);
    json_decref(content);
    return is_valid;
}

/* --- new values ------------------------------------------------------------------------------- */

static json_t *draw_number(int64_t old, struct kit_input *random) {
    static const int64_t edges[] = {0,
                                    -1,
                                    1,
                                    255,
                                    256,
                                    65536,
                                    INT32_MAX,
                                    INT32_MIN,
                                    INT64_C(1) << 32,
                                    (INT64_C(1) << 53) + 1,
                                    INT64_MAX,
                                    INT64_MIN};
    switch (kit_choose(random, 4)) {
    case 0:
        return json_integer((json_int_t)((uint64_t)old + kit_choose(random, 5) - 2));
    case 1:
        return json_integer(kit_magnitude(random, 31));
    default:
        return json_integer(KIT_PICK(random, edges));
    }
}

/* NULL if that is not UTF-8. */
static json_t *spliced(text_view old, size_t at, size_t removed, text_view inserted) {
    struct text text = {0};
    text_put(&text, (text_view){old.ptr, at});
    text_put(&text, inserted);
    text_put(&text, (text_view){old.ptr + at + removed, old.len - at - removed});
    json_t *string = json_stringn(text_terminate(&text), text.len);
    text_free(&text);
    return string;
}

/* It keeps its beginning, which the plugin may have checked. */
static json_t *resized(text_view old, size_t len, const char *unit) {
    if (len < old.len + strlen(unit)) {
        return json_stringn(old.ptr, len < old.len ? len : old.len);
    }
    json_t *more = kit_long_text(unit, len - old.len, old.len);
    json_t *string = spliced(old, old.len, 0, view_of(more));
    json_decref(more);
    return string;
}

static size_t draw_length(struct kit_input *random) {
    uint32_t bits = kit_one_in(random, 8) ? 17 : USUAL_LENGTH_BITS;
    size_t near_power =
        ((size_t)1 << (3 + kit_choose(random, bits - 3))) + kit_choose(random, 3) - 1;
    return kit_one_in(random, 2) ? near_power : kit_magnitude(random, bits - 1);
}

static json_t *draw_text(const struct field *field, text_view old, struct kit_input *random) {
    static const char *const units[] = {"x", "x", "x", "9", "\"", "\xe6\x97\xa5", "%", "\\", "'"};
    size_t at = kit_below(random, (uint32_t)old.len + 1);
    char letter = (char)(' ' + kit_choose(random, '~' - ' ' + 1));
    const char *edge = sim_domain_edge(&field->domain, kit_choose(random, 6));
    switch (kit_choose(random, 6)) {
    case 0:
        return edge != NULL ? json_string(edge) : kit_odd_text(random);
    case 1:
        return kit_odd_text(random);
    case 2:
        return spliced(old, at, at < old.len && kit_one_in(random, 2), (text_view){&letter, 1});
    default:
        return resized(old, draw_length(random), KIT_PICK(random, units));
    }
}

/* Of a variable, it keeps the structure more often than not. */
static json_t *draw_content(const struct field *field, json_t *old, struct kit_input *random) {
    bool is_free = field->form == JSON_TEXT || field->form == ANY_JSON;
    void *member = json_object_iter(old);
    if (is_free && kit_one_in(random, 3)) {
        return kit_odd_variable(random);
    }
    if (is_free && member != NULL) {
        json_t *changed = json_copy(old);
        json_object_set_new(changed, json_object_iter_key(member),
                            draw_content(field, json_object_iter_value(member), random));
        return changed;
    }
    return json_is_integer(old)
               ? draw_number(json_integer_value(old), random)
               : draw_text(field, json_is_string(old) ? view_of(old) : text_of(""), random);
}

/* What clients choose freely is what exporters least expect. */
static const struct field *draw_field(const struct fields *all, struct kit_input *random) {
    const struct field *first = &all->items[kit_choose(random, all->count)];
    const struct field *second = &all->items[kit_choose(random, all->count)];
    return second->domain.is_payload ? second : first;
}

bool kit_edit_any_field(json_t *record, uint32_t protocol, struct kit_input *random) {
    struct fields all;
    find_fields(&all, record, protocol);
    const struct field *field = draw_field(&all, random);
    if (field->form == BOOLEAN) {
        kit_life_note_edit(record, field->top_name);
        return json_object_set_new(field->object, field->name,
                                   json_boolean(!json_is_true(value_of(field)))) == 0;
    }
    if (field->form == MAP) {
        json_t *name = draw_text(field, text_of("name"), random);
        return set_member(&all, field, name, kit_odd_variable(random));
    }
    json_t *old = content_of(field), *content = draw_content(field, old, random);
    json_decref(old);
    return set(&all, field, content);
}

/* --- several fields --------------------------------------------------------------------------- */

static bool is_direct_scalar(const struct field *field) {
    return field->name == field->top_name && field->form <= TEXT && field->form != BOOLEAN;
}

bool kit_edit_many_fields(json_t *record, uint32_t protocol, struct kit_input *random) {
    struct fields all;
    find_fields(&all, record, protocol);
    bool is_low = kit_one_in(random, 4), is_changed = false;
    size_t len = is_low ? 0 : ((size_t)64 << kit_choose(random, 5)) + 1;
    for (uint32_t i = 0; i < all.count; i++) {
        const struct field *field = &all.items[i];
        if (is_direct_scalar(field) && kit_one_in(random, 2)) {
            int64_t most = field->form == INT32 ? INT32_MAX : INT64_MAX;
            is_changed |= set(&all, field,
                              field->form == TEXT ? resized(view_of(value_of(field)), len, "x")
                                                  : json_integer(is_low ? -most - 1 : most));
        }
    }
    return is_changed;
}

bool kit_reset_edited_field(json_t *record, uint32_t protocol, size_t index, bool is_small) {
    json_t *edited = json_object_get(record, KIT_EDITED);
    const char *name = json_string_value(json_array_get(edited, index));
    struct fields all;
    find_fields(&all, record, protocol);
    for (uint32_t i = 0; name != NULL && i < all.count; i++) {
        const struct field *field = &all.items[i];
        if (is_direct_scalar(field) && strcmp(field->name, name) == 0) {
            json_t *plain = field->form == TEXT ? json_string(is_small ? "a" : "plain")
                                                : json_integer(is_small ? 1 : 7);
            return set(&all, field, plain) && json_array_remove(edited, index) == 0;
        }
    }
    return false;
}

/* --- compared values -------------------------------------------------------------------------- */

static json_t *with_number(json_t *old, int64_t wanted, int64_t seen) {
    text_view text = view_of(old);
    if (json_is_integer(old) ? json_integer_value(old) == seen
                             : text_is(text, wg_phrase("%" PRId64, seen).text)) {
        return json_integer(wanted);
    }
    /* The plugin may measure the text with its quotes. */
    int64_t quotes = seen - (int64_t)text.len;
    bool is_length = text.len > 0 && seen > 0 && (quotes == 0 || quotes == 2);
    return is_length && wanted >= quotes && wanted <= LONGEST_TEXT
               ? resized(text, (size_t)(wanted - quotes), "x")
               : NULL;
}

static json_t *with_text(json_t *old, const char *wanted, const char *seen) {
    text_view text = view_of(old);
    const char *found = text.len > 0 && *seen != '\0' ? strstr(text.ptr, seen) : NULL;
    return found != NULL ? spliced(text, (size_t)(found - text.ptr), strlen(seen), text_of(wanted))
                         : NULL;
}

/* A new value with `wanted` in place of `seen`, or NULL if `old` does not contain that. */
static json_t *replaced(json_t *old, bool is_text, const union wg_compared *wanted,
                        const union wg_compared *seen) {
    const char *name;
    json_t *member;
    json_object_foreach(old, name, member) {
        json_t *inner = replaced(member, is_text, wanted, seen);
        if (inner != NULL) {
            json_t *changed = json_copy(old);
            json_object_set_new(changed, name, inner);
            return changed;
        }
    }
    return is_text ? with_text(old, wanted->text, seen->text)
                   : with_number(old, wanted->number, seen->number);
}

static bool replace_in(const struct fields *all, const struct field *field, bool is_text,
                       const union wg_compared *wanted, const union wg_compared *seen) {
    json_t *old = field->form != MAP ? content_of(field) : NULL;
    json_t *content = replaced(old, is_text, wanted, seen);
    json_decref(old);
    if (content == NULL && is_text && field->form == JSON_TEXT) { /* it was compared as JSON */
        json_t *text = with_text(value_of(field), wanted->text, seen->text);
        content = text != NULL ? json_loads(json_string_value(text), JSON_DECODE_ANY, NULL) : NULL;
        json_decref(text);
    }
    return set(all, field, content);
}

/* A plugin without a parser searches the record's JSON for a text such as `"name":"total"`. */
static bool set_quoted_member(const struct fields *all, const char *wanted) {
    json_t *pair = json_loads(wg_phrase("{%s}", wanted).text, 0, NULL);
    pair = pair != NULL ? pair : json_loads(wg_phrase("{%s\"}", wanted).text, 0, NULL);
    bool is_set = false;
    for (uint32_t i = 0; i < all->count && !is_set; i++) {
        is_set = set(all, &all->items[i], json_incref(json_object_get(pair, all->items[i].name)));
    }
    json_decref(pair);
    return is_set;
}

/* As a value, as a part of one, or as the name of a variable, header or member. */
static bool guess_text(const struct fields *all, const struct field *field, const char *wanted,
                       struct kit_input *random) {
    text_view old = view_of(value_of(field));
    if (field->form == MAP) {
        json_t *content = kit_one_in(random, 2) ? json_string("value") : json_integer(7);
        return set_member(all, field, json_string(wanted), content);
    }
    if (field->form >= JSON_TEXT && kit_one_in(random, 2)) {
        return set(all, field, json_pack("{so}", wanted, content_of(field)));
    }
    bool is_part = field->form == TEXT && old.len > 0 && kit_one_in(random, 3);
    return set(all, field,
               is_part ? spliced(old, kit_one_in(random, 2) ? 0 : old.len, 0, text_of(wanted))
                       : json_string(wanted));
}

bool kit_edit_compared_field(json_t *record, uint32_t protocol,
                             const struct wg_comparison *compared, bool may_guess,
                             struct kit_input *random) {
    struct fields all;
    struct wg_comparison copy = *compared; /* a thread of the plugin may still write to it */
    bool is_text = copy.kind == WG_COMPARED_TEXT;
    uint32_t seen_count = copy.seen_count < WG_SEEN_VALUES ? copy.seen_count : WG_SEEN_VALUES;
    find_fields(&all, record, protocol);
    if (!is_text && kit_one_in(random, 2)) { /* for `<` and `>` */
        copy.wanted.number = (int64_t)((uint64_t)copy.wanted.number + kit_choose(random, 3) - 1);
    }
    if (is_text && copy.wanted.text[0] == '"' && set_quoted_member(&all, copy.wanted.text)) {
        return true;
    }
    uint32_t pairs = all.count * seen_count, first = kit_below(random, pairs + 1);
    for (uint32_t i = first; i < first + pairs; i++) {
        if (replace_in(&all, &all.items[i % pairs / seen_count], is_text, &copy.wanted,
                       &copy.seen[i % seen_count])) {
            return true;
        }
    }
    const struct field *field = draw_field(&all, random);
    return may_guess && (is_text ? guess_text(&all, field, copy.wanted.text, random)
                                 : set(&all, field, json_integer(copy.wanted.number)));
}
