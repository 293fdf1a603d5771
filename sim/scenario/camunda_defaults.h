/* Camunda's defaults for each version, with their sources (docs/reference/defaults.md). */
#ifndef SIM_SCENARIO_CAMUNDA_DEFAULTS_H
#define SIM_SCENARIO_CAMUNDA_DEFAULTS_H

#include "sim/world/spec/scenario.h"
#include "waggle/zeebe_version.h"

struct json_t;

struct sim_camunda_default {
    const char *owner; /* "cluster", or the type of a built-in exporter */
    const char *key;   /* below `cluster` or `args` */
    /* By enum wg_zeebe_version; nullptr = as in the version before. A built-in exporter has the
     * first value by itself. */
    const char *values[WG_ZEEBE_VERSION_COUNT];
    const char *source;
};

extern const struct sim_camunda_default sim_camunda_defaults[];
extern const uint32_t sim_camunda_default_count;

const char *sim_camunda_default_value(const struct sim_camunda_default *row, uint32_t version);
/* Sets those of `cluster->version`. */
void sim_set_camunda_defaults(struct sim_cluster_options *cluster);
/* Adds the missing args for which an exporter of that type would not have the version's value. */
void sim_add_camunda_defaults(const char *type, uint32_t version, struct json_t *args);
/* `key` may have dots. `value` is JSON, or else a string. */
void sim_add_missing_arg(struct json_t *args, const char *key, const char *value);

#endif
