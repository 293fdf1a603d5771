/* The checks of an instance that a scenario asks for with `close: check` and `maxBacklog`. */
#ifndef SIM_EXPORTER_HOST_INSTANCE_CHECKS_H
#define SIM_EXPORTER_HOST_INSTANCE_CHECKS_H

#include "sim/exporter_host/isolation/resources.h"
#include "waggle/exporter.h"

/* Of one exporter in one broker process. */
struct sim_closed_instances {
    struct sim_resources resources;
    uint32_t count;
};

/* The instance has accepted another record. */
void sim_check_backlog(struct wg_exporter_ctx *ctx, int64_t position);
/* `result`: of close on an instance that only validated the configuration. */
void sim_check_unopened_close(struct wg_exporter_ctx *ctx, int32_t result);
/* The plugin has destroyed the instance. */
void sim_check_resources(struct wg_exporter_ctx *ctx);

#endif
