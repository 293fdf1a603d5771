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

wg_time judge_pace_late(const struct sim_judges *b, wg_partition_id p) {
    return b->paces[p - 1].late_at;
}

bool judge_pace_lags(const struct sim_judges *b, wg_partition_id p) {
    const struct judge_pace *pace = &b->paces[p - 1];
    return pace->late_at != 0 && b->now - pace->late_at <= LAGS_FOR &&
           b->now - pace->last_commit <= JUDGE_PACE_LATE;
}

bool judge_pace_kept_up(const struct sim_judges *b, wg_partition_id p, wg_time since) {
    const struct judge_pace *pace = &b->paces[p - 1];
    return pace->late_at <= since && pace->backlog_at <= since;
}

static void watch_queue(struct sim_judges *b, struct judge_pace *pace,
                        const struct judge_entry *entry) {
    if (pace->queued != 0 && b->now - pace->queued_since > JUDGE_PACE_LATE) {
        pace->backlog_at = b->now;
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
    pace->last_commit = b->now;
    pace->last_followup = source >= 0 ? b->now : pace->last_followup;
    if (pace->watched != 0 && b->now - pace->watched_since > JUDGE_PACE_LATE) {
        pace->late_at = b->now;
    }
    if (pace->followed >= pace->watched) {
        pace->watched = pace->latest > pace->followed ? pace->latest : 0;
        pace->watched_since = pace->latest_since;
    }
    watch_queue(b, pace, entry);
}
