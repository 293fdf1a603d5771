/* What the store of backups could restore, as an operator sees it who looks there himself: each
 * backup with all its partitions.
 *
 * A restore leaves backups behind that were taken later than the one it went back to. They tell of
 * a time that never happened: they are no points to go back to, whatever their manifests say, and
 * their IDs stay used. */
#include "sim/run/operator/parts.h"

#include "sim/world/sim_store.h"
#include "waggle/codec/backup_manifest.h"

#include <stdlib.h>
#include <string.h>

#define MOST_MANIFEST_BYTES (1u << 20)

/* One broker's backup of one partition. An ID may be used again after a restore to before it. */
struct copy {
    int64_t id;
    wg_partition_id partition;
    wg_node_id node;
    struct wg_instant created;
};

struct sim_past {
    int64_t highest;   /* ID that anybody has used */
    struct copy *left; /* of a time that never happened */
    uint32_t left_count;
};

struct sim_past *sim_past_new(void) { return sim_must_zeros(sizeof(struct sim_past)); }

void sim_past_free(struct sim_past *past) {
    free(past->left);
    free(past);
}

void sim_past_uses(struct sim_cluster *c, int64_t id) {
    struct sim_past *past = c->operator->past;
    past->highest = id > past->highest ? id : past->highest;
}

int64_t sim_past_next(const struct sim_cluster *c) { return c->operator->past->highest + 1; }

/* --- reading ---------------------------------------------------------------------------------- */

static void *take(struct wg_env *env, size_t size) {
    (void)env;
    return sim_must_alloc(size);
}

static void give_back(struct wg_env *env, void *memory, size_t size) {
    (void)env, (void)size;
    free(memory);
}

static const struct wg_env_ops memory_only = {.alloc = take, .free = give_back};

struct look {
    const struct sim_cluster *c;
    void (*each)(struct look *look, const struct wg_backup_manifest *manifest);
    struct sim_points points;
    sim_point_copy_fn copy;
    void *ctx; /* of it */
};

/* By ID; a new one takes its place among the others. */
static struct sim_point *point_of(struct sim_points *points, int64_t id) {
    uint32_t at = 0;
    while (at < points->count && points->list[at].id < id) {
        at++;
    }
    if (at == points->count || points->list[at].id != id) {
        points->list =
            sim_must_realloc(points->list, (points->count + 1) * sizeof *points->list);
        memmove(&points->list[at + 1], &points->list[at],
                (points->count++ - at) * sizeof *points->list);
        points->list[at] = (struct sim_point){.id = id, .partitions = UINT32_MAX};
    }
    return &points->list[at];
}

static bool is_left(const struct sim_past *past, const struct wg_backup_manifest *manifest) {
    for (uint32_t i = 0; i < past->left_count; i++) {
        const struct copy *copy = &past->left[i];
        if (copy->id == manifest->checkpoint_id && copy->partition == manifest->partition_id &&
            copy->node == manifest->node_id &&
            copy->created.seconds == manifest->created_at.seconds &&
            copy->created.nanos == manifest->created_at.nanos) {
            return true;
        }
    }
    return false;
}

/* All copies of a partition's backup come one after the other. One that was left behind spoils the
 * backup, even if other partitions have taken theirs since the restore. */
static void add(struct look *look, const struct wg_backup_manifest *manifest) {
    struct sim_point *point = point_of(&look->points, manifest->checkpoint_id);
    int64_t created_ms =
        manifest->created_at.seconds * 1000 + manifest->created_at.nanos / 1000000;
    point->goes_on = point->goes_on || manifest->status == WG_BACKUP_IN_PROGRESS;
    if (manifest->partition_id > point->partitions) {
        return; /* a partition that was added later has heard of the checkpoint */
    }
    point->left = point->left || is_left(look->c->operator->past, manifest);
    point->created_ms = created_ms > point->created_ms ? created_ms : point->created_ms;
    if (manifest->status == WG_BACKUP_COMPLETED && manifest->partition_id == 1) {
        point->partitions = look->c->scenario->cluster.spare_partitions == 0
                                ? look->c->partition_count
                                : (uint32_t)manifest->number_of_partitions;
    }
    point->is_mixed |= manifest->status == WG_BACKUP_COMPLETED &&
                       look->c->scenario->cluster.spare_partitions > 0 &&
                       point->partitions != UINT32_MAX &&
                       manifest->number_of_partitions != point->partitions;
    if (manifest->status == WG_BACKUP_COMPLETED && point->last != manifest->partition_id) {
        point->last = manifest->partition_id;
        point->completed++;
    }
}

/* One that the store has damaged says nothing. */
static void read_manifest(void *ctx, const char *name, uint64_t size, bool damaged) {
    struct look *look = ctx;
    if (damaged || size > MOST_MANIFEST_BYTES) {
        return;
    }
    struct wg_env env = {.ops = &memory_only};
    struct wg_backup_manifest manifest;
    struct wg_manifest_error error;
    uint8_t *bytes = sim_must_alloc(size + 1);
    struct wg_bytes text = {bytes, (uint32_t)sim_store_read(look->c->store, name, 0, bytes, size)};
    if (wg_backup_manifest_decode(&env, text, &manifest, &error) == WG_OK) {
        look->each(look, &manifest);
        wg_backup_manifest_done(&manifest);
    }
    free(bytes);
}

struct sim_points sim_points_look(const struct sim_cluster *c) {
    struct look look = {.c = c, .each = add};
    sim_store_look(c->store, "manifests/", read_manifest, &look);
    for (uint32_t i = 0; i < look.points.count; i++) {
        struct sim_point *point = &look.points.list[i];
        point->whole = point->completed == point->partitions && !point->left && !point->is_mixed;
    }
    return look.points;
}

static void look_at_copies(struct look look, wg_partition_id p, int64_t id) {
    char prefix[64];
    snprintf(prefix, sizeof prefix, "manifests/%u/%lld/", p, (long long)id);
    sim_store_look(look.c->store, prefix, read_manifest, &look);
}

static void tell_copy(struct look *look, const struct wg_backup_manifest *manifest) {
    if (manifest->status == WG_BACKUP_COMPLETED) {
        look->copy(look->ctx, manifest);
    }
}

void sim_points_copies(const struct sim_cluster *c, wg_partition_id p, int64_t id,
                       sim_point_copy_fn copy, void *ctx) {
    look_at_copies((struct look){.c = c, .each = tell_copy, .copy = copy, .ctx = ctx}, p, id);
}

static void note_partition_count(struct look *look, const struct wg_backup_manifest *manifest) {
    if (manifest->status == WG_BACKUP_COMPLETED) {
        *(uint32_t *)look->ctx = (uint32_t)manifest->number_of_partitions;
    }
}

uint32_t sim_points_partition_count(const struct sim_cluster *c, wg_partition_id p, int64_t id) {
    uint32_t count = c->partition_count;
    if (c->scenario->cluster.spare_partitions > 0) {
        look_at_copies((struct look){.c = c, .each = note_partition_count, .ctx = &count}, p, id);
    }
    return count;
}

const struct sim_point *sim_points_newest(const struct sim_points *points) {
    const struct sim_point *newest = NULL;
    for (uint32_t i = 0; i < points->count; i++) {
        newest = points->list[i].whole ? &points->list[i] : newest;
    }
    return newest;
}

/* --- going back ------------------------------------------------------------------------------- */

static void leave_if_later(struct look *look, const struct wg_backup_manifest *manifest) {
    struct sim_past *past = look->c->operator->past;
    if (manifest->checkpoint_id > *(const int64_t *)look->ctx && !is_left(past, manifest)) {
        past->left = sim_must_realloc(past->left, (past->left_count + 1) * sizeof *past->left);
        past->left[past->left_count++] = (struct copy){
            manifest->checkpoint_id, manifest->partition_id, manifest->node_id,
            manifest->created_at};
    }
}

void sim_past_goes_back(struct sim_cluster *c, int64_t id) {
    struct look look = {.c = c, .each = leave_if_later, .ctx = &id};
    sim_store_look(c->store, "manifests/", read_manifest, &look);
}
