/* Whether a sink's retention keeps documents as long as its minimum age suggests. An index's age
 * counts from its creation, so its newest documents are always kept for less. */
#ifndef WG_REPORTS_EXPIRY_H
#define WG_REPORTS_EXPIRY_H

#include "reports/figures/growth.h"

/* "36 h" or "30 days" */
struct wg_phrase wg_age_phrase(int64_t ms);
/* Whether the run has deleted a document long before the minimum age. */
bool wg_expiry_was_premature(const struct wg_expiry *expiry);
/* "12,350 documents after 8 s to 10 min"; only if any have expired. */
struct wg_phrase wg_expired_phrase(const struct wg_growth *sink);
/* If the settings will delete documents long before the minimum age: why, and what to change.
 * Otherwise empty. */
struct wg_phrase wg_expiry_warning(const struct wg_growth *sink);
/* The minimum age with one more period of an index, if that resolves this warning; else 0. */
int64_t wg_expiry_better_age_ms(const struct wg_growth *sink);
/* The archiver's rollover interval, or else the date pattern, that resolves this warning. NULL
 * without a warning, or if none is short enough. */
const char *wg_expiry_better_period(const struct wg_growth *sink);

#endif
