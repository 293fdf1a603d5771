/* The top of a page of runs: the same summary as in the terminal, and what was simulated. */
#ifndef WG_REPORTS_HTML_HEAD_H
#define WG_REPORTS_HTML_HEAD_H

#include "reports/html/page.h"
#include "reports/overview/overview.h"

struct wg_overview wg_page_overview(const struct wg_page *page);
/* Begins the page with the summary of all its runs. */
void wg_put_head(const struct wg_page *page, const struct wg_overview *overview, FILE *out);

#endif
