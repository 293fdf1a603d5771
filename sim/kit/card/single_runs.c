/* See single_runs.h. */
#include "sim/kit/card/single_runs.h"

#include "sim/base/counter_names.h"
#include "sim/kit/cases/first_pass.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/card/bypass.h"
#include "sim/kit/card/early_runs.h"
#include "sim/kit/target/fitting.h"
#include "sim/kit/card/shards/shard.h"
#include "sim/os/files.h"
#include "sim/world/spec/outage_check.h"

#include <stdlib.h>
#include <sys/param.h>

#define LEAST_PACE_LIMIT (10 * WG_SECOND) /* a program may need that long to start */
#define VALUES_CASE "mixed-values"
#define PACE_PART 5                       /* of --case-timeout */

/* The real time after which `steady` starts again with a reduced load; 0 = never. */
static int64_t pace_limit(const struct kit_command *command) {
    bool can_reduce = !command->target.is_slow && !command->requires_complete && !command->debug &&
                      kit_target_can_repeat(&command->target) &&
                      command->case_timeout_ns > LEAST_PACE_LIMIT;
    return can_reduce ? MAX(command->case_timeout_ns / PACE_PART, LEAST_PACE_LIMIT) : 0;
}

static bool make_named(struct kit_command *command, const struct kit_case *single, const char *name,
                       struct cli_job *ret_job) {
    struct kit_plan plan = kit_case_plan(single, &command->target);
    plan.seed = command->seed;
    bool is_made = kit_command_job(command, &plan, name, true, ret_job);
    ret_job->is_fresh =
        single->needs_new_processes || single->requirement == KIT_REQUIRES_RESOURCES;
    /* Python can measure its heap only if it has done so from its start. */
    ret_job->is_fresh |= is_made && ret_job->scenario->outage_check == SIM_OUTAGE_MEMORY &&
                         !kit_target_is_jar(&command->target);
    ret_job->pace_limit_ns = single->name == kit_case_at(0)->name ? pace_limit(command) : 0;
    kit_plan_done(&plan);
    return is_made;
}

/* --- a variant of a failed case --------------------------------------------------------------- */

struct variant_run {
    struct kit_variant variant;
    struct kit_case_result *result;
    bool is_kept;
};

static bool make_variant(struct kit_test *test, const struct kit_trials *trials,
                         struct kit_trial *trial) {
    const struct variant_run *run = trials->ctx;
    struct kit_case changed = *(const struct kit_case *)trials->subject;
    changed.yaml = run->variant.yaml;
    char *name = cli_text("%s-%s", changed.name, run->variant.suffix);
    bool is_made = make_named(test->command, &changed, name, &trial->job);
    free(name);
    return is_made;
}

static bool take_variant(struct kit_test *test, const struct kit_trials *trials,
                         struct kit_trial *trial) {
    struct variant_run *run = trials->ctx;
    const struct wg_result_violation *violation = kit_main_violation(&trial->job.result);
    (void)test;
    run->is_kept = violation != NULL && !wg_is_flaky(&trial->job.result) &&
                   (run->variant.is_better == NULL || run->variant.is_better(violation));
    if (run->is_kept) {
        kit_result_take(run->result, &trial->job);
    }
    return true;
}

static bool try_variant(struct kit_test *test, const struct kit_case *failed,
                        struct kit_variant variant, struct kit_case_result *result) {
    struct variant_run run = {.variant = variant, .result = result};
    struct kit_trials trials = {
        .count = 1, .make = make_variant, .take = take_variant, .subject = failed, .ctx = &run};
    kit_run_trials(test, &trials, 1);
    return run.is_kept;
}

static void run_instead(struct kit_test *test, const struct kit_case *changed,
                        struct kit_case_result *result) {
    struct kit_trials again = kit_single_trials(changed, result);
    again.result = NULL; /* the end of the first run shows it */
    kit_run_trials(test, &again, 1);
}

const struct kit_reruns kit_reruns = {try_variant, run_instead};

/* --- the case's own run ----------------------------------------------------------------------- */

static bool make_case(struct kit_test *test, const struct kit_trials *trials,
                      struct kit_trial *trial) {
    const struct kit_case *single = trials->subject;
    return kit_take_early_run(test, single->name, &trial->job) ||
           make_named(test->command, single, single->name, &trial->job);
}

static bool was_too_light(const struct kit_target *target, const struct kit_case *single,
                          const struct cli_job *job) {
    if (!kit_case_is_light(single, target) || job->time_verdict != CLI_IN_TIME) {
        return false;
    }
    struct kit_case_result probe = {.job = *job};
    kit_result_decide(&probe, single, target);
    free(probe.happened);
    free(probe.message);
    uint64_t placed = kit_counter(&job->result, KIT_GENERATED_RECORDS);
    bool lacked_room = 4 * placed > 3 * job->result.exported;
    bool is_decided =
        probe.verdict == WG_PASSED ||
        (probe.does_not_apply && kit_first_unmet(single->conditions, target, &job->result) == NULL);
    return is_decided ? lacked_room : probe.verdict == WG_SKIPPED;
}

static bool was_too_heavy(const struct cli_job *job) {
    return job->was_stopped_for_pace && kit_outcome_of(job) == KIT_TOO_SLOW;
}

static bool had_wrong_load(const struct kit_target *target, const struct kit_case *single,
                           const struct cli_job *job) {
    return single->name == kit_case_at(0)->name && kit_outcome_of(job) == KIT_NOTHING_SEEN &&
           kit_needs_other_load(target, &job->result);
}

/* Whether the run leaves the case undecided, and a run of *ret_next may decide it. */
static bool find_next_run(const struct kit_target *target, const struct kit_trials *trials,
                          const struct cli_job *job, struct kit_case *ret_next) {
    const struct kit_case *single = trials->subject;
    *ret_next = *single;
    ret_next->needs_full_load = true;
    if (was_too_light(target, single, job) || was_too_heavy(job) ||
        had_wrong_load(target, single, job)) {
        return true;
    }
    if (single->next_run == NULL && kit_outcome_of(job) == KIT_NOTHING_SEEN &&
        kit_case_came_too_early(single, target, &job->result)) {
        ret_next->waits_for_ack = true;
        return true;
    }
    ret_next->round++;
    return single->next_run != NULL && single->next_run(ret_next, target, &job->result);
}

static bool has_next_run(const struct kit_test *test, const struct kit_trials *trials,
                         const struct kit_trial *trial) {
    struct kit_case next;
    return find_next_run(&test->command->target, trials, &trial->job, &next);
}

static bool take_case(struct kit_test *test, const struct kit_trials *trials,
                      struct kit_trial *trial) {
    const struct kit_case *single = trials->subject;
    const struct kit_target *target = &test->command->target;
    struct kit_case_result *result = trials->ctx;
    kit_result_keep(result, &trial->job);
    result->situation = single->conditions[0];
    wg_run_result_done(&result->repetition);
    result->repetition = trial->repetition;
    trial->repetition = (struct wg_run_result){0};
    kit_result_decide(result, single, target);
    kit_result_bypassed_case(test, result);
    struct kit_case next;
    bool changes_load = had_wrong_load(target, single, &result->job);
    if ((result->verdict == WG_SKIPPED || changes_load ||
         was_too_light(target, single, &result->job)) &&
        find_next_run(target, trials, &result->job, &next)) {
        kit_result_not_tested(result, "not run to its end", NULL);
        result->does_not_apply = false;
        test->command->target.is_slow |= was_too_heavy(&result->job);
        test->command->target.load += changes_load;
        run_instead(test, &next, result);
    } else if (result->verdict == WG_FAILED && single->diagnose != NULL &&
               !wg_is_flaky(&result->job.result) &&
               !kit_fails_as_steady(&test->card, &result->job)) {
        single->diagnose(test, single, result, &kit_reruns);
    }
    return true;
}

struct kit_trials kit_single_trials(const struct kit_case *single, struct kit_case_result *result) {
    return (struct kit_trials){.result = result,
                               .count = 1,
                               .make = make_case,
                               .take = take_case,
                               .starts_more = has_next_run,
                               .subject = single,
                               .ctx = result};
}

bool kit_single_beside_first(struct kit_test *test, struct kit_trials *ret_trials) {
    const struct kit_command *command = test->command;
    for (uint32_t i = 1; i < kit_case_count() && command->workers > 1; i++) {
        const struct kit_case *single = kit_case_at(i);
        if (single->runs_beside_first && kit_test_wants(test, single->name) &&
            (command->only == NULL || kit_shard_has(command, i)) &&
            kit_target_can_repeat(&command->target) &&
            kit_case_fit(single, &command->target).kind == KIT_FITS) {
            *ret_trials = kit_early_trials(kit_single_trials(single, NULL));
            return true;
        }
    }
    return false;
}

static bool make_early(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    return !kit_early_runs_should_stop(test) && make_case(test, trials, trial);
}

/* `only` may be NULL. */
static void start_early(struct kit_test *test, const struct kit_case *only) {
    struct kit_trials *list = sim_must_zeros(kit_case_count() * sizeof *list);
    uint32_t count = 0;
    for (uint32_t i = 1; i < kit_case_count(); i++) {
        const struct kit_case *single = kit_case_at(i);
        if ((only != NULL ? single == only : single->is_in_first_pass) &&
            kit_test_wants(test, single->name) &&
            kit_card_result(&test->card, single->name) == NULL &&
            (single != kit_case_named(VALUES_CASE) || kit_early_run(test, single->name) == NULL) &&
            kit_case_fit(single, &test->command->target).kind == KIT_FITS) {
            list[count] = kit_early_trials(kit_single_trials(single, NULL));
            list[count++].make = make_early;
        }
    }
    kit_run_trials(test, list, count);
    free(list);
}

void kit_start_first_pass(struct kit_test *test) {
    start_early(test, NULL);
}

void kit_learn_dead_letters(struct kit_test *test) {
    struct kit_target *target = &test->command->target;
    const struct kit_case *values = kit_case_named(VALUES_CASE);
    if (!target->exporter->sink.has_rows && !target->exporter->sink.has_indices) {
        return;
    }
    start_early(test, values);
    const struct cli_job *job = kit_early_run(test, values->name);
    if (job == NULL || kit_outcome_of(job) != KIT_NOTHING_SEEN || target->steady_records == 0) {
        return;
    }
    json_t *records = kit_mixed_records(values, target);
    for (unsigned i = 1; i <= SIM_DEAD_EXAMPLES; i++) {
        uint64_t entry = kit_counter(&job->result, wg_phrase(SIM_DEAD_EXAMPLE "%u", i).text);
        if (entry > 0 && entry <= json_array_size(records)) {
            json_t *record = json_array_get(records, entry - 1);
            json_object_del(record, "key"); /* each copy is an entity of its own */
            target->set_aside = target->set_aside != NULL ? target->set_aside : json_array();
            json_array_append(target->set_aside, record);
        }
    }
    json_decref(records);
}

bool kit_single_is_selected(struct kit_test *test, const struct kit_case *single) {
    bool is_related = kit_case_fit(single, &test->command->target).kind != KIT_UNRELATED;
    return kit_test_wants(test, single->name) && (is_related || test->command->only != NULL) &&
           !kit_test_leaves_out(test, single->name, single->rank);
}

bool kit_single_add(struct kit_test *test, const struct kit_case *single,
                    struct kit_trials *ret_trials) {
    if (!kit_single_is_selected(test, single)) {
        return false;
    }
    struct kit_fit fit = kit_case_fit(single, &test->command->target);
    struct kit_case_result *result = kit_test_add(test, single->name, single->expected);
    if (fit.kind == KIT_UNTESTABLE) {
        kit_result_not_tested(result, fit.reason, fit.option);
    } else if (fit.kind == KIT_NOT_APPLICABLE && single->capability != 0 &&
               !test->command->was_probed) {
        kit_result_not_tested(result, "the exporter failed when it was asked for its capabilities",
                              NULL);
    } else if (fit.kind != KIT_FITS) {
        kit_result_not_applicable(result, fit.reason);
    }
    *ret_trials = kit_single_trials(single, result);
    if (fit.kind == KIT_FITS && single->plan_runs != NULL) {
        single->plan_runs(test, ret_trials);
    }
    return fit.kind == KIT_FITS;
}
