/* What exporters count themselves (host->metric), summed over their instances. */
#ifndef SIM_WORLD_PLUGIN_METRICS_H
#define SIM_WORLD_PLUGIN_METRICS_H

#include "waggle/exporter.h"

struct sim_plugin_port;

struct sim_plugin_metric {
    uint32_t exporter;
    char name[64];
    uint64_t value;
};

void sim_plugin_count(struct wg_exporter_ctx *ctx, struct wg_exporter_str name, int64_t more);
/* Metric `i` in the order in which they came; NULL behind the last. */
const struct sim_plugin_metric *sim_plugin_metric(const struct sim_plugin_port *port, uint32_t i);

#endif
