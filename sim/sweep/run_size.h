/* Estimates, from a scenario alone, what one run of it needs, and how far a run has come. */
#ifndef SIM_SWEEP_RUN_SIZE_H
#define SIM_SWEEP_RUN_SIZE_H

#include "sim/exporter_host/black_box.h"
#include "sim/world/spec/scenario.h"

#include <stdio.h>

/* A finished run with this many records is not simulated again for its charts or its history. */
#define SIM_LONG_RUN_RECORDS 1000000u

struct sim_run_size {
    double records, cpu_seconds, scratch_bytes;
    double memory_bytes; /* without process instances that stay open */
    double open_bytes;   /* further memory if all instances of the scenario's own processes do */
};

struct sim_run_size sim_run_size_of(const struct sim_scenario *scenario);
/* Whether its runs may be long, so that they should keep their timeline the first time. */
bool sim_run_may_be_long(const struct sim_scenario *scenario);
/* The part of its CPU time that a run has behind it at the scenario's time `at`. */
double sim_run_share_done(const struct sim_scenario *scenario, const struct sim_work_done *work,
                          wg_time at, wg_time heals_at);
/* Whether an exporter is far behind. */
bool sim_run_has_backlog(const struct sim_scenario *scenario, const struct sim_work_done *work);
/* For a scenario whose runs may be long: the estimate, and warnings about this machine's limits. */
void sim_run_size_print(const struct sim_scenario *scenario, FILE *out);

#endif
