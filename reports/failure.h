/* When two runs have failed in the same way. */
#ifndef WG_REPORTS_FAILURE_H
#define WG_REPORTS_FAILURE_H

#include "reports/result.h"

/* The first violation that fails the run; later ones often follow from it. NULL = none. */
const struct wg_result_violation *wg_failure_cause(const struct wg_run_result *run);
/* The line of the scenario that an unmet expectation or a fault without target names; 0 = none. */
uint32_t wg_violation_line(const struct wg_result_violation *violation);
/* Both have failed, and their causes have the same invariant and blame, the same exporter unless
 * the engine is to blame, and messages that are worded alike. */
bool wg_fail_alike(const struct wg_run_result *a, const struct wg_run_result *b);

#endif
