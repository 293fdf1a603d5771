/* Names what went wrong for an operator, although it violates no invariant. */
#include "reports/overview/headline.h"

#include "reports/figures/availability_summary.h"
#include "reports/figures/place.h"
#include "reports/figures/usage.h"
#include "reports/result_parts.h"

/* The only broker whose disk was full in any of the runs; otherwise empty. */
static struct wg_phrase only_full_disk(const struct wg_run_result *runs, uint32_t count) {
    uint32_t found = UINT32_MAX;
    WG_FOR_RUNS(run, runs, count) {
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
    WG_FOR_RUNS(run, runs, count) {
        const struct wg_usage *usage = run->usage;
        full_ns = usage != NULL && usage->full.total_ns > full_ns ? usage->full.total_ns : full_ns;
    }
    struct wg_phrase disk = only_full_disk(runs, count);
    return wg_phrase("%s was full for %s%s", disk.text[0] != '\0' ? disk.text : "a disk",
                     count > 1 ? "up to " : "", wg_span(full_ns).text);
}

static uint64_t worst_of(const char *name, const struct wg_run_result *runs, uint32_t count) {
    const struct wg_named_figure *figure = wg_figure_named(name);
    struct wg_figure worst = {0};
    WG_FOR_RUNS(run, runs, count) {
        if (count == 1 || !run->drawn) {
            worst = wg_figure_max(worst, wg_figure_read(figure, run, NULL));
        }
    }
    return worst.value;
}

static bool has_long_disruption(const struct wg_run_result *runs, uint32_t count) {
    bool found = false;
    WG_FOR_RUNS(run, runs, count) {
        if ((count == 1 || !run->drawn) && run->availability != NULL) {
            int64_t ns = run->availability->longest_disruption_ns;
            found = found || ns == WG_UNKNOWN_TIME || (uint64_t)ns >= WG_NOTABLE_OUTAGE_NS;
        }
    }
    return found;
}

struct wg_phrase wg_leaderless_clause(const struct wg_run_result *runs, uint32_t count) {
    uint64_t leaderless = worst_of("timeWithoutLeader", runs, count);
    struct wg_worst_place worst =
        wg_worst_place_of(wg_figure_named("timeWithoutLeader"), runs, count, NULL);
    struct wg_phrase place = wg_place_phrase(&worst);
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
