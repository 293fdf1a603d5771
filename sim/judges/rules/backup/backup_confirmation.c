/* Checker backup-confirmation: with continuous backups, the log says which backups are complete.
 * Replicas compact by that, so a wrong confirmation loses records and a missing one fills the disk.
 *
 * Evidence: the manifests (models/stored_backups.h) and committed records.
 * Memory: 16 bytes per completed backup. */
#include "sim/judges/detail.h"
#include "sim/judges/rule.h"

#define CONFIRMED_WITHIN (20 * WG_SECOND)

struct confirmations {
    struct judge_map completed; /* by ID: the checkpoint's position */
    int64_t awaited; /* the ID of a completed backup without a confirmation; 0 = none */
    wg_time begun, since;
};

static void release(void *state) { judge_map_free(&((struct confirmations *)state)->completed); }

static struct confirmations *confirmations_of(const struct sim_judges *b, wg_partition_id p) {
    return judge_state(b, RULE_BACKUP_CONFIRMATION, p - 1);
}

static void on_manifest(struct sim_judges *b, const struct judge_manifest *manifest) {
    const struct judge_backup *backup = &manifest->backup;
    struct confirmations *own = confirmations_of(b, backup->partition);
    if (backup->state == WG_BACKUP_DOES_NOT_EXIST && backup->id == own->awaited) {
        own->awaited = 0; /* the deletion may have stopped the leader */
    }
    if (!b->setup->continuous_backups || backup->state != WG_BACKUP_COMPLETED) {
        return;
    }
    judge_map_put(&own->completed, (uint64_t)backup->id, (uint64_t)manifest->position);
    if (own->awaited == 0 && judge_leader(b, backup->partition) == backup->node) {
        own->awaited = backup->id;
        own->begun = backup->begun;
        own->since = b->now;
    }
}

static void check_confirmed(struct sim_judges *b, wg_partition_id p,
                            const struct judge_record *record, const struct judge_detail *detail) {
    uint64_t position = 0;
    bool is_complete =
        judge_map_get(&confirmations_of(b, p)->completed, (uint64_t)detail->checkpoint, &position);
    judge_weigh(b, RULE_BACKUP_CONFIRMATION);
    if (!is_complete || (int64_t)position != detail->cut) {
        judge_violate(b, RULE_BACKUP_CONFIRMATION, judge_reason("wrong-confirmation", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld confirms backup %lld up to position %lld, but %s",
                      (long long)record->position, (long long)detail->checkpoint,
                      (long long)detail->cut,
                      is_complete ? "its checkpoint has another position"
                                  : "that backup has never been completed");
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (!b->setup->continuous_backups || b->goes_back) {
        return;
    }
    struct confirmations *own = confirmations_of(b, p);
    const struct judge_record *record = entry->records;
    if (entry->count == 0 || record->value_type != WG_VT_CHECKPOINT) {
        return;
    }
    if (record->record_type == WG_COMMAND && record->intent == WG_CHECKPOINT_CONFIRM_BACKUP) {
        own->awaited = record->checkpoint == own->awaited ? 0 : own->awaited;
    } else if (record->record_type == WG_EVENT &&
               record->intent == WG_CHECKPOINT_CONFIRMED_BACKUP) {
        check_confirmed(b, p, record, judge_entry_detail(entry, record));
    }
}

static void on_tick(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->partition_count && b->setup->continuous_backups; p++) {
        struct confirmations *own = confirmations_of(b, p);
        wg_time limit = CONFIRMED_WITHIN + 10 * b->setup->store.latency;
        if (own->awaited == 0 || b->now - own->since < limit) {
            continue;
        }
        /* The leader tries once, when the store has reported that the backup is complete. */
        judge_weigh(b, RULE_BACKUP_CONFIRMATION);
        judge_violate(b, RULE_BACKUP_CONFIRMATION,
                      JUDGE_WHERE(sim_reason("not-confirmed"), judge_at_partition(p, WG_NODE_NONE),
                                  judge_later(own->begun, own->since - limit)),
                      SIM_BLAME_ENGINE, p, -1,
                      "backup %lld was completed %lld s ago, but the log does not confirm it",
                      (long long)own->awaited, (long long)((b->now - own->since) / WG_SECOND));
        own->awaited = 0;
    }
}

/* The restored log may end with a command that has yet to be processed. */
static void inherit(void *state, void *old) {
    struct confirmations *before = old;
    ((struct confirmations *)state)->completed = before->completed;
    *before = (struct confirmations){0};
}

const struct judge_rule judge_backup_confirmation_rule = {
    .id = "backup-confirmation",
    .demand = "With continuous backups, the log confirms a backup within 20 s of its completion, "
              "with the position of its checkpoint, and confirms no other backup.",
    .scope = "Every committed confirmation. One may be missing if the partition or the store was "
             "disrupted, or flow control may have rejected it.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct confirmations),
    .release = release,
    .inherit = inherit,
    .on = {.manifest = on_manifest, .entry = on_entry, .tick = on_tick}};
