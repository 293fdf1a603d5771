/* Names what went wrong for an operator, although it violates no invariant. */
#include "reports/overview/headline.h"

#include "reports/figures/availability_summary.h"
#include "reports/figures/usage.h"

struct wg_phrase wg_full_disk_clause(const struct wg_run_result *runs, uint32_t count) {
    int64_t full_ns = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct wg_usage *usage = runs[i].usage;
        full_ns = usage != NULL && usage->full.total_ns > full_ns ? usage->full.total_ns : full_ns;
    }
    return wg_phrase("a disk was full for %s%s", count > 1 ? "up to " : "", wg_span(full_ns).text);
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
    return leaderless < WG_NOTABLE_OUTAGE_NS
               ? (struct wg_phrase){""}
               : wg_phrase("a partition had no leader for %s%s", count > 1 ? "up to " : "",
                           wg_span((int64_t)leaderless).text);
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
