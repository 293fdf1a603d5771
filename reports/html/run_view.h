/* One run as its page sees it, and the time axis that all its charts share. */
#ifndef WG_REPORTS_HTML_RUN_VIEW_H
#define WG_REPORTS_HTML_RUN_VIEW_H

#include "reports/fields.h"
#include "reports/findings/finding.h"
#include "reports/html/chart.h"
#include "reports/html/page.h"
#include "reports/figures/summary.h"
#include "reports/verdict/actions.h"

#define WG_SECOND_NS INT64_C(1000000000)
#define WG_FEW_FAULTS 8u /* each has its label, and a band through all rows */

struct wg_view_fault {
    const char *name;
    struct wg_phrase label;
    int64_t number, last_number; /* of its parts in the timeline; of a step: negative */
    int64_t begin, end;
    const struct wg_action *idle; /* if it had no effect, or NULL */
};

struct wg_run_view {
    FILE *out;
    const struct wg_run_result *run;
    struct wg_run_files files;
    struct wg_summary summary;
    struct wg_finding finding;
    struct wg_view_fault *faults;
    uint32_t fault_count;
    int64_t end, step;        /* of the run; between the points of curves */
    int64_t shown, tick;      /* the axis goes from 0 to `shown` */
    int64_t gap_from, gap_to; /* what the timeline of a long run has dropped; equal = nothing */
};

struct wg_run_view wg_run_view_of(const struct wg_page *page, const struct wg_run_result *run,
                                  FILE *out);
void wg_run_view_done(struct wg_run_view *view);

/* Where a time lies on the axis, in percent. */
double wg_view_x(const struct wg_run_view *view, int64_t ns);
/* That list of a row of the story, as far as the axis goes; no value is negative. */
struct wg_curve wg_view_curve(const struct wg_run_view *view, const json_t *row, const char *key);
/* The part of it that figures cover, which ends with the scenario. */
struct wg_curve wg_view_measured(const struct wg_run_view *view, const json_t *row,
                                 const char *key);
/* The row with the highest value in that part; NULL if all are 0. */
const json_t *wg_view_highest(const struct wg_run_view *view, const json_t *rows, const char *key);
void wg_view_axis(const struct wg_run_view *view);
/* A row for the liveness phase, if the run had one. */
void wg_view_liveness_phase(const struct wg_run_view *view);
/* A row for the load that Waggle adds after the scenario, if the axis goes that far. */
void wg_view_added_load(const struct wg_run_view *view);
/* Dims what a row has drawn of that time. */
void wg_view_dim_added_load(const struct wg_run_view *view, int height);
/* An item of <ul class="key"> that explains it. */
void wg_view_added_load_key(const struct wg_run_view *view);
/* The violations that are marked on the axis: the first, and a later one that is the finding. */
#define WG_VIEW_MARKS 2
uint32_t wg_view_marks(const struct wg_run_view *view,
                       const struct wg_result_violation *marks[WG_VIEW_MARKS]);
/* As wg_chart_row, with the faults behind it and the violations in front. */
void wg_view_row(const struct wg_run_view *view, const char *label, const char *detail, int height,
                 const char *meaning);
void wg_view_row_end(const struct wg_run_view *view);

#endif
