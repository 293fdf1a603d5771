/* The limits of a verdict in the terminal: what was tolerated, not checked or excused. */
#ifndef WG_REPORTS_LIMIT_LINES_H
#define WG_REPORTS_LIMIT_LINES_H

#include "reports/report.h"

/* A sweep of drawn scenarios meets most limits that there are. Unless the report lists them, one
 * line counts those that do not concern the user's own exporters. */
void wg_print_limits(const struct wg_report *report, FILE *out);

#endif
