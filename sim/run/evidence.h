/* Connects the observers of exporters (sim/exporter_host/evidence) to a run and its result. */
#ifndef SIM_RUN_EVIDENCE_H
#define SIM_RUN_EVIDENCE_H

#include "reports/result.h"

struct sim_cluster;

/* Before a stall is reported, while the exporter's processes are alive. */
void sim_evidence_note_threads(const struct sim_cluster *c, uint32_t exporter);
/* Keeps the evidence of a long stall in the black box, in case the run is stopped from outside. */
void sim_evidence_publish(struct sim_cluster *c);
/* Whether this run is a probe, and its exporter has stood still for long enough to end it. */
bool sim_probe_is_stuck(struct sim_cluster *c);
/* The quickest reason for that: an error repeats, although there was no fault. */
bool sim_probe_keeps_failing(const struct sim_cluster *c);
void sim_evidence_fill(const struct sim_cluster *c, struct wg_run_result *result);

#endif
