/* The row of a finding that names its table, and the option that would declare another role. */
#ifndef WG_REPORTS_TABLE_ROW_H
#define WG_REPORTS_TABLE_ROW_H

#include "reports/findings/advice.h"
#include "reports/findings/evidence.h"
#include "reports/overview/overview.h"

/* Adds none if the message names the table, and no role is in doubt. `violation` may be NULL. */
void wg_add_table_row(struct wg_overview *overview, const struct wg_result_violation *violation,
                      const struct wg_evidence *evidence, enum wg_option_style style,
                      int priority);

#endif
