/* Checker snapshot-progress: every replica keeps taking snapshots. Unlike retention, this needs no
 * calm cluster and no log of several segments.
 *
 * Why a correct engine passes: the snapshot director runs once per period from its installation.
 * A run persists a snapshot if the processed position has advanced, unless the disk fails or an
 * exporter has gone back before the last snapshot's entry. On a leader it first waits until what
 * has been written is committed.
 * Evidence: claims PROCESSED, SNAPSHOT, TRANSITION and COMMIT; disk errors; the logs on the disks.
 * Memory: 32 bytes per replica. */
#include "sim/judges/rule.h"

#define SLACK (10 * WG_SECOND)

struct schedule {
    wg_time since;     /* it has had something new to snapshot since then */
    wg_index awaited;  /* of an overdue leader: the end of its log at that time; 0 = not overdue */
    wg_time committed; /* when that was found to be committed; 0 = not yet */
};

static struct schedule *schedule_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    return judge_state(b, RULE_SNAPSHOT_PROGRESS, judge_replica_number(b, node, p));
}

/* A snapshot taken now would have a lower index than the latest one, and be discarded. An exporter
 * that is missing from the broker's configuration counts too, while the log is held for it. */
static bool is_exporter_behind(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_snapshot *snapshot = &judge_replica(b, node, p)->snapshot;
    const struct judge_canon_entry *entry =
        snapshot->valid ? judge_canon_at(judge_canon(b, p), snapshot->index) : NULL;
    for (uint32_t e = 0; e < b->exporter_count && entry != NULL; e++) {
        wg_position stored = judge_ledger(b, p, e)->slots[node].stored;
        if (stored > 0 && stored <= entry->highest && judge_enabled_has_position(b, node, p, e)) {
            return true;
        }
    }
    return false;
}

static bool has_news(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    return judge_services_fit(b, node, p) && !judge_life(b, node, p)->receiving &&
           !judge_is_stopping(b, node) &&
           replica->processed > (replica->snapshot.valid ? replica->snapshot.processed : 0) &&
           !is_exporter_behind(b, node, p);
}

static bool waits_for_commit(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                             struct schedule *schedule) {
    const struct judge_replica *replica = judge_replica(b, node, p);
    if (replica->role != WG_ROLE_LEADER) {
        return false;
    }
    if (schedule->awaited == 0) {
        schedule->awaited = judge_mirror_last(judge_mirror(b, node, p));
    }
    if (schedule->committed == 0 && replica->commit >= schedule->awaited) {
        schedule->committed = b->now;
    }
    return schedule->committed == 0 || b->now - schedule->committed < SLACK;
}

static void look_at(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct schedule *schedule = schedule_of(b, node, p);
    if (!has_news(b, node, p)) {
        *schedule = (struct schedule){.since = b->now};
        return;
    }
    judge_weigh(b, RULE_SNAPSHOT_PROGRESS);
    wg_time waited = b->now - schedule->since;
    if (waited <= b->setup->snapshot_period + SLACK || waits_for_commit(b, node, p, schedule)) {
        return;
    }
    const struct judge_replica *replica = judge_replica(b, node, p);
    bool is_reported = judge_violate(
        b, RULE_SNAPSHOT_PROGRESS,
        JUDGE_WHERE(sim_reason_position("snapshot-not-taken", replica->processed),
                    judge_at_replica(node, p), schedule->since + 1,
                    .except = replica->role == WG_ROLE_LEADER ? 0 : SIM_BY(QUIRK)),
        SIM_BLAME_ENGINE, p, -1,
        "broker %u has taken no snapshot for %lld s, although its disk is healthy, the "
        "period is %lld s, and it has processed command %lld, which no snapshot covers",
        node, (long long)(waited / WG_SECOND), (long long)(b->setup->snapshot_period / WG_SECOND),
        (long long)replica->processed);
    *schedule = (struct schedule){.since = is_reported ? b->now : b->causes.excused_until};
}

static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count && !b->shares_directory; p++) {
        for (wg_node_id node = 0; node < b->broker_count; node++) {
            if (judge_seat(b, p, node) != 0) { /* a joiner runs before it is a member */
                look_at(b, node, p);
            }
        }
    }
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    *schedule_of(b, node, claim->partition) = (struct schedule){.since = b->now};
}

const struct judge_rule judge_snapshot_progress_rule = {
    .id = "snapshot-progress",
    .demand =
        "A replica that has processed or replayed a command takes a snapshot within one snapshot "
        "period and 10 s.",
    .scope =
        "Every replica, even while there are faults elsewhere. The period begins again when its "
        "role changes, its disk fails or rejects a write, its broker is slow, or an exporter is "
        "behind its latest snapshot. A leader may wait until its log is committed.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct schedule),
    .on = {.claim[WG_CLAIM_SNAPSHOT] = on_claim,
           .claim[WG_CLAIM_TRANSITION] = on_claim,
           .tick = on_tick},
};
