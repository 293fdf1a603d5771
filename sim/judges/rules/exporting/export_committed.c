/* Judge export-committed: the rule at the end says what it demands.
 *
 * Sound: directors read up to the commit index that raft announced, and a committed record never
 * changes. What a sink gets for a record is a function of the record in all exporters of this
 * house; a foreign exporter whose documents differ between deliveries is told apart by blame.
 * Blame: engine for calls; for a put whose digest differs from the first one, plugin.
 * Evidence: facts PLUGIN_CALL (d=position; ptr=the struct wg_record handed out, or NULL), SINK_PUT
 * (c=content digest, 0 = none); committed records.
 * Memory: 4 bytes per stored record above the rollback horizon. */
#include "sim/judges/rule.h"

#define FARTHEST_PUT (INT64_C(1) << 24)

static void check_content(struct sim_judges *b, const struct sim_fact *fact) {
    wg_position position = (wg_position)fact->d;
    const struct judge_canon_record *record =
        judge_canon_record(judge_canon(b, fact->partition), position);
    if (record == NULL || fact->ptr == NULL) {
        return;
    }
    judge_weigh(b, RULE_EXPORT_COMMITTED);
    const struct wg_record *handed = fact->ptr;
    if (handed->position != position || judge_content_hash(handed) != record->hash) {
        judge_violate(b, RULE_EXPORT_COMMITTED, sim_reason_position("content-differs", position),
                      SIM_BLAME_ENGINE, fact->partition, (int32_t)fact->b,
                      "broker %u exported record %lld to exporter %s with content that differs "
                      "from the committed record",
                      fact->node, (long long)position, judge_exporter_id(b, (uint32_t)fact->b));
    }
}

static void on_call(struct sim_judges *b, const struct sim_fact *fact) {
    wg_partition_id p = fact->partition;
    if (fact->c != WG_PLUGIN_EXPORT) {
        return;
    }
    wg_position position = (wg_position)fact->d;
    if (position > judge_canon(b, p)->last_position) {
        judge_canon_settle(b, fact->node, p);
    }
    if (position < 1 || position > judge_canon(b, p)->last_position) {
        judge_violate(b, RULE_EXPORT_COMMITTED, sim_reason_position("not-committed", position),
                      SIM_BLAME_ENGINE, p, (int32_t)fact->b,
                      "broker %u exported record %lld to exporter %s, but only records up to %lld "
                      "are committed",
                      fact->node, (long long)position, judge_exporter_id(b, (uint32_t)fact->b),
                      (long long)judge_canon(b, p)->last_position);
        return;
    }
    check_content(b, fact);
}

/* The digest of the first put, stored if there was none; 0 = forgotten. */
static uint32_t first_digest(struct judge_ledger *ledger, wg_position position, uint32_t digest) {
    if (position < ledger->first_digest) {
        return 0;
    }
    while (position - ledger->first_digest >= ledger->digests.count) {
        *(uint32_t *)sim_paged_push_blank(&ledger->digests) = 0;
    }
    uint32_t *first = sim_paged_edit(&ledger->digests, (uint32_t)(position - ledger->first_digest));
    *first = *first == 0 ? digest : *first;
    return *first;
}

static void on_put(struct sim_judges *b, const struct sim_fact *fact) {
    wg_position position = (wg_position)fact->b;
    wg_partition_id p = fact->partition;
    if (p < 1 || p > b->setup->partition_count || fact->a >= b->setup->exporter_count ||
        position < 1 || position > judge_canon(b, p)->last_position + FARTHEST_PUT) {
        return;
    }
    uint32_t digest = (uint32_t)(fact->c ^ fact->c >> 32) | (fact->c != 0 ? 1u : 0u);
    uint32_t first = first_digest(judge_ledger(b, p, (uint32_t)fact->a), position, digest);
    if (digest != 0 && first != 0 && digest != first) {
        judge_violate(b, RULE_EXPORT_COMMITTED,
                      sim_reason_position("stored-content-changed", position), SIM_BLAME_PLUGIN, p,
                      (int32_t)fact->a,
                      "exporter %s stored record %lld again with different content",
                      judge_exporter_id(b, (uint32_t)fact->a), (long long)position);
    }
}

const struct judge_rule judge_export_committed_rule = {
    .id = "export-committed",
    .demand =
        "Only committed records are exported, and a record has the same content whenever it is "
        "exported or stored in a sink.",
    .scope = "Every export call and every write to a sink.",
    .blame = "engine for an export call; plugin for a write that differs from the first one",
    .on = {.fact_before[SIM_FACT_PLUGIN_CALL] = on_call,
           .fact[SIM_FACT_SINK_PUT] = on_put},
};
