/* The rows in which a sink differs from that of a fault-free run, for the wording of reports. */
#ifndef WG_REPORTS_STATE_DIFFERENCE_H
#define WG_REPORTS_STATE_DIFFERENCE_H

#include "reports/phrase.h"
#include "reports/result.h"
#include "sim/base/text.h"

struct wg_state_difference {
    uint64_t count;
    bool is_missing;   /* otherwise the rows are extra */
    text_view table;   /* empty unless all rows are in one table */
    text_view example; /* the first row, without backticks */
};

/* False unless rows are only missing or only extra. */
bool wg_state_difference_of(const struct wg_result_violation *violation,
                            struct wg_state_difference *ret);
/* "5 rows of jobs", or "5 rows" */
struct wg_phrase wg_state_difference_rows(const struct wg_state_difference *difference);

#endif
