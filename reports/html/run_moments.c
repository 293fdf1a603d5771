/* The last moments step by step and, of a loss, the same seconds drawn large. */
#include "reports/html/run_page.h"

#define CLOSE_UP_HEIGHT 200
#define NUMBERS_APART 6.0 /* percent */

static bool has_number(const json_t *moment) {
    return wg_field_is(moment, "about", "record") || wg_field_is(moment, "about", "violation");
}

static void put_steps(const json_t *moments, bool numbered, FILE *out) {
    uint32_t number = 0;
    fputs("<ol class=\"steps\">\n", out);
    for (size_t i = 0; i < json_array_size(moments); i++) {
        const json_t *moment = json_array_get(moments, i);
        const char *style = numbered && !has_number(moment) ? "soft" : "ink";
        number += has_number(moment);
        wg_html(out,
                "<li><b>%s</b><span class=\"soft\">%s</span><span class=\"%s\">%s</span></li>\n",
                numbered && has_number(moment) ? wg_count(number).text : "",
                wg_clock_ms(wg_int_field(moment, "at_ns")).text,
                wg_field_is(moment, "about", "violation") ? "bad" : style,
                wg_text_field(moment, "text"));
    }
    fputs("</ol>\n", out);
}

static struct wg_curve curve_of(const json_t *list, double at_most) {
    struct wg_curve curve = {0};
    for (; curve.count < json_array_size(list) && curve.count < WG_CHART_POINTS; curve.count++) {
        double value = (double)wg_int_of(json_array_get(list, curve.count));
        curve.values[curve.count] = value < at_most ? value : at_most;
    }
    curve.step = curve.count < 2 ? 0 : 100.0 / (curve.count - 1);
    return curve;
}

static void put_step_marks(const json_t *moments, int64_t from, int64_t to, FILE *out) {
    uint32_t number = 0;
    double last = -NUMBERS_APART;
    for (size_t i = 0; i < json_array_size(moments); i++) {
        const json_t *moment = json_array_get(moments, i);
        double x = 100 * (double)(wg_int_field(moment, "at_ns") - from) / (double)(to - from);
        number += has_number(moment);
        if (has_number(moment) && x >= last + NUMBERS_APART && x <= 100) {
            wg_chart_upright(out, "mid", x);
            wg_chart_text(out, "ink halo", x - 0.4, x - 0.4, 12, wg_count(number).text);
            last = x;
        }
    }
}

/* The records that were acknowledged and never stored, as a band: a row of its own within the row.
 */
static void put_lost_band(const json_t *close_up, struct wg_scale scale, FILE *out) {
    int64_t first = wg_int_field(close_up, "first_lost"),
            last = wg_int_field(close_up, "last_lost");
    struct wg_curve lost = curve_of(json_object_get(close_up, "position"), (double)last);
    double foot = wg_scale_y(scale, (double)(first - 1));
    struct wg_scale band = {(double)(first - 1), scale.high, (int)foot + 1};
    uint32_t begins = 0;
    while (begins < lost.count && lost.values[begins] < (double)first) {
        begins++;
    }
    wg_html(out, "<svg height=\"%d\">", band.height);
    wg_chart_area(out, "bad", &lost, band);
    fputs("</svg>", out);
    wg_chart_bar(out, "bad", begins * lost.step, 100, band.height - 1.5, 1.5, NULL);
    struct wg_phrase text = wg_phrase("never stored: %s", wg_number(first).text);
    if (last > first) {
        wg_phrase_add(&text, " to %s", wg_number(last).text);
    }
    wg_chart_text(out, "bad halo", 100, 100, foot < scale.height - 20 ? foot + 17 : foot - 6,
                  text.text);
}

static void put_close_up(const struct wg_run_view *view, const json_t *close_up) {
    FILE *out = view->out;
    struct wg_curve position = curve_of(json_object_get(close_up, "position"), (double)INT64_MAX);
    struct wg_curve stored = curve_of(json_object_get(close_up, "stored"), (double)INT64_MAX);
    int64_t from = wg_int_field(close_up, "from_ns"), step = wg_int_field(close_up, "step_ns");
    if (position.count < 2 || step <= 0 || step > WG_SECOND_NS || view->finding.loss == NULL) {
        return;
    }
    int64_t to = from + step * (position.count - 1);
    struct wg_scale scale = {stored.values[0] < position.values[0] ? stored.values[0]
                                                                   : position.values[0],
                             wg_curve_most(&position), CLOSE_UP_HEIGHT};
    int64_t highest = (int64_t)scale.high;
    scale.high += (scale.high - scale.low) / 12; /* room for the numbers */
    fputs("<h3>The same period in detail.</h3>\n<ul class=\"key\">", out);
    wg_chart_key(out, "ink thick stroke", "the exporter's position");
    wg_chart_key(out, "spare", "the position stored in its sink");
    fputs("<li>numbers: the steps above</li></ul>\n", out);
    wg_chart_row(
        out, view->finding.loss->exporter,
        wg_phrase("records %s to %s", wg_number((int64_t)scale.low).text, wg_number(highest).text)
            .text,
        scale.height, "its position passes records that its sink never stores");
    wg_chart_area(out, "spare", &stored, scale);
    put_step_marks(json_object_get(view->files.story, "moments"), from, to, out);
    put_lost_band(close_up, scale, out);
    wg_chart_line(out, "ink thick", &position, scale);
    wg_chart_base(out, scale.height);
    wg_chart_row_end(out);
    wg_chart_axis(out, "");
    for (int i = 0; i <= 4; i++) {
        wg_chart_tick(out, i * 25, true, wg_clock(from + (to - from) * i / 4).text);
    }
    wg_chart_row_end(out);
}

void wg_run_moments(const struct wg_run_view *view) {
    const json_t *moments = json_object_get(view->files.story, "moments");
    const json_t *messages = json_object_get(view->files.story, "messages");
    const struct wg_finding *finding = &view->finding;
    bool followed = false;
    for (size_t i = 0; i < json_array_size(moments); i++) {
        followed = followed || wg_field_is(json_array_get(moments, i), "about", "record");
    }
    if (json_array_size(moments) == 0) {
        return;
    }
    fputs("<h2>Timeline before the violation", view->out);
    if (followed) {
        wg_html(view->out, finding->loss != NULL ? ": how %s %s was lost" : ": %s %s",
                finding->position > 0 ? "record" : "entry",
                wg_number(finding->position > 0 ? finding->position : finding->index).text);
    }
    wg_html(view->out, "</h2>\n<p class=\"soft\">In chronological order.%s</p>\n",
            followed ? " Unnumbered lines show other events at that time." : "");
    put_steps(moments, followed, view->out);
    put_close_up(view, json_object_get(view->files.story, "close_up"));
    if (json_array_size(messages) > 0) {
        fputs("<details><summary>The last messages between brokers</summary>\n", view->out);
        put_steps(messages, false, view->out);
        fputs("</details>\n", view->out);
    }
}
