/* Metrics are an exporter's own word: they go into the result, but to no judge and into no hash. */
#include "sim/exporter_host/plugin_metrics.h"

#include "sim/exporter_host/plugin_internal.h"

#include <stdlib.h>
#include <string.h>

#define MOST_METRICS 256u
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-"

/* NULL = there is no room for another. */
static struct sim_plugin_metric *find(struct sim_plugin_port *port,
                                      const struct sim_plugin_metric *wanted) {
    for (uint32_t i = 0; i < port->metric_count; i++) {
        if (port->metrics[i].exporter == wanted->exporter &&
            strcmp(port->metrics[i].name, wanted->name) == 0) {
            return &port->metrics[i];
        }
    }
    port->metrics = port->metrics != NULL ? port->metrics : malloc(MOST_METRICS * sizeof *wanted);
    if (port->metrics == NULL || port->metric_count == MOST_METRICS) {
        return NULL;
    }
    port->metrics[port->metric_count] = *wanted;
    return &port->metrics[port->metric_count++];
}

void sim_plugin_count(struct wg_exporter_ctx *ctx, struct wg_exporter_str name, int64_t more) {
    struct sim_plugin_metric wanted = {.exporter = ctx->exporter};
    if (name.ptr != NULL && name.len < sizeof wanted.name) {
        memcpy(wanted.name, name.ptr, name.len);
    }
    bool is_sound = more >= 0 && name.len > 0 && strspn(wanted.name, LETTERS) == name.len;
    struct sim_plugin_metric *metric = is_sound ? find(ctx->port, &wanted) : NULL;
    if (metric == NULL) {
        sim_plugin_breach(ctx, is_sound ? SIM_BREACH_TOO_MANY_METRICS : SIM_BREACH_INVALID_METRIC,
                          more, "%s",
                          is_sound ? "exceeded the maximum number of metrics"
                                   : "decremented a counter or used an invalid metric name");
        return;
    }
    metric->value += (uint64_t)more;
    metric->value = metric->value > INT64_MAX ? INT64_MAX : metric->value;
}

const struct sim_plugin_metric *sim_plugin_metric(const struct sim_plugin_port *port, uint32_t i) {
    return i < port->metric_count ? &port->metrics[i] : NULL;
}
