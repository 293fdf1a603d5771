/* The parts of a page about availability. Each leaves itself out if it has nothing to say. */
#ifndef WG_REPORTS_HTML_AVAILABILITY_H
#define WG_REPORTS_HTML_AVAILABILITY_H

#include "reports/figures/availability_summary.h"

#include <stdio.h>

/* Within <dl class="figures">. */
void wg_put_availability_figures(const struct wg_availability_summary *summary, FILE *out);
/* For one run, a row for each fault. */
void wg_put_recoveries(const struct wg_run_result *run, FILE *out);
/* For several seeds, a row for each figure; without a heading. */
void wg_put_availability_table(const struct wg_availability_summary *summary, FILE *out);

#endif
