/* Selects the events in the life of one record. */
#ifndef SIM_OBSERVERS_TRACE_FOLLOWER_H
#define SIM_OBSERVERS_TRACE_FOLLOWER_H

#include "sim/run/observers/trace_filter.h"

struct sim_trace_event {
    uint32_t kind; /* trace_table.h */
    wg_time at;
    wg_node_id node;
    wg_partition_id partition;
    uint64_t numbers[SIM_TRACE_NUMBERS];
    const void *bytes;
    size_t len;
};

struct sim_follower {
    wg_partition_id partition;
    wg_position position;
    bool was_written;
    wg_index index[SIM_BROKERS_MAX]; /* of its entry in that broker's log; 0 = it is not there */
    bool is_acknowledged[SIM_EXPORTERS_MAX]; /* since its last delivery */
};

/* What the event means for the record, such as "stored". "" if it only happens while some log has
 * the record, as a fault does, and NULL if it is of no interest. */
const char *sim_follower_step(struct sim_follower *follower, const struct sim_trace_event *event);

#endif
