/* What contributed most to a figure of a run. Two runs break a limit in the same way only if they
 * agree in it. Only what the run has recorded counts; why/why.h finds the fault that was needed. */
#ifndef WG_REPORTS_LEADING_CAUSE_H
#define WG_REPORTS_LEADING_CAUSE_H

#include "reports/phrase.h"
#include "reports/result.h"

/* For the figure of that name in figure_table.h, of one exporter or (NULL) of all: the cause of
 * most duplicates ("failover"), the fault with the slowest recovery ("broker.kill"), the most
 * frequent reason of rejections ("disk_full"), or what kept the largest log ("exporter").
 * NULL if the run does not record a cause for the figure. The result is borrowed from the run. */
const char *wg_leading_cause(const char *figure, const struct wg_run_result *run,
                             const char *exporter);
/* Whether that figure grows while a partition has no leader. */
bool wg_figure_needs_leader(const char *figure);
/* The leading cause of one replica's log at its peak. */
const char *wg_leading_cause_of_peak(const struct wg_result_peak *peak);
/* A cause as it follows "due to": "power loss", "an exporter that fell behind". */
struct wg_phrase wg_leading_cause_phrase(const char *cause);

#endif
