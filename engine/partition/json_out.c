/* JSON text into a room that may be too small. */
#include "waggle/management.h"

#include "waggle/base/paths.h"
#include "waggle/codec/json.h"

#include <string.h>

static void put(struct wg_json_out *out, const char *chars, size_t count) {
    for (size_t i = 0; i < count; i++, out->len++) {
        if (out->len + 1 < out->room) {
            out->text[out->len] = chars[i];
        }
    }
    if (out->room > 0) {
        out->text[out->len < out->room ? out->len : out->room - 1] = '\0';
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
