/* Judge snapshot, in detail: the snapshots of a replica never go back (by index, then processed,
 * then exported position), hold nothing uncommitted, join its log, and hold what their id says:
 * processed and the last record written when the state was copied are committed; the entry `index`
 * lies before min(processed, exported); the log begins at or below index + 1 and reaches it; the
 * metadata names the positions of the id; the state says the same processed position, and its
 * lowest exporter position is the exported one of the id.
 *
 * Scope: snapshots taken or received, over restarts; a wiped replica begins anew. Their files are
 * looked at where they are written in one piece: at the replica that takes the snapshot.
 * Sound: an older or equal id is refused when it is to be persisted; a leader waits for the commit
 * of all it wrote before the checkpoint, a follower replays only committed entries; a log is reset
 * before a received snapshot counts. Index 0 (nothing acknowledged yet) and an id that reuses the
 * previous snapshot's index say nothing about entries. Which of two came first is told by their
 * checksum files: a slow disk may hold up the claim of the older one until a newer one is installed
 * and the log begins behind it. In an id an exported position of 0 stands for -1, also that of an
 * exporter that runs there and has no row yet or one of the time before it was enabled anew; and
 * the highest position stands for a state without exporters.
 * Evidence: claims SNAPSHOT, SNAPSHOT_RECEIVED (a=index, b=term, c=processed, d=exported); the
 * bytes of the files from facts DISK_WRITE, read by snapfile.c; renamed checksum files; mirrors and
 * committed records.
 * Memory: three snapshot ids per replica in the models, 64 bytes here. */
#include "sim/judges/rule.h"
#include "sim/judges/snapfile.h"

#include <string.h>

/* What was written for the snapshot to come. */
struct files {
    bool has_metadata, metadata_sound, has_rows, rows_sound;
    struct judge_snapshot_metadata metadata;
    wg_position lowest; /* exporter position; WG_POSITION_MAX = no row */
    wg_time written;
    wg_time copied_after; /* a leader copies its state, and writes it once that is committed */
    bool lacks_row;     /* of an exporter that runs there, by its present version */
    wg_position processed;
    wg_time persisted; /* when the latest one was; 0 = its files have been checked since */
};

static struct files *files_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    return judge_state(b, RULE_SNAPSHOT, judge_replica_number(b, node, p));
}

static void on_metadata(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                           const struct judge_snapshot_metadata *metadata) {
    struct files *files = files_of(b, node, p);
    files->has_metadata = true;
    files->metadata_sound = metadata != NULL;
    if (metadata != NULL) {
        files->metadata = *metadata;
    }
}

static bool has_row(const struct sim_judges *b, const struct judge_snapshot_state *state,
                    uint32_t exporter, uint64_t version) {
    for (uint32_t i = 0; i < state->count; i++) {
        if (judge_exporter_number(b, state->exporters[i].id) == exporter) {
            return state->exporters[i].version >= version;
        }
    }
    return false;
}

static bool lacks_row(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                      const struct judge_snapshot_state *state) {
    bool lacks = false;
    for (uint32_t e = 0; e < b->setup->exporter_count && !lacks; e++) {
        lacks = (judge_enabled_runs(b, node, p, e) || judge_enabled_holds(b, node, p, e)) &&
                !has_row(b, state, e, judge_enabled_on(b, node, p, e)->version);
    }
    return lacks;
}

/* Whether an exporter's setting has changed there since the state was copied: whose rows it had to
 * hold is not known then. */
static bool has_changed(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                        wg_time since) {
    bool changed = false;
    for (uint32_t e = 0; e < b->setup->exporter_count && !changed; e++) {
        wg_time at = judge_enabled_on(b, node, p, e)->since;
        changed = at != 0 && at >= since;
    }
    return changed;
}

static void on_rows(struct sim_judges *b, wg_node_id node, wg_partition_id p,
                       const struct judge_snapshot_state *state) {
    struct files *files = files_of(b, node, p);
    files->has_rows = true;
    files->rows_sound = state != NULL;
    files->lowest = WG_POSITION_MAX;
    files->processed = state == NULL ? WG_POSITION_NONE : state->processed;
    files->copied_after = files->written;
    files->written = b->now;
    files->lacks_row = state != NULL && lacks_row(b, node, p, state);
    for (uint32_t i = 0; state != NULL && i < state->count; i++) {
        wg_position own = state->exporters[i].position;
        files->lowest = own < files->lowest ? own : files->lowest;
    }
}

static bool goes_back(const struct judge_snapshot *old, const struct wg_claim *claim) {
    if (claim->a != old->index) {
        return claim->a < old->index;
    }
    if ((wg_position)claim->c != old->processed) {
        return (wg_position)claim->c < old->processed;
    }
    return (wg_position)claim->d < old->exported;
}

static void check_entry(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    const struct judge_canon *canon = judge_canon(b, claim->partition);
    const struct judge_canon_entry *entry = judge_canon_at(canon, claim->a);
    wg_position processed = (wg_position)claim->c, exported = (wg_position)claim->d;
    /* Whoever took it may have kept the entry of its snapshot before, as an exporter that is
     * enabled anew can begin behind that. This is known, and judged, only there. */
    bool received = claim->kind == WG_CLAIM_SNAPSHOT_RECEIVED;
    wg_position bound = processed < exported || received ? processed : exported;
    if (processed > canon->last_position || claim->a > judge_canon_last(canon)) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("beyond-commit", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u persisted a snapshot of entry %llu, processed up to %lld, while "
                      "the committed log ended at entry %llu (record %lld)",
                      node, (unsigned long long)claim->a, (long long)processed,
                      (unsigned long long)judge_canon_last(canon), (long long)canon->last_position);
    } else if (entry != NULL && entry->highest > bound) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("index-beyond-positions", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u persisted a snapshot of entry %llu (records up to %lld) that was "
                      "only processed up to %lld and exported up to %lld",
                      node, (unsigned long long)claim->a, (long long)entry->highest,
                      (long long)processed, (long long)exported);
    }
}

static void check_order(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    const struct judge_snapshot *old = &judge_replica(b, node, claim->partition)->snapshot;
    if (old->valid && goes_back(old, claim)) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("older-than-previous", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u persisted snapshot %llu-%llu-%lld-%lld, which is not newer than "
                      "%llu-%llu-%lld-%lld",
                      node, (unsigned long long)claim->a, (unsigned long long)claim->b,
                      (long long)claim->c, (long long)claim->d, (unsigned long long)old->index,
                      (unsigned long long)old->term, (long long)old->processed,
                      (long long)old->exported);
    }
    bool reuses = old->valid && old->index == claim->a;
    if (claim->a > 0 && !reuses) {
        check_entry(b, node, claim);
    }
}

static void check_log(struct sim_judges *b, wg_node_id node, wg_partition_id p, wg_index index,
                      wg_term term) {
    const struct judge_mirror *mirror = judge_mirror(b, node, p);
    const struct judge_mirror_frame *frame = judge_mirror_at(mirror, index);
    if (mirror->frames.count == 0) {
        return; /* an empty log begins wherever the snapshot ends */
    }
    if (mirror->first > index + 1 || judge_mirror_last(mirror) < index) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("gap-to-log", index), SIM_BLAME_ENGINE, p,
                      -1,
                      "broker %u persisted a snapshot of entry %llu while its log contains entries "
                      "%llu to %llu, which do not continue from the snapshot",
                      node, (unsigned long long)index, (unsigned long long)mirror->first,
                      (unsigned long long)judge_mirror_last(mirror));
    } else if (frame != NULL && frame->term != term) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("log-conflicts", index), SIM_BLAME_ENGINE,
                      p, -1,
                      "broker %u persisted a snapshot of entry %llu of term %llu while its log has "
                      "an entry of term %llu at that index",
                      node, (unsigned long long)index, (unsigned long long)term,
                      (unsigned long long)frame->term);
    }
}

/* A snapshot counts from the moment at which its checksum file gets its name, because the process
 * can die before it does anything else. */
static void on_renamed(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_path path = judge_path_of(b, fact);
    if (path.kind == JUDGE_PATH_SNAPSHOT_MARKER && judge_knows(b, fact->node, path.partition) &&
        !b->shares_directory) {
        check_log(b, fact->node, path.partition, path.index, path.term);
    }
}

static void check_metadata(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim,
                           const struct files *files) {
    const struct judge_canon *canon = judge_canon(b, claim->partition);
    const struct judge_snapshot_metadata *metadata = &files->metadata;
    if (!files->metadata_sound || metadata->processed != (wg_position)claim->c ||
        metadata->exported != (wg_position)claim->d) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("metadata-differs", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u persisted a snapshot processed up to %lld and exported up to %lld "
                      "whose metadata has different positions",
                      node, (long long)claim->c, (long long)claim->d);
        return;
    }
    if (metadata->last_followup > canon->last_position) {
        judge_canon_settle(b, node, claim->partition);
    }
    if (metadata->last_followup > canon->last_position) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("uncommitted-effects", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u persisted a snapshot whose state contains effects of records up "
                      "to %lld while only records up to %lld are committed",
                      node, (long long)metadata->last_followup, (long long)canon->last_position);
    }
}

static void check_rows(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim,
                       const struct files *files) {
    wg_position told = files->lowest == WG_POSITION_NONE ? 0 : files->lowest;
    bool counts_more = claim->d == 0 && (files->lacks_row || has_changed(b, node, claim->partition,
                                                                         files->copied_after));
    if (!files->rows_sound || (told != (wg_position)claim->d && !counts_more)) {
        judge_violate(b, RULE_SNAPSHOT,
                      sim_reason_entry(files->rows_sound ? "exported-differs" : "state-unreadable",
                                       claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u persisted a snapshot exported up to %lld whose state %s %lld",
                      node, (long long)claim->d,
                      files->rows_sound ? "has an exporter at position" :
                          "cannot be read; the position found is",
                      (long long)told);
    } else if (files->processed != (wg_position)claim->c) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("processed-differs", claim->a),
                      SIM_BLAME_ENGINE, claim->partition, -1,
                      "broker %u persisted a snapshot processed up to %lld whose state was "
                      "processed up to %lld",
                      node, (long long)claim->c, (long long)files->processed);
    }
}

struct look {
    struct sim_judges *b;
    wg_node_id node;
    wg_partition_id partition;
};

static void check_durable(void *ctx, const char *text, uint64_t size) {
    const struct look *look = ctx;
    struct sim_judges *b = look->b;
    const struct judge_snapshot *latest = &judge_replica(b, look->node, look->partition)->snapshot;
    struct judge_path path = judge_path_read(text, (uint32_t)strlen(text));
    bool counts = path.kind == JUDGE_PATH_SNAPSHOT || path.kind == JUDGE_PATH_SNAPSHOT_STATE ||
                  path.kind == JUDGE_PATH_SNAPSHOT_METADATA;
    uint8_t last;
    if (counts && size > 0 && path.partition == look->partition && path.index == latest->index &&
        path.processed == latest->processed && path.exported == latest->exported &&
        b->disks.read(b->disks.ctx, look->node, text, size - 1, &last, 1) == 0) {
        judge_violate(b, RULE_SNAPSHOT, sim_reason_entry("file-not-durable", latest->index),
                      SIM_BLAME_ENGINE, look->partition, -1,
                      "broker %u relies on a snapshot whose file %s would not survive a power loss",
                      look->node, text);
    }
}

/* Not at the claim, which a process that ends can make before its syncs are complete. */
static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count && judge_sees_raft(b); p++) {
        for (uint32_t i = 0; i < judge_members(b, p)->member_count; i++) {
            wg_node_id node = judge_members(b, p)->members[i];
            struct files *files = files_of(b, node, p);
            if (files->persisted != 0 && files->persisted < b->now - WG_SECOND &&
                judge_disturbed(b, judge_at_replica(node, p), JUDGE_DELAYS_RAFT).until <
                    b->now - WG_SECOND) {
                files->persisted = 0;
                b->setup->probe.list(b->setup->probe.ctx, node, check_durable,
                                     &(struct look){b, node, p});
            }
        }
    }
}

static void on_claim(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    struct files *files = files_of(b, node, claim->partition);
    judge_weigh(b, RULE_SNAPSHOT);
    files->persisted = b->now;
    if (!judge_is_overtaken(b, node, claim)) {
        check_order(b, node, claim);
        check_log(b, node, claim->partition, claim->a, claim->b);
    }
    if (claim->kind == WG_CLAIM_SNAPSHOT) {
        if (files->has_metadata) {
            check_metadata(b, node, claim, files);
        }
        if (files->has_rows) {
            check_rows(b, node, claim, files);
        }
        files->has_metadata = files->has_rows = false;
    }
}

const struct judge_rule judge_snapshot_rule = {
    .id = "snapshot",
    .demand =
        "Each snapshot of a replica is newer than the previous one, contains nothing uncommitted, "
        "and matches its name and metadata. From the moment it is complete, the log continues from "
        "it without a gap or a conflicting entry. All its files are durable.",
    .scope =
        "Every snapshot taken or received, across restarts. Its content is checked on the replica "
        "that took the snapshot.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct files),
    .on = {.fact[SIM_FACT_DISK_RENAMED] = on_renamed,
           .snapshot_metadata = on_metadata,
           .snapshot_rows = on_rows,
           .tick = on_tick,
           .claim_before[WG_CLAIM_SNAPSHOT] = on_claim,
           .claim_before[WG_CLAIM_SNAPSHOT_RECEIVED] = on_claim},
};
