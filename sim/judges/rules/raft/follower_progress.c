/* Checker follower-progress: a follower that has the entries learns that they are committed, and
 * replays them. Clients and exporters do not notice if it does neither.
 *
 * Why a correct engine passes: once a follower's log ends in an entry of the leader's term, it
 * accepts every heartbeat, and with it the commit index. Each commit wakes its stream processor.
 * Evidence: the logs on the disks, messages, claims COMMIT, PROCESSED and TRANSITION.
 * Memory: 80 bytes per replica. */
#include "sim/judges/rule.h"

#define LIMIT (15 * WG_SECOND)

/* A value that is behind its goal, and has not changed since then. */
struct stall {
    int64_t value;
    wg_time since;
    bool is_reported;
};

struct follower {
    struct stall commit, replay;
    wg_term commit_term;   /* of the leader from which it has to learn the commit index */
    wg_position processed; /* the highest in this process: the state can outlive its services */
    wg_position goal;      /* what a replay up to the commit index `goal_of` has processed */
    wg_index goal_of;
};

static struct follower *follower_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    return judge_state(b, RULE_FOLLOWER_PROGRESS, judge_replica_number(b, node, p));
}

static bool has_stalled(struct sim_judges *b, struct stall *stall, int64_t value, int64_t goal) {
    judge_weigh(b, RULE_FOLLOWER_PROGRESS);
    if (value >= goal || value != stall->value) {
        *stall = (struct stall){value, b->now, false};
    }
    return b->now - stall->since > LIMIT && !stall->is_reported;
}

static void check_commit(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_mirror *mirror = judge_mirror(b, node, p);
    const struct judge_mirror_frame *last = judge_mirror_at(mirror, judge_mirror_last(mirror));
    wg_node_id leader = judge_raft_leader(b, p);
    wg_index commit = judge_replica(b, node, p)->commit, goal = 0;
    struct follower *follower = follower_of(b, node, p);
    struct stall *stall = &follower->commit;
    if (leader != WG_NODE_NONE && last != NULL && last->term == judge_replica(b, leader, p)->term &&
        !judge_life(b, node, p)->receiving) {
        goal = judge_replica(b, leader, p)->commit;
        goal = goal < mirror->durable ? goal : mirror->durable;
        /* Only this leader's link is examined, so the wait for an earlier one does not count. */
        stall->since = follower->commit_term == last->term ? stall->since : b->now;
        follower->commit_term = last->term;
    }
    if (has_stalled(b, stall, (int64_t)commit, (int64_t)goal)) {
        stall->is_reported = judge_violate(
            b, RULE_FOLLOWER_PROGRESS,
            JUDGE_WHERE(sim_reason_entry("commit-not-learned", goal),
                        judge_at_link(leader, node, p), b->now - LIMIT),
            SIM_BLAME_ENGINE, p, -1,
            "the commit index of broker %u has been %llu for 15 s, although it has stored "
            "entry %llu and is connected to the leader, broker %u, which has committed it",
            node, (unsigned long long)commit, (unsigned long long)goal, leader);
    }
}

static void note_processed(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    wg_position *processed = &follower_of(b, node, p)->processed;
    *processed = replica->processed > *processed ? replica->processed : *processed;
    if (replica->snapshot.valid && replica->snapshot.processed > *processed) {
        *processed = replica->snapshot.processed;
    }
}

static void check_replay(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    struct follower *follower = follower_of(b, node, p);
    note_processed(b, node, p);
    if (follower->goal_of != replica->commit) { /* the search passes every waiting command */
        follower->goal_of = replica->commit;
        follower->goal = judge_processed_by(judge_canon(b, p), replica->commit);
    }
    wg_position goal = follower->processed < follower->goal ? follower->goal : WG_POSITION_NONE;
    if (has_stalled(b, &follower->replay, replica->processed, goal)) {
        bool needs_space = judge_has_quirk(b, WG_QUIRK_FULL_DISK_STOPS_REPLAY);
        follower->replay.is_reported = judge_violate(
            b, RULE_FOLLOWER_PROGRESS,
            JUDGE_WHERE(sim_reason_position("replay-stalled", goal), judge_at_replica(node, p),
                        b->now - LIMIT, .except = needs_space ? 0 : SIM_BY(WATERMARK)),
            SIM_BLAME_ENGINE, p, -1,
            "broker %u has replayed nothing after command %lld for 15 s, although it "
            "knows that the results of command %lld are committed",
            node, (long long)follower->processed, (long long)goal);
    }
}

static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count && !b->shares_directory; p++) {
        const struct wg_partition_options *members = judge_members(b, p);
        for (uint32_t i = 0; i < members->member_count; i++) {
            wg_node_id node = members->members[i];
            if (judge_replica(b, node, p)->role == WG_ROLE_FOLLOWER) {
                check_commit(b, node, p);
                check_replay(b, node, p);
            } else {
                struct follower *follower = follower_of(b, node, p);
                follower->commit.since = follower->replay.since = b->now;
            }
        }
    }
}

static void on_transition(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    note_processed(b, node, claim->partition);
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        struct stall none = {0, b->now, false};
        *follower_of(b, fact->node, p) = (struct follower){.commit = none, .replay = none};
    }
}

const struct judge_rule judge_follower_progress_rule = {
    .id = "follower-progress",
    .demand =
        "A follower that has stored committed entries advances its commit index within 15 s. One "
        "that knows of committed results replays some of them within 15 s.",
    .scope =
        "Every follower, even while there are faults elsewhere, unless its broker is slow or it is "
        "receiving a snapshot. The commit index needs a healthy connection to the leader, and "
        "disks that are neither full nor failing. Replay is not required while processing is "
        "paused.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct follower),
    .on = {.fact[SIM_FACT_BROKER_START] = on_start,
           .claim_before[WG_CLAIM_TRANSITION] = on_transition,
           .tick = on_tick},
};
