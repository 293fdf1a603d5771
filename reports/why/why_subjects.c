/* Chooses the figures to explain: missed limits, the headline's figures, and the one whose worst
 * moment the summary gives. */
#include "reports/result_parts.h"
#include "reports/why/why.h"

#include "reports/compare/worst_moment.h"
#include "reports/figures/figures.h"
#include "reports/figures/place.h"
#include "reports/figures/shown_figures.h"
#include "reports/overview/headline.h"
#include "reports/overview/overview_parts.h"
#include "reports/verdict/actions.h"

#include <string.h>

static const struct wg_limit *limit_in(const struct wg_run_result *run,
                                       const struct wg_limit *wanted) {
    for (uint32_t i = 0; i < run->limit_count; i++) {
        if (wg_limit_is_same(&run->limits[i], wanted)) {
            return &run->limits[i];
        }
    }
    return NULL;
}

/* Without an exporter: the sum of counts of records, and otherwise the worst exporter's value. */
static struct wg_figure read_figure(const struct wg_named_figure *figure,
                                    const struct wg_run_result *run, const char *exporter) {
    if (exporter != NULL || !figure->source->is_per_exporter) {
        return wg_figure_read(figure, run, exporter);
    }
    for (enum wg_figure_kind kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        if (strcmp(wg_record_figure_name(kind), figure->name) == 0) {
            return wg_run_figures(run, NULL).of[kind];
        }
    }
    struct wg_figure most = {0};
    for (uint32_t i = 0; i < run->export_count; i++) {
        struct wg_figure own = wg_figure_read(figure, run, run->exports[i].exporter);
        most = own.known && own.value >= most.value ? own : most;
    }
    return most;
}

struct wg_figure wg_why_value(const struct wg_why_subject *subject,
                              const struct wg_run_result *run) {
    if (subject->partition != 0) {
        return wg_figure_at(subject->figure, run, (struct wg_place){subject->partition, -1, NULL});
    }
    if (subject->limit == NULL) {
        return read_figure(subject->figure, run, subject->exporter);
    }
    const struct wg_limit *limit = limit_in(run, subject->limit);
    return limit != NULL ? limit->value : (struct wg_figure){0};
}

/* A run that ended early has no actions. */
bool wg_why_was_disturbed(const struct wg_run_result *run) {
    bool found = run->step_time_count > 0;
    for (uint32_t i = 0; i < run->action_count; i++) {
        const struct wg_action *action = &run->actions[i];
        found |= !action->was_skipped &&
                 (action->kind == WG_ACTION_FAULT || action->kind == WG_ACTION_NEMESIS);
    }
    return found;
}

/* A run without faults that ended early has a violation, whose story is its explanation. */
static bool can_be_explained(const struct wg_run_result *run) {
    return !run->drawn && run->verdict != WG_ERROR &&
           (wg_why_was_disturbed(run) || run->availability != NULL);
}

/* Without an exporter, a sum over all of them is lower, and a maximum loses its place. */
bool wg_why_is_other_exporter(const struct wg_why_subject *subject, const char *exporter) {
    if (subject->exporter != NULL || subject->figure == NULL) {
        return subject->exporter != NULL && strcmp(subject->exporter, exporter) != 0;
    }
    if (!subject->figure->source->is_per_exporter) {
        return true;
    }
    uint64_t whole = wg_why_value(subject, subject->run).value;
    bool is_elsewhere = false;
    for (uint32_t i = 0; i < subject->run->export_count; i++) {
        const char *id = subject->run->exports[i].exporter;
        is_elsewhere |= strcmp(id, exporter) != 0 &&
                        read_figure(subject->figure, subject->run, id).value == whole;
    }
    return is_elsewhere && read_figure(subject->figure, subject->run, exporter).value < whole;
}

/* Another place may be the worst in an experiment, and would hide its effect on this one. The row
 * names a partition only for the time without a leader, and an exporter that has the whole
 * value. */
static struct wg_why_subject at_worst_place(struct wg_why_subject subject) {
    if (subject.figure == NULL) {
        return subject;
    }
    struct wg_place worst =
        wg_worst_place_of(subject.figure, subject.run, 1, subject.exporter).place;
    if (subject.figure == wg_figure_named("timeWithoutLeader")) {
        subject.partition = worst.partition;
    } else if (subject.limit == NULL && worst.exporter != NULL &&
               wg_has_several_exporters(subject.run) &&
               read_figure(subject.figure, subject.run, worst.exporter).value ==
                   wg_why_value(&subject, subject.run).value) {
        subject.exporter = worst.exporter;
    }
    return subject;
}

static void add(struct wg_why_subjects *subjects, struct wg_why_subject subject) {
    for (uint32_t i = 0; subject.figure != NULL && i < subjects->count; i++) {
        const struct wg_why_subject *known = &subjects->all[i];
        if (known->figure == subject.figure &&
            (known->exporter == NULL || subject.exporter == NULL ||
             strcmp(known->exporter, subject.exporter) == 0)) {
            return;
        }
    }
    if (subject.run != NULL && can_be_explained(subject.run) &&
        subjects->count < WG_WHY_SUBJECTS_MAX) {
        subjects->all[subjects->count++] = at_worst_place(subject);
    }
}

/* --- missed limits ---------------------------------------------------------------------------- */

static bool is_missed(const struct wg_run_result *run, const struct wg_limit *limit) {
    return run->verdict == WG_FAILED && wg_limit_is_missed(limit) && !limit->counts_events;
}

static const struct wg_named_figure *figure_of(const struct wg_limit *limit) {
    for (uint32_t i = 0; i < wg_named_figure_count; i++) {
        if (strcmp(wg_limit_name(wg_named_figures[i].name).text, limit->name) == 0) {
            return &wg_named_figures[i];
        }
    }
    return NULL;
}

static void add_limit(struct wg_why_subjects *subjects, const struct wg_report *part,
                      const struct wg_run_result *first, const struct wg_limit *limit) {
    for (uint32_t i = 0; i < subjects->count; i++) {
        if (wg_limit_is_same(subjects->all[i].limit, limit)) {
            return;
        }
    }
    struct wg_why_subject worst = {first, limit, figure_of(limit), limit->exporter, 0};
    WG_FOR_RUNS(run, first, (size_t)(part->runs + part->run_count - first)) {
        const struct wg_limit *own = limit_in(run, limit);
        if (own != NULL && is_missed(run, own) && wg_limit_is_worse(own, worst.limit)) {
            worst.run = run;
            worst.limit = own;
        }
    }
    add(subjects, worst);
}

/* --- the headline ----------------------------------------------------------------------------- */

/* Returns whether any run has that figure above 0. */
static bool add_figure(struct wg_why_subjects *subjects, const struct wg_report *part,
                       const char *name) {
    struct wg_why_subject subject = {.figure = wg_figure_named(name)};
    struct wg_range range = {0};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        struct wg_figure value = read_figure(subject.figure, run, NULL);
        if (value.known) {
            wg_range_add(&range, run, value);
        }
    }
    subject.run = range.most > 0 ? range.worst : NULL;
    add(subjects, subject);
    return range.most > 0;
}

static void add_outage(struct wg_why_subjects *subjects, const struct wg_report *part) {
    bool lacks_leader = wg_leaderless_clause(part->runs, part->run_count).text[0] != '\0';
    bool fails_requests = wg_failed_requests_clause(part->runs, part->run_count).text[0] != '\0';
    const char *name = wg_named_range(part, "diskFullTime").most > 0 ? "diskFullTime"
                       : lacks_leader                                ? "timeWithoutLeader"
                       : fails_requests                              ? "failedRequests"
                                                                     : NULL;
    if (name != NULL) {
        add_figure(subjects, part, name);
    }
}

/* Those of --show, if it is their high values that need an explanation. */
static void add_shown(struct wg_why_subjects *subjects, const struct wg_report *part) {
    if (wg_shown_figure(0) == NULL) {
        return;
    }
    struct wg_series_set set = wg_series_of(part, 1);
    for (const struct wg_series *series = set.all; series < set.all + set.count; series++) {
        if (series->figure != NULL && series->worse > 0 && wg_shown_rank(series->name) > 0) {
            add_figure(subjects, part, series->name);
        }
    }
    wg_series_done(&set);
}

/* At most one figure each for missing data, an outage, duplicates and lateness. */
static void add_headline(struct wg_why_subjects *subjects, const struct wg_report *part) {
    static const char *const losses[] = {"lost", "missed", "discardedRecords", "expiredEarly"};
    bool has_loss = false;
    for (size_t i = 0; i < sizeof losses / sizeof *losses && !has_loss; i++) {
        has_loss = add_figure(subjects, part, losses[i]);
    }
    struct wg_report_totals totals = wg_report_count(part);
    if (totals.failed + totals.errors > 0) {
        return;
    }
    add_outage(subjects, part);
    if (!add_figure(subjects, part, "storedTwice") && wg_first_completed(part)->question != NULL) {
        add_figure(subjects, part, "deliveredAgain");
    }
    if (wg_lateness_phrase(part).text[0] != '\0') {
        add_figure(subjects, part, "timeUntilStored");
    }
}

static void add_worst_moment(struct wg_why_subjects *subjects, const struct wg_report *part) {
    if (wg_run_with_moments(part) == NULL || wg_group_completed(part) < 2) {
        return;
    }
    struct wg_series_set set = wg_series_by_moment(part);
    const struct wg_series *series = wg_main_by_moment(&set);
    if (series != NULL && series->figure != NULL && series->samples->min < series->samples->max) {
        struct wg_moment_point worst = wg_worst_point(series, part);
        add(subjects,
            (struct wg_why_subject){worst.run, worst.limit, series->figure, series->exporter, 0});
    }
    wg_series_done(&set);
}

struct wg_why_subjects wg_why_subjects_of(const struct wg_report *part, bool has_headline) {
    struct wg_why_subjects subjects = {0};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->limit_count; i++) {
            if (is_missed(run, &run->limits[i])) {
                add_limit(&subjects, part, run, &run->limits[i]);
            }
        }
    }
    if (has_headline && wg_group_completed(part) > 0) {
        add_shown(&subjects, part);
        add_headline(&subjects, part);
        add_worst_moment(&subjects, part);
    }
    return subjects;
}
