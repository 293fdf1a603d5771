/* Lets a run begin at any phase of its exporters' flush timers (docs/reference/moments.md).
 *
 * A built-in exporter models one that has been running, so its first flush timer is shortened. A
 * user's timer must never fire early. If the exporter has scheduled one in `open`, the cluster
 * idles for a part of that delay instead. */
#ifndef SIM_EXPORTER_HOST_FLUSH_PHASE_H
#define SIM_EXPORTER_HOST_FLUSH_PHASE_H

#include "waggle/exporter.h"
#include "waggle/ids.h"

constexpr uint32_t SIM_FLUSH_PHASES = 1000; /* into which a period is divided */

struct sim_plugin_port;

/* For the instances that are created from now on; below SIM_FLUSH_PHASES. */
void sim_flush_phase_set(struct sim_plugin_port *port, uint32_t phase);
/* An instance schedules a timer. Returns the delay that it gets. */
wg_time sim_flush_phase_schedule(struct wg_exporter_ctx *ctx, wg_time delay);
/* How long the cluster must idle, once its exporters are open. */
wg_time sim_flush_phase_idle_time(const struct sim_plugin_port *port);
/* The interval of that exporter's rare flushes if idling cannot vary their phase, else 0. */
wg_time sim_flush_phase_fixed_interval(const struct sim_plugin_port *port, uint32_t exporter);

#endif
