/* The page of many runs: the summary, what has changed, a few runs in full, and folded lists of the
 * failures, the spread over seeds, and what was never reached. */
#ifndef WG_REPORTS_HTML_SWEEP_PAGE_H
#define WG_REPORTS_HTML_SWEEP_PAGE_H

#include "reports/html/page.h"

/* But for the footer. */
void wg_sweep_page(const struct wg_page *page, FILE *out);
/* sweep_spread.c: a section for each of that many scenarios. */
void wg_sweep_spread(const struct wg_page *page, uint32_t scenarios, FILE *out);
/* sweep_reached.c */
void wg_sweep_reached(const struct wg_page *page, FILE *out);

#endif
