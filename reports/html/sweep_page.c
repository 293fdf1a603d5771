/* A sweep's page: its lists of failures and scenarios, and the choice of runs to show. */
#include "reports/html/sweep_page.h"

#include "reports/findings/advice.h"
#include "reports/findings/evidence.h"
#include "reports/html/head.h"
#include "reports/html/kinds.h"
#include "reports/html/moment_plot.h"
#include "reports/html/run_page.h"
#include "reports/html/tables.h"
#include "reports/html/usage.h"
#include "reports/result_parts.h"
#include "reports/verdict/run_notices.h"
#include "reports/verdict/run_verdict.h"
#include "sim/base/text.h"

#include <inttypes.h>
#include <stdlib.h>

#define KINDS_SHOWN 40u
#define SEEDS_SHOWN 100u
#define SCENARIOS_SHOWN 200u
#define ROOM_FOR_RUNS (WG_PAGE_ROOM * 3 / 2) /* beyond WG_PAGE_ROOM, each has only its summary */
#define RUNS_IN_FULL 3u /* and one of each further scenario that failed */

struct sweep {
    const struct wg_page *page;
    FILE *out;
    struct wg_kinds kinds;
    uint32_t scenarios, red;
    const struct wg_run_result *in_full[RUNS_IN_FULL + SCENARIOS_SHOWN];
    uint32_t in_full_count;
};

static bool is_in_full(const struct sweep *sweep, const struct wg_run_result *run) {
    bool found = false;
    for (uint32_t i = 0; i < sweep->in_full_count; i++) {
        found |= sweep->in_full[i] == run;
    }
    return found;
}

static void show_in_full(struct sweep *sweep, const struct wg_run_result *run) {
    if (!is_in_full(sweep, run) && sweep->in_full_count < RUNS_IN_FULL) {
        sweep->in_full[sweep->in_full_count++] = run;
    }
}

/* The first failure of each scenario of which none is shown yet. */
static void show_failing_scenarios(struct sweep *sweep) {
    struct wg_runs runs = sweep->page->runs, own;
    for (uint32_t i = 0; i < runs.count; i += own.count) {
        const struct wg_run_result *first = NULL;
        bool is_shown = false;
        own = wg_runs_of(runs, runs.all[i].scenario);
        WG_FOR_RUNS(run, own.all, own.count) {
            first = first == NULL && wg_run_is_red(run) ? run : first;
            is_shown = is_shown || (wg_run_is_red(run) && is_in_full(sweep, run));
        }
        if (first != NULL && !is_shown && sweep->in_full_count < RUNS_IN_FULL + SCENARIOS_SHOWN) {
            sweep->in_full[sweep->in_full_count++] = first;
        }
    }
}

/* One of each kind of failure comes before a second of any. */
static void show_further_failures(struct sweep *sweep) {
    for (uint32_t i = 0; i < sweep->kinds.count && sweep->kinds.all[i].seeds > 0; i++) {
        show_in_full(sweep, sweep->kinds.all[i].run);
    }
    struct wg_runs runs = sweep->page->runs;
    for (uint32_t i = 0; i < runs.count && sweep->in_full_count < RUNS_IN_FULL; i++) {
        if (wg_run_is_red(&runs.all[i])) {
            show_in_full(sweep, &runs.all[i]);
        }
    }
}

static struct wg_phrase anchor_of(const struct wg_run_result *run) {
    return wg_phrase("%s-%" PRIu64, run->scenario, run->seed);
}

static void show_if_named(struct sweep *sweep, const struct wg_overview_row *row) {
    struct wg_runs runs = sweep->page->runs;
    for (uint32_t i = 0; row->kind == WG_ROW_COMMAND && i < runs.count; i++) {
        if (runs.all[i].replay != NULL && strcmp(runs.all[i].replay, row->text) == 0) {
            show_in_full(sweep, &runs.all[i]);
            return;
        }
    }
}

/* In full: the runs whose commands or causes the summary gives, and other failures; without any,
 * the one with the most duplicates. */
static void survey(struct sweep *sweep, const struct wg_overview *overview) {
    struct wg_runs runs = sweep->page->runs;
    const struct wg_run_result *most = NULL;
    for (uint32_t i = 0; i < runs.count; i++) {
        const struct wg_run_result *run = wg_run_read(&runs.all[i]);
        sweep->scenarios += i == 0 || strcmp(run->scenario, run[-1].scenario) != 0;
        sweep->red += wg_run_is_red(run);
        if (run->verdict == WG_PASSED && (most == NULL || run->duplicates > most->duplicates)) {
            most = run;
        }
    }
    for (uint32_t i = 0; i < overview->row_count && sweep->in_full_count < RUNS_IN_FULL; i++) {
        show_if_named(sweep, &overview->rows[i]);
    }
    for (uint32_t i = 0; i < runs.count; i++) {
        if (json_object_get(json_array_get(runs.all[i].why, 0), "without") != NULL) {
            show_in_full(sweep, &runs.all[i]);
        }
    }
    if (sweep->in_full_count == 0 && sweep->kinds.count > 0 && sweep->kinds.all->seeds > 0) {
        show_in_full(sweep, sweep->kinds.all->run); /* its results have no command */
    }
    if (sweep->in_full_count == 0 && most != NULL) {
        show_in_full(sweep, most);
    }
    show_failing_scenarios(sweep);
    show_further_failures(sweep);
}

static void put_kinds(const struct sweep *sweep) {
    const struct wg_kind *most = sweep->kinds.all;
    uint32_t count = 0;
    for (; count < sweep->kinds.count && sweep->kinds.all[count].seeds > 0; count++) {
        most = sweep->kinds.all[count].seeds > most->seeds ? &sweep->kinds.all[count] : most;
    }
    if (count == 0) {
        return;
    }
    if (count == 1) {
        fputs("<h2>One kind of failure</h2>\n", sweep->out);
    } else {
        wg_html(sweep->out,
                "<h2>Most frequent failure: %s</h2>\n<p class=\"soft\">A seed can show several "
                "failures, because one can cause another.</p>\n",
                wg_kind_phrase(most).text);
    }
    if (most->violation != NULL && !wg_is_stall(most->violation)) { /* see its evidence */
        if (wg_finding_advice(most->run, most->violation)[0] != '\0') {
            wg_html(sweep->out, "<p>Next step: %-s</p>\n",
                    wg_finding_advice(most->run, most->violation));
        }
    }
    struct wg_html_table table = wg_html_table(
        sweep->out, sweep->page->before.count > 0
                        ? "Failure, and a seed that reproduces it|Blame|>Seeds|>Before"
                        : "Failure, and a seed that reproduces it|Blame|>Seeds");
    for (uint32_t i = 0; i < count && i < KINDS_SHOWN; i++) {
        const struct wg_kind *kind = &sweep->kinds.all[i];
        struct wg_phrase what =
            wg_phrase("%s%s", wg_kind_is_new(kind) ? "new: " : "", wg_kind_phrase(kind).text);
        struct wg_phrase cells[] = {
            wg_sentence(what.text), wg_blame_phrase(kind->violation), wg_count(kind->seeds),
            kind->of_before == 0 ? wg_phrase("not run") : wg_count(kind->seeds_before)};
        wg_html_row(&table, cells, kind->run->replay);
    }
    wg_html_table_end(&table, count > KINDS_SHOWN ? count - KINDS_SHOWN : 0);
}

/* The end of a run's item in the list of failures. */
static void put_ways_to(const struct sweep *sweep, const struct wg_run_result *run) {
    if (is_in_full(sweep, run)) {
        wg_html(sweep->out, " (<a href=\"#%s\">details</a>)", anchor_of(run).text);
    } else {
        char *command = wg_page_command(sweep->page, run->scenario, &run->seed);
        wg_html(sweep->out, "<code class=\"soft\">%s</code>", command);
        free(command);
    }
    wg_html(sweep->out, "<code class=\"soft\">%s</code></li>\n", run->replay);
}

static void put_red_seeds(const struct sweep *sweep) {
    struct wg_runs runs = sweep->page->runs;
    wg_html(sweep->out,
            "<h2>The %s%s that failed</h2>\n<ol class=\"seeds\">\n",
            sweep->red > SEEDS_SHOWN ? "first " : "",
            wg_counted(sweep->red > SEEDS_SHOWN ? SEEDS_SHOWN : sweep->red, "seed").text);
    for (uint32_t i = 0, shown = 0; i < runs.count && shown < SEEDS_SHOWN; i++) {
        const struct wg_run_result *run = wg_run_read(&runs.all[i]);
        if (wg_run_is_red(run)) {
            struct wg_kind kind = {.violation = wg_finding_of(run).violation};
            wg_html(sweep->out, "<li>%s%s", wg_sentence(wg_kind_phrase(&kind).text).text,
                    run->retries_alike < run->retries ? " (flaky)" : "");
            put_ways_to(sweep, run);
            shown++;
        }
    }
    fputs("</ol>\n", sweep->out);
    if (sweep->red > sweep->in_full_count) {
        wg_html(sweep->out,
                "<p class=\"soft\">To get the details of a run on a page of its own, run its "
                "<code>waggle report</code> command%s.</p>\n",
                wg_page_command_place(sweep->page));
    }
}

/* If the evidence has a gap, the note begins with it. */
static struct wg_phrase result_of(struct wg_runs runs, struct text *note) {
    struct wg_report report = {.runs = runs.all, .run_count = runs.count};
    struct wg_report_totals totals = wg_report_count(&report);
    if (totals.failed + totals.errors > 0) {
        return wg_phrase("%s of %s failed", wg_count(totals.failed + totals.errors).text,
                         wg_count(wg_runs_made(runs)).text);
    }
    struct wg_notices notices = wg_notices_of_report(&report);
    enum wg_overview_verdict verdict = wg_verdict_with(&report, &notices);
    const struct wg_notice *gap = wg_notices_first_gap(&notices);
    if (gap != NULL && gap->text[0] != '\0') {
        text_format(note, "%s: %s. ", wg_sentence(gap->label).text, gap->text);
    }
    wg_notices_done(&notices);
    return verdict == WG_OVERVIEW_PASSED
               ? wg_phrase("%s passed", wg_count(totals.passed).text)
               : wg_phrase("%s", verdict == WG_OVERVIEW_INCOMPLETE ? "incomplete" : "not tested");
}

static void put_scenario(const struct wg_html_table *table, struct wg_runs runs) {
    struct wg_summary summary = wg_summary_of(runs.all, runs.count);
    const struct wg_result_retention *log = summary.largest;
    struct text note = {0};
    struct wg_phrase result = result_of(runs, &note);
    for (uint32_t kind = 0; kind < WG_AVAILABILITY_FIGURES && summary.drawn == NULL; kind++) {
        const struct wg_distribution *all = &summary.availability.of[kind];
        if (all->worst.value > 0) {
            text_format(&note, "%s: %s%s. ", wg_sentence(all->title).text,
                        summary.runs > 1 && all->worst.known ? "up to " : "",
                        wg_worst_phrase(all).text);
        }
    }
    const struct wg_figure *figures = summary.figures.of;
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        if (figures[kind].value > 0) {
            text_format(&note, "%s%s. ",
                        wg_sentence(wg_summary_figure_line(&summary, kind).text).text,
                        summary.runs > 1 ? " (sum of all seeds)" : "");
        }
    }
    if (log != NULL && log->peak.known && !summary.exporters_vary) {
        text_format(&note, "Log: %s used, %s. ", wg_size(log->peak.used_bytes).text,
                    wg_holder_phrase(&log->peak).text);
    }
    if (summary.usage.full_runs > 0) {
        text_format(&note, "%s. ", wg_sentence(wg_usage_full_line(&summary.usage).text).text);
    }
    if (wg_usage_backlog_stands_out(&summary.usage)) {
        text_format(&note, "Exporter %s. ", wg_backlog_phrase(summary.usage.backlog).text);
    }
    const struct wg_growth *behind = wg_growth_first_behind(&summary.growth);
    if (behind != NULL) {
        text_format(&note, "%s. ", wg_sentence(wg_task_pace_line(behind).text).text);
    }
    if (summary.refusal != NULL) {
        text_format(&note, "%s", wg_sentence(wg_refusal_phrase(&summary).text).text);
    }
    struct wg_phrase cells[] = {wg_phrase("%s", summary.scenario),
                                result,
                                wg_figure_range(&summary, WG_FIGURE_DELIVERED_AGAIN),
                                wg_figure_range(&summary, WG_FIGURE_STORED_TWICE),
                                wg_figure_range(&summary, WG_FIGURE_SKIPPED),
                                wg_figure_range(&summary, WG_FIGURE_LOST),
                                log == NULL ? wg_phrase("unknown") : wg_size(log->log_bytes_peak)};
    wg_html_row(table, cells, text_terminate(&note));
    text_free(&note);
    wg_summary_done(&summary);
}

static void put_scenarios(const struct sweep *sweep) {
    struct wg_runs runs = sweep->page->runs;
    uint32_t shown = 0;
    wg_html_fold(sweep->out, "Results by scenario");
    fputs("<p class=\"soft\">The columns count the records of one run.</p>\n", sweep->out);
    struct wg_html_table table =
        wg_html_table(sweep->out, "Scenario|>Result|>Delivered again|>Stored twice|>Skipped|"
                                  ">Lost|>Largest log");
    for (uint32_t i = 0; i < runs.count && shown < SCENARIOS_SHOWN; shown++) {
        struct wg_runs own = wg_runs_of(runs, runs.all[i].scenario);
        put_scenario(&table, own);
        i += own.count;
    }
    wg_html_table_end(&table, sweep->scenarios - shown);
    wg_html_fold_end(sweep->out);
}

static void put_tables(const struct sweep *sweep, const struct wg_summary *summary) {
    wg_html_fold(sweep->out, "All figures");
    wg_put_figures(summary, 0, sweep->out);
    wg_put_repeats(summary, NULL, sweep->out);
    wg_put_latencies(summary, sweep->out);
    wg_put_usage_tables(&summary->usage, sweep->out);
    wg_put_growth_table(&summary->growth, sweep->out);
    wg_put_services(sweep->page->runs.all, sweep->page->runs.count, sweep->out);
    wg_html_fold_end(sweep->out);
}

static void put_runs(struct sweep *sweep) {
    uint32_t i = 0;
    for (; i < sweep->in_full_count && ftell(sweep->out) < ROOM_FOR_RUNS; i++) {
        const struct wg_run_result *run = sweep->in_full[i];
        const char *what = wg_run_is_red(run)    ? "A run that failed"
                           : run->why != NULL    ? "The worst run"
                           : run->duplicates > 0 ? "The run with the most duplicates"
                                                 : "One of the runs";
        bool is_main = i == 0 && sweep->scenarios == 1 && (sweep->red > 0 || !run->drawn);
        wg_html(sweep->out, "<details%s id=\"%s\"><summary>%s</summary>\n", is_main ? " open" : "",
                anchor_of(run).text,
                wg_phrase("%s: %s, seed %" PRIu64, what, run->scenario, run->seed).text);
        wg_run_article(sweep->page, run, is_main, sweep->out);
        wg_html_fold_end(sweep->out);
    }
    sweep->in_full_count = i; /* no link leads to the others */
}

void wg_sweep_page(const struct wg_page *page, FILE *out) {
    struct sweep sweep = {.page = page, .out = out, .kinds = wg_kinds_of(page)};
    struct wg_overview overview = wg_page_overview(page);
    survey(&sweep, &overview);
    /* Exporters of different scenarios have nothing in common but their names. */
    bool is_uniform = sweep.scenarios == 1 && !wg_has_drawn_exporters(page->runs.all);
    struct wg_summary summary = wg_summary_of(page->runs.all, is_uniform ? page->runs.count : 0);
    wg_put_head(page, &overview, out);
    wg_overview_done(&overview);
    wg_kinds_news(page, &sweep.kinds, out);
    if (!is_uniform && sweep.scenarios > 0) {
        put_scenarios(&sweep);
    }
    if (is_uniform) {
        wg_put_moment_plots(page->runs, out);
    }
    put_runs(&sweep);
    if (sweep.red > 0) {
        wg_html_fold(out, "All failures and their seeds");
        put_kinds(&sweep);
        put_red_seeds(&sweep);
        wg_html_fold_end(out);
    }
    wg_sweep_spread(page, sweep.scenarios, out);
    if (is_uniform && summary.runs > 0) {
        put_tables(&sweep, &summary);
    }
    wg_put_not_checked(page->runs.all, page->runs.count, out);
    wg_sweep_reached(page, out);
    wg_summary_done(&summary);
    free(sweep.kinds.all);
}
