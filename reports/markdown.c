/* Escapes text for Markdown. */
#include "reports/markdown.h"

#include "reports/text.h"

#include <string.h>

#define MESSAGE_SHOWN 1000u

void wg_markdown_text(const char *text, FILE *out) {
    size_t len = text == NULL ? 0 : strlen(text);
    len = len < MESSAGE_SHOWN ? len : MESSAGE_SHOWN;
    for (size_t i = 0; i < len;) {
        size_t n = wg_utf8_length(text + i, len - i);
        unsigned char c = (unsigned char)text[i];
        if (n == 0) {
            fputs("\xef\xbf\xbd", out);
        } else if (c < 0x20 || c == 0x7f) {
            fputc(' ', out);
        } else if (c == '&' || c == '<' || c == '>' || c == '@') {
            fprintf(out, "&#%d;", c); /* @ would call people */
        } else if (strchr("\\`*_{}[]()#+!|~:", c) != NULL) {
            fprintf(out, "\\%c", c);
        } else {
            fwrite(text + i, 1, n, out);
        }
        i += n == 0 ? 1 : n;
    }
    fputs(text != NULL && text[len] != '\0' ? "..." : "", out);
}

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
