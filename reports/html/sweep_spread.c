/* Histograms over seeds, with those that failed at the foot of each bar. */
#include "reports/html/sweep_page.h"

#include "reports/figures/figures.h"
#include "reports/findings/finding.h"
#include "reports/html/availability.h"
#include "reports/html/chart.h"
#include "reports/overview/overview_parts.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <stdlib.h>

#define BINS 30u
#define HEIGHT 90
#define FEWEST_SEEDS 10u

struct measure {
    const char *label, *unit;
    const char *claim; /* of half of the seeds, before the value */
    double (*of)(const struct wg_run_result *run);
};

struct sample {
    double value;
    bool red;
};

static double share_sent_again(const struct wg_run_result *run) {
    uint64_t again = wg_run_figures(run, NULL).of[WG_FIGURE_DELIVERED_AGAIN].value;
    return wg_run_deliveries(run) == 0 ? 0 : 100 * (double)again / (double)wg_run_deliveries(run);
}

static double largest_log(const struct wg_run_result *run) {
    uint64_t most = 0;
    for (uint32_t i = 0; i < run->retention_count; i++) {
        const struct wg_result_retention *log = &run->retention[i];
        uint64_t bytes = log->peak.known ? log->peak.used_bytes : log->log_bytes_peak;
        most = bytes > most ? bytes : most;
    }
    return (double)most / (1 << 20);
}

static double longest_delay(const struct wg_run_result *run) {
    int64_t most = 0;
    for (uint32_t i = 0; i < run->latency_count; i++) {
        most = run->latencies[i].max_ns > most ? run->latencies[i].max_ns : most;
    }
    return (double)most / 1e9;
}

/* Negative if it is unknown. */
static double processing_recovery(const struct wg_run_result *run) {
    struct wg_figure time = wg_figure_read(wg_figure_named("processingRecovery"), run, NULL);
    return time.known ? (double)time.value / 1e9 : -1;
}

static const struct measure measures[] = {
    {"Recovery", "s", "processing recovered from each fault within", processing_recovery},
    {"Delivered again", "%", "duplicates per delivery were at most", share_sent_again},
    {"Largest log", "MiB", "no log used more than", largest_log},
    {"Longest delay", "s", "no record that arrived took longer than", longest_delay}};

static bool is_less(const void *a, const void *b) {
    return ((const struct sample *)a)->value < ((const struct sample *)b)->value;
}

static struct wg_phrase rounded(double value) {
    return wg_phrase(value >= 100 ? "%.0f" : "%.3g", value);
}

static void put_bin(const uint32_t seeds[2], double from, double to, uint32_t tallest, FILE *out) {
    struct wg_phrase tip = wg_phrase("%u passed, %u failed", seeds[0], seeds[1]);
    double y = HEIGHT;
    for (int red = 1; red >= 0; red--) {
        double height = (HEIGHT - 6.0) * seeds[red] / tallest;
        if (seeds[red] > 0) {
            height = height > 3 ? height : 3;
            wg_chart_bar(out, red ? "bad" : "idle", from, to - 0.5, y - height, height, tip.text);
            y -= height + 1;
        }
    }
}

static void put_histogram(const struct measure *measure, const struct sample *sorted,
                          uint32_t count, FILE *out) {
    double most = sorted[count - 1].value, step = wg_chart_step(most, BINS);
    uint32_t seeds[BINS + 1][2] = {{0}}, bins = (uint32_t)(most / step) + 1, tallest = 1;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t *bin = seeds[(uint32_t)(sorted[i].value / step)];
        bin[sorted[i].red]++;
        tallest = bin[0] + bin[1] > tallest ? bin[0] + bin[1] : tallest;
    }
    wg_html(out, "<h3>In half of the seeds %s %s %s; in the worst, %s %s.</h3>\n", measure->claim,
            rounded(sorted[(count - 1) / 2].value).text, measure->unit, rounded(most).text,
            measure->unit);
    wg_chart_row(out, measure->label,
                 wg_phrase("tallest: %s", wg_counted(tallest, "seed").text).text, HEIGHT,
                 "distribution over the seeds");
    for (uint32_t i = 0; i < bins; i++) {
        put_bin(seeds[i], 100.0 * i / bins, 100.0 * (i + 1) / bins, tallest, out);
    }
    wg_chart_base(out, HEIGHT + 1);
    wg_chart_row_end(out);
    wg_chart_axis(out, measure->unit);
    for (uint32_t i = 0; i <= bins; i += 5) {
        wg_chart_tick(out, 100.0 * i / bins, true, rounded(i * step).text);
    }
    wg_chart_row_end(out);
}

static void put_histograms(struct wg_runs runs, FILE *out) {
    struct sample *samples = sim_must(calloc(runs.count + 1, sizeof *samples));
    for (size_t m = 0, shown = 0; m < sizeof measures / sizeof *measures; m++) {
        uint32_t count = 0, left_out = 0;
        WG_FOR_RUNS(run, runs.all, runs.count) {
            if (run->retention_count > 0 && measures[m].of(run) >= 0) { /* it came to its end */
                samples[count++] = (struct sample){measures[m].of(run), wg_run_is_red(run)};
            } else {
                left_out += run->verdict != WG_SKIPPED;
            }
        }
        sim_sort(samples, count, sizeof *samples, is_less);
        if (count < FEWEST_SEEDS || samples[count - 1].value == 0) {
            continue;
        }
        if (shown++ == 0) {
            fputs("<ul class=\"key\">", out);
            wg_chart_key(out, "idle", "seeds that passed");
            wg_chart_key(out, "bad", "seeds that failed, at the bottom of each bar");
            fputs("</ul>\n", out);
        }
        put_histogram(&measures[m], samples, count, out);
        if (left_out > 0) {
            wg_html(out, "<p><small>This leaves out %s whose value is unknown.</small></p>\n",
                    wg_counted(left_out, "seed").text);
        }
    }
    free(samples);
}

static bool has_spread(struct wg_runs runs) {
    uint32_t finished = 0;
    for (uint32_t i = 0; i < runs.count; i++) {
        finished += runs.all[i].retention_count > 0;
    }
    return finished >= FEWEST_SEEDS;
}

static bool differs(struct wg_runs runs) {
    struct wg_availability_summary summary = wg_availability_summary_of(runs.all, runs.count);
    return has_spread(runs) || (summary.is_eventful && summary.only == NULL);
}

static void put_one_of_several(struct wg_runs runs, FILE *out) {
    struct wg_availability_summary summary = wg_availability_summary_of(runs.all, runs.count);
    wg_html(out, "<h2>How the seeds of %s differ</h2>\n", runs.all->scenario);
    wg_put_availability_table(&summary, out);
    put_histograms(runs, out);
}

/* Then the summary gives their range. */
static bool duplicates_vary(struct wg_runs runs) {
    struct wg_report part = {.runs = runs.all, .run_count = runs.count};
    struct wg_range again = wg_records_range(&part, WG_FIGURE_DELIVERED_AGAIN, NULL);
    return again.least < again.most && !wg_scenarios_vary(&part);
}

void wg_sweep_spread(const struct wg_page *page, uint32_t scenarios, FILE *out) {
    struct wg_runs runs = page->runs;
    uint32_t shown = 0;
    for (uint32_t i = 0; i < runs.count;) {
        struct wg_runs own = wg_runs_of(runs, runs.all[i].scenario);
        i += own.count;
        if (!(scenarios == 1 ? has_spread(own) : differs(own))) {
            continue;
        }
        if (shown++ == 0) {
            wg_html_fold_or_open(out, "How the seeds differ",
                                 scenarios == 1 && duplicates_vary(own));
        }
        if (ftell(out) > WG_PAGE_ROOM) {
            char *command = wg_page_command(page, own.all->scenario, NULL);
            wg_html(out,
                    "<p class=\"soft\">For the distributions of the other scenarios, run a command "
                    "such as <code>%s</code>%s.</p>\n",
                    command, wg_page_command_place(page));
            free(command);
            break;
        }
        if (scenarios == 1) {
            put_histograms(own, out);
        } else {
            put_one_of_several(own, out);
        }
    }
    if (shown > 0) {
        wg_html_fold_end(out);
    }
}
