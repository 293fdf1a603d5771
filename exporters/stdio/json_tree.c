/* Builds the usual values with the codec's reader. Whatever is invalid, or might depend on a flag,
 * is left to Jansson: fractions, large numbers, NULs, repeated keys and deep nesting. */
#include "exporters/stdio/json_tree.h"

#include "sim/base/text.h"
#include "waggle/codec/json_reader.h"

/* Returns false if the string has a NUL. `buffer` holds it if it has escapes. */
static bool decode(struct wg_bytes raw, struct text *buffer, text_view *ret_text) {
    *ret_text = (text_view){raw.len == 0 ? "" : (const char *)raw.ptr, raw.len};
    if (memchr(ret_text->ptr, '\\', raw.len) == nullptr) {
        return true;
    }
    char *room = text_room(buffer, raw.len);
    *ret_text = (text_view){room, wg_json_unescape(raw, (uint8_t *)room)};
    return memchr(room, '\0', ret_text->len) == nullptr;
}

static json_t *read_value(struct wg_json_reader *reader, struct text *buffer);

static bool read_members(struct wg_json_reader *reader, struct text *buffer, json_t *object) {
    struct wg_bytes raw;
    bool is_first = true;
    for (size_t count = 1; wg_json_next_member(reader, &is_first, &raw); count++) {
        json_t *value = read_value(reader, buffer);
        text_view key;
        if (!decode(raw, buffer, &key)) {
            json_decref(value);
            return false;
        }
        if (json_object_setn_new_nocheck(object, key.ptr, key.len, value) != 0 ||
            json_object_size(object) != count) {
            return false;
        }
    }
    return true;
}

static bool read_elements(struct wg_json_reader *reader, struct text *buffer, json_t *array) {
    for (bool is_first = true; wg_json_next_element(reader, &is_first);) {
        if (json_array_append_new(array, read_value(reader, buffer)) != 0) {
            return false;
        }
    }
    return true;
}

static json_t *read_container(struct wg_json_reader *reader, struct text *buffer, bool is_object) {
    json_t *container = is_object ? json_object() : json_array();
    bool is_read = is_object
                       ? wg_json_open_object(reader) && read_members(reader, buffer, container)
                       : wg_json_open_array(reader) && read_elements(reader, buffer, container);
    if (!is_read || reader->error != nullptr) {
        json_decref(container);
        return nullptr;
    }
    return container;
}

static json_t *read_value(struct wg_json_reader *reader, struct text *buffer) {
    struct wg_bytes raw;
    text_view text;
    int64_t number;
    bool truth;
    switch (wg_json_peek(reader)) {
    case WG_JSON_OBJECT:
        return read_container(reader, buffer, true);
    case WG_JSON_ARRAY:
        return read_container(reader, buffer, false);
    case WG_JSON_STRING:
        return wg_json_raw_string(reader, &raw) && decode(raw, buffer, &text)
                   ? json_stringn_nocheck(text.ptr, text.len)
                   : nullptr;
    case WG_JSON_NUMBER:
        return wg_json_int64(reader, &number) ? json_integer(number) : nullptr;
    case WG_JSON_BOOL:
        return wg_json_bool(reader, &truth) ? json_boolean(truth) : nullptr;
    default:
        return wg_json_null(reader) ? json_null() : nullptr;
    }
}

static json_t *read_document(const char *text, uint32_t len) {
    struct wg_json_reader reader = wg_json_reader_on(wg_bytes_of(text, len));
    struct text buffer = {};
    enum wg_json_kind kind = wg_json_peek(&reader);
    json_t *root =
        kind == WG_JSON_OBJECT || kind == WG_JSON_ARRAY ? read_value(&reader, &buffer) : nullptr;
    text_free(&buffer);
    if (root != nullptr && !wg_json_at_end(&reader)) {
        json_decref(root);
        return nullptr;
    }
    return root;
}

json_t *wg_json_tree(const char *text, size_t len, size_t flags, json_error_t *reterr) {
    bool is_usual = (flags & JSON_DECODE_INT_AS_REAL) == 0 && len <= UINT32_MAX;
    json_t *root = is_usual ? read_document(text, (uint32_t)len) : nullptr;
    return root != nullptr ? root : json_loadb(text, len, flags, reterr);
}
