/* Lays an exporter's settings from the command line over its entry in a scenario
 * ("Options with a scenario" in docs/reference/plugin.md). */
#ifndef SIM_SCENARIO_OVERLAY_H
#define SIM_SCENARIO_OVERLAY_H

#include "sim/scenario/yaml_tree.h"

struct sim_scenario;

struct sim_overlay {
    /* A document with one entry under `exporters`, whose paths are absolute. If that entry names
     * code, it replaces the scenario's exporter, or is added; otherwise its `id`, if any, selects
     * one. `services` and `cluster` apply where the scenario has none. */
    const char *yaml;
    bool is_target;        /* the scenario only has to describe an exporter, so it needs no load */
    uint32_t exporter;     /* the result: the index of the entry */
    const char *overrides; /* applied afterwards (overrides.h), or NULL */
    struct sim_omission *omission; /* applied last (stated_settings.h), or NULL */
};

/* Changes the tree. false after an error in `diagnostics`. */
bool sim_overlay_apply(struct sim_overlay *overlay, struct sim_yaml_tree *tree,
                       struct sim_diagnostics *diagnostics);
/* As sim_scenario_load_for_version. `overlay->yaml` may be NULL. */
int sim_scenario_load_with(const char *path, const uint32_t *version, struct sim_overlay *overlay,
                           struct sim_scenario **ret, struct sim_diagnostics *diagnostics);

#endif
