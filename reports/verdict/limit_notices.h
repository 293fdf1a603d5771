/* Finds the limits that were met without showing what they claim. */
#ifndef WG_REPORTS_LIMIT_NOTICES_H
#define WG_REPORTS_LIMIT_NOTICES_H

#include "reports/report.h"
#include "reports/verdict/notices.h"

/* For the runs of one scenario: a gap for each limit whose backlog was still growing, whose figure
 * could not move, or whose figure is unrealistic. */
void wg_notices_add_doubtful_limits(struct wg_notices *notices, const struct wg_report *part);

#endif
