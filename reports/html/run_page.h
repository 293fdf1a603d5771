/* The page of one run, in this order: the summary, causes and effects on one time axis, the last
 * moments, and folded tables. Each heading says what was found. */
#ifndef WG_REPORTS_HTML_RUN_PAGE_H
#define WG_REPORTS_HTML_RUN_PAGE_H

#include "reports/html/run_view.h"

/* The page of its only run, but for the footer. */
void wg_run_page(const struct wg_page *page, FILE *out);
/* The same as a part of a sweep's page. `is_summarised`: the page's summary covers this run. */
void wg_run_article(const struct wg_page *page, const struct wg_run_result *run, bool is_summarised,
                    FILE *out);
/* Only the charts of the page's only run. */
void wg_run_timeline(const struct wg_page *page, FILE *out);

/* run_causes.c */
void wg_run_faults_heading(const struct wg_run_view *view);
void wg_run_faults(const struct wg_run_view *view);
/* After a rebalancing or a change of the cluster. */
void wg_run_final_leaders(const struct wg_run_view *view);
void wg_run_roles(const struct wg_run_view *view, int64_t partition);
/* run_effects.c: of one of the story's partitions */
void wg_run_effects(const struct wg_run_view *view, const json_t *partition);
/* run_moments.c */
void wg_run_moments(const struct wg_run_view *view);

#endif
