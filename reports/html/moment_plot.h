/* Figures against the moment of a fault or step, with a point for each run. */
#ifndef WG_REPORTS_HTML_MOMENT_PLOT_H
#define WG_REPORTS_HTML_MOMENT_PLOT_H

#include "reports/compare/variation.h"
#include "reports/html/page.h"

/* Both write nothing if the runs have no moments. */
void wg_put_moment_plots(struct wg_runs runs, FILE *out);
void wg_put_variation_moment_plots(const struct wg_variation *variation, FILE *out);

#endif
