/* The summary of runs: of a sweep, of one of its scenarios, or of a single run. */
#ifndef WG_REPORTS_OVERVIEW_RUNS_H
#define WG_REPORTS_OVERVIEW_RUNS_H

#include "reports/overview/overview.h"
#include "reports/report.h"

/* Figures are those of one run: a range over the seeds, or the worst seed, whose command follows.
 * Commands start with `program` (NULL = "waggle"). Without `run_dir`, no page is named. */
struct wg_overview wg_overview_of_runs(const struct wg_report *report);
/* Ends a summary of these runs: wg_conclude, then the skipped runs and the page. */
void wg_conclude_runs(struct wg_overview *overview, const struct wg_report *report,
                      const struct wg_notices *notices, uint32_t first_row);
/* That of one run as plain text for a file, which may be read on another machine. To be freed. */
char *wg_overview_text_of_run(const struct wg_run_result *run);

#endif
