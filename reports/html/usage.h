/* Disk use, rejected requests, backlogs and sink growth on a page. Each part leaves itself out if
 * it has nothing to say. */
#ifndef WG_REPORTS_HTML_USAGE_H
#define WG_REPORTS_HTML_USAGE_H

#include "reports/html/run_view.h"

/* Items of <dl class="figures">. */
void wg_put_usage_figures(const struct wg_usage_summary *summary, FILE *out);
/* The brokers of the run that used most disk space, all requests, and the slowest backlogs. */
void wg_put_usage_tables(const struct wg_usage_summary *summary, FILE *out);
void wg_put_growth_table(const struct wg_growth_summary *summary, FILE *out);
/* Rows of the time axis: disks and rejected requests. */
void wg_run_disks(const struct wg_run_view *view);
bool wg_run_has_disk_charts(const struct wg_run_view *view);

#endif
