/* The details that --verbose and --list-limits add to a summary of runs. Each function names the
 * sections that it adds. */
#ifndef WG_REPORTS_DETAILS_H
#define WG_REPORTS_DETAILS_H

#include "reports/overview/overview.h"
#include "reports/report.h"

/* --- details.c: all that a format shows */

void wg_add_details_for_terminal(struct wg_overview *overview, const struct wg_report *report);
/* Without failures, which Markdown leaves to the rows, and JUnit XML adds to each failed run. */
void wg_add_details_for_file(struct wg_overview *overview, const struct wg_report *report);
void wg_add_details_of_failed_run(struct wg_overview *overview, const struct wg_run_result *run);
/* Everything that is known about the only run. */
void wg_add_details_of_replay(struct wg_overview *overview, const struct wg_report *report);
/* `model` has a line for each table, or is nullptr. */
void wg_add_sink_model(struct wg_overview *overview, const char *model);

/* --- details_figures.c */

/* Beyond `most_scenarios`, only the figures that nobody would guess from the table. */
void wg_add_figure_details(struct wg_overview *overview, const struct wg_report *report,
                           uint32_t most_scenarios);
/* Also those of each fault, broker, exporter and replica. */
void wg_add_figure_details_of_run(struct wg_overview *overview, const struct wg_run_result *run);

/* --- details_limits.c */

/* What was tolerated, not checked or excused. A sweep of drawn scenarios meets most limits that
 * there are. Unless the report lists them, one line counts those that do not concern the user's own
 * exporters. */
void wg_add_limit_details(struct wg_overview *overview, const struct wg_report *report);

#endif
