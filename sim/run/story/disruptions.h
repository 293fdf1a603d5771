/* When the clients found a partition unavailable. A disruption starts with a request that fails or
 * is slow, and ends with the next response that is not an error. Requests count in the order in
 * which they were sent. Their latencies are collected here too. */
#ifndef SIM_STORY_DISRUPTIONS_H
#define SIM_STORY_DISRUPTIONS_H

#include "reports/figures/service_levels.h"
#include "sim/base/facts.h"
#include "sim/run/story/periods.h"

struct sim_disruptions;

struct sim_disruptions *sim_disruptions_new(uint32_t partitions);
void sim_disruptions_free(struct sim_disruptions *all);
/* REQUEST, REPLY and REQUEST_TIMEOUT. */
void sim_disruptions_fact(struct sim_disruptions *all, const struct sim_fact *fact);
/* Of all requests so far, except polls and deployments. */
struct wg_percentiles sim_request_latencies(const struct sim_disruptions *all, wg_time now);
/* Once, after the last fact. Returns the longest, or WG_TIME_NEVER if that is unknown. */
wg_time sim_disruptions_finish(struct sim_disruptions *all);
const struct sim_periods *sim_disruptions_of(const struct sim_disruptions *all, wg_partition_id p);
/* Whether a request that was sent since then has succeeded. */
bool sim_has_worked_since(const struct sim_disruptions *all, wg_partition_id p, wg_time time);

#endif
