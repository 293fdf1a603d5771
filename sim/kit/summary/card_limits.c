/* Lists the limits of a card, one row for each. */
#include "sim/kit/summary/card_limits.h"

#include "sim/base/junit_caller.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/target/advice.h"
#include "sim/os/files.h"

#include <stdlib.h>

/* If the screen is full, the limits that apply to every card are left out first. */
enum { USUAL = WG_ROW_PRIORITY(WG_ROW_NOT_CHECKED), GRAVE = USUAL + 40, MINOR = USUAL - 40 };

/* Frees `text`. */
static void add_limit(struct wg_overview *overview, const char *label, char *text, int priority) {
    wg_overview_add(overview, WG_ROW_NOT_CHECKED, label, "%s", text)->priority = priority;
    free(text);
}

/* Frees `names` and `after`. */
static void add_names(struct wg_overview *overview, const char *label, const char *before,
                      struct text *names, char *after, int priority) {
    if (names->len > 0) {
        kit_add_list(overview, WG_ROW_NOT_CHECKED, label, before, text_terminate(names), after)
            ->priority = priority;
    }
    text_free(names);
    free(after);
}

static void append_name(struct text *names, const char *name) {
    text_format(names, "%s%s", names->len > 0 ? ", " : "", name);
}

void kit_add_known_failures(struct wg_overview *overview, const struct kit_known_failures *known) {
    for (size_t i = 0; i < known->count; i++) {
        add_limit(overview, "known", kit_known_describe(&known->items[i]), USUAL);
    }
}

void kit_add_unvaried(struct wg_overview *overview, const json_t *names) {
    struct text list = {0};
    for (size_t i = 0; i < json_array_size(names); i++) {
        append_name(&list, json_string_value(json_array_get(names, i)));
    }
    add_names(overview, "not varied", "", &list,
              kit_word_options("; use --vary or --vary-settings", false), MINOR);
}

/* --- cases that were not tested --------------------------------------------------------------- */

static bool has_same_remedy(const struct kit_case_result *a, const struct kit_case_result *b) {
    if (!kit_result_is_not_tested(b) || (a->option == NULL) != (b->option == NULL)) {
        return false;
    }
    return a->option != NULL ? strcmp(a->option, b->option) == 0 : kit_results_read_alike(a, b);
}

/* Otherwise the card needs more than to leave cases out, and that may also get them tested. */
static bool lacks_only_cases(const struct kit_card *card) {
    struct kit_card_totals totals = kit_card_totals(card);
    return totals.failed == 0 && totals.passed + totals.known > 0 && !card->is_interrupted &&
           card->unchecked_sink == NULL;
}

/* One row for the cases that share the remedy of `first`, unless an earlier case has it. */
static void add_untested(struct wg_overview *overview, const struct kit_card *card,
                         const struct kit_case_result *first) {
    struct text names = {0}, after = {0};
    bool share_reason = true;
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        if (has_same_remedy(first, result) && result < first) {
            return;
        }
        if (has_same_remedy(first, result)) {
            append_name(&names, result->name);
            share_reason &= kit_results_read_alike(first, result);
        }
    }
    if (share_reason) {
        text_format(&after, ": %s", first->happened);
    }
    if (first->option != NULL) {
        text_format(&after, "; use %s", first->option);
    } else if (lacks_only_cases(card)) {
        bool is_alone = strcmp(text_terminate(&names), first->name) == 0;
        char *remedy = kit_untested_remedy(card, first, is_alone ? first->name : "CASE,...");
        text_format(&after, "; %s", remedy);
        free(remedy);
    }
    char *named = kit_with_name(&card->naming, text_terminate(&after));
    add_names(overview, "not tested", "", &names, named, USUAL + 1);
    text_free(&after);
}

static char *hint_at_larger_card(const struct kit_card *card) {
    if (strcmp(card->extent, KIT_SMOKE_EXTENT) == 0) {
        return kit_word_options("; run without --smoke", false);
    }
    char *whole = sim_junit_command(SIM_JUNIT_WHOLE, "");
    char *hint = sim_caller_is_junit() ? cli_text("; run `%s`", whole)
                                       : sim_must_copy("; run without --quick");
    free(whole);
    return hint;
}

static void add_left_out(struct wg_overview *overview, const struct kit_card *card) {
    struct text quick = {0}, skipped = {0};
    if (card->left_out.len > 0) {
        text_put(&quick, (text_view){card->left_out.ptr + 2, card->left_out.len - 2});
        add_names(overview, "left out",
                  wg_phrase("%s: ", wg_counted(kit_card_totals(card).left_out, "case").text).text,
                  &quick, hint_at_larger_card(card), GRAVE);
    }
    for (text_view rest = card->skip != NULL ? text_of(card->skip) : TEXT_NONE; rest.len > 0;) {
        text_view name = text_cut(&rest, ',');
        text_format(&skipped, "%s%.*s", skipped.len > 0 ? ", " : "", TEXT_ARG(name));
    }
    add_names(overview, "left out", "", &skipped, sim_must_copy(", as you asked"), USUAL);
}

/* --- checks that were not made ---------------------------------------------------------------- */

/* On the whole card, the specific cases make up for it. */
static void add_partial_cases(struct wg_overview *overview, const struct kit_card *card) {
    bool is_whole = strcmp(card->extent, KIT_WHOLE_EXTENT) == 0;
    struct text names = {0};
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        if (result->verdict == WG_PASSED && result->is_partial && !is_whole) {
            append_name(&names, result->name);
        }
    }
    add_names(overview, "not checked", "some faults or records of ", &names,
              sim_must_copy(", which did not reach the exporter"), MINOR);
}

static void add_fault_points(struct wg_overview *overview, const struct kit_card *card) {
    if (card->is_enumerated && card->tried < card->points) {
        char *hint = kit_word_options("; --exhaustive tries all", false);
        add_limit(overview, "sampled",
                  cli_text("%s of %s faults at single operations%s", wg_count(card->tried).text,
                           wg_count(card->points).text, card->is_exhaustive ? "" : hint),
                  MINOR);
        free(hint);
    }
}

/* --- code that never ran ---------------------------------------------------------------------- */

static void add_coverage(struct wg_overview *overview, const struct kit_coverage *coverage) {
    struct kit_line_totals lines = kit_lcov_totals(coverage->lines.files, coverage->lines.count);
    struct text places = {0}, classes = {0};
    if (coverage->problem != NULL) {
        char *problem = kit_word_options(coverage->problem, false);
        add_limit(overview, "not measured", cli_text("code coverage: %s", problem), USUAL);
        free(problem);
        return;
    }
    size_t handlers = kit_coverage_unreached_handlers(coverage);
    struct wg_phrase amount = wg_phrase("%u of %u lines", lines.unreached, lines.all);
    if (handlers > 0) {
        wg_phrase_add(&amount, "; the handler%s at ", handlers > 1 ? "s" : "");
        kit_coverage_list_unreached(coverage, &places);
        add_names(overview, "never ran", amount.text, &places, sim_must_copy(""), GRAVE);
    } else if (lines.unreached > 0) {
        add_limit(overview, "never ran", cli_text("%s; the page marks them", amount.text), USUAL);
    }
    for (size_t i = 0; i < json_array_size(coverage->unmeasured); i++) {
        append_name(&classes, json_string_value(json_array_get(coverage->unmeasured, i)));
    }
    add_names(overview, "not measured", "code coverage of ", &classes, sim_must_copy(""), USUAL);
}

void kit_add_untested_cases(struct wg_overview *overview, const struct kit_card *card) {
    for (const struct kit_case_result *result = card->results; result < card->results + card->count;
         result++) {
        if (kit_result_is_not_tested(result)) {
            add_untested(overview, card, result);
        }
    }
}

void kit_add_card_limits(struct wg_overview *overview, const struct kit_card *card) {
    kit_add_known_failures(overview, card->known);
    add_left_out(overview, card);
    add_partial_cases(overview, card);
    add_fault_points(overview, card);
    kit_add_unvaried(overview, card->unvaried);
    add_coverage(overview, card->coverage);
}
