/* Violations in results that were stored before violations had a `reason`. */
#ifndef WG_REPORTS_STORED_VIOLATION_H
#define WG_REPORTS_STORED_VIOLATION_H

#include <jansson.h>

/* Derives the structured fields from the message. The reason is "unknown" unless the message has
 * one of the few phrases that older builds gave a meaning to. */
void wg_violation_derive_fields(json_t *violation);

#endif
