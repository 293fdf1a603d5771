/* The answer as a page that can be understood without the scenario. */
#include "sim/sweep/capacity/answer.h"

#include "reports/html/chart.h"
#include "reports/text.h"
#include "sim/sweep/setup_sentence.h"

#include <stdlib.h>

#define CHART_HEIGHT 240
#define CHART_POINTS 600u
#define FAR_LIMIT 20 /* times the peak: drawn to scale, it would flatten the curve */

static void put_head(const struct capacity_answer *answer, FILE *out) {
    const struct sim_scenario *scenario = answer->scenario;
    struct capacity_verdict verdict = capacity_verdict_of(answer);
    struct capacity_figure figures[CAPACITY_FIGURES];
    wg_html(out, "<p class=\"meta\">Capacity estimate for %s</p>\n", scenario->name);
    if (scenario->description != NULL) {
        wg_html(out, "<p class=\"question\">%s</p>\n", scenario->description);
    }
    wg_html(out, "<h1 class=\"%s\">%s</h1>\n", verdict.is_bad ? "bad" : "ink",
            wg_html_glued(verdict.text.text).text);
    if (!answer->rates.known) {
        return;
    }
    for (uint32_t i = 0; i < answer->note_count; i++) {
        if (capacity_note_is_decisive(&answer->notes[i])) {
            wg_html(out, "<p class=\"caveat\">Note %s: %-s</p>\n", wg_count(i + 1).text,
                    answer->notes[i].sentence.text);
        }
    }
    wg_html(out,
            "<p class=\"lead\">Estimated from a short simulation of %s, at %s process "
            "instances per second. Open instances: %s.%s</p>\n"
            "<dl class=\"figures\">\n",
            sim_cluster_phrase(scenario).text, capacity_count(answer->rates.instances).text,
            capacity_instances_phrase(answer).text,
            scenario->exporter_count > 0 ? " In an outage, nothing can be exported." : "");
    for (uint32_t i = 0, count = capacity_figures_of(answer, figures); i < count; i++) {
        wg_html(out, "<div><dt>%s</dt><dd><b>%s</b>%s", wg_sentence(figures[i].label).text,
                figures[i].value.text, wg_html_glued(figures[i].detail.text).text);
        fputs("</dd></div>\n", out);
    }
    fputs("</dl>\n<p class=\"caveat\">These are estimates. The <a href=\"#assumptions\">assumptions"
          "</a> say in which direction each may err.</p>\n",
          out);
}

static void put_changes(const struct capacity_answer *answer, FILE *out) {
    struct capacity_changes changes = capacity_changes_of(answer);
    struct wg_phrase why = capacity_causes_phrase(answer);
    fputs("<h2>Values to change</h2>\n", out);
    if (why.text[0] != '\0') {
        wg_html(out, "<p>Why: %s.</p>\n", why.text);
    }
    if (changes.count == 0) {
        wg_html(out, "<p>%s</p>\n",
                capacity_verdict_of(answer).is_bad ? "Unknown; see the notes below."
                                                   : "None, under the assumptions below.");
    }
    for (uint32_t i = 0; i < changes.count; i++) {
        const struct capacity_change *change = &changes.all[i];
        wg_html(out,
                "<p class=\"apart\">Change <code>%s</code> from %s to <b>%s</b>, %s.<br>"
                "<small>In the scenario: <code>%s</code></small></p>\n",
                change->deployment_key, change->from.text, change->to.text, change->reason.text,
                change->key);
    }
}

/* --- the chart -------------------------------------------------------------------------------- */

/* Each point is the peak since the one before. */
static struct wg_curve curve_of(const struct capacity_model *m, double end) {
    struct wg_curve curve = {.count = CHART_POINTS + 1, .step = 100.0 / CHART_POINTS};
    double step = end / CHART_POINTS;
    for (uint32_t i = 0; i < curve.count; i++) {
        double window = step > m->period / 4 ? most(step, m->period) : step;
        curve.values[i] = capacity_use_between(m, most(0, i * step - window), i * step);
    }
    return curve;
}

static bool exceeds(const struct wg_curve *curve, const struct wg_curve *other) {
    for (uint32_t i = 0; i < curve->count; i++) {
        if (curve->values[i] > other->values[i]) {
            return true;
        }
    }
    return false;
}

static void put_time_axis(double end, FILE *out) {
    double unit = end > 4 * 86400 ? 86400 : end > 3 * 3600 ? 3600 : 60;
    double step = wg_chart_step(end / unit, 8);
    wg_chart_axis(out, unit > 3600 ? "days" : unit > 60 ? "hours" : "minutes");
    for (uint32_t i = 0; i * step * unit <= end; i++) {
        wg_chart_tick(out, 100 * i * step * unit / end, true, wg_phrase("%g", i * step).text);
    }
    wg_chart_row_end(out);
}

static void put_level(const char *style, double y, FILE *out) {
    wg_html(out, "<line class=\"%s\" x2=\"100%%\" y1=\"%f\" y2=\"%f\"/>", style, y, y);
}

static void put_size_axis(struct wg_scale scale, FILE *out) {
    double unit = scale.high > 0x1p31 ? 0x1p30 : 0x1p20, step = wg_chart_step(scale.high / unit, 6);
    for (uint32_t i = 1; i * step * unit <= scale.high; i++) {
        double y = wg_scale_y(scale, i * step * unit);
        put_level("spare", y, out);
        wg_html(out, "<text x=\"-8\" y=\"%f\" text-anchor=\"end\">%s %s</text>", y + 4,
                wg_phrase("%g", i * step).text, unit > 0x1p20 ? "GiB" : "MiB");
    }
}

static void put_chart(const struct capacity_answer *answer, struct capacity_model *m, FILE *out) {
    const struct capacity_forecast *f = &answer->forecast;
    bool has_outage = f->exact_peak >= 0;
    double end = f->steady < 0 ? 1.25 * f->full_without_outage + m->period
                               : most(1.1 * f->load_until, 2.2 * f->held[CAPACITY_BACKUPS]);
    /* The exact run may end before the disks are full. */
    end = most(end, 1.25 * most(f->full_without_outage, f->full_in_years));
    struct wg_curve usual = curve_of(m, end);
    m->outage_at = f->outage_at;
    m->outage_end = f->outage_at + (has_outage ? f->outage : 0);
    struct wg_curve hit = curve_of(m, end);
    bool has_limit = capacity_note_against_size(answer) == 0;
    bool is_far = !has_limit || m->room > FAR_LIMIT * wg_curve_most(&hit);
    double level = is_far ? 1.3 * wg_curve_most(&hit) : m->room;
    struct wg_scale scale = {0, 1.12 * most(wg_curve_most(&hit), level), CHART_HEIGHT};
    struct wg_phrase limit = wg_phrase("limit: %s%s", capacity_size(most(0, m->room)).text,
                                       is_far ? ", far above ↑" : "");
    fputs("<h2>Disk use over time</h2>\n<p>The space that the fullest broker needs.", out);
    if (has_limit) {
        wg_html(out, " It rejects commands above the limit, because %s of its %s must stay free.",
                wg_size(sim_disk_reserve(m->cluster)).text, wg_size(m->cluster->disk_bytes).text);
    } else {
        limit = wg_phrase("limit: unknown");
    }
    fputs("</p>\n<div class=\"chart\"><ul class=\"key\">", out);
    wg_chart_key(out, "mid", "normal operation");
    if (has_outage) {
        wg_chart_key(out, "band", wg_phrase("outage of %s", capacity_time(f->outage).text).text);
    }
    if (exceeds(&hit, &usual)) {
        wg_chart_key(out, "e0", "added by the outage");
    }
    fputs("</ul>\n", out);
    wg_chart_row(
        out, "", "", CHART_HEIGHT,
        wg_phrase("disk use of up to %s; %s", capacity_size(wg_curve_most(&hit)).text, limit.text)
            .text);
    if (has_outage) {
        wg_chart_bar(out, "band", 100 * m->outage_at / end, 100 * m->outage_end / end, 0,
                     CHART_HEIGHT, NULL);
    }
    put_size_axis(scale, out);
    if (has_outage) {
        wg_chart_area(out, "e0", &hit, scale);
    }
    wg_chart_area(out, "mid", &usual, scale);
    if (!is_far) {
        put_level("bad", wg_scale_y(scale, level), out);
    }
    wg_chart_text(out, "bad halo", 0, 0, wg_scale_y(scale, level) - 6, limit.text);
    wg_chart_row_end(out);
    put_time_axis(end, out);
    fputs("</div>\n", out);
}

/* --- tables ----------------------------------------------------------------------------------- */

static void put_holder(const struct wg_html_table *table, const char *name, double time,
                       double growth, const char *note) {
    struct wg_phrase cells[] = {
        wg_sentence(name), time == CAPACITY_NEVER ? wg_phrase("no limit") : capacity_time(time),
        capacity_size(time < 0 ? time : time * growth)};
    wg_html_row(table, cells, note);
}

static void put_holders(const struct capacity_answer *answer, FILE *out) {
    static const char *const notes[CAPACITY_HOLDERS] = {
        "Until a completed backup contains the record.",
        "Until all have acknowledged the record, and every replica knows that.",
        "Only a snapshot outside a backup frees space, so this adds to any other time."};
    const struct capacity_forecast *f = &answer->forecast;
    double growth = answer->rates.log_bytes * answer->rates.replicas;
    wg_html(out,
            "<h2>What holds the log</h2>\n<p>The log grows by %s an hour on a broker with %s. "
            "Each replica also takes up to three segments of %s more than it holds.</p>\n",
            capacity_size(3600 * growth).text, wg_counted(answer->rates.replicas, "replica").text,
            wg_size(answer->scenario->cluster.segment_bytes).text);
    struct wg_html_table table = wg_html_table(out, "Held for|>Up to|>Per broker");
    for (uint32_t i = 0; i < CAPACITY_HOLDERS; i++) {
        if (f->held[i] != 0) {
            put_holder(&table, capacity_holder_name(i), f->held[i], growth, notes[i]);
        }
        if (i == CAPACITY_EXPORTERS && f->exact_peak >= 0) {
            put_holder(&table, "exporters, in the outage", f->outage + f->held[i], growth, NULL);
        }
    }
    wg_html_table_end(&table, 0);
}

static void put_duplicates(const struct capacity_answer *answer, FILE *out) {
    wg_html(out, "<h2>Duplicates</h2>\n<p>The records that an exporter receives again %s.</p>\n",
            capacity_failure_phrase(answer).text);
    struct wg_html_table table =
        wg_html_table(out, "Exporter|>Typically|>At most|>If all brokers restart|Stored twice");
    for (uint32_t e = 0; e < answer->scenario->exporter_count; e++) {
        struct capacity_duplicates range =
            capacity_duplicates_of(answer->scenario, &answer->rates, e);
        struct wg_phrase cells[] = {
            wg_phrase("%s", answer->scenario->exporters[e].id),
            range.most < 0 ? wg_phrase("unknown") : capacity_count(range.typical),
            range.most < 0 ? wg_phrase("unknown") : capacity_count(range.most),
            range.most < 0 ? wg_phrase("unknown") : capacity_count(range.full_restart),
            wg_phrase("%s", capacity_copies_phrase(answer->rates.exporters[e].copies))};
        wg_html_row(&table, cells, NULL);
    }
    wg_html_table_end(&table, 0);
}

static void put_sinks(const struct capacity_answer *answer, FILE *out) {
    fputs("<h2>Growth of the sinks</h2>\n", out);
    struct wg_html_table table = wg_html_table(out, "Exporter|Growth|Steady size");
    for (uint32_t e = 0; e < answer->scenario->exporter_count; e++) {
        const struct wg_growth *sink = &answer->rates.exporters[e].sink;
        struct wg_phrase cells[] = {wg_phrase("%s", sink->exporter), wg_growth_phrase(sink),
                                    capacity_steady_sink_phrase(answer, sink)};
        struct wg_phrase task = {""};
        if (sink->task.kind != WG_TASK_NONE) {
            task = wg_phrase("%s %s.", wg_sentence(wg_task_name(sink)).text,
                             wg_task_pace_phrase(sink).text);
        }
        wg_html_row(&table, cells, task.text[0] != '\0' ? task.text : NULL);
    }
    wg_html_table_end(&table, 0);
}

static void put_note(const struct capacity_answer *answer, const struct capacity_note *note,
                     FILE *out) {
    wg_html(out, "<li>%-s<span class=\"soft\">%-s</span></li>\n", note->sentence.text,
            capacity_effects_phrase(answer, note).text);
}

static void put_assumptions(const struct capacity_answer *answer, FILE *out) {
    const struct sim_scenario *scenario = answer->scenario;
    uint32_t variables = 0;
    for (uint32_t i = 0; i < scenario->workload_count; i++) {
        uint32_t own = scenario->workloads[i].variable_bytes;
        variables = own > variables ? own : variables;
    }
    wg_html(out,
            "<h2 id=\"assumptions\">Assumptions and notes</h2>\n<p>The figures are "
            "extrapolated from %s of a simulated cluster under a constant load",
            wg_counted(answer->rates.runs, "short run").text);
    if (variables > 0) {
        wg_html(out, ", with up to %s of variables per instance", wg_size(variables).text);
    }
    if (answer->rates.exported > 0) {
        wg_html(out, ". A partition writes %s records per second, and can export %s",
                capacity_count(answer->rates.records).text,
                capacity_count(answer->rates.exported).text);
    }
    fputs(".</p>\n<ol class=\"notes\">\n", out);
    for (uint32_t i = 0; i < answer->note_count; i++) {
        put_note(answer, &answer->notes[i], out);
    }
    if (answer->exact_path == NULL) {
        fputs("</ol>\n<p class=\"apart\">To confirm the figures, repeat the estimate with "
              "<code>--out FILE</code>, and run that scenario.</p>\n",
              out);
        return;
    }
    wg_html(out,
            "</ol>\n<p class=\"apart\">To confirm the figures, simulate every record of %s of "
            "load:</p>\n",
            capacity_time(answer->forecast.load_until).text);
    char *path = wg_shell_word(answer->exact_path);
    wg_html_copy(out, wg_phrase("waggle run %s", path).text);
    free(path);
}

void capacity_write_page(const struct capacity_answer *answer, const char *version, FILE *out) {
    wg_html_begin(out, wg_phrase("Capacity estimate for %s", answer->scenario->name).text);
    put_head(answer, out);
    if (capacity_is_linear(&answer->rates)) {
        struct capacity_model model = capacity_model_of(answer->scenario, &answer->rates);
        put_changes(answer, out);
        if (answer->forecast.steady != CAPACITY_UNKNOWN) {
            put_chart(answer, &model, out);
        }
        put_holders(answer, out);
        capacity_model_done(&model);
    }
    if (answer->rates.known && answer->scenario->exporter_count > 0) {
        put_duplicates(answer, out);
        put_sinks(answer, out);
    }
    put_assumptions(answer, out);
    wg_html_end(out, wg_phrase("Waggle %s", version).text);
}
