/* Whether one figure got worse by more than an allowed amount, in typical seeds or in the worst
 * ones (docs/reference/comparing.md, "Failing on a regression"). */
#ifndef WG_REPORTS_COMPARE_REGRESSION_H
#define WG_REPORTS_COMPARE_REGRESSION_H

#include "reports/compare/series.h"

#define WG_MOST_SEEDS_ADVISED 1000u
#define WG_GATE_SIGNIFICANCE 0.02 /* two-sided */

/* In ascending order of gravity. */
enum wg_regression_kind {
    WG_WITHIN_ALLOWANCE,
    WG_UNDECIDED,
    WG_WORSE_IN_SOME_SEEDS,
    WG_WORSE_TYPICALLY,
    WG_NEW_LOSS
};

struct wg_regression {
    enum wg_regression_kind kind;
    uint32_t seeds, worse_seeds; /* that were compared; that are worse by more than is allowed */
    struct wg_seed_value worst;  /* the worst of the latter */
    uint64_t earlier_worst;
    uint32_t seeds_needed; /* if undecided; at most WG_MOST_SEEDS_ADVISED */
};

struct wg_allowance {
    double amount; /* in the figure's unit */
    int worse;     /* as in wg_series */
    bool is_loss;  /* see wg_figure_is_loss */
    double glitch; /* a single seed that exceeds the earlier worst by no more never decides */
    double at_worst_moment; /* replaces a smaller `amount` there */
};

struct wg_allowance wg_allowance_for(const struct wg_series *series, double amount);

/* Both samples need a value. */
struct wg_regression wg_regression_of(const struct wg_sample *before, const struct wg_sample *after,
                                      struct wg_allowance allowance);
/* Damage that the median hides: a new loss, or several seeds at twice the earlier worst. Any other
 * difference is WG_WITHIN_ALLOWANCE. */
struct wg_regression wg_damage_of(const struct wg_series *series, const struct wg_sample *before,
                                  const struct wg_sample *after);
/* What a percentage refers to: the median, or the mean if that is 0. */
double wg_typical_value(const struct wg_sample *sample);

#endif
