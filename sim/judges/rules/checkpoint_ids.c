/* Judge checkpoint-ids: the rule at the end says what it demands.
 *
 * Evidence: committed records (facts DISK_WRITE, claim COMMIT). */
#include "sim/judges/detail.h"
#include "sim/judges/rule.h"

struct latest {
    int64_t id; /* 0 = there was none; ids begin at 1 */
    int64_t cut;
};

static void created(struct sim_judges *b, wg_partition_id p, const struct latest *latest,
                    const struct judge_record *record, const struct judge_detail *detail) {
    if (detail->checkpoint <= latest->id) {
        judge_violate(b, RULE_CHECKPOINT_IDS, judge_reason("id-not-increasing", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld creates checkpoint %lld although checkpoint %lld already exists",
                      (long long)record->position, (long long)detail->checkpoint,
                      (long long)latest->id);
    }
    if (detail->cut != record->source) {
        judge_violate(b, RULE_CHECKPOINT_IDS, judge_reason("wrong-checkpoint-position", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld places checkpoint %lld at position %lld, but the command at "
                      "position %lld created it",
                      (long long)record->position, (long long)detail->checkpoint,
                      (long long)detail->cut, (long long)record->source);
    }
}

static void ignored(struct sim_judges *b, wg_partition_id p, const struct latest *latest,
                    const struct judge_record *record, const struct judge_detail *detail) {
    if (detail->checkpoint != latest->id || detail->cut != latest->cut) {
        judge_violate(b, RULE_CHECKPOINT_IDS, judge_reason("wrong-latest-checkpoint", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld reports checkpoint %lld at position %lld as the latest, but the "
                      "latest is checkpoint %lld at position %lld",
                      (long long)record->position, (long long)detail->checkpoint,
                      (long long)detail->cut, (long long)latest->id, (long long)latest->cut);
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    for (uint32_t i = 0; i < entry->count; i++) {
        const struct judge_record *record = &entry->records[i];
        if (record->value_type != WG_VT_CHECKPOINT || record->record_type != WG_EVENT) {
            continue;
        }
        struct latest *latest = judge_state(b, RULE_CHECKPOINT_IDS, p - 1);
        const struct judge_detail *detail = judge_entry_detail(entry, record);
        judge_weigh(b, RULE_CHECKPOINT_IDS);
        if (record->intent == WG_CHECKPOINT_CREATED) {
            created(b, p, latest, record, detail);
            *latest = (struct latest){detail->checkpoint, detail->cut};
        } else if (record->intent != WG_CHECKPOINT_CONFIRMED_BACKUP) {
            ignored(b, p, latest, record, detail);
        }
    }
}

const struct judge_rule judge_checkpoint_ids_rule = {
    .id = "checkpoint-ids",
    .demand = "Checkpoint IDs increase along a partition's log, so no ID is used twice, even if "
              "its backup failed or was deleted. A checkpoint has the position of the command that "
              "created it. A command with an outdated ID receives the latest checkpoint in "
              "response.",
    .scope = "Every committed checkpoint event.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct latest),
    .on = {.entry = on_entry}};
