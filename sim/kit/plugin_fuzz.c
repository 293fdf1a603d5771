/* `waggle plugin fuzz`: searches until the first finding, shrinks it, and leaves it as a scenario.
 *
 * Without libFuzzer, it runs the generator's plans. With it, these alternate with rounds of guided
 * fuzzing (guided/guided.h), and with runs of the inputs that have reached new code. */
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
#include "sim/kit/guided/corpus.h"
#include "sim/kit/output.h"
#include "sim/kit/own_scenarios.h"
#include "sim/kit/summary/fuzz_summary.h"
#include "sim/kit/trials.h"
#include "sim/kit/unused_sink.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "sim/os/whole_file.h"
#include "sim/run/run.h"
#include "sim/scenario/load_rewrite.h"
#include "sim/sweep/preload.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#define RUNS_AHEAD 512u /* of the oldest one that has not ended */
#define PRINTED_SHOWN 12u
#define LOGS_SHOWN 3u
#define NEWS_EVERY (10 * WG_SECOND)
#define FIRST_ROUND (4 * WG_SECOND)
#define FIRST_ROUND_INPUTS UINT64_C(4000) /* in its place, with --runs */
#define MOST_DOUBLINGS 3u
#define INPUTS_OF_RUN 1000u /* with --runs: how many inputs earn the cluster one run */

struct fuzz {
    struct cli_bench *bench;
    struct kit_test test;
    struct kit_guided guided;
    const char *why_unguided;
    uint64_t queued_runs;      /* of inputs with new coverage */
    int64_t cluster_credit_ns; /* that the rounds of libFuzzer have earned it */
    struct kit_series *series;
    struct kit_own_scenarios saved; /* beside the inputs of --replay */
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
    struct wg_phrase line =
        wg_phrase("%" PRIu64 " seeded runs so far", fuzz->seeded_runs + fuzz->queued_runs);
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

/* Every run of the cluster passes through here. Returns whether the search continues. */
static bool take_run(struct fuzz *fuzz, struct cli_job *job) {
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
    char *why = kit_find_unused_sink(&fuzz->test, NULL);
    if (why != NULL) {
        free(fuzz->why_unchecked);
        fuzz->why_unchecked = why;
        fuzz->is_sink_unused = true;
        fuzz->unchecked_runs = fuzz->seeded_runs;
        fuzz->why_unguided = fuzz->seeded_runs > 0 ? "the exporter has not used its sink" : NULL;
        fuzz->bench->runs = 1;
    }
}

static bool take_seeded(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct fuzz *fuzz = trials->ctx;
    struct cli_bench *bench = test->bench;
    struct cli_job *job = &trial->job;
    kit_plan_done(&fuzz->plan);
    fuzz->plan = kit_series_take(fuzz->series, &job->result);
    if (fuzz->seeded_runs == 0 && (bench->has_libfuzzer || bench->replay != NULL) &&
        kit_outcome_of(job) != KIT_NOTHING_SEEN) {
        fuzz->why_unguided = "the first run, which has no faults, did not pass";
    }
    if (fuzz->seeded_runs++ == 0 && job->result.exported > 0) {
        kit_target_note_sink(&bench->target, &job->result);
    }
    return take_run(fuzz, job);
}

static bool is_over(const struct fuzz *fuzz) {
    return fuzz->found || fuzz->bench->stopped != 0;
}

/* Returns how long they took. A deadline of 0 is none. */
static int64_t run_cluster(struct fuzz *fuzz, struct kit_trials trials, uint64_t count,
                           int64_t deadline_ns) {
    int64_t start = cli_monotonic_ns();
    trials.count = is_over(fuzz) ? 0 : count;
    trials.deadline_ns = deadline_ns;
    trials.ctx = fuzz;
    if (trials.count > 0 && (deadline_ns == 0 || start < deadline_ns)) {
        kit_run_trials(&fuzz->test, &trials, 1);
        cli_progress_clear();
    }
    return cli_monotonic_ns() - start;
}

static int64_t run_seeded(struct fuzz *fuzz, uint64_t count, int64_t deadline_ns) {
    struct kit_trials trials = {.must_wait = must_wait, .make = make_seeded, .take = take_seeded};
    return run_cluster(fuzz, trials, count, deadline_ns);
}

static uint64_t cluster_runs(const struct fuzz *fuzz) {
    return fuzz->seeded_runs + fuzz->queued_runs;
}

static uint64_t runs_left(const struct fuzz *fuzz) {
    uint64_t done = cluster_runs(fuzz) + fuzz->guided.inputs, most = fuzz->bench->runs;
    return most == 0 ? UINT64_MAX : most - MIN(done, most);
}

/* --- guided fuzzing --------------------------------------------------------------------------- */

static bool make_queued(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct fuzz *fuzz = trials->ctx;
    struct kit_plan plan;
    if (!kit_guided_next_plan(&fuzz->guided, &plan)) {
        return false;
    }
    struct wg_phrase name = wg_phrase("new-coverage-%" PRIu64, plan.seed);
    bool is_made = cli_bench_job(test->bench, &plan, name.text, false, &trial->job);
    kit_plan_done(&plan);
    return is_made;
}

static bool take_queued(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct fuzz *fuzz = trials->ctx;
    (void)test;
    kit_plan_done(&fuzz->plan); /* it has no variant */
    fuzz->queued_runs++;
    return take_run(fuzz, &trial->job);
}

static bool make_saved(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    const struct fuzz *fuzz = trials->ctx;
    return kit_own_scenario_job(test->bench, &fuzz->saved, (uint32_t)trial->index, &trial->job);
}

static bool take_saved(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    struct fuzz *fuzz = trials->ctx;
    (void)test;
    kit_plan_done(&fuzz->plan);
    fuzz->guided.inputs++;
    return take_run(fuzz, &trial->job);
}

/* libFuzzer cannot continue past an input that ends its process. */
static void take_life_finding(struct fuzz *fuzz) {
    struct kit_life_finding *found = &fuzz->guided.finding;
    kit_known_accept(&fuzz->bench->known, &found->job.result);
    fuzz->found = kit_mark_take(&fuzz->finding, &found->job);
    if (!fuzz->found) {
        fuzz->why_unguided = "the remaining inputs, after a known failure had ended the process";
        kit_life_finding_done(found);
    }
}

/* The cluster gets a quarter of the time, and half while libFuzzer reaches nothing new. */
static void run_round(struct fuzz *fuzz, uint32_t doublings, int64_t deadline_ns) {
    struct kit_guided *guided = &fuzz->guided;
    bool is_counted = fuzz->bench->runs != 0;
    uint64_t inputs =
        MIN(runs_left(fuzz), is_counted ? FIRST_ROUND_INPUTS << doublings : UINT64_MAX);
    uint64_t runs = !is_counted ? UINT64_MAX : inputs < 4 ? 0 : MAX(2, inputs / INPUTS_OF_RUN);
    uint32_t queued = guided->keepers.board->queued;
    int64_t start = cli_monotonic_ns(),
            span = MIN(FIRST_ROUND << doublings, (deadline_ns - start) * 3 / 4);
    if (kit_guided_fuzz(guided, is_counted ? INT64_MAX : span, deadline_ns,
                        inputs - (is_counted ? runs : 0))) {
        take_life_finding(fuzz);
    }
    int64_t now = cli_monotonic_ns();
    fuzz->cluster_credit_ns += (now - start) / (guided->keepers.board->queued > queued ? 3 : 1);
    int64_t credit =
        is_counted ? deadline_ns - now : MIN(fuzz->cluster_credit_ns, deadline_ns - now);
    uint64_t before = fuzz->queued_runs;
    struct kit_trials trials = {.make = make_queued, .take = take_queued};
    fuzz->cluster_credit_ns -=
        run_cluster(fuzz, trials, MIN(runs / 2, guided->keepers.board->queued),
                    now + (is_counted ? credit : credit * 2 / 3));
    fuzz->cluster_credit_ns -= run_seeded(fuzz, runs - (fuzz->queued_runs - before), now + credit);
}

/* The first run has no faults. An exporter that misses its sink there may be writing to the user's
 * own data, and gets no further input. The time counts from there; returns its deadline. */
static int64_t search_guided(struct fuzz *fuzz) {
    struct cli_bench *bench = fuzz->bench;
    /* A larger quarantine costs each short-lived worker more in page faults than it computes. */
    cli_prepend_variable("ASAN_OPTIONS", "quarantine_size_mb=16");
    run_seeded(fuzz, 1, 0);
    stop_early_if_sink_is_unused(fuzz);
    int64_t deadline_ns = cli_monotonic_ns() + bench->time_ns;
    if (is_over(fuzz) || fuzz->why_unguided != NULL) {
        return deadline_ns;
    }
    if (!kit_guided_open(&fuzz->guided, bench)) {
        bench->stopped = CLI_USAGE;
    } else if (bench->replay != NULL && kit_guided_replay(&fuzz->guided)) {
        take_life_finding(fuzz);
    }
    run_cluster(fuzz, (struct kit_trials){.make = make_saved, .take = take_saved},
                fuzz->saved.count, 0);
    for (uint32_t round = 0;
         bench->replay == NULL && !is_over(fuzz) && fuzz->why_unguided == NULL &&
         runs_left(fuzz) > 0 && (round == 0 || cli_monotonic_ns() + WG_SECOND < deadline_ns);
         round++) {
        run_round(fuzz, MIN(round, MOST_DOUBLINGS), deadline_ns);
    }
    if (!fuzz->found) {
        kit_guided_measure(&fuzz->guided);
    }
    return deadline_ns;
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

/* It has no scenario. The target's file has the exporter's args and sink. */
static void explain_life_finding(struct fuzz *fuzz) {
    const struct cli_bench *bench = fuzz->bench;
    struct kit_mark *mark = &fuzz->finding;
    char target[PATH_MAX];
    if (mark->verdict != WG_FAILED) {
        mark->remedy = sim_must_copy("");
        return;
    }
    cli_bench_path(bench, CLI_BENCH_TARGET ".yaml", target);
    char *words[] = {wg_shell_word(bench->cli->program), wg_shell_word(target),
                     wg_shell_word(fuzz->guided.finding.path)};
    mark->repeat = cli_text("%s fuzz %s --replay %s", words[0], words[1], words[2]);
    mark->failure = kit_known_entry_for(mark->name, &mark->job.result);
    mark->remedy = sim_must_copy("");
    for (uint32_t i = 0; i < KIT_COUNT(words); i++) {
        free(words[i]);
    }
}

static void explain_finding(struct fuzz *fuzz) {
    struct kit_mark *mark = &fuzz->finding;
    if (mark->job.scenario == NULL) {
        explain_life_finding(fuzz);
        return;
    }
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

static char *save_finding(const struct fuzz *fuzz, const char *invariant) {
    const char *folder = fuzz->bench->save;
    if (fuzz->finding.job.scenario != NULL) {
        return kit_save_finding(fuzz->bench, &fuzz->finding.job, invariant);
    }
    char *path = kit_store_life(folder, invariant, &fuzz->guided.finding.life);
    if (path == NULL) {
        fprintf(stderr, "waggle: cannot save the finding in %s: %s\n", folder, strerror(errno));
    }
    return path;
}

static json_t *text_or_null(const char *text) {
    return text != NULL ? wg_json_text(text) : json_null();
}

static json_t *describe_finding(const struct fuzz *fuzz) {
    const struct kit_mark *mark = &fuzz->finding;
    const struct wg_result_violation *v = kit_mark_violation(mark);
    const char *scenario = mark->job.scenario != NULL ? mark->job.scenario->path : NULL;
    json_t *finding = json_pack(
        "{sssssosssosIsoso*soso*}", "invariant", v == NULL ? "error" : v->invariant, "blame",
        v == NULL ? "unknown" : v->blame, "happened",
        wg_json_text(v == NULL ? mark->job.result.error : v->message), "advice", mark->remedy,
        "scenario", text_or_null(scenario), "seed", (json_int_t)mark->job.seed, "repeat",
        text_or_null(mark->repeat), "args", json_deep_copy(mark->variant), "failure",
        wg_json_text(mark->failure), "flaky", kit_flaky_json(mark));
    json_object_set_new(finding, "evidence", wg_evidence_to_json(kit_mark_evidence(mark)));
    json_object_set_new(finding, "input", text_or_null(fuzz->guided.finding.path));
    if (v != NULL && fuzz->bench->save != NULL) {
        char *path = save_finding(fuzz, v->invariant);
        json_object_set_new(finding, "saved", text_or_null(path));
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
    const struct sim_rewrites *rewrites =
        mark->job.scenario != NULL ? mark->job.scenario->rewrites : NULL;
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
    if (mark->repeat != NULL) {
        fprintf(out, "  repeat: %s\n", mark->repeat);
    }
    if (json_is_string(json_object_get(finding, "saved"))) {
        fprintf(out, "  saved: %s\n", kit_text_in(finding, "saved"));
    }
}

static struct wg_phrase closing_line_of(const struct fuzz *fuzz) {
    const char *without = fuzz->bench->stopped != 0 ? "stopped after " : "nothing found in ";
    struct wg_phrase line = wg_phrase("%s", fuzz->found ? "found after " : without);
    if (fuzz->bench->has_libfuzzer || fuzz->bench->replay != NULL) {
        wg_phrase_add(&line, "%" PRIu64 " %s and ", fuzz->guided.inputs,
                      fuzz->bench->replay != NULL ? "replayed inputs" : "libFuzzer runs");
    }
    wg_phrase_add(&line, "%" PRIu64 " seeded runs", cluster_runs(fuzz));
    if (fuzz->unfit_runs > 0) {
        wg_phrase_add(&line, "; %" PRIu64 " of them failed with blame: configuration",
                      fuzz->unfit_runs);
    }
    wg_phrase_add(&line, "%s",
                  fuzz->bench->target.checks_leaks ? "" : "; small leaks were not checked");
    return line;
}

static json_t *search_json(const struct fuzz *fuzz, json_t *finding) {
    const struct kit_guided *guided = &fuzz->guided;
    json_t *coverage = json_pack("{sisi}", "reached_lines", (int)guided->lines.reached, "lines",
                                 (int)guided->lines.count);
    json_t *fields = json_pack(
        "{sssIsIsIsIsIsIsbsbsO?sIso*}", "schema", "waggle.plugin-fuzz/1", "unchecked_runs",
        (json_int_t)fuzz->unchecked_runs, "libfuzzer_runs", (json_int_t)guided->inputs,
        "screened_runs", (json_int_t)(guided->inputs - guided->inputs_in_cluster), "seeded_runs",
        (json_int_t)cluster_runs(fuzz), "unfit_runs", (json_int_t)fuzz->unfit_runs, "records",
        (json_int_t)fuzz->records, "sink_seen", !fuzz->sink_unseen, "leaks_checked",
        fuzz->bench->target.checks_leaks, "finding", finding, "asserted_runs",
        (json_int_t)fuzz->asserted_runs, "known_failures", kit_known_json(&fuzz->bench->known));
    json_object_set_new(fields, "inputs_with_failures",
                        json_integer((json_int_t)guided->inputs_with_failures));
    json_object_set_new(fields, "libfuzzer_records", json_integer((json_int_t)guided->exports));
    json_object_set_new(fields, "coverage", coverage);
    if (guided->inputs > 0) {
        json_object_set_new(fields, "timing",
                            json_pack("{sIsI}", "libfuzzer_cpu_ms",
                                      (json_int_t)(guided->keepers.cpu_ns / WG_MS),
                                      "libfuzzer_peak_bytes", (json_int_t)guided->peak_bytes));
    }
    return fields;
}

/* One test, which has the summary. false after a message. */
static bool write_junit(const struct fuzz *fuzz, const struct wg_overview *summary) {
    const char *path = fuzz->bench->junit;
    FILE *out = fopen(path, "w");
    if (out != NULL) {
        const struct wg_result_violation *violation = kit_mark_violation(&fuzz->finding);
        kit_search_junit(summary, fuzz->bench->replay != NULL ? "replay" : "fuzz",
                         fuzz->bench->seed, violation != NULL ? violation->invariant : NULL, out);
    }
    bool is_written = sim_close_or_remove(out, path);
    if (!is_written) {
        fprintf(stderr, "waggle: cannot write %s: %s\n", path, strerror(errno));
    }
    return is_written;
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
        .runs = fuzz->guided.inputs + cluster_runs(fuzz),
        .guided = &fuzz->guided,
        .why_unguided = fuzz->why_unguided,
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
    if (fuzz->bench->junit != NULL && !write_junit(fuzz, &summary)) {
        status = CLI_INTERNAL;
    }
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
    if (fuzz->bench->replay != NULL) {
        return fuzz->guided.inputs > 0 ? CLI_OK : CLI_NOTHING;
    }
    bool tried = fuzz->records > 0 && wasted < cluster_runs(fuzz);
    tried &= fuzz->asserted_runs > 0 || fuzz->bench->target.exporter->assertion == NULL;
    if (!tried && fuzz->bench->stopped == 0) {
        fputs("waggle: no run could check the exporter; `waggle plugin test` shows why\n", stderr);
    }
    return tried ? CLI_OK : CLI_NOTHING;
}

static int check_options(const struct cli_bench *bench) {
    if (bench->corpus != NULL && bench->replay != NULL) {
        return cli_usage_error("--replay does not fuzz, so it contradicts --corpus");
    }
    if (bench->corpus != NULL && !bench->has_libfuzzer) {
        return cli_usage_error("--corpus needs a shared object that is built with libFuzzer");
    }
    if (bench->replay != NULL && !kit_target_is_shared_object(&bench->target)) {
        return cli_usage_error("--replay needs a shared object; use `waggle test --scenario`");
    }
    if (bench->debugs_replay && (bench->replay == NULL || kit_is_scenario_file(bench->replay))) {
        return cli_usage_error("--debug needs --replay with the input of a finding");
    }
    const char *inputs = bench->replay != NULL ? bench->replay : bench->corpus;
    bool must_exist = bench->replay != NULL || (inputs != NULL && access(inputs, F_OK) == 0);
    return !must_exist || kit_check_inputs(&bench->target, inputs) ? CLI_OK : CLI_USAGE;
}

int cli_plugin_fuzz(struct cli_bench *bench) {
    struct fuzz fuzz = {.bench = bench, .finding.name = "chaos"};
    if (check_options(bench) != CLI_OK || !kit_are_cases(bench->skip)) {
        return CLI_USAGE;
    }
    if (bench->replay != NULL &&
        !kit_saved_scenarios_load(&bench->target, bench->replay, &fuzz.saved)) {
        kit_own_scenarios_done(&fuzz.saved);
        return CLI_USAGE;
    }
    bench->known.only_case = fuzz.finding.name;
    fuzz.test = (struct kit_test){
        .bench = bench,
        .card = {.marks = &fuzz.finding, .is_scenario = kit_target_is_scenario(&bench->given)},
        .is_search = true,
        .messages = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)};
    bool is_guided = bench->has_libfuzzer || bench->replay != NULL;
    if (!is_guided) {
        stop_early_if_sink_is_unused(&fuzz);
    }
    int64_t deadline_ns = cli_monotonic_ns() + bench->time_ns;
    fuzz.series = kit_series_new(bench, "trial", KIT_VARY_SOME);
    fuzz.has_status_line = isatty(STDERR_FILENO) == 1 && !sim_is_verbose();
    fuzz.told_ns = cli_monotonic_ns();
    if (is_guided) {
        deadline_ns = search_guided(&fuzz);
    }
    if (bench->replay == NULL) {
        run_seeded(&fuzz, runs_left(&fuzz), deadline_ns);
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
    kit_guided_close(&fuzz.guided);
    kit_own_scenarios_done(&fuzz.saved);
    kit_series_free(fuzz.series);
    free(fuzz.why_unchecked);
    kit_mark_done(&fuzz.finding);
    text_free(&fuzz.printed);
    kit_plan_done(&fuzz.plan);
    text_free(&fuzz.test.announced);
    close(fuzz.test.messages);
    return status;
}
