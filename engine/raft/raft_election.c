/* Asking for leadership: election timers, pre-vote ("poll") and vote rounds of this replica (Raft
 * thesis 9.6 for pre-vote).
 *
 *   follower: ELECTION due, target > priority -> target - 1, wait again
 *             ELECTION due, target <= priority -> poll, POLL timer --won--> CANDIDATE
 *                                                   '--lost, POLL due--> timers as at the start
 *   candidate: round 1 --VOTE due--> round 2 (new term) --VOTE due--> FOLLOWER
 *              --majority--> LEADER     --majority against, higher term--> FOLLOWER
 *
 * So a replica with priority p polls for the first time (1 + target - p) election timeouts after
 * it last heard a leader. Invariants: every member answers once per round; an answer counts only
 * for the round it was asked in and for this replica's present term. */
#include "raft/raft_internal.h"

/* Who could not write when it led, or wanted to, waits until all others have had their chance: a
 * full or failing disk at the primary must not keep the partition without a leader. Several of them
 * keep their order, or they would poll all at once for ever. */
static uint32_t initial_target(const struct wg_raft *raft) {
    bool was_late = raft->late_term != 0 && raft->late_term == raft->meta.term;
    bool yields = (raft->unwell || was_late) && !raft->is_sole_voter &&
                  !raft_has_quirk(raft, WG_QUIRK_FAILING_LEADER_FIRST);
    return raft->partition.target_priority * (yields ? 2 : 1);
}

void raft_election_reset(struct wg_raft *raft) {
    WG_ASSERT(raft->env, raft->role == WG_ROLE_FOLLOWER);
    raft->election_target = initial_target(raft);
    raft_timer_cancel(raft, RAFT_TIMER_POLL);
    raft_timer_set(raft, RAFT_TIMER_ELECTION, raft->env->now + raft->options.election_timeout);
}

static void send_round(struct wg_raft *raft) {
    struct raft_last last = {0, 0};
    if (!raft_has_quirk(raft, WG_QUIRK_EMPTY_LOG_VOTES) || !wg_log_is_empty(raft->log)) {
        last = raft_last_with_snapshot(raft);
    } /* zeebe-8.6: 0, 0 if the log is empty, whatever the snapshot (1.5) */
    struct raft_vote_request content = {
        .id = raft->round.id, .last_index = last.index, .last_term = last.term};
    for (uint32_t i = 0; i < raft->peer_count; i++) {
        struct raft_vote_request *request =
            raft_vote_request_new(raft->env, raft->partition.id, raft->round.kind,
                                  raft->peers[i].node, &content);
        wg_emit_send(raft->env, &request->base);
    }
}

static void open_round(struct wg_raft *raft, enum wg_message_kind kind) {
    wg_time expires = raft->env->now + raft->options.request_timeout;
    raft->round = (struct raft_round){.open = true,
                                      .kind = kind,
                                      .id = {raft_next_request(raft), raft->meta.term},
                                      .expires = expires};
    raft_timer_set_earlier(raft, RAFT_TIMER_REQUEST, expires);
    send_round(raft);
}

/* The leader may have failed before it confirmed the entries that this replica already had. If its
 * log is the longest of the remaining majority, no other replica can win. */
static bool may_have_caught_up(const struct wg_raft *raft) {
    return !raft_has_quirk(raft, WG_QUIRK_UNREADY_NEVER_CAMPAIGNS) &&
           raft_last_with_snapshot(raft).index >= raft->first_commit;
}

void raft_on_election_timeout(struct wg_raft *raft) {
    WG_ASSERT(raft->env, raft->role == WG_ROLE_FOLLOWER);
    wg_time wait = raft->env->now + raft->options.election_timeout;
    if (!raft_may_campaign(raft)) {
        raft_election_reset(raft);
        return;
    }
    if (raft->priority < raft->election_target) {
        bool unwell = raft->election_target > raft->partition.target_priority;
        wg_met(raft->env, unwell ? WG_MET_UNWELL_YIELDS : WG_MET_ELECTION_YIELDS);
        raft->election_target--;
        raft_timer_set(raft, RAFT_TIMER_ELECTION, wait);
        return;
    }
    if (raft->is_sole_voter) {
        raft_become(raft, WG_ROLE_CANDIDATE);
        return;
    }
    raft_timer_set(raft, RAFT_TIMER_POLL, wait);
    /* 1.2: a replica that is still catching up never campaigns. */
    bool may_poll = raft->first_commit == 0 || raft->ready || may_have_caught_up(raft);
    if (may_poll && raft_mend_log(raft)) {
        raft->leader = WG_NODE_NONE;
        open_round(raft, WG_MSG_POLL_REQUEST);
    }
}

void raft_on_poll_timeout(struct wg_raft *raft) {
    raft->round.open = false;
    raft_election_reset(raft);
}

static wg_time random_deadline(struct wg_raft *raft) {
    wg_time timeout = raft->options.election_timeout;
    uint32_t bound = (uint32_t)(timeout / WG_MS);
    uint32_t jitter = raft->env->ops->choose(raft->env, raft->partition.id,
                                             WG_CHOOSE_ELECTION_JITTER, bound > 0 ? bound : 1);
    return raft->env->now + timeout + (wg_time)jitter * WG_MS;
}

static void run_vote_round(struct wg_raft *raft) {
    WG_ASSERT(raft->env, raft->role == WG_ROLE_CANDIDATE);
    raft->vote_rounds++;
    if (!raft_campaign(raft)) {
        return;
    }
    if (raft->is_sole_voter) {
        raft_become(raft, WG_ROLE_LEADER);
        return;
    }
    raft_timer_set(raft, RAFT_TIMER_VOTE, random_deadline(raft));
    open_round(raft, WG_MSG_VOTE_REQUEST);
}

void raft_candidate_start(struct wg_raft *raft) {
    raft->vote_rounds = 0;
    run_vote_round(raft);
}

void raft_on_vote_timeout(struct wg_raft *raft) {
    WG_ASSERT(raft->env, raft->role == WG_ROLE_CANDIDATE);
    if (raft->vote_rounds < 2) {
        wg_met(raft->env, WG_MET_VOTE_SECOND_ROUND);
        run_vote_round(raft);
    } else {
        wg_met(raft->env, WG_MET_VOTE_GIVEN_UP);
        raft_become(raft, WG_ROLE_FOLLOWER);
    }
}

static void end_poll(struct wg_raft *raft, bool won) {
    raft->round.open = false;
    /* A leader may have shown up meanwhile. */
    if (won && raft->leader == WG_NODE_NONE) {
        raft_become(raft, WG_ROLE_CANDIDATE);
    } else {
        wg_met(raft->env, won ? WG_MET_POLL_LEADER_CAME : WG_MET_POLL_LOST);
        raft_election_reset(raft);
    }
}

static void end_vote(struct wg_raft *raft, bool won) {
    /* A grant counts only in the present term, which the round was then run in. */
    WG_ASSERT(raft->env, !won || raft->round.id.term == raft->meta.term);
    if (!won) {
        wg_met(raft->env, WG_MET_VOTE_LOST);
    }
    raft->round.open = false;
    raft_become(raft, won ? WG_ROLE_LEADER : WG_ROLE_FOLLOWER);
    /* During a change, two replicas can have the same priority, and would split every vote. */
    if (raft->members_change && raft->role == WG_ROLE_FOLLOWER) {
        raft_timer_set(raft, RAFT_TIMER_ELECTION, random_deadline(raft));
    }
}

static bool has_at_least(uint32_t set, uint32_t count) {
    for (; set != 0 && count > 0; set &= set - 1) {
        count--;
    }
    return count == 0;
}

static bool is_granted(const struct raft_round *round, const struct raft_voters *voters) {
    return has_at_least(round->granted & voters->peers, voters->needed);
}

static bool is_rejected(const struct raft_round *round, const struct raft_voters *voters) {
    return voters->majority > 0 &&
           has_at_least(round->answered & ~round->granted & voters->peers, voters->majority);
}

static void count_answer(struct wg_raft *raft, uint32_t peer, bool granted) {
    struct raft_round *round = &raft->round;
    WG_ASSERT(raft->env, round->open && (round->answered & (1u << peer)) == 0);
    round->answered |= 1u << peer;
    round->granted |= granted ? 1U << peer : 0;
    bool won = is_granted(round, &raft->voters) && is_granted(round, &raft->old_voters);
    if (!won && !is_rejected(round, &raft->voters) && !is_rejected(round, &raft->old_voters)) {
        return;
    }
    if (round->kind == WG_MSG_POLL_REQUEST) {
        end_poll(raft, won);
    } else {
        end_vote(raft, won);
    }
}

static bool answers_round(const struct wg_raft *raft, const struct raft_response *response,
                          int peer) {
    const struct raft_round *round = &raft->round;
    enum wg_message_kind kind =
        round->kind == WG_MSG_POLL_REQUEST ? WG_MSG_POLL_RESPONSE : WG_MSG_VOTE_RESPONSE;
    return round->open && peer >= 0 && response->base.kind == (uint16_t)kind &&
           response->id.number == round->id.number && response->id.term == round->id.term &&
           (round->answered & (1u << peer)) == 0;
}

/* A candidate whose votes arrive after its round, as with a very slow disk, may never win. Its
 * requests still restart the others' election timers, so it must let them go first. */
static void note_late_vote(struct wg_raft *raft, const struct raft_response *response) {
    if (response->base.kind != WG_MSG_VOTE_RESPONSE || !response->accepted ||
        response->id.term != raft->meta.term || raft->leader != WG_NODE_NONE ||
        raft->env->now < raft->round.expires ||
        raft_has_quirk(raft, WG_QUIRK_FAILING_LEADER_FIRST)) {
        return;
    }
    /* Two slow candidates would end each other's terms, so one that is late again without a leader
     * in between yields until there is one. */
    if (raft->late_term < raft->meta.term && raft->late_term > raft_last_with_snapshot(raft).term) {
        raft->unwell = true;
    }
    raft->late_term = raft->meta.term;
    if (raft->role == WG_ROLE_FOLLOWER && !raft->round.open) {
        raft_election_reset(raft);
    }
}

__attribute__((noinline))
void raft_on_round_response(struct wg_raft *raft, const struct raft_response *response) {
    int peer = raft_peer_index(raft, response->base.from);
    if (!answers_round(raft, response, peer)) {
        note_late_vote(raft, response);
        return;
    }
    if (response->term > raft->meta.term) {
        if (!raft_set_term(raft, response->term)) {
            return;
        }
        if (raft->role == WG_ROLE_CANDIDATE) {
            raft_become(raft, WG_ROLE_FOLLOWER);
            return;
        }
        /* A poll in an outdated term is lost. Waiting for its end would make the lowest priority
         * poll exactly as often as a failing primary is elected, and so always one term behind. */
        if (!response->accepted) {
            end_poll(raft, false);
            return;
        }
    }
    bool granted = response->accepted && !response->failed && response->term == raft->meta.term;
    count_answer(raft, (uint32_t)peer, granted);
}

void raft_round_expire(struct wg_raft *raft) {
    uint64_t number = raft->round.id.number;
    for (uint32_t i = 0; i < raft->peer_count; i++) {
        bool waiting = raft->round.open && raft->round.id.number == number &&
                       raft->round.expires <= raft->env->now;
        if (waiting && (raft->round.answered & (1u << i)) == 0) {
            wg_met(raft->env, WG_MET_VOTE_UNANSWERED);
            count_answer(raft, i, false);
        }
    }
}
