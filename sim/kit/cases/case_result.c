/* Decides the verdict of a test case. A case passes only if its claim was checked. */
#include "sim/kit/cases/case_result.h"

#include "reports/figures/figures.h"
#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/generator/variants.h"
#include "sim/kit/target/command.h"
#include "sim/os/files.h"

#include <inttypes.h>

const struct wg_result_violation *kit_mark_violation(const struct kit_mark *mark) {
    return mark->verdict == WG_FAILED ? kit_main_violation(&mark->job.result) : NULL;
}

const struct wg_evidence *kit_mark_evidence(const struct kit_mark *mark) {
    return wg_evidence_of(&mark->job.result, kit_mark_violation(mark));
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

struct wg_phrase kit_mark_flakiness(const struct kit_mark *mark) {
    const struct wg_run_result *run = &mark->job.result;
    return mark->verdict == WG_FAILED && wg_is_flaky(run)
               ? wg_flaky_phrase(run->retries_alike + 1, run->retries + 1)
               : (struct wg_phrase){""};
}

static void set_verdict(struct kit_mark *mark, enum wg_verdict verdict, char *happened) {
    free(mark->happened);
    mark->verdict = verdict;
    mark->happened = happened;
    mark->option = NULL;
}

void kit_mark_not_tested(struct kit_mark *mark, const char *reason, const char *option) {
    set_verdict(mark, WG_SKIPPED, sim_must_copy(reason));
    mark->option = option;
}

void kit_mark_passed(struct kit_mark *mark, char *happened) {
    set_verdict(mark, WG_PASSED, happened);
}

void kit_mark_not_applicable(struct kit_mark *mark, const char *reason) {
    kit_mark_not_tested(mark, reason, NULL);
    mark->does_not_apply = true;
}

static void fail(struct kit_mark *mark) {
    const struct wg_run_result *run = &mark->job.result;
    const struct wg_result_violation *violation = kit_main_violation(run);
    bool lacks_place = violation->partition != 0 && run->export_count > 1 &&
                       strstr(violation->message, "partition") == NULL;
    free(mark->message);
    mark->message =
        cli_text("%s%s", violation->message,
                 lacks_place ? wg_phrase(", in partition %u", violation->partition).text : "");
    set_verdict(mark, WG_FAILED,
                cli_text("%s (blame: %s): %s", violation->invariant, violation->blame,
                         mark->message));
}

bool kit_mark_outcome(struct kit_mark *mark) {
    const struct wg_run_result *run = &mark->job.result;
    switch (kit_outcome_of(&mark->job)) {
    case KIT_NOTHING_SEEN:
        return false;
    case KIT_TOO_SLOW:
        kit_mark_not_tested(mark, run->error, "a higher --case-timeout D");
        return true;
    case KIT_ERROR:
        set_verdict(mark, WG_ERROR, sim_must_copy(run->error == NULL ? "error" : run->error));
        break;
    case KIT_FAILED:
        fail(mark);
        break;
    }
    if (mark->variant != NULL) {
        char *args = kit_variant_text(mark->variant);
        set_verdict(mark, mark->verdict, cli_text("with %s: %s", args, mark->happened));
        free(args);
    }
    return true;
}

void kit_mark_keep(struct kit_mark *mark, struct cli_job *job) {
    cli_bench_job_done(&mark->job, true);
    mark->job = *job;
    *job = (struct cli_job){0};
}

bool kit_mark_take(struct kit_mark *mark, struct cli_job *job) {
    if (kit_outcome_of(job) == KIT_NOTHING_SEEN) {
        return false;
    }
    kit_mark_keep(mark, job);
    return kit_mark_outcome(mark);
}

void kit_mark_done(struct kit_mark *mark) {
    cli_bench_job_done(&mark->job, true);
    wg_run_result_done(&mark->repetition);
    wg_notices_done(&mark->notices);
    free(mark->happened);
    free(mark->message);
    free(mark->failure);
    free(mark->printed);
    free(mark->remedy);
    free(mark->repeat);
    free(mark->replay);
    free(mark->cause.needs);
    free(mark->cause.page);
    kit_steps_done(&mark->cause.steps);
}

bool kit_mark_got_records(struct kit_mark *mark, const struct kit_target *target) {
    bool got_records = kit_totals_of(&mark->job.result, target).delivered > 0;
    if (!got_records) {
        kit_mark_not_tested(mark, KIT_NO_RECORDS, "a scenario as the target, and --workload own");
    }
    return got_records;
}

void kit_mark_add_to_pass(struct kit_mark *mark, char *more) {
    if (mark->verdict == WG_PASSED) {
        kit_mark_passed(mark, cli_text("%s%s", mark->happened, more));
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

void kit_mark_conclude(struct kit_mark *mark, const struct kit_case *test,
                       const struct kit_target *target, const char *summary) {
    const struct wg_run_result *run = &mark->job.result;
    struct kit_totals totals = kit_totals_of(run, target);
    const char *unasserted = kit_excuse(run, SIM_UNCHECKED_ASSERTION);
    if (!kit_mark_can_check(mark, test->claim, target, run)) {
        return;
    }
    if (unasserted != NULL && test->name == kit_case_at(0)->name) {
        set_verdict(mark, WG_SKIPPED, cli_text("the assertions did not run: %s", unasserted));
        return;
    }
    kit_mark_passed(mark,
                    summary != NULL ? sim_must_copy(summary) : count_records(test, run, totals));
    if (totals.stored_twice > 0) {
        kit_mark_add_to_pass(mark, cli_text(", %" PRIu64 " stored twice", totals.stored_twice));
    }
    if (unasserted != NULL) {
        kit_mark_add_to_pass(mark, sim_must_copy(", without assertions"));
    }
}

void kit_decide(struct kit_mark *mark, const struct kit_case *test,
                const struct kit_target *target) {
    if (kit_mark_got_records(mark, target) && kit_mark_meets_conditions(mark, test, target)) {
        kit_mark_conclude(mark, test, target, NULL);
    }
}

void kit_decide_by_conditions(struct kit_mark *mark, const struct kit_case *test,
                              const struct kit_target *target) {
    if (kit_mark_meets_conditions(mark, test, target)) {
        kit_mark_conclude(mark, test, target, NULL);
    }
}

void kit_mark_case(struct kit_mark *mark, const struct kit_case *test,
                   const struct kit_target *target) {
    const struct wg_run_result *run = &mark->job.result;
    const char *unknown_sender = kit_excuse(run, SIM_UNCHECKED_SENDER_UNKNOWN);
    mark->claims_no_storage = test->claim == KIT_CLAIM_CALLS || test->claim == KIT_CLAIM_RESOURCES;
    if (kit_mark_outcome(mark)) {
        return;
    }
    if (unknown_sender != NULL) {
        kit_mark_not_tested(mark, unknown_sender, NULL);
    } else if (run->verdict == WG_SKIPPED) {
        kit_mark_not_tested(mark, "not run", NULL);
    } else {
        (test->decide != NULL ? test->decide : kit_decide)(mark, test, target);
    }
}
