/* How far commits are behind what is written (see commit_lag.h). */
#include "sim/judges/models/commit_lag.h"

#include "sim/base/memory.h"
#include "sim/judges/models/models.h"

#include <stdlib.h>

#define LAGS_FOR (10 * WG_SECOND) /* after it was last found late */

void judge_pace_init(struct sim_judges *b) {
    b->paces = sim_must_zeros(b->setup->partition_count * sizeof *b->paces);
}

void judge_pace_free(struct sim_judges *b) { free(b->paces); }

bool sim_judges_commits_lag(const struct sim_judges *judges, wg_partition_id partition) {
    struct judge_place place = judge_at_replica(WG_NODE_NONE, partition);
    return judge_disturbed(judges, place, SIM_BY(COMMIT_LAG)).until >= judges->now - LAGS_FOR &&
           judges->now - judges->paces[partition - 1].last_commit <= JUDGE_PACE_LATE;
}

bool judge_pace_is_stuck(const struct sim_judges *b, wg_partition_id p) {
    return judge_canon(b, p)->candidates.count > 0 &&
           b->paces[p - 1].last_commit <= b->now - JUDGE_PACE_LATE;
}

bool judge_limits_writes(const struct sim_judges *b, wg_node_id node) {
    return b->setup->write_limit.enabled != 0 || b->brokers[node].write_limit.since_ms != 0;
}

bool judge_is_throttled(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_limits_writes(b, node) &&
           (b->causes.sink_faults > 0 || !judge_exporting_moves(b, node, p));
}

void judge_pace_look(struct sim_judges *b, wg_partition_id p) {
    struct judge_pace *pace = &b->paces[p - 1];
    if (b->now < pace->next_look || b->goes_back) {
        return;
    }
    for (uint32_t i = 0; i < judge_members(b, p)->member_count; i++) {
        wg_node_id node = judge_members(b, p)->members[i];
        if (judge_replica(b, node, p)->commit < pace->looked_at &&
            judge_cover(b, node, p) < pace->looked_at) {
            sim_judges_hit(b, node, p, SIM_CAUSE_BEHIND, b->now);
        }
        if (judge_is_throttled(b, node, p)) {
            sim_judges_hit(b, node, p, SIM_CAUSE_THROTTLED, b->now);
        }
    }
    pace->next_look = b->now + WG_SECOND;
    pace->looked_at = judge_canon_last(judge_canon(b, p));
}

/* A batch reaches the disk when Raft has time for it, and those before it may be committed by then,
 * always where there is one replica. Its timestamp tells in which millisecond it was admitted.
 * A burst of new commands can fill the log within one, so they count from its start. Follow-ups do
 * not: they often come just after the commit of their command, which would look like waiting. */
static bool took_last_place(const struct sim_judges *b, wg_node_id node,
                            const struct judge_pace *pace, const struct judge_entry *entry) {
    uint32_t limit = b->setup->append_limit;
    if (entry->count == 0 || limit > JUDGE_PACE_COMMITS) {
        return false;
    }
    wg_time admitted = judge_dated(b, node, entry->records[0].timestamp_ms);
    admitted -= entry->records[0].source < 0 ? b->now % WG_MS : 0;
    return pace->committed_at[(entry->index + 1 - limit) % JUDGE_PACE_COMMITS] > admitted;
}

void judge_pace_written(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                        const struct judge_entry *entry) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    if (replica->role == WG_ROLE_LEADER &&
        (entry->index >= replica->commit + b->setup->append_limit ||
         took_last_place(b, node, &b->paces[p - 1], entry))) {
        sim_judges_hit(b, WG_NODE_NONE, p, SIM_CAUSE_LOG_FULL, b->now);
        b->paces[p - 1].full_at = b->now;
    }
}

static void watch_queue(struct sim_judges *b, wg_partition_id p, struct judge_pace *pace,
                        const struct judge_entry *entry) {
    if (pace->queued != 0 && b->now - pace->queued_since > JUDGE_PACE_LATE) {
        sim_judges_hit(b, WG_NODE_NONE, p, SIM_CAUSE_BACKLOG, b->now);
    }
    pace->queued = pace->queued > pace->followed ? pace->queued : 0;
    if (pace->queued == 0 && entry->count > 0 && entry->records[0].record_type == WG_COMMAND &&
        entry->records[0].request_id != UINT64_MAX) {
        pace->queued = entry->records[0].position;
        pace->queued_since = b->now;
    }
}

void judge_pace_processed(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    (void)node;
    struct judge_pace *pace = &b->paces[claim->partition - 1];
    bool replayed = claim->c != 0;
    if (replayed) {
        return;
    }
    pace->latest = (wg_position)claim->a;
    pace->latest_since = b->now;
    if (pace->watched == 0) {
        pace->watched = pace->latest;
        pace->watched_since = b->now;
    }
}

void judge_pace_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    struct judge_pace *pace = &b->paces[p - 1];
    wg_position source = entry->count == 0 ? WG_POSITION_NONE : entry->records[0].source;
    pace->followed = source > pace->followed ? source : pace->followed;
    pace->last_commit = pace->committed_at[entry->index % JUDGE_PACE_COMMITS] = b->now;
    pace->last_followup = source >= 0 ? b->now : pace->last_followup;
    if (pace->watched != 0 && b->now - pace->watched_since > JUDGE_PACE_LATE) {
        sim_judges_hit(b, WG_NODE_NONE, p, SIM_CAUSE_COMMIT_LAG, b->now);
    }
    if (pace->followed >= pace->watched) {
        pace->watched = pace->latest > pace->followed ? pace->latest : 0;
        pace->watched_since = pace->latest_since;
    }
    watch_queue(b, p, pace, entry);
    judge_pace_look(b, p);
}
