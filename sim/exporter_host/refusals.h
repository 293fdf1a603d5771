/* What each exporter does not get past, for the reason and message of a liveness violation. */
#ifndef SIM_RUN_REFUSALS_H
#define SIM_RUN_REFUSALS_H

#include "sim/base/facts.h"
#include "sim/exporter_host/exporter_log.h"
#include "sim/judges/reason.h"

struct sim_refusals;
struct sim_violation;

/* To be freed with free(). */
struct sim_refusals *sim_refusals_new(uint32_t exporters, uint32_t partitions);
void sim_refusals_fact(struct sim_refusals *refusals, const struct sim_fact *fact);
void sim_refusals_log(struct sim_refusals *refusals, const struct sim_log_line *line);
/* Forgets failed calls and log lines: after a restore or a purge, positions mean other records. */
void sim_refusals_restored(struct sim_refusals *refusals);
/* Whether the broker is still offering a record that the exporter keeps rejecting. */
bool sim_refusals_persist(const struct sim_refusals *refusals, uint32_t exporter,
                          uint32_t partition, wg_time now);
/* Why the exporter makes no progress in the partition; `otherwise` if its calls do not show it. */
struct sim_reason sim_refusals_reason(const struct sim_refusals *refusals, uint32_t exporter,
                                      uint32_t partition, const char *otherwise);
/* The violation's message; if it is about an exporter that stands still at the end, with the call
 * that fails, since when, how often, and its last error. Times count from `t0`. To be freed. */
char *sim_refusals_explain(const struct sim_refusals *refusals,
                           const struct sim_violation *violation, wg_time t0);

#endif
