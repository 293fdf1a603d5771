/* Runs as JUnit XML: one suite per scenario, one test per seed, and in it at most one failure
 * (violations) or error (what Waggle could not do). */
#include "reports/compare/folded.h"
#include "reports/findings/failure.h"
#include "reports/findings/finding.h"
#include "reports/junit.h"
#include "reports/result_parts.h"
#include "reports/overview/details.h"
#include "reports/overview/overview_runs.h"
#include "reports/report.h"
#include "reports/verdict/run_notices.h"
#include "reports/report_table.h"
#include "reports/verdict/run_verdict.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"

#include <inttypes.h>
#include <stdlib.h>

/* All of it, as some readers do not show the attribute `message`. To be freed. */
static char *describe_failure(const struct wg_run_result *run) {
    struct wg_overview overview =
        wg_overview_of_runs(&(struct wg_report){.runs = run, .run_count = 1});
    if (sim_is_verbose()) {
        wg_add_details_of_failed_run(&overview, run);
    }
    return wg_overview_into_plain(overview);
}

static void put_run(const struct wg_run_result *run, FILE *out) {
    const struct wg_result_violation *cause = wg_failure_cause(run);
    struct wg_phrase name = wg_phrase("seed %" PRIu64, run->seed);
    struct wg_phrase more = wg_phrase("and %u more seeds, which are not listed", run->more_skipped);
    char *text = wg_run_is_red(run) ? describe_failure(run) : NULL;
    wg_junit_put((struct wg_junit_test){.class_name = run->scenario,
                                        .name = name.text,
                                        .verdict = run->verdict,
                                        .wall_ns = run->wall_ns,
                                        .type = cause != NULL ? cause->invariant : NULL,
                                        .message = cause != NULL ? cause->message : run->error,
                                        .text = run->more_skipped > 0 ? more.text : text},
                 out);
    free(text);
}

static struct wg_junit_totals totals_of(const struct wg_report *report) {
    struct wg_report_totals runs = wg_report_count(report);
    struct wg_junit_totals totals = {.tests =
                                         runs.passed + runs.failed + runs.errors + runs.skipped,
                                     .failures = runs.failed,
                                     .errors = runs.errors,
                                     .skipped = runs.skipped};
    for (uint32_t i = 0; i < report->run_count; i++) {
        totals.wall_ns += report->runs[i].wall_ns;
    }
    return totals;
}

static void put_scenario(struct wg_report part, FILE *out) {
    part.program = part.run_dir = NULL; /* the file may be read on another machine */
    wg_junit_begin_suite(part.runs->scenario, totals_of(&part), out);
    WG_FOR_RUNS(run, part.runs, part.run_count) {
        put_run(run, out);
    }
    struct wg_overview overview = wg_overview_of_runs(&part);
    wg_add_sink_model(&overview, part.runs->sink_model);
    if (sim_is_verbose()) {
        wg_add_details_for_file(&overview, &part);
    }
    char *output = wg_overview_into_plain(overview);
    wg_junit_end_suite(output, out);
    free(output);
}

/* Tests of the whole command. Without them, a reader would see only passed and skipped runs. */
struct requirements {
    struct text cases;
    FILE *out; /* writes `cases` */
    struct wg_junit_totals totals;
};

static void add_requirement(struct requirements *all, enum wg_verdict verdict, const char *type,
                            const char *name, const char *reason) {
    struct text text = {0};
    text_format(&text, "%s: %s", name, reason);
    wg_junit_count(&all->totals, verdict, 0);
    wg_junit_put((struct wg_junit_test){.class_name = "requirements",
                                        .name = name,
                                        .verdict = verdict,
                                        .type = type,
                                        .message = reason,
                                        .text = text_terminate(&text)},
                 all->out);
    text_free(&text);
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
    struct wg_junit_totals totals = totals_of(report);
    totals.tests += requirements.totals.tests;
    totals.failures += requirements.totals.failures;
    totals.errors += requirements.totals.errors;
    totals.wall_ns = report->wall_ns;
    wg_junit_begin(totals, out);
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        put_scenario(wg_report_part(report, i), out);
    }
    if (requirements.totals.tests > 0) {
        wg_junit_begin_suite("requirements", requirements.totals, out);
        fputs(requirements.cases.ptr, out);
        wg_junit_end_suite(NULL, out);
    }
    text_free(&requirements.cases);
    wg_junit_end(out);
}
