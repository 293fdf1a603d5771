/* Backups at intervals (`cluster.backup.every`), and how long they are kept (`keep`).
 *
 * The schedule makes the calls that steps make. A call that fails is made again, with the same ID,
 * until a backup has begun; the next one is due when it would have been anyway. When a newer backup
 * is complete, those that are too old are deleted.
 *
 * Always: at most one backup is asked for at a time; the newest backup that could be restored is
 * never deleted. */
#include "sim/run/operator/parts.h"

#include <stdlib.h>

#define ASK_AGAIN WG_SECOND
#define LOOK_EVERY (5 * WG_SECOND)

/* Target of SIM_ITEM_SCHEDULE; of ASK, the ID that it is about comes with it. */
enum errand { BACKUP_DUE, ASK, LOOK };

struct sim_schedule {
    int64_t id;     /* that is asked for, 0 = none */
    int64_t newest; /* when old ones were deleted last */
    int64_t first_id; /* of the backups that it has begun; 0 = none */
    wg_time begun_at; /* of the latest, until one is known to be complete */
    bool has_complete;
    bool is_over; /* only the backup of sim_schedule_release_log follows, which no figure counts */
    struct sim_schedule_counters counters;
};

struct sim_schedule *sim_schedule_new(void) { return sim_must_zeros(sizeof(struct sim_schedule)); }

struct sim_schedule_counters sim_schedule_counters(const struct sim_cluster *c) {
    return c->operator->schedule->counters;
}

wg_time sim_schedule_first_complete(struct sim_cluster *c) {
    struct sim_schedule *schedule = c->operator->schedule;
    if (schedule->first_id != 0 && !schedule->has_complete && !schedule->is_over) {
        struct sim_points points = sim_points_look(c);
        for (uint32_t i = 0; i < points.count; i++) {
            const struct sim_point *point = &points.list[i];
            schedule->has_complete |=
                point->id >= schedule->first_id && point->completed == point->partitions;
        }
        free(points.list);
    }
    return schedule->has_complete ? schedule->begun_at : WG_TIME_NEVER;
}

static void push(struct sim_cluster *c, wg_time after, enum errand errand) {
    sim_cluster_push(c, c->now + after, SIM_ITEM_SCHEDULE, (uint32_t)errand,
                     (uint64_t)c->operator->schedule->id, NULL);
}

void sim_schedule_start(struct sim_cluster *c) {
    const struct sim_store_options *o = &c->scenario->cluster.store;
    if (o->every > 0) {
        push(c, c->first_backup_at, BACKUP_DUE);
    }
    if (o->every > 0 && o->keep > 0) {
        push(c, LOOK_EVERY, LOOK);
    }
}

void sim_schedule_breaks_off(struct sim_cluster *c) {
    sim_backup_calls_leave_schedule(c);
    c->operator->schedule->id = 0;
}

/* --- taking ----------------------------------------------------------------------------------- */

static void ask(struct sim_cluster *c) {
    sim_backup_request(c, SIM_NO_STEP, WG_ADMIN_TAKE_BACKUP, c->operator->schedule->id,
                       SIM_BACKUP_PLAIN, "");
}

void sim_schedule_release_log(struct sim_cluster *c) {
    struct sim_schedule *schedule = c->operator->schedule;
    (void)sim_schedule_first_complete(c);
    schedule->is_over = true;
    int64_t id = sim_past_next(c);
    sim_backup_request(c, SIM_NO_STEP, WG_ADMIN_TAKE_BACKUP, id, SIM_BACKUP_PLAIN, "");
}

static void is_due(struct sim_cluster *c) {
    struct sim_schedule *schedule = c->operator->schedule;
    push(c, c->scenario->cluster.store.every, BACKUP_DUE);
    if (schedule->id == 0 && !c->restoring && !sim_is_purging(c)) {
        schedule->id = sim_past_next(c);
        ask(c);
    }
}

/* The call itself is over when that happens, but its place is still in use: who asks again does so
 * in an item of his own. */
static void take_answered(struct sim_cluster *c, int64_t id, uint32_t status, int64_t latest) {
    struct sim_schedule *schedule = c->operator->schedule;
    if (status == 202 || (status == 409 && latest == id)) { /* begun by an earlier call of ours */
        if (sim_schedule_first_complete(c) == WG_TIME_NEVER) {
            schedule->begun_at = c->now;
        }
        schedule->first_id = schedule->counters.begun++ == 0 ? id : schedule->first_id;
        schedule->id = 0;
    } else if (status == 409) {
        schedule->counters.refused++;
        sim_past_uses(c, latest);
        schedule->id = sim_past_next(c);
        push(c, 0, ASK);
    } else {
        schedule->counters.failed++;
        push(c, ASK_AGAIN, ASK);
    }
}

void sim_schedule_answered(struct sim_cluster *c, enum wg_admin_kind kind, int64_t id,
                           uint32_t status, int64_t latest) {
    if (c->operator->schedule->is_over) {
        return;
    }
    if (kind == WG_ADMIN_TAKE_BACKUP) {
        take_answered(c, id, status, latest);
    } else {
        c->operator->schedule->counters.deleted += status == 204;
    }
}

void sim_schedule_rejected(struct sim_cluster *c) {
    c->operator->schedule->counters.refused += !c->operator->schedule->is_over;
    c->operator->schedule->id = 0;
}

/* --- keeping ---------------------------------------------------------------------------------- */

/* What is still being saved stays until that has ended. */
static void delete_old(struct sim_cluster *c, const struct sim_points *points, int64_t newest) {
    int64_t oldest_ms = sim_cluster_wall_ms(c) - c->scenario->cluster.store.keep / WG_MS;
    for (uint32_t i = 0; i < points->count; i++) {
        const struct sim_point *point = &points->list[i];
        if (point->id < newest && point->created_ms < oldest_ms && !point->goes_on) {
            sim_backup_request(c, SIM_NO_STEP, WG_ADMIN_DELETE_BACKUP, point->id, SIM_BACKUP_PLAIN,
                               "");
        }
    }
}

static void look(struct sim_cluster *c) {
    struct sim_schedule *schedule = c->operator->schedule;
    push(c, LOOK_EVERY, LOOK);
    if (c->restoring) {
        return;
    }
    struct sim_points points = sim_points_look(c);
    const struct sim_point *newest = sim_points_newest(&points);
    if (newest != NULL && newest->id != schedule->newest) {
        schedule->newest = newest->id;
        delete_old(c, &points, newest->id);
    }
    free(points.list);
}

void sim_operator_keeps_schedule(struct sim_cluster *c, const struct sim_item *item) {
    if (c->operator->healing) {
        return;
    }
    if (item->target == BACKUP_DUE) {
        is_due(c);
    } else if (item->target == LOOK) {
        look(c);
    } else if ((uint64_t)c->operator->schedule->id == item->a) {
        ask(c);
    }
}
