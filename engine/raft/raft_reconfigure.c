/* Joining, leaving and forcing. The replica that changes repeats its request until its own stored
 * configuration shows the result, so no leader has to remember a change.
 *
 *   join:  no member -> learner -> (has caught up) -> voter
 *   leave: voter -> learner -> no member
 *
 * Each arrow is one joint consensus: an entry with the old and the new members, and when that is
 * committed, one with only the new. A request counts only if its sender has the leader's
 * configuration, which makes late and repeated ones harmless. Forcing needs no leader. */
#include "raft/raft_internal.h"

static void send_message(struct wg_raft *raft, enum wg_message_kind kind, wg_node_id to,
                         const struct raft_reconfigure_message *request) {
    struct raft_reconfigure_message content = {.id = {request->id.number, raft->meta.term},
                                               .kind = request->kind,
                                               .membership = raft->members.stored};
    wg_emit_send(raft->env,
                 &raft_reconfigure_new(raft->env, raft->partition.id, kind, to, &content)->base);
}

/* A configuration from outside the log ends a leadership. */
static bool accept_membership(struct wg_raft *raft, const struct wg_membership *membership) {
    if (!membership_is_newer(membership, &raft->members.stored)) {
        return true;
    }
    if (!raft_members_store(raft, membership)) {
        return false;
    }
    if (membership->is_forced) {
        wg_met(raft->env, WG_MET_MEMBERS_FORCED);
    }
    raft_become(raft, WG_ROLE_FOLLOWER);
    return true;
}

/* --- the leader ------------------------------------------------------------------------------- */

/* Whether it has committed an entry of its term, and its latest configuration. */
static bool may_reconfigure(const struct wg_raft *raft) {
    const struct wg_membership *latest = &raft->members.latest;
    return raft->role == WG_ROLE_LEADER && raft->leader_announced &&
           (latest->index == raft->members.stored.index ||
            (raft->members.stored.is_forced && latest->term != raft->meta.term));
}

static bool is_transitional(const struct wg_membership *membership) {
    return membership_is_joint(membership) || membership->is_forced;
}

/* Under load a follower is always a little behind. */
static bool has_caught_up(const struct wg_raft *raft, wg_node_id node) {
    int at = raft_peer_index(raft, node);
    wg_index match = at < 0 ? 0 : raft->peers[at].match;
    return match >= raft->members.stored.index &&
           match + raft->options.prefer_snapshot_threshold >= raft->applicant.commit;
}

static enum member_type next_type(const struct wg_raft *raft, wg_node_id node, bool joins) {
    enum member_type type = membership_type(&raft->members.stored, node);
    if (raft_has_quirk(raft, WG_QUIRK_JOINER_VOTES_AT_ONCE)) {
        return joins ? MEMBER_VOTER : MEMBER_NONE;
    }
    if (!joins) {
        return type == MEMBER_VOTER ? MEMBER_LEARNER : MEMBER_NONE;
    }
    if (type == MEMBER_LEARNER && has_caught_up(raft, node)) {
        wg_met(raft->env, WG_MET_LEARNER_PROMOTED);
        return MEMBER_VOTER;
    }
    return type == MEMBER_NONE ? MEMBER_LEARNER : type;
}

/* Whether a voter is silent, so that with one more voter, no majority forms without the joiner. */
static bool would_need_joiner(const struct wg_raft *raft) {
    uint32_t voters = 1, responding = 1;
    for (uint32_t i = 0; i < raft->peer_count; i++) {
        bool votes = (raft->voters.peers >> i & 1) != 0;
        voters += votes;
        responding += votes && raft->peers[i].failures == 0;
    }
    return responding < voters && 2 * responding <= voters + 1;
}

static void begin_reconfiguration(struct wg_raft *raft, wg_node_id node, bool joins) {
    const struct wg_membership *stored = &raft->members.stored;
    bool fits = stored->count < WG_MAX_MEMBERS || membership_bit(stored, node) != 0;
    if (!may_reconfigure(raft) || is_transitional(stored) || !fits) {
        return;
    }
    if (joins && membership_type(stored, node) != MEMBER_VOTER && would_need_joiner(raft)) {
        wg_quirk_reached(raft->env, WG_QUIRK_JOINER_VOTES_AT_ONCE);
    }
    enum member_type type = next_type(raft, node, joins);
    struct wg_membership joint = membership_begin_change(stored, node, type);
    if (type != membership_type(stored, node) && joint.voters != 0) {
        raft_append_membership(raft, &joint);
    }
}

void raft_end_reconfiguration(struct wg_raft *raft) {
    const struct wg_membership *stored = &raft->members.stored;
    if (!may_reconfigure(raft) || !is_transitional(stored)) {
        return;
    }
    if (membership_is_joint(stored) && stored->term < raft->meta.term) {
        wg_met(raft->env, WG_MET_JOINT_INHERITED);
    }
    struct wg_membership next = membership_end_change(stored);
    raft_append_membership(raft, &next);
}

/* Whether a quorum has answered requests that were sent since then. A leader that has been replaced
 * unnoticed must not respond with its outdated configuration. */
static bool has_led_since(const struct wg_raft *raft, wg_time since) {
    wg_time times[WG_MAX_MEMBERS] = {0};
    for (uint32_t i = 0; i < raft->peer_count; i++) {
        times[i] = raft->peers[i].answered_sent_at;
    }
    return raft->leader_announced && raft_quorum_value(raft, times, raft->env->now) >= since;
}

static void on_application(struct wg_raft *raft, const struct raft_reconfigure_message *request) {
    struct raft_applicant *applicant = &raft->applicant;
    wg_node_id node = request->base.from;
    if (applicant->node != node || applicant->number != request->id.number) {
        *applicant =
            (struct raft_applicant){node, request->id.number, raft->env->now, raft->commit};
    }
    if (!has_led_since(raft, applicant->since)) {
        return;
    }
    send_message(raft, WG_MSG_RECONFIGURE_RESPONSE, node, request);
    if (!membership_is_newer(&raft->members.stored, &request->membership)) {
        begin_reconfiguration(raft, node, request->kind == WG_REPLICA_JOIN);
    }
    applicant->commit = raft->commit;
}

__attribute__((noinline))
void raft_on_reconfigure_request(struct wg_raft *raft,
                                 const struct raft_reconfigure_message *request) {
    if (request->kind == WG_REPLICA_FORCE) {
        if (accept_membership(raft, &request->membership)) {
            send_message(raft, WG_MSG_RECONFIGURE_RESPONSE, request->base.from, request);
        }
    } else if (raft->role == WG_ROLE_LEADER) {
        on_application(raft, request);
    }
}

/* --- the replica that asks -------------------------------------------------------------------- */

static bool force_own_membership(struct wg_raft *raft) {
    struct wg_membership forced = membership_of(&raft->change.wanted.members);
    forced.epoch = raft->change.wanted.id;
    forced.is_forced = true;
    if (!accept_membership(raft, &forced)) {
        return false;
    }
    raft->change.confirmed |= membership_bit(&forced, raft->env->node);
    return true;
}

__attribute__((noinline))
void raft_request_change(struct wg_raft *raft) {
    struct raft_change *change = &raft->change;
    const struct wg_partition_options *members = &change->wanted.members;
    struct raft_reconfigure_message request = {.id.number = change->number,
                                               .kind = change->wanted.kind};
    raft_timer_set(raft, RAFT_TIMER_CHANGE, raft->env->now + raft->options.heartbeat_interval);
    if (request.kind == WG_REPLICA_FORCE) {
        if (!force_own_membership(raft)) {
            return;
        }
    } else if (raft->role == WG_ROLE_LEADER) {
        change->has_response |= raft->leader_announced;
        begin_reconfiguration(raft, raft->env->node, request.kind == WG_REPLICA_JOIN);
        return;
    }
    for (uint32_t i = 0; i < members->member_count; i++) {
        if (members->members[i] != raft->env->node && (change->confirmed >> i & 1) == 0) {
            send_message(raft, WG_MSG_RECONFIGURE_REQUEST, members->members[i], &request);
        }
    }
}

__attribute__((noinline))
void raft_on_reconfigure_response(struct wg_raft *raft,
                                  const struct raft_reconfigure_message *response) {
    struct raft_change *change = &raft->change;
    if (response->id.number != change->number) {
        return;
    }
    if (response->kind == WG_REPLICA_FORCE) {
        struct wg_membership forced = membership_of(&change->wanted.members);
        change->confirmed |= membership_bit(&forced, response->base.from);
    } else if (raft->role == WG_ROLE_FOLLOWER &&
               raft_adopt(raft, response->id.term, WG_NODE_NONE) != RAFT_NOT_STORED) {
        change->has_response |= accept_membership(raft, &response->membership);
    }
}

static bool is_complete(const struct wg_raft *raft) {
    const struct raft_change *change = &raft->change;
    const struct wg_membership *stored = &raft->members.stored;
    enum member_type type = membership_type(stored, raft->env->node);
    bool is_final = stored->count > 0 && !membership_is_joint(stored);
    switch (change->wanted.kind) {
    case WG_REPLICA_JOIN:
        return is_final && type == MEMBER_VOTER && change->has_response;
    case WG_REPLICA_LEAVE:
        return is_final && type == MEMBER_NONE;
    case WG_REPLICA_FORCE:
        return change->confirmed == (1U << change->wanted.members.member_count) - 1;
    case WG_REPLICA_OPEN:
    case WG_REPLICA_REMOVE:
        break;
    }
    return true;
}

__attribute__((noinline))
void raft_continue_changes(struct wg_raft *raft) {
    if (raft->role == WG_ROLE_INACTIVE) {
        return;
    }
    raft_members_update(raft);
    if (may_reconfigure(raft) && is_transitional(&raft->members.stored)) {
        wg_emit_post(raft->env, raft->partition.id, WG_ACTOR_RAFT, WG_POST_RECONFIGURE, true, 0, 0,
                     NULL);
    } else if (raft->role == WG_ROLE_LEADER && !raft_may_campaign(raft)) {
        wg_met(raft->env, WG_MET_LEADER_LEAVES);
        raft_become(raft, WG_ROLE_FOLLOWER);
    }
    if (raft->change.number != 0 && is_complete(raft)) {
        raft->change.number = 0;
        raft_timer_cancel(raft, RAFT_TIMER_CHANGE);
        wg_emit_post(raft->env, raft->partition.id, WG_ACTOR_PARTITION, WG_POST_REPLICA_CHANGED,
                     false, raft->change.wanted.id, raft->change.wanted.kind, NULL);
    }
}

void wg_raft_change(struct wg_raft *raft, const struct wg_replica_change *change) {
    WG_ASSERT(raft->env, raft->members_change && change->kind != WG_REPLICA_REMOVE);
    raft_take_priority(raft, &change->members);
    raft->change = (struct raft_change){.wanted = *change, .number = raft_next_request(raft)};
    if (raft->role != WG_ROLE_INACTIVE && change->kind != WG_REPLICA_OPEN) {
        raft_request_change(raft);
    }
    raft_continue_changes(raft);
}
