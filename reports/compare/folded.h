/* A grid of --vary in which some keys are the times of faults or steps, seen as a variation of the
 * other keys alone. Each row then has the runs of all times, as if its seeds had chosen them. */
#ifndef WG_REPORTS_COMPARE_FOLDED_H
#define WG_REPORTS_COMPARE_FOLDED_H

#include "reports/report.h"

/* Borrows from the report, and equals it if there is nothing to fold. In the new plan, `moments`
 * is the number of times, and `seeds` the number of runs in a row. */
struct wg_report wg_fold_times(const struct wg_report *report);
void wg_folded_done(struct wg_report *folded, const struct wg_report *original);

#endif
