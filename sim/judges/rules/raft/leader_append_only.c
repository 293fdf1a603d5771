/* Judge leader-append-only: the rule at the end says what it demands.
 *
 * Sound: raft truncates only as a follower. Claims of a job may be heard a little before or after
 * the disk facts of the same job, so a removal seen while the node counts as leader is held until
 * that replica's next claim of the raft actor and dropped if that claim, at the same moment, is a
 * change of role.
 * Evidence: disk facts (frames that leave the cache at the end of the log), claim ROLE.
 * Memory: 32 bytes per replica. */
#include "sim/judges/rule.h"

struct suspicion {
    bool open;
    wg_time at;
    wg_index from, last;
    wg_term term;
};

static struct suspicion *suspicion_of(const struct sim_judges *b, wg_node_id node,
                                      wg_partition_id p) {
    struct suspicion *all = b->states[RULE_LEADER_APPEND_ONLY];
    return all + judge_replica_number(b, node, p);
}

/* Writing the same frame at the same place again changes nothing. */
static bool rewrites_same(const struct sim_judges *b, const struct judge_drop *drop) {
    const struct judge_mirror_frame *old =
        judge_mirror_at(judge_mirror(b, drop->node, drop->partition), drop->from);
    const struct judge_frame *replacement = drop->replacement;
    return replacement != NULL && drop->from == drop->last && replacement->index == drop->from &&
           old != NULL && old->term == replacement->term && old->checksum == replacement->checksum;
}

static void on_drop(struct sim_judges *b, const struct judge_drop *drop) {
    const struct judge_replica *replica = judge_replica(b, drop->node, drop->partition);
    judge_weigh(b, RULE_LEADER_APPEND_ONLY);
    if (!b->brokers[drop->node].up || replica->role != WG_ROLE_LEADER || rewrites_same(b, drop)) {
        return;
    }
    struct suspicion *suspicion = suspicion_of(b, drop->node, drop->partition);
    judge_set_open(b, &suspicion->open, true);
    suspicion->at = b->now;
    suspicion->from = drop->from;
    suspicion->last = drop->last;
    suspicion->term = replica->term;
}

static void on_raft(struct sim_judges *b, wg_node_id node,
                                 const struct wg_claim *claim) {
    struct suspicion *suspicion = suspicion_of(b, node, claim->partition);
    if (!suspicion->open) {
        return;
    }
    judge_set_open(b, &suspicion->open, false);
    bool changes_role = claim->kind == WG_CLAIM_ROLE &&
                        (claim->a != WG_ROLE_LEADER || claim->b != suspicion->term);
    if (!changes_role) {
        judge_violate(b, RULE_LEADER_APPEND_ONLY,
                      sim_reason_entry("leader-truncated", suspicion->from), SIM_BLAME_ENGINE,
                      claim->partition, -1,
                      "broker %u removed entries %llu to %llu of its log as leader of term %llu",
                      node, (unsigned long long)suspicion->from,
                      (unsigned long long)suspicion->last, (unsigned long long)suspicion->term);
    }
}

static void on_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; fact->node < b->setup->brokers && p <= b->setup->partition_count;
         p++) {
        judge_set_open(b, &suspicion_of(b, fact->node, p)->open, false);
    }
}

const struct judge_rule judge_leader_append_only_rule = {
    .id = "leader-append-only",
    .demand =
        "A leader never overwrites or removes entries at the end of its own log during its term.",
    .scope =
        "Every replica, from becoming leader to its next change of role. Compaction at the start "
        "of the log is covered by `compaction`.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct suspicion),
    .on = {.drop = on_drop,
           .raft_claim = on_raft,
           .fact[SIM_FACT_BROKER_END] = on_end},
};
