/* See follow_row.h. */
#include "reports/findings/follow_row.h"

#include <inttypes.h>
#include <string.h>

void wg_add_follow_command(struct wg_overview *overview, struct wg_damaged_record record,
                           const char *command, int priority) {
    if (record.position > 0 && command != NULL && strstr(command, " replay ") != NULL) {
        wg_overview_add(overview, WG_ROW_COMMAND, WG_FOLLOW_LABEL, "%s --follow %u:%" PRId64,
                        command, record.partition, record.position)
            ->priority = priority;
    }
}
