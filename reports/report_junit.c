/* JUnit XML by the schema of Jenkins: one suite per scenario, one case per seed, and in it at most
 * one failure (violations) or error (what the harness could not do). */
#include "reports/compare/folded.h"
#include "reports/findings/failure.h"
#include "reports/logs.h"
#include "reports/result_parts.h"
#include "reports/verdict/not_checked.h"
#include "reports/overview/overview_runs.h"
#include "reports/report.h"
#include "reports/verdict/run_notices.h"
#include "reports/report_table.h"
#include "reports/verdict/run_verdict.h"
#include "reports/verdict/sinks.h"
#include "reports/verdict/steps.h"
#include "reports/figures/summary.h"
#include "reports/text.h"
#include "reports/xml.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"

#include <inttypes.h>
#include <stdlib.h>

#define VIOLATIONS_SHOWN 10u
#define LOGS_SHOWN 10u

static void print_escaped(const char *text, FILE *out) { wg_xml_text(text, out); }

static void print_seconds(int64_t ns, FILE *out) {
    fprintf(out, "%" PRId64 ".%03" PRId64, ns / 1000000000, ns / 1000000 % 1000);
}

static void describe_violation(const struct wg_result_violation *violation, FILE *out) {
    char at[32];
    wg_format_time(violation->at_ns, at, sizeof at);
    fprintf(out, "%s (blame: %s) at %s", violation->invariant, violation->blame, at);
    if (violation->partition != 0) {
        fprintf(out, ", partition %" PRIu32, violation->partition);
    }
    if (violation->exporter != NULL) {
        fprintf(out, ", exporter %s", violation->exporter);
    }
    fprintf(out, ": %s\n", violation->message == NULL ? "" : violation->message);
}

/* All of it, as some readers do not show the attribute `message`. */
static void describe(const struct wg_run_result *run, FILE *out) {
    uint32_t count = 0;
    char *overview = wg_overview_text_of_run(run);
    fputs(overview, out);
    free(overview);
    if (!sim_is_verbose()) {
        return;
    }
    for (uint32_t i = 0; i < run->violation_count; i++) {
        if (wg_violation_counts(&run->violations[i]) && count++ < VIOLATIONS_SHOWN) {
            describe_violation(&run->violations[i], out);
        }
    }
    if (count > VIOLATIONS_SHOWN) {
        fprintf(out, "and %u more\n", count - VIOLATIONS_SHOWN);
    }
    wg_hits_print(run, 0, out);
    wg_logs_print(run, LOGS_SHOWN, 0, out);
}

static void print_red(const struct wg_run_result *run, FILE *out) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    const char *element = run->verdict == WG_ERROR ? "error" : "failure";
    char *text = NULL;
    size_t len = 0;
    FILE *memory = sim_must(open_memstream(&text, &len));
    describe(run, memory);
    fclose(memory);
    fprintf(out, "      <%s type=\"", element);
    print_escaped(cause == NULL ? element : cause->invariant, out);
    fputs("\" message=\"", out);
    print_escaped(cause == NULL ? run->error : cause->message, out);
    fputs("\">", out);
    print_escaped(text, out);
    fprintf(out, "</%s>\n", element);
    free(text);
}

static void print_case(const struct wg_run_result *run, FILE *out) {
    fputs("    <testcase classname=\"", out);
    print_escaped(run->scenario, out);
    fprintf(out, "\" name=\"seed %" PRIu64 "\" time=\"", run->seed);
    print_seconds(run->wall_ns, out);
    if (run->verdict == WG_PASSED) {
        fputs("\"/>\n", out);
        return;
    }
    fputs("\">\n", out);
    if (run->more_skipped > 0) {
        fprintf(out, "      <skipped>and %u more seeds, which are not listed</skipped>\n",
                run->more_skipped);
    } else if (run->verdict == WG_SKIPPED && run->error != NULL) {
        fputs("      <skipped message=\"", out);
        print_escaped(run->error, out);
        fputs("\"/>\n", out);
    } else if (run->verdict == WG_SKIPPED) {
        fputs("      <skipped/>\n", out);
    } else {
        print_red(run, out);
    }
    fputs("    </testcase>\n", out);
}

static void print_counts(struct wg_report_totals totals, FILE *out) {
    fprintf(out, " tests=\"%u\" failures=\"%u\" errors=\"%u\"",
            totals.passed + totals.failed + totals.errors + totals.skipped, totals.failed,
            totals.errors);
}

static void print_line(const char *line, FILE *out) {
    print_escaped(line, out);
    fputc('\n', out);
}

static void print_unseen(const char *scenario, const char *exporter, FILE *out) {
    (void)scenario;
    print_line(wg_phrase("exporter %s: " WG_SINK_NOT_SEEN, exporter).text, out);
}

static void print_details(const struct wg_report *part, FILE *out) {
    struct wg_summary summary = wg_summary_of(part->runs, part->run_count);
    wg_unseen_sinks(part, print_unseen, out);
    wg_summary_figure_lines(&summary, print_line, out);
    wg_growth_lines(&summary.growth, print_line, out);
    wg_step_lines(part->runs, part->run_count, print_line, out);
    wg_not_checked_lines(part->runs, part->run_count, print_line, out);
    wg_summary_done(&summary);
}

static void print_output(const struct wg_report *part, FILE *out) {
    struct wg_overview overview = wg_overview_of_runs(part);
    char *text = wg_overview_plain(&overview);
    fputs("    <system-out>", out);
    print_escaped(text, out);
    free(text);
    wg_overview_done(&overview);
    print_escaped(part->runs->sink_model != NULL ? part->runs->sink_model : "", out);
    if (sim_is_verbose()) {
        print_details(part, out);
    }
    fputs("</system-out>\n", out);
}

/* Runs of one scenario follow each other; prints those from `first` and returns the next first. */
static uint32_t print_suite(const struct wg_report *report, uint32_t first, FILE *out) {
    struct wg_report part = wg_report_part(report, first);
    part.program = part.run_dir = NULL; /* the file may be read on another machine */
    int64_t wall_ns = 0;
    for (uint32_t i = 0; i < part.run_count; i++) {
        wall_ns += part.runs[i].wall_ns;
    }
    fputs("  <testsuite name=\"", out);
    print_escaped(part.runs[0].scenario, out);
    fputs("\"", out);
    print_counts(wg_report_count(&part), out);
    fprintf(out, " skipped=\"%u\" time=\"", wg_report_count(&part).skipped);
    print_seconds(wall_ns, out);
    fputs("\">\n", out);
    WG_FOR_RUNS(run, part.runs, part.run_count) {
        print_case(run, out);
    }
    print_output(&part, out);
    fputs("  </testsuite>\n", out);
    return first + part.run_count;
}

/* Tests of the whole command. Without them, a reader would see only passed and skipped runs. */
struct requirements {
    struct text cases;
    FILE *out; /* writes `cases` */
    struct wg_report_totals totals;
};

static void add_requirement(struct requirements *all, enum wg_verdict verdict, const char *type,
                            const char *name, const char *reason) {
    const char *element = verdict == WG_ERROR ? "error" : "failure";
    *(verdict == WG_ERROR ? &all->totals.errors : &all->totals.failed) += 1;
    fputs("    <testcase classname=\"requirements\" name=\"", all->out);
    print_escaped(name, all->out);
    fprintf(all->out, "\" time=\"0.000\">\n      <%s type=\"%s\" message=\"", element, type);
    print_escaped(reason, all->out);
    fputs("\">", all->out);
    print_escaped(name, all->out);
    fputs(": ", all->out);
    print_escaped(reason, all->out);
    fprintf(all->out, "</%s>\n    </testcase>\n", element);
}

static void add_if_incomplete(struct requirements *all, struct wg_report part) {
    part.unmet = (struct wg_unmet){0};
    part.trouble = NULL;
    if (wg_verdict_lacks_evidence(wg_verdict_of_runs(&part))) {
        struct wg_overview overview = wg_overview_of_runs(&part);
        struct wg_phrase name =
            wg_phrase("evidence for %s", part.run_count > 0 ? part.runs->scenario : "a pass");
        add_requirement(all, WG_ERROR, "incomplete", name.text, overview.answer);
        wg_overview_done(&overview);
    }
}

static void add_gaps(struct requirements *all, const struct wg_report *report) {
    struct wg_report folded = wg_fold_times(report);
    for (uint32_t i = 0; i < folded.run_count; i += wg_table_part(&folded, i)) {
        struct wg_report part = wg_report_part(&folded, i);
        part.variation = NULL;
        add_if_incomplete(all, part);
    }
    if (folded.run_count == 0) {
        add_if_incomplete(all, folded);
    }
    wg_folded_done(&folded, report);
}

static void list_requirements(struct requirements *all, const struct wg_report *report) {
    struct wg_unmet_list unmet = wg_unmet_of_report(report);
    all->out = sim_must(open_memstream(&all->cases.ptr, &all->cases.len));
    for (uint32_t i = 0; i < unmet.count; i++) {
        add_requirement(all, WG_FAILED, "requirement", unmet.items[i].option,
                        unmet.items[i].reason.text);
    }
    if (!wg_leaves_gaps_to_merge(report) &&
        report->unmet.skipped_runs + report->unmet.other_gaps == 0) {
        add_gaps(all, report);
    }
    if (report->trouble != NULL) {
        add_requirement(all, WG_ERROR, "error", "waggle", report->trouble);
    }
    fclose(all->out);
}

void wg_report_junit(const struct wg_report *report, FILE *out) {
    struct requirements requirements = {0};
    list_requirements(&requirements, report);
    struct wg_report_totals totals = wg_report_count(report);
    totals.failed += requirements.totals.failed;
    totals.errors += requirements.totals.errors;
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"waggle\"", out);
    print_counts(totals, out);
    fputs(" time=\"", out);
    print_seconds(report->wall_ns, out);
    fputs("\">\n", out);
    for (uint32_t i = 0; i < report->run_count;) {
        i = print_suite(report, i, out);
    }
    if (requirements.cases.len > 0) {
        fputs("  <testsuite name=\"requirements\"", out);
        print_counts(requirements.totals, out);
        fprintf(out, " skipped=\"0\" time=\"0.000\">\n%s  </testsuite>\n", requirements.cases.ptr);
    }
    text_free(&requirements.cases);
    fputs("</testsuites>\n", out);
}
