/* See trials.h. Jobs run in parallel but are taken in their order, so that a verdict does not
 * depend on the number of workers. A failure pauses the sweep until it has been confirmed. */
#include "sim/kit/trials.h"

#include "sim/base/memory.h"
#include "sim/base/verbose.h"
#include "sim/exporter_host/contract.h"
#include "sim/kit/advice.h"
#include "sim/kit/confirmation.h"
#include "sim/kit/evidence.h"
#include "sim/kit/findings/cause.h"
#include "sim/kit/known_cases.h"
#include "sim/kit/order.h"
#include "sim/kit/output.h"
#include "sim/kit/shards/shard.h"
#include "sim/os/real_time.h"
#include "sim/run/run.h"

#include <stdlib.h>
#include <unistd.h>

#define HANGS_MAX 3u /* each costs the whole time limit, and one more would show nothing new */
#define BAD_INPUTS_MAX 3u
#define NOT_RUN "not run"
#define SPARE_WORKERS 4u

/* A run that has been started, but not taken. */
struct started {
    struct kit_trial trial;
    uint32_t of_case; /* index into the list */
    struct started *next;
};

struct state {
    struct kit_test *test;
    const struct kit_trials *list;
    uint32_t count;
    uint32_t ended, making; /* cases: so many are over, and the next run belongs to this one */
    uint64_t next_index;
    uint64_t taken;       /* runs of the case `ended` */
    uint64_t done_before; /* all runs of the earlier cases */
    struct started *oldest, *newest;
    struct cli_sweep sweep;
    bool has_reused; /* processes of programs, in the last sweep */
};

static bool has_failed_fast(const struct kit_test *test) {
    return test->bench->fails_fast && test->has_failure;
}

static bool is_cut_short(const struct kit_test *test) {
    return test->bench->stopped != 0 || has_failed_fast(test) || test->bad_inputs >= BAD_INPUTS_MAX;
}

bool kit_test_is_over(const struct kit_test *test) {
    return is_cut_short(test) || test->hangs >= HANGS_MAX;
}

void kit_test_reject_input(struct kit_test *test) { test->bad_inputs = BAD_INPUTS_MAX; }

void kit_test_give_up(struct kit_test *test) { test->hangs = HANGS_MAX; }

bool kit_test_wants(const struct kit_test *test, const char *name) {
    const struct cli_bench *bench = test->bench;
    return (bench->only == NULL || kit_is_listed(bench->only, name)) &&
           (bench->skip == NULL || !kit_is_listed(bench->skip, name));
}

bool kit_test_leaves_out(struct kit_test *test, const char *name, uint32_t rank) {
    if (!test->bench->is_quick || test->bench->only != NULL || kit_is_quick(rank)) {
        return false;
    }
    text_format(&test->card.left_out, ", %s", name);
    return true;
}

struct kit_mark kit_new_mark(const char *name, const char *expected, const char *advice) {
    struct kit_mark mark = {.name = name, .expected = expected, .advice = advice};
    kit_mark_not_tested(&mark, NOT_RUN, NULL);
    return mark;
}

struct kit_mark *kit_test_add(struct kit_test *test, const char *name, const char *expected,
                              const char *advice) {
    struct kit_mark *mark = &test->card.marks[test->card.count++];
    *mark = kit_new_mark(name, expected, advice);
    return mark;
}

static bool is_on_card(const struct kit_card *card, const struct kit_mark *mark) {
    for (uint32_t i = 0; i < card->count; i++) {
        if (&card->marks[i] == mark) {
            return true;
        }
    }
    return false;
}

void kit_test_explain(struct kit_test *test, struct kit_mark *mark) {
    if (mark->verdict == WG_FAILED) { /* each failure has paused the sweep */
        bool needs_no_fault = mark->name == kit_case_at(0)->name;
        mark->failure = kit_known_entry_for(needs_no_fault ? "*" : mark->name, &mark->job.result);
        kit_shard_note_failure(test, mark);
        kit_find_cause(test, mark);
        mark->replay = kit_replay_line(test->bench, &mark->job);
    }
    if (mark->job.scenario != NULL) {
        mark->repeat = cli_bench_repeat_line(test->bench, &mark->job);
    }
    kit_mark_explain(mark, &test->card, test->bench);
}

static void show(struct kit_test *test, struct kit_mark *mark) {
    kit_known_mark(&test->bench->known, mark);
    if (has_failed_fast(test) && strcmp(mark->happened, NOT_RUN) == 0) {
        kit_mark_not_tested(mark, NOT_RUN ", because of --fail-fast", NULL);
    }
    kit_test_explain(test, mark);
    if (test->progress.terminal && (sim_is_verbose() || test->bench->ndjson)) {
        dprintf(test->messages, "\r\033[K");
    }
    /* The last lines list what has not run because the card was cut short. */
    kit_output_case(test->bench, &test->card, mark,
                    mark->verdict != WG_SKIPPED || !is_cut_short(test));
    test->has_failure |= mark->verdict == WG_FAILED || mark->verdict == WG_ERROR;
}

void kit_test_show(struct kit_test *test, struct kit_mark *mark) {
    while (is_on_card(&test->card, mark) && &test->card.marks[test->printed] <= mark) {
        show(test, &test->card.marks[test->printed++]);
    }
}

/* --- confirming ------------------------------------------------------------------------------- */

static bool has_failed(const struct cli_job *job) { return kit_outcome_of(job) >= KIT_ERROR; }

static bool timed_out(const struct kit_test *test, const struct cli_job *job) {
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    return violation != NULL && strcmp(violation->invariant, "plugin-hang") == 0 &&
           job->result.wall_ns >= test->bench->run_timeout_ns;
}

/* Such a run never gets a reused process, but chance can decide its result. */
static bool has_threads(const struct cli_job *job) {
    return job->scenario->contract_check == SIM_CHECK_CONCURRENCY;
}

static bool needs_confirmation(const struct state *state, const struct cli_job *job) {
    const struct kit_test *test = state->test;
    if (!has_failed(job) || kit_fails_as_steady(&test->card, job)) {
        return false;
    }
    if (has_threads(job)) {
        return true;
    }
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    if (violation != NULL && strcmp(violation->reason, WG_REASON_NO_TIMEOUT) == 0 &&
        job->result.wall_ns >= test->bench->target.exporter->stall_limit) {
        return false; /* it would take another half a minute to see the same */
    }
    if (job->time_verdict == CLI_STUCK) { /* the first job of all had a new process */
        return state->has_reused && strcmp(job->scenario->name, kit_case_at(0)->name) != 0;
    }
    return state->has_reused ||
           (kit_target_can_repeat(&test->bench->target) && job->result.verdict != WG_ERROR &&
            !timed_out(test, job));
}

static bool confirm(const struct state *state, struct kit_trial *trial) {
    struct kit_confirmation confirmation = {
        .bench = state->test->bench,
        .steady = state->test->steady,
        .has_reused = state->has_reused && !has_threads(&trial->job)};
    bool is_decided = kit_confirm(&confirmation, &trial->job);
    trial->repetition = confirmation.passed;
    return is_decided;
}

/* --- running ---------------------------------------------------------------------------------- */

/* Runs redirect standard error. Returns what `mute` needs. */
static int unmute(const struct kit_test *test) {
    int muted = dup(STDERR_FILENO);
    dup2(test->messages, STDERR_FILENO);
    return muted;
}

static void mute(int muted) {
    dup2(muted, STDERR_FILENO);
    close(muted);
}

/* NULL if that run is left out, or is done already. */
static struct cli_job *start(struct state *state, uint64_t index) {
    const struct kit_trials *trials = &state->list[state->making];
    struct started *run = sim_must_zeros(sizeof *run);
    *run = (struct started){.trial.index = index, .of_case = state->making};
    run->trial.may_reuse = state->test->bench->reuses_programs;
    int muted = unmute(state->test);
    bool is_made = trials->make(state->test, trials, &run->trial);
    mute(muted);
    if (!is_made) {
        cli_bench_job_done(&run->trial.job, true);
        free(run);
        return NULL;
    }
    *(state->oldest == NULL ? &state->oldest : &state->newest->next) = run;
    state->newest = run;
    if (run->trial.job.done) {
        state->sweep.is_enough |= has_failed(&run->trial.job);
        return NULL;
    }
    return &run->trial.job;
}

static struct cli_job *next_job(void *ctx) {
    struct state *state = ctx;
    struct cli_job *job = NULL;
    while (job == NULL && state->making < state->count && !state->sweep.is_enough &&
           !kit_test_is_over(state->test)) {
        const struct kit_trials *trials = &state->list[state->making];
        bool is_late = trials->deadline_ns != 0 && cli_monotonic_ns() >= trials->deadline_ns;
        bool has_more = !is_late && state->next_index < trials->count;
        job = has_more ? start(state, state->next_index++) : NULL;
        if (is_late || state->next_index == trials->count) {
            state->making++;
            state->next_index = 0;
        }
    }
    state->sweep.is_enough |= job == NULL;
    return job;
}

static bool must_wait(void *ctx) {
    const struct state *state = ctx;
    const struct kit_trials *trials = &state->list[state->making];
    return state->making < state->count && trials->must_wait != NULL && trials->must_wait(trials);
}

static void end_case(struct state *state) {
    const struct kit_trials *trials = &state->list[state->ended++];
    if (trials->end != NULL) {
        trials->end(state->test, trials);
    }
    kit_test_show(state->test, trials->mark);
    state->done_before += trials->count;
    state->taken = 0;
    if (state->making < state->ended) {
        state->making = state->ended;
        state->next_index = 0;
    }
}

static void drop_oldest(struct state *state) {
    struct started *run = state->oldest;
    state->oldest = run->next;
    cli_bench_job_done(&run->trial.job, false);
    wg_run_result_done(&run->trial.repetition);
    free(run);
}

/* Ends the cases that have no runs left. Returns the run that is to be taken now, or NULL. */
static struct kit_trial *due_trial(struct state *state) {
    while (!has_failed_fast(state->test) && state->test->bad_inputs < BAD_INPUTS_MAX) {
        struct started *run = state->oldest;
        if (state->ended < (run == NULL ? state->making : run->of_case)) {
            end_case(state);
        } else if (run == NULL || !run->trial.job.done) {
            return NULL;
        } else if (run->of_case < state->ended) { /* an earlier run has decided its case */
            drop_oldest(state);
        } else {
            return &run->trial;
        }
    }
    return NULL;
}

static void take(struct state *state, struct kit_trial *trial) {
    const struct kit_trials *trials = &state->list[state->ended];
    struct kit_test *test = state->test;
    if (!trials->is_early) {
        test->bad_inputs = trial->job.status == SIM_RUN_BAD_INPUT ? test->bad_inputs + 1 : 0;
    }
    bool continues = trials->take(test, trials, trial);
    state->taken++;
    drop_oldest(state);
    if (!continues) {
        end_case(state);
    }
}

/* Runs that a decided case no longer needs count as done, so that the total stays the same. */
static void show_progress(const struct state *state) {
    struct kit_test *test = state->test;
    if (test->progress.total == 0 || state->list->mark == NULL) {
        return;
    }
    int muted = unmute(test);
    cli_progress_update(&test->progress, (uint32_t)(state->done_before + state->taken),
                        kit_card_totals(&test->card).failed, (struct cli_running){0});
    mute(muted);
}

static bool needs_pause(const struct state *state, const struct kit_trial *due) {
    const struct kit_trials *trials = &state->list[state->ended];
    return has_failed(&due->job) ||
           (trials->starts_more != NULL && trials->starts_more(state->test, trials, due));
}

static void on_finished(void *ctx, const struct cli_job *job) {
    struct state *state = ctx;
    state->sweep.is_enough |= has_failed(job);
    struct kit_trial *due = due_trial(state);
    for (; due != NULL && !needs_pause(state, due); due = due_trial(state)) {
        take(state, due);
    }
    state->sweep.is_enough |= due != NULL;
    if (due == NULL) { /* else a failure awaits confirmation, and their count would be too low */
        show_progress(state);
    }
}

static void take_paused(struct state *state) {
    struct kit_test *test = state->test;
    for (struct kit_trial *due = due_trial(state); due != NULL; due = due_trial(state)) {
        struct cli_job *job = &due->job;
        if (state->list[state->ended].is_early) {
            take(state, due);
            continue;
        }
        if ((needs_confirmation(state, job) && !confirm(state, due)) ||
            test->bench->stopped == CLI_INTERNAL) {
            return; /* interrupted before it was confirmed, or the machine is at fault */
        }
        if (job->status == SIM_RUN_BAD_INPUT) {
            cli_usage_error("%s", job->result.error);
        }
        test->hangs += timed_out(test, job) || job->time_verdict == CLI_STUCK;
        take(state, due);
    }
}

static void drop_rest(struct state *state) {
    int stopped = state->test->bench->stopped;
    bool by_signal = stopped == CLI_INTERRUPTED || stopped == CLI_TERMINATED;
    for (; state->oldest != NULL; drop_oldest(state)) {
        struct kit_mark *mark = state->list[state->oldest->of_case].mark;
        if (by_signal && mark != NULL && state->oldest->of_case >= state->ended) {
            kit_mark_not_tested(mark, "interrupted", NULL);
        }
    }
}

static void run_sweep(struct state *state) {
    struct cli_bench *bench = state->test->bench;
    state->sweep = (struct cli_sweep){.next_job = next_job,
                                      .must_wait = must_wait,
                                      .source = state,
                                      .pending = UINT32_MAX,
                                      .spare_workers = bench->workers > 1 ? SPARE_WORKERS : 0,
                                      .finished = on_finished,
                                      .ctx = state};
    state->has_reused = state->sweep.worker.reuses_programs = bench->reuses_programs;
    if (!kit_target_can_repeat(&bench->target)) {
        state->sweep.worker.run_dir = bench->folder;
    }
    cli_bench_run(bench, &state->sweep);
}

void kit_run_trials(struct kit_test *test, const struct kit_trials *list, uint32_t count) {
    struct state state = {.test = test, .list = list, .count = count};
    state.done_before = test->runs_done;
    while (state.making < count && !kit_test_is_over(test)) {
        run_sweep(&state);
        take_paused(&state);
    }
    drop_rest(&state);
    test->runs_done = test->progress.total == 0 ? 0 : state.done_before;
}
