/* Records each cause at the place that it hit (see causes.h). */
#include "sim/judges/models/models.h"

#include <string.h>

#define SLOW_JOB (250 * WG_MS) /* with SIM_SLOW_MESSAGE, a request is still answered in time */
#define CORRUPTED_FILES (sizeof((struct judge_replica_life *)0)->corrupted / sizeof(uint64_t))

static void hit(struct sim_judges *b, wg_node_id node, wg_partition_id p, enum sim_cause cause) {
    sim_judges_hit(b, node, p, cause, b->now);
}

/* --- steps and calls -------------------------------------------------------------------------- */

void sim_judges_marked_step(struct sim_judges *judges, wg_time at, wg_node_id node,
                            wg_partition_id partition, uint8_t marks) {
    judges->causes.marks = marks;
    judges->causes.marked_partition = marks == 0 ? 0 : partition;
    for (uint32_t rest = marks; rest != 0; rest &= rest - 1) {
        sim_judges_hit(judges, node, partition, (enum sim_cause)__builtin_ctz(rest), at);
    }
}

void sim_judges_long_job(struct sim_judges *judges, wg_node_id node, wg_time until) {
    if (judges->brokers[node].slow_faults > 0) {
        sim_judges_hit(judges, node, 0, SIM_CAUSE_SLOW, until);
    } else if (until - judges->now >= SLOW_JOB) {
        sim_judges_hit(judges, node, 0, SIM_CAUSE_OVERLOAD, until);
    }
}

void sim_judges_exporter_works(struct sim_judges *judges, wg_node_id node, wg_time until) {
    judge_call_lasts(judges, node, judges->now, until);
}

/* --- disks ------------------------------------------------------------------------------------ */

/* No event reports a disk with less than a segment free, so look before space can come back. */
static void look_at_space(struct sim_judges *b, wg_node_id node) {
    if (node < b->broker_count && judge_lacks_space(b, node)) {
        hit(b, node, 0, SIM_CAUSE_DISK_SHORT);
    }
}

static void on_watermark(struct sim_judges *b, const struct sim_fact *fact) {
    look_at_space(b, fact->node);
    hit(b, fact->node, 0, SIM_CAUSE_WATERMARK);
    b->brokers[fact->node].space = (uint32_t)fact->b;
    b->brokers[fact->node].space_since = b->now;
}

/* A call outside any actor step concerns the whole broker. */
static void on_failed_call(struct sim_judges *b, const struct sim_fact *fact) {
    hit(b, fact->node, b->causes.marked_partition,
        fact->kind == SIM_FACT_DISK_ERROR ? SIM_CAUSE_DISK_ERROR : SIM_CAUSE_DISK_FULL);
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
    hit(b, fact->node, fact->ptr == NULL ? 0 : judge_path_of(b, fact).partition, SIM_CAUSE_DAMAGED);
    if (fact->ptr == NULL || fact->node >= b->broker_count) {
        return;
    }
    wg_partition_id only = judge_path_of(b, fact).partition;
    b->brokers[fact->node].has_lost_own_files |= only == 0;
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        if (only == 0 || only == p) {
            note_corrupted(judge_life(b, fact->node, p), fact->a);
        }
    }
}

/* A replica that removes a corrupted file while it is opening may miss the file later. */
static void on_removed(struct sim_judges *b, const struct sim_fact *fact) {
    look_at_space(b, fact->node);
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
            hit(b, fact->node, p, SIM_CAUSE_CORRUPTED);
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
            b->brokers[fact->node].has_lost_own_files |= fact->partition == 0;
            judge_life(b, fact->node, p)->corrupted_count = 0;
            hit(b, fact->node, p, SIM_CAUSE_WIPED);
        }
    }
}

/* --- messages --------------------------------------------------------------------------------- */

static bool leads_any(const struct sim_judges *b, wg_node_id node) {
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        if (judge_replica(b, node, p)->role == WG_ROLE_LEADER) {
            return true;
        }
    }
    return false;
}

__attribute__((noinline)) void sim_judges_message_hit(struct sim_judges *judges,
                                                      const struct wg_message *message,
                                                      wg_time until, bool by_fault) {
    enum sim_cause of_peers = by_fault ? SIM_CAUSE_PEER_FAULT : SIM_CAUSE_PEER_NETWORK;
    wg_partition_id p = message->partition;
    if (message->kind == WG_MSG_SETTINGS) {
        sim_judges_hit(judges, message->to, 0, SIM_CAUSE_SETTINGS_MESSAGE, until);
    } else if (message->kind == WG_MSG_TOPOLOGY && leads_any(judges, message->from)) {
        sim_judges_hit(judges, message->to, 0, of_peers, until);
        sim_judges_hit(judges, message->to, 0,
                       by_fault ? SIM_CAUSE_GOSSIP_FAULT : SIM_CAUSE_GOSSIP_NETWORK,
                       until + judge_leaders_known(judges));
    } else if (message->kind == WG_MSG_COMMAND) {
        sim_judges_hit(judges, WG_NODE_NONE, p, of_peers, until);
    } else if (message->kind == WG_MSG_EXPORTER_STATE) {
        sim_judges_hit(judges, message->to, p, SIM_CAUSE_POSITIONS_MESSAGE, until);
    } else if (judge_is_raft_message(message->kind) && judge_knows(judges, message->from, p)) {
        judge_link_hit(judges, judge_at_link(message->from, message->to, p),
                       by_fault ? SIM_CAUSE_RAFT_FAULT : SIM_CAUSE_RAFT_NETWORK, until);
    }
}

static void on_lost(struct sim_judges *b, const struct sim_fact *fact) {
    struct wg_message message = {.kind = (uint16_t)fact->b,
                                 .from = fact->node,
                                 .to = (wg_node_id)fact->a,
                                 .partition = fact->partition};
    sim_judges_message_hit(b, &message, b->now, fact->c != SIM_LOSS_RANDOM || fact->more != 0);
    if (fact->b == WG_MSG_INSTALL_REQUEST || fact->b == WG_MSG_INSTALL_RESPONSE) {
        wg_node_id follower = fact->b == WG_MSG_INSTALL_REQUEST ? message.to : message.from;
        hit(b, follower, fact->partition, SIM_CAUSE_INSTALL_MESSAGE);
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
        hit(b, fact->node, fact->partition, SIM_CAUSE_CONFLICT);
    }
    life->conflict = index;
}

static void on_sent(struct sim_judges *b, const struct sim_fact *fact) {
    if ((fact->b != WG_MSG_APPEND_RESPONSE && fact->b != WG_MSG_INSTALL_RESPONSE) ||
        fact->ptr == NULL) {
        return;
    }
    const struct raft_response *response = fact->ptr;
    struct judge_replica_life *life = judge_life(b, fact->node, fact->partition);
    if (response->accepted) {
        if (life->receiving) {
            hit(b, fact->node, fact->partition, SIM_CAUSE_INSTALL);
        }
        life->receiving = fact->b == WG_MSG_INSTALL_RESPONSE && life->received_at != b->now;
    } else if (fact->b == WG_MSG_APPEND_RESPONSE && !response->failed) {
        on_append_rejected(b, fact, response->last_index + 1);
    }
}

/* --- brokers and replicas --------------------------------------------------------------------- */

static uint32_t count_after(uint32_t active, const struct sim_fact *fact) {
    return fact->kind == SIM_FACT_FAULT_BEGIN ? active + 1 : active - (active > 0);
}

static void on_fault(struct sim_judges *b, const struct sim_fact *fact) {
    if (b->setup->is_sink_fault != NULL && b->setup->is_sink_fault((uint32_t)fact->b)) {
        b->causes.sink_faults = count_after(b->causes.sink_faults, fact);
        for (wg_node_id node = 0; node < b->broker_count; node++) {
            hit(b, node, 0, SIM_CAUSE_SINK);
        }
    }
    look_at_space(b, fact->node);
    if (fact->d == 0 || fact->node >= b->broker_count) {
        return;
    }
    struct judge_broker *broker = &b->brokers[fact->node];
    hit(b, fact->node, 0, SIM_CAUSE_SLOW);
    broker->slow_faults = count_after(broker->slow_faults, fact);
    if ((fact->d & SIM_HARM_LATE_NOTES) != 0) {
        broker->notes_from = broker->late_notes == 0 ? b->now : broker->notes_from;
        broker->late_notes = count_after(broker->late_notes, fact);
        broker->notes_until = broker->late_notes > 0 ? WG_TIME_NEVER : b->now;
    }
}

static void on_freeze(struct sim_judges *b, const struct sim_fact *fact) {
    b->brokers[fact->node].is_frozen = fact->kind == SIM_FACT_BROKER_PAUSED;
    hit(b, fact->node, 0, SIM_CAUSE_SLOW);
}

static void change_role(struct sim_judges *b, wg_node_id node, wg_partition_id p, bool leads) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    if (leads || replica->role == WG_ROLE_LEADER) {
        hit(b, WG_NODE_NONE, p, SIM_CAUSE_LEADER_CHANGE);
    }
    if (replica->given_up) {
        hit(b, node, p, SIM_CAUSE_FAILED);
    }
    hit(b, node, p, SIM_CAUSE_ROLE_CHANGE);
    judge_life(b, node, p)->changed_at = b->now;
    judge_life(b, node, p)->processing_since = 0;
}

static void on_process(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_broker *broker = &b->brokers[fact->node];
    hit(b, fact->node, 0, SIM_CAUSE_DOWN);
    broker->has_twin = fact->kind == SIM_FACT_BROKER_START && fact->more != 0;
    b->shares_directory |= broker->has_twin || (fact->kind == SIM_FACT_BROKER_START && broker->up);
    if (fact->kind == SIM_FACT_BROKER_OLD_END) {
        return;
    }
    broker->is_frozen = false;
    judge_causes_process_ended(b, fact->node);
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        change_role(b, fact->node, p, false);
        judge_life(b, fact->node, p)->services = WG_ROLE_INACTIVE;
        judge_life(b, fact->node, p)->receiving = false;
    }
}

static void on_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (judge_replica(b, node, claim->partition)->role == WG_ROLE_INACTIVE) {
        hit(b, node, claim->partition, SIM_CAUSE_INACTIVE);
    }
    change_role(b, node, claim->partition, claim->a == WG_ROLE_LEADER);
    judge_life(b, node, claim->partition)->role_since = b->now;
    judge_life(b, node, claim->partition)->receiving = false;
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_partition_id p = claim->partition;
    struct judge_replica_life *life = judge_life(b, node, p);
    if (claim->kind == WG_CLAIM_TRANSITION) {
        change_role(b, node, p, false);
        life->services = (uint32_t)claim->a;
        life->services_term = claim->b;
        life->services_since = b->now;
    } else if (claim->kind == WG_CLAIM_PARTITION_FAILED) {
        change_role(b, node, p, false);
    } else if (claim->kind == WG_CLAIM_REPLAY_DONE) {
        life->processing_since = judge_services_fit(b, node, p) ? b->now : 0;
    } else if (claim->kind == WG_CLAIM_SNAPSHOT_RECEIVED) {
        life->received_at = b->now;
        hit(b, node, p, SIM_CAUSE_INSTALL);
    } else {
        hit(b, node, p, SIM_CAUSE_DIRECTOR);
    }
}

/* A pause may take effect before its response. It ends with the response to a resume, unless
 * another request has been made since. */
static void follow_pause(struct judge_replica_life *life, const struct sim_fact *fact) {
    if (fact->kind == SIM_FACT_ADMIN) {
        life->pause_request = fact->a;
        life->is_paused |= fact->b == WG_ADMIN_PAUSE_PROCESSING;
    } else if (fact->a == life->pause_request && fact->c == WG_OK) {
        life->is_paused = fact->b == WG_ADMIN_PAUSE_PROCESSING;
    }
}

static void on_admin(struct sim_judges *b, const struct sim_fact *fact) {
    if (!judge_knows(b, fact->node, fact->partition)) {
        return;
    }
    if (wg_admin_changes_exporter(fact->b)) {
        hit(b, fact->node, 0, SIM_CAUSE_EXPORTER_CHANGE);
    } else if (fact->b == WG_ADMIN_PAUSE_PROCESSING || fact->b == WG_ADMIN_RESUME_PROCESSING) {
        hit(b, fact->node, fact->partition, SIM_CAUSE_PAUSE);
        follow_pause(judge_life(b, fact->node, fact->partition), fact);
    } else if (fact->b == WG_ADMIN_PAUSE_EXPORTING || fact->b == WG_ADMIN_SOFT_PAUSE_EXPORTING ||
               fact->b == WG_ADMIN_RESUME_EXPORTING) {
        hit(b, fact->node, fact->partition, SIM_CAUSE_EXPORTING_REQUEST);
    }
}

void judge_causes_tick(struct sim_judges *b) {
    for (wg_node_id node = 0; node < b->broker_count; node++) {
        look_at_space(b, node);
        if (b->setup->probe.is_overloaded(b->setup->probe.ctx, node)) {
            hit(b, node, 0, SIM_CAUSE_OVERLOAD);
        }
    }
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        judge_pace_look(b, p);
    }
}

const struct judge_handlers judge_cause_handlers = {
    .fact = {[SIM_FACT_FAULT_BEGIN] = on_fault,
             [SIM_FACT_FAULT_END] = on_fault,
             [SIM_FACT_DISK_ERROR] = on_failed_call,
             [SIM_FACT_DISK_REFUSED] = on_failed_call,
             [SIM_FACT_DISK_SPACE] = on_watermark,
             [SIM_FACT_DISK_OPEN] = on_open,
             [SIM_FACT_DISK_REMOVED] = on_removed,
             [SIM_FACT_DISK_DAMAGED] = on_damage,
             [SIM_FACT_DISK_WIPED] = on_wiped,
             [SIM_FACT_MESSAGE_LOST] = on_lost,
             [SIM_FACT_MESSAGE_SENT] = on_sent,
             [SIM_FACT_ADMIN] = on_admin,
             [SIM_FACT_ADMIN_DONE] = on_admin,
             [SIM_FACT_BROKER_PAUSED] = on_freeze,
             [SIM_FACT_BROKER_RESUMED] = on_freeze,
             [SIM_FACT_BROKER_START] = on_process,
             [SIM_FACT_BROKER_END] = on_process,
             [SIM_FACT_BROKER_OLD_END] = on_process},
    .claim = {[WG_CLAIM_ROLE] = on_role,
              [WG_CLAIM_TRANSITION] = on_claim,
              [WG_CLAIM_PARTITION_FAILED] = on_claim,
              [WG_CLAIM_REPLAY_DONE] = on_claim,
              [WG_CLAIM_SNAPSHOT_RECEIVED] = on_claim,
              [WG_CLAIM_DIRECTOR] = on_claim,
              [WG_CLAIM_EXPORTER_SETTING] = on_claim}};
