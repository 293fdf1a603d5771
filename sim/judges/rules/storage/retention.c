/* Judge retention: the rule at the end says what it demands.
 *
 * A leader's snapshot waits until what it has written is committed, so the bound applies only
 * while commits continue. A disabled exporter holds nothing back.
 * Sound: the leader tells its positions every interval, every replica takes a snapshot each period,
 * its index lies just before min(processed, exported), and persisting one compacts. The position
 * asked for is what the leader itself stored or the exporters have earned (export_ledger.h) by
 * then. Evidence: the segments on the disks (disk_mirror.h) against facts PLUGIN_ACK and claims
 * EXPORTER_POSITION and EXPORTER_START of the leader, and committed follow-ups of commands.
 * Memory: 16 bytes per partition; the samples are the model's (finished_log.h). */
#include "sim/judges/rule.h"

#define KEPT_ENTRIES 100u

struct retention {
    wg_time looked_at;    /* the sample that was looked at last */
    uint64_t complained;  /* bit per seat: told already */
};

/* Until a change has reached all brokers, the leader sends no position for such an exporter. */
static bool has_exporter_of_its_own(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    wg_node_id leader = judge_leader(b, p);
    for (uint32_t e = 0; e < b->exporter_count && leader != WG_NODE_NONE; e++) {
        if (judge_enabled_runs(b, node, p, e) && !judge_enabled_runs(b, leader, p, e)) {
            return true;
        }
    }
    return false;
}

/* It started at the beginning of the log, and no snapshot is taken below the latest one. */
static bool has_new_exporter_behind(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                    const struct judge_finished_sample *sample) {
    const struct judge_snapshot *snapshot = &judge_replica(b, node, p)->snapshot;
    for (uint32_t e = 0; e < b->exporter_count && snapshot->index > sample->index; e++) {
        if (judge_enabled_runs(b, node, p, e) && judge_enabled_changed(b, p, e) &&
            judge_ledger(b, p, e)->slots[node].start == WG_POSITION_NONE) {
            return true;
        }
    }
    return false;
}

static const char *find_obstacle(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                                 const struct judge_finished_sample *sample) {
    if (b->finished_logs[p - 1].busy_since > sample->at) {
        return "the partition had committed nothing for a while";
    }
    if (has_exporter_of_its_own(b, node, p)) {
        return "a follower had an exporter that the leader lacked";
    }
    return has_new_exporter_behind(b, node, p, sample)
               ? "a new exporter had not reached the latest snapshot"
               : NULL;
}

static void look_at(struct sim_judges *b, wg_partition_id p, struct retention *r, uint32_t member,
                    const struct judge_finished_sample *sample) {
    judge_weigh(b, RULE_RETENTION);
    wg_node_id node = judge_members(b, p)->members[member];
    const struct judge_mirror *mirror = judge_mirror(b, node, p);
    wg_index second = judge_mirror_second_segment(mirror);
    uint64_t bit = UINT64_C(1) << judge_seat(b, p, node);
    wg_index kept = judge_kept_from(b, node, p, sample->at);
    wg_index due = kept < sample->index ? kept : sample->index;
    if (second == 0 || due <= KEPT_ENTRIES || second > due - KEPT_ENTRIES) {
        r->complained &= ~bit;
        return;
    }
    const char *obstacle = find_obstacle(b, node, p, sample);
    if (obstacle != NULL) {
        judge_excuse(b, RULE_RETENTION, obstacle);
    } else if ((r->complained & bit) == 0) {
        bool is_reported = judge_violate(
            b, RULE_RETENTION,
            JUDGE_WHERE(sim_reason_entry("log-not-compacted", mirror->first),
                        judge_at_partition(p, node), sample->at),
            SIM_BLAME_ENGINE, p, -1,
            "broker %u still keeps its log from entry %llu in %u segments, although "
            "entry %llu was processed and acknowledged by every exporter %lld s ago",
            node, (unsigned long long)mirror->first, mirror->segments.count,
            (unsigned long long)sample->index, (long long)((b->now - sample->at) / WG_SECOND));
        r->complained |= is_reported ? bit : 0;
    }
}

static void look(struct sim_judges *b, wg_partition_id p, struct retention *r) {
    const struct judge_finished_sample *sample = judge_finished_due(b, p);
    if (sample == NULL || sample->index == 0) {
        return;
    }
    for (uint32_t i = 0; i < judge_members(b, p)->member_count; i++) {
        wg_node_id node = judge_members(b, p)->members[i];
        if (node < b->setup->brokers && b->brokers[node].up) {
            look_at(b, p, r, i, sample);
        }
    }
}

/* The model takes a sample each second in which something is committed. */
static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    (void)entry;
    struct retention *r = judge_state(b, RULE_RETENTION, p - 1);
    const struct judge_finished_sample *latest = judge_finished_latest(b, p);
    if (latest->at != r->looked_at) {
        r->looked_at = latest->at;
        look(b, p, r);
    }
}

const struct judge_rule judge_retention_rule = {
    .id = "retention",
    .demand =
        "Records that every exporter has acknowledged and the stream processor has processed are "
        "removed from the log of every replica within one snapshot period, one distribution "
        "interval and 15 s. Only the last 100 of those entries, and the segment in which they "
        "begin, may remain.",
    .scope =
        "Every replica, if nothing has disturbed it, the leader or a majority for that long, and "
        "commits keep up "
        "with the load. Disabled exporters do not delay compaction. These do: a backup in "
        "progress, a full disk, an exporter call that lasts 30 s or more, an exporter that was "
        "removed from the configuration (from version 8.8), and records that a continuous backup "
        "does not contain yet.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct retention),
    .on = {.entry = on_entry},
};
