/* Judge replication-progress: the rule at the end says what it demands.
 *
 * In detail: leader and follower have heard from each other for a minute without a pause or a loss
 * (links.h). Not while a disk of one of the two has no room for a segment, for 10 s after one of
 * its calls has failed, or with a damaged log. Entries that nobody else has, of a leader that was
 * deposed, are gone through from the end, one with each request; over slow links that may take
 * minutes.
 * Sound: a leader sends what is missing with every heartbeat, or begins to send a snapshot.
 * Evidence: the logs on the disks (disk_mirror.h), messages that arrived, claims ROLE and COMMIT.
 * Memory: 56 bytes per replica. */
#include "sim/judges/rule.h"

#define LOOK_EVERY (5 * WG_SECOND)
#define LIMIT WG_MINUTE

struct progress {
    wg_time next_look; /* in the first broker's copy: of the partition */
    wg_time moved;     /* or was not to be expected to */
    wg_index end;      /* of its log */
    uint64_t asked;    /* requests to append that have come since, from this leader */
    wg_time elected;   /* when those of the last one ended */
    wg_time excused_since; /* it has made no progress since then because of a disk; 0 = no */
    bool told;
};
#define ASKED_BESIDES 3u /* before the first entry is looked at, and twice */

static struct progress *progress_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    return judge_state(b, RULE_REPLICATION_PROGRESS, judge_replica_number(b, node, p));
}

/* Whether its disk may keep it from storing, or from reading what others lack. */
static bool is_excused(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_had_bad_disk(b, node, p) >= b->now - JUDGE_AFTERMATH ||
           judge_mirror(b, node, p)->damaged != 0 || judge_replica(b, node, p)->given_up;
}

/* Whether the leader may still be looking for the last entry that they have in common. */
static bool is_going_back(const struct sim_judges *b, wg_partition_id p, wg_node_id node,
                          const struct progress *progress) {
    wg_index common = judge_cover(b, node, p);
    return progress->end > common && progress->asked <= progress->end - common + ASKED_BESIDES;
}

static void count_excuse(struct sim_judges *b, struct progress *progress, bool excused) {
    if (!excused || progress->excused_since == 0) {
        progress->excused_since = excused ? b->now : 0;
    } else if (b->now - progress->excused_since >= LIMIT) {
        progress->excused_since = WG_TIME_NEVER;
        judge_excuse(b, RULE_REPLICATION_PROGRESS,
                     "a full, failing or corrupted disk kept a follower from catching up");
    }
}

__attribute__((noinline))
static void look_at(struct sim_judges *b, wg_partition_id p, wg_node_id leader, wg_node_id node) {
    struct progress *progress = progress_of(b, node, p);
    wg_index end = judge_mirror_last(judge_mirror(b, node, p));
    wg_time touch = judge_in_touch_since(b, p, leader, node);
    bool behind = end < judge_replica(b, leader, p)->commit;
    bool stalled = behind && end == progress->end && touch != WG_TIME_NEVER;
    bool excused = stalled && (is_excused(b, node, p) || is_excused(b, leader, p));
    count_excuse(b, progress, excused);
    if (!stalled || excused) {
        progress->moved = b->now;
        progress->end = end;
        progress->told = false;
        progress->asked = 0;
        return;
    }
    judge_weigh(b, RULE_REPLICATION_PROGRESS);
    wg_time since = progress->moved > touch ? progress->moved : touch;
    since = b->calm.elections[p - 1] > since ? b->calm.elections[p - 1] : since;
    if (b->now - since >= LIMIT && !progress->told && !is_going_back(b, p, node, progress)) {
        progress->told = true;
        judge_violate(b, RULE_REPLICATION_PROGRESS, sim_reason_entry("follower-stalled", end),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u has received nothing for %lld s from its leader, broker %u, "
                      "although they are connected: its log ends at entry %llu, and the commit "
                      "index is %llu",
                      node, (long long)((b->now - since) / WG_SECOND), leader,
                      (unsigned long long)end,
                      (unsigned long long)judge_replica(b, leader, p)->commit);
    }
}

/* Each leader begins at the end of its own log. */
static void note_asked(struct progress *progress, wg_time elected) {
    progress->asked = progress->elected == elected ? progress->asked + 1 : 1;
    progress->elected = elected;
}

static void on_message(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id p = fact->partition;
    if (!judge_knows(b, fact->node, p)) {
        return;
    }
    if (fact->b == WG_MSG_INSTALL_REQUEST) {
        progress_of(b, fact->node, p)->moved = b->now;
    }
    if (fact->b == WG_MSG_APPEND_REQUEST) {
        note_asked(progress_of(b, fact->node, p), b->calm.elections[p - 1]);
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
        "faults elsewhere. Not checked on corrupted disks, nor for 10 s after a disk was full or "
        "failed.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct progress),
    .on = {.fact[SIM_FACT_MESSAGE_DELIVERED] = on_message},
};
