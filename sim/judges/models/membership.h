/* The members of each partition, as observed in the logs and in raft.meta. judge_members has those
 * of the last committed configuration, or of a forced one that has replaced it.
 *
 * Memory: a byte per replica. If members can change, 350 more, and 170 per configuration entry.
 * A removed replica keeps the mirror of its log. */
#ifndef SIM_JUDGES_MODELS_MEMBERSHIP_H
#define SIM_JUDGES_MODELS_MEMBERSHIP_H

#include "sim/base/facts.h"
#include "sim/base/grow.h"
#include "sim/base/quorum.h"
#include "sim/judges/configuration.h"
#include "sim/judges/models/disk_mirror.h"

struct judge_entry;
struct sim_judges;

/* A seat indexes state about a broker within a partition. Unlike its place among the members, it
 * is the same before, during and after a membership. Brokers without a replica share seat 0. */
#define JUDGE_SEATS (WG_MAX_MEMBERS + 2U)

struct judge_replica_membership {
    struct judge_configuration written, stored; /* in raft.meta; the latter is synced */
    uint32_t priority, target_priority;
    wg_time opened_at;
    uint64_t highest_epoch; /* that it has synced, even if its disk was lost since */
    bool has_left;   /* by a committed or forced configuration */
    bool is_open;    /* in the broker's current process */
    bool is_removed; /* and not opened again */
    struct judge_mirror *deleted_log; /* as it was at the last removal; NULL = none */
    wg_index deleted_snapshot;        /* likewise; 0 = none */
};

struct judge_partition_membership {
    struct judge_configuration current;
    struct judge_deque entries; /* struct judge_configuration: all that any disk has stored */
    wg_index last_entry;        /* the highest index among them */
    /* Of the last forced configuration: */
    uint64_t epoch;
    struct wg_partition_options replaced, survivors;
    wg_index forced_from; /* the first entry of its first leader; 0 = it has had none */
    wg_term forced_term;
    /* Of the last cluster change: */
    struct wg_partition_options expected; /* no members = nothing is expected */
    uint32_t fewest_voters;
};

struct judge_membership {
    uint8_t *seats;                                /* judge_replica_number */
    struct judge_replica_membership *replicas;     /* same; NULL if members cannot change */
    struct judge_partition_membership *partitions; /* by partition - 1; same */
    uint64_t change;                               /* the ID of the last cluster change */
    bool is_pending, is_forced, has_lost_log;
};

void judge_membership_init(struct sim_judges *b);
void judge_membership_free(struct sim_judges *b);
void judge_membership_restored(struct sim_judges *b);

/* Only if members can change. */
struct judge_partition_membership *judge_membership(const struct sim_judges *b, wg_partition_id p);
struct judge_replica_membership *judge_replica_membership(const struct sim_judges *b,
                                                          wg_node_id node, wg_partition_id p);
/* NULL if the entry is no configuration of this cluster. */
struct judge_configuration *judge_entry_configuration(const struct sim_judges *b, wg_partition_id p,
                                                      const struct judge_entry *entry);

/* The members whose votes and acknowledgements that replica must count, by its disk. */
const struct wg_partition_options *judge_members_at(const struct sim_judges *b, wg_node_id node,
                                                    wg_partition_id p);
/* Whether the members in the set are enough to keep a committed entry. */
bool judge_is_durable_on(const struct sim_judges *b, wg_partition_id p, uint32_t set);
/* Whether a configuration is joint, forced or not committed. */
bool judge_is_reconfiguring(const struct sim_judges *b, wg_partition_id p);
/* How many priorities are above that of the replica; 0 for the primary. */
uint32_t judge_rank(const struct sim_judges *b, wg_node_id node, wg_partition_id p);

/* Handlers. */
void judge_membership_written(struct sim_judges *b, wg_partition_id p,
                              const struct judge_frame *frame);
void judge_membership_committed(struct sim_judges *b, wg_partition_id p,
                                const struct judge_entry *entry);
void judge_membership_meta_synced(struct sim_judges *b, wg_node_id node, wg_partition_id p);
void judge_membership_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
void judge_membership_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim);
void judge_membership_end(struct sim_judges *b, const struct sim_fact *fact);

#endif
