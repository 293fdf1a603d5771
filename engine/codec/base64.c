/* See base64.h. */
#include "waggle/codec/base64.h"

#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

static const char alphabets[2][65] = {ALPHANUMERIC "+/", ALPHANUMERIC "-_"};

size_t wg_base64_encode(char *out, const void *bytes, size_t len, enum wg_base64_form form) {
    const char *alphabet = alphabets[form];
    const uint8_t *from = bytes;
    char *to = out;
    for (; len >= 3; len -= 3, from += 3) {
        uint32_t bits = (uint32_t)from[0] << 16 | (uint32_t)from[1] << 8 | from[2];
        *to++ = alphabet[bits >> 18];
        *to++ = alphabet[bits >> 12 & 63];
        *to++ = alphabet[bits >> 6 & 63];
        *to++ = alphabet[bits & 63];
    }
    for (size_t i = 0; len > 0 && i < wg_base64_length(len, form); i++) {
        uint32_t bits = (uint32_t)from[0] << 16 | (len == 2 ? (uint32_t)from[1] << 8 : 0);
        *to++ = (char)(i <= len ? alphabet[bits >> (18 - 6 * i) & 63] : '=');
    }
    return (size_t)(to - out);
}

static int digit_value(char c, const char *alphabet) {
    return c >= 'A' && c <= 'Z'   ? c - 'A'
           : c >= 'a' && c <= 'z' ? c - 'a' + 26
           : c >= '0' && c <= '9' ? c - '0' + 52
           : c == alphabet[62]    ? 62
           : c == alphabet[63]    ? 63
                                  : -1;
}

int64_t wg_base64_decode(uint8_t *out, const void *text, size_t len, enum wg_base64_form form) {
    const char *digits = text;
    if (form == WG_BASE64_URL ? len % 4 == 1 : len % 4 != 0) {
        return -1;
    }
    if (form == WG_BASE64_STANDARD && len > 0 && digits[len - 1] == '=') {
        len -= digits[len - 2] == '=' ? 2 : 1;
    }
    uint32_t bits = 0;
    for (size_t i = 0; i < len; i++) {
        int value = digit_value(digits[i], alphabets[form]);
        if (value < 0) {
            return -1;
        }
        bits = bits << 6 | (uint32_t)value;
        if (out != NULL && i % 4 != 0) { /* each digit but the first of a group completes a byte */
            out[i - i / 4 - 1] = (uint8_t)(bits >> (6 - 2 * (i % 4)));
        }
    }
    return (int64_t)(len * 3 / 4);
}
