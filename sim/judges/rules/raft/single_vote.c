/* Judge single-vote: the rule at the end says what it demands.
 *
 * Sound: a vote is made durable before its answer leaves. A vote claimed in a job that died before
 * anything left it binds nobody: it counts once a raft message of that partition has left the node,
 * or a later raft job of that replica has spoken.
 * Evidence: claim VOTE (a=term, b=candidate), confirmed by fact MESSAGE_SENT or a later claim of
 * the raft actor.
 * Memory: 16 bytes per term in which the replica voted. */
#include "sim/judges/rule.h"

struct votes {
    struct judge_terms given;
    bool open; /* a vote whose job may still be running */
    wg_term term;
    uint64_t candidate;
    wg_time at;
};

static void release(void *state) { judge_terms_free(&((struct votes *)state)->given); }

static struct votes *votes_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct votes *all = b->states[RULE_SINGLE_VOTE];
    return all + judge_replica_number(b, node, p);
}

__attribute__((noinline))
static void confirm(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct votes *votes = votes_of(b, node, p);
    if (!votes->open) {
        return;
    }
    judge_weigh(b, RULE_SINGLE_VOTE);
    judge_set_open(b, &votes->open, false);
    uint64_t first = judge_terms_first(&votes->given, votes->term, votes->candidate);
    if (first != votes->candidate) {
        judge_violate(b, RULE_SINGLE_VOTE, sim_reason("voted-twice"), SIM_BLAME_ENGINE, p, -1,
                      "broker %u voted for broker %llu and for broker %llu in term %llu", node,
                      (unsigned long long)first, (unsigned long long)votes->candidate,
                      (unsigned long long)votes->term);
    }
}

static void on_vote(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    confirm(b, node, claim->partition);
    struct votes *votes = votes_of(b, node, claim->partition);
    judge_set_open(b, &votes->open, true);
    votes->term = claim->a;
    votes->candidate = claim->b;
    votes->at = b->now;
}

static void on_old_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    if (claim->kind == WG_CLAIM_VOTE) {
        on_vote(b, node, claim);
    }
}

static void on_raft(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct votes *votes = votes_of(b, node, claim->partition);
    if (votes->open && b->now > votes->at) {
        confirm(b, node, claim->partition);
    }
}

/* MESSAGE_SENT confirms, BROKER_END makes void. */
static void on_fact(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->node >= b->setup->brokers || b->open_cases == 0) {
        return;
    }
    if (fact->kind == SIM_FACT_MESSAGE_SENT) {
        if (judge_knows(b, fact->node, fact->partition) && fact->b < WG_MSG_EXPORTER_STATE) {
            confirm(b, fact->node, fact->partition);
        }
        return;
    }
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        judge_set_open(b, &votes_of(b, fact->node, p)->open, false);
    }
}

static void on_wiped(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct votes *votes = votes_of(b, node, p);
    judge_set_open(b, &votes->open, false);
    judge_terms_free(&votes->given);
}

const struct judge_rule judge_single_vote_rule = {
    .id = "single-vote",
    .demand = "A replica votes for at most one candidate in each term.",
    .scope =
        "Every replica and term, across restarts and power losses. A replica whose disk was wiped "
        "starts with no votes.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct votes),
    .release = release,
    .on = {.fact[SIM_FACT_MESSAGE_SENT] = on_fact,
           .fact[SIM_FACT_BROKER_END] = on_fact,
           .claim[WG_CLAIM_VOTE] = on_vote,
           .raft_claim = on_raft,
           .old_claim = on_old_claim,
           .wiped = on_wiped},
};
