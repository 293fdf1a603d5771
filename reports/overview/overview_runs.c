/* Builds the summary of runs: chooses its verdict, its headline and the order of its parts. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/cluster_changes.h"
#include "reports/compare/worst_moment.h"
#include "reports/findings/failure.h"
#include "reports/figures/figures.h"
#include "reports/overview/headline.h"
#include "reports/verdict/not_checked.h"
#include "reports/report_table.h"
#include "reports/verdict/run_notices.h"
#include "reports/text.h"
#include "reports/verdict/run_verdict.h"
#include "reports/verdict/sinks.h"
#include "reports/why/why.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SCENARIOS_LISTED 5u
#define STORIES_TOLD 2u /* further failures get a sentence and a command */

static uint32_t completed_runs(const struct wg_report *report) {
    struct wg_report_totals totals = wg_report_count(report);
    return totals.passed + totals.failed + totals.errors;
}

static void add_clause(struct wg_phrase *text, const char *joint, const char *clause) {
    if (clause[0] != '\0') {
        wg_phrase_add(text, "%s%s", text->text[0] == '\0' ? "" : joint, clause);
    }
}

/* --- the answer for one scenario -------------------------------------------------------------- */

static void add_count(struct wg_phrase *text, const struct wg_report *part,
                      enum wg_figure_kind kind, const char *if_zero) {
    struct wg_range range = wg_records_range(part, kind, NULL);
    if (range.most > 0) {
        add_clause(text, ", ",
                   wg_phrase("%s %s %s%s%s", wg_range_phrase(range).text,
                             range.most == 1 ? "record" : "records", wg_figure_label(kind),
                             wg_per_run(range), wg_only_place(part, kind).text)
                       .text);
    } else if (range.unknown_runs == 0) {
        add_clause(text, ", ", if_zero);
    }
}

static bool is_same_range(struct wg_range a, struct wg_range b) {
    return a.most > 0 && strcmp(wg_range_phrase(a).text, wg_range_phrase(b).text) == 0;
}

static const char *no_loss_phrase(bool is_certain, bool has_removals) {
    if (has_removals) {
        return is_certain ? "nothing else lost" : "no other loss found";
    }
    return is_certain ? "nothing lost" : "no loss found";
}

static struct wg_phrase of_all_exporters(const struct wg_report *part, struct wg_phrase text) {
    if (wg_counts_several_exporters(part) && strpbrk(text.text, "0123456789") != NULL) {
        wg_phrase_add(&text, " (all exporters together)");
    }
    return text;
}

static void add_losses(struct wg_phrase *text, const struct wg_report *part, bool has_removals) {
    bool is_certain = wg_not_checked_phrase(part->runs, part->run_count).text[0] == '\0' &&
                      wg_records_range(part, WG_FIGURE_SKIPPED, NULL).most == 0 &&
                      wg_records_range(part, WG_FIGURE_MISSED, NULL).most == 0;
    add_count(text, part, WG_FIGURE_LOST, no_loss_phrase(is_certain, has_removals));
    if (text->text[0] == '\0' && wg_states_stand_for_records(part)) {
        add_clause(text, "", "the sink matches a run without faults");
    }
    add_count(text, part, WG_FIGURE_MISSED, "");
    add_count(text, part, WG_FIGURE_SKIPPED, "");
}

/* A scenario with a question also gets the figures that such questions ask about. */
static struct wg_phrase duplicates_answer(const struct wg_report *part, bool has_question) {
    struct wg_range twice = wg_records_range(part, WG_FIGURE_STORED_TWICE, NULL);
    struct wg_range again = wg_records_range(part, WG_FIGURE_DELIVERED_AGAIN, NULL);
    struct wg_phrase text = {""};
    if (has_question && is_same_range(again, twice)) {
        return wg_phrase("%s %s delivered again and stored twice%s%s", wg_range_phrase(again).text,
                         again.most == 1 ? "record" : "records", wg_per_run(again),
                         wg_only_place(part, WG_FIGURE_STORED_TWICE).text);
    }
    add_count(&text, part, WG_FIGURE_STORED_TWICE, "nothing stored twice");
    if (has_question) {
        add_count(&text, part, WG_FIGURE_DELIVERED_AGAIN, "nothing delivered again");
    }
    return text;
}

/* The figures of a headline, by what they cost an operator. Outages belong between the two. */
struct answer {
    struct wg_phrase first, rest;
};

static bool has_outage(const struct wg_report *part) {
    return wg_leaderless_clause(part->runs, part->run_count).text[0] != '\0' ||
           wg_failed_requests_clause(part->runs, part->run_count).text[0] != '\0' ||
           wg_named_range(part, "diskFullTime").most > 0;
}

static void add_records(struct answer *answer, const struct wg_report *part, bool has_question,
                        bool has_removals) {
    struct wg_range lost = wg_records_range(part, WG_FIGURE_LOST, NULL);
    if (lost.worst == NULL || (lost.worst->export_count == 0 && lost.unknown_runs == 0)) {
        return;
    }
    struct wg_phrase losses = {""}, duplicates = duplicates_answer(part, has_question);
    add_losses(&losses, part, has_removals);
    if (strpbrk(duplicates.text, "0123456789") != NULL && (has_question || has_outage(part))) {
        add_clause(&answer->rest, "; ", of_all_exporters(part, duplicates).text);
    } else if (strcmp(losses.text, "nothing lost") == 0 &&
               strcmp(duplicates.text, "nothing stored twice, nothing delivered again") == 0) {
        losses = wg_phrase("nothing lost, delivered again or stored twice");
    } else {
        add_clause(&losses, ", ", duplicates.text);
    }
    add_clause(&answer->first, "; ", of_all_exporters(part, losses).text);
}

static bool sinks_are_equal(const struct wg_report *part) {
    struct wg_change_cost cost = {0};
    uint32_t runs;
    while ((runs = wg_next_change_cost(part->runs, part->run_count, cost.step, &cost)) > 0) {
        if (cost.sinks_equal && runs == completed_runs(part)) {
            return true;
        }
    }
    return false;
}

/* "going from 3 to 6 brokers took 21 s"; empty unless there is one change, which completed. */
static struct wg_phrase change_answer(const struct wg_report *part) {
    struct wg_change_cost cost = {0}, next = {0};
    uint32_t runs = wg_next_change_cost(part->runs, part->run_count, 0, &cost);
    if (runs == 0 || !cost.completed ||
        wg_next_change_cost(part->runs, part->run_count, cost.step, &next) > 0) {
        return (struct wg_phrase){""};
    }
    struct wg_phrase sizes = wg_change_phrase(&cost);
    return wg_phrase("%s%s took %s%s%s", sizes.text[0] == '\0' ? "the cluster change" : "going ",
                     sizes.text, runs > 1 ? "up to " : "",
                     wg_span((int64_t)cost.of[WG_COST_DURATION]).text, wg_change_caveat(&cost));
}

static struct answer figures_answer(const struct wg_report *part) {
    struct answer answer = {{""}, {""}};
    if (wg_scenarios_vary(part)) {
        return answer;
    }
    add_clause(&answer.first, "", change_answer(part).text);
    add_clause(&answer.first, "; ",
               sinks_are_equal(part) ? "both sinks hold the same documents" : "");
    /* A scenario that changes the cluster asks about that change, which has its own row. */
    bool has_question = wg_first_completed(part)->question != NULL && answer.first.text[0] == '\0';
    struct wg_range disk = wg_named_range(part, "diskPeak");
    if (has_question && disk.most > 0) {
        struct wg_figure peak = {disk.most, disk.unknown_runs == 0};
        answer.rest = wg_phrase("disk peak %s", wg_short_amount(WG_UNIT_BYTES, peak).text);
    }
    struct wg_phrase removals = wg_removals_answer(part);
    add_clause(&answer.first, "; ", removals.text);
    add_records(&answer, part, has_question, removals.text[0] != '\0');
    add_clause(&answer.first, "; ", wg_created_twice_phrase(part).text);
    add_clause(&answer.rest, "; ", wg_lateness_phrase(part).text);
    if (!has_outage(part)) {
        add_clause(&answer.first, "; ", answer.rest.text);
        answer.rest.text[0] = '\0';
    }
    return answer;
}

static struct answer answer_of_pass(const struct wg_report *part) {
    bool is_stopped = wg_first_completed(part)->stopped != NULL, has_violations = false;
    struct answer answer = is_stopped ? (struct answer){{""}, {""}} : figures_answer(part);
    for (uint32_t i = 0; i < part->run_count; i++) {
        has_violations = has_violations || part->runs[i].violation_count > 0;
    }
    if (answer.first.text[0] == '\0') {
        answer.first = wg_phrase("%s%s", is_stopped ? "stopped early; until then, " : "",
                                 has_violations ? "no violation, except those that were allowed"
                                                : "no invariant was violated");
    }
    struct wg_phrase shown = wg_shown_figures_phrase(part);
    add_clause(&shown, "; ", answer.first.text);
    answer.first = shown;
    return answer;
}

/* "prod, seed 7", "prod, 3 seeds", or "prod, 2 of 3 seeds" if the subject is about `some`. */
static struct wg_phrase subject_of(const struct wg_report *part, uint32_t some) {
    uint32_t completed = completed_runs(part);
    const struct wg_run_result *run = wg_first_completed(part);
    if (completed == 1) {
        return wg_phrase("%s, seed %" PRIu64, run->scenario, run->seed);
    }
    return some == 0 ? wg_phrase("%s, %s seeds", run->scenario, wg_count(completed).text)
                     : wg_phrase("%s, %s of %s seeds", run->scenario, wg_count(some).text,
                                 wg_count(completed).text);
}

/* --- failures --------------------------------------------------------------------------------- */

/* Whether the rows of the broken limits describe the failure completely. */
static bool only_breaks_limits(const struct wg_report *part, const struct wg_failure_group *group) {
    for (uint32_t i = 0; i < group->shown_count; i++) {
        if (!wg_is_broken_limit(group->shown[i].run, group->shown[i].violation)) {
            return false;
        }
    }
    return group->shown_count > 0 && !wg_scenarios_vary(part);
}

static struct wg_phrase answer_of_limits(const struct wg_report *part) {
    struct wg_phrase text = wg_broken_limit_phrase(part);
    struct answer figures = figures_answer(part);
    add_clause(&text, "; ", figures.first.text);
    add_clause(&text, "; ", figures.rest.text);
    return text;
}

static void add_finding(struct wg_overview *overview, struct wg_phrase subject,
                        struct wg_phrase sentence) {
    wg_overview_add(overview, WG_ROW_FINDING, "FAIL", "%s: %s", subject.text, sentence.text);
}

/* With `is_alone`, the summary is about this scenario only, and a single failure is its headline.
 * *stories counts the failures that the summary has so far. */
static void add_failures(struct wg_overview *overview, const struct wg_report *part, bool is_alone,
                         uint32_t *stories) {
    struct wg_failure_groups groups = wg_failure_groups_of(part->runs, part->run_count);
    struct wg_phrase shown = wg_shown_figures_phrase(part);
    if (shown.text[0] != '\0') {
        struct wg_phrase text =
            is_alone ? shown : wg_phrase("%s: %s", part->runs->scenario, shown.text);
        wg_overview_add(overview, WG_ROW_FIGURE, "figures", "%s", text.text)->priority =
            WG_ROW_PRIORITY(WG_ROW_KINDS);
    }
    uint32_t findings = 0, runs_with_limits = 0;
    for (const struct wg_failure_group *group = groups.all; group < groups.all + groups.count;
         group++) {
        findings += !only_breaks_limits(part, group);
        runs_with_limits += only_breaks_limits(part, group) ? group->run_count : 0;
    }
    bool is_headline = is_alone && findings + (runs_with_limits > 0) == 1;
    if (is_alone && !is_headline) {
        wg_overview_set_answer(overview, "%u different failures",
                               findings + (runs_with_limits > 0));
    }
    for (const struct wg_failure_group *group = groups.all; group < groups.all + groups.count;
         group++) {
        if (only_breaks_limits(part, group)) {
            continue;
        }
        if (is_headline) {
            wg_overview_set_answer(overview, "%s", wg_group_finding(group).text);
        } else {
            add_finding(overview, subject_of(part, group->run_count), wg_group_finding(group));
        }
        if ((*stories)++ < STORIES_TOLD || wg_failure_cause(group->example) == NULL) {
            wg_add_story(overview, part, group);
            wg_add_extra_runs(overview, part, group);
        } else {
            wg_add_repeat(overview, part, wg_group_worst(group));
        }
    }
    if (runs_with_limits > 0 && is_headline) {
        wg_overview_set_answer(overview, "%s", answer_of_limits(part).text);
    } else if (runs_with_limits > 0) {
        add_finding(overview, subject_of(part, runs_with_limits), wg_broken_limit_phrase(part));
    }
    wg_add_broken_limits(overview, part);
    for (uint32_t i = 0; i < groups.count && is_alone; i++) {
        if (only_breaks_limits(part, &groups.all[i])) {
            wg_add_extra_runs(overview, part, &groups.all[i]);
        }
    }
    wg_failure_groups_done(&groups);
}

/* --- one scenario, and many ------------------------------------------------------------------- */

/* These two return the place for the rows about steps, faults and warnings. */
static uint32_t describe_scenario(struct wg_overview *overview, const struct wg_report *part) {
    struct wg_report_totals totals = wg_report_count(part);
    uint32_t failed = totals.failed + totals.errors, stories = 0;
    wg_overview_set_subject(overview, "%s", subject_of(part, failed).text);
    if (failed > 0) {
        add_failures(overview, part, true, &stories);
    } else {
        wg_overview_set_answer(overview, "%s", answer_of_pass(part).first.text);
    }
    wg_add_why(overview, part, stories == 0);
    wg_add_held_limits(overview, part);
    if (stories == 0) {
        wg_add_worst_moments(overview, part);
    }
    wg_add_removals(overview, part);
    if (stories == 0) {
        wg_add_places(overview, part);
    }
    uint32_t first_notice = overview->row_count;
    wg_add_rejected_load(overview, part);
    if (stories == 0) { /* the figures also explain a broken limit */
        wg_add_figures(overview, part);
    }
    if (part->is_replay && wg_run_has_counts(part->runs)) {
        wg_overview_add(overview, WG_ROW_FIGURE, "run", "hash %016" PRIx64 ", %s of virtual time",
                        part->runs->hash, wg_span(part->runs->sim_ns).text);
    }
    wg_add_accepted(overview, part);
    return first_notice;
}

static void add_passed_scenario(struct wg_overview *overview, const struct wg_report *part) {
    struct wg_notices notices = wg_notices_of_scenario(part);
    struct answer answer = answer_of_pass(part);
    add_clause(&answer.first, "; ", wg_notices_clauses(&notices, NULL).text);
    add_clause(&answer.first, "; ", answer.rest.text);
    bool has_gap = wg_notices_first_gap(&notices) != NULL;
    wg_overview_add(overview, has_gap ? WG_ROW_NOT_CHECKED : WG_ROW_LIMIT_HELD,
                    has_gap ? "incomplete" : "passed", "%s: %s", subject_of(part, 0).text,
                    answer.first.text)
        ->priority = WG_ROW_PRIORITY(WG_ROW_LIMIT_HELD) + 1;
    wg_notices_done(&notices);
    wg_add_held_limits(overview, part);
}

static uint32_t describe_scenarios(struct wg_overview *overview, const struct wg_report *report) {
    uint32_t scenarios = 0, failed = 0, stories = 0;
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        struct wg_report part = wg_report_part(report, i);
        scenarios += completed_runs(&part) > 0;
        if (completed_runs(&part) > wg_report_count(&part).passed) {
            add_failures(overview, &part, false, &stories);
            wg_add_why(overview, &part, false);
            failed++;
        }
    }
    for (uint32_t i = 0; i < report->run_count && scenarios <= SCENARIOS_LISTED;
         i += wg_table_part(report, i)) {
        struct wg_report part = wg_report_part(report, i);
        if (completed_runs(&part) > 0 && completed_runs(&part) == wg_report_count(&part).passed) {
            add_passed_scenario(overview, &part);
        }
    }
    struct wg_report_totals totals = wg_report_count(report);
    struct wg_phrase runs = wg_counted(completed_runs(report), "run");
    if (failed > 0) {
        wg_overview_set_subject(overview, "%s of %s", wg_count(failed).text,
                                wg_counted(scenarios, "scenario").text);
        wg_overview_set_answer(overview, "%s of %s failed",
                               wg_count(totals.failed + totals.errors).text, runs.text);
    } else {
        wg_overview_set_subject(overview, "%s", wg_counted(scenarios, "scenario").text);
        wg_overview_set_answer(overview, "%s met all expectations", runs.text);
    }
    uint32_t first_notice = overview->row_count;
    wg_add_accepting_scenarios(overview, report);
    return first_notice;
}

static void add_page(struct wg_overview *overview, const struct wg_report *report) {
    if (wg_report_count(report).passed == completed_runs(report)) { /* no page was written */
        char *folder = wg_shell_word(report->run_dir);
        wg_overview_add(overview, WG_ROW_PAGE, "page", "%s report %s",
                        report->program == NULL ? "waggle" : report->program, folder);
        free(folder);
    } else {
        wg_overview_add(overview, WG_ROW_PAGE, "page", "%s/" WG_PAGE_FILE, report->run_dir);
    }
    overview->rows[overview->row_count - 1].priority = WG_ROW_PRIORITY(WG_ROW_KINDS);
}

void wg_conclude_runs(struct wg_overview *overview, const struct wg_report *report,
                      const struct wg_notices *notices, uint32_t first_row) {
    uint32_t completed = completed_runs(report), skipped = wg_report_count(report).skipped;
    enum wg_overview_verdict verdict = wg_verdict_with(report, notices);
    overview->verdict = verdict == WG_OVERVIEW_NOT_TESTED ? verdict : WG_OVERVIEW_PASSED;
    wg_conclude(overview, notices, report->unmet, first_row);
    overview->verdict = verdict;
    if (report->trouble != NULL) {
        wg_overview_set_answer(overview, "%s; %s", report->trouble, overview->answer);
    }
    if (skipped > 0) {
        wg_overview_add(overview, WG_ROW_NOT_CHECKED, "not run", "%s of %s skipped%s%s",
                        wg_count(skipped).text, wg_counted(skipped + completed, "run").text,
                        report->stopped_by == NULL ? "" : " because of ",
                        report->stopped_by == NULL ? "" : report->stopped_by)
            ->priority = WG_ROW_PRIORITY(WG_ROW_KINDS);
    }
    wg_add_clusters(overview, report);
    if (report->run_dir != NULL && completed > 0) {
        add_page(overview, report);
    }
}

struct wg_overview wg_overview_of_runs(const struct wg_report *report) {
    struct wg_overview overview = {0};
    struct wg_notices notices = wg_notices_of_report(report);
    uint32_t first_notice = 0;
    struct wg_phrase rest = {""};
    if (completed_runs(report) == 0) {
        wg_overview_set_answer(&overview, "%s",
                               report->run_count > 0 ? "no run was completed"
                                                     : "there was nothing to run");
    } else if (wg_table_part(report, 0) == report->run_count) {
        first_notice = describe_scenario(&overview, report);
        if (wg_report_count(report).passed == completed_runs(report)) {
            rest = answer_of_pass(report).rest;
        }
    } else {
        first_notice = describe_scenarios(&overview, report);
    }
    if (completed_runs(report) > 0 && wg_report_count(report).passed == completed_runs(report) &&
        wg_notices_first_gap(&notices) != NULL) { /* the gap comes first */
        struct wg_phrase figures = wg_phrase("so far, %s", overview.answer);
        add_clause(&figures, "; ", rest.text);
        rest = figures;
        wg_overview_set_answer(&overview, "%s", "");
    }
    wg_conclude_runs(&overview, report, &notices, first_notice);
    if (rest.text[0] != '\0') {
        wg_overview_set_answer(&overview, "%s; %s", overview.answer, rest.text);
    }
    wg_notices_done(&notices);
    return overview;
}

char *wg_overview_text_of_run(const struct wg_run_result *run) {
    return wg_overview_into_plain(
        wg_overview_of_runs(&(struct wg_report){.runs = run, .run_count = 1}));
}
