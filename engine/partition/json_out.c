/* JSON text into a room that may be too small. */
#include "waggle/management.h"

#include "waggle/base/paths.h"
#include "waggle/codec/json.h"

#include <string.h>

static void put(struct wg_json_out *out, const char *chars, size_t count) {
    size_t at = out->len;
    out->len += count;
    if (out->len < out->room) {
        memcpy(out->text + at, chars, count);
        out->text[at + count] = '\0';
    } else if (at < out->room) {
        memcpy(out->text + at, chars, out->room - 1 - at);
        out->text[out->room - 1] = '\0';
    }
}

void wg_json_put(struct wg_json_out *out, const char *text) { put(out, text, strlen(text)); }

void wg_json_put_number(struct wg_json_out *out, uint64_t number) {
    char digits[WG_DIGITS_MAX];
    size_t count = wg_digits(digits, number);
    put(out, digits + WG_DIGITS_MAX - count, count);
}

void wg_json_put_string(struct wg_json_out *out, const char *text) {
    wg_json_put_chars(out, text, strlen(text));
}

void wg_json_put_escaped(struct wg_json_out *out, const char *text, size_t len) {
    char escape[WG_JSON_ESCAPE_MAX];
    for (size_t i = 0; i < len; i++) {
        put(out, escape, wg_json_escape((uint8_t)text[i], escape));
    }
}

void wg_json_put_chars(struct wg_json_out *out, const char *text, size_t len) {
    put(out, "\"", 1);
    wg_json_put_escaped(out, text, len);
    put(out, "\"", 1);
}
