/* What brokers and replicas are at, by the facts of the world and their own claims, and what a
 * replica has stored for good. */
#ifndef SIM_JUDGES_MODELS_REPLICAS_H
#define SIM_JUDGES_MODELS_REPLICAS_H

#include "sim/base/facts.h"
#include "sim/base/grow.h"
#include "waggle/raft_messages.h"
#include "waggle/trace.h"

#include <stdbool.h>

struct sim_judges;

struct judge_snapshot {
    bool valid;
    wg_index index;
    wg_term term;
    wg_position processed, exported;
    /* exported = 0: an exporter has taken nothing yet, and the index is that of the snapshot before. Records up to
     * here may be gone by that one. */
    wg_position cleared;
};

/* Works out `cleared` of a snapshot that follows `last` on the same disk. */
static inline void judge_snapshot_inherits(struct judge_snapshot *snapshot, const struct judge_snapshot *last) {
    if (snapshot->exported == 0 && last->valid && last->index == snapshot->index) {
        wg_position bound = last->processed < last->exported ? last->processed : last->exported;
        snapshot->cleared = bound > last->cleared ? bound : last->cleared;
    }
}

enum { JUDGE_DAMAGED_SNAPSHOTS = 4 };

/* What one replica said last, by its claims. */
struct judge_replica {
    uint32_t role; /* enum wg_role of the last ROLE claim */
    uint32_t director; /* last DIRECTOR claim: 0 closed, 1 active, 2 passive */
    wg_term term;      /* of the last ROLE claim */
    wg_term processing_term; /* of the last TRANSITION claim to leader */
    wg_position processed; /* last command since its services were installed; -1 = none */
    wg_index commit;   /* last COMMIT claim of this incarnation, 0 = none */
    wg_index waiting;  /* COMMIT claim that waits for the end of the claimer's sync, 0 = none */
    wg_time waiting_since;
    struct judge_snapshot snapshot, previous; /* latest claimed as persisted, and the one before */
    struct judge_snapshot unclaimed; /* whole on its disk, not claimed yet */
    struct judge_snapshot overtaken; /* was not claimed yet when a newer one got whole */
    /* The last ones that were corrupted on its disk, so that no process can start from them. */
    struct judge_snapshot damaged[JUDGE_DAMAGED_SNAPSHOTS];
    bool received; /* a snapshot was received since a director opened here last */
    bool given_up; /* claimed PARTITION_FAILED and installed no role since: it may stand still */
};

/* The state of a replica that survives a wipe of its disk. */
struct judge_replica_life {
    wg_time role_since;  /* its last change of role */
    wg_time received_at; /* the last SNAPSHOT_RECEIVED */
    wg_index conflict;   /* the conflicting entry for which it last rejected an append */
    uint32_t services;   /* enum wg_role of the last TRANSITION in this process */
    wg_term services_term;
    wg_time services_since;
    wg_time changed_at;       /* its process, role or services, or it failed */
    wg_time processing_since; /* as leader, after replay; 0 = it is not processing */
    uint64_t pause_request;   /* the last one to pause or resume processing */
    bool is_paused;
    bool receiving; /* it has accepted part of a snapshot, and nothing else since */
    /* Files whose bytes a fault has changed and that still exist. If there were more than fit,
     * the count stays above zero until the replica is wiped. */
    uint32_t corrupted_count;
    uint64_t corrupted[4];
    uint64_t removed[4]; /* the corrupted files that were removed last, newest first; 0 = none */
};

struct judge_broker {
    bool up;
    bool is_frozen, has_twin; /* the latter: an older process still runs */
    bool has_lost_own_files;  /* those outside its partitions, by a wipe or damage at any time */
    uint32_t slow_faults;     /* active faults that freeze or delay its process */
    uint32_t late_notes;      /* those of them that delay posts, and their last period */
    wg_time notes_from, notes_until;
    uint32_t space;      /* enum sim_space bits */
    wg_time space_since; /* when they last changed */
    int64_t offset_ms, drift_ppm;
    wg_time clock_since; /* when those two were set */
    wg_time gained;      /* by its monotonic clock until then */
    wg_time put_back;    /* when its wall clock was last set to an earlier time; 0 = never */
    wg_time uploaded;    /* when the store last accepted data of a slow backup from it */
    uint64_t incarnation;
    wg_time started_at;
    uint32_t last_end;        /* enum sim_end */
    struct judge_deque files; /* uint64_t by file number: what it is (disk_mirror.c), 0 = unknown */
    uint32_t version;  /* enum wg_zeebe_version */
    uint32_t upgrades; /* that its process has */
    struct {
        uint64_t incarnation;
        uint32_t rate;    /* records per second, 0 = no limit */
        int64_t since_ms; /* by its wall clock; 0 = never */
        bool varies;      /* with a ramp or throttling */
    } write_limit; /* the last one that an operator has set */
};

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

/* Wall clock of that broker now, in epoch milliseconds. */
int64_t judge_wall_ms(const struct sim_judges *b, wg_node_id node);
/* When that clock showed `wall_ms`, to a millisecond, unless it was set since. */
wg_time judge_dated(const struct sim_judges *b, wg_node_id node, int64_t wall_ms);
/* Monotonic clock of that broker now: runs fast or slow with its drift, does not jump. */
wg_time judge_own_time(const struct sim_judges *b, wg_node_id node);
/* The broker with an active director that is leader of the partition, or WG_NODE_NONE. */
wg_node_id judge_leader(const struct sim_judges *b, wg_partition_id p);
/* The member that is Raft leader in the highest term, with or without services; or WG_NODE_NONE. */
wg_node_id judge_raft_leader(const struct sim_judges *b, wg_partition_id p);
/* Whether its services run for the role that Raft has. */
bool judge_services_fit(const struct sim_judges *b, wg_node_id node, wg_partition_id p);
bool judge_is_stopping(const struct sim_judges *b, wg_node_id node);
/* Whether its disk has no space for another segment. */
bool judge_lacks_space(const struct sim_judges *b, wg_node_id node);

/* Highest committed index up to which this replica has everything durable: in its log, by the
 * disks' account and equal to the canonical one, or below its persisted snapshot. */
wg_index judge_cover(const struct sim_judges *b, wg_node_id node, wg_partition_id p);
/* The index that a majority of the members covers. */
wg_index judge_majority_cover(const struct sim_judges *b, wg_partition_id p);
/* Forgets what no log, exporter or judge of the partition needs any more. */
void judge_forget(struct sim_judges *b, wg_partition_id p);

/* Handlers. */
void judge_replica_phase(struct sim_judges *b, const struct sim_fact *fact);
void judge_replica_start(struct sim_judges *b, const struct sim_fact *fact);
void judge_replica_end(struct sim_judges *b, const struct sim_fact *fact);
void judge_clock_set(struct sim_judges *b, const struct sim_fact *fact);
void judge_replica_processed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
void judge_replica_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
/* Of a process beside which a newer one of the node runs: what it says about the partition and
 * about the disk that they share. What it says of itself is passed over: the models follow the
 * newer one. */
void judge_replica_old_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
/* DISK_WIPED: who has not opened since a restore had no raft.meta that could go. */
void judge_replica_emptied(struct sim_judges *b, const struct sim_fact *fact);
/* Its disk was wiped: it begins anew. */
void judge_replica_wiped(struct sim_judges *b, wg_node_id node, wg_partition_id p);

#endif
