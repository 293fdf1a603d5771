/* Calm, and what brokers are kept from (see quiet_time.h). */
#include "sim/judges/models/quiet_time.h"

#include "sim/base/epoch.h"
#include "sim/base/memory.h"
#include "sim/judges/models/models.h"
#include "sim/judges/models/write_room.h"

#include <stdlib.h>
#include <string.h>

#define NOTICEABLE_MS 100 /* less is nothing to those who ask for put_back */

void judge_calm_init(struct sim_judges *b) {
    uint32_t partitions = b->setup->partition_count, brokers = b->setup->brokers;
    b->calm.partitions = sim_must_zeros(partitions * sizeof *b->calm.partitions);
    b->calm.elections = sim_must_zeros(partitions * sizeof *b->calm.elections);
    b->calm.brokers = sim_must_zeros(brokers * sizeof *b->calm.brokers);
    b->calm.processing_paused =
        sim_must_zeros((size_t)brokers * partitions * sizeof *b->calm.processing_paused);
    b->calm.last_pause_request =
        sim_must_zeros((size_t)brokers * partitions * sizeof *b->calm.last_pause_request);
    for (uint32_t i = 0; i < brokers; i++) {
        b->calm.brokers[i].put_back = -1;
    }
}

void judge_calm_free(struct sim_judges *b) {
    free(b->calm.partitions);
    free(b->calm.elections);
    free(b->calm.brokers);
    free(b->calm.processing_paused);
    free(b->calm.last_pause_request);
}

static void disturb(struct sim_judges *b) { b->calm.since = b->calm.processing_since = b->now; }

void judge_calm_restored(struct sim_judges *b) {
    size_t replicas = (size_t)b->setup->brokers * b->setup->partition_count;
    disturb(b);
    memset(b->calm.processing_paused, 0, replicas * sizeof *b->calm.processing_paused);
}

wg_time judge_calm_since(const struct sim_judges *b, wg_partition_id p) {
    if (b->calm.faults > 0) {
        return WG_TIME_NEVER;
    }
    wg_time own = b->calm.partitions[p - 1];
    return own > b->calm.since ? own : b->calm.since;
}

/* Since when the leader has been in contact with a majority that has space. */
__attribute__((noinline))
static wg_time had_majority_since(const struct sim_judges *b, wg_partition_id p,
                                  wg_node_id leader) {
    const struct wg_partition_options *members = judge_members(b, p);
    wg_time apart[WG_MAX_REPLICAS], since = b->now;
    for (uint32_t i = 0; i < members->member_count; i++) {
        apart[i] = judge_were_apart(b, p, leader, members->members[i]);
    }
    for (uint32_t i = 0; i < members->member_count; i++) {
        uint32_t count = 0;
        for (uint32_t k = 0; k < members->member_count; k++) {
            count += apart[k] <= apart[i];
        }
        since = count > members->member_count / 2 && apart[i] < since ? apart[i] : since;
    }
    return since;
}

/* When a member that was needed for commits last had no room for another segment, which no
 * watermark has to announce. */
static wg_time log_was_full(const struct sim_judges *b, wg_partition_id p, wg_node_id leader) {
    const struct wg_partition_options *members = judge_members(b, p);
    wg_time last = JUDGE_LONG_AGO;
    for (uint32_t i = 0; i < members->member_count; i++) {
        if (members->members[i] < b->setup->brokers) {
            last = judge_later(last, judge_was_short(b, members->members[i]));
        }
    }
    if (last == JUDGE_LONG_AGO || leader == WG_NODE_NONE || !judge_sees_raft(b)) {
        return last;
    }
    wg_time needed = had_majority_since(b, p, leader);
    return needed < last ? needed : last;
}

wg_time judge_processing_calm_since(const struct sim_judges *b, wg_partition_id p) {
    if (b->calm.processing_faults > 0) {
        return WG_TIME_NEVER;
    }
    wg_node_id leader = judge_leader(b, p);
    wg_time since = leader == WG_NODE_NONE || judge_limits_writes(b, leader)
                        ? judge_calm_since(b, p)
                        : judge_later(b->calm.partitions[p - 1], b->calm.processing_since);
    return judge_later(since, log_was_full(b, p, leader));
}

wg_time judge_calm_elections(const struct sim_judges *b, wg_partition_id p) {
    wg_time own = b->calm.elections[p - 1];
    return b->calm.faults > 0 ? WG_TIME_NEVER : own > b->calm.since ? own : b->calm.since;
}

int64_t judge_wall_ms(const struct sim_judges *b, wg_node_id node) {
    const struct judge_calm_broker *broker = &b->calm.brokers[node];
    int64_t drifted = (b->now - broker->clock_since) / WG_MS * broker->drift_ppm / 1000000;
    return SIM_EPOCH_MS + b->now / WG_MS + broker->offset_ms + drifted;
}

wg_time judge_dated(const struct sim_judges *b, wg_node_id node, int64_t wall_ms) {
    return b->now - (judge_wall_ms(b, node) - wall_ms) * WG_MS;
}

static wg_time gained(const struct judge_calm_broker *broker, wg_time now) {
    return broker->gained + (now - broker->clock_since) / 1000 * broker->drift_ppm / 1000;
}

wg_time judge_own_time(const struct sim_judges *b, wg_node_id node) {
    return b->now + gained(&b->calm.brokers[node], b->now);
}

wg_node_id judge_leader(const struct sim_judges *b, wg_partition_id p) {
    const struct wg_partition_options *members = judge_members(b, p);
    for (uint32_t i = 0; i < members->member_count; i++) {
        wg_node_id node = members->members[i];
        if (node < b->setup->brokers && b->brokers[node].up &&
            judge_replica(b, node, p)->director == 1 &&
            judge_replica(b, node, p)->role == WG_ROLE_LEADER) {
            return node;
        }
    }
    return WG_NODE_NONE;
}

static uint32_t count_after(uint32_t active, const struct sim_fact *fact) {
    return fact->kind == SIM_FACT_FAULT_BEGIN ? active + 1 : active - (active > 0);
}

static void count_fault(struct sim_judges *b, const struct sim_fact *fact) {
    b->calm.since = b->now;
    b->calm.faults = count_after(b->calm.faults, fact);
    if (b->setup->is_downstream_fault == NULL ||
        !b->setup->is_downstream_fault((uint32_t)fact->b)) {
        b->calm.processing_since = b->now;
        b->calm.processing_faults = count_after(b->calm.processing_faults, fact);
    }
}

static void count_hold_up(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->d == 0 || fact->node >= b->setup->brokers) {
        return;
    }
    struct judge_calm_broker *broker = &b->calm.brokers[fact->node];
    bool late = (fact->d & SIM_HARM_LATE_NOTES) != 0;
    broker->held_up_since = b->now;
    if (fact->kind == SIM_FACT_FAULT_BEGIN) {
        broker->held_up++;
        broker->notes_from = late && broker->late_notes == 0 ? b->now : broker->notes_from;
        broker->late_notes += late;
    } else if (broker->held_up > 0) {
        broker->held_up--;
        broker->late_notes -= late;
        broker->notes_until = late ? b->now : broker->notes_until;
    }
}

/* A job that is long without a fault is the engine's own doing, and excuses nothing. */
void sim_judges_long_job(struct sim_judges *judges, wg_node_id node, wg_time until) {
    struct judge_calm_broker *broker = &judges->calm.brokers[node];
    judge_troubles_long_job(judges, node, until);
    if (broker->held_up > 0 && until > broker->slowed_until) {
        broker->slowed_until = until;
    }
}

bool judge_note_is_late(const struct sim_judges *b, wg_node_id node, wg_time since) {
    const struct judge_calm_broker *broker = &b->calm.brokers[node];
    return b->now <= since + SIM_LATEST_NOTE && broker->notes_from <= since &&
           (broker->late_notes > 0 || broker->notes_until > since);
}

/* A pause may take effect before its response. It ends with the response to a resume, unless
 * another request has been made since. */
static void take_pause(struct sim_judges *b, const struct sim_fact *fact) {
    uint32_t replica = judge_replica_number(b, fact->node, fact->partition);
    if (fact->kind == SIM_FACT_ADMIN) {
        b->calm.last_pause_request[replica] = fact->a;
        b->calm.processing_paused[replica] |= fact->b == WG_ADMIN_PAUSE_PROCESSING;
    } else if (fact->a == b->calm.last_pause_request[replica] && fact->c == WG_OK) {
        b->calm.processing_paused[replica] = fact->b == WG_ADMIN_PAUSE_PROCESSING;
    }
}

static void take_admin(struct sim_judges *b, const struct sim_fact *fact) {
    bool only_reads = fact->b == WG_ADMIN_BACKUP_STATUS || fact->b == WG_ADMIN_LIST_BACKUPS;
    if (only_reads || !judge_knows(b, fact->node, fact->partition)) {
        return;
    }
    b->calm.partitions[fact->partition - 1] = b->now;
    if (wg_admin_changes_exporter(fact->b)) {
        disturb(b);
        return;
    }
    if (fact->b == WG_ADMIN_PAUSE_PROCESSING || fact->b == WG_ADMIN_RESUME_PROCESSING) {
        take_pause(b, fact);
    }
}

static void take_broker(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_calm_broker *broker = &b->calm.brokers[fact->node];
    disturb(b);
    if (fact->kind == SIM_FACT_DISK_SPACE) {
        broker->space = (uint32_t)fact->b;
        broker->space_since = b->now;
    } else if (fact->kind == SIM_FACT_CLOCK) {
        int64_t before = judge_wall_ms(b, fact->node);
        broker->gained = gained(broker, b->now);
        broker->offset_ms = (int64_t)fact->a;
        broker->drift_ppm = (int64_t)fact->b;
        broker->clock_since = b->now;
        bool back = before - judge_wall_ms(b, fact->node) > NOTICEABLE_MS;
        broker->put_back = back ? b->now : broker->put_back;
    }
}

/* Healing ends every fault. The end disturbs nobody: it is when judges ask since when it has been
 * calm. */
static void take_phase(struct sim_judges *b, uint32_t phase) {
    if (phase != SIM_PHASE_END) {
        disturb(b);
    }
    if (phase == SIM_PHASE_VERIFY) {
        b->calm.faults = b->calm.processing_faults = 0;
    }
}

void judge_calm_fact(struct sim_judges *b, const struct sim_fact *fact) {
    switch (fact->kind) {
    case SIM_FACT_FAULT_BEGIN:
    case SIM_FACT_FAULT_END:
        count_fault(b, fact);
        count_hold_up(b, fact);
        break;
    case SIM_FACT_ADMIN:
    case SIM_FACT_ADMIN_DONE:
        take_admin(b, fact);
        break;
    case SIM_FACT_MESSAGE_LOST:
        if (fact->b >= WG_MSG_INSTALL_REQUEST && fact->b <= WG_MSG_EXPORTER_STATE &&
            fact->partition >= 1 && fact->partition <= b->setup->partition_count) {
            bool install = fact->b != WG_MSG_EXPORTER_STATE;
            b->calm.partitions[fact->partition - 1] = b->now;
            b->calm.elections[fact->partition - 1] =
                install ? b->now : b->calm.elections[fact->partition - 1];
        }
        break;
    case SIM_FACT_PHASE:
        take_phase(b, (uint32_t)fact->a);
        break;
    default:
        if (fact->node < b->setup->brokers) {
            take_broker(b, fact);
        }
        break;
    }
}

/* Where a failed open is tried again the director lives on, but tells no positions before all are
 * open: as if it began then. */
void judge_calm_return(struct sim_judges *b, const struct sim_fact *fact) {
    bool waits = fact->c >> 8 == WG_PLUGIN_OPEN &&
                 (b->setup->quirks & wg_quirk_bit(WG_QUIRK_OPEN_TRIED_AGAIN)) != 0;
    if (waits && fact->partition >= 1 && fact->partition <= b->setup->partition_count) {
        b->calm.partitions[fact->partition - 1] = b->now;
    }
}

void judge_calm_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    (void)node;
    b->calm.partitions[claim->partition - 1] = b->now;
    if (claim->kind == WG_CLAIM_ROLE) {
        b->calm.elections[claim->partition - 1] = b->now;
    }
}
