/* What each exporter does not get past, for the words of a verdict. Nothing is decided on it. */
#ifndef SIM_RUN_REFUSALS_H
#define SIM_RUN_REFUSALS_H

#include "sim/base/facts.h"
#include "sim/exporter_host/exporter_log.h"

struct sim_refusals;
struct sim_violation;

/* To be freed with free(). */
struct sim_refusals *sim_refusals_new(uint32_t exporters, uint32_t partitions);
void sim_refusals_fact(struct sim_refusals *refusals, const struct sim_fact *fact);
void sim_refusals_log(struct sim_refusals *refusals, const struct sim_log_line *line);
/* The violation's message; if it is about an exporter that stands still at the end, with the call
 * that fails, since when, how often, and its last error. Times count from `t0`. To be freed. */
char *sim_refusals_explain(const struct sim_refusals *refusals,
                           const struct sim_violation *violation, wg_time t0);

#endif
