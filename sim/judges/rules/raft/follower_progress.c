/* Checker follower-progress: a follower that has the entries learns that they are committed, and
 * replays them. Clients and exporters do not notice if it does neither.
 *
 * Why a correct engine passes: once a follower's log ends in an entry of the leader's term, it
 * accepts every heartbeat, and with it the commit index. Each commit wakes its stream processor.
 * Evidence: the logs on the disks, messages, claims COMMIT, PROCESSED and TRANSITION.
 * Memory: 72 bytes per replica. */
#include "sim/judges/rule.h"

#define LIMIT (15 * WG_SECOND)

/* A value that is behind its goal, and has not changed since then. */
struct stall {
    int64_t value;
    wg_time since;
    wg_time began; /* the same, including the time in which no progress could be expected */
};

struct follower {
    struct stall commit, replay;
    wg_position processed; /* the highest in this process: the state can outlive its services */
    wg_position goal;      /* what a replay up to the commit index `goal_of` has processed */
    wg_index goal_of;
};

static struct follower *follower_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    return judge_state(b, RULE_FOLLOWER_PROGRESS, judge_replica_number(b, node, p));
}

/* True once per stall. `hindered` is the last time at which no progress could be expected. */
static bool has_stalled(struct sim_judges *b, struct stall *stall, int64_t value, int64_t goal,
                        wg_time hindered, const char *excuse) {
    judge_weigh(b, RULE_FOLLOWER_PROGRESS);
    if (value >= goal || value != stall->value) {
        *stall = (struct stall){value, b->now, b->now};
    }
    stall->since = judge_later(stall->since, hindered);
    if (b->now - stall->since <= LIMIT) {
        if (b->now - stall->began > LIMIT) {
            stall->began = WG_TIME_NEVER;
            judge_excuse(b, RULE_FOLLOWER_PROGRESS, excuse);
        }
        return false;
    }
    stall->since = stall->began = WG_TIME_NEVER;
    return true;
}

static void check_commit(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_mirror *mirror = judge_mirror(b, node, p);
    const struct judge_mirror_frame *last = judge_mirror_at(mirror, judge_mirror_last(mirror));
    wg_node_id leader = judge_raft_leader(b, p);
    wg_index commit = judge_replica(b, node, p)->commit, goal = 0;
    wg_time hindered = b->now;
    if (leader != WG_NODE_NONE && last != NULL && last->term == judge_replica(b, leader, p)->term &&
        !judge_life(b, node, p)->receiving) {
        goal = judge_replica(b, leader, p)->commit;
        goal = goal < mirror->durable ? goal : mirror->durable;
        hindered = judge_were_apart(b, p, leader, node);
    }
    if (has_stalled(b, &follower_of(b, node, p)->commit, (int64_t)commit, (int64_t)goal, hindered,
                    "a bad link, a slow broker or a full or failing disk delayed a follower's "
                    "commit index")) {
        judge_violate(
            b, RULE_FOLLOWER_PROGRESS, sim_reason_entry("commit-not-learned", goal),
            SIM_BLAME_ENGINE, p, -1,
            "the commit index of broker %u has been %llu for 15 s, although it has stored "
            "entry %llu and is connected to the leader, broker %u, which has committed it",
            node, (unsigned long long)commit, (unsigned long long)goal, leader);
    }
}

static bool may_replay(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    bool stopped_by_disk = b->calm.brokers[node].space != 0 &&
                           judge_has_quirk(b, WG_QUIRK_FULL_DISK_STOPS_REPLAY);
    return judge_services_fit(b, node, p) && !stopped_by_disk &&
           !judge_life(b, node, p)->receiving &&
           !b->calm.processing_paused[judge_replica_number(b, node, p)] &&
           !b->setup->probe.is_stopping(b->setup->probe.ctx, node);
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
    wg_time hindered = judge_later(judge_was_slow(b, node), judge_life(b, node, p)->services_since);
    if (goal == WG_POSITION_NONE || !may_replay(b, node, p)) {
        hindered = b->now;
    }
    if (has_stalled(b, &follower->replay, replica->processed, goal, hindered,
                    "a pause, a slow broker, a full disk or a change of role delayed replay")) {
        judge_violate(b, RULE_FOLLOWER_PROGRESS, sim_reason_position("replay-stalled", goal),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u has replayed nothing after command %lld for 15 s, although it "
                      "knows that the results of command %lld are committed",
                      node, (long long)follower->processed, (long long)goal);
    }
}

static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count && !b->troubles.shared; p++) {
        const struct wg_partition_options *members = judge_members(b, p);
        for (uint32_t i = 0; i < members->member_count; i++) {
            wg_node_id node = members->members[i];
            if (judge_replica(b, node, p)->role == WG_ROLE_FOLLOWER) {
                check_commit(b, node, p);
                check_replay(b, node, p);
            } else {
                struct follower *follower = follower_of(b, node, p);
                follower->commit.since = follower->replay.since = b->now;
                follower->commit.began = follower->replay.began = b->now;
            }
        }
    }
}

static void on_transition(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    note_processed(b, node, claim->partition);
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        struct stall none = {0, b->now, b->now};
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
