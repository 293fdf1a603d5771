/* See plain_value.h. */
#include "fuzz/oracle/plain_value.h"

#include "waggle/codec/values.h"

/* The last one of that name, or NULL. */
static const struct node *member(const struct node *map, const struct wg_property *p) {
    for (uint32_t i = map->count; i > 0; i -= 2) {
        if (map->children[i - 2].token.bytes.len == p->name_len &&
            node_is_text(&map->children[i - 2], p->name)) {
            return &map->children[i - 1];
        }
    }
    return NULL;
}

static const struct wg_property *row_of(const struct wg_schema *schema, const struct node *name) {
    for (uint32_t i = 0; i < schema->count; i++) {
        if (name->token.bytes.len == schema->properties[i].name_len &&
            node_is_text(name, schema->properties[i].name)) {
            return &schema->properties[i];
        }
    }
    return NULL;
}

/* --- what is valid --------------------------------------------------------------------------- */

static bool map_fits(const struct wg_schema *schema, const struct node *map);

static bool is_array_of(const struct node *array, enum wg_mp_kind kind) {
    bool fits = array->token.kind == WG_MP_ARRAY;
    for (uint32_t i = 0; i < array->count; i++) {
        fits &= array->children[i].token.kind == kind;
    }
    return fits;
}

static bool array_fits(const struct wg_property *p, const struct node *array) {
    if (p->element_kind != WG_P_MAP && p->element_kind != WG_P_ARRAY) {
        return is_array_of(array, p->element_kind == WG_P_STR ? WG_MP_STR : WG_MP_INT);
    }
    bool fits = array->token.kind == WG_MP_ARRAY;
    for (uint32_t i = 0; i < array->count; i++) {
        fits &= p->element_kind == WG_P_MAP ? map_fits(p->element, &array->children[i])
                                            : is_array_of(&array->children[i], WG_MP_INT);
    }
    return fits;
}

static bool is_empty_document(struct wg_bytes payload) {
    return payload.len == 0 || wg_bytes_equal(payload, wg_bytes_str("\xc0"));
}

static bool property_fits(const struct wg_property *p, const struct node *value) {
    const struct wg_mp_token *t = &value->token;
    switch ((enum wg_property_kind)p->kind) {
    case WG_P_INT64:
        return t->kind == WG_MP_INT;
    case WG_P_INT32:
        return t->kind == WG_MP_INT && t->number >= INT32_MIN && t->number <= INT32_MAX;
    case WG_P_BOOL:
        return t->kind == WG_MP_BOOL;
    case WG_P_STR:
    case WG_P_ENUM:
        return t->kind == WG_MP_STR;
    case WG_P_BIN:
        return t->kind == WG_MP_BIN;
    case WG_P_DOC: /* only its first byte is examined */
        return t->kind == WG_MP_BIN && (is_empty_document(t->bytes) || t->bytes.ptr[0] >> 4 == 8 ||
                                        t->bytes.ptr[0] == 0xde || t->bytes.ptr[0] == 0xdf);
    case WG_P_MAP:
        return t->kind == WG_MP_MAP;
    case WG_P_ARRAY:
        return array_fits(p, value);
    default:
        return true;
    }
}

static bool map_fits(const struct wg_schema *schema, const struct node *map) {
    bool fits = map->token.kind == WG_MP_MAP;
    for (uint32_t i = 0; fits && i < map->count; i += 2) {
        const struct wg_property *p = row_of(schema, &map->children[i]);
        fits = map->children[i].token.kind == WG_MP_STR &&
               (p == NULL || property_fits(p, &map->children[i + 1]));
    }
    for (uint32_t i = 0; fits && i < schema->count; i++) {
        fits = !schema->properties[i].required || member(map, &schema->properties[i]) != NULL;
    }
    return fits;
}

/* --- typed values ---------------------------------------------------------------------------- */

/* Checks a field against the node it was read from (NULL: its default), and writes it to `out`. */
static void check_field(const struct wg_property *p, const struct node *node, const void *value,
                        struct output *out) {
    const void *field = (const uint8_t *)value + p->offset;
    plain_write(out, name_token(p), false);
    if (p->kind <= WG_P_BOOL) {
        int64_t number = node != NULL ? node->token.number : p->number;
        bool is_bool = p->kind == WG_P_BOOL;
        number = is_bool ? number != 0 : number;
        FUZZ_CHECK(number == (is_bool ? *(const bool *)field : *(const int64_t *)field));
        plain_write(out, number_token(is_bool ? WG_MP_BOOL : WG_MP_INT, number), false);
        return;
    }
    struct wg_bytes otherwise = wg_bytes_of(p->text, p->text_len);
    struct wg_bytes bytes = node == NULL          ? otherwise
                            : p->kind >= WG_P_RAW ? node->raw
                                                  : node->token.bytes;
    bytes.len = p->kind == WG_P_DOC && is_empty_document(bytes) ? 0 : bytes.len;
    FUZZ_CHECK(wg_bytes_equal(bytes, *(const struct wg_bytes *)field));
    if (bytes.len == 0 && p->kind >= WG_P_DOC) {
        bytes = wg_bytes_str(p->kind == WG_P_ARRAY ? "\x90" : "\x80");
    } else if (bytes.len == 0 && p->kind == WG_P_ENUM) {
        bytes = otherwise;
    }
    if (p->kind >= WG_P_RAW) {
        put_bytes(out, bytes);
    } else {
        plain_write(out, bytes_token(p->kind <= WG_P_ENUM ? WG_MP_STR : WG_MP_BIN, bytes), false);
    }
}

/* Returns what the encoder should make of the value. */
static struct wg_bytes check_fields(const struct wg_schema *schema, const struct node *map,
                                    const void *value) {
    struct output pairs = {0}, whole = {0};
    uint32_t count = schema->count;
    for (uint32_t i = 0; i < schema->count; i++) {
        check_field(&schema->properties[i], member(map, &schema->properties[i]), value, &pairs);
    }
    struct wg_bytes span = {NULL, 0};
    for (uint32_t i = 0; i < map->count; i += 2) {
        const struct node *pair = &map->children[i];
        if (row_of(schema, pair) == NULL) {
            put_bytes(&pairs, wg_bytes_of(pair->raw.ptr, pair->raw.len + pair[1].raw.len));
            span.ptr = span.ptr == NULL ? pair->raw.ptr : span.ptr;
            span.len = (uint32_t)(pair[1].raw.ptr - span.ptr) + pair[1].raw.len;
            count++;
        }
    }
    const void *unknown = (const uint8_t *)value + schema->unknown_offset;
    FUZZ_CHECK(wg_bytes_equal(span, *(const struct wg_bytes *)unknown));
    plain_write(&whole, number_token(WG_MP_MAP, count), false);
    put_bytes(&whole, bytes_in(&pairs));
    return bytes_in(&whole);
}

/* Too little for `len` bytes, just enough, or more. */
static struct wg_writer draw_room(uint32_t len) {
    uint32_t kind = draw_below(8);
    return scratch_writer(kind == 0   ? draw_below(len)
                          : kind == 1 ? len - 1
                          : kind == 2 ? len
                                      : len + draw_below(200));
}

static void check_written(const struct wg_writer *w, struct wg_bytes expected) {
    FUZZ_CHECK(w->failed == (w->end - w->start < expected.len));
    FUZZ_CHECK(w->failed || wg_bytes_equal(wg_writer_bytes(w), expected));
}

/* Names are compared a word at a time: whichever letter differs, the property is an unknown one. */
static void check_misspellings(uint8_t type, const struct node *map) {
    uint8_t *copy = memcpy(scratch(map->raw.len), map->raw.ptr, map->raw.len);
    struct wg_bytes name = map->children[(size_t)2 * draw_below(map->count / 2)].token.bytes;
    for (uint32_t i = 0; i < name.len && name.ptr[i] < 0x80; i++) {
        uint8_t *letter = copy + (name.ptr - map->raw.ptr) + i;
        union wg_any_typed_value value;
        *letter ^= 0x80;
        if (wg_value_decode(type, wg_bytes_of(copy, map->raw.len), &value) == WG_OK) {
            const struct wg_bytes *unknown =
                (const void *)((const uint8_t *)&value + wg_value_schemas[type].unknown_offset);
            FUZZ_CHECK(unknown->len > 0 && letter > unknown->ptr &&
                       letter < unknown->ptr + unknown->len);
        }
        *letter ^= 0x80;
    }
}

void check_typed_value(uint8_t type, struct wg_bytes bytes) {
    const struct wg_schema *schema = &wg_value_schemas[type];
    union wg_any_typed_value value;
    memset(&value, 1, sizeof value);
    wg_status status = wg_value_decode(type, bytes, &value);
    if (schema->count == 0 || bytes.len == 0) {
        FUZZ_CHECK(status == (schema->count == 0 ? WG_UNSUPPORTED : WG_TRUNCATED));
        return;
    }
    const struct node *map = plain_parse(bytes);
    bool is_valid = map != NULL && map->height <= WG_MP_MAX_DEPTH && map_fits(schema, map);
    FUZZ_CHECK(status == (is_valid ? WG_OK : WG_CORRUPT));
    if (is_valid && map->count > 0 && draw_one_in(2)) {
        check_misspellings(type, map);
    }
    if (!is_valid) {
        map = plain_parse(wg_bytes_str("\x80"));
        FUZZ_CHECK(map != NULL && wg_value_init(type, &value) == WG_OK);
    }
    struct wg_bytes expected = check_fields(schema, map, &value);
    struct wg_writer w = draw_room(expected.len);
    status = wg_value_encode(type, &value, &w);
    FUZZ_CHECK(status == (w.failed ? WG_FULL : WG_OK));
    check_written(&w, expected);
}

/* --- layouts and drafts ---------------------------------------------------------------------- */

static void add_rows(struct wg_layout *layout, uint32_t protocol, const struct wg_schema *schema) {
    for (uint32_t i = 0; i < schema->count; i++) {
        const struct wg_property *p = &schema->properties[i];
        if (p->since > protocol) {
            continue;
        }
        FUZZ_CHECK(layout->count < WG_LAYOUT_MAX);
        bool is_shifting = false;
        for (uint32_t k = 0; k < layout->count; k++) {
            const struct wg_property *there = layout->properties[k];
            is_shifting |= p->before_tenant && strcmp(there->name, "tenantId") == 0;
            layout->properties[k] = is_shifting ? p : there;
            p = is_shifting ? there : p;
        }
        layout->properties[layout->count++] = p;
    }
}

struct wg_layout plain_layout(uint32_t protocol, uint8_t type) {
    struct wg_layout layout = {.count = 0};
    add_rows(&layout, protocol, &wg_value_schemas[type]);
    add_rows(&layout, protocol, &wg_later_schemas[type]);
    return layout;
}

struct wg_layout plain_element_layout(uint32_t protocol, const struct wg_property *p) {
    struct wg_layout layout = {.count = 0};
    if (p->element != NULL && p->element->properties == wg_value_schemas[WG_VT_JOB].properties) {
        return plain_layout(protocol, WG_VT_JOB);
    }
    if (p->element != NULL) {
        add_rows(&layout, protocol, p->element);
    }
    return layout;
}

static void put_default(struct output *out, uint32_t protocol, const struct wg_property *p) {
    struct wg_bytes text = wg_bytes_of(p->text, p->text_len);
    if (p->kind <= WG_P_INT32) {
        plain_write(out, number_token(WG_MP_INT, p->number), false);
    } else if (p->kind == WG_P_BOOL) {
        plain_write(out, number_token(WG_MP_BOOL, p->number > 0), false);
    } else if (p->kind <= WG_P_BIN) {
        plain_write(out, bytes_token(p->kind == WG_P_BIN ? WG_MP_BIN : WG_MP_STR, text), false);
    } else if (p->kind == WG_P_DOC || p->kind == WG_P_ARRAY) {
        put_text(out, p->kind == WG_P_DOC ? "\xc4\x01\x80" : "\x90");
    } else {
        struct wg_layout layout = plain_element_layout(protocol, p);
        plain_write(out, number_token(WG_MP_MAP, layout.count), false);
        for (uint32_t i = 0; i < layout.count; i++) {
            plain_write(out, name_token(layout.properties[i]), false);
            put_default(out, protocol, layout.properties[i]);
        }
    }
}

/* Sometimes sets the property again. Writes to `out` what the draft should write for it. */
static void check_entry(struct wg_draft *draft, const struct wg_property *p,
                        const struct node *node, struct output *out) {
    struct wg_mp_token token = node != NULL ? node->token : number_token(WG_MP_NIL, 0);
    uint32_t change = draw_below(32);
    plain_write(out, name_token(p), false);
    if (change == 1) {
        token = number_token(WG_MP_INT, draw_int());
        wg_draft_set_number(draft, p->name, token.number);
        plain_write(out, token, false);
    } else if (change == 2) {
        token = bytes_token(WG_MP_STR, draw_text(1300));
        wg_draft_set_text(draft, p->name, token.bytes);
        plain_write(out, token, false);
    } else if (node != NULL) {
        put_bytes(out, node->raw);
    } else {
        put_default(out, draft->protocol, p);
    }
    if (change < 8) {
        int64_t number = token.kind == WG_MP_INT ? token.number : 77;
        struct wg_bytes text = token.kind == WG_MP_STR ? token.bytes : wg_bytes_str("");
        FUZZ_CHECK(wg_draft_number(draft, p->name, 77) == number);
        FUZZ_CHECK(wg_bytes_equal(wg_draft_text(draft, p->name), text));
    }
}

void check_draft(uint32_t protocol, uint8_t type, struct wg_bytes bytes) {
    struct wg_draft draft;
    wg_draft_init(&draft, protocol, type);
    bool is_taken = wg_draft_take(&draft, bytes);
    const struct node *map = plain_parse(bytes);
    if (map == NULL || map->raw.len != bytes.len) {
        return; /* a draft takes pairs up to the end of the bytes, whatever the map's count is */
    }
    bool is_valid = map->height <= WG_MP_MAX_DEPTH && map_fits(&(struct wg_schema){0}, map);
    FUZZ_CHECK(is_taken == is_valid);
    if (!is_valid) {
        return;
    }
    struct wg_layout layout = plain_layout(protocol, type);
    struct output expected = {0};
    plain_write(&expected, number_token(WG_MP_MAP, layout.count), false);
    for (uint32_t i = 0; i < layout.count; i++) {
        check_entry(&draft, layout.properties[i], member(map, layout.properties[i]), &expected);
    }
    FUZZ_CHECK(wg_draft_room(&draft) >= expected.len);
    struct wg_writer w = draw_room((uint32_t)expected.len);
    wg_draft_write(&draft, &w);
    check_written(&w, bytes_in(&expected));
}
