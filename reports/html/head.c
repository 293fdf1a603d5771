/* Writes the question, the answer, the setup and the rows of the summary, in this order. */
#include "reports/html/head.h"

#include "reports/html/compare_page.h"
#include "reports/html/html.h"
#include "reports/html/overview.h"
#include "reports/html/setup.h"
#include "reports/overview/overview_runs.h"
#include "reports/findings/replay_line.h"

#include <string.h>

struct wg_overview wg_page_overview(const struct wg_page *page) {
    return wg_overview_of_runs(&(struct wg_report){
        .runs = page->runs.all, .run_count = page->runs.count, .unmet = page->unmet});
}

static void put_subject(const struct wg_overview *overview, struct wg_runs runs, FILE *out) {
    struct wg_report_totals totals =
        wg_report_count(&(struct wg_report){.runs = runs.all, .run_count = runs.count});
    if (overview->subject == NULL) {
        return;
    }
    wg_html(out, "<p class=\"meta\">%s", overview->subject);
    if (runs.count == 1) {
        wg_html(out, " · %s of cluster time", wg_span(runs.all->sim_ns).text);
    } else if (totals.failed + totals.errors > 0) {
        fputs(" failed", out); /* "prod, 2 of 3 seeds" */
    }
    fputs("</p>\n", out);
}

/* The run that describes the scenario of all runs; NULL if they have different scenarios. A run
 * that crashed has no question. */
static const struct wg_run_result *representative(struct wg_runs runs) {
    if (runs.count == 0 || wg_runs_of(runs, runs.all->scenario).count < runs.count ||
        (runs.count > 1 && runs.all->drawn)) {
        return NULL;
    }
    for (uint32_t i = 0; i < runs.count; i++) {
        if (runs.all[i].question != NULL) {
            return &runs.all[i];
        }
    }
    return runs.all;
}

static bool mentions(const struct wg_overview *overview, const char *text) {
    for (uint32_t i = 0; i < overview->row_count; i++) {
        if (strstr(overview->rows[i].text, text) != NULL) {
            return true;
        }
    }
    return false;
}

void wg_put_head(const struct wg_page *page, const struct wg_overview *overview, FILE *out) {
    const struct wg_run_result *run = representative(page->runs);
    const char *subject = overview->subject;
    wg_html_begin(out, wg_phrase("%s%s%s", wg_overview_label(overview),
                                 subject == NULL ? "" : " ", subject == NULL ? "" : subject)
                           .text);
    if (page->comparison_count > 0) {
        wg_put_comparisons(page, out);
    }
    put_subject(overview, page->runs, out);
    if (run != NULL && run->question != NULL) {
        wg_html(out, "<p class=\"question\">%-s</p>\n", run->question);
    }
    wg_html_overview_headline(overview, page->comparison_count > 0 ? "h2" : "h1", out);
    if (page->comparison_count == 0) {
        wg_put_setup(page, "", out);
    }
    wg_html_overview_rows(overview, out);
    if (mentions(overview, WG_ANSWERS_OPTION WG_STORED_ANSWERS)) {
        fputs("<p><small>The recording is in the run directory.</small></p>\n", out);
    }
}
