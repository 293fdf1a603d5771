/* Test cases about an exporter that has been running for long. */
#include "sim/kit/cases.h"

const struct kit_case kit_time_cases[] = {
    {.name = "late-outages",
     .expected = "survives an outage when it is hours old, and another one hours later",
     .advice = "Reset the retry budget, counters and the back-off after each success, and never "
               "drop a batch when a budget is used up.",
     /* Freezing the broker lets the hours pass without thousands of timer calls. */
     .workload = "burst: { size: 6, every: 3h }, until: 21620s",
     .yaml = "faults:\n"
             "  - { at: 5s, fault: broker.pause, target: all, for: 10785s }\n"
             "  - { at: 10799s, fault: sink.down, for: 16s }\n"
             "  - { at: 10880s, fault: broker.pause, target: all, for: 10710s }\n"
             "  - { at: 21599s, fault: sink.down, for: 16s }\n",
     .conditions = {KIT_HIT("sink.down"),
                    KIT_AT_LEAST(2, "exposed.recoveries",
                                 "the exporter missed one of two outages of 15 s, or took over a "
                                 "minute to recover from the first"),
                    KIT_EXPOSED("virtualClocks",
                                "the program's own clocks do not follow virtual time. Start Python "
                                "without -S, -E and -I; other programs must name the feature "
                                "`clock`")}},
    {.name = "memory-growth",
     .expected = "does not use more memory with every record",
     .advice = "Look for collections and caches that get an entry for each record or key.",
     .growth_records = 3200,
     .conditions = {KIT_NEEDS("exporter.memoryGrowthBelow",
                              "the exporter gets too few records or acknowledges too rarely, or "
                              "its memory cannot be measured")},
     .claim = KIT_CLAIM_RESOURCES},
};
const uint32_t kit_time_case_count = KIT_COUNT(kit_time_cases);
