/* The test cases that run the built-in histories without faults. */
#include "sim/kit/cases.h"
#include "sim/kit/marks.h"

#define HISTORY_CASE                                                                               \
    .cluster = KIT_HISTORY_CLUSTER("1"), .may_store_nothing = true, .claim = KIT_CLAIM_CALLS
#define GOT_RECORDS KIT_ONLY_IF("reached.exporter.export", KIT_NO_RECORDS)

static const struct kit_case rows[] = {
    {.name = "every-element",
     .rank = 175,
     .expected = "accepts each kind of element, event and listener, tenants, tags and migrations",
     .limits = "The case runs [built-in histories](histories.md), also with `--workload own`.",
     .advice = "Not every element has a job, and not every instance is created by a client or "
               "belongs to the default tenant.",
     HISTORY_CASE,
     .histories = KIT_ELEMENT_HISTORIES,
     .decide = kit_decide_by_conditions,
     .conditions = {GOT_RECORDS}},
    {.name = "rejections",
     .rank = 180,
     .expected = "accepts rejected commands, incidents and cancellations",
     .limits = "The case runs [built-in histories](histories.md), also with `--workload own`.",
     .advice = "A rejection has the intent of its command, and often no key: check the record "
               "type. Any element can have an incident, with or without a job.",
     HISTORY_CASE,
     .histories = SIM_HISTORY(CANCELLATION) | KIT_FAILURE_HISTORIES,
     .conditions = {KIT_ONLY_IF("exposed.unusualRecords",
                                "the exporter's filter accepts no such record")}},
    {.name = "new-year",
     .rank = 185,
     .expected = "continues at the turn of a year",
     .limits = "The brokers' clocks jump to the next 31 December, and messages expire.",
     .advice = "One instance can have records in two years, and so in two tables or indices that "
               "are named after a date.",
     HISTORY_CASE,
     .histories = SIM_HISTORY(NEW_YEAR),
     .decide = kit_decide_by_conditions,
     .conditions = {GOT_RECORDS}},
};

const struct kit_case_table kit_history_cases = {"Built-in histories", rows, KIT_COUNT(rows)};
