/* Finds the limits that were met only by a figure that is better than it would be in a real
 * cluster (docs/reference/fidelity.md, "Figures"). */
#ifndef WG_REPORTS_UNREALISTIC_H
#define WG_REPORTS_UNREALISTIC_H

#include "reports/verdict/limits.h"
#include "reports/verdict/doubts.h"

/* Why a limit that was met proves little. */
struct wg_limit_doubt {
    enum wg_doubt doubt;
    struct wg_gap_scope gap;
    struct wg_phrase brief; /* empty for that of the doubt */
    struct wg_phrase remedy; /* likewise */
    const char *detail; /* replaces `brief` in the row, or is NULL */
};

/* The beginnings of the names of the limits that a growing backlog threatens. */
extern const char *const wg_limits_on_export_speed[], *const wg_limits_on_space[];

typedef void wg_doubt_visitor(void *ctx, const struct wg_limit *limit,
                              const struct wg_limit_doubt *doubt);

/* Visits each reason why the limit's value is too good. */
void wg_each_unrealistic_cause(const struct wg_run_result *run, const struct wg_limit *limit,
                               wg_doubt_visitor *visit, void *ctx);
bool wg_is_unrealistic(const struct wg_run_result *run, const struct wg_limit *limit);

#endif
