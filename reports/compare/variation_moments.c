/* See variation_moments.h. */
#include "reports/compare/variation_moments.h"

#include "reports/compare/worst_moment.h"
#include "reports/fields.h"
#include "reports/moment.h"
#include "reports/why/why.h"

#include <string.h>

#define CLEAR_FACTOR 1.5 /* more than the load's randomness explains */
#define CLEAR_RISE 0.25  /* the same, if several moments show it */
#define USUAL_MOMENTS 20u

const struct wg_series *wg_variation_timed_figure(const struct wg_variation *variation) {
    return wg_run_with_moments(variation->report) != NULL ? wg_main_by_moment(&variation->series)
                                                          : NULL;
}

void wg_add_worst_moment_cell(struct wg_grid *grid, const struct wg_variation *variation,
                              uint32_t row) {
    const struct wg_series *series = wg_variation_timed_figure(variation);
    const struct wg_sample *sample = &series->samples[row];
    const struct wg_run_result *run = wg_worst_point(series, &variation->groups[row]).run;
    struct wg_phrase text = {""}, relative = {""};
    if (run == NULL) {
        text = wg_phrase("-");
    } else if (sample->count + sample->unknown > 1 &&
               (sample->count == 0 || (sample->min == sample->max && sample->unknown == 0))) {
        text = wg_phrase("all alike");
    } else {
        for (uint32_t i = 0; i < run->moment_count && i < 2; i++) {
            wg_phrase_add(&text, "%s%s", i > 0 ? ", " : "",
                          wg_moment_time(run->moments[i].at_ns).text);
        }
        relative = wg_relative_moment(run, series->name);
    }
    wg_grid_add(grid, text.text, relative.text, WG_TONE_PLAIN);
}

struct wg_phrase wg_variation_size(const struct wg_variation *variation) {
    uint64_t moments = wg_count_field(variation->plan, "moments");
    uint64_t runs = wg_count_field(variation->plan, "seeds");
    return moments == 0 ? wg_phrase("%s each", wg_counted(runs, "seed").text)
                        : wg_phrase("%s and %s each", wg_counted(moments, "moment").text,
                                    wg_counted(runs / moments, "seed").text);
}

struct wg_phrase wg_worst_change(const struct wg_variation *variation) {
    const struct wg_series *series = wg_variation_timed_figure(variation);
    uint32_t low = 0, high = 0;
    for (uint32_t row = 0; series != NULL && row < variation->row_count; row++) {
        const struct wg_sample *all = series->samples;
        if (all[row].count == 0 || all[row].unknown > 0) {
            return (struct wg_phrase){""};
        }
        low = all[row].max < all[low].max ? row : low;
        high = all[row].max > all[high].max ? row : high;
    }
    if (low == high) {
        return (struct wg_phrase){""};
    }
    return wg_phrase("; at the worst moment, %s goes from %s with %s to %s with %s",
                     series->label.text, wg_series_amount(series, series->samples[low].max).text,
                     wg_variation_label(variation, low).text,
                     wg_series_amount(series, series->samples[high].max).text,
                     wg_variation_label(variation, high).text);
}

/* Directly below the headline, or below its table. */
static void add_caveat(struct wg_overview *notes, const char *text) {
    struct wg_overview_row row = *wg_overview_add(notes, WG_ROW_NOT_CHECKED, "caveat", "%s", text);
    memmove(notes->rows + 1, notes->rows, (notes->row_count - 1) * sizeof row);
    notes->rows[0] = row;
}

static bool has_recommendation(const struct wg_variation *variation) {
    bool found = false;
    for (uint32_t row = 0; row < variation->row_count && !found; row++) {
        found = wg_variation_result(variation, row) == WG_VALUE_PASSED;
    }
    return found;
}

const char *wg_variation_caveat(const struct wg_variation *variation) {
    const char *caveat = wg_text_field(variation->plan, "caveat");
    return caveat[0] == '\0' && has_recommendation(variation)
               ? wg_text_field(variation->plan, "fixed_moment")
               : caveat;
}

void wg_qualify_variation(struct wg_overview *notes, const struct wg_variation *variation) {
    const struct wg_run_result *run = wg_run_with_moments(variation->report);
    uint64_t given = wg_count_field(variation->plan, "moments");
    uint64_t tried = given > 0 ? given : wg_count_field(variation->plan, "seeds");
    uint64_t for_bursts = wg_count_field(variation->plan, "moments_for_bursts");
    const char *caveat = wg_variation_caveat(variation);
    if (caveat[0] != '\0') {
        add_caveat(notes, caveat);
    } else if (tried < for_bursts && has_recommendation(variation)) {
        uint64_t advised = for_bursts > USUAL_MOMENTS ? for_bursts : USUAL_MOMENTS;
        struct wg_phrase more =
            given > 0 ? wg_phrase("more") : wg_phrase("`%s--seeds %u`",
                                                      run != NULL ? "" : "--any-moment ",
                                                      (unsigned)advised);
        add_caveat(notes, wg_phrase("%s may miss the worst, just after a burst, so use %s",
                                    wg_counted(tried, "moment").text, more.text)
                              .text);
    }
}

/* Whether both sides have enough moments, and their worst values are far apart. */
static bool have_different_worst(const struct wg_series *series) {
    const struct wg_sample *sides = series->samples;
    double before = (double)sides[0].max, after = (double)sides[1].max;
    return sides[0].count >= WG_FEWEST_MOMENTS && sides[1].count >= WG_FEWEST_MOMENTS &&
           (before > CLEAR_FACTOR * after || after > CLEAR_FACTOR * before ||
            wg_regression_of(&sides[0], &sides[1], wg_allowance_for(series, CLEAR_RISE * before))
                    .kind > WG_UNDECIDED);
}

bool wg_compare_worst_moments(struct wg_overview *notes, const struct wg_comparison *comparison,
                              bool may_lead) {
    const struct wg_scenario_pair *pair = comparison->pairs;
    const struct wg_series *series =
        comparison->pair_count == 1 ? wg_main_by_moment(&pair->series) : NULL;
    struct wg_phrase values[2], moments[2];
    for (uint32_t i = 0; i < 2; i++) {
        struct wg_moment_point worst =
            series != NULL ? wg_worst_point(series, &pair->sides[i]) : (struct wg_moment_point){0};
        if (worst.run == NULL || !worst.value.known || series->samples[i].count == 0) {
            return false;
        }
        values[i] = wg_series_amount(series, worst.value.value);
        moments[i] = wg_why_moments_phrase(worst.run, series);
    }
    wg_overview_add(notes, WG_ROW_FIGURE, "worst", "%s: before, %s with %s; after, %s with %s",
                    series->label.text, values[0].text, moments[0].text, values[1].text,
                    moments[1].text);
    if (!may_lead || series->worse <= 0 || !have_different_worst(series)) {
        return false;
    }
    wg_overview_set_answer(notes, "at the worst moment, %s went from %s to %s", series->label.text,
                           values[0].text, values[1].text);
    return true;
}

static struct wg_phrase caveat_of(const struct wg_scenario_pair *pair) {
    bool before = wg_run_with_moments(&pair->sides[0]) != NULL;
    bool after = wg_run_with_moments(&pair->sides[1]) != NULL;
    if (before != after && wg_group_completed(&pair->sides[before]) > 0) {
        return wg_phrase("only the %s sweep lets the seed choose the moments, so repeat the %s "
                         "with the same ranges",
                         before ? "first" : "second", before ? "second" : "first");
    }
    const char *caveat = "";
    for (size_t k = 0; k < json_array_size(pair->settings) && caveat[0] == '\0'; k++) {
        caveat = wg_text_field(json_array_get(pair->settings, k), "caveat");
    }
    return wg_phrase("%s", caveat);
}

void wg_qualify_comparison(struct wg_overview *notes, const struct wg_comparison *comparison) {
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        struct wg_phrase caveat = caveat_of(&comparison->pairs[i]);
        if (caveat.text[0] != '\0') {
            struct wg_phrase named =
                wg_phrase("for %s, %s", comparison->pairs[i].name, caveat.text);
            add_caveat(notes, comparison->pair_count == 1 ? caveat.text : named.text);
            return;
        }
    }
}
