/* See enumeration.h. First each log runs without faults, then each family's fault points run until
 * one fails. */
#include "sim/kit/card/enumeration.h"

#include "reports/result_json.h"
#include "sim/base/memory.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/card/bypass.h"
#include "sim/kit/card/database_logs.h"
#include "sim/kit/cases/packs.h"
#include "sim/kit/cases/quick_budget.h"
#include "sim/os/files.h"
#include "sim/run/faults/fault.h"

#include <inttypes.h>
#include <stdlib.h>

/* Fault points of the default card. Fixed, so that a verdict does not depend on the machine. */
#define POINTS_IN_PROCESS 400u
#define POINTS_ISOLATED 260u /* at least 250 remain if a few turn out not to be reached */

struct logs {
    struct cli_job jobs[2 * KIT_LOG_COUNT]; /* only results; the second half only behind a proxy */
    uint32_t usable;
};

struct family_run {
    const struct kit_points *points;
    const struct logs *logs;
    struct kit_packs packs;
    uint32_t pack_runs, packs_made, packs_taken; /* these runs come before those of the points */
    struct kit_case_result
        first_result;               /* what is known before any run; no name = not on the card */
    struct kit_case_result *result; /* on the card */
    uint64_t runs_before;       /* of the family, while an earlier point is tried */
    bool can_run;
    const char *unmet; /* why some point did not count, or NULL */
    bool is_decided;   /* by a failure, or by a run that took too long */
    bool has_baseline; /* the log of some run fails without a fault too */
    bool is_unchecked; /* some run could not check the claim; the result says why */
};

struct kit_enumeration {
    struct kit_test *test;
    struct logs logs;
    struct kit_points points;
    struct family_run families[];
};

/* --- without faults --------------------------------------------------------------------------- */

static bool make_log(struct kit_test *test, const struct kit_trials *trials,
                     struct kit_trial *trial) {
    static const char *const names[KIT_LOG_COUNT] = {"short", "restarted", "full", "history",
                                                     "replicated"};
    enum kit_log log = (enum kit_log)(trial->index % KIT_LOG_COUNT);
    struct kit_plan plan = kit_log_plan(&test->command->target, log);
    char *name = cli_text("log-%s%s", names[log], trial->index < KIT_LOG_COUNT ? "" : "-2");
    (void)trials;
    plan.seed = test->command->seed;
    bool is_made = kit_command_job(test->command, &plan, name, true, &trial->job);
    kit_plan_done(&plan);
    free(name);
    return is_made;
}

static bool violates(const struct wg_run_result *run, const char *invariant) {
    bool is_found = false;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        is_found |= wg_violation_counts(&run->violations[i]) &&
                    strcmp(run->violations[i].invariant, invariant) == 0;
    }
    return is_found;
}

/* Whether the exporter has worked through the whole log, correctly or not. */
static bool is_complete(const struct wg_run_result *run) {
    return run->error == NULL && run->exported > 0 && !violates(run, "liveness");
}

static struct wg_run_result copy_of(const struct wg_run_result *run) {
    struct wg_run_result copy = {0};
    char *line = wg_run_result_to_line(run);
    wg_run_result_from_line(line, strlen(line), &copy);
    free(line);
    return copy;
}

/* A failed log still has fault points, unless it loses records: most faults would only do the same.
 * The passing repetition of a flaky one has the same points. */
static bool take_log(struct kit_test *test, const struct kit_trials *trials,
                     struct kit_trial *trial) {
    struct logs *logs = trials->ctx;
    struct cli_job *job = &trial->job;
    const struct wg_run_result *run = wg_is_flaky(&job->result) ? &trial->repetition : &job->result;
    bool is_usable = kit_outcome_of(job) == KIT_NOTHING_SEEN ||
                     (kit_outcome_of(job) == KIT_FAILED && is_complete(run) &&
                      !violates(run, "ack-soundness"));
    (void)test;
    if (is_usable) {
        logs->jobs[logs->usable++].result = copy_of(run);
    }
    if (trials->result->verdict != WG_FAILED) {
        kit_result_take(trials->result, job);
    }
    kit_command_job_done(job, true);
    return is_usable;
}

static void end_logs(struct kit_test *test, const struct kit_trials *trials) {
    struct logs *logs = trials->ctx;
    (void)test;
    /* Splitting a client's bytes into requests is a heuristic: use only what both runs have. */
    for (uint32_t i = KIT_LOG_COUNT; i < logs->usable; i++) {
        kit_keep_common_counts(&logs->jobs[i - KIT_LOG_COUNT].result, &logs->jobs[i].result);
    }
    if (logs->usable == trials->count && trials->result->verdict != WG_FAILED) {
        kit_result_passed(trials->result, cli_text("%" PRIu64 " and %" PRIu64 " records",
                                                   logs->jobs[KIT_LOG_SHORT].result.exported,
                                                   logs->jobs[KIT_LOG_FULL].result.exported));
    }
}

/* No case of the quick card has points on the last log, which starts three brokers. */
static uint32_t count_logs(const struct kit_command *command) {
    if (command->is_quick) {
        return command->only == NULL ? KIT_LOG_REPLICATED : KIT_LOG_COUNT;
    }
    return command->target.exporter->sink.has_proxy ? 2 * KIT_LOG_COUNT : KIT_LOG_COUNT;
}

static bool run_logs(struct kit_test *test, struct kit_case_result *result, struct logs *logs) {
    struct kit_trials trials = {.result = result,
                                .count = count_logs(test->command),
                                .make = make_log,
                                .take = take_log,
                                .end = end_logs,
                                .ctx = logs};
    kit_run_trials(test, &trials, 1);
    return logs->usable == trials.count;
}

/* --- one family ------------------------------------------------------------------------------- */

/* A fault that hits operations must have hit one; any other must have begun. */
static bool was_injected(const struct kit_injection *injection, const struct wg_run_result *run) {
    const char *name = kit_injection_fault(injection);
    char counter[80];
    bool hits = sim_fault_row((uint32_t)sim_fault_find(name))->hits_operations;
    snprintf(counter, sizeof counter, "fault.%s.%s", hits ? "effect" : "fired", name);
    return kit_counter(run, counter) > 0;
}

static void mark_no_timeout(struct kit_case_result *result) {
    kit_result_not_tested(
        result,
        "no timeout seen: the client waited for a silent server as long as Waggle "
        "did, and may block its partition for ever",
        "a socket timeout, and a sink.stallLimit above it");
}

/* The group of the family's run number `*index`, which becomes the number within that group. */
static const struct kit_point_group *group_of(const struct kit_trials *trials, uint64_t *index) {
    const struct family_run *run = trials->ctx;
    const struct kit_point_group *group = run->points->groups;
    *index -= run->pack_runs;
    for (; group->family != trials->subject || *index >= group->chosen; group++) {
        *index -= group->family == trials->subject ? group->chosen : 0;
    }
    return group;
}

/* Each further stall of a client without a timeout would take the whole limit. */
static bool is_in_vain(const struct kit_test *test, const struct kit_trials *trials) {
    const struct kit_family *family = trials->subject;
    const struct family_run *run = trials->ctx;
    return family->slow_points > 0 && test->saw_no_timeout != NULL &&
           test->saw_no_timeout < run->result;
}

static bool waits_for_packs(const struct kit_trials *trials) {
    const struct family_run *run = trials->ctx;
    return run->packs_made == run->pack_runs && run->packs_taken < run->pack_runs;
}

static bool make_point(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    struct kit_command *command = test->command;
    struct family_run *run = trials->ctx;
    if (trial->index < run->pack_runs) {
        return kit_pack_job(&run->packs.items[run->packs_made++], command, &trial->job);
    }
    uint64_t index = trial->index;
    const struct kit_point_group *group = group_of(trials, &index);
    if (is_in_vain(test, trials) || kit_packs_have_checked(&run->packs, group, index)) {
        return false;
    }
    struct kit_plan plan = kit_point_plan(&command->target, group, index, command->seed);
    uint64_t number = run->runs_before + trial->index - run->pack_runs + 1;
    char *name = cli_text("%s-%" PRIu64, group->family->name, number);
    bool is_made = kit_command_job(command, &plan, name, true, &trial->job);
    const struct cli_job *log = &run->logs->jobs[group->log];
    trial->job.baseline = kit_outcome_of(log) == KIT_FAILED ? &log->result : NULL;
    kit_plan_done(&plan);
    free(name);
    return is_made;
}

/* If the family's last run ends without any fault having taken effect, an earlier point may do. */
static bool find_earlier_point(const struct kit_trials *trials, const struct kit_trial *trial,
                               struct kit_point_group *ret_group) {
    const struct family_run *run = trials->ctx;
    uint64_t index = trial->index;
    if (index + 1 < trials->count) {
        return false;
    }
    const struct kit_point_group *group = group_of(trials, &index);
    return run->result->tried == 0 && !run->is_unchecked &&
           !was_injected(group->injection, &trial->job.result) &&
           kit_earlier_point(group, &trial->job.result, ret_group);
}

static bool has_earlier_point(const struct kit_test *test, const struct kit_trials *trials,
                              const struct kit_trial *trial) {
    struct kit_point_group earlier;
    (void)test;
    return find_earlier_point(trials, trial, &earlier);
}

static void try_earlier_point(struct kit_test *test, const struct kit_trials *trials,
                              const struct kit_trial *trial) {
    struct family_run *run = trials->ctx;
    struct kit_point_group earlier;
    if (!find_earlier_point(trials, trial, &earlier)) {
        return;
    }
    const struct kit_points *all = run->points, one = {&earlier, 1};
    struct kit_trials again = *trials;
    again.result = NULL; /* the end of the first runs shows it */
    again.end = NULL;
    again.count = 1;
    again.optional = 0;
    run->points = &one;
    run->runs_before += trials->count;
    run->pack_runs = 0;
    kit_run_trials(test, &again, 1);
    run->points = all;
    if (kit_test_is_over(test)) {
        run->unmet = "not run to its end";
    }
}

/* An early restart may keep the clients from creating any instance of a short log. */
static bool has_prevented_load(const struct wg_run_result *run, const struct cli_job *log) {
    return kit_counter(run, "sink.emptyStates") > kit_counter(&log->result, "sink.emptyStates");
}

/* Shrinking finds the faults that a failure needs. */
static bool take_pack(struct kit_test *test, struct family_run *run, struct cli_job *job) {
    struct kit_pack *pack = &run->packs.items[run->packs_taken++];
    kit_pack_conclude(pack, &test->command->target, job);
    if (kit_outcome_of(job) >= KIT_ERROR) {
        run->is_decided = run->is_unchecked = kit_result_take(run->result, job);
    }
    run->result->tried += pack->checked + run->is_decided;
    test->card.tried += pack->checked + run->is_decided;
    return !run->is_decided;
}

static bool take_point(struct kit_test *test, const struct kit_trials *trials,
                       struct kit_trial *trial) {
    if (trial->index < ((struct family_run *)trials->ctx)->pack_runs) {
        return take_pack(test, trials->ctx, &trial->job);
    }
    if (is_in_vain(test, trials) && kit_outcome_of(&trial->job) != KIT_FAILED) {
        return false; /* whether it was started depends on the number of workers */
    }
    struct family_run *run = trials->ctx;
    struct kit_case_result *result = run->result;
    const struct wg_run_result *run_result = &trial->job.result;
    uint64_t index = trial->index;
    const struct kit_point_group *group = group_of(trials, &index);
    const struct kit_condition *unmet =
        kit_first_unmet(group->family->conditions, &test->command->target, run_result);
    const struct wg_result_not_checked *hidden =
        kit_not_checked(run_result, SIM_UNCHECKED_DB_ERROR_HIDDEN);
    bool counts = unmet == NULL && was_injected(group->injection, run_result);
    run->unmet = unmet != NULL ? unmet->otherwise : run->unmet;
    run->has_baseline |= trial->job.baseline != NULL;
    if (kit_result_take(result, &trial->job)) {
        run->is_decided = run->is_unchecked = true;
        counts |= result->verdict != WG_SKIPPED;
    } else if (kit_excuse(run_result, SIM_UNCHECKED_KEEP_ALIVE) != NULL) {
        kit_result_not_tested(result, kit_excuse(run_result, SIM_UNCHECKED_KEEP_ALIVE),
                              "a read timeout");
        run->is_decided = run->is_unchecked = true;
    } else if (kit_excuse(run_result, SIM_UNCHECKED_LONGER_TIMEOUT) != NULL) {
        mark_no_timeout(result);
        run->is_decided = run->is_unchecked = true;
        if (test->saw_no_timeout == NULL || result < test->saw_no_timeout) {
            test->saw_no_timeout = result;
        }
    } else if (hidden != NULL) { /* each further point would take as long, and show as little */
        kit_result_not_tested(result, hidden->reason, NULL);
        run->is_decided = run->is_unchecked = true;
    } else if (has_prevented_load(run_result, &run->logs->jobs[group->log])) {
        counts = false;
        run->unmet = "after the fault, the log had no record that the exporter stores";
    } else if (!run->is_unchecked) {
        run->is_unchecked = !kit_result_can_check(result, group->family->requirement,
                                                  &test->command->target, run_result);
    }
    result->tried += counts;
    test->card.tried += counts;
    try_earlier_point(test, trials, trial);
    return !run->is_decided;
}

static void end_family(struct kit_test *test, const struct kit_trials *trials) {
    const struct family_run *run = trials->ctx;
    struct kit_case_result *result = trials->result;
    if (run->is_unchecked) {
        return;
    }
    if (is_in_vain(test, trials)) {
        mark_no_timeout(result);
    } else if (result->tried == 0) {
        kit_result_not_tested(
            result, run->unmet != NULL ? run->unmet : "the fault hit no operation of the exporter",
            NULL);
    } else if (run->has_baseline) {
        kit_result_not_tested(
            result, "no further failure was found, but that of `" KIT_LOGS_CASE "` could hide one",
            NULL);
    } else {
        kit_result_passed(result, cli_text("%" PRIu64 " of %" PRIu64 " possible faults tried",
                                           result->tried, result->points));
    }
    kit_result_bypassed_family(test, result, trials->subject);
}

/* --- all -------------------------------------------------------------------------------------- */

static uint64_t points_in(const struct kit_points *points, const struct kit_family *family) {
    uint64_t sum = 0;
    for (uint32_t i = 0; i < points->count; i++) {
        sum += points->groups[i].family == family ? points->groups[i].points : 0;
    }
    return sum;
}

static uint64_t budget_of(const struct kit_command *command) {
    if (command->is_exhaustive) {
        return UINT64_MAX;
    }
    if (command->is_quick) {
        return KIT_ONE_ROUND;
    }
    return command->target.exporter->isolated != 0 ? POINTS_ISOLATED : POINTS_IN_PROCESS;
}

/* Decides which families are on the card, and which of these can check their claim. */
static void prepare_families(struct kit_enumeration *all, const struct wg_run_result *log) {
    struct kit_test *test = all->test;
    char *obstacle = kit_find_database_points(test, log, &all->points);
    for (uint32_t i = 0; i < kit_family_count; i++) {
        const struct kit_family *family = &kit_families[i];
        struct family_run *run = &all->families[i];
        struct kit_case_result *result = &run->first_result;
        uint64_t count = points_in(&all->points, family);
        bool is_blocked = obstacle != NULL && kit_family_needs_database(family);
        bool is_uncounted = family->injections->logs == 1u << KIT_LOG_REPLICATED &&
                            all->logs.usable == KIT_LOG_REPLICATED;
        if (kit_test_wants(test, family->name) &&
            (count > 0 || is_blocked || is_uncounted || test->command->only != NULL) &&
            !kit_test_leaves_out(test, family->name, family->rank)) {
            *result = kit_new_case_result(family->name, family->expected);
            result->points = count;
            if (is_blocked) {
                kit_result_not_tested(result, obstacle, NULL);
            } else if (count == 0) {
                kit_result_no_points(result, &test->command->target, log);
            } else {
                run->can_run =
                    kit_result_can_check(result, family->requirement, &test->command->target, log);
            }
        }
        if (!run->can_run) {
            kit_points_drop(&all->points, family);
        }
    }
    free(obstacle);
}

static void choose_points(struct kit_enumeration *all, const struct logs *logs) {
    struct kit_test *test = all->test;
    const struct wg_run_result *runs[KIT_LOG_COUNT];
    for (uint32_t i = 0; i < KIT_LOG_COUNT; i++) {
        runs[i] = &logs->jobs[i].result;
    }
    all->points = kit_points_of(&test->command->target, runs);
    test->card.is_enumerated = true;
    prepare_families(all, runs[KIT_LOG_SHORT]);
    kit_points_choose(&all->points, budget_of(test->command),
                      kit_target_is_jar(&test->command->target));
}

/* For the quick card. Runs in Waggle's own process are cheap anyway. After a failure of the logs, a
 * point must have the same log to be compared with it. */
static void take_shortcuts(struct kit_enumeration *all, const struct kit_case_result *logs) {
    const struct kit_command *command = all->test->command;
    bool can_pack = logs->verdict != WG_FAILED;
    if (budget_of(command) != KIT_ONE_ROUND || command->target.exporter->isolated == 0) {
        return;
    }
    kit_points_limit(&all->points, can_pack);
    for (uint32_t i = 0; can_pack && i < kit_family_count; i++) {
        kit_packs_add(&all->families[i].packs, &all->points, &kit_families[i]);
    }
}

/* Without fault points, the card still lists each family that the exporter might have. */
static void list_families(struct kit_enumeration *all, const struct kit_case_result *logs) {
    struct kit_test *test = all->test;
    for (uint32_t i = 0; i < kit_family_count; i++) {
        const struct kit_family *family = &kit_families[i];
        struct kit_case_result *result = &all->families[i].first_result;
        if (kit_test_wants(test, family->name) &&
            (test->command->only != NULL || kit_family_may_apply(family, &test->command->target)) &&
            !kit_test_leaves_out(test, family->name, family->rank)) {
            *result = kit_new_case_result(family->name, family->expected);
            if (!kit_test_is_over(test)) {
                kit_result_not_tested(result, "not run, because `" KIT_LOGS_CASE "` did not pass",
                                      logs->option);
            }
        }
    }
}

static bool can_enumerate(const struct kit_test *test, struct kit_case_result *result,
                          const struct wg_run_result *steady) {
    const struct kit_target *target = &test->command->target;
    if (kit_test_is_over(test)) {
        return false; /* the result says that it was not run */
    }
    if (!is_complete(steady)) {
        kit_result_not_tested(result, "no faults were tried, because `steady` did not pass", NULL);
        return false;
    }
    if (!kit_target_can_repeat(target)) {
        kit_result_not_tested(result, "no faults were tried, because each needs an empty sink",
                              KIT_EMPTIES_SINK(target));
        return false;
    }
    return kit_result_can_check(result, KIT_REQUIRES_STORED, target, steady);
}

struct kit_enumeration *kit_enumeration_new(struct kit_test *test,
                                            const struct wg_run_result *steady) {
    struct kit_case_result *result = kit_test_add(test, KIT_LOGS_CASE, KIT_LOGS_EXPECTED);
    struct kit_enumeration *all =
        sim_must_zeros(sizeof *all + kit_family_count * sizeof all->families[0]);
    all->test = test;
    if (can_enumerate(test, result, steady) && run_logs(test, result, &all->logs)) {
        choose_points(all, &all->logs);
        take_shortcuts(all, result);
    } else {
        list_families(all, result);
    }
    return all;
}

void kit_enumeration_leave_out(struct kit_test *test) {
    kit_test_leaves_out(test, KIT_LOGS_CASE, 0);
    for (uint32_t i = 0; i < kit_family_count; i++) {
        const struct kit_family *family = &kit_families[i];
        if (kit_test_wants(test, family->name) &&
            kit_family_may_apply(family, &test->command->target)) {
            kit_test_leaves_out(test, family->name, 0);
        }
    }
}

bool kit_enumeration_add(struct kit_enumeration *enumeration, const struct kit_family *family,
                         struct kit_trials *ret_trials) {
    struct family_run *run = &enumeration->families[family - kit_families];
    struct kit_card *card = &enumeration->test->card;
    if (run->first_result.name == NULL) {
        return false;
    }
    struct kit_case_result *result = &card->results[card->count++];
    *result = run->first_result;
    run->first_result.name = NULL; /* it is added only once */
    card->points += result->points;
    run->pack_runs = run->packs.count;
    run->points = &enumeration->points;
    run->logs = &enumeration->logs;
    run->result = result;
    *ret_trials = (struct kit_trials){.result = result,
                                      .count = run->pack_runs,
                                      .must_wait = waits_for_packs,
                                      .make = make_point,
                                      .take = take_point,
                                      .starts_more = has_earlier_point,
                                      .end = end_family,
                                      .subject = family,
                                      .ctx = run};
    for (uint32_t i = 0; i < run->points->count; i++) {
        const struct kit_point_group *group = &run->points->groups[i];
        ret_trials->count += group->family == family ? group->chosen : 0;
    }
    for (uint32_t i = 0; i < run->packs.count; i++) {
        ret_trials->optional += run->packs.items[i].count;
    }
    return run->can_run;
}

void kit_enumeration_free(struct kit_enumeration *enumeration) {
    if (enumeration != NULL) {
        for (uint32_t i = 0; i < enumeration->logs.usable; i++) {
            kit_command_job_done(&enumeration->logs.jobs[i], true);
        }
        for (uint32_t i = 0; i < kit_family_count; i++) {
            free(enumeration->families[i].packs.items);
        }
        free(enumeration->points.groups);
        free(enumeration);
    }
}
