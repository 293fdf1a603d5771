/* The report in a terminal: the lists that were asked for, the summary, and the closing line. */
#include "reports/compare/variation.h"
#include "reports/overview/details.h"
#include "reports/overview/overview_runs.h"
#include "reports/report_coverage.h"
#include "reports/report.h"
#include "reports/report_table.h"
#include "reports/verdict/sinks.h"
#include "reports/verdict/steps.h"
#include "sim/base/verbose.h"

#include <string.h>

static void widen(int *widths, const struct wg_table_row *row) {
    for (uint32_t column = 0; column < WG_TABLE_COLUMNS; column++) {
        int length = (int)strlen(row->cells[column]);
        widths[column] = length > widths[column] ? length : widths[column];
    }
}

/* Names and verdicts to the left, numbers to the right. */
static void print_row(const int *widths, const struct wg_table_row *row, FILE *out) {
    for (uint32_t column = 0; column < WG_TABLE_COLUMNS; column++) {
        bool left = column == 0 || column == 2;
        fprintf(out, left ? "%s%-*s" : "%s%*s", column == 0 ? "" : "  ", widths[column],
                row->cells[column]);
    }
    fputc('\n', out);
}

static void print_table(const struct wg_report *report, FILE *out) {
    struct wg_table_row head;
    int widths[WG_TABLE_COLUMNS] = {0};
    for (uint32_t column = 0; column < WG_TABLE_COLUMNS; column++) {
        snprintf(head.cells[column], WG_TABLE_CELL, "%s", wg_table_heading(column));
    }
    widen(widths, &head);
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        struct wg_table_row row = wg_table_row_at(report, i);
        widen(widths, &row);
    }
    print_row(widths, &head, out);
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        struct wg_table_row row = wg_table_row_at(report, i);
        print_row(widths, &row, out);
    }
}

static void add_requested_details(struct wg_overview *overview, const struct wg_report *report) {
    if (sim_is_verbose()) {
        wg_add_details_for_terminal(overview, report);
        return;
    }
    if (report->lists_limits) {
        wg_add_step_details(overview, report->runs, report->run_count);
        wg_add_unseen_sink_details(overview, report);
    }
    if (report->lists_limits || report->shows_reached) {
        wg_add_limit_details(overview, report);
    }
}

static void print_overview(const struct wg_overview *overview, uint32_t lines_of_failure,
                           FILE *out) {
    bool has_failed =
        overview->verdict == WG_OVERVIEW_FAILED || overview->verdict == WG_OVERVIEW_ERROR;
    wg_overview_print(overview, has_failed ? lines_of_failure : WG_LINES_PASS, out);
}

void wg_report_human(const struct wg_report *report, FILE *out) {
    if (sim_is_verbose() && report->run_count > 0) {
        print_table(report, out);
        fputc('\n', out);
    }
    if (report->reached != NULL && report->shows_reached) {
        wg_reached_print(report->reached, report->list_unreached, out);
    }
    wg_report_coverage(report, out);
    struct wg_overview overview =
        report->variation == NULL ? wg_overview_of_runs(report) : (struct wg_overview){0};
    add_requested_details(&overview, report);
    if (report->variation != NULL) {
        wg_variation_print(report, out);
        wg_overview_print_rows(&overview, out);
    } else {
        print_overview(&overview, WG_LINES_FAILURE, out);
    }
    wg_overview_done(&overview);
    fprintf(out, "%s\n", wg_closing_line(report).text);
}

void wg_report_replay(const struct wg_report *report, FILE *out) {
    struct wg_report replay = *report;
    replay.is_replay = true;
    struct wg_overview overview = wg_overview_of_runs(&replay);
    if (sim_is_verbose()) {
        wg_add_details_of_replay(&overview, report);
    }
    print_overview(&overview, WG_LINES_STORY, out);
    wg_overview_done(&overview);
}
