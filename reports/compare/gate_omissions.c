/* Finds what --fail-if-worse could not compare, so that a pass does not claim it. */
#include "reports/compare/comparison.h"

#include "reports/figures/figure_table.h"
#include "reports/overview/overview_parts.h"

#include <string.h>

/* NULL if the figure is unknown in both sweeps. */
static const struct wg_sample *samples_of(const struct wg_scenario_pair *pair,
                                          const struct wg_named_figure *figure,
                                          const char *exporter) {
    for (uint32_t i = 0; i < pair->series.count; i++) {
        const struct wg_series *series = &pair->series.all[i];
        if (series->figure == figure &&
            (exporter == NULL || strcmp(series->exporter, exporter) == 0)) {
            return series->samples;
        }
    }
    return NULL;
}

/* expiredEarly tells that from a run in which expiry was not measured. */
bool wg_is_unlimited_if_unknown(const struct wg_scenario_pair *pair,
                                const struct wg_named_figure *figure, const char *exporter,
                                uint32_t side) {
    if (figure != wg_figure_named("shortestRetention")) {
        return false;
    }
    const struct wg_sample *early = samples_of(pair, wg_figure_named("expiredEarly"), exporter);
    return early != NULL && early[side].unknown == 0;
}

static void omit(struct wg_omissions *all, struct wg_phrase place, const char *doubt) {
    if (all->count++ == 0) {
        all->first = place;
    }
    if (doubt != NULL && all->doubt.text[0] == '\0') {
        all->doubt = wg_phrase("the figure of %s is %s", place.text, doubt);
    }
}

static void look_at(struct wg_omissions *all, const struct wg_scenario_pair *pair,
                    const struct wg_named_figure *figure, const char *exporter) {
    const struct wg_sample *samples = samples_of(pair, figure, exporter);
    bool has_value[2];
    for (uint32_t side = 0; side < 2; side++) {
        has_value[side] = (samples != NULL && samples[side].count > 0) ||
                          wg_is_unlimited_if_unknown(pair, figure, exporter, side);
    }
    struct wg_phrase place = exporter == NULL ? wg_phrase("%s", pair->name)
                                              : wg_phrase("%s in %s", exporter, pair->name);
    if (wg_is_new_exporter(pair, exporter)) {
        if (!has_value[1]) {
            omit(all, place, "unknown, and that exporter is new");
        }
    } else if (!has_value[0]) {
        omit(all, place, has_value[1] ? "unknown in the first sweep" : NULL);
    }
}

static bool is_first_of_its_exporter(const struct wg_run_result *run, uint32_t index) {
    uint32_t first = 0;
    while (strcmp(run->exports[first].exporter, run->exports[index].exporter) != 0) {
        first++;
    }
    return first == index;
}

struct wg_omissions wg_gate_omissions(const struct wg_comparison *comparison,
                                      const struct wg_named_figure *figure) {
    struct wg_omissions all = {.count = 0};
    for (uint32_t p = 0; p < comparison->pair_count; p++) {
        const struct wg_scenario_pair *pair = &comparison->pairs[p];
        if (pair->series.count == 0) {
            omit(&all, wg_phrase("%s", pair->name), NULL);
        } else if (!figure->source->is_per_exporter) {
            look_at(&all, pair, figure, NULL);
        } else {
            const struct wg_run_result *run = wg_first_completed(&pair->sides[1]);
            if (wg_pair_lost_exporter(pair)) {
                all.doubt = wg_phrase("%s in %s, so its figure could not be compared",
                                      wg_removal_phrase(pair).text, pair->name);
            }
            for (uint32_t i = 0; i < run->export_count; i++) {
                if (is_first_of_its_exporter(run, i)) {
                    look_at(&all, pair, figure, run->exports[i].exporter);
                }
            }
        }
    }
    return all;
}
