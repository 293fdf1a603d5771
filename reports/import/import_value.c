/* JSON to MessagePack: the way back of engine/codec/record_json.c, so what is said there about
 * names and forms holds here in the other direction. The value's own table decides the wire type of
 * each property; what the table does not know is taken as it stands.
 *
 * Invariants: depth is bounded by WG_MP_MAX_DEPTH; nothing is allocated but the text of embedded
 * JSON; the first error sticks. */
#include "reports/import/import_value.h"

#include "waggle/codec/base64.h"
#include "waggle/codec/msgpack.h"
#include "waggle/codec/record_json.h"
#include "waggle/codec/value_layout.h"

#include <stdio.h>

enum { RECORDS_DEEP_MAX = 16 };

static bool put_map(struct wg_import_value *import, const struct wg_layout *layout,
                    uint8_t value_type, const json_t *object);

static bool put_element(struct wg_import_value *import, const struct wg_property *p,
                        const json_t *object) {
    struct wg_layout layout;
    wg_layout_of_element(import->protocol, p, &layout);
    return put_map(import, &layout, WG_VT_NULL, object);
}

static bool fail(struct wg_import_value *import, const char *name, const char *why) {
    if (import->why == NULL) {
        import->why = why;
        snprintf(import->name, sizeof import->name, "%s", name);
    }
    return false;
}

int wg_import_value_type(const char *name) {
    for (int i = 0; i < 256; i++) {
        const char *candidate = wg_value_type_name((uint8_t)i);
        if (candidate != NULL && strcmp(candidate, name) == 0) {
            return i;
        }
    }
    return -1;
}

/* Among the names of 8.6, and those that 8.8 gave anew: no name of both has two numbers. */
int wg_import_intent(uint8_t value_type, const char *name) {
    static const int32_t versions[2][3] = {{8, 6, 0}, {8, 8, 0}};
    for (int i = 0; i < 2 * 255; i++) {
        uint8_t intent = (uint8_t)(i % 255);
        const char *candidate = wg_intent_name_of(versions[i / 255], value_type, intent);
        if (candidate != NULL && strcmp(candidate, name) == 0) {
            return intent;
        }
    }
    return strcmp(name, "UNKNOWN") == 0 || strcmp(name, "NULL_VAL") == 0 ? 255 : -1;
}

/* --- base64 ----------------------------------------------------------------------------------- */

bool wg_import_base64(struct wg_writer *out, const char *text, size_t len) {
    int64_t bytes = wg_base64_decode(NULL, text, len, WG_BASE64_STANDARD);
    return bytes >= 0 && wg_base64_decode(wg_write_room(out, (size_t)bytes), text, len,
                                          WG_BASE64_STANDARD) == bytes;
}

/* --- any value -------------------------------------------------------------------------------- */

static void put_text(struct wg_writer *out, const json_t *string) {
    wg_mp_write_str(out, wg_bytes_of(json_string_value(string), json_string_length(string)));
}

static bool put_any(struct wg_import_value *import, const json_t *value, uint32_t depth) {
    struct wg_writer *out = import->out;
    if (depth > WG_MP_MAX_DEPTH) {
        return fail(import, "", "nested too deeply");
    }
    bool good = true;
    size_t i;
    const char *key;
    size_t key_len;
    json_t *inner;
    switch (json_typeof(value)) {
    case JSON_OBJECT:
        wg_mp_write_map(out, (uint32_t)json_object_size(value));
        json_object_keylen_foreach((json_t *)(uintptr_t)value, key, key_len, inner) {
            wg_mp_write_str(out, wg_bytes_of(key, key_len));
            good = good && put_any(import, inner, depth + 1);
        }
        return good;
    case JSON_ARRAY:
        wg_mp_write_array(out, (uint32_t)json_array_size(value));
        json_array_foreach(value, i, inner) {
            good = good && put_any(import, inner, depth + 1);
        }
        return good;
    case JSON_STRING:
        put_text(out, value);
        return true;
    case JSON_INTEGER:
        wg_mp_write_int(out, json_integer_value(value));
        return true;
    case JSON_REAL:
        wg_mp_write_float(out, json_real_value(value));
        return true;
    case JSON_TRUE:
    case JSON_FALSE:
        wg_mp_write_bool(out, json_is_true(value));
        return true;
    case JSON_NULL:
        wg_mp_write_nil(out);
        return true;
    }
    return false;
}

/* --- binary ----------------------------------------------------------------------------------- */

/* Puts the bytes that were written from `start` on into a bin. */
static void wrap_in_bin(struct wg_writer *out, uint8_t *start) {
    if (out->failed) {
        return;
    }
    size_t len = (size_t)(out->at - start);
    size_t head = len <= UINT8_MAX ? 2 : len <= UINT16_MAX ? 3 : 5;
    if (wg_write_room(out, head) == NULL) {
        return;
    }
    memmove(start + head, start, len);
    start[0] = (uint8_t)(head == 2 ? 0xc4 : head == 3 ? 0xc5 : 0xc6);
    for (size_t i = 1; i < head; i++) {
        start[i] = (uint8_t)(len >> (8 * (head - 1 - i)));
    }
}

static bool put_json_text(struct wg_import_value *import, const char *name, const json_t *value) {
    json_error_t error;
    json_t *parsed = json_loadb(json_string_value(value), json_string_length(value),
                                JSON_DECODE_ANY | JSON_ALLOW_NUL, &error);
    if (parsed == NULL) {
        return fail(import, name, "must hold JSON text");
    }
    bool good = put_any(import, parsed, 0);
    json_decref(parsed);
    return good;
}

bool wg_import_variable(struct wg_writer *out, const json_t *value) {
    enum { LEVELS = 56 }; /* the engine's expressions can read no deeper ones */
    return put_any(&(struct wg_import_value){.out = out}, value, WG_MP_MAX_DEPTH - LEVELS);
}

bool wg_import_holds_json(const char *name) {
    return strcmp(name, "value") == 0 || strcmp(name, "decisionOutput") == 0 ||
           strcmp(name, "inputValue") == 0 || strcmp(name, "outputValue") == 0;
}

static bool is_later(const struct wg_property *p) {
    return p->since != WG_ZEEBE_8_6;
}

static bool put_binary(struct wg_import_value *import, const struct wg_property *p,
                       const json_t *value) {
    uint8_t *start = import->out->at;
    /* Earlier releases of Waggle printed the documents of later versions as base64. */
    bool document = p->kind == WG_P_DOC && !import->raw && !(is_later(p) && json_is_string(value));
    if (document ? !json_is_object(value) : !json_is_string(value)) {
        return fail(import, p->name, document ? "must be an object" : "must be a string");
    }
    if (document) {
        if (!put_any(import, value, 0)) {
            return false;
        }
    } else if (!import->raw && wg_import_holds_json(p->name)) {
        if (!put_json_text(import, p->name, value)) {
            return false;
        }
    } else if (!wg_import_base64(import->out, json_string_value(value),
                                 json_string_length(value))) {
        return fail(import, p->name, "must be base64");
    }
    wrap_in_bin(import->out, start);
    return true;
}

/* --- properties ------------------------------------------------------------------------------- */

static const char *exported_name(const struct wg_import_value *import, uint8_t value_type,
                                 const char *wire) {
    return import->raw ? wire : wg_exported_name(value_type, wire);
}

static bool are_integers(const json_t *array) {
    size_t i;
    const json_t *each;
    bool good = json_is_array(array);
    json_array_foreach(array, i, each) {
        good = good && json_is_integer(each);
    }
    return good;
}

static bool put_array(struct wg_import_value *import, const struct wg_property *p,
                      const json_t *array) {
    bool good = json_is_array(array) || fail(import, p->name, "must be an array");
    bool of_texts = p->element_kind == WG_P_STR || p->element_kind == WG_P_ENUM;
    size_t i;
    json_t *inner;
    if (!good) {
        return false;
    }
    wg_mp_write_array(import->out, (uint32_t)json_array_size(array));
    json_array_foreach(array, i, inner) {
        if (p->element_kind == WG_P_MAP) {
            good = good && put_element(import, p, inner);
        } else if (of_texts                        ? json_is_string(inner)
                   : p->element_kind == WG_P_ARRAY ? are_integers(inner)
                                                   : json_is_integer(inner)) {
            good = good && put_any(import, inner, 1);
        } else {
            good = fail(import, p->name, "has an element of another type");
        }
    }
    return good;
}

/* The distributed command: its intent is a name, its value follows its own table. */
static bool put_distributed(struct wg_import_value *import, const struct wg_property *p,
                            const json_t *object, const json_t *value, bool *ret_done) {
    const char *type_name = json_string_value(json_object_get(object, "valueType"));
    int type = type_name == NULL ? WG_VT_NULL : wg_import_value_type(type_name);
    uint8_t value_type = type < 0 ? WG_VT_NULL : (uint8_t)type;
    *ret_done = true;
    if (strcmp(p->name, "intent") == 0 && json_is_string(value)) {
        int intent = wg_import_intent(value_type, json_string_value(value));
        wg_mp_write_int(import->out, intent < 0 ? 255 : intent);
        return true;
    }
    if (strcmp(p->name, "commandValue") == 0 && json_is_null(value)) {
        wg_mp_write_map(import->out, 0);
        return true;
    }
    if (strcmp(p->name, "commandValue") == 0) {
        return wg_import_value(import, value_type, value);
    }
    *ret_done = false;
    return true;
}

static bool fits_int32(const json_t *value) {
    return json_integer_value(value) == (int32_t)json_integer_value(value);
}

static bool put_property(struct wg_import_value *import, const struct wg_property *p,
                         const json_t *value) {
    switch ((enum wg_property_kind)p->kind) {
    case WG_P_INT64:
    case WG_P_INT32:
        if (!json_is_integer(value)) {
            return fail(import, p->name, wg_import_no_integer(value));
        }
        if (p->kind == WG_P_INT32 && !fits_int32(value)) {
            return fail(import, p->name, "is out of range");
        }
        break;
    case WG_P_BOOL:
        if (!json_is_boolean(value)) {
            return fail(import, p->name, "must be true or false");
        }
        break;
    case WG_P_STR:
    case WG_P_ENUM:
        if (!json_is_string(value)) {
            return fail(import, p->name, "must be a string");
        }
        break;
    case WG_P_BIN:
    case WG_P_DOC:
        return put_binary(import, p, value);
    case WG_P_MAP:
        if (!json_is_object(value)) {
            return fail(import, p->name, "must be an object");
        }
        if (p->element != NULL) {
            return put_element(import, p, value);
        }
        break;
    case WG_P_ARRAY:
        return put_array(import, p, value);
    case WG_P_RAW:
        break;
    }
    return put_any(import, value, 1);
}

/* Whether this is one of the exported properties that the wire does not have. */
static bool is_addition(const struct wg_import_value *import, uint8_t value_type, const char *key,
                        const json_t *value) {
    if (import->raw) {
        return false;
    }
    switch (value_type) {
    case WG_VT_PROCESS:
    case WG_VT_DECISION_REQUIREMENTS:
    case WG_VT_FORM:
        return strcmp(key, "duplicate") == 0 && json_is_false(value);
    case WG_VT_PROCESS_INSTANCE_MODIFICATION:
    case WG_VT_VARIABLE_DOCUMENT:
    case WG_VT_ESCALATION:
    case WG_VT_PROCESS_INSTANCE_BATCH:
        return (value_type == WG_VT_PROCESS_INSTANCE_MODIFICATION &&
                strcmp(key, "ancestorScopeKeys") == 0) ||
               (strcmp(key, "tenantId") == 0 && json_is_string(value) &&
                strcmp(json_string_value(value), "<default>") == 0);
    default:
        return false;
    }
}

static bool is_declared(const struct wg_import_value *import, const struct wg_layout *layout,
                        uint8_t value_type, const char *key) {
    for (uint32_t i = 0; i < layout->count; i++) {
        if (strcmp(exported_name(import, value_type, layout->properties[i]->name), key) == 0) {
            return true;
        }
    }
    return false;
}

/* Properties that no row declares: counts them, or writes them when `write`. */
static uint32_t unknown_properties(struct wg_import_value *import, const struct wg_layout *layout,
                                   uint8_t value_type, const json_t *object, bool write) {
    const char *key;
    size_t key_len;
    json_t *value;
    uint32_t count = 0;
    json_object_keylen_foreach((json_t *)(uintptr_t)object, key, key_len, value) {
        if (is_declared(import, layout, value_type, key) ||
            is_addition(import, value_type, key, value)) {
            continue;
        }
        count++;
        if (write) {
            wg_mp_write_str(import->out, wg_bytes_of(key, key_len));
            (void)put_any(import, value, 1); /* its failure sticks */
        }
    }
    return count;
}

/* The tables of later versions describe getters. Those may return null, and how their values are
 * stored is certain only for bytes. */
static bool is_known_form(const struct wg_import_value *import, const struct wg_property *p,
                          const json_t *value) {
    if (import->raw) {
        return (p->kind == WG_P_BIN || p->kind == WG_P_DOC) && json_is_string(value);
    }
    return !json_is_null(value);
}

/* A property that the table declares. */
static bool put_declared(struct wg_import_value *import, const struct wg_property *p,
                         uint8_t value_type, const json_t *object, const json_t *value) {
    bool done = false;
    wg_mp_write_str(import->out, wg_bytes_of(p->name, p->name_len));
    if (is_later(p) && !is_known_form(import, p, value)) {
        return put_any(import, value, 1);
    }
    if (wg_value_names_command(value_type) && !put_distributed(import, p, object, value, &done)) {
        return false;
    }
    return done || put_property(import, p, value);
}

/* Names as on the wire stand in the order of the wire as well, whichever version wrote them. */
static bool put_as_it_stands(struct wg_import_value *import, const struct wg_layout *layout,
                             uint8_t value_type, const json_t *object) {
    const char *key;
    size_t key_len;
    json_t *value;
    bool good = true;
    wg_mp_write_map(import->out, (uint32_t)json_object_size(object));
    json_object_keylen_foreach((json_t *)(uintptr_t)object, key, key_len, value) {
        struct wg_bytes name = wg_bytes_of(key, key_len);
        uint32_t row = wg_layout_find(layout, name);
        if (row < layout->count) {
            const struct wg_property *p = layout->properties[row];
            good = good && put_declared(import, p, value_type, object, value);
        } else {
            wg_mp_write_str(import->out, name);
            good = good && put_any(import, value, 1);
        }
    }
    return good;
}

/* In the order of the table, what it does not know behind. */
static bool put_by_table(struct wg_import_value *import, const struct wg_layout *layout,
                         uint8_t value_type, const json_t *object) {
    uint32_t present = 0;
    const json_t *values[WG_LAYOUT_MAX];
    for (uint32_t i = 0; i < layout->count; i++) {
        const char *wire = layout->properties[i]->name;
        values[i] = json_object_get(object, exported_name(import, value_type, wire));
        present += values[i] != NULL;
    }
    bool all = present == json_object_size(object);
    uint32_t unknown =
        all ? 0 : unknown_properties(import, layout, value_type, object, false);
    wg_mp_write_map(import->out, present + unknown);
    for (uint32_t i = 0; i < layout->count; i++) {
        if (values[i] != NULL &&
            !put_declared(import, layout->properties[i], value_type, object, values[i])) {
            return false;
        }
    }
    if (unknown > 0) {
        (void)unknown_properties(import, layout, value_type, object, true);
    }
    return true;
}

static bool put_map(struct wg_import_value *import, const struct wg_layout *layout,
                    uint8_t value_type, const json_t *object) {
    if (!json_is_object(object)) {
        return fail(import, "", "must be an object");
    }
    /* Commands can be distributed inside of one another, as far as their text goes. */
    if (++import->depth > RECORDS_DEEP_MAX) {
        return fail(import, "", "nested too deeply");
    }
    bool good = import->raw ? put_as_it_stands(import, layout, value_type, object)
                            : put_by_table(import, layout, value_type, object);
    import->depth--;
    return good && import->why == NULL;
}

bool wg_import_value(struct wg_import_value *import, uint8_t value_type, const json_t *object) {
    struct wg_layout layout;
    uint32_t protocol = import->protocol;
    if (!wg_value_type_exists(protocol, value_type)) {
        import->protocol = WG_ZEEBE_NEWEST; /* the record names no broker version, or a wrong one */
    }
    wg_layout_of_value(import->protocol, value_type, &layout);
    bool good = put_map(import, &layout, value_type, object);
    import->protocol = protocol;
    return good;
}

const char *wg_import_no_integer(const json_t *value) {
    if (json_is_real(value)) {
        return "must be an integer, without a point or an exponent: digits may have been lost";
    }
    if (json_is_string(value)) {
        return "must be an integer, not a text in quotes";
    }
    return json_is_null(value) ? "must be an integer, not null" : "must be an integer";
}
