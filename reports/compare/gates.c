/* --fail-if-worse: applies regression.h to each scenario and exporter that has the figure. A figure
 * that could not be compared fails. */
#include "reports/compare/comparison.h"

#include "reports/result_parts.h"
#include "reports/verdict/action_notices.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct outcome {
    enum { NOT_COMPARED, PASSES, UNDECIDED, FAILS } kind;
    struct wg_phrase reason;
    struct wg_regression regression;
};

static bool is_unlimited_if_unknown(const struct wg_figure_change *change, uint32_t side) {
    const struct wg_series *series = change->series;
    return wg_is_unlimited_if_unknown(change->pair, series->figure, series->exporter, side);
}

/* --- one figure ------------------------------------------------------------------------------- */

static struct wg_phrase worst_seed_phrase(const struct wg_series *series,
                                          const struct wg_regression *regression) {
    return wg_phrase("worse in %u of %s: seed %" PRIu64 " has %s, and the worst before was %s",
                     regression->worse_seeds, wg_counted(regression->seeds, "seed").text,
                     regression->worst.seed, wg_series_amount(series, regression->worst.value).text,
                     wg_series_amount(series, regression->earlier_worst).text);
}

static struct wg_phrase doubt_phrase(const struct wg_series *series,
                                     const struct wg_regression *regression) {
    struct wg_phrase text =
        regression->worse_seeds > 0
            ? wg_phrase("is %s, but that may be chance", worst_seed_phrase(series, regression).text)
            : wg_phrase("cannot be judged from %s", wg_counted(regression->seeds, "seed").text);
    if (regression->seeds_needed < WG_MOST_SEEDS_ADVISED) {
        wg_phrase_add(&text, "; about %u seeds are needed", regression->seeds_needed);
    } else {
        wg_phrase_add(&text, "; at least %u seeds are needed, or a larger allowed amount",
                      WG_MOST_SEEDS_ADVISED);
    }
    return text;
}

static struct outcome compare_with(const struct wg_sample *before, const struct wg_series *series,
                                   const struct wg_gate *gate) {
    double scale = gate->is_relative ? wg_typical_value(before) / 1e6 : 1;
    struct wg_allowance allowance = wg_allowance_for(series, gate->tolerance * scale);
    allowance.at_worst_moment = gate->is_relative ? gate->tolerance * (double)before->max / 1e6 : 0;
    struct wg_regression regression = wg_regression_of(before, &series->samples[1], allowance);
    if (regression.kind == WG_WITHIN_ALLOWANCE) {
        return (struct outcome){.kind = PASSES};
    }
    if (regression.kind == WG_UNDECIDED) {
        return (struct outcome){UNDECIDED, doubt_phrase(series, &regression), regression};
    }
    double from = (double)before->median, to = (double)series->samples[1].median;
    struct wg_phrase reason = regression.kind == WG_WORSE_TYPICALLY && from > 0
                                  ? wg_phrase("changed by %+.0f%%, ", 100 * (to - from) / from)
                                  : wg_phrase("is ");
    wg_phrase_add(&reason, "%s", worst_seed_phrase(series, &regression).text);
    return (struct outcome){FAILS, reason, regression};
}

/* The earlier values that a new exporter must match: those of an exporter that it replaces. A
 * duration cannot be 0, so it is otherwise compared with that of the slowest exporter. */
static const struct wg_sample *predecessor_of(const struct wg_figure_change *change) {
    const struct wg_series_set *set = &change->pair->series;
    const struct wg_sample *replaced = NULL, *slowest = NULL;
    for (const struct wg_series *other = set->all; other < set->all + set->count; other++) {
        const struct wg_sample *sample = &other->samples[0];
        if (other->figure != change->series->figure || sample->count == 0) {
            continue;
        }
        slowest = slowest == NULL || sample->mean > slowest->mean ? sample : slowest;
        if (wg_is_removed_exporter(change->pair, other->exporter) &&
            (replaced == NULL || sample->mean > replaced->mean)) {
            replaced = sample;
        }
    }
    return replaced != NULL || change->series->unit != WG_UNIT_NS ? replaced : slowest;
}

static struct outcome compare_with_zero(const struct wg_series *series,
                                        const struct wg_gate *gate) {
    const struct wg_sample *after = &series->samples[1];
    struct wg_sample zero = {.values = sim_must_zeros(after->count * sizeof *zero.values),
                             .by_seed = sim_must_zeros(after->count * sizeof *zero.by_seed),
                             .count = after->count};
    for (uint32_t i = 0; i < after->count; i++) {
        zero.by_seed[i].seed = after->by_seed[i].seed;
    }
    struct outcome outcome = compare_with(&zero, series, gate);
    free(zero.values);
    free(zero.by_seed);
    return outcome;
}

/* Runs without a value may be the worst ones, such as those in which an exporter never catches up.
 * `known` is the outcome of the other runs. */
static struct outcome with_unknown_runs(const struct wg_figure_change *change,
                                        const struct wg_sample *before, struct outcome known) {
    const struct wg_sample *after = &change->series->samples[1];
    bool is_more_often =
        after->unknown > 0 && (before == NULL || (uint64_t)after->unknown * before->count >
                                                     (uint64_t)before->unknown * after->count);
    if (known.kind == FAILS || !is_more_often || is_unlimited_if_unknown(change, 1)) {
        return known;
    }
    uint32_t runs = after->count + after->unknown;
    struct wg_phrase share = wg_phrase("%u of %s", after->unknown, wg_counted(runs, "run").text);
    if (before != NULL &&
        (after->count == 0 || before->unknown == 0 ||
         wg_frequency_p(change->pair, before->unknown, after->unknown) <= WG_GATE_SIGNIFICANCE)) {
        return (struct outcome){.kind = FAILS,
                                .reason = wg_phrase("became unknown in %s", share.text)};
    }
    if (known.kind == UNDECIDED) {
        return known;
    }
    struct outcome doubt = {.kind = UNDECIDED, .reason = wg_phrase("is unknown in %s", share.text)};
    if (before != NULL) {
        uint32_t needed = 2 * runs < WG_MOST_SEEDS_ADVISED ? 2 * runs : WG_MOST_SEEDS_ADVISED;
        doubt.regression.seeds_needed = needed;
        wg_phrase_add(&doubt.reason, ", and was in %u before; at least %u seeds are needed",
                      before->unknown, needed);
    }
    return doubt;
}

static struct outcome outcome_of_new_exporter(const struct wg_figure_change *change,
                                              const struct wg_gate *gate) {
    const struct wg_series *series = change->series;
    const struct wg_sample *before = predecessor_of(change);
    if (series->samples[1].count == 0) {
        return (struct outcome){.kind = NOT_COMPARED};
    }
    return with_unknown_runs(change, before,
                             before != NULL ? compare_with(before, series, gate)
                                            : compare_with_zero(series, gate));
}

static struct outcome outcome_of(const struct wg_figure_change *change,
                                 const struct wg_gate *gate) {
    const struct wg_series *series = change->series;
    const struct wg_sample *before = &series->samples[0], *after = before + 1;
    if (wg_is_new_exporter(change->pair, series->exporter)) {
        return outcome_of_new_exporter(change, gate);
    }
    if ((before->count == 0 && !is_unlimited_if_unknown(change, 0)) ||
        wg_is_removed_exporter(change->pair, series->exporter)) {
        return (struct outcome){.kind = NOT_COMPARED};
    }
    if (before->count == 0 && after->count > 0) {
        return (struct outcome){.kind = FAILS,
                                .reason = wg_phrase("fell to %s; nothing expired before",
                                                    wg_median_phrase(series, after).text)};
    }
    return with_unknown_runs(change, before,
                             after->count == 0 ? (struct outcome){.kind = PASSES}
                                               : compare_with(before, series, gate));
}

/* --- one gate --------------------------------------------------------------------------------- */

static void add_replay(struct wg_comparison *comparison, const struct wg_figure_change *change) {
    const struct wg_report *after = &change->pair->sides[1];
    for (uint32_t i = 0; i < after->run_count && change->regression.worse_seeds > 0; i++) {
        const struct wg_run_result *run = wg_run_read(&after->runs[i]);
        if (run->seed == change->regression.worst.seed && run->replay != NULL) {
            wg_overview_add(&comparison->gates, WG_ROW_COMMAND, "repeat", "%s", run->replay);
        }
    }
}

/* Empty unless only the second sweep has a gap. */
static struct wg_phrase gap_phrase(const struct wg_comparison *comparison) {
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        const struct wg_notice *gap = wg_pair_new_gap(&comparison->pairs[i]);
        if (gap != NULL && comparison->pairs[i].series.count > 0) {
            return wg_phrase("the figures of %s cannot be compared, because %s",
                             comparison->pairs[i].name, wg_new_notice_phrase(gap).text);
        }
    }
    return (struct wg_phrase){""};
}

/* Empty unless the second sweep has a gap, so that good figures prove little. */
static struct wg_phrase doubt_by_gap(const struct wg_comparison *comparison) {
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        const struct wg_notice *gap = wg_pair_gap(&comparison->pairs[i]);
        if (gap != NULL && comparison->pairs[i].series.count > 0) {
            return wg_phrase("the figures of %s prove little, because %s",
                             comparison->pairs[i].name,
                             gap->brief != NULL ? gap->brief
                                                : wg_notice_count_phrase(gap->kind, 1).text);
        }
    }
    return (struct wg_phrase){""};
}

/* Empty unless the second sweep lacks the load that the figure depends on. */
static struct wg_phrase doubt_by_load(const struct wg_comparison *comparison, const char *figure) {
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        const struct wg_scenario_pair *pair = &comparison->pairs[i];
        struct wg_phrase missing = wg_load_missing_for(&pair->sides[1], figure);
        if (missing.text[0] != '\0') {
            return wg_phrase("the figures of %s prove little, because %s", pair->name,
                             missing.text);
        }
    }
    return (struct wg_phrase){""};
}

/* The gravest outcome of all scenarios and exporters; `*ret_change` has it. */
static struct outcome gravest_outcome(struct wg_comparison *comparison, const struct wg_gate *gate,
                                      const struct wg_figure_change **ret_change) {
    struct outcome gravest = {.kind = NOT_COMPARED};
    uint32_t others = 0;
    for (uint32_t i = 0; i < comparison->figure_count; i++) {
        struct wg_figure_change *change = &comparison->figures[i];
        if (change->series->figure != gate->figure) {
            continue;
        }
        struct outcome own = outcome_of(change, gate);
        change->has_gate = true;
        if (own.kind >= UNDECIDED && !change->fails_gate) {
            change->regression = own.regression;
            change->fails_gate = own.kind == FAILS;
            change->is_undecided = own.kind == UNDECIDED;
        }
        others += own.kind == gravest.kind;
        if (own.kind > gravest.kind) {
            gravest = own;
            gravest.reason = wg_phrase("%s in %s %s", change->series->label.text,
                                       change->pair->name, own.reason.text);
            *ret_change = change;
            others = 0;
        }
    }
    if (others > 0) {
        wg_phrase_add(&gravest.reason, "; and %u more", others);
    }
    return gravest;
}

static struct wg_phrase exceptions_phrase(const struct wg_omissions *omissions) {
    struct wg_phrase text = {""};
    if (omissions->count > 0) {
        text = wg_phrase("; not compared: %s", omissions->first.text);
    }
    if (omissions->count > 1) {
        wg_phrase_add(&text, " and %u more", omissions->count - 1);
    }
    return text;
}

static void check(struct wg_comparison *comparison, const struct wg_gate *gate, bool must_decide) {
    struct wg_overview *rows = &comparison->gates;
    const struct wg_figure_change *change = NULL;
    struct outcome outcome = gravest_outcome(comparison, gate, &change);
    struct wg_phrase gap = gap_phrase(comparison);
    struct wg_omissions omissions = wg_gate_omissions(comparison, gate->figure);
    struct wg_phrase doubt =
        omissions.doubt.text[0] != '\0' ? omissions.doubt : doubt_by_gap(comparison);
    if (doubt.text[0] == '\0') {
        doubt = doubt_by_load(comparison, gate->figure->name);
    }
    if (outcome.kind == PASSES && doubt.text[0] != '\0' && gap.text[0] == '\0') {
        outcome = (struct outcome){.kind = UNDECIDED, .reason = doubt};
    }
    comparison->has_undecided_gate |= outcome.kind == UNDECIDED;
    if (outcome.kind != FAILS && (gap.text[0] != '\0' || outcome.kind == NOT_COMPARED)) {
        rows->verdict = WG_OVERVIEW_FAILED;
        wg_overview_add(rows, WG_ROW_FINDING, "FAIL", "%s: %s", gate->text,
                        gap.text[0] != '\0' ? gap.text
                                            : "no scenario has this figure in both sweeps");
    } else if (outcome.kind == PASSES) {
        wg_overview_add(rows, WG_ROW_LIMIT_HELD, "ok", "%s%s", gate->text,
                        exceptions_phrase(&omissions).text);
    } else if (outcome.kind == UNDECIDED && !must_decide) {
        wg_overview_add(rows, WG_ROW_NOT_CHECKED, "undecided", "%s: %s", gate->text,
                        outcome.reason.text);
    } else {
        rows->verdict = WG_OVERVIEW_FAILED;
        wg_overview_add(rows, WG_ROW_FINDING, "FAIL", "%s%s: %s", gate->text,
                        outcome.kind == UNDECIDED ? " with --require-complete" : "",
                        outcome.reason.text);
        add_replay(comparison, change);
    }
}

void wg_comparison_check(struct wg_comparison *comparison, const struct wg_gate *gates,
                         uint32_t count, bool must_decide) {
    for (uint32_t g = 0; g < count; g++) {
        check(comparison, &gates[g], must_decide);
    }
}
