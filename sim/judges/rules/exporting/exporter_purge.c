/* Checker exporter-purge: the rule at the end says what it demands.
 *
 * Evidence: facts PLUGIN_CONTRACT (purges), for which the host has read the sink.
 * Memory: none. */
#include "sim/judges/rule.h"

static void on_contract(struct sim_judges *b, const struct sim_fact *fact) {
    if (fact->c != SIM_CONTRACT_PURGED && fact->c != SIM_CONTRACT_PURGE_FAILED) {
        return;
    }
    const char *id = judge_exporter_id(b, (uint32_t)fact->b);
    judge_weigh(b, RULE_EXPORTER_PURGE);
    if (fact->c == SIM_CONTRACT_PURGE_FAILED) {
        judge_violate(b, RULE_EXPORTER_PURGE,
                      sim_reason(fact->d == 0 ? "purge-fails" : "repeated-purge-fails"),
                      SIM_BLAME_PLUGIN, 0, (int32_t)fact->b, "exporter %s failed in %s%s%.*s", id,
                      fact->d == 0 ? "purge" : "a second purge", fact->len == 0 ? "" : ": ",
                      (int)fact->len, (const char *)fact->ptr);
    } else if (fact->d > 0) {
        judge_violate(b, RULE_EXPORTER_PURGE, sim_reason("records-left"), SIM_BLAME_PLUGIN, 0,
                      (int32_t)fact->b,
                      "exporter %s returned from purge, but its sink still holds records", id);
    }
}

const struct judge_rule judge_exporter_purge_rule = {
    .id = "exporter-purge",
    .demand = "An instance that was configured but not opened deletes all stored records in "
              "`purge`, and a second purge succeeds too.",
    .scope = "Exporters that implement `purge` (since Zeebe 8.8), with the default sink, "
             "`sink.contents`, or a search, table or topic service.",
    .blame = "plugin",
    .on = {.fact[SIM_FACT_PLUGIN_CONTRACT] = on_contract},
};
