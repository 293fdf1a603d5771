/* Recent problems of brokers, replicas and links (see troubles.h). */
#include "sim/judges/models/troubles.h"

#include "sim/base/memory.h"
#include "sim/judges/models/models.h"

#include <stdlib.h>
#include <string.h>

#define SLOW_JOB (250 * WG_MS) /* with SIM_SLOW_MESSAGE, a request is still answered in time */
#define CORRUPTED_FILES (sizeof((struct judge_replica_life *)0)->corrupted / sizeof(uint64_t))

void judge_troubles_restored(struct sim_judges *b) {
    for (uint32_t i = 0; i < b->broker_count * b->partition_count; i++) {
        struct judge_replica_life *life = &b->troubles.replicas[i];
        *life = (struct judge_replica_life){.failed_at = JUDGE_LONG_AGO,
                                            .received_at = JUDGE_LONG_AGO,
                                            .backtracked_at = JUDGE_LONG_AGO};
        for (uint32_t m = 0; m < WG_MAX_REPLICAS; m++) {
            life->link[m] = JUDGE_LONG_AGO;
        }
    }
}

void judge_troubles_init(struct sim_judges *b) {
    struct judge_troubles *t = &b->troubles;
    t->brokers = sim_must_zeros(b->broker_count * sizeof *t->brokers);
    t->replicas =
        sim_must_zeros((size_t)b->broker_count * b->partition_count * sizeof *t->replicas);
    for (wg_node_id node = 0; node < b->broker_count; node++) {
        t->brokers[node] = (struct judge_broker_troubles){
            JUDGE_LONG_AGO, JUDGE_LONG_AGO, JUDGE_LONG_AGO, JUDGE_LONG_AGO, JUDGE_LONG_AGO, 0};
    }
    judge_troubles_restored(b);
}

void judge_troubles_free(struct sim_judges *b) {
    free(b->troubles.brokers);
    free(b->troubles.replicas);
}

/* --- slowness --------------------------------------------------------------------------------- */

wg_time judge_was_slow(const struct sim_judges *b, wg_node_id node) {
    const struct judge_broker_troubles *broker = &b->troubles.brokers[node];
    return broker->slow_faults > 0 ? judge_later(b->now, broker->slow_until) : broker->slow_until;
}

static void note_slow(struct sim_judges *b, wg_node_id node, wg_time until) {
    struct judge_broker_troubles *broker = &b->troubles.brokers[node];
    if (judge_was_slow(b, node) < b->now - JUDGE_AFTERMATH) {
        broker->slow_from = b->now;
    }
    broker->slow_until = judge_later(broker->slow_until, until);
}

__attribute__((noinline))
void judge_troubles_long_job(struct sim_judges *b, wg_node_id node, wg_time until) {
    if (until - b->now >= SLOW_JOB) {
        note_slow(b, node, until);
    }
}

bool judge_is_recent(const struct sim_judges *b, wg_node_id node, wg_time at) {
    bool was_slow = judge_was_slow(b, node) >= b->now - JUDGE_AFTERMATH;
    return at >= (was_slow ? b->troubles.brokers[node].slow_from : b->now) - JUDGE_AFTERMATH;
}

/* --- disks ------------------------------------------------------------------------------------ */

static bool is_short(const struct sim_judges *b, wg_node_id node) {
    const struct sim_judge_setup *setup = b->setup;
    if ((b->calm.brokers[node].space & SIM_SPACE_NO_REPLICATION) != 0) {
        return true;
    }
    return judge_has_probe(b) &&
           setup->probe.free_bytes(setup->probe.ctx, node) < setup->segment_bytes;
}

/* No fact tells of a disk with less than a segment of room, so look before space can come back. */
static void look_at_space(struct sim_judges *b, wg_node_id node) {
    if (is_short(b, node)) {
        b->troubles.brokers[node].disk_short = b->now;
    }
}

wg_time judge_was_short(const struct sim_judges *b, wg_node_id node) {
    const struct judge_broker_troubles *broker = &b->troubles.brokers[node];
    return is_short(b, node) ? b->now : judge_later(broker->disk_short, broker->disk_refused);
}

wg_time judge_had_bad_disk(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    if (judge_life(b, node, p)->corrupted_count > 0) {
        return b->now;
    }
    return judge_later(b->troubles.brokers[node].disk_failed, judge_was_short(b, node));
}

void judge_troubles_tick(struct sim_judges *b) {
    b->troubles.tick_length = b->now - b->troubles.tick_at;
    b->troubles.tick_at = b->now;
    for (wg_node_id node = 0; node < b->broker_count; node++) {
        look_at_space(b, node);
        if (b->setup->probe.is_overloaded(b->setup->probe.ctx, node)) {
            note_slow(b, node, b->now);
        }
    }
}

static void on_fault(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node >= b->broker_count) {
        return;
    }
    look_at_space(b, fact->node);
    if (fact->d != 0) {
        uint32_t *faults = &b->troubles.brokers[fact->node].slow_faults;
        note_slow(b, fact->node, b->now);
        *faults = fact->kind == SIM_FACT_FAULT_BEGIN ? *faults + 1 : *faults - (*faults > 0);
    }
}

static void on_disk_call(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node >= b->broker_count) {
        return;
    }
    struct judge_broker_troubles *broker = &b->troubles.brokers[fact->node];
    if (fact->kind == SIM_FACT_DISK_ERROR) {
        broker->disk_failed = b->now;
    } else if (fact->kind == SIM_FACT_DISK_REFUSED) {
        broker->disk_refused = b->now;
    } else {
        look_at_space(b, fact->node);
    }
}

static void note_corrupted(struct judge_replica_life *life, uint64_t file) {
    if (life->corrupted_count < CORRUPTED_FILES) {
        life->corrupted[life->corrupted_count] = file;
    }
    life->corrupted_count++;
}

/* Without a path it is a failed sync, which loses only what nobody was promised. A file outside the
 * partitions' directories concerns all of them. */
static void on_damage(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->ptr == NULL || fact->node >= b->broker_count) {
        return;
    }
    wg_partition_id only = judge_path_of(b, fact).partition;
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        if (only == 0 || only == p) {
            note_corrupted(judge_life(b, fact->node, p), fact->a);
        }
    }
}

/* A replica that removes a corrupted file while it is opening may miss the file later. */
static void on_removed(struct sim_judges *b, const struct sim_fact *fact) {
    on_disk_call(b, fact);
    wg_partition_id p = judge_path_of(b, fact).partition;
    if (!judge_knows(b, fact->node, p) ||
        judge_replica(b, fact->node, p)->role == WG_ROLE_INACTIVE) {
        return;
    }
    struct judge_replica_life *life = judge_life(b, fact->node, p);
    for (uint32_t i = life->corrupted_count; i > 0 && life->corrupted_count <= CORRUPTED_FILES;
         i--) {
        if (life->corrupted[i - 1] == fact->a) {
            life->corrupted[i - 1] = life->corrupted[--life->corrupted_count];
            memmove(life->removed + 1, life->removed, sizeof life->removed - sizeof *life->removed);
            life->removed[0] = fact->a;
        }
    }
}

/* A disk never reuses a file number, so a removed file that is opened is one whose removal a power
 * loss has undone. */
static void on_open(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        struct judge_replica_life *life = judge_life(b, fact->node, p);
        for (size_t i = 0; i < sizeof life->removed / sizeof *life->removed; i++) {
            if (life->removed[i] == fact->a) {
                life->removed[i] = 0;
                note_corrupted(life, fact->a);
            }
        }
    }
}

static void on_wiped(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        if (fact->partition == 0 || fact->partition == p) {
            judge_life(b, fact->node, p)->corrupted_count = 0;
        }
    }
}

/* --- links ------------------------------------------------------------------------------------ */

static void note_bad_link(struct sim_judges *b, wg_partition_id p, uint64_t kind, wg_node_id from,
                          wg_node_id to, wg_time until) {
    bool counts = judge_is_raft_message(kind) && judge_knows(b, from, p);
    uint32_t member = counts ? judge_member(b, p, to) : JUDGE_NO_MEMBER;
    if (member != JUDGE_NO_MEMBER) {
        wg_time *link = &judge_life(b, from, p)->link[member];
        *link = judge_later(*link, until);
    }
}

__attribute__((noinline))
void sim_judges_late_message(struct sim_judges *judges, const struct wg_message *message,
                             wg_time at) {
    note_bad_link(judges, message->partition, message->kind, message->from, message->to, at);
    if (message->kind == WG_MSG_SETTINGS && at - judges->now >= SIM_SLOW_MESSAGE) {
        judges->disruptions.settings_late = judge_later(judges->disruptions.settings_late, at);
    }
}

static void on_lost(struct sim_judges *b, const struct sim_fact *fact) {
    note_bad_link(b, fact->partition, fact->b, fact->node, (wg_node_id)fact->a, b->now);
}

wg_time judge_had_bad_link(const struct sim_judges *b, wg_partition_id p, wg_node_id one,
                           wg_node_id other) {
    return judge_later(judge_life(b, one, p)->link[judge_member(b, p, other)],
                       judge_life(b, other, p)->link[judge_member(b, p, one)]);
}

/* --- replicas --------------------------------------------------------------------------------- */

wg_time judge_was_unwell(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    if (judge_replica(b, node, p)->role == WG_ROLE_INACTIVE) {
        return b->now;
    }
    wg_time at = judge_later(judge_was_slow(b, node), judge_had_bad_disk(b, node, p));
    return judge_later(at, judge_life(b, node, p)->running_since);
}

wg_time judge_were_apart(const struct sim_judges *b, wg_partition_id p, wg_node_id one,
                         wg_node_id other) {
    wg_time unwell = judge_later(judge_was_unwell(b, one, p), judge_was_unwell(b, other, p));
    return judge_later(unwell, judge_had_bad_link(b, p, one, other));
}

wg_node_id judge_raft_leader(const struct sim_judges *b, wg_partition_id p) {
    const struct wg_partition_options *members = judge_members(b, p);
    wg_node_id leader = WG_NODE_NONE;
    wg_term term = 0;
    for (uint32_t i = 0; i < members->member_count; i++) {
        wg_node_id node = members->members[i];
        const struct judge_replica *replica = judge_replica(b, node, p);
        if (replica->role == WG_ROLE_LEADER && replica->term > term) {
            leader = node;
            term = replica->term;
        }
    }
    return leader;
}

bool judge_services_fit(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    const struct judge_replica_life *life = judge_life(b, node, p);
    if (replica->role == WG_ROLE_INACTIVE || replica->given_up) {
        return false;
    }
    if (replica->role == WG_ROLE_LEADER) {
        return life->services == WG_ROLE_LEADER && life->services_term == replica->term;
    }
    return life->services == WG_ROLE_FOLLOWER || life->services == WG_ROLE_CANDIDATE;
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node < b->broker_count && (b->brokers[fact->node].up || fact->more != 0)) {
        b->troubles.shared = true;
    }
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        judge_life(b, fact->node, p)->services = WG_ROLE_INACTIVE;
        judge_life(b, fact->node, p)->receiving = false;
    }
}

/* The leader searches backwards for the last entry that both logs share, one per round trip. Only a
 * rejection that the logs justify, and that advances the search, counts as a step of it. */
static void on_append_rejected(struct sim_judges *b, const struct sim_fact *fact, wg_index index) {
    const struct judge_mirror_frame *own =
        judge_mirror_at(judge_mirror(b, fact->node, fact->partition), index);
    const struct judge_mirror_frame *leaders =
        judge_mirror_at(judge_mirror(b, (wg_node_id)fact->a, fact->partition), index);
    if (own == NULL || leaders == NULL || own->term == leaders->term) {
        return;
    }
    struct judge_replica_life *life = judge_life(b, fact->node, fact->partition);
    if (index < life->conflict) {
        life->backtracked_at = b->now;
    }
    life->conflict = index;
}

static void on_sent(struct sim_judges *b, const struct sim_fact *fact) {
    if ((fact->b != WG_MSG_APPEND_RESPONSE && fact->b != WG_MSG_INSTALL_RESPONSE) ||
        !judge_has_probe(b)) {
        return;
    }
    const struct raft_response *response = fact->ptr;
    struct judge_replica_life *life = judge_life(b, fact->node, fact->partition);
    if (response->accepted) {
        life->receiving = fact->b == WG_MSG_INSTALL_RESPONSE && life->received_at != b->now;
    } else if (fact->b == WG_MSG_APPEND_RESPONSE && !response->failed) {
        on_append_rejected(b, fact, response->last_index + 1);
    }
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct judge_replica_life *life = judge_life(b, node, claim->partition);
    if (claim->kind == WG_CLAIM_ROLE) {
        if (judge_replica(b, node, claim->partition)->role == WG_ROLE_INACTIVE) {
            life->running_since = b->now;
        }
        life->role_since = b->now;
        life->receiving = false;
    } else if (claim->kind == WG_CLAIM_TRANSITION) {
        life->services = (uint32_t)claim->a;
        life->services_term = claim->b;
        life->services_since = b->now;
    } else if (claim->kind == WG_CLAIM_SNAPSHOT_RECEIVED) {
        life->received_at = b->now;
    } else {
        life->failed_at = b->now;
    }
}

const struct judge_handlers judge_troubles_handlers = {
    .fact = {[SIM_FACT_FAULT_BEGIN] = on_fault,
             [SIM_FACT_FAULT_END] = on_fault,
             [SIM_FACT_DISK_ERROR] = on_disk_call,
             [SIM_FACT_DISK_REFUSED] = on_disk_call,
             [SIM_FACT_DISK_SPACE] = on_disk_call,
             [SIM_FACT_DISK_OPEN] = on_open,
             [SIM_FACT_DISK_REMOVED] = on_removed,
             [SIM_FACT_DISK_DAMAGED] = on_damage,
             [SIM_FACT_DISK_WIPED] = on_wiped,
             [SIM_FACT_MESSAGE_LOST] = on_lost,
             [SIM_FACT_MESSAGE_SENT] = on_sent,
             [SIM_FACT_BROKER_START] = on_start},
    .claim = {[WG_CLAIM_ROLE] = on_claim,
              [WG_CLAIM_TRANSITION] = on_claim,
              [WG_CLAIM_SNAPSHOT_RECEIVED] = on_claim,
              [WG_CLAIM_PARTITION_FAILED] = on_claim}};
