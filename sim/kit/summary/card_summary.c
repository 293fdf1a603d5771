/* Builds the summary of a report card: its verdict, each finding once, and its limits. */
#include "sim/kit/summary/card_summary.h"

#include "reports/figures/figure_table.h"
#include "reports/figures/figures.h"
#include "reports/verdict/verdict.h"
#include "sim/base/junit_caller.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/summary/card_limits.h"
#include "sim/kit/summary/story.h"
#include "sim/os/files.h"
#include "sim/sweep/outcome.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

enum {
    MOST_LINES_YIELDED = 5,
    LINES_OF_FIRST_STORY = 10,
    LINES_OF_HEADLINE = 2,
    ALWAYS = WG_ROW_PRIORITY(WG_ROW_FINDING)
};

uint32_t kit_summary_lines(const struct wg_overview *summary) {
    bool has_failed = summary->verdict == WG_OVERVIEW_FAILED ||
                      summary->verdict == WG_OVERVIEW_ERROR;
    /* The announced commands share the screen. The limits of a pass do not make room for them. */
    uint32_t announced = cli_announced_lines();
    announced = announced < MOST_LINES_YIELDED ? announced : MOST_LINES_YIELDED;
    uint32_t needed = LINES_OF_FIRST_STORY; /* so that every finding has its headline */
    for (uint32_t i = 0; i < summary->row_count; i++) {
        needed += summary->rows[i].kind == WG_ROW_FINDING ? LINES_OF_HEADLINE : 0;
    }
    return has_failed ? MAX(WG_LINES_STORY - announced, needed) : WG_LINES_CARD_PASS;
}

char *kit_case_repeat(const struct kit_case_result *result) {
    if (sim_caller_is_junit()) {
        return sim_junit_command(SIM_JUNIT_OPTIONS, wg_phrase("--only %s", result->name).text);
    }
    return result->repeat != NULL ? sim_must_copy(result->repeat) : NULL;
}

/* --- findings --------------------------------------------------------------------------------- */

static void add_cases(struct wg_overview *summary, const struct kit_card *card,
                      const struct kit_case_result *result, int priority) {
    uint32_t count = 0;
    char *names = kit_result_group(card, result, &count);
    if (count > 1) {
        struct wg_phrase amount = wg_phrase("%u cases: ", count);
        kit_add_list(summary, WG_ROW_FIGURE, "fails", amount.text, names, "")->priority = priority;
    }
    free(names);
}

/* Those of the finding's cases, unless the summary has them already, or they are a finding. */
static void add_other_violations(struct wg_overview *summary, const struct kit_card *card,
                                 const struct kit_case_result *result) {
    const struct kit_case_result *end = card->results + card->count;
    struct text told = {0};
    for (uint32_t i = 0; i < summary->row_count; i++) {
        text_add(&told, strcmp(summary->rows[i].label, "also") == 0 ? summary->rows[i].text : "");
    }
    for (const struct kit_case_result *each = card->results; each < end; each++) {
        const struct wg_result_violation *cause = kit_result_violation(each);
        if (cause != NULL && each->cause.first == NULL) {
            text_format(&told, "%s/%s:", cause->invariant, cause->reason);
        }
    }
    for (const struct kit_case_result *each = card->results; each < end; each++) {
        if (each == result || each->cause.first == result) {
            kit_story_add_others(summary, &card->naming, each, &told);
        }
    }
    text_free(&told);
}

static void add_story(struct wg_overview *summary, const struct kit_card *card,
                      const struct kit_case_result *result, bool is_first) {
    char *repeat = kit_case_repeat(result);
    kit_story_add(summary, &card->naming, result, repeat, is_first);
    add_other_violations(summary, card, result);
    add_cases(summary, card, result,
              WG_ROW_PRIORITY(is_first ? WG_ROW_NOT_CHECKED : WG_ROW_ADVICE));
    free(repeat);
}

static void describe_finding(struct wg_overview *summary, const struct kit_card *card,
                             const struct kit_case_result *result, const char *after) {
    char *headline = kit_story_headline(&card->naming, result);
    wg_overview_set_subject(summary, "%s", result->name);
    wg_overview_set_answer(summary, "%s%s", headline, after);
    add_story(summary, card, result, true);
    free(headline);
}

struct wg_overview kit_case_summary(const struct kit_card *card,
                                    const struct kit_case_result *result) {
    struct wg_overview summary = {.verdict = result->verdict == WG_FAILED ? WG_OVERVIEW_FAILED
                                                                          : WG_OVERVIEW_ERROR};
    describe_finding(&summary, card, result, "");
    return summary;
}

static void add_finding(struct wg_overview *summary, const struct kit_card *card,
                        const struct kit_case_result *result, uint32_t number) {
    char *headline = kit_story_headline(&card->naming, result);
    wg_overview_add(summary, WG_ROW_FINDING, wg_phrase("finding %u", number).text, "%s: %s",
                    result->name, headline);
    add_story(summary, card, result, number == 1);
    free(headline);
}

static void describe_findings(struct wg_overview *summary, const struct kit_card *card,
                              struct kit_card_totals totals, bool has_stories) {
    uint32_t number = 0;
    struct wg_phrase errors = {""}; /* their rows may not fit, or belong to a failure's finding */
    if (totals.errors > 0) {
        errors = wg_phrase("; %s ended in an error", wg_counted(totals.errors, "case").text);
    }
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        if (kit_result_is_finding(card, result) && totals.findings == 1) {
            describe_finding(summary, card, result,
                             result->verdict == WG_FAILED ? errors.text : "");
            return;
        }
        if (kit_result_is_finding(card, result) && has_stories) {
            add_finding(summary, card, result, ++number);
        }
    }
    wg_overview_set_answer(summary, "%u findings in %u of %u cases%s", totals.findings,
                           totals.failed, card->count, errors.text);
}

/* --- cards without findings ------------------------------------------------------------------- */

static struct wg_phrase describe_pass(struct kit_card_totals totals) {
    struct wg_phrase text = wg_phrase("no %sfailure in %s", totals.known > 0 ? "new " : "",
                                      wg_counted(totals.passed + totals.known, "case").text);
    if (totals.known > 0) {
        wg_phrase_add(&text, ", but a known one in %u", totals.known);
    }
    return text;
}

/* In the order in which they decide the exit code. */
static void describe_outcome(struct wg_overview *summary, const struct kit_card *card,
                             struct kit_card_totals totals, bool is_unmet) {
    struct wg_phrase answer = describe_pass(totals);
    bool is_tested = false;
    if (card->is_interrupted) {
        answer = wg_phrase("interrupted; %s", answer.text);
    } else if (card->missed_handlers != NULL) {
        wg_overview_set_answer(summary, "%s; --require-handlers fails the card",
                               card->missed_handlers);
        return;
    } else if (card->unchecked_sink != NULL) {
        answer = wg_phrase("the sink was not checked");
    } else if (totals.passed + totals.known == 0) {
        answer = wg_phrase("no case was tested");
    } else {
        is_tested = true;
        if (kit_card_missed_all_writes(card)) {
            answer = wg_phrase("only in part, because no fault hit a write; %s", answer.text);
        }
    }
    bool has_verdict = is_tested || (is_unmet && !card->is_interrupted);
    summary->verdict = has_verdict ? WG_OVERVIEW_PASSED : WG_OVERVIEW_NOT_TESTED;
    wg_overview_set_answer(summary, "%s", answer.text);
}

static void add_roles(struct wg_overview *summary, const struct kit_card *card) {
    struct wg_sink_tables tables = kit_card_tables(card);
    char *text = wg_sink_tables_text(&tables);
    if (tables.count > 0) {
        wg_overview_add(summary, WG_ROW_FIGURE, "tables", "%s", text)->priority = ALWAYS;
    }
    wg_add_table_notes(summary, &tables, ALWAYS - 1);
    free(text);
    wg_sink_tables_done(&tables);
}

static void add_model(struct wg_overview *summary, const struct kit_card *card) {
    json_t *lines = kit_card_model(card);
    for (size_t i = 0; i < json_array_size(lines); i++) {
        wg_overview_add(summary, WG_ROW_FIGURE, "stores", "%s",
                        json_string_value(json_array_get(lines, i)))
            ->describes_table = true;
    }
    json_decref(lines);
}

/* Duplicates that have a cause fail no case by themselves. */
static void add_stored_twice(struct wg_overview *summary, const struct kit_card *card) {
    const char *name = NULL;
    uint64_t most = 0;
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        struct wg_figures figures = wg_run_figures(&result->job.result, card->naming.id);
        if (result->verdict == WG_PASSED && figures.of[WG_FIGURE_STORED_TWICE].value > most) {
            most = figures.of[WG_FIGURE_STORED_TWICE].value;
            name = result->name;
        }
    }
    if (name != NULL) {
        wg_overview_add(summary, WG_ROW_FIGURE, "duplicates",
                        "up to %s stored twice in one run (%s), which fails no case",
                        wg_counted(most, "record").text, name)
            ->priority = ALWAYS;
    }
}

/* Nor does a figure of the order in queues, unless the user asks for that. */
static void add_order(struct wg_overview *summary, const struct kit_card *card, const char *figure,
                      const char *noun, const char *words) {
    const char *name = NULL;
    uint64_t most = 0;
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        struct wg_figure found =
            wg_figure_read(wg_figure_named(figure), &result->job.result, card->naming.id);
        if (result->verdict == WG_PASSED && found.value > most) {
            most = found.value;
            name = result->name;
        }
    }
    if (name != NULL) {
        wg_overview_add(summary, WG_ROW_FIGURE, "order", "up to %s %s (%s), which fails no case",
                        wg_counted(most, noun).text, words, name)
            ->priority = ALWAYS;
    }
}

/* The highest value in a case that passed, such as "8 s"; or empty. */
static struct wg_phrase highest_of(const struct kit_card *card, const char *name) {
    const struct wg_named_figure *figure = wg_figure_named(name);
    struct wg_phrase text = {""};
    uint64_t most = 0;
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        struct wg_figure found = wg_figure_read(figure, &result->job.result, card->naming.id);
        if (result->verdict == WG_PASSED && found.value > most) {
            most = found.value;
            text = wg_amount_phrase(figure->unit, found);
        }
    }
    return text;
}

static void add_pace(struct wg_overview *summary, const struct kit_card *card) {
    struct wg_phrase attempts = highest_of(card, "failedAttempts");
    struct wg_phrase pause = highest_of(card, "longestRetryPause");
    struct wg_phrase text = {""};
    if (card->steady_latency_ns > 0) {
        wg_phrase_add(&text, "; stored within %s without faults",
                      wg_span(card->steady_latency_ns).text);
    }
    if (attempts.text[0] != '\0') {
        wg_phrase_add(&text, "; %s failed attempts", attempts.text);
    }
    if (pause.text[0] != '\0') {
        wg_phrase_add(&text, "; pauses up to %s", pause.text);
    }
    if (text.text[0] != '\0') {
        wg_overview_add(summary, WG_ROW_FIGURE, "pace", "%s", text.text + strlen("; "))->priority =
            WG_ROW_PRIORITY(WG_ROW_ADVICE);
    }
}

/* --- the whole card --------------------------------------------------------------------------- */

/* Explains the last number of the closing line. */
static void add_skipped(struct wg_overview *summary, struct kit_card_totals totals) {
    const struct {
        uint32_t count;
        const char *words;
    } parts[] = {{totals.not_tested, "not tested"},
                 {totals.not_applicable, "not applicable"},
                 {totals.known, "with a known failure"}};
    struct wg_phrase text = {""};
    for (size_t i = 0; i < KIT_COUNT(parts); i++) {
        if (parts[i].count > 0) {
            wg_phrase_add(&text, "%s%u %s", text.text[0] == '\0' ? "" : ", ", parts[i].count,
                          parts[i].words);
        }
    }
    if (totals.skipped > 0) {
        wg_overview_add(summary, WG_ROW_FIGURE, "skipped", "%s", text.text)->priority = ALWAYS;
    }
}

static struct wg_overview summarise(const struct kit_card *card, const char *page,
                                    bool has_stories) {
    struct kit_card_totals totals = kit_card_totals(card);
    struct wg_notices notices = kit_card_notices(card);
    struct wg_unmet unmet = wg_unmet_of(&notices, card->requirements);
    struct wg_overview summary = {0};
    kit_set_verbose_hint(&summary);
    wg_overview_set_subject(&summary, "%s, Zeebe %s, %s%s", card->naming.name, card->zeebe_version,
                            card->extent, card->shard.text);
    if (totals.findings > 0) {
        describe_findings(&summary, card, totals, has_stories);
    } else {
        describe_outcome(&summary, card, totals, wg_is_any_unmet(unmet));
        add_stored_twice(&summary, card);
        add_order(&summary, card, "outOfOrder", "record", "out of order in one run");
        add_order(&summary, card, "splitInstances", "instance", "in several partitions of a topic");
        add_pace(&summary, card);
        add_roles(&summary, card);
        add_model(&summary, card);
    }
    if (card->unchecked_sink != NULL) {
        wg_overview_add(&summary, WG_ROW_NOT_CHECKED, "cannot pass", "%s", card->unchecked_sink);
    }
    uint32_t first_notice = summary.row_count;
    kit_add_untested_cases(&summary, card);
    wg_conclude(&summary, &notices, unmet, first_notice);
    wg_notices_done(&notices);
    kit_add_card_limits(&summary, card);
    add_skipped(&summary, totals);
    if (card->unwritten != NULL) {
        summary.verdict = WG_OVERVIEW_ERROR;
        wg_overview_add(&summary, WG_ROW_FINDING, "error", "cannot write %s", card->unwritten);
    }
    if (page != NULL && page != card->unwritten) {
        wg_overview_add(&summary, WG_ROW_PAGE, "page", "%s", kit_coverage_short_path(page));
    }
    return summary;
}

struct wg_overview kit_card_summary(const struct kit_card *card, const char *page) {
    return summarise(card, page, true);
}

struct wg_overview kit_card_outline(const struct kit_card *card) {
    return summarise(card, NULL, false);
}
