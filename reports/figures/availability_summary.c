/* Finds the median, the 99th percentile and the worst seed of each availability figure. */
#include "reports/figures/availability_summary.h"

#include "reports/figures/usage.h"
#include "reports/result_parts.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

static const struct {
    const char *name, *key, *title;
} kinds[WG_AVAILABILITY_FIGURES] = {
    {"timeWithoutLeader", "without_leader_ns", "time without a leader"},
    {"failedRequests", "failed_requests", "failed requests"},
    {"processingRecovery", "processing_recovery_ns", "recovery of processing"},
    {"exportingRecovery", "exporting_recovery_ns", "recovery of exporting"}};

struct sample {
    struct wg_figure figure;
    uint64_t seed;
};

static bool is_measured(const struct wg_run_result *run) {
    return run->availability != NULL && run->usage != NULL;
}

static bool applies_to(enum wg_availability_figure kind, const struct wg_run_result *run) {
    bool has_load = run->usage->requests.sent > 0;
    bool has_faults = run->availability->recovery_count > 0;
    return kind == WG_WITHOUT_LEADER || (kind == WG_FAILED_REQUESTS && has_load) ||
           (kind == WG_PROCESSING_RECOVERY && has_faults && has_load) ||
           (kind == WG_EXPORTING_RECOVERY && has_faults && run->export_count > 0);
}

static bool is_less(const void *a, const void *b) {
    return ((const struct sample *)a)->figure.value < ((const struct sample *)b)->figure.value;
}

static void set_quantiles(struct wg_distribution *all, struct sample *samples, uint32_t count) {
    bool known = all->unknown_runs == 0;
    sim_sort(samples, count, sizeof *samples, is_less);
    all->median = (struct wg_figure){samples[(count - 1) / 2].figure.value, known};
    all->p99 = (struct wg_figure){samples[count - 1 - count / 100].figure.value, known};
    all->worst = (struct wg_figure){samples[count - 1].figure.value, known};
    all->worst_seed = samples[count - 1].seed;
    for (uint32_t i = 0; i < count; i++) { /* it may never have recovered */
        all->unknown_seed = samples[i].figure.known ? all->unknown_seed : samples[i].seed;
    }
}

static struct wg_distribution distribution_of(enum wg_availability_figure kind,
                                              const struct wg_run_result *runs, uint32_t count) {
    struct wg_distribution all = {.figure = wg_figure_named(kinds[kind].name),
                                  .title = kinds[kind].title};
    struct sample *samples = sim_must_alloc((count + 1) * sizeof *samples);
    uint32_t used = 0;
    WG_FOR_RUNS(run, runs, count) {
        if (run->verdict != WG_SKIPPED && (!is_measured(run) || applies_to(kind, run))) {
            samples[used] = (struct sample){wg_figure_read(all.figure, run, NULL), run->seed};
            all.unknown_runs += !samples[used++].figure.known;
            all.applies |= is_measured(run);
        }
    }
    if (used > 0) {
        set_quantiles(&all, samples, used);
    }
    free(samples);
    return all;
}

struct wg_availability_summary wg_availability_summary_of(const struct wg_run_result *runs,
                                                          uint32_t count) {
    struct wg_availability_summary summary = {.only = NULL};
    for (uint32_t i = 0, made = 0; i < count; i++) {
        if (runs[i].verdict != WG_SKIPPED) {
            summary.only = made++ == 0 ? &runs[i] : NULL;
        }
    }
    for (uint32_t kind = 0; kind < WG_AVAILABILITY_FIGURES; kind++) {
        struct wg_distribution all = distribution_of(kind, runs, count);
        summary.is_eventful |= kind >= WG_PROCESSING_RECOVERY ? all.applies : all.worst.value > 0;
        summary.of[kind] = all;
    }
    return summary;
}

/* --- words ------------------------------------------------------------------------------------ */

struct wg_phrase wg_worst_phrase(const struct wg_distribution *distribution) {
    return wg_amount_phrase(distribution->figure->unit, distribution->worst);
}

struct wg_phrase wg_recovery_fault_phrase(const struct wg_recovery *recovery) {
    if (recovery->broker < 0 && recovery->target != NULL) {
        return wg_phrase("%s on %s", recovery->fault, recovery->target);
    }
    return recovery->broker < 0 ? wg_phrase("%s", recovery->fault)
                                : wg_phrase("%s on broker %d", recovery->fault, recovery->broker);
}

struct wg_phrase wg_recovery_phrase(const struct wg_recovery *recovery, enum wg_activity activity) {
    int64_t ns = recovery->after_ns[activity];
    return ns == 0 ? wg_phrase("unaffected") : wg_amount_phrase(WG_UNIT_NS, wg_time_figure(ns));
}

static struct wg_phrase seeds_detail(const struct wg_distribution *all) {
    if (all->worst.value == 0 && all->worst.known) {
        return wg_phrase("with every seed");
    }
    struct wg_phrase unknown = wg_phrase("with seed %llu", (unsigned long long)all->unknown_seed);
    if (all->unknown_runs > 1) {
        wg_phrase_add(&unknown, " and %s", wg_counted(all->unknown_runs - 1, "other").text);
    }
    if (all->worst.value == 0) {
        return unknown;
    }
    return wg_phrase("at worst (seed %" PRIu64 "), 99th percentile %s, median %s%s%s",
                     all->worst_seed, wg_amount_phrase(all->figure->unit, all->p99).text,
                     wg_amount_phrase(all->figure->unit, all->median).text,
                     all->worst.known ? "" : "; unknown ", all->worst.known ? "" : unknown.text);
}

static struct wg_phrase leaders_detail(const struct wg_availability *all) {
    uint32_t worst = 0, affected = 0;
    for (uint32_t i = 0; i < all->partition_count; i++) {
        worst = all->leaderless_ns[i] > all->leaderless_ns[worst] ? i : worst;
        affected += all->leaderless_ns[i] > 0;
    }
    return affected == 0   ? wg_phrase("in every partition")
           : affected == 1 ? wg_phrase("in partition %u", worst + 1)
                           : wg_phrase("in partition %u, the worst of %u affected", worst + 1,
                                       affected);
}

static struct wg_phrase requests_detail(const struct wg_request_usage *requests) {
    struct wg_phrase detail = wg_phrase("of %s", wg_count(requests->sent).text);
    if (requests->timed_out + wg_rejected_total(requests) > 0) {
        wg_phrase_add(&detail, " (%s timed out, %s rejected)", wg_count(requests->timed_out).text,
                      wg_count(wg_rejected_total(requests)).text);
    }
    return detail;
}

static struct wg_phrase recovery_detail(const struct wg_availability *all,
                                        enum wg_activity activity) {
    const struct wg_recovery *slowest = all->recoveries;
    for (uint32_t i = 0; i < all->recovery_count; i++) {
        int64_t ns = all->recoveries[i].after_ns[activity], most = slowest->after_ns[activity];
        slowest = ns != 0 && (most == 0 || ns > most) ? &all->recoveries[i] : slowest;
    }
    if (slowest->after_ns[activity] == 0) {
        return wg_phrase("(unaffected)");
    }
    struct wg_phrase detail = wg_phrase("after %s at %s", wg_recovery_fault_phrase(slowest).text,
                                        wg_clock(slowest->at_ns).text);
    if (all->recovery_count > 1) {
        wg_phrase_add(&detail, ", the slowest of %s",
                      wg_counted(all->recovery_count + all->unlisted, "fault").text);
    }
    return detail;
}

struct wg_phrase wg_availability_detail(const struct wg_availability_summary *summary,
                                        enum wg_availability_figure kind) {
    const struct wg_run_result *run = summary->only;
    if (run == NULL) {
        return seeds_detail(&summary->of[kind]);
    }
    enum wg_activity activity = kind == WG_PROCESSING_RECOVERY ? WG_OF_PROCESSING : WG_OF_EXPORTING;
    return kind == WG_WITHOUT_LEADER    ? leaders_detail(run->availability)
           : kind == WG_FAILED_REQUESTS ? requests_detail(&run->usage->requests)
                                        : recovery_detail(run->availability, activity);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static json_t *figure_json(struct wg_figure figure) {
    return figure.known ? json_integer((json_int_t)figure.value) : json_null();
}

static json_t *distribution_json(const struct wg_distribution *all) {
    return json_pack("{s:o, s:o, s:o, s:I, s:I}", "median", figure_json(all->median), "p99",
                     figure_json(all->p99), "worst", figure_json(all->worst), "worst_seed",
                     (json_int_t)all->worst_seed, "unknown_runs", (json_int_t)all->unknown_runs);
}

json_t *wg_availability_summary_json(const struct wg_availability_summary *summary) {
    if (!summary->of[WG_WITHOUT_LEADER].applies) {
        return NULL;
    }
    json_t *object = sim_must(json_object());
    for (uint32_t kind = 0; kind < WG_AVAILABILITY_FIGURES; kind++) {
        const struct wg_distribution *all = &summary->of[kind];
        json_object_set_new(object, kinds[kind].key,
                            all->applies ? distribution_json(all) : json_null());
    }
    return object;
}
