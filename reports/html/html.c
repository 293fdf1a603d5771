/* Escaping, the frame of a page, and tables. */
#include "reports/html/html.h"

#include "reports/text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_SHOWN 8000u
#define CODE_SPANS 20u /* in one text */
#define OPTION_UNBROKEN 24

static const char style[] = {
#embed "page.css"
    , 0};
static const char script[] = {
#embed "page.js"
    , 0};

/* Control characters, and those that turn the direction of the text around them. */
static bool is_control(const unsigned char *c, size_t len) {
    if (len == 3) {
        return c[0] == 0xe2 && ((c[1] == 0x80 && c[2] >= 0xaa && c[2] <= 0xae) ||
                                (c[1] == 0x81 && c[2] >= 0xa6 && c[2] <= 0xa9));
    }
    return (c[0] < 0x20 && c[0] != '\n' && c[0] != '\t') || c[0] == 0x7f ||
           (c[0] == 0xc2 && c[1] < 0xa0);
}

static void put_escaped(const char *text, size_t len, FILE *out) {
    size_t i = 0;
    while (i < len && i < TEXT_SHOWN) {
        size_t n = wg_utf8_length(text + i, len - i);
        if (n == 0 || is_control((const unsigned char *)text + i, n)) {
            fputs("\xef\xbf\xbd", out);
        } else if (strchr("&<>\"", text[i]) != NULL) {
            fprintf(out, "&#%d;", text[i]);
        } else {
            fwrite(text + i, 1, n, out);
        }
        i += n == 0 ? 1 : n;
    }
    fputs(i < len ? "…" : "", out);
}

static void put_prose(const char *text, FILE *out) {
    for (uint32_t i = 0; i < CODE_SPANS && strlen(text) <= TEXT_SHOWN; i++) {
        const char *open = strchr(text, '`'), *close = open == NULL ? NULL : strchr(open + 1, '`');
        if (close == NULL) {
            break;
        }
        put_escaped(text, (size_t)(open - text), out);
        fputs("<code>", out);
        put_escaped(open + 1, (size_t)(close - open - 1), out);
        fputs("</code>", out);
        text = close + 1;
    }
    put_escaped(text, strlen(text), out);
}

static void put_decimal(double value, FILE *out) {
    char text[320];
    int len = snprintf(text, sizeof text, "%.2f", value);
    len -= text[len - 1] != '0' ? 0 : text[len - 2] != '0' ? 1 : 3;
    fwrite(text, 1, (size_t)len, out);
}

void wg_html(FILE *out, const char *format, ...) {
    va_list args;
    va_start(args, format);
    for (const char *at = format; *at != '\0'; at++) {
        if (*at != '%' || *++at == '%') {
            fputc(*at, out);
        } else if (*at == 's') {
            const char *text = va_arg(args, const char *);
            put_escaped(text, text == NULL ? 0 : strlen(text), out);
        } else if (*at == '-' && at[1] == 's') {
            const char *text = va_arg(args, const char *);
            put_prose(text == NULL ? "" : text, out);
            at++;
        } else if (*at == 'u') {
            fprintf(out, "%u", va_arg(args, unsigned));
        } else if (*at == 'd') {
            fprintf(out, "%d", va_arg(args, int));
        } else if (*at == 'f') {
            put_decimal(va_arg(args, double), out);
        } else {
            abort();
        }
    }
    va_end(args);
}

struct wg_phrase wg_html_glued(const char *text) {
    struct wg_phrase glued = {""};
    for (const char *at = text; *at != '\0'; at++) {
        bool behind_number = *at == ' ' && at > text && at[-1] >= '0' && at[-1] <= '9';
        bool unit = behind_number && strspn(at + 1, "KMGTBimnush%") == strcspn(at + 1, " ,;");
        wg_phrase_add(&glued, unit ? "\u00a0" : "%c", *at);
    }
    return glued;
}

void wg_html_begin(FILE *out, const char *title) {
    wg_html(out,
            "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
            "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n"
            "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
            "style-src 'unsafe-inline'; script-src 'unsafe-inline'\">\n<title>%s</title>\n",
            title);
    fprintf(out, "<style>\n%s</style></head>\n<body><main>\n", style);
}

void wg_html_end(FILE *out, const char *footer) {
    wg_html(out, "<footer>%s</footer>\n</main>\n", footer);
    fprintf(out, "<script>\n%s</script></body></html>\n", script);
}

void wg_html_copy(FILE *out, const char *text) {
    fputs("<div class=\"copy\"><code>", out);
    /* Browsers would break a line behind the dashes of an option. */
    for (const char *option = strstr(text, "--"); option != NULL; option = strstr(text, "--")) {
        size_t len = strcspn(option, " \n");
        len = len < OPTION_UNBROKEN ? len : 2;
        put_escaped(text, (size_t)(option - text), out);
        wg_html(out, "<span>%s</span>", wg_phrase("%.*s", (int)len, option).text);
        text = option + len;
    }
    wg_html(out, "%s</code></div>\n", text);
}

void wg_html_fold_or_open(FILE *out, const char *title, bool is_open) {
    wg_html(out, "<details%s><summary>%s</summary>\n", is_open ? " open" : "", title);
}

void wg_html_fold(FILE *out, const char *title) { wg_html_fold_or_open(out, title, false); }

void wg_html_fold_end(FILE *out) { fputs("</details>\n", out); }

void wg_html_figure(FILE *out, const char *name, const char *value, const char *detail) {
    wg_html(out, "<div><dt>%s</dt><dd><b>%s</b>%s</dd></div>\n", name, value,
            wg_html_glued(detail).text);
}

/* Writes the cell of the first of the headings, with the heading itself if `text` is NULL. Returns
 * the other headings. */
static const char *put_cell(FILE *out, const char *headings, const char *text) {
    bool number = headings[0] == '>';
    const char *name = headings + number, *tag = text == NULL ? "th" : "td";
    size_t len = strcspn(name, "|");
    fprintf(out, "<%s%s>", tag, number ? " class=\"n\"" : "");
    if (text == NULL) {
        put_escaped(name, len, out);
    } else {
        put_prose(text, out);
    }
    fprintf(out, "</%s>", tag);
    return name + len + (name[len] == '|');
}

struct wg_html_table wg_html_table(FILE *out, const char *headings) {
    fputs(WG_HTML_SCROLLER "<table><thead><tr>", out);
    for (const char *rest = headings; *rest != '\0';) {
        rest = put_cell(out, rest, NULL);
    }
    fputs("</tr></thead><tbody>\n", out);
    return (struct wg_html_table){out, headings};
}

void wg_html_row(const struct wg_html_table *table, const struct wg_phrase *cells,
                 const char *note) {
    uint32_t count = 0;
    fputs(note == NULL ? "<tr>" : "<tr class=\"open\">", table->out);
    for (const char *rest = table->headings; *rest != '\0'; count++) {
        rest = put_cell(table->out, rest, cells[count].text);
    }
    if (note != NULL) {
        wg_html(table->out, "</tr><tr><td colspan=\"%u\"><small>%-s</small></td>", count, note);
    }
    fputs("</tr>\n", table->out);
}

void wg_html_table_end(const struct wg_html_table *table, uint64_t left_out) {
    fputs("</tbody></table></div>\n", table->out);
    if (left_out > 0) {
        wg_html(table->out, "<p><small>And %s more.</small></p>\n", wg_count(left_out).text);
    }
}
