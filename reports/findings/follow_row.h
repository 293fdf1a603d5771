/* The command that follows a lost or repeated record. */
#ifndef WG_REPORTS_FOLLOW_ROW_H
#define WG_REPORTS_FOLLOW_ROW_H

#include "reports/findings/damaged_record.h"
#include "reports/overview/overview.h"
#include "reports/result.h"

#define WG_FOLLOW_LABEL "follow"

/* Adds nothing for other violations, or unless `command` is a replay. Both may be NULL. */
void wg_add_follow_command(struct wg_overview *overview, struct wg_damaged_record record,
                           const char *command, int priority);

#endif
