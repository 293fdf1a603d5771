/* What the answers of --vary and `diff` say about the moment of faults and steps. */
#ifndef WG_REPORTS_COMPARE_VARIATION_MOMENTS_H
#define WG_REPORTS_COMPARE_VARIATION_MOMENTS_H

#include "reports/compare/comparison.h"
#include "reports/compare/variation.h"

/* The figure whose worst moment the table shows; NULL if the runs have no moments. */
const struct wg_series *wg_variation_timed_figure(const struct wg_variation *variation);
/* Adds a row's cell in that column. */
void wg_add_worst_moment_cell(struct wg_grid *grid, const struct wg_variation *variation,
                              uint32_t row);
/* "5 seeds each", or "16 moments and 1 seed each" */
struct wg_phrase wg_variation_size(const struct wg_variation *variation);
/* "; at the worst moment, stored twice goes from 485 with 8s to 994 with 15s", or nothing. */
struct wg_phrase wg_worst_change(const struct wg_variation *variation);

/* For two sweeps of one scenario with moments, adds a row with the worst of each. With `may_lead`,
 * a large difference becomes the headline; then it returns true. */
bool wg_compare_worst_moments(struct wg_overview *notes, const struct wg_comparison *comparison,
                              bool may_lead);

/* Why its answer holds only for some moments; otherwise empty. */
const char *wg_variation_caveat(const struct wg_variation *variation);
/* Both extend the headline if the answer depends on the few moments that were tried. */
void wg_qualify_variation(struct wg_overview *notes, const struct wg_variation *variation);
void wg_qualify_comparison(struct wg_overview *notes, const struct wg_comparison *comparison);

#endif
