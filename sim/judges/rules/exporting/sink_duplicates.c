/* Judge sink-duplicates: the rule at the end says what it demands.
 *
 * Sound: an exporter that moves a document copies it first, so a second copy that is gone at the
 * end counts only if the exporter has never deleted one.
 * Evidence: facts SINK_HOLDS. Memory: that of the holdings. */
#include "sim/judges/rule.h"

/* The exporter is not to blame if it gave every second copy the ID of the first. */
static bool blames_indices(struct sim_judges *b, wg_partition_id p, uint32_t exporter,
                           bool are_gone) {
    const struct judge_holdings *holdings = &judge_ledger(b, p, exporter)->holdings;
    if (holdings->in_two_indices == 0 || holdings->in_two_indices < holdings->doubled.count) {
        return false;
    }
    bool by_upgrade = holdings->in_two_versions > 0;
    judge_violate(
        b, RULE_SINK_DUPLICATES,
        sim_reason_position(by_upgrade ? "indices-of-two-versions" : "index-rolled-over",
                            holdings->doubled.first),
        SIM_BLAME_CONFIGURATION, p, (int32_t)exporter,
        "exporter %s stored %llu record(s) again with the same ID, first record %lld, but "
        "the copies went to %s%s",
        judge_exporter_id(b, exporter), (unsigned long long)holdings->doubled.count,
        (long long)holdings->doubled.first,
        by_upgrade ? "the indices of two versions" : "an index and its successor",
        are_gone ? ", until retention, a fault or a restore removed them" : "");
    return true;
}

static void look_at(struct sim_judges *b, wg_partition_id p, uint32_t exporter) {
    const struct judge_holdings *holdings = &judge_ledger(b, p, exporter)->holdings;
    struct judge_position_list twice = {0};
    if (!holdings->forbids_duplicates) {
        return;
    }
    judge_weigh(b, RULE_SINK_DUPLICATES);
    for (uint32_t i = 0; i < holdings->records.count; i++) {
        const struct judge_holding *holding = sim_paged_at(&holdings->records, i);
        if (holding->copies > 1) {
            judge_position_list_add(&twice, (wg_position)i + 1);
        }
    }
    if (twice.count > 0 && blames_indices(b, p, exporter, false)) {
        return;
    }
    if (twice.count > 0) {
        judge_violate(b, RULE_SINK_DUPLICATES, sim_reason_position("stored-twice", twice.first),
                      SIM_BLAME_PLUGIN, p, (int32_t)exporter,
                      "the sink of exporter %s contains %llu record(s) more than once: %s",
                      judge_exporter_id(b, exporter), (unsigned long long)twice.count, twice.text);
    } else if (holdings->doubled.count > 0 && !holdings->has_deleted &&
               !blames_indices(b, p, exporter, true)) {
        judge_violate(b, RULE_SINK_DUPLICATES,
                      sim_reason_position("was-stored-twice", holdings->doubled.first),
                      SIM_BLAME_PLUGIN, p, (int32_t)exporter,
                      "the sink of exporter %s contained %llu record(s) more than once, first "
                      "record %lld, until retention, a fault or a restore removed the copies",
                      judge_exporter_id(b, exporter), (unsigned long long)holdings->doubled.count,
                      (long long)holdings->doubled.first);
    }
}

static void on_finish(struct sim_judges *b) {
    for (wg_partition_id p = 1; p <= b->setup->partition_count; p++) {
        for (uint32_t e = 0; e < b->setup->exporter_count; e++) {
            look_at(b, p, e);
        }
    }
}

const struct judge_rule judge_sink_duplicates_rule = {
    .id = "sink-duplicates",
    .demand = "A service never contains a record twice, however often the record was sent. "
              "Nor does any other sink, if the run had no fault, error or second delivery.",
    .scope = "The first applies to simulated services with `duplicates: forbidden`, and the "
             "second to your own exporters. An exporter that deletes documents may be moving "
             "them, so only the end of its run is checked.",
    .blame = "plugin; configuration if the copies have the same ID, and an upgrade or a rollover "
             "put them into different indices",
    .on = {.finish = on_finish},
};
