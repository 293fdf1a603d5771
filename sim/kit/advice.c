/* From a violation to the usual mistake behind it. */
#include "sim/kit/advice.h"

#include <string.h>

/* The first row that fits counts; an empty reason fits all. */
static const struct row {
    const char *invariant, *reason, *advice;
    bool stands_alone; /* the defect has nothing to do with the test case that found it */
} rows[] = {
    {"ack-soundness", "",
     "Acknowledge a position only when every record up to it is durable, or was passed to skip.",
     false},
    {"export-at-least-once", "", "Every record that export accepted has to reach the sink.", false},
    {"export-committed", "", "Store the same document whenever the same record comes.", false},
    {"sink-content", "",
     "Store each value as it is in the record, and the same again when the record is repeated. If "
     "you change a property on purpose, name it with --content-ignore.",
     true},
    {"sink-loss", "", "Acknowledge only what the service has confirmed, item by item.", false},
    {"sink-duplicates", "",
     "Give each document an ID made of partition and position, so that a repeated write replaces "
     "the first.",
     false},
    {"sink-state", "",
     "The sink must end up as if every record had been exported exactly once. For a queue that may "
     "hold duplicates, use --state-match at-least.",
     false},
    {"liveness", WG_REASON_NEVER_ACKNOWLEDGES,
     "The exporter never acknowledges, so the brokers' disks fill up. Acknowledge after each "
     "flush, and check that flushes happen with these args.",
     false},
    {"liveness", WG_REASON_RECORD_REJECTED,
     "A rejected record is delivered again for ever, and stops all exporters of its partition.",
     false},
    {"liveness", WG_REASON_RECORD_PENDING, "Each PENDING needs its call of complete.", false},
    {"liveness", WG_REASON_CALL_FAILS,
     "No exporter of the partition makes progress until this call succeeds.", false},
    {"liveness", "",
     "Flush and acknowledge the last records too, and schedule the timer again after a failure.",
     false},
    {"plugin-crash", "", "A crash ends the broker. A debugger or a sanitizer shows the line.",
     false},
    {"plugin-hang", "", "Give every wait a timeout, and fail the call when it expires.", false},
    {"plugin-memory", "", "A broker runs for months: free what each call allocates.", false},
    {"plugin-contract", "no-timeout", "A request without a timeout blocks the partition for ever.",
     false},
    {"plugin-contract", "backlog-unbounded", "In a long outage the broker runs out of memory.",
     false},
    {"plugin-contract", "close-without-open-fails", "The broker logs this error at every start.",
     false},
    {"plugin-contract", "resources-outlive-close",
     "A broker opens a new instance at every change of leader.", false},
    {"plugin-contract", "", "waggle/exporter.h says when each function may be called, and how.",
     false},
};

static const struct row *row_of(const struct wg_result_violation *violation) {
    static const struct row ours = {
        "", "", "This is Waggle's bug, not the exporter's: please send the scenario and the seed.",
        true};
    static const struct row other = {
        "", "", "`waggle explain` with the name of the invariant says what it requires.", false};
    if (strcmp(violation->blame, "engine") == 0 || strcmp(violation->blame, "harness") == 0) {
        return &ours;
    }
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (strcmp(violation->invariant, rows[i].invariant) == 0 &&
            (rows[i].reason[0] == '\0' || strcmp(violation->reason, rows[i].reason) == 0)) {
            return &rows[i];
        }
    }
    return &other;
}

const char *kit_advice(const struct wg_result_violation *violation) {
    return row_of(violation)->advice;
}

bool kit_advice_fits_case(const struct wg_result_violation *violation) {
    return !row_of(violation)->stands_alone;
}

const struct wg_result_violation *kit_main_violation(const struct wg_run_result *run) {
    const struct wg_result_violation *first = NULL;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *violation = &run->violations[i];
        if (!wg_violation_counts(violation)) {
            continue;
        }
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
