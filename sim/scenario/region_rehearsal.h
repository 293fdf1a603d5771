/* Writes Camunda's failover and failback for a cluster whose even brokers are in region 0, and
 * whose odd ones are in region 1. */
#ifndef SIM_SCENARIO_REGION_REHEARSAL_H
#define SIM_SCENARIO_REGION_REHEARSAL_H

#include "sim/world/spec/scenario.h"

#include <stdio.h>

/* Writes the keys that `scenario` lacks for the loss of that region. The scenario has an even
 * number of brokers. */
void sim_write_region_rehearsal(const struct sim_scenario *scenario, uint32_t lost_region,
                                FILE *out);

#endif
