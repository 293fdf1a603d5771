/* What a broker runs after some of the scenario's `upgrade` steps, which are listed in the order
 * of their times. */
#ifndef SIM_SPEC_UPGRADES_H
#define SIM_SPEC_UPGRADES_H

#include "sim/world/spec/scenario.h"

uint32_t sim_upgrade_count(const struct sim_scenario *scenario);
/* The index in `steps` of upgrade `number`, counted from 1. */
uint32_t sim_upgrade_step(const struct sim_scenario *scenario, uint32_t number);
/* enum wg_zeebe_version */
uint32_t sim_version_after(const struct sim_scenario *scenario, uint32_t upgrades);
const struct sim_exporter_options *sim_build_after(const struct sim_scenario *scenario,
                                                   uint32_t upgrades, uint32_t exporter);
/* Every build: those of `exporters`, then those of upgrades. NULL after the last. */
const struct sim_exporter_options *sim_build_at(const struct sim_scenario *scenario, uint32_t i);

#endif
