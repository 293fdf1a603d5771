/* See series_plot.h. The axis starts at 0 and includes the limits, unless they are far away. */
#include "reports/html/series_plot.h"

#include "reports/html/chart.h"

#include <string.h>

#define ROW_HEIGHT 32
#define POINT_Y 22
#define FAR 20 /* times the largest value */

static uint64_t end_of_axis(const struct wg_series *series, uint32_t count) {
    uint64_t most = 0;
    for (uint32_t i = 0; i < count; i++) {
        most = series->samples[i].max > most ? series->samples[i].max : most;
    }
    uint64_t end = most;
    for (const struct wg_sample *one = series->samples; one < series->samples + count; one++) {
        uint64_t limit = one->limit_max != WG_NO_MAXIMUM ? one->limit_max : one->limit_min;
        end = limit > end && (most == 0 || limit / FAR <= most) ? limit : end;
    }
    return end > 0 ? end : 1;
}

/* Above its point. Near an end of the axis, it extends only to the other side. */
static void put_label(const char *colour, double x, const char *text, FILE *out) {
    double half = (double)strlen(text) * WG_CHART_LETTER / 2;
    const char *anchor = x < half ? "start" : x > 100 - half ? "end" : "middle";
    wg_html(out, "<text class=\"%s halo\" x=\"%f%%\" y=\"%f\" text-anchor=\"%s\">%s</text>", colour,
            x, POINT_Y - 9.0, anchor, text);
}

static void put_sample(const struct wg_series *series, const struct wg_sample *sample,
                       const char *label, uint64_t end, FILE *out) {
    struct wg_phrase median = wg_median_phrase(series, sample);
    struct wg_phrase spread = wg_spread_phrase(series, sample);
    const char *colour = sample->broken > 0 ? "bad" : "e0";
    double scale = 100 / (double)end;
    double from = (double)sample->min * scale, to = (double)sample->max * scale;
    wg_chart_row(out, label, "", ROW_HEIGHT,
                 wg_phrase("%s%s%s", median.text, spread.text[0] ? ", " : "", spread.text).text);
    wg_chart_upright(out, "idle", 0);
    if (sample->limit_min > 0 && sample->limit_min <= end) {
        wg_chart_upright(out, "ink dashed", (double)sample->limit_min * scale);
    }
    if (sample->limit_max <= end) {
        wg_chart_upright(out, "ink dashed", (double)sample->limit_max * scale);
    }
    if (sample->count > 0) {
        wg_chart_bar(out, wg_phrase("%s pale", colour).text, from, to, POINT_Y - 5, 10,
                     spread.text[0] != '\0' ? spread.text : NULL);
        wg_html(out, "<circle class=\"%s\" cx=\"%f%%\" cy=\"%f\" r=\"4\"/>", colour,
                (double)sample->median * scale, (double)POINT_Y);
    }
    put_label(sample->broken > 0 ? "bad" : "ink", (double)sample->median * scale, median.text, out);
    wg_chart_row_end(out);
}

void wg_series_plot(const struct wg_series *series, const char *title,
                    const struct wg_phrase *labels, uint32_t count, FILE *out) {
    uint64_t end = end_of_axis(series, count);
    wg_html(out, "<figure><figcaption>%s <small>%s</small></figcaption>\n", wg_sentence(title).text,
            wg_bounds_phrase(series, count).text);
    for (uint32_t i = 0; i < count; i++) {
        put_sample(series, &series->samples[i], labels[i].text, end, out);
    }
    wg_chart_axis(out, "");
    wg_chart_base(out, 1);
    wg_chart_tick(out, 0, true, "0");
    wg_chart_tick(out, 100, true, wg_series_amount(series, end).text);
    wg_chart_row_end(out);
    fputs("</figure>\n", out);
}

void wg_series_plot_key(FILE *out) {
    fputs("<ul class=\"key\"><li><svg width=\"10\" height=\"10\"><circle class=\"e0\" cx=\"5\" "
          "cy=\"5\" r=\"4\"/></svg>median</li>",
          out);
    wg_chart_key(out, "e0 pale", "range over the seeds");
    wg_chart_key(out, "ink stroke dashed", "limit");
    wg_chart_key(out, "bad", "limit not met");
    fputs("</ul>\n", out);
}
