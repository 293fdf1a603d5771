/* What exporters have logged, in results and reports. */
#ifndef WG_REPORTS_LOGS_H
#define WG_REPORTS_LOGS_H

#include "reports/result.h"

#include <stdio.h>

/* For people, indented by `indent`: the last `most` lines; errors go before other lines. */
void wg_logs_print(const struct wg_run_result *run, uint32_t most, int indent, FILE *out);

#endif
