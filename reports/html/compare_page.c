/* See compare_page.h. Both show the answer, the table, plots and notes, in this order. */
#include "reports/html/compare_page.h"

#include "reports/compare/comparison.h"
#include "reports/compare/folded.h"
#include "reports/compare/variation.h"
#include "reports/compare/variation_moments.h"
#include "reports/html/html.h"
#include "reports/html/moment_plot.h"
#include "reports/html/overview.h"
#include "reports/html/series_plot.h"
#include "reports/html/setup.h"
#include "reports/overview/overview_parts.h"
#include "sim/base/memory.h"

#include <stdlib.h>

#define TABLE_WIDTH 160 /* characters; cells have two lines here */
#define OPEN_PLOTS 4u

/* On a phone, a stacked table shows each row as a list, with the headings as labels. */
static void put_table(const struct wg_grid *grid, bool is_stacked, FILE *out) {
    static const char *const classes[] = {"", "good", "bad"};
    if (grid->cell_count == 0) {
        return;
    }
    wg_html(out, WG_HTML_SCROLLER "<table class=\"grid%s\">", is_stacked ? " stacked" : "");
    uint32_t i = 0;
    for (; i < grid->cell_count && (i % grid->columns != 0 || ftell(out) < WG_PAGE_ROOM); i++) {
        const struct wg_cell *cell = &grid->cells[i];
        fputs(i % grid->columns == 0 ? "<tr>" : "", out);
        const char *tag = i < grid->columns ? "th" : "td";
        wg_html(out, "<%s class=\"%s\"", tag, classes[cell->tone]);
        if (is_stacked && i >= grid->columns) {
            wg_html(out, " data-label=\"%s\"", grid->cells[i % grid->columns].text);
        }
        wg_html(out, ">%s <small>%s</small>", cell->text, cell->detail);
        if (cell->broken > 0) {
            wg_html(out, "<small class=\"bad\">limit missed in %s</small>",
                    wg_counted(cell->broken, "run").text);
        }
        wg_html(out, "</%s>", tag);
        fputs((i + 1) % grid->columns == 0 ? "</tr>\n" : "", out);
    }
    wg_html_table_end(&(struct wg_html_table){out, ""}, (grid->cell_count - i) / grid->columns);
}

static void put_headline(const struct wg_grid *grid, const char *question, FILE *out) {
    wg_html(out, "<p class=\"meta\">%s</p>\n", grid->notes.subject);
    if (question != NULL) {
        wg_html(out, "<p class=\"question\">%-s</p>\n", question);
    }
    wg_html(out, "<h1>%-s.</h1>\n", wg_sentence(grid->notes.answer).text);
}

/* The columns from `first` to before `end`, as far as the page's size allows. */
static void put_plots(const struct wg_variation *variation, uint32_t first, uint32_t end,
                      FILE *out) {
    struct wg_phrase *labels = sim_must_zeros(variation->row_count * sizeof *labels);
    for (uint32_t row = 0; row < variation->row_count; row++) {
        labels[row] = wg_variation_label(variation, row);
    }
    fputs("<div class=\"plots\">\n", out);
    uint32_t shown = first;
    for (long size = 0; shown < end && ftell(out) + 2 * size < WG_PAGE_ROOM;) {
        const struct wg_series *series = variation->columns[shown++].series;
        long start = ftell(out);
        wg_series_plot(series, series->label.text, labels, variation->row_count, out);
        size = ftell(out) - start;
    }
    fputs("</div>\n", out);
    if (shown < end) {
        wg_html(out, "<p><small>For %s, see <code>results.json</code>.</small></p>\n",
                wg_counted(end - shown, "more figure").text);
    }
    free(labels);
}

void wg_variation_page(const struct wg_page *page, FILE *out) {
    struct wg_report all = {.runs = page->runs.all,
                            .run_count = page->runs.count,
                            .unmet = page->unmet,
                            .variation = page->variation};
    struct wg_report report = wg_fold_times(&all);
    struct wg_variation variation = wg_variation_of(&report);
    struct wg_grid grid = wg_variation_grid(&variation, TABLE_WIDTH, "see the plots");
    const struct wg_run_result *example = wg_first_completed(&report);
    wg_html_begin(out, wg_phrase("%s %s", grid.label, grid.notes.subject).text);
    put_headline(&grid, example->question, out);
    wg_put_setup(page, "", out);
    put_table(&grid, false, out);
    wg_put_variation_moment_plots(&variation, out);
    uint32_t open = variation.limit_count > OPEN_PLOTS ? variation.limit_count : OPEN_PLOTS;
    open = open < variation.column_count ? open : variation.column_count;
    if (open > 0) {
        fputs(wg_variation_timed_figure(&variation) != NULL ? "<h2>Over all moments</h2>\n" : "",
              out);
        wg_series_plot_key(out);
        put_plots(&variation, 0, open, out);
    }
    char *command = wg_page_command(page, example->scenario, NULL);
    wg_overview_add(&grid.notes, WG_ROW_ADVICE, "timelines",
                    "for the page of one row, run a command such as `%s`%s", command,
                    wg_page_command_place(page));
    free(command);
    wg_html_overview_rows(&grid.notes, out);
    if (open < variation.column_count) {
        wg_html_fold(out, "Plots of the other figures that changed");
        put_plots(&variation, open, variation.column_count, out);
        wg_html_fold_end(out);
    }
    wg_grid_done(&grid);
    wg_variation_done(&variation);
    wg_folded_done(&report, &all);
}

void wg_put_grid(const struct wg_grid *grid, const char *setup, FILE *out) {
    put_headline(grid, NULL, out);
    wg_html(out, "<p class=\"setup\">%s</p>\n", setup);
    put_table(grid, true, out);
}

static void put_changes(const struct wg_comparison *comparison, FILE *out) {
    static const struct wg_phrase labels[] = {{"before"}, {"after"}};
    uint32_t shown = 0;
    while (shown < comparison->figure_count && shown < OPEN_PLOTS &&
           comparison->figures[shown].kind != WG_CHANGE_NONE) {
        const struct wg_figure_change *change = &comparison->figures[shown];
        struct wg_phrase title = change->series->label;
        if (comparison->pair_count > 1) {
            wg_phrase_add(&title, " in %s", change->pair->name);
        }
        if (shown++ == 0) {
            wg_series_plot_key(out);
            fputs("<div class=\"plots\">\n", out);
        }
        wg_series_plot(change->series, title.text, labels, 2, out);
    }
    fputs(shown > 0 ? "</div>\n" : "", out);
}

static void put_sides(const struct wg_page *page, uint32_t number, FILE *out) {
    wg_html(out, "<p class=\"setup\">Before: <code>%s</code>. After: <code>%s</code>.",
            page->comparisons[number].name, page->source);
    for (uint32_t i = 1; number == 0 && i < page->comparison_count; i++) {
        wg_html(out, "%s<a href=\"#earlier.%u\"><code>%s</code></a>%s",
                i == 1 ? " The later sweep is also compared with "
                       : wg_joint(i - 1, page->comparison_count - 1),
                i, page->comparisons[i].name, i + 1 == page->comparison_count ? "." : "");
    }
    fputs("</p>\n", out);
}

/* The first one has the page's headline. Without room, the others have only their own. */
static void put_comparison(const struct wg_page *page, uint32_t number, FILE *out) {
    const struct wg_page_comparison *own = &page->comparisons[number];
    struct wg_grid grid = wg_comparison_grid(own->comparison, false);
    if (number == 0) {
        put_headline(&grid, NULL, out);
    } else {
        wg_html(out, "<p class=\"later\" id=\"earlier.%u\">Compared with %s</p>\n<h2>%-s.</h2>\n",
                number, own->name, wg_sentence(grid.notes.answer).text);
    }
    put_sides(page, number, out);
    if (number == 0) {
        wg_put_setup(page, "The later sweep", out);
    }
    if (ftell(out) < WG_PAGE_ROOM) {
        put_table(&grid, false, out);
        put_changes(own->comparison, out);
        wg_html_overview_rows(&grid.notes, out);
    }
    wg_grid_done(&grid);
}

void wg_put_comparisons(const struct wg_page *page, FILE *out) {
    for (uint32_t i = 0; i < page->comparison_count; i++) {
        put_comparison(page, i, out);
    }
    wg_html(out, "<p class=\"later\">The later sweep, %s</p>\n", page->source);
}
