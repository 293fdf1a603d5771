/* Compares the causes of failed runs by their structured fields. */
#include "reports/failure.h"

#include <string.h>

const struct wg_result_violation *wg_failure_cause(const struct wg_run_result *run) {
    for (uint32_t i = 0; run->verdict == WG_FAILED && i < run->violation_count; i++) {
        if (wg_violation_counts(&run->violations[i])) {
            return &run->violations[i];
        }
    }
    return NULL;
}

static bool is_same(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

bool wg_fail_alike(const struct wg_run_result *a, const struct wg_run_result *b) {
    const struct wg_result_violation *x = wg_failure_cause(a), *y = wg_failure_cause(b);
    return x != NULL && y != NULL && is_same(x->invariant, y->invariant) &&
           is_same(x->reason, y->reason) && is_same(x->location, y->location) &&
           is_same(x->blame, y->blame) &&
           (is_same(x->blame, "engine") || is_same(x->exporter, y->exporter));
}

bool wg_shrunk_has_no_faults(const char *yaml) {
    return yaml != NULL && strstr(yaml, "\napiVersion:") != NULL &&
           strstr(yaml, "\nfaults:") == NULL && strstr(yaml, "\nnemesis:") == NULL;
}
