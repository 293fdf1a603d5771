/* The names of those counters of a result that the report card reads, and that no other table
 * lists. The code that writes one uses its constant, `sim_counter_NAME`. */
#ifndef SIM_BASE_COUNTER_NAMES_H
#define SIM_BASE_COUNTER_NAMES_H

#define SIM_RUN_COUNTERS(X)                                                                        \
    X(instances_created, "client.instancesCreated")                                                \
    X(stand_ins, "exporter.standIns")                                                              \
    X(resources_checked, "exporter.resourcesChecked")                                              \
    X(opened_with_metadata, "exporter.openedWithMetadata")                                         \
    X(memory_growth, "exporter.memoryGrowth")                                                      \
    X(memory_growth_below, "exporter.memoryGrowthBelow")                                           \
    X(live_heap_measured, "exporter.liveHeapMeasured")                                             \
    X(virtual_clocks, "exposed.virtualClocks")                                                     \
    X(flush_seconds, "exporter.flushIntervalSeconds")                                              \
    X(timed_outages, "exposed.outagesByLibraryClocks")                                             \
    X(retries_counted, "exporter.retriedRecordsFound")                                             \
    X(retries_copied, "exporter.retriedRecordsRepeated")                                           \
    X(flat_backlog, "exporter.backlogWithoutGrowth")                                               \
    X(growing_backlog, "exporter.backlogWithGrowth")                                               \
    X(seconds_not_accepting, "exporter.secondsNotAccepting")                                       \
    X(retries_unreadable, "exporter.retriedRecordsUnreadable")                                     \
    X(slow_attempts, "exporter.outagesWithSlowAttempts")                                           \
    X(power_losses, "file.powerLosses")                                                            \
    X(tracing_refused, "file.tracingRefused")                                                      \
    X(documents_compared, "sink.documentsCompared")                                                \
    X(large_keys_compared, "sink.largeKeysCompared")                                               \
    X(tables_checked, "sink.tablesChecked")                                                        \
    X(empty_states, "sink.emptyStates")                                                            \
    X(entity_tables, "sink.entityTables")                                                          \
    X(queues, "sink.queues")                                                                       \
    X(assertions_run, "sink.assertionsRun")                                                        \
    X(history_records, "sink.historyRecords")                                                      \
    X(approved_rows, "sink.approvedRows")                                                          \
    X(dead_example_1, "sink.deadLetterExample1")                                                   \
    X(dead_example_2, "sink.deadLetterExample2")                                                   \
    X(dead_example_3, "sink.deadLetterExample3")                                                   \
    X(states_compared, "sink.statesCompared")

/* These follow `service.ID.`. */
#define SIM_SERVICE_COUNTERS(X)                                                                    \
    X(records, "records")                                                                          \
    X(documents, "documents")                                                                      \
    X(late_searches, "lateSearches")

/* These follow `retries.ID.`, with an exporter's ID. */
#define SIM_RETRY_COUNTERS(X)                                                                      \
    X(failed_attempts, "failedAttempts")                                                           \
    X(least_attempts, "failedAttemptsAtLeast")                                                     \
    X(longest_pause, "longestPauseMs")

#define SIM_COUNTER_CONSTANT(constant, name) static const char sim_counter_##constant[] = name;
SIM_RUN_COUNTERS(SIM_COUNTER_CONSTANT)
SIM_SERVICE_COUNTERS(SIM_COUNTER_CONSTANT)
SIM_RETRY_COUNTERS(SIM_COUNTER_CONSTANT)
#undef SIM_COUNTER_CONSTANT

/* Before a number from 1. Each has an entry of `records`, from 1, that became a dead letter. */
#define SIM_DEAD_EXAMPLE "sink.deadLetterExample"
enum { SIM_DEAD_EXAMPLES = 3 };

#endif
