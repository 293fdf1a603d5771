/* The summary of a command's result, as plain data. It is built once and rendered by every format,
 * so that the formats cannot disagree.
 *
 *   FAILED  prod: 2 of 3 seeds broke a limit                 verdict, subject, answer
 *     FAIL    delivered again  1,144  limit 1,000 (a.yaml:9) label, text, value, bound
 *     repeat  waggle replay a.yaml --seed 7                  label, text
 *
 *   Figures of prod                                          section
 *     delivered again: mine 2,132; all due to failover       detail
 */
#ifndef WG_REPORTS_OVERVIEW_H
#define WG_REPORTS_OVERVIEW_H

#include <stdint.h>
#include <stdio.h>

struct json_t;

enum wg_overview_verdict {
    WG_OVERVIEW_PASSED,
    WG_OVERVIEW_FAILED,
    WG_OVERVIEW_ERROR,
    WG_OVERVIEW_NOT_TESTED,
    WG_OVERVIEW_INCOMPLETE, /* nothing failed, but the evidence has a gap */
    WG_OVERVIEW_VERDICTS
};

/* In ascending order of importance. */
enum wg_row_kind {
    WG_ROW_FIGURE,
    WG_ROW_LIMIT_HELD,
    WG_ROW_ADVICE,
    WG_ROW_STEP,    /* of a finding's story; its label is usually a time */
    WG_ROW_PAGE,    /* a path, or a command that opens a page; never wrapped */
    WG_ROW_COMMAND, /* never wrapped */
    WG_ROW_NOT_CHECKED,
    WG_ROW_LIMIT_BROKEN,
    WG_ROW_FINDING,
    WG_ROW_KINDS
};
/* The default priority of a kind. */
#define WG_ROW_PRIORITY(kind) (100 * ((int)(kind) + 1))

/* No string is NULL, and none is escaped. Text between backticks is not wrapped. */
struct wg_overview_row {
    enum wg_row_kind kind;
    char *label, *text;
    char *value, *bound; /* of a limit, whose name is `text`; otherwise empty */
    /* Rows that do not fit on the screen are left out, lowest priority and last row first. Apart
     * from figures, the first row of each kind outranks all other rows. */
    int priority;
    bool describes_table; /* a figure that is counted apart if it is left out */
};

/* A line that follows the rows if the user asks for it, usually with --verbose. It is never wrapped
 * or left out, and JSON has its facts in other fields. */
struct wg_overview_detail {
    char *section, *text;
};

/* All-zero is an empty summary of a pass. Owns its strings, except for `verbose_hint`. */
struct wg_overview {
    enum wg_overview_verdict verdict;
    char *subject, *answer; /* either may be NULL; the answer has no full stop */
    struct wg_overview_row *rows;
    uint32_t row_count;
    struct wg_overview_detail *details;
    uint32_t detail_count;
    char *section; /* of the details that are added next */
    const char *verbose_hint; /* how to see rows that were left out; NULL = "add --verbose" */
};

#define WG_PRINTF(at) __attribute__((format(printf, at, (at) + 1)))

void wg_overview_set_subject(struct wg_overview *overview, const char *format, ...) WG_PRINTF(2);
void wg_overview_set_answer(struct wg_overview *overview, const char *format, ...) WG_PRINTF(2);
/* Appends a row. The pointer is valid until the next row is added. */
struct wg_overview_row *wg_overview_add(struct wg_overview *overview, enum wg_row_kind kind,
                                        const char *label, const char *format, ...) WG_PRINTF(4);
/* Appends a step of a story, labelled with its time: "5.919 s", or "8:46.120" after a minute. */
struct wg_overview_row *wg_overview_add_step(struct wg_overview *overview, int64_t at_ns,
                                             const char *format, ...) WG_PRINTF(3);
/* Appends a limit, such as "delivered again", "988 to 1,144 per run", "limit 5,000". */
struct wg_overview_row *wg_overview_add_limit(struct wg_overview *overview, bool held,
                                              const char *name, const char *value,
                                              const char *bound);
/* Names the section of the following details. One without details is not shown. */
void wg_overview_set_section(struct wg_overview *overview, const char *format, ...) WG_PRINTF(2);
void wg_overview_add_detail(struct wg_overview *overview, const char *format, ...) WG_PRINTF(2);
/* Adds "label: text", unless `text` is NULL or empty, or the headline or a row contains it. */
void wg_overview_add_if_new(struct wg_overview *overview, const char *label, const char *text);
/* Whether that detail is the first of its section. */
bool wg_overview_begins_section(const struct wg_overview *overview, uint32_t detail);
void wg_overview_remove(struct wg_overview *overview, uint32_t index);
void wg_overview_done(struct wg_overview *overview);

/* Such as "PASSED" or "NOT TESTED". */
const char *wg_overview_verdict_label(enum wg_overview_verdict verdict);
/* That of its verdict. */
const char *wg_overview_label(const struct wg_overview *overview);
/* "subject: answer". To be freed. */
char *wg_overview_headline(const struct wg_overview *overview);
/* The text of a row with its value and bound, without the label. To be freed. */
char *wg_overview_row_text(const struct wg_overview_row *row);
/* { verdict, subject, answer, rows: [{ kind, label, text, value?, bound? }] }; a new reference. */
struct json_t *wg_overview_json(const struct wg_overview *overview);

/* Lines that a summary may take at WG_OVERVIEW_COLUMNS, including the caller's closing line. */
enum {
    WG_LINES_UNLIMITED = 0,
    WG_LINES_PASS = 13,
    WG_LINES_FAILURE = 17,
    WG_LINES_CARD_PASS = 16,
    WG_LINES_STORY = 24 /* a failed card or replay */
};
#define WG_OVERVIEW_COLUMNS 100

struct wg_overview_style {
    uint32_t columns;
    bool color;
    /* Which rows fit is decided at WG_OVERVIEW_COLUMNS, so every terminal shows the same rows. One
     * line counts those that are left out. */
    uint32_t lines;
};

/* The style for `out`: a terminal's width and colours, and no limit on lines with --verbose. */
struct wg_overview_style wg_overview_style_for(FILE *out, uint32_t lines);
void wg_overview_render(const struct wg_overview *overview, struct wg_overview_style style,
                        FILE *out);
/* Renders in the style for `out`. The caller prints the closing line. */
void wg_overview_print(const struct wg_overview *overview, uint32_t lines, FILE *out);
/* All rows, unwrapped and without colours or control characters, as for JUnit XML. To be freed. */
char *wg_overview_plain(const struct wg_overview *overview);
/* The same; frees the summary. */
char *wg_overview_into_plain(struct wg_overview overview);
/* All rows, under a heading of this level. */
void wg_overview_markdown(const struct wg_overview *overview, uint32_t level, FILE *out);

/* For output that has a table after the headline. `label` replaces that of the verdict. */
void wg_overview_print_headline(const struct wg_overview *overview, const char *label, FILE *out);
void wg_overview_print_rows(const struct wg_overview *overview, FILE *out);
void wg_overview_markdown_rows(const struct wg_overview *overview, FILE *out);
void wg_overview_markdown_details(const struct wg_overview *overview, FILE *out);

#endif
