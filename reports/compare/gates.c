/* --fail-if-worse. A gate never passes for lack of data: with too few seeds for a test, the medians
 * decide, and a figure that could not be compared fails. */
#include "reports/compare/comparison.h"

#include <math.h>
#include <string.h>

static bool is_worse(const struct wg_figure_change *change, const struct wg_gate *gate,
                     double threshold) {
    const struct wg_shift *shift = &change->shift;
    int direction = change->series->worse;
    double worsening = direction == 0 ? fabs(shift->amount) : direction * shift->amount;
    double allowed = gate->is_relative ? gate->tolerance * shift->base / 1e6 : gate->tolerance;
    return worsening > allowed && (shift->p <= threshold || shift->least_p > threshold);
}

/* Such as the time to catch up, if the exporter no longer does. */
static bool has_become_unknown(const struct wg_figure_change *change) {
    const struct wg_sample *before = &change->series->samples[0], *after = before + 1;
    bool is_more_often =
        (uint64_t)after->unknown * before->count > (uint64_t)before->unknown * after->count;
    return is_more_often &&
           (after->count == 0 || before->unknown == 0 || change->kind == WG_CHANGE_SIGNIFICANT);
}

/* shortestRetention has no value if nothing expired, which is the best case. expiredEarly tells
 * that from a run in which expiry was not measured. */
static bool is_unlimited_if_unknown(const struct wg_figure_change *change, uint32_t side) {
    const struct wg_series_set *set = &change->pair->series;
    bool is_retention = change->series->figure == wg_figure_named("shortestRetention");
    for (uint32_t i = 0; is_retention && i < set->count; i++) {
        if (set->all[i].figure == wg_figure_named("expiredEarly") &&
            strcmp(set->all[i].exporter, change->series->exporter) == 0) {
            return set->all[i].samples[side].unknown == 0;
        }
    }
    return false;
}

/* Why the change fails the gate; empty if it passes. */
static struct wg_phrase failure_of(const struct wg_figure_change *change,
                                   const struct wg_gate *gate, double threshold) {
    const struct wg_sample *before = &change->series->samples[0], *after = before + 1;
    if (before->count == 0 && after->count > 0) {
        return wg_phrase("fell to %s; nothing expired before",
                         wg_median_phrase(change->series, after).text);
    }
    if (has_become_unknown(change) && !is_unlimited_if_unknown(change, 1)) {
        return wg_phrase("became unknown");
    }
    return is_worse(change, gate, threshold) ? wg_figure_change_phrase(change)
                                             : (struct wg_phrase){""};
}

static void check(struct wg_comparison *comparison, const struct wg_gate *gate, double threshold) {
    struct wg_phrase reason = {""};
    uint32_t compared = 0, failed = 0;
    for (uint32_t i = 0; i < comparison->figure_count; i++) {
        struct wg_figure_change *change = &comparison->figures[i];
        const struct wg_series *series = change->series;
        if (series->figure != gate->figure ||
            (series->samples[0].count == 0 && !is_unlimited_if_unknown(change, 0))) {
            continue;
        }
        struct wg_phrase failure = failure_of(change, gate, threshold);
        bool fails = failure.text[0] != '\0';
        compared++;
        change->fails_gate |= fails;
        if (fails && failed++ == 0) {
            reason = wg_phrase("%s in %s %s", series->label.text, change->pair->name, failure.text);
        }
    }
    if (failed > 1) {
        wg_phrase_add(&reason, ", and %u more", failed - 1);
    }
    for (uint32_t i = 0; i < comparison->pair_count && failed == 0; i++) {
        const struct wg_notice *gap = wg_pair_new_gap(&comparison->pairs[i]);
        if (gap != NULL && comparison->pairs[i].series.count > 0) {
            reason = wg_phrase("the figures of %s cannot be compared, because %s",
                               comparison->pairs[i].name, wg_new_notice_phrase(gap).text);
            failed++;
        }
    }
    if (compared > 0 && failed == 0) {
        wg_overview_add(&comparison->gates, WG_ROW_LIMIT_HELD, "ok", "%s", gate->text);
        return;
    }
    comparison->gates.verdict = WG_OVERVIEW_FAILED;
    wg_overview_add(&comparison->gates, WG_ROW_FINDING, "FAIL", "%s: %s", gate->text,
                    failed > 0 ? reason.text : "no scenario has this figure in both sweeps");
}

bool wg_comparison_check(struct wg_comparison *comparison, const struct wg_gate *gates,
                         uint32_t count) {
    uint32_t tests = 0;
    for (uint32_t g = 0; g < count; g++) {
        for (uint32_t i = 0; i < comparison->figure_count; i++) {
            tests += comparison->figures[i].series->figure == gates[g].figure;
        }
    }
    for (uint32_t g = 0; g < count; g++) {
        check(comparison, &gates[g], WG_FALSE_CHANGE_RATE / fmax(1, tests));
    }
    return comparison->gates.verdict == WG_OVERVIEW_PASSED;
}
