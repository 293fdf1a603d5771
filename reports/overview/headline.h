/* Clauses of a headline on what went wrong for an operator, although it violates no invariant. */
#ifndef WG_REPORTS_HEADLINE_H
#define WG_REPORTS_HEADLINE_H

#include "reports/phrase.h"
#include "reports/result.h"

/* These two are empty unless the outage was long. */
struct wg_phrase wg_leaderless_clause(const struct wg_run_result *runs, uint32_t count);
struct wg_phrase wg_failed_requests_clause(const struct wg_run_result *runs, uint32_t count);
/* For runs in which a disk was full. */
struct wg_phrase wg_full_disk_clause(const struct wg_run_result *runs, uint32_t count);

#endif
