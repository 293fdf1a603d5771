/* Renders a summary as aligned, wrapped text that fits into a given number of lines. */
#include "reports/overview/overview.h"

#include "reports/phrase.h"
#include "reports/text.h"
#include "reports/verdict/untested.h"
#include "sim/base/safe_output.h"
#include "sim/base/safe_text.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"

#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define GAP 2u
#define LEAST_COLUMNS 40u
#define WIDEST_LABEL 14u   /* a wider one is not aligned with the others */
#define SHORTENED_LINES 3u /* of a long text, if the summary does not fit */
#define FIRST_OF_KIND 10000
#define ELLIPSIS " ..."
#define MORE_LABEL "more"
#define GREEN "\033[1;32m"
#define RED "\033[1;31m"
#define YELLOW "\033[1;33m"
#define RESET "\033[0m"

struct layout {
    const struct wg_overview *overview;
    const char *label; /* of the headline; NULL leaves the headline out */
    struct wg_overview_style style;
    bool *hidden;    /* for each row */
    bool shortens;   /* long texts */
    bool shortened;  /* any text, in the last rendering */
    size_t label_width, name_width, value_width;
    struct text out;
    size_t column;
    uint32_t lines; /* that `out` takes on the screen */
};

static size_t width_of(text_view text) { return wg_utf8_count(text.ptr, text.len); }

static size_t wider(size_t width, const char *text) {
    return width_of(text_of(text)) > width ? width_of(text_of(text)) : width;
}

static void put(struct layout *layout, text_view text) {
    text_put(&layout->out, text);
    layout->column += width_of(text);
}

static void pad(struct layout *layout, size_t column) {
    while (layout->column < column) {
        put(layout, text_of(" "));
    }
}

static void end_line(struct layout *layout) {
    size_t columns = layout->style.columns;
    layout->lines += layout->column == 0 ? 1 : (uint32_t)((layout->column - 1) / columns + 1);
    layout->column = 0;
    text_add(&layout->out, "\n");
}

static void put_safe(struct layout *layout, const char *text, const char *color) {
    bool colored = layout->style.color && color != NULL;
    char *safe = wg_safe_copy(text);
    text_add(&layout->out, colored ? color : "");
    put(layout, text_of(safe));
    text_add(&layout->out, colored ? RESET : "");
    free(safe);
}

/* The end of the word at `at`. Text between backticks is one word, unless it is very long. */
static const char *word_end(const char *at) {
    for (; *at != '\0' && *at != ' '; at++) {
        const char *closing = *at == '`' ? strchr(at + 1, '`') : NULL;
        at = closing != NULL && closing - at < 2 * WG_OVERVIEW_COLUMNS ? closing : at;
    }
    return at;
}

/* Continues the line with `text`, and indents further lines to the current column. */
static void put_wrapped(struct layout *layout, const char *text) {
    char *safe = wg_safe_copy(text);
    size_t indent = layout->column;
    uint32_t line = 1;
    bool shortens = layout->shortens && strstr(text, WG_UNTESTED_MARK) == NULL; /* it comes last */
    for (const char *at = safe; *at != '\0';) {
        const char *start = at + strspn(at, " "), *end = word_end(start);
        bool is_last = shortens && line == SHORTENED_LINES;
        size_t needed = width_of(text_between(at, end)) + (is_last ? strlen(ELLIPSIS) : 0);
        if (start == end) {
            break;
        }
        if (layout->column > indent && layout->column + needed > layout->style.columns) {
            if (is_last) {
                put(layout, text_of(ELLIPSIS));
                layout->shortened = true;
                break;
            }
            end_line(layout);
            pad(layout, indent);
            at = start;
            line++;
        }
        put(layout, text_between(at, end));
        at = end;
    }
    end_line(layout);
    free(safe);
}

static bool is_limit(const struct wg_overview_row *row) { return row->value[0] != '\0'; }

static void measure(struct layout *layout) {
    layout->label_width = layout->name_width = layout->value_width = 0;
    for (uint32_t i = 0; i < layout->overview->row_count; i++) {
        const struct wg_overview_row *row = &layout->overview->rows[i];
        const char *label = layout->hidden[i] ? MORE_LABEL : row->label;
        if (wider(0, label) <= WIDEST_LABEL) {
            layout->label_width = wider(layout->label_width, label);
        }
        if (!layout->hidden[i] && is_limit(row)) {
            layout->name_width = wider(layout->name_width, row->text);
            layout->value_width = wider(layout->value_width, row->value);
        }
    }
}

static void put_label(struct layout *layout, const char *label, const char *color) {
    pad(layout, GAP);
    put_safe(layout, label, color);
    pad(layout, GAP + layout->label_width);
    pad(layout, layout->column + GAP);
}

/* Limits form a table, if all of them fit on one line each. */
static bool limits_fit(const struct layout *layout) {
    size_t bound_width = 0;
    for (uint32_t i = 0; i < layout->overview->row_count; i++) {
        bound_width = wider(bound_width, layout->hidden[i] ? "" : layout->overview->rows[i].bound);
    }
    return layout->column + layout->name_width + GAP + layout->value_width + GAP + bound_width <=
           layout->style.columns;
}

static void put_row(struct layout *layout, const struct wg_overview_row *row) {
    static const char *const colors[WG_ROW_KINDS] = {[WG_ROW_LIMIT_HELD] = GREEN,
                                                     [WG_ROW_NOT_CHECKED] = YELLOW,
                                                     [WG_ROW_LIMIT_BROKEN] = RED,
                                                     [WG_ROW_FINDING] = RED};
    put_label(layout, row->label, colors[row->kind]);
    if (row->kind == WG_ROW_COMMAND || row->kind == WG_ROW_PAGE) {
        put_safe(layout, row->text, NULL);
        end_line(layout);
    } else if (is_limit(row) && limits_fit(layout)) {
        size_t value_column = layout->column + layout->name_width + GAP;
        put_safe(layout, row->text, NULL);
        pad(layout, value_column);
        put_safe(layout, row->value, NULL);
        pad(layout, row->bound[0] == '\0' ? 0 : value_column + layout->value_width + GAP);
        put_safe(layout, row->bound, NULL);
        end_line(layout);
    } else {
        char *text = wg_overview_row_text(row);
        put_wrapped(layout, text);
        free(text);
    }
}

/* Counts what is left out, most important first. */
static void put_omissions(struct layout *layout) {
    static const char *const nouns[WG_ROW_KINDS][2] = {
        {"figure", "figures"},
        {"limit that held", "limits that held"},
        {"hint", "hints"},
        {"step", "steps"},
        {"path", "paths"},
        {"command", "commands"},
        {"note on what was not checked", "notes on what was not checked"},
        {"broken limit", "broken limits"},
        {"finding", "findings"}};
    const struct wg_overview *overview = layout->overview;
    uint32_t counts[WG_ROW_KINDS] = {0}, tables = 0;
    struct wg_phrase text = {""};
    for (uint32_t i = 0; i < overview->row_count; i++) {
        const struct wg_overview_row *row = &overview->rows[i];
        *(row->describes_table ? &tables : &counts[row->kind]) += layout->hidden[i];
    }
    for (uint32_t kind = WG_ROW_KINDS; kind-- > 0;) {
        if (counts[kind] > 0) {
            wg_phrase_add(&text, "%s%s %s", text.text[0] == '\0' ? "" : ", ",
                          wg_count(counts[kind]).text, nouns[kind][counts[kind] > 1]);
        }
    }
    if (tables > 0) {
        wg_phrase_add(&text, "%sthe columns of %s", text.text[0] == '\0' ? "" : ", ",
                      wg_counted(tables, "table").text);
    }
    if (text.text[0] != '\0' || layout->shortened) {
        wg_phrase_add(&text, "%s: %s", text.text[0] == '\0' ? "the full text" : "",
                      overview->verbose_hint == NULL ? "add --verbose" : overview->verbose_hint);
        put_label(layout, MORE_LABEL, NULL);
        put_wrapped(layout, text.text);
    }
}

static void put_headline(struct layout *layout) {
    static const char *const colors[] = {GREEN, RED, RED, YELLOW, YELLOW};
    put_safe(layout, layout->label, colors[layout->overview->verdict]);
    pad(layout, layout->column + GAP);
    char *headline = wg_overview_headline(layout->overview);
    put_wrapped(layout, headline);
    free(headline);
}

static void lay_out(struct layout *layout) {
    const struct wg_overview *overview = layout->overview;
    layout->out.len = 0;
    layout->lines = 0;
    layout->shortened = false;
    measure(layout);
    if (layout->label != NULL) {
        put_headline(layout);
    }
    for (uint32_t i = 0; i < overview->row_count; i++) {
        if (!layout->hidden[i]) {
            put_row(layout, &overview->rows[i]);
        }
    }
    put_omissions(layout);
}

static void put_details(struct layout *layout) {
    for (uint32_t i = 0; i < layout->overview->detail_count; i++) {
        const struct wg_overview_detail *detail = &layout->overview->details[i];
        if (wg_overview_begins_section(layout->overview, i)) {
            end_line(layout);
            put_safe(layout, detail->section, NULL);
            end_line(layout);
        }
        pad(layout, GAP);
        put_safe(layout, detail->text, NULL);
        end_line(layout);
    }
    text_add(&layout->out, layout->overview->detail_count > 0 ? "\n" : "");
}

/* false if no row is left. */
static bool hide_least_important(struct layout *layout) {
    bool seen[WG_ROW_KINDS] = {[WG_ROW_FIGURE] = true};
    bool *least = NULL;
    int lowest = 0;
    for (uint32_t i = 0; i < layout->overview->row_count; i++) {
        const struct wg_overview_row *row = &layout->overview->rows[i];
        int priority = row->priority + (seen[row->kind] ? 0 : FIRST_OF_KIND);
        seen[row->kind] = true;
        if (!layout->hidden[i] && (least == NULL || priority <= lowest)) {
            least = &layout->hidden[i];
            lowest = priority;
        }
    }
    if (least != NULL) {
        *least = true;
    }
    return least != NULL;
}

static void fit(struct layout *layout, uint32_t lines) {
    /* Each row takes at least a line, so the surplus can be hidden without a layout. */
    for (uint32_t shown = layout->overview->row_count; shown > lines; shown--) {
        hide_least_important(layout);
    }
    for (lay_out(layout); layout->lines > lines; lay_out(layout)) {
        if (layout->shortens && !hide_least_important(layout)) {
            return;
        }
        layout->shortens = true;
    }
}

static char *rendered(const struct wg_overview *overview, const char *label,
                      struct wg_overview_style style) {
    struct layout layout = {.overview = overview,
                            .label = label,
                            .style = {.columns = WG_OVERVIEW_COLUMNS},
                            .hidden = sim_must_zeros(overview->row_count * sizeof(bool))};
    if (style.lines != WG_LINES_UNLIMITED) {
        fit(&layout, style.lines - 1);
    }
    layout.shortens = layout.shortened;
    layout.style = style;
    layout.style.columns = style.columns < LEAST_COLUMNS ? LEAST_COLUMNS : style.columns;
    lay_out(&layout);
    put_details(&layout);
    free(layout.hidden);
    return text_terminate(&layout.out);
}

struct wg_overview_style wg_overview_style_for(FILE *out, uint32_t lines) {
    struct winsize size;
    int fd = fileno(sim_output_raw(out));
    bool is_terminal = fd >= 0 && isatty(fd) == 1;
    bool has_size = is_terminal && ioctl(fd, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
    return (struct wg_overview_style){
        .columns = has_size ? size.ws_col : WG_OVERVIEW_COLUMNS,
        .color = is_terminal && sim_allows_color(),
        .lines = sim_is_verbose() ? WG_LINES_UNLIMITED : lines};
}

static void print_and_free(char *text, FILE *out) {
    sim_output_put_colored(text, out);
    free(text);
}

void wg_overview_render(const struct wg_overview *overview, struct wg_overview_style style,
                        FILE *out) {
    print_and_free(rendered(overview, wg_overview_label(overview), style), out);
}

void wg_overview_print_headline(const struct wg_overview *overview, const char *label, FILE *out) {
    struct wg_overview headline = *overview;
    headline.row_count = headline.detail_count = 0;
    print_and_free(rendered(&headline, label, wg_overview_style_for(out, WG_LINES_UNLIMITED)), out);
}

void wg_overview_print_rows(const struct wg_overview *overview, FILE *out) {
    print_and_free(rendered(overview, NULL, wg_overview_style_for(out, WG_LINES_UNLIMITED)), out);
}

void wg_overview_print(const struct wg_overview *overview, uint32_t lines, FILE *out) {
    wg_overview_render(overview, wg_overview_style_for(out, lines), out);
}

char *wg_overview_plain(const struct wg_overview *overview) {
    return rendered(overview, wg_overview_label(overview),
                    (struct wg_overview_style){.columns = UINT32_MAX});
}

char *wg_overview_into_plain(struct wg_overview overview) {
    char *text = wg_overview_plain(&overview);
    wg_overview_done(&overview);
    return text;
}
