/* How large the logs are and who holds them, looked at once a second in every run.
 *
 * An exporter holds the log behind its position on the leader if a record there was committed 3 s
 * ago or more. What followers believe would blame an exporter after every restart. */
#ifndef SIM_STORY_LOG_SIZES_H
#define SIM_STORY_LOG_SIZES_H

#include "reports/result.h"
#include "waggle/ids.h"

struct sim_cluster;
struct sim_log_sizes;

struct sim_log_size {
    uint64_t allocated; /* whole segments */
    uint64_t used;      /* by entries */
    uint64_t held;      /* of these, for `holder` */
    int32_t holder;     /* exporter; -1 = none, one more than the last = a pause of exporting */
};

struct sim_log_sizes *sim_log_sizes_new(const struct sim_cluster *c);
void sim_log_sizes_free(struct sim_log_sizes *sizes);
void sim_log_sizes_tick(struct sim_log_sizes *sizes);
/* Of a broker that is down, the size that its log had last. */
struct sim_log_size sim_log_size(const struct sim_log_sizes *sizes, wg_node_id node,
                                 wg_partition_id p);
/* The most that any replica has had allocated. */
uint64_t sim_log_sizes_peak(const struct sim_log_sizes *sizes);
/* Adds peak and used bytes to an entry that names its replica. */
void sim_log_sizes_fill(const struct sim_log_sizes *sizes, struct wg_result_retention *entry);

#endif
