/* Judge commit-progress: the rule at the end says what it demands.
 *
 * In detail: a member counts that leader and member have heard from each other for 5 s without a
 * pause, a loss or a late message (a leader ignores responses after their timeout), and whose disk
 * has neither failed a call nor been short of room for 10 s: a follower that has stored only some
 * of the entries it was sent says that it failed.
 * Sound: a follower answers each append with the end of what it has stored, heartbeats come every
 * 250 ms, and the leader counts at each answer. Entries of earlier terms wait for one of its own.
 * Evidence: the logs on the disks (disk_mirror.h), messages that arrived, claims ROLE and COMMIT.
 * Memory: 56 bytes per partition. */
#include "sim/judges/rule.h"

#define LOOK_EVERY WG_SECOND
#define TOUCH (5 * WG_SECOND)
#define LIMIT (5 * WG_SECOND)

struct waiting {
    wg_time next_look, since;
    wg_index index; /* stored by a majority since then, not committed; 0 = none */
    wg_term term;   /* of its leader */
    bool told;
    /* The same for an entry whose majority is not in touch. */
    wg_index delayed;
    wg_time delayed_since;
};

static bool is_in_touch(const struct sim_judges *b, wg_partition_id p, wg_node_id leader,
                        wg_node_id node) {
    if (judge_had_bad_disk(b, node, p) >= b->now - JUDGE_AFTERMATH) {
        return false;
    }
    if (node == leader) {
        return b->calm.brokers[node].held_up == 0;
    }
    wg_time since = judge_in_touch_since(b, p, leader, node);
    return since != WG_TIME_NEVER && b->now - since >= TOUCH;
}

/* Whether a majority has the leader's entry `index` durable, counting only members that are in
 * touch if `in_touch` is set. */
static bool is_stored(const struct sim_judges *b, wg_partition_id p, wg_node_id leader,
                      wg_index index, bool in_touch) {
    const struct wg_partition_options *members = judge_members(b, p);
    const struct judge_mirror_frame *own = judge_mirror_at(judge_mirror(b, leader, p), index);
    uint32_t count = 0;
    for (uint32_t i = 0; i < members->member_count && own != NULL; i++) {
        wg_node_id node = members->members[i];
        if (node >= b->setup->brokers || (in_touch && !is_in_touch(b, p, leader, node))) {
            continue;
        }
        const struct judge_mirror *mirror = judge_mirror(b, node, p);
        const struct judge_mirror_frame *frame = judge_mirror_at(mirror, index);
        bool stored = node == leader || mirror->durable >= index; /* a leader syncs to commit */
        count += frame != NULL && stored && mirror->damaged == 0 &&
                 frame->term == own->term && frame->checksum == own->checksum;
    }
    return count > members->member_count / 2;
}

/* The next entry that the leader could commit, if a majority has it. */
static wg_index find_waiting(const struct sim_judges *b, wg_partition_id p, wg_node_id leader) {
    const struct judge_replica *replica = judge_replica(b, leader, p);
    const struct judge_mirror *mirror = judge_mirror(b, leader, p);
    wg_index index = replica->commit + 1 > mirror->first ? replica->commit + 1 : mirror->first;
    const struct judge_mirror_frame *frame = judge_mirror_at(mirror, index);
    while (frame != NULL && frame->term < replica->term) {
        frame = judge_mirror_at(mirror, ++index);
    }
    bool own = frame != NULL && frame->term == replica->term;
    return own && is_stored(b, p, leader, index, false) ? index : 0;
}

static void count_delay(struct sim_judges *b, struct waiting *w, wg_index index) {
    if (index == 0 || index != w->delayed) {
        w->delayed = index;
        w->delayed_since = b->now;
    } else if (b->now - w->delayed_since >= LIMIT) {
        w->delayed_since = WG_TIME_NEVER;
        judge_excuse(b, RULE_COMMIT_PROGRESS,
                     "a bad link, a slow broker or a full or failing disk delayed a commit");
    }
}

__attribute__((noinline))
static void look(struct sim_judges *b, wg_partition_id p, struct waiting *w) {
    wg_node_id leader = judge_raft_leader(b, p);
    wg_index index = leader == WG_NODE_NONE ? 0 : find_waiting(b, p, leader);
    bool is_due =
        index != 0 && is_in_touch(b, p, leader, leader) && is_stored(b, p, leader, index, true);
    count_delay(b, w, is_due ? 0 : index);
    if (!is_due) {
        w->index = 0;
        return;
    }
    judge_weigh(b, RULE_COMMIT_PROGRESS);
    wg_term term = judge_replica(b, leader, p)->term;
    if (index != w->index || term != w->term) {
        *w = (struct waiting){w->next_look, b->now, index, term, false, 0, 0};
        return;
    }
    if (b->now - w->since >= LIMIT && !w->told) {
        w->told = true;
        judge_violate(
            b, RULE_COMMIT_PROGRESS, sim_reason_entry("entry-not-committed", index),
            SIM_BLAME_ENGINE, p, -1,
            "broker %u is the leader and has not committed entry %llu for %lld s, although a "
            "reachable majority has stored it",
            leader, (unsigned long long)index, (long long)((b->now - w->since) / WG_SECOND));
    }
}

static void on_message(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->partition < 1 || fact->partition > b->setup->partition_count) {
        return;
    }
    struct waiting *w = judge_state(b, RULE_COMMIT_PROGRESS, fact->partition - 1);
    if (b->now >= w->next_look) {
        w->next_look = b->now + LOOK_EVERY;
        look(b, fact->partition, w);
    }
}

const struct judge_rule judge_commit_progress_rule = {
    .id = "commit-progress",
    .demand =
        "A leader commits an entry within 5 s after a majority has stored it, without waiting for "
        "the next write.",
    .scope =
        "Every leader that has been in contact with a majority for that long, even while there are "
        "faults elsewhere. A replica does not count for 10 s after its disk was full or failed.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct waiting),
    .on = {.fact[SIM_FACT_MESSAGE_DELIVERED] = on_message},
};
