/* Chooses the backups for a restore from a range (Camunda 8.9).
 *
 * All partitions end at one backup, the target. Each starts with the snapshot of its newest backup
 * that the sinks have already passed, and appends the logs of the later ones. */
#include "sim/run/operator/parts.h"

#include "sim/judges/gauges.h"
#include "sim/sinks/services/services.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

struct search {
    const struct sim_cluster *c;
    const struct sim_step_options *step;
    struct sim_points points;
    char *reason;
    size_t size;
};

__attribute__((format(printf, 2, 3)))
static bool reject(const struct search *s, const char *format, ...) {
    va_list list;
    va_start(list, format);
    vsnprintf(s->reason, s->size, format, list);
    va_end(list);
    return false;
}

bool sim_range_applies(const struct sim_cluster *c, const struct sim_step_options *step) {
    bool has_database = false;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        has_database = has_database || sim_services_has_position(c->services, e);
    }
    return step->backup == 0 && (has_database || step->from != 0 || step->to != 0);
}

/* --- one partition's backup ------------------------------------------------------------------- */

struct extent {
    const struct sim_cluster *c;
    int64_t id;
    wg_position first;      /* of the longest completed copy */
    wg_position checkpoint; /* 0 = no copy is completed */
};

static void note_copy(void *ctx, const struct wg_backup_manifest *copy) {
    struct extent *extent = ctx;
    wg_position first =
        sim_gauge_backup_start(extent->c->judges, copy->partition_id, copy->node_id, extent->id);
    extent->first = first > 0 && first < extent->first ? first : extent->first;
    extent->checkpoint = copy->checkpoint_position;
}

static struct extent extent_of(const struct sim_cluster *c, wg_partition_id p,
                               const struct sim_point *point) {
    struct extent extent = {c, point->id, WG_POSITION_MAX, 0};
    if (!point->left) {
        sim_points_copies(c, p, point->id, note_copy, &extent);
    }
    return extent;
}

/* --- the end ---------------------------------------------------------------------------------- */

static int64_t date_of(const struct sim_cluster *c, wg_time at) {
    return sim_cluster_wall_ms(c) + (c->t0 + at - c->now) / WG_MS;
}

/* The complete backup that is closest to `to`, or else the newest. NULL = rejected. */
static const struct sim_point *find_target(const struct search *s) {
    const struct sim_point *target = sim_points_newest(&s->points);
    int64_t to_ms = date_of(s->c, s->step->to);
    if (target == NULL) {
        reject(s, "no backup is complete");
        return NULL;
    }
    if (s->step->from > s->c->now - s->c->t0) {
        reject(s, "no range covers the period: `from` is in the future");
        return NULL;
    }
    if (s->step->from != 0 && s->step->to != 0 && target->created_ms < to_ms) {
        reject(s, "no range covers the period: the last backup, %" PRId64 ", was taken before `to`",
               target->id);
        return NULL;
    }
    for (uint32_t i = 0; i < s->points.count && s->step->to != 0; i++) {
        const struct sim_point *point = &s->points.list[i];
        if (point->whole && llabs(point->created_ms - to_ms) < llabs(target->created_ms - to_ms)) {
            target = point;
        }
    }
    return target;
}

/* Every database must have a position within the log. Lowers *lowest to them. */
static bool check_positions(const struct search *s, wg_partition_id p, struct extent target,
                            wg_position *lowest) {
    const struct sim_cluster *c = s->c;
    for (uint32_t e = 0; e < c->scenario->exporter_count; e++) {
        if (!sim_services_has_position(c->services, e)) {
            continue;
        }
        wg_position position = sim_services_position(c->services, e, p, s->step->from_dump != 0);
        if (position < 0) {
            return reject(s, "the database of exporter %s has no position for partition %u",
                          c->exporters[e].id, p);
        }
        if (position > target.checkpoint) {
            return reject(s,
                          "the database of exporter %s is ahead of backup %" PRId64 ": in "
                          "partition %u it is at %" PRId64 ", and the backup ends at %" PRId64,
                          c->exporters[e].id, target.id, p, position, target.checkpoint);
        }
        *lowest = position < *lowest ? position : *lowest;
    }
    return true;
}

/* --- the start -------------------------------------------------------------------------------- */

static bool can_start(const struct search *s, wg_partition_id p, const struct sim_point *point,
                      wg_position checkpoint, wg_position position) {
    if (checkpoint > position) {
        return reject(s,
                      "no backup of partition %u precedes the database's position %" PRId64
                      ": the oldest, %" PRId64 ", ends at %" PRId64,
                      p, position, point->id, checkpoint);
    }
    if (s->step->from != 0 && point->created_ms > date_of(s->c, s->step->from)) {
        return reject(s,
                      "no range covers the period: the oldest backup of partition %u, %" PRId64
                      ", was taken after `from`",
                      p, point->id);
    }
    return s->step->from_dump == 0 || sim_dump_fits_start(s->c, p, point->id, s->reason, s->size);
}

static void add_backup(struct sim_range *range, wg_partition_id p, int64_t id) {
    range->list = sim_must_realloc(range->list, (range->count + 1) * sizeof *range->list);
    range->list[range->count++] = (struct sim_range_backup){p, id};
    range->first = range->first == 0 || id < range->first ? id : range->first;
}

/* Walks back from the target. A backup is passed over if a later one reaches back further. */
static bool plan_partition(const struct search *s, wg_partition_id p,
                           const struct sim_point *target, struct sim_range *range) {
    struct extent later = extent_of(s->c, p, target);
    wg_position position = WG_POSITION_MAX;
    if (!check_positions(s, p, later, &position)) {
        return false;
    }
    for (size_t i = (size_t)(target - s->points.list) + 1; i-- > 0;) {
        const struct sim_point *point = &s->points.list[i];
        struct extent extent = extent_of(s->c, p, point);
        if (extent.checkpoint == 0) {
            continue;
        }
        if (point != target && later.first > extent.checkpoint + 1) {
            return reject(s,
                          "the backups of partition %u have a gap: backup %" PRId64 " ends at "
                          "%" PRId64 ", and backup %" PRId64 " begins later",
                          p, extent.id, extent.checkpoint, later.id);
        }
        bool starts = can_start(s, p, point, extent.checkpoint, position);
        if (starts || extent.first <= later.first) {
            if (sim_points_partition_count(s->c, p, point->id) != target->partitions) {
                return reject(s,
                              "partition %u needs backup %" PRId64 ", but the number of partitions "
                              "changed between it and backup %" PRId64,
                              p, point->id, target->id);
            }
            add_backup(range, p, point->id);
            later = extent;
        }
        if (starts) {
            return true;
        }
    }
    return false; /* for the reason of the oldest backup */
}

/* --- the range -------------------------------------------------------------------------------- */

int64_t sim_range_plan(const struct sim_cluster *c, const struct sim_step_options *step,
                       struct sim_range *range, char *reason, size_t size) {
    struct search s = {c, step, sim_points_look(c), reason, size};
    const struct sim_point *target = find_target(&s);
    int64_t id = target == NULL ? 0 : target->id;
    if (target != NULL && step->to != 0) {
        range->offset = (target->created_ms - date_of(c, step->to)) * WG_MS;
    }
    for (wg_partition_id p = 1; id != 0 && p <= target->partitions; p++) {
        id = plan_partition(&s, p, target, range) ? id : 0;
    }
    free(s.points.list);
    return id != 0 && (step->from_dump == 0 || sim_dump_fits_end(c, id, reason, size)) ? id : 0;
}

bool sim_range_still_fits(const struct sim_cluster *c, const struct sim_step_options *step,
                          int64_t target, char *reason, size_t size) {
    struct search s = {.c = c, .step = step, .reason = reason, .size = size};
    struct sim_point point = {.id = target};
    wg_position lowest = WG_POSITION_MAX;
    bool fits = true;
    reason[0] = '\0';
    uint32_t count = sim_restored_partitions(c, target);
    for (wg_partition_id p = 1; p <= count && fits; p++) {
        fits = check_positions(&s, p, extent_of(c, p, &point), &lowest);
    }
    return fits;
}

uint64_t sim_range_next(void *ctx, wg_partition_id partition, uint64_t after) {
    const struct sim_range *range = ctx;
    uint64_t next = 0;
    for (uint32_t i = 0; i < range->count; i++) {
        if (range->list[i].partition == partition && (uint64_t)range->list[i].id > after) {
            next = (uint64_t)range->list[i].id;
        }
    }
    return next;
}
