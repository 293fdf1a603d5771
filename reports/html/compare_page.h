/* The page of --vary, and the comparison with an earlier sweep. */
#ifndef WG_REPORTS_HTML_COMPARE_PAGE_H
#define WG_REPORTS_HTML_COMPARE_PAGE_H

#include "reports/html/page.h"

void wg_variation_page(const struct wg_page *page, FILE *out);
/* The top of a page, with its main heading. */
void wg_put_comparisons(const struct wg_page *page, FILE *out);
/* Its headline, the sentence on what was simulated, and its table. */
struct wg_grid;
void wg_put_grid(const struct wg_grid *grid, const char *setup, FILE *out);

#endif
