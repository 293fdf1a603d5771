/* Judge replication-progress: the rule at the end says what it demands.
 *
 * A leader steps back through a follower's conflicting entries, one with each request. Over slow
 * links that may take minutes, so each step is recorded as a cause.
 * Sound: a leader sends what is missing with every heartbeat, or begins to send a snapshot.
 * Evidence: the logs on the disks (disk_mirror.h), messages that arrived, claims ROLE and COMMIT.
 * Memory: 32 bytes per replica. */
#include "sim/judges/rule.h"

#include <stdio.h>

#define LOOK_EVERY (5 * WG_SECOND)
#define LIMIT WG_MINUTE

struct progress {
    wg_time next_look; /* in the first broker's copy: of the partition */
    wg_time moved;     /* or was not to be expected to */
    wg_index end;      /* of its log */
    bool told;
};

static struct progress *progress_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    return judge_state(b, RULE_REPLICATION_PROGRESS, judge_replica_number(b, node, p));
}

__attribute__((noinline))
static void look_at(struct sim_judges *b, wg_partition_id p, wg_node_id leader, wg_node_id node) {
    struct progress *progress = progress_of(b, node, p);
    wg_index end = judge_mirror_last(judge_mirror(b, node, p));
    if (end >= judge_replica(b, leader, p)->commit || end != progress->end) {
        progress->moved = b->now;
        progress->end = end;
        progress->told = false;
        return;
    }
    judge_weigh(b, RULE_REPLICATION_PROGRESS);
    wg_time since = progress->moved;
    bool is_damaged =
        judge_mirror(b, node, p)->damaged != 0 || judge_mirror(b, leader, p)->damaged != 0;
    if (b->now - since >= LIMIT && !progress->told) {
        char state[48] = "is empty";
        if (judge_mirror(b, node, p)->frames.count > 0) {
            snprintf(state, sizeof state, "ends at entry %llu", (unsigned long long)end);
        }
        progress->told = judge_violate(
            b, RULE_REPLICATION_PROGRESS,
            JUDGE_WHERE(sim_reason_entry("follower-stalled", end), judge_at_link(leader, node, p),
                        b->now - LIMIT, .marks = is_damaged ? SIM_BY(CORRUPTED) : 0),
            SIM_BLAME_ENGINE, p, -1,
            "broker %u has received nothing for %lld s from its leader, broker %u, "
            "although they are connected: its log %s, and the commit index is %llu",
            node, (long long)((b->now - since) / WG_SECOND), leader, state,
            (unsigned long long)judge_replica(b, leader, p)->commit);
    }
}

static void on_message(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id p = fact->partition;
    if (!judge_knows(b, fact->node, p)) {
        return;
    }
    if (fact->b == WG_MSG_INSTALL_REQUEST) {
        progress_of(b, fact->node, p)->moved = b->now;
    }
    struct progress *first = progress_of(b, 0, p);
    if (b->now < first->next_look) {
        return;
    }
    first->next_look = b->now + LOOK_EVERY;
    wg_node_id leader = judge_leader(b, p);
    const struct wg_partition_options *members = judge_members(b, p);
    for (uint32_t i = 0; i < members->member_count && leader != WG_NODE_NONE; i++) {
        if (members->members[i] != leader && members->members[i] < b->setup->brokers) {
            look_at(b, p, leader, members->members[i]);
        }
    }
}

const struct judge_rule judge_replication_progress_rule = {
    .id = "replication-progress",
    .demand =
        "A follower that its leader can reach catches up: its log or its snapshot advances at "
        "least once a minute.",
    .scope =
        "Every follower in contact with the same leader for that long, even while there are "
        "faults elsewhere. The minute begins again if the disk of either is full, fails or has a "
        "corrupted file.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct progress),
    .on = {.fact[SIM_FACT_MESSAGE_DELIVERED] = on_message},
};
