/* See run_verdict.h. */
#include "reports/verdict/run_verdict.h"

#include "reports/compare/folded.h"
#include "reports/verdict/run_notices.h"

enum wg_overview_verdict wg_verdict_with(const struct wg_report *report,
                                         const struct wg_notices *notices) {
    struct wg_report_totals totals = wg_report_count(report);
    if (report->trouble != NULL) {
        return WG_OVERVIEW_ERROR;
    }
    return totals.passed + totals.failed + totals.errors > 0 || wg_is_any_unmet(report->unmet)
               ? wg_verdict_of(notices, report->unmet)
               : WG_OVERVIEW_NOT_TESTED;
}

/* Variants that differ only in the time of a fault share their evidence. */
enum wg_overview_verdict wg_verdict_of_runs(const struct wg_report *report) {
    struct wg_report folded = wg_fold_times(report);
    struct wg_notices notices = wg_notices_of_report(&folded);
    enum wg_overview_verdict verdict = wg_verdict_with(&folded, &notices);
    wg_notices_done(&notices);
    wg_folded_done(&folded, report);
    return verdict;
}

bool wg_leaves_gaps_to_merge(const struct wg_report *report) {
    bool leaves = report->is_shard;
    for (uint32_t i = 0; leaves && i < report->run_count; i++) {
        leaves = report->runs[i].verdict != WG_SKIPPED || report->runs[i].is_skipped_on_request;
    }
    return leaves;
}

int wg_exit_code_of_runs(const struct wg_report *report) {
    return wg_exit_code(wg_verdict_of_runs(report), wg_leaves_gaps_to_merge(report));
}
