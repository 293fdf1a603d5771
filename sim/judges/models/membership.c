/* Follows the members of each partition (see membership.h). */
#include "sim/base/memory.h"
#include "sim/judges/models/models.h"

#include <stdlib.h>

struct judge_partition_membership *judge_membership(const struct sim_judges *b, wg_partition_id p) {
    return &b->membership.partitions[p - 1];
}

struct judge_replica_membership *judge_replica_membership(const struct sim_judges *b,
                                                          wg_node_id node, wg_partition_id p) {
    return &b->membership.replicas[judge_replica_number(b, node, p)];
}

/* If all seats are taken, the former member that opened first gives up its own. */
static void give_seat(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    uint8_t *seats = &b->membership.seats[judge_replica_number(b, 0, p)];
    if (node >= b->broker_count || seats[node] != 0) {
        return;
    }
    uint32_t taken = 0;
    for (wg_node_id other = 0; other < b->broker_count; other++) {
        taken += seats[other] != 0;
    }
    if (taken + 1 < JUDGE_SEATS) {
        seats[node] = (uint8_t)(taken + 1);
        return;
    }
    wg_node_id oldest = node;
    wg_time earliest = WG_TIME_NEVER;
    for (wg_node_id other = 0; other < b->broker_count; other++) {
        wg_time opened_at = judge_replica_membership(b, other, p)->opened_at;
        if (seats[other] != 0 && judge_member(b, p, other) == JUDGE_NO_MEMBER &&
            opened_at < earliest) {
            oldest = other;
            earliest = opened_at;
        }
    }
    seats[node] = seats[oldest];
    seats[oldest] = 0;
}

static void start_partition(struct sim_judges *b, wg_partition_id p) {
    const struct wg_partition_options *members = judge_members(b, p);
    for (uint32_t i = 0; i < members->member_count; i++) {
        give_seat(b, members->members[i], p);
    }
    if (!judge_members_change(b)) {
        return;
    }
    *judge_membership(b, p) = (struct judge_partition_membership){
        .current.members = *members, .entries.elem = sizeof(struct judge_configuration)};
    for (uint32_t i = 0; i < members->member_count; i++) { /* until each replica has opened */
        judge_replica_membership(b, members->members[i], p)->priority = members->priorities[i];
    }
}

void judge_membership_init(struct sim_judges *b) {
    struct judge_membership *all = &b->membership;
    size_t replicas = (size_t)b->broker_count * b->partition_count;
    *all = (struct judge_membership){.seats = sim_must_zeros(replicas)};
    if (b->setup->observed != NULL) {
        all->replicas = sim_must_zeros(replicas * sizeof *all->replicas);
        all->partitions = sim_must_zeros(b->partition_count * sizeof *all->partitions);
    }
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        start_partition(b, p);
    }
}

static void free_deleted_log(const struct judge_replica_membership *replica) {
    if (replica->deleted_log != NULL) {
        judge_mirror_free(replica->deleted_log);
        free(replica->deleted_log);
    }
}

void judge_membership_free(struct sim_judges *b) {
    for (wg_partition_id p = 1; judge_members_change(b) && p <= b->partition_count; p++) {
        judge_deque_free(&judge_membership(b, p)->entries);
        for (wg_node_id node = 0; node < b->broker_count; node++) {
            free_deleted_log(judge_replica_membership(b, node, p));
        }
    }
    free(b->membership.seats);
    free(b->membership.replicas);
    free(b->membership.partitions);
}

/* The operator has put the members of the restored cluster into `observed`. */
void judge_membership_restored(struct sim_judges *b) {
    judge_membership_free(b);
    judge_membership_init(b);
}

/* --- queries ---------------------------------------------------------------------------------- */

static bool has_entry(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                      const struct judge_configuration *entry) {
    const struct judge_mirror_frame *frame =
        judge_mirror_at(judge_mirror(b, node, p), entry->index);
    if (frame != NULL) {
        return frame->term == entry->term;
    }
    return entry->is_committed && judge_replica(b, node, p)->snapshot.index >= entry->index;
}

const struct wg_partition_options *judge_members_at(const struct sim_judges *b, wg_node_id node,
                                                    wg_partition_id p) {
    if (!judge_members_change(b)) {
        return judge_members(b, p);
    }
    const struct judge_deque *entries = &judge_membership(b, p)->entries;
    const struct judge_configuration *latest = &judge_replica_membership(b, node, p)->stored;
    for (uint32_t i = 0; i < entries->count && !latest->is_forced; i++) {
        const struct judge_configuration *entry = judge_deque_at(entries, i);
        if (entry->index > latest->index && entry->term >= latest->term &&
            has_entry(b, node, p, entry)) {
            latest = entry;
        }
    }
    return &latest->members;
}

/* Once a joint configuration is committed, its new voters decide. After forcing, one survivor may
 * have the only copy until it is elected, and membership-change checks that election. */
bool judge_is_durable_on(const struct sim_judges *b, wg_partition_id p, uint32_t set) {
    if (judge_members_change(b) && judge_membership(b, p)->current.is_forced) {
        return set != 0 || judge_membership(b, p)->forced_from == 0;
    }
    return sim_is_majority(sim_voters(judge_members(b, p)), set);
}

bool judge_is_reconfiguring(const struct sim_judges *b, wg_partition_id p) {
    if (!judge_members_change(b)) {
        return false;
    }
    const struct judge_partition_membership *own = judge_membership(b, p);
    return own->current.is_joint || own->current.is_forced ||
           own->last_entry > judge_canon_last(judge_canon(b, p));
}

uint32_t judge_rank(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct wg_partition_options *members = judge_members(b, p);
    uint32_t member = judge_member(b, p, node), target = members->target_priority;
    uint32_t priority = member == JUDGE_NO_MEMBER ? target : members->priorities[member];
    if (judge_members_change(b)) {
        priority = judge_replica_membership(b, node, p)->priority;
        target = judge_replica_membership(b, node, p)->target_priority;
    }
    return priority < target ? target - priority : 0;
}

bool sim_judges_log_is_lost(const struct sim_judges *judges) {
    return judges->membership.has_lost_log;
}

/* --- configurations --------------------------------------------------------------------------- */

static void publish(struct sim_judges *b, wg_partition_id p) {
    struct wg_partition_options *members = &b->setup->observed[p - 1];
    *members = judge_membership(b, p)->current.members;
    members->id = p;
    members->target_priority = 0;
    for (uint32_t i = 0; i < members->member_count; i++) {
        uint32_t priority = judge_replica_membership(b, members->members[i], p)->priority;
        members->priorities[i] = priority;
        members->target_priority =
            priority > members->target_priority ? priority : members->target_priority;
    }
}

static void replace_current(struct sim_judges *b, wg_partition_id p,
                            const struct judge_configuration *next) {
    struct judge_configuration *current = &judge_membership(b, p)->current;
    for (uint32_t i = 0; i < current->members.member_count; i++) {
        judge_replica_membership(b, current->members.members[i], p)->has_left = true;
    }
    for (uint32_t i = 0; i < next->members.member_count; i++) {
        judge_replica_membership(b, next->members.members[i], p)->has_left = false;
    }
    *current = *next;
    publish(b, p);
    judge_enabled_members_changed(b, p);
    sim_judges_hit(b, WG_NODE_NONE, p, SIM_CAUSE_CLUSTER_CHANGE, b->now);
}

static bool names_known_brokers(const struct sim_judges *b,
                                const struct wg_partition_options *members) {
    bool all = members->member_count > 0;
    for (uint32_t i = 0; i < members->member_count; i++) {
        all = all && members->members[i] < b->broker_count;
    }
    return all;
}

static struct judge_configuration *find_entry(const struct sim_judges *b, wg_partition_id p,
                                              wg_index index, wg_term term) {
    uint32_t count = judge_members_change(b) ? judge_membership(b, p)->entries.count : 0;
    for (uint32_t i = 0; i < count; i++) {
        struct judge_configuration *found = judge_deque_at(&judge_membership(b, p)->entries, i);
        if (found->index == index && found->term == term) {
            return found;
        }
    }
    return NULL;
}

void judge_membership_written(struct sim_judges *b, wg_partition_id p,
                              const struct judge_frame *frame) {
    struct judge_configuration entry = judge_configuration_of_entry(frame);
    if (judge_members_change(b) && names_known_brokers(b, &entry.members) &&
        find_entry(b, p, entry.index, entry.term) == NULL) {
        struct judge_partition_membership *own = judge_membership(b, p);
        *(struct judge_configuration *)judge_deque_push_blank(&own->entries) = entry;
        own->last_entry = entry.index > own->last_entry ? entry.index : own->last_entry;
    }
}

struct judge_configuration *judge_entry_configuration(const struct sim_judges *b, wg_partition_id p,
                                                      const struct judge_entry *entry) {
    return find_entry(b, p, entry->index, entry->term);
}

/* A forced configuration also overrides entries that were written before it. */
void judge_membership_committed(struct sim_judges *b, wg_partition_id p,
                                const struct judge_entry *entry) {
    struct judge_configuration *next = judge_entry_configuration(b, p, entry);
    if (next == NULL) {
        return;
    }
    const struct judge_partition_membership *own = judge_membership(b, p);
    next->is_committed = true;
    if (!own->current.is_forced || (own->forced_from != 0 && next->term >= own->forced_term)) {
        replace_current(b, p, next);
    }
}

void judge_membership_meta_synced(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct judge_replica_membership *replica = judge_replica_membership(b, node, p);
    struct judge_partition_membership *own = judge_membership(b, p);
    replica->stored = replica->written;
    if (replica->stored.epoch > replica->highest_epoch) {
        replica->highest_epoch = replica->stored.epoch;
    }
    if (replica->stored.is_forced && replica->stored.epoch > own->epoch &&
        names_known_brokers(b, &replica->stored.members)) {
        own->epoch = replica->stored.epoch;
        own->replaced = own->current.is_forced ? own->replaced : own->current.members;
        own->survivors = replica->stored.members;
        own->forced_from = 0;
        replace_current(b, p, &replica->stored);
    }
}

/* --- replicas --------------------------------------------------------------------------------- */

/* The new leader has just appended its first entry, unless its disk has failed. */
void judge_membership_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_partition_id p = claim->partition;
    if (!judge_members_change(b) || claim->a != WG_ROLE_LEADER) {
        return;
    }
    struct judge_partition_membership *own = judge_membership(b, p);
    if (own->current.is_forced && own->forced_from == 0 &&
        judge_replica_membership(b, node, p)->stored.epoch == own->epoch) {
        const struct judge_mirror *mirror = judge_mirror(b, node, p);
        wg_index last = judge_mirror_last(mirror);
        const struct judge_mirror_frame *frame = judge_mirror_at(mirror, last);
        own->forced_from = frame != NULL && frame->term == claim->b ? last : last + 1;
        own->forced_term = claim->b;
    }
}

static void on_opened(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_partition_id p = claim->partition;
    struct judge_replica_membership *replica = judge_replica_membership(b, node, p);
    struct wg_partition_options *members = &judge_membership(b, p)->current.members;
    give_seat(b, node, p);
    if (members->member_count == 0) { /* a new partition */
        members->members[members->member_count++] = node;
        sim_judges_hit(b, WG_NODE_NONE, p, SIM_CAUSE_CLUSTER_CHANGE, b->now);
    }
    if (!replica->is_open) {
        replica->opened_at = b->now;
    } else if (replica->priority != claim->b || replica->target_priority != claim->c) {
        sim_judges_hit(b, node, p, SIM_CAUSE_CLUSTER_CHANGE, b->now);
    }
    replica->is_open = true;
    replica->is_removed = false;
    replica->priority = (uint32_t)claim->b;
    replica->target_priority = (uint32_t)claim->c;
    publish(b, p);
}

void judge_membership_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->a != WG_REPLICA_REMOVE) {
        on_opened(b, node, claim);
        return;
    }
    struct judge_replica_membership *replica = judge_replica_membership(b, node, claim->partition);
    const struct judge_replica *stored = judge_replica(b, node, claim->partition);
    struct judge_replica_membership before = *replica;
    *replica = (struct judge_replica_membership){
        .opened_at = before.opened_at,
        .has_left = before.has_left,
        .is_removed = true,
        .deleted_log = sim_must_zeros(sizeof *replica->deleted_log),
        .deleted_snapshot = stored->snapshot.valid ? stored->snapshot.index : 0};
    *replica->deleted_log = judge_forget_replica(b, node, claim->partition);
    if (before.is_removed) { /* the broker has restarted during the deletion */
        free_deleted_log(replica);
        *replica = before;
    } else {
        free_deleted_log(&before);
    }
}

void judge_membership_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_members_change(b) && judge_knows(b, fact->node, p); p++) {
        judge_replica_membership(b, fact->node, p)->is_open = false;
    }
}
