/* Reads and writes a scenario's `caveats`. */
#ifndef SIM_SCENARIO_CAVEATS_H
#define SIM_SCENARIO_CAVEATS_H

#include "sim/scenario/loader.h"

extern const struct sim_table sim_caveat_keys;
SIM_READER(sim_read_caveats);
/* Writes one entry of the list. */
void sim_write_caveat(const struct sim_caveat *caveat, FILE *out);

#endif
