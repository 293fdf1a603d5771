/* See backup_levels.h. A backup is as old as its first request. The age is greatest just before the
 * newest complete backup changes, or at the end, so it is measured only then. */
#include "sim/run/operator/backup_levels.h"

#include "sim/run/operator/parts.h"
#include "waggle/store.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

struct backup {
    int64_t id; /* 0 once a restore has made it unusable */
    wg_time requested_at;
    bool has_completed, is_complete; /* the second ends with its deletion */
};

static struct backup *backup_at(const struct sim_cluster *c, uint32_t index) {
    return judge_deque_at(&c->operator->requested_backups, index);
}

static struct backup *find(const struct sim_cluster *c, int64_t id) {
    for (uint32_t i = c->operator->requested_backups.count; id > 0 && i-- > 0;) {
        if (backup_at(c, i)->id == id) {
            return backup_at(c, i);
        }
    }
    return nullptr;
}

/* Before the first one, a schedule is taken to have run as it does now. A purge leaves nothing
 * older to save. */
static wg_time time_of_newest(const struct sim_cluster *c) {
    for (uint32_t i = c->operator->requested_backups.count; i-- > 0;) {
        if (backup_at(c, i)->is_complete) {
            return backup_at(c, i)->requested_at;
        }
    }
    if (c->operator->emptied_at > 0) {
        return c->operator->emptied_at;
    }
    wg_time every = c->scenario->cluster.store.every;
    return every > 0 ? c->t0 + c->first_backup_at - every : c->t0;
}

static void measure_age(struct sim_cluster *c, wg_time at) {
    c->operator->greatest_backup_age =
        MAX(c->operator->greatest_backup_age, at - time_of_newest(c));
}

void sim_backup_levels_requested(struct sim_cluster *c, int64_t id) {
    struct judge_deque *all = &c->operator->requested_backups;
    if (id > 0 && find(c, id) == nullptr) {
        all->elem = sizeof(struct backup);
        *(struct backup *)judge_deque_push(all) = (struct backup){.id = id, .requested_at = c->now};
    }
}

static void note_copy(void *found, const struct wg_backup_manifest *) {
    *(bool *)found = true;
}

static bool is_complete(const struct sim_cluster *c, int64_t id) {
    bool found = true;
    uint32_t partitions = sim_points_partition_count(c, 1, id);
    for (wg_partition_id p = 1; found && p <= partitions; p++) {
        found = false;
        sim_points_copies(c, p, id, note_copy, &found);
    }
    return found;
}

/* The ID in "manifests/PARTITION/ID/..."; 0 for any other name. */
static int64_t id_in(const char *name) {
    static const char folder[] = "manifests/";
    if (strncmp(name, folder, sizeof folder - 1) != 0) {
        return 0;
    }
    const char *slash = strchr(name + sizeof folder - 1, '/');
    return slash == nullptr ? 0 : strtoll(slash + 1, nullptr, 10);
}

void sim_backup_levels_fact(struct sim_cluster *c, const struct sim_fact *fact) {
    bool changes =
        fact->a == WG_STORE_PUT || fact->a == WG_STORE_FINISH || fact->a == WG_STORE_DELETE;
    struct backup *backup = changes && fact->b == WG_STORE_OK ? find(c, id_in(fact->ptr)) : nullptr;
    if (backup != nullptr && backup->is_complete != is_complete(c, backup->id)) {
        measure_age(c, c->now);
        backup->is_complete = !backup->is_complete;
        backup->has_completed = true;
    }
}

void sim_backup_levels_restored(struct sim_cluster *c, int64_t id) {
    measure_age(c, c->now);
    c->operator->emptied_at = id == 0 ? c->now : c->operator->emptied_at;
    for (uint32_t i = 0; i < c->operator->requested_backups.count; i++) {
        struct backup *backup = backup_at(c, i);
        if (backup->id > id) {
            backup->id = 0;
            backup->is_complete = false;
        }
    }
}

struct wg_backup_levels sim_backup_levels(struct sim_cluster *c) {
    struct wg_backup_levels levels = {.requested = c->operator->requested_backups.count};
    if (levels.requested == 0) {
        return levels;
    }
    for (uint32_t i = 0; i < levels.requested; i++) {
        levels.failed += !backup_at(c, i)->has_completed;
    }
    /* No backup is due after the chaos phase. */
    measure_age(c, c->chaos_ended_at > 0 ? c->chaos_ended_at : c->now);
    levels.greatest_age_ns = c->operator->greatest_backup_age;
    return levels;
}
