/* Judge sink-state: the rule at the end says what it demands.
 *
 * Sound: faults change how often and when an exporter gets a record, never which records there are.
 * A cell that depends on timing also differs between two fault-free runs, and is left out.
 * Evidence: the rows of the sink after the run and after reference runs
 * (sim/storage_checks). Memory: none. */
#include "sim/judges/rule.h"
#include "sim/judges/stored.h"

bool sim_judges_was_restored(const struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        if (b->setup->exporter_count > 0 && judge_ledger(b, p, 0)->went_back) {
            return true;
        }
    }
    return false;
}

bool sim_judges_was_disabled(const struct sim_judges *b, uint32_t exporter) {
    bool was_disabled = false;
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        was_disabled = was_disabled || judge_enabled_changed(b, p, exporter);
    }
    return was_disabled;
}

bool sim_judges_is_filtered(const struct sim_judges *b, uint32_t exporter,
                            wg_partition_id partition, wg_position position) {
    return judge_bits_get(&judge_ledger(b, partition, exporter)->filtered, (uint64_t)position);
}

bool sim_judges_is_settled(const struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                           wg_position position) {
    const struct judge_ledger *ledger = judge_ledger(b, partition, exporter);
    if (position > ledger->max_ack) {
        return false;
    }
    /* What it had buffered when it was disabled never comes again, whatever it acknowledges. */
    return !judge_enabled_changed(b, partition, exporter) ||
           judge_bits_get(&ledger->owed, (uint64_t)position) ||
           judge_bits_get(&ledger->tally.skipped, (uint64_t)position);
}

void sim_judges_state_compared(struct sim_judges *b) { judge_weigh(b, RULE_SINK_STATE); }

#define DIFFERS "has wrong rows:", "the sink of "
#define DEPENDS_ON(what) "stores depends on " what ":", "what "
#define IN_SAMPLE "got the sample log without faults, but in"

/* The reason, and the words after the exporter, before it, and after the evidence. */
static const char *const words[SIM_MISMATCH_COUNT][4] = {
    {"assertion", "fails an assertion:"},
    {"differs-from-approved", "differs from its approved state:"},
    {"not-approved", "has no approved state in"},
    {"blocking-record", "is blocked by the record"},
    {"lost-in-upgrade", "loses data in its upgrade:"},
    {"dropped-by-upgrade", "stores less after its upgrade:"},
    {"fails-without-faults", "got the records of this run in one go and without faults, but"},
    {"fails-without-faults", "got the sample log without faults, but"},
    {"acked-entity-lost", "acknowledged a record while its sink had"},
    {"out-of-order", "stored records out of order:"},
    {"split-instance", "spread a process instance over several partitions of a topic:"},
    {"retry-grows", "added a record to its batch again with each retry:"},
    {"empty-messages", "stored empty messages in place of records:"},
    {"lines-missing", DIFFERS},
    {"lines-extra", DIFFERS},
    {"partitions-collide", "confuses records of different partitions:", NULL,
     "; a position is unique only within its partition"},
    {"partition-order", DEPENDS_ON("the order in which partitions export")},
    {"batch-ends", DEPENDS_ON("where its batches end")},
    {"timestamp-order", DEPENDS_ON("the order of timestamps")},
    {"not-repeatable", "has rows that vary from run to run:", "the sink of "},
    {"wrong-expiry", DEPENDS_ON("the date")},
    {"incomplete", IN_SAMPLE},
    {"swapped-columns", IN_SAMPLE},
    {"changed-by-command", IN_SAMPLE},
    {"wrong-copy", IN_SAMPLE},
    {"incomplete", "omits an entity even without faults:"},
    {"wrong-copy", "changes a value in"},
    {"left-open", "misses the end of an entity in"},
    {"wrong-parent", "refers to the wrong row in"},
    {"shared-row", "keeps only one of two entities in"},
    {"erased-value", "erases a value in"},
    {"missing-parent", "refers to a missing row in"},
    {"needless-dead-letter", "gave up on a record that it can export:"},
    {"shared-dead-letter", "keeps only one dead letter for each entity in"}};

const char *sim_mismatch_reason(enum sim_mismatch how) { return words[how][0]; }

void sim_judges_state_violated(struct sim_judges *b, uint32_t exporter, enum sim_mismatch how,
                               const struct sim_place *place, const char *evidence) {
    const char *const *row = words[how];
    uint32_t index = b->violation_count;
    judge_violate(b, RULE_SINK_STATE, sim_reason(row[0]), SIM_BLAME_PLUGIN, 0, (int32_t)exporter,
                  "%sexporter %s %s %s%s", row[2] != NULL ? row[2] : "",
                  judge_exporter_id(b, exporter), row[1], evidence, row[3] != NULL ? row[3] : "");
    if (index < b->violation_count) {
        b->violations[index].place = *place;
    }
}

const struct judge_rule judge_sink_state_rule = {
    .id = "sink-state",
    .demand = "After a run, the sink is in the same state as after exporting the same records once "
              "without faults. It does not depend on whether partitions use the same positions. "
              "The exporter does not fail in such a run, and its tables agree with a sample log "
              "(docs/reference/sink-checks.md). It passes "
              "`sink.assert`, `sink.approved` and `sink.history`, and loses nothing in an upgrade. "
              "Its queues have no empty messages, and are in the order that `sink.order` requires.",
    .scope =
        "Exporters whose sink shows its state, and is cleared or belongs to one run. Queues, and "
        "all tables with `stateMatch: atLeast`, may have extra rows. Not checked after a restore, "
        "or in cells that differ between fault-free runs.",
    .blame = "plugin",
};
