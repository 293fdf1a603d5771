/* See safe_text.h. */
#include "sim/base/safe_text.h"

#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

size_t wg_utf8_count(const char *text, size_t len) {
    size_t count = 0;
    for (size_t i = 0; i < len; i++) {
        count += !wg_utf8_continues(text[i]);
    }
    return count;
}

size_t wg_utf8_cut(const char *text, size_t len, size_t most) {
    if (len <= most) {
        return len;
    }
    /* A longer run of continuation bytes is no character. */
    for (int i = 0; i < 3 && most > 0 && wg_utf8_continues(text[most]); i++) {
        most--;
    }
    return most;
}

size_t wg_utf8_encode(uint32_t code, char *out) {
    static const uint8_t leads[] = {0, 0xc0, 0xe0, 0xf0};
    size_t more = (size_t)(code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
    out[0] = (char)(leads[more] | code >> 6 * more);
    for (size_t i = 1; i <= more; i++) {
        out[i] = (char)(0x80 | (code >> 6 * (more - i) & 0x3f));
    }
    return more + 1;
}

uint32_t wg_utf8_decode(const char *character, size_t n) {
    uint32_t code = (unsigned char)character[0] & (n == 1 ? 0xffu : 0x7fu >> n);
    for (size_t i = 1; i < n; i++) {
        code = code << 6 | ((unsigned char)character[i] & 0x3fu);
    }
    return code;
}

size_t wg_utf8_length(const char *text, size_t len) {
    const unsigned char *bytes = (const unsigned char *)text;
    if (len == 0 || bytes[0] < 0x80) {
        return len == 0 ? 0 : 1;
    }
    size_t need = bytes[0] >= 0xf0 ? 4 : (bytes[0] >= 0xe0 ? 3 : 2);
    if (bytes[0] < 0xc2 || bytes[0] > 0xf4 || need > len) {
        return 0;
    }
    for (size_t i = 1; i < need; i++) {
        if (!wg_utf8_continues(text[i])) {
            return 0;
        }
    }
    /* Overlong forms, surrogates and what lies above U+10FFFF. */
    bool bad = (bytes[0] == 0xe0 && bytes[1] < 0xa0) || (bytes[0] == 0xed && bytes[1] > 0x9f) ||
               (bytes[0] == 0xf0 && bytes[1] < 0x90) || (bytes[0] == 0xf4 && bytes[1] > 0x8f);
    return bad ? 0 : need;
}

/* The embeddings, overrides and isolates: U+202A to U+202E, and U+2066 to U+2069. */
static bool sets_direction(const char *character) {
    unsigned char last = (unsigned char)character[2];
    return (memcmp(character, "\xe2\x80", 2) == 0 && last >= 0xaa && last <= 0xae) ||
           (memcmp(character, "\xe2\x81", 2) == 0 && last >= 0xa6 && last <= 0xa9);
}

bool wg_is_control(const char *character, size_t n) {
    unsigned char c = (unsigned char)character[0];
    /* C1 controls are two bytes in UTF-8 and move cursors as well. */
    bool c1 = n == 2 && c == 0xc2 && (unsigned char)character[1] < 0xa0;
    return n == 0 || c1 || (n == 3 && sets_direction(character)) || c < 0x20 || c == 0x7f;
}

bool wg_begins_log_command(const char *text) {
    static const char *const commands[] = {"##[", "##vso[", "##teamcity["};
    bool found = false;
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        found = found || strncasecmp(text, commands[i], strlen(commands[i])) == 0;
    }
    return found;
}

/* Tabs and line breaks become `blank`. */
static char *without_controls(const char *text, char blank) {
    size_t len = strlen(text), used = 0;
    char *copy = sim_must_alloc(len + 1);
    for (size_t i = 0; i < len;) {
        size_t n = wg_utf8_length(text + i, len - i);
        if (wg_is_control(text + i, n)) {
            copy[used++] = (char)(strchr("\t\n\r", text[i]) != NULL ? blank : '?');
        } else {
            memcpy(copy + used, text + i, n);
            used += n;
        }
        i += n == 0 ? 1 : n;
    }
    copy[used] = '\0';
    return copy;
}

char *wg_safe_copy(const char *text) { return without_controls(text, ' '); }

void wg_print_safe(const char *text, FILE *out) {
    char *safe = without_controls(text, '?');
    fputs(safe, out);
    free(safe);
}
