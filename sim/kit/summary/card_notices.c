/* Collects the notices of a card's runs, and adds those of the card itself (card_notices.h). */
#include "sim/kit/summary/card_notices.h"

#include "reports/verdict/doubts.h"
#include "reports/verdict/run_notices.h"
#include "sim/base/junit_caller.h"
#include "sim/kit/target/advice.h"
#include "sim/os/files.h"

#include <stdlib.h>
#include <string.h>

void kit_notices_add_run(struct wg_notices *notices, const struct wg_run_result *run,
                         bool is_own_scenario) {
    struct wg_notices own = wg_notices_of_trial(run, is_own_scenario ? WG_BY_USER : WG_BY_WAGGLE);
    wg_notices_merge(notices, own, NULL);
}

void kit_notices_add_unseen_sink(struct wg_notices *notices, bool has_state, bool is_scenario) {
    char *text = kit_describe_unseen_sink(has_state, is_scenario);
    wg_notices_add(notices, (struct wg_notice){.doubt = DOUBT_UNSEEN_SINK_IN_TEST, .text = text});
    free(text);
}

static void add_worded(struct wg_notices *notices, struct wg_notice notice,
                       const struct kit_naming *naming, bool is_scenario, const char *place) {
    char *worded = kit_word_options(notice.text, is_scenario);
    char *named = kit_with_name(naming, worded);
    notice.text = named;
    wg_notices_copy(notices, notice, notice.kind == WG_NOTICE_REMARK ? NULL : place);
    free(named);
    free(worded);
}

void kit_notices_add_worded(struct wg_notices *notices, const struct wg_notices *from,
                            const struct kit_naming *naming, bool is_scenario, const char *place) {
    for (uint32_t i = 0; i < from->count; i++) {
        add_worded(notices, from->all[i], naming, is_scenario, place);
    }
}

/* --- cases ------------------------------------------------------------------------------------ */

/* A case with a single run keeps that run. */
static struct wg_notices notices_of_case(const struct kit_case_result *result) {
    struct wg_notices notices = {0};
    for (uint32_t i = 0; i < result->notices.count; i++) {
        wg_notices_copy(&notices, result->notices.all[i], NULL);
    }
    if (notices.count == 0) {
        kit_notices_add_run(&notices, &result->job.result, result->runs_own_scenario);
    }
    return notices;
}

void kit_result_if_budget_spent(struct kit_case_result *result) {
    struct wg_notices notices = notices_of_case(result);
    const struct wg_notice *spent = wg_notices_find(
        &notices, WG_NOTICE_SPENT_BUDGET, sim_unchecked_check(SIM_UNCHECKED_SPENT_BUDGET));
    if (spent != NULL && result->verdict == WG_PASSED) {
        kit_result_not_tested(result, spent->text,
                              "--state-ignore REGEX for the columns that differ on purpose");
    }
    wg_notices_done(&notices);
}

static bool is_check_of_sink(const char *check) {
    return strncmp(check, "sink-", strlen("sink-")) == 0 || strcmp(check, "ack-soundness") == 0;
}

/* A case that did not pass says itself what it lacks, and one that makes no claim about the sink
 * needs no check of it. */
static bool is_said_by_case(const struct kit_case_result *result, const struct wg_notice *notice) {
    bool is_check = notice->kind == WG_NOTICE_SKIPPED_CHECK;
    if (result->verdict != WG_PASSED) {
        return is_check || notice->kind == WG_NOTICE_SPENT_BUDGET ||
               notice->effect == WG_EFFECT_ROW;
    }
    return is_check && result->claims_no_storage && is_check_of_sink(notice->subject);
}

static void add_case(struct wg_notices *notices, const struct kit_card *card,
                     const struct kit_case_result *result) {
    struct wg_notices own = notices_of_case(result);
    for (uint32_t i = 0; i < own.count; i++) {
        if (!is_said_by_case(result, &own.all[i])) {
            add_worded(notices, own.all[i], &card->naming, card->is_scenario, result->name);
        }
    }
    wg_notices_done(&own);
    if (result->verdict == WG_PASSED && result->saw_only_documents) {
        struct wg_notice notice = {
            .doubt = DOUBT_ONLY_DOCUMENTS,
            .text = "counters or other state besides the listed documents; use --state COMMAND"};
        add_worded(notices, wg_notice_with_row(notice), &card->naming, card->is_scenario, NULL);
    }
}

/* --- the card --------------------------------------------------------------------------------- */

/* The summary has its own rows for these. */
static void add_count(struct wg_notices *notices, struct wg_notice notice, const char *words) {
    struct wg_phrase brief = wg_phrase("%s %s", wg_counted(notice.runs, "case").text, words);
    notice.brief = brief.text;
    if (notice.runs > 0) {
        wg_notices_add(notices, notice);
    }
}

char *kit_untested_remedy(const struct kit_card *card, const struct kit_case_result *result,
                          const char *names) {
    if (result->option != NULL) {
        return kit_word_options(wg_phrase("use %s", result->option).text, card->is_scenario);
    }
    if (result->is_stale_finding) {
        return sim_must_copy("delete the finding if your fix removed the call that its fault hit");
    }
    if (result->runs_own_scenario) {
        return sim_must_copy("correct or remove the scenario");
    }
    if (kit_card_missed_all_writes(card)) {
        return cli_text("give it more records that it stores with %s",
                        sim_caller_is_junit() ? "workload(file)" : "--workload FILE");
    }
    return sim_caller_is_junit() ? cli_text("leave it out with options(\"--skip\", \"%s\")", names)
                                 : cli_text("leave it out with `--skip %s`", names);
}

/* For the first case that was not tested; the rows have the others. To be freed, or NULL. */
static char *remedy_for_untested(const struct kit_card *card) {
    for (uint32_t i = 0; i < card->count && !card->is_interrupted; i++) {
        if (kit_result_is_not_tested(&card->results[i])) {
            return kit_untested_remedy(card, &card->results[i], card->results[i].name);
        }
    }
    return NULL;
}

struct wg_notices kit_card_notices(const struct kit_card *card) {
    struct kit_card_totals totals = kit_card_totals(card);
    struct wg_notices notices = {0};
    char *remedy = remedy_for_untested(card);
    /* A failure outranks a rejected set-up and its own effects, but no other error. */
    bool is_outranked =
        totals.errors == totals.rejected + totals.induced && totals.failed > totals.errors;
    add_count(&notices,
              (struct wg_notice){.doubt = DOUBT_RUN_ERROR,
                                 .effect = is_outranked ? WG_EFFECT_HEADLINE : WG_EFFECT_VERDICT,
                                 .runs = totals.errors},
              "ended in an error");
    add_count(
        &notices,
        (struct wg_notice){.doubt = DOUBT_FAILURE, .runs = totals.failed - totals.errors},
        "failed");
    add_count(
        &notices,
        (struct wg_notice){.doubt = DOUBT_UNTESTED, .runs = totals.not_tested, .remedy = remedy},
        "could not be tested");
    free(remedy);
    if (card->missed_handlers != NULL && !card->is_interrupted) {
        wg_notices_add(&notices, (struct wg_notice){.doubt = DOUBT_FAILURE,
                                                    .topic = "handlers",
                                                    .brief = card->missed_handlers});
    }
    if (card->has_reduced_load) { /* shards that ran without --require-complete may have that */
        struct wg_notice notice = {.doubt = DOUBT_REDUCED_LOAD,
                                   .text = "reduced, because steady was slow, so it did not check "
                                           "compaction; a higher --case-timeout D keeps the full "
                                           "load",
                                   .is_accepted = true};
        add_worded(&notices, wg_notice_with_row(notice), &card->naming, false, NULL);
    }
    if (!kit_card_sees_sink(card)) {
        kit_notices_add_unseen_sink(&notices, card->has_state, card->is_scenario);
    }
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        add_case(&notices, card, result);
    }
    return notices;
}

struct wg_unmet_list kit_card_unmet(const struct kit_card *card) {
    struct wg_notices notices = kit_card_notices(card);
    struct wg_unmet_list list =
        wg_unmet_list_of(wg_unmet_of(&notices, card->requirements), &notices);
    wg_notices_done(&notices);
    return list;
}
