/* The engine's JSON reader, on drawn texts that are sound or damaged: it accepts what Jansson
 * accepts, and returns the same values. The same holds for the claims of a token in a record. */
#include "fuzz/oracle/plain_json.h"

#include "waggle/codec/json_reader.h"

#include <inttypes.h>
#include <jansson.h>

#define CLAIM "authorized_tenants"

static void draw_string(struct output *out) {
    static const char *const pieces[] = {"a",   "\\\"", "\\\\", "\\/", "\\b",  "\\f",    "\\n",
                                         "\\r", "\\t",  " ",    "~",   "\x7f", "\u00e9", "\u2603"};
    static const uint32_t units[] = {0x1f, 0x7f, 0x80, 0x7ff, 0x800, 0xd7ff, 0xe000, 0xffff};
    static const uint32_t halves[] = {0, 1, 0x3d, 0x200, 0x3ff, 0x3ff, 0x400};
    put_text(out, "\"");
    for (uint32_t left = draw_below(4); left > 0; left--) {
        uint32_t kind = draw_below(16);
        if (kind < 8) {
            put_text(out, DRAW_FROM(pieces));
        } else if (kind < 12) {
            put_format(out, "\\u%04x", kind == 8 ? draw_below(0x10000) : DRAW_FROM(units));
        } else if (kind < 15) {
            put_format(out, "\\u%04X", 0xd800 + DRAW_FROM(halves));
            put_format(out, "\\u%04x", 0xdc00 + DRAW_FROM(halves));
        } else {
            put_bytes(out, draw_text(12));
        }
    }
    put_text(out, "\"");
}

static void draw_json(struct output *out, uint32_t levels) {
    static const char *const spaces[] = {"", "", "", "", " ", "\t", "\r\n"};
    static const char *const words[] = {"true", "false", "null", "-0", "0.5", "1e2", "-1.25E-3",
                                        "2E+1", "01",    "1.",   "1e", "-",   "\"\""};
    uint32_t kind = draw_below(levels == 0 ? 4 : 7);
    put_text(out, DRAW_FROM(spaces));
    if (kind == 0) {
        put_text(out, DRAW_FROM(words));
    } else if (kind == 1) {
        put_format(out, "%" PRId64, draw_int());
    } else if (kind < 4) {
        draw_string(out);
    } else {
        put_text(out, kind == 4 ? "[" : "{");
        for (uint32_t left = draw_below(4); left > 0; left--) {
            if (kind != 4) {
                draw_string(out);
                put_format(out, "%s:", DRAW_FROM(spaces));
            }
            draw_json(out, levels - 1);
            put_text(out, left > 1 || draw_one_in(32) ? "," : "");
        }
        put_text(out, kind == 4 ? "]" : "}");
    }
    put_text(out, DRAW_FROM(spaces));
}

/* false: Jansson cannot tell, because it has no place for something in the text. */
static bool load(struct wg_bytes text, json_t **ret_json) {
    json_error_t error;
    *ret_json = NULL;
    if (memchr(text.ptr, 0, text.len) != NULL) { /* never valid, but Jansson overlooks some */
        return true;
    }
    *ret_json =
        json_loadb((const char *)text.ptr, text.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, &error);
    return *ret_json != NULL || (json_error_code(&error) != json_error_null_byte_in_key &&
                                 json_error_code(&error) != json_error_numeric_overflow);
}

static struct wg_bytes unescaped(struct wg_bytes raw) {
    uint8_t *text = scratch(raw.len + 2);
    uint32_t len = wg_json_unescape(raw, text);
    if (memchr(text, 0, len) == NULL) {
        FUZZ_CHECK(wg_json_raw_is(raw, (char *)text));
        text[len] = 'x';
        FUZZ_CHECK(!wg_json_raw_is(raw, (char *)text));
    }
    return wg_bytes_of(text, len);
}

/* Of a valid text. */
static json_t *read_tree(struct wg_json_reader *r) {
    struct wg_json_reader ahead = *r;
    struct wg_bytes raw;
    bool first = true, flag;
    int64_t number;
    json_t *tree;
    switch (wg_json_peek(r)) {
    case WG_JSON_OBJECT:
        FUZZ_CHECK(wg_json_open_object(r));
        for (tree = json_object(); wg_json_next_member(r, &first, &raw);) {
            raw = unescaped(raw);
            json_object_setn_new(tree, (const char *)raw.ptr, raw.len, read_tree(r));
        }
        return tree;
    case WG_JSON_ARRAY:
        FUZZ_CHECK(wg_json_open_array(r));
        for (tree = json_array(); wg_json_next_element(r, &first);) {
            json_array_append_new(tree, read_tree(r));
        }
        return tree;
    case WG_JSON_STRING:
        FUZZ_CHECK(wg_json_raw_string(r, &raw));
        raw = unescaped(raw);
        return json_stringn((const char *)raw.ptr, raw.len);
    case WG_JSON_NUMBER:
        FUZZ_CHECK(wg_json_raw_number(r, &raw) && load(raw, &tree));
        FUZZ_CHECK(wg_json_int64(&ahead, &number) == json_is_integer(tree));
        FUZZ_CHECK(!json_is_integer(tree) || number == json_integer_value(tree));
        return tree;
    case WG_JSON_BOOL:
        FUZZ_CHECK(wg_json_bool(r, &flag));
        return json_boolean(flag);
    default:
        FUZZ_CHECK(wg_json_null(r));
        return json_null();
    }
}

static bool is_accepted(struct wg_bytes text) {
    struct wg_json_reader r = wg_json_reader_on(scratch_copy(text));
    bool is_valid = wg_json_skip_value(&r) && wg_json_at_end(&r);
    FUZZ_CHECK(is_valid ? r.error == NULL && r.depth == 0 : r.error != NULL);
    FUZZ_CHECK(r.error_at <= text.len);
    return is_valid;
}

static void check_text(struct wg_bytes text) {
    json_t *theirs;
    bool is_valid = is_accepted(text);
    FUZZ_CHECK(!load(text, &theirs) || is_valid == (theirs != NULL));
    if (theirs != NULL) {
        struct wg_json_reader r = wg_json_reader_on(text);
        json_t *ours = read_tree(&r);
        FUZZ_CHECK(json_equal(ours, theirs) && wg_json_at_end(&r));
        json_decref(ours);
    }
    json_decref(theirs);
}

static void check_limits(void) {
    struct output number = {0}, nested = {0};
    bool is_negative = draw_one_in(2);
    uint64_t size = draw_one_in(2) ? draw_bits() : (uint64_t)INT64_MAX - 1 + draw_below(4);
    bool is_huge = draw_one_in(4) && size > UINT64_MAX / 10;
    put_format(&number, "%s%" PRIu64 "%s", is_negative ? "-" : "", size, is_huge ? "0" : "");
    struct wg_json_reader r = wg_json_reader_on(bytes_in(&number));
    int64_t found;
    FUZZ_CHECK(wg_json_int64(&r, &found) ==
               (!is_huge && size <= (uint64_t)INT64_MAX + is_negative));
    uint32_t depth = WG_JSON_MAX_DEPTH - 1 + draw_below(3);
    for (uint32_t i = 0; i < 2 * depth; i++) {
        put_text(&nested, i < depth ? "[" : "]");
    }
    FUZZ_CHECK(is_accepted(bytes_in(&nested)) == (depth <= WG_JSON_MAX_DEPTH));
}

static struct wg_bytes draw_authorization(const char *format, struct wg_bytes claims) {
    struct output token = {0}, map = {0};
    put_text(&token, "e30.");
    plain_base64(&token, claims, WG_BASE64_URL);
    put_bytes(&token, wg_bytes_of("==", draw_one_in(2) ? (4 - token.len % 4) % 4 : 0));
    put_text(&token, draw_one_in(2) ? "." : ".c2ln");
    put_text(&map, "\x82");
    for (uint32_t i = 0, first = draw_below(2); i < 2; i++) {
        put_text(&map, i == first ? "\246format" : "\250authData");
        struct wg_bytes text = i == first ? wg_bytes_str(format) : bytes_in(&token);
        plain_write(&map, bytes_token(WG_MP_STR, text), true);
    }
    return scratch_copy(bytes_in(&map));
}

static void check_claims(void) {
    static const char *const names[] = {CLAIM, CLAIM, "authorized\\u005ftenants",
                                        "authorized_tenants2", "authorized"};
    struct output claims = {0};
    put_text(&claims, "{");
    for (uint32_t left = draw_below(4); left > 0; left--) {
        put_format(&claims, "\"%s\":", DRAW_FROM(names));
        draw_json(&claims, 1);
        put_text(&claims, left > 1 ? "," : "");
    }
    put_text(&claims, draw_one_in(16) ? "}x" : "}");
    bool is_token = !draw_one_in(8);
    struct wg_text text = {.env = test_env_new()};
    wg_text_literal(&text, "{\"key\":1");
    wg_json_authorizations(&text,
                           draw_authorization(is_token ? "JWT" : "UNKNOWN", bytes_in(&claims)));
    wg_text_literal(&text, "}");
    json_t *theirs, *ours;
    if (load(bytes_in(&claims), &theirs)) {
        json_t *expected = is_token ? json_pack("{sO*}", CLAIM, json_object_get(theirs, CLAIM))
                                    : json_pack("{s[s]}", CLAIM, "<default>");
        FUZZ_CHECK(load(bytes_of_text(&text), &ours));
        FUZZ_CHECK(json_equal(json_object_get(ours, "authorizations"), expected));
        json_decref(expected);
        json_decref(ours);
    }
    json_decref(theirs);
    wg_text_free(&text);
    test_env_free(text.env);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    draw_begin(data, size);
    struct output text = {0};
    draw_json(&text, draw_below(3));
    check_text(bytes_in(&text));
    check_text(draw_damaged(bytes_in(&text), UINT32_MAX));
    if (draw_one_in(16)) {
        check_limits();
    }
    if (draw_one_in(3)) {
        check_claims();
    }
    draw_end();
    return 0;
}
