/* Looks for a bypass of the proxy once for the whole card (bypass.h). */
#include "sim/kit/bypass.h"

#include "sim/base/memory.h"
#include "sim/kit/advice.h"

#include <stdio.h>
#include <string.h>

static const struct kit_case outage = {
    .name = "proxy-check", .yaml = "faults: [{ at: 5s, fault: sink.down, for: 12s }]\n"};

static const char *bypass_in(const struct wg_run_result *run) {
    return kit_excuse(run, SIM_UNCHECKED_PROXY_BYPASSED);
}

/* The card may not include the case that would show it. */
static void report_failure(const struct wg_run_result *run) {
    if (run->verdict == WG_FAILED && bypass_in(run) == NULL) {
        fputs("waggle: the exporter failed in an outage that was to check its use of the proxy; "
              "the case sink-down shows how\n",
              stderr);
    }
}

void kit_find_bypass(struct kit_test *test, const struct wg_run_result *steady) {
    struct cli_bench *bench = test->bench;
    const struct sim_exporter_options *exporter = bench->target.exporter;
    struct cli_job job = {0};
    const char *reason = bypass_in(steady);
    bool is_guarded = exporter->database != NULL && exporter->disposable == 0 &&
                      exporter->rows == NULL; /* by the tracer */
    if (reason == NULL && exporter->proxy != NULL && exporter->contents != NULL && !is_guarded &&
        steady->verdict == WG_PASSED && kit_target_can_repeat(&bench->target) &&
        !kit_test_is_over(test)) {
        struct kit_plan plan = kit_case_plan(&outage, &bench->target);
        plan.seed = bench->seed;
        if (cli_bench_job(bench, &plan, outage.name, true, &job)) {
            struct cli_sweep sweep = {.jobs = &job, .job_count = 1};
            sweep.worker.reuses_programs = bench->reuses_programs;
            cli_bench_run(bench, &sweep);
            reason = bypass_in(&job.result);
            report_failure(&job.result);
        }
        kit_plan_done(&plan);
    }
    test->bypass = reason == NULL ? NULL : sim_must_copy(reason);
    cli_bench_job_done(&job, reason != NULL);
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

void kit_mark_bypassed_case(const struct kit_test *test, struct kit_mark *mark) {
    const struct wg_run_result *run = &mark->job.result;
    const char *reason = test->bypass != NULL ? test->bypass : bypass_in(run);
    if (reason != NULL && run->verdict == WG_PASSED && mark->verdict != WG_FAILED &&
        had_proxy_fault(run)) {
        kit_mark_not_tested(mark, reason, NULL);
    }
}

void kit_mark_bypassed_family(const struct kit_test *test, struct kit_mark *mark,
                              const struct kit_family *family) {
    if (test->bypass != NULL && mark->verdict == WG_PASSED &&
        (begins_with(family->injections[0].event, "tcp.") || kit_family_needs_database(family))) {
        kit_mark_not_tested(mark, test->bypass, NULL);
    }
}
