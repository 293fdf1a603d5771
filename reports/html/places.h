/* The table that splits the figures of a run by partition and exporter. */
#ifndef WG_REPORTS_HTML_PLACES_H
#define WG_REPORTS_HTML_PLACES_H

#include "reports/result.h"

#include <stdio.h>

/* Writes nothing for a run with only one partition and one exporter, or without any damage. */
void wg_put_places(const struct wg_run_result *run, FILE *out);

#endif
