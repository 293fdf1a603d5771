/* What the headline of a report may claim about runs that passed. */
#ifndef WG_REPORTS_HEADLINE_H
#define WG_REPORTS_HEADLINE_H

#include "reports/phrase.h"
#include "reports/result.h"

/* Steps that did not go as planned, full disks, and tasks that cannot keep up; or empty. */
struct wg_phrase wg_headline_warnings(const struct wg_run_result *runs, uint32_t count);
/* What a reader would wrongly take for granted from "passed": lost and skipped records, losses that
 * could not be counted, checks that were not made, and the warnings. Empty if there are none. */
struct wg_phrase wg_headline_caveats(const struct wg_run_result *runs, uint32_t count);
/* For one run that passed without violations: "nothing was lost, ...", or its caveats; then its
 * duplicates. It has no warnings. */
struct wg_phrase wg_headline_of_pass(const struct wg_run_result *run);

#endif
