/* Whether the disks of a scenario are large and fast enough for its load: asked when a run does not
 * converge. */
#ifndef SIM_RUN_OVERLOAD_H
#define SIM_RUN_OVERLOAD_H

#include "sim/run/cluster/cluster.h"

/* Whether partition `p` cannot go on because disks are full, and the engine could not have made
 * room on them: what is cut from a log must be processed, acknowledged and in a snapshot, and a
 * snapshot needs room itself. Writes a phrase about it into `story`, of `size` bytes; nothing if no
 * disk is full. */
bool sim_overload_is_full(const struct sim_cluster *c, wg_partition_id p, char *story, size_t size);

/* The same for one broker, whose replicas cannot catch up although the others may go on. */
bool sim_overload_is_stuck(const struct sim_cluster *c, const struct sim_broker *broker,
                           char *story, size_t size);

/* The same, or they cannot process and replay. */
bool sim_overload_stops_broker(const struct sim_cluster *c, const struct sim_broker *broker,
                               char *story, size_t size);

/* Whether a disk of partition `p` is full because an exporter does not acknowledge what it has had,
 * in this or another partition on that disk. */
bool sim_overload_is_held(const struct sim_cluster *c, wg_partition_id p, char *story, size_t size,
                     struct sim_log_holder *ret_holder);

/* The same for a partition whose commits come more than 5 s after what they commit was written,
 * though they go on: its disks or links are slower than its load. */
bool sim_overload_is_slow(const struct sim_cluster *c, wg_partition_id p, char *story, size_t size);

/* Whether the leader is sending a snapshot that takes longer than a snapshot period. */
bool sim_overload_restarts_transfers(const struct sim_cluster *c, wg_partition_id p, char *story,
                                     size_t size);

#endif
