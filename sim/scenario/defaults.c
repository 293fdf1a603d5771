/* See defaults.h. */
#include "sim/scenario/defaults.h"

#include <string.h>

#define SEEDS 3
#define SEEDS_WITH_LIMITS 20 /* fewer would often miss the worst phase of the timers */

static const char *text_at(const struct sim_yaml_node *mapping, const char *key) {
    const struct sim_yaml_node *value = sim_key_in(mapping, key);
    return value != NULL && value->text != NULL ? value->text : "";
}

uint32_t sim_first_version_of(const struct sim_yaml_node *root) {
    const struct sim_yaml_node *cluster = sim_key_in(root, "cluster");
    for (uint32_t version = 0; version < WG_ZEEBE_VERSION_COUNT; version++) {
        if (strcmp(text_at(cluster, "version"), wg_zeebe_version_names[version]) == 0) {
            return version;
        }
    }
    if (strcmp(text_at(cluster, "version"), "generic") == 0 ||
        strcmp(text_at(cluster, "behaviour"), "zeebe-8.6") == 0) {
        return WG_ZEEBE_8_6;
    }
    const struct sim_yaml_node *steps = sim_key_in(root, "steps");
    for (uint32_t i = 0; steps != NULL && i < steps->item_count; i++) {
        for (uint32_t version = 1; version < WG_ZEEBE_VERSION_COUNT; version++) {
            if (strcmp(text_at(steps->items[i], "version"), wg_zeebe_version_names[version]) == 0) {
                return version - 1;
            }
        }
    }
    return WG_ZEEBE_NEWEST;
}

void sim_set_defaults(struct sim_loader *loader) {
    struct sim_scenario *scenario = loader->scenario;
    scenario->verify = SIM_VERIFY_UNSET;
    scenario->has_any_phase = true;
    scenario->seeds_ci = 50;
    scenario->seeds_nightly = 5000;
    bool is_small = strcmp(text_at(sim_key_in(loader->root, "cluster"), "preset"), "small") == 0;
    sim_cluster_defaults(&scenario->cluster, is_small ? SIM_PRESET_SMALL : SIM_PRESET_ZEEBE,
                         sim_first_version_of(loader->root));
}

static bool has_limits(const struct sim_scenario *scenario) {
    bool found = false;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        uint32_t kind = scenario->expects[i].kind;
        found |= kind != SIM_EXPECT_VIOLATION && kind != SIM_EXPECT_REACHED &&
                 kind != SIM_EXPECT_ANSWER && kind != SIM_EXPECT_COVERAGE;
    }
    return found;
}

void sim_complete_defaults(struct sim_scenario *scenario) {
    if (scenario->verify == SIM_VERIFY_UNSET) {
        scenario->verify = sim_default_verify(scenario);
    }
    if (scenario->seeds_demo == 0) {
        scenario->seeds_demo = has_limits(scenario) ? SEEDS_WITH_LIMITS : SEEDS;
    }
}
