/* The failed runs of a sweep, grouped so that a report can show each failure once. */
#ifndef WG_REPORTS_FAILURE_GROUPS_H
#define WG_REPORTS_FAILURE_GROUPS_H

#include "reports/phrase.h"
#include "reports/result.h"

#define WG_GROUP_VIOLATIONS 5u

struct wg_group_violation {
    const struct wg_result_violation *violation;
    const struct wg_run_result *run;
};

/* Runs of one scenario with the same root cause (failure.h), or with the same error. Flaky runs are
 * kept apart from reproducible ones. Everything is borrowed from the runs. */
struct wg_failure_group {
    const struct wg_run_result **runs;
    uint32_t run_count;
    const struct wg_run_result *example; /* a shrunk run if there is one, else the first */
    /* One violation per kind: the root cause, the example's others, then those that only other
     * runs have. */
    struct wg_group_violation shown[WG_GROUP_VIOLATIONS];
    uint32_t shown_count;
    uint64_t not_shown; /* violations of the example */
    uint32_t retries, retries_alike;
};

struct wg_failure_groups {
    struct wg_failure_group *all; /* in the order of their first runs */
    uint32_t count;
};

struct wg_failure_groups wg_failure_groups_of(const struct wg_run_result *runs, uint32_t count);
void wg_failure_groups_done(struct wg_failure_groups *groups);
/* The run that is furthest from its limit or has lost the most records; of equals, the example. */
const struct wg_run_result *wg_group_worst(const struct wg_failure_group *group);
/* "seed 7", or "3 seeds: 7, 8, 9"; a long list is abbreviated. */
struct wg_phrase wg_group_seeds(const struct wg_failure_group *group);
/* "reproducible: 2 of 2 retries failed in the same way", or "flaky: ..." */
struct wg_phrase wg_retries_phrase(const struct wg_failure_group *group);

#endif
