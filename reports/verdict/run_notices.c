/* See run_notices.h. Everything that a result says beyond its figures passes through this file. */
#include "reports/verdict/run_notices.h"

#include "reports/compare/idle_arguments.h"
#include "reports/figures/expiry.h"
#include "reports/findings/failure.h"
#include "reports/findings/traits.h"
#include "reports/overview/headline.h"
#include "reports/result_parts.h"
#include "reports/verdict/action_notices.h"
#include "reports/verdict/avoided_faults.h"
#include "reports/verdict/actions.h"
#include "reports/verdict/doubts.h"
#include "reports/verdict/limit_notices.h"
#include "reports/verdict/not_checked.h"
#include "reports/overview/overview_parts.h"
#include "reports/report_table.h"
#include "reports/verdict/sinks.h"
#include "reports/verdict/sometimes.h"
#include "reports/verdict/steps.h"
#include "reports/figures/summary.h"
#include "reports/verdict/untested.h"
#include "reports/verdict/warnings.h"
#include "sim/base/counter_names.h"
#include "sim/base/text.h"
#include "sim/base/verbose.h"

#include <stdlib.h>
#include <string.h>

#define FIRED_FAULTS "fault.fired."
#define SCENARIOS_NAMED 2u
#define ROWS_PER_KIND 3u

struct reading {
    struct wg_notices notices;
    const struct wg_report *part;
    const struct wg_run_result *end;
    bool is_generated; /* the scenarios are Waggle's */
    bool is_trial;     /* they test one exporter, which needs no name */
    bool are_faults_late; /* in every run, and no other notice says so */
};

/* The user can do nothing about a step or a fault that Waggle has chosen. */
static void add(struct reading *reading, struct wg_notice notice) {
    if (!reading->is_generated || !wg_doubt_is_gap(notice.doubt) ||
        notice.effect != WG_EFFECT_ROW) {
        wg_notices_add(&reading->notices, notice);
    }
}

/* Waggle's own scenarios provoke trouble on purpose, and the user cannot change them. */
static enum wg_notice_effect effect_of_gap(const struct reading *reading) {
    return reading->is_generated ? WG_EFFECT_ROW : WG_EFFECT_VERDICT;
}

/* --- verdicts --------------------------------------------------------------------------------- */

static bool are_skips_requested(const struct reading *reading) {
    const struct wg_run_result *run = reading->part->runs;
    while (run < reading->end && (run->verdict != WG_SKIPPED || run->is_skipped_on_request)) {
        run++;
    }
    return run == reading->end;
}

static void add_verdicts(struct reading *reading) {
    struct wg_report_totals totals = wg_report_count(reading->part);
    bool has_run = totals.passed + totals.failed + totals.errors > 0;
    uint32_t flaky = 0;
    for (const struct wg_run_result *run = reading->part->runs; run < reading->end; run++) {
        flaky += wg_is_flaky(run);
    }
    const struct wg_notice all[] = {{.doubt = DOUBT_RUN_ERROR, .runs = totals.errors},
                                    {.doubt = DOUBT_FLAKY_FAILURE, .topic = "flaky", .runs = flaky},
                                    {.doubt = DOUBT_FAILURE, .runs = totals.failed},
                                    {.doubt = DOUBT_SKIPPED_RUNS,
                                     .runs = totals.skipped,
                                     .is_accepted = has_run && are_skips_requested(reading)}};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if (all[i].runs > 0) {
            add(reading, all[i]);
        }
    }
}

/* --- steps and faults ------------------------------------------------------------------------- */

/* Whether it failed or was not simulated there, although the scenario does not expect that. */
static bool has_missed_step(const struct wg_run_result *run, uint32_t step) {
    bool found = false;
    for (uint32_t i = 0; i < run->step_issue_count; i++) {
        const struct wg_step_issue *own = &run->step_issues[i];
        found |= own->step == step && own->outcome <= WG_STEP_FAILED && !own->expected;
    }
    return found;
}

static void add_step(void *ctx, const struct wg_step_issue *issue, const char *line) {
    struct reading *reading = ctx;
    const struct wg_report *part = reading->part;
    bool is_chance = wg_action_find(part->runs, WG_ACTION_NEMESIS) != NULL;
    struct wg_phrase topic = wg_phrase("step %u (%s)", issue->step, issue->name);
    struct wg_phrase brief = wg_steps_phrase(part->runs, part->run_count, issue->outcome);
    struct wg_notice notice = {
        .doubt = issue->outcome == WG_STEP_FAILED          ? DOUBT_FAILED_STEP
                 : issue->outcome == WG_STEP_NOT_SIMULATED ? DOUBT_UNSIMULATED_STEP
                                                           : DOUBT_DELAYED_STEP,
        .topic = topic.text,
        .text = line,
        .gap = {.step = issue->step}};
    if (notice.doubt == DOUBT_FAILED_STEP && is_chance) {
        notice.remedy = "run more seeds, correct the step, or expect its `answer`";
    } else if (notice.doubt == DOUBT_DELAYED_STEP) {
        notice.brief = brief.text;
    }
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        notice.runs += has_missed_step(run, issue->step);
    }
    add(reading, notice);
}

static uint64_t counter_of(const struct wg_run_result *run, const char *prefix, const char *name) {
    for (uint32_t i = 0; i < run->counter_count; i++) {
        const char *own = run->counters[i].name;
        if (strncmp(own, prefix, strlen(prefix)) == 0 && strcmp(own + strlen(prefix), name) == 0) {
            return run->counters[i].value;
        }
    }
    return 0;
}

/* One exporter's share of a counter. A run with one exporter, or of 0.8.0, has only the total. */
static uint64_t counter_for(const struct wg_run_result *run, const char *name,
                            const char *exporter) {
    struct wg_phrase prefix = wg_phrase("%s.", name);
    for (uint32_t i = 0; i < run->counter_count; i++) {
        if (strncmp(run->counters[i].name, prefix.text, strlen(prefix.text)) == 0) {
            return counter_of(run, prefix.text, exporter);
        }
    }
    return counter_of(run, "", name);
}

static bool has_ever_fired(const struct reading *reading, const char *fault) {
    const struct wg_run_result *run = reading->part->runs;
    while (run < reading->end && counter_of(wg_run_read(run), FIRED_FAULTS, fault) == 0) {
        run++;
    }
    return run < reading->end;
}

/* The kinds of fault that this run's nemesis has skipped, and that no run has injected. Those that
 * never fit the budget get a notice of their own, unless the whole nemesis was idle. */
static struct wg_phrase skipped_faults(const struct reading *reading,
                                       const struct wg_run_result *run, bool names_all) {
    struct wg_phrase names = {""};
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *own = &run->actions[i];
        if (own->kind == WG_ACTION_DRAWN_FAULT && (names_all || own->is_optional) &&
            !has_ever_fired(reading, own->name)) {
            wg_phrase_add(&names, "%s%s", names.text[0] != '\0' ? ", " : "", own->name);
        }
    }
    return names;
}

static uint32_t runs_made(const struct reading *reading) {
    struct wg_report_totals totals = wg_report_count(reading->part);
    return totals.passed + totals.failed + totals.errors;
}

/* Empty for all runs. */
static struct wg_phrase share_of(const struct reading *reading, uint32_t runs) {
    uint32_t all = runs_made(reading);
    return runs < all ? wg_phrase(" in %s of %s", wg_count(runs).text, wg_counted(all, "run").text)
                      : (struct wg_phrase){""};
}

static void add_idle_nemesis(struct reading *reading, uint32_t idle, struct wg_phrase skipped) {
    struct wg_phrase share = share_of(reading, idle);
    struct wg_phrase brief = wg_phrase("the nemesis injected no fault%s", share.text);
    const char *remedy = skipped.text[0] == '\0' ? wg_doubt_row(DOUBT_IDLE_NEMESIS)->remedy
                                                 : "add replicas, or set `budget: exceed`";
    struct wg_phrase text =
        skipped.text[0] == '\0'
            ? wg_phrase("the nemesis drew no fault that it could inject%s; %s", share.text, remedy)
            : wg_phrase("the nemesis skipped every %s%s, because it had no target or would have "
                        "exceeded the fault budget; %s",
                        skipped.text, share.text, remedy);
    add(reading, (struct wg_notice){.doubt = DOUBT_IDLE_NEMESIS,
                                    .effect = effect_of_gap(reading),
                                    .topic = WG_NEMESIS_TOPIC,
                                    .remedy = remedy,
                                    .text = text.text,
                                    .brief = brief.text,
                                    .runs = idle});
}

static void add_nemesis(struct reading *reading) {
    struct wg_phrase skipped = {""};
    uint32_t idle = 0;
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        const struct wg_action *nemesis = wg_action_find(run, WG_ACTION_NEMESIS);
        idle += nemesis != NULL && nemesis->was_skipped && !nemesis->is_optional;
    }
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        skipped = skipped.text[0] == '\0' ? skipped_faults(reading, run, idle > 0) : skipped;
    }
    if (idle > 0) {
        add_idle_nemesis(reading, idle, skipped);
    } else if (skipped.text[0] != '\0' && !reading->is_generated) {
        struct wg_phrase text = wg_phrase(
            "%s: drawn by the nemesis, but without a target or beyond the fault budget",
            skipped.text);
        add(reading, (struct wg_notice){.doubt = DOUBT_SKIPPED_DRAW, .text = text.text});
    }
}

void wg_notices_weigh_idle_faults(struct wg_notices *notices, uint32_t runs) {
    for (uint32_t i = 0; i < notices->count; i++) {
        struct wg_notice *notice = &notices->all[i];
        bool may_miss =
            notice->kind == WG_NOTICE_IDLE_FAULT || notice->kind == WG_NOTICE_MISSING_LOAD ||
            notice->kind == WG_NOTICE_FAILED_STEP || notice->kind == WG_NOTICE_UNSIMULATED_STEP ||
            (notice->kind == WG_NOTICE_SKIPPED_CHECK &&
             wg_doubt_row(notice->doubt)->gap_after == WG_ALL_RUNS);
        if (may_miss && notice->effect == WG_EFFECT_VERDICT && notice->runs < runs) {
            notice->effect = WG_EFFECT_HEADLINE;
        }
    }
}

/* A listed fault that never began fails a scenario, but not the exporter that it tests. */
static void add_missed_faults(struct reading *reading, const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *own = &run->violations[i];
        if (wg_violation_counts(own) && wg_violates(own, INVARIANT_FAULT_TARGET)) {
            add(reading, (struct wg_notice){.doubt = DOUBT_MISSED_TARGET,
                                            .effect = effect_of_gap(reading),
                                            .topic = own->invariant,
                                            .text = own->message});
            return;
        }
    }
}

/* --- exporters -------------------------------------------------------------------------------- */

static bool was_always_idle(const struct reading *reading, const char *exporter) {
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        for (uint32_t i = 0; i < run->export_count; i++) {
            const struct wg_result_export *row = &run->exports[i];
            if (strcmp(row->exporter, exporter) == 0 && row->delivered > row->added.delivered) {
                return false;
            }
        }
    }
    return true;
}

static void add_idle_exporter(struct reading *reading, enum wg_doubt doubt, const char *exporter,
                              struct wg_phrase brief) {
    struct wg_phrase text = wg_phrase("%s; %s", brief.text, wg_doubt_row(doubt)->remedy);
    struct wg_phrase topic = wg_phrase("%s: %s", exporter, brief.text);
    add(reading, (struct wg_notice){.doubt = doubt,
                                    .topic = topic.text,
                                    .effect = effect_of_gap(reading),
                                    .gap = {.exporter = exporter},
                                    .text = text.text,
                                    .brief = brief.text});
}

static bool was_always_empty(const struct reading *reading, const char *exporter) {
    uint32_t runs = 0;
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        runs += counter_for(run, sim_counter_empty_states, exporter) > 0;
    }
    return runs == runs_made(reading);
}

static void add_idle_exporters(struct reading *reading) {
    const struct wg_run_result *run = wg_first_completed(reading->part);
    if (run->verdict != WG_PASSED || run->violation_count > 0) { /* that may be the reason */
        return;
    }
    for (uint32_t i = 0; i < run->export_count; i++) {
        const char *exporter = run->exports[i].exporter;
        if (i > 0 && strcmp(exporter, run->exports[i - 1].exporter) == 0) {
            continue;
        }
        if (was_always_idle(reading, exporter)) {
            add_idle_exporter(reading, DOUBT_IDLE_EXPORTER, exporter,
                              wg_phrase("%s received no record", exporter));
        } else if (!reading->is_generated && was_always_empty(reading, exporter)) {
            add_idle_exporter(reading, DOUBT_EMPTY_SINK, exporter,
                              wg_phrase("a sink stayed empty"));
        }
    }
}

/* --- warnings --------------------------------------------------------------------------------- */

static void add_warning(struct reading *reading, enum wg_doubt doubt, struct wg_phrase topic,
                        struct wg_phrase text, const char *brief) {
    add(reading,
        (struct wg_notice){.doubt = doubt, .topic = topic.text, .text = text.text, .brief = brief});
}

/* A notice about a limit without load says the same more precisely. */
static bool are_faults_always_late(const struct reading *reading) {
    uint32_t late_runs = 0;
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        for (uint32_t i = 0; i < run->warnings.count; i++) {
            late_runs += wg_warning_kind(&run->warnings.all[i]) == DOUBT_LATE_FAULTS;
        }
    }
    return late_runs == runs_made(reading) &&
           wg_notices_count(&reading->notices, WG_NOTICE_MISSING_LOAD) == 0;
}

static void add_stored_warning(struct reading *reading, const struct wg_warning *warning) {
    struct wg_phrase topic = wg_phrase("%s %s", warning->kind, warning->subject);
    struct wg_phrase text = wg_phrase("%s", warning->message);
    const struct wg_notice *known =
        wg_notices_find(&reading->notices, WG_NOTICE_WARNING, topic.text);
    enum wg_doubt doubt =
        known != NULL ? known->doubt
                      : wg_warning_weigh(warning, reading->part->runs, reading->part->run_count);
    if (wg_doubt_is_gap(doubt)) {
        wg_phrase_add(&text, "; %s", wg_doubt_row(doubt)->remedy);
    }
    add_warning(reading, doubt, topic, text, NULL);
}

static void add_stored_warnings(struct reading *reading, const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->warnings.count; i++) {
        enum wg_doubt kind = wg_warning_kind(&run->warnings.all[i]);
        enum wg_warns warns = wg_doubt_row(kind)->warns;
        if (warns != WG_WARNS_OF_LIMITS &&
            (!reading->is_generated || warns != WG_WARNS_OF_CLUSTER) &&
            (reading->are_faults_late || kind != DOUBT_LATE_FAULTS)) {
            add_stored_warning(reading, &run->warnings.all[i]);
        }
    }
}

/* What went wrong for an operator, although it violates no invariant. */
static void add_troubles(struct reading *reading) {
    const struct wg_report *part = reading->part;
    struct wg_summary summary = wg_summary_of(part->runs, part->run_count);
    const struct wg_growth *behind = wg_growth_first_behind(&summary.growth);
    const struct wg_phrase outages[] = {wg_leaderless_clause(part->runs, part->run_count),
                                        wg_failed_requests_clause(part->runs, part->run_count)};
    if (summary.refusal != NULL) {
        struct wg_phrase text = wg_refusal_phrase(&summary);
        add(reading, (struct wg_notice){.doubt = DOUBT_REFUSED_RESTORE,
                                        .topic = "a restore",
                                        .text = text.text,
                                        .runs = summary.refused_runs});
    }
    for (size_t i = 0; i < sizeof outages / sizeof *outages; i++) {
        if (outages[i].text[0] != '\0') {
            add(reading, (struct wg_notice){.doubt = DOUBT_LONG_OUTAGE,
                                            .topic = outages[i].text,
                                            .brief = outages[i].text});
        }
    }
    if (summary.usage.full_runs > 0) {
        add_warning(reading, DOUBT_FULL_DISK, wg_phrase("full disk"),
                    wg_usage_full_line(&summary.usage),
                    wg_full_disk_clause(part->runs, part->run_count).text);
    }
    if (behind != NULL) {
        add_warning(reading, DOUBT_SLOW_TASK, wg_phrase("task of %s", behind->exporter),
                    wg_task_pace_line(behind),
                    wg_phrase("%s cannot keep up", wg_task_name(behind)).text);
    }
    wg_summary_done(&summary);
}

static void add_expiry(struct reading *reading) {
    const struct wg_growth *sink;
    for (uint32_t e = 0; (sink = wg_worst_expiry(reading->part, e)) != NULL; e++) {
        struct wg_phrase warning = wg_expiry_warning(sink);
        if (warning.text[0] == '\0' && wg_expiry_was_premature(&sink->expiry)) {
            warning =
                wg_phrase("an index's age counts from its creation; start new ones more often");
        }
        if (warning.text[0] != '\0') {
            add_warning(reading, DOUBT_UNTIMELY_EXPIRY, wg_phrase("expiry of %s", sink->exporter),
                        wg_phrase("%s: %s", sink->exporter, warning.text), NULL);
        }
    }
}

/* --- checks and figures ----------------------------------------------------------------------- */

/* Such a warning begins with its table and column, and continues with the details of one run. */
static struct wg_phrase first_two_words(const char *text) {
    size_t len = strcspn(text, ":");
    len += strspn(text + len, ": ");
    len += strcspn(text + len, " ");
    return wg_phrase("%.*s", (int)len, text);
}

/* `exporter` may be NULL for any. */
static bool has_expected_failure(const struct wg_run_result *run, const char *exporter) {
    bool found = false;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *own = &run->violations[i];
        found |= own->expected && (own->exporter == NULL || exporter == NULL ||
                                   strcmp(own->exporter, exporter) == 0);
    }
    return found;
}

/* Whether a gap has hindered that check in every run. */
static bool was_always_skipped(const struct reading *reading,
                               const struct wg_result_not_checked *entry) {
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        bool is_unchecked = run->verdict == WG_SKIPPED;
        for (uint32_t i = 0; i < run->not_checked_count; i++) {
            const struct wg_result_not_checked *own = &run->not_checked[i];
            is_unchecked |=
                wg_doubt_is_gap(wg_doubt_of_code(own->code)) &&
                strcmp(own->check, entry->check) == 0 &&
                (entry->exporter == NULL ||
                 (own->exporter != NULL && strcmp(own->exporter, entry->exporter) == 0));
        }
        if (!is_unchecked) {
            return false;
        }
    }
    return true;
}

/* The row of its code, unless the circumstances make that gap harmless. */
static enum wg_doubt weigh_entry(const struct reading *reading, const struct wg_run_result *run,
                                 const struct wg_result_not_checked *entry) {
    enum wg_doubt doubt = wg_doubt_of_code(entry->code);
    enum wg_gap_after gap_after = wg_doubt_row(doubt)->gap_after;
    if (doubt == DOUBT_CLOCK_BEHIND) {
        return reading->is_trial || run->drawn ? DOUBT_CLOCK_BEHIND_IN_TEST : doubt;
    }
    if (!wg_doubt_is_gap(doubt)) {
        return doubt;
    }
    if (run->drawn && wg_has_drawn_exporters(run)) {
        return DOUBT_DRAWN_CHECKS;
    }
    if (gap_after == WG_ANY_RUN) {
        return doubt;
    }
    if (reading->is_trial && (reading->is_generated || doubt == DOUBT_ASSERTION)) {
        return DOUBT_CHECK_SKIPPED_IN_TEST;
    }
    if (run->verdict == WG_FAILED || has_expected_failure(run, entry->exporter)) {
        return DOUBT_CHECK_AFTER_FAILURE;
    }
    return gap_after == WG_ONE_RUN || was_always_skipped(reading, entry) ? doubt
                                                                         : DOUBT_OCCASIONAL_CHECK;
}

static void add_entry(struct reading *reading, const struct wg_result_not_checked *entry,
                      enum wg_doubt doubt) {
    if (reading->is_generated && doubt == DOUBT_FILE_FAULT_MISSED) {
        return; /* a drawn fault may miss, and a test case decides whether its faults were enough */
    }
    struct wg_phrase subject = entry->exporter == NULL || reading->is_trial
                                   ? wg_phrase("%s", entry->check)
                                   : wg_phrase("%s for %s", entry->check, entry->exporter);
    struct wg_phrase topic = reading->is_trial ? subject
                                               : wg_phrase("%s: %s", subject.text, entry->reason);
    struct wg_phrase brief = wg_phrase("%s was not checked", subject.text);
    const struct wg_doubt_row *row = wg_doubt_row(doubt);
    struct wg_notice notice = {.doubt = doubt,
                               .topic = topic.text,
                               .subject = subject.text,
                               .text = entry->reason,
                               .gap = {.exporter = entry->exporter}};
    if (row->kind == WG_NOTICE_WARNING) {
        notice.subject = reading->is_trial ? NULL : entry->exporter;
        topic = wg_phrase("%s: %s", subject.text, first_two_words(entry->reason).text);
    } else if (wg_doubt_is_gap(doubt) && row->remedy == NULL) {
        const char *remedy = strstr(entry->reason, "; "); /* that of a clock depends on the call */
        notice.remedy = remedy != NULL ? remedy + strlen("; ") : NULL;
    } else if (wg_doubt_is_gap(doubt) && row->kind == WG_NOTICE_SKIPPED_CHECK &&
               row->brief == NULL) {
        notice.brief = brief.text;
    }
    add(reading, notice);
}

/* By Waggle or by the user's assertions, in any run. A scenario that expects a violation of the
 * exporter or the cluster claims nothing about the output. */
static bool was_output_read(const struct reading *reading, const char *exporter) {
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        if (has_expected_failure(run, exporter) ||
            counter_for(run, sim_counter_assertions_run, exporter) > 0) {
            return true;
        }
        for (uint32_t i = 0; i < run->export_count; i++) {
            const struct wg_result_export *row = &run->exports[i];
            if (strcmp(row->exporter, exporter) == 0 && row->sink != WG_SINK_UNSEEN &&
                row->delivered > 0) {
                return true;
            }
        }
    }
    return false;
}

static void add_unseen_sinks(struct reading *reading, const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->export_count; i++) {
        if (run->exports[i].sink == WG_SINK_UNSEEN) {
            const char *exporter = run->exports[i].exporter;
            bool is_named = counter_for(run, sim_counter_empty_states, exporter) > 0;
            const char *remedy = wg_doubt_row(DOUBT_UNSEEN_SINK)->remedy;
            struct wg_phrase text = wg_phrase("what %s stored: its sink was not seen%s%s", exporter,
                                              is_named ? "" : "; ", is_named ? "" : remedy);
            if (wg_notices_find(&reading->notices, WG_NOTICE_SKIPPED_CHECK, text.text) != NULL) {
                continue;
            }
            struct wg_phrase brief = wg_phrase("the output of %s was not checked", exporter);
            /* Outside a swarm, a named sink that stayed empty has its own notice. */
            bool is_gap =
                (!is_named || reading->is_generated) && !was_output_read(reading, exporter);
            add(reading,
                (struct wg_notice){
                    .doubt = is_gap ? DOUBT_UNSEEN_SINK : DOUBT_OCCASIONAL_SINK,
                    .text = text.text,
                    .brief = is_gap ? brief.text : NULL,
                    .remedy = is_named ? "check that the exporter writes to the sink that is named"
                                       : remedy,
                    .gap.exporter = exporter});
        }
    }
}

/* Drawn scenarios skip too many different checks for a row each, so only those of the user's
 * exporters get one. Returns whether it has left any out. */
static bool add_checks(struct reading *reading, const struct wg_run_result *run) {
    bool vary = wg_scenarios_vary(reading->part), left_out = false;
    bool are_own = !vary || !wg_has_drawn_exporters(run);
    for (uint32_t i = 0; i < run->not_checked_count; i++) {
        const struct wg_result_not_checked *entry = &run->not_checked[i];
        if (!vary || (are_own && (entry->exporter != NULL ||
                                  wg_doubt_is_gap(wg_doubt_of_code(entry->code))))) {
            add_entry(reading, entry, weigh_entry(reading, run, entry));
        } else {
            left_out = true;
        }
    }
    if (are_own) {
        add_stored_warnings(reading, run);
    }
    /* A card tells from all of its runs whether it sees the sink. */
    if (are_own && !reading->is_trial) {
        add_unseen_sinks(reading, run);
    }
    return left_out;
}

static void add_all_checks(struct reading *reading) {
    uint32_t incomplete = 0;
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        incomplete += add_checks(reading, run);
        if (run->stopped != NULL) {
            struct wg_phrase text =
                wg_phrase("the rest of the run, and `expect`: stopped %s", run->stopped);
            add(reading, (struct wg_notice){.doubt = DOUBT_STOPPED_RUN, .text = text.text});
        }
    }
    if (incomplete > 0) {
        struct wg_phrase brief = wg_phrase("some checks could not be made in %s",
                                           wg_counted(incomplete, "run").text);
        struct wg_phrase text = wg_phrase("%s; --list-limits lists them", brief.text);
        add(reading, (struct wg_notice){
                         .doubt = DOUBT_DRAWN_CHECKS, .text = text.text, .brief = brief.text});
    }
}

static void add_caveats(struct reading *reading) {
    const struct wg_run_result *run = wg_first_completed(reading->part);
    for (uint32_t i = 0; i < run->caveat_count; i++) {
        add(reading, (struct wg_notice){.doubt = DOUBT_CAVEAT, .text = run->caveats[i]});
    }
}

static void add_unknown(struct reading *reading, struct wg_phrase figure) {
    struct wg_phrase brief = wg_phrase("%s is unknown", figure.text);
    add(reading, (struct wg_notice){.doubt = DOUBT_UNKNOWN_VALUE,
                                    .topic = figure.text,
                                    .brief = brief.text});
}

/* Those that the scenario asks about: figures with a limit, or about its steps and exporters. */
static void add_unknown_figures(struct reading *reading) {
    WG_FOR_RUNS(run, reading->part->runs, reading->part->run_count) {
        for (uint32_t i = 0; i < run->limit_count; i++) {
            if (!run->limits[i].value.known && wg_limit_is_missed(&run->limits[i])) {
                add_unknown(reading, wg_phrase("the %s", run->limits[i].name));
            }
        }
        if (wg_restore_has_failed(run) && !reading->is_generated) {
            add_unknown(reading, wg_phrase("the %s", wg_limit_name("discardedTime").text));
        }
    }
    struct wg_range lost = wg_records_range(reading->part, WG_FIGURE_LOST, NULL);
    if (lost.most == 0 && lost.unknown_runs > 0 && !reading->is_trial &&
        !wg_states_stand_for_records(reading->part)) {
        add_unknown(reading, wg_phrase("the number of lost records"));
    }
}

/* --- the whole -------------------------------------------------------------------------------- */

static void add_details(struct reading *reading) {
    const struct wg_report *part = reading->part;
    if (!reading->is_generated) {
        wg_each_unexpected_step(part->runs, part->run_count, add_step, reading);
        add_troubles(reading);
    }
    if (!wg_scenarios_vary(part)) {
        add_nemesis(reading);
        add_idle_exporters(reading);
        add_expiry(reading);
        add_caveats(reading);
        add_unknown_figures(reading);
        wg_notices_add_never_met(&reading->notices, part);
    }
    wg_notices_weigh_idle_faults(&reading->notices, runs_made(reading));
    if (!reading->is_generated) {
        wg_notices_add_idle_actions(&reading->notices, part);
        wg_notices_add_missing_load(&reading->notices, part);
        wg_notices_add_doubtful_limits(&reading->notices, part);
    }
    reading->are_faults_late = are_faults_always_late(reading);
    add_all_checks(reading);
}

/* A single run of a swarm is described like any scenario, but the user cannot close its gaps. */
static void excuse_drawn_gaps(struct wg_notices *notices) {
    for (uint32_t i = 0; i < notices->count; i++) {
        struct wg_notice *own = &notices->all[i];
        bool is_of_exporter = own->kind == WG_NOTICE_SKIPPED_CHECK ||
                              wg_doubt_row(own->doubt)->gap_after == WG_ANY_RUN;
        if (wg_notice_is_gap(own) && own->gap.name != WG_GAP_NONE && !is_of_exporter) {
            own->effect = WG_EFFECT_HEADLINE;
        }
    }
}

struct wg_notices wg_notices_of_scenario(const struct wg_report *part) {
    if (part->run_count == 0) {
        return (struct wg_notices){0};
    }
    struct reading reading = {
        .part = part, .end = part->runs + part->run_count, .is_generated = wg_scenarios_vary(part)};
    add_verdicts(&reading);
    add_details(&reading);
    wg_notices_add_idle_arguments(&reading.notices, part);
    wg_notices_credit_avoided_faults(&reading.notices, part);
    if (part->runs->drawn) {
        excuse_drawn_gaps(&reading.notices);
    }
    wg_notices_accept_untested(&reading.notices, part);
    wg_notices_waive(&reading.notices, part->waived_kinds);
    return reading.notices;
}

struct wg_notices wg_notices_of_trial(const struct wg_run_result *run, enum wg_author author) {
    struct wg_report part = {.runs = run, .run_count = 1};
    struct reading reading = {
        .part = &part, .end = run + 1, .is_generated = author == WG_BY_WAGGLE, .is_trial = true};
    if (run->scenario != NULL) {
        add_missed_faults(&reading, run);
        add_details(&reading);
    }
    if (author == WG_BY_USER) {
        wg_notices_accept_untested(&reading.notices, &part);
    }
    return reading.notices;
}

struct wg_notices wg_notices_of_report(const struct wg_report *report) {
    if (report->run_count == 0 || wg_table_part(report, 0) == report->run_count) {
        return wg_notices_of_scenario(report);
    }
    struct wg_notices notices = {.places_named = SCENARIOS_NAMED,
                                 .rows_per_kind = sim_is_verbose() ? 0 : ROWS_PER_KIND};
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        struct wg_report part = wg_report_part(report, i);
        wg_notices_merge(&notices, wg_notices_of_scenario(&part), part.runs->scenario);
    }
    return notices;
}

struct wg_unmet_list wg_unmet_of_report(const struct wg_report *report) {
    if (!wg_is_any_unmet(report->unmet)) {
        return (struct wg_unmet_list){0};
    }
    struct wg_notices notices = wg_notices_of_report(report);
    struct wg_unmet_list list = wg_unmet_list_of(report->unmet, &notices);
    wg_notices_done(&notices);
    return list;
}
