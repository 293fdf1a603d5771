/* Judge compaction: the rule at the end says what it demands.
 *
 * In detail: removals of the first segments while the broker runs. A log that is reset for a
 * received snapshot loses its end, not its start, and is not compaction.
 * Sound: the bound is the lowest index of all available snapshots, and that entry lies before the
 * one that holds min(processed, exported); whole segments below it go. A snapshot with an exporter
 * that has taken nothing yet (enabled again, say) keeps the index of the one before, by which the
 * log may still be cut later: on a full disk the last 100 entries go as well.
 * Evidence: facts DISK_REMOVED, DISK_RENAMED (the disk's account); claims SNAPSHOT,
 * SNAPSHOT_RECEIVED; claim COMPACT (a=first index) must agree with the disk; manifests.
 * Memory: two snapshot ids per replica, kept by the models. */
#include "sim/judges/rule.h"
#include "sim/judges/scan.h"

/* The highest checkpoint whose backup the store has completed; 0 = none. */
static wg_position *backed_up(const struct sim_judges *b, wg_partition_id p) {
    return judge_state(b, RULE_COMPACTION, p - 1);
}

static void on_manifest(struct sim_judges *b, const struct judge_manifest *manifest) {
    wg_position *highest = backed_up(b, manifest->backup.partition);
    if (manifest->backup.state == WG_BACKUP_COMPLETED && manifest->position > *highest) {
        *highest = manifest->position;
    }
}

/* A restored log ends at the checkpoint of a completed backup. */
static void on_restored(struct sim_judges *b, int64_t backup) {
    (void)backup;
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        *backed_up(b, p) = judge_canon(b, p)->last_position;
    }
}

static void check_backed_up(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                            const struct judge_canon_entry *last) {
    if (b->setup->continuous_backups && last != NULL && last->highest > *backed_up(b, p)) {
        judge_violate(b, RULE_COMPACTION,
                      sim_reason_position("records-not-backed-up", last->highest), SIM_BLAME_ENGINE,
                      p, -1,
                      "broker %u removed records up to %lld although backups are continuous and "
                      "contain only records up to %lld",
                      node, (long long)last->highest, (long long)*backed_up(b, p));
    }
}

static bool is_durable(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                       const struct judge_snapshot *snapshot, wg_index first) {
    return snapshot->valid && first <= snapshot->index + 1 &&
           judge_scan_snapshot(&b->disks, node, p, snapshot->index, snapshot->processed,
                               snapshot->exported).found;
}

static void on_cut(struct sim_judges *b, wg_node_id node, wg_partition_id p, wg_index first) {
    const struct judge_snapshot *snapshot = &judge_replica(b, node, p)->snapshot;
    judge_weigh(b, RULE_COMPACTION);
    if (!snapshot->valid || first > snapshot->index + 1) {
        judge_violate(b, RULE_COMPACTION, sim_reason_entry("beyond-snapshot", first),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u compacted its log before entry %llu, but its latest snapshot "
                      "covers only entries up to %llu",
                      node, (unsigned long long)first,
                      (unsigned long long)(snapshot->valid ? snapshot->index : 0));
        return;
    }
    if (b->setup->raft_only) {
        return; /* its disks cannot be read from outside */
    }
    /* The next snapshot may have replaced it on the disk, and is reported when its step ends. */
    if (!is_durable(b, node, p, snapshot, first) &&
        !is_durable(b, node, p, &judge_replica(b, node, p)->unclaimed, first)) {
        judge_violate(b, RULE_COMPACTION, sim_reason_entry("snapshot-not-durable", first),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u compacted its log before entry %llu, relying on a snapshot of "
                      "entry %llu that would not yet survive a power loss",
                      node, (unsigned long long)first, (unsigned long long)snapshot->index);
    }
    const struct judge_canon_entry *last = judge_canon_at(judge_canon(b, p), first - 1);
    check_backed_up(b, node, p, last);
    wg_position bound = snapshot->processed < snapshot->exported ? snapshot->processed
                                                                 : snapshot->exported;
    bound = bound > snapshot->cleared ? bound : snapshot->cleared;
    if (last != NULL && last->highest > bound) {
        judge_violate(b, RULE_COMPACTION,
                      sim_reason_position("records-still-needed", last->highest), SIM_BLAME_ENGINE,
                      p, -1,
                      "broker %u removed records up to %lld while its latest snapshot was "
                      "processed up to %lld and exported up to %lld",
                      node, (long long)last->highest, (long long)snapshot->processed,
                      (long long)snapshot->exported);
    }
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    const struct judge_mirror *mirror = judge_mirror(b, node, claim->partition);
    if (mirror->frames.count > 0 && claim->a > mirror->first) {
        judge_violate(b, RULE_COMPACTION, sim_reason_entry("wrong-first-index", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u reports that its log begins at entry %llu, but entry %llu is "
                      "still on its disk",
                      node, (unsigned long long)claim->a, (unsigned long long)mirror->first);
    }
}

const struct judge_rule judge_compaction_rule = {
    .id = "compaction",
    .demand =
        "A replica compacts only the part of its log that its own persisted snapshot covers, and "
        "removes only records that were both processed and exported according to that snapshot. "
        "With continuous backups, a completed backup must also contain them.",
    .scope =
        "Every removal at the start of a log while the broker runs. Resetting a log for a received "
        "snapshot is not compaction.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(wg_position),
    .on = {.cut = on_cut,
           .manifest = on_manifest,
           .restored = on_restored,
           .claim[WG_CLAIM_COMPACT] = on_claim},
};
