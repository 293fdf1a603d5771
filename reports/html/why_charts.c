/* For each explained figure: a bar for every experiment, and then the course of the run above those
 * of the runs without its causes, on one scale. */
#include "reports/html/why_charts.h"

#include "reports/why/why.h"

#define BAR_HEIGHT 26
#define BARS_SHOWN 12u
#define CAUSES_DRAWN 3u
#define CURVE_HEIGHT 44
#define LONGEST_BAR 80.0 /* percent */
#define AS_IT_RAN "As it ran"

static const struct {
    const char *key, *title;
    bool is_kib;
} kinds[] = {
    {"behind", "Committed records after the position of the slowest exporter", false},
    {"delivered_again", "Records delivered again, so far", false},
    {"without_leader", "Partitions without a leader", false},
    {"rejected", "Rejected requests per second", false},
    {"log_kib", "Entries in the largest log", true},
    {"disk_kib", "Use of the fullest disk", true},
};

static struct wg_phrase label_of(const json_t *answer, const json_t *trial) {
    if (trial == json_object_get(answer, "without_any")) {
        return wg_phrase("Without any fault or step");
    }
    return wg_sentence(wg_why_trial_condition(answer, trial).text);
}

static void put_bar(FILE *out, const json_t *answer, const json_t *holder, double most) {
    struct wg_phrase label = holder == answer ? wg_phrase(AS_IT_RAN) : label_of(answer, holder);
    struct wg_phrase amount = wg_why_amount(answer, holder);
    double end = most > 0 ? LONGEST_BAR * (double)wg_count_field(holder, "value") / most : 0;
    const char *style = holder == answer ? "ink" : wg_why_is_cause(holder) ? "e0" : "mid";
    wg_chart_row(out, label.text, "", BAR_HEIGHT, amount.text);
    if (json_is_integer(json_object_get(holder, "value"))) {
        wg_chart_bar(out, style, 0, end, 3, BAR_HEIGHT - 12, NULL);
    }
    wg_html(out, "<text class=\"ink\" x=\"%f%%\" dx=\"10\" y=\"15\">%s</text>", end, amount.text);
    wg_chart_row_end(out);
}

static void put_bars(FILE *out, const json_t *answer, const json_t *trials) {
    uint64_t most = wg_count_field(answer, "value");
    size_t count = json_array_size(trials), shown = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t value = wg_count_field(json_array_get(trials, i), "value");
        most = value > most ? value : most;
    }
    const json_t *calm = json_object_get(answer, "without_any");
    most = wg_count_field(calm, "value") > most ? wg_count_field(calm, "value") : most;
    put_bar(out, answer, answer, (double)most);
    for (size_t i = 0; i < count && shown < BARS_SHOWN; i++) {
        const json_t *trial = json_array_get(trials, i);
        if (count <= BARS_SHOWN || wg_why_is_cause(trial)) {
            put_bar(out, answer, trial, (double)most);
            shown++;
        }
    }
    if (calm != NULL) {
        put_bar(out, answer, calm, (double)most);
    }
    if (shown < count) {
        wg_html(out, "<p><small>And %s, in " WG_WHY_FILE ".</small></p>\n",
                wg_counted(count - shown, "more experiment").text);
    }
}

struct row {
    struct wg_phrase label;
    const json_t *curves;
};

static struct wg_curve curve_of(const struct row *row, const char *key) {
    const json_t *values = json_object_get(row->curves, key);
    struct wg_curve curve = {.count = WG_WHY_POINTS, .step = 100.0 / (WG_WHY_POINTS - 1)};
    for (uint32_t i = 0; i < curve.count; i++) {
        int64_t value = wg_int_of(json_array_get(values, i));
        curve.values[i] = value > 0 ? (double)value : 0;
    }
    return curve;
}

static struct wg_phrase amount_of(size_t kind, uint64_t value) {
    return kinds[kind].is_kib ? wg_size(value << 10) : wg_count(value);
}

static void put_curves(const struct wg_run_view *axis, size_t kind, const struct row *rows,
                       uint32_t count) {
    struct wg_scale scale = {.height = CURVE_HEIGHT};
    for (uint32_t i = 0; i < count; i++) {
        struct wg_curve curve = curve_of(&rows[i], kinds[kind].key);
        scale.high = wg_curve_most(&curve) > scale.high ? wg_curve_most(&curve) : scale.high;
    }
    if (scale.high == 0) {
        return;
    }
    wg_html(axis->out, "<h3>%s</h3>\n", kinds[kind].title);
    for (uint32_t i = 0; i < count; i++) {
        struct wg_curve curve = curve_of(&rows[i], kinds[kind].key);
        uint64_t most = (uint64_t)wg_curve_most(&curve);
        struct wg_phrase amount = amount_of(kind, most);
        struct wg_phrase peak = most == 0 ? wg_phrase("none") : wg_phrase("up to %s", amount.text);
        wg_chart_row(axis->out, rows[i].label.text, peak.text, scale.height, peak.text);
        wg_chart_area(axis->out, i == 0 ? "ink" : "e0", &curve, scale);
        wg_chart_scale(axis->out, scale, scale.high,
                       most >= (uint64_t)scale.high ? amount.text : NULL);
        wg_chart_row_end(axis->out);
    }
    wg_view_axis(axis);
}

static void put_courses(const struct wg_run_view *view, const json_t *answer,
                        const json_t *trials) {
    json_t *own = wg_why_curves(answer, view->files.story, view->files.timeline);
    struct row rows[1 + CAUSES_DRAWN] = {{wg_phrase(AS_IT_RAN), own}};
    uint32_t count = 1;
    for (size_t i = 0; i < json_array_size(trials) && count <= CAUSES_DRAWN; i++) {
        const json_t *trial = json_array_get(trials, i), *curves = json_object_get(trial, "curves");
        if (json_object_size(curves) > 0) {
            rows[count++] = (struct row){label_of(answer, trial), curves};
        }
    }
    struct wg_run_view axis = *view;
    axis.shown = wg_int_field(answer, "span_ns");
    while (axis.shown / axis.tick > 12) {
        axis.tick *= 2;
    }
    for (size_t k = 0; count > 1 && axis.shown > 0 && k < sizeof kinds / sizeof *kinds; k++) {
        if (json_object_get(own, kinds[k].key) != NULL) {
            put_curves(&axis, k, rows, count);
        }
    }
    json_decref(own);
}

void wg_put_why_charts(const struct wg_run_view *view) {
    for (size_t i = 0; i < json_array_size(view->run->why) && ftell(view->out) < WG_PAGE_ROOM;
         i++) {
        const json_t *answer = json_array_get(view->run->why, i);
        json_t *trials = wg_why_trials(answer);
        if (json_array_size(trials) == 0) {
            json_decref(trials);
            continue;
        }
        wg_html(view->out,
                "<h2>%s: the same run without each possible cause.</h2>\n"
                "<div class=\"chart\" style=\"--gutter: min(15rem, 40vw)\">\n",
                wg_sentence(wg_why_subject_phrase(answer, false).text).text);
        put_bars(view->out, answer, trials);
        put_courses(view, answer, trials);
        json_decref(trials);
        fputs("</div>\n", view->out);
    }
}
