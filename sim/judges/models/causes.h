/* When a broker, replica, link or partition was last disturbed, and by what. Each cause is recorded
 * at the place that it hit, so a fault elsewhere excuses nothing.
 *
 * Memory: about 500 bytes for each broker and partition, and for each pair of them. */
#ifndef SIM_JUDGES_MODELS_CAUSES_H
#define SIM_JUDGES_MODELS_CAUSES_H

#include "sim/judges/cause.h"
#include "sim/judges/events.h"
#include "waggle/node.h"

#define JUDGE_LONG_AGO (-WG_TIME_NEVER / 2) /* the time of something that never happened */
/* How long a problem can take to show: Raft gives up after two election timeouts and a request. */
#define JUDGE_AFTERMATH (10 * WG_SECOND)

#define JUDGE_SLOWNESS (SIM_BY(SLOW) | SIM_BY(OVERLOAD))
#define JUDGE_DISK_CALLS (SIM_BY(DISK_ERROR) | SIM_BY(DISK_FULL))
#define JUDGE_BAD_DISK (JUDGE_DISK_CALLS | SIM_BY(DISK_SHORT) | SIM_BY(CORRUPTED))
#define JUDGE_DATA_LOSS (SIM_BY(DAMAGED) | SIM_BY(WIPED))
#define JUDGE_BAD_LINK (SIM_BY(RAFT_FAULT) | SIM_BY(RAFT_NETWORK))
/* These last until the gossip is repeated. The loss itself is a PEER_FAULT or PEER_NETWORK. */
#define JUDGE_MISSED_GOSSIP (SIM_BY(GOSSIP_FAULT) | SIM_BY(GOSSIP_NETWORK))
#define JUDGE_ABSENCE (SIM_BY(DOWN) | SIM_BY(INACTIVE) | SIM_BY(FAILED))
#define JUDGE_CATCHING_UP (SIM_BY(INSTALL) | SIM_BY(CONFLICT) | SIM_BY(BEHIND))
#define JUDGE_LOAD (SIM_BY(WRITE_LIMIT) | SIM_BY(COMMIT_LAG) | SIM_BY(BACKLOG))
/* The causes that can delay each stage. */
#define JUDGE_DELAYS_RAFT                                                                          \
    (JUDGE_ABSENCE | JUDGE_SLOWNESS | JUDGE_BAD_DISK | JUDGE_BAD_LINK | SIM_BY(CLUSTER_CHANGE))
#define JUDGE_DELAYS_SERVICES                                                                      \
    (JUDGE_ABSENCE | SIM_BY(SLOW) | SIM_BY(LEADER_CHANGE) | SIM_BY(ROLE_CHANGE) | SIM_BY(INSTALL))
#define JUDGE_DELAYS_PROCESSING                                                                    \
    (JUDGE_DELAYS_SERVICES | JUDGE_DISK_CALLS | SIM_BY(DISK_SHORT) | SIM_BY(RAFT_FAULT) |          \
     JUDGE_CATCHING_UP | SIM_BY(WATERMARK) | SIM_BY(PAUSE) | SIM_BY(THROTTLED) |                   \
     SIM_BY(CLUSTER_CHANGE))
#define JUDGE_DELAYS_EXPORTING                                                                     \
    (JUDGE_DELAYS_SERVICES | SIM_BY(DIRECTOR) | SIM_BY(EXPORTING_REQUEST) | SIM_BY(LONG_CALL))
#define JUDGE_DELAYS_EXPORTER_TASKS                                                                \
    ((JUDGE_DELAYS_EXPORTING & ~SIM_BY(LONG_CALL)) | SIM_BY(STALLED_CALL) | SIM_BY(SINK) |         \
     SIM_BY(CLOCK))

enum judge_extent {
    JUDGE_BROKER,   /* `node` and its replicas */
    JUDGE_REPLICA,  /* of `partition` on `node`; with `peer`, also that one and their link */
    JUDGE_MAJORITY, /* the same, and the least disturbed followers that `node` needs to commit */
    JUDGE_MEMBERS,  /* all replicas of `partition`, and the links between them */
    JUDGE_CLUSTER   /* all brokers */
};

struct judge_place {
    enum judge_extent extent;
    wg_partition_id partition;
    wg_node_id node, peer; /* WG_NODE_NONE = the current leader; no peer */
    uint32_t without;      /* a bit for each member that does not count */
    wg_partition_id other; /* a second partition, with its leader and majority; 0 = none */
};

static inline struct judge_place judge_at_cluster(void) {
    return (struct judge_place){.extent = JUDGE_CLUSTER};
}
static inline struct judge_place judge_at_broker(wg_node_id node) {
    return (struct judge_place){.extent = JUDGE_BROKER, .node = node};
}
static inline struct judge_place judge_at_link(wg_node_id node, wg_node_id peer,
                                               wg_partition_id p) {
    return (struct judge_place){JUDGE_REPLICA, p, node, peer, 0, 0};
}
static inline struct judge_place judge_at_replica(wg_node_id node, wg_partition_id p) {
    return judge_at_link(node, WG_NODE_NONE, p);
}
static inline struct judge_place judge_at_majority(wg_node_id leader, wg_partition_id p,
                                                   uint32_t without) {
    return (struct judge_place){JUDGE_MAJORITY, p, leader, WG_NODE_NONE, without, 0};
}
/* The leader, a majority, and the broker `peer` (or WG_NODE_NONE) with its replica, if any. */
static inline struct judge_place judge_at_partition(wg_partition_id p, wg_node_id peer) {
    return (struct judge_place){JUDGE_MAJORITY, p, WG_NODE_NONE, peer, 0, 0};
}
static inline struct judge_place judge_at_partitions(wg_partition_id p, wg_partition_id other) {
    return (struct judge_place){JUDGE_MAJORITY, p, WG_NODE_NONE, WG_NODE_NONE, 0, other};
}

struct judge_disturbance {
    wg_time until; /* now if it continues; JUDGE_LONG_AGO if there was none */
    enum sim_cause cause;
};

/* The latest of these causes at that place. Most checkers leave this to exemptions.c. */
struct judge_disturbance judge_disturbed(const struct sim_judges *b, struct judge_place place,
                                         uint64_t causes);
const char *judge_cause_text(enum sim_cause cause);

struct judge_causes {
    struct judge_cause_times *times;
    uint32_t sink_faults;             /* active ones */
    uint8_t marks;                    /* of the current actor step, */
    wg_partition_id marked_partition; /* and its partition if it has any */
    wg_time excused_until;            /* when the cause of the last exemption ended */
};

void judge_causes_init(struct sim_judges *b);
/* Records RAFT_FAULT or RAFT_NETWORK for the link between two replicas. */
void judge_link_hit(struct sim_judges *b, struct judge_place link, enum sim_cause cause,
                    wg_time until);
/* Records an exporter call as a cause, if it is long enough. */
void judge_call_lasts(struct sim_judges *b, wg_node_id node, wg_time began, wg_time until);
/* Long steps and calls end with their process. */
void judge_causes_process_ended(struct sim_judges *b, wg_node_id node);

/* In cause_events.c. The handlers run before those of the other models. */
extern const struct judge_handlers judge_cause_handlers;
void judge_causes_tick(struct sim_judges *b);

static inline wg_time judge_later(wg_time one, wg_time other) {
    return one > other ? one : other;
}

#endif
