/* The verdict on the runs of a command, which its headline, exit code and JUnit file share. */
#ifndef WG_REPORTS_RUN_VERDICT_H
#define WG_REPORTS_RUN_VERDICT_H

#include "reports/report.h"
#include "reports/verdict/verdict.h"

/* `notices` are those of the report. */
enum wg_overview_verdict wg_verdict_with(const struct wg_report *report,
                                         const struct wg_notices *notices);
enum wg_overview_verdict wg_verdict_of_runs(const struct wg_report *report);
/* Whether it is a shard that did not break off. No other shard makes the runs of one that did. */
bool wg_leaves_gaps_to_merge(const struct wg_report *report);
int wg_exit_code_of_runs(const struct wg_report *report);

#endif
