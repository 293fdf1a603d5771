/* Measures a run's availability (reports/figures/availability.h). It only listens. */
#ifndef SIM_STORY_AVAILABILITY_H
#define SIM_STORY_AVAILABILITY_H

#include "reports/figures/availability.h"
#include "reports/figures/service_levels.h"
#include "sim/base/facts.h"
#include "waggle/trace.h"

struct sim_availability;
struct sim_cluster;
struct sim_fault_action;

struct sim_availability *sim_availability_new(const struct sim_cluster *c);
void sim_availability_free(struct sim_availability *all);
/* The kinds in SIM_AVAILABILITY_FACTS (hooks.h). */
void sim_availability_fact(struct sim_availability *all, const struct sim_fact *fact);
void sim_availability_claim(struct sim_availability *all, wg_node_id node,
                            const struct wg_claim *claim);
/* That fault has begun, changed or ended, and its effect is in force. */
void sim_availability_fault(struct sim_availability *all, const struct sim_fault_action *action);
/* The exporter has become late (backlogs.h) in that partition, or no longer is. */
void sim_availability_late(struct sim_availability *all, uint32_t exporter, wg_partition_id p,
                           bool is_late, wg_time idle_before);
/* The cluster has worked off the scenario. */
void sim_availability_converged(struct sim_availability *all);
struct wg_percentiles sim_availability_latencies(const struct sim_availability *all);
/* So far, in total. */
wg_time sim_time_without_leader(const struct sim_availability *all, wg_partition_id p);
/* Once, at the end of the scenario. The caller owns the result. */
struct wg_availability *sim_availability_finish(struct sim_availability *all);

#endif
