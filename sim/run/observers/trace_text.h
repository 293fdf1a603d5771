/* Facts and claims as lines of the trace, for people. */
#ifndef SIM_RUN_TRACE_TEXT_H
#define SIM_RUN_TRACE_TEXT_H

#include "sim/base/facts.h"
#include "sim/exporter_host/exporter_log.h"
#include "waggle/trace.h"

#include <stdio.h>

void sim_trace_fact(FILE *out, const struct sim_fact *fact);
void sim_trace_claim(FILE *out, wg_time at, wg_node_id node, const struct wg_claim *claim);
/* `text` is the whole of what `line` has the beginning of. */
void sim_trace_log(FILE *out, const struct sim_log_line *line, const char *exporter,
                   const char *text, size_t len);

#endif
