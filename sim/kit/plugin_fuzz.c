/* `waggle plugin fuzz`: searches until the first finding, shrinks it, and leaves it as a scenario.
 *
 * A plugin with libFuzzer in it is first searched in one process, guided by coverage; what stops
 * that counts only if it fails as an ordinary run too. The generator's plans follow. */
#include "sim/kit/plugin.h"

#include "reports/assertion.h"
#include "reports/logs.h"
#include "reports/result_json.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"
#include "sim/kit/advice.h"
#include "sim/kit/evidence.h"
#include "sim/kit/findings/needs.h"
#include "sim/kit/findings/reduction.h"
#include "sim/kit/findings/saved.h"
#include "sim/kit/generator/feedback.h"
#include "sim/kit/generator/series.h"
#include "sim/kit/generator/variants.h"
#include "sim/kit/output.h"
#include "sim/kit/summary/fuzz_summary.h"
#include "sim/kit/trials.h"
#include "sim/run/run.h"
#include "sim/scenario/load_rewrite.h"
#include "sim/scenario/scenario_load.h"
#include "sim/sweep/progress.h"
#include "sim/sweep/run_dir.h"
#include "sim/sweep/shrink/shrinking.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#define RUNS_AHEAD 512u /* of the oldest one that has not ended */
#define PRINTED_SHOWN 12u
#define LOGS_SHOWN 3u
#define NEWS_EVERY (10 * WG_SECOND)

struct fuzz {
    struct cli_bench *bench;
    int64_t ends_ns; /* the search, and later the shrinking */
    struct cli_guided_runs guided;
    struct kit_series *series;
    uint64_t seeded_runs, unfit_runs, asserted_runs, records;
    uint64_t unchecked_runs; /* see reason_if_unchecked */
    char *why_unchecked;     /* of the first of them */
    bool found, sink_unseen, sink_seen;
    struct kit_plan plan;        /* if found */
    struct wg_run_result result; /* of that plan */
};

/* What a generated scenario is to blame for says nothing about the exporter. */
static const struct wg_result_violation *finding_in(const struct wg_run_result *run) {
    const struct wg_result_violation *violation = kit_main_violation(run);
    return violation != NULL && strcmp(violation->blame, "configuration") != 0 ? violation : NULL;
}

static void keep_result(struct fuzz *fuzz, struct cli_job *job) {
    wg_run_result_done(&fuzz->result);
    fuzz->result = job->result;
    job->result = (struct wg_run_result){0};
    fuzz->found = true;
}

/* Whether the job fails: once there is a finding, in the way of that one. */
static bool job_fails(struct fuzz *fuzz, struct cli_job *job, bool may_reuse) {
    struct cli_sweep sweep = {.jobs = job, .job_count = 1};
    sweep.worker.reuses_programs = may_reuse && fuzz->bench->reuses_programs;
    cli_bench_run(fuzz->bench, &sweep);
    const struct wg_result_violation *now = finding_in(&job->result);
    const struct wg_result_violation *known = finding_in(&fuzz->result);
    bool fails = now != NULL && (known == NULL || (strcmp(now->invariant, known->invariant) == 0 &&
                                                   strcmp(now->blame, known->blame) == 0 &&
                                                   !wg_assertions_differ(now, known)));
    if (fails) {
        keep_result(fuzz, job);
    }
    return fails;
}

static bool plan_fails(void *ctx, const struct kit_plan *plan) {
    struct fuzz *fuzz = ctx;
    struct cli_job job;
    bool fails = cli_bench_job(fuzz->bench, plan, "trial", false, &job) &&
                 job_fails(fuzz, &job, true);
    cli_bench_job_done(&job, false);
    return fails;
}

static bool is_time_up(void *ctx) {
    const struct fuzz *fuzz = ctx;
    return fuzz->bench->stopped != 0 || cli_monotonic_ns() >= fuzz->ends_ns;
}

/* --- searching -------------------------------------------------------------------------------- */

static void search_guided(struct fuzz *fuzz) {
    struct cli_bench *bench = fuzz->bench;
    if (cli_plugin_libfuzzer(bench, bench->time_ns / 4 * 3, &fuzz->guided, &fuzz->plan) &&
        !plan_fails(fuzz, &fuzz->plan)) {
        fprintf(
            stderr,
            "waggle: libFuzzer stopped at an input that passes in a fresh process (global state "
            "persists between its runs); see %s/libfuzzer.txt. Continuing with random seeds.\n",
            bench->folder);
        kit_plan_done(&fuzz->plan);
    }
}

/* Runs that are under way. They are weighed in their order, so that the finding does not depend on
 * the number of workers. */
struct search {
    struct fuzz *fuzz;
    struct cli_sweep sweep;
    struct cli_job jobs[RUNS_AHEAD]; /* a ring, by the number of the run */
    uint64_t started;
    int64_t told_ns;
    bool has_status_line; /* on a terminal */
};

static bool is_suspect(const struct cli_job *job) {
    return finding_in(&job->result) != NULL || job->result.verdict == WG_ERROR;
}

static struct cli_job *due_job(struct search *search) {
    struct cli_job *job = &search->jobs[search->fuzz->seeded_runs % RUNS_AHEAD];
    return search->fuzz->seeded_runs < search->started && job->done ? job : NULL;
}

static const char *reason_if_unchecked(const struct kit_target *target, const struct cli_job *job) {
    static const enum sim_unchecked codes[] = {
        SIM_UNCHECKED_LOSS_WITHOUT_REFERENCE, SIM_UNCHECKED_STATE_WITHOUT_REFERENCE,
        SIM_UNCHECKED_LONGER_TIMEOUT, SIM_UNCHECKED_KEEP_ALIVE};
    const struct wg_result_not_checked *entry = NULL;
    for (size_t i = 0; entry == NULL && i < KIT_COUNT(codes); i++) {
        entry = kit_not_checked(&job->result, codes[i]);
    }
    if (entry != NULL || job->time_verdict == CLI_TOO_SLOW) {
        return entry != NULL ? entry->reason : job->result.error;
    }
    struct kit_totals totals = kit_totals_of(&job->result, target);
    return totals.is_listed && totals.listed == 0 ? "the exporter stored no record" : NULL;
}

static void note_if_unchecked(struct fuzz *fuzz, const struct cli_job *job) {
    const char *reason = reason_if_unchecked(&fuzz->bench->target, job);
    if (reason != NULL && fuzz->unchecked_runs++ == 0) {
        fuzz->why_unchecked = sim_must_copy(reason);
    }
}

static void weigh(struct fuzz *fuzz, struct cli_job *job) {
    struct kit_plan plan = kit_series_take(fuzz->series, &job->result);
    if (fuzz->seeded_runs++ == 0 && job->result.exported > 0) {
        kit_target_note_sink(&fuzz->bench->target, &job->result);
    }
    fuzz->asserted_runs += kit_counter(&job->result, "sink.assertionsRun");
    fuzz->records += job->result.exported;
    fuzz->sink_unseen = fuzz->sink_unseen || kit_sink_is_unseen(&job->result);
    fuzz->sink_seen = fuzz->sink_seen || kit_sink_is_seen(&job->result);
    if (job->status == SIM_RUN_BAD_INPUT) {
        fuzz->bench->stopped = cli_usage_error("%s", job->result.error);
    } else if (is_suspect(job)) {
        fuzz->plan = plan;
        plan = (struct kit_plan){0};
        keep_result(fuzz, job);
    } else if (kit_main_violation(&job->result) != NULL) {
        fuzz->unfit_runs++;
    } else {
        note_if_unchecked(fuzz, job);
    }
    kit_plan_done(&plan);
    cli_bench_job_done(job, false);
}

static bool must_wait(void *ctx) {
    const struct search *search = ctx;
    return kit_series_must_wait(search->fuzz->series) ||
           search->started - search->fuzz->seeded_runs == RUNS_AHEAD;
}

static struct cli_job *next_job(void *ctx) {
    struct search *search = ctx;
    struct cli_job *job = &search->jobs[search->started++ % RUNS_AHEAD];
    bool is_written = kit_series_next(search->fuzz->series, job);
    search->sweep.is_enough |= !is_written;
    return is_written ? job : NULL;
}

static void show_progress(struct search *search) {
    struct wg_phrase line = wg_phrase("%" PRIu64 " seeded runs so far", search->fuzz->seeded_runs);
    if (search->has_status_line) {
        cli_progress_status(line.text);
    } else if (cli_monotonic_ns() - search->told_ns >= NEWS_EVERY) {
        search->told_ns = cli_monotonic_ns();
        cli_progress_say("%s", line.text);
    }
}

/* A run that has begun is waited for, or a hang would be missed. */
static void on_finished(void *ctx, const struct cli_job *job) {
    struct search *search = ctx;
    search->sweep.is_enough |= is_suspect(job) || is_time_up(search->fuzz);
    while (due_job(search) != NULL && !is_suspect(due_job(search))) {
        weigh(search->fuzz, due_job(search));
    }
    show_progress(search);
}

/* A reused process keeps its globals and its environment, so only a new one counts. */
static void repeat_in_new_process(struct cli_bench *bench, struct cli_job *job) {
    struct cli_job again = {.scenario = job->scenario, .seed = job->seed, .foreign = true};
    cli_bench_run(bench, &(struct cli_sweep){.jobs = &again, .job_count = 1});
    if (!is_suspect(&again) && bench->stopped == 0) {
        const struct wg_result_violation *violation = finding_in(&job->result);
        fputs("waggle: a run failed, but passed in a new process, so each run now gets one. "
              "The failure: ",
              stderr);
        wg_print_safe(violation != NULL ? violation->message : job->result.error, stderr);
        fputc('\n', stderr);
        bench->reuses_programs = false;
    }
    cli_jobs_done(job, 1);
    *job = again;
}

static void search_until_suspect(struct search *search, uint64_t runs) {
    struct fuzz *fuzz = search->fuzz;
    bool reuses = fuzz->bench->reuses_programs;
    search->sweep = (struct cli_sweep){.next_job = next_job,
                                       .must_wait = must_wait,
                                       .source = search,
                                       .pending = (uint32_t)(runs < INT32_MAX ? runs : INT32_MAX),
                                       .worker.reuses_programs = reuses,
                                       .finished = on_finished,
                                       .ctx = search};
    cli_bench_run(fuzz->bench, &search->sweep);
    while (due_job(search) != NULL && !fuzz->found && fuzz->bench->stopped == 0) {
        struct cli_job *job = due_job(search);
        if (reuses && is_suspect(job)) {
            repeat_in_new_process(fuzz->bench, job);
        }
        weigh(fuzz, job);
    }
}

static void search_by_seeds(struct fuzz *fuzz) {
    uint64_t most = fuzz->bench->runs == 0 ? UINT64_MAX : fuzz->bench->runs;
    struct search *search = sim_must_zeros(sizeof *search);
    search->fuzz = fuzz;
    search->has_status_line = isatty(STDERR_FILENO) == 1 && !sim_is_verbose();
    search->told_ns = cli_monotonic_ns();
    while (!fuzz->found && !is_time_up(fuzz) && fuzz->guided.all + search->started < most) {
        search_until_suspect(search, most - fuzz->guided.all - search->started);
    }
    for (uint32_t i = 0; i < RUNS_AHEAD; i++) {
        cli_bench_job_done(&search->jobs[i], false);
    }
    cli_progress_clear();
    free(search);
}

/* --- the finding ------------------------------------------------------------------------------ */

/* Puts the smaller scenario in the place of the job's, if it fails alike. */
static bool shrink_scenario(struct fuzz *fuzz, struct cli_job *job) {
    char path[PATH_MAX];
    cli_bench_path(fuzz->bench, "shrunk.yaml", path);
    struct cli_shrink shrink = {.scenario = job->scenario,
                                .seed = job->seed,
                                .file = path,
                                .budget_ns = fuzz->ends_ns - cli_monotonic_ns(),
                                .run_timeout_ns = fuzz->bench->run_timeout_ns,
                                .reuses_programs = fuzz->bench->reuses_programs,
                                .revise = kit_known_accept,
                                .reviser = &fuzz->bench->known};
    int saved = cli_bench_mute(fuzz->bench);
    int status = cli_shrink(&shrink);
    cli_bench_unmute(saved);
    if (status == CLI_INTERRUPTED || status == CLI_TERMINATED) {
        fuzz->bench->stopped = status;
    }
    struct sim_diagnostics diagnostics = {0};
    struct sim_scenario *scenario = NULL;
    bool good = status == CLI_OK && sim_scenario_load(path, &scenario, &diagnostics) == 0;
    sim_diagnostics_done(&diagnostics);
    struct cli_job small = {.scenario = scenario, .seed = shrink.shrunk_seed, .foreign = true};
    good = good && job_fails(fuzz, &small, false);
    cli_bench_job_done(good ? job : &small, good);
    *job = good ? small : *job;
    return good;
}

static void try_without_fault(struct fuzz *fuzz, struct cli_job *job, uint32_t index) {
    struct sim_scenario fewer = *job->scenario;
    struct cli_job trial;
    fewer.faults = sim_must_alloc(fewer.fault_count-- * sizeof *fewer.faults);
    for (uint32_t i = 0; i < fewer.fault_count; i++) {
        fewer.faults[i] = job->scenario->faults[i < index ? i : i + 1];
    }
    bool fails = cli_bench_job_of_copy(fuzz->bench, fewer, "trial", false, &trial);
    trial.seed = job->seed;
    fails = fails && job_fails(fuzz, &trial, true);
    cli_bench_job_done(&trial, false);
    if (fails && cli_bench_job_of_copy(fuzz->bench, fewer, "finding", true, &trial)) {
        trial.seed = job->seed;
        cli_bench_job_done(job, true);
        *job = trial;
    }
    free(fewer.faults);
}

/* A needless fault may wait for an event that never comes, and the saved finding could then never
 * pass. So these few runs have no time limit. */
static void drop_needless_triggers(struct fuzz *fuzz, struct cli_job *job) {
    for (uint32_t i = job->scenario->fault_count; i-- > 0 && fuzz->bench->stopped == 0;) {
        if (job->scenario->faults[i].trigger == SIM_AFTER_EVENT) {
            try_without_fault(fuzz, job, i);
        }
    }
}

/* Whether the scenario that is left in *ret_job was run last, and failed: then what was printed is
 * about it. */
static bool write_finding(struct fuzz *fuzz, struct cli_job *ret_job) {
    struct cli_bench *bench = fuzz->bench;
    const struct wg_result_violation *violation = finding_in(&fuzz->result);
    bool hangs = fuzz->result.wall_ns >= bench->run_timeout_ns; /* each trial would take as long */
    if (violation != NULL && strcmp(violation->invariant, "plugin-memory") != 0) {
        fuzz->plan.checks_leaks = false;
    }
    fuzz->ends_ns = cli_monotonic_ns() + (violation == NULL ? 0 : bench->shrink_ns);
    kit_cut_records(&fuzz->plan, &(struct kit_cutter){plan_fails, is_time_up, fuzz});
    if (!cli_bench_job(bench, &fuzz->plan, "finding", true, ret_job) || violation == NULL) {
        return false;
    }
    if (bench->save != NULL) {
        drop_needless_triggers(fuzz, ret_job);
    }
    if (hangs && fuzz->ends_ns - cli_monotonic_ns() < 4 * bench->run_timeout_ns) {
        return false;
    }
    if (!is_time_up(fuzz) && shrink_scenario(fuzz, ret_job)) {
        return true;
    }
    bool again = bench->stopped == 0 && job_fails(fuzz, ret_job, false);
    if (!again && bench->stopped == 0) {
        fputs("waggle: the finding does not always reproduce: the exporter is not deterministic\n",
              stderr);
    }
    return again;
}

/* From the beginning of a sanitizer's report, if there is one; else the last lines. Returns the
 * first line of that report, to be freed, or NULL. */
static char *show_printed(const struct cli_bench *bench, FILE *out) {
    char path[PATH_MAX], line[400], *diagnosis = NULL;
    uint64_t count = 0, report = UINT64_MAX;
    cli_bench_path(bench, CLI_BENCH_OUTPUT, path);
    FILE *in = fopen(path, "r");
    if (in == NULL) {
        return NULL;
    }
    for (; report == UINT64_MAX && fgets(line, sizeof line, in) != NULL; count++) {
        bool begins = strstr(line, "==ERROR: ") != NULL || strstr(line, "runtime error: ") != NULL;
        report = begins ? count : report;
    }
    uint64_t tail = count > PRINTED_SHOWN ? count - PRINTED_SHOWN : 0;
    uint64_t first = report == UINT64_MAX ? tail : report;
    rewind(in);
    for (uint64_t i = 0; i < first + PRINTED_SHOWN && fgets(line, sizeof line, in) != NULL; i++) {
        line[strcspn(line, "\n")] = '\0';
        if (i == report) {
            diagnosis = sim_must_copy(line);
        }
        if (i >= first) {
            fputs("  | ", out);
            wg_print_safe(line, out);
            fputc('\n', out);
        }
    }
    fclose(in);
    return diagnosis;
}

static json_t *describe_finding(const struct fuzz *fuzz, const struct cli_job *job) {
    const struct wg_result_violation *v = finding_in(&fuzz->result);
    char *repeat = cli_bench_repeat_line(fuzz->bench, job);
    char *advice = kit_word_options(
        v == NULL ? "The exporter may have corrupted memory: build it with AddressSanitizer."
                  : wg_advice(v),
        kit_target_is_scenario(&fuzz->bench->given));
    json_t *finding = json_pack(
        "{sssssosssosIso}", "invariant", v == NULL ? "error" : v->invariant, "blame",
        v == NULL ? "unknown" : v->blame, "happened",
        wg_json_text(v == NULL ? fuzz->result.error : v->message), "advice", advice,
        "scenario", wg_json_text(job->scenario->path), "seed", (json_int_t)job->seed, "repeat",
        wg_json_text(repeat));
    json_object_set_new(finding, "args", json_deep_copy(fuzz->plan.variant));
    char *failure = kit_known_entry_for(fuzz->bench->known.only_case, &fuzz->result);
    json_object_set_new(finding, "failure", wg_json_text(v == NULL ? NULL : failure));
    free(failure);
    if (v != NULL && fuzz->bench->save != NULL) {
        char *path = kit_save_finding(fuzz->bench, job, v->invariant);
        json_object_set_new(finding, "saved", path != NULL ? wg_json_text(path) : json_null());
        free(path);
    }
    free(advice);
    free(repeat);
    return finding;
}

static void print_changes(const struct fuzz *fuzz, const struct sim_rewrites *rewrites, FILE *out) {
    if (fuzz->plan.variant != NULL) {
        char *args = kit_variant_text(fuzz->plan.variant);
        fprintf(out, "  with: %s\n", args);
        free(args);
    }
    for (uint32_t i = 0; rewrites != NULL && i < rewrites->count; i++) {
        char *change = sim_rewrite_describe(&rewrites->items[i]);
        fputs("  with: ", out);
        wg_print_safe(change, out);
        fputc('\n', out);
        free(change);
    }
}

/* The details for --verbose. Returns what show_printed does. */
static char *print_finding(const struct fuzz *fuzz, const struct cli_job *job,
                           const json_t *finding, bool ran_last, FILE *out) {
    fprintf(out, "FOUND %s (blame: %s): ", kit_text_in(finding, "invariant"),
            kit_text_in(finding, "blame"));
    wg_print_safe(kit_text_in(finding, "happened"), out);
    fputc('\n', out);
    print_changes(fuzz, job->scenario->rewrites, out);
    wg_hits_print(&fuzz->result, 2, out);
    wg_logs_print(&fuzz->result, LOGS_SHOWN, 2, out);
    char *diagnosis = ran_last ? show_printed(fuzz->bench, out) : NULL;
    if (finding_in(&fuzz->result) != NULL) {
        fprintf(out, "  failure: %s\n", kit_text_in(finding, "failure"));
    }
    fprintf(out, "  advice: %s\n  repeat: %s\n", kit_text_in(finding, "advice"),
            kit_text_in(finding, "repeat"));
    if (json_is_string(json_object_get(finding, "saved"))) {
        fprintf(out, "  saved: %s\n", kit_text_in(finding, "saved"));
    }
    return diagnosis;
}

/* Runs the finding once more, because only a run that keeps its files records its steps. */
static void read_steps(struct cli_bench *bench, const struct cli_job *job, struct kit_mark *mark) {
    struct cli_job again = kit_repeat_job(bench, job);
    if (kit_fail_alike(&mark->job.result, &again.result)) {
        char *folder = cli_run_dir_of_run(bench->folder, &again.result);
        mark->cause.steps = kit_steps_read(folder, kit_main_violation(&again.result));
        mark->printed = mark->printed != NULL ? mark->printed : kit_exception_of(&again, bench);
        free(folder);
    }
    cli_jobs_done(&again, 1);
}

/* The finding as a failed case of a card. It borrows the search's result. */
static struct kit_mark mark_of(const struct fuzz *fuzz, const struct cli_job *job,
                               const json_t *finding, bool ran_last, FILE *details) {
    struct cli_bench *bench = fuzz->bench;
    struct kit_mark mark = {.verdict = finding_in(&fuzz->result) != NULL ? WG_FAILED : WG_ERROR,
                            .job.result = fuzz->result,
                            .variant = fuzz->plan.variant,
                            .happened = sim_must_copy(kit_text_in(finding, "happened")),
                            .remedy = sim_must_copy(kit_text_in(finding, "advice")),
                            .repeat = sim_must_copy(kit_text_in(finding, "repeat")),
                            .printed = print_finding(fuzz, job, finding, ran_last, details),
                            .cause.needs = kit_needs_of(job->scenario, true)};
    if (ran_last && bench->stopped == 0 && kit_target_can_repeat(&bench->target) &&
        fuzz->result.wall_ns < bench->run_timeout_ns) {
        read_steps(bench, job, &mark);
    }
    return mark;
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

/* `job` has no scenario if nothing was found. */
static void report(const struct fuzz *fuzz, const struct cli_job *job, bool ran_last, int status) {
    json_t *finding = job->scenario == NULL ? NULL : describe_finding(fuzz, job);
    struct text details = {0};
    FILE *out = sim_must(open_memstream(&details.ptr, &details.len));
    struct kit_mark mark = {0};
    if (finding != NULL) {
        mark = mark_of(fuzz, job, finding, ran_last, out);
    }
    fclose(out);
    struct kit_search_outcome outcome = {
        .finding = finding != NULL ? &mark : NULL,
        .saved = json_string_value(json_object_get(finding, "saved")),
        .has_checked = status == CLI_OK,
        .is_sink_unseen = fuzz->sink_unseen,
        .runs = fuzz->guided.all + fuzz->seeded_runs,
        .screened_runs = fuzz->guided.screened,
        .asserted_runs = fuzz->asserted_runs,
        .unchecked_runs = fuzz->unchecked_runs,
        .why_unchecked = fuzz->why_unchecked};
    struct wg_overview summary = kit_fuzz_summary(fuzz->bench, &outcome);
    kit_output_overview(fuzz->bench, &summary, search_json(fuzz, finding), details.ptr,
                        closing_line_of(fuzz).text);
    wg_overview_done(&summary);
    mark.job.result = (struct wg_run_result){0};
    kit_mark_done(&mark);
    text_free(&details);
    json_decref(finding);
}

static int exit_of(const struct fuzz *fuzz) {
    if (fuzz->found) {
        return finding_in(&fuzz->result) == NULL ? CLI_INTERNAL : CLI_FAILED;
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
    struct fuzz fuzz = {.bench = bench, .ends_ns = cli_monotonic_ns() + bench->time_ns};
    struct cli_job job = {0};
    if (bench->corpus != NULL && !bench->has_libfuzzer) {
        return cli_usage_error(
            "--corpus needs a shared object that is built with libFuzzer and is not isolated");
    }
    if (!kit_are_cases(bench->skip)) {
        return CLI_USAGE;
    }
    bench->known.only_case = "chaos";
    fuzz.series = kit_series_new(bench, "trial", KIT_VARY_SOME);
    if (bench->has_libfuzzer) {
        search_guided(&fuzz);
    }
    search_by_seeds(&fuzz);
    fuzz.sink_unseen &= !fuzz.sink_seen;
    bool ran_last = fuzz.found && write_finding(&fuzz, &job);
    int status = exit_of(&fuzz);
    report(&fuzz, &job, ran_last, status);
    kit_series_free(fuzz.series);
    free(fuzz.why_unchecked);
    cli_bench_job_done(&job, true);
    wg_run_result_done(&fuzz.result);
    kit_plan_done(&fuzz.plan);
    return status;
}
