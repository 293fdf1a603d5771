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
#include "sim/os/real_time.h"

#include <stdlib.h>
#include <unistd.h>

#define HANGS_MAX 3u /* each costs the whole time limit, and one more would show nothing new */
#define BAD_INPUTS_MAX 3u
#define NOT_RUN "not run"
#define LONG_CARD (30 * WG_SECOND) /* a shorter one prints its findings only in the summary */

static bool has_failed_fast(const struct kit_test *test) {
    return test->bench->fails_fast && test->has_failure;
}

bool kit_test_is_cut_short(const struct kit_test *test) {
    return test->bench->stopped != 0 || has_failed_fast(test) || test->bad_inputs >= BAD_INPUTS_MAX;
}

bool kit_test_is_over(const struct kit_test *test) {
    return kit_test_is_cut_short(test) || test->hangs >= HANGS_MAX;
}

void kit_test_reject_input(struct kit_test *test) { test->bad_inputs = BAD_INPUTS_MAX; }

void kit_test_give_up(struct kit_test *test) { test->hangs = HANGS_MAX; }

bool kit_test_wants(const struct kit_test *test, const char *name) {
    const struct cli_bench *bench = test->bench;
    return (bench->only == NULL || kit_is_listed(bench->only, name)) &&
           (bench->skip == NULL || !kit_is_listed(bench->skip, name));
}

static bool is_worth_its_time(const struct kit_test *test, const struct kit_case *single) {
    const struct kit_target *target = &test->bench->target;
    return !(single->is_slow_with_jar && kit_target_is_jar(target)) &&
           !kit_is_replaced(&test->card, single, target);
}

bool kit_test_leaves_out(struct kit_test *test, const char *name, uint32_t rank) {
    const struct cli_bench *bench = test->bench;
    const struct kit_case *single = kit_case_named(name);
    if (!bench->is_quick || bench->only != NULL || (single != NULL && single->is_in_first_pass)) {
        return false;
    }
    if (!bench->is_smoke && kit_is_quick(rank) &&
        (single == NULL || is_worth_its_time(test, single))) {
        return false;
    }
    text_format(&test->card.left_out, ", %s", name);
    return true;
}

struct kit_mark kit_new_mark(const char *name, const char *expected) {
    struct kit_mark mark = {.name = name, .expected = expected};
    kit_mark_not_tested(&mark, NOT_RUN, NULL);
    return mark;
}

struct kit_mark *kit_test_add(struct kit_test *test, const char *name, const char *expected) {
    struct kit_mark *mark = &test->card.marks[test->card.count++];
    *mark = kit_new_mark(name, expected);
    return mark;
}

static bool is_on_card(const struct kit_card *card, const struct kit_mark *mark) {
    for (uint32_t i = 0; i < card->count; i++) {
        if (&card->marks[i] == mark) {
            return true;
        }
    }
    return false;
}

void kit_test_explain(struct kit_test *test, struct kit_mark *mark) {
    if (mark->verdict == WG_FAILED) {
        bool needs_no_fault = mark->name == kit_case_at(0)->name;
        mark->failure = kit_known_entry_for(needs_no_fault ? "*" : mark->name, &mark->job.result);
        kit_shard_note_failure(test, mark);
        kit_find_cause(test, mark);
        mark->replay = kit_replay_line(test->bench, &mark->job);
    }
    if (mark->job.scenario != NULL) {
        mark->repeat = cli_bench_repeat_line(test->bench, &mark->job);
    }
    kit_mark_explain(mark, &test->card, test->bench);
}

static bool is_worth_printing_early(const struct kit_test *test, const struct kit_mark *mark) {
    const struct cli_bench *bench = test->bench;
    bool has_more = test->printed < test->card.count || bench->only == NULL;
    return mark->verdict == WG_FAILED && kit_mark_is_finding(&test->card, mark) && has_more &&
           !kit_test_is_over(test) && !sim_is_verbose() && !bench->ndjson &&
           cli_monotonic_ns() - test->progress.started_ns >= LONG_CARD;
}

static void show(struct kit_test *test, struct kit_mark *mark) {
    struct cli_job early;
    if (strcmp(mark->happened, NOT_RUN) == 0 && kit_take_early_run(test, mark->name, &early)) {
        kit_take_unconfirmed(test, mark, &early);
        cli_bench_job_done(&early, false);
    }
    kit_mark_if_budget_spent(mark);
    kit_known_mark(&test->bench->known, mark);
    if (has_failed_fast(test) && strcmp(mark->happened, NOT_RUN) == 0) {
        kit_mark_not_tested(mark, NOT_RUN ", because of --fail-fast", NULL);
    }
    kit_test_explain(test, mark);
    if (test->progress.terminal && (sim_is_verbose() || test->bench->ndjson)) {
        dprintf(test->messages, "\r\033[K");
    }
    /* The last lines list what has not run because the card was cut short. */
    kit_output_case(test->bench, &test->card, mark,
                    mark->verdict != WG_SKIPPED || !kit_test_is_cut_short(test));
    test->has_failure |= mark->verdict == WG_FAILED || mark->verdict == WG_ERROR;
    if (is_worth_printing_early(test, mark)) {
        kit_output_early_finding(&test->card, mark);
    }
}

void kit_test_show(struct kit_test *test, struct kit_mark *mark) {
    while (is_on_card(&test->card, mark) && &test->card.marks[test->printed] <= mark) {
        show(test, &test->card.marks[test->printed++]);
    }
}
