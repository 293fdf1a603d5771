/* Names what went wrong for an operator, although it violates no invariant. */
#include "reports/overview/headline.h"

#include "reports/figures/availability_summary.h"
#include "reports/figures/usage.h"

#include <string.h>

static uint64_t share_of_broker(const char *figure, const struct wg_broker_usage *broker) {
    return strcmp(figure, "diskPeak") == 0        ? broker->disk.peak
           : strcmp(figure, "brokerLogPeak") == 0 ? broker->log.peak
           : strcmp(figure, "snapshotPeak") == 0  ? broker->snapshots.peak
           : strcmp(figure, "statePeak") == 0     ? broker->state.peak
           : strcmp(figure, "diskFullTime") == 0  ? (uint64_t)broker->full.total_ns
                                                  : 0;
}

struct highest {
    uint64_t value;
    struct wg_phrase place; /* empty if several have it */
};

static void consider(struct highest *highest, uint64_t value, struct wg_phrase place) {
    if (value >= highest->value) {
        highest->place = value > highest->value ? place : (struct wg_phrase){""};
        highest->value = value;
    }
}

struct wg_phrase wg_place_of_figure(const char *figure, const struct wg_run_result *run) {
    const struct wg_availability *times = run->availability;
    struct highest highest = {0, {""}};
    bool is_leaderless = times != NULL && strcmp(figure, "timeWithoutLeader") == 0;
    for (uint32_t i = 0; is_leaderless && i < times->partition_count; i++) {
        consider(&highest, (uint64_t)times->leaderless_ns[i], wg_phrase("partition %u", i + 1));
    }
    for (uint32_t i = 0; strcmp(figure, "logPeak") == 0 && i < run->retention_count; i++) {
        const struct wg_result_retention *log = &run->retention[i];
        consider(&highest, log->log_bytes_peak,
                 wg_phrase("partition %u on broker %u", log->partition, log->broker));
    }
    for (uint32_t i = 0; run->usage != NULL && i < run->usage->broker_count; i++) {
        consider(&highest, share_of_broker(figure, &run->usage->brokers[i]),
                 wg_phrase("broker %u", i));
    }
    return highest.place;
}

/* The only broker whose disk was full in any of the runs; otherwise empty. */
static struct wg_phrase only_full_disk(const struct wg_run_result *runs, uint32_t count) {
    uint32_t found = UINT32_MAX;
    for (const struct wg_run_result *run = runs; run < runs + count; run++) {
        for (uint32_t i = 0; run->usage != NULL && i < run->usage->broker_count; i++) {
            if (run->usage->brokers[i].full.periods > 0 && found != UINT32_MAX && found != i) {
                return (struct wg_phrase){""};
            }
            found = run->usage->brokers[i].full.periods > 0 ? i : found;
        }
    }
    return found != UINT32_MAX ? wg_phrase("the disk of broker %u", found) : (struct wg_phrase){""};
}

struct wg_phrase wg_full_disk_clause(const struct wg_run_result *runs, uint32_t count) {
    int64_t full_ns = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_usage *usage = runs[i].usage;
        full_ns = usage != NULL && usage->full.total_ns > full_ns ? usage->full.total_ns : full_ns;
    }
    struct wg_phrase disk = only_full_disk(runs, count);
    return wg_phrase("%s was full for %s%s", disk.text[0] != '\0' ? disk.text : "a disk",
                     count > 1 ? "up to " : "", wg_span(full_ns).text);
}

static uint64_t worst_of(const char *name, const struct wg_run_result *runs, uint32_t count) {
    const struct wg_named_figure *figure = wg_figure_named(name);
    struct wg_figure worst = {0};
    for (uint32_t i = 0; i < count; i++) {
        if (count == 1 || !runs[i].drawn) {
            worst = wg_figure_max(worst, wg_figure_read(figure, &runs[i], NULL));
        }
    }
    return worst.value;
}

static bool has_long_disruption(const struct wg_run_result *runs, uint32_t count) {
    bool found = false;
    for (uint32_t i = 0; i < count; i++) {
        if ((count == 1 || !runs[i].drawn) && runs[i].availability != NULL) {
            int64_t ns = runs[i].availability->longest_disruption_ns;
            found = found || ns == WG_UNKNOWN_TIME || (uint64_t)ns >= WG_NOTABLE_OUTAGE_NS;
        }
    }
    return found;
}

struct wg_phrase wg_leaderless_clause(const struct wg_run_result *runs, uint32_t count) {
    uint64_t leaderless = worst_of("timeWithoutLeader", runs, count);
    struct wg_phrase place = {""};
    for (uint32_t i = count; i-- > 0;) {
        if (worst_of("timeWithoutLeader", &runs[i], 1) == leaderless) {
            place = wg_place_of_figure("timeWithoutLeader", &runs[i]);
        }
    }
    return leaderless < WG_NOTABLE_OUTAGE_NS
               ? (struct wg_phrase){""}
               : wg_phrase("%s had no leader for %s%s",
                           place.text[0] != '\0' ? place.text : "several partitions",
                           count > 1 ? "up to " : "", wg_span((int64_t)leaderless).text);
}

/* A full disk has its own clause, which implies failed requests. */
struct wg_phrase wg_failed_requests_clause(const struct wg_run_result *runs, uint32_t count) {
    uint64_t failed = worst_of("failedRequests", runs, count);
    bool is_notable = failed > 0 && has_long_disruption(runs, count) &&
                      worst_of("diskFullTime", runs, count) == 0;
    return is_notable ? wg_phrase("%s%s failed", count > 1 ? "up to " : "",
                                  wg_counted(failed, "request").text)
                      : (struct wg_phrase){""};
}
