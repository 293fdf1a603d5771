/* What all pages are made of. A page is one file that asks for nothing and needs no script. */
#ifndef WG_REPORTS_HTML_HTML_H
#define WG_REPORTS_HTML_HTML_H

#include "reports/phrase.h"

#include <stdio.h>

/* As fprintf with %s, %u, %d, %f and %%, none with flags. The format is markup and the arguments
 * are text: each %s is escaped. %-s also shows what is between backticks as code, and so must not
 * be used in an attribute. %f has two decimals at most. */
void wg_html(FILE *out, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* With spaces behind numbers at which no line breaks, where a unit follows. */
struct wg_phrase wg_html_glued(const char *text);

void wg_html_begin(FILE *out, const char *title);
void wg_html_end(FILE *out, const char *footer);
/* A command or a file, ready to be copied. */
void wg_html_copy(FILE *out, const char *text);
/* Detail that is hidden until the reader opens it. */
void wg_html_fold(FILE *out, const char *title);
void wg_html_fold_or_open(FILE *out, const char *title, bool is_open);
void wg_html_fold_end(FILE *out);
/* One of the large numbers in <dl class="figures">. */
void wg_html_figure(FILE *out, const char *name, const char *value, const char *detail);

/* Begins the frame of a table, which the keyboard can scroll too. */
#define WG_HTML_SCROLLER "<div class=\"table\" tabindex=\"0\">"

/* Headings are separated by '|'. One that begins with '>' is of numbers. */
struct wg_html_table {
    FILE *out;
    const char *headings;
};
struct wg_html_table wg_html_table(FILE *out, const char *headings);
/* A cell for each heading. A note that is not NULL goes below them, over the whole width. */
void wg_html_row(const struct wg_html_table *table, const struct wg_phrase *cells,
                 const char *note);
/* `left_out`: rows for which there was no room. */
void wg_html_table_end(const struct wg_html_table *table, uint64_t left_out);

#endif
