/* The causes that can excuse a deviation from an invariant, and how the simulator reports them. */
#ifndef SIM_JUDGES_CAUSE_H
#define SIM_JUDGES_CAUSE_H

#include "waggle/ids.h"

/* X(name, clause for reports). Of two causes at the same time, reports name the first. */
#define SIM_CAUSES(X)                                                                              \
    /* Faults. Actor steps and requests carry the first four as marks. */                          \
    X(DISK_ERROR, "a disk call failed")                                                            \
    X(DISK_FULL, "a full disk rejected a write")                                                   \
    X(STORE, "a fault hit a call to the backup store")                                             \
    X(CLIENT_MESSAGE, "the request or its response was lost or late")                              \
    X(DOWN, "a broker was down, starting or stopping")                                             \
    X(SLOW, "a fault slowed or froze a broker")                                                    \
    X(CLOCK, "a broker's clock was changed")                                                       \
    X(CORRUPTED, "a replica had a corrupted file")                                                 \
    X(DAMAGED, "a disk lost or changed data")                                                      \
    X(WIPED, "a disk was wiped")                                                                   \
    X(COMMAND, "a fault made a command fail")                                                      \
    X(SINK, "an exporter or its sink had a fault")                                                 \
    X(RAFT_FAULT, "a fault lost or delayed a Raft message")                                        \
    X(RAFT_NETWORK, "the configured network lost or delayed a Raft message")                       \
    X(PEER_FAULT, "a fault lost or delayed a message between partitions")                          \
    X(PEER_NETWORK, "the configured network lost or delayed a message between partitions")         \
    X(GOSSIP_FAULT, "a fault lost or delayed gossip about leaders")                                \
    X(GOSSIP_NETWORK, "the configured network lost or delayed gossip about leaders")               \
    X(INSTALL_MESSAGE, "a message of a snapshot transfer was lost")                                \
    X(POSITIONS_MESSAGE, "a message with exporter positions was lost or late")                     \
    X(SETTINGS_MESSAGE, "a message with exporter settings was lost or late")                       \
    /* Operators and exporters. */                                                                 \
    X(PAUSE, "processing was paused")                                                              \
    X(REBALANCE, "an operator asked for a rebalance")                                              \
    X(EXPORTING_REQUEST, "an operator paused or resumed exporting")                                \
    X(EXPORTER_CHANGE, "an operator changed the exporters")                                        \
    X(CLUSTER_CHANGE, "an operator changed the members of the partition")                          \
    X(STALLED_CALL, "an exporter call took 30 s or more")                                          \
    X(LONG_CALL, "an exporter call took 2 s or more")                                              \
    /* Configured limits. */                                                                       \
    X(DISK_SHORT, "a disk had no space for another segment")                                       \
    X(WATERMARK, "free disk space was below the processing watermark")                             \
    X(THROTTLED, "writes were limited while exporting was disrupted")                              \
    X(WRITE_LIMIT, "writes were limited")                                                          \
    X(LOG_FULL, "the append limit was reached")                                                    \
    X(CROWDED, "the results of a backlog filled the append limit")                                 \
    X(BATCH_SIZE, "the results of a command were too large for a batch")                           \
    X(QUIRK, "a quirk imitated a bug of Zeebe")                                                    \
    /* Consequences. Other invariants require a cause for these, or limit their duration. */       \
    X(FAILED, "a replica had failed")                                                              \
    X(INACTIVE, "a replica had not joined Raft")                                                   \
    X(NO_MAJORITY, "too few replicas were able to vote")                                           \
    X(LEADER_CHANGE, "the leader changed")                                                         \
    X(ROLE_CHANGE, "a replica changed its role")                                                   \
    X(DIRECTOR, "exporters were opening or closing")                                               \
    X(INSTALL, "a follower received a snapshot")                                                   \
    X(CONFLICT, "a follower had conflicting entries")                                              \
    X(BEHIND, "a follower was catching up")                                                        \
    /* Load, which is measured. */                                                                 \
    X(OVERLOAD, "a broker was overloaded")                                                         \
    X(COMMIT_LAG, "commits were more than 5 s behind")                                             \
    X(BACKLOG, "commands waited for more than 5 s")

enum sim_cause {
#define SIM_CAUSE_ENUM(name, clause) SIM_CAUSE_##name,
    SIM_CAUSES(SIM_CAUSE_ENUM)
#undef SIM_CAUSE_ENUM
        SIM_CAUSE_COUNT
};

/* The bit of a cause in a set. Marks are such a set, and fit into a byte. */
#define SIM_BY(name) (UINT64_C(1) << SIM_CAUSE_##name)

struct sim_judges;

/* Records a cause that lasts until then: for a replica, for a broker if `partition` is 0, or for a
 * partition if `node` is WG_NODE_NONE. */
void sim_judges_hit(struct sim_judges *judges, wg_node_id node, wg_partition_id partition,
                    enum sim_cause cause, wg_time until);
/* The next events come from an actor step of that replica with these marks; 0 ends the step. */
void sim_judges_marked_step(struct sim_judges *judges, wg_time at, wg_node_id node,
                            wg_partition_id partition, uint8_t marks);

#endif
