/* Compares the causes of failed runs by their structured fields. */
#include "reports/failure.h"

#include "reports/assertion.h"

#include <string.h>

static bool is_same(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

const struct wg_result_violation *wg_failure_cause(const struct wg_run_result *run) {
    const struct wg_result_violation *first = NULL;
    for (uint32_t i = 0; run->verdict == WG_FAILED && i < run->violation_count; i++) {
        const struct wg_result_violation *each = &run->violations[i];
        if (!wg_violation_counts(each)) {
            continue;
        }
        /* A stuck exporter is noticed later than the faults that have waited for it in vain. */
        if (first == NULL ||
            (is_same(first->invariant, "fault-target") && is_same(each->blame, "plugin"))) {
            first = each;
        }
    }
    return first;
}

static bool break_same_limit(const struct wg_result_bound *a, const struct wg_result_bound *b) {
    return is_same(a->subject, b->subject) && (a->value > a->limit) == (b->value > b->limit) &&
           is_same(a->leading_cause, b->leading_cause);
}

bool wg_fail_alike(const struct wg_run_result *a, const struct wg_run_result *b) {
    const struct wg_result_violation *x = wg_failure_cause(a), *y = wg_failure_cause(b);
    return x != NULL && y != NULL && is_same(x->invariant, y->invariant) &&
           is_same(x->reason, y->reason) && is_same(x->location, y->location) &&
           is_same(x->blame, y->blame) && !wg_assertions_differ(x, y) &&
           break_same_limit(&x->bound, &y->bound) &&
           (is_same(x->blame, "engine") || is_same(x->exporter, y->exporter));
}

bool wg_shrunk_has_no_faults(const char *yaml) {
    return yaml != NULL && strstr(yaml, "\napiVersion:") != NULL &&
           strstr(yaml, "\nfaults:") == NULL && strstr(yaml, "\nnemesis:") == NULL;
}
