/* The one thing that is told first of a red run, and what it is about. */
#ifndef WG_REPORTS_FINDING_H
#define WG_REPORTS_FINDING_H

#include "reports/result.h"

/* Borrows from the run. */
struct wg_finding {
    const struct wg_result_violation *violation; /* NULL = none counts */
    const struct wg_result_export *loss;         /* if it tells of lost records, else NULL */
    int64_t position, index; /* of the damaged record, or the entry that it names; 0 = none */
    uint32_t partition;
};

/* A loss of records if there is one, else the first violation that counts. */
struct wg_finding wg_finding_of(const struct wg_run_result *run);
/* More than one for the violation that stands for those which are not listed. */
uint64_t wg_violation_times(const struct wg_result_violation *violation);
bool wg_run_is_red(const struct wg_run_result *run);

#endif
