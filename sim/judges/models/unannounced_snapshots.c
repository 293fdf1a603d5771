/* Snapshots on disk of which nobody has told (see unannounced_snapshots.h). */
#include "sim/judges/models/unannounced_snapshots.h"

#include "sim/judges/models/models.h"
#include "sim/judges/paths.h"

#include <string.h>

static bool is_named(const struct judge_snapshot *snapshot, const struct judge_path *path) {
    return snapshot->index == path->index && snapshot->term == path->term &&
           snapshot->processed == path->processed && snapshot->exported == path->exported;
}

/* Snapshots go forward by index, then by processed, then by exported position. */
static bool is_newer(const struct judge_snapshot *a, const struct judge_snapshot *b) {
    if (!b->valid || a->index != b->index) {
        return !b->valid || a->index > b->index;
    }
    return a->processed != b->processed ? a->processed > b->processed : a->exported > b->exported;
}

bool judge_is_damaged_snapshot(const struct judge_replica *replica, const struct judge_path *path) {
    for (size_t i = 0; i < JUDGE_DAMAGED_SNAPSHOTS; i++) {
        if (replica->damaged[i].valid && (path == NULL || is_named(&replica->damaged[i], path))) {
            return true;
        }
    }
    return false;
}

static void note_damaged(struct judge_replica *replica, const struct judge_path *path) {
    struct judge_snapshot *all = replica->damaged;
    if (!judge_is_damaged_snapshot(replica, path)) {
        memmove(all + 1, all, sizeof replica->damaged - sizeof *all);
        *all = (struct judge_snapshot){true, path->index, path->term, path->processed,
                                       path->exported, 0};
    }
}

void judge_unclaimed_renamed(struct sim_judges *b, const struct sim_fact *fact) {
    const char *to = fact->ptr;
    size_t from_len = strnlen(to, fact->len);
    if (from_len >= fact->len) {
        return;
    }
    to += from_len + 1;
    struct judge_path path = judge_path_read(to, fact->len - (uint32_t)from_len - 1);
    if (path.kind == JUDGE_PATH_SNAPSHOT && judge_knows(b, fact->node, path.partition)) {
        struct judge_replica *replica = judge_replica(b, fact->node, path.partition);
        struct judge_snapshot written = {true, path.index, path.term, path.processed,
                                         path.exported, 0};
        bool overtakes = replica->unclaimed.valid && is_newer(&written, &replica->unclaimed);
        if (overtakes) {
            replica->overtaken = replica->unclaimed;
        } else if (is_named(&replica->overtaken, &path)) {
            replica->overtaken.valid = false; /* written once more, behind the newer one */
        }
        replica->unclaimed = written;
        /* Its files were written before its checksum file got its name. */
        for (size_t i = 0; i < JUDGE_DAMAGED_SNAPSHOTS; i++) {
            replica->damaged[i].valid &= !is_named(&replica->damaged[i], &path);
        }
    }
}

void judge_unclaimed_removed(struct sim_judges *b, const struct sim_fact *fact) {
    struct judge_path path = judge_path_of(b, fact);
    if (path.kind == JUDGE_PATH_SNAPSHOT && judge_knows(b, fact->node, path.partition)) {
        struct judge_snapshot *unclaimed =
            &judge_replica(b, fact->node, path.partition)->unclaimed;
        unclaimed->valid = unclaimed->valid && !is_named(unclaimed, &path);
    }
}

void judge_unclaimed_reported(struct judge_replica *replica) {
    replica->unclaimed.valid =
        replica->unclaimed.valid && is_newer(&replica->unclaimed, &replica->snapshot);
}

void judge_unclaimed_damaged(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->ptr == NULL || fact->node >= b->setup->brokers || b->brokers[fact->node].up) {
        return;
    }
    struct judge_path path = judge_path_of(b, fact);
    bool part = path.kind == JUDGE_PATH_SNAPSHOT || path.kind == JUDGE_PATH_SNAPSHOT_METADATA ||
                path.kind == JUDGE_PATH_SNAPSHOT_STATE;
    if (!part || !judge_knows(b, fact->node, path.partition)) {
        return;
    }
    struct judge_replica *replica = judge_replica(b, fact->node, path.partition);
    bool was_latest = replica->snapshot.valid && is_named(&replica->snapshot, &path);
    bool was_unclaimed = replica->unclaimed.valid && is_named(&replica->unclaimed, &path);
    struct judge_snapshot *hit[] = {&replica->snapshot, &replica->previous, &replica->unclaimed};
    for (size_t i = 0; i < sizeof hit / sizeof *hit; i++) {
        hit[i]->valid = hit[i]->valid && !is_named(hit[i], &path);
    }
    note_damaged(replica, &path);
    if ((was_latest || was_unclaimed) && !replica->unclaimed.valid) {
        /* The next process falls back to an older one, such as one reserved for a backup. */
        judge_unclaimed_recheck(b, fact->node, path.partition);
    }
    if (was_unclaimed && is_newer(&replica->snapshot, &replica->unclaimed)) {
        replica->snapshot.valid = replica->previous.valid = false; /* it had replaced them */
    }
    judge_tell_recount(b, path.partition);
}

void judge_unclaimed_started(struct sim_judges *b, const struct sim_fact *fact) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        if (!judge_knows(b, fact->node, p)) {
            return;
        }
        struct judge_replica *replica = judge_replica(b, fact->node, p);
        if (replica->unclaimed.valid && is_newer(&replica->unclaimed, &replica->snapshot)) {
            replica->previous = replica->snapshot;
            replica->snapshot = replica->unclaimed;
            judge_snapshot_inherits(&replica->snapshot, &replica->previous);
            judge_tell_adopted(b, fact->node, p);
        }
        replica->unclaimed.valid = replica->overtaken.valid = false;
    }
}

bool judge_is_overtaken(const struct sim_judges *b, wg_node_id node,
                        const struct wg_claim *claim) {
    const struct judge_replica *replica = judge_replica(b, node, claim->partition);
    const struct judge_snapshot *overtaken = &replica->overtaken;
    return claim->kind == WG_CLAIM_SNAPSHOT && overtaken->valid && overtaken->index == claim->a &&
           overtaken->term == claim->b && overtaken->processed == (wg_position)claim->c &&
           overtaken->exported == (wg_position)claim->d && replica->snapshot.valid &&
           is_newer(&replica->snapshot, overtaken);
}

/* --- after a power loss ---------------------------------------------------------------------- */

struct search {
    wg_partition_id partition;
    const struct judge_replica *replica;
    struct judge_snapshot newest; /* that has a checksum file and is sound */
    uint32_t parts;               /* of its other files */
};

static void look_for_newest(void *ctx, const char *text, uint64_t size) {
    struct search *search = ctx;
    struct judge_path path = judge_path_read(text, (uint32_t)strlen(text));
    struct judge_snapshot found = {true, path.index, path.term, path.processed, path.exported, 0};
    bool rotted = judge_is_damaged_snapshot(search->replica, &path);
    (void)size;
    if (path.kind == JUDGE_PATH_SNAPSHOT && path.partition == search->partition && !rotted &&
        is_newer(&found, &search->newest)) {
        search->newest = found;
    }
}

static void look_for_parts(void *ctx, const char *text, uint64_t size) {
    struct search *search = ctx;
    struct judge_path path = judge_path_read(text, (uint32_t)strlen(text));
    (void)size;
    bool part = path.kind == JUDGE_PATH_SNAPSHOT_METADATA || path.kind == JUDGE_PATH_SNAPSHOT_STATE;
    search->parts += part && path.partition == search->partition &&
                     is_named(&search->newest, &path);
}

/* After a kill, the next process does not find a removed file even if that is still durable. */
static void list_files(const struct sim_judges *b, wg_node_id node,
                       void (*each)(void *, const char *, uint64_t), struct search *search) {
    if (judge_has_probe(b)) {
        b->setup->probe.list(b->setup->probe.ctx, node, each, search);
    } else {
        b->disks.list(b->disks.ctx, node, search->partition, each, search);
    }
}

void judge_unclaimed_recheck(struct sim_judges *b, wg_node_id node, wg_partition_id p) {
    struct search search = {.partition = p, .replica = judge_replica(b, node, p)};
    list_files(b, node, look_for_newest, &search);
    if (search.newest.valid) {
        list_files(b, node, look_for_parts, &search);
    }
    search.newest.valid = search.newest.valid && search.parts == 2;
    judge_replica(b, node, p)->unclaimed = search.newest;
}
