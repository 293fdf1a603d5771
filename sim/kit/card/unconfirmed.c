/* See unconfirmed.h. */
#include "sim/kit/card/unconfirmed.h"

#include "reports/findings/traits.h"
#include "sim/exporter_host/contract.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/findings/confirmation.h"
#include "sim/kit/findings/cause.h"
#include "sim/kit/summary/output.h"
#include "sim/run/cluster/run_folder.h"
#include "sim/run/run.h"
#include "sim/sweep/outcome.h"

#include <stdlib.h>

/* After this many, only a failure of a new kind is confirmed. */
enum { CONFIRMATIONS_FOR_CARD = 8 };

/* The card of an exporter that is not isolated ends within seconds, but a search shrinks for
 * longer. `steady` runs even if it does not count. */
void kit_announce_failure(struct kit_test *test, const struct cli_job *job) {
    const struct kit_command *command = test->command;
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    const char *first = kit_case_at(0)->name;
    if (violation == NULL || test->has_announced ||
        !(test->is_search || sim_scenario_is_isolated(job->scenario)) ||
        (test->is_search && wg_blames(violation, WG_BLAME_CONFIGURATION)) ||
        (strcmp(job->scenario->name, first) == 0 && !kit_test_wants(test, first))) {
        return;
    }
    struct kit_naming naming = kit_naming_of(&command->given, &command->target);
    struct kit_case_result result = {.name = job->scenario->name,
                                     .job = *job,
                                     .verdict = WG_FAILED,
                                     .repeat = kit_command_repeat_line(command, job)};
    test->has_announced = true;
    kit_output_unconfirmed(&naming, &result);
    free(result.repeat);
}

static bool timed_out(const struct kit_test *test, const struct cli_job *job) {
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    return wg_violates(violation, INVARIANT_PLUGIN_HANG) &&
           job->result.wall_ns >= test->command->run_timeout_ns;
}

static bool hangs(const struct kit_test *test, const struct cli_job *job) {
    return timed_out(test, job) || job->time_verdict == CLI_STUCK;
}

bool kit_failure_may_end_card(const struct kit_test *test, const struct cli_job *job) {
    return hangs(test, job) || job->result.verdict == WG_ERROR;
}

/* Such a run never gets a reused process, but chance can decide its result. */
static bool has_threads(const struct cli_job *job) {
    return job->scenario->contract_check == SIM_CHECK_CONCURRENCY;
}

static bool is_like_confirmed(const struct kit_card *card, const struct cli_job *job) {
    bool is_alike = false;
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        is_alike |= result->verdict == WG_FAILED && !wg_is_flaky(&result->job.result) &&
                    wg_same_symptom(&result->job.result, &job->result);
    }
    return is_alike;
}

static bool needs_confirmation(const struct kit_test *test, struct kit_trial *trial) {
    const struct kit_target *target = &test->command->target;
    struct cli_job *job = &trial->job;
    if (kit_fails_as_steady(&test->card, job)) {
        return false;
    }
    if (has_threads(job)) {
        return true;
    }
    if (is_like_confirmed(&test->card, job) &&
        (kit_belongs_to_finding(test, job) ||
         (trial->may_reuse && test->confirmations >= CONFIRMATIONS_FOR_CARD))) {
        return false;
    }
    const struct wg_result_violation *violation = kit_main_violation(&job->result);
    if ((wg_has_reason(violation, REASON_LIVENESS_NO_TIMEOUT) ||
         wg_has_reason(violation, REASON_CONTRACT_NO_TIMEOUT)) &&
        job->result.wall_ns >= target->exporter->stall_limit) {
        return false; /* it would take another half a minute to see the same */
    }
    if (job->time_verdict == CLI_STUCK) { /* only learning can have used a JVM before `steady` */
        return trial->may_reuse && (strcmp(job->scenario->name, kit_case_at(0)->name) != 0 ||
                                    (kit_target_is_jar(target) && job->scenario->sample != NULL));
    }
    return trial->may_reuse || (kit_target_can_repeat(target) && job->result.verdict != WG_ERROR &&
                                !timed_out(test, job));
}

static bool confirm(struct kit_test *test, struct kit_trial *trial) {
    struct kit_confirmation confirmation = {.command = test->command,
                                            .steady = test->steady,
                                            .has_reused =
                                                trial->may_reuse && !has_threads(&trial->job)};
    bool is_decided = kit_confirm(&confirmation, &trial->job);
    trial->repetition = confirmation.passed;
    test->confirmations++;
    return is_decided;
}

bool kit_decide_failure(struct kit_test *test, struct kit_trial *trial) {
    struct cli_job *job = &trial->job;
    if (trial->may_reuse && !test->command->reuses_programs && !has_threads(job) &&
        !job->is_fresh) {
        struct cli_job again = kit_repeat_job(test->command, job); /* reuse has proved harmful */
        if (!again.done) {
            cli_jobs_done(&again, 1);
            return false;
        }
        cli_jobs_done(job, 1);
        *job = again;
        trial->may_reuse = false;
    }
    bool is_needed = kit_outcome_of(job) >= KIT_ERROR && needs_confirmation(test, trial);
    if (!job->done || (is_needed && !confirm(test, trial)) ||
        test->command->stopped == CLI_INTERNAL) {
        return false;
    }
    if (job->status == SIM_RUN_BAD_INPUT) {
        cli_usage_error("%s", job->result.error);
    }
    test->hangs += hangs(test, job);
    return true;
}

/* With --fail-fast, the number of workers decides which later cases have run. */
bool kit_take_unconfirmed(const struct kit_test *test, struct kit_case_result *result,
                          struct cli_job *job) {
    if (kit_outcome_of(job) != KIT_FAILED || (test->command->fails_fast && test->has_failure)) {
        return false;
    }
    result->is_unconfirmed = true;
    return kit_result_take(result, job);
}
