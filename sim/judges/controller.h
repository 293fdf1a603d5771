/* What passes between a director and its exporters besides records, for exporter-controller. These
 * are not facts, so they do not change the run's hash. Only a broker's newest process is shown. */
#ifndef SIM_JUDGES_CONTROLLER_H
#define SIM_JUDGES_CONTROLLER_H

#include "waggle/ids.h"

struct sim_judges;
struct wg_plugin_action;
struct wg_plugin_call;

/* Before any call but an export. */
void sim_judges_exporter_called(struct sim_judges *b, wg_time at, wg_node_id node,
                                const struct wg_plugin_call *call);
/* The director learns that the exporter has scheduled or cancelled a timer. */
void sim_judges_exporter_acts(struct sim_judges *b, wg_time at, wg_node_id node, wg_partition_id p,
                              uint32_t exporter, const struct wg_plugin_action *action);
/* The director learns that an export has failed, which can be long after the fact PLUGIN_RETURN. */
void sim_judges_export_failed(struct sim_judges *b, wg_time at, wg_node_id node, wg_partition_id p);
/* An HTTP request of the instance that `call` names has ended, and fires that timer. */
void sim_judges_exporter_woken(struct sim_judges *b, wg_node_id node,
                               const struct wg_plugin_call *call, uint32_t timer);

#endif
