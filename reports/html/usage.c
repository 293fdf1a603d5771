/* The parts of a page about disk space, rejected requests and catching up. */
#include "reports/html/usage.h"

#include <inttypes.h>

#define ROWS_SHOWN 24u

static void put_backlog_figure(const struct wg_usage_summary *summary, FILE *out) {
    const struct wg_backlog *backlog = summary->backlog;
    struct wg_phrase value = backlog->caught_up ? wg_span(backlog->until_ns - backlog->recovery_ns)
                                                : wg_phrase("unfinished");
    struct wg_phrase detail = wg_phrase("%s, up to %s behind", backlog->exporter,
                                        wg_counted(backlog->records, "record").text);
    wg_html_figure(out, summary->runs > 1 ? "Slowest catch-up" : "Catch-up", value.text,
                   detail.text);
}

void wg_put_usage_figures(const struct wg_usage_summary *summary, FILE *out) {
    if (wg_usage_disk_stands_out(summary)) {
        const struct wg_usage *usage = summary->largest->usage;
        const struct wg_broker_usage *broker = &usage->brokers[summary->largest_broker];
        struct wg_phrase detail =
            wg_phrase("of %s on broker %u; snapshots up to %s", wg_size(usage->disk_bytes).text,
                      summary->largest_broker, wg_size(summary->snapshot_bytes).text);
        wg_html_figure(out, "Disk use", wg_size(broker->disk.peak).text, detail.text);
    }
    if (wg_usage_backlog_stands_out(summary)) {
        put_backlog_figure(summary, out);
    }
}

/* --- tables ----------------------------------------------------------------------------------- */

static struct wg_phrase with_seed(const struct wg_usage_summary *summary,
                                  const struct wg_run_result *run) {
    return summary->runs > 1 ? wg_phrase(", with seed %" PRIu64, run->seed) : wg_phrase("%s", "");
}

static void put_brokers(const struct wg_usage_summary *summary, FILE *out) {
    const struct wg_usage *usage = summary->largest->usage;
    wg_html(out, "<h2>Brokers used up to %s of their %s disks%s</h2>\n",
            wg_size(usage->brokers[summary->largest_broker].disk.peak).text,
            wg_size(usage->disk_bytes).text, with_seed(summary, summary->largest).text);
    struct wg_html_table table =
        wg_html_table(out, "Broker|>Disk peak|>At|>Final|>Log|>Snapshots|>State");
    for (uint32_t i = 0; i < usage->broker_count && i < ROWS_SHOWN; i++) {
        const struct wg_broker_usage *broker = &usage->brokers[i];
        struct wg_phrase cells[] = {
            wg_phrase("%u", i),           wg_size(broker->disk.peak),
            wg_clock(broker->peak_at_ns > 0 ? broker->peak_at_ns : 0),
            wg_size(broker->disk.final),  wg_size(broker->log.peak),
            wg_size(broker->snapshots.peak), wg_size(broker->state.peak)};
        struct wg_phrase note = wg_phrase("Full %s.", wg_full_time_phrase(&broker->full).text);
        wg_html_row(&table, cells, broker->full.periods > 0 ? note.text : NULL);
    }
    wg_html_table_end(&table,
                      usage->broker_count > ROWS_SHOWN ? usage->broker_count - ROWS_SHOWN : 0);
}

static void put_requests(const struct wg_request_usage *requests, FILE *out) {
    wg_html(out, "<h2>Rejected: %s of %s</h2>\n", wg_count(wg_rejected_total(requests)).text,
            wg_counted(requests->sent, "request").text);
    struct wg_html_table table = wg_html_table(out, "Reason|>Requests|>Share");
    for (uint32_t kind = 0; kind < WG_REJECTION_KINDS; kind++) {
        uint64_t count = requests->rejected[kind];
        struct wg_phrase cells[] = {
            wg_sentence(wg_rejection_phrase(kind)), wg_count(count),
            wg_phrase("%.2f %%", (double)wg_per_million(count, requests->sent) / 1e4)};
        if (count > 0) {
            wg_html_row(&table, cells, NULL);
        }
    }
    wg_html_table_end(&table, 0);
}

static void put_backlogs(const struct wg_usage_summary *summary, FILE *out) {
    const struct wg_usage *usage = summary->slowest->usage;
    wg_html(out, "<h2>Exporter %s%s</h2>\n", wg_backlog_phrase(summary->backlog).text,
            with_seed(summary, summary->slowest).text);
    struct wg_html_table table =
        wg_html_table(out, "Exporter|>Behind from|>Until|>Records behind|>Catch-up");
    for (uint32_t i = 0; i < usage->backlog_count && i < ROWS_SHOWN; i++) {
        const struct wg_backlog *backlog = &usage->backlogs[i];
        struct wg_phrase cells[] = {
            wg_phrase("%s", backlog->exporter), wg_clock(backlog->from_ns),
            wg_clock(backlog->until_ns), wg_count(backlog->records),
            backlog->caught_up ? wg_span(backlog->until_ns - backlog->recovery_ns)
                               : wg_phrase("unfinished")};
        wg_html_row(&table, cells, NULL);
    }
    wg_html_table_end(&table,
                      usage->backlog_count > ROWS_SHOWN ? usage->backlog_count - ROWS_SHOWN : 0);
}

void wg_put_usage_tables(const struct wg_usage_summary *summary, FILE *out) {
    if (summary->backlog != NULL) {
        put_backlogs(summary, out);
    }
    if (wg_rejected_total(&summary->requests) > 0) {
        put_requests(&summary->requests, out);
    }
    if (summary->largest != NULL) {
        put_brokers(summary, out);
    }
}

/* --- sinks ------------------------------------------------------------------------------------ */

static void put_sink(const struct wg_html_table *table, const struct wg_growth *sink) {
    bool is_measured = sink->state == WG_GROWTH_MEASURED;
    struct wg_phrase unknown = wg_phrase("unknown"), note = {""};
    struct wg_phrase cells[] = {
        wg_phrase("%s", sink->exporter),
        is_measured ? wg_per_second_phrase(sink->instances_per_day) : unknown,
        is_measured ? wg_count(sink->documents_per_day) : unknown, wg_growth_phrase(sink),
        is_measured ? wg_steady_phrase(sink) : unknown};
    if (sink->task.kind != WG_TASK_NONE) {
        note = wg_phrase("%s %s. %s.", wg_sentence(wg_task_name(sink)).text,
                         wg_task_pace_phrase(sink).text,
                         wg_sentence(wg_task_backlog_phrase(sink).text).text);
    }
    wg_html_row(table, cells, note.text[0] == '\0' ? NULL : note.text);
}

void wg_put_growth_table(const struct wg_growth_summary *summary, FILE *out) {
    struct wg_phrase note = wg_growth_note(summary);
    if (summary->count == 0) {
        return;
    }
    fputs("<h2>Growth of the sinks under this load</h2>\n", out);
    if (note.text[0] != '\0') {
        wg_html(out, "<p class=\"soft\">%s.</p>\n", wg_sentence(note.text).text);
    }
    struct wg_html_table table =
        wg_html_table(out, "Exporter|>Instances/s|>Documents per day|Growth|Steady size");
    for (uint32_t i = 0; i < summary->count && i < ROWS_SHOWN; i++) {
        put_sink(&table, &summary->sinks[i]);
    }
    wg_html_table_end(&table, summary->count > ROWS_SHOWN ? summary->count - ROWS_SHOWN : 0);
}

/* --- charts ----------------------------------------------------------------------------------- */

static void put_full_periods(const struct wg_run_view *view, int64_t broker) {
    int64_t from = -1;
    for (size_t i = 0; i < json_array_size(view->files.timeline); i++) {
        const json_t *event = json_array_get(view->files.timeline, i);
        int64_t at = wg_int_field(event, "at_ns");
        if (wg_int_field(event, "broker") == broker && wg_field_is(event, "kind", "disk.full")) {
            from = at > 0 ? at : 0;
        } else if (wg_int_field(event, "broker") == broker && from >= 0 &&
                   wg_field_is(event, "kind", "disk.available")) {
            struct wg_phrase tip =
                wg_phrase("full from %s to %s", wg_clock(from).text, wg_clock(at).text);
            wg_chart_bar(view->out, "bad", wg_view_x(view, from), wg_view_x(view, at), 0, 4,
                         ftell(view->out) < WG_PAGE_ROOM ? tip.text : NULL);
            from = -1;
        }
    }
    if (from >= 0) {
        wg_chart_bar(view->out, "bad", wg_view_x(view, from), 100, 0, 4, NULL);
    }
}

/* `level`: the peak of the fullest disk. */
static void put_disk(const struct wg_run_view *view, const json_t *row, uint64_t level) {
    const struct wg_usage *usage = view->run->usage;
    uint64_t broker = wg_count_field(row, "broker");
    uint64_t peak = broker < usage->broker_count ? usage->brokers[broker].disk.peak : 0;
    struct wg_scale scale = {0, (double)level / 1024 * 1.15, WG_CHART_HEIGHT};
    struct wg_curve used = wg_view_curve(view, row, "used_kib");
    struct wg_curve log = wg_view_curve(view, row, "log_kib");
    struct wg_phrase most = wg_phrase("up to %s", wg_size(peak).text);
    wg_view_row(view, wg_phrase("Disk %" PRIu64, broker).text, most.text, scale.height,
                wg_phrase("disk use of %s", most.text).text);
    wg_chart_area(view->out, "mid", &used, scale);
    wg_chart_area(view->out, "idle", &log, scale);
    wg_view_dim_added_load(view, scale.height);
    put_full_periods(view, wg_int_field(row, "broker"));
    wg_chart_scale(view->out, scale, (double)level / 1024,
                   peak == level ? wg_size(level).text : NULL);
    wg_view_row_end(view);
}

static void put_disks(const struct wg_run_view *view, const json_t *disks) {
    const struct wg_usage_summary *summary = &view->summary.usage;
    const struct wg_usage *usage = view->run->usage;
    uint64_t peak = usage->brokers[summary->largest_broker].disk.peak;
    struct wg_phrase heading = summary->full_runs > 0
                                   ? wg_sentence(wg_usage_full_line(summary).text)
                                   : wg_phrase("No disk was full");
    wg_html(view->out, "<h3>%s. Brokers used up to %s of %s.</h3>\n<ul class=\"key\">",
            heading.text, wg_size(peak).text, wg_size(usage->disk_bytes).text);
    wg_chart_key(view->out, "idle", "log");
    wg_chart_key(view->out, "mid", "snapshots");
    if (summary->full_runs > 0) {
        wg_chart_key(view->out, "bad thick stroke",
                     wg_phrase("full: less than %s free", wg_size(usage->reserve_bytes).text).text);
    }
    wg_view_added_load_key(view);
    fputs("</ul>\n", view->out);
    for (size_t i = 0; i < json_array_size(disks) && ftell(view->out) < WG_PAGE_ROOM; i++) {
        put_disk(view, json_array_get(disks, i), peak);
    }
}

static void put_rejections(const struct wg_run_view *view) {
    struct wg_curve curve =
        wg_view_measured(view, json_object_get(view->files.story, "requests"), "rejected");
    struct wg_phrase most =
        wg_phrase("up to %s/s", wg_count((uint64_t)wg_curve_most(&curve)).text);
    wg_html(view->out, "<h3>%s.</h3>\n",
            wg_sentence(wg_usage_rejected_line(&view->summary.usage).text).text);
    wg_view_row(view, "Rejected", most.text, WG_CHART_HEIGHT, most.text);
    struct wg_scale scale = {0, wg_curve_most(&curve), WG_CHART_HEIGHT};
    wg_chart_area(view->out, "bad", &curve, scale);
    wg_chart_scale(view->out, scale, scale.high,
                   wg_phrase("%s/s", wg_count((uint64_t)scale.high).text).text);
    wg_view_row_end(view);
}

bool wg_run_has_disk_charts(const struct wg_run_view *view) {
    return json_array_size(json_object_get(view->files.story, "disks")) > 0 &&
           (wg_usage_disk_stands_out(&view->summary.usage) ||
            wg_usage_rejects_load(&view->summary.usage));
}

void wg_run_disks(const struct wg_run_view *view) {
    const json_t *disks = json_object_get(view->files.story, "disks");
    bool has_disks = wg_usage_disk_stands_out(&view->summary.usage);
    bool has_rejections = wg_usage_rejects_load(&view->summary.usage);
    if (!wg_run_has_disk_charts(view)) {
        return;
    }
    if (has_disks) {
        put_disks(view, disks);
    }
    if (has_rejections) {
        put_rejections(view);
    }
    wg_view_axis(view);
}
