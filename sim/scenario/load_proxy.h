/* `sink.proxy` and the keys that belong to it (docs/reference/tcp-faults.md). */
#ifndef SIM_SCENARIO_LOAD_PROXY_H
#define SIM_SCENARIO_LOAD_PROXY_H

#include "sim/scenario/loader.h"

#define SIM_STALL_LIMIT (30 * WG_SECOND)
#define SIM_RECONNECT_LIMIT (10 * WG_SECOND)
constexpr uint32_t SIM_POOL_SIZE = 50;

/* HOST:PORT, into a struct sim_exporter_options, which becomes isolated. */
SIM_READER(sim_read_proxy);
SIM_READER(sim_read_addresses); /* struct sim_patterns */
/* After all keys of the exporter at `node` were read: checks those that concern the proxy. */
void sim_check_proxy(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_exporter_options *exporter);
/* An error at `node` if the fault needs a proxy and none of its exporters has one. */
void sim_check_proxy_fault(struct sim_loader *loader, const struct sim_yaml_node *node,
                           const struct sim_fault_options *fault);

#endif
