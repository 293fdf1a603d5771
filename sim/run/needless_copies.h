/* Finds records that a user's exporter stored twice in a run in which nothing went wrong. */
#ifndef SIM_RUN_NEEDLESS_COPIES_H
#define SIM_RUN_NEEDLESS_COPIES_H

#include "sim/run/cluster/cluster.h"

/* After the sinks have been read for the last time. */
void sim_needless_copies_check(struct sim_cluster *c);

#endif
