/* Checks that an exporter which declares a strict configuration rejects an unknown argument. */
#ifndef SIM_EXPORTER_HOST_STRICT_ARGS_H
#define SIM_EXPORTER_HOST_STRICT_ARGS_H

#include "sim/exporter_host/plugin_port.h"

/* Configures two new instances in the broker process `process`, which is up: one as usual, and one
 * with an additional argument. Returns why nothing was checked, as a clause, or NULL. */
const char *sim_plugin_check_strict_args(struct sim_plugin_port *port, wg_node_id process,
                                         uint32_t exporter, int64_t wall_ms);

#endif
