/* The chart of what has become of a run's committed records. */
#ifndef WG_REPORTS_HTML_ACCOUNTS_H
#define WG_REPORTS_HTML_ACCOUNTS_H

#include "reports/result.h"

#include <stdio.h>

/* Writes nothing if the run has no accounting. */
void wg_put_accounts(const struct wg_run_result *run, FILE *out);

#endif
