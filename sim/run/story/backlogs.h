/* How long exporters are behind, and how fast they catch up; sampled once a second.
 *
 * An exporter has a backlog from when it has been late in a partition for 10 s until it is no
 * longer late in any such partition. It is late if it has neither stored nor acknowledged a record
 * that was committed 3 s ago. */
#ifndef SIM_STORY_BACKLOGS_H
#define SIM_STORY_BACKLOGS_H

#include "reports/figures/usage.h"
#include "sim/base/facts.h"

struct sim_cluster;
struct sim_backlogs;
struct wg_warnings;

#define SIM_LATE_SECONDS 3u
#define SIM_BACKLOG_SECONDS 10u /* of being late: more than a bulk or an election takes */

struct sim_backlogs *sim_backlogs_new(const struct sim_cluster *c);
void sim_backlogs_free(struct sim_backlogs *backlogs);
/* FAULT_END and ADMIN, which may end an outage. */
void sim_backlogs_fact(struct sim_backlogs *backlogs, const struct sim_fact *fact);
void sim_backlogs_tick(struct sim_backlogs *backlogs);
/* By how many records the exporters that are late are behind, in total. */
uint64_t sim_backlogs_records_late(const struct sim_backlogs *backlogs);
/* `recent` is the largest lag of the exporter's position that ended between the last two ticks.
 * `backlog` is its largest backlog in that partition so far. */
struct sim_lag_peaks {
    uint64_t recent, backlog;
};
struct sim_lag_peaks sim_backlogs_peaks(const struct sim_backlogs *backlogs, uint32_t exporter,
                                        wg_partition_id p);
/* Of each exporter the backlog that it still has, or else its longest. */
void sim_backlogs_fill(const struct sim_backlogs *backlogs, struct wg_usage *usage);
/* Of the exporters and readers that were falling behind when the load ended (pace.h). */
void sim_backlogs_add_warnings(const struct sim_backlogs *backlogs, struct wg_warnings *warnings);

#endif
