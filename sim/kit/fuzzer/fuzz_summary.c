/* Builds the summary of a search: its finding, or what it has not tried. */
#include "sim/kit/fuzzer/fuzz_summary.h"

#include "reports/verdict/doubts.h"
#include "reports/verdict/verdict.h"
#include "sim/base/junit_caller.h"
#include "sim/kit/summary/card_notices.h"
#include "sim/kit/cases/generator/variants.h"
#include "sim/kit/summary/card_limits.h"
#include "sim/kit/fuzzer/guided_summary.h"
#include "sim/kit/summary/story.h"
#include "sim/os/files.h"

#include <stdlib.h>

static void describe_finding(struct wg_overview *summary, const struct kit_naming *naming,
                             const struct kit_search_outcome *outcome) {
    const struct kit_case_result *result = outcome->finding;
    char *headline = kit_story_headline(naming, result);
    /* Without a duration, the library's test replays the saved findings. */
    char *repeat = result->repeat == NULL ? NULL
                   : sim_caller_is_junit() && outcome->saved != NULL
                       ? sim_junit_command(SIM_JUNIT_TEST, "")
                       : sim_must_copy(result->repeat);
    wg_overview_set_answer(summary, "%s", headline);
    kit_story_add(summary, naming, result, result->job.scenario != NULL ? repeat : NULL, true);
    struct text told = {0};
    kit_story_add_others(summary, naming, result, &told);
    text_free(&told);
    if (result->job.scenario == NULL && result->verdict == WG_FAILED) {
        kit_add_life_story(summary, &outcome->guided->finding, repeat);
    }
    if (outcome->saved != NULL) {
        wg_overview_add(summary, WG_ROW_PAGE, "saved", "%s",
                        kit_coverage_short_path(outcome->saved));
    }
    free(repeat);
    free(headline);
}

static bool has_known_failure(const struct kit_known_failures *known) {
    bool has_occurred = false;
    for (size_t i = 0; i < known->count; i++) {
        has_occurred |= json_object_size(known->items[i].messages) > 0;
    }
    return has_occurred;
}

static bool has_checked(const struct kit_search_outcome *outcome) {
    return outcome->finding == NULL && outcome->why_untested.text[0] == '\0' &&
           outcome->no_evidence == NULL;
}

/* A search has no natural end, so its inputs so far are evidence. */
static bool is_cut_short(const struct kit_command *command,
                         const struct kit_search_outcome *outcome) {
    return command->stopped == CLI_INTERRUPTED && command->replay == NULL && has_checked(outcome);
}

static void describe_search(struct wg_overview *summary, const struct kit_command *command,
                            const struct kit_naming *naming,
                            const struct kit_search_outcome *outcome, bool is_unmet) {
    bool has_passed =
        (has_checked(outcome) && command->stopped == 0) || is_cut_short(command, outcome);
    const char *pass = has_known_failure(&command->known) ? "no new failure in" : "no failure in";
    bool has_verdict = has_passed || (is_unmet && command->stopped == 0);
    summary->verdict = has_verdict ? WG_OVERVIEW_PASSED : WG_OVERVIEW_NOT_TESTED;
    wg_overview_set_subject(summary, "%s, Zeebe %s, fuzzing", naming->name,
                            kit_target_version(&command->target));
    wg_overview_set_answer(summary, "%s %s",
                           has_passed              ? pass
                           : command->stopped != 0 ? "stopped after"
                                                   : "the exporter could not be checked in",
                           command->replay != NULL
                               ? wg_counted(outcome->guided->inputs, "replayed input").text
                               : wg_counted(outcome->runs, "random run").text);
    if (command->replay != NULL) {
        return;
    }
    wg_overview_add(summary, WG_ROW_NOT_CHECKED, "not tried", "%s",
                    command->target.log_only
                        ? "unusual records, and the report card's fault at every kind of operation"
                        : "the report card's full lists of unusual records and faults; random "
                          "runs can miss them");
    if (command->target.variants == NULL) {
        json_t *unvaried = kit_unvaried_settings(&command->target, 0);
        kit_add_unvaried(summary, unvaried);
        json_decref(unvaried);
    }
}

static void add_empty_runs(struct wg_notices *notices, const struct kit_search_outcome *outcome) {
    if (outcome->no_evidence != NULL) {
        char *text = cli_text("the sink: %s", outcome->no_evidence);
        wg_notices_add(notices, (struct wg_notice){.doubt = DOUBT_EMPTY_SEARCH, .text = text});
        free(text);
    } else if (outcome->empty_runs > 0) {
        struct wg_phrase text = wg_phrase("the exporter stored no record in %s",
                                          wg_counted(outcome->empty_runs, "run").text);
        wg_notices_add(notices, (struct wg_notice){.doubt = DOUBT_EMPTY_RUNS, .text = text.text});
    }
}

struct wg_notices kit_search_notices(const struct kit_command *command,
                                     const struct kit_search_outcome *outcome) {
    struct kit_naming naming = kit_naming_of(&command->given, &command->target);
    bool is_scenario = kit_target_is_scenario(&command->given);
    struct wg_notices own = {0}, notices = {0};
    if (outcome->finding != NULL) {
        bool has_failed = outcome->finding->verdict == WG_FAILED;
        wg_notices_add(&own,
                       (struct wg_notice){.doubt = has_failed ? DOUBT_FAILURE : DOUBT_RUN_ERROR});
    }
    if (outcome->unchecked_runs > 0) {
        struct wg_phrase runs = wg_counted(outcome->unchecked_runs, "run");
        struct wg_phrase brief = wg_phrase("parts of %s were not checked", runs.text);
        struct wg_phrase text =
            wg_phrase("parts of %s; in the first, %s", runs.text, outcome->why_unchecked);
        /* The runs are samples, and the others are evidence. */
        bool are_few =
            command->replay == NULL && 2 * outcome->unchecked_runs < outcome->cluster_runs;
        wg_notices_add(&own, (struct wg_notice){.doubt = DOUBT_UNCHECKED_RUNS,
                                                .text = text.text,
                                                .brief = brief.text,
                                                .is_accepted = are_few});
    }
    if (outcome->why_untested.text[0] != '\0') {
        enum wg_doubt doubt =
            command->replay != NULL ? DOUBT_INCOMPLETE_REPLAY : DOUBT_UNCHECKED_SEARCH;
        wg_notices_add(&own,
                       (struct wg_notice){.doubt = doubt, .text = outcome->why_untested.text});
    }
    if (is_cut_short(command, outcome)) {
        wg_notices_add(&own, (struct wg_notice){.doubt = DOUBT_INTERRUPTED_SEARCH,
                                                .text = "the rest of the search"});
    }
    add_empty_runs(&own, outcome);
    if (outcome->is_sink_unseen && outcome->no_evidence == NULL) {
        kit_notices_add_unseen_sink(&notices, command->target.exporter->sink.has_state,
                                    is_scenario);
    }
    if (outcome->finding == NULL) {
        if (outcome->guided->slow_clock.text[0] == '\0') { /* or its gap is the explanation */
            kit_add_delivery_notices(&notices, command, &outcome->guided->counts,
                                     !outcome->is_sink_unseen);
        }
        kit_add_guidance_notices(&notices, command, outcome->guided, outcome->why_unguided);
        kit_add_input_notices(&notices, command, outcome->census);
    }
    kit_notices_add_worded(&notices, &own, &naming, is_scenario, NULL);
    kit_notices_add_worded(&notices, outcome->notices, &naming, is_scenario, NULL);
    wg_notices_done(&own);
    return notices;
}

static void add_limits(struct wg_overview *summary, const struct kit_command *command,
                       const struct kit_search_outcome *outcome) {
    if (outcome->finding == NULL && outcome->guided->inputs > 0) {
        kit_add_guided_figures(summary, command, outcome->guided);
    }
    kit_add_known_failures(summary, &command->known);
    if (command->target.exporter->assertion != NULL && outcome->finding == NULL) {
        wg_overview_add(summary, outcome->asserted_runs > 0 ? WG_ROW_FIGURE : WG_ROW_NOT_CHECKED,
                        "assertions", "ran after %s",
                        wg_counted(outcome->asserted_runs, "run").text);
    }
}

struct wg_overview kit_fuzz_summary(const struct kit_command *command,
                                    const struct kit_search_outcome *outcome) {
    struct kit_naming naming = kit_naming_of(&command->given, &command->target);
    struct wg_notices notices = kit_search_notices(command, outcome);
    struct wg_unmet unmet = wg_unmet_of(&notices, kit_command_requirements(command));
    struct wg_overview summary = {0};
    kit_set_verbose_hint(&summary);
    if (outcome->finding != NULL) {
        describe_finding(&summary, &naming, outcome);
    } else {
        describe_search(&summary, command, &naming, outcome, wg_is_any_unmet(unmet));
    }
    wg_conclude(&summary, &notices, unmet, summary.row_count);
    wg_notices_done(&notices);
    add_limits(&summary, command, outcome);
    if (outcome->finding == NULL && command->replay == NULL) {
        wg_overview_add(&summary, WG_ROW_ADVICE, "next", "run the report card too: %s",
                        sim_caller_is_junit() ? "a test that returns tests() in place of fuzz()"
                                              : "`waggle test` with the same exporter");
    }
    return summary;
}
