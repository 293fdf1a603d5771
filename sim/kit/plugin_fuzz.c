/* `waggle plugin fuzz`: searches until the first finding, shrinks it, and leaves it as a scenario.
 *
 * A plugin with libFuzzer in it is first searched in one process, guided by coverage; what stops
 * that counts only if it fails as an ordinary run too. The generator's plans follow. */
#include "sim/kit/plugin.h"

#include "reports/logs.h"
#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"
#include "sim/kit/advice.h"
#include "sim/kit/confirmation.h"
#include "sim/kit/findings/saved.h"
#include "sim/kit/generator/feedback.h"
#include "sim/kit/generator/series.h"
#include "sim/kit/generator/variants.h"
#include "sim/kit/output.h"
#include "sim/kit/summary/fuzz_summary.h"
#include "sim/kit/trials.h"
#include "sim/kit/unused_sink.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "sim/run/run.h"
#include "sim/scenario/load_rewrite.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#define RUNS_AHEAD 512u /* of the oldest one that has not ended */
#define PRINTED_SHOWN 12u
#define LOGS_SHOWN 3u
#define NEWS_EVERY (10 * WG_SECOND)

struct fuzz {
    struct cli_bench *bench;
    struct kit_test test;
    struct cli_guided_runs guided;
    struct kit_series *series;
    uint64_t started_runs, seeded_runs, unfit_runs, asserted_runs, records;
    uint64_t unchecked_runs; /* see reason_if_unchecked */
    char *why_unchecked;     /* of the first of them */
    int64_t told_ns;
    bool has_status_line; /* on a terminal */
    bool found, sink_unseen, sink_seen;
    bool is_sink_unused;
    struct kit_plan plan;    /* if found */
    struct kit_mark finding; /* likewise */
    struct text printed;     /* by the finding's run */
};

/* --- searching -------------------------------------------------------------------------------- */

/* What a generated scenario is to blame for says nothing about the exporter. */
static bool is_unfit(const struct cli_job *job) {
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    return violation != NULL && strcmp(violation->blame, "configuration") == 0;
}

/* Returns whether the search continues. */
static bool take_finding(struct fuzz *fuzz, struct cli_job *job) {
    if (kit_outcome_of(job) == KIT_ERROR && job->status == SIM_RUN_BAD_INPUT) {
        fuzz->bench->stopped = CLI_USAGE;
    } else if (kit_outcome_of(job) >= KIT_ERROR && !is_unfit(job)) {
        fuzz->found = kit_mark_take(&fuzz->finding, job);
    }
    return !fuzz->found && fuzz->bench->stopped == 0;
}

static bool make_guided(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    const struct fuzz *fuzz = trials->ctx;
    return cli_bench_job(test->bench, &fuzz->plan, "libfuzzer", false, &trial->job);
}

static bool take_guided(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    (void)test;
    return take_finding(trials->ctx, &trial->job);
}

static void search_guided(struct fuzz *fuzz) {
    struct cli_bench *bench = fuzz->bench;
    struct kit_trials trials = {.count = 1, .make = make_guided, .take = take_guided, .ctx = fuzz};
    if (!cli_plugin_libfuzzer(bench, bench->time_ns / 4 * 3, &fuzz->guided, &fuzz->plan)) {
        return;
    }
    kit_run_trials(&fuzz->test, &trials, 1);
    if (!fuzz->found) {
        fprintf(
            stderr,
            "waggle: libFuzzer stopped at an input that passes in a fresh process (global state "
            "persists between its runs); see %s/libfuzzer.txt. Continuing with random seeds.\n",
            bench->folder);
        kit_plan_done(&fuzz->plan);
    }
}

static const char *reason_if_unchecked(const struct kit_target *target, const struct cli_job *job) {
    static const enum sim_unchecked codes[] = {
        SIM_UNCHECKED_LOSS_WITHOUT_REFERENCE, SIM_UNCHECKED_STATE_WITHOUT_REFERENCE,
        SIM_UNCHECKED_LONGER_TIMEOUT, SIM_UNCHECKED_KEEP_ALIVE};
    const struct wg_result_not_checked *entry = NULL;
    for (size_t i = 0; entry == NULL && i < KIT_COUNT(codes); i++) {
        entry = kit_not_checked(&job->result, codes[i]);
    }
    if (entry != NULL || kit_outcome_of(job) == KIT_TOO_SLOW) {
        return entry != NULL ? entry->reason : job->result.error;
    }
    struct kit_totals totals = kit_totals_of(&job->result, target);
    return totals.is_listed && totals.listed == 0 ? "the exporter stored no record" : NULL;
}

static void note_if_unchecked(struct fuzz *fuzz, const struct cli_job *job) {
    const char *reason = reason_if_unchecked(&fuzz->bench->target, job);
    if (fuzz->is_sink_unused) {
        fuzz->unchecked_runs++;
    } else if (reason != NULL && fuzz->unchecked_runs++ == 0) {
        fuzz->why_unchecked = sim_must_copy(reason);
    }
}

static void show_progress(struct fuzz *fuzz) {
    struct wg_phrase line = wg_phrase("%" PRIu64 " seeded runs so far", fuzz->seeded_runs);
    if (fuzz->has_status_line) {
        cli_progress_status(line.text);
    } else if (cli_monotonic_ns() - fuzz->told_ns >= NEWS_EVERY) {
        fuzz->told_ns = cli_monotonic_ns();
        cli_progress_say("%s", line.text);
    }
}

static bool must_wait(const struct kit_trials *trials) {
    const struct fuzz *fuzz = trials->ctx;
    return kit_series_must_wait(fuzz->series) ||
           fuzz->started_runs - fuzz->seeded_runs == RUNS_AHEAD;
}

static bool make_seeded(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct fuzz *fuzz = trials->ctx;
    (void)test;
    fuzz->started_runs++;
    return kit_series_next(fuzz->series, &trial->job);
}

static bool take_seeded(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct fuzz *fuzz = trials->ctx;
    struct cli_job *job = &trial->job;
    kit_plan_done(&fuzz->plan);
    fuzz->plan = kit_series_take(fuzz->series, &job->result);
    if (fuzz->seeded_runs++ == 0 && job->result.exported > 0) {
        kit_target_note_sink(&test->bench->target, &job->result);
    }
    fuzz->asserted_runs += kit_counter(&job->result, "sink.assertionsRun");
    fuzz->records += job->result.exported;
    fuzz->sink_unseen = fuzz->sink_unseen || kit_sink_is_unseen(&job->result);
    fuzz->sink_seen = fuzz->sink_seen || kit_sink_is_seen(&job->result);
    fuzz->unfit_runs += is_unfit(job);
    if (kit_outcome_of(job) < KIT_ERROR) {
        note_if_unchecked(fuzz, job);
    }
    show_progress(fuzz);
    return take_finding(fuzz, job);
}

/* The first plan has no faults, and gives the search a result to report. */
static void stop_early_if_sink_is_unused(struct fuzz *fuzz) {
    fuzz->why_unchecked = kit_find_unused_sink(&fuzz->test, NULL);
    fuzz->is_sink_unused = fuzz->why_unchecked != NULL;
    if (fuzz->is_sink_unused) {
        fuzz->bench->runs = 1;
    }
}

static void search_by_seeds(struct fuzz *fuzz, int64_t deadline_ns) {
    uint64_t most = fuzz->bench->runs == 0 ? UINT64_MAX : fuzz->bench->runs;
    struct kit_trials trials = {.count = most > fuzz->guided.all ? most - fuzz->guided.all : 0,
                                .deadline_ns = deadline_ns,
                                .must_wait = must_wait,
                                .make = make_seeded,
                                .take = take_seeded,
                                .ctx = fuzz};
    fuzz->has_status_line = isatty(STDERR_FILENO) == 1 && !sim_is_verbose();
    fuzz->told_ns = cli_monotonic_ns();
    kit_run_trials(&fuzz->test, &trials, 1);
    cli_progress_clear();
}

/* --- the finding ------------------------------------------------------------------------------ */

static bool begins_report(const char *line) {
    return strstr(line, "==ERROR: ") != NULL || strstr(line, "runtime error: ") != NULL;
}

/* Keeps what the last runs have printed: from the beginning of a sanitizer's report, if there is
 * one; else the last lines. */
static void keep_printed(struct fuzz *fuzz) {
    char path[PATH_MAX], line[400];
    uint64_t count = 0, report = UINT64_MAX;
    cli_bench_path(fuzz->bench, CLI_BENCH_OUTPUT, path);
    FILE *in = fopen(path, "r");
    fuzz->printed.len = 0;
    if (in == NULL) {
        return;
    }
    for (; report == UINT64_MAX && fgets(line, sizeof line, in) != NULL; count++) {
        report = begins_report(line) ? count : report;
    }
    uint64_t tail = count > PRINTED_SHOWN ? count - PRINTED_SHOWN : 0;
    uint64_t first = report == UINT64_MAX ? tail : report;
    rewind(in);
    for (uint64_t i = 0; i < first + PRINTED_SHOWN && fgets(line, sizeof line, in) != NULL; i++) {
        if (i >= first) {
            text_format(&fuzz->printed, "%.*s\n", (int)strcspn(line, "\n"), line);
        }
    }
    fclose(in);
}

/* The shrinker leaves an exporter's args alone, because they may say where it writes. */
static void try_without_variant(struct fuzz *fuzz) {
    struct kit_plan plain = fuzz->plan;
    struct cli_job job;
    plain.variant = NULL;
    if (cli_bench_job(fuzz->bench, &plain, "trial-with-usual-args", false, &job)) {
        job = kit_repeat_job(fuzz->bench, &job);
    }
    if (wg_fail_alike(&fuzz->finding.job.result, &job.result)) {
        fuzz->finding.variant = NULL;
        kit_mark_take(&fuzz->finding, &job);
        keep_printed(fuzz);
    }
    cli_bench_job_done(&job, false);
}

static void explain_finding(struct fuzz *fuzz) {
    struct kit_mark *mark = &fuzz->finding;
    mark->variant = fuzz->plan.variant;
    if (!wg_is_flaky(&mark->job.result)) { /* else the last run was one that passed */
        keep_printed(fuzz);
        if (mark->variant != NULL && mark->verdict == WG_FAILED && fuzz->bench->shrink_ns > 0) {
            try_without_variant(fuzz);
        }
    }
    kit_test_explain(&fuzz->test, mark);
    if (mark->repetition.scenario != NULL) { /* a smaller scenario has replaced it */
        keep_printed(fuzz);
    }
    const char *printed = text_terminate(&fuzz->printed);
    if (begins_report(printed)) {
        free(mark->printed);
        mark->printed = sim_must(strndup(printed, strcspn(printed, "\n")));
    }
    if (mark->verdict == WG_ERROR) {
        mark->remedy = sim_must_copy(
            "The exporter may have corrupted memory: build it with AddressSanitizer.");
    }
}

static json_t *describe_finding(const struct fuzz *fuzz) {
    const struct kit_mark *mark = &fuzz->finding;
    const struct wg_result_violation *v = kit_mark_violation(mark);
    json_t *finding = json_pack(
        "{sssssosssosIsoso*soso*}", "invariant", v == NULL ? "error" : v->invariant, "blame",
        v == NULL ? "unknown" : v->blame, "happened",
        wg_json_text(v == NULL ? mark->job.result.error : v->message), "advice", mark->remedy,
        "scenario", wg_json_text(mark->job.scenario->path), "seed", (json_int_t)mark->job.seed,
        "repeat", wg_json_text(mark->repeat), "args", json_deep_copy(mark->variant), "failure",
        wg_json_text(mark->failure), "flaky", kit_flaky_json(mark));
    json_object_set_new(finding, "evidence", wg_evidence_to_json(kit_mark_evidence(mark)));
    if (v != NULL && fuzz->bench->save != NULL) {
        char *path = kit_save_finding(fuzz->bench, &mark->job, v->invariant);
        json_object_set_new(finding, "saved", path != NULL ? wg_json_text(path) : json_null());
        free(path);
    }
    return finding;
}

static void print_line(const char *label, const char *text, FILE *out) {
    fputs(label, out);
    wg_print_safe(text, out);
    fputc('\n', out);
}

static void print_changes(const struct kit_mark *mark, FILE *out) {
    const struct sim_rewrites *rewrites = mark->job.scenario->rewrites;
    if (mark->variant != NULL) {
        char *args = kit_variant_text(mark->variant);
        print_line("  with: ", args, out);
        free(args);
    }
    for (uint32_t i = 0; rewrites != NULL && i < rewrites->count; i++) {
        char *change = sim_rewrite_describe(&rewrites->items[i]);
        print_line("  with: ", change, out);
        free(change);
    }
}

/* The details for --verbose. */
static void print_finding(const struct fuzz *fuzz, const json_t *finding, FILE *out) {
    const struct kit_mark *mark = &fuzz->finding;
    fprintf(out, "FOUND %s (blame: %s)", kit_text_in(finding, "invariant"),
            kit_text_in(finding, "blame"));
    print_line(": ", kit_text_in(finding, "happened"), out);
    print_changes(mark, out);
    wg_hits_print(&mark->job.result, 2, out);
    wg_logs_print(&mark->job.result, LOGS_SHOWN, 2, out);
    for (text_view rest = text_all(&fuzz->printed); rest.len > 0;) {
        text_view line = text_cut(&rest, '\n');
        print_line("  | ", wg_phrase("%.*s", TEXT_ARG(line)).text, out);
    }
    if (mark->failure != NULL) {
        fprintf(out, "  failure: %s\n", mark->failure);
    }
    if (mark->remedy[0] != '\0') {
        fprintf(out, "  advice: %s\n", mark->remedy);
    }
    fprintf(out, "  repeat: %s\n", mark->repeat);
    if (json_is_string(json_object_get(finding, "saved"))) {
        fprintf(out, "  saved: %s\n", kit_text_in(finding, "saved"));
    }
}

static struct wg_phrase closing_line_of(const struct fuzz *fuzz) {
    const char *without = fuzz->bench->stopped != 0 ? "stopped after " : "nothing found in ";
    struct wg_phrase line = wg_phrase("%s", fuzz->found ? "found after " : without);
    if (fuzz->bench->has_libfuzzer) {
        wg_phrase_add(&line, "%" PRIu64 " libFuzzer runs and ", fuzz->guided.all);
    }
    wg_phrase_add(&line, "%" PRIu64 " seeded runs", fuzz->seeded_runs);
    if (fuzz->unfit_runs > 0) {
        wg_phrase_add(&line, "; %" PRIu64 " of them failed with blame: configuration",
                      fuzz->unfit_runs);
    }
    wg_phrase_add(&line, "%s",
                  fuzz->bench->target.checks_leaks ? "" : "; small leaks were not checked");
    return line;
}

static json_t *search_json(const struct fuzz *fuzz, json_t *finding) {
    return json_pack(
        "{sssIsIsIsIsIsIsbsbsO?sIso*}", "schema", "waggle.plugin-fuzz/1", "unchecked_runs",
        (json_int_t)fuzz->unchecked_runs, "libfuzzer_runs", (json_int_t)fuzz->guided.all,
        "screened_runs", (json_int_t)fuzz->guided.screened, "seeded_runs",
        (json_int_t)fuzz->seeded_runs, "unfit_runs", (json_int_t)fuzz->unfit_runs, "records",
        (json_int_t)fuzz->records, "sink_seen", !fuzz->sink_unseen, "leaks_checked",
        fuzz->bench->target.checks_leaks, "finding", finding, "asserted_runs",
        (json_int_t)fuzz->asserted_runs, "known_failures", kit_known_json(&fuzz->bench->known));
}

/* Returns the exit code, which a requirement may worsen. */
static int report(const struct fuzz *fuzz, int status) {
    json_t *finding = fuzz->found ? describe_finding(fuzz) : NULL;
    struct text details = {0};
    FILE *out = sim_must(open_memstream(&details.ptr, &details.len));
    if (fuzz->found) {
        print_finding(fuzz, finding, out);
    }
    fclose(out);
    struct kit_search_outcome outcome = {
        .finding = fuzz->found ? &fuzz->finding : NULL,
        .saved = json_string_value(json_object_get(finding, "saved")),
        .has_checked = status == CLI_OK,
        .is_sink_unseen = fuzz->sink_unseen,
        .runs = fuzz->guided.all + fuzz->seeded_runs,
        .screened_runs = fuzz->guided.screened,
        .asserted_runs = fuzz->asserted_runs,
        .unchecked_runs = fuzz->unchecked_runs,
        .notices = &fuzz->test.notices,
        .why_unchecked = fuzz->why_unchecked};
    struct wg_overview summary = kit_fuzz_summary(fuzz->bench, &outcome);
    struct wg_notices notices = kit_search_notices(fuzz->bench, &outcome);
    json_t *fields = search_json(fuzz, finding);
    json_object_set_new(fields, "notices", wg_notices_json(&notices));
    kit_output_overview(fuzz->bench, &summary, fields, details.ptr, closing_line_of(fuzz).text);
    status = status == CLI_OK && summary.verdict == WG_OVERVIEW_FAILED ? CLI_FAILED : status;
    wg_notices_done(&notices);
    wg_overview_done(&summary);
    text_free(&details);
    json_decref(finding);
    return status;
}

static int exit_of(const struct fuzz *fuzz) {
    if (fuzz->found) {
        return fuzz->finding.verdict == WG_ERROR ? CLI_INTERNAL : CLI_FAILED;
    }
    uint64_t wasted = fuzz->unfit_runs + fuzz->unchecked_runs;
    bool tried = fuzz->seeded_runs == 0 ? fuzz->guided.all > 0
                                        : fuzz->records > 0 && wasted < fuzz->seeded_runs;
    tried &= fuzz->asserted_runs > 0 || fuzz->bench->target.exporter->assertion == NULL;
    if (!tried && fuzz->bench->stopped == 0) {
        fputs("waggle: no run could check the exporter; `waggle plugin test` shows why\n", stderr);
    }
    return tried ? CLI_OK : CLI_NOTHING;
}

int cli_plugin_fuzz(struct cli_bench *bench) {
    struct fuzz fuzz = {.bench = bench, .finding.name = "chaos"};
    if (bench->corpus != NULL && !bench->has_libfuzzer) {
        return cli_usage_error(
            "--corpus needs a shared object that is built with libFuzzer and is not isolated");
    }
    if (!kit_are_cases(bench->skip)) {
        return CLI_USAGE;
    }
    bench->known.only_case = fuzz.finding.name;
    fuzz.test = (struct kit_test){
        .bench = bench,
        .card = {.marks = &fuzz.finding, .is_scenario = kit_target_is_scenario(&bench->given)},
        .is_search = true,
        .messages = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)};
    stop_early_if_sink_is_unused(&fuzz);
    int64_t deadline_ns = cli_monotonic_ns() + bench->time_ns;
    fuzz.series = kit_series_new(bench, "trial", KIT_VARY_SOME);
    if (bench->has_libfuzzer) {
        search_guided(&fuzz);
    }
    if (!fuzz.found) {
        search_by_seeds(&fuzz, deadline_ns);
    }
    if (fuzz.found) {
        explain_finding(&fuzz);
    }
    if (fuzz.is_sink_unused && bench->stopped == 0) {
        fprintf(stderr, "waggle: %s\n", fuzz.why_unchecked);
    }
    fuzz.sink_unseen &= !fuzz.sink_seen;
    int status = report(&fuzz, exit_of(&fuzz));
    wg_notices_done(&fuzz.test.notices);
    kit_series_free(fuzz.series);
    free(fuzz.why_unchecked);
    kit_mark_done(&fuzz.finding);
    text_free(&fuzz.printed);
    kit_plan_done(&fuzz.plan);
    text_free(&fuzz.test.announced);
    close(fuzz.test.messages);
    return status;
}
