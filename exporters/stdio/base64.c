/* See base64.h. Exporters see nothing of the engine, so they cannot use that of its codec. */
#include "exporters/stdio/base64.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

static int value_of(char digit) {
    const char *at = memchr(digits, digit, sizeof digits - 1);
    return at == NULL ? -1 : (int)(at - digits);
}

static uint64_t without_padding(struct wg_exporter_str text) {
    uint64_t len = text.len;
    while (len > 0 && text.len - len < 2 && text.ptr[len - 1] == '=') {
        len--;
    }
    return len;
}

static char *zeroed(uint64_t len) {
    char *memory = sim_must(calloc(len + 1, 1));
    return memory;
}

bool stdio_is_base64(struct wg_exporter_str text) {
    uint64_t len = without_padding(text);
    for (uint64_t i = 0; i < len; i++) {
        if (value_of(text.ptr[i]) < 0) {
            return false;
        }
    }
    return text.len % 4 == 0;
}

char *stdio_base64_encode(struct wg_exporter_str bytes) {
    char *text = zeroed((bytes.len + 2) / 3 * 4), *to = text;
    for (uint64_t at = 0; at < bytes.len; at += 3) {
        uint32_t group = 0;
        for (uint64_t i = at; i < at + 3; i++) {
            group = group << 8 | (i < bytes.len ? (uint8_t)bytes.ptr[i] : 0u);
        }
        for (uint32_t i = 0; i < 4; i++) {
            *to++ = (char)(at + i <= bytes.len ? digits[group >> (18 - 6 * i) & 63] : '=');
        }
    }
    return text;
}

char *stdio_base64_decode(struct wg_exporter_str text, uint64_t *ret_len) {
    uint64_t len = without_padding(text);
    char *bytes = zeroed(len);
    uint32_t group = 0, bits = 0;
    *ret_len = 0;
    for (uint64_t i = 0; i < len; i++) {
        group = group << 6 | (uint32_t)value_of(text.ptr[i]);
        bits += 6;
        if (bits >= 8) {
            bits -= 8;
            bytes[(*ret_len)++] = (char)(group >> bits);
        }
    }
    return bytes;
}
