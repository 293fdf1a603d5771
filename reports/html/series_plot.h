/* A figure against the values of a setting: medians, ranges over the seeds, and limits. */
#ifndef WG_REPORTS_HTML_SERIES_PLOT_H
#define WG_REPORTS_HTML_SERIES_PLOT_H

#include "reports/compare/series.h"

/* One row for each of the `count` samples, whose labels can be of any length. */
void wg_series_plot(const struct wg_series *series, const char *title,
                    const struct wg_phrase *labels, uint32_t count, FILE *out);
void wg_series_plot_key(FILE *out);

#endif
