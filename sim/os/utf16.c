/* See utf16.h. A half of a surrogate pair that stands alone becomes U+FFFD. */
#include "sim/os/utf16.h"

#include <stdlib.h>
#include <string.h>

enum { REPLACEMENT = 0xFFFD };

size_t cli_utf16_detect(struct cli_utf16 *utf16, const char *text, size_t len) {
    const uint8_t *bytes = (const uint8_t *)text;
    if (len >= 3 && memcmp(bytes, "\xEF\xBB\xBF", 3) == 0) {
        return 3;
    }
    bool little = len >= 2 && ((bytes[0] == 0xFF && bytes[1] == 0xFE) || bytes[1] == 0);
    bool big = len >= 2 && ((bytes[0] == 0xFE && bytes[1] == 0xFF) || bytes[0] == 0);
    utf16->on = little != big;
    utf16->big = big;
    return utf16->on && bytes[0] >= 0xFE ? 2 : 0;
}

void cli_utf16_push_back(struct cli_utf16 *utf16, const char *bytes, size_t len) {
    utf16->kept = malloc(len + 1);
    if (utf16->kept != NULL) {
        memcpy(utf16->kept, bytes, len);
        utf16->kept_len = len;
    }
}

/* One unit; -1 at the end. */
static int32_t next_unit(struct cli_utf16 *u, FILE *in) {
    int pair[2];
    for (int i = 0; i < 2; i++) {
        pair[i] = u->kept_at < u->kept_len ? u->kept[u->kept_at++] : getc_unlocked(in);
    }
    if (u->kept != NULL && u->kept_at == u->kept_len) {
        free(u->kept);
        u->kept = NULL;
    }
    if (pair[0] < 0 || pair[1] < 0) {
        return -1;
    }
    return u->big ? pair[0] << 8 | pair[1] : pair[1] << 8 | pair[0];
}

static size_t put_utf8(char *out, uint32_t c) {
    if (c < 0x80) {
        out[0] = (char)c;
        return 1;
    }
    size_t len = c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
    for (size_t i = len - 1; i > 0; i--, c >>= 6) {
        out[i] = (char)(0x80 | (c & 0x3F));
    }
    out[0] = (char)((0xF00 >> len & 0xF0) | c);
    return len;
}

size_t cli_utf16_read(struct cli_utf16 *u, FILE *in, char *out, size_t most) {
    size_t len = 0;
    while (most - len >= 8) {
        int32_t unit = next_unit(u, in);
        uint32_t high = u->high;
        u->high = 0;
        if (high != 0 && unit >= 0xDC00 && unit < 0xE000) {
            len += put_utf8(out + len,
                            0x10000 + ((high - 0xD800) << 10) + ((uint32_t)unit - 0xDC00));
            continue;
        }
        if (high != 0) {
            len += put_utf8(out + len, REPLACEMENT);
        }
        if (unit < 0) {
            break;
        }
        if (unit >= 0xD800 && unit < 0xDC00) {
            u->high = (uint32_t)unit;
        } else {
            len += put_utf8(out + len,
                            unit >= 0xDC00 && unit < 0xE000 ? REPLACEMENT : (uint32_t)unit);
        }
    }
    return len;
}
