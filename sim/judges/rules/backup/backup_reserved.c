/* Judge backup-reserved: the rule at the end says what it demands.
 *
 * Sound: the claim that something is let go comes at the end of its job, while removals are seen
 * when they happen: one that comes shortly before that claim is no breach.
 * Evidence: claims BACKUP_HOLD say what is kept; facts DISK_REMOVED and DISK_RENAMED what goes.
 * Memory: 1.5 KiB per replica. */
#include "sim/judges/rule.h"

#include <stdio.h>

#define HOLDS 16u
#define JOB (100 * WG_MS) /* the longest that lets something go */

struct hold {
    int64_t backup; /* 0 = free */
    wg_index index; /* 0: without snapshot, the log is kept from its start */
    wg_position processed, exported; /* WG_POSITION_NONE = unknown */
    wg_time broken; /* when something went that is kept; 0 = all is there */
    char what[48];
};

struct reserved {
    struct hold holds[HOLDS];
};

static struct reserved *reserved_of(const struct sim_judges *b, wg_node_id node,
                                    wg_partition_id p) {
    return judge_state(b, RULE_BACKUP_RESERVED, judge_replica_number(b, node, p));
}

static struct hold *hold_of(const struct sim_judges *b, wg_node_id node, wg_partition_id p,
                            int64_t backup, wg_index index) {
    struct reserved *own = reserved_of(b, node, p);
    for (uint32_t i = 0; i < HOLDS; i++) {
        if (own->holds[i].backup == backup && (backup == 0 || own->holds[i].index == index)) {
            return &own->holds[i];
        }
    }
    return NULL;
}

static void end(struct sim_judges *b, wg_node_id node, wg_partition_id p, struct hold *hold) {
    if (hold->broken != 0 && b->now - hold->broken > JOB) {
        struct sim_reason reason = sim_reason("reserved-data-removed");
        judge_violate(b, RULE_BACKUP_RESERVED, JUDGE_WHERE(reason, judge_at_broker(node), b->now),
                      SIM_BLAME_ENGINE, p, -1,
                      "broker %u removed %s %lld ms before releasing its reservation for backup "
                      "%lld",
                      node, hold->what, (long long)((b->now - hold->broken) / WG_MS),
                      (long long)hold->backup);
    }
    *hold = (struct hold){0};
}

/* Snapshots can differ in that position alone, which the claim does not name. */
static wg_position exported_of(const struct judge_replica *replica, const struct hold *hold) {
    const struct judge_snapshot *latest = &replica->snapshot;
    bool is_held =
        latest->valid && latest->index == hold->index && latest->processed == hold->processed;
    return is_held ? latest->exported : WG_POSITION_NONE;
}

/* Keeps the holds in the order in which they began. A backup that changes to a newer snapshot of
 * the same entry releases the older one, which hold_of must find first. */
static void close_gap(struct reserved *own, struct hold *gap) {
    for (; gap + 1 < own->holds + HOLDS; gap++) {
        *gap = gap[1];
    }
    *gap = (struct hold){0};
}

static void on_hold(struct sim_judges *b, wg_node_id node, const struct wg_claim *claim) {
    bool begins = claim->b != 0;
    struct hold *hold =
        hold_of(b, node, claim->partition, begins ? 0 : (int64_t)claim->a, claim->c);
    if (hold != NULL && begins) {
        judge_weigh(b, RULE_BACKUP_RESERVED);
        *hold = (struct hold){.backup = (int64_t)claim->a,
                              .index = claim->c,
                              .processed = (wg_position)claim->d};
        hold->exported = exported_of(judge_replica(b, node, claim->partition), hold);
    } else if (hold != NULL) {
        end(b, node, claim->partition, hold);
        close_gap(reserved_of(b, node, claim->partition), hold);
    }
}

static void note(const struct sim_judges *b, struct hold *hold, const char *what, wg_index index) {
    if (hold->broken == 0) {
        hold->broken = b->now;
        snprintf(hold->what, sizeof hold->what, "%s %llu", what, (unsigned long long)index);
    }
}

static void on_cut(struct sim_judges *b, wg_node_id node, wg_partition_id p, wg_index first) {
    struct reserved *own = reserved_of(b, node, p);
    for (uint32_t i = 0; i < HOLDS; i++) {
        if (own->holds[i].backup != 0 && first > own->holds[i].index + 1) {
            note(b, &own->holds[i], "its log before entry", first);
        }
    }
}

/* The name that goes, by removal or because it becomes another one, comes first. */
static void on_gone(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_path path = judge_path_of(b, fact);
    bool part = path.kind == JUDGE_PATH_SNAPSHOT || path.kind == JUDGE_PATH_SNAPSHOT_METADATA ||
                path.kind == JUDGE_PATH_SNAPSHOT_STATE;
    if (!part || !judge_knows(b, fact->node, path.partition)) {
        return;
    }
    struct reserved *own = reserved_of(b, fact->node, path.partition);
    for (uint32_t i = 0; i < HOLDS; i++) {
        struct hold *hold = &own->holds[i];
        if (hold->backup != 0 && hold->index == path.index && hold->processed == path.processed &&
            (hold->exported == WG_POSITION_NONE || hold->exported == path.exported)) {
            note(b, hold, "its snapshot of entry", path.index);
        }
    }
}

/* Whoever ends lets go of everything, and his successor begins with a clean disk. */
static void on_end(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        struct reserved *own = reserved_of(b, fact->node, p);
        for (uint32_t i = 0; i < HOLDS; i++) {
            end(b, fact->node, p, &own->holds[i]);
        }
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_node_id node = 0; node < b->setup->brokers; node++) {
        on_end(b, &(struct sim_fact){.node = node});
    }
}

const struct judge_rule judge_backup_reserved_rule = {
    .id = "backup-reserved",
    .demand = "The files that a broker reserves for a backup (the snapshot and the log after it) "
              "stay on its disk while the backup is being taken.",
    .scope = "From the checkpoint until the outcome is known or the broker process ends.",
    .copies = JUDGE_PER_REPLICA,
    .bytes = sizeof(struct reserved),
    .on = {.claim[WG_CLAIM_BACKUP_HOLD] = on_hold,
           .cut = on_cut,
           .fact[SIM_FACT_DISK_REMOVED] = on_gone,
           .fact[SIM_FACT_DISK_RENAMED] = on_gone,
           .fact_before[SIM_FACT_BROKER_END] = on_end,
           .finish = on_finish}};
