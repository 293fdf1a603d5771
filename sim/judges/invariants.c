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
     "replicas agree, all clients are done, a cluster change is completed, its members and "
     "priorities are on every replica, running brokers have deleted the replicas that left, "
     "no job is waiting for a worker, and every exporter has stored all records durably and "
     "acknowledged them. A run also waits for a flush that is up to an hour away. "
     "The limit grows, up to 2 h, while workers keep completing jobs, a "
     "snapshot transfer advances, or all exporters keep up with a growing log. "
     "With `heal: coreFirst`, a healed majority first makes progress without the other brokers. "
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
    {"safe-operations",
     "The scenario's steps and faults do not destroy data: a restore fits the sinks, a copy "
     "removes no record from a sink, and enough replicas keep their volumes. The failback of a "
     "region follows its procedure, and leaves the same documents in both sinks. Each mistake is "
     "reported once, with what it cost (docs/reference/mistakes.md).",
     NULL, "configuration"},
    {"fault-target",
     "Every fault in the scenario finds its target, and whatever a fault or step must wait for "
     "occurs.",
     NULL, "configuration"},
    {"expectation", "Every entry of the scenario's `expect` list is met.", NULL, "configuration"}};
#define FOUND_BY_RUN ((uint32_t)(sizeof found_by_run / sizeof found_by_run[0]))
static_assert(RULE_COUNT + FOUND_BY_RUN <= SIM_INVARIANTS_MAX, "raise SIM_INVARIANTS_MAX");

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
