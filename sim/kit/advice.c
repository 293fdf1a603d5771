/* Reads from a run what it says about the exporter under test. */
#include "sim/kit/advice.h"

#include <string.h>

bool kit_is_unended_stall(const struct wg_result_violation *violation) {
    return strcmp(violation->invariant, "liveness") == 0 &&
           strcmp(violation->reason, WG_REASON_NO_TIMEOUT) == 0;
}

const struct wg_result_violation *kit_main_violation(const struct wg_run_result *run) {
    const struct wg_result_violation *first = NULL;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *violation = &run->violations[i];
        if (!wg_violation_counts(violation) || kit_is_unended_stall(violation)) {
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

bool kit_sink_is_seen(const struct wg_run_result *run) {
    return run->export_count > 0 && run->exports[0].delivered > 0 && !kit_sink_is_unseen(run);
}

const struct wg_result_not_checked *kit_not_checked(const struct wg_run_result *run,
                                                    const char *check, const char *prefix) {
    for (uint32_t i = 0; i < run->not_checked_count; i++) {
        const struct wg_result_not_checked *entry = &run->not_checked[i];
        if (strcmp(entry->check, check) == 0 &&
            strncmp(entry->reason, prefix, strlen(prefix)) == 0) {
            return entry;
        }
    }
    return NULL;
}
