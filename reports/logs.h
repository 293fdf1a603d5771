/* What exporters have logged, in results and reports. */
#ifndef WG_REPORTS_LOGS_H
#define WG_REPORTS_LOGS_H

#include "reports/result.h"

#include <stdio.h>

/* For people, indented by `indent`: the last `most` lines; errors go before other lines. */
void wg_logs_print(const struct wg_run_result *run, uint32_t most, int indent, FILE *out);
/* Whether the line with that index is among those. */
bool wg_log_is_shown(const struct wg_run_result *run, uint32_t index, uint32_t most);
/* The faults that hit operations on a sink: one without a line end, or a line for each. */
void wg_hit_print(const struct wg_result_hit *hit, FILE *out);
void wg_hits_print(const struct wg_run_result *run, int indent, FILE *out);

#endif
