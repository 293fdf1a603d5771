/* The leader's appender: what goes to which follower and when, and what its answers mean
 * (Zeebe: LeaderAppender).
 *
 * Invariants: at most max_appends_per_follower appends and one install are in flight per follower;
 * an answer is looked at once; entries sent follow the previous entry named in the request; a
 * failing follower gets empty appends only. A leader that has not heard a quorum for two election
 * timeouts steps down at the next failure. */
#include "raft/raft_internal.h"

/* A follower with a full disk rejects the same entries again and again. After this many such
 * rejections, the next attempt waits for a heartbeat or a new entry. */
#define REJECTIONS_BEFORE_PAUSE 10u

/* What the entries sent next follow. Moves `next` up if the entries before it are gone here and the
 * follower is known to have the snapshot that replaced them. */
static struct raft_last previous_of(const struct wg_raft *raft, const struct raft_progress *peer) {
    wg_index current = peer->next - 1;
    const struct wg_log_entry *entry = wg_log_entry(raft->log, current);
    if (entry != NULL) {
        return (struct raft_last){current, entry->term};
    }
    const struct wg_snapshot_id *snapshot = wg_snapshots_latest(raft->snapshots);
    bool from_start = current == 0 && wg_log_first_index(raft->log) == 1;
    if (from_start || snapshot == NULL) {
        return (struct raft_last){0, 0};
    }
    return (struct raft_last){snapshot->index, snapshot->term};
}

/* Entries from `first` on, until the batch has max_append_batch_bytes; the crossing one included,
 * so that every entry fits somewhere. */
static uint32_t count_fitting(const struct wg_raft *raft, wg_index first) {
    wg_index next = first, last = wg_log_last_index(raft->log);
    int64_t room = raft->options.max_append_batch_bytes;
    while (next >= wg_log_first_index(raft->log) && next <= last) {
        struct wg_log_span span = wg_log_span(raft->log, next, last + 1 - next);
        for (const struct wg_log_entry *entry = span.first; entry < span.end; entry++) {
            room -= entry->frame->len;
            if (room <= 0) {
                return (uint32_t)(entry->index + 1 - first);
            }
        }
        next += (uint64_t)(span.end - span.first);
    }
    return (uint32_t)(next - first);
}

/* Of those, the ones before the first that cannot be read: *ret_status is why. */
static uint32_t count_batch(const struct wg_raft *raft, wg_index first, wg_status *ret_status) {
    uint32_t count = count_fitting(raft, first);
    bool suspect = wg_log_is_suspect(raft->log);
    *ret_status = WG_OK;
    for (uint32_t i = 0; suspect && i < count; i++) {
        if ((*ret_status = wg_log_check(raft->log, first + i)) != WG_OK) {
            return i;
        }
    }
    return count;
}

/* Whether it was sent: this replica leads no more if it cannot read what it must send. */
__attribute__((noinline))
static bool send_append(struct wg_raft *raft, struct raft_progress *peer, bool with_entries) {
    struct raft_last previous = previous_of(raft, peer);
    uint32_t count = 0;
    if (with_entries) {
        wg_status status;
        peer->next = previous.index + 1;
        count = count_batch(raft, peer->next, &status);
        if (count == 0) {
            WG_ASSERT(raft->env, status != WG_OK);
            raft_storage_failed(raft, status);
            return false;
        }
    }
    struct raft_append_request content = {
        .id = {raft_next_request(raft), raft->meta.term},
        .prev_index = previous.index,
        .prev_term = previous.term,
        .commit = raft->commit,
        .count = count};
    struct raft_append_request *request = raft_append_request_new(
        raft->env, raft->partition.id, peer->node, &content, raft->log, peer->next);
    peer->next += content.count;
    raft_progress_sent(peer, content.id.number, raft->env->now);
    raft_timer_set_earlier(raft, RAFT_TIMER_REQUEST,
                           raft->env->now + raft->options.request_timeout);
    wg_emit_send(raft->env, &request->base);
    return true;
}

static void send_heartbeat(struct wg_raft *raft, struct raft_progress *peer) {
    if (peer->in_flight_count == 0) {
        (void)send_append(raft, peer, false);
    }
}

static bool has_more(const struct wg_raft *raft, const struct raft_progress *peer) {
    return peer->next <= wg_log_last_index(raft->log);
}

static inline __attribute__((always_inline)) void replicate(struct wg_raft *raft,
                                                            struct raft_progress *peer) {
    WG_ASSERT(raft->env, raft->role == WG_ROLE_LEADER);
    WG_ASSERT(raft->env, peer->next >= 1);
    if (peer->failures >= RAFT_BACKOFF_FAILURES) {
        wg_met(raft->env, WG_MET_FOLLOWER_BACKED_OFF);
        send_heartbeat(raft, peer);
        return;
    }
    if (!peer->configured) {
        if (!peer->configuring) {
            raft_send_configure(raft, peer);
        } else {
            send_heartbeat(raft, peer);
        }
        return;
    }
    if (raft_needs_snapshot(raft, peer)) {
        raft_send_snapshot(raft, peer);
        if (raft_snapshot_must_wait(raft, peer)) {
            send_heartbeat(raft, peer); /* or it would campaign against a leader that lives */
        }
        return;
    }
    peer->snapshot_unreadable = false;
    if (peer->failures > 0 || !has_more(raft, peer)) {
        send_heartbeat(raft, peer);
        return;
    }
    while (has_more(raft, peer) &&
           raft_progress_can_append(peer, raft->options.max_appends_per_follower,
                                    raft->env->now) &&
           send_append(raft, peer, true)) {
    }
}

void raft_replicate(struct wg_raft *raft, struct raft_progress *peer) { replicate(raft, peer); }

void raft_replicate_all(struct wg_raft *raft) {
    for (uint32_t i = 0; i < raft->peer_count && raft->role == WG_ROLE_LEADER; i++) {
        replicate(raft, &raft->peers[i]);
    }
}

void raft_on_heartbeat(struct wg_raft *raft) {
    WG_ASSERT(raft->env, raft->role == WG_ROLE_LEADER);
    raft_timer_set(raft, RAFT_TIMER_HEARTBEAT,
                   raft->env->now + raft->options.heartbeat_interval);
    raft_replicate_all(raft);
}

void raft_attempt_succeeded(struct wg_raft *raft, struct raft_progress *peer) {
    peer->failures = 0;
    peer->response_time = raft->env->now;
}

/* When a quorum, this leader included, was last heard. */
static wg_time quorum_response_time(const struct wg_raft *raft) {
    wg_time times[WG_MAX_MEMBERS] = {0};
    for (uint32_t i = 0; i < raft->peer_count; i++) {
        times[i] = raft->peers[i].response_time;
    }
    return raft_quorum_value(raft, times, raft->env->now);
}

void raft_attempt_failed(struct wg_raft *raft, struct raft_progress *peer) {
    WG_ASSERT(raft->env, raft->role == WG_ROLE_LEADER);
    peer->failures++;
    if (peer->failures < raft->options.min_step_down_failures) {
        return;
    }
    wg_time heard = quorum_response_time(raft);
    if (heard < raft->leader_since) {
        heard = raft->leader_since;
    }
    if (raft->env->now - heard > 2 * raft->options.election_timeout) {
        wg_met(raft->env, WG_MET_LEADER_LOST_QUORUM);
        raft_become(raft, WG_ROLE_FOLLOWER);
    }
}

static void on_appended(struct wg_raft *raft, struct raft_progress *peer, wg_index index) {
    WG_ASSERT(raft->env, index <= wg_log_last_index(raft->log));
    peer->append_succeeded = true;
    peer->match = index;
    if (peer->next <= index) {
        peer->next = index + 1;
    }
    raft_leader_commit(raft);
}

static void on_refused(struct wg_raft *raft, struct raft_progress *peer,
                       const struct raft_response *response) {
    wg_index last = wg_log_last_index(raft->log);
    peer->append_succeeded = false;
    if (peer->match > response->last_index) {
        peer->match = response->last_index;
    }
    peer->next = (response->last_index < last ? response->last_index : last) + 1;
    peer->snapshot_index = response->snapshot_index;
}

static void count_rejections(struct raft_progress *peer, const struct raft_response *response) {
    if (response->accepted) {
        peer->append_rejections = 0;
        return;
    }
    bool is_repeated = peer->rejected_after == response->last_index;
    peer->append_rejections = is_repeated ? peer->append_rejections + 1 : 1;
    peer->rejected_after = response->last_index;
}

void raft_on_append_response(struct wg_raft *raft, const struct raft_response *response) {
    int at = raft_peer_index(raft, response->base.from);
    if (raft->role != WG_ROLE_LEADER || response->id.term != raft->meta.term || at < 0) {
        return;
    }
    struct raft_progress *peer = &raft->peers[at];
    if (!raft_progress_answered(peer, response->id.number, raft->env->now)) {
        wg_met(raft->env, WG_MET_APPEND_LATE_ANSWER);
        return; /* timed out before, or a second answer */
    }
    if (response->term > raft->meta.term) {
        if (raft_set_term(raft, response->term)) {
            raft_become(raft, WG_ROLE_FOLLOWER);
        }
        return;
    }
    if (response->failed) {
        peer->append_succeeded = false;
        raft_attempt_failed(raft, peer);
        return;
    }
    raft_attempt_succeeded(raft, peer);
    if (response->accepted) {
        on_appended(raft, peer, response->last_index);
    } else {
        on_refused(raft, peer, response);
    }
    count_rejections(peer, response);
    if (raft->members_change && response->membership_index < raft->members.stored.index) {
        peer->configured = false; /* it has lost its disk */
    }
    /* What cannot be read now waits for the next beat; nothing goes before the configuration. */
    if (raft->role == WG_ROLE_LEADER && has_more(raft, peer) && peer->configured &&
        peer->append_rejections < REJECTIONS_BEFORE_PAUSE && !raft_snapshot_must_wait(raft, peer)) {
        raft_replicate(raft, peer);
    }
}

static void expire_peer(struct wg_raft *raft, struct raft_progress *peer) {
    wg_time now = raft->env->now;
    uint32_t expired = raft_progress_expire(peer, now - raft->options.request_timeout);
    if (expired > 0) {
        wg_met(raft->env, WG_MET_APPEND_TIMED_OUT);
        peer->append_succeeded = false;
    }
    if (peer->installing &&
        peer->install.sent_at + raft->options.snapshot_request_timeout <= now) {
        peer->installing = false; /* the same chunk is sent again (1.9) */
        wg_met(raft->env, WG_MET_INSTALL_TIMED_OUT);
        expired++;
    }
    if (peer->configuring && peer->configure.sent_at + raft->options.request_timeout <= now) {
        peer->configuring = false;
        expired++;
    }
    for (; expired > 0 && raft->role == WG_ROLE_LEADER; expired--) {
        raft_attempt_failed(raft, peer);
    }
}

static wg_time peer_deadline(const struct wg_raft *raft, const struct raft_progress *peer) {
    wg_time deadline = WG_TIME_NEVER;
    if (peer->in_flight_count > 0) {
        deadline = peer->in_flight[0].sent_at + raft->options.request_timeout;
    }
    if (peer->installing) {
        wg_time install = peer->install.sent_at + raft->options.snapshot_request_timeout;
        deadline = install < deadline ? install : deadline;
    }
    if (peer->configuring) {
        wg_time configure = peer->configure.sent_at + raft->options.request_timeout;
        deadline = configure < deadline ? configure : deadline;
    }
    return deadline;
}

static void expire_peers(struct wg_raft *raft) {
    for (uint32_t i = 0; i < raft->peer_count && raft->role == WG_ROLE_LEADER; i++) {
        expire_peer(raft, &raft->peers[i]);
    }
    for (uint32_t i = 0; i < raft->peer_count && raft->role == WG_ROLE_LEADER; i++) {
        wg_time deadline = peer_deadline(raft, &raft->peers[i]);
        if (deadline != WG_TIME_NEVER) {
            raft_timer_set_earlier(raft, RAFT_TIMER_REQUEST, deadline);
        }
    }
}

void raft_on_request_timeout(struct wg_raft *raft) {
    if (raft->role == WG_ROLE_LEADER) {
        expire_peers(raft);
        return;
    }
    if (!raft->round.open) {
        return;
    }
    if (raft->round.expires <= raft->env->now) {
        raft_round_expire(raft); /* with two members the round may stay open, undecided */
    } else {
        raft_timer_set_earlier(raft, RAFT_TIMER_REQUEST, raft->round.expires);
    }
}
