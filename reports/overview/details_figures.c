/* The details of a summary that give all figures of a scenario, or of one run. */
#include "reports/overview/details.h"

#include "reports/figures/summary.h"
#include "reports/report_table.h"
#include "reports/verdict/sinks.h"
#include "sim/base/text.h"

#include <inttypes.h>

static constexpr uint32_t FAULTS_SHOWN = 4;
static constexpr uint32_t BROKERS_NAMED = 9;

static void add_line(struct wg_overview *overview, struct wg_phrase line) {
    if (line.text[0] != '\0') {
        wg_overview_add_detail(overview, "%s", line.text);
    }
}

static struct wg_phrase availability_line(const struct wg_availability_summary *summary,
                                          enum wg_availability_figure kind) {
    return wg_phrase("%s: %s %s", summary->of[kind].title, wg_worst_phrase(&summary->of[kind]).text,
                     wg_availability_detail(summary, kind).text);
}

static void add_recoveries(struct wg_overview *overview, const struct wg_availability *all) {
    for (uint32_t i = 0; i < all->recovery_count; i++) {
        const struct wg_recovery *own = &all->recoveries[i];
        struct wg_phrase line =
            wg_phrase("recovery from %s at %s (for %s): processing %s, exporting %s",
                      wg_recovery_fault_phrase(own).text, wg_clock(own->at_ns).text,
                      wg_span(own->for_ns).text, wg_recovery_phrase(own, WG_OF_PROCESSING).text,
                      wg_recovery_phrase(own, WG_OF_EXPORTING).text);
        add_line(overview, line);
    }
}

static void add_availability(struct wg_overview *overview,
                             const struct wg_availability_summary *summary) {
    if (!summary->is_eventful) {
        return;
    }
    const struct wg_run_result *run = summary->only;
    bool lists_faults = run != NULL && run->availability->recovery_count <= FAULTS_SHOWN;
    for (uint32_t kind = 0; kind < WG_AVAILABILITY_FIGURES; kind++) {
        const struct wg_distribution *all = &summary->of[kind];
        if (all->applies && (kind < WG_PROCESSING_RECOVERY || !lists_faults)) {
            add_line(overview, availability_line(summary, kind));
        }
    }
    if (lists_faults) {
        add_recoveries(overview, run->availability);
    }
}

static struct wg_phrase disk_line(const struct wg_usage_summary *summary) {
    const struct wg_usage *usage = summary->largest->usage;
    struct wg_phrase line = wg_phrase("peak use of each %s disk:", wg_size(usage->disk_bytes).text);
    bool all = usage->broker_count <= BROKERS_NAMED;
    for (uint32_t i = 0; i < usage->broker_count; i++) {
        if (all || i == summary->largest_broker) {
            wg_phrase_add(&line, "%s broker %u %s", all && i > 0 ? "," : "", i,
                          wg_size(usage->brokers[i].disk.peak).text);
        }
    }
    if (!all) {
        wg_phrase_add(&line, ", the most of %u brokers", usage->broker_count);
    }
    wg_phrase_add(&line, "%s", wg_usage_seed_phrase(summary, summary->largest).text);
    return line;
}

static struct wg_phrase contents_line(const struct wg_usage_summary *summary) {
    return wg_phrase(
        "per broker: log up to %s, snapshots up to %s, state up to %s",
        wg_size(summary->largest->usage->brokers[summary->largest_broker].log.peak).text,
        wg_size(summary->snapshot_bytes).text, wg_size(summary->state_bytes).text);
}

static struct wg_phrase backlog_line(const struct wg_backlog *backlog) {
    return wg_phrase("%s (up to %s behind in a partition)", wg_backlog_phrase(backlog).text,
                     wg_counted(backlog->records, "record").text);
}

static void add_catch_up(struct wg_overview *overview, const struct wg_usage_summary *summary) {
    struct wg_phrase label = wg_phrase("%scatch-up", summary->runs > 1 ? "slowest " : "");
    if (summary->runs > 1 && summary->behind_runs > 0) {
        label =
            wg_phrase("catch-up unfinished in %u of %u runs", summary->behind_runs, summary->runs);
    }
    wg_overview_add_detail(overview, "%s: %s%s", label.text, backlog_line(summary->backlog).text,
                           wg_usage_seed_phrase(summary, summary->slowest).text);
}

static void add_usage(struct wg_overview *overview, const struct wg_usage_summary *summary) {
    if (wg_usage_disk_stands_out(summary)) {
        add_line(overview, disk_line(summary));
        add_line(overview, contents_line(summary));
    }
    if (summary->full_runs > 0) {
        add_line(overview, wg_usage_full_line(summary));
    }
    if (wg_usage_rejects_load(summary)) {
        add_line(overview, wg_usage_rejected_line(summary));
    }
    if (wg_usage_backlog_stands_out(summary)) {
        add_catch_up(overview, summary);
    }
}

static struct wg_phrase broker_line(const struct wg_broker_usage *broker, uint32_t id) {
    struct wg_phrase line = wg_phrase(
        "broker %u: disk %s at most, %s at the end; log %s, snapshots %s, state %s at most", id,
        wg_size(broker->disk.peak).text, wg_size(broker->disk.final).text,
        wg_size(broker->log.peak).text, wg_size(broker->snapshots.peak).text,
        wg_size(broker->state.peak).text);
    if (broker->full.periods > 0) {
        wg_phrase_add(&line, "; full %s", wg_full_time_phrase(&broker->full).text);
    }
    return line;
}

static void add_other_usage(struct wg_overview *overview, const struct wg_usage_summary *summary) {
    if (summary->largest == NULL) {
        return;
    }
    const struct wg_usage *usage = summary->largest->usage;
    for (uint32_t i = 0; i < usage->broker_count; i++) {
        add_line(overview, broker_line(&usage->brokers[i], i));
    }
    if (!wg_usage_rejects_load(summary) && wg_rejected_total(&usage->requests) > 0) {
        add_line(overview, wg_usage_rejected_line(summary));
    }
    if (summary->backlog != NULL && !wg_usage_backlog_stands_out(summary)) {
        add_catch_up(overview, summary);
    }
    for (uint32_t i = 0; i < usage->backlog_count; i++) {
        if (&usage->backlogs[i] != summary->backlog) {
            wg_overview_add_detail(overview, "catch-up: %s",
                                   backlog_line(&usage->backlogs[i]).text);
        }
    }
}

static struct wg_phrase growth_line(const struct wg_growth *growth) {
    struct wg_phrase line =
        wg_phrase("sink growth: %s %s", growth->exporter, wg_growth_phrase(growth).text);
    if (growth->state == WG_GROWTH_MEASURED) {
        wg_phrase_add(&line, " at %s instances/s; steady size %s",
                      wg_per_second_phrase(growth->instances_per_day).text,
                      wg_steady_phrase(growth).text);
    }
    return line;
}

static void add_growth(struct wg_overview *overview, const struct wg_growth_summary *summary) {
    for (uint32_t i = 0; i < summary->count; i++) {
        const struct wg_growth *growth = &summary->sinks[i];
        add_line(overview, growth_line(growth));
        if (growth->task.kind != WG_TASK_NONE) {
            add_line(overview, wg_task_pace_line(growth));
            wg_overview_add_detail(overview, "%s of %s: %s", wg_task_name(growth), growth->exporter,
                                   wg_task_backlog_phrase(growth).text);
        }
    }
    add_line(overview, wg_growth_note(summary));
}

/* Whether a figure tells more than the table's column of duplicates does. */
static bool stands_out(const struct wg_summary *summary, enum wg_figure_kind kind) {
    for (uint32_t i = 0; i < summary->exporter_count; i++) {
        const struct wg_figure *of = summary->exporters[i].figures.of;
        bool is_duplicate = kind == WG_FIGURE_DELIVERED_AGAIN || kind == WG_FIGURE_STORED_TWICE;
        if (of[kind].value > (is_duplicate ? of[WG_FIGURE_DELIVERED_AGAIN].value : 0)) {
            return true;
        }
    }
    return false;
}

static void add_record_counts(struct wg_overview *overview, const struct wg_summary *summary) {
    if (summary->exporter_count == 0 && summary->uncounted_runs == 0) {
        return;
    }
    if (summary->runs > 1) {
        wg_overview_add_detail(overview, "counts of records are sums over %s runs",
                               wg_count(summary->runs).text);
    }
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        if (wg_figure_is_shown(&summary->figures, kind)) {
            add_line(overview, wg_summary_figure_line(summary, kind));
        }
    }
    if (summary->uncounted_runs > 0) {
        struct wg_phrase runs = wg_counted(summary->uncounted_runs, "run");
        wg_overview_add_detail(overview, "not counted: %s that ended early", runs.text);
    }
}

static struct wg_phrase latency_line(const struct wg_exporter_sum *sum) {
    return wg_phrase("time until a committed record is %s: %s median %s, 99%% within %s, max %s",
                     sum->unseen ? "acknowledged" : "stored", sum->id,
                     wg_span(wg_latency_quantile(&sum->latency, 50)).text,
                     wg_span(wg_latency_quantile(&sum->latency, 99)).text,
                     wg_span(sum->latency.max_ns).text);
}

static struct wg_phrase instances_line(const struct wg_instance_sum *sum) {
    return wg_phrase("BPMN instances (Zeebe %s): %s started, %s completed, %s cancelled, "
                     "%s still open; %s",
                     sum->version, wg_count(sum->completed + sum->terminated + sum->open).text,
                     wg_count(sum->completed).text, wg_count(sum->terminated).text,
                     wg_count(sum->open).text,
                     wg_counted(sum->open_incidents, "open incident").text);
}

static void add_scenario(struct wg_overview *overview, const struct wg_summary *summary) {
    if (summary->refusal != NULL) {
        add_line(overview, wg_refusal_phrase(summary));
    }
    if (summary->drawn != NULL) {
        add_line(overview, wg_drawn_phrase(summary->drawn));
    }
    add_record_counts(overview, summary);
    if (summary->exporters_vary) {
        return;
    }
    if (summary->drawn == NULL) {
        add_availability(overview, &summary->availability);
    }
    if (summary->instances.version != NULL) {
        add_line(overview, instances_line(&summary->instances));
    }
    add_line(overview, summary->instances.incident_causes);
    if (summary->largest != NULL && summary->largest->peak.known) {
        add_line(overview, wg_largest_log_line(summary->largest));
    }
    for (uint32_t i = 0; i < summary->exporter_count; i++) {
        if (summary->exporters[i].latency.count > 0) {
            add_line(overview, latency_line(&summary->exporters[i]));
        }
    }
    add_usage(overview, &summary->usage);
    add_growth(overview, &summary->growth);
}

static void add_exceptions(struct wg_overview *overview, const struct wg_summary *summary) {
    if (summary->refusal != NULL) {
        add_line(overview, wg_refusal_phrase(summary));
    }
    if (summary->availability.of[WG_WITHOUT_LEADER].worst.value >= WG_NOTABLE_OUTAGE_NS) {
        add_line(overview, availability_line(&summary->availability, WG_WITHOUT_LEADER));
    }
    if (summary->usage.full_runs > 0) {
        add_line(overview, wg_usage_full_line(&summary->usage));
    }
    if (wg_growth_first_behind(&summary->growth) != NULL) {
        add_line(overview, wg_task_pace_line(wg_growth_first_behind(&summary->growth)));
    }
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        if (stands_out(summary, kind)) {
            add_line(overview, wg_summary_figure_line(summary, kind));
        }
    }
}

void wg_add_figure_details(struct wg_overview *overview, const struct wg_report *report,
                           uint32_t most_scenarios) {
    uint32_t scenarios = 0;
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        scenarios++;
    }
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        struct wg_summary summary = wg_summary_of(&report->runs[i], wg_table_part(report, i));
        wg_overview_set_section(overview, "Figures of %s", summary.scenario);
        if (scenarios > most_scenarios) {
            add_exceptions(overview, &summary);
        } else if (summary.largest != NULL || summary.uncounted_runs > 0) {
            add_scenario(overview, &summary);
        }
        wg_summary_done(&summary);
    }
}

static void add_export(struct wg_overview *overview, const struct wg_run_result *run,
                       uint32_t index) {
    const struct wg_result_export *export = &run->exports[index];
    struct wg_figures figures = wg_export_figures(run, index);
    struct text line = {0};
    char ratio[40];
    wg_format_ratio(wg_export_ratio(export), ratio, sizeof ratio);
    text_format(&line,
                "exporter %s, partition %u: %" PRIu64 " accepted, %" PRIu64 " delivered, %" PRIu64
                " again (%s of deliveries) in %s, longest %" PRIu64,
                export->exporter, export->partition, export->accepted, export->delivered,
                export->duplicates, ratio, wg_counted(export->bursts, "burst").text,
                export->longest_burst);
    for (uint32_t cause = 0; cause < WG_CAUSE_COUNT; cause++) {
        if (export->causes[cause] > 0 && wg_cause_name(cause) != NULL) {
            text_format(&line, ", %s %" PRIu64, wg_cause_name(cause), export->causes[cause]);
        }
    }
    if (export->sink == WG_SINK_TOLD) {
        text_format(&line, ", %" PRIu64 " stored, %" PRIu64 " of them duplicates", export->stored,
                    export->stored_again);
    }
    text_add(&line,
             export->sink == WG_SINK_COMPARED ? ", state compared with a reference run" : "");
    for (uint32_t kind = WG_FIGURE_STORED_TWICE; kind < WG_FIGURE_KINDS; kind++) {
        if (wg_figure_is_shown(&figures, kind)) {
            text_format(&line, "; %s: %s", wg_figure_label(kind),
                        wg_figure_phrase(figures.of[kind]).text);
        }
    }
    wg_overview_add_detail(overview, "%s%s", text_terminate(&line),
                           export->sink == WG_SINK_UNSEEN ? ", " WG_SINK_NOT_SEEN : "");
    text_free(&line);
}

static struct wg_phrase replica_line(const struct wg_result_retention *entry) {
    struct wg_phrase line = wg_phrase(
        "broker %u, partition %u: log %s at most, %s at the end", entry->broker, entry->partition,
        wg_size(entry->log_bytes_peak).text, wg_size(entry->log_bytes_final).text);
    if (entry->lowest_exporter_position != INT64_MAX) {
        wg_phrase_add(&line, ", lowest exporter position %" PRId64,
                      entry->lowest_exporter_position);
    }
    if (entry->held_by != NULL) {
        wg_phrase_add(&line, " (exporter %s)", entry->held_by);
    }
    return line;
}

void wg_add_figure_details_of_run(struct wg_overview *overview, const struct wg_run_result *run) {
    struct wg_summary summary = wg_summary_of(run, 1);
    wg_overview_set_section(overview, "Figures of %s", run->scenario);
    add_scenario(overview, &summary);
    if (run->availability != NULL && run->availability->recovery_count > FAULTS_SHOWN) {
        add_recoveries(overview, run->availability);
    }
    add_other_usage(overview, &summary.usage);
    wg_summary_done(&summary);
    for (uint32_t i = 0; i < run->export_count; i++) {
        add_export(overview, run, i);
    }
    for (uint32_t i = 0; i < run->retention_count; i++) {
        add_line(overview, replica_line(&run->retention[i]));
    }
}
