/* The trace with named fields, on the clock of the summary (docs/reference/trace.md). */
#ifndef SIM_OBSERVERS_NAMED_TRACE_H
#define SIM_OBSERVERS_NAMED_TRACE_H

#include "sim/exporter_host/exporter_log.h"
#include "sim/judges/judge.h"
#include "sim/world/spec/scenario.h"

#include <stdio.h>

struct sim_named_trace;

/* `filter` is a valid text for sim_trace_filter_parse. */
struct sim_named_trace *sim_named_trace_new(FILE *out, const char *filter,
                                            const struct sim_scenario *scenario,
                                            const char *(*fault_name)(uint32_t kind));
/* Accepts NULL. */
void sim_named_trace_free(struct sim_named_trace *trace);
void sim_named_trace_fact(struct sim_named_trace *trace, const struct sim_fact *fact);
/* After the checkers have heard it. */
void sim_named_trace_claim(struct sim_named_trace *trace, const struct sim_judges *judges,
                           wg_time at, wg_node_id node, const struct wg_claim *claim);
void sim_named_trace_log(struct sim_named_trace *trace, const struct sim_log_line *line,
                         const char *text, size_t len);

#endif
