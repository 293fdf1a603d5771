/* What exporters have logged, in results and reports. */
#ifndef WG_REPORTS_LOGS_H
#define WG_REPORTS_LOGS_H

#include "reports/overview/overview.h"
#include "reports/result.h"

/* Adds details: each fault that hit an operation on a sink, and the last `most` lines of the log.
 * Errors go before other lines. */
void wg_add_hits_and_logs(struct wg_overview *overview, const struct wg_run_result *run,
                          uint32_t most);
/* Whether the line with that index is among those. */
bool wg_log_is_shown(const struct wg_run_result *run, uint32_t index, uint32_t most);
/* To be freed. */
char *wg_hit_text(const struct wg_result_hit *hit);

#endif
