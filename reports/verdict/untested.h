/* The names of a scenario's gaps, and its entries of `tolerate` that accept them. Those entries are
 * `untested` in results, so that every command which reads a run honours them. */
#ifndef WG_REPORTS_UNTESTED_H
#define WG_REPORTS_UNTESTED_H

#include "reports/report.h"
#include "reports/verdict/notices.h"

#define WG_UNTESTED_MARK " [untested: " /* begins the name at the end of a gap's text */

/* Indexed by enum wg_gap; the first is NULL. */
extern const char *const wg_gap_names[WG_GAP_NAMES];

struct wg_untested {
    struct wg_gap_scope scope; /* a member that is not set matches everything */
    const char *reason;
};

/* Copies the strings. */
void wg_untested_add(struct wg_run_result *run, struct wg_untested entry);

/* Turns each gap that the scenario of `part` tolerates into a remark with the reason. The others
 * end with the entry that would tolerate them. */
void wg_notices_accept_untested(struct wg_notices *notices, const struct wg_report *part);

#endif
