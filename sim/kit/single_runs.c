/* See single_runs.h. */
#include "sim/kit/single_runs.h"

#include "sim/kit/advice.h"
#include "sim/kit/bypass.h"
#include "sim/os/files.h"

#include <stdlib.h>

static bool make_named(struct cli_bench *bench, const struct kit_case *single, const char *name,
                       struct cli_job *ret_job) {
    struct kit_plan plan = kit_case_plan(single, &bench->target);
    plan.seed = bench->seed;
    bool is_made = cli_bench_job(bench, &plan, name, true, ret_job);
    kit_plan_done(&plan);
    return is_made;
}

/* One more run of a failed case, with other faults or keys. */
struct variant {
    const char *yaml, *suffix;
    bool (*take)(struct kit_test *test, const struct kit_trials *trials, struct kit_trial *trial);
    const struct kit_case *single;
};

static bool make_variant(struct kit_test *test, const struct kit_trials *trials,
                         struct kit_trial *trial) {
    const struct variant *variant = trials->subject;
    struct kit_case changed = *variant->single;
    changed.yaml = variant->yaml;
    char *name = cli_text("%s-%s", changed.name, variant->suffix);
    bool is_made = make_named(test->bench, &changed, name, &trial->job);
    free(name);
    return is_made;
}

static void run_variant(struct kit_test *test, const struct kit_trials *first,
                        struct variant variant) {
    variant.single = first->subject;
    struct kit_trials trials = {.count = 1,
                                .make = make_variant,
                                .take = variant.take,
                                .subject = &variant,
                                .ctx = first->mark};
    kit_run_trials(test, &trials, 1);
}

/* --- with recovery ---------------------------------------------------------------------------- */

/* During an outage, dropping records looks like buffering them. Only letting the exporter catch up
 * tells them apart, which takes too long to do for every exporter. */
static bool take_recovery(struct kit_test *test, const struct kit_trials *trials,
                          struct kit_trial *trial) {
    const struct wg_result_violation *violation = kit_main_violation(&trial->job.result);
    (void)test;
    if (!trial->is_in_doubt && violation != NULL && !kit_is_backlog(violation) &&
        strcmp(violation->invariant, "liveness") != 0) {
        kit_mark_keep(trials->ctx, &trial->job);
        kit_mark_failure(trials->ctx);
    }
    return true;
}

/* --- without threads -------------------------------------------------------------------------- */

/* The partitions or the faults of the case may be the cause, and advice on races would mislead. */
static bool take_sequential(struct kit_test *test, const struct kit_trials *trials,
                            struct kit_trial *trial) {
    struct kit_mark *mark = trials->ctx;
    (void)test;
    if (!trial->is_in_doubt && kit_main_violation(&trial->job.result) != NULL) {
        kit_mark_keep(mark, &trial->job);
        kit_mark_failure(mark);
        mark->expected = "stores the same with four partitions and a clock that jumps by a day";
        mark->advice = "This also fails if the instances are called one after another, so it is "
                       "not a race, and it replays from its seed.";
    }
    return true;
}

/* --- the case's own run ----------------------------------------------------------------------- */

static bool make_case(struct kit_test *test, const struct kit_trials *trials,
                      struct kit_trial *trial) {
    const struct kit_case *single = trials->subject;
    return make_named(test->bench, single, single->name, &trial->job);
}

/* Whether the run leaves the case undecided, and a run of *ret_next may decide it. */
static bool find_next_run(const struct kit_target *target, const struct kit_trials *trials,
                          const struct wg_run_result *run, struct kit_case *ret_next) {
    const struct kit_case *single = trials->subject;
    *ret_next = *single;
    if (single->yaml_if_unmet != NULL) {
        ret_next->yaml = single->yaml_if_unmet;
        ret_next->yaml_if_unmet = NULL;
        ret_next->conditions[0] = single->conditions[1];
        return kit_first_unmet(single->conditions, target, run) == &single->conditions[1];
    }
    /* A short run shows that most exporters are bounded. Growing memory needs longer ones. Resident
     * memory gets only one, to warm up, because no length would prove a leak. */
    bool is_first = trials->mark != NULL;
    ret_next->growth_records = kit_more_growth_records(single, target);
    return ret_next->growth_records > 0 && kit_counter(run, KIT_GROWTH) > 0 &&
           (is_first || kit_counter(run, KIT_LIVE_HEAP) > 0);
}

static bool has_next_run(const struct kit_test *test, const struct kit_trials *trials,
                         const struct kit_trial *trial) {
    struct kit_case next;
    return find_next_run(&test->bench->target, trials, &trial->job.result, &next);
}

static bool take_case(struct kit_test *test, const struct kit_trials *trials,
                      struct kit_trial *trial) {
    const struct kit_case *single = trials->subject;
    const struct kit_target *target = &test->bench->target;
    struct kit_mark *mark = trials->ctx;
    kit_mark_keep(mark, &trial->job);
    if (trial->is_in_doubt) {
        kit_mark_unconfirmed(mark);
        wg_run_result_done(&mark->repetition);
        mark->repetition = trial->repetition;
        trial->repetition = (struct wg_run_result){0};
    } else if (!kit_mark_too_slow(mark, &mark->job)) {
        kit_mark_case(mark, single, target);
        kit_mark_bypassed_case(test, mark);
    }
    if (single->yaml_with_recovery != NULL && kit_is_backlog(kit_mark_violation(mark)) &&
        kit_target_can_repeat(target)) {
        run_variant(test, trials,
                    (struct variant){.yaml = single->yaml_with_recovery,
                                     .suffix = "and-recovery",
                                     .take = take_recovery});
    }
    struct kit_case next;
    if (mark->verdict == WG_SKIPPED && find_next_run(target, trials, &mark->job.result, &next)) {
        struct kit_trials again = kit_single_trials(&next, mark);
        again.mark = NULL; /* the end of the first run shows it */
        kit_run_trials(test, &again, 1);
    }
    if (single->yaml_without_threads != NULL && mark->verdict == WG_FAILED &&
        !kit_mark_fails_as_steady(mark, test->card.marks)) {
        run_variant(test, trials,
                    (struct variant){.yaml = single->yaml_without_threads,
                                     .suffix = "without-threads",
                                     .take = take_sequential});
    }
    return true;
}

struct kit_trials kit_single_trials(const struct kit_case *single, struct kit_mark *mark) {
    return (struct kit_trials){.mark = mark,
                               .count = 1,
                               .make = make_case,
                               .take = take_case,
                               .starts_more = has_next_run,
                               .subject = single,
                               .ctx = mark};
}

/* NULL if it does apply. */
static const char *why_not_applicable(const struct kit_case *single,
                                      const struct cli_bench *bench) {
    const struct kit_target *target = &bench->target;
    if (single->growth_records > 0 && !kit_case_fits(single, target)) {
        return "only for programs and JARs; `leaks` checks shared objects";
    }
    if (!kit_case_fits(single, target)) {
        return single->records != NULL ? "the exporter gets no generated records"
                                       : "its sink is no simulated service with this fault";
    }
    if (single->claim == KIT_CLAIM_RESOURCES && bench->ignores_leaks) {
        return "switched off by --leaks ignore";
    }
    if (single->needs_simulated_sink && target->has_external_storage) {
        return "for a real sink, the each-... cases test this";
    }
    if (single->not_for_files && kit_target_has_files(target)) {
        return "the exporter writes to local files";
    }
    return NULL;
}

bool kit_single_add(struct kit_test *test, const struct kit_case *single,
                    struct kit_trials *ret_trials) {
    const struct cli_bench *bench = test->bench;
    if (!kit_test_wants(test, single->name) ||
        (!kit_case_fits(single, &bench->target) && bench->only == NULL) ||
        kit_test_leaves_out(test, single->name)) {
        return false;
    }
    struct kit_mark *mark = kit_test_add(test, single->name, single->expected, single->advice);
    char *unused = kit_case_unused(single, &bench->target);
    const char *reason = unused != NULL ? unused : why_not_applicable(single, bench);
    bool applies = reason == NULL;
    if (!applies) {
        kit_mark_not_applicable(mark, reason);
    } else if (single->yaml_without_threads != NULL && !kit_target_can_repeat(&bench->target)) {
        kit_mark_not_tested(mark, "a failure could not be confirmed on an empty sink",
                            "--clear COMMAND");
        applies = false;
    }
    free(unused);
    *ret_trials = kit_single_trials(single, mark);
    return applies;
}
