/* Adds up runs by exporter, and gives the sums as JSON and in phrases. */
#include "reports/figures/summary.h"

#include "reports/figures/incident_causes.h"
#include "reports/result_json.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define EXPORTERS_NAMED 6u
#define VERSION_COUNTER "bpmn.zeebe."
#define RESTORE_REQUEST "waggle restore"

static struct wg_exporter_sum *exporter_of(struct wg_summary *summary, const char *id) {
    uint32_t i = 0;
    while (i < summary->exporter_count && strcmp(summary->exporters[i].id, id) != 0) {
        i++;
    }
    if (i == summary->exporter_count) {
        struct wg_exporter_sum *grown =
            sim_must_realloc(summary->exporters, (i + 1) * sizeof *grown);
        grown[summary->exporter_count++] =
            (struct wg_exporter_sum){.id = id, .figures = wg_figures_zero()};
        summary->exporters = grown;
    }
    return &summary->exporters[i];
}

static void add_export(struct wg_summary *summary, const struct wg_run_result *run, uint32_t i) {
    const struct wg_result_export *export = &run->exports[i];
    struct wg_figures figures = wg_export_figures(run, i);
    struct wg_exporter_sum *sum = exporter_of(summary, export->exporter);
    sum->accepted += export->accepted;
    wg_figures_add(&sum->figures, &figures);
    wg_duplicate_ratios_add(&sum->ratios, run, i);
    sum->lost_acknowledged += export->lost.acknowledged;
    sum->unseen = sum->unseen || export->sink != WG_SINK_SIMULATED;
    for (uint32_t cause = 0; cause < WG_CAUSE_COUNT; cause++) {
        sum->causes[cause] += export->causes[cause];
        summary->causes[cause] += export->causes[cause];
    }
}

bool wg_log_is_larger(const struct wg_result_retention *a, const struct wg_result_retention *b) {
    return b == NULL || a->log_bytes_peak > b->log_bytes_peak ||
           (a->log_bytes_peak == b->log_bytes_peak && a->peak.used_bytes > b->peak.used_bytes);
}

static const struct wg_result_answer *refused_restore(const struct wg_run_result *run) {
    for (uint32_t i = 0; i < run->answer_count; i++) {
        const struct wg_result_answer *answer = &run->answers[i];
        if (answer->status >= 400 && answer->request != NULL && answer->body != NULL &&
            strncmp(answer->request, RESTORE_REQUEST, sizeof RESTORE_REQUEST - 1) == 0) {
            return answer;
        }
    }
    return NULL;
}

static void add_instances(struct wg_instance_sum *sum, const struct wg_result_counter *counter) {
    const char *name = counter->name;
    if (strncmp(name, VERSION_COUNTER, sizeof VERSION_COUNTER - 1) == 0) {
        sum->version = name + sizeof VERSION_COUNTER - 1;
    }
    sum->completed += strcmp(name, "bpmn.completed") == 0 ? counter->value : 0;
    sum->terminated += strcmp(name, "bpmn.terminated") == 0 ? counter->value : 0;
    sum->open += strcmp(name, "bpmn.open") == 0 ? counter->value : 0;
    sum->open_incidents += strcmp(name, "bpmn.openIncidents") == 0 ? counter->value : 0;
}

static void add_run(struct wg_summary *summary, const struct wg_run_result *run) {
    if (run->verdict != WG_SKIPPED) {
        struct wg_figures figures = wg_run_figures(run, NULL);
        wg_figures_add(&summary->figures, &figures);
        for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
            uint64_t value = figures.of[kind].value;
            bool is_least = summary->runs == 0 || value < summary->least[kind];
            summary->least[kind] = is_least ? value : summary->least[kind];
            summary->most[kind] = value > summary->most[kind] ? value : summary->most[kind];
        }
        summary->runs++;
        summary->uncounted_runs += !wg_run_has_counts(run);
    }
    for (uint32_t i = 0; i < run->export_count; i++) {
        add_export(summary, run, i);
    }
    for (uint32_t i = 0; i < run->counter_count; i++) {
        add_instances(&summary->instances, &run->counters[i]);
    }
    for (uint32_t i = 0; i < run->latency_count; i++) {
        const struct wg_result_latency *latency = &run->latencies[i];
        wg_latency_merge(&exporter_of(summary, latency->exporter)->latency, latency);
    }
    for (uint32_t i = 0; i < run->retention_count; i++) {
        if (wg_log_is_larger(&run->retention[i], summary->largest)) {
            summary->largest = &run->retention[i];
            summary->largest_seed = run->seed;
        }
    }
    if (summary->drawn != NULL) {
        return;
    }
    wg_usage_summary_add(&summary->usage, run);
    wg_growth_summary_add(&summary->growth, run->usage);
    const struct wg_result_answer *refusal = refused_restore(run);
    summary->refused_runs += refusal != NULL;
    if (summary->refusal == NULL && run->step_issue_count == 0) {
        summary->refusal = refusal; /* older results do not have it as a failed step */
    }
}

bool wg_has_drawn_exporters(const struct wg_run_result *run) {
    return run->drawn && strcmp(run->scenario, WG_SWARM_NAME) == 0;
}

struct wg_summary wg_summary_of(const struct wg_run_result *runs, uint32_t count) {
    struct wg_summary summary = {.scenario = count == 0 ? NULL : runs[0].scenario,
                                 .drawn = count > 1 && runs[0].drawn ? runs : NULL,
                                 .exporters_vary = count > 1 && wg_has_drawn_exporters(runs),
                                 .availability = wg_availability_summary_of(runs, count),
                                 .figures = wg_figures_zero()};
    const struct wg_figures unknown = {0};
    WG_FOR_RUNS(run, runs, count) {
        add_run(&summary, run);
    }
    for (uint32_t i = 0; i < summary.exporter_count && summary.uncounted_runs > 0; i++) {
        wg_figures_add(&summary.exporters[i].figures, &unknown);
    }
    if (summary.runs == 0) {
        summary.figures = unknown;
    }
    if (!summary.exporters_vary) {
        summary.instances.incident_causes = wg_incident_causes_phrase(runs, count);
    }
    return summary;
}

void wg_summary_done(struct wg_summary *summary) {
    free(summary->exporters);
    free(summary->growth.sinks);
    *summary = (struct wg_summary){0};
}

/* --- words ------------------------------------------------------------------------------------ */

struct wg_phrase wg_drawn_phrase(const struct wg_run_result *run) {
    return wg_phrase("each seed drew its own %scluster, load, operator actions and faults",
                     wg_has_drawn_exporters(run) ? "exporters, processes, " : "");
}

/* Of many exporters, those with something to report are named first. */
static bool is_named(const struct wg_summary *summary, struct wg_figure figure, uint32_t named) {
    bool is_zero = figure.known && figure.value == 0;
    return !summary->exporters_vary && named < EXPORTERS_NAMED &&
           (summary->exporter_count <= EXPORTERS_NAMED || !is_zero);
}

struct wg_phrase wg_summary_by_exporter(const struct wg_summary *summary,
                                        enum wg_figure_kind kind) {
    struct wg_phrase phrase = {""};
    struct wg_figures others = wg_figures_zero();
    uint32_t named = 0;
    for (uint32_t i = 0; i < summary->exporter_count; i++) {
        const struct wg_exporter_sum *sum = &summary->exporters[i];
        struct wg_figure figure = sum->figures.of[kind];
        if (!is_named(summary, figure, named)) {
            wg_figures_add(&others, &sum->figures);
            continue;
        }
        wg_phrase_add(&phrase, "%s%s %s", named++ == 0 ? "" : ", ", sum->id,
                      wg_figure_phrase(figure).text);
        if (kind == WG_FIGURE_LOST && figure.value > 0) {
            wg_phrase_add(&phrase, " of %s", wg_counted(sum->accepted, "record").text);
        }
        if (kind == WG_FIGURE_STORED_TWICE && figure.known &&
            sum->figures.extra_copies > figure.value) {
            wg_phrase_add(&phrase, " (%s extra copies)", wg_count(sum->figures.extra_copies).text);
        }
    }
    if (named > 0 && named < summary->exporter_count) {
        wg_phrase_add(&phrase, ", others %s", wg_figure_phrase(others.of[kind]).text);
    }
    return named > 0 ? phrase : wg_figure_phrase(summary->figures.of[kind]);
}

struct wg_phrase wg_summary_figure_line(const struct wg_summary *summary,
                                        enum wg_figure_kind kind) {
    struct wg_phrase line =
        wg_phrase("%s: %s", wg_figure_label(kind), wg_summary_by_exporter(summary, kind).text);
    struct wg_phrase causes = wg_causes_phrase(summary->causes);
    if (kind == WG_FIGURE_DELIVERED_AGAIN && causes.text[0] != '\0') {
        wg_phrase_add(&line, "; %s", causes.text);
    }
    return line;
}

static bool is_explained(uint32_t cause) {
    const char *name = wg_cause_name(cause);
    return name != NULL && strcmp(name, "unexplained") != 0;
}

struct wg_phrase wg_cause_phrase(uint32_t cause) {
    return wg_spaced(is_explained(cause) ? wg_cause_name(cause) : "no known cause");
}

struct wg_phrase wg_causes_phrase(const uint64_t causes[WG_CAUSE_COUNT]) {
    struct wg_phrase phrase = {""};
    uint32_t count = 0, told = 0;
    for (uint32_t cause = 0; cause < WG_CAUSE_COUNT; cause++) {
        count += causes[cause] > 0;
    }
    for (uint32_t cause = 0; cause < WG_CAUSE_COUNT; cause++) {
        if (causes[cause] > 0) {
            struct wg_phrase share = count == 1 ? wg_phrase("all") : wg_count(causes[cause]);
            wg_phrase_add(&phrase, "%s%s %s %s", wg_joint(told++, count), share.text,
                          is_explained(cause) ? "due to" : "with", wg_cause_phrase(cause).text);
        }
    }
    return phrase;
}

static uint64_t held_bytes(const struct wg_result_peak *peak) {
    return peak->held_by != NULL ? peak->held_bytes : peak->outdated_bytes + peak->unsaved_bytes;
}

/* An exporter that collects a bulk holds a little all the time: that explains no peak. */
bool wg_peak_is_held(const struct wg_result_peak *peak) {
    return held_bytes(peak) > 0 && held_bytes(peak) >= peak->used_bytes / 10;
}

static struct wg_phrase holder_of(const struct wg_result_peak *peak) {
    if (wg_peak_is_held(peak) && peak->unsaved_bytes > 0) {
        return wg_phrase("held for the next continuous backup");
    }
    if (wg_peak_is_held(peak) && peak->removed) {
        return wg_phrase("held by %s, which was removed from the configuration", peak->held_by);
    }
    if (wg_peak_is_held(peak) && peak->held_by == NULL) {
        return wg_phrase("held by outdated exporter positions on a follower");
    }
    if (wg_peak_is_held(peak)) {
        return wg_phrase("held by %s", peak->paused ? "an exporting pause" : peak->held_by);
    }
    return wg_phrase("%s", peak->backup ? "kept for a backup" : "kept until the next snapshot");
}

struct wg_phrase wg_holder_phrase(const struct wg_result_peak *peak) {
    return wg_peak_is_held(peak)
               ? wg_phrase("up to %s %s", wg_size(held_bytes(peak)).text, holder_of(peak).text)
               : holder_of(peak);
}

struct wg_phrase wg_refusal_phrase(const struct wg_summary *summary) {
    struct wg_phrase phrase = wg_phrase("restore rejected");
    if (summary->runs > 1) {
        wg_phrase_add(&phrase, " in %u of %u runs, in the first", summary->refused_runs,
                      summary->runs);
    }
    wg_phrase_add(&phrase, " at %s: %s", wg_clock(summary->refusal->at_ns).text,
                  summary->refusal->body);
    return phrase;
}

struct wg_phrase wg_largest_log_line(const struct wg_result_retention *log) {
    struct wg_phrase line =
        wg_phrase("largest log: %s (%s used) on broker %u, partition %u, at %s; "
                  "old records were %s",
                  wg_size(log->log_bytes_peak).text, wg_size(log->peak.used_bytes).text,
                  log->broker, log->partition, wg_clock(log->peak.at_ns).text,
                  holder_of(&log->peak).text);
    if (wg_peak_is_held(&log->peak)) {
        wg_phrase_add(&line, " (up to %s%s)", wg_size(held_bytes(&log->peak)).text,
                      held_bytes(&log->peak) < log->peak.used_bytes / 2
                          ? "; the rest were kept until the next snapshot"
                          : "");
    }
    return line;
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *exporter_json(const struct wg_exporter_sum *sum) {
    const struct wg_latency *latency = &sum->latency;
    struct wg_figure lost = sum->figures.of[WG_FIGURE_LOST];
    json_t *object = json_pack(
        "{s:o, s:I, s:I, s:o, s:I, s:o, s:{s:s, s:I, s:I, s:I, s:I}}", "exporter",
        wg_json_text(sum->id), "accepted", (json_int_t)sum->accepted, "delivered",
        (json_int_t)sum->ratios.deliveries, "lost",
        lost.known ? json_integer((json_int_t)lost.value) : json_null(), "duplicates",
        (json_int_t)sum->ratios.again, "causes", wg_causes_to_json(sum->causes), "latency", "until",
        sum->unseen ? "acknowledged" : "stored", "records", (json_int_t)latency->count, "median_ns",
        (json_int_t)wg_latency_quantile(latency, 50), "p99_ns",
        (json_int_t)wg_latency_quantile(latency, 99), "max_ns", (json_int_t)latency->max_ns);
    wg_ratios_to_json(&sum->ratios, object);
    wg_figures_to_json(&sum->figures, object);
    return object;
}

json_t *wg_summary_json(const struct wg_summary *summary) {
    json_t *exporters = json_array();
    for (uint32_t i = 0; i < summary->exporter_count; i++) {
        json_array_append_new(exporters, exporter_json(&summary->exporters[i]));
    }
    json_t *log = NULL;
    if (summary->largest != NULL) {
        log = wg_retention_to_json(summary->largest);
        json_object_set_new(log, "seed", json_integer((json_int_t)summary->largest_seed));
    }
    json_t *object =
        json_pack("{s:o, s:I, s:o, s:o?, s:I}", "scenario", wg_json_text(summary->scenario), "runs",
                  (json_int_t)summary->runs, "exporters", exporters, "largest_log", log,
                  "runs_with_refused_restore", (json_int_t)summary->refused_runs);
    wg_figures_to_json(&summary->figures, object);
    json_t *availability = wg_availability_summary_json(&summary->availability);
    if (availability != NULL) {
        json_object_set_new(object, "availability", availability);
    }
    if (summary->usage.largest != NULL) {
        json_t *usage = wg_usage_summary_json(&summary->usage);
        json_object_set_new(usage, "sinks",
                            wg_sinks_to_json(summary->growth.sinks, summary->growth.count));
        json_object_set_new(object, "usage", usage);
    }
    return object;
}
