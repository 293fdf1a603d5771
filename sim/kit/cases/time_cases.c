/* Test cases about an exporter that has been running for long. */
#include "sim/base/counter_names.h"
#include "sim/exporter_host/isolation/memory_growth.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/case_result.h"
#include "sim/os/files.h"

#include <inttypes.h>

/* --- late-outages ----------------------------------------------------------------------------- */

/* Freezing the broker lets hours pass without thousands of timer calls. Its clients cannot reach it
 * meanwhile, or all their polls would be written afterwards. */
static void freeze(json_t *keys, uint64_t from, uint64_t until) {
    static const char *const faults[] = {"broker.pause, target: all",
                                         "network.partition, between: [[0], [clients]]"};
    for (size_t i = 0; i < KIT_COUNT(faults); i++) {
        KIT_ADD(keys, "faults", "at: %" PRIu64 "s, fault: %s, for: %" PRIu64 "s", from, faults[i],
                until - from);
    }
}

/* A rare flush needs one interval to meet an outage, and one to recover. */
static json_t *late_keys(const struct kit_case *test, const struct kit_target *target) {
    json_t *keys = kit_case_keys(test, target);
    uint64_t length = 16 + target->flush_seconds;
    freeze(keys, 5, 10790);
    freeze(keys, 10880 + 2 * target->flush_seconds, 21590);
    KIT_ADD(keys, "faults", "at: 10799s, fault: sink.down, for: %" PRIu64 "s", length);
    KIT_ADD(keys, "faults", "at: 21599s, fault: sink.down, for: %" PRIu64 "s", length);
    return keys;
}

/* --- memory-growth ---------------------------------------------------------------------------- */

#define FIRST_RECORDS 3200u
#define GROWTH_STEP 4u
#define GROWTH_MINUTES 2u /* so that an exporter that flushes every 10 s can be measured */

static struct kit_fit if_memory_is_measured(const struct kit_target *target) {
    struct kit_fit fit = kit_require(target->exporter->program_json != NULL, KIT_UNRELATED,
                                     "only for programs and JARs; `leaks` finds lost memory");
    return fit.kind == KIT_FITS ? kit_unless_leaks_are_ignored(target) : fit;
}

static uint64_t records_in_round(uint32_t round, const struct kit_target *target) {
    uint64_t enough = SIM_GROWTH_KEPT_FACTOR * kit_backlog_limit(target) * 3 / 2;
    uint64_t records = FIRST_RECORDS;
    for (uint32_t i = 0; i < round; i++) {
        records *= GROWTH_STEP;
        records = 2 * records > enough ? enough : records;
    }
    return records;
}

static json_t *growth_keys(const struct kit_case *test, const struct kit_target *target) {
    uint64_t instances = kit_instances_for(target, records_in_round(test->round, target));
    bool is_feasible = instances <= KIT_INSTANCES_MAX;
    uint64_t needed = is_feasible ? kit_seconds_for(target, instances) / 60 + 1 : 0;
    uint64_t minutes = needed > GROWTH_MINUTES ? needed : GROWTH_MINUTES;
    char load[80];
    snprintf(load, sizeof load, "rate: %" PRIu64 "/m, until: %" PRIu64 "m",
             is_feasible ? instances / minutes + 1 : 1, minutes);
    struct kit_case sized = *test;
    sized.workload = load;
    return KIT_SET(kit_case_keys(&sized, target), "leaks: check, maxBacklog: %" PRIu64,
                   kit_backlog_limit(target));
}

static void decide_growth(struct kit_case_result *result, const struct kit_case *test,
                          const struct kit_target *target) {
    const struct wg_run_result *run = &result->job.result;
    uint64_t growth = kit_counter(run, sim_counter_memory_growth);
    bool is_heap = kit_counter(run, sim_counter_live_heap_measured) > 0;
    const char *memory = is_heap ? "live heap" : "resident memory";
    if (growth == 0) {
        kit_decide(result, test, target);
        kit_result_add_to_pass(result,
                               cli_text("; its %s grows by less than %" PRIu64 " bytes per record",
                                        memory, kit_counter(run, sim_counter_memory_growth_below)));
        return;
    }
    char *reason = cli_text(
        "its %s still grew by %" PRIu64 " bytes per record after %" PRIu64 " records, %s", memory,
        growth, kit_totals_of(run, target).delivered,
        is_heap ? "but not steadily or long enough to prove a leak"
                : "which may be a leak or garbage; the feature `heap` tells them apart");
    kit_result_not_tested(result, reason, NULL);
    free(reason);
}

/* A short run shows that most exporters are bounded. Growing memory needs longer ones. Resident
 * memory gets only one, to warm up, because no length would prove a leak. */
static bool run_longer(struct kit_case *next, const struct kit_target *target,
                       const struct wg_run_result *run) {
    uint64_t records = records_in_round(next->round, target);
    /* A background thread may acknowledge a short log in a few large steps. */
    bool lacks_samples = next->round == 1 && run->exported > 0 &&
                         kit_first_unmet(next->conditions, target, run) != NULL;
    return records > records_in_round(next->round - 1, target) &&
           kit_instances_for(target, records) <= KIT_INSTANCES_MAX &&
           (kit_counter(run, sim_counter_memory_growth) > 0 || lacks_samples) &&
           (next->round == 1 || kit_counter(run, sim_counter_live_heap_measured) > 0);
}

/* --- the table -------------------------------------------------------------------------------- */

static const struct kit_case rows[] = {
    {.name = "late-outages",
     .rank = 400,
     .expected = "survives an outage when it is hours old, and another one hours later",
     .limits = "Outages after three and six hours find retry budgets that are never reset. The "
               "exporter's clocks must follow virtual time, as they do in "
               "[Java and Python](time.md#own-code). Other "
               "programs must name the [feature `clock`](programs.md#optional-features), and "
               "shared objects must take the time from `now_ms`.",
     .workload = "burst: { size: 6, every: 3h }, until: 21620s",
     .keeps_its_times = true,
     .keys = late_keys,
     .conditions = {KIT_HIT("sink.down"),
                    KIT_AT_LEAST(2, "exposed.recoveries",
                                 "the exporter missed one of two outages of 15 s, or took over a "
                                 "minute to recover from the first"),
                    KIT_EXPOSED("virtualClocks",
                                "the program's own clocks do not follow virtual time. Start Python "
                                "without -S, -E and -I; other programs must name the feature "
                                "`clock`")}},
    {.name = "memory-growth",
     .is_slow_with_jar = true,
     .rank = 430,
     .expected = "does not use more memory with every record",
     .limits = "The exporter gets about 3,200 records, and passes if its memory after "
               "acknowledgements does not grow while their number last doubles. Otherwise longer "
               "runs follow, with up to three times `--max-backlog` records, so that a cache of "
               "that size is no leak. For a JAR, Python, or a program with the [feature "
               "`heap`](programs.md#optional-features), Waggle measures live objects after a "
               "garbage collection, without native libraries. Growth of 16 bytes per record or "
               "more fails if it is steady, and is otherwise not tested. For other programs, it "
               "measures resident memory, with child processes. Growth of 128 bytes per record or "
               "more is then not tested, because it may be garbage.",
     .needs = "a program or a JAR, and `--leaks check`",
     .applies = if_memory_is_measured,
     .keys = growth_keys,
     .decide = decide_growth,
     .next_run = run_longer,
     .conditions = {KIT_NEEDS("exporter.memoryGrowthBelow",
                              "the exporter gets too few records or acknowledges too rarely, or "
                              "its memory cannot be measured")},
     .requirement = KIT_REQUIRES_RESOURCES},
};
const struct kit_case_table kit_time_cases = {"Long runs", rows, KIT_COUNT(rows)};
