/* What the judges' rules say of themselves, and the invariants without a judge: the run driver and
 * the worker find those broken (sim_judges_report). */
#include "sim/judges/invariants.h"

#include "sim/judges/rule.h"

#include <assert.h>
#include <string.h>

static const struct sim_invariant found_by_run[] = {
    {"liveness",
     "After warm-up, and again after everything has healed, every partition has a leader, all "
     "replicas agree, all clients are done, no job is left waiting for a worker, "
     "and every exporter has everything durable in its sink "
     "and has acknowledged it: within 60 s and 5 min of virtual time. The message names who is "
     "waiting for what.",
     NULL,
     "engine; plugin if it was handed everything or blocks the others; configuration if exporters "
     "are still working off their backlog, if disks are full and the engine could not have made "
     "room (docs/reference/invariants.md says when),"
     " if commits lag more than 5 s behind the load, or if "
     "one exporter call takes longer than the run waits"},
    {"plugin-hang", "Every plugin call returns.", NULL, "plugin"},
    {"plugin-crash", "No plugin call ends its process.", NULL, "plugin"},
    {"plugin-memory",
     "Plugin calls do not take so much memory that the process runs out of it. With "
     "`leaks: check`, they lose none.", NULL, "plugin"},
    {"assertion",
     "No assertion of the engine fails. The message names the place and what did not hold.", NULL,
     "engine"},
    {"heartbeat",
     "A webhook receiver with `silence` is never without a heartbeat for that long.", NULL,
     "sink, though the break may be anywhere between the engine and the receiver"},
    {"operator-view",
     "Web applications find each instance, flow node, variable, incident, job, task and process "
     "once and as the log has it. An instance is archived whole or not at all, and a deleted "
     "process never shows as active again.",
     "The exporter `camunda` on a simulated search engine, within 3 minutes after all was "
     "acknowledged. Not what retention has deleted, instances that began before the exporter "
     "was last enabled, or those whose records or keys a restore has taken back.",
     "plugin; configuration for a wrong index prefix; sink once that has lost something"},
    {"record-sequence",
     "The `sequence` of records rises by one within a partition and value type.",
     "Acknowledged records in a simulated search engine; gaps only while it has lost none and "
     "retention has deleted none. Not where counters restart because the exporter was enabled "
     "again, and not records that a restore has discarded.",
     "plugin"},
    {"fault-target",
     "Every fault of the scenario finds its target, and the event it waits for happens.", NULL,
     "configuration"},
    {"expectation", "Whatever the scenario expects comes true.", NULL, "configuration"}};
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
