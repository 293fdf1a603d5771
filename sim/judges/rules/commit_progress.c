/* Judge commit-progress: the rule at the end says what it demands.
 *
 * In detail: a member counts that leader and member have heard from each other for 5 s without a
 * pause or a loss (links.h), and whose disk has neither failed a call nor been short of room for
 * 10 s: a follower that has stored only some of the entries it was sent says that it failed.
 * Sound: a follower answers each append with the end of what it has stored, heartbeats come every
 * 250 ms, and the leader counts at each answer. Entries of earlier terms wait for one of its own.
 * Evidence: the logs on the disks (disk_mirror.h), messages that arrived, claims ROLE and COMMIT.
 * Memory: 48 bytes per partition. */
#include "sim/judges/rule.h"

#define LOOK_EVERY WG_SECOND
#define TOUCH (5 * WG_SECOND)
#define LIMIT (5 * WG_SECOND)

struct waiting {
    wg_time next_look, since;
    wg_index index; /* stored by a majority since then, not committed; 0 = none */
    wg_term term;   /* of its leader */
    bool told;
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

/* How many members in touch have the leader's entry `index` durable. */
static uint32_t holders_of(const struct sim_judges *b, wg_partition_id p, wg_node_id leader,
                           wg_index index) {
    const struct wg_partition_options *members = judge_members(b, p);
    const struct judge_mirror_frame *own = judge_mirror_at(judge_mirror(b, leader, p), index);
    uint32_t count = 0;
    for (uint32_t i = 0; i < members->member_count && own != NULL; i++) {
        wg_node_id node = members->members[i];
        if (node >= b->setup->brokers || !is_in_touch(b, p, leader, node)) {
            continue;
        }
        const struct judge_mirror *mirror = judge_mirror(b, node, p);
        const struct judge_mirror_frame *frame = judge_mirror_at(mirror, index);
        count += frame != NULL && mirror->durable >= index && mirror->damaged == 0 &&
                 frame->term == own->term && frame->checksum == own->checksum;
    }
    return count;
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
    bool own = frame != NULL && frame->term == replica->term && mirror->durable >= index;
    uint32_t majority = judge_members(b, p)->member_count / 2 + 1;
    return own && holders_of(b, p, leader, index) >= majority ? index : 0;
}

__attribute__((noinline))
static void look(struct sim_judges *b, wg_partition_id p, struct waiting *w) {
    wg_node_id leader = judge_raft_leader(b, p);
    if (leader == WG_NODE_NONE || !is_in_touch(b, p, leader, leader)) {
        w->index = 0;
        return;
    }
    wg_term term = judge_replica(b, leader, p)->term;
    wg_index index = find_waiting(b, p, leader);
    if (index != 0) {
        judge_weigh(b, RULE_COMMIT_PROGRESS);
    }
    if (index == 0 || index != w->index || term != w->term) {
        *w = (struct waiting){w->next_look, b->now, index, term, false};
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
        "faults elsewhere.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct waiting),
    .on = {.fact[SIM_FACT_MESSAGE_DELIVERED] = on_message},
};
