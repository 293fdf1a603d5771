/* How large the logs are, and who holds them. Sizes are measured once a second, and whenever a log
 * is about to shrink, so that the peak is exact.
 *
 * An exporter holds a log if a snapshot could not cover all processed records because that exporter
 * was late (export_lag.h). One that catches up between two snapshots holds nothing. */
#ifndef SIM_STORY_LOG_SIZES_H
#define SIM_STORY_LOG_SIZES_H

#include "reports/result.h"
#include "sim/base/facts.h"
#include "waggle/trace.h"

struct sim_cluster;
struct sim_log_sizes;

struct sim_log_size {
    uint64_t allocated; /* whole segments */
    uint64_t used;      /* by entries */
    uint64_t held;      /* of these, not exported yet by `holder`, who is late */
    int32_t holder;     /* exporter; -1 = none, one more than the last = a pause of exporting */
};

struct sim_log_sizes *sim_log_sizes_new(const struct sim_cluster *c);
void sim_log_sizes_free(struct sim_log_sizes *sizes);
void sim_log_sizes_tick(struct sim_log_sizes *sizes);
/* DISK_RENAMED, with which the deletion of a segment begins, and BROKER_END; before the judges hear
 * of them. */
void sim_log_sizes_fact(struct sim_log_sizes *sizes, const struct sim_fact *fact);
/* The claims SNAPSHOT and SNAPSHOT_RECEIVED. */
void sim_log_sizes_snapshot(struct sim_log_sizes *sizes, wg_node_id node,
                            const struct wg_claim *claim);
/* Measures the logs of all brokers now, as at the end of the run. */
void sim_log_sizes_measure(struct sim_log_sizes *sizes);
/* Of a broker that is down, the size that its log had last. */
struct sim_log_size sim_log_size(const struct sim_log_sizes *sizes, wg_node_id node,
                                 wg_partition_id p);
/* The most that any replica has had allocated. */
uint64_t sim_log_sizes_peak(const struct sim_log_sizes *sizes);
/* Adds peak and used bytes to an entry that names its replica. */
void sim_log_sizes_fill(const struct sim_log_sizes *sizes, struct wg_result_retention *entry);

#endif
