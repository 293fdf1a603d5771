/* When each broker, replica and link last had a problem that can explain a failure. Unlike
 * quiet_time.h, which waits until the whole cluster is calm, this is local: a fault on one broker
 * excuses nothing on another, and it stops being an excuse soon after its last effect.
 *
 * Memory: 56 bytes per broker, about 200 per replica. */
#ifndef SIM_JUDGES_MODELS_TROUBLES_H
#define SIM_JUDGES_MODELS_TROUBLES_H

#include "sim/judges/events.h"
#include "waggle/raft_messages.h"

#define JUDGE_LONG_AGO (-WG_TIME_NEVER / 2) /* the time of something that never happened */
/* How long a problem can take to show: Raft gives up after two election timeouts and a request. */
#define JUDGE_AFTERMATH (10 * WG_SECOND)

struct judge_broker_troubles {
    wg_time disk_failed; /* a fault made a call fail */
    wg_time disk_refused; /* a write found no room */
    wg_time disk_short;  /* it had no room for another segment */
    wg_time slow_from, slow_until; /* the last period of being frozen, slow or overloaded */
    uint32_t slow_faults;          /* active ones */
};

struct judge_replica_life {
    wg_time role_since;    /* its last change of role */
    wg_time running_since; /* Raft began to run in this process */
    wg_time failed_at;     /* the last PARTITION_FAILED */
    wg_time received_at;   /* the last SNAPSHOT_RECEIVED */
    wg_index conflict;     /* the conflicting entry for which it last rejected an append */
    wg_time backtracked_at; /* when `conflict` last moved to an earlier entry */
    uint32_t services;     /* enum wg_role of the last TRANSITION in this process */
    wg_term services_term;
    wg_time services_since;
    bool receiving;        /* it has accepted part of a snapshot, and nothing else since */
    /* Files whose bytes a fault has changed and that still exist. If there were more than fit,
     * the count stays above zero until the replica is wiped. */
    uint32_t corrupted_count;
    uint64_t corrupted[4];
    uint64_t removed[4]; /* the corrupted files that were removed last, newest first; 0 = none */
    wg_time link[WG_MAX_REPLICAS]; /* by member: a Raft message was lost, late or duplicated */
};

struct judge_troubles {
    struct judge_broker_troubles *brokers;
    struct judge_replica_life *replicas; /* judge_replica_number */
    bool shared; /* two processes have run in one directory, after which anything can happen */
    wg_time tick_at, tick_length; /* of the latest tick, and since the one before */
};

extern const struct judge_handlers judge_troubles_handlers; /* facts and claims only */

void judge_troubles_init(struct sim_judges *b);
void judge_troubles_free(struct sim_judges *b);
void judge_troubles_restored(struct sim_judges *b);
void judge_troubles_tick(struct sim_judges *b);
void judge_troubles_long_job(struct sim_judges *b, wg_node_id node, wg_time until);

static inline wg_time judge_later(wg_time one, wg_time other) { return one > other ? one : other; }

static inline bool judge_is_raft_message(uint64_t kind) {
    return kind < WG_MSG_EXPORTER_STATE || kind == WG_MSG_CONFIGURE_REQUEST ||
           kind == WG_MSG_CONFIGURE_RESPONSE;
}

/* The term of the sender of a Raft message. */
static inline wg_term judge_message_term(const struct wg_message *message) {
    uint32_t responses = 1u << WG_MSG_POLL_RESPONSE | 1u << WG_MSG_VOTE_RESPONSE |
                         1u << WG_MSG_APPEND_RESPONSE | 1u << WG_MSG_INSTALL_RESPONSE |
                         1u << WG_MSG_CONFIGURE_RESPONSE;
    const void *content = message;
    return (responses >> message->kind & 1) != 0
               ? ((const struct raft_response *)content)->term
               : ((const struct raft_configure_request *)content)->id.term;
}

/* Each of these returns the last time at which it was so: at least now if it still is. */
wg_time judge_was_slow(const struct sim_judges *b, wg_node_id node);
wg_time judge_was_short(const struct sim_judges *b, wg_node_id node); /* of disk space */
/* Its disk failed or was short of space, or a file of the replica is corrupted. */
wg_time judge_had_bad_disk(const struct sim_judges *b, wg_node_id node, wg_partition_id p);
/* It was slow, had a bad disk, or its Raft was not running. */
wg_time judge_was_unwell(const struct sim_judges *b, wg_node_id node, wg_partition_id p);
wg_time judge_had_bad_link(const struct sim_judges *b, wg_partition_id p, wg_node_id one,
                           wg_node_id other);
/* One of the two was unwell, or the link between them was bad. */
wg_time judge_were_apart(const struct sim_judges *b, wg_partition_id p, wg_node_id one,
                         wg_node_id other);

/* Whether something at `at` can be the cause of what the broker does now: it was at most
 * JUDGE_AFTERMATH ago, not counting a period in which the broker was slow. */
bool judge_is_recent(const struct sim_judges *b, wg_node_id node, wg_time at);
/* The member that is Raft leader in the highest term, with or without services; or WG_NODE_NONE. */
wg_node_id judge_raft_leader(const struct sim_judges *b, wg_partition_id p);
/* Whether its services run for the role that Raft has. */
bool judge_services_fit(const struct sim_judges *b, wg_node_id node, wg_partition_id p);

#endif
