/* Test cases about load, brokers, operators and records. Most have one broker and little load,
 * because each start of a broker may start a JVM. */
#include "sim/exporter_host/stand_ins.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/target/hostile.h"
#include "sim/kit/cases/trial.h"
#include "sim/os/files.h"
#include "sim/run/sanitizer.h"

#include <inttypes.h>

#define THREE "brokers: 3"

#define GOT_RECORDS KIT_NEEDS("reached.exporter.export", KIT_NO_RECORDS)
#define KILLED KIT_EXPOSED("kills", "the exporter had no record before the kill")
#define CLOSED KIT_EXPOSED("closes", "the exporter had no record before it was closed")
#define TAKEN_OVER KIT_EXPOSED("takeovers", "the exporter did not get records on two brokers")
#define STOOD_IN KIT_ONLY_IF(KIT_GENERATED_RECORDS, "the exporter's filter accepts no such record")
#define PARTITIONS(count)                                                                          \
    KIT_AT_LEAST(count, "exposed.partitions", "the exporter got no record in some partition")
#define KILL_AT(time, length)                                                                      \
    "faults:\n  - { at: " time ", fault: broker.kill, target: { leaderOf: 1 }, for: " length " }\n"
/* Records arrive just before a fault at 10300ms. At a whole second, timers have just flushed. */
#define BUSY .workload = "rate: 2/s, burst: { size: 2, every: 10250ms }, until: 20s"

#define HISTORY(partitions, keys)                                                                  \
    .cluster = KIT_HISTORY_CLUSTER(partitions), .histories = KIT_ENTITY_HISTORIES, .yaml = keys,   \
    .requirement = KIT_REQUIRES_STATE

/* Ten seconds in the life of an instance: its sink fails for a while, and then it is closed. */
#define CYCLE(tens)                                                                                \
    "  - { at: " tens "1s, fault: sink.down, for: 6s }\n"                                          \
    "  - { at: " tens "8s, fault: exporter.disable, exporter: tested, for: 1s }\n"

/* Formatters that are shared do harm only if they get different dates at the same time. */
#define OTHER_DATE(time)                                                                           \
    "  - { at: " time ", fault: clock.jump, by: 25h, target: all, for: 500ms }\n"
#define OTHER_DATES "faults:\n" OTHER_DATE("1s") OTHER_DATE("2s")

/* --- steady ----------------------------------------------------------------------------------- */

/* With `verify: full`, the long load after healing lets logs be compacted. */
static json_t *steady_keys(const struct kit_case *test, const struct kit_target *target) {
    struct kit_case sized = *test;
    sized.workload = target->is_slow ? "rate: 1/s, until: 20s" : NULL;
    json_t *keys = kit_case_keys(&sized, target);
    if (!target->is_slow) {
        KIT_SET(keys, "verify: full");
    } else if (target->workload == NULL) { /* some exporters store only incidents */
        KIT_SET(kit_entry(keys, "workload", 0), "failures: 50%%");
    }
    return keys;
}

/* --- deep-variables --------------------------------------------------------------------------- */

static struct kit_fit if_variables_are_accepted(const struct kit_target *target) {
    return kit_require(sim_filter_takes(&target->traits.filter, WG_EVENT, WG_VT_VARIABLE),
                       KIT_UNRELATED, "the exporter's filter accepts no events of variables");
}

/* --- concurrency ------------------------------------------------------------------------------ */

static struct kit_fit if_threads_can_run(const struct kit_target *target) {
    if (!kit_target_is_jar(target)) {
        return (struct kit_fit){.kind = KIT_UNRELATED, .reason = "the exporter is not a JAR"};
    }
    struct kit_fit fit = kit_require(kit_target_can_repeat(target), KIT_UNTESTABLE,
                                     "a failure could not be confirmed on an empty sink");
    fit.option = KIT_EMPTIES_SINK(target);
    return fit;
}

/* Records in a service have no reference run, but it compares those that it gets again. */
static json_t *concurrency_keys(const struct kit_case *test, const struct kit_target *target) {
    json_t *keys = kit_case_keys(test, target);
    if (target->exporter->service != 0) {
        KIT_ADD(keys, "faults", "at: 7s, fault: broker.kill, target: all, for: 1s");
    }
    return keys;
}

static void decide_concurrency(struct kit_case_result *result, const struct kit_case *test,
                               const struct kit_target *target) {
    uint64_t overlapping = kit_counter(&result->job.result, "exporter.overlappingExports");
    kit_decide(result, test, target);
    kit_result_add_to_pass(result, cli_text(", %" PRIu64 " exported in parallel", overlapping));
}

/* The partitions or the faults of the case may be the cause, and advice on races would mislead. */
static void try_without_threads(struct kit_test *test, const struct kit_case *failed,
                                struct kit_case_result *result, const struct kit_reruns *reruns) {
    struct kit_variant sequential = {.yaml = OTHER_DATES, .suffix = "without-threads"};
    if (reruns->try_variant(test, failed, sequential, result)) {
        result->expected = "stores the same with four partitions and a clock that jumps by a day";
    }
}

/* --- leaks ------------------------------------------------------------------------------------ */

/* Each outage gets one burst or more. These are larger if the exporter stores few records. */
static json_t *leaks_keys(const struct kit_case *test, const struct kit_target *target) {
    enum { SHARE_OF_BURST = 10, LARGEST_BURST = 4 };
    uint64_t size = (kit_enough_instances(target) + SHARE_OF_BURST - 1) / SHARE_OF_BURST;
    struct wg_phrase load = wg_phrase("burst: { size: %" PRIu64 ", every: 4s }, until: 110s",
                                      size < LARGEST_BURST ? size : LARGEST_BURST);
    struct kit_case sized = *test;
    sized.workload = load.text;
    return kit_case_keys(&sized, target);
}

static void decide_leaks(struct kit_case_result *result, const struct kit_case *test,
                         const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    bool has_checked = target->checks_leaks;
    for (uint32_t i = 0; i < run->not_checked_count; i++) {
        has_checked &= strcmp(run->not_checked[i].reason, SIM_LEAKS_NOT_CHECKED) != 0;
    }
    kit_decide(result, test, target);
    bool is_native = target->exporter->path != NULL && target->exporter->program_json == NULL;
    if (result->verdict == WG_PASSED && is_native && !has_checked) {
        kit_result_not_tested(result, SIM_LEAKS_NOT_CHECKED, NULL);
    }
    kit_result_add_to_pass(
        result, cli_text("; checked %s", has_checked ? "memory, threads and open files"
                                                     : "threads and open files, but not memory"));
}

/* --- the table -------------------------------------------------------------------------------- */

static const struct kit_case rows[] = {
    {.name = "steady",
     .expected = "stores and acknowledges every record when nothing goes wrong",
     .workers = KIT_PATIENT_WORKERS,
     .keys = steady_keys,
     .conditions = {GOT_RECORDS}},
    {.name = "content",
     .rank = 70,
     .expected = "stores values unchanged, including non-ASCII text and keys above 2^53",
     .records = kit_records_with_delicate_values,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CONTENT},
    {.name = "quiet-log",
     .rank = 80,
     .expected = "acknowledges a batch that never fills up",
     /* Without workers, whose polls are records too. The partitions get unequal shares. */
     .cluster = KIT_ONE_BROKER ", partitions: 3",
     .workload = "burst: { size: 4, every: 20s }, until: 65s",
     .workers = "timeout: 1s, until: 50s",
     .conditions = {KIT_EXPOSED("quietEnds", "the last record happened to complete a batch, so "
                                             "none was left waiting")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "burst",
     .rank = 260,
     .expected = "stores thousands of records that arrive at once",
     .workload = "burst: { size: 100, every: 5s }, until: 9s",
     .conditions = {KIT_AT_LEAST(100, "exposed.recordsInOneSecond",
                                 "the exporter's filter accepts too few records")}},
    {.name = "re-delivery",
     .needs_full_load = true, /* more than a cache of recent records holds */
     .rank = 30,
     .expected = "writes the same when acknowledged records are delivered again",
     .yaml = KILL_AT("19s", "1s"),
     .conditions = {KIT_EXPOSED("acknowledgedRecordsAgain",
                                "the exporter acknowledged nothing before the restart")},
     .requirement = KIT_REQUIRES_STATE},
    {.name = "restart",
     .rank = 60,
     .expected = "is closed, and continues after a restart",
     BUSY,
     .yaml = "faults:\n"
             "  - { at: 10300ms, fault: broker.stop, target: { leaderOf: 1 }, for: 2s }\n",
     .conditions = {CLOSED, KIT_CONTINUED}},
    {.name = "kill",
     .needs_new_processes = true, /* the quick card's only real kill of a JVM */
     .rank = 20,
     .expected = "loses nothing when its broker is killed",
     BUSY,
     .yaml = "steps: [{ at: 10s, do: takeSnapshot }]\n" KILL_AT("10300ms", "2s"),
     .conditions = {KILLED, KIT_CONTINUED}},
    {.name = "kill-at-acknowledge",
     .expected = "has stored every record at the moment it acknowledges it",
     .yaml = "faults:\n"
             "  - { after: { event: exporter.ack, nth: 2 }, fault: broker.kill, for: 2s }\n"
             "  - { after: { event: exporter.ack, nth: 5 }, fault: broker.kill, for: 2s }\n"
             /* If each record is acknowledged, those two come before the first instance. */
             "  - { after: { event: exporter.ack, nth: 40 }, fault: broker.kill, for: 2s }\n"
             "  - { after: { event: exporter.ack, nth: 250 }, fault: broker.kill, for: 2s }\n",
     .conditions = {KIT_NEEDS("fault.fired.broker.kill", "the exporter acknowledges too rarely")},
     .requirement = KIT_REQUIRES_ACKNOWLEDGED},
    {.name = "crash-loop",
     .expected = "makes progress although its broker is killed repeatedly",
     .yaml = "faults:\n"
             "  - { at: 3s, fault: broker.kill, target: all, for: 1s }\n"
             "  - { at: 9s, fault: broker.kill, target: all, for: 1s }\n"
             "  - { at: 15s, fault: broker.kill, target: all, for: 1s }\n",
     .conditions = {KIT_AT_LEAST(2, "exposed.kills",
                                 "the exporter got no record between the kills"),
                    KIT_CONTINUED}},
    {.name = "power-loss",
     .rank = 330,
     .expected = "loses nothing when its broker's power fails",
     .yaml = "steps: [{ at: 9s, do: takeSnapshot }]\n"
             "faults: [{ at: 10s, fault: cluster.powerLoss, for: 2s }]\n",
     .conditions = {KILLED, KIT_CONTINUED},
     .requirement = KIT_REQUIRES_SYNCED},
    {.name = "failover",
     .expected = "continues on another broker",
     .cluster = THREE,
     BUSY,
     .yaml = KILL_AT("10300ms", "8s"),
     .conditions = {KILLED, TAKEN_OVER}},
    {.name = "leader-cut-off",
     .expected = "is closed on an isolated leader while another instance is opened",
     .cluster = THREE,
     /* A slow change of role keeps the old instance open until its successor has records. */
     .workload = "rate: 2/s, until: 26s",
     .yaml = "faults:\n"
             "  - { at: 8s, fault: network.partition, target: { leaderOf: 1 }, for: 14s }\n"
             "  - { at: 8s, fault: broker.threadStall, thread: partition,\n"
             "      target: { leaderOf: 1 }, for: 12s }\n",
     .conditions = {KIT_OVERLAPPED, CLOSED}},
    {.name = "frozen-leader",
     .rank = 370,
     .expected = "does no harm when it wakes up after another broker has taken over",
     .cluster = THREE,
     /* Instances are under way at the pause, and the successor has time to finish them. */
     .workload = "burst: { size: 15, every: 2s }, until: 5s",
     .yaml = "faults:\n"
             "  - { at: 4030ms, fault: broker.pause, target: { leaderOf: 1 }, for: 40s }\n",
     .conditions = {KIT_OVERLAPPED}},
    {.name = "late-overwrite",
     .rank = 420,
     .expected = "keeps its successor's batch when it flushes a shorter one with the same start",
     .limits = "The leader is frozen just after a quiet log has received its first records. The "
               "case is not tested if the exporter flushes the first of these at once, because "
               "the successor then begins its batch earlier than the frozen leader.",
     .cluster = THREE,
     /* The log is quiet until one instance begins a batch, so the successor resumes exactly there.
      * Further instances make its batch longer. */
     .workload = "from: 15s, burst: { size: 1, every: 250ms }, timeout: 1s, until: 23s",
     .workers = "timeout: 1s, until: 1ms",
     .yaml = "faults:\n"
             "  - { at: 15400ms, fault: broker.pause, target: { leaderOf: 1 }, for: 30s }\n",
     .conditions = {KIT_OVERLAPPED,
                    KIT_EXPOSED("sharedBatchStarts", "the old and the new leader began no batch "
                                                     "with the same record")}},
    {.name = "batch-ends",
     .rank = 140,
     .expected = "stores the same entities wherever its batches end",
     .limits = "The case has its own load, also with `--workload own`: deployments that reach "
               "every partition, a version that is created and deleted within about 100 ms, "
               "instances of two other versions, a resolved incident, an updated variable, a "
               "called and a cancelled instance. With external storage, it [compares two reference "
               "runs](sink-checks.md#the-reference-run). So it does for "
               "the documents of a simulated search engine that are not records.",
     HISTORY("1", "contract: batchEnds\n"),
     .conditions = {GOT_RECORDS}},
    {.name = "partition-order",
     .rank = 150,
     .expected = "stores the same entities whichever partition lags",
     .limits = "The load and the limits are those of `batch-ends`. Each of two partitions is "
               "paused in turn. The exporter may wait for the other partition's data, but must "
               "catch up.",
     HISTORY("2", "contract: partitionOrder\n"
                  "steps:\n"
                  "  - { at: 500ms, do: pauseExporting, partition: 2 }\n"
                  "  - { at: 4500ms, do: resumeExporting, partition: 2 }\n"
                  "  - { at: 4600ms, do: pauseExporting, partition: 1 }\n"
                  "  - { at: 8500ms, do: resumeExporting, partition: 1 }\n"),
     .conditions = {PARTITIONS(2)}},
    {.name = "two-partitions",
     .rank = 90,
     .expected = "keeps two partitions of one broker apart",
     .cluster = KIT_ONE_BROKER ", partitions: 2",
     .yaml = KILL_AT("10s", "2s"),
     .conditions = {PARTITIONS(2), KILLED}},
    {.name = "many-partitions",
     .rank = 410,
     .expected = "keeps twelve partitions apart",
     .cluster = KIT_ONE_BROKER ", partitions: 12",
     .workload = "burst: { size: 24, every: 1s }, until: 1500ms",
     .conditions = {PARTITIONS(12)}},
    {.name = "concurrency",
     .rank = 380,
     .expected = "stores the same when partitions run on parallel threads; this case does not "
                 "replay from a seed",
     .limits = "See [Concurrency](java.md#concurrency). After a failure, a second run without "
               "threads shows whether it is a race.",
     .cluster = KIT_ONE_BROKER ", partitions: 4",
     .workload = "rate: 8/s, until: 3s",
     .yaml = "contract: concurrency\n" OTHER_DATES,
     .needs = "a JAR, and an empty sink for each run",
     .applies = if_threads_can_run,
     .keeps_its_times = true,
     .keys = concurrency_keys,
     .decide = decide_concurrency,
     .diagnose = try_without_threads,
     .conditions = {KIT_NEEDS("exporter.overlappingOpens", "no calls of open overlapped"),
                    KIT_NEEDS("exporter.overlappingExports",
                              "no calls of export overlapped: the exporter's filter may accept "
                              "too few records")},
     .requirement = KIT_REQUIRES_STATE},
    {.name = "metadata-round-trip",
     .needs_full_load = true, /* a light one cannot show that it does not apply */
     .rank = 350,
     .expected = "reads the metadata that it stored with a position",
     .yaml = "steps: [{ at: 12s, do: takeSnapshot }]\n" KILL_AT("15s", "2s"),
     .conditions = {KIT_ONLY_IF("exporter.openedWithMetadata", "the exporter stores no metadata")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "neighbour-open-fails",
     .rank = 360,
     .expected = "is opened and closed without a record, because another exporter fails to open",
     .neighbour = "mode: open-fails, mendAfter: 12s",
     .conditions = {KIT_EXPOSED("closesWithoutRecord", "it was never closed before a record")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "neighbour-refuses",
     .expected = "waits while another exporter rejects records",
     .neighbour = "mode: fails, from: 8s, mendAfter: 20s",
     .conditions = {KIT_NEEDS("reached.exporter.error", "no record was rejected")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "close-without-open",
     .rank = 160,
     .expected = "closes without an error although it was never opened",
     .cluster = KIT_ONE_BROKER ", quirks: [unopened-exporters-are-closed]",
     .workload = "rate: 2/s, until: 2s",
     .yaml = "close: check\n",
     .conditions = {KIT_NEEDS("exporter.unopenedCloses", "no unopened instance was closed")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "pause",
     .rank = 280,
     .expected = "continues after exporting was paused",
     .yaml = "faults: [{ at: 5s, fault: exporting.pause, for: 10s }]\n",
     .conditions = {KIT_NEEDS("reached.exporting.paused", "exporting was not paused"),
                    KIT_CONTINUED},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "soft-pause",
     .rank = 290,
     .expected = "exports while its acknowledgements are held back",
     .yaml = "faults: [{ at: 5s, fault: exporting.softPause, for: 10s }]\n",
     .conditions = {KIT_NEEDS("reached.exporting.paused", "exporting was not paused"),
                    KIT_EXPOSED("recordsDuringFault", "no record came during the pause")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "disable-and-enable",
     .rank = 340,
     .expected = "starts again in the middle of the log",
     .workers = "timeout: 6s, slow: 100%, slowBy: 4s", /* so that instances span the start */
     .yaml = "faults: [{ at: 5s, fault: exporter.disable, exporter: tested, for: 6s }]\n",
     .neighbour = "mode: none", /* alone it would begin with the oldest record */
     .conditions = {CLOSED, KIT_CONTINUED},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "gaps",
     .rank = 270,
     .expected = "accepts positions with gaps between them",
     .limits = "A few records are skipped. One backlog also has more than 100 records of idle "
               "workers between two process instances.",
     .workload = "burst: { size: 5, every: 12s }, until: 37s",
     .workers = "timeout: 1s, count: 24",
     .keeps_its_times = true, /* or the polls would flood the log */
     /* Only the first long gap is in a backlog, or the reference run could lose the same rows. */
     .yaml = "faults: [{ at: 11s, fault: exporting.pause, for: 15s }]",
     .cluster = KIT_ONE_BROKER ", skipRecords: [1, 2, 20, 21, 22, 23, 100]",
     .conditions = {KIT_EXPOSED("gaps", "the exporter saw no gap")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "clock-jumps",
     .rank = 300,
     .expected = "continues when the clock jumps back an hour and ahead a day",
     .limits = "The exporter must also [not rely on rising "
               "timestamps](sink-checks.md#the-reference-run).",
     .yaml = "faults:\n"
             "  - { at: 4s, fault: clock.jump, by: -1h, target: all, for: 5s }\n"
             "  - { at: 12s, fault: clock.jump, by: 25h, target: all, for: 9s }\n",
     .conditions = {KIT_EXPOSED("clockJumpsBack", "no record came while the clock was behind"),
                    KIT_EXPOSED("clockJumpsAhead", "no record came while the clock was ahead")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "every-type",
     .rank = 190,
     .expected = "accepts each value type and intent, with optional values left empty",
     .records = kit_records_of_all_types,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "unknown-type",
     .rank = 240,
     .expected = "accepts value types, intents and properties of a later version",
     .records = kit_records_unknown,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "huge-record",
     .rank = 250,
     .expected = "accepts a record of 3 MiB",
     .records = kit_records_huge,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "odd-texts",
     .rank = 200,
     .expected = "accepts quotes, line breaks, NUL, % and emoji wherever a broker does",
     .records = kit_records_with_odd_texts,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "long-texts",
     .rank = 230,
     .expected = "accepts 5,000 characters in names and IDs, and 70,000 in variables",
     .limits = "An error message has 10,000 characters in the events of jobs and incidents, to "
               "which a broker cuts it, and 70,000 in other records.",
     .records = kit_records_with_long_texts,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "odd-keys",
     .rank = 210,
     .expected = "accepts any names of variables and headers, and variables that change their type",
     .limits = "The names include `a` together with `a.b`, `A` and `$id`. The values include "
               "`null`, empty lists and objects, and 48 levels of nesting.",
     .records = kit_records_with_odd_keys,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "deep-variables",
     .expected = "accepts variables with 130, 1,000 and 1,100 levels of nesting",
     .limits = "Brokers have written such variables, which many JSON parsers and databases reject. "
               "Store the text if you cannot parse it.",
     .records = kit_records_with_deep_variables,
     .applies = if_variables_are_accepted,
     .needs = "a filter that accepts the events of variables",
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "odd-numbers",
     .rank = 220,
     .expected = "accepts 0, -1 and the limits of each number's range, also in variables",
     .records = kit_records_with_odd_numbers,
     .conditions = {STOOD_IN},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "leaks",
     .is_slow_with_jar = true,
     .rank = 390,
     .expected = "releases its resources when it is closed, also after failed calls",
     .limits = "Ten instances are closed in one process, most of them after the sink has failed. "
               "Threads and file descriptors leak if their number grows five times and never "
               "falls, so a pool that is created once passes. The memory of a shared object is "
               "checked with LeakSanitizer (`liblsan0`), and that of other exporters by "
               "`memory-growth`.",
     .yaml = "close: check\n"
             "faults:\n"
             "  - { at: 3s, fault: sink.down, for: 3s }\n"
             "  - { at: 9s, fault: broker.stop, target: all, for: 1s }\n"
             "  - { at: 14s, fault: broker.kill, target: all, for: 1s }\n" CYCLE("2") CYCLE("3")
                 CYCLE("4") CYCLE("5") CYCLE("6") CYCLE("7") CYCLE("8") CYCLE("9") CYCLE("10"),
     .neighbour = "mode: none",
     .conditions = {KIT_NEEDS("exporter.resourcesChecked",
                              "the exporter was not closed often enough"),
                    KIT_HIT("sink.down")},
     .requirement = KIT_REQUIRES_RESOURCES,
     .needs = "`--leaks check`",
     .applies = kit_unless_leaks_are_ignored,
     .keys = leaks_keys,
     .decide = decide_leaks},
};
const struct kit_case_table kit_broker_cases = {"Brokers and records", rows, KIT_COUNT(rows)};
