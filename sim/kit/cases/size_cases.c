/* The test cases in which an exporter's requests may become too large. */
#include "reports/phrase.h"
#include "sim/base/counter_names.h"
#include "sim/kit/cases/case_result.h"
#include "sim/os/files.h"
#include "sim/run/observers/commits.h"
#include "sim/kit/target/size_limit.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define RECORD_BYTES "exposed.recordBytes"

enum { FIRST_INSTANCES = 5, RECORDS_IN_LIMIT = 8, EVERY_MS = 250 };
/* A broker writes a new instance's variable twice in one batch, which may have 4 MiB. */
enum { LEAST_VARIABLE = 16 << 10, LARGEST_VARIABLE = 2000 << 10 };

/* --- large-burst ------------------------------------------------------------------------------ */

/* The simulated service or the real server enforces the limit, and the usual checkers notice an
 * exporter that is stuck or drops records. */

/* Each record fits into a request by itself. */
static uint64_t variable_bytes(const struct kit_target *target) {
    uint64_t bytes = target->size_limit / RECORDS_IN_LIMIT;
    return bytes < LARGEST_VARIABLE ? bytes : LARGEST_VARIABLE;
}

static struct kit_fit if_limit_is_in_reach(const struct kit_target *target) {
    return kit_require(variable_bytes(target) >= LEAST_VARIABLE, KIT_UNRELATED,
                       "its sink has no known size limit between 128 KiB and 128 MiB");
}

static uint32_t instances_of(const struct kit_case *test) {
    return test->instances > 0 ? test->instances : FIRST_INSTANCES;
}

/* The records wait in the log, and then arrive at once. There are no jobs, because a batch of them
 * could exceed the limit by itself. */
static json_t *burst_keys(const struct kit_case *test, const struct kit_target *target) {
    uint32_t until_ms = instances_of(test) * EVERY_MS + EVERY_MS / 2;
    json_t *keys = kit_case_keys(test, target);
    KIT_SET(kit_entry(keys, "workload", 0),
            "burst: { size: 1, every: %ums }, until: %ums, variables: %" PRIu64 "B", EVERY_MS,
            until_ms, variable_bytes(target));
    KIT_ADD(keys, "steps", "at: 0s, do: pauseExporting");
    KIT_ADD(keys, "steps", "at: %ums, do: resumeExporting", until_ms + EVERY_MS);
    return keys;
}

static uint64_t bytes_needed(const struct kit_target *target) {
    return target->size_limit + target->size_limit / 8;
}

static bool commits_in_export(const struct wg_run_result *run) {
    static const char *const events[] = {"http.sent", "db.write", "db.commit"};
    bool any = false;
    for (size_t i = 0; i < KIT_COUNT(events); i++) {
        char name[SIM_COMMIT_NAME_BYTES];
        snprintf(name, sizeof name, SIM_COMMIT_COUNTER, "export", events[i]);
        any |= kit_counter(run, name) > 0;
    }
    return any;
}

/* If the exporter has ended a batch by itself, a longer burst would have the same batches. A timer
 * may end one by chance, but not two. */
static bool is_decisive(const struct kit_target *target, const struct wg_run_result *run) {
    uint64_t bytes = kit_counter(run, RECORD_BYTES), batch = kit_counter(run, "exposed.batchBytes");
    return bytes >= bytes_needed(target) || 2 * batch < bytes ||
           (commits_in_export(run) && 4 * batch < 3 * bytes);
}

static bool has_large_records(const struct kit_target *target, const struct wg_run_result *run) {
    return kit_counter(run, RECORD_BYTES) >= FIRST_INSTANCES / 2 * variable_bytes(target);
}

static void decide_burst(struct kit_case_result *result, const struct kit_case *test,
                         const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    if (!has_large_records(target, run)) {
        kit_result_not_applicable(result, "the exporter's filter accepts no record with variables");
    } else if (!is_decisive(target, run)) {
        kit_result_not_tested(result, "the burst stayed below the sink's size limit", NULL);
    } else {
        char *summary = cli_text("%s of records, with a limit of %s",
                                 wg_size(kit_counter(run, RECORD_BYTES)).text,
                                 wg_size(target->size_limit).text);
        kit_result_conclude(result, test, target, summary);
        free(summary);
    }
}

static bool exceed_limit(struct kit_case *next, const struct kit_target *target,
                         const struct wg_run_result *run) {
    if (next->round > 1 || !has_large_records(target, run) || is_decisive(target, run)) {
        return false;
    }
    uint64_t of_instance = kit_counter(run, RECORD_BYTES) / FIRST_INSTANCES;
    next->instances = (uint32_t)(bytes_needed(target) / of_instance) + 2;
    return true;
}

/* --- many-retries ----------------------------------------------------------------------------- */

enum { BATCH_RECORDS = 1200, INSTANCES_MAX = 200, WORKLOADS_MAX = 16 };

static struct kit_fit if_growth_is_visible(const struct kit_target *target) {
    const struct sim_exporter_options *exporter = target->exporter;
    return kit_require(exporter->service != 0 || exporter->sink.is_remote,
                       KIT_UNRELATED, "its sink is neither an HTTP service nor behind the proxy");
}

/* A service must receive the requests to see them grow. */
static const char *outage_of(const struct kit_target *target) {
    return target->exporter->service != 0 ? "service.reset, probability: 100%" : "sink.down";
}

/* The burst fills a batch, so that the broker retries a record too, and not only a timer. */
static json_t *full_batch_keys(const struct kit_case *test, const struct kit_target *target) {
    uint64_t instances = kit_instances_for(target, BATCH_RECORDS);
    char load[80];
    snprintf(load, sizeof load, "burst: { size: %" PRIu64 ", every: 4s }, until: 7s",
             instances < INSTANCES_MAX ? instances : INSTANCES_MAX);
    struct kit_case filled = *test;
    filled.workload = load;
    json_t *keys = kit_case_keys(&filled, target);
    KIT_ADD(keys, "faults", "at: 3900ms, fault: %s, for: %" PRIu64 "s", outage_of(target),
            90 + target->flush_seconds);
    return keys;
}

/* The second outage has over twice the retries of the first. */
static json_t *two_outage_keys(const struct kit_case *test, const struct kit_target *target) {
    json_t *keys = full_batch_keys(test, target);
    uint64_t start = 120 + 2 * target->flush_seconds;
    for (size_t i = 0, count = json_array_size(json_object_get(keys, "workload"));
         i < count && count + i < WORKLOADS_MAX; i++) {
        json_t *again = json_deep_copy(kit_entry(keys, "workload", i));
        kit_add_entry(keys, "workload",
                      KIT_SET(again, "from: %" PRIu64 "s, until: %" PRIu64 "s", start, start + 7));
    }
    KIT_ADD(keys, "faults", "at: %" PRIu64 "900ms, fault: sink.down, for: %" PRIu64 "s", start + 3,
            4 * start);
    return keys;
}

static bool confirm_copies(struct kit_case *next, const struct kit_target *target,
                           const struct wg_run_result *run) {
    (void)target;
    next->keys = two_outage_keys;
    next->workers = NULL;
    return next->round == 1 && kit_counter(run, sim_counter_retries_copied) > 0;
}

/* A projection or a filter may rightly send nothing that identifies a retried record. */
static void decide_without_copies(struct kit_case_result *result, const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    if (kit_counter(run, sim_counter_retries_unreadable) > 0 &&
        kit_totals_of(run, target).is_listed && target->steady_skipped == 0) {
        kit_result_not_tested(result, "Waggle cannot read positions or keys in its requests",
                              "a connection without TLS or compression, or --skip many-retries");
    } else {
        kit_result_not_applicable(result, "the broker retried no export call that sends a record's "
                                          "position or key");
    }
}

static void decide_retries(struct kit_case_result *result, const struct kit_case *test,
                           const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    kit_decide(result, test, target);
    if (test->round == 0 && kit_counter(run, sim_counter_retries_copied) > 0) {
        kit_result_not_tested(result, "one outage does not show why a record was repeated", NULL);
    } else if (result->verdict == WG_PASSED && target->exporter->sink.has_proxy &&
               !target->has_queue && kit_counter(run, sim_counter_retries_counted) == 0) {
        decide_without_copies(result, target);
    }
}

/* --- the table -------------------------------------------------------------------------------- */

static const struct kit_case rows[] = {
    {.name = "large-burst",
     .rank = 265,
     .expected = "keeps its requests below the sink's size limit in a burst of large records",
     .limits = "Instances with a variable of up to 2 MiB arrive at once. Unless the exporter "
               "divides the first five into several batches, a second run exceeds the limit: a "
               "simulated service's `maxRequestSize`, or the default of MySQL (64 MiB), MariaDB or "
               "MongoDB (16 MiB), or Kafka (1 MiB). A real server enforces its own setting. The "
               "limits of Redis and PostgreSQL are too high to reach.",
     .cluster = KIT_HISTORY_CLUSTER("1") ", logSegmentSize: 16MiB, disk: { size: 2GiB }",
     .yaml = "processes: [{ id: waits, steps: [{ timer: wait, after: 30s }] }]\n"
             "workload: [{ process: waits, workers: { timeout: 1s }, trickle: 4s }]\n",
     .may_store_nothing = true,
     .needs = "a sink with a size limit of at most 128 MiB",
     .applies = if_limit_is_in_reach,
     .keys = burst_keys,
     .decide = decide_burst,
     .next_run = exceed_limit,
     .conditions = {KIT_ONLY_IF(RECORD_BYTES, "the exporter's filter accepts no variables")},
     .requirement = KIT_REQUIRES_CALLS},
    {.name = "many-retries",
     .rank = 325,
     .expected = "does not let its batch grow with each retry",
     .limits = "A burst of about 1,200 records meets an outage of 90 s. See "
               "[Growing retries](outages.md#growing-retries).",
     .workers = "timeout: 1s, until: 10s",
     .yaml = "outage: copies",
     .keeps_its_times = true,
     .needs = "an HTTP service, or a server behind the proxy",
     .applies = if_growth_is_visible,
     .keys = full_batch_keys,
     .decide = decide_retries,
     .next_run = confirm_copies,
     .conditions = {KIT_EXPOSED("outagesThatHit", NULL)}},
};

const struct kit_case_table kit_size_cases = {"Sizes of requests", rows, KIT_COUNT(rows)};
