/* The lower rows of the time axis: positions and lag of exporters, what they acknowledged too
 * early, the logs with who held them, and bursts of duplicates. Rows of one chart share a scale. */
#include "reports/html/run_page.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define BURSTS_WITH_TIP 40u
#define LABELS_APART 10.0 /* percent */
#define LABELS_APART_ON_PHONE 34.0

static struct wg_phrase records(double count) {
    return wg_count((uint64_t)count);
}
static struct wg_phrase size(double kib) {
    return wg_size((uint64_t)kib << 10);
}

static struct wg_phrase peak_time(const struct wg_run_view *view, const struct wg_curve *curve) {
    return wg_clock(wg_curve_peak(curve) * view->step);
}

/* It has room for the whole curves, including what figures leave out. */
static struct wg_scale scale_of(const struct wg_run_view *view, const json_t *rows,
                                const char *key) {
    struct wg_scale scale = {0, 0, WG_CHART_HEIGHT};
    for (size_t i = 0; i < json_array_size(rows); i++) {
        struct wg_curve curve = wg_view_curve(view, json_array_get(rows, i), key);
        scale.high = fmax(scale.high, wg_curve_most(&curve));
    }
    return scale;
}

static double measured_peak(const struct wg_run_view *view, const json_t *row, const char *key) {
    struct wg_curve curve = wg_view_measured(view, row, key);
    return wg_curve_most(&curve);
}

static void end_row(const struct wg_run_view *view, struct wg_scale scale, double level,
                    const char *label) {
    wg_chart_scale(view->out, scale, level, label);
    wg_view_row_end(view);
}

/* --- exporters -------------------------------------------------------------------------------- */

static void put_positions(const struct wg_run_view *view, const json_t *exporters) {
    struct wg_scale scale = scale_of(view, exporters, "position");
    fputs("<ul class=\"key\">", view->out);
    for (uint32_t e = 0; e < json_array_size(exporters); e++) {
        wg_chart_key(view->out, wg_phrase("%s thick stroke", wg_chart_colour(e)).text,
                     wg_text_field(json_array_get(exporters, e), "exporter"));
    }
    wg_view_added_load_key(view);
    fputs("</ul>\n", view->out);
    wg_view_row(view, "Positions", wg_phrase("0 to %s", records(scale.high).text).text,
                scale.height, "how far each exporter had acknowledged");
    for (uint32_t e = 0; e < json_array_size(exporters); e++) {
        struct wg_curve curve = wg_view_curve(view, json_array_get(exporters, e), "position");
        wg_chart_line(view->out, wg_phrase("%s thick", wg_chart_colour(e)).text, &curve, scale);
    }
    wg_view_dim_added_load(view, scale.height);
    end_row(view, scale, scale.high, records(scale.high).text);
}

/* `level`: the highest lag of any exporter. */
static void put_behind(const struct wg_run_view *view, const json_t *row, const char *style,
                       struct wg_scale scale, double level) {
    struct wg_curve curve = wg_view_curve(view, row, "behind");
    double peak = measured_peak(view, row, "behind");
    struct wg_phrase most = wg_phrase("up to %s behind", records(peak).text);
    wg_view_row(view, wg_text_field(row, "exporter"), most.text, scale.height, most.text);
    wg_chart_area(view->out, style, &curve, scale);
    wg_view_dim_added_load(view, scale.height);
    end_row(view, scale, level, peak >= level ? records(level).text : NULL);
}

static void put_lag(const struct wg_run_view *view, const json_t *exporters) {
    const json_t *worst = wg_view_highest(view, exporters, "behind");
    struct wg_curve curve = wg_view_measured(view, worst, "behind");
    if (wg_curve_most(&curve) == 0) {
        fputs("<h3>No exporter lag was observed.</h3>\n", view->out);
        put_positions(view, exporters);
        return;
    }
    wg_html(view->out, "<h3>%s at most %s behind the committed log, at %s.</h3>\n",
            json_array_size(exporters) == 1 ? "The exporter was" : "Exporters were",
            wg_counted((uint64_t)wg_curve_most(&curve), "record").text,
            peak_time(view, &curve).text);
    put_positions(view, exporters);
    for (uint32_t e = 0; e < json_array_size(exporters); e++) {
        put_behind(view, json_array_get(exporters, e), wg_chart_colour(e),
                   scale_of(view, exporters, "behind"), wg_curve_most(&curve));
    }
}

static void put_unstored(const struct wg_run_view *view, const json_t *row) {
    struct wg_curve curve = wg_view_curve(view, row, "unstored");
    const json_t *all = json_object_get(row, "unstored");
    int64_t left = wg_int_of(json_array_get(all, json_array_size(all) - 1));
    if (wg_curve_most(&curve) == 0) {
        return;
    }
    wg_html(view->out,
            "<h3>Exporter %s had acknowledged at least %s that its sink had not stored%s.</h3>\n",
            wg_text_field(row, "exporter"),
            wg_counted((uint64_t)wg_curve_most(&curve), "record").text,
            left == 0 ? "" : wg_phrase("; in the end %s", wg_number(left).text).text);
    struct wg_scale scale = {0, wg_curve_most(&curve), WG_CHART_HEIGHT};
    struct wg_phrase most = wg_phrase("at least %s unstored", records(scale.high).text);
    wg_view_row(view, wg_text_field(row, "exporter"), most.text, scale.height, most.text);
    wg_chart_area(view->out, "bad", &curve, scale);
    end_row(view, scale, scale.high, records(scale.high).text);
}

/* --- logs ------------------------------------------------------------------------------------- */

/* Holders are the exporters and, behind the last, a pause. */
static const char *holder_name(const struct wg_run_view *view, uint32_t holder) {
    return holder < view->summary.exporter_count ? view->summary.exporters[holder].id
                                                 : "an exporting pause";
}

static const char *holder_style(const struct wg_run_view *view, uint32_t holder) {
    return holder < view->summary.exporter_count ? wg_chart_colour(holder) : "ink";
}

static struct wg_curve held_by(const struct wg_run_view *view, const json_t *replica, uint32_t e) {
    struct wg_curve held = wg_view_curve(view, replica, "held_kib");
    struct wg_curve holder = wg_view_curve(view, replica, "holder");
    for (uint32_t i = 0; i < held.count; i++) {
        held.values[i] = holder.values[i] == e ? held.values[i] : 0;
    }
    return held;
}

struct peak {
    uint64_t allocated, used;
    const struct wg_result_peak *held; /* of the largest log, as in the summary, if it was held */
    bool is_any_held;
};

/* The curves are sampled, so figures come from the result. `broker` -1: of any replica. */
static struct peak peak_of(const struct wg_run_view *view, int64_t partition, int64_t broker) {
    const struct wg_run_result *run = view->run;
    const struct wg_result_retention *largest = NULL;
    struct peak peak = {};
    for (uint32_t i = 0; i < run->retention_count; i++) {
        const struct wg_result_retention *log = &run->retention[i];
        if (log->partition == partition && (broker < 0 || log->broker == broker)) {
            largest = wg_log_is_larger(log, largest) ? log : largest;
            peak.allocated = MAX(log->log_bytes_peak, peak.allocated);
            peak.used = MAX(log->peak.used_bytes, peak.used);
            peak.is_any_held |= wg_peak_is_held(&log->peak);
        }
    }
    peak.held = largest != NULL && wg_peak_is_held(&largest->peak) ? &largest->peak : NULL;
    return peak;
}

/* What a late exporter or a pause kept at any time, by the curves. Empty if none did. */
static struct wg_phrase backlog_sentence(const struct wg_run_view *view, const json_t *replicas,
                                         struct peak peak) {
    const json_t *replica = wg_view_highest(view, replicas, "held_kib");
    struct wg_curve held = wg_view_measured(view, replica, "held_kib");
    struct wg_curve holders = wg_view_curve(view, replica, "holder");
    double holder = holders.values[wg_curve_peak(&held)];
    if (replica == NULL || holder > view->summary.exporter_count) {
        return (struct wg_phrase){""};
    }
    bool is_minor = peak.held == NULL && wg_curve_most(&held) < (double)(peak.used >> 10) / 2;
    return wg_phrase("The backlog of %s reached about %s at %s%s.",
                     holder_name(view, (uint32_t)holder), size(wg_curve_most(&held)).text,
                     peak_time(view, &held).text,
                     is_minor ? "; most of the log only waited for a snapshot" : "");
}

static void put_logs_heading(const struct wg_run_view *view, const json_t *replicas,
                             struct peak peak) {
    struct wg_phrase backlog = backlog_sentence(view, replicas, peak);
    struct wg_phrase text = wg_phrase("The log grew to %s", wg_size(peak.allocated).text);
    if (peak.used > 0) { /* older results do not have it */
        wg_phrase_add(&text, ", of which entries used %s", wg_size(peak.used).text);
    }
    if (peak.held != NULL) {
        wg_phrase_add(&text, ", with %s.", wg_holder_phrase(peak.held).text);
    } else if (backlog.text[0] != '\0') {
        wg_phrase_add(&text, ". %s", backlog.text);
    } else {
        wg_phrase_add(&text, ".%s", peak.is_any_held ? "" : " No exporter delayed compaction.");
    }
    wg_html(view->out, "<h3>%s</h3>\n", text.text);
    if (peak.held != NULL && backlog.text[0] != '\0') {
        wg_html(view->out, "<p class=\"soft\">%s", backlog.text);
        fputs(peak.held->held_by == NULL
                  ? "</p>\n"
                  : " Only the part of it before the latest snapshot counts as <i>held</i>. The "
                    "log would have kept the rest anyway, until the next snapshot.</p>\n",
              view->out);
    }
}

static void put_logs_key(const struct wg_run_view *view, const json_t *replicas, bool segments) {
    fputs("<ul class=\"key\">", view->out);
    for (uint32_t e = 0; e <= view->summary.exporter_count; e++) {
        bool holds = false;
        for (size_t r = 0; r < json_array_size(replicas); r++) {
            struct wg_curve held = held_by(view, json_array_get(replicas, r), e);
            holds = holds || wg_curve_most(&held) > 0;
        }
        if (holds) {
            wg_chart_key(view->out, holder_style(view, e),
                         wg_phrase("waiting for %s", holder_name(view, e)).text);
        }
    }
    wg_chart_key(view->out, "idle", "other entries");
    if (segments) {
        wg_chart_key(view->out, "spare", "allocated, still empty");
    }
    wg_view_added_load_key(view);
    fputs("</ul>\n", view->out);
}

/* Each row names the holder of its largest hold, so that colours do not stand alone. */
static void put_holds(const struct wg_run_view *view, const json_t *replica,
                      struct wg_scale scale) {
    double most = scale.high / 20;
    const char *name = NULL;
    double x = 0, y = 0;
    for (uint32_t e = 0; e <= view->summary.exporter_count; e++) {
        struct wg_curve held = held_by(view, replica, e);
        if (wg_curve_most(&held) > 0) {
            wg_chart_area(view->out, holder_style(view, e), &held, scale);
        }
        if (wg_curve_most(&held) > most) {
            most = wg_curve_most(&held);
            name = holder_name(view, e);
            x = wg_curve_peak(&held) * held.step;
            y = wg_scale_y(scale, wg_curve_most(&held)) - 4;
        }
    }
    if (name != NULL) {
        wg_html(view->out,
                "<text class=\"ink halo\" x=\"%f%%\" y=\"%f\" text-anchor=\"%s\">%s</text>", x,
                y > 14 ? y : 14, x > 50 ? "end" : "middle", wg_phrase("%.24s", name).text);
    }
}

static void put_logs(const struct wg_run_view *view, const json_t *replicas, int64_t partition) {
    struct wg_scale whole = scale_of(view, replicas, "allocated_kib");
    struct wg_scale scale = scale_of(view, replicas, "used_kib");
    struct peak all = peak_of(view, partition, -1);
    /* Large segments would flatten all that is in them. */
    bool segments = whole.high <= 3 * scale.high || all.used == 0;
    uint64_t level = segments ? all.allocated : all.used;
    scale.high = fmax(segments ? whole.high : scale.high, (double)level / 1024);
    put_logs_heading(view, replicas, all);
    put_logs_key(view, replicas, segments);
    for (uint32_t r = 0; r < json_array_size(replicas); r++) {
        const json_t *replica = json_array_get(replicas, r);
        struct wg_curve used = wg_view_curve(view, replica, "used_kib");
        struct wg_curve top = segments ? wg_view_curve(view, replica, "allocated_kib") : used;
        struct peak peak = peak_of(view, partition, wg_int_field(replica, "broker"));
        uint64_t own = segments ? peak.allocated : peak.used;
        struct wg_phrase most = {""}; /* a replica that has left has no figure */
        if (own > 0) {
            most = wg_phrase("up to %s", wg_size(own).text);
        }
        wg_view_row(view, wg_phrase("Broker %" PRId64, wg_int_field(replica, "broker")).text,
                    most.text, scale.height, wg_phrase("its log %s", most.text).text);
        if (segments) {
            wg_chart_area(view->out, "spare", &top, scale);
        }
        wg_chart_area(view->out, "idle", &used, scale);
        wg_chart_line(view->out, "mid", &top, scale);
        wg_view_dim_added_load(view, scale.height);
        put_holds(view, replica, scale);
        end_row(view, scale, (double)level / 1024, own == level ? wg_size(level).text : NULL);
    }
}

/* --- duplicates ------------------------------------------------------------------------------- */

static struct wg_phrase cause_of(const json_t *burst) {
    uint32_t cause = 0;
    while (wg_cause_name(cause) != NULL && !wg_field_is(burst, "cause", wg_cause_name(cause))) {
        cause++;
    }
    return wg_cause_phrase(cause);
}

/* Of the bursts that are not smaller, how far the nearest is away. */
static double room_of(const struct wg_run_view *view, const json_t *bursts, size_t own) {
    const json_t *burst = json_array_get(bursts, own);
    double x = wg_view_x(view, wg_int_field(burst, "begin_ns")), room = 100;
    for (size_t i = 0; i < json_array_size(bursts) && room >= LABELS_APART; i++) {
        const json_t *other = json_array_get(bursts, i);
        double away = (wg_view_x(view, wg_int_field(other, "begin_ns")) - x) * (i < own ? -1 : 1);
        if (wg_int_field(other, "count") + (i < own) > wg_int_field(burst, "count") &&
            away < room) {
            room = away;
        }
    }
    return room;
}

static void put_burst(const struct wg_run_view *view, const json_t *bursts, size_t i,
                      const char *style, struct wg_scale scale) {
    const json_t *burst = json_array_get(bursts, i);
    int64_t count = wg_int_field(burst, "count"), bound = wg_int_field(burst, "bound");
    double from = wg_view_x(view, wg_int_field(burst, "begin_ns"));
    double to = wg_view_x(view, wg_int_field(burst, "end_ns"));
    double y = wg_scale_y(scale, (double)count) - 1, room = room_of(view, bursts, i);
    struct wg_phrase tip = wg_phrase(
        "%s of at most %s, after position %s, from %s", wg_number(count).text,
        wg_number(bound).text, wg_number(wg_int_field(burst, "start")).text, cause_of(burst).text);
    to = to > from + 0.8 ? to : from + 0.8;
    wg_chart_bar(view->out, count > bound ? "bad" : style, from, to, y, scale.height - y,
                 json_array_size(bursts) <= BURSTS_WITH_TIP ? tip.text : NULL);
    wg_chart_bar(view->out, "ink", from - 0.4, to + 0.4, wg_scale_y(scale, (double)bound) - 3, 1.5,
                 NULL);
    if (room >= LABELS_APART) {
        wg_html(view->out,
                "<svg x=\"%f%%\" class=\"%s\" text-anchor=\"%s\"><text class=\"ink\" y=\"%d\">%s"
                "</text><text y=\"%d\">%s</text></svg>",
                from, room < LABELS_APART_ON_PHONE ? "wide" : "ink", from > 85 ? "end" : "middle",
                scale.height + 14, wg_number(count).text, scale.height + 28, cause_of(burst).text);
    }
}

static void put_bursts(const struct wg_run_view *view, const struct wg_result_export *export,
                       const char *style) {
    const json_t *all = json_object_get(view->files.story, "bursts");
    struct wg_scale scale = {0, 0, 40};
    json_t *own = json_array();
    uint64_t drawn = 0;
    for (size_t i = 0; i < json_array_size(all); i++) {
        json_t *burst = json_array_get(all, i);
        int64_t count = wg_int_field(burst, "count"), bound = wg_int_field(burst, "bound");
        double high = (double)(count > bound ? count : bound);
        scale.high = high > scale.high ? high : scale.high;
        if (wg_int_field(burst, "partition") == export->partition &&
            wg_field_is(burst, "exporter", export->exporter)) {
            json_array_append(own, burst);
            drawn += (uint64_t)count;
        }
    }
    struct wg_phrase sum = wg_phrase("%s delivered again", wg_count(export->duplicates).text);
    if (drawn < export->duplicates) {
        wg_phrase_add(&sum, ", the first %s drawn", wg_count(drawn).text);
    }
    wg_view_row(view, export->exporter, sum.text, scale.height + 34, sum.text);
    wg_chart_base(view->out, scale.height + 1);
    for (size_t i = 0; i < json_array_size(own); i++) {
        put_burst(view, own, i, style, scale);
    }
    wg_view_row_end(view);
    json_decref(own);
}

static void put_repeats(const struct wg_run_view *view, int64_t partition, size_t exporters) {
    const struct wg_run_result *run = view->run;
    uint64_t causes[WG_CAUSE_COUNT] = {0}, count = 0;
    for (uint32_t i = 0; i < run->export_count; i++) {
        for (uint32_t k = 0; run->exports[i].partition == partition && k < WG_CAUSE_COUNT; k++) {
            causes[k] += run->exports[i].causes[k];
            count += run->exports[i].causes[k];
        }
    }
    if (count == 0) {
        return;
    }
    wg_html(view->out,
            "<h3>%s %s delivered again, %s.</h3>\n<ul class=\"key\"><li>bar: one burst</li>",
            wg_counted(count, "record").text, count == 1 ? "was" : "were",
            wg_causes_phrase(causes).text);
    wg_chart_key(view->out, "ink thick stroke", "its bound");
    fputs("</ul>\n", view->out);
    for (uint32_t i = 0, e = 0; i < run->export_count && e < exporters; i++) {
        if (run->exports[i].partition == partition) {
            put_bursts(view, &run->exports[i], wg_chart_colour(e++));
        }
    }
}

void wg_run_effects(const struct wg_run_view *view, const json_t *partition) {
    const json_t *exporters = json_object_get(partition, "exporters");
    if (json_array_size(exporters) > 0) {
        put_lag(view, exporters);
    }
    for (size_t e = 0; e < json_array_size(exporters); e++) {
        put_unstored(view, json_array_get(exporters, e));
    }
    put_logs(view, json_object_get(partition, "replicas"), wg_int_field(partition, "partition"));
    put_repeats(view, wg_int_field(partition, "partition"), json_array_size(exporters));
}
