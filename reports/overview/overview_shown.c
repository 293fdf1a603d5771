/* The parts of a summary with the figures of --show, and with late records. */
#include "reports/overview/overview_parts.h"

#include "reports/compare/series.h"
#include "reports/figures/place.h"
#include "reports/figures/shown_figures.h"
#include "reports/figures/summary.h"
#include "reports/result_parts.h"
#include "reports/verdict/not_checked.h"

#include <string.h>

static struct wg_phrase describe(const struct wg_report *part, const struct wg_series *series) {
    struct wg_phrase spread = wg_spread_phrase(series, series->samples);
    struct wg_worst_place worst =
        wg_worst_place_of(series->figure, part->runs, part->run_count, series->exporter);
    struct wg_phrase place =
        worst.place.exporter == NULL || wg_partition_count(worst.run) > 1
            ? wg_place_phrase(&worst)
            : (struct wg_phrase){""};
    struct wg_phrase text =
        wg_phrase("%s %s", series->label.text, wg_median_phrase(series, series->samples).text);
    if (spread.text[0] != '\0') {
        wg_phrase_add(&text, " (%s%s%s)", spread.text, place.text[0] != '\0' ? "; most in " : "",
                      place.text);
    } else if (place.text[0] != '\0') {
        wg_phrase_add(&text, " (%s)", place.text);
    }
    return text;
}

struct wg_phrase wg_shown_figures_phrase(const struct wg_report *part) {
    struct wg_phrase text = {""};
    if (wg_shown_figure(0) == NULL) {
        return text;
    }
    struct wg_series_set set = wg_series_of(part, 1);
    const char *name;
    for (uint32_t k = 0; (name = wg_shown_figure(k)) != NULL; k++) {
        bool is_known = false;
        for (const struct wg_series *series = set.all; series < set.all + set.count; series++) {
            if (series->figure != NULL && strcmp(series->name, name) == 0) {
                wg_phrase_add(&text, "%s%s", text.text[0] != '\0' ? ", " : "",
                              describe(part, series).text);
                is_known = true;
            }
        }
        if (!is_known) {
            wg_phrase_add(&text, "%s%s unknown", k > 0 ? ", " : "", wg_limit_name(name).text);
        }
    }
    wg_series_done(&set);
    return text;
}

static struct wg_figure highest(const struct wg_report *part, const char *name,
                                const char *exporter) {
    uint64_t most = 0;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        uint64_t own = wg_figure_read(wg_figure_named(name), run, exporter).value;
        most = own > most ? own : most;
    }
    return (struct wg_figure){most, true};
}

struct wg_phrase wg_lateness_phrase(const struct wg_report *part) {
    struct wg_summary summary = wg_summary_of(part->runs, part->run_count);
    const struct wg_backlog *backlog = summary.usage.backlog;
    struct wg_phrase text = {""};
    if (wg_usage_backlog_stands_out(&summary.usage) &&
        wg_slow_clock_of(summary.usage.slowest) == NULL) {
        struct wg_figure late = highest(part, "timeUntilStored", backlog->exporter);
        uint64_t records = highest(part, "backlog", backlog->exporter).value;
        text = wg_phrase("%s was up to %s", backlog->exporter, wg_counted(records, "record").text);
        /* The time leaves out records that were never stored. */
        if (late.value > 0 && highest(part, "missed", backlog->exporter).value == 0 &&
            highest(part, "lost", backlog->exporter).value == 0) {
            wg_phrase_add(&text, " and %s", wg_short_amount(WG_UNIT_NS, late).text);
        }
        wg_phrase_add(&text, " behind");
    }
    wg_summary_done(&summary);
    return text;
}
