/* Checks that were not made, added up per scenario, check, exporter and reason. */
#ifndef WG_REPORTS_NOT_CHECKED_H
#define WG_REPORTS_NOT_CHECKED_H

#include "reports/overview/overview.h"
#include "reports/phrase.h"
#include "reports/result.h"

struct json_t;

/* Runs of one scenario follow each other. Adds a section with one line per sum, as in
 * "not checked in orders: record-sequence for exporter es, 12 times in 2 runs: REASON". */
void wg_add_not_checked_details(struct wg_overview *overview, const struct wg_run_result *runs,
                                uint32_t count);
/* The sums as a list, a new reference. */
struct json_t *wg_not_checked_json(const struct wg_run_result *runs, uint32_t count);
/* One that the broker's version lacks leaves no invariant unchecked. */
bool wg_check_is_capability(const char *check);
/* For a headline: "record-sequence was not fully checked"; empty if every check was made. */
struct wg_phrase wg_not_checked_phrase(const struct wg_run_result *runs, uint32_t count);

/* Failures that faults and limits explain, added up per check and reason over all the runs, those
 * of the most runs first: "excused: answers reported no failure, because ...". At most `most`
 * lines, the last of which then counts the rest. `is_wanted` selects checks, and may be NULL. */
void wg_add_excused_details(struct wg_overview *overview, const struct wg_run_result *runs,
                            uint32_t count, uint32_t most, bool (*is_wanted)(const char *check));
/* The sums as a list, a new reference. */
struct json_t *wg_excused_json(const struct wg_run_result *runs, uint32_t count);
bool wg_any_excused(const struct wg_run_result *runs, uint32_t count);
/* The entry which says that an exporter's clock fell behind virtual time, or NULL. */
struct wg_result_not_checked *wg_slow_clock_of(const struct wg_run_result *r);

#endif
