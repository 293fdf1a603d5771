/* The liveness phase: the stable core must make progress while faults continue outside it. */
#ifndef SIM_RUN_LIVENESS_H
#define SIM_RUN_LIVENESS_H

#include "sim/run/cluster/cluster.h"

struct sim_liveness;

/* Forms the core, which must be possible. */
struct sim_liveness *sim_liveness_begin(struct sim_cluster *c);
/* Called once a second. Reports a violation if the phase ends before all goals are reached. */
bool sim_liveness_is_over(struct sim_liveness *phase);
void sim_liveness_free(struct sim_liveness *phase);

#endif
