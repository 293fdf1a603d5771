/* See damaged_record.h. */
#include "reports/findings/damaged_record.h"

#include "reports/findings/evidence.h"
#include "reports/findings/traits.h"

#include <string.h>

static bool is_same_exporter(const char *one, const char *other) {
    return one != NULL && other != NULL && strcmp(one, other) == 0;
}

/* Preferably in the violation's partition. NULL if its exporter has lost nothing. */
static const struct wg_result_export *loss_of(const struct wg_run_result *run,
                                              const struct wg_result_violation *violation) {
    const struct wg_result_export *found = NULL;
    for (uint32_t i = 0; i < run->export_count; i++) {
        const struct wg_result_export *each = &run->exports[i];
        if (each->lost.count > 0 && is_same_exporter(each->exporter, violation->exporter) &&
            (found == NULL || each->partition == violation->partition)) {
            found = each;
        }
    }
    return found;
}

static struct wg_damaged_record first_lost(const struct wg_run_result *run,
                                           const struct wg_result_violation *cause,
                                           const struct wg_result_export *loss) {
    struct wg_damaged_record record = {loss->partition, loss->lost.first, cause};
    for (uint32_t i = 0; i < run->violation_count && !wg_names_record(record.violation, record);
         i++) {
        const struct wg_result_violation *each = &run->violations[i];
        if (wg_violation_counts(each) && wg_is_loss(each) && each->message != NULL &&
            is_same_exporter(each->exporter, cause->exporter) && wg_names_record(each, record)) {
            record.violation = each;
        }
    }
    return record;
}

struct wg_damaged_record wg_damaged_record(const struct wg_run_result *run,
                                           const struct wg_result_violation *violation) {
    if (violation == NULL) {
        return (struct wg_damaged_record){0};
    }
    const struct wg_result_export *loss = wg_is_loss(violation) ? loss_of(run, violation) : NULL;
    const struct wg_evidence *evidence = wg_evidence_of(run, violation);
    if (loss != NULL) {
        return first_lost(run, violation, loss);
    }
    if (evidence->position > 0) {
        return (struct wg_damaged_record){(uint32_t)evidence->partition, evidence->position,
                                          violation};
    }
    bool is_named = violation->partition > 0 &&
                    (wg_has_trait(violation, TRAIT_ONE_RECORD) || wg_is_stall(violation));
    return (struct wg_damaged_record){violation->partition, is_named ? violation->position : 0,
                                      violation};
}
