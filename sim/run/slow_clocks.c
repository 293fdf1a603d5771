/* See slow_clocks.h. */
#include "sim/run/slow_clocks.h"

#include "reports/figures/availability.h"
#include "reports/figures/latency.h"
#include "reports/findings/traits.h"
#include "reports/verdict/not_checked.h"
#include "sim/base/memory.h"
#include "sim/base/unchecked.h"
#include "sim/exporter_host/clock/behind.h"

#include <stdlib.h>

static bool blames_progress(const struct wg_result_violation *violation) {
    return violation->exporter != NULL && wg_has_trait(violation, TRAIT_NO_PROGRESS);
}

void sim_slow_clocks_excuse(struct sim_plugin_port *port, const struct wg_run_result *r) {
    for (uint32_t i = 0; port != NULL && i < r->violation_count; i++) {
        if (blames_progress(&r->violations[i])) {
            sim_behind_note_stall(port);
        }
    }
}

static void withdraw_violations(struct wg_run_result *r, struct wg_result_not_checked *entry) {
    struct wg_run_result withdrawn = {0};
    uint32_t kept = 0;
    for (uint32_t i = 0; i < r->violation_count; i++) {
        struct wg_result_violation violation = r->violations[i];
        if (!blames_progress(&violation)) {
            r->violations[kept++] = violation;
            continue;
        }
        withdrawn.violations = sim_must_realloc(
            withdrawn.violations, (withdrawn.violation_count + 1) * sizeof violation);
        withdrawn.violations[withdrawn.violation_count++] = violation;
        entry->code = SIM_UNCHECKED_CLOCK_STALLED;
    }
    r->violation_count = kept;
    wg_run_result_done(&withdrawn);
}

void sim_slow_clocks_withdraw(struct wg_run_result *r) {
    struct wg_result_not_checked *entry = wg_slow_clock_of(r);
    if (entry == NULL) {
        return;
    }
    withdraw_violations(r, entry);
    for (uint32_t i = 0; i < r->latency_count; i++) {
        free(r->latencies[i].histogram);
        wg_latency_store(&(struct wg_latency){0}, &r->latencies[i]);
    }
    for (uint32_t i = 0; r->availability != NULL && i < r->availability->recovery_count; i++) {
        struct wg_recovery *recovery = &r->availability->recoveries[i];
        recovery->after_ns[WG_OF_EXPORTING] = WG_UNKNOWN_TIME;
        recovery->after_end_ns[WG_OF_EXPORTING] = WG_UNKNOWN_TIME;
    }
}
