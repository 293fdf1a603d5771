/* Splits figures into the shares of partitions, brokers and exporters, and finds the largest. */
#include "reports/figures/place.h"

#include "reports/figures/availability.h"
#include "reports/figures/figures.h"
#include "reports/figures/usage.h"
#include "reports/findings/finding.h"
#include "reports/result_json.h"
#include "reports/result_parts.h"
#include "reports/verdict/limits.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define PARTITIONS_RANKED 256u /* only these have curves */

static const struct wg_place nowhere = {0, -1, NULL};

/* --- shares ----------------------------------------------------------------------------------- */

struct share {
    struct wg_place place;
    struct wg_figure value;
};

/* Sets share `i` of the figure; false after the last one. */
typedef bool splitter(const struct wg_named_figure *figure, const struct wg_run_result *run,
                      uint32_t i, struct share *ret);

static bool is_named(const struct wg_named_figure *figure, const char *name) {
    return strcmp(figure->name, name) == 0;
}

static bool split_records(const struct wg_named_figure *figure, const struct wg_run_result *run,
                          uint32_t i, struct share *ret) {
    if (i < run->export_count) {
        *ret = (struct share){{run->exports[i].partition, -1, run->exports[i].exporter},
                              wg_export_figures(run, i).of[figure->which]};
    }
    return i < run->export_count;
}

static bool split_leaders(const struct wg_named_figure *figure, const struct wg_run_result *run,
                          uint32_t i, struct share *ret) {
    (void)figure;
    if (run->availability == NULL || i >= run->availability->partition_count) {
        return false;
    }
    *ret = (struct share){{i + 1, -1, NULL}, wg_time_figure(run->availability->leaderless_ns[i])};
    return true;
}

static bool split_logs(const struct wg_named_figure *figure, const struct wg_run_result *run,
                       uint32_t i, struct share *ret) {
    if (i >= run->retention_count) {
        return false;
    }
    const struct wg_result_retention *log = &run->retention[i];
    uint64_t bytes = is_named(figure, "logPeak") ? log->log_bytes_peak : log->log_bytes_final;
    *ret = (struct share){{log->partition, (int32_t)log->broker, NULL}, {bytes, true}};
    return true;
}

static bool split_brokers(const struct wg_named_figure *figure, const struct wg_run_result *run,
                          uint32_t i, struct share *ret) {
    if (run->usage == NULL || i >= run->usage->broker_count) {
        return false;
    }
    const struct wg_broker_usage *own = &run->usage->brokers[i];
    uint64_t value = is_named(figure, "diskPeak")        ? own->disk.peak
                     : is_named(figure, "brokerLogPeak") ? own->log.peak
                     : is_named(figure, "snapshotPeak")  ? own->snapshots.peak
                     : is_named(figure, "statePeak")     ? own->state.peak
                                                         : (uint64_t)own->full.total_ns;
    *ret = (struct share){{0, (int32_t)i, NULL}, {value, true}};
    return true;
}

static const struct wg_backlog *backlog_of(const struct wg_run_result *run, const char *exporter) {
    for (uint32_t i = 0; run->usage != NULL && i < run->usage->backlog_count; i++) {
        if (strcmp(run->usage->backlogs[i].exporter, exporter) == 0) {
            return &run->usage->backlogs[i];
        }
    }
    return NULL;
}

static bool is_about_lateness(const struct wg_named_figure *figure) {
    return is_named(figure, "backlog") || is_named(figure, "catchUp") ||
           is_named(figure, "timeUntilStored");
}

static bool split_exporters(const struct wg_named_figure *figure, const struct wg_run_result *run,
                            uint32_t i, struct share *ret) {
    if (i >= run->latency_count) {
        return false;
    }
    const char *id = run->latencies[i].exporter;
    const struct wg_backlog *backlog = is_named(figure, "backlog") ? backlog_of(run, id) : NULL;
    *ret = (struct share){{backlog == NULL ? 0 : backlog->partition, -1, id},
                          wg_figure_read(figure, run, id)};
    return true;
}

/* NULL if the figure has no parts. */
static splitter *splitter_of(const struct wg_named_figure *figure) {
    static const struct {
        const char *name;
        splitter *split;
    } all[] = {{"deliveredAgain", split_records}, {"storedTwice", split_records},
               {"skipped", split_records},        {"lost", split_records},
               {"missed", split_records},         {"timeWithoutLeader", split_leaders},
               {"logPeak", split_logs},           {"logAtEnd", split_logs},
               {"diskPeak", split_brokers},       {"brokerLogPeak", split_brokers},
               {"snapshotPeak", split_brokers},   {"statePeak", split_brokers},
               {"diskFullTime", split_brokers}};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if (is_named(figure, all[i].name)) {
            return all[i].split;
        }
    }
    return figure->source->is_per_exporter ? split_exporters : NULL;
}

static bool is_same_exporter(const char *a, const char *b) {
    return a == NULL || b == NULL || strcmp(a, b) == 0;
}

/* A share that does not say to which partition it belongs is in all of them. */
static bool is_within(struct wg_place share, struct wg_place place) {
    return (place.partition == 0 || share.partition == 0 || share.partition == place.partition) &&
           (place.broker < 0 || share.broker < 0 || share.broker == place.broker) &&
           is_same_exporter(share.exporter, place.exporter);
}

struct wg_figure wg_figure_at(const struct wg_named_figure *figure, const struct wg_run_result *run,
                              struct wg_place place) {
    splitter *split = splitter_of(figure);
    bool is_whole = place.partition == 0 && place.broker < 0;
    if (split == NULL || (is_whole && !figure->source->is_per_exporter)) {
        return wg_figure_read(figure, run, NULL);
    }
    if (split == split_records && is_whole) {
        return wg_run_figures(run, place.exporter).of[figure->which];
    }
    place.partition = split == split_exporters ? 0 : place.partition;
    struct wg_figure all = {0, wg_run_has_counts(run)};
    struct share own;
    for (uint32_t i = 0; split(figure, run, i, &own); i++) {
        if (is_within(own.place, place) && split == split_records) {
            all = (struct wg_figure){all.value + own.value.value, all.known && own.value.known};
        } else if (is_within(own.place, place)) {
            all = wg_figure_max(all, own.value);
        }
    }
    return all;
}

/* --- the worst -------------------------------------------------------------------------------- */

bool wg_only_waited(const struct wg_run_result *run, const char *exporter) {
    const struct wg_backlog *own = backlog_of(run, exporter);
    const struct wg_backlog *other =
        own != NULL && own->waited_for != NULL ? backlog_of(run, own->waited_for) : NULL;
    return other != NULL && other->waited_for == NULL;
}

static bool only_waited(const struct wg_named_figure *figure, const struct wg_run_result *run,
                        const char *exporter) {
    return is_about_lateness(figure) && wg_only_waited(run, exporter);
}

static void compare_with_others(const struct wg_named_figure *figure, const char *exporter,
                                struct wg_worst_place *worst) {
    splitter *split = splitter_of(figure);
    struct share own;
    for (uint32_t i = 0; split(figure, worst->run, i, &own); i++) {
        if (own.value.value == 0 || !is_same_exporter(own.place.exporter, exporter)) {
            continue;
        }
        bool ties = own.value.value == worst->value.value;
        bool in_other_partition = own.place.partition != worst->place.partition;
        bool of_other_exporter = !is_same_exporter(own.place.exporter, worst->place.exporter);
        worst->has_other_partitions |= in_other_partition;
        worst->has_other_exporters |= of_other_exporter;
        worst->partitions_tie |= ties && in_other_partition;
        worst->brokers_tie |= ties && own.place.broker != worst->place.broker;
        worst->exporters_tie |=
            ties && of_other_exporter && !only_waited(figure, worst->run, own.place.exporter);
    }
}

bool wg_figure_has_places(const struct wg_named_figure *figure) {
    return splitter_of(figure) != NULL;
}

struct wg_worst_place wg_worst_place_of(const struct wg_named_figure *figure,
                                        const struct wg_run_result *runs, uint32_t count,
                                        const char *exporter) {
    struct wg_worst_place worst = {.place = nowhere};
    WG_FOR_RUNS(run, runs, count) {
        struct wg_figure all = wg_figure_at(figure, run, (struct wg_place){0, -1, exporter});
        if (run->verdict != WG_SKIPPED && (worst.run == NULL || all.value > worst.value.value)) {
            worst.run = run;
            worst.value = all;
        }
    }
    splitter *split = splitter_of(figure);
    if (split == NULL || worst.value.value == 0) {
        return worst;
    }
    struct share own;
    uint64_t most = 0;
    for (uint32_t i = 0; split(figure, worst.run, i, &own); i++) {
        if (own.value.value > most && is_same_exporter(own.place.exporter, exporter) &&
            (exporter != NULL || !only_waited(figure, worst.run, own.place.exporter))) {
            most = own.value.value;
            worst.place = own.place;
            worst.value = own.value;
        }
    }
    compare_with_others(figure, exporter, &worst);
    return worst;
}

uint32_t wg_partition_count(const struct wg_run_result *run) {
    uint32_t count = run->availability == NULL ? 0 : run->availability->partition_count;
    for (uint32_t i = 0; i < run->export_count; i++) {
        count = run->exports[i].partition > count ? run->exports[i].partition : count;
    }
    return count;
}

struct wg_phrase wg_place_phrase(const struct wg_worst_place *worst) {
    struct wg_phrase text = {""};
    if (worst->place.partition != 0 && !worst->partitions_tie) {
        text = wg_phrase("partition %u", worst->place.partition);
    }
    if (worst->place.broker >= 0 && !worst->brokers_tie) {
        wg_phrase_add(&text, "%sbroker %d", text.text[0] == '\0' ? "" : " on ",
                      worst->place.broker);
    }
    return text;
}

/* --- what a reader should see ----------------------------------------------------------------- */

/* By what they cost an operator. */
static const char *const notable_figures[] = {"lost",    "missed",         "storedTwice",
                                              "backlog", "deliveredAgain", "timeWithoutLeader"};
#define NOTABLE_FIGURES ((uint32_t)(sizeof notable_figures / sizeof *notable_figures))

static struct wg_place place_of_limit(const struct wg_run_result *run,
                                      const struct wg_limit *limit) {
    for (uint32_t i = 0; wg_limit_is_missed(limit) && i < wg_named_figure_count; i++) {
        if (strcmp(wg_limit_name(wg_named_figures[i].name).text, limit->name) == 0) {
            struct wg_worst_place worst =
                wg_worst_place_of(&wg_named_figures[i], run, 1, limit->exporter);
            worst.place.partition = worst.partitions_tie ? 0 : worst.place.partition;
            return worst.place;
        }
    }
    return nowhere;
}

/* Sets place `i` in the order of importance, which may be empty; false after the last one. */
static bool notable_place(const struct wg_run_result *run, uint32_t i, struct wg_place *ret) {
    if (i == 0) {
        struct wg_finding finding = wg_finding_of(run);
        *ret = nowhere;
        if (finding.violation != NULL) {
            ret->partition = finding.partition;
            ret->exporter =
                finding.loss != NULL ? finding.loss->exporter : finding.violation->exporter;
        }
    } else if (i <= run->limit_count) {
        *ret = place_of_limit(run, &run->limits[i - 1]);
    } else if (i <= run->limit_count + NOTABLE_FIGURES) {
        const char *name = notable_figures[i - 1 - run->limit_count];
        *ret = wg_worst_place_of(wg_figure_named(name), run, 1, NULL).place;
    }
    return i <= run->limit_count + NOTABLE_FIGURES;
}

struct damage {
    uint32_t partition;
    bool was_target; /* a fault aimed at its leader */
    uint64_t of[NOTABLE_FIGURES];
};

static bool is_damaged(const struct damage *damage) {
    return memcmp(damage->of, (uint64_t[NOTABLE_FIGURES]){}, sizeof damage->of) != 0;
}

static bool comes_first(const void *left, const void *right) {
    const struct damage *a = left, *b = right;
    if (a->was_target != b->was_target) {
        return a->was_target;
    }
    for (uint32_t k = 0; k < NOTABLE_FIGURES; k++) {
        if (a->of[k] != b->of[k]) {
            return a->of[k] > b->of[k];
        }
    }
    return a->partition < b->partition;
}

/* Of the partitions from 1 to `count`, in the order of importance. To be freed. */
static struct damage *rank_partitions(const struct wg_run_result *run, uint32_t count) {
    struct damage *all = sim_must_zeros((count + 1) * sizeof *all);
    for (uint32_t i = 0; i < count; i++) {
        all[i].partition = i + 1;
    }
    for (uint32_t k = 0; k < NOTABLE_FIGURES; k++) {
        const struct wg_named_figure *figure = wg_figure_named(notable_figures[k]);
        splitter *split = splitter_of(figure);
        struct share own;
        for (uint32_t i = 0; split != NULL && split(figure, run, i, &own); i++) {
            if (own.place.partition >= 1 && own.place.partition <= count) {
                all[own.place.partition - 1].of[k] += own.value.value;
            }
        }
    }
    for (uint32_t i = 0; run->availability != NULL && i < run->availability->recovery_count; i++) {
        uint32_t target = run->availability->recoveries[i].leader_of;
        if (target >= 1 && target <= count) {
            all[target - 1].was_target = true;
        }
    }
    sim_sort(all, count, sizeof *all, comes_first);
    return all;
}

/* Returns the new count. */
static uint32_t add_partition(uint32_t *partitions, uint32_t count, uint32_t partition) {
    bool is_new = partition != 0;
    for (uint32_t k = 0; k < count; k++) {
        is_new = is_new && partitions[k] != partition;
    }
    if (is_new) {
        partitions[count++] = partition;
    }
    return count;
}

uint32_t wg_notable_partitions(const struct wg_run_result *run, uint32_t *partitions,
                               uint32_t most) {
    uint32_t count = 0, ranked = MIN(wg_partition_count(run), PARTITIONS_RANKED);
    struct wg_place place;
    for (uint32_t i = 0; count < most && notable_place(run, i, &place); i++) {
        count = add_partition(partitions, count, place.partition);
    }
    struct damage *all = rank_partitions(run, ranked);
    for (uint32_t i = 0; count < most && i < ranked; i++) {
        count = is_damaged(&all[i]) ? add_partition(partitions, count, all[i].partition) : count;
    }
    free(all);
    return count;
}

const char *wg_notable_exporter(const struct wg_run_result *run) {
    struct wg_place place;
    for (uint32_t i = 0; notable_place(run, i, &place); i++) {
        if (place.exporter != NULL) {
            return place.exporter;
        }
    }
    return NULL;
}

/* --- JSON ------------------------------------------------------------------------------------- */

json_t *wg_worst_places_json(const struct wg_run_result *runs, uint32_t count) {
    json_t *all = sim_must(json_object());
    for (uint32_t i = 0; i < wg_named_figure_count; i++) {
        const struct wg_named_figure *figure = &wg_named_figures[i];
        struct wg_worst_place worst =
            wg_worst_place_of(figure, runs, wg_figure_has_places(figure) ? count : 0, NULL);
        struct wg_place at = worst.place;
        if (worst.value.value == 0) {
            continue;
        }
        json_t *own = json_pack("{s:I, s:o*, s:o*, s:o*, s:I, s:s, s:b}", "seed",
                                (json_int_t)worst.run->seed, "partition",
                                at.partition == 0 ? NULL : json_integer(at.partition), "broker",
                                at.broker < 0 ? NULL : json_integer(at.broker), "exporter",
                                at.exporter == NULL ? NULL : wg_json_text(at.exporter),
                                worst.value.known ? "value" : "at_least",
                                (json_int_t)worst.value.value, "unit", wg_unit_key(figure->unit),
                                "tied",
                                worst.partitions_tie || worst.brokers_tie || worst.exporters_tie);
        json_object_set_new(all, figure->name, sim_must(own));
    }
    return all;
}
