/* The summary (reports/overview/overview.h) at the top of a page. The caller writes the subject
 * above the headline, and may describe what was tested between the headline and the rows. */
#ifndef WG_REPORTS_HTML_OVERVIEW_H
#define WG_REPORTS_HTML_OVERVIEW_H

#include "reports/findings/evidence.h"
#include "reports/overview/overview.h"

/* "Failed: the answer.", in an element such as "h1". */
void wg_html_overview_headline(const struct wg_overview *overview, const char *tag, FILE *out);
/* All rows in their order, except those that point to a page. */
void wg_html_overview_rows(const struct wg_overview *overview, FILE *out);
/* A fold with the stacks of the evidence, if it has any. Accepts NULL. */
void wg_html_stacks(const struct wg_evidence *evidence, FILE *out);

#endif
