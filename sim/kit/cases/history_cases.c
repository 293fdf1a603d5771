/* The test cases that run the built-in histories without faults. */
#include "sim/base/calendar.h"
#include "sim/kit/cases/cases.h"
#include "sim/kit/cases/case_result.h"

#include <inttypes.h>

#define HISTORY_CASE                                                                               \
    .cluster = KIT_HISTORY_CLUSTER("1"), .may_store_nothing = true,                                \
    .requirement = KIT_REQUIRES_CALLS
#define GOT_RECORDS KIT_ONLY_IF("reached.exporter.export", KIT_NO_RECORDS)

#define NEW_YEAR_MS INT64_C(1735689600000) /* of 2025 */
enum { BEFORE_MIDNIGHT_MS = 10000 };

/* No broker's clock is months ahead of its database, so with a real server only the records move.
 */
static json_t *new_year_keys(const struct kit_case *test, const struct kit_target *target) {
    static const struct kit_case across_midnight = {
        .cluster = KIT_HISTORY_CLUSTER("1"),
        .yaml =
            "processes: [{ id: overnight, steps: [{ task: before }, { timer: wait, after: 12s },"
            " { task: after }] }]\n"
            "workload: [{ process: overnight, burst: { size: 2, every: 1s }, until: 1500ms,"
            " variables: 16B, workers: { timeout: 1s }, trickle: 4s }]\n"};
    int64_t present_ms = kit_target_date(target);
    if (present_ms <= 0) {
        return kit_case_keys(test, target);
    }
    json_t *keys = kit_case_keys(&across_midnight, target);
    KIT_ADD(keys, "rewrite", "change: date, json: '%" PRId64 "'",
            sim_next_anniversary(NEW_YEAR_MS, present_ms + BEFORE_MIDNIGHT_MS) -
                BEFORE_MIDNIGHT_MS);
    return keys;
}

static const struct kit_case rows[] = {
    {.name = "every-element",
     .rank = 175,
     .expected = "accepts each kind of element, event and listener, tenants, tags and migrations",
     .limits = "The case runs [built-in histories](generator.md), also with `--workload own`.",
     HISTORY_CASE,
     .histories = KIT_ELEMENT_HISTORIES,
     .decide = kit_decide_by_conditions,
     .conditions = {GOT_RECORDS}},
    {.name = "rejections",
     .rank = 180,
     .expected = "accepts rejected commands, incidents and cancellations",
     .limits = "The case runs [built-in histories](generator.md), also with `--workload own`.",
     HISTORY_CASE,
     .histories = SIM_HISTORY(CANCELLATION) | KIT_FAILURE_HISTORIES,
     .conditions = {KIT_ONLY_IF("exposed.unusualRecords",
                                "the exporter's filter accepts no such record")}},
    {.name = "new-year",
     .rank = 185,
     .expected = "continues at the turn of a year",
     .limits = "The brokers' clocks jump to the next 31 December, and messages expire. With a "
               "[real server](sinks.md#dates), only the times in the records move.",
     HISTORY_CASE,
     .histories = SIM_HISTORY(NEW_YEAR),
     .keys = new_year_keys,
     .decide = kit_decide_by_conditions,
     .conditions = {GOT_RECORDS}},
};

const struct kit_case_table kit_history_cases = {"Built-in histories", rows, KIT_COUNT(rows)};
