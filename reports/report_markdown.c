/* Markdown: the summary and, with --verbose, the details. It is bounded, because pull requests
 * truncate comments far below a megabyte. */
#include "reports/compare/variation.h"
#include "reports/markdown.h"
#include "reports/overview/details.h"
#include "reports/overview/overview_runs.h"
#include "reports/report.h"
#include "reports/report_table.h"
#include "sim/base/verbose.h"

#include <string.h>

#define ROWS_SHOWN 500u
#define SCENARIOS_SHOWN 100u

static void put_table(const struct wg_report *report, FILE *out) {
    for (uint32_t column = 0; column < WG_TABLE_COLUMNS; column++) {
        fprintf(out, "| %s ", wg_table_heading(column));
    }
    fputs("|\n", out);
    for (uint32_t column = 0; column < WG_TABLE_COLUMNS; column++) {
        fputs(column == 0 || column == 2 ? "|---" : "|--:", out);
    }
    fputs("|\n", out);
    uint32_t rows = 0;
    uint32_t i = 0;
    for (; i < report->run_count && rows < ROWS_SHOWN; i += wg_table_part(report, i)) {
        struct wg_table_row row = wg_table_row_at(report, i);
        for (uint32_t column = 0; column < WG_TABLE_COLUMNS; column++) {
            fputs("| ", out);
            wg_markdown_text(row.cells[column], out);
            fputc(' ', out);
        }
        fputs("|\n", out);
        rows++;
    }
    if (i < report->run_count) {
        fprintf(out, "\n%u more runs are not shown.\n", report->run_count - i);
    }
}

static void put_unreached(const struct wg_reached *reached, uint32_t kind, FILE *out) {
    const char *before = "";
    fprintf(out, "\n<details><summary>Not reached: %u of %u %s</summary>\n\n",
            wg_reached_zeros(reached, kind), reached->counts[kind], wg_reached_kind_label(kind));
    for (uint32_t i = 0; i < reached->counts[kind]; i++) {
        if (reached->rows[kind][i].count == 0) {
            fprintf(out, "%s`%s`", before, reached->rows[kind][i].name);
            before = ", ";
        }
    }
    fputs("\n\n</details>\n", out);
}

static void put_reached(const struct wg_reached *reached, FILE *out) {
    fputs("\n## Reached\n\n", out);
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        uint32_t all = reached->counts[kind], zeros = wg_reached_zeros(reached, kind);
        fprintf(out, "- %u of %u %s\n", all - zeros, all, wg_reached_kind_label(kind));
    }
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        if (wg_reached_zeros(reached, kind) > 0) {
            put_unreached(reached, kind, out);
        }
    }
}

static void put_details(const struct wg_report *report, FILE *out) {
    if (report->run_count > 0) {
        fputs("\n## Totals\n\n", out);
        put_table(report, out);
    }
    struct wg_overview overview = {0};
    wg_add_details_for_file(&overview, report);
    wg_overview_markdown_details(&overview, out);
    wg_overview_done(&overview);
}

static void put_overview(struct wg_report report, uint32_t level, FILE *out) {
    report.program = NULL; /* the file is read on other machines */
    report.run_dir = NULL;
    struct wg_overview overview = wg_overview_of_runs(&report);
    wg_overview_markdown(&overview, level, out);
    wg_overview_done(&overview);
}

static void put_scenarios(const struct wg_report *report, FILE *out) {
    uint32_t i = 0;
    fputs("\n<details><summary>Each scenario</summary>\n", out);
    for (uint32_t shown = 0; i < report->run_count && shown < SCENARIOS_SHOWN;
         i += wg_table_part(report, i)) {
        struct wg_report part = wg_report_part(report, i);
        struct wg_report_totals totals = wg_report_count(&part);
        if (totals.passed + totals.failed + totals.errors > 0) {
            fputc('\n', out);
            put_overview(part, 3, out);
            shown++;
        }
    }
    if (i < report->run_count) {
        fprintf(out, "\n%u more runs are not shown.\n", report->run_count - i);
    }
    fputs("\n</details>\n", out);
}

void wg_report_markdown(const struct wg_report *report, FILE *out) {
    if (report->variation != NULL) {
        wg_variation_markdown(report, out);
    } else {
        put_overview(*report, 1, out);
    }
    fprintf(out, "\n%s\n", wg_closing_line(report).text);
    if (report->run_count > 0 && wg_table_part(report, 0) < report->run_count) {
        put_scenarios(report, out);
    }
    if (sim_is_verbose()) {
        put_details(report, out);
    }
    if (report->reached != NULL && report->shows_reached) {
        put_reached(report->reached, out);
    }
}
