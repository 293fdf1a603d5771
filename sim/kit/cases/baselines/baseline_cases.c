/* The test cases for an approved state, real records and the previous release. */
#include "reports/findings/traits.h"
#include "sim/storage_checks/approved_check.h"
#include "sim/storage_checks/history_run.h"
#include "sim/kit/cases/baselines/baselines.h"
#include "sim/kit/cases/trial.h"
#include "sim/os/files.h"
#include "sim/sweep/run_dir.h"

#include <inttypes.h>
#include <unistd.h>

#define TOLERATE(reason, why)                                                                      \
    "  - { invariant: sink-state, exporter: tested, reasonId: " reason ", max: 20, "               \
    "reason: " why " }\n"
/* What the sample log shows about the first build. */
#define TOLERATE_MODEL(why)                                                                        \
    "tolerate:\n" TOLERATE("incomplete", why) TOLERATE("swapped-columns", why)                     \
        TOLERATE("changed-by-command", why)

/* The history is exported after the run, which is therefore as short as possible. */
#define STORED_HISTORY                                                                             \
    .workload = "burst: { size: 1, every: 1s }, until: 1500ms",                                    \
    .yaml = TOLERATE_MODEL("steady reports it"), .decide = decide_history, .diagnose = name_file,  \
    .may_store_nothing = true, .requirement = KIT_REQUIRES_CALLS

static const json_t *approved_of(const struct kit_target *target) { return target->with_approved; }
static const json_t *history_of(const struct kit_target *target) { return target->with_history; }
static const json_t *previous_of(const struct kit_target *target) { return target->previous; }

static struct kit_fit if_approved(const struct kit_target *target) {
    return kit_require(target->with_approved != NULL, KIT_UNRELATED, "it needs --approved DIR");
}

static struct kit_fit if_history(const struct kit_target *target) {
    return kit_require(target->with_history != NULL, KIT_UNRELATED, "it needs --history PATH");
}

static struct kit_fit if_previous(const struct kit_target *target) {
    return kit_require(target->previous != NULL, KIT_UNRELATED, "it needs --previous FILE");
}

static void decide_history(struct kit_case_result *result, const struct kit_case *test,
                           const struct kit_target *target) {
    uint64_t records = kit_counter(&result->job.result, "sink.historyRecords");
    uint64_t rows = kit_counter(&result->job.result, "sink.approvedRows");
    if (kit_result_meets_conditions(result, test, target)) {
        kit_result_passed(result, cli_text("%" PRIu64 " records", records));
    }
    if (rows > 0) {
        kit_result_add_to_pass(result, cli_text(", %" PRIu64 " rows", rows));
    }
}

static void name_file(struct kit_test *test, const struct kit_case *failed,
                      struct kit_case_result *result, const struct kit_reruns *reruns) {
    (void)reruns;
    const struct wg_result_violation *violation = kit_result_violation(result);
    const char *id = test->command->target.exporter->id;
    char *folder = cli_run_dir_of_run(test->command->folder, &result->job.result);
    char *path = wg_has_reason(violation, REASON_BLOCKING_RECORD)
                     ? cli_text(SIM_BLOCKING_FILE, folder, id)
                 : wg_has_reason(violation, REASON_DIFFERS_FROM_APPROVED)
                     ? cli_text(SIM_DIFFERENCES_FILE, folder, id)
                     : NULL;
    (void)failed;
    if (path != NULL && access(path, F_OK) == 0) {
        char *happened = cli_text("%s; see %s", result->happened, path);
        free(result->happened);
        result->happened = happened;
        char *message = cli_text("%s; see %s", result->message, path);
        free(result->message);
        result->message = message;
    }
    free(path);
    free(folder);
}

/* Slow workers keep instances open across the upgrade. The snapshot holds the old metadata. */
static json_t *upgrade_keys(const struct kit_case *test, const struct kit_target *target) {
    json_t *keys = kit_case_keys(test, target);
    KIT_ADD(keys, "steps", "at: 9s, do: takeSnapshot");
    json_object_set(KIT_ADD(keys, "steps", "at: 10s, do: upgrade, exporter: tested"), "build",
                    target->build);
    return keys;
}

static void decide_upgrade(struct kit_case_result *result, const struct kit_case *test,
                           const struct kit_target *target) {
    kit_decide(result, test, target);
    if (kit_counter(&result->job.result, "exporter.openedWithMetadata") > 0) {
        kit_result_add_to_pass(result, sim_must_copy(", opened with the old metadata"));
    }
}

static const struct kit_case rows[] = {
    {.name = "approved-state",
     .rank = 2,
     .expected = "stores the approved state for the approved history",
     .limits = "See [Approved state](sink-checks.md#approved-state).",
     .needs = "`--approved`",
     .applies = if_approved,
     .exporter = approved_of,
     STORED_HISTORY,
     .conditions = {KIT_NEEDS("sink.approvedRows", "the approved state was not compared")}},
    {.name = "history",
     .rank = 3,
     .expected = "exports and acknowledges your real records",
     .limits = "What it stores is not checked. See [Real records](sink-checks.md#real-records).",
     .needs = "`--history`",
     .applies = if_history,
     .exporter = history_of,
     STORED_HISTORY,
     .conditions = {KIT_NEEDS("sink.historyRecords",
                              "the exporter's filter accepts no record of the history")}},
    {.name = "upgrade",
     .rank = 4,
     .expected = "continues with the sink and the metadata of its previous release",
     .limits = "See [Upgrades](plugin.md#upgrades).",
     .needs = "`--previous`",
     .applies = if_previous,
     .exporter = previous_of,
     .needs_new_processes = true,
     .workload = "rate: 1/s, burst: { size: 3, every: 8s }, until: 25s",
     .workers = "timeout: 10s, slow: 50%, slowBy: 5s",
     .yaml = TOLERATE_MODEL("a defect of the previous release"),
     .keys = upgrade_keys,
     .decide = decide_upgrade,
     .conditions = {KIT_EXPOSED("closes", "the previous release got no record"),
                    KIT_EXPOSED("recordsAfterClose", "the new build got no record")}},
};

const struct kit_case *const kit_approved_case = &rows[0];
const struct kit_case_table kit_baseline_cases = {"Your own baselines", rows, KIT_COUNT(rows)};
