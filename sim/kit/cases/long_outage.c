/* See long_outage.h. */
#include "sim/kit/cases/long_outage.h"

#include "reports/figures/usage.h"
#include "reports/findings/traits.h"
#include "reports/phrase.h"
#include "sim/base/counter_names.h"
#include "sim/kit/cases/fault_points.h"
#include "sim/kit/target/advice.h"
#include "sim/kit/target/fitting.h"

#include <inttypes.h>
#include <sys/param.h>

#define FLOOD_SECONDS 50u
#define TAIL_SECONDS 12u /* of the outage, after the load */
#define LARGE_FLUSH 3000u /* records: more than two batches of 1,000 */
#define BUFFER_BYTES (64u << 20)
#define ENVELOPE_BYTES 256u /* of a record, besides its value */
#define BATCH_RECORDS "exposed.batchRecords"
#define WITH_RECOVERY "steps: []" /* the exporter is not disabled, and catches up */

/* --- floods ----------------------------------------------------------------------------------- */

/* A projection may keep only a few records of each instance, so its limit is multiplied. */
static uint64_t projection_factor(const struct kit_target *target) {
    enum { KEPT_OF_INSTANCE = 3, LARGEST = 8 };
    uint64_t factor = kit_records_kept(target) / (target->steady_instances + 1) / KEPT_OF_INSTANCE;
    return factor < 1 ? 1 : factor > LARGEST ? LARGEST : factor;
}

static bool is_projection(const struct kit_target *target) {
    return target->steady != NULL && target->exporter->sink.has_state &&
           target->has_external_storage && !kit_totals_of(target->steady, target).is_listed;
}

/* How many records the exporter gets for so many that it stores. */
static uint64_t delivered_for(const struct kit_target *target, uint64_t stored) {
    uint64_t kept = kit_records_kept(target);
    return kept == 0 ? stored : stored * target->steady_records / kept;
}

/* An instance has about a quarter fewer records in a flood than in `steady`, where workers poll
 * more often for each job. */
static uint64_t instances_beyond(const struct kit_target *target, uint64_t delivered) {
    return kit_instances_for(target, delivered + delivered / 2);
}

static uint64_t instances_to_exceed(const struct kit_target *target, uint64_t stored) {
    return instances_beyond(target, delivered_for(target, stored));
}

/* How many of its records fill the memory that a buffer may have, as far as a flood can exceed
 * that. A user's --max-backlog applies instead. */
static uint64_t records_in_memory_limit(const struct kit_target *target) {
    if (target->has_max_backlog || target->steady == NULL || target->steady_records == 0) {
        return 0;
    }
    uint64_t value = kit_counter(target->steady, "exposed.recordBytes") / target->steady_records;
    uint64_t fitting = BUFFER_BYTES / (value + ENVELOPE_BYTES);
    uint64_t instances = instances_to_exceed(target, fitting);
    return instances < KIT_INSTANCES_MAX ? fitting : fitting * KIT_INSTANCES_MAX / instances;
}

/* The stored records that a buffer may hold. */
static uint64_t allowed_records(const struct kit_target *target) {
    uint64_t factor = is_projection(target) ? projection_factor(target) : 1;
    return MAX(factor * target->max_backlog, records_in_memory_limit(target));
}

/* The same with the records that it ignores without skipping them. */
static uint64_t max_backlog_of_flood(const struct kit_target *target) {
    return allowed_records(target) * kit_backlog_limit(target) / target->max_backlog;
}

static uint64_t first_flood_instances(const struct kit_target *target) {
    uint64_t records = target->max_backlog + target->max_backlog / 4;
    return kit_instances_for(target, delivered_for(target, records));
}

/* At the highest rate, only about half of the expected records reach the exporter in time. */
static uint64_t seconds_to_deliver(const struct kit_target *target, uint64_t instances) {
    return MAX(2 * kit_seconds_for(target, instances), FLOOD_SECONDS);
}

static json_t *outage_keys(const struct kit_case *test, const struct kit_target *target,
                           uint64_t rate, uint64_t seconds) {
    struct wg_phrase load = wg_phrase("rate: %" PRIu64 "/s, until: %" PRIu64 "s", rate, seconds);
    struct kit_case flood = *test;
    flood.workload = load.text;
    json_t *keys = kit_case_keys(&flood, target);
    KIT_ADD(keys, "faults", "at: 0s, fault: sink.down, for: %" PRIu64 "s", seconds + TAIL_SECONDS);
    return keys;
}

/* With too many instances, the load is only a token, and the case is not tested. */
static json_t *sized_flood_keys(const struct kit_case *test, const struct kit_target *target,
                                uint64_t instances, uint64_t seconds) {
    bool is_feasible = instances <= KIT_INSTANCES_MAX;
    seconds = is_feasible ? MAX(seconds, FLOOD_SECONDS) : FLOOD_SECONDS;
    json_t *keys = outage_keys(test, target, is_feasible ? instances / seconds + 1 : 1, seconds);
    uint64_t limit = max_backlog_of_flood(target);
    if (is_feasible && is_projection(target) && test->yaml == NULL) {
        KIT_SET(keys, "outage: memory, maxBacklog: %" PRIu64, limit);
    } else if (is_feasible && !is_projection(target)) {
        KIT_SET(keys, "maxBacklog: %" PRIu64, limit);
    }
    if (json_object_get(keys, "steps") == NULL) {
        KIT_ADD(keys, "steps", "at: %" PRIu64 "s, do: disableExporter, exporter: tested",
                seconds + TAIL_SECONDS - 1);
    }
    return keys;
}

/* The first flood is small, because most exporters stop accepting records within it. */
json_t *kit_flood_keys(const struct kit_case *test, const struct kit_target *target) {
    uint64_t instances = first_flood_instances(target);
    return sized_flood_keys(test, target, instances, kit_seconds_for(target, instances));
}

static uint64_t estimated_instances(const struct kit_target *target) {
    return MIN(instances_to_exceed(target, max_backlog_of_flood(target)), KIT_INSTANCES_MAX);
}

static uint64_t large_flood_instances(const struct kit_case *test,
                                      const struct kit_target *target) {
    return test->instances > 0 ? test->instances : estimated_instances(target);
}

static json_t *large_flood_keys(const struct kit_case *test, const struct kit_target *target) {
    uint64_t instances = large_flood_instances(test, target), first = estimated_instances(target);
    uint64_t seconds = seconds_to_deliver(target, first) * instances / first;
    return sized_flood_keys(test, target, instances, seconds);
}

/* --- catching up ------------------------------------------------------------------------------ */

#define ONCE ", times: 1, for: 500ms"
#define IN_DATABASE(when, what, request, kind)                                                     \
    {.event = (when), .fault = what ONCE, .database = {SIM_WIRE_##request, SIM_WIRE_##kind}}

/* Ways to fail one transaction before it takes effect. The first that fits the sink is used. */
static const struct kit_injection transaction_faults[] = {
    IN_DATABASE("db.commit", "db.error, error: conflict", COMMIT, CONFLICT),
    {.event = "db.commit", .fault = "tcp.reset" ONCE},
    IN_DATABASE("db.write", "db.error, error: timeout", WRITE, TIMEOUT),
    {.event = "db.write", .fault = "tcp.reset" ONCE},
    {.event = "http.sent", .fault = "service.error" ONCE},
    {.event = "tcp.request", .fault = "tcp.reset" ONCE},
    {.event = "file.lock", .fault = "file.locked, by: writer" ONCE},
    {.event = "file.sync", .fault = "file.error, errno: EIO" ONCE},
    {.event = "file.write", .fault = "file.error, errno: EIO" ONCE}};

/* One of these follows a committed part of the same flush, also if a flush or a connection begins
 * with a transaction that stores no record. */
static const unsigned failing_transactions[] = {2, 4, 7};

static void fail_later_transactions(json_t *keys, const struct kit_target *target,
                                    uint64_t from_seconds) {
    const struct kit_injection *fault = transaction_faults;
    const struct kit_injection *end = fault + KIT_COUNT(transaction_faults);
    while (fault < end && kit_events_in_steady(fault, target) == 0) {
        fault++;
    }
    if (fault == end) {
        return;
    }
    for (size_t i = 0; i < KIT_COUNT(failing_transactions); i++) {
        KIT_ADD(keys, "faults", "after: { event: %s, nth: %u, from: %" PRIu64 "s }, fault: %s",
                fault->event, failing_transactions[i], from_seconds, fault->fault);
    }
    KIT_ADD(keys, "tolerate",
            "invariant: fault-target, blame: configuration, max: %u, "
            "reason: \"the exporter may catch up in fewer transactions\"",
            KIT_COUNT(failing_transactions));
}

/* The load has about the rate of the first flood, so that a timer finds as many records.
 * It ends once the buffer is full, because each further record must be stored and compared. */
static json_t *catch_up_keys(const struct kit_case *test, const struct kit_target *target) {
    uint64_t instances = MAX(test->instances, 1);
    uint64_t flood = MAX(first_flood_instances(target), instances);
    uint64_t rate = flood / seconds_to_deliver(target, flood) + 1;
    uint64_t seconds = (instances + rate - 1) / rate;
    json_t *keys = outage_keys(test, target, rate, seconds);
    fail_later_transactions(keys, target, seconds + TAIL_SECONDS);
    return keys;
}

static uint64_t accepted_in(const struct wg_run_result *run, const struct kit_target *target) {
    struct kit_totals totals = kit_totals_of(run, target);
    return totals.delivered - totals.duplicates;
}

static void decide_catch_up(struct kit_case_result *result, const struct kit_case *test,
                            const struct kit_target *target) {
    if (kit_result_meets_conditions(result, test, target)) {
        struct wg_phrase summary = wg_phrase("caught up, with up to %" PRIu64 " records buffered",
                                             kit_counter(&result->job.result, BATCH_RECORDS));
        kit_result_conclude(result, test, target, summary.text);
    }
}

static void plan_catch_up(struct kit_case *next, const struct kit_target *target,
                          const struct wg_run_result *flood) {
    uint64_t filling = instances_beyond(target, accepted_in(flood, target));
    uint64_t least = kit_instances_for(target, MIN(LARGE_FLUSH, target->max_backlog));
    next->instances = (uint32_t)MIN(MAX(filling, least), KIT_INSTANCES_MAX);
    next->keys = catch_up_keys;
    next->decide = decide_catch_up;
    next->next_run = NULL;
    next->diagnose = NULL;
}

/* --- what a flood has shown ------------------------------------------------------------------- */

/* Whether the load gave the exporter more to store than it may buffer. */
static bool is_flood(const struct wg_run_result *run, const struct kit_target *target) {
    return kit_counter(run, KIT_INSTANCES) * kit_records_kept(target) >
           target->max_backlog * target->steady_instances;
}

/* Instances then stay unfinished, and have fewer records than is_flood assumes. */
static bool was_overloaded(const struct wg_run_result *run) {
    bool any = false;
    for (uint32_t kind = 0; run->usage != NULL && kind < WG_REJECTED_NOT_LEADER; kind++) {
        any |= run->usage->requests.rejected[kind] > 0;
    }
    return any;
}

/* Whether the exporter has neither rejected records nor blocked. The size of the load is only an
 * estimate, so staying just below the limit shows nothing. Nor does accepting records slowly. */
static bool kept_accepting(const struct wg_run_result *run, const struct kit_target *target) {
    uint64_t buffered = kit_counter(run, BATCH_RECORDS);
    return buffered > MIN(kit_backlog_limit(target), accepted_in(run, target)) / 2 &&
           kit_counter(run, sim_counter_seconds_not_accepting) <=
               (TAIL_SECONDS + 1) * kit_time_factor(target);
}

/* The estimate from `steady` is too low if many of its records belong to no instance, or if the
 * exporter accepts records more slowly than they arrive. A flood grows by what the last one lacked,
 * in both instances and time. */
static bool flood_again(struct kit_case *next, const struct kit_target *target,
                        const struct wg_run_result *run) {
    enum { LARGE_FLOODS = 3 };
    next->keys = large_flood_keys;
    if (next->round == 1) {
        return true;
    }
    uint64_t last = large_flood_instances(next, target);
    uint64_t offered = kit_counter(run, BATCH_RECORDS);
    uint64_t needed = MAX(delivered_for(target, max_backlog_of_flood(target)), offered);
    next->instances = (uint32_t)MIN(last * (needed + needed / 4) / offered, KIT_INSTANCES_MAX);
    return next->round <= LARGE_FLOODS && last < KIT_INSTANCES_MAX;
}

static void decide_unfilled(struct kit_case_result *result) {
    struct wg_phrase reason =
        wg_phrase("it never stopped accepting records, but the longest outage gave it only %" PRIu64
                  ", which a buffer may hold",
                  kit_counter(&result->job.result, BATCH_RECORDS));
    kit_result_not_tested(result, reason.text,
                          "a lower --max-backlog N, and a buffer of at most N records");
}

static void decide_unmeasured(struct kit_case_result *result, const struct kit_case *test,
                              const struct kit_target *target) {
    (void)test;
    (void)target;
    kit_result_not_tested(result,
                          "it accepted every record during the outage, and its memory was not "
                          "measured, so its buffer may have no limit",
                          "the feature `heap` (built in for JARs and Python) with --max-backlog "
                          "10000 or more, or --skip long-outage");
}

/* A projection whose memory stays flat either adds records up or drops them, which its recovery
 * shows. Otherwise a larger flood looks for the end of its buffer, but the quick card starts a slow
 * one only after seeing the memory grow. */
static bool flood_projection_again(struct kit_case *next, const struct kit_target *target,
                                   const struct wg_run_result *run) {
    enum { QUICK_RECORDS = 20000 };
    bool is_flat = kit_counter(run, sim_counter_flat_backlog) > 0;
    bool grows = kit_counter(run, sim_counter_growing_backlog) > 0;
    bool is_affordable = !target->is_on_quick_card || allowed_records(target) <= QUICK_RECORDS;
    if (next->round == 1 && !is_flat && (grows || is_affordable)) {
        next->keys = large_flood_keys;
        return true;
    }
    next->yaml = WITH_RECOVERY;
    next->requirement = KIT_REQUIRES_STORED;
    next->decide = is_flat ? next->decide : decide_unmeasured;
    return !grows;
}

bool kit_flood_again(struct kit_case *next, const struct kit_target *target,
                     const struct wg_run_result *run) {
    if (next->yaml != NULL) {
        return false;
    }
    if (is_projection(target) && kept_accepting(run, target)) {
        return flood_projection_again(next, target, run);
    }
    if (was_overloaded(run) || !is_flood(run, target) ||
        kit_first_unmet(next->conditions, target, run) != NULL) {
        return false;
    }
    if (kept_accepting(run, target)) {
        return flood_again(next, target, run);
    }
    plan_catch_up(next, target, run);
    return true;
}

/* Here, an exporter that accepts no record at all is correct. */
void kit_decide_flood(struct kit_case_result *result, const struct kit_case *test,
                      const struct kit_target *target) {
    if (!kit_result_meets_conditions(result, test, target)) {
        return;
    }
    if (was_overloaded(&result->job.result)) {
        kit_result_not_tested(result, "the simulated broker rejected a part of the load",
                              "a lower --max-backlog N");
        return;
    }
    if (!is_flood(&result->job.result, target)) {
        kit_result_not_tested(result, "the exporter stores too few of the load's records",
                              "a lower --max-backlog N");
        return;
    }
    if (test->yaml == NULL && kept_accepting(&result->job.result, target)) {
        decide_unfilled(result);
        return;
    }
    if (test->yaml == NULL) {
        kit_result_not_tested(result, "it has not caught up from its full buffer", NULL);
        return;
    }
    struct wg_phrase summary = wg_phrase("accepted %" PRIu64 " records without using more memory",
                                         accepted_in(&result->job.result, target));
    kit_result_conclude(result, test, target, summary.text);
}

static bool shows_damage(const struct wg_result_violation *violation) {
    return !kit_is_backlog(violation) && !wg_violates(violation, INVARIANT_LIVENESS);
}

/* During an outage, dropping records looks like buffering them. Only letting the exporter catch up
 * tells them apart, which takes too long for the quick card. */
void kit_diagnose_flood(struct kit_test *test, const struct kit_case *failed,
                        struct kit_case_result *result, const struct kit_reruns *reruns) {
    struct kit_variant recovery = {WITH_RECOVERY, "and-recovery", shows_damage};
    const struct kit_target *target = &test->command->target;
    if (kit_is_backlog(kit_result_violation(result)) && kit_target_can_repeat(target) &&
        !target->is_on_quick_card) {
        struct kit_case usual = *failed;
        usual.keys = kit_flood_keys;
        reruns->try_variant(test, &usual, recovery, result);
    }
}
