/* Follows the roles of replicas. It looks at a partition only when a role or a fault changes. */
#include "sim/run/story/leaders.h"

#include "sim/run/cluster/cluster.h"

#include <stdlib.h>

struct replica {
    wg_term term;
    bool runs, leads;
};

struct partition {
    struct replica *replicas; /* by broker */
    struct sim_periods leaderless, without_majority;
    bool was_led;
};

struct sim_leaders {
    const struct sim_cluster *c;
    struct partition partitions[];
};

struct sim_leaders *sim_leaders_new(const struct sim_cluster *c) {
    struct sim_leaders *leaders =
        sim_must_zeros(sizeof *leaders + c->partition_count * sizeof(struct partition));
    leaders->c = c;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        leaders->partitions[i].replicas = sim_must_zeros(c->broker_count * sizeof(struct replica));
    }
    return leaders;
}

void sim_leaders_free(struct sim_leaders *leaders) {
    for (uint32_t i = 0; i < leaders->c->partition_count; i++) {
        free(leaders->partitions[i].replicas);
        judge_deque_free(&leaders->partitions[i].leaderless.list);
        judge_deque_free(&leaders->partitions[i].without_majority.list);
    }
    free(leaders);
}

static bool can_send(const struct sim_cluster *c, wg_node_id from, wg_node_id to) {
    return !c->brokers[from]->paused && (c->brokers[from]->stalled >> WG_ACTOR_RAFT & 1) == 0 &&
           (from == to ||
            (!sim_net_blocked(c->net, from, to) && !sim_net_clogged(c->net, from, to)));
}

/* Of replicas up to that term. */
static bool has_majority(const struct sim_leaders *leaders, wg_partition_id p, wg_node_id leader,
                         wg_term term) {
    const struct sim_cluster *c = leaders->c;
    const struct wg_partition_options *options = &c->partitions[p - 1];
    const struct replica *replicas = leaders->partitions[p - 1].replicas;
    uint32_t followers = 0;
    for (uint32_t m = 0; m < options->member_count; m++) {
        wg_node_id node = options->members[m];
        bool follows = replicas[node].runs && replicas[node].term <= term &&
                       can_send(c, leader, node) && can_send(c, node, leader);
        followers |= (uint32_t)follows << m;
    }
    return sim_is_quorum(options, followers);
}

static bool can_elect(const struct sim_leaders *leaders, wg_partition_id p) {
    const struct wg_partition_options *options = &leaders->c->partitions[p - 1];
    bool found = false;
    for (uint32_t m = 0; m < options->member_count && !found; m++) {
        wg_node_id node = options->members[m];
        found = leaders->partitions[p - 1].replicas[node].runs &&
                has_majority(leaders, p, node, (wg_term)INT64_MAX);
    }
    return found;
}

static void follow(struct sim_periods *periods, bool is_down, wg_time now) {
    if (!is_down && sim_period_is_open(periods)) {
        sim_last_period(periods)->until = now;
    } else if (is_down && !sim_period_is_open(periods)) {
        sim_period_open(periods, now, now);
    }
}

static void review(struct sim_leaders *leaders, wg_partition_id p) {
    const struct sim_cluster *c = leaders->c;
    struct partition *partition = &leaders->partitions[p - 1];
    bool is_led = c->phase == SIM_PHASE_WARMUP;
    for (uint32_t m = 0; m < c->partitions[p - 1].member_count && !is_led; m++) {
        wg_node_id node = c->partitions[p - 1].members[m];
        is_led = partition->replicas[node].leads &&
                 has_majority(leaders, p, node, partition->replicas[node].term);
    }
    /* An added partition counts from its first leader on. */
    partition->was_led = (partition->was_led || is_led) && c->partitions[p - 1].member_count > 0;
    is_led = is_led || !partition->was_led;
    follow(&partition->leaderless, !is_led, c->now);
    follow(&partition->without_majority, !is_led && !can_elect(leaders, p), c->now);
}

static void set_replica(struct sim_leaders *leaders, wg_node_id node, wg_partition_id p,
                        struct replica replica) {
    leaders->partitions[p - 1].replicas[node] = replica;
    review(leaders, p);
}

void sim_leaders_claim(struct sim_leaders *leaders, wg_node_id node, const struct wg_claim *claim) {
    struct replica replica = {claim->b, claim->a != WG_ROLE_INACTIVE, claim->a == WG_ROLE_LEADER};
    set_replica(leaders, node, claim->partition, replica);
}

void sim_leaders_broker_ended(struct sim_leaders *leaders, wg_node_id node) {
    for (wg_partition_id p = 1; p <= leaders->c->partition_count; p++) {
        set_replica(leaders, node, p, (struct replica){0});
    }
}

void sim_leaders_review(struct sim_leaders *leaders) {
    for (wg_partition_id p = 1; p <= leaders->c->partition_count; p++) {
        review(leaders, p);
    }
}

const struct sim_periods *sim_leaderless(const struct sim_leaders *leaders, wg_partition_id p) {
    return &leaders->partitions[p - 1].leaderless;
}

const struct sim_periods *sim_without_majority(const struct sim_leaders *leaders,
                                               wg_partition_id p) {
    return &leaders->partitions[p - 1].without_majority;
}
