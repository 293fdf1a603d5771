/* What the judges' rules say of themselves, and the invariants without a judge: the run driver and
 * the worker find those broken (sim_judges_report). */
#include "sim/judges/invariants.h"

#include "sim/judges/rule.h"

#include <assert.h>
#include <string.h>

static const struct sim_invariant found_by_run[] = {
    {"liveness",
     "The cluster converges within 60 s of virtual time during warm-up, and within 5 min after all "
     "faults have ended and after each broker's upgrade: every partition has a leader, all "
     "replicas agree, all clients are done, "
     "no job is waiting for a worker, and every exporter has stored all records durably and "
     "acknowledged them. The limit grows, up to 2 h, while workers keep completing jobs. "
     "The message names the component that is not making progress. A "
     "built-in search exporter fails a call only because of a fault or a limit.",
     NULL,
     "engine; plugin if it received all records or blocks the other exporters; configuration if "
     "exporters are still clearing their backlog, if disks are full and the engine could not have "
     "freed space (see docs/reference/invariants.md), if commits lag more than 5 s behind the "
     "load, or if one exporter call takes longer than the run waits"},
    {"plugin-hang", "Every exporter call returns.", NULL, "plugin"},
    {"plugin-crash", "No exporter call terminates its process.", NULL, "plugin"},
    {"plugin-memory",
     "Exporter calls do not exhaust the memory of their process. With `leaks: check`, they leak no "
     "memory.", NULL, "plugin"},
    {"assertion",
     "No assertion of the engine fails. The message names the place and what did not hold.", NULL,
     "engine"},
    {"heartbeat",
     "A webhook receiver with `silence` is never without a heartbeat for that long.", NULL,
     "sink, though the break may be anywhere between the engine and the receiver"},
    {"operator-view",
     "Web applications find each instance, flow node, variable, incident, job, task and process "
     "exactly once, in the state that the log gives it. A document only shows states that the log "
     "has had, never returns to an older one, and is written before its record is acknowledged. "
     "Incidents are marked, and finished instances are archived completely, in bounded time.",
     "The `camunda` exporter on a simulated search engine: at each write and acknowledgement, and "
     "within 3 minutes after the last one or the last write of a background task. Excluded: "
     "documents deleted by retention, instances "
     "started before the exporter was last enabled, and instances whose records or keys a restore "
     "discarded while the search engine kept its contents.",
     "plugin; configuration for a wrong index prefix; sink if it has lost documents"},
    {"record-sequence",
     "The `sequence` of records increases by one within a partition and value type.",
     "Acknowledged records in a simulated search engine, at the end and before retention or a "
     "restore removes any. Gaps are checked only while it has lost no document and retention has "
     "deleted no record. Excluded: counters that restart because the exporter was enabled again, "
     "counters of builds with different filters, and records that a restore discarded.",
     "plugin"},
    {"search-layout",
     "An exporter's indices have the names, aliases, shards, replicas, mappings and retention that "
     "its arguments ask for. Each document has the right index, ID and routing, filters, batch "
     "limits, delays and timeouts apply, failed requests are repeated, and other indices are left "
     "alone.",
     "The built-in `elasticsearch` and `camunda` exporters on a simulated search engine. Settings "
     "and retention are not checked if another exporter shares the schema, or if another build or "
     "a fault may have changed it since the exporter was opened.",
     "plugin"},
    {"fault-target",
     "Every fault in the scenario finds its target, and the event that it waits for occurs.", NULL,
     "configuration"},
    {"expectation", "Every entry of the scenario's `expect` list is met.", NULL, "configuration"}};
#define FOUND_BY_RUN ((uint32_t)(sizeof found_by_run / sizeof found_by_run[0]))
_Static_assert(RULE_COUNT + FOUND_BY_RUN <= SIM_INVARIANTS_MAX, "raise SIM_INVARIANTS_MAX");

static struct sim_invariant of_rule(const struct judge_rule *rule) {
    return (struct sim_invariant){rule->id, rule->demand, rule->scope,
                                  rule->blame != NULL ? rule->blame : "engine"};
}

/* How many judges' ids come before this one in the alphabet. */
static uint32_t rank_of(const struct judge_rule *rule) {
    uint32_t rank = 0;
    for (uint32_t i = 0; i < RULE_COUNT; i++) {
        rank += strcmp(judge_rules[i]->id, rule->id) < 0;
    }
    return rank;
}

uint32_t sim_invariant_count(void) { return RULE_COUNT + FOUND_BY_RUN; }

struct sim_invariant sim_invariant(uint32_t i) {
    assert(i < sim_invariant_count());
    uint32_t rule = 0;
    while (i < RULE_COUNT && rank_of(judge_rules[rule]) != i) {
        rule++;
    }
    return i < RULE_COUNT ? of_rule(judge_rules[rule]) : found_by_run[i - RULE_COUNT];
}

const char *sim_invariant_id(uint32_t i) { return sim_invariant(i).id; }

bool sim_invariant_find(const char *id, struct sim_invariant *ret) {
    for (uint32_t i = 0; i < sim_invariant_count(); i++) {
        struct sim_invariant one =
            i < RULE_COUNT ? of_rule(judge_rules[i]) : found_by_run[i - RULE_COUNT];
        if (strcmp(one.id, id) == 0) {
            if (ret != NULL) {
                *ret = one;
            }
            return true;
        }
    }
    return false;
}
