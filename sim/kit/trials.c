/* See trials.h. Jobs run in parallel but are taken in their order, so that a verdict does not
 * depend on the number of workers. A failure pauses the sweep until it has been confirmed. */
#include "sim/kit/trials.h"

#include "sim/kit/advice.h"
#include "sim/kit/evidence.h"
#include "sim/kit/quick.h"
#include "sim/os/files.h"
#include "sim/run/run.h"

#include <stdlib.h>
#include <unistd.h>

#define HANGS_MAX 3u /* each costs the whole time limit, and one more would show nothing new */
#define CONFIRMATIONS 3u
#define CONFIRMING "confirming the failure of"

struct state {
    struct kit_test *test;
    const struct kit_trials *trials;
    struct cli_sweep sweep;
    uint32_t started, taken;
    bool is_ended;
    bool has_reused; /* processes of programs, in the last sweep */
};

bool kit_test_is_over(const struct kit_test *test) {
    return test->bench->stopped != 0 || test->hangs >= HANGS_MAX;
}

void kit_test_give_up(struct kit_test *test) { test->hangs = HANGS_MAX; }

static bool is_listed(const char *list, const char *name) {
    for (const char *at = list; *at != '\0'; at += strspn(at, ", ")) {
        size_t len = strcspn(at, ", ");
        if (len == strlen(name) && memcmp(at, name, len) == 0) {
            return true;
        }
        at += len;
    }
    return false;
}

bool kit_test_wants(const struct kit_test *test, const char *name) {
    const struct cli_bench *bench = test->bench;
    return (bench->only == NULL || is_listed(bench->only, name)) &&
           (bench->skip == NULL || !is_listed(bench->skip, name));
}

bool kit_test_leaves_out(struct kit_test *test, const char *name) {
    if (!test->bench->is_quick || test->bench->only != NULL || kit_is_quick_case(name)) {
        return false;
    }
    text_format(&test->card.left_out, ", %s", name);
    return true;
}

struct kit_mark *kit_test_add(struct kit_test *test, const char *name, const char *expected,
                              const char *advice) {
    struct kit_mark *mark = &test->card.marks[test->card.count++];
    *mark = (struct kit_mark){.name = name, .expected = expected, .advice = advice};
    kit_mark_not_tested(mark, "not run", NULL);
    return mark;
}

void kit_test_show(struct kit_test *test, struct kit_mark *mark) {
    for (; &test->card.marks[test->printed] <= mark; test->printed++) {
        struct kit_mark *each = &test->card.marks[test->printed];
        if (each->job.scenario != NULL) {
            each->repeat = cli_bench_repeat_line(test->bench, &each->job);
        }
        kit_mark_explain(each, &test->card, test->bench);
        if (test->progress.terminal) {
            dprintf(test->messages, "\r\033[K");
        }
        /* The last lines list what an interrupt has kept from running. */
        if (!test->bench->json && (each->verdict != WG_SKIPPED || test->bench->stopped == 0)) {
            kit_card_print_mark(&test->card, each, stdout);
        }
    }
}

void kit_mark_unconfirmed(struct kit_mark *mark) {
    kit_mark_failure(mark);
    char *reason = cli_text("one run of %s failed, but %u repetitions did not: %s",
                            mark->job.scenario->path, CONFIRMATIONS, mark->happened);
    kit_mark_not_tested(mark, reason, NULL);
    free(reason);
}

bool kit_mark_too_slow(struct kit_mark *mark, const struct cli_job *job) {
    if (job->time_verdict == CLI_TOO_SLOW) {
        kit_mark_not_tested(mark, job->result.error, "a higher --case-timeout D");
    }
    return job->time_verdict == CLI_TOO_SLOW;
}

/* --- confirming ------------------------------------------------------------------------------- */

static bool has_failed(const struct cli_job *job) {
    return kit_main_violation(&job->result) != NULL || job->result.verdict == WG_ERROR;
}

static bool timed_out(const struct kit_test *test, const struct cli_job *job) {
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    return violation != NULL && strcmp(violation->invariant, "plugin-hang") == 0 &&
           job->result.wall_ns >= test->bench->run_timeout_ns;
}

static bool needs_confirmation(const struct state *state, const struct cli_job *job) {
    const struct kit_test *test = state->test;
    struct kit_mark probe = {.job = *job, .verdict = WG_FAILED};
    if (!has_failed(job) || kit_mark_fails_as_steady(&probe, test->card.marks)) {
        return false;
    }
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    if (violation != NULL && strcmp(violation->reason, WG_REASON_NO_TIMEOUT) == 0) {
        return false; /* it would take another half a minute to see the same */
    }
    if (job->time_verdict == CLI_STUCK) { /* the first job of all had a new process */
        return state->has_reused && job != state->trials->jobs[0];
    }
    return state->has_reused ||
           (kit_target_can_repeat(&test->bench->target) && job->result.verdict != WG_ERROR &&
            !timed_out(test, job));
}

/* Runs the job in new processes, and keeps the files of a failure. */
static struct cli_job repeat(struct kit_test *test, const struct cli_job *job) {
    struct cli_job again = {.scenario = job->scenario, .seed = job->seed, .foreign = true};
    struct cli_sweep sweep = {.jobs = &again, .job_count = 1, .activity = CONFIRMING};
    sweep.worker.run_dir = test->bench->folder;
    cli_bench_run(test->bench, &sweep);
    return again;
}

static void replace_result(struct cli_job *job, const struct cli_job *again) {
    wg_run_result_done(&job->result);
    job->result = again->result;
    job->status = again->status;
    job->time_verdict = again->time_verdict;
}

/* Whether the job fails again in a process that has done it before. Reuse is then switched off. */
static bool reuse_explains(struct cli_bench *bench, const struct cli_job *job) {
    struct cli_job twice[2] = {{.scenario = job->scenario, .seed = job->seed},
                               {.scenario = job->scenario, .seed = job->seed}};
    struct cli_sweep sweep = {.jobs = twice, .job_count = 2, .activity = CONFIRMING};
    sweep.worker.reuses_programs = true;
    uint64_t workers = bench->workers;
    bench->workers = 1;
    cli_bench_run(bench, &sweep);
    bench->workers = workers;
    bool explains = !has_failed(&twice[0]) && has_failed(&twice[1]);
    if (explains && bench->reuses_programs) {
        const struct wg_result_violation *violation = kit_main_violation(&twice[1].result);
        fprintf(stderr,
                "waggle: the exporter keeps something from one run to the next, so each run now "
                "gets a new process. In a reused one: %s\n",
                violation != NULL ? violation->message : twice[1].result.error);
        bench->reuses_programs = false;
    }
    cli_jobs_done(twice, 2);
    return explains;
}

/* Whether the job has failed although it passes in new processes. */
static bool is_in_doubt(struct state *state, struct cli_job *job) {
    struct kit_test *test = state->test;
    for (uint32_t i = 0; i < CONFIRMATIONS && test->bench->stopped == 0; i++) {
        struct cli_job again = repeat(test, job);
        /* A reused process keeps globals and environment: only the new ones count then. */
        bool was_reuse = i + 1 == CONFIRMATIONS && state->has_reused &&
                         reuse_explains(test->bench, job);
        if (has_failed(&again) || was_reuse || again.time_verdict == CLI_TOO_SLOW) {
            replace_result(job, &again);
            return false;
        }
        wg_run_result_done(&again.result);
    }
    return true;
}

/* --- running ---------------------------------------------------------------------------------- */

static struct cli_job *next_job(void *ctx) {
    struct state *state = ctx;
    return state->trials->jobs[state->started++];
}

static struct cli_job *due_job(const struct state *state) {
    bool is_due = !state->is_ended && state->taken < state->started &&
                  state->trials->jobs[state->taken]->done;
    return is_due ? state->trials->jobs[state->taken] : NULL;
}

static void take(struct state *state, bool doubt) {
    state->is_ended = !state->trials->take(state->trials->ctx, state->taken++, doubt);
}

static void show_progress(struct kit_test *test) {
    int muted = dup(STDERR_FILENO);
    dup2(test->messages, STDERR_FILENO);
    cli_progress_update(&test->progress, test->progress.done + 1,
                        kit_card_totals(&test->card).failed,
                        (struct cli_running){0});
    dup2(muted, STDERR_FILENO);
    close(muted);
}

static void on_finished(void *ctx, const struct cli_job *job) {
    struct state *state = ctx;
    state->sweep.is_enough |= has_failed(job);
    while (due_job(state) != NULL && !has_failed(due_job(state))) {
        take(state, false);
    }
    state->sweep.is_enough |= state->is_ended;
    if (due_job(state) == NULL) {
        show_progress(state->test);
    } else { /* a failure awaits confirmation, so the count of failures would be too low */
        state->test->progress.done++;
    }
}

static void take_paused(struct state *state) {
    struct kit_test *test = state->test;
    for (struct cli_job *job = due_job(state); job != NULL; job = due_job(state)) {
        bool doubt = needs_confirmation(state, job) && is_in_doubt(state, job);
        if ((doubt && test->bench->stopped != 0) || test->bench->stopped == CLI_INTERNAL) {
            return; /* interrupted before it was confirmed, or the machine is at fault */
        }
        if (job->status == SIM_RUN_BAD_INPUT) {
            test->bench->stopped = cli_usage_error("%s", job->result.error);
            return;
        }
        test->hangs += timed_out(test, job) || job->time_verdict == CLI_STUCK;
        take(state, doubt);
    }
}

static void mark_interrupted(const struct state *state) {
    int stopped = state->test->bench->stopped;
    bool by_signal = stopped == CLI_INTERRUPTED || stopped == CLI_TERMINATED;
    for (uint32_t i = state->taken; by_signal && !state->is_ended && i < state->started; i++) {
        struct kit_mark *mark = state->trials->mark_of(state->trials->ctx, i);
        if (mark != NULL) {
            kit_mark_not_tested(mark, "interrupted", NULL);
        }
    }
}

void kit_run_trials(struct kit_test *test, const struct kit_trials *trials) {
    struct state state = {.test = test, .trials = trials};
    while (state.started < trials->count && !state.is_ended && !kit_test_is_over(test)) {
        state.sweep = (struct cli_sweep){.next_job = next_job,
                                         .source = &state,
                                         .pending = trials->count - state.started,
                                         .finished = on_finished,
                                         .ctx = &state};
        state.has_reused = state.sweep.worker.reuses_programs = test->bench->reuses_programs;
        if (!kit_target_can_repeat(&test->bench->target)) {
            state.sweep.worker.run_dir = test->bench->folder;
        }
        cli_bench_run(test->bench, &state.sweep);
        take_paused(&state);
    }
    mark_interrupted(&state);
}
