/* Checker position-distribution: followers learn the leader's exporter positions. This limits how
 * many records a new leader delivers again, because it starts where it stood as a follower
 * (export-position).
 *
 * Evidence: claims EXPORTER_START and EXPORTER_POSITION of leader and followers, causes.h.
 * Memory: one sample per partition and exporter. */
#include "sim/judges/rule.h"

struct sample {
    wg_time at; /* 0 = there is none */
    wg_position position;
    wg_node_id leader;
    struct wg_partition_options partition; /* the leader sends nothing to those that join later */
};

/* A distribution waits for a thread on both brokers, behind a short call of each partition. */
static wg_time limit_of(const struct sim_judges *b) {
    wg_time interval = b->setup->distribution_interval;
    return interval + interval / 8 + 5 * WG_SECOND + b->partition_count * JUDGE_LONG_CALL;
}

/* Of the first record in that replica's log; 0 = it has none. */
static wg_position first_position(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_canon_entry *entry =
        judge_canon_at(judge_canon(b, p), judge_mirror(b, node, p)->first);
    return entry == NULL ? 0 : entry->highest - entry->count + 1;
}

static void check_follower(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                           uint32_t exporter, const struct sample *sample) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    const struct judge_slot *slot = &judge_ledger(b, p, exporter)->slots[node];
    if (replica->director != 2 || replica->given_up || !slot->has_start ||
        !judge_enabled_runs(b, node, p, exporter) ||
        judge_enabled_on(b, node, p, exporter)->version !=
            judge_enabled_on(b, sample->leader, p, exporter)->version) {
        return;
    }
    judge_weigh(b, RULE_POSITION_DISTRIBUTION);
    if (slot->stored >= sample->position) {
        return;
    }
    if (slot->stored == WG_POSITION_NONE && sample->position < first_position(b, node, p)) {
        judge_excuse(b, RULE_POSITION_DISTRIBUTION,
                     "a new exporter had not reached the start of a follower's log");
        return;
    }
    judge_violate(b, RULE_POSITION_DISTRIBUTION,
                  JUDGE_WHERE(sim_reason_position("follower-behind", sample->position),
                              judge_at_link(sample->leader, node, p), sample->at),
                  SIM_BLAME_ENGINE, p, (int32_t)exporter,
                  "broker %u has position %lld for exporter %s, although the leader, broker %u, "
                  "had %lld already %lld s ago and no distribution was lost",
                  node, (long long)slot->stored, judge_exporter_id(b, exporter), sample->leader,
                  (long long)sample->position, (long long)((b->now - sample->at) / WG_SECOND));
}

static bool was_member(const struct sample *sample, wg_node_id node) {
    bool is_found = false;
    for (uint32_t i = 0; i < sample->partition.member_count; i++) {
        is_found |= sample->partition.members[i] == node;
    }
    return is_found;
}

static void look_at(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                    struct sample *sample) {
    const struct wg_partition_options *members = judge_members(b, p);
    wg_node_id leader = judge_leader(b, p);
    if (leader == WG_NODE_NONE || !judge_enabled_on(b, leader, p, exporter)->open) {
        sample->at = 0;
        return;
    }
    if (sample->at != 0 && sample->leader == leader) {
        if (b->now - sample->at < limit_of(b)) {
            return;
        }
        for (uint32_t i = 0; i < members->member_count; i++) {
            if (was_member(sample, members->members[i])) {
                check_follower(b, members->members[i], p, exporter, sample);
            }
        }
    }
    sample->at = b->now;
    sample->leader = leader;
    sample->partition = *members;
    sample->position = judge_ledger(b, p, exporter)->slots[leader].stored;
}

static struct sample *sample_of(const struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    return judge_state(b, RULE_POSITION_DISTRIBUTION, judge_stream_number(b, p, exporter));
}

static void on_tick(struct sim_judges *b) {
    if (b->setup->distribution_interval <= 0) {
        return;
    }
    for (wg_partition_id p = 1; p <= b->partition_count; p++) {
        for (uint32_t e = 0; e < b->exporter_count; e++) {
            look_at(b, p, e, sample_of(b, p, e));
        }
    }
}

const struct judge_rule judge_position_distribution_rule = {
    .id = "position-distribution",
    .demand = "Every follower has the leader's exporter positions after one distribution interval "
              "and a few seconds, so that a failover repeats no more records than that.",
    .scope = "Every enabled exporter, while nothing disturbs the leader or that follower, and no "
             "distribution to it is lost.",
    .copies = JUDGE_PER_STREAM,
    .bytes = sizeof(struct sample),
    .on = {.tick = on_tick}};
