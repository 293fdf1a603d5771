/* Joins the services that exporters write to with the cluster: its queue, its network, its tape. */
#ifndef SIM_CLUSTER_SERVICE_LINE_H
#define SIM_CLUSTER_SERVICE_LINE_H

#include "sim/base/facts.h"
#include "sim/world/kernel/queue.h"
#include "waggle/node.h"

struct sim_cluster;

/* Sets c->services if the scenario has a service or a real sink. */
void sim_service_line_open(struct sim_cluster *c);
void sim_service_line_close(struct sim_cluster *c);
/* SIM_ITEM_SERVICE. */
void sim_service_line_due(struct sim_cluster *c, const struct sim_item *item);
void sim_service_line_fact(struct sim_cluster *c, const struct sim_fact *fact);
/* `wake` of the plugin port. */
void sim_service_line_wake(void *ctx, wg_node_id node, wg_node_id process,
                           const struct wg_plugin_call *call, const uint32_t *timer);

#endif
