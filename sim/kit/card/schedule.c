/* kit_run_trials (trials.h). Runs are parallel, but each case takes its own in their order, and
 * cases end in their order, so no verdict depends on the number of workers. A case with a failed
 * run waits while the others continue, and the failure is confirmed when nothing else can run. */
#include "sim/kit/card/trials.h"

#include "sim/base/memory.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/card/unconfirmed.h"
#include "sim/os/real_time.h"
#include "sim/run/run.h"

#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#define SPARE_WORKERS 4u

/* A run that has been started, but not taken. */
struct started {
    struct kit_trial trial;
    struct started *next;
};

/* The runs of one case. */
struct queue {
    const struct kit_trials *trials;
    struct started *oldest, *newest;
    uint64_t made, taken;
    bool is_decided;
};

struct schedule {
    struct kit_test *test;
    struct queue *queues, *end;
    struct queue *front; /* the earlier cases have ended */
    struct cli_sweep sweep;
};

static bool has_failed(const struct queue *queue, const struct cli_job *job) {
    return job->done && !queue->trials->is_early && kit_outcome_of(job) >= KIT_ERROR;
}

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

/* --- starting runs ---------------------------------------------------------------------------- */

static bool has_more(const struct queue *queue) {
    const struct kit_trials *trials = queue->trials;
    return !queue->is_decided && queue->made < trials->count &&
           (trials->deadline_ns == 0 || cli_monotonic_ns() < trials->deadline_ns);
}

static bool has_failed_run(const struct queue *queue) {
    const struct started *run = queue->oldest;
    while (run != NULL && !has_failed(queue, &run->trial.job)) {
        run = run->next;
    }
    return run != NULL;
}

/* A reader of the stream, such as an IDE, gets each of a few selected cases as early as it can. */
static bool confirms_at_once(const struct kit_command *command) {
    return command->fails_fast || (command->ndjson && command->only != NULL);
}

/* The first case that can start a run, or NULL. */
static struct queue *find_ready(const struct schedule *schedule) {
    for (struct queue *queue = schedule->front; queue < schedule->end; queue++) {
        const struct kit_trials *trials = queue->trials;
        if (has_failed_run(queue)) {
            if (confirms_at_once(schedule->test->command)) {
                break;
            }
        } else if (has_more(queue) && (trials->must_wait == NULL || !trials->must_wait(trials))) {
            return kit_test_is_over(schedule->test) ? NULL : queue;
        }
    }
    return NULL;
}

/* NULL if that run is left out, or is done already. */
static struct cli_job *start(struct kit_test *test, struct queue *queue) {
    struct started *run = sim_must_zeros(sizeof *run);
    run->trial.index = queue->made++;
    run->trial.may_reuse = test->command->reuses_programs;
    int muted = unmute(test);
    bool is_made = queue->trials->make(test, queue->trials, &run->trial);
    mute(muted);
    if (!is_made) {
        kit_command_job_done(&run->trial.job, true);
        free(run);
        return NULL;
    }
    *(queue->oldest == NULL ? &queue->oldest : &queue->newest->next) = run;
    queue->newest = run;
    return run->trial.job.done ? NULL : &run->trial.job;
}

static struct cli_job *next_job(void *ctx) {
    struct schedule *schedule = ctx;
    struct cli_job *job = NULL;
    for (struct queue *queue; job == NULL && (queue = find_ready(schedule)) != NULL;) {
        job = start(schedule->test, queue);
    }
    return job;
}

static bool must_wait(void *ctx) { return find_ready(ctx) == NULL; }

/* --- taking their results --------------------------------------------------------------------- */

static void drop_oldest(struct queue *queue) {
    struct started *run = queue->oldest;
    queue->oldest = run->next;
    kit_command_job_done(&run->trial.job, false);
    wg_run_result_done(&run->trial.repetition);
    free(run);
}

/* The run that the case takes next, if it is done. */
static struct kit_trial *due_trial(struct queue *queue) {
    while (queue->oldest != NULL && queue->oldest->trial.job.done) {
        if (!queue->is_decided) {
            return &queue->oldest->trial;
        }
        drop_oldest(queue);
    }
    return NULL;
}

/* A narrow filter leaves some drawn runs without a record. Their case does not count them. */
static bool is_empty_plan(const struct kit_test *test, const struct kit_trials *trials,
                          const struct wg_run_result *run) {
    return !trials->result->runs_own_scenario &&
           kit_totals_of(run, &test->command->target).delivered == 0;
}

/* A case with several runs, or a search, keeps at most one of them. */
static void keep_notices(struct kit_test *test, const struct kit_trials *trials,
                         const struct wg_run_result *run) {
    if (test->is_search) {
        kit_notices_add_run(&test->notices, run, false);
    } else if (trials->result != NULL && trials->count > 1 && !is_empty_plan(test, trials, run)) {
        kit_notices_add_run(&trials->result->notices, run, trials->result->runs_own_scenario);
    }
}

static void take(struct kit_test *test, struct queue *queue) {
    const struct kit_trials *trials = queue->trials;
    struct kit_trial *trial = &queue->oldest->trial;
    if (!trials->is_early) {
        test->bad_inputs = trial->job.status == SIM_RUN_BAD_INPUT ? test->bad_inputs + 1 : 0;
    }
    keep_notices(test, trials, &trial->job.result);
    queue->is_decided = !trials->take(test, trials, trial);
    queue->taken++;
    drop_oldest(queue);
}

static bool is_finished(const struct queue *queue) {
    return queue->oldest == NULL && !has_more(queue);
}

static void end_case(struct kit_test *test, const struct kit_trials *trials) {
    if (trials->end != NULL) {
        trials->end(test, trials);
    }
    kit_test_show(test, trials->result);
}

/* Takes the runs that start no others. Returns the one at which it has stopped, or NULL. */
static const struct kit_trial *take_plain(struct kit_test *test, struct queue *queue) {
    const struct kit_trials *trials = queue->trials;
    struct kit_trial *due;
    while ((due = due_trial(queue)) != NULL && !has_failed(queue, &due->job) &&
           (trials->starts_more == NULL || !trials->starts_more(test, trials, due))) {
        take(test, queue);
    }
    return due;
}

/* While workers are running. The end of a failed case would start runs that shrink it. */
static void advance(struct schedule *schedule) {
    struct kit_test *test = schedule->test;
    for (struct queue *queue = schedule->front; queue < schedule->end; queue++) {
        const struct kit_case_result *result = queue->trials->result;
        bool is_front = queue == schedule->front;
        if (!is_front && test->command->fails_fast) {
            return; /* an earlier case may yet end the card */
        }
        const struct kit_trial *due = take_plain(test, queue);
        schedule->sweep.is_enough |= is_front && due != NULL && !has_failed(queue, &due->job);
        if (is_front && is_finished(queue) && (result == NULL || result->verdict != WG_FAILED)) {
            end_case(test, schedule->front++->trials);
        }
    }
}

/* While no worker is running. */
static void advance_with_failures(struct schedule *schedule) {
    struct kit_test *test = schedule->test;
    while (schedule->front < schedule->end && !kit_test_is_cut_short(test)) {
        struct kit_trial *due = due_trial(schedule->front);
        if (due != NULL) {
            if (has_failed(schedule->front, &due->job) && !kit_decide_failure(test, due)) {
                return;
            }
            take(test, schedule->front);
        } else if (!is_finished(schedule->front)) {
            return;
        }
        if (due_trial(schedule->front) == NULL && is_finished(schedule->front)) {
            end_case(test, schedule->front++->trials);
        }
    }
}

/* --- progress --------------------------------------------------------------------------------- */

/* Runs that a case no longer needs count as done, so that the total stays the same. */
static uint64_t count_done(const struct schedule *schedule) {
    uint64_t done = schedule->test->runs_done;
    for (const struct queue *queue = schedule->queues; queue < schedule->end; queue++) {
        uint64_t expected = kit_expected_runs(queue->trials);
        bool is_done = is_finished(queue) || has_failed_run(queue);
        done += is_done ? expected : MIN(queue->taken, expected);
    }
    return done;
}

static bool has_progress(const struct schedule *schedule) {
    return schedule->test->progress.total > 0 && schedule->queues < schedule->end &&
           schedule->queues->trials->result != NULL;
}

static void show_progress(const struct schedule *schedule) {
    struct kit_test *test = schedule->test;
    uint32_t failed = kit_card_totals(&test->card).failed;
    for (const struct queue *queue = schedule->front; queue < schedule->end; queue++) {
        failed += has_failed_run(queue);
    }
    int muted = unmute(test);
    cli_progress_update(&test->progress, (uint32_t)count_done(schedule), failed,
                        (struct cli_running){.started_ns = cli_monotonic_ns()});
    mute(muted);
}

/* --- the whole -------------------------------------------------------------------------------- */

static void on_finished(void *ctx, const struct cli_job *job) {
    struct schedule *schedule = ctx;
    kit_announce_failure(schedule->test, job);
    schedule->sweep.is_enough |= kit_failure_may_end_card(schedule->test, job);
    advance(schedule);
    if (has_progress(schedule)) {
        show_progress(schedule);
    }
}

/* A spare worker must start its exporter first, which does not pay for a few runs. */
static void run_sweep(struct schedule *schedule) {
    struct kit_test *test = schedule->test;
    struct kit_command *command = test->command;
    bool has_spares = command->workers > 1 && (test->progress.total > 0 || test->is_search);
    schedule->sweep = (struct cli_sweep){.next_job = next_job,
                                         .must_wait = must_wait,
                                         .source = schedule,
                                         .pending = UINT32_MAX,
                                         .spare_workers = has_spares ? SPARE_WORKERS : 0,
                                         .finished = on_finished,
                                         .ctx = schedule};
    schedule->sweep.worker.reuses_programs = command->reuses_programs;
    if (!kit_target_can_repeat(&command->target)) {
        schedule->sweep.worker.run_dir = command->folder;
    }
    kit_command_run(command, &schedule->sweep);
}

/* The card has ended before this case. */
static void abandon(struct kit_test *test, struct queue *queue) {
    struct kit_case_result *result = queue->trials->result;
    int stopped = test->command->stopped;
    if (is_finished(queue) && queue->taken > 0 && queue->trials->end != NULL) {
        queue->trials->end(test, queue->trials);
    }
    for (; queue->oldest != NULL; drop_oldest(queue)) {
        if (result != NULL && !queue->is_decided && result->verdict != WG_FAILED &&
            !kit_take_unconfirmed(test, result, &queue->oldest->trial.job) &&
            (stopped == CLI_INTERRUPTED || stopped == CLI_TERMINATED)) {
            kit_result_not_tested(result, "interrupted", NULL);
        }
    }
}

void kit_run_trials(struct kit_test *test, const struct kit_trials *list, uint32_t count) {
    struct queue *queues = sim_must_zeros((count + 1) * sizeof *queues);
    struct schedule schedule = {test, queues, queues + count, .front = queues};
    for (uint32_t i = 0; i < count; i++) {
        queues[i].trials = &list[i];
    }
    while (schedule.front < schedule.end && !kit_test_is_over(test)) {
        run_sweep(&schedule);
        advance_with_failures(&schedule);
    }
    for (; schedule.front < schedule.end; schedule.front++) {
        abandon(test, schedule.front);
    }
    if (has_progress(&schedule)) {
        test->runs_done = count_done(&schedule);
    }
    free(queues);
}
