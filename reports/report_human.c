/* The report in a terminal: the details that were asked for, the summary, and the closing line. */
#include "reports/findings/advice.h"
#include "reports/compare/variation.h"
#include "reports/findings/failure.h"
#include "reports/findings/failure_groups.h"
#include "reports/findings/failure_sentence.h"
#include "reports/verdict/limit_lines.h"
#include "reports/logs.h"
#include "reports/verdict/not_checked.h"
#include "reports/overview/overview_runs.h"
#include "reports/report_coverage.h"
#include "reports/report.h"
#include "reports/report_table.h"
#include "reports/verdict/sinks.h"
#include "reports/verdict/steps.h"
#include "reports/figures/summary.h"
#include "reports/text.h"
#include "sim/base/verbose.h"

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define SUMMARIES_SHOWN 10u
#define LOGS_SHOWN 3u
#define ANSWER_SHOWN 200u /* bytes, with NUL */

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

static void print_replay(const struct wg_report *report, const struct wg_run_result *run,
                         FILE *out) {
    const char *line = run->replay == NULL ? "" : run->replay;
    bool generic = strncmp(line, "waggle ", 7) == 0; /* then name the program as it was called */
    fprintf(out, "  replay: %s%s\n", generic ? report->program : "", line + (generic ? 6 : 0));
}

static void print_violation(const char *label, const struct wg_result_violation *violation,
                            FILE *out) {
    char at[32];
    wg_format_time(violation->at_ns, at, sizeof at);
    fprintf(out, "  %s%s (blame: %s) at %s",
            violation->expected            ? "expected: "
            : violation->tolerated != NULL ? "tolerated: "
                                           : label,
            violation->invariant, violation->blame, at);
    if (violation->partition != 0) {
        fprintf(out, ", partition %u", violation->partition);
    }
    if (violation->exporter != NULL) {
        fputs(", exporter ", out);
        wg_print_safe(violation->exporter, out);
    }
    fputs(": ", out);
    wg_print_safe(violation->message == NULL ? "" : violation->message, out);
    fputc('\n', out);
}

static void print_advice(const char *advice, FILE *out) {
    if (advice[0] != '\0') {
        fprintf(out, "  next step: %s\n", advice);
    }
}

static void print_sentence(const struct wg_run_result *run,
                           const struct wg_result_violation *violation, FILE *out) {
    fputs("  ", out);
    wg_print_safe(wg_failure_sentence(run, violation).text, out);
    fputc('\n', out);
}

static void print_group_violations(const struct wg_failure_group *group, FILE *out) {
    if (group->shown_count > 0) {
        print_sentence(group->shown[0].run, group->shown[0].violation, out);
    }
    for (uint32_t i = 0; i < group->shown_count; i++) {
        const struct wg_group_violation *shown = &group->shown[i];
        struct wg_phrase label = shown->run == group->example
                                     ? wg_phrase("%s", i == 0 ? "" : "also: ")
                                     : wg_phrase("also, with seed %" PRIu64 ": ", shown->run->seed);
        print_violation(label.text, shown->violation, out);
        if (i == 0) {
            print_advice(wg_finding_advice(shown->run, shown->violation), out);
        }
    }
    if (group->not_shown > 0) {
        fprintf(out, "  and %s\n", wg_counted(group->not_shown, "more violation").text);
    }
}

static void print_failure(const struct wg_report *report, const struct wg_failure_group *group,
                          FILE *out) {
    const struct wg_run_result *run = group->example;
    fprintf(out, "%s %s, %s\n", run->verdict == WG_ERROR ? "ERROR" : "FAILED", run->scenario,
            wg_group_seeds(group).text);
    if (run->error != NULL) {
        fputs("  ", out);
        wg_print_safe(run->error, out);
        fputc('\n', out);
    }
    print_group_violations(group, out);
    wg_hits_print(run, 2, out);
    wg_logs_print(run, LOGS_SHOWN, 2, out);
    if (group->retries > 0) {
        fprintf(out, "  %s\n", wg_retries_phrase(group).text);
    }
    if (run->shrunk && report->run_dir != NULL) {
        fprintf(out, "  smaller scenario: %s/runs/%s/%" PRIu64 "/" WG_SHRUNK_FILE "\n",
                report->run_dir, run->scenario, run->seed);
    }
    if (run->shrunk_without_faults) {
        fputs("  " WG_NO_FAULT_NEEDED "\n", out);
    }
    print_replay(report, run, out);
}

static void print_unseen(const char *scenario, const char *exporter, FILE *out) {
    fprintf(out, "%s, exporter ", scenario);
    wg_print_safe(exporter, out);
    fputs(": " WG_SINK_NOT_SEEN "\n", out);
}

static void print_line(const char *line, FILE *out) {
    wg_print_safe(line, out);
    fputc('\n', out);
}

static void print_indented(const char *line, FILE *out) {
    fputs("  ", out);
    print_line(line, out);
}

/* Of many scenarios only what nobody would guess from the table: it must stay in sight. */
static void print_exceptions(const struct wg_summary *summary, bool *any, FILE *out) {
    struct wg_phrase lines[WG_FIGURE_KINDS + 4];
    uint32_t count = 0;
    if (summary->refusal != NULL) {
        lines[count++] = wg_refusal_phrase(summary);
    }
    if (summary->availability.of[WG_WITHOUT_LEADER].worst.value >= WG_NOTABLE_OUTAGE_NS) {
        lines[count++] = wg_availability_line(&summary->availability, WG_WITHOUT_LEADER);
    }
    if (summary->usage.full_runs > 0) {
        lines[count++] = wg_usage_full_line(&summary->usage);
    }
    if (wg_growth_first_behind(&summary->growth) != NULL) {
        lines[count++] = wg_task_pace_line(wg_growth_first_behind(&summary->growth));
    }
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        if (wg_summary_stands_out(summary, kind)) {
            lines[count++] = wg_summary_figure_line(summary, kind);
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        fprintf(out, "%s%s: ", *any ? "" : "\n", summary->scenario);
        print_line(lines[i].text, out);
        *any = true;
    }
}

static void print_summaries(const struct wg_report *report, FILE *out) {
    uint32_t scenarios = 0;
    bool any_exception = false;
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        scenarios++;
    }
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        struct wg_summary summary = wg_summary_of(&report->runs[i], wg_table_part(report, i));
        if (scenarios > SUMMARIES_SHOWN) {
            print_exceptions(&summary, &any_exception, out);
        } else if (summary.largest != NULL || summary.uncounted_runs > 0) {
            fprintf(out, scenarios == 1 ? "\n" : "\n%s:\n", summary.scenario);
            wg_summary_lines(&summary, scenarios == 1 ? print_line : print_indented, out);
        }
        wg_summary_done(&summary);
    }
}

static void print_details(const struct wg_report *report, FILE *out) {
    struct wg_report_totals totals = wg_report_count(report);
    if (report->run_count > 0) {
        print_table(report, out);
        print_summaries(report, out);
    }
    if (report->run_dir != NULL) {
        fprintf(out, "\nrun directory: %s\n", report->run_dir);
    }
    if (report->run_dir != NULL && totals.failed + totals.errors > 0) {
        fprintf(out, "report: %s/" WG_PAGE_FILE "\n", report->run_dir);
    }
    if (report->reached != NULL && report->shows_reached) {
        wg_reached_print(report->reached, report->list_unreached, out);
    }
    fputc('\n', out);
    wg_report_coverage(report, out);
    wg_step_lines(report->runs, report->run_count, print_line, out);
    wg_unseen_sinks(report, print_unseen, out);
    wg_print_limits(report, out);
    struct wg_failure_groups groups = wg_failure_groups_of(report->runs, report->run_count);
    for (uint32_t i = 0; i < groups.count; i++) {
        print_failure(report, &groups.all[i], out);
    }
    wg_failure_groups_done(&groups);
}

static void print_requested_lists(const struct wg_report *report, FILE *out) {
    if (report->reached != NULL && report->shows_reached) {
        wg_reached_print(report->reached, report->list_unreached, out);
    }
    wg_report_coverage(report, out);
    if (report->lists_limits) {
        wg_step_lines(report->runs, report->run_count, print_line, out);
        wg_unseen_sinks(report, print_unseen, out);
    }
    if (report->lists_limits || report->shows_reached) {
        wg_print_limits(report, out);
    }
}

static void print_overview(const struct wg_report *report, FILE *out) {
    struct wg_overview overview = wg_overview_of_runs(report);
    bool has_failed =
        overview.verdict == WG_OVERVIEW_FAILED || overview.verdict == WG_OVERVIEW_ERROR;
    fputs(sim_is_verbose() ? "\n" : "", out);
    wg_overview_print(&overview,
                      !has_failed         ? WG_LINES_PASS
                      : report->is_replay ? WG_LINES_STORY
                                          : WG_LINES_FAILURE,
                      out);
    wg_overview_done(&overview);
}

void wg_report_human(const struct wg_report *report, FILE *out) {
    if (sim_is_verbose()) {
        print_details(report, out);
    } else {
        print_requested_lists(report, out);
    }
    if (report->variation != NULL) {
        wg_variation_print(report, out);
    } else {
        print_overview(report, out);
    }
    fprintf(out, "%s\n", wg_closing_line(report).text);
}

static void print_situations(const struct wg_reached *reached, FILE *out) {
    for (uint32_t i = 0; i < reached->counts[WG_REACHED_SITUATIONS]; i++) {
        const struct wg_reached_row *row = &reached->rows[WG_REACHED_SITUATIONS][i];
        if (row->count > 0) {
            fprintf(out, "  situation.%s: %" PRIu64 "\n", row->name, row->count);
        }
    }
}

static void print_exports(const struct wg_run_result *run, FILE *out) {
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *export = &run->exports[i];
        char ratio[40];
        wg_format_ratio(wg_export_ratio(export), ratio, sizeof ratio);
        fprintf(out,
                "  exporter %s, partition %u: %" PRIu64 " accepted, %" PRIu64
                " delivered, %" PRIu64 " again (%s of deliveries) in %s, longest %" PRIu64,
                export->exporter, export->partition, export->accepted, export->delivered,
                export->duplicates, ratio, wg_counted(export->bursts, "burst").text,
                export->longest_burst);
        for (uint32_t cause = 0; cause < WG_CAUSE_COUNT; cause++) {
            if (export->causes[cause] > 0 && wg_cause_name(cause) != NULL) {
                fprintf(out, ", %s %" PRIu64, wg_cause_name(cause), export->causes[cause]);
            }
        }
        if (export->sink == WG_SINK_TOLD) {
            fprintf(out, ", %" PRIu64 " stored, %" PRIu64 " of them duplicates", export->stored,
                    export->stored_again);
        }
        fputs(export->sink == WG_SINK_COMPARED ? ", state compared with a reference run" : "", out);
        for (uint32_t kind = WG_FIGURE_STORED_TWICE; kind < WG_FIGURE_KINDS; kind++) {
            struct wg_figures figures = wg_export_figures(run, i);
            if (wg_figure_is_shown(&figures, kind)) {
                fprintf(out, "; %s: %s", wg_figure_label(kind),
                        wg_figure_phrase(figures.of[kind]).text);
            }
        }
        fputs(export->sink == WG_SINK_UNSEEN ? ", " WG_SINK_NOT_SEEN "\n" : "\n", out);
    }
}

static void print_retention(const struct wg_run_result *run, FILE *out) {
    for (uint32_t i = 0; i < run->retention_count; i++) {
        const struct wg_result_retention *entry = &run->retention[i];
        char peak[24], final[24];
        wg_format_bytes(entry->log_bytes_peak, peak, sizeof peak);
        wg_format_bytes(entry->log_bytes_final, final, sizeof final);
        fprintf(out, "  broker %u, partition %u: log %s at most, %s at the end", entry->broker,
                entry->partition, peak, final);
        if (entry->lowest_exporter_position != INT64_MAX) {
            fprintf(out, ", lowest exporter position %" PRId64, entry->lowest_exporter_position);
        }
        if (entry->held_by != NULL) {
            fprintf(out, " (exporter %s)", entry->held_by);
        }
        fputc('\n', out);
    }
}

/* In the order in which they came; of long ones the beginning. */
static void print_answers(const struct wg_run_result *run, FILE *out) {
    for (uint32_t i = 0; i < run->answer_count; i++) {
        const struct wg_result_answer *answer = &run->answers[i];
        char at[32], body[ANSWER_SHOWN];
        wg_format_time(answer->at_ns, at, sizeof at);
        fprintf(out, "  step %u, ", answer->step);
        wg_print_safe(strcmp(answer->action, "request") == 0 ? answer->request : answer->action,
                      out);
        fprintf(out, " at %s: ", at);
        if (answer->status == 0) {
            fputs("no response\n", out);
            continue;
        }
        snprintf(body, sizeof body, "%s", answer->body == NULL ? "" : answer->body);
        fprintf(out, "%u%s", answer->status, body[0] == 0 ? "" : " ");
        wg_print_safe(body, out);
        fputs(answer->body_bytes >= sizeof body ? "...\n" : "\n", out);
    }
}

static void print_run_details(const struct wg_report *report, const struct wg_run_result *run,
                              FILE *out) {
    char time[32];
    wg_format_time(run->sim_ns, time, sizeof time);
    fprintf(out, "%s, seed %" PRIu64 ": %s\n", run->scenario, run->seed,
            wg_verdict_name(run->verdict));
    fprintf(out, "  hash %016" PRIx64 ", claims %016" PRIx64 ", %s of virtual time, %" PRIu64
                 " events\n",
            run->hash, run->claim_hash, time, run->events);
    if (wg_run_has_counts(run)) {
        fprintf(out,
                "  records: %" PRIu64 " committed, %" PRIu64 " exported, %" PRIu64 " duplicates\n",
                run->committed, run->exported, run->duplicates);
    }
    struct wg_summary summary = wg_summary_of(run, 1);
    wg_summary_lines(&summary, print_indented, out);
    wg_recovery_lines(run, print_indented, out);
    wg_usage_detail_lines(&summary.usage, print_indented, out);
    wg_summary_done(&summary);
    wg_step_lines(run, 1, print_indented, out);
    wg_not_checked_lines(run, 1, print_indented, out);
    wg_excused_lines(run, 1, UINT32_MAX, NULL, print_indented, out);
    print_exports(run, out);
    print_retention(run, out);
    print_answers(run, out);
    for (uint32_t i = 0; i < run->counter_count; i++) {
        fprintf(out, "  %s: %" PRIu64 "\n", run->counters[i].name, run->counters[i].value);
    }
    if (report->reached != NULL) {
        print_situations(report->reached, out);
    }
    wg_hits_print(run, 2, out);
    wg_logs_print(run, run->log_count, 2, out);
    if (run->error != NULL) {
        fputs("  error: ", out);
        wg_print_safe(run->error, out);
        fputc('\n', out);
    }
    if (wg_failure_cause(run) != NULL) {
        print_sentence(run, wg_failure_cause(run), out);
    }
    for (uint32_t i = 0; i < run->violation_count; i++) {
        print_violation("", &run->violations[i], out);
    }
    if (wg_failure_cause(run) != NULL) {
        print_advice(wg_finding_advice(run, wg_failure_cause(run)), out);
    }
    if (run->stopped != NULL) {
        fputs("  stopped ", out);
        wg_print_safe(run->stopped, out);
        fputc('\n', out);
    }
    if (run->verdict != WG_PASSED) {
        print_replay(report, run, out);
    }
}

void wg_report_replay(const struct wg_report *report, FILE *out) {
    struct wg_report replay = *report;
    replay.is_replay = true;
    if (sim_is_verbose()) {
        print_run_details(report, report->runs, out);
    }
    print_overview(&replay, out);
}
