/* Decides when a workload without `until` stops: after the last fault or step has ended, and the
 * cluster and its exporters have recovered under that load. */
#ifndef SIM_RUN_OPEN_LOAD_H
#define SIM_RUN_OPEN_LOAD_H

#include "sim/run/cluster/cluster.h"

/* All-zero at the start of the chaos phase. Times are those of the cluster. */
struct sim_open_load {
    wg_time step_pending_at; /* when a step was last seen to be under way; 0 = never */
    wg_time next_look;       /* at the recovery; 0 = it is not awaited yet */
    uint64_t backlog;        /* at the previous look */
};

/* How long a run waits for an event, or for the end of a step. */
wg_time sim_patience_for_steps(const struct sim_scenario *scenario);

/* After each check of the chaos phase. */
void sim_open_load_tick(struct sim_open_load *load, const struct sim_cluster *c);
/* Asked once the chaos phase could end otherwise. False if every workload has `until`. */
bool sim_open_load_continues(struct sim_open_load *load, const struct sim_cluster *c);

#endif
