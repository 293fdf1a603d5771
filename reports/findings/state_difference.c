/* See state_difference.h. */
#include "reports/findings/state_difference.h"

bool wg_state_difference_of(const struct wg_result_violation *violation,
                            struct wg_state_difference *ret) {
    if (violation->row == NULL || strncmp(violation->reason, "lines-", strlen("lines-")) != 0) {
        return false;
    }
    *ret = (struct wg_state_difference){
        violation->rows, strcmp(violation->reason, "lines-missing") == 0,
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
