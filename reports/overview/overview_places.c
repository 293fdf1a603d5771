/* The parts of a summary that say in which partition, exporter and seed a figure was worst. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/figures.h"
#include "reports/figures/place.h"
#include "reports/figures/usage.h"
#include "reports/result_parts.h"

#include <inttypes.h>
#include <string.h>

#define PLACES_LISTED 3u
#define RANK 25 /* on the scale of overview_figures.c */

static const struct wg_named_figure *figure_of_kind(enum wg_figure_kind kind) {
    return wg_figure_named(wg_record_figure_name(kind));
}

/* The partition and the exporter that have the whole count in every run; each may be missing. */
static struct wg_place only_place(const struct wg_report *part,
                                  const struct wg_named_figure *figure) {
    struct wg_place only = wg_worst_place_of(figure, part->runs, part->run_count, NULL).place;
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        struct wg_worst_place own = wg_worst_place_of(figure, run, 1, NULL);
        if (own.place.exporter == NULL) {
            continue;
        }
        if (own.has_other_partitions || own.place.partition != only.partition) {
            only.partition = 0;
        }
        if (only.exporter != NULL &&
            (own.has_other_exporters || strcmp(own.place.exporter, only.exporter) != 0)) {
            only.exporter = NULL;
        }
    }
    return only;
}

struct wg_phrase wg_only_place(const struct wg_report *part, enum wg_figure_kind kind) {
    const struct wg_run_result *run = wg_first_completed(part);
    struct wg_place only = only_place(part, figure_of_kind(kind));
    struct wg_phrase text = {""};
    if (only.exporter != NULL && wg_has_several_exporters(run)) {
        wg_phrase_add(&text, " for %s", only.exporter);
    }
    if (only.partition != 0 && wg_partition_count(run) > 1) {
        wg_phrase_add(&text, " in partition %u", only.partition);
    }
    return text;
}

bool wg_counts_several_exporters(const struct wg_report *part) {
    for (enum wg_figure_kind kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        bool is_in_headline =
            kind != WG_FIGURE_DELIVERED_AGAIN || wg_first_completed(part)->question != NULL;
        if (is_in_headline && wg_records_range(part, kind, NULL).most > 0 &&
            only_place(part, figure_of_kind(kind)).exporter == NULL) {
            return wg_has_several_exporters(wg_first_completed(part));
        }
    }
    return false;
}

/* Empty if the place is obvious, or if others have as much. */
static struct wg_phrase describe(const struct wg_worst_place *worst) {
    struct wg_worst_place own = *worst;
    own.place.partition = wg_partition_count(worst->run) > 1 ? own.place.partition : 0;
    own.partitions_tie = own.partitions_tie || own.place.partition == 0;
    bool has_brokers = worst->run->usage != NULL && worst->run->usage->broker_count > 1;
    own.place.broker = has_brokers ? own.place.broker : -1;
    struct wg_phrase place = wg_place_phrase(&own), text = {""};
    if (own.place.exporter != NULL && !own.exporters_tie && wg_has_several_exporters(own.run)) {
        text = wg_phrase(" for %s", own.place.exporter);
    }
    if (place.text[0] != '\0') {
        wg_phrase_add(&text, " %s %s", own.partitions_tie ? "on" : "in", place.text);
    }
    return text;
}

/* A count of records is that of one exporter, whereas the headline adds them up. */
static struct wg_phrase for_each(const struct wg_named_figure *figure,
                                 const struct wg_worst_place *worst) {
    const struct wg_run_result *run = worst->run;
    uint32_t count = 0;
    for (uint32_t i = 0; worst->exporters_tie && i < run->latency_count; i++) {
        struct wg_place place = {worst->place.partition, -1, run->latencies[i].exporter};
        count += wg_figure_at(figure, run, place).value == worst->value.value;
    }
    return count < 2                     ? (struct wg_phrase){""}
           : count == run->latency_count ? wg_phrase(" for each exporter")
                                         : wg_phrase(" for each of %u exporters", count);
}

static bool is_broken(const struct wg_report *part, const char *name) {
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        for (uint32_t i = 0; i < run->limit_count; i++) {
            const struct wg_limit *own = &run->limits[i];
            if (own->value.value > own->max && strcmp(own->name, name) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the summary has that figure, without saying all about its place. */
static bool needs_place(const struct wg_overview *overview, const struct wg_report *part,
                        const struct wg_named_figure *figure, struct wg_phrase place) {
    for (enum wg_figure_kind kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        if (figure == figure_of_kind(kind)) {
            bool has_twice = wg_records_range(part, WG_FIGURE_STORED_TWICE, NULL).most > 0;
            bool is_in_answer = overview->answer != NULL &&
                                strstr(overview->answer, wg_figure_label(kind)) != NULL &&
                                strcmp(wg_only_place(part, kind).text, place.text) == 0;
            return !is_in_answer && wg_records_range(part, kind, NULL).most > 0 &&
                   (kind != WG_FIGURE_DELIVERED_AGAIN || !has_twice);
        }
    }
    if (strcmp(figure->name, "backlog") == 0 && strstr(place.text, " in partition") != NULL &&
        wg_lateness_phrase(part).text[0] != '\0') {
        return true;
    }
    return is_broken(part, wg_limit_name(figure->name).text) &&
           strcmp(figure->name, "timeWithoutLeader") != 0; /* it has a row of its own */
}

void wg_add_places(struct wg_overview *overview, const struct wg_report *part) {
    struct wg_phrase text = {""};
    uint32_t listed = 0;
    for (uint32_t i = 0; i < wg_named_figure_count && !wg_scenarios_vary(part); i++) {
        const struct wg_named_figure *figure = &wg_named_figures[i];
        if (!wg_figure_has_places(figure)) {
            continue;
        }
        struct wg_worst_place worst = wg_worst_place_of(figure, part->runs, part->run_count, NULL);
        struct wg_phrase place = worst.value.value > 0 ? describe(&worst) : (struct wg_phrase){""};
        if (place.text[0] == '\0' || !needs_place(overview, part, figure, place) ||
            listed++ >= PLACES_LISTED) {
            continue;
        }
        wg_phrase_add(&text, "%s%s: %s%s%s", listed > 1 ? "; " : "",
                      wg_limit_name(figure->name).text,
                      wg_short_amount(figure->unit, worst.value).text,
                      for_each(figure, &worst).text, place.text);
        if (part->run_count > 1) {
            wg_phrase_add(&text, " (seed %" PRIu64 ")", worst.run->seed);
        }
    }
    if (listed > 0) {
        wg_overview_add(overview, WG_ROW_FIGURE, "worst", "%s", text.text)->priority += RANK;
    }
}
