/* See safe_text.h. */
#include "sim/base/safe_text.h"

#include "sim/base/memory.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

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
        if ((bytes[i] & 0xc0) != 0x80) {
            return 0;
        }
    }
    /* Overlong forms, surrogates and what lies above U+10FFFF. */
    bool bad = (bytes[0] == 0xe0 && bytes[1] < 0xa0) || (bytes[0] == 0xed && bytes[1] > 0x9f) ||
               (bytes[0] == 0xf0 && bytes[1] < 0x90) || (bytes[0] == 0xf4 && bytes[1] > 0x8f);
    return bad ? 0 : need;
}

/* `n` is the result of wg_utf8_length. */
static bool is_unsafe(const char *character, size_t n) {
    unsigned char c = (unsigned char)character[0];
    /* C1 controls are two bytes in UTF-8 and move cursors as well. */
    bool c1 = n == 2 && c == 0xc2 && (unsigned char)character[1] < 0xa0;
    return n == 0 || c1 || c < 0x20 || c == 0x7f;
}

/* Replaces each unsafe character with '?', except those of `blanks`, which are kept. */
static char *without_controls(const char *text, const char *blanks) {
    size_t len = strlen(text), used = 0;
    char *copy = sim_must_alloc(len + 1);
    for (size_t i = 0; i < len;) {
        size_t n = wg_utf8_length(text + i, len - i);
        if (is_unsafe(text + i, n) && strchr(blanks, text[i]) == NULL) {
            copy[used++] = '?';
        } else {
            memcpy(copy + used, text + i, n);
            used += n;
        }
        i += n == 0 ? 1 : n;
    }
    copy[used] = '\0';
    return copy;
}

char *wg_safe_copy(const char *text) {
    static const char blanks[] = "\t\n\r";
    char *copy = without_controls(text, blanks);
    for (char *at = strpbrk(copy, blanks); at != NULL; at = strpbrk(at, blanks)) {
        *at = ' ';
    }
    return copy;
}

/* The runner first trims the line, also of spaces outside ASCII. */
static void defuse_line(char *line, const char *end) {
    while (*line == ' ' || *line == '\t' || (unsigned char)*line >= 0x80) {
        line++;
    }
    if (strncmp(line, "::", 2) == 0 && isalpha((unsigned char)line[2]) &&
        memmem(line + 2, (size_t)(end - line - 2), "::", 2) != NULL) {
        line[0] = '?';
    }
}

void sim_defuse_workflow_commands(char *lines) {
    for (char *at = strstr(lines, "##["); at != NULL; at = strstr(at, "##[")) {
        at[1] = '?';
    }
    for (char *line = lines; *line != '\0';) {
        char *end = strchrnul(line, '\n');
        defuse_line(line, end);
        line = end + (*end == '\n');
    }
}

static void print(const char *text, const char *blanks, FILE *out) {
    char *safe = without_controls(text, blanks);
    sim_defuse_workflow_commands(safe);
    fputs(safe, out);
    free(safe);
}

void wg_print_safe(const char *text, FILE *out) { print(text, "", out); }

void sim_vprint_lines(FILE *out, const char *format, va_list args) {
    char *text = NULL;
    text = sim_must(vasprintf(&text, format, args) < 0 ? NULL : text);
    print(text, "\t\n", out);
    free(text);
}

void sim_print_lines(FILE *out, const char *format, ...) {
    va_list args;
    va_start(args, format);
    sim_vprint_lines(out, format, args);
    va_end(args);
}
