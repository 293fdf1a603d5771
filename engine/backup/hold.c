/* What stays on disk for a backup: a snapshot that lies before the checkpoint, and with it the log
 * behind it; or the whole log, if the partition has no snapshot yet.
 *
 * A snapshot lies before it if nothing in it is of the time after: what was processed, what was
 * written meanwhile, and what exporters have taken. Else a restored partition would know results of
 * commands that it has yet to process, or skip records that exporters never got. */
#include "backup/work.h"

#include "waggle/base/assert.h"

static struct backup_hold *slot_of(const struct wg_backups *backups, int64_t id) {
    for (uint32_t i = 0; i < BACKUP_HOLDS; i++) {
        if (backups->holds[i].id == id) {
            return (struct backup_hold *)(uintptr_t)&backups->holds[i];
        }
    }
    return NULL;
}

const struct backup_hold *backup_held(const struct wg_backups *backups, int64_t id) {
    return slot_of(backups, id);
}

static void claim(const struct wg_backups *backups, const struct backup_hold *hold, bool reserved) {
    wg_claim(backups->env, WG_CLAIM_BACKUP_HOLD, backups->partition, (uint64_t)hold->id, reserved,
             hold->has_snapshot ? hold->snapshot.index : 0,
             (uint64_t)(hold->has_snapshot ? hold->snapshot.processed : WG_POSITION_NONE));
}

/* NULL `snapshot`: the whole log. */
static bool hold(struct wg_backups *backups, int64_t id, const struct wg_snapshot_id *snapshot) {
    struct backup_hold *slot = slot_of(backups, 0);
    if (slot == NULL ||
        (snapshot != NULL && wg_snapshots_reserve(backups->snapshots, snapshot) != WG_OK)) {
        return false;
    }
    *slot = (struct backup_hold){.id = id, .has_snapshot = snapshot != NULL};
    if (snapshot != NULL) {
        slot->snapshot = *snapshot;
    } else {
        wg_snapshots_hold_log(backups->snapshots);
    }
    claim(backups, slot, true);
    return true;
}

static void release(struct wg_backups *backups, struct backup_hold *slot) {
    claim(backups, slot, false);
    if (slot->has_snapshot) {
        wg_status status = wg_snapshots_release(backups->snapshots, &slot->snapshot);
        WG_ASSERT(backups->env, status == WG_OK);
    } else {
        wg_snapshots_let_go_log(backups->snapshots);
    }
    slot->id = 0;
}

void backup_release(struct wg_backups *backups, int64_t id) {
    struct backup_hold *slot = slot_of(backups, id);
    if (slot != NULL) {
        release(backups, slot);
    }
}

void wg_backups_hold(struct wg_backups *backups, int64_t id) {
    if (!backup_has_quirk(backups, WG_QUIRK_RESERVED_LATE)) {
        /* If it fails the choice that follows says why. */
        (void)hold(backups, id, wg_snapshots_latest(backups->snapshots));
    }
}

static bool lies_before(const struct wg_backups *backups, const struct wg_snapshot_id *id,
                        wg_position position, const char **ret_why) {
    struct wg_snapshot_reach reach;
    if (id->processed >= position) {
        return false;
    }
    if (wg_snapshots_reach(backups->snapshots, id, &reach) != WG_OK) {
        *ret_why = "the snapshot cannot be read";
        return false;
    }
    if (reach.last_followup >= position) {
        return false;
    }
    return reach.exported < position || backup_has_quirk(backups, WG_QUIRK_BACKUP_SKIPS_EXPORTERS);
}

static bool choose(struct wg_backups *backups, int64_t id, wg_position position,
                   const char **ret_why) {
    struct wg_snapshot_id ids[WG_SNAPSHOTS_MAX];
    uint32_t count = wg_snapshots_available(backups->snapshots, ids);
    if (count == 0) {
        *ret_why = "too many backups are under way";
        return hold(backups, id, NULL);
    }
    *ret_why = "no snapshot lies before the checkpoint";
    for (uint32_t i = 0; i < count; i++) {
        if (lies_before(backups, &ids[i], position, ret_why)) {
            if (hold(backups, id, &ids[i])) {
                return true;
            }
            *ret_why = "the snapshot could not be reserved";
        }
    }
    return false;
}

bool backup_choose(struct wg_backups *backups, int64_t id, wg_position position,
                   const char **ret_why) {
    struct backup_hold *before = slot_of(backups, id);
    const struct wg_snapshot_id *latest = wg_snapshots_latest(backups->snapshots);
    if (latest != NULL && latest->processed >= position) {
        wg_quirk_reached(backups->env, WG_QUIRK_RESERVED_LATE);
    }
    if (before != NULL && !before->has_snapshot) {
        return true; /* the log is there from its start */
    }
    bool chosen = choose(backups, id, position, ret_why);
    if (before != NULL) {
        release(backups, before);
    }
    return chosen;
}
