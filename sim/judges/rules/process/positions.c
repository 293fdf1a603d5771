/* Judge positions, in detail: over the committed entries of a partition, record positions are dense
 * and increase by one per record; an entry's lowest and highest position (and its asqn) agree with
 * its records; a record's source lies before it and names a COMMAND; the bytes are a whole, sound
 * batch.
 *
 * Scope: every committed application entry, once.
 * Sound: the sequencer starts behind the last committed position, counts up without a hole, and
 * raft refuses an entry that does not follow the one before; only commands have follow-ups.
 * Evidence: bytes from facts DISK_WRITE, decoded by our own reader; claim COMMIT says which count.
 * Memory: none of its own; the type of a source is looked up in the canonical records, and a source
 * below the rollback horizon is not looked up. */
#include "sim/judges/rule.h"

static void check_frame(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    wg_position expected = judge_canon(b, p)->last_position + 1;
    uint64_t span = (uint64_t)(entry->highest - entry->lowest) + 1;
    if (!entry->readable) {
        judge_violate(b, RULE_POSITIONS, sim_reason_entry("malformed-batch", entry->index),
                      SIM_BLAME_ENGINE, p, -1,
                      "committed entry %llu is not a valid batch of records",
                      (unsigned long long)entry->index);
    } else if (entry->lowest != expected || span != entry->count || entry->asqn != entry->lowest) {
        judge_violate(b, RULE_POSITIONS, sim_reason_entry("wrong-position-range", entry->index),
                      SIM_BLAME_ENGINE, p, -1,
                      "committed entry %llu declares positions %lld to %lld (asqn %lld) for %u "
                      "records; the next position should be %lld",
                      (unsigned long long)entry->index, (long long)entry->lowest,
                      (long long)entry->highest, (long long)entry->asqn, entry->count,
                      (long long)expected);
    }
}

/* Type of record `position`, which lies before or in `entry`; NULL type = unknown. */
static uint8_t type_of(const struct sim_judges *b, wg_partition_id p,
                       const struct judge_entry *entry, wg_position position) {
    if (position >= entry->lowest && position - entry->lowest < entry->count) {
        return entry->records[position - entry->lowest].record_type;
    }
    const struct judge_canon_record *record = judge_canon_record(judge_canon(b, p), position);
    return record == NULL ? WG_RECORD_TYPE_NULL : record->record_type;
}

static void check_record(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry,
                         uint32_t i) {
    const struct judge_record *record = &entry->records[i];
    wg_position expected = entry->lowest + (wg_position)i;
    if (record->position != expected) {
        judge_violate(b, RULE_POSITIONS, judge_reason("wrong-position", record), SIM_BLAME_ENGINE,
                      p, -1, "record %u of committed entry %llu has position %lld, not %lld", i,
                      (unsigned long long)entry->index, (long long)record->position,
                      (long long)expected);
        return;
    }
    if (record->source < 0) {
        return;
    }
    uint8_t type = record->source >= record->position ? WG_EVENT
                                                      : type_of(b, p, entry, record->source);
    if (type != WG_COMMAND && type != WG_RECORD_TYPE_NULL) {
        judge_violate(b, RULE_POSITIONS, judge_reason("invalid-source", record), SIM_BLAME_ENGINE,
                      p, -1,
                      "record %lld names record %lld as its source, which is not an earlier "
                      "command",
                      (long long)record->position, (long long)record->source);
    }
}

static void on_entry(struct sim_judges *b, wg_partition_id p, const struct judge_entry *entry) {
    if (entry->kind != JUDGE_APPLICATION) {
        return;
    }
    judge_weigh(b, RULE_POSITIONS);
    check_frame(b, p, entry);
    for (uint32_t i = 0; i < entry->count; i++) {
        check_record(b, p, entry, i);
    }
}

const struct judge_rule judge_positions_rule = {
    .id = "positions",
    .demand =
        "The positions of a partition's committed records increase by one, without gaps. Every "
        "entry is a valid batch whose header agrees with its records, and the source of a record "
        "is an earlier command.",
    .scope = "Every committed entry that holds records.",
    .on = {.new_entry = on_entry},
};
