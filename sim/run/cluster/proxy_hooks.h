/* Connects the TCP proxies of a run (plugin_proxy.h) to its checkers and its watchdog. */
#ifndef SIM_CLUSTER_PROXY_HOOKS_H
#define SIM_CLUSTER_PROXY_HOOKS_H

#include "sim/exporter_host/sink_access/plugin_proxy.h"

/* Its context is the cluster. */
extern const struct sim_proxy_hooks sim_cluster_proxy_hooks;

#endif
