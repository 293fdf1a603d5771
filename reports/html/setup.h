/* The paragraph of a page that says what was simulated. */
#ifndef WG_REPORTS_HTML_SETUP_H
#define WG_REPORTS_HTML_SETUP_H

#include "reports/html/page.h"

/* `subject` names the page's runs if it also shows others; otherwise it is empty. */
void wg_put_setup(const struct wg_page *page, const char *subject, FILE *out);

#endif
