/* Figures of single runs, as ranges over the seeds of a scenario. */
#include "reports/overview/overview_parts.h"

#include "reports/figures/summary.h"
#include "reports/result_parts.h"
#include "reports/wording.h"

#include <string.h>

#define FAULTS_NAMED 3u

void wg_range_add(struct wg_range *range, const struct wg_run_result *run, struct wg_figure value) {
    if (run->verdict == WG_SKIPPED) {
        return;
    }
    if (range->runs == 0 || value.value < range->least) {
        range->least = value.value;
    }
    if (range->runs == 0 || value.value > range->most) {
        range->most = value.value;
        range->worst = run;
    }
    range->runs++;
    range->nonzero_runs += value.value > 0;
    range->unknown_runs += !value.known;
}

struct wg_range wg_records_range(const struct wg_report *part, enum wg_figure_kind kind,
                                 const char *exporter) {
    struct wg_range range = {0};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        struct wg_figures figures = wg_run_figures(run, exporter);
        figures.of[WG_FIGURE_SKIPPED].value -= figures.skipped_by_design;
        wg_range_add(&range, run, figures.of[kind]);
    }
    return range;
}

struct wg_range wg_named_range(const struct wg_report *part, const char *figure) {
    const struct wg_named_figure *named = wg_figure_named(figure);
    struct wg_range range = {0};
    WG_FOR_RUNS(run, part->runs, part->run_count) {
        wg_range_add(&range, run, wg_figure_read(named, run, NULL));
    }
    return range;
}

struct wg_phrase wg_short_amount(enum wg_unit unit, struct wg_figure amount) {
    struct wg_phrase text = wg_amount_phrase(unit, amount);
    char *zero = strstr(text.text, ".0 ");
    if (zero != NULL) {
        memmove(zero, zero + 2, strlen(zero + 2) + 1);
    }
    return text;
}

struct wg_phrase wg_range_phrase(struct wg_range range) {
    struct wg_phrase most =
        wg_figure_phrase((struct wg_figure){range.most, range.unknown_runs == 0});
    return range.least == range.most ? most
                                     : wg_phrase("%s to %s", wg_count(range.least).text, most.text);
}

bool wg_answer_has_range(const struct wg_overview *overview, struct wg_range range) {
    return range.least < range.most && overview->answer != NULL &&
           strstr(wg_phrase(" %s", overview->answer).text,
                  wg_phrase(" %s record", wg_range_phrase(range).text).text) != NULL;
}

const char *wg_per_run(struct wg_range range) { return range.runs > 1 ? " per run" : ""; }

struct wg_phrase wg_duplicate_causes(const struct wg_run_result *runs, uint32_t count,
                                     const char *exporter) {
    bool occurred[WG_CAUSE_COUNT] = {false};
    uint32_t total = 0, named = 0;
    WG_FOR_RUNS(run, runs, count) {
        for (uint32_t i = 0; i < run->export_count; i++) {
            bool is_wanted = exporter == NULL || strcmp(exporter, run->exports[i].exporter) == 0;
            for (uint32_t cause = 0; is_wanted && cause < WG_CAUSE_COUNT; cause++) {
                total += !occurred[cause] && run->exports[i].causes[cause] > 0;
                occurred[cause] |= run->exports[i].causes[cause] > 0;
            }
        }
    }
    struct wg_phrase text = {""};
    for (uint32_t cause = 0; cause < WG_CAUSE_COUNT; cause++) {
        if (occurred[cause]) {
            wg_phrase_add(&text, "%s%s", wg_joint(named++, total), wg_cause_phrase(cause).text);
        }
    }
    return text;
}

const struct wg_run_result *wg_first_completed(const struct wg_report *part) {
    for (uint32_t i = 0; i < part->run_count; i++) {
        if (part->runs[i].verdict != WG_SKIPPED) {
            return &part->runs[i];
        }
    }
    return part->runs;
}

bool wg_scenarios_vary(const struct wg_report *part) {
    return part->run_count > 1 && wg_first_completed(part)->drawn;
}

bool wg_has_several_exporters(const struct wg_run_result *run) {
    for (uint32_t i = 1; i < run->export_count; i++) {
        if (strcmp(run->exports[i].exporter, run->exports[0].exporter) != 0) {
            return true;
        }
    }
    return false;
}

/* The leader of a partition is another broker in each seed. */
static struct wg_phrase with_target(const struct wg_recovery *fault, bool names_broker) {
    if (fault->target != NULL && fault->broker >= 0 && names_broker) {
        return wg_phrase("%s on broker %d", wg_fault_phrase(fault->fault, -1, fault->target).text,
                         fault->broker);
    }
    if (fault->target == NULL && fault->leader_of != 0 && !names_broker) {
        return wg_fault_phrase(fault->fault, -1,
                               wg_phrase("leader of partition %u", fault->leader_of).text);
    }
    return wg_fault_phrase(fault->fault, names_broker ? fault->broker : -1, fault->target);
}

struct wg_phrase wg_simultaneous_faults(const struct wg_availability *all, uint32_t first,
                                        bool names_brokers, uint32_t *ret_next) {
    const struct wg_recovery *faults = all->recoveries;
    struct wg_phrase text = {""};
    uint32_t end = first, named = 0;
    bool last_alike = true;
    for (; end < all->recovery_count && faults[end].at_ns == faults[first].at_ns; end++) {
        last_alike = last_alike && faults[end].for_ns == faults[first].for_ns;
    }
    for (uint32_t i = first, next = first; i < end; i = next) {
        while (next < end && strcmp(faults[next].fault, faults[i].fault) == 0) {
            next++;
        }
        if (named++ == FAULTS_NAMED) {
            wg_phrase_add(&text, " and %u more", end - i);
            break;
        }
        wg_phrase_add(&text, "%s%s%s", i == first ? "" : next == end ? " and " : ", ",
                      next > i + 1 ? wg_phrase("%u x ", next - i).text : "",
                      next > i + 1 ? faults[i].fault
                                   : with_target(&faults[i], names_brokers).text);
    }
    if (last_alike && faults[first].for_ns > 0) {
        wg_phrase_add(&text, " for %s", wg_span(faults[first].for_ns).text);
    }
    *ret_next = end;
    return text;
}
