/* `waggle fuzz`: searches until the first finding, which fuzz_report.h then explains.
 *
 * Without libFuzzer, it runs the generator's plans. With it, these alternate with rounds of guided
 * fuzzing (libfuzzer/guided.h), and with runs of the inputs that have reached new code. */
#include "sim/kit/target/command.h"

#include "reports/findings/traits.h"
#include "reports/text.h"
#include "reports/verdict/doubts.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/findings/confirmation.h"
#include "sim/kit/findings/saved.h"
#include "sim/kit/fuzzer/fuzz_report.h"
#include "sim/kit/cases/generator/series.h"
#include "sim/kit/cases/generator/variants.h"
#include "sim/kit/fuzzer/libfuzzer/inputs.h"
#include "sim/kit/card/own_scenarios.h"
#include "sim/kit/card/trials.h"
#include "sim/kit/card/unused_sink.h"
#include "sim/os/files.h"
#include "sim/os/real_time.h"
#include "sim/run/run.h"
#include "sim/kit/cases/accept_known.h"
#include "sim/kit/cases/case_names.h"

#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#define RUNS_AHEAD 512u /* of the oldest one that has not ended */
#define NEWS_EVERY (10 * WG_SECOND)
#define FIRST_ROUND (4 * WG_SECOND)
#define FIRST_ROUND_INPUTS UINT64_C(4000) /* in its place, with --runs */
#define MOST_DOUBLINGS 3u
#define INPUTS_OF_RUN 1000u /* with --runs: how many inputs earn the cluster one run */

static const char nothing_stored[] = "the exporter stored no record";

/* --- searching -------------------------------------------------------------------------------- */

/* What a generated scenario is to blame for says nothing about the exporter. */
static bool is_unfit(const struct cli_job *job) {
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    return wg_blames(violation, WG_BLAME_CONFIGURATION);
}

/* Returns whether the search continues. */
static bool take_finding(struct kit_fuzz *fuzz, struct cli_job *job) {
    if (kit_outcome_of(job) == KIT_ERROR && job->status == SIM_RUN_BAD_INPUT) {
        fuzz->command->stopped = cli_usage_error("%s", job->result.error);
    } else if (kit_outcome_of(job) >= KIT_ERROR && !is_unfit(job)) {
        fuzz->found = kit_result_take(&fuzz->finding, job);
    }
    return !fuzz->found && fuzz->command->stopped == 0;
}

static const char *reason_if_unchecked(const struct kit_target *target, const struct cli_job *job) {
    for (uint32_t i = 0; i < job->result.not_checked_count; i++) {
        const struct wg_result_not_checked *entry = &job->result.not_checked[i];
        if (wg_doubt_row(wg_doubt_of_code(entry->code))->voids_random_run) {
            return entry->reason;
        }
    }
    if (kit_outcome_of(job) == KIT_TOO_SLOW) {
        return job->result.error;
    }
    struct kit_totals totals = kit_totals_of(&job->result, target);
    return totals.is_listed && totals.listed == 0 ? nothing_stored : NULL;
}

static bool has_known_failure(const struct wg_run_result *run) {
    bool has_any = false;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        has_any |= !wg_violation_counts(&run->violations[i]);
    }
    return has_any;
}

/* A narrow filter leaves some random runs empty, which is no gap if others have stored. */
static void note_evidence(struct kit_fuzz *fuzz, const struct cli_job *job) {
    const char *reason = reason_if_unchecked(&fuzz->command->target, job);
    const char *excuse = kit_excuse_like(&job->result, SIM_UNCHECKED_STATE_NOT_COMPARED);
    struct kit_totals totals = kit_totals_of(&job->result, &fuzz->command->target);
    bool is_watched = !totals.is_external && totals.delivered > 0; /* by the checkers themselves */
    fuzz->has_read_sink |= is_watched || kit_has_stored(&fuzz->command->target, &job->result) ||
                           has_known_failure(&job->result);
    if (fuzz->why_unread == NULL && excuse != NULL) {
        fuzz->why_unread = sim_must_copy(excuse);
    }
    fuzz->empty_runs += reason == nothing_stored && !fuzz->is_sink_unused;
    fuzz->unchecked_runs += reason != NULL || fuzz->is_sink_unused;
    if (reason != NULL && reason != nothing_stored && fuzz->why_unchecked == NULL) {
        fuzz->why_unchecked = sim_must_copy(reason);
    }
}

static void show_progress(struct kit_fuzz *fuzz) {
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
    const struct kit_fuzz *fuzz = trials->ctx;
    return kit_series_must_wait(fuzz->series) ||
           fuzz->started_runs - fuzz->seeded_runs == RUNS_AHEAD;
}

static bool make_seeded(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct kit_fuzz *fuzz = trials->ctx;
    (void)test;
    fuzz->started_runs++;
    return kit_series_next(fuzz->series, &trial->job);
}

/* Every run of the cluster passes through here. Returns whether the search continues. */
static bool take_run(struct kit_fuzz *fuzz, struct cli_job *job) {
    fuzz->asserted_runs += kit_counter(&job->result, "sink.assertionsRun");
    fuzz->records += job->result.exported;
    fuzz->sink_unseen = fuzz->sink_unseen || kit_sink_is_unseen(&job->result);
    fuzz->sink_seen = fuzz->sink_seen || kit_sink_is_seen(&job->result);
    fuzz->unfit_runs += is_unfit(job);
    if (kit_outcome_of(job) < KIT_ERROR) {
        note_evidence(fuzz, job);
    }
    show_progress(fuzz);
    return take_finding(fuzz, job);
}

/* The first plan has no faults, and gives the search a result to report. */
static void stop_early_if_sink_is_unused(struct kit_fuzz *fuzz) {
    char *why = kit_find_unused_sink(&fuzz->test, NULL);
    if (why != NULL) {
        free(fuzz->why_unchecked);
        fuzz->why_unchecked = why;
        fuzz->is_sink_unused = true;
        fuzz->unchecked_runs = fuzz->seeded_runs;
        fuzz->empty_runs = 0;
        fuzz->why_unguided = fuzz->seeded_runs > 0 ? "the exporter has not used its sink" : NULL;
        fuzz->command->runs = 1;
    }
}

static bool take_seeded(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct kit_fuzz *fuzz = trials->ctx;
    struct kit_command *command = test->command;
    struct cli_job *job = &trial->job;
    kit_plan_done(&fuzz->plan);
    fuzz->plan = kit_series_take(fuzz->series, &job->result);
    if (fuzz->seeded_runs == 0 && (command->has_libfuzzer || command->replay != NULL) &&
        kit_outcome_of(job) != KIT_NOTHING_SEEN) {
        fuzz->why_unguided = "the first run, which has no faults, did not pass";
    }
    if (fuzz->seeded_runs++ == 0 && job->result.exported > 0) {
        kit_target_note_sink(&command->target, &job->result);
    }
    return take_run(fuzz, job);
}

static bool is_over(const struct kit_fuzz *fuzz) {
    return fuzz->found || fuzz->command->stopped != 0;
}

/* Returns how long they took. A deadline of 0 is none. */
static int64_t run_cluster(struct kit_fuzz *fuzz, struct kit_trials trials, uint64_t count,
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

static int64_t run_seeded(struct kit_fuzz *fuzz, uint64_t count, int64_t deadline_ns) {
    struct kit_trials trials = {.must_wait = must_wait, .make = make_seeded, .take = take_seeded};
    return run_cluster(fuzz, trials, count, deadline_ns);
}

static uint64_t runs_left(const struct kit_fuzz *fuzz) {
    uint64_t done = kit_fuzz_cluster_runs(fuzz) + fuzz->guided.inputs, most = fuzz->command->runs;
    return most == 0 ? UINT64_MAX : most - MIN(done, most);
}

/* --- evidence --------------------------------------------------------------------------------- */

/* If Waggle has no way to read the sink, a search still checks calls, positions and memory. */
static bool lacks_evidence(const struct kit_fuzz *fuzz) {
    const struct sim_exporter_options *exporter = fuzz->command->target.exporter;
    return (exporter->sink.is_readable || exporter->service != 0) && !fuzz->has_read_sink;
}

static bool make_plain(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    struct kit_fuzz *fuzz = trials->ctx;
    const struct kit_case *load;
    while ((load = kit_plain_load(fuzz->plain_loads)) != NULL &&
           kit_case_fit(load, &test->command->target).kind != KIT_FITS) {
        fuzz->plain_loads++;
    }
    if (load == NULL) {
        return false;
    }
    fuzz->plain_loads++;
    struct kit_plan plan = kit_case_plan(load, &test->command->target);
    plan.seed = test->command->seed;
    bool is_made = kit_command_job(test->command, &plan, load->name, true, &trial->job);
    kit_plan_done(&plan);
    return is_made;
}

static bool take_unseeded(struct kit_test *test, const struct kit_trials *trials,
                          struct kit_trial *trial) {
    struct kit_fuzz *fuzz = trials->ctx;
    (void)test;
    kit_plan_done(&fuzz->plan); /* it has no variant */
    fuzz->queued_runs++;
    return take_run(fuzz, &trial->job);
}

/* The few runs of a replay or a short search may have had none of the records that it stores. */
static void look_for_evidence(struct kit_fuzz *fuzz) {
    struct kit_trials trials = {.make = make_plain, .take = take_unseeded};
    while (lacks_evidence(fuzz) && !fuzz->is_sink_unused && !is_over(fuzz) &&
           kit_plain_load(fuzz->plain_loads) != NULL) {
        uint32_t before = fuzz->plain_loads;
        run_cluster(fuzz, trials, 1, 0);
        fuzz->plain_loads += fuzz->plain_loads == before;
    }
}

/* --- guided fuzzing --------------------------------------------------------------------------- */

static bool make_queued(struct kit_test *test, const struct kit_trials *trials,
                        struct kit_trial *trial) {
    struct kit_fuzz *fuzz = trials->ctx;
    struct kit_plan plan;
    if (!kit_guided_next_plan(&fuzz->guided, &plan)) {
        return false;
    }
    struct wg_phrase name = wg_phrase("new-coverage-%" PRIu64, plan.seed);
    bool is_made = kit_command_job(test->command, &plan, name.text, false, &trial->job);
    kit_plan_done(&plan);
    return is_made;
}

static bool make_saved(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    const struct kit_fuzz *fuzz = trials->ctx;
    return kit_own_scenario_job(test->command, &fuzz->saved, (uint32_t)trial->index, 0,
                                &trial->job);
}

static bool make_again(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    const struct kit_fuzz *fuzz = trials->ctx;
    return kit_own_scenario_job(test->command, &fuzz->saved, fuzz->repeated,
                                (uint32_t)trial->index + 1, &trial->job);
}

static bool take_saved(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    struct kit_fuzz *fuzz = trials->ctx;
    (void)test;
    kit_plan_done(&fuzz->plan);
    fuzz->guided.inputs++;
    const char *missed = kit_what_scenario_missed(&trial->job);
    if (kit_outcome_of(&trial->job) == KIT_NOTHING_SEEN && missed != NULL &&
        reason_if_unchecked(&fuzz->command->target, &trial->job) == NULL) {
        fuzz->unchecked_runs++;
        fuzz->why_unchecked =
            fuzz->why_unchecked != NULL ? fuzz->why_unchecked : sim_must_copy(missed);
    }
    fuzz->has_unchecked_saved |=
        is_unfit(&trial->job) || kit_outcome_of(&trial->job) == KIT_TOO_SLOW;
    return take_run(fuzz, &trial->job);
}

static void replay_scenarios(struct kit_fuzz *fuzz) {
    run_cluster(fuzz, (struct kit_trials){.make = make_saved, .take = take_saved},
                fuzz->saved.count, 0);
    for (fuzz->repeated = 0; fuzz->repeated < fuzz->saved.count; fuzz->repeated++) {
        run_cluster(fuzz, (struct kit_trials){.make = make_again, .take = take_unseeded},
                    kit_own_scenario_replays(&fuzz->saved, fuzz->repeated) - 1, 0);
    }
}

static void take_life_finding(struct kit_fuzz *fuzz) {
    struct kit_life_finding *found = &fuzz->guided.finding;
    kit_known_accept(&fuzz->command->known, &found->job.result);
    fuzz->found = kit_result_take(&fuzz->finding, &found->job);
    if (!fuzz->found) {
        kit_life_finding_done(found);
    }
}

/* After a known failure, a new process continues with the next input. */
static void replay_inputs(struct kit_fuzz *fuzz) {
    while (!is_over(fuzz) && fuzz->guided.inputs < fuzz->census.count &&
           kit_guided_replay(&fuzz->guided)) {
        take_life_finding(fuzz);
    }
}

/* The cluster gets a quarter of the time, and half while libFuzzer reaches nothing new. */
static void run_round(struct kit_fuzz *fuzz, uint32_t doublings, int64_t deadline_ns) {
    struct kit_guided *guided = &fuzz->guided;
    bool is_counted = fuzz->command->runs != 0;
    uint64_t inputs =
        MIN(runs_left(fuzz), is_counted ? FIRST_ROUND_INPUTS << doublings : UINT64_MAX);
    uint64_t runs = !is_counted ? UINT64_MAX : inputs < 4 ? 0 : MAX(2, inputs / INPUTS_OF_RUN);
    uint32_t queued = guided->keepers.board->queued;
    int64_t start = cli_monotonic_ns(),
            span = MIN(FIRST_ROUND << doublings, (deadline_ns - start) * 3 / 4);
    if (kit_guided_fuzz(guided, is_counted ? INT64_MAX : span, deadline_ns,
                        inputs - (is_counted ? runs : 0))) {
        take_life_finding(fuzz); /* libFuzzer cannot continue past such an input */
        fuzz->why_unguided = "the remaining inputs, after a known failure had ended the process";
    }
    int64_t now = cli_monotonic_ns();
    fuzz->cluster_credit_ns += (now - start) / (guided->keepers.board->queued > queued ? 3 : 1);
    int64_t credit =
        is_counted ? deadline_ns - now : MIN(fuzz->cluster_credit_ns, deadline_ns - now);
    uint64_t before = fuzz->queued_runs;
    struct kit_trials trials = {.make = make_queued, .take = take_unseeded};
    fuzz->cluster_credit_ns -=
        run_cluster(fuzz, trials, MIN(runs / 2, guided->keepers.board->queued),
                    now + (is_counted ? credit : credit * 2 / 3));
    fuzz->cluster_credit_ns -= run_seeded(fuzz, runs - (fuzz->queued_runs - before), now + credit);
}

/* The first run has no faults. An exporter that misses its sink there may be writing to the user's
 * own data, and gets no further input. The time counts from there; returns its deadline. */
static int64_t search_guided(struct kit_fuzz *fuzz) {
    struct kit_command *command = fuzz->command;
    run_seeded(fuzz, 1, 0);
    stop_early_if_sink_is_unused(fuzz);
    int64_t deadline_ns = cli_monotonic_ns() + command->time_ns;
    if (is_over(fuzz) || fuzz->why_unguided != NULL) {
        return deadline_ns;
    }
    if (!kit_guided_open(&fuzz->guided, command)) {
        command->stopped = CLI_USAGE;
    } else if (command->replay != NULL) {
        replay_inputs(fuzz);
    }
    replay_scenarios(fuzz);
    for (uint32_t round = 0;
         command->replay == NULL && !is_over(fuzz) && fuzz->why_unguided == NULL &&
         runs_left(fuzz) > 0 && (round == 0 || cli_monotonic_ns() + WG_SECOND < deadline_ns);
         round++) {
        run_round(fuzz, MIN(round, MOST_DOUBLINGS), deadline_ns);
    }
    if (!fuzz->found) {
        kit_guided_measure(&fuzz->guided);
    }
    return deadline_ns;
}

/* --- the command ------------------------------------------------------------------------------ */

/* These two return an empty phrase if there is no such doubt. */
static struct wg_phrase doubt_about_replay(const struct kit_fuzz *fuzz) {
    uint64_t all = fuzz->census.count + fuzz->saved.count;
    if (fuzz->has_unchecked_saved) {
        return wg_phrase("a saved scenario could not check the exporter; `waggle test --scenario` "
                         "shows why");
    }
    return all == 0 ? wg_phrase("%s has no inputs", fuzz->command->replay)
           : fuzz->guided.inputs < all
               ? wg_phrase("only %" PRIu64 " of %s ran", fuzz->guided.inputs,
                           wg_counted(all, "input").text)
               : (struct wg_phrase){""};
}

static struct wg_phrase doubt_about_search(const struct kit_fuzz *fuzz) {
    uint64_t wasted = fuzz->unfit_runs + fuzz->unchecked_runs;
    bool has_tried = fuzz->records > 0 && wasted < kit_fuzz_cluster_runs(fuzz) &&
                     (fuzz->asserted_runs > 0 || fuzz->command->target.exporter->assertion == NULL);
    return has_tried ? (struct wg_phrase){""}
                     : wg_phrase("no run could check the exporter; `waggle test` shows why");
}

static void note_missing_evidence(struct kit_fuzz *fuzz) {
    fuzz->why_untested =
        fuzz->command->replay != NULL ? doubt_about_replay(fuzz) : doubt_about_search(fuzz);
    /* An unused sink has its own explanation, and a search that was stopped may find records. */
    bool is_explained = fuzz->is_sink_unused || fuzz->command->stopped != 0;
    if (lacks_evidence(fuzz) && !is_explained) {
        fuzz->no_evidence = fuzz->why_unread != NULL ? fuzz->why_unread : nothing_stored;
    } else if (lacks_evidence(fuzz) && fuzz->why_untested.text[0] == '\0') {
        fuzz->why_untested = wg_phrase("no run found records in the sink");
    }
}

static int check_options(const struct kit_command *command, struct kit_input_census *ret_census) {
    if (command->corpus != NULL && command->replay != NULL) {
        return cli_usage_error("--replay does not fuzz, so it contradicts --corpus");
    }
    if (command->hides_libfuzzer && command->replay == NULL) {
        return cli_usage_error("%s contains libFuzzer, but does not export its functions: link "
                               "this build without a version script or --exclude-libs",
                               command->target.exporter->path);
    }
    if (command->corpus != NULL && !command->has_libfuzzer) {
        return cli_usage_error("--corpus needs a shared object that is built with libFuzzer");
    }
    if (command->replay != NULL && !kit_target_is_shared_object(&command->target)) {
        return cli_usage_error("--replay needs a shared object; use `waggle test --scenario`");
    }
    if (command->debugs_replay &&
        (command->replay == NULL || kit_is_scenario_file(command->replay))) {
        return cli_usage_error("--debug needs --replay with the input of a finding");
    }
    const char *inputs = command->replay != NULL ? command->replay : command->corpus;
    bool must_exist = command->replay != NULL || (inputs != NULL && access(inputs, F_OK) == 0);
    bool is_valid = !must_exist || kit_check_inputs(&command->target, inputs, ret_census);
    return is_valid ? CLI_OK : CLI_USAGE;
}

int cli_plugin_fuzz(struct kit_command *command) {
    struct kit_fuzz fuzz = {.command = command, .finding.name = "chaos"};
    if (check_options(command, &fuzz.census) != CLI_OK || !kit_are_cases(command->skip)) {
        return CLI_USAGE;
    }
    if (command->replay != NULL &&
        !kit_saved_scenarios_load(&command->target, command->replay, &fuzz.saved)) {
        kit_own_scenarios_done(&fuzz.saved);
        return CLI_USAGE;
    }
    signal(SIGPIPE, SIG_IGN); /* the reports are written even if nobody reads the output */
    command->known.only_case = fuzz.finding.name;
    fuzz.test = (struct kit_test){
        .command = command,
        .card = {.results = &fuzz.finding, .is_scenario = kit_target_is_scenario(&command->given)},
        .is_search = true,
        .messages = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)};
    bool is_guided = command->has_libfuzzer || command->replay != NULL;
    if (!is_guided) {
        stop_early_if_sink_is_unused(&fuzz);
    }
    int64_t deadline_ns = cli_monotonic_ns() + command->time_ns;
    fuzz.series = kit_series_new(command, "trial", KIT_VARY_SOME);
    fuzz.has_status_line = isatty(STDERR_FILENO) == 1 && !sim_is_verbose();
    fuzz.told_ns = cli_monotonic_ns();
    if (is_guided) {
        deadline_ns = search_guided(&fuzz);
    }
    if (command->replay == NULL) {
        run_seeded(&fuzz, runs_left(&fuzz), deadline_ns);
    }
    look_for_evidence(&fuzz);
    if (fuzz.found) {
        kit_fuzz_explain(&fuzz);
    } else {
        note_missing_evidence(&fuzz);
    }
    if (fuzz.is_sink_unused && command->stopped == 0) {
        fprintf(stderr, "waggle: %s\n", fuzz.why_unchecked);
    }
    fuzz.sink_unseen &= !fuzz.sink_seen;
    int status = kit_fuzz_report(&fuzz);
    wg_notices_done(&fuzz.test.notices);
    kit_guided_close(&fuzz.guided);
    kit_own_scenarios_done(&fuzz.saved);
    kit_series_free(fuzz.series);
    free(fuzz.why_unchecked);
    free(fuzz.why_unread);
    kit_result_done(&fuzz.finding);
    text_free(&fuzz.printed);
    kit_plan_done(&fuzz.plan);
    close(fuzz.test.messages);
    return status;
}
