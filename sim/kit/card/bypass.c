/* Looks for a bypass of the proxy once for the whole card (bypass.h). */
#include "sim/kit/card/bypass.h"

#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/card/single_runs.h"

#include <stdio.h>
#include <string.h>

static const char *bypass_in(const struct wg_run_result *run) {
    return kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED);
}

/* Runs it before its turn, so that a failure counts. NULL if the card does not run it. */
static const struct wg_run_result *run_outage_case(struct kit_test *test) {
    struct kit_trials trials;
    test->early_case = kit_case_named("sink-down");
    if (!kit_single_add(test, test->early_case, &trials)) {
        return NULL;
    }
    kit_run_trials(test, &trials, 1);
    const struct kit_case_result *result =
        trials.result; /* a shrunk run may have lost its outage */
    return bypass_in(&result->repetition) != NULL ? &result->repetition : &result->job.result;
}

static void run_hidden_outage(struct kit_command *command, struct cli_job *ret_job) {
    struct kit_plan plan = kit_case_plan(kit_case_named("sink-down"), &command->target);
    plan.seed = command->seed;
    if (kit_command_job(command, &plan, "proxy-check", true, ret_job)) {
        struct cli_sweep sweep = {.jobs = ret_job, .job_count = 1};
        sweep.worker.reuses_programs = command->reuses_programs;
        kit_command_run(command, &sweep);
    }
    if (ret_job->result.verdict == WG_FAILED && bypass_in(&ret_job->result) == NULL) {
        fputs("waggle: the exporter failed in an outage that checks its use of the proxy; "
              "run the case sink-down to see how\n",
              stderr);
    }
    kit_plan_done(&plan);
}

void kit_find_bypass(struct kit_test *test, const struct wg_run_result *steady, bool has_cases) {
    struct kit_command *command = test->command;
    const struct sim_exporter_options *exporter = command->target.exporter;
    struct cli_job job = {0};
    const char *reason = bypass_in(steady);
    bool is_guarded = exporter->database != NULL && exporter->disposable == 0; /* by the tracer */
    if (reason == NULL && exporter->sink.has_proxy && exporter->sink.lists_records && !is_guarded &&
        steady->verdict == WG_PASSED && kit_target_can_repeat(&command->target) &&
        !kit_test_is_over(test)) {
        const struct wg_run_result *run = has_cases ? run_outage_case(test) : NULL;
        if (run == NULL) {
            run_hidden_outage(command, &job);
        }
        reason = bypass_in(run != NULL ? run : &job.result);
    }
    test->bypass = reason == NULL ? NULL : sim_must_copy(reason);
    kit_command_job_done(&job, reason != NULL);
}

static bool begins_with(const char *text, const char *prefix) {
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool had_proxy_fault(const struct wg_run_result *run) {
    bool any = false;
    for (uint32_t i = 0; i < run->counter_count; i++) {
        const char *name = run->counters[i].name;
        any |= run->counters[i].value > 0 &&
               (begins_with(name, "fault.fired.tcp.") || begins_with(name, "fault.fired.sink."));
    }
    return any;
}

void kit_result_bypassed_case(const struct kit_test *test, struct kit_case_result *result) {
    const struct wg_run_result *run = &result->job.result;
    const char *reason = test->bypass != NULL ? test->bypass : bypass_in(run);
    if (test->bypass == NULL && reason != NULL && kit_counter(run, "reached.tcp.connect") == 0) {
        reason = "the exporter sent nothing to its sink in this case";
    }
    if (reason != NULL && run->verdict == WG_PASSED && result->verdict != WG_FAILED &&
        had_proxy_fault(run)) {
        kit_result_not_tested(result, reason, NULL);
    }
}

void kit_result_bypassed_family(const struct kit_test *test, struct kit_case_result *result,
                                const struct kit_family *family) {
    if (test->bypass != NULL && result->verdict == WG_PASSED &&
        (begins_with(family->injections[0].event, "tcp.") || kit_family_needs_database(family))) {
        kit_result_not_tested(result, test->bypass, NULL);
    }
}
