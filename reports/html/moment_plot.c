/* See moment_plot.h. The rows of a plot share both axes. */
#include "reports/html/moment_plot.h"

#include "reports/compare/worst_moment.h"
#include "reports/html/chart.h"
#include "reports/moment.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"

#include <stdlib.h>

#define TOP 20 /* pixels, for the label of the worst point */
#define BOTTOM 5
#define TALL 130
#define LOW 76
#define POINTS_SHOWN 200u /* in a row, apart from the worst */
#define ROWS_SHOWN 16u
#define AXES_SHOWN 2u
#define FAR 5 /* times the largest value */

struct plot {
    const struct wg_series *series;
    const struct wg_report *groups;
    const struct wg_phrase *labels; /* NULL for a single group */
    uint32_t group_count;
    uint32_t axis; /* which of a run's moments */
    int64_t from, to;
    uint64_t top;
    int height;
};

static double x_of(const struct plot *plot, const struct wg_run_result *run) {
    return 100 * (double)(run->moments[plot->axis].at_ns - plot->from) /
           (double)(plot->to - plot->from);
}

static double y_of(const struct plot *plot, uint64_t value) {
    return plot->height - BOTTOM -
           (plot->height - TOP - BOTTOM) * (double)value / (double)plot->top;
}

static void set_scales(struct plot *plot) {
    uint64_t most = 0, limit = 0;
    plot->from = INT64_MAX;
    for (uint32_t row = 0; row < plot->group_count; row++) {
        const struct wg_sample *sample = &plot->series->samples[row];
        const struct wg_run_result *run = wg_run_with_moments(&plot->groups[row]);
        uint64_t own = sample->limit_max != WG_NO_MAXIMUM ? sample->limit_max : sample->limit_min;
        most = sample->max > most ? sample->max : most;
        limit = own > limit ? own : limit;
        if (run != NULL && run->moment_count > plot->axis) {
            const struct wg_moment *moment = &run->moments[plot->axis];
            plot->from = moment->earliest_ns < plot->from ? moment->earliest_ns : plot->from;
            plot->to = moment->latest_ns > plot->to ? moment->latest_ns : plot->to;
        }
    }
    plot->top = limit > most && (most == 0 || limit / FAR <= most) ? limit : most;
    plot->top += plot->top == 0;
    plot->to = plot->to > plot->from ? plot->to : plot->from + 1;
}

static bool is_plotted(const struct plot *plot, struct wg_moment_point point) {
    return point.run != NULL && point.run->moment_count > plot->axis;
}

static struct wg_phrase text_of_point(const struct plot *plot, struct wg_moment_point point) {
    return wg_phrase("%s at %s",
                     point.value.known ? wg_series_amount(plot->series, point.value.value).text
                                       : "unknown",
                     wg_moment_time(point.run->moments[plot->axis].at_ns).text);
}

static bool is_broken(struct wg_moment_point point) {
    return point.limit != NULL && wg_limit_is_missed(point.limit);
}

/* An unknown value is a ring at the top. */
static void put_point(const struct plot *plot, struct wg_moment_point point, int radius,
                      FILE *out) {
    wg_html(out, "<circle class=\"%s%s\" cx=\"%f%%\" cy=\"%f\" r=\"%d\"><title>%s</title></circle>",
            is_broken(point) ? "bad" : "e0", point.value.known ? "" : " ring",
            x_of(plot, point.run), y_of(plot, point.value.known ? point.value.value : plot->top),
            radius, text_of_point(plot, point).text);
}

static void put_limit(const struct plot *plot, uint64_t limit, FILE *out) {
    if (limit <= plot->top) {
        wg_html(out, "<line class=\"ink dashed\" x2=\"100%%\" y1=\"%f\" y2=\"%f\"/>",
                y_of(plot, limit), y_of(plot, limit));
    }
}

/* In the margin on the left. */
static void put_level(const struct plot *plot, uint64_t value, FILE *out) {
    double y = y_of(plot, value);
    wg_html(out,
            "<line class=\"spare\" x2=\"100%%\" y1=\"%f\" y2=\"%f\"/>"
            "<text class=\"top\" x=\"-9\" y=\"%f\" text-anchor=\"end\">%s</text>",
            y, y, y + 4, value == 0 ? "0" : wg_series_amount(plot->series, value).text);
}

static void put_row(const struct plot *plot, uint32_t row, FILE *out) {
    const struct wg_report *group = &plot->groups[row];
    const struct wg_sample *sample = &plot->series->samples[row];
    struct wg_moment_point worst = wg_worst_point(plot->series, group);
    struct wg_phrase typical =
        wg_phrase("typically %s", wg_median_phrase(plot->series, sample).text);
    struct wg_phrase label = is_plotted(plot, worst) ? text_of_point(plot, worst) : typical;
    wg_chart_row(out, plot->labels != NULL ? plot->labels[row].text : "", typical.text,
                 plot->height, wg_phrase("at worst %s", label.text).text);
    put_level(plot, plot->top, out);
    put_level(plot, 0, out);
    wg_chart_base(out, plot->height - BOTTOM + 1);
    put_limit(plot, sample->limit_max, out);
    if (sample->limit_min > 0) {
        put_limit(plot, sample->limit_min, out);
    }
    /* Consecutive seeds are spread evenly, so the first ones show the shape. */
    for (uint32_t i = 0; i < group->run_count && i < POINTS_SHOWN; i++) {
        struct wg_moment_point point =
            wg_moment_point_of(plot->series, wg_run_read(&group->runs[i]));
        if (is_plotted(plot, point) && point.run != worst.run) {
            put_point(plot, point, 3, out);
        }
    }
    if (is_plotted(plot, worst)) {
        double x = x_of(plot, worst.run);
        double y = y_of(plot, worst.value.known ? worst.value.value : plot->top);
        double line = sample->limit_max <= plot->top ? y_of(plot, sample->limit_max) : y;
        y = line < y && line > y - TOP ? line : y; /* the limit must not cross the label */
        put_point(plot, worst, 5, out);
        wg_chart_text(out, is_broken(worst) ? "bad halo" : "ink halo", x, x, y - 6, label.text);
    }
    wg_chart_row_end(out);
}

static void put_plot(struct plot plot, const char *name, FILE *out) {
    set_scales(&plot);
    plot.height = plot.group_count > 1 ? LOW : TALL;
    wg_html(out, "<figure><figcaption>%s <small>%s</small></figcaption>\n",
            wg_sentence(plot.series->label.text).text,
            wg_bounds_phrase(plot.series, plot.group_count).text);
    uint32_t shown = 0;
    while (shown < plot.group_count && shown < ROWS_SHOWN && ftell(out) < WG_PAGE_ROOM) {
        put_row(&plot, shown++, out);
    }
    wg_chart_axis(out, "");
    wg_chart_tick(out, 0, true, wg_moment_time(plot.from).text);
    wg_chart_tick(out, 50, true, wg_phrase("time of %s", name).text);
    wg_chart_tick(out, 100, true, wg_moment_time(plot.to).text);
    wg_chart_row_end(out);
    if (shown < plot.group_count) {
        wg_html(out, "<p><small>And %s.</small></p>\n",
                wg_counted(plot.group_count - shown, "more row").text);
    }
    fputs("</figure>\n", out);
}

static void put_plots(const struct wg_series_set *set, const struct wg_run_result *example,
                      struct plot plot, FILE *out) {
    if (example == NULL || wg_main_by_moment(set) == NULL) {
        return;
    }
    fputs(
        "<h2>How the moment matters</h2>\n<ul class=\"key\"><li><svg width=\"10\" height=\"10\">"
        "<circle class=\"e0\" cx=\"5\" cy=\"5\" r=\"3\"/></svg>one run; the worst is labelled</li>",
        out);
    bool has_limit = false;
    for (uint32_t i = 0; i < set->count; i++) {
        has_limit |= set->all[i].has_limit;
    }
    if (has_limit) {
        wg_chart_key(out, "ink stroke dashed", "limit");
        wg_chart_key(out, "bad", "limit not met");
    }
    fputs("</ul>\n<div class=\"plots moments\">\n", out);
    for (uint32_t i = 0; i < set->count; i++) {
        plot.series = &set->all[i];
        for (plot.axis = 0; plot.axis < example->moment_count && plot.axis < AXES_SHOWN &&
                            wg_is_shown_by_moment(set, plot.series) && ftell(out) < WG_PAGE_ROOM;
             plot.axis++) {
            put_plot(plot, example->moments[plot.axis].name, out);
        }
    }
    fputs("</div>\n", out);
}

void wg_put_moment_plots(struct wg_runs runs, FILE *out) {
    struct wg_report group = {.runs = runs.all, .run_count = runs.count};
    const struct wg_run_result *example = wg_run_with_moments(&group);
    if (example != NULL) {
        struct wg_series_set set = wg_series_by_moment(&group);
        put_plots(&set, example, (struct plot){.groups = &group, .group_count = 1}, out);
        wg_series_done(&set);
    }
}

void wg_put_variation_moment_plots(const struct wg_variation *variation, FILE *out) {
    struct wg_phrase *labels = sim_must_zeros(variation->row_count * sizeof *labels);
    for (uint32_t row = 0; row < variation->row_count; row++) {
        labels[row] = wg_variation_label(variation, row);
    }
    put_plots(&variation->series, wg_run_with_moments(variation->report),
              (struct plot){.groups = variation->groups,
                            .labels = labels,
                            .group_count = variation->row_count},
              out);
    free(labels);
}
