/* See hex_dump.h. A line is an offset, `:` or two spaces, the digits of up to 16 bytes, and what
 * they look like as characters, which begins behind two spaces (xxd) or at a bar (hexdump). */
#include "sim/zeebe/formats/hex_dump.h"

#include <string.h>

enum { OFFSET_DIGITS = 8 };

static bool is_digit(uint8_t c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}

/* Where the digits of a line stand; false if it is no line of a dump. */
static bool find_digits(const uint8_t *line, size_t len, size_t *ret_from, size_t *ret_to) {
    size_t at = 0;
    while (at < len && is_digit(line[at])) {
        at++;
    }
    bool xxd = at < len && line[at] == ':';
    if (at < OFFSET_DIGITS || (!xxd && at < len && (len - at < 2 || line[at + 1] != ' '))) {
        return false;
    }
    at += xxd;
    *ret_from = at;
    while (at < len && (is_digit(line[at]) || line[at] == ' ')) {
        if (xxd && at > *ret_from && line[at] == ' ' && at + 1 < len && line[at + 1] == ' ') {
            break;
        }
        at++;
    }
    *ret_to = at;
    return at == len || line[at] == ' ' || line[at] == '|' || line[at] == '\r';
}

/* With `out`, the digits go there. */
static bool each_line(const struct cli_bytes *text, uint8_t *out, size_t *ret_len) {
    size_t len = 0;
    for (size_t at = 0; at < text->len;) {
        const uint8_t *line = text->ptr + at;
        const uint8_t *end = memchr(line, '\n', text->len - at);
        size_t bytes = end == NULL ? text->len - at : (size_t)(end - line);
        size_t from = 0, to = 0, filled = bytes;
        while (filled > 0 && (line[filled - 1] == ' ' || line[filled - 1] == '\r')) {
            filled--;
        }
        if (filled > 0 && !find_digits(line, filled, &from, &to)) {
            return false;
        }
        if (out != NULL) {
            memmove(out + len, line + from, to - from);
        }
        len += to - from;
        at += bytes + 1;
    }
    *ret_len = len;
    return len > 0;
}

void cli_strip_hex_dump(struct cli_bytes *text) {
    size_t len;
    if (each_line(text, NULL, &len)) {
        (void)each_line(text, text->ptr, &text->len);
    }
}
