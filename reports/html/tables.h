/* Figures and tables that need no more than results. Each leaves itself out if it has nothing to
 * say. */
#ifndef WG_REPORTS_HTML_TABLES_H
#define WG_REPORTS_HTML_TABLES_H

#include "reports/figures/summary.h"

/* Folded lists of the steps, the checks that were not made, and what was excused. */
void wg_put_not_checked(const struct wg_run_result *runs, uint32_t count, FILE *out);
/* Of one run: "988 to 1,144", "at least 5" or "unknown". */
struct wg_phrase wg_figure_range(const struct wg_summary *summary, enum wg_figure_kind kind);
/* `disk_bytes`: 0 = not known. */
void wg_put_figures(const struct wg_summary *summary, int64_t disk_bytes, FILE *out);
/* `bursts`: those of a story, or NULL. */
void wg_put_repeats(const struct wg_summary *summary, const struct json_t *bursts, FILE *out);
void wg_put_latencies(const struct wg_summary *summary, FILE *out);
/* What simulated services have counted, over runs of one scenario. */
void wg_put_services(const struct wg_run_result *runs, uint32_t count, FILE *out);
void wg_put_replicas(const struct wg_run_result *run, FILE *out);
void wg_put_violations(const struct wg_run_result *run, FILE *out);
void wg_put_logs(const struct wg_run_result *run, FILE *out);

#endif
