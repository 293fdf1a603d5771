/* Finds exporter JARs that contain their own copy of Zeebe's exporter API. */
#ifndef SIM_SWEEP_BUNDLED_API_H
#define SIM_SWEEP_BUNDLED_API_H

#include "sim/world/spec/scenario.h"

/* On stderr, for each `jarPath` of the scenario that does. */
void cli_warn_about_bundled_api(const struct sim_scenario *scenario);

#endif
