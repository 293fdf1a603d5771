/* See state_difference.h. */
#include "reports/findings/state_difference.h"

#include "reports/findings/traits.h"

bool wg_state_difference_of(const struct wg_result_violation *violation,
                            struct wg_state_difference *ret) {
    if (violation->row == NULL || !(wg_has_reason(violation, REASON_LINES_MISSING) ||
                                    wg_has_reason(violation, REASON_LINES_EXTRA))) {
        return false;
    }
    *ret = (struct wg_state_difference){
        violation->rows, wg_has_reason(violation, REASON_LINES_MISSING),
        violation->table != NULL ? text_of(violation->table) : TEXT_NONE, text_of(violation->row)};
    return true;
}

struct wg_phrase wg_state_difference_rows(const struct wg_state_difference *difference) {
    struct wg_phrase rows = wg_counted(difference->count, "row");
    if (difference->table.len > 0) {
        wg_phrase_add(&rows, " of %.*s", TEXT_ARG(difference->table));
    }
    return rows;
}
