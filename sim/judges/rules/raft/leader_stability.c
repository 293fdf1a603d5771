/* Checker leader-stability: every step-down and every election needs a cause, and a partition that
 * can have a leader gets one.
 *
 * Why a correct engine passes: a leader sends each follower a request at least once per request
 * timeout, and steps down by itself only after two election timeouts without a majority. Without
 * lost or late messages (causes.h), neither side runs into a timeout. A replica whose disk has
 * failed waits up to two election timeouts per member before it polls. One that is still catching
 * up does not poll at all, which can block an election while another member is down.
 * Evidence: messages, disk errors, operator requests, claims ROLE and PARTITION_FAILED.
 * Memory: 72 bytes per replica, and 16 for each member. */
#include "sim/judges/rule.h"

#define SILENCE_LIMIT (5 * WG_SECOND) /* two request timeouts */
#define ISOLATION_LIMIT (12 * WG_SECOND) /* three requests in a row time out within 9 s */
#define STEP_SLACK (500 * WG_MS) /* a message leaves when its actor step ends */
#define ELECTION_LIMIT (20 * WG_SECOND)
#define ELECTION_LIMIT_PER_MEMBER (5 * WG_SECOND)

struct stability {
    wg_term heard_term;    /* the highest in any message to this replica */
    wg_index catch_up_to;  /* what was committed when the last append request arrived */
    bool caught_up;        /* once in this process */
    uint64_t poll;         /* the number of its last poll */
    wg_time asked[JUDGE_SEATS]; /* when it last sent each member a leader's request */
    wg_time heard[JUDGE_SEATS]; /* when it last got a message from each member */
    wg_time waits_since;   /* its election timer began again then, or later */
    wg_time led_at;        /* in broker 0's copy: when the partition last had a leader */
};

static struct stability *stability_of(const struct sim_judges *b, wg_node_id node,
                                      wg_partition_id p) {
    return (struct stability *)b->states[RULE_LEADER_STABILITY] + judge_replica_number(b, node, p);
}

static void restart_timer(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    stability_of(b, node, p)->waits_since = b->now;
}

static void on_delivered(struct sim_judges *b, const struct sim_fact *fact) {
    if (!judge_is_raft_message(fact->b) || !judge_sees_raft(b)) {
        return;
    }
    struct stability *own = stability_of(b, fact->node, fact->partition);
    wg_term term = judge_message_term(fact->ptr);
    own->heard[judge_seat(b, fact->partition, (wg_node_id)fact->a)] = b->now;
    own->heard_term = term > own->heard_term ? term : own->heard_term;
    if (fact->b == WG_MSG_APPEND_REQUEST && !own->caught_up) {
        wg_index commit = judge_replica(b, fact->node, fact->partition)->commit;
        own->caught_up = commit > 0 && commit >= own->catch_up_to;
        own->catch_up_to = judge_canon_last(judge_canon(b, fact->partition));
    }
}

static void on_start(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; judge_knows(b, fact->node, p); p++) {
        stability_of(b, fact->node, p)->catch_up_to = 0;
        stability_of(b, fact->node, p)->caught_up = false;
        struct stability *first = stability_of(b, 0, p);
        if (first->led_at == 0) { /* the start of the run, or a restore */
            first->led_at = b->now;
        }
    }
}

static void on_admin(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->b == WG_ADMIN_REBALANCE && judge_knows(b, fact->node, fact->partition) &&
        judge_rank(b, fact->node, fact->partition) > 0) {
        sim_judges_hit(b, fact->node, fact->partition, SIM_CAUSE_REBALANCE, b->now);
    }
}

/* --- stepping down ---------------------------------------------------------------------------- */

/* Becoming inactive is left to role-transition and giving-up. */
static void on_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_partition_id p = claim->partition;
    const struct judge_replica *replica = judge_replica(b, node, p);
    restart_timer(b, node, p);
    if (replica->role != WG_ROLE_LEADER || claim->a == WG_ROLE_INACTIVE || !judge_sees_raft(b)) {
        return;
    }
    judge_weigh(b, RULE_LEADER_STABILITY);
    if (stability_of(b, node, p)->heard_term > replica->term) {
        return; /* the election that deposed it was checked */
    }
    judge_violate(b, RULE_LEADER_STABILITY,
                  JUDGE_WHERE(sim_reason("stepped-down-without-cause"),
                              judge_at_majority(node, p, 0),
                              b->now - judge_raft_time(b, JUDGE_AFTERMATH)),
                  SIM_BLAME_ENGINE, p, -1,
                  "broker %u stepped down as leader of term %llu, although it knew of no later "
                  "term, reached a majority, had a healthy disk and was not asked to",
                  node, (unsigned long long)replica->term);
}

/* --- elections -------------------------------------------------------------------------------- */

static void check_priority(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    wg_time since = stability_of(b, node, p)->waits_since;
    wg_time least = (1 + judge_rank(b, node, p)) * judge_election_timeout(b);
    restart_timer(b, node, p);
    judge_weigh(b, RULE_LEADER_STABILITY);
    if (b->now - since >= least - STEP_SLACK) {
        return;
    }
    judge_violate(b, RULE_LEADER_STABILITY,
                  JUDGE_WHERE(sim_reason("election-too-early"), judge_at_replica(node, p),
                              since - STEP_SLACK),
                  SIM_BLAME_ENGINE, p, -1,
                  "broker %u started an election after waiting for %lld ms, but its priority "
                  "requires %lld ms",
                  node, (long long)((b->now - since) / WG_MS), (long long)(least / WG_MS));
}

__attribute__((noinline))
static void check_poll(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    check_priority(b, node, p);
    wg_node_id leader = judge_raft_leader(b, p);
    if (leader == WG_NODE_NONE || leader == node || judge_member(b, p, node) == JUDGE_NO_MEMBER) {
        return;
    }
    judge_weigh(b, RULE_LEADER_STABILITY);
    wg_time since = b->now - judge_raft_time(b, JUDGE_AFTERMATH);
    if (judge_life(b, leader, p)->role_since < since) {
        judge_violate(b, RULE_LEADER_STABILITY,
                      JUDGE_WHERE(sim_reason("election-without-cause"),
                                  judge_at_link(leader, node, p), since),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u started an election, although the leader, broker %u, has been "
                      "healthy and connected to it for %lld s",
                      node, leader, (long long)((b->now - since) / WG_SECOND));
    }
}

/* A response to the leader of its term, or a vote. */
static bool restarts_timer(const struct sim_fact *fact) {
    const struct raft_response *response = fact->ptr;
    bool to_leader = fact->b == WG_MSG_APPEND_RESPONSE || fact->b == WG_MSG_INSTALL_RESPONSE ||
                     fact->b == WG_MSG_CONFIGURE_RESPONSE;
    return to_leader ? response->id.term == response->term
                     : fact->b == WG_MSG_VOTE_RESPONSE && response->accepted;
}

static void on_sent(struct sim_judges *b, const struct sim_fact *fact) {
    if (judge_sees_raft(b) && restarts_timer(fact)) {
        restart_timer(b, fact->node, fact->partition);
    }
    bool of_leader = fact->b == WG_MSG_APPEND_REQUEST || fact->b == WG_MSG_INSTALL_REQUEST ||
                     fact->b == WG_MSG_CONFIGURE_REQUEST;
    if ((!of_leader && fact->b != WG_MSG_POLL_REQUEST) || !judge_sees_raft(b)) {
        return;
    }
    struct stability *own = stability_of(b, fact->node, fact->partition);
    if (of_leader) {
        own->asked[judge_seat(b, fact->partition, (wg_node_id)fact->a)] = b->now;
        return;
    }
    uint64_t number = ((const struct raft_vote_request *)fact->ptr)->id.number;
    if (number != own->poll) {
        own->poll = number;
        check_poll(b, fact->node, fact->partition);
    }
}

/* Returns the members that have run since then, and records if too few can vote now. */
static struct judge_place find_voters(struct sim_judges *b, wg_partition_id p, wg_time since) {
    const struct wg_partition_options *members = judge_members(b, p);
    uint32_t running = 0;
    bool catching_up = false;
    struct judge_place voters = {.extent = JUDGE_MEMBERS, .partition = p};
    for (uint32_t i = 0; i < members->member_count; i++) {
        wg_node_id node = members->members[i];
        if (judge_replica(b, node, p)->role == WG_ROLE_INACTIVE) {
            voters.without |= judge_life(b, node, p)->changed_at < since ? 1U << i : 0;
            continue;
        }
        running |= 1U << i;
        const struct stability *own = stability_of(b, node, p);
        catching_up |= !own->caught_up && judge_replica(b, node, p)->commit < own->catch_up_to;
    }
    if (running != sim_all_members(members) && (!sim_is_quorum(members, running) || catching_up)) {
        sim_judges_hit(b, WG_NODE_NONE, p, SIM_CAUSE_NO_MAJORITY, b->now);
    }
    return voters;
}

/* Whether or not its messages arrive, and whatever the responses were. */
static void check_silence(struct sim_judges *b, wg_node_id leader, wg_partition_id p) {
    const struct wg_partition_options *members = judge_members_at(b, leader, p);
    wg_time able = judge_life(b, leader, p)->role_since;
    for (uint32_t i = 0; i < members->member_count; i++) {
        wg_time *asked = &stability_of(b, leader, p)->asked[judge_seat(b, p, members->members[i])];
        if (members->members[i] != leader && b->now - judge_later(able, *asked) > SILENCE_LIMIT) {
            judge_weigh(b, RULE_LEADER_STABILITY);
            bool is_reported =
                judge_violate(b, RULE_LEADER_STABILITY,
                              JUDGE_WHERE(sim_reason("follower-neglected"),
                                          judge_at_replica(leader, p), b->now - SILENCE_LIMIT),
                              SIM_BLAME_ENGINE, p, -1,
                              "broker %u is the leader, but has sent nothing to broker %u for 5 s",
                              leader, members->members[i]);
            *asked = is_reported ? WG_TIME_NEVER : b->causes.excused_until;
        }
    }
}

/* Clients keep sending to a leader that cannot commit, until it steps down. */
static void check_isolation(struct sim_judges *b, wg_node_id leader, wg_partition_id p) {
    const struct wg_partition_options *members = judge_members_at(b, leader, p);
    wg_time *heard = stability_of(b, leader, p)->heard;
    wg_time since = b->now - judge_raft_time(b, ISOLATION_LIMIT);
    uint32_t in_contact = sim_member_bit(members, leader);
    for (uint32_t i = 0; i < members->member_count; i++) {
        in_contact |= (uint32_t)(heard[judge_seat(b, p, members->members[i])] >= since) << i;
    }
    if (sim_is_quorum(members, in_contact) || judge_life(b, leader, p)->role_since >= since) {
        return;
    }
    judge_weigh(b, RULE_LEADER_STABILITY);
    judge_violate(
        b, RULE_LEADER_STABILITY,
        JUDGE_WHERE(sim_reason("isolated-leader-stays"), judge_at_replica(leader, p), since),
        SIM_BLAME_ENGINE, p, -1,
        "broker %u is still the leader, although it has not heard from a majority "
        "for %lld s",
        leader, (long long)((b->now - since) / WG_SECOND));
    for (uint32_t i = 0; i < JUDGE_SEATS; i++) {
        heard[i] = b->now;
    }
}

static void check_leadership(struct sim_judges *b, wg_partition_id p) {
    struct stability *first = stability_of(b, 0, p);
    wg_node_id leader = judge_raft_leader(b, p);
    if (leader != WG_NODE_NONE) {
        first->led_at = b->now;
        check_silence(b, leader, p);
        return;
    }
    if (judge_members(b, p)->member_count == 0) { /* it has not been added yet */
        first->led_at = b->now;
        return;
    }
    if (first->led_at == 0 && judge_members_change(b)) { /* that replica was removed */
        first->led_at = b->now;
    }
    judge_weigh(b, RULE_LEADER_STABILITY);
    wg_time limit = judge_raft_time(
        b, ELECTION_LIMIT + ELECTION_LIMIT_PER_MEMBER * judge_members(b, p)->member_count);
    struct judge_place voters = find_voters(b, p, b->now - limit);
    if (b->now - first->led_at > limit &&
        judge_violate(b, RULE_LEADER_STABILITY,
                      JUDGE_WHERE(sim_reason("no-leader-elected"), voters, b->now - limit),
                      SIM_BLAME_ENGINE, p, -1,
                      "no leader was elected for %lld s, although a majority of the replicas was "
                      "running, healthy and connected",
                      (long long)(limit / WG_SECOND))) {
        first->led_at = b->now;
    }
}

static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count && judge_sees_raft(b); p++) {
        const struct wg_partition_options *members = judge_members(b, p);
        for (uint32_t i = 0; i < members->member_count; i++) {
            if (judge_replica(b, members->members[i], p)->role == WG_ROLE_LEADER) {
                check_isolation(b, members->members[i], p);
            }
        }
        check_leadership(b, p);
    }
}

const struct judge_rule judge_leader_stability_rule = {
    .id = "leader-stability",
    .demand =
        "A leader sends each follower a request at least every 5 s. It steps down only for a "
        "later term, a rebalance unless it is the primary, a failure of its disk or services, or "
        "an unresponsive majority. It must step down after 12 s without a majority. A follower "
        "starts no election while a healthy leader reaches it. After a leader's request, its vote "
        "or its last attempt, it waits 2.5 s, and another 2.5 s for each higher priority. A "
        "healthy, connected majority elects a leader within 20 s plus 5 s per replica.",
    .scope =
        "Every partition, even while there are faults elsewhere. A cause counts for 10 s: a "
        "restart, a change of members, "
        "a slow or frozen broker, a full or failing disk, or a Raft message between the "
        "replicas concerned that was lost, duplicated or took 400 ms. While one replica is down "
        "and another is catching up, no leader is required.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct stability),
    .on = {.fact[SIM_FACT_MESSAGE_SENT] = on_sent,
           .fact[SIM_FACT_MESSAGE_DELIVERED] = on_delivered,
           .fact[SIM_FACT_BROKER_START] = on_start,
           .fact[SIM_FACT_ADMIN] = on_admin,
           .claim_before[WG_CLAIM_ROLE] = on_role,
           .tick = on_tick},
};
