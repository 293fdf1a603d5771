/* Test cases for the parts of the exporter contract that only newer versions of Zeebe have. */
#include "sim/kit/cases/cases.h"

#include "sim/kit/cases/trial.h"
#include "sim/os/files.h"
#include "waggle/exporter.h"

#include <stdlib.h>

#define ONLY_IF(counter, reason) KIT_ONLY_IF("exporter." counter, reason)
#define KILLS                                                                                      \
    "  - { after: { event: exporter.export, nth: 5 }, fault: broker.kill, for: 1s }\n"             \
    "  - { at: 15300ms, fault: broker.kill, target: all, for: 1s }\n"
#define OUTAGES                                                                                    \
    "  - { at: 4s, fault: sink.down, for: 4s }\n"                                                  \
    "  - { at: 12s, fault: sink.down, for: 3s }\n"

/* --- new-partition ---------------------------------------------------------------------------- */

/* `keys`: of the load that follows the change. */
#define ADDS_PARTITIONS(keys)                                                                      \
    "workload:\n"                                                                                  \
    "  - { process: one-task, until: 1500ms, burst: { size: 2, every: 1s }, failures: 50%,\n"      \
    "      variables: 16B, workers: { timeout: 1s }, trickle: 4s }\n"                              \
    "  - { process: one-task, from: 6s, until: 8500ms, burst: { size: 12, every: 2s },\n"          \
    "      failures: 50%, variables: 16B, workers: { timeout: 1s }" keys " }\n"                    \
    "steps:\n"                                                                                     \
    "  - { at: 3s, do: request, request: PATCH /cluster,\n"                                        \
    "      body: '{\"partitions\":{\"count\":3}}' }\n"

static struct kit_fit if_partitions_can_be_added(const struct kit_target *target) {
    return kit_require(wg_zeebe_traits[target->source->cluster.version].partition_scaling,
                       KIT_UNRELATED, "adding partitions needs --zeebe-version 8.8 or later");
}

/* That a new partition's log lacks the definitions is inferred, so it must not fail the case. */
static void try_with_new_version(struct kit_test *test, const struct kit_case *failed,
                                 struct kit_case_result *result, const struct kit_reruns *reruns) {
    char *note = cli_text("; note: it fails unless the process is deployed again, because a new "
                          "partition's log has no earlier PROCESS CREATED (inferred, not seen on "
                          "a real cluster): %s",
                          result->happened);
    struct kit_case redeployed = *failed;
    redeployed.name = "new-partition-redeployed";
    redeployed.yaml = ADDS_PARTITIONS(", redeploy: 1500ms");
    redeployed.diagnose = NULL;
    reruns->run_instead(test, &redeployed, result);
    kit_result_add_to_pass(result, note);
}

/* --- the table -------------------------------------------------------------------------------- */

static const struct kit_case rows[] = {
    {.name = "accept-intent",
     .rank = 580,
     .expected = "stores every record whose intent its filter accepts",
     .capability = WG_EXPORTER_CAN_ACCEPT_INTENT,
     .yaml = "faults:\n" KILLS,
     .conditions = {ONLY_IF("intentFilters", "the exporter does not use acceptIntent")}},
    {.name = "accept-record",
     .rank = 590,
     .expected = "filters the same records after a restart, and stores all others",
     .capability = WG_EXPORTER_CAN_ACCEPT_RECORD,
     .yaml = "steps: [{ at: 15s, do: takeSnapshot }]\nfaults:\n" KILLS,
     .conditions = {KIT_NEEDS("exporter.filteredRecords",
                              "acceptRecord rejected no record of this load"),
                    KIT_CONTINUED}},
    {.name = "replay",
     .needs_full_load = true,
     .rank = 600,
     .expected = "stores the records that it requests again",
     .capability = WG_EXPORTER_CAN_REQUEST_REPLAY,
     .yaml = "steps: [{ at: 11s, do: takeSnapshot }]\nfaults:\n" OUTAGES
             "  - { at: 18s, fault: broker.stop, target: all, for: 1s }\n",
     .conditions = {ONLY_IF("replaysGranted", "the exporter requested no replay")}},
    {.name = "reopen",
     .needs_full_load = true,
     .rank = 610,
     .expected = "loses nothing when it is reopened at its own request",
     .capability = WG_EXPORTER_CAN_REOPEN,
     .yaml = "faults:\n" OUTAGES,
     .conditions = {ONLY_IF("reopens", "the exporter did not ask to be reopened")}},
    {.name = "strict-configuration",
     .rank = 620,
     .expected = "rejects an argument that it does not know",
     .capability = WG_EXPORTER_CAN_STRICT_ARGS,
     .workload = "rate: 2/s, until: 2s",
     .yaml = "contract: strictConfiguration\n",
     .conditions = {ONLY_IF("strictConfigurationsChecked", "the configuration is not strict")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "context",
     .needs_full_load = true,
     .rank = 630,
     .expected = "works with a licence key in its context, and keeps it out of `log` messages",
     .limits = "Standard error is not searched.",
     .capability = WG_EXPORTER_CAN_CONTEXT,
     .workload = "rate: 2/s, until: 2s",
     .yaml = "contract: context\n",
     .conditions = {ONLY_IF("contextReads",
                            "the exporter reads no cluster ID, tenant or licence key")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "new-partition",
     .expected = "stores the records of partitions that are added while it runs",
     .limits = "The cluster grows from one partition to three, with a built-in load. A failure "
               "that disappears if the process is deployed again afterwards is only a note: "
               "Waggle infers that a [new partition](cluster-changes.md#new-partitions) exports "
               "no earlier definitions.",
     .cluster = KIT_HISTORY_CLUSTER("1"),
     .yaml = ADDS_PARTITIONS(""),
     .needs = "Zeebe 8.8",
     .applies = if_partitions_can_be_added,
     .diagnose = try_with_new_version,
     .conditions = {KIT_AT_LEAST(2, "exposed.partitions",
                                 "the exporter got no record in a new partition")}},
    /* Last of all cases: it may delete what runs beside it have stored. */
    {.name = "purge",
     .rank = KIT_RANK_ALONE,
     .expected = "deletes all stored records when it is purged without being opened",
     .limits =
         "**This calls the exporter's real `purge`**, but only if Waggle has seen its records "
         "in the run's sink. Whatever else that method deletes is gone too.",
     .capability = WG_EXPORTER_CAN_PURGE,
     .cluster = KIT_ONE_BROKER ", partitions: 2",
     .workload = "rate: 2/s, until: 5s",
     .yaml = "contract: purge\n",
     .conditions = {KIT_NEEDS("exporter.purgesChecked", "the purge was not checked")},
     .requirement = KIT_REQUIRES_CALLS},
};
const struct kit_case_table kit_contract_cases = {"Newer versions of Zeebe", rows, KIT_COUNT(rows)};
