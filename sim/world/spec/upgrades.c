/* See upgrades.h. */
#include "sim/world/spec/upgrades.h"

#include "sim/world/spec/step_table.h"

uint32_t sim_upgrade_count(const struct sim_scenario *scenario) {
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->step_count; i++) {
        count += scenario->steps[i].action == SIM_STEP_UPGRADE;
    }
    return count;
}

uint32_t sim_upgrade_step(const struct sim_scenario *scenario, uint32_t number) {
    uint32_t i = 0;
    while (scenario->steps[i].action != SIM_STEP_UPGRADE || --number > 0) {
        i++;
    }
    return i;
}

uint32_t sim_version_after(const struct sim_scenario *scenario, uint32_t upgrades) {
    for (; upgrades > 0; upgrades--) {
        const struct sim_step_options *step =
            &scenario->steps[sim_upgrade_step(scenario, upgrades)];
        if (step->version != 0) {
            return step->version;
        }
    }
    return scenario->cluster.version;
}

const struct sim_exporter_options *sim_build_after(const struct sim_scenario *scenario,
                                                   uint32_t upgrades, uint32_t exporter) {
    for (; upgrades > 0; upgrades--) {
        const struct sim_step_options *step =
            &scenario->steps[sim_upgrade_step(scenario, upgrades)];
        if (step->build != NULL && step->exporter == (int32_t)exporter) {
            return step->build;
        }
    }
    return &scenario->exporters[exporter];
}

const struct sim_exporter_options *sim_build_at(const struct sim_scenario *scenario, uint32_t i) {
    if (i < scenario->exporter_count) {
        return &scenario->exporters[i];
    }
    i -= scenario->exporter_count;
    for (uint32_t step = 0; step < scenario->step_count; step++) {
        if (scenario->steps[step].build != NULL && i-- == 0) {
            return scenario->steps[step].build;
        }
    }
    return NULL;
}
