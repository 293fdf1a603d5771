/* How figures depend on the moment of faults and steps (docs/reference/moments.md). A group holds
 * the runs of one scenario, or of one row of --vary. */
#ifndef WG_REPORTS_COMPARE_WORST_MOMENT_H
#define WG_REPORTS_COMPARE_WORST_MOMENT_H

#include "reports/compare/series.h"
#include "reports/overview/overview.h"

/* One figure of one run. */
struct wg_moment_point {
    const struct wg_run_result *run; /* NULL if it has neither a moment nor that figure */
    struct wg_figure value;
    const struct wg_limit *limit; /* the one that it is closest to breaking, or NULL */
};

/* The first run that has a moment, or NULL. */
const struct wg_run_result *wg_run_with_moments(const struct wg_report *group);
struct wg_moment_point wg_moment_point_of(const struct wg_series *series,
                                          const struct wg_run_result *run);
struct wg_moment_point wg_worst_point(const struct wg_series *series,
                                      const struct wg_report *group);

/* The series among which the functions below choose. */
struct wg_series_set wg_series_by_moment(const struct wg_report *group);
/* The figure whose worst moment matters most: one with a broken limit, one with a limit and a clear
 * spread, one that follows a timer and has such a spread, or any with a limit. May be NULL. */
const struct wg_series *wg_main_by_moment(const struct wg_series_set *set);
/* Whether it is that figure, or has a limit. */
bool wg_is_shown_by_moment(const struct wg_series_set *set, const struct wg_series *series);

/* A row with the ranges, if the group has moments. */
void wg_add_moment_ranges(struct wg_overview *overview, const struct wg_report *group);
/* Rows with the ranges, the typical and the worst values, and the command for the worst moment. */
void wg_add_worst_moments(struct wg_overview *overview, const struct wg_report *group);
/* Sets `worst_moments` in the object, if the group has moments. */
void wg_set_worst_moments(struct json_t *object, const struct wg_report *group);

#endif
