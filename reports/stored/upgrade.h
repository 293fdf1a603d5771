/* The one place that knows how earlier releases stored a run. */
#ifndef WG_REPORTS_UPGRADE_H
#define WG_REPORTS_UPGRADE_H

#include <jansson.h>

/* Adds to the JSON of a run whatever its release did not store and can be derived. Everything else
 * stays missing, and so is read as unknown. Accepts any JSON value. */
void wg_result_upgrade(json_t *run);

#endif
