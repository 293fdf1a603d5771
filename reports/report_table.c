/* Adds up runs, a row per scenario. */
#include "reports/report_table.h"

#include "reports/figures/figures.h"
#include "reports/result_parts.h"
#include "reports/verdict/steps.h"
#include "reports/text.h"

#include <string.h>

static const char *const headings[WG_TABLE_COLUMNS] = {
    "scenario", "seeds", "verdict", "virtual time", "speed-up",
    "committed", "exported", "duplicates", "log size max / end"};

const char *wg_table_heading(uint32_t column) {
    return headings[column];
}

struct wg_report_totals wg_report_count(const struct wg_report *report) {
    struct wg_report_totals totals = {0};
    for (uint32_t i = 0; i < report->run_count; i++) {
        switch (report->runs[i].verdict) {
        case WG_PASSED:
            totals.passed++;
            break;
        case WG_FAILED:
            totals.failed++;
            break;
        case WG_ERROR:
            totals.errors++;
            break;
        case WG_SKIPPED:
            totals.skipped += 1 + report->runs[i].more_skipped;
            break;
        }
    }
    return totals;
}

struct wg_phrase wg_closing_line(const struct wg_report *report) {
    struct wg_report_totals totals = wg_report_count(report);
    return wg_phrase("%u passed, %u failed, %u skipped", totals.passed,
                     totals.failed + totals.errors, totals.skipped);
}

static const char *verdict_of(struct wg_report_totals totals) {
    if (totals.errors > 0) {
        return "ERROR";
    }
    if (totals.failed > 0) {
        return "FAILED";
    }
    return totals.passed > 0 ? "passed" : "skipped";
}

static uint64_t larger(uint64_t a, uint64_t b) {
    return a > b ? a : b;
}

static void put_count(uint64_t sum, bool complete, char *cell) {
    struct wg_phrase text = wg_figure_phrase((struct wg_figure){sum, complete});
    snprintf(cell, WG_TABLE_CELL, "%.40s", text.text);
}

static void fill_row(const struct wg_report *part, struct wg_table_row *row) {
    struct wg_report_totals totals = wg_report_count(part);
    struct wg_run_result sum = {0};
    uint32_t counted = 0;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        counted += wg_run_has_counts(run);
        sum.sim_ns += run->sim_ns;
        sum.wall_ns += run->wall_ns;
        sum.committed += run->committed;
        sum.exported += run->exported;
        sum.duplicates += run->duplicates;
        sum.log_bytes_peak = larger(sum.log_bytes_peak, run->log_bytes_peak);
        sum.log_bytes_final = larger(sum.log_bytes_final, run->log_bytes_final);
    }
    snprintf(row->cells[0], WG_TABLE_CELL, "%s", part->runs[0].scenario);
    snprintf(row->cells[1], WG_TABLE_CELL, "%u/%u", totals.passed,
             totals.passed + totals.failed + totals.errors + totals.skipped);
    struct wg_phrase steps = wg_steps_phrase(part->runs, part->run_count, WG_STEP_NOT_SIMULATED);
    snprintf(row->cells[2], WG_TABLE_CELL, "%s%s", verdict_of(totals),
             steps.text[0] == '\0' ? "" : " (partly simulated)");
    wg_format_time(sum.sim_ns, row->cells[3], WG_TABLE_CELL);
    uint64_t ratio = sum.wall_ns > 0 ? (uint64_t)(sum.sim_ns / sum.wall_ns) : 0;
    snprintf(row->cells[4], WG_TABLE_CELL, "%.40sx", wg_count(ratio).text);
    if (sum.wall_ns == 0) { /* merged, or skipped */
        snprintf(row->cells[4], WG_TABLE_CELL, "-");
    }
    bool complete = counted > 0 && counted + totals.skipped >= part->run_count;
    put_count(sum.committed, complete, row->cells[5]);
    put_count(sum.exported, complete, row->cells[6]);
    put_count(sum.duplicates, complete, row->cells[7]);
    char peak[16], final[16];
    wg_format_bytes(sum.log_bytes_peak, peak, sizeof peak);
    wg_format_bytes(sum.log_bytes_final, final, sizeof final);
    snprintf(row->cells[8], WG_TABLE_CELL, "%s / %s", peak, final);
    if (counted == 0) {
        snprintf(row->cells[8], WG_TABLE_CELL, "unknown");
    }
}

uint32_t wg_table_part(const struct wg_report *report, uint32_t first) {
    uint32_t n = 1;
    while (first + n < report->run_count &&
           strcmp(report->runs[first + n].scenario, report->runs[first].scenario) == 0) {
        n++;
    }
    return n;
}

struct wg_report wg_report_part(const struct wg_report *report, uint32_t first) {
    struct wg_report part = *report;
    part.runs = report->runs + first;
    part.run_count = wg_table_part(report, first);
    if (part.run_count < report->run_count) { /* they concern all scenarios together */
        part.unmet = (struct wg_unmet){0};
    }
    if (report->variation != NULL && report->alternatives == NULL) {
        part.alternatives = report->runs;
        part.alternative_count = report->run_count;
    }
    return part;
}

struct wg_table_row wg_table_row_at(const struct wg_report *report, uint32_t first) {
    struct wg_report part = wg_report_part(report, first);
    struct wg_table_row row;
    fill_row(&part, &row);
    return row;
}
