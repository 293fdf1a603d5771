/* The test cases that run plans of the generator (generator/series.h). */
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/generator/controls.h"
#include "sim/kit/cases/generator/series.h"
#include "sim/kit/cases/generator/variants.h"
#include "sim/kit/cases/trial.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>

enum { PLANS_OF_VARIANT = 6, QUICK_PLANS_OF_VARIANT = 2 };

struct drawn {
    struct kit_series *series;
    uint64_t checked; /* plans that met the case's condition, and whose sink was checked */
    json_t *variants; /* whether each has had such a plan, by its text */
    bool is_decided;
    uint64_t plans;   /* of the series; the case's further runs are controls */
    uint64_t made, pending;
    struct kit_controls controls;
};

static bool must_wait(const struct kit_trials *trials) {
    const struct drawn *drawn = trials->ctx;
    return drawn->made < drawn->plans ? kit_series_must_wait(drawn->series) : drawn->pending > 0;
}

static bool make_plan(struct kit_test *test, const struct kit_trials *trials,
                      struct kit_trial *trial) {
    struct drawn *drawn = trials->ctx;
    bool is_made = drawn->made++ < drawn->plans
                       ? kit_series_next(drawn->series, &trial->job)
                       : kit_controls_next(&drawn->controls, test->command, trials->result->name,
                                           &trial->job);
    drawn->pending += is_made;
    return is_made;
}

static bool is_checked(struct kit_case_result *result, const struct kit_case *row,
                       const struct kit_target *target, const struct wg_run_result *run) {
    const struct kit_condition *unmet = kit_first_unmet(row->conditions, target, run);
    const char *reason =
        unmet != NULL ? unmet->otherwise : kit_excuse_like(run, SIM_UNCHECKED_LONGER_TIMEOUT);
    if (reason != NULL) {
        kit_result_not_tested(result, reason, NULL);
    }
    return reason == NULL && kit_result_can_check(result, row->requirement, target, run);
}

/* Any one plan may store nothing, but it then shows nothing either. */
static bool has_stored(struct kit_case_result *result, const struct kit_target *target,
                       const struct wg_run_result *run) {
    struct kit_totals totals = kit_totals_of(run, target);
    bool is_empty = totals.is_listed && totals.listed == 0;
    if (is_empty) {
        kit_result_not_tested(result, "the exporter stored no record", NULL);
    }
    return !is_empty;
}

static bool take_control(const struct kit_trials *trials, struct kit_trial *trial) {
    struct drawn *drawn = trials->ctx;
    kit_controls_take(&drawn->controls, &trial->job.result);
    drawn->is_decided = kit_result_take(trials->result, &trial->job);
    return !drawn->is_decided;
}

static bool take_plan(struct kit_test *test, const struct kit_trials *trials,
                      struct kit_trial *trial) {
    struct drawn *drawn = trials->ctx;
    drawn->pending--;
    if (trial->index >= drawn->plans) {
        return take_control(trials, trial);
    }
    struct kit_plan plan = kit_series_take(drawn->series, &trial->job.result);
    trials->result->variant = kit_outcome_of(&trial->job) >= KIT_ERROR ? plan.variant : NULL;
    drawn->is_decided = kit_result_take(trials->result, &trial->job);
    bool counts = !drawn->is_decided && is_checked(trials->result, trials->subject,
                                                   &test->command->target, &trial->job.result);
    counts = counts && has_stored(trials->result, &test->command->target, &trial->job.result);
    drawn->checked += counts;
    if (plan.variant != NULL) {
        char *text = kit_variant_text(plan.variant);
        counts |= json_is_true(json_object_get(drawn->variants, text));
        json_object_set_new(drawn->variants, text, json_boolean(counts));
        test->card.variants_tried++;
        free(text);
    }
    kit_controls_add(&drawn->controls, plan, &trial->job.result);
    return !drawn->is_decided;
}

static bool has_checked_each_variant(const struct drawn *drawn, struct kit_case_result *result) {
    const char *text;
    json_t *was_checked;
    json_object_foreach(drawn->variants, text, was_checked) {
        if (json_is_false(was_checked)) {
            char *reason = cli_text("no plan with %s was checked: %s", text, result->happened);
            kit_result_not_tested(result, reason, result->option);
            free(reason);
            return false;
        }
    }
    return true;
}

static bool has_no_idle_argument(const struct drawn *drawn, struct kit_case_result *result) {
    const char *idle = kit_controls_idle_argument(&drawn->controls);
    if (idle != NULL) {
        char *reason = cli_text("no value of `%s` changed any run, so the exporter may ignore it; "
                                "check its name, or do not vary it",
                                idle);
        kit_result_not_tested(result, reason, NULL);
        free(reason);
    }
    return idle == NULL;
}

static void add_count(struct kit_case_result *result, uint64_t count, const char *what) {
    if (count > 0) {
        kit_result_add_to_pass(result, cli_text("; %" PRIu64 " %s", count, what));
    }
}

/* Some plans have no record that the exporter stores, or leave its state undefined. If nearly all
 * do, the result keeps the last reason. */
static void end_plans(struct kit_test *test, const struct kit_trials *trials) {
    const struct drawn *drawn = trials->ctx;
    struct kit_case_result *result = trials->result;
    if (drawn->is_decided || drawn->checked <= drawn->plans / 10 ||
        !has_checked_each_variant(drawn, result) || !has_no_idle_argument(drawn, result)) {
        return;
    }
    kit_result_passed(result, cli_text("%" PRIu64 " drawn plans", drawn->plans));
    add_count(result, drawn->plans - drawn->checked, "without a check of the sink");
    add_count(result, kit_series_hints_used(drawn->series), "value(s) from its comparisons");
    if (json_object_size(drawn->variants) > 0) {
        add_count(result, test->command->rejected_variants, "configuration(s) rejected");
    }
}

static void release(void *ctx) {
    kit_series_free(((struct drawn *)ctx)->series);
    json_decref(((struct drawn *)ctx)->variants);
    kit_controls_done(&((struct drawn *)ctx)->controls);
    free(ctx);
}

static void use_series(struct kit_test *test, struct kit_trials *trials,
                       enum kit_variation variation, uint64_t count) {
    struct drawn *drawn = sim_must_zeros(sizeof *drawn);
    drawn->variants = sim_must(json_object());
    drawn->plans = count;
    drawn->series = kit_series_new(test->command, trials->result->name, variation);
    *trials = (struct kit_trials){.result = trials->result,
                                  .count = count,
                                  .must_wait = must_wait,
                                  .make = make_plan,
                                  .take = take_plan,
                                  .end = end_plans,
                                  .release = release,
                                  .subject = trials->subject,
                                  .ctx = drawn};
}

static void plan_arguments(struct kit_test *test, struct kit_trials *trials) {
    uint64_t each = test->command->is_quick ? QUICK_PLANS_OF_VARIANT : PLANS_OF_VARIANT;
    use_series(test, trials, KIT_VARY_ALL,
               1 + each * json_array_size(test->command->target.variants));
    if (kit_controls_apply(&test->command->target)) {
        trials->optional = trials->count - 1;
        trials->count += trials->optional;
    }
}

static void plan_chaos(struct kit_test *test, struct kit_trials *trials) {
    use_series(test, trials, KIT_VARY_NONE,
               test->command->is_quick ? KIT_QUICK_PLANS : KIT_CARD_PLANS);
}

static struct kit_fit if_args_vary(const struct kit_target *target) {
    if (target->variants == NULL) {
        return (struct kit_fit){.kind = KIT_UNRELATED, .reason = "it needs --vary NAME=VALUE,..."};
    }
    return kit_require(json_array_size(target->variants) > 0, KIT_UNTESTABLE,
                       "there is no other value that the exporter accepts");
}

static const struct kit_case rows[] = {
    {.name = KIT_ARGUMENTS_CASE,
     .rank = KIT_RANK_LAST,
     .expected = "loses nothing with other values of its arguments",
     .limits = "See [Arguments](generator.md#arguments).",
     .needs = "`--vary` or `--vary-settings`",
     .applies = if_args_vary,
     .plan_runs = plan_arguments,
     .conditions = {KIT_NEEDS("reached.exporter.export", KIT_NO_RECORDS)}},
    {.name = "chaos",
     .rank = KIT_RANK_LAST,
     .expected = "loses nothing with drawn histories, values and faults",
     .limits = "It runs the first 100 plans of [the generator](generator.md), or 16 with "
               "`--quick`. It is not tested if the sink can be checked in only a tenth of them.",
     .plan_runs = plan_chaos,
     .conditions = {KIT_NEEDS("reached.exporter.export", KIT_NO_RECORDS)}},
};
const struct kit_case_table kit_drawn_cases = {"Drawn plans", rows, KIT_COUNT(rows)};
