/* Decides the verdict of a test case. A case passes only if its claim was checked. */
#include "sim/kit/cases/case_result.h"

#include "reports/figures/figures.h"
#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/generator/variants.h"
#include "sim/kit/target/command.h"
#include "sim/os/files.h"

#include <inttypes.h>

const struct wg_result_violation *kit_result_violation(const struct kit_case_result *result) {
    return result->verdict == WG_FAILED ? kit_main_violation(&result->job.result) : NULL;
}

const struct wg_evidence *kit_result_evidence(const struct kit_case_result *result) {
    return wg_evidence_of(&result->job.result, kit_result_violation(result));
}

struct wg_damaged_record kit_result_record(const struct kit_case_result *result) {
    return wg_damaged_record(&result->job.result, kit_result_violation(result));
}

bool kit_has_history(const struct sim_scenario *scenario) {
    return scenario->exporters->approved != NULL || scenario->exporters->history != NULL;
}

enum kit_outcome kit_outcome_of(const struct cli_job *job) {
    return kit_main_violation(&job->result) != NULL ? KIT_FAILED
           : job->result.verdict == WG_ERROR        ? KIT_ERROR
           : job->time_verdict == CLI_TOO_SLOW      ? KIT_TOO_SLOW
                                                    : KIT_NOTHING_SEEN;
}

struct wg_phrase kit_result_flakiness(const struct kit_case_result *result) {
    const struct wg_run_result *run = &result->job.result;
    return result->verdict == WG_FAILED && wg_is_flaky(run)
               ? wg_flaky_phrase(run->retries_alike + 1, run->retries + 1)
               : (struct wg_phrase){""};
}

static void set_verdict(struct kit_case_result *result, enum wg_verdict verdict, char *happened) {
    free(result->happened);
    result->verdict = verdict;
    result->happened = happened;
    result->option = NULL;
}

void kit_result_not_tested(struct kit_case_result *result, const char *reason, const char *option) {
    set_verdict(result, WG_SKIPPED, sim_must_copy(reason));
    result->option = option;
}

void kit_result_passed(struct kit_case_result *result, char *happened) {
    set_verdict(result, WG_PASSED, happened);
}

void kit_result_not_applicable(struct kit_case_result *result, const char *reason) {
    kit_result_not_tested(result, reason, NULL);
    result->does_not_apply = true;
}

/* To be freed. */
static char *placed_message(const struct wg_run_result *run,
                            const struct wg_result_violation *violation) {
    bool lacks_place = violation->partition != 0 && run->export_count > 1 &&
                       strstr(violation->message, "partition") == NULL;
    return cli_text("%s%s", violation->message,
                    lacks_place ? wg_phrase(", in partition %u", violation->partition).text : "");
}

/* About the record that the summary follows, which need not be the first that broke the rule. To
 * be freed. */
static char *damage_of(const struct wg_run_result *run,
                       const struct wg_result_violation *violation) {
    struct wg_damaged_record record = wg_damaged_record(run, violation);
    if (record.violation == violation && record.position != 0 && violation->position != 0 &&
        !wg_names_record(violation, record)) {
        return cli_text("%s; the first damaged record is %" PRId64 " of partition %u",
                        violation->message, record.position, record.partition);
    }
    return placed_message(run, record.violation);
}

static void fail(struct kit_case_result *result) {
    const struct wg_run_result *run = &result->job.result;
    const struct wg_result_violation *violation = kit_main_violation(run);
    char *damage = damage_of(run, violation);
    free(result->message);
    result->message = placed_message(run, violation);
    set_verdict(result, WG_FAILED,
                cli_text("%s (blame: %s): %s", violation->invariant, violation->blame, damage));
    free(damage);
}

bool kit_result_outcome(struct kit_case_result *result) {
    const struct wg_run_result *run = &result->job.result;
    const char *slow_clock = kit_excuse(run, SIM_UNCHECKED_CLOCK_STALLED);
    switch (kit_outcome_of(&result->job)) {
    case KIT_NOTHING_SEEN:
        if (slow_clock != NULL) {
            kit_result_not_tested(result, slow_clock, NULL);
        }
        return slow_clock != NULL;
    case KIT_TOO_SLOW:
        kit_result_not_tested(result, run->error, "a higher --case-timeout D");
        return true;
    case KIT_ERROR:
        set_verdict(result, WG_ERROR, sim_must_copy(run->error == NULL ? "error" : run->error));
        break;
    case KIT_FAILED:
        fail(result);
        break;
    }
    if (result->variant != NULL) {
        char *args = kit_variant_text(result->variant);
        set_verdict(result, result->verdict, cli_text("with %s: %s", args, result->happened));
        free(args);
    }
    return true;
}

void kit_result_keep(struct kit_case_result *result, struct cli_job *job) {
    kit_command_job_done(&result->job, true);
    result->job = *job;
    *job = (struct cli_job){0};
}

bool kit_result_take(struct kit_case_result *result, struct cli_job *job) {
    if (kit_outcome_of(job) == KIT_NOTHING_SEEN) {
        return false;
    }
    kit_result_keep(result, job);
    return kit_result_outcome(result);
}

void kit_result_done(struct kit_case_result *result) {
    kit_command_job_done(&result->job, true);
    wg_run_result_done(&result->repetition);
    wg_notices_done(&result->notices);
    free(result->happened);
    free(result->message);
    free(result->failure);
    free(result->printed);
    free(result->remedy);
    free(result->repeat);
    free(result->replay);
    free(result->cause.needs);
    free(result->cause.folder);
    kit_steps_done(&result->cause.steps);
}

bool kit_result_got_records(struct kit_case_result *result, const struct kit_target *target) {
    bool got_records = kit_totals_of(&result->job.result, target).delivered > 0;
    if (!got_records) {
        kit_result_not_tested(result, KIT_NO_RECORDS,
                              "a scenario as the target, and --workload own");
    }
    return got_records;
}

void kit_result_add_to_pass(struct kit_case_result *result, char *more) {
    if (result->verdict == WG_PASSED) {
        kit_result_passed(result, cli_text("%s%s", result->happened, more));
    }
    free(more);
}

static char *count_records(const struct kit_case *test, const struct wg_run_result *run,
                           struct kit_totals totals) {
    if (test->records != NULL) {
        return cli_text("%" PRIu64 " generated records among %" PRIu64,
                        kit_counter(run, KIT_GENERATED_RECORDS), totals.delivered);
    }
    return cli_text("%" PRIu64 " records, %" PRIu64 " delivered again",
                    totals.delivered - totals.duplicates, totals.duplicates);
}

void kit_result_conclude(struct kit_case_result *result, const struct kit_case *test,
                         const struct kit_target *target, const char *summary) {
    const struct wg_run_result *run = &result->job.result;
    struct kit_totals totals = kit_totals_of(run, target);
    const char *unasserted = kit_excuse(run, SIM_UNCHECKED_ASSERTION);
    if (!kit_result_can_check(result, test->requirement, target, run)) {
        return;
    }
    if (unasserted != NULL && test->name == kit_case_at(0)->name) {
        set_verdict(result, WG_SKIPPED, cli_text("the assertions did not run: %s", unasserted));
        return;
    }
    kit_result_passed(result,
                      summary != NULL ? sim_must_copy(summary) : count_records(test, run, totals));
    if (totals.stored_twice > 0) {
        kit_result_add_to_pass(result, cli_text(", %" PRIu64 " stored twice", totals.stored_twice));
    }
    if (unasserted != NULL) {
        kit_result_add_to_pass(result, sim_must_copy(", without assertions"));
    }
}

void kit_decide(struct kit_case_result *result, const struct kit_case *test,
                const struct kit_target *target) {
    if (kit_result_got_records(result, target) &&
        kit_result_meets_conditions(result, test, target)) {
        kit_result_conclude(result, test, target, NULL);
    }
}

void kit_decide_by_conditions(struct kit_case_result *result, const struct kit_case *test,
                              const struct kit_target *target) {
    if (kit_result_meets_conditions(result, test, target)) {
        kit_result_conclude(result, test, target, NULL);
    }
}

void kit_result_decide(struct kit_case_result *result, const struct kit_case *test,
                       const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    const char *unknown_sender = kit_excuse(run, SIM_UNCHECKED_SENDER_UNKNOWN);
    result->claims_no_storage =
        test->requirement == KIT_REQUIRES_CALLS || test->requirement == KIT_REQUIRES_RESOURCES;
    if (kit_result_outcome(result)) {
        return;
    }
    if (unknown_sender != NULL) {
        kit_result_not_tested(result, unknown_sender, NULL);
    } else if (run->verdict == WG_SKIPPED) {
        kit_result_not_tested(result, "not run", NULL);
    } else {
        (test->decide != NULL ? test->decide : kit_decide)(result, test, target);
    }
}
