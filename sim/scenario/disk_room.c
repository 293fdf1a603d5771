/* See disk_room.h. */
#include "sim/scenario/disk_room.h"

#include "sim/world/spec/cluster_request.h"

#include <inttypes.h>
#include <stdio.h>

#define MIB (UINT64_C(1) << 20)
#define MILLION 1000000

uint64_t sim_empty_log_bytes(const struct sim_cluster_options *cluster, uint64_t replicas) {
    return replicas * 2 * cluster->segment_bytes;
}

uint64_t sim_least_disk_bytes(const struct sim_cluster_options *cluster, uint64_t replicas) {
    return 2 * sim_empty_log_bytes(cluster, replicas);
}

/* Each full round of the round robin is even. The remaining partitions overlap on one broker. */
uint32_t sim_most_initial_replicas(const struct sim_cluster_options *cluster) {
    struct sim_cluster_options initial = sim_initial_cluster(cluster);
    uint32_t factor = initial.replication_factor;
    uint32_t rest = initial.partitions % initial.brokers;
    return initial.partitions / initial.brokers * factor + (rest < factor ? rest : factor);
}

/* The disk size that leaves exactly the watermark free. A `share` grows with the disk. */
static uint64_t size_at_watermark(uint64_t used, uint64_t bytes, uint32_t share) {
    return share == 0 ? used + bytes : used * MILLION / (MILLION - share);
}

bool sim_disk_is_too_small(const struct sim_cluster_options *cluster, uint32_t replicas,
                           struct sim_disk_shortage *ret_shortage) {
    uint64_t least = sim_least_disk_bytes(cluster, replicas);
    uint64_t logs = sim_empty_log_bytes(cluster, replicas);
    uint64_t processing =
        size_at_watermark(logs, cluster->min_free_processing, cluster->free_share_processing);
    uint64_t replication =
        size_at_watermark(logs, cluster->min_free_replication, cluster->free_share_replication);
    uint64_t reserved = processing > replication ? processing : replication;
    const char *basis = "four log segments each";
    if (reserved >= least) {
        least = reserved + 1;
        basis = "more than `freeSpace` and two log segments each";
    }
    snprintf(ret_shortage->text, sizeof ret_shortage->text,
             "%u replicas on one broker need %" PRIu64 "MiB (%s); raise `disk.size` or lower "
             "`logSegmentSize`",
             replicas, (least + MIB - 1) / MIB, basis);
    return cluster->disk_bytes < least;
}
