/* Runs the enumerated test cases: first each log without faults, then each family's fault points
 * until one fails. */
#include "sim/base/memory.h"
#include "sim/exporter_host/sink_access/plugin_proxy.h"
#include "sim/kit/advice.h"
#include "sim/kit/bypass.h"
#include "sim/kit/database_logs.h"
#include "sim/kit/fault_points.h"
#include "sim/kit/quick.h"
#include "sim/kit/trials.h"
#include "sim/os/files.h"
#include "sim/run/faults/fault.h"

#include <inttypes.h>
#include <stdlib.h>

#define BATCH 256u /* scenarios that exist at a time */

/* Fault points of the default card. Fixed, so that a verdict does not depend on the machine. */
#define POINTS_IN_PROCESS 400u
#define POINTS_ISOLATED 260u /* at least 250 remain if a few turn out not to be reached */

struct logs {
    struct kit_mark *mark;
    struct cli_job jobs[2 * KIT_LOG_COUNT]; /* the second half only behind a proxy */
    bool is_too_slow;
};

struct family_run {
    struct kit_test *test;
    const struct kit_family *family;
    struct kit_mark *mark;
    struct cli_job jobs[BATCH];
    const struct kit_injection *injections[BATCH];
    uint32_t count;
    const char *unmet; /* why some point did not count, or NULL */
    bool is_decided; /* by a failure, or by a run that took too long */
    bool is_unchecked; /* some run could not check the claim; the mark says why */
};

static void keep_job(struct kit_mark *mark, struct cli_job *job) {
    cli_bench_job_done(&mark->job, true);
    mark->job = *job;
    *job = (struct cli_job){0};
}

static void run_jobs(struct kit_test *test, struct cli_job *jobs, struct kit_trials trials) {
    struct cli_job *list[BATCH];
    for (uint32_t i = 0; i < trials.count; i++) {
        list[i] = &jobs[i];
    }
    trials.jobs = list;
    kit_run_trials(test, &trials);
}

/* --- without faults --------------------------------------------------------------------------- */

static bool take_log(void *ctx, uint32_t index, bool doubt) {
    struct logs *logs = ctx;
    struct kit_mark probe = {.job = logs->jobs[index]};
    bool failed = kit_mark_failure(&probe);
    free(probe.happened);
    if (failed) {
        keep_job(logs->mark, &logs->jobs[index]);
        doubt ? kit_mark_unconfirmed(logs->mark) : (void)kit_mark_failure(logs->mark);
    }
    logs->is_too_slow = kit_mark_too_slow(logs->mark, &logs->jobs[index]);
    return !failed && !logs->is_too_slow;
}

static struct kit_mark *mark_of_log(void *ctx, uint32_t index) {
    (void)index;
    return ((struct logs *)ctx)->mark;
}

/* How a client's bytes split into requests is a heuristic: only what both runs have is used. */
static void keep_common_counts(struct wg_run_result *run, const struct wg_run_result *other) {
    for (uint32_t i = 0; i < run->counter_count; i++) {
        uint64_t value = kit_counter(other, run->counters[i].name);
        run->counters[i].value = value < run->counters[i].value ? value : run->counters[i].value;
    }
}

static bool run_logs(struct kit_test *test, struct logs *logs) {
    static const char *const names[KIT_LOG_COUNT] = {"short", "restarted", "full", "replicated"};
    struct cli_bench *bench = test->bench;
    uint32_t count = bench->target.exporter->proxy != NULL ? 2 * KIT_LOG_COUNT : KIT_LOG_COUNT;
    for (uint32_t i = 0; i < count && bench->stopped == 0; i++) {
        struct kit_plan plan = kit_log_plan(&bench->target, (enum kit_log)(i % KIT_LOG_COUNT));
        char *name = cli_text("log-%s%s", names[i % KIT_LOG_COUNT], i < KIT_LOG_COUNT ? "" : "-2");
        plan.seed = bench->seed;
        cli_bench_job(bench, &plan, name, true, &logs->jobs[i]);
        kit_plan_done(&plan);
        free(name);
    }
    test->progress.total += count;
    run_jobs(test, logs->jobs, (struct kit_trials){NULL, count, take_log, logs, mark_of_log});
    if (logs->mark->job.scenario != NULL || logs->is_too_slow || kit_test_is_over(test)) {
        return false;
    }
    for (uint32_t i = KIT_LOG_COUNT; i < count; i++) {
        keep_common_counts(&logs->jobs[i - KIT_LOG_COUNT].result, &logs->jobs[i].result);
    }
    return true;
}

/* --- one family ------------------------------------------------------------------------------- */

/* A fault that hits operations must have hit one; any other must have begun. */
static bool was_injected(const struct kit_injection *injection, const struct wg_run_result *run) {
    char name[64], counter[80];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(injection->fault, ","), injection->fault);
    bool hits = sim_fault_row((uint32_t)sim_fault_find(name))->hits_operations;
    snprintf(counter, sizeof counter, "fault.%s.%s", hits ? "effect" : "fired", name);
    return kit_counter(run, counter) > 0;
}

static bool outlasted_stall(const struct wg_run_result *run) {
    bool outlasted = false;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        outlasted = outlasted || kit_is_unended_stall(&run->violations[i]);
    }
    return outlasted;
}

static void mark_no_timeout(struct kit_mark *mark) {
    kit_mark_not_tested(mark,
                        "no timeout seen: the client waited for a silent server as long as Waggle "
                        "did, and may block its partition for ever",
                        "a socket timeout below sink.stallLimit (30s)");
}

static bool take_point(void *ctx, uint32_t index, bool doubt) {
    struct family_run *run = ctx;
    struct cli_job *job = &run->jobs[index];
    struct kit_mark probe = {.job = *job};
    bool failed = kit_mark_failure(&probe);
    free(probe.happened);
    const struct kit_condition *unmet =
        kit_first_unmet(run->family->conditions, &run->test->bench->target, &job->result);
    const struct wg_result_not_checked *hidden =
        kit_not_checked(&job->result, "db-faults", SIM_PROXY_HIDES_ERROR);
    run->mark->tried +=
        failed || (unmet == NULL && was_injected(run->injections[index], &job->result));
    run->unmet = unmet != NULL ? unmet->otherwise : run->unmet;
    if (failed) {
        keep_job(run->mark, job);
        doubt ? kit_mark_unconfirmed(run->mark) : (void)kit_mark_failure(run->mark);
        run->is_decided = !doubt;
        run->is_unchecked = true;
    } else if (kit_mark_too_slow(run->mark, job)) {
        run->is_decided = run->is_unchecked = true;
    } else if (outlasted_stall(&job->result)) {
        mark_no_timeout(run->mark);
        run->is_decided = run->is_unchecked = run->test->saw_no_timeout = true;
    } else if (hidden != NULL) { /* each further point would take as long, and show as little */
        kit_mark_not_tested(run->mark, hidden->reason, NULL);
        run->is_decided = run->is_unchecked = true;
    } else if (!run->is_unchecked) {
        run->is_unchecked = !kit_mark_can_check(run->mark, run->family->claim,
                                                &run->test->bench->target, &job->result);
    }
    return !run->is_decided;
}

static struct kit_mark *mark_of_point(void *ctx, uint32_t index) {
    (void)index;
    return ((struct family_run *)ctx)->mark;
}

static void run_batch(struct family_run *run) {
    run_jobs(run->test, run->jobs,
             (struct kit_trials){NULL, run->count, take_point, run, mark_of_point});
    for (; run->count > 0; run->count--) {
        cli_bench_job_done(&run->jobs[run->count - 1], false);
    }
}

static void add_point(struct family_run *run, const struct kit_point_group *group, uint64_t index,
                      uint64_t number) {
    struct cli_bench *bench = run->test->bench;
    struct kit_plan plan = kit_point_plan(&bench->target, group, index, bench->seed);
    char *name = cli_text("%s-%" PRIu64, run->family->name, number);
    run->injections[run->count] = group->injection;
    cli_bench_job(bench, &plan, name, true, &run->jobs[run->count++]);
    kit_plan_done(&plan);
    free(name);
    if (run->count == BATCH) {
        run_batch(run);
    }
}

static void run_family(struct kit_test *test, struct kit_mark *mark,
                       const struct kit_family *family, const struct kit_points *points) {
    struct family_run *run = sim_must_zeros(sizeof *run);
    uint64_t number = 0;
    run->test = test;
    run->family = family;
    run->mark = mark;
    for (const struct kit_point_group *group = points->groups;
         group < points->groups + points->count; group++) {
        for (uint64_t i = 0; group->family == family && i < group->chosen && !run->is_decided &&
                             !kit_test_is_over(test);
             i++) {
            add_point(run, group, i, ++number);
        }
    }
    run_batch(run);
    if (!run->is_unchecked && !kit_test_is_over(test) && mark->tried == 0) {
        kit_mark_not_tested(
            mark, run->unmet != NULL ? run->unmet : "the fault hit no operation of the exporter",
            NULL);
    } else if (!run->is_unchecked && !kit_test_is_over(test)) {
        kit_mark_passed(mark, cli_text("%" PRIu64 " of %" PRIu64 " possible faults tried",
                                       mark->tried, mark->points));
    }
    kit_mark_bypassed_family(test, mark, family);
    free(run);
}

/* --- all -------------------------------------------------------------------------------------- */

static uint64_t points_in(const struct kit_points *points, const struct kit_family *family) {
    uint64_t sum = 0;
    for (uint32_t i = 0; i < points->count; i++) {
        sum += points->groups[i].family == family ? points->groups[i].points : 0;
    }
    return sum;
}

static uint64_t budget_of(const struct cli_bench *bench) {
    if (bench->is_exhaustive) {
        return UINT64_MAX;
    }
    if (bench->is_quick) {
        return KIT_QUICK_POINTS;
    }
    return bench->target.exporter->isolated != 0 ? POINTS_ISOLATED : POINTS_IN_PROCESS;
}

/* A mark for each family that has points; those whose claim can be checked are to be run. */
static void add_marks(struct kit_test *test, struct kit_points *points,
                      const struct wg_run_result *log, struct kit_mark **marks) {
    char *obstacle = kit_find_database_points(test, log, points);
    for (uint32_t i = 0; i < kit_family_count; i++) {
        const struct kit_family *family = &kit_families[i];
        uint64_t count = points_in(points, family);
        bool is_blocked = obstacle != NULL && kit_family_needs_database(family);
        if (!kit_test_wants(test, family->name) ||
            (count == 0 && !is_blocked && test->bench->only == NULL) ||
            kit_test_leaves_out(test, family->name)) {
            kit_points_drop(points, family);
            continue;
        }
        struct kit_mark *mark = kit_test_add(test, family->name, family->expected, family->advice);
        mark->points = count;
        test->card.points += count;
        if (is_blocked) {
            kit_mark_not_tested(mark, obstacle, NULL);
        } else if (count == 0) {
            kit_mark_no_points(mark, &test->bench->target, log);
        } else if (kit_mark_can_check(mark, family->claim, &test->bench->target, log)) {
            marks[i] = mark;
        } else {
            kit_points_drop(points, family);
        }
    }
    free(obstacle);
}

static void run_families(struct kit_test *test, const struct logs *logs) {
    const struct wg_run_result *runs[KIT_LOG_COUNT];
    struct kit_mark **marks = sim_must_zeros(kit_family_count * sizeof(struct kit_mark *));
    for (uint32_t i = 0; i < KIT_LOG_COUNT; i++) {
        runs[i] = &logs->jobs[i].result;
    }
    struct kit_points points = kit_points_of(&test->bench->target, runs);
    test->card.is_enumerated = true;
    add_marks(test, &points, runs[KIT_LOG_SHORT], marks);
    test->progress.total += (uint32_t)kit_points_choose(&points, budget_of(test->bench),
                                                        kit_target_is_jar(&test->bench->target));
    for (uint32_t i = 0; i < kit_family_count; i++) {
        if (marks[i] != NULL && kit_families[i].slow_points > 0 && test->saw_no_timeout) {
            mark_no_timeout(marks[i]);
        } else if (marks[i] != NULL) {
            run_family(test, marks[i], &kit_families[i], &points);
            test->card.tried += marks[i]->tried;
            kit_test_show(test, marks[i]);
        }
    }
    free(points.groups);
    free(marks);
}

static bool can_enumerate(const struct kit_test *test, struct kit_mark *mark,
                          const struct wg_run_result *steady) {
    const struct kit_target *target = &test->bench->target;
    if (kit_test_is_over(test)) {
        return false; /* the mark says that it was not run */
    }
    if (steady->verdict != WG_PASSED || steady->exported == 0) {
        kit_mark_not_tested(mark, "no faults were tried, because `steady` did not pass", NULL);
        return false;
    }
    if (!kit_target_can_repeat(target)) {
        kit_mark_not_tested(mark, "no faults were tried, because each needs an empty sink",
                            "--clear COMMAND");
        return false;
    }
    return kit_mark_can_check(mark, KIT_CLAIM_STORED, target, steady);
}

void kit_enumerate(struct kit_test *test, const struct wg_run_result *steady) {
    struct logs logs = {
        .mark = kit_test_add(test, KIT_LOGS_CASE,
                             "stores, without faults, the logs that the each-... cases use",
                             "Fix this case first: the each-... cases build on it.")};
    if (can_enumerate(test, logs.mark, steady) && run_logs(test, &logs)) {
        kit_mark_passed(logs.mark, cli_text("%" PRIu64 " and %" PRIu64 " records",
                                            logs.jobs[KIT_LOG_SHORT].result.exported,
                                            logs.jobs[KIT_LOG_FULL].result.exported));
        kit_test_show(test, logs.mark);
        run_families(test, &logs);
    }
    for (uint32_t i = 0; i < KIT_COUNT(logs.jobs); i++) {
        cli_bench_job_done(&logs.jobs[i], true);
    }
}
