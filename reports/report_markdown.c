/* Markdown: the table, then the failures. Text that came from runs is escaped, so that it can
 * neither make links nor HTML. Bounded: what pull requests show is cut off far below a megabyte. */
#include "reports/advice.h"
#include "reports/failure.h"
#include "reports/failure_groups.h"
#include "reports/failure_sentence.h"
#include "reports/headline.h"
#include "reports/markdown.h"
#include "reports/not_checked.h"
#include "reports/report.h"
#include "reports/report_table.h"
#include "reports/sinks.h"
#include "reports/steps.h"
#include "reports/summary.h"
#include "reports/text.h"
#include "reports/tolerated.h"

#include <inttypes.h>
#include <string.h>

#define EXCUSES_SHOWN 10u
#define ROWS_SHOWN 500u
#define FAILURES_SHOWN 50u
#define LOGS_SHOWN 5u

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

static void put_item(const char *line, FILE *out) {
    fputs("- ", out);
    wg_markdown_text(line, out);
    fputc('\n', out);
}

static void put_summaries(const struct wg_report *report, FILE *out) {
    uint32_t shown = 0;
    for (uint32_t i = 0; i < report->run_count && shown < ROWS_SHOWN;
         i += wg_table_part(report, i)) {
        struct wg_summary summary = wg_summary_of(&report->runs[i], wg_table_part(report, i));
        if (summary.largest != NULL || summary.uncounted_runs > 0) {
            fputs(shown++ == 0 ? "\n## Duplicates and retention\n\n**" : "\n**", out);
            wg_markdown_text(summary.scenario, out);
            fputs("**\n\n", out);
            wg_summary_lines(&summary, put_item, out);
        }
        wg_summary_done(&summary);
    }
}

static void put_logs(const struct wg_run_result *run, FILE *out) {
    uint32_t first = run->log_count > LOGS_SHOWN ? run->log_count - LOGS_SHOWN : 0;
    for (uint32_t i = first; i < run->log_count; i++) {
        const struct wg_result_log *log = &run->logs[i];
        struct wg_phrase line = wg_phrase("log of %s at %s, broker %u: %s: %s", log->exporter,
                                          wg_clock(log->at_ns).text, log->broker, log->level,
                                          log->text);
        put_item(line.text, out);
    }
}

static void put_violation(const struct wg_failure_group *group, uint32_t i, FILE *out) {
    const struct wg_result_violation *violation = group->shown[i].violation;
    char at[32];
    wg_format_time(violation->at_ns, at, sizeof at);
    fputs("- **", out);
    wg_markdown_text(violation->invariant, out);
    fputs("** (blame: ", out);
    wg_markdown_text(violation->blame, out);
    fprintf(out, ") at %s", at);
    if (group->shown[i].run != group->example) {
        fprintf(out, ", seed %" PRIu64, group->shown[i].run->seed);
    }
    if (violation->partition != 0) {
        fprintf(out, ", partition %u", violation->partition);
    }
    if (violation->exporter != NULL) {
        fputs(", exporter ", out);
        wg_markdown_text(violation->exporter, out);
    }
    fputs(": ", out);
    wg_markdown_text(violation->message, out);
    fputc('\n', out);
}

static void put_failure(const struct wg_failure_group *group, FILE *out) {
    const struct wg_run_result *run = group->example;
    fputs("\n### ", out);
    wg_markdown_text(run->scenario, out);
    fprintf(out, ", %s\n\n", wg_group_seeds(group).text);
    if (group->shown_count > 0) {
        wg_markdown_text(wg_failure_sentence(group->shown[0].run, group->shown[0].violation).text, out);
        fputs("\n\n", out);
    }
    if (run->error != NULL) {
        fputs("- **error**: ", out);
        wg_markdown_text(run->error, out);
        fputc('\n', out);
    }
    for (uint32_t i = 0; i < group->shown_count; i++) {
        put_violation(group, i, out);
    }
    if (group->not_shown > 0) {
        fprintf(out, "- and %s\n", wg_counted(group->not_shown, "more violation").text);
    }
    if (group->shown_count > 0) {
        fprintf(out, "- **Next step**: %s\n", wg_advice(group->shown[0].violation));
    }
    if (run->shrunk_without_faults) {
        put_item(WG_NO_FAULT_NEEDED, out);
    }
    put_logs(run, out);
    fputc('\n', out);
    wg_markdown_code(run->replay == NULL ? "" : run->replay, out);
}

static void put_failures(const struct wg_report *report, FILE *out) {
    struct wg_failure_groups groups = wg_failure_groups_of(report->runs, report->run_count);
    for (uint32_t i = 0; i < groups.count && i < FAILURES_SHOWN; i++) {
        put_failure(&groups.all[i], out);
    }
    if (groups.count > FAILURES_SHOWN) {
        fprintf(out, "\n%u more failures are not shown.\n", groups.count - FAILURES_SHOWN);
    }
    wg_failure_groups_done(&groups);
}

static void put_tolerated(const struct wg_report *report, FILE *out) {
    struct wg_tolerated_list list = wg_tolerated_of(report);
    fputs(list.count > 0 ? "\n## Tolerated\n\n" : "", out);
    for (uint32_t i = 0; i < list.count; i++) {
        const struct wg_tolerated *entry = &list.entries[i];
        fputs("- ", out);
        wg_markdown_text(entry->scenario, out);
        fprintf(out, ": %" PRIu64 " of ", entry->violations);
        wg_markdown_text(entry->invariant, out);
        fprintf(out, " in %u %s: ", entry->runs, entry->runs == 1 ? "run" : "runs");
        wg_markdown_text(entry->reason, out);
        fputc('\n', out);
    }
    wg_tolerated_done(&list);
}

static void put_unseen(const char *scenario, const char *exporter, FILE *out) {
    fputs("\n", out);
    wg_markdown_text(scenario, out);
    fputs(", exporter ", out);
    wg_markdown_text(exporter, out);
    fputs(": " WG_SINK_NOT_SEEN ".\n", out);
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

void wg_report_markdown(const struct wg_report *report, FILE *out) {
    struct wg_report_totals totals = wg_report_count(report);
    fprintf(out, "# Waggle: %u passed, %u failed, %u skipped", totals.passed,
            totals.failed + totals.errors, totals.skipped);
    struct wg_phrase caveats = wg_headline_caveats(report->runs, report->run_count);
    if (totals.failed + totals.errors == 0 && caveats.text[0] != '\0') {
        fputs("; ", out);
        wg_markdown_text(caveats.text, out);
    }
    fputs("\n\n", out);
    if (report->run_count > 0) {
        put_table(report, out);
    }
    if (totals.failed + totals.errors > 0) {
        fputs("\n## Failures\n", out);
        put_failures(report, out);
    }
    if (wg_any_step_issue(report->runs, report->run_count)) {
        fputs("\n## Steps that did not go as planned\n\n", out);
        wg_step_lines(report->runs, report->run_count, put_item, out);
    }
    put_summaries(report, out);
    if (wg_not_checked_phrase(report->runs, report->run_count).text[0] != '\0') {
        fputs("\n## Not checked\n\n", out);
        wg_not_checked_lines(report->runs, report->run_count, put_item, out);
    }
    if (wg_any_excused(report->runs, report->run_count)) {
        fputs("\n## Explained by faults or limits\n\n", out);
        wg_excused_lines(report->runs, report->run_count, EXCUSES_SHOWN, NULL, put_item, out);
    }
    put_tolerated(report, out);
    wg_unseen_sinks(report, put_unseen, out);
    if (report->reached != NULL) {
        put_reached(report->reached, out);
    }
}
