/* When partitions had no leader that could commit: one that runs, and that is connected in both
 * directions to a majority of running replicas, none of which is in a later term. */
#ifndef SIM_STORY_LEADERS_H
#define SIM_STORY_LEADERS_H

#include "sim/base/facts.h"
#include "sim/run/story/periods.h"
#include "waggle/trace.h"

struct sim_cluster;
struct sim_leaders;

struct sim_leaders *sim_leaders_new(const struct sim_cluster *c);
void sim_leaders_free(struct sim_leaders *leaders);
/* A claim of a ROLE. */
void sim_leaders_claim(struct sim_leaders *leaders, wg_node_id node, const struct wg_claim *claim);
void sim_leaders_broker_ended(struct sim_leaders *leaders, wg_node_id node);
/* A fault may have changed links, or frozen a broker. */
void sim_leaders_review(struct sim_leaders *leaders);
/* Since the end of warm-up. */
const struct sim_periods *sim_leaderless(const struct sim_leaders *leaders, wg_partition_id p);
/* Those parts of them in which no replica could reach a majority, so that no election could help.
 */
const struct sim_periods *sim_without_majority(const struct sim_leaders *leaders,
                                               wg_partition_id p);

#endif
