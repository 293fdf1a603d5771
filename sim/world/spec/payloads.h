/* Whether the large variables of a scenario's load are hard to compress. */
#ifndef SIM_WORLD_SPEC_PAYLOADS_H
#define SIM_WORLD_SPEC_PAYLOADS_H

#include "sim/world/spec/scenario.h"

/* Only a user's exporter can tell the difference, and long runs need far more scratch space. */
static inline bool sim_has_varied_payloads(const struct sim_scenario *scenario) {
    bool has_users_exporter = false;
    for (uint32_t i = 0; i < scenario->exporter_count; i++) {
        has_users_exporter |= scenario->exporters[i].path != nullptr;
    }
    return has_users_exporter && !scenario->old.uniform_payloads;
}

#endif
