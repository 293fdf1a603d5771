/* Connects the operations on exporters' storage (sink_operations.h) to events and faults. */
#ifndef SIM_CLUSTER_SINK_HOOKS_H
#define SIM_CLUSTER_SINK_HOOKS_H

#include "sim/exporter_host/plugin_port.h"

struct sim_cluster;
struct sim_scenario;

/* Its context is the cluster. */
extern const struct sim_sink_hooks sim_cluster_sink_hooks;

/* Whether a fault of the scenario must begin in the middle of an exporter's call. */
bool sim_scenario_holds_calls(const struct sim_scenario *scenario);
/* Lists in the result that the fault `name` hit an operation, and reports the event sink.fault.
 * `operation->call` may be NULL. */
void sim_cluster_note_hit(struct sim_cluster *c, const char *name,
                          const struct sim_operation *operation);

#endif
