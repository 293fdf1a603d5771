/* Adds up the checks that were not made and the failures that were excused, for every format. */
#include "reports/verdict/not_checked.h"

#include "reports/result_json.h"
#include "reports/figures/summary.h"
#include "reports/result_parts.h"
#include "reports/wording.h"
#include "sim/base/capabilities.h"
#include "sim/base/memory.h"
#include "sim/base/sort.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

struct sum {
    const char *scenario;
    struct wg_result_not_checked total; /* borrows its strings */
    uint32_t runs, last_run;
};

struct sums {
    struct sum *all;
    uint32_t count;
};

static bool is_same_text(const char *a, const char *b) {
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static void add(struct sums *sums, const char *scenario, uint32_t run,
                const struct wg_result_not_checked *entry) {
    for (uint32_t i = sums->count; i > 0 && is_same_text(sums->all[i - 1].scenario, scenario);
         i--) {
        struct sum *sum = &sums->all[i - 1];
        if (is_same_text(sum->total.check, entry->check) &&
            is_same_text(sum->total.exporter, entry->exporter) &&
            is_same_text(sum->total.reason, entry->reason)) {
            sum->total.count += entry->count;
            sum->total.evaluations += entry->evaluations;
            sum->runs += sum->last_run != run;
            sum->last_run = run;
            return;
        }
    }
    struct sum *grown = sim_must_realloc(sums->all, (sums->count + 1) * sizeof *grown);
    grown[sums->count++] = (struct sum){scenario, *entry, 1, run};
    sums->all = grown;
}

static struct sums sums_of(const struct wg_run_result *runs, uint32_t count) {
    struct sums sums = {0};
    for (uint32_t r = 0; r < count; r++) {
        for (uint32_t i = 0; i < wg_run_read(&runs[r])->not_checked_count; i++) {
            struct wg_result_not_checked entry = runs[r].not_checked[i];
            entry.exporter = count > 1 && wg_has_drawn_exporters(&runs[r]) ? NULL : entry.exporter;
            add(&sums, runs[r].scenario, r, &entry);
        }
    }
    return sums;
}

void wg_add_not_checked_details(struct wg_overview *overview, const struct wg_run_result *runs,
                                uint32_t count) {
    wg_overview_set_section(overview, "All checks that were not made");
    struct sums sums = sums_of(runs, count);
    for (uint32_t i = 0; i < sums.count; i++) {
        const struct sum *sum = &sums.all[i];
        struct wg_phrase line = wg_phrase("not checked in %s: %s", sum->scenario, sum->total.check);
        if (sum->total.exporter != NULL) {
            wg_phrase_add(&line, " for exporter %s", sum->total.exporter);
        }
        wg_phrase_add(&line, ", %s in %s: %s", wg_counted(sum->total.count, "time").text,
                      wg_counted(sum->runs, "run").text, sum->total.reason);
        if (wg_has_rule_phrase(sum->total.check)) {
            wg_phrase_add(&line, ". For these, it is unknown whether %s",
                          wg_rule_phrase(sum->total.check).text);
        }
        wg_overview_add_detail(overview, "%s", line.text);
    }
    free(sums.all);
}

static json_t *into_json(struct sums sums) {
    json_t *list = json_array();
    for (uint32_t i = 0; i < sums.count; i++) {
        json_t *object = wg_not_checked_to_json(&sums.all[i].total);
        json_object_set_new(object, "runs", json_integer(sums.all[i].runs));
        json_array_append_new(list, object);
    }
    free(sums.all);
    return list;
}

json_t *wg_not_checked_json(const struct wg_run_result *runs, uint32_t count) {
    return into_json(sums_of(runs, count));
}

static bool has_more_runs(const void *left, const void *right) {
    const struct sum *a = left, *b = right;
    if (a->runs != b->runs) {
        return a->runs > b->runs;
    }
    int order = strcmp(a->total.check, b->total.check);
    return order != 0 ? order < 0 : strcmp(a->total.reason, b->total.reason) < 0;
}

static struct sums excused_in(const struct wg_run_result *runs, uint32_t count,
                              bool (*is_wanted)(const char *check)) {
    struct sums sums = {0};
    for (uint32_t r = 0; r < count; r++) {
        for (uint32_t i = 0; i < wg_run_read(&runs[r])->excused_count; i++) {
            if (is_wanted == NULL || is_wanted(runs[r].excused[i].check)) {
                add(&sums, NULL, r, &runs[r].excused[i]);
            }
        }
    }
    sim_sort(sums.all, sums.count, sizeof *sums.all, has_more_runs);
    return sums;
}

void wg_add_excused_details(struct wg_overview *overview, const struct wg_run_result *runs,
                            uint32_t count, uint32_t most, bool (*is_wanted)(const char *check)) {
    wg_overview_set_section(overview, "Deviations that faults or limits explain");
    struct sums sums = excused_in(runs, count, is_wanted);
    uint32_t shown = sums.count <= most ? sums.count : most - 1;
    for (uint32_t i = 0; i < shown; i++) {
        const struct sum *sum = &sums.all[i];
        struct wg_phrase line = wg_phrase(
            "excused: %s reported no failure, because %s (in %u of %s: ", sum->total.check,
            sum->total.reason, sum->runs, wg_counted(count, "run").text);
        wg_phrase_add(&line, "%s", wg_counted(sum->total.count, "time").text);
        if (sum->total.evaluations > 0) {
            wg_phrase_add(&line, " in %s", wg_counted(sum->total.evaluations, "check").text);
        }
        wg_phrase_add(&line, ")");
        wg_overview_add_detail(overview, "%s", line.text);
    }
    if (shown < sums.count) {
        struct wg_phrase line = wg_phrase(
            "excused: %u more reasons, listed under `excused` in results.json", sums.count - shown);
        wg_overview_add_detail(overview, "%s", line.text);
    }
    free(sums.all);
}

json_t *wg_excused_json(const struct wg_run_result *runs, uint32_t count) {
    return into_json(excused_in(runs, count, NULL));
}

bool wg_any_excused(const struct wg_run_result *runs, uint32_t count) {
    for (uint32_t r = 0; r < count; r++) {
        if (runs[r].excused_count > 0) {
            return true;
        }
    }
    return false;
}

bool wg_check_is_capability(const char *check) {
    bool found = false;
    for (uint32_t i = 0; i < SIM_CAPABILITY_COUNT; i++) {
        found = found || is_same_text(check, sim_capability_names[i]);
    }
    return found;
}

struct wg_result_not_checked *wg_slow_clock_of(const struct wg_run_result *r) {
    for (uint32_t i = 0; i < r->not_checked_count; i++) {
        if (r->not_checked[i].code == SIM_UNCHECKED_CLOCK_BEHIND ||
            r->not_checked[i].code == SIM_UNCHECKED_CLOCK_STALLED) {
            return &r->not_checked[i];
        }
    }
    return NULL;
}

struct wg_phrase wg_not_checked_phrase(const struct wg_run_result *runs, uint32_t count) {
    const char *only = NULL;
    WG_FOR_RUNS(run, runs, count) {
        for (uint32_t i = 0; i < run->not_checked_count; i++) {
            const char *check = run->not_checked[i].check;
            if (wg_check_is_capability(check) ||
                run->not_checked[i].code == SIM_UNCHECKED_COMPACTION_OFF) {
                continue;
            }
            if (only != NULL && strcmp(only, check) != 0) {
                return wg_phrase("several invariants were not fully checked");
            }
            only = check;
        }
    }
    return only == NULL ? (struct wg_phrase){""} : wg_phrase("%s was not fully checked", only);
}
