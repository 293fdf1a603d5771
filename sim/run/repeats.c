/* Finds violations that repeat an accepted one (see repeats.h).
 *
 * A checker that is added after a release, and reports a defect that an older one also reports,
 * needs a row in the table below. */
#include "sim/run/repeats.h"

#include "sim/run/cluster/cluster.h"

#include <stdio.h>
#include <string.h>

/* Checkers of progress notice the same standstill up to this much apart. */
#define SAME_TIME WG_MINUTE
#define REASON_BYTES 100

static const struct overlap {
    const char *newer, *older;
    bool older_reports_at_end; /* so its time says nothing about when the defect began */
} overlaps[] = {
    {"position-progress", "pause-fidelity", false},
    {"position-progress", "export-position", false},
    {"position-progress", "liveness", true},
    {"commit-progress", "liveness", true},
    {"replication-progress", "liveness", true},
    {"leader-stability", "liveness", true},
    {"role-transition", "liveness", true},
    {"follower-progress", "liveness", true},
    {"snapshot-progress", "liveness", true},
    {"snapshot-progress", "retention", true},
    {"disk-leaks", "liveness", true},
    {"disk-leaks", "retention", true},
    {"process-flow", "client-model", false},
    {"rejections", "client-model", false},
    {"process-variables", "output-collections", false},
    {"log-limits", "disk-space", false},
};

static bool is_same_defect(const struct overlap *overlap, const struct sim_violation *newer,
                           const struct sim_violation *older) {
    bool same_partition = newer->partition == older->partition ||
                          (older->partition == 0 && older->stands_for_unlisted);
    /* A liveness violation without an exporter is about the cluster, not about all exporters. */
    bool same_exporter = newer->exporter == older->exporter ||
                         (older->exporter < 0 && !overlap->older_reports_at_end);
    bool same_time = overlap->older_reports_at_end || older->stands_for_unlisted ||
                     (newer->at <= older->at + SAME_TIME && older->at <= newer->at + SAME_TIME);
    return strcmp(newer->invariant, overlap->newer) == 0 &&
           strcmp(older->invariant, overlap->older) == 0 && newer->blame == older->blame &&
           same_partition && same_exporter && same_time;
}

/* The invariant of the accepted violation that `newer` repeats, or NULL. */
static const char *repeated_by(const struct sim_judges *judges, const struct wg_run_result *result,
                               const struct sim_violation *newer) {
    for (uint32_t i = 0; i < sim_judges_violation_count(judges); i++) {
        for (size_t k = 0; k < sizeof overlaps / sizeof overlaps[0]; k++) {
            if (!wg_violation_counts(&result->violations[i]) &&
                is_same_defect(&overlaps[k], newer, sim_judges_violation(judges, i))) {
                return overlaps[k].older;
            }
        }
    }
    return NULL;
}

/* Unlisted violations count as repeats if all the listed ones of their invariant are. */
static const char *repeated_by_listed(const struct sim_judges *judges,
                                      const struct wg_run_result *result,
                                      const struct sim_violation *summary) {
    const char *older = NULL;
    for (uint32_t i = 0; i < sim_judges_violation_count(judges); i++) {
        const struct sim_violation *listed = sim_judges_violation(judges, i);
        if (!listed->stands_for_unlisted && strcmp(listed->invariant, summary->invariant) == 0) {
            older = repeated_by(judges, result, listed);
            if (older == NULL) {
                return NULL;
            }
        }
    }
    return older;
}

void sim_tolerate_repeats(const struct sim_judges *judges, struct wg_run_result *result) {
    for (uint32_t i = 0; i < sim_judges_violation_count(judges); i++) {
        const struct sim_violation *violation = sim_judges_violation(judges, i);
        const char *older = violation->stands_for_unlisted
                                ? repeated_by_listed(judges, result, violation)
                                : repeated_by(judges, result, violation);
        if (older != NULL && wg_violation_counts(&result->violations[i])) {
            char *reason = sim_must_alloc(REASON_BYTES);
            snprintf(reason, REASON_BYTES, "it repeats the accepted violation of %s", older);
            result->violations[i].tolerated = reason;
        }
    }
}
