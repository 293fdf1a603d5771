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
                      "record %lld makes checkpoint %lld although there was checkpoint %lld",
                      (long long)record->position, (long long)detail->checkpoint,
                      (long long)latest->id);
    }
    if (detail->cut != record->source) {
        judge_violate(b, RULE_CHECKPOINT_IDS, judge_reason("wrong-checkpoint-position", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld says that checkpoint %lld is at %lld, but command %lld made it",
                      (long long)record->position, (long long)detail->checkpoint,
                      (long long)detail->cut, (long long)record->source);
    }
}

static void ignored(struct sim_judges *b, wg_partition_id p, const struct latest *latest,
                    const struct judge_record *record, const struct judge_detail *detail) {
    if (detail->checkpoint != latest->id || detail->cut != latest->cut) {
        judge_violate(b, RULE_CHECKPOINT_IDS, judge_reason("wrong-latest-checkpoint", record),
                      SIM_BLAME_ENGINE, p, -1,
                      "record %lld names checkpoint %lld at %lld as the latest, but that is "
                      "checkpoint %lld at %lld",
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
        } else {
            ignored(b, p, latest, record, detail);
        }
    }
}

const struct judge_rule judge_checkpoint_ids_rule = {
    .id = "checkpoint-ids",
    .demand = "The ids of a partition's checkpoints ascend in its log, so that none is used twice, "
              "also if its backup has failed or was deleted. A checkpoint lies at the command that "
              "made it; who comes too late is told the latest one.",
    .scope = "Every committed event of checkpoints.",
    .copies = JUDGE_PER_PARTITION,
    .bytes = sizeof(struct latest),
    .on = {.entry = on_entry}};
