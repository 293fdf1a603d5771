/* `sink.proxy` and `sink.proxyPort` (docs/STORAGE-TCP.md). */
#ifndef SIM_SCENARIO_LOAD_PROXY_H
#define SIM_SCENARIO_LOAD_PROXY_H

#include "sim/scenario/loader.h"

/* HOST:PORT, into a struct sim_exporter_options, which becomes isolated. */
SIM_READER(sim_read_proxy);
/* After all keys of the exporter at `node` were read: checks those that concern the proxy. */
void sim_check_proxy(struct sim_loader *loader, const struct sim_yaml_node *node,
                     const struct sim_exporter_options *exporter);

#endif
