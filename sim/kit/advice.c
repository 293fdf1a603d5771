/* From a violation to the usual mistake behind it. */
#include "sim/kit/advice.h"

#include <string.h>

/* The first row that fits counts; an empty reason fits all. */
static const struct {
    const char *invariant, *reason, *advice;
} rows[] = {
    {"ack-soundness", "",
     "Acknowledge a position only when every record up to it is durable, or was passed to skip."},
    {"export-at-least-once", "", "Every record that was answered with OK has to reach the sink."},
    {"export-committed", "", "Store the same document whenever the same record comes."},
    {"liveness", WG_REASON_NEVER_ACKNOWLEDGES,
     "It never acknowledges, so the brokers' disks fill up. Acknowledge after each flush, and see "
     "that flushes happen with these args."},
    {"liveness", WG_REASON_RECORD_REJECTED,
     "A refused record comes again for ever, and stops all exporters of its partition."},
    {"liveness", WG_REASON_RECORD_PENDING, "Each PENDING needs its call of complete."},
    {"liveness", WG_REASON_CALL_FAILS,
     "No exporter of the partition gets on until this call succeeds."},
    {"liveness", "", "Flush and acknowledge the last records too, when no more follow."},
    {"plugin-crash", "", "A crash takes the broker with it. A debugger or sanitizer has the line."},
    {"plugin-hang", "", "Give every wait a time limit, and answer RETRY when it is over."},
    {"plugin-memory", "", "A broker runs for months: free what each call allocates."},
    {"plugin-contract", "", "waggle/exporter.h says when each function may be called, and how."},
};

const char *kit_advice(const struct wg_result_violation *violation) {
    if (strcmp(violation->blame, "engine") == 0 || strcmp(violation->blame, "harness") == 0) {
        return "This is Waggle's bug, not the exporter's: please send the scenario and the seed.";
    }
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (strcmp(violation->invariant, rows[i].invariant) == 0 &&
            (rows[i].reason[0] == '\0' || strcmp(violation->reason, rows[i].reason) == 0)) {
            return rows[i].advice;
        }
    }
    return "`waggle explain` with the name of the invariant says what it demands.";
}

const struct wg_result_violation *kit_main_violation(const struct wg_run_result *run) {
    const struct wg_result_violation *first = NULL;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *violation = &run->violations[i];
        if (strcmp(violation->blame, "plugin") == 0) {
            return violation;
        }
        if (first == NULL && strcmp(violation->invariant, "fault-target") != 0) {
            first = violation;
        }
    }
    return first;
}

bool kit_sink_is_unseen(const struct wg_run_result *run) {
    return run->export_count > 0 && run->exports[0].sink == WG_SINK_UNSEEN;
}
