/* The JSON writer, beginning with values: strings with special bytes at any offset, numbers, whole
 * MessagePack values, base64 and instants. The text equals that of the reference or the C library,
 * and reads back as the same value, with Jansson where it is JSON. */
#include "fuzz/oracle/plain_json.h"

#include "engine/codec/json_instant.h"

#include <jansson.h>
#include <math.h>
#include <time.h>

static void check_with_jansson(struct wg_bytes text, const struct wg_mp_token *token) {
    json_error_t error;
    json_t *json =
        json_loadb((const char *)text.ptr, text.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, &error);
    FUZZ_CHECK(json != NULL || json_error_code(&error) == json_error_null_byte_in_key);
    if (token->kind == WG_MP_INT) {
        FUZZ_CHECK(json_is_integer(json) && json_integer_value(json) == token->number);
    } else if (token->kind == WG_MP_FLOAT && isfinite(token->real)) {
        FUZZ_CHECK(json_is_real(json) && json_real_value(json) == token->real);
    } else if (token->kind == WG_MP_STR) {
        json_t *valid = json_stringn((const char *)token->bytes.ptr, token->bytes.len);
        FUZZ_CHECK(valid == NULL || json_equal(json, valid));
        json_decref(valid);
    }
    json_decref(json);
}

/* Behind a prefix, so that the text grows at any place. Then the same as a string. */
static void check_json(struct wg_text *text, struct wg_bytes bytes) {
    const struct node *node = plain_parse(bytes);
    struct output plain = {0}, quoted = {0};
    struct wg_bytes prefix = draw_binary(1100);
    wg_text_free(text);
    wg_text_literal(text, " ");
    wg_text_put(text, (const char *)prefix.ptr, prefix.len);
    size_t start = text->len;
    struct wg_reader r = wg_reader_on(bytes);
    bool is_valid = node != NULL && node->height <= WG_MP_MAX_DEPTH && plain_json(&plain, node);
    FUZZ_CHECK(wg_json_any(text, &r, 0) == is_valid);
    if (!is_valid) {
        return;
    }
    FUZZ_CHECK(r.at == bytes.ptr + node->raw.len);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(text->ptr + start, text->len - start), bytes_in(&plain)));
    check_with_jansson(bytes_in(&plain), &node->token);
    put_text(&quoted, " ");
    put_bytes(&quoted, prefix);
    plain_string(&quoted, bytes_in(&plain));
    wg_text_quote(text, start);
    FUZZ_CHECK(wg_bytes_equal(bytes_of_text(text), bytes_in(&quoted)));
}

static void check_token(struct wg_text *text, struct wg_mp_token token) {
    struct output out = {0};
    plain_write(&out, token, false);
    check_json(text, scratch_copy(bytes_in(&out)));
}

static bool is_base64(struct wg_bytes text, enum wg_base64_form form) {
    bool is_url = form == WG_BASE64_URL;
    bool is_valid = is_url ? text.len % 4 != 1 : text.len % 4 == 0;
    for (int i = 0; i < 2 && !is_url && text.len > 0 && text.ptr[text.len - 1] == '='; i++) {
        text.len--;
    }
    for (uint32_t i = 0; i < text.len; i++) {
        uint8_t c = text.ptr[i];
        is_valid &= (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z') ||
                    c == (is_url ? '-' : '+') || c == (is_url ? '_' : '/');
    }
    return is_valid;
}

static void check_base64(void) {
    enum wg_base64_form form = draw_one_in(2) ? WG_BASE64_URL : WG_BASE64_STANDARD;
    struct wg_bytes bytes = draw_binary(70);
    struct output plain = {0};
    plain_base64(&plain, bytes, form);
    char *text = scratch(plain.len);
    FUZZ_CHECK(wg_base64_length(bytes.len, form) == plain.len);
    FUZZ_CHECK(wg_base64_encode(text, bytes.ptr, bytes.len, form) == plain.len);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(text, plain.len), bytes_in(&plain)));
    uint8_t *back = draw_one_in(2) ? (uint8_t *)text : scratch(bytes.len);
    FUZZ_CHECK(wg_base64_decode(back, text, plain.len, form) == bytes.len);
    FUZZ_CHECK(wg_bytes_equal(wg_bytes_of(back, bytes.len), bytes));
    struct wg_bytes damaged = draw_damaged(bytes_in(&plain), UINT32_MAX);
    FUZZ_CHECK((wg_base64_decode(NULL, damaged.ptr, damaged.len, form) >= 0) ==
               is_base64(damaged, form));
}

/* The fields may be out of range, which the C library shows by changing them. */
static void check_instant(struct wg_text *text) {
    static const int years[] = {1969, 1970, 2000, 2024, 2100, 2400, 9999};
    static const int days[] = {0, 1, 15, 28, 29, 30, 31, 32};
    static const uint32_t units[] = {1, 1000, 1000000, 1000000000};
    struct tm date = {0};
    date.tm_year = (draw_one_in(2) ? DRAW_FROM(years) : 1970 + (int)draw_below(8030)) - 1900;
    date.tm_mon = draw_one_in(3) ? 1 : (int)draw_below(13);
    date.tm_mday = DRAW_FROM(days);
    date.tm_hour = (int)draw_below(25);
    date.tm_min = (int)draw_below(61);
    date.tm_sec = (int)draw_below(61);
    uint32_t unit = DRAW_FROM(units), nanos = draw_below(1000000000 / unit) * unit;
    struct output iso = {0};
    put_format(&iso, "\"%04d-%02d-%02dT%02d:%02d:%02d.%09u", date.tm_year + 1900, date.tm_mon + 1,
               date.tm_mday, date.tm_hour, date.tm_min, date.tm_sec, nanos);
    iso.len -= nanos == 0 ? 10 : nanos % 1000000 == 0 ? 6 : nanos % 1000 == 0 ? 3 : 0;
    put_text(&iso, "Z\"");
    struct tm normal = date;
    int64_t seconds = timegm(&normal);
    bool is_valid = seconds >= 0 && normal.tm_mon == date.tm_mon &&
                    normal.tm_mday == date.tm_mday && normal.tm_min == date.tm_min &&
                    normal.tm_sec == date.tm_sec && date.tm_hour < 24;
    struct wg_instant instant, again;
    FUZZ_CHECK(wg_instant_from_iso(wg_bytes_of(iso.ptr + 1, iso.len - 2), &instant) == is_valid);
    if (is_valid) {
        FUZZ_CHECK(instant.seconds == seconds && instant.nanos == nanos);
        text->len = 0;
        wg_text_iso_instant(text, &instant);
        FUZZ_CHECK(wg_bytes_equal(bytes_of_text(text), bytes_in(&iso)));
        text->len = 0;
        wg_text_number_instant(text, &instant);
        FUZZ_CHECK(wg_instant_from_number(bytes_of_text(text), &again));
        FUZZ_CHECK(again.seconds == seconds && again.nanos == nanos);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    draw_begin(data, size);
    struct wg_text text = {.env = test_env_new()};
    struct output value = {0};
    switch (draw_below(8)) {
    case 0:
        check_token(&text, (struct wg_mp_token){.kind = WG_MP_FLOAT, .real = draw_double()});
        break;
    case 1:
        if (draw_one_in(64)) {
            draw_deep_value(&value);
        } else {
            draw_value(&value, 2);
        }
        check_json(&text, draw_one_in(4) ? draw_damaged(bytes_in(&value), 32) : bytes_in(&value));
        break;
    case 2:
    case 3:
        check_token(&text, number_token(WG_MP_INT, draw_int()));
        check_base64();
        check_instant(&text);
        break;
    default:
        for (uint32_t i = 0; i < 4; i++) {
            uint32_t most = draw_one_in(16) ? 1300 : 140;
            check_token(&text, bytes_token(WG_MP_STR, draw_text(most)));
        }
    }
    wg_text_free(&text);
    test_env_free(text.env);
    draw_end();
    return 0;
}
