/* Chooses the violation that reports show first. */
#include "reports/findings/finding.h"

#include "reports/findings/damaged_record.h"
#include "reports/findings/traits.h"

#include <string.h>

static const struct wg_result_export *loss_of(const struct wg_run_result *run,
                                              const struct wg_result_violation *violation) {
    if (!wg_violates(violation, INVARIANT_EXPORT_AT_LEAST_ONCE)) {
        return NULL;
    }
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *export = &run->exports[i];
        if (export->lost.count > 0 && export->partition == violation->partition &&
            export->lost.first == violation->position &&
            (violation->exporter == NULL || strcmp(violation->exporter, export->exporter) == 0)) {
            return export;
        }
    }
    return NULL;
}

struct wg_finding wg_finding_of(const struct wg_run_result *run) {
    struct wg_finding finding = {0};
    for (uint32_t i = 0; i < run->violation_count && finding.loss == NULL; i++) {
        const struct wg_result_violation *violation = &run->violations[i];
        if (!wg_violation_counts(violation) || violation->message == NULL) {
            continue;
        }
        const struct wg_result_export *loss = loss_of(run, violation);
        if (finding.violation == NULL || loss != NULL) {
            finding = (struct wg_finding){violation, loss, violation->position, violation->index,
                                          violation->partition};
        }
    }
    struct wg_damaged_record record = wg_damaged_record(run, finding.violation);
    if (record.position > 0) {
        finding.violation = record.violation;
        finding.position = record.position;
        finding.partition = record.partition;
    }
    return finding;
}

uint64_t wg_violation_times(const struct wg_result_violation *violation) {
    return violation->count > 0 ? violation->count : 1;
}

bool wg_run_is_red(const struct wg_run_result *run) {
    return run->verdict == WG_FAILED || run->verdict == WG_ERROR;
}
