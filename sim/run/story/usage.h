/* Measures a run's usage (reports/figures/usage.h) in constant memory: once a second, as brokers
 * check their free space, and whenever a log is about to shrink. It only listens. */
#ifndef SIM_STORY_USAGE_H
#define SIM_STORY_USAGE_H

#include "reports/figures/usage.h"
#include "sim/base/facts.h"

struct sim_cluster;
struct sim_backlogs;
struct sim_footprint;
struct sim_usage;

struct sim_usage *sim_usage_new(const struct sim_cluster *c);
void sim_usage_free(struct sim_usage *usage);
/* Once the cluster is assembled. */
void sim_usage_attach(struct sim_usage *usage);
/* The kinds in SIM_USAGE_FACTS (hooks.h). */
void sim_usage_fact(struct sim_usage *usage, const struct sim_fact *fact);
/* That broker has taken or received a snapshot. */
void sim_usage_snapshot(struct sim_usage *usage, wg_node_id node);
void sim_usage_tick(struct sim_usage *usage);
/* `final` is the size at the last measurement. */
const struct wg_broker_usage *sim_usage_of_broker(const struct sim_usage *usage, wg_node_id node);
/* Requests that were rejected for lack of capacity between the last two ticks. */
uint64_t sim_usage_just_rejected(const struct sim_usage *usage);
/* As sim_backlogs_records_late. */
uint64_t sim_usage_records_late(const struct sim_usage *usage);
const struct sim_backlogs *sim_usage_backlogs(const struct sim_usage *usage);
const struct sim_footprint *sim_usage_footprint(const struct sim_usage *usage);
/* Once, at the end of the scenario. The caller owns the result. */
struct wg_usage *sim_usage_take(struct sim_usage *usage);
/* At the end of the run: adds the final sizes, and the growth of sinks. */
void sim_usage_finish(struct sim_usage *usage, struct wg_usage *result);
/* As sim_backlogs_add_warnings. */
struct wg_warnings;
void sim_usage_add_warnings(const struct sim_usage *usage, struct wg_warnings *warnings);

#endif
