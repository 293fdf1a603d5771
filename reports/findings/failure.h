/* When two runs have failed in the same way. */
#ifndef WG_REPORTS_FAILURE_H
#define WG_REPORTS_FAILURE_H

#include "reports/phrase.h"
#include "reports/result.h"

/* The first violation that fails the run; later ones often follow from it. That of an exporter goes
 * before a fault that found no target. NULL = none. */
const struct wg_result_violation *wg_failure_cause(const struct wg_run_result *run);
/* The identity of a failure: the same invariant, reason, location and blame, and the same exporter
 * unless the engine is to blame. A broken limit must be on the same figure, with the same leading
 * cause. NULL is like nothing. */
bool wg_violations_alike(const struct wg_result_violation *a, const struct wg_result_violation *b);
/* Both have failed with causes that are alike, or both have ended in the same error. */
bool wg_fail_alike(const struct wg_run_result *a, const struct wg_run_result *b);
/* Whether the run has failed, but one of its retries has not. */
bool wg_is_flaky(const struct wg_run_result *run);
/* "flaky: failed 1 of 4 runs" */
struct wg_phrase wg_flaky_phrase(uint32_t failed, uint32_t runs);
/* Whether a shrunk scenario, as the shrinker writes it, has no faults and no nemesis. */
bool wg_shrunk_has_no_faults(const char *yaml);

#define WG_NO_FAULT_NEEDED "the smaller scenario fails in the same way without any injected fault"

/* Whether it neither damages data nor stops the exporter. Other violations come first. */
bool wg_is_side_issue(const struct wg_result_violation *violation);
/* Whether it only says that records or rows are lost or wrong, and nothing about the cause. */
bool wg_is_plain_damage(const struct wg_result_violation *violation);
/* Whether the bug behind `cause` may also explain this violation of the same run. */
bool wg_may_follow_from(const struct wg_result_violation *other,
                        const struct wg_result_violation *cause);

#endif
