/* Derives the verdict of a command from its notices, and adds them to its summary. */
#ifndef WG_REPORTS_VERDICT_H
#define WG_REPORTS_VERDICT_H

#include "reports/overview/overview.h"
#include "reports/verdict/unmet.h"

/* PASSED, FAILED or ERROR. Only the command knows whether it has tested anything. */
enum wg_overview_verdict wg_verdict_of(const struct wg_notices *notices, struct wg_unmet unmet);

/* The command has described its findings and figures in `overview`. This function
 *
 *   - turns a pass into a failure or an error, as the notices and the unmet requirements imply,
 *   - continues the headline, and
 *   - adds rows. Those about steps, faults and warnings are inserted at `first_row`; the limits of
 *     the result are appended. */
void wg_conclude(struct wg_overview *overview, const struct wg_notices *notices,
                 struct wg_unmet unmet, uint32_t first_row);
/* Afterwards: labels a pass with a gap as INCOMPLETE, and ends its headline with the first remedy.
 * The verdict, and with it the exit code, stays that of a pass. */
void wg_demand_evidence(struct wg_overview *overview, const struct wg_notices *notices);

#endif
