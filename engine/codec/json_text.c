/* A growable text and what JSON needs to be appended to it. Text only grows by appending, so a
 * caller that fails half way cuts it back to the length it began with. */
#include "waggle/codec/json.h"

#include "waggle/codec/base64.h"

#include <string.h>

enum { LEAST_CAPACITY = 1024, BLOCK_BYTES = 32 };

void wg_text_free(struct wg_text *text) {
    wg_free(text->env, text->ptr, text->capacity);
    text->ptr = NULL;
    text->len = text->capacity = 0;
}

void wg_text_grow(struct wg_text *text, size_t needed) {
    size_t capacity = text->capacity < LEAST_CAPACITY ? LEAST_CAPACITY : text->capacity;
    while (capacity < needed) {
        capacity *= 2;
    }
    char *grown = wg_alloc(text->env, capacity);
    if (text->len > 0) {
        memcpy(grown, text->ptr, text->len);
    }
    wg_free(text->env, text->ptr, text->capacity);
    text->ptr = grown;
    text->capacity = capacity;
}

void wg_text_int(struct wg_text *text, int64_t number) {
    char digits[20];
    uint32_t at = sizeof digits;
    uint64_t rest = number < 0 ? 0 - (uint64_t)number : (uint64_t)number;
    static const char pairs[] = "00010203040506070809101112131415161718192021222324"
                                "25262728293031323334353637383940414243444546474849"
                                "50515253545556575859606162636465666768697071727374"
                                "75767778798081828384858687888990919293949596979899";
    for (; rest >= 100; rest /= 100) { /* keys have sixteen digits */
        at -= 2;
        memcpy(digits + at, pairs + 2 * (rest % 100), 2);
    }
    do {
        digits[--at] = (char)('0' + rest % 10);
        rest /= 10;
    } while (rest > 0);
    if (number < 0) {
        digits[--at] = '-';
    }
    wg_text_put(text, digits + at, sizeof digits - at);
}

static bool plain(uint8_t c) { return c >= 0x20 && c < 0x80 && c != '"' && c != '\\'; }

/* Eight characters at once: a byte is 0 exactly where (x - 1) & ~x has its top bit set, below the
 * first false alarm, and all that matters is whether there is one. */
static bool plain_word(uint64_t word) {
    const uint64_t ones = UINT64_C(0x0101010101010101);
    const uint64_t tops = UINT64_C(0x8080808080808080);
    uint64_t quote = word ^ (ones * '"');
    uint64_t backslash = word ^ (ones * '\\');
    uint64_t control = (word - ones * 0x20) & ~word;
    uint64_t special = ((quote - ones) & ~quote) | ((backslash - ones) & ~backslash) | control;
    return ((special | word) & tops) == 0;
}

/* The same for BLOCK_BYTES characters, which pays for large variables. As signed numbers, the bytes
 * of multi-byte characters are below 0x20 too. */
static inline bool plain_block(const void *chars) {
    typedef int8_t bytes16 __attribute__((vector_size(16)));
    bytes16 low, high;
    memcpy(&low, chars, sizeof low);
    memcpy(&high, (const char *)chars + sizeof low, sizeof high);
    bytes16 special = (low < 0x20) | (low == '"') | (low == '\\') | (high < 0x20) | (high == '"') |
                      (high == '\\');
    uint64_t words[2];
    memcpy(words, &special, sizeof words);
    return (words[0] | words[1]) == 0;
}

uint32_t wg_utf8_bytes(const uint8_t *p, size_t left) {
    uint32_t n = p[0] >= 0xf0 ? 4 : p[0] >= 0xe0 ? 3 : 2;
    if (p[0] < 0xc2 || p[0] > 0xf4 || left < n) {
        return 0;
    }
    for (uint32_t i = 1; i < n; i++) {
        if ((p[i] & 0xc0u) != 0x80u) {
            return 0;
        }
    }
    bool overlong = (p[0] == 0xe0 && p[1] < 0xa0) || (p[0] == 0xf0 && p[1] < 0x90);
    bool surrogate = p[0] == 0xed && p[1] >= 0xa0;
    bool too_large = p[0] == 0xf4 && p[1] >= 0x90;
    return overlong || surrogate || too_large ? 0 : n;
}

uint32_t wg_json_escape(uint8_t c, char out[WG_JSON_ESCAPE_MAX]) {
    static const char hex[] = "0123456789ABCDEF";
    static const char letters[] = {['\b'] = 'b', ['\t'] = 't', ['\n'] = 'n', ['\f'] = 'f',
                                   ['\r'] = 'r', ['"'] = '"',  ['\\'] = '\\'};
    if (c < sizeof letters && letters[c] != 0) {
        out[0] = '\\';
        out[1] = letters[c];
        return 2;
    }
    if (c >= 0x20) {
        out[0] = (char)c;
        return 1;
    }
    const char escape[] = {'\\', 'u', '0', '0', hex[c >> 4], hex[c & 15u]};
    memcpy(out, escape, sizeof escape);
    return sizeof escape;
}

/* One character that cannot be copied as it is; the bytes it took. */
static uint32_t put_special(struct wg_text *text, const uint8_t *p, size_t left) {
    if (*p < 0x80) {
        char escape[WG_JSON_ESCAPE_MAX];
        wg_text_put(text, escape, wg_json_escape(*p, escape));
        return 1;
    }
    uint32_t n = wg_utf8_bytes(p, left);
    if (n == 0) {
        wg_text_literal(text, "\xef\xbf\xbd");
        return 1;
    }
    wg_text_put(text, (const char *)p, n);
    return n;
}

/* Where the plain characters that begin at `at` end. */
static uint32_t plain_run(struct wg_bytes chars, uint32_t at) {
    while (chars.len - at >= BLOCK_BYTES && plain_block(chars.ptr + at)) {
        at += BLOCK_BYTES;
    }
    while (chars.len - at >= 8 && plain_word(wg_load_le(chars.ptr + at, 8))) {
        at += 8;
    }
    while (at < chars.len && plain(chars.ptr[at])) {
        at++;
    }
    return at;
}

/* Copies a short text of plain characters, as most names and values are. False for any other. */
static bool copy_short(char *out, struct wg_bytes chars) {
    bool is_plain = chars.len <= 2 * BLOCK_BYTES;
    for (uint32_t at = 0; chars.len < 8 && at < chars.len; at++) {
        is_plain &= plain(chars.ptr[at]);
        out[at] = (char)chars.ptr[at];
    }
    for (uint32_t at = 0; chars.len >= 8 && is_plain && at < chars.len; at += 8) {
        uint32_t from = at + 8 < chars.len ? at : chars.len - 8; /* the last word overlaps */
        is_plain = plain_word(wg_load_le(chars.ptr + from, 8));
        memcpy(out + from, chars.ptr + from, 8);
    }
    return is_plain;
}

__attribute__((noinline)) static void put_any_string(struct wg_text *text, struct wg_bytes chars) {
    wg_text_literal(text, "\"");
    uint32_t at = 0;
    while (at < chars.len) {
        uint32_t run = plain_run(chars, at);
        if (run > at) {
            wg_text_put(text, (const char *)chars.ptr + at, run - at);
        }
        at = run;
        if (at < chars.len) {
            at += put_special(text, chars.ptr + at, chars.len - at);
        }
    }
    wg_text_literal(text, "\"");
}

void wg_text_string(struct wg_text *text, struct wg_bytes chars) {
    char *out = wg_text_room(text, (size_t)chars.len + 2); /* what it mostly takes, at once */
    if (copy_short(out + 1, chars)) {
        out[0] = out[chars.len + 1] = '"';
        text->len += chars.len + 2;
    } else {
        put_any_string(text, chars);
    }
}

void wg_text_base64(struct wg_text *text, struct wg_bytes bytes) {
    char *out = wg_text_room(text, wg_base64_length(bytes.len, WG_BASE64_STANDARD) + 2);
    size_t len = wg_base64_encode(out + 1, bytes.ptr, bytes.len, WG_BASE64_STANDARD);
    out[0] = out[len + 1] = '"';
    text->len += len + 2;
}

static size_t count_specials(const char *chars, size_t len) {
    size_t specials = 0;
    for (size_t at = 0; at < len; at += BLOCK_BYTES) {
        size_t part = len - at < BLOCK_BYTES ? len - at : BLOCK_BYTES;
        if (part == BLOCK_BYTES && plain_block(chars + at)) {
            continue;
        }
        for (size_t i = at; i < at + part; i++) {
            specials += chars[i] == '"' || chars[i] == '\\';
        }
    }
    return specials;
}

/* JSON text holds no control characters, so only quotes and backslashes need an escape. */
void wg_text_quote(struct wg_text *text, size_t start) {
    size_t specials = count_specials(text->ptr + start, text->len - start);
    wg_text_room(text, specials + 2);
    char *chars = text->ptr;
    size_t from = text->len;
    size_t to = text->len + specials + 2;
    text->len = to;
    chars[--to] = '"';
    while (from > start) {
        size_t plain_from = from;
        while (plain_from - start >= BLOCK_BYTES && plain_block(chars + plain_from - BLOCK_BYTES)) {
            plain_from -= BLOCK_BYTES;
        }
        if (plain_from < from) {
            to -= from - plain_from;
            memmove(chars + to, chars + plain_from, from - plain_from);
            from = plain_from;
        }
        for (size_t left = BLOCK_BYTES; left > 0 && from > start; left--) {
            char c = chars[--from];
            chars[--to] = c;
            if (c == '"' || c == '\\') {
                chars[--to] = '\\';
            }
        }
    }
    chars[start] = '"';
}
