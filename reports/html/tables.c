/* For looking up. Long texts go below their row: in a column they would be squeezed on a phone. */
#include "reports/html/tables.h"

#include "reports/findings/advice.h"
#include "reports/fields.h"
#include "reports/findings/finding.h"
#include "reports/html/availability.h"
#include "reports/html/html.h"
#include "reports/html/kinds.h"
#include "reports/html/usage.h"
#include "reports/result_parts.h"
#include "reports/verdict/not_checked.h"
#include "reports/verdict/steps.h"
#include "reports/wording.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"
#include "sim/base/text.h"

#include <stdlib.h>

#define ROWS_SHOWN 24u

static uint32_t beyond_shown(uint32_t rows) {
    return rows > ROWS_SHOWN ? rows - ROWS_SHOWN : 0;
}

void wg_put_not_checked(const struct wg_run_result *runs, uint32_t count, FILE *out) {
    struct wg_overview all = {0};
    wg_add_step_details(&all, runs, count);
    wg_add_not_checked_details(&all, runs, count);
    wg_add_excused_details(&all, runs, count, ROWS_SHOWN, NULL);
    for (uint32_t i = 0; i < all.detail_count; i++) {
        if (wg_overview_begins_section(&all, i)) {
            wg_html_fold(out, all.details[i].section);
            fputs("<ul class=\"notes\">\n", out);
        }
        if (ftell(out) < WG_PAGE_ROOM) {
            wg_html(out, "<li>%-s</li>\n", wg_sentence(all.details[i].text).text);
        }
        if (i + 1 == all.detail_count || wg_overview_begins_section(&all, i + 1)) {
            fputs("</ul>\n", out);
            wg_html_fold_end(out);
        }
    }
    wg_overview_done(&all);
}

/* The exporter whose slowest records took longest, or NULL. */
static const struct wg_exporter_sum *slowest_of(const struct wg_summary *summary) {
    const struct wg_exporter_sum *slowest = NULL;
    for (uint32_t i = 0; i < summary->exporter_count; i++) {
        const struct wg_exporter_sum *sum = &summary->exporters[i];
        if (sum->latency.count > 0 &&
            (slowest == NULL ||
             wg_latency_quantile(&sum->latency, 99) > wg_latency_quantile(&slowest->latency, 99))) {
            slowest = sum;
        }
    }
    return slowest;
}

struct wg_phrase wg_figure_range(const struct wg_summary *summary, enum wg_figure_kind kind) {
    if (!summary->figures.of[kind].known) {
        return wg_figure_phrase((struct wg_figure){summary->most[kind], false});
    }
    struct wg_phrase range = wg_count(summary->least[kind]);
    if (summary->most[kind] > summary->least[kind]) {
        wg_phrase_add(&range, " to %s", wg_count(summary->most[kind]).text);
    }
    return range;
}

/* Those that are 0 are left out: the summary says if nothing was lost. */
static void put_record_figure(const struct wg_summary *summary, enum wg_figure_kind kind,
                              FILE *out) {
    struct wg_figure figure = summary->figures.of[kind];
    if (!wg_figure_is_shown(&summary->figures, kind) || (figure.known && figure.value == 0)) {
        return;
    }
    struct wg_phrase value = wg_figure_phrase(figure), detail = {""};
    if (summary->runs > 1 && figure.known) {
        detail = wg_phrase("per run; %s in all %s", value.text,
                           wg_counted(summary->runs, "seed").text);
        value = wg_figure_range(summary, kind);
    } else if (summary->runs > 1 && figure.value > 0) {
        detail = wg_phrase("in all %s", wg_counted(summary->runs, "seed").text);
    }
    if (summary->exporter_count > 1) {
        wg_phrase_add(&detail, "%s%s", detail.text[0] == '\0' ? "" : ": ",
                      wg_summary_by_exporter(summary, kind).text);
    } else if (summary->runs == 1 && summary->exporter_count == 1 && figure.known) {
        detail = wg_phrase("of %s to export",
                           wg_counted(summary->exporters->accepted, "record").text);
    }
    wg_html_figure(out, wg_sentence(wg_figure_label(kind)).text, value.text, detail.text);
}

static void put_log_figure(const struct wg_result_retention *log, int64_t disk_bytes, FILE *out) {
    struct wg_phrase detail = wg_phrase("on broker %u", log->broker);
    if (log->peak.known) {
        detail = wg_phrase("%s used, %s", wg_size(log->peak.used_bytes).text,
                           wg_holder_phrase(&log->peak).text);
    }
    if (disk_bytes > 0) {
        wg_phrase_add(&detail, "; a disk has %s", wg_size((uint64_t)disk_bytes).text);
    }
    wg_html_figure(out, "Largest log", wg_size(log->log_bytes_peak).text, detail.text);
}

void wg_put_figures(const struct wg_summary *summary, int64_t disk_bytes, FILE *out) {
    const struct wg_result_retention *log = summary->largest;
    const struct wg_exporter_sum *slowest = slowest_of(summary);
    if (log == NULL && summary->uncounted_runs == 0) {
        return;
    }
    fputs("<dl class=\"figures\">\n", out);
    bool has_records = summary->exporter_count > 0 || summary->uncounted_runs > 0;
    for (uint32_t kind = 0; has_records && kind < WG_FIGURE_KINDS; kind++) {
        put_record_figure(summary, kind, out);
    }
    wg_put_availability_figures(&summary->availability, out);
    if (log != NULL) {
        put_log_figure(log, disk_bytes, out);
    }
    if (slowest != NULL) {
        struct wg_phrase detail =
            wg_phrase("for 99%% of records at %s; median %s", slowest->id,
                      wg_span(wg_latency_quantile(&slowest->latency, 50)).text);
        wg_html_figure(out, slowest->unseen ? "Time until acknowledged" : "Time until stored",
                       wg_span(wg_latency_quantile(&slowest->latency, 99)).text, detail.text);
    }
    wg_put_usage_figures(&summary->usage, out);
    fputs("</dl>\n", out);
}

/* --- duplicates, delays, logs ----------------------------------------------------------------- */

struct bursts {
    uint64_t count, records, bound, beyond;
};

/* `exporter` NULL: of all exporters and causes. */
static struct bursts sum_bursts(const json_t *list, const char *exporter, const char *cause) {
    struct bursts sum = {0};
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *burst = json_array_get(list, i);
        if (exporter == NULL ||
            (wg_field_is(burst, "exporter", exporter) && wg_field_is(burst, "cause", cause))) {
            sum.count++;
            sum.records += (uint64_t)wg_int_field(burst, "count");
            sum.bound += (uint64_t)wg_int_field(burst, "bound");
            sum.beyond += wg_int_field(burst, "count") > wg_int_field(burst, "bound");
        }
    }
    return sum;
}

void wg_put_repeats(const struct wg_summary *summary, const json_t *bursts, FILE *out) {
    struct bursts all = sum_bursts(bursts, NULL, NULL);
    uint64_t again = summary->figures.of[WG_FIGURE_DELIVERED_AGAIN].value;
    bool complete = all.records == again;
    if (again == 0) {
        return;
    }
    if (complete) {
        wg_html(out,
                "<h2>%s</h2>\n<p class=\"soft\">After a restart or failover, the records between "
                "an exporter's stored position and the last record it received may be delivered "
                "again.</p>\n",
                all.beyond == 0 ? "Every burst of duplicates is within its bound"
                                : "Not every burst of duplicates is within its bound");
    } else {
        wg_html(out, "<h2>Delivered again%s: %s</h2>\n",
                summary->runs > 1 ? ", summed over all seeds" : "",
                wg_causes_phrase(summary->causes).text);
    }
    struct wg_html_table table = wg_html_table(
        out, complete ? "Exporter|Cause|>Delivered again|>Per delivery|>Bursts|>At most"
                      : "Exporter|Cause|>Delivered again|>Per delivery");
    uint32_t rows = 0;
    for (uint32_t i = 0; i < summary->exporter_count * WG_CAUSE_COUNT; i++) {
        const struct wg_exporter_sum *sum = &summary->exporters[i / WG_CAUSE_COUNT];
        uint32_t cause = i % WG_CAUSE_COUNT;
        if (sum->causes[cause] == 0 || rows++ >= ROWS_SHOWN) {
            continue;
        }
        struct bursts own = sum_bursts(bursts, sum->id, wg_cause_name(cause));
        double share = (double)wg_per_million(sum->causes[cause], sum->ratios.deliveries) / 1e4;
        struct wg_phrase cells[] = {wg_phrase("%s", sum->id),     wg_cause_phrase(cause),
                                    wg_count(sum->causes[cause]), wg_phrase("%.2f %%", share),
                                    wg_count(own.count),          wg_count(own.bound)};
        wg_html_row(&table, cells, NULL);
    }
    wg_html_table_end(&table, beyond_shown(rows));
}

void wg_put_latencies(const struct wg_summary *summary, FILE *out) {
    const struct wg_exporter_sum *slowest = slowest_of(summary);
    if (slowest == NULL) {
        return;
    }
    wg_html(out, "<h2>99 %% of the records that arrived did so within %s of their commit</h2>\n",
            wg_span(wg_latency_quantile(&slowest->latency, 99)).text);
    struct wg_html_table table = wg_html_table(out, "Exporter|>Records|>Median|>p99|>Longest");
    for (uint32_t i = 0; i < summary->exporter_count && i < ROWS_SHOWN; i++) {
        const struct wg_exporter_sum *sum = &summary->exporters[i];
        struct wg_phrase cells[5] = {wg_phrase("%s", sum->id), wg_count(sum->latency.count)};
        if (sum->latency.count > 0) {
            cells[2] = wg_span(wg_latency_quantile(&sum->latency, 50));
            cells[3] = wg_span(wg_latency_quantile(&sum->latency, 99));
            cells[4] = wg_span(sum->latency.max_ns);
        }
        wg_html_row(&table, cells,
                    sum->unseen ? "Measured to the acknowledgement, because the exporter uses "
                                  "external storage." : NULL);
    }
    wg_html_table_end(&table, beyond_shown(summary->exporter_count));
}

static bool is_larger(const void *a, const void *b) {
    return ((const struct wg_result_retention *)a)->log_bytes_peak >
           ((const struct wg_result_retention *)b)->log_bytes_peak;
}

void wg_put_replicas(const struct wg_run_result *run, FILE *out) {
    if (run->retention_count == 0) {
        return;
    }
    struct wg_result_retention *logs = sim_must_alloc(run->retention_count * sizeof *logs);
    memcpy(logs, run->retention, run->retention_count * sizeof *logs);
    sim_sort(logs, run->retention_count, sizeof *logs, is_larger);
    wg_html(out, "<h2>At the end of the run, no log was larger than %s</h2>\n",
            wg_size(run->log_bytes_final).text);
    struct wg_html_table table =
        wg_html_table(out, logs->peak.known ? "Replica|>Final|>Peak|>Used at peak|>At|Cause"
                                            : "Replica|>Final|>Peak");
    for (uint32_t i = 0; i < run->retention_count && i < ROWS_SHOWN; i++) {
        const struct wg_result_retention *log = &logs[i];
        struct wg_phrase cells[] = {
            wg_phrase("Broker %u, partition %u", log->broker, log->partition),
            wg_size(log->log_bytes_final),
            wg_size(log->log_bytes_peak),
            wg_size(log->peak.used_bytes),
            wg_clock(log->peak.at_ns),
            wg_holder_phrase(&log->peak)};
        wg_html_row(&table, cells, NULL);
    }
    wg_html_table_end(&table, beyond_shown(run->retention_count));
    free(logs);
}

void wg_put_services(const struct wg_run_result *runs, uint32_t count, FILE *out) {
    static const char prefix[] = "service.";
    json_t *most = json_object();
    WG_FOR_RUNS(run, runs, count) {
        for (uint32_t i = 0; i < run->counter_count; i++) {
            const struct wg_result_counter *counter = &run->counters[i];
            if (strncmp(counter->name, prefix, sizeof prefix - 1) == 0 &&
                (int64_t)counter->value > wg_int_field(most, counter->name)) {
                json_object_set_new(most, counter->name, json_integer((json_int_t)counter->value));
            }
        }
    }
    if (json_object_size(most) > 0) {
        fputs("<h2>Service metrics</h2>\n", out);
        struct wg_html_table table = wg_html_table(
            out, count == 1 ? "Service and metric|>Value" : "Service and metric|>Maximum per seed");
        for (void *at = json_object_iter(most); at != NULL; at = json_object_iter_next(most, at)) {
            struct wg_phrase cells[] = {
                wg_phrase("%s", json_object_iter_key(at) + sizeof prefix - 1),
                wg_number(wg_int_of(json_object_iter_value(at)))};
            wg_html_row(&table, cells, NULL);
        }
        wg_html_table_end(&table, 0);
    }
    json_decref(most);
}

/* --- what judges and exporters said ----------------------------------------------------------- */

/* How often the rule of this violation was broken with the same blame and weight; 0 unless it is
 * the first time. */
static uint64_t times_of(const struct wg_run_result *run, uint32_t first) {
    const struct wg_result_violation *own = &run->violations[first];
    uint64_t times = 0;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *other = &run->violations[i];
        bool same = strcmp(own->invariant, other->invariant) == 0 &&
                    wg_violation_counts(own) == wg_violation_counts(other) &&
                    strcmp(wg_blame_phrase(own).text, wg_blame_phrase(other).text) == 0;
        if (same && i < first) {
            return 0;
        }
        times += same ? wg_violation_times(other) : 0;
    }
    return times;
}

void wg_put_violations(const struct wg_run_result *run, FILE *out) {
    if (run->violation_count == 0) {
        return;
    }
    fputs("<h2>Violations</h2>\n", out);
    struct wg_html_table table = wg_html_table(out, "Invariant|Blame|>Times|>First at");
    uint32_t rows = 0;
    for (uint32_t i = 0; i < run->violation_count; i++) {
        const struct wg_result_violation *v = &run->violations[i];
        uint64_t times = times_of(run, i);
        if (times == 0 || rows++ >= ROWS_SHOWN) {
            continue;
        }
        struct wg_phrase cells[] = {wg_sentence(wg_rule_phrase(v->invariant).text),
                                    wg_blame_phrase(v), wg_count(times), wg_clock(v->at_ns)};
        if (v->expected) {
            wg_phrase_add(&cells[0], " (expected)");
        } else if (v->tolerated != NULL) {
            wg_phrase_add(&cells[0], " (tolerated: %s)", v->tolerated);
        }
        struct text note = {0};
        text_format(&note, "%s: %s", v->invariant, v->message == NULL ? "" : v->message);
        if (wg_violation_counts(v) && wg_finding_advice(run, v)[0] != '\0') {
            text_format(&note, ". Next step: %s", wg_finding_advice(run, v));
        }
        wg_html_row(&table, cells, text_terminate(&note));
        text_free(&note);
    }
    wg_html_table_end(&table, beyond_shown(rows));
}

void wg_put_logs(const struct wg_run_result *run, FILE *out) {
    if (run->log_count == 0) {
        return;
    }
    fputs("<h2>Exporter logs</h2>\n", out);
    struct wg_html_table table = wg_html_table(out, "Exporter|Level|>Times|>First at|>Last at");
    for (uint32_t i = beyond_shown(run->log_count); i < run->log_count; i++) {
        const struct wg_result_log *log = &run->logs[i];
        struct wg_phrase cells[] = {wg_phrase("%s on broker %u", log->exporter, log->broker),
                                    wg_phrase("%s", log->level), wg_count(log->times),
                                    wg_clock(log->first_ns), wg_clock(log->at_ns)};
        if (log->partition != 0) {
            wg_phrase_add(&cells[0], ", partition %u", log->partition);
        }
        wg_html_row(&table, cells, log->text);
    }
    wg_html_table_end(&table, beyond_shown(run->log_count) + run->logs_dropped);
}
