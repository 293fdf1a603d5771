/* What brokers and replicas are at, by the facts of the world and their own claims, and what a
 * replica has stored for good. */
#ifndef SIM_JUDGES_MODELS_REPLICAS_H
#define SIM_JUDGES_MODELS_REPLICAS_H

#include "sim/base/facts.h"
#include "sim/base/grow.h"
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
    wg_time exporter_works; /* until then; a change of role waits for it */
    bool given_up; /* claimed PARTITION_FAILED and installed no role since: it may stand still */
};

struct judge_broker {
    bool up;
    /* When the last exporter call of this process ends that takes JUDGE_LONG_CALL, and 30 s. A call
     * is observed at its start, and takes effect at its end. */
    wg_time long_call_ends, stalled_until;
    uint64_t incarnation;
    wg_time started_at;
    uint32_t last_end; /* enum sim_end */
    bool call_failed;  /* of the disk, since this process started */
    bool was_short;    /* the disk of space, at some time since then */
    struct judge_deque files; /* uint64_t by file number: what it is (disk_mirror.c), 0 = unknown */
    uint32_t upgrades; /* that its process has */
    struct {
        uint64_t incarnation;
        uint32_t rate;    /* records per second, 0 = no limit */
        int64_t since_ms; /* by its wall clock; 0 = never */
        bool varies;      /* with a ramp or throttling */
    } write_limit; /* the last one that an operator has set */
};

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
void judge_replica_disk(struct sim_judges *b, const struct sim_fact *fact);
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
