/* Judge sink-content: the rule at the end says what it demands.
 *
 * Sound: a committed record never changes, so a document that does depends on who exported it, as
 * with a counter that was not stored together with the position.
 * Evidence: facts SINK_HOLDS, and the documents that sim/storage_checks has compared
 * with their records. Memory: that of the holdings. */
#include "sim/judges/rule.h"
#include "sim/judges/stored.h"

#include <stdio.h>
#include <string.h>

#define OTHER_CONTENT "with different content"

static void on_holds(struct sim_judges *b, const struct sim_fact *fact) {
    uint32_t exporter = (uint32_t)fact->a;
    judge_weigh(b, RULE_SINK_CONTENT);
    if (judge_ledger(b, fact->partition, exporter)->holdings.has_changed) {
        judge_violate(
            b, RULE_SINK_CONTENT,
            sim_reason_position(fact->d == SIM_HOLD_REPLACED ? "overwritten" : "copy-differs",
                                (wg_position)fact->b),
            SIM_BLAME_PLUGIN, fact->partition, (int32_t)exporter,
            "exporter %s %s record %lld " OTHER_CONTENT, judge_exporter_id(b, exporter),
            fact->d == SIM_HOLD_REPLACED ? "overwrote" : "stored a second copy of",
            (long long)fact->b);
    }
}

void sim_judges_describe_change(struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                                wg_position position, const char *difference) {
    for (struct sim_violation *v = b->violations;
         v != NULL && v < b->violations + b->violation_count; v++) {
        char *end = strstr(v->message, OTHER_CONTENT);
        if (v->invariant == judge_sink_content_rule.id && v->exporter == (int32_t)exporter &&
            v->partition == partition && v->reason.position == position && end != NULL &&
            strcmp(end, OTHER_CONTENT) == 0) {
            size_t len = strlen(v->message);
            snprintf(v->message + len, sizeof v->message - len, ": %s", difference);
            return;
        }
    }
}

void sim_judges_documents_compared(struct sim_judges *b, uint64_t count) {
    b->judged[RULE_SINK_CONTENT] += count;
}

void sim_judges_wrong_content(struct sim_judges *b, uint32_t exporter, wg_partition_id partition,
                              wg_position position, const char *difference) {
    judge_violate(b, RULE_SINK_CONTENT, sim_reason_position("value-differs", position),
                  SIM_BLAME_PLUGIN, partition, (int32_t)exporter,
                  "exporter %s stored record %lld with an incorrect value: %s",
                  judge_exporter_id(b, exporter), (long long)position, difference);
}

const struct judge_rule judge_sink_content_rule = {
    .id = "sink-content",
    .demand = "A stored document has the values of its record. A record that is written to a "
              "service again produces the same document.",
    .scope = "JSON documents that represent one record, in simulated services, the default sink "
             "and the output of `sink.contents`. Properties may be added, dropped or encoded "
             "differently. Values are compared for exporters that are not built in.",
    .blame = "plugin",
    .on = {.fact[SIM_FACT_SINK_HOLDS] = on_holds},
};
