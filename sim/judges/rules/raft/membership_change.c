/* Checker membership-change: each committed configuration follows from the previous one, and a
 * cluster change has the result that it promised.
 *
 * Why a correct engine passes: a leader begins a reconfiguration only when the last one is
 * committed, a plan has its joins before its leaves, and an operation ends when its replica has
 * stored the final configuration.
 * Evidence: configurations in the logs and in raft.meta, the coordinator's plans, claims ROLE and
 * COMMIT. Memory: that of models/membership.h. */
#include "sim/judges/rule.h"
#include "sim/judges/rules/raft/replication_protocol.h"

#include <stdio.h>

enum standing { OUTSIDE, LEARNER, VOTER };

/* In a joint configuration, the new one. */
static enum standing standing_of(const struct judge_configuration *configuration, wg_node_id node) {
    uint32_t bit = sim_member_bit(&configuration->members, node) & ~configuration->leaving;
    if (bit == 0) {
        return OUTSIDE;
    }
    return (configuration->members.non_voters & bit) != 0 ? LEARNER : VOTER;
}

static void report_entry(struct sim_judges *b, wg_partition_id p,
                         const struct judge_configuration *next, const char *reason,
                         const char *flaw) {
    judge_violate(b, RULE_MEMBERSHIP_CHANGE, sim_reason_entry(reason, next->index),
                  SIM_BLAME_ENGINE, p, -1, "entry %llu changes the members from %s to %s, %s",
                  (unsigned long long)next->index, judge_list_members(judge_members(b, p)).text,
                  judge_list_members(&next->members).text, flaw);
}

static void check_succession(struct sim_judges *b, wg_partition_id p,
                             const struct judge_configuration *next) {
    const struct judge_configuration *current = &judge_membership(b, p)->current;
    uint32_t changed = 0;
    for (wg_node_id node = 0; node < b->broker_count; node++) {
        enum standing from = standing_of(current, node), to = standing_of(next, node);
        changed += from != to;
        if (from != to && from != LEARNER && to != LEARNER &&
            !judge_has_quirk(b, WG_QUIRK_JOINER_VOTES_AT_ONCE)) {
            report_entry(b, p, next, "phase-skipped", "without a phase as a learner");
        }
    }
    if (changed > 0 && !next->is_joint) {
        report_entry(b, p, next, "no-joint-consensus", "without a joint configuration");
    } else if (changed > 1 || (next->is_joint && current->is_joint)) {
        report_entry(b, p, next, "changes-overlap", "which is more than one change at a time");
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    const struct judge_configuration *next =
        entry->kind == JUDGE_CONFIGURATION ? judge_entry_configuration(b, p, entry) : NULL;
    if (next == NULL) {
        return;
    }
    const struct judge_partition_membership *own = judge_membership(b, p);
    if (own->current.is_forced && (own->forced_from == 0 || next->term < own->forced_term)) {
        return; /* it is overridden */
    }
    judge_weigh(b, RULE_MEMBERSHIP_CHANGE);
    check_succession(b, p, next);
    if (sim_set_size(sim_voters(&next->members)) < own->fewest_voters) {
        report_entry(b, p, next, "too-few-voters",
                     "which is below both the old and the new replication factor");
    }
}

static void on_written(struct sim_judges *b, wg_node_id leader, wg_partition_id p,
                       const struct judge_entry *entry) {
    const struct judge_configuration *next =
        entry->kind == JUDGE_CONFIGURATION ? judge_entry_configuration(b, p, entry) : NULL;
    for (uint32_t i = 0; next != NULL && i < next->members.member_count; i++) {
        const struct judge_configuration *before = &judge_replica_membership(b, leader, p)->stored;
        wg_node_id node = next->members.members[i];
        if (standing_of(before, node) == LEARNER && standing_of(next, node) == VOTER &&
            judge_acknowledged(b, leader, node, p) < before->index && judge_sees_raft(b)) {
            report_entry(b, p, next, "promoted-too-early",
                         "although the learner has not even acknowledged the entry that added it");
        }
    }
}

/* --- forcing ---------------------------------------------------------------------------------- */

/* Whether a majority of the former voters and one of the survivors can be disjoint. */
static bool is_unsafe(const struct judge_partition_membership *own) {
    const struct wg_partition_options *survivors = &own->survivors;
    uint32_t voters = sim_set_size(sim_voters(&own->replaced)), all = voters;
    for (uint32_t i = 0; i < survivors->member_count; i++) {
        uint32_t bit = sim_member_bit(&own->replaced, survivors->members[i]);
        all += (bit & sim_voters(&own->replaced)) == 0;
    }
    return sim_majority_of(voters) + sim_majority_of(survivors->member_count) <= all;
}

static void report_forcing(struct sim_judges *b, wg_partition_id p, const char *reason,
                           const char *result) {
    const struct judge_partition_membership *own = judge_membership(b, p);
    b->membership.has_lost_log |= judge_violate(
        b, RULE_MEMBERSHIP_CHANGE, sim_reason(reason),
        is_unsafe(own) ? SIM_BLAME_CONFIGURATION : SIM_BLAME_ENGINE, p, -1,
        "cluster change %llu forced the members from %s to %s, and %s",
        (unsigned long long)own->epoch, judge_list_members(&own->replaced).text,
        judge_list_members(&own->survivors).text, result);
    sim_judges_not_checked_because(
        b, SIM_UNCHECKED_ENDED_BY_LOSS, -1,
        "the run ended when a forced change lost or forked a log", 1);
}

static void report_fork(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    char result[96];
    snprintf(result, sizeof result, "broker %u continues a second log with the other replicas",
             node);
    report_forcing(b, p, "forced-fork", result);
}

static void report_loss(struct sim_judges *b, wg_partition_id p, wg_index kept) {
    const struct judge_canon *canon = judge_canon(b, p);
    const struct judge_canon_entry *last = judge_canon_at(canon, kept);
    char result[128];
    int used = snprintf(result, sizeof result, "the committed entries %llu to %llu are lost",
                        (unsigned long long)kept + 1, (unsigned long long)judge_canon_last(canon));
    if (last != NULL) {
        snprintf(result + used, sizeof result - (size_t)used, ", with %lld records",
                 (long long)(canon->last_position - last->highest));
    }
    judge_discards_forced(b, p, last != NULL ? last->highest : canon->first_position - 1);
    report_forcing(b, p, "forced-loss", result);
}

static bool knows_of_forcing(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_configuration *stored = &judge_replica_membership(b, node, p)->stored;
    return stored->epoch == judge_membership(b, p)->epoch &&
           (!stored->is_forced ||
            judge_same_members(&stored->members, &judge_membership(b, p)->survivors));
}

/* The last committed entry that the replica has, synced or not. */
static wg_index last_committed_on(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    for (wg_index index = judge_cover(b, node, p);; index++) {
        const struct judge_canon_entry *entry = judge_canon_at(judge_canon(b, p), index + 1);
        const struct judge_mirror_frame *own = judge_mirror_at(judge_mirror(b, node, p), index + 1);
        if (entry == NULL || own == NULL || own->term != entry->term ||
            own->checksum != entry->checksum) {
            return index;
        }
    }
}

static void check_first_leader(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                               wg_term term) {
    judge_weigh(b, RULE_MEMBERSHIP_CHANGE);
    wg_index kept = last_committed_on(b, node, p);
    if (kept < judge_canon_last(judge_canon(b, p))) {
        report_loss(b, p, kept);
        return;
    }
    for (wg_node_id other = 0; other < b->broker_count; other++) {
        const struct judge_replica *replica = judge_replica(b, other, p);
        if (replica->role == WG_ROLE_LEADER && replica->term >= term &&
            !knows_of_forcing(b, other, p)) {
            report_fork(b, other, p);
        }
    }
}

/* These two run before the other checkers, which would blame the engine for the consequences. */
static void on_role(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_partition_id p = claim->partition;
    if (!judge_members_change(b) || claim->a != WG_ROLE_LEADER ||
        judge_membership(b, p)->epoch == 0) {
        return;
    }
    const struct judge_partition_membership *own = judge_membership(b, p);
    if (own->forced_from == 0 && knows_of_forcing(b, node, p)) {
        check_first_leader(b, node, p, claim->b);
    } else if (own->forced_from != 0 && !knows_of_forcing(b, node, p) &&
               claim->b >= own->forced_term) {
        report_fork(b, node, p);
    }
}

static void on_commit(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    wg_partition_id p = claim->partition;
    if (judge_members_change(b) && judge_membership(b, p)->forced_from != 0 &&
        claim->a >= judge_membership(b, p)->forced_from &&
        judge_replica(b, node, p)->role == WG_ROLE_LEADER && !knows_of_forcing(b, node, p)) {
        report_fork(b, node, p);
    }
}

/* --- cluster changes -------------------------------------------------------------------------- */

void sim_judges_change_accepted(struct sim_judges *judges, wg_time at, uint64_t id, bool is_forced,
                                const struct wg_partition_options *expected, uint32_t count) {
    judges->now = at;
    judges->membership.change = id;
    judges->membership.is_pending = true;
    judges->membership.is_forced = is_forced;
    for (wg_partition_id p = 1; p <= count; p++) {
        struct judge_partition_membership *own = judge_membership(judges, p);
        uint32_t before = sim_set_size(sim_voters(judge_members(judges, p)));
        own->expected = expected[p - 1];
        own->fewest_voters =
            before < own->expected.member_count ? before : own->expected.member_count;
    }
}

static void check_result(struct sim_judges *b, wg_partition_id p, const char *reason,
                         const char *source, const struct wg_partition_options *members) {
    const struct wg_partition_options *expected = &judge_membership(b, p)->expected;
    judge_weigh(b, RULE_MEMBERSHIP_CHANGE);
    if (!judge_same_members(members, expected)) {
        judge_violate(b, RULE_MEMBERSHIP_CHANGE, sim_reason(reason), SIM_BLAME_ENGINE, p, -1,
                      "cluster change %llu is completed, but %s has the members %s instead of %s",
                      (unsigned long long)b->membership.change, source,
                      judge_list_members(members).text, judge_list_members(expected).text);
    }
}

static void check_forced_is_stored(struct sim_judges *b, wg_partition_id p) {
    const struct judge_partition_membership *own = judge_membership(b, p);
    for (uint32_t i = 0; i < own->expected.member_count; i++) {
        wg_node_id node = own->expected.members[i];
        char source[32];
        snprintf(source, sizeof source, "the disk of broker %u", node);
        const struct judge_replica_membership *replica = judge_replica_membership(b, node, p);
        if (own->epoch == b->membership.change && replica->highest_epoch < own->epoch) {
            check_result(b, p, "forced-not-stored", source, &replica->stored.members);
        }
    }
}

void sim_judges_change_ended(struct sim_judges *judges, wg_time at, uint64_t id, bool is_completed,
                             const struct wg_partition_options *reported, uint32_t count) {
    if (!judges->membership.is_pending || id != judges->membership.change) {
        return;
    }
    judges->now = at;
    judges->membership.is_pending = false;
    for (wg_partition_id p = 1; p <= judges->partition_count; p++) {
        const struct wg_partition_options none = {0};
        struct judge_partition_membership *own = judge_membership(judges, p);
        if (!is_completed || own->expected.member_count == 0) {
            own->expected = none;
            continue;
        }
        check_result(judges, p, "log-differs", "the log", judge_members(judges, p));
        check_result(judges, p, "topology-differs", "the reported topology",
                     p <= count ? &reported[p - 1] : &none);
        if (judges->membership.is_forced) {
            check_forced_is_stored(judges, p);
        }
    }
}

const struct judge_rule judge_membership_change_rule = {
    .id = "membership-change",
    .demand =
        "Members change one at a time, by joint consensus. A replica joins and leaves as a "
        "learner, and gets its vote only after it has caught up. A partition never has fewer "
        "voters than the lower of its old and new replication factors. When a cluster change is "
        "completed, the log and the reported topology have the expected members, and every "
        "survivor has stored a forced configuration. Forcing loses no committed entry, and leaves "
        "only one log.",
    .scope =
        "Every configuration and cluster change. With the quirk `joiner-votes-at-once`, there are "
        "no learners. A run ends when forcing has lost or forked a log. The invariant liveness "
        "requires that a change completes, and that every disk then has its result.",
    .blame = "configuration, if a majority of the survivors need not overlap with one of the "
             "former voters; otherwise engine",
    .on = {.claim_before[WG_CLAIM_ROLE] = on_role,
           .claim_before[WG_CLAIM_COMMIT] = on_commit,
           .written = on_written,
           .new_entry = on_entry},
};
