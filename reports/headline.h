/* The warnings in the headline of runs that passed. */
#ifndef WG_REPORTS_HEADLINE_H
#define WG_REPORTS_HEADLINE_H

#include "reports/phrase.h"
#include "reports/result.h"

/* Steps that did not go as planned, full disks, and tasks that cannot keep up; or empty. */
struct wg_phrase wg_headline_warnings(const struct wg_run_result *runs, uint32_t count);

#endif
