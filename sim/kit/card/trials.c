/* Adds cases to a card, and shows them when they have ended (trials.h). */
#include "sim/kit/card/trials.h"

#include "sim/base/verbose.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/findings/confirmation.h"
#include "sim/kit/card/early_runs.h"
#include "sim/kit/findings/evidence.h"
#include "sim/kit/findings/cause.h"
#include "sim/kit/cases/first_pass.h"
#include "sim/kit/card/known_cases.h"
#include "sim/kit/cases/order.h"
#include "sim/kit/summary/output.h"
#include "sim/kit/card/shards/shard.h"
#include "sim/kit/card/unconfirmed.h"

#include <stdlib.h>
#include <unistd.h>

#define HANGS_MAX 3u /* each costs the whole time limit, and one more would show nothing new */
#define BAD_INPUTS_MAX 3u
#define NOT_RUN "not run"

static bool has_failed_fast(const struct kit_test *test) {
    return test->command->fails_fast && test->has_failure;
}

bool kit_test_is_cut_short(const struct kit_test *test) {
    return test->command->stopped != 0 || has_failed_fast(test) ||
           test->bad_inputs >= BAD_INPUTS_MAX;
}

bool kit_test_is_over(const struct kit_test *test) {
    return kit_test_is_cut_short(test) || test->hangs >= HANGS_MAX;
}

void kit_test_reject_input(struct kit_test *test) { test->bad_inputs = BAD_INPUTS_MAX; }

void kit_test_give_up(struct kit_test *test) { test->hangs = HANGS_MAX; }

/* --vary asks for its case as --only does. */
static bool is_asked_for(const struct kit_command *command, const char *name) {
    return (command->only != NULL && kit_is_listed(command->only, name)) ||
           (command->target.variants != NULL && strcmp(name, KIT_ARGUMENTS_CASE) == 0);
}

bool kit_test_wants(const struct kit_test *test, const char *name) {
    const struct kit_command *command = test->command;
    return (command->only == NULL || is_asked_for(command, name)) &&
           (command->skip == NULL || !kit_is_listed(command->skip, name));
}

static bool is_worth_its_time(const struct kit_test *test, const struct kit_case *single) {
    const struct kit_target *target = &test->command->target;
    return !(single->is_slow_with_jar && kit_target_is_jar(target)) &&
           !kit_is_replaced(&test->card, single, target);
}

bool kit_test_leaves_out(struct kit_test *test, const char *name, uint32_t rank) {
    const struct kit_command *command = test->command;
    const struct kit_case *single = kit_case_named(name);
    if (!command->is_quick || command->only != NULL || is_asked_for(command, name) ||
        (single != NULL && single->is_in_first_pass)) {
        return false;
    }
    if (!command->is_smoke && kit_is_quick(rank) &&
        (single == NULL || is_worth_its_time(test, single))) {
        return false;
    }
    text_format(&test->card.left_out, ", %s", name);
    return true;
}

struct kit_case_result kit_new_case_result(const char *name, const char *expected) {
    struct kit_case_result result = {.name = name, .expected = expected};
    kit_result_not_tested(&result, NOT_RUN, NULL);
    return result;
}

struct kit_case_result *kit_test_add(struct kit_test *test, const char *name,
                                     const char *expected) {
    struct kit_case_result *result = &test->card.results[test->card.count++];
    *result = kit_new_case_result(name, expected);
    return result;
}

static bool is_on_card(const struct kit_card *card, const struct kit_case_result *result) {
    for (uint32_t i = 0; i < card->count; i++) {
        if (&card->results[i] == result) {
            return true;
        }
    }
    return false;
}

void kit_test_explain(struct kit_test *test, struct kit_case_result *result) {
    if (result->verdict == WG_FAILED) {
        bool needs_no_fault = result->name == kit_case_at(0)->name;
        result->failure =
            kit_known_entry_for(needs_no_fault ? "*" : result->name, &result->job.result);
        kit_shard_note_failure(test, result);
        kit_find_cause(test, result);
        result->replay = kit_replay_line(test->command, &result->job);
    }
    if (result->job.scenario != NULL) {
        result->repeat = kit_command_repeat_line(test->command, &result->job);
    }
    kit_result_explain(result, &test->card, test->command);
}

static void show(struct kit_test *test, struct kit_case_result *result) {
    struct cli_job early;
    if (strcmp(result->happened, NOT_RUN) == 0 && kit_take_early_run(test, result->name, &early)) {
        kit_take_unconfirmed(test, result, &early);
        kit_command_job_done(&early, false);
    }
    kit_result_if_budget_spent(result);
    kit_known_apply(&test->command->known, result);
    if (has_failed_fast(test) && strcmp(result->happened, NOT_RUN) == 0) {
        kit_result_not_tested(result, NOT_RUN ", because of --fail-fast", NULL);
    }
    kit_test_explain(test, result);
    if (test->progress.terminal && (sim_is_verbose() || test->command->ndjson)) {
        dprintf(test->messages, "\r\033[K");
    }
    /* The last lines list what has not run because the card was cut short. */
    kit_output_case(test->command, &test->card, result,
                    result->verdict != WG_SKIPPED || !kit_test_is_cut_short(test));
    test->has_failure |= result->verdict == WG_FAILED || result->verdict == WG_ERROR;
}

void kit_test_show(struct kit_test *test, struct kit_case_result *result) {
    while (is_on_card(&test->card, result) && &test->card.results[test->printed] <= result) {
        show(test, &test->card.results[test->printed++]);
    }
}
