/* Scenario files to plain data. */
#ifndef SIM_SCENARIO_SCENARIO_LOAD_H
#define SIM_SCENARIO_SCENARIO_LOAD_H

#include "sim/scenario/diagnostics.h"
#include "sim/world/spec/scenario.h"

#define SIM_SCENARIO_API "waggle/v1alpha1"

/* Reads `path`. 0, perhaps with warnings in `diagnostics`, or -1 with the reasons there (zeroed by
 * the caller, done by the caller in both cases). */
int sim_scenario_load(const char *path, struct sim_scenario **ret,
                      struct sim_diagnostics *diagnostics);
/* The same with some keys changed (overrides.h). `overrides` may be NULL. */
int sim_scenario_load_overridden(const char *path, const char *overrides, struct sim_scenario **ret,
                                 struct sim_diagnostics *diagnostics);
/* As sim_scenario_load, from memory; paths inside are relative to the folder of `path`. */
int sim_scenario_parse(const char *path, const char *text, size_t len, struct sim_scenario **ret,
                       struct sim_diagnostics *diagnostics);
/* As sim_scenario_load, for a caller that runs the exporters under another version of Zeebe: their
 * args get the keys and defaults of `*version` (enum wg_zeebe_version), unless it is NULL. */
int sim_scenario_load_for_version(const char *path, const uint32_t *version,
                                  struct sim_scenario **ret, struct sim_diagnostics *diagnostics);
void sim_scenario_free(struct sim_scenario *scenario);

/* Seed i of the scenario called `name`; below 2^53, so that every JSON reader keeps it exactly. */
uint64_t sim_scenario_seed(const char *name, uint64_t i);
/* Only the text of the file, into `diagnostics`. 0, or -1 with the reason there. A pipe or a device
 * is rejected. */
int sim_scenario_read(const char *path, struct sim_diagnostics *diagnostics);

#endif
