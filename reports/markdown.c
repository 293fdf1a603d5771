/* Escapes text for Markdown. */
#include "reports/markdown.h"

#include "reports/text.h"

#include <string.h>

#define MESSAGE_SHOWN 1000u

/* The length of the code span at the start of `text`, with its backticks; 0 if there is none. One
 * that touches another backtick might not end where it seems to. */
static size_t code_span(const char *text, size_t len) {
    const char *end = text[0] == '`' ? memchr(text + 1, '`', len - 1) : NULL;
    return end == NULL || end == text + 1 || end[1] == '`' ? 0 : (size_t)(end - text) + 1;
}

static void put_escaped(const char *text, bool has_code, FILE *out) {
    size_t len = text == NULL ? 0 : strlen(text);
    len = len < MESSAGE_SHOWN ? len : MESSAGE_SHOWN;
    for (size_t i = 0, code_end = 0; i < len;) {
        if (has_code && i >= code_end && (i == 0 || text[i - 1] == ' ' || text[i - 1] == '(')) {
            code_end = i + code_span(text + i, len - i);
        }
        size_t n = wg_utf8_length(text + i, len - i);
        unsigned char c = (unsigned char)text[i];
        if (n == 0) {
            fputs("\xef\xbf\xbd", out);
        } else if (c < 0x20 || c == 0x7f) {
            fputc(' ', out);
        } else if (i >= code_end && strchr("&<>@", c) != NULL) {
            fprintf(out, "&#%d;", c); /* @ would call people */
        } else if (i >= code_end && strchr("\\`*_{}[]()#+!|~:", c) != NULL) {
            fprintf(out, "\\%c", c);
        } else {
            fwrite(text + i, 1, n, out);
        }
        i += n == 0 ? 1 : n;
    }
    fputs(text != NULL && text[len] != '\0' ? "..." : "", out);
}

void wg_markdown_text(const char *text, FILE *out) { put_escaped(text, false, out); }

void wg_markdown_prose(const char *text, FILE *out) { put_escaped(text, true, out); }

void wg_markdown_code(const char *text, FILE *out) {
    size_t longest = 2;
    for (const char *at = text; *at != '\0'; at++) {
        size_t ticks = strspn(at, "`");
        longest = ticks > longest ? ticks : longest;
        at += ticks > 0 ? ticks - 1 : 0;
    }
    for (size_t i = 0; i <= longest; i++) {
        fputc('`', out);
    }
    fputs("sh\n", out);
    wg_print_safe(text, out);
    fputc('\n', out);
    for (size_t i = 0; i <= longest; i++) {
        fputc('`', out);
    }
    fputs("\n", out);
}
