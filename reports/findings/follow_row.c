/* See follow_row.h. */
#include "reports/findings/follow_row.h"

#include "reports/findings/traits.h"

#include <inttypes.h>
#include <string.h>

static bool is_about_one_record(const struct wg_result_violation *violation) {
    return wg_has_trait(violation, TRAIT_ONE_RECORD) && violation->partition > 0 &&
           violation->position > 0;
}

void wg_add_follow_command(struct wg_overview *overview,
                           const struct wg_result_violation *violation, const char *command,
                           int priority) {
    if (violation != NULL && command != NULL && strstr(command, " replay ") != NULL &&
        is_about_one_record(violation)) {
        wg_overview_add(overview, WG_ROW_COMMAND, WG_FOLLOW_LABEL, "%s --follow %u:%" PRId64,
                        command, violation->partition, violation->position)
            ->priority = priority;
    }
}
