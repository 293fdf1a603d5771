/* The report card as JUnit XML: a suite with one test for each case. The first suite has the card's
 * summary as its output. */
#include "reports/junit.h"
#include "reports/verdict/verdict.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/summary/card_summary.h"
#include "sim/kit/summary/story.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>

enum { OWN_TESTS = 4 };

/* Readers of JUnit files merge tests of one name, so the class tells exporters apart. */
static void put_suite(const struct kit_naming *naming, uint64_t seed, struct wg_junit_test test,
                      const char *output, FILE *out) {
    struct wg_junit_totals totals = {0};
    struct wg_phrase name = wg_phrase("seed %" PRIu64, seed);
    char *class_name = cli_text("%s.%s", naming->package, test.name);
    wg_junit_count(&totals, test.verdict, test.wall_ns);
    wg_junit_begin_suite(test.name, totals, out);
    test.class_name = class_name;
    test.name = name.text;
    wg_junit_put(test, out);
    wg_junit_end_suite(output, out);
    free(class_name);
}

/* These two are about a failure or an error. To be freed. */
static char *message_of(const struct kit_card *card, const struct kit_case_result *result) {
    const struct wg_result_violation *violation = kit_result_record(result).violation;
    char *message = kit_result_evidence(result)->stall != WG_STALL_NONE
                        ? kit_story_headline(&card->naming, result)
                        : kit_with_name(&card->naming,
                                        violation != NULL ? violation->message : result->happened);
    struct wg_phrase rate = kit_result_flakiness(result);
    char *rated = cli_text("%s%s%s", rate.text, rate.text[0] != '\0' ? ": " : "", message);
    free(message);
    return rated;
}

static char *text_of_problem(const struct kit_card *card, const struct kit_case_result *result) {
    if (result->cause.first != NULL) {
        return cli_text("The same finding as in %s.", result->cause.first->name);
    }
    return result->job.scenario != NULL ? wg_overview_into_plain(kit_case_summary(card, result))
                                        : NULL;
}

static void put_case(const struct kit_card *card, const struct kit_case_result *result,
                     const char *output, FILE *out) {
    const struct wg_result_violation *violation = kit_result_violation(result);
    bool has_problem = result->verdict == WG_FAILED || result->verdict == WG_ERROR;
    char *message = has_problem ? message_of(card, result) : NULL;
    char *text = has_problem ? text_of_problem(card, result) : NULL;
    struct wg_junit_test test = {.name = result->name,
                                 .verdict = result->verdict,
                                 .wall_ns = result->job.result.wall_ns,
                                 .type = violation != NULL ? violation->invariant : NULL,
                                 .message = has_problem ? message : result->happened,
                                 .text = text};
    put_suite(&card->naming, card->seed, test, output, out);
    free(message);
    free(text);
}

void kit_card_junit(const struct kit_card *card, const char *page, FILE *out) {
    struct wg_unmet_list unmet = kit_card_unmet(card);
    struct wg_overview summary = kit_card_summary(card, page);
    bool lacks_evidence = wg_verdict_lacks_evidence(summary.verdict) &&
                          card->shard.text[0] == '\0' && card->unchecked_sink == NULL;
    struct wg_phrase unwritten =
        wg_phrase("cannot write %s", card->unwritten != NULL ? card->unwritten : "");
    /* Tests of the whole card, which are listed only if they fail. */
    struct kit_case_result own[OWN_TESTS + WG_REQUIREMENTS] = {
        {.name = "evidence",
         .verdict = WG_ERROR,
         .happened = lacks_evidence ? summary.answer : NULL},
        {.name = "waggle",
         .verdict = WG_ERROR,
         .happened = card->unwritten != NULL ? unwritten.text : NULL},
        {.name = "unchecked-sink", .verdict = WG_ERROR, .happened = card->unchecked_sink},
        {.name = "--require-handlers",
         .verdict = WG_FAILED,
         .happened = (char *)card->missed_handlers}};
    for (uint32_t i = 0; i < unmet.count; i++) {
        own[OWN_TESTS + i] = (struct kit_case_result){.name = unmet.items[i].option,
                                                      .verdict = WG_FAILED,
                                                      .happened = unmet.items[i].reason.text};
    }
    struct wg_junit_totals totals = {0};
    for (size_t i = 0; i < KIT_COUNT(own); i++) {
        if (own[i].happened != NULL) {
            wg_junit_count(&totals, own[i].verdict, 0);
        }
    }
    for (uint32_t i = 0; i < card->count; i++) {
        wg_junit_count(&totals, card->results[i].verdict, card->results[i].job.result.wall_ns);
    }
    char *rows = wg_overview_plain(&summary);
    const char *output = rows;
    wg_junit_begin(totals, out);
    for (size_t i = 0; i < KIT_COUNT(own) + card->count; i++) {
        if (i >= KIT_COUNT(own) || own[i].happened != NULL) {
            put_case(card, i < KIT_COUNT(own) ? &own[i] : &card->results[i - KIT_COUNT(own)],
                     output, out);
            output = NULL;
        }
    }
    wg_junit_end(out);
    free(rows);
    wg_overview_done(&summary);
}

void kit_search_junit(const struct wg_overview *summary, const struct kit_naming *naming,
                      const char *name, uint64_t seed, const char *type, FILE *out) {
    char *headline = wg_overview_headline(summary), *rows = wg_overview_plain(summary);
    struct wg_junit_test test = {.name = name,
                                 .verdict = summary->verdict == WG_OVERVIEW_PASSED   ? WG_PASSED
                                            : summary->verdict == WG_OVERVIEW_FAILED ? WG_FAILED
                                                                                     : WG_ERROR,
                                 .type = type,
                                 .message = headline,
                                 .text = rows};
    struct wg_junit_totals totals = {0};
    wg_junit_count(&totals, test.verdict, 0);
    wg_junit_begin(totals, out);
    put_suite(naming, seed, test, NULL, out);
    wg_junit_end(out);
    free(rows);
    free(headline);
}
