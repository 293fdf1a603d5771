/* A broker's place in its cluster, by its configuration: its node ID, the partitions that it has a
 * replica of, and its data directory. Every setting that could change these is honoured or
 * rejected. */
#ifndef SIM_STORE_PLACEMENT_H
#define SIM_STORE_PLACEMENT_H

#include "sim/zeebe/store/setting.h"

#include "waggle/ids.h"

enum { STORE_MOST_PARTITIONS = 8192, STORE_PATH_BYTES = 4096 };

struct store_number {
    uint32_t value;
    char origin[STORE_ORIGIN_BYTES];
};

struct store_placement {
    struct store_number node, brokers, partitions, replicas;
    bool is_fixed; /* the partitioning scheme; otherwise round robin */
    char scheme_origin[STORE_ORIGIN_BYTES];
    wg_partition_id own[STORE_MOST_PARTITIONS]; /* ascending */
    uint32_t own_count;
    char own_origin[STORE_ORIGIN_BYTES];
    char directory[STORE_PATH_BYTES];
    char directory_origin[STORE_ORIGIN_BYTES];
};

/* False: `why` names the setting and its source. */
bool store_placement_of(struct store_placement *placement, struct sim_spring_config *config,
                        char why[static STORE_REASON_BYTES]);

#endif
