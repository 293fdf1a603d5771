/* The details of a summary that give the limits of its verdict. */
#include "reports/overview/details.h"

#include "reports/result_parts.h"
#include "reports/verdict/not_checked.h"
#include "reports/figures/summary.h"
#include "reports/tolerated.h"
#include "sim/base/memory.h"
#include "sim/base/reasons.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

#define EXCUSES_SHOWN 5u

enum kind { TOLERATED, NOT_CHECKED, EXCUSED, KINDS };

struct selection {
    const struct wg_report *report;
    json_t *omitted[KINDS]; /* sets of invariants with their reasons */
};

static void add_each_limit(struct wg_overview *overview, const struct wg_report *report) {
    struct wg_tolerated_list list = wg_tolerated_of(report);
    wg_overview_set_section(overview, "Tolerated");
    for (uint32_t i = 0; i < list.count; i++) {
        const struct wg_tolerated *entry = &list.entries[i];
        wg_overview_add_detail(overview, "tolerated in %s: %" PRIu64 " of %s in %s: %s",
                               entry->scenario, entry->violations, entry->invariant,
                               wg_counted(entry->runs, "run").text, entry->reason);
    }
    wg_tolerated_done(&list);
    wg_add_not_checked_details(overview, report->runs, report->run_count);
    wg_add_excused_details(overview, report->runs, report->run_count,
                           report->lists_limits ? UINT32_MAX : EXCUSES_SHOWN,
                           report->shows_excused);
}

/* Counts the limit if it is left out. Without an exporter, `liveness` is about the cluster. */
static bool keep(struct selection *selection, enum kind kind, const char *invariant,
                 const char *exporter, const char *reason) {
    const struct wg_report *report = selection->report;
    bool concerns_users = report->shows_excused == NULL || report->shows_excused(invariant);
    if (!wg_has_drawn_exporters(report->runs) &&
        ((exporter != NULL && kind != EXCUSED) ||
         (concerns_users &&
          (exporter != NULL || sim_invariant_named(invariant) != INVARIANT_LIVENESS)))) {
        return true;
    }
    json_object_set_new_nocheck(selection->omitted[kind],
                                wg_phrase("%s %s", invariant, reason).text, json_true());
    return false;
}

/* A new list, which borrows its strings. */
static struct wg_result_not_checked *kept_entries(struct selection *selection, enum kind kind,
                                                  const struct wg_result_not_checked *all,
                                                  uint32_t *count) {
    struct wg_result_not_checked *kept = sim_must_zeros((*count + 1) * sizeof *kept);
    uint32_t total = *count;
    *count = 0;
    for (uint32_t i = 0; i < total; i++) {
        if (keep(selection, kind, all[i].check, all[i].exporter, all[i].reason)) {
            kept[(*count)++] = all[i];
        }
    }
    return kept;
}

/* A copy with three new lists. */
static struct wg_run_result with_kept_limits(struct selection *selection,
                                             const struct wg_run_result *run) {
    struct wg_run_result copy = *run;
    copy.not_checked =
        kept_entries(selection, NOT_CHECKED, run->not_checked, &copy.not_checked_count);
    copy.excused = kept_entries(selection, EXCUSED, run->excused, &copy.excused_count);
    copy.violations = sim_must_zeros((run->violation_count + 1) * sizeof *copy.violations);
    copy.violation_count = 0;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *one = &run->violations[i];
        if (one->tolerated != NULL &&
            keep(selection, TOLERATED, one->invariant, one->exporter, one->tolerated)) {
            copy.violations[copy.violation_count++] = *one;
        }
    }
    return copy;
}

static void count_omitted_limits(struct wg_overview *overview, const struct selection *selection) {
    size_t tolerated = json_object_size(selection->omitted[TOLERATED]);
    size_t not_checked = json_object_size(selection->omitted[NOT_CHECKED]);
    size_t excused = json_object_size(selection->omitted[EXCUSED]);
    if (tolerated + not_checked + excused > 0) {
        wg_overview_set_section(overview, "Not listed");
        wg_overview_add_detail(overview,
                "%slimits of the checks, by kind: %zu tolerated, %zu not checked, %zu excused "
                "(--list-limits lists them)",
                wg_has_drawn_exporters(selection->report->runs) ? "" : "other ", tolerated,
                not_checked, excused);
    }
}

void wg_add_limit_details(struct wg_overview *overview, const struct wg_report *report) {
    if (report->lists_limits || report->run_count < 2 || !report->runs[0].drawn) {
        add_each_limit(overview, report);
        return;
    }
    struct selection selection = {report, {json_object(), json_object(), json_object()}};
    struct wg_run_result *runs = sim_must_zeros(report->run_count * sizeof *runs);
    struct wg_report shown = *report;
    for (uint32_t i = 0; i < report->run_count; i++) {
        runs[i] = with_kept_limits(&selection, wg_run_read(&report->runs[i]));
    }
    shown.runs = runs;
    shown.lists_limits = true;
    add_each_limit(overview, &shown);
    count_omitted_limits(overview, &selection);
    for (uint32_t i = 0; i < report->run_count; i++) {
        free(runs[i].not_checked);
        free(runs[i].excused);
        free(runs[i].violations);
    }
    free(runs);
    for (enum kind kind = 0; kind < KINDS; kind++) {
        json_decref(selection.omitted[kind]);
    }
}
