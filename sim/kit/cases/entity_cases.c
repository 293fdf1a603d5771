/* Test cases for exporters that keep entities, and that ignore the records of all others. */
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/case_result.h"
#include "sim/os/files.h"

#include <inttypes.h>
#include <stdlib.h>

#define NEEDS_STATE                                                                                \
    .needs = "`database`, `state` or a search engine", .applies = if_state_is_visible

static struct kit_fit if_state_is_visible(const struct kit_target *target) {
    return kit_require(target->exporter->sink.has_state, KIT_UNRELATED,
                       "the sink's state is not visible");
}

static void decide_sample_log(struct kit_case_result *result, const struct kit_case *test,
                              const struct kit_target *target) {
    const char *excuse = kit_excuse(&result->job.result, SIM_UNCHECKED_NO_MODEL);
    result->claims_no_storage = false; /* the summary names the columns that were not checked */
    if (excuse != NULL) {
        kit_result_not_tested(result, excuse, NULL);
    } else if (kit_result_meets_conditions(result, test, target)) {
        uint64_t tables = kit_counter(&result->job.result, "sink.tablesChecked");
        kit_result_passed(result, cli_text("%" PRIu64 " table(s)", tables));
    }
}

static const struct kit_case rows[] = {
    {.name = "sample-log",
     .rank = 75,
     .is_in_first_pass = true,
     .runs_beside_first = true,
     .needs_full_load = true,
     .expected = "stores the same for equal instances, and copies unusual values unchanged",
     .limits =
         "The case applies all [checks](sink-checks.md#the-model) to the sample log, and names "
         "the columns that the model cannot predict.",
     .workload = "rate: 2/s, until: 2s",
     .yaml = "contract: sampleLog\n",
     NEEDS_STATE,
     .decide = decide_sample_log,
     .conditions = {KIT_NEEDS("sink.tablesChecked",
                              "no table could be checked against the sample log")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "open-entities",
     .rank = 145,
     .expected = "loses nothing of the instances that are still open at the end",
     .limits = "Workers stop before an outage and a kill, so no later record repairs a row.",
     .workload = "rate: 2/s, burst: { size: 2, every: 10250ms }, until: 12s",
     .workers = "timeout: 1s, until: 3s",
     .yaml = "steps: [{ at: 10s, do: takeSnapshot }]\n"
             "faults:\n"
             "  - { at: 4s, fault: sink.down, for: 3s }\n"
             "  - { at: 10300ms, fault: broker.kill, target: all, for: 1s }\n",
     NEEDS_STATE,
     .conditions = {KIT_EXPOSED("kills", "the exporter had no record before the kill")}},
    {.name = "ignored-records",
     .rank = 85,
     .expected = "acknowledges records that it ignores, and opens again afterwards",
     .limits = "The case has its own load, also with `--workload own`: instances without jobs or "
               "variables, of which one partition gets none before the restart.",
     .cluster = KIT_HISTORY_CLUSTER("2"),
     .yaml = "processes: [{ id: waits, steps: [{ timer: wait, after: 1s }] }]\n"
             "workload: [{ process: waits, burst: { size: 1, every: 1s }, until: 1500ms,\n"
             "             workers: { timeout: 1s }, trickle: 4s }]\n"
             "steps: [{ at: 12s, do: takeSnapshot }]\n"
             "faults: [{ at: 13s, fault: broker.stop, target: all, for: 1s }]\n",
     .may_store_nothing = true,
     .decide = kit_decide_by_conditions,
     .conditions = {KIT_ONLY_IF("exposed.closes", KIT_NO_RECORDS)},
     .requirement = KIT_REQUIRES_CALLS},
};

const struct kit_case_table kit_entity_cases = {"Projections", rows, KIT_COUNT(rows)};
