/* Usage over the runs of one scenario: requests are added up, and everything else is that of the
 * worst run. All writers use these words. */
#ifndef WG_REPORTS_USAGE_SUMMARY_H
#define WG_REPORTS_USAGE_SUMMARY_H

#include "reports/phrase.h"
#include "reports/result.h"
#include "reports/figures/usage.h"

/* Borrows from the runs. Pointers are NULL if no run has such a thing. */
struct wg_usage_summary {
    uint32_t runs; /* that have a usage */
    const struct wg_run_result *largest; /* with the highest disk use ... */
    uint32_t largest_broker;             /* ... on this broker */
    uint64_t state_bytes, snapshot_bytes; /* the most on one broker */
    const struct wg_run_result *longest_full;
    uint32_t full_runs;
    struct wg_request_usage requests;
    const struct wg_run_result *slowest; /* to catch up ... */
    const struct wg_backlog *backlog;    /* ... with this backlog */
    uint32_t behind_runs;                /* that ended with a backlog */
};

void wg_usage_summary_add(struct wg_usage_summary *summary, const struct wg_run_result *run);

/* Whether requests were rejected for lack of disk space or by backpressure. */
bool wg_usage_rejects_load(const struct wg_usage_summary *summary);
/* Whether the figure deserves a place in a short summary. */
bool wg_usage_disk_stands_out(const struct wg_usage_summary *summary);
bool wg_usage_backlog_stands_out(const struct wg_usage_summary *summary);

/* "from 3:15 to 10:00 (6.8 min)" */
struct wg_phrase wg_full_time_phrase(const struct wg_full_time *full);
/* "disk full" */
const char *wg_rejection_phrase(enum wg_rejection kind);
/* "disk full 9,101, not the leader 3" */
struct wg_phrase wg_rejections_phrase(const struct wg_request_usage *requests);
/* "es caught up 18 s after the outage ended at 2:00" */
struct wg_phrase wg_backlog_phrase(const struct wg_backlog *backlog);
/* "; seed 7", or empty if there is only that run. */
struct wg_phrase wg_usage_seed_phrase(const struct wg_usage_summary *summary,
                                      const struct wg_run_result *run);
/* "disk full on all 3 brokers from 3:15 to 10:00 (6.8 min)"; one must have been full. */
struct wg_phrase wg_usage_full_line(const struct wg_usage_summary *summary);
struct wg_phrase wg_usage_rejected_line(const struct wg_usage_summary *summary);

/* A new reference, or NULL if no run has a usage. */
struct json_t *wg_usage_summary_json(const struct wg_usage_summary *summary);

#endif
