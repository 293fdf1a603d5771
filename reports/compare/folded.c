/* See folded.h. The plan comes from a file, so any part of it may be missing. */
#include "reports/compare/folded.h"

#include "reports/compare/series.h"
#include "reports/compare/worst_moment.h"
#include "reports/fields.h"
#include "reports/moment.h"
#include "sim/base/memory.h"
#include "sim/base/units.h"

#include <fnmatch.h>
#include <stdlib.h>

#define KEYS_MAX 8u

struct folding {
    const struct wg_report *report;
    const json_t *keys, *rows;
    struct times {
        bool is_folded;
        int64_t earliest, latest;
    } of_key[KEYS_MAX];
    struct wg_run_result *runs;
    uint32_t run_count;
};

static bool is_time_key(const char *key) {
    return fnmatch("faults*.at", key, 0) == 0 || fnmatch("steps*.at", key, 0) == 0;
}

static json_t *value_of(const json_t *row, size_t key) {
    return json_array_get(json_object_get(row, "values"), key);
}

/* Negative for a range, and for anything else that is no time. */
static int64_t time_of(const json_t *row, size_t key) {
    const char *text = json_string_value(value_of(row, key));
    return text != NULL ? sim_quantity_value(&sim_durations, text) : -1;
}

static const char *name_of(const struct folding *folding, size_t key) {
    return wg_text_field(json_array_get(folding->keys, key), "key");
}

static struct times times_of(const struct folding *folding, size_t key) {
    struct times times = {.earliest = INT64_MAX};
    for (size_t i = 0; i < json_array_size(folding->rows); i++) {
        int64_t at = time_of(json_array_get(folding->rows, i), key);
        times.earliest = at < times.earliest ? at : times.earliest;
        times.latest = at > times.latest ? at : times.latest;
    }
    times.is_folded =
        is_time_key(name_of(folding, key)) && times.earliest >= 0 && times.earliest < times.latest;
    return times;
}

/* A new list of the entries that belong to the keys that stay. */
static json_t *without_times(const struct folding *folding, const json_t *list) {
    json_t *kept = sim_must(json_array());
    for (size_t key = 0; key < json_array_size(folding->keys); key++) {
        if (!folding->of_key[key].is_folded) {
            json_array_append(kept, json_array_get(list, key));
        }
    }
    return kept;
}

static void add_runs(struct folding *folding, const json_t *row, const char *scenario) {
    struct wg_report group = wg_group_named(folding->report, wg_text_field(row, "scenario"));
    for (uint32_t i = 0; i < group.run_count && folding->run_count < folding->report->run_count;
         i++) {
        struct wg_run_result *run = &folding->runs[folding->run_count++];
        *run = group.runs[i];
        run->scenario = sim_must_copy(scenario);
        run->moments = NULL;
        run->moment_count = 0;
        for (size_t key = 0; key < json_array_size(folding->keys); key++) {
            struct times times = folding->of_key[key];
            if (times.is_folded) {
                wg_moment_add(run, name_of(folding, key)[0] == 'f' ? "the fault" : "the step",
                              time_of(row, key), times.earliest, times.latest);
            }
        }
    }
}

/* A folded row is named after the first of its rows. */
static json_t *fold_rows(struct folding *folding) {
    size_t count = json_array_size(folding->rows);
    json_t *kept = sim_must(json_array()), *folded = sim_must(json_array());
    bool *is_taken = sim_must_zeros(count * sizeof *is_taken);
    for (size_t i = 0; i < count; i++) {
        const json_t *values = json_object_get(json_array_get(folding->rows, i), "values");
        json_array_append_new(kept, without_times(folding, values));
    }
    for (size_t first = 0; first < count; first++) {
        if (is_taken[first]) {
            continue;
        }
        const char *name = wg_text_field(json_array_get(folding->rows, first), "scenario");
        json_t *values = json_array_get(kept, first);
        json_array_append_new(folded, json_pack("{s:s, s:O}", "scenario", name, "values", values));
        for (size_t i = first; i < count; i++) {
            if (json_equal(values, json_array_get(kept, i))) {
                is_taken[i] = true;
                add_runs(folding, json_array_get(folding->rows, i), name);
            }
        }
    }
    free(is_taken);
    json_decref(kept);
    return folded;
}

static bool has_runs(const struct folding *folding) {
    bool found = false;
    for (size_t i = 0; i < json_array_size(folding->rows) && !found; i++) {
        const char *name = wg_text_field(json_array_get(folding->rows, i), "scenario");
        found = wg_group_named(folding->report, name).run_count > 0;
    }
    return found;
}

struct wg_report wg_fold_times(const struct wg_report *report) {
    struct folding folding = {.report = report,
                              .keys = json_object_get(report->variation, "keys"),
                              .rows = json_object_get(report->variation, "rows")};
    size_t keys = json_array_size(folding.keys), times = 0;
    for (size_t key = 0; key < keys && keys <= KEYS_MAX; key++) {
        folding.of_key[key] = times_of(&folding, key);
        times += folding.of_key[key].is_folded;
    }
    /* If the seed chooses times too, those of the rows do not say when a fault struck. */
    if (times == 0 || times == keys || !has_runs(&folding) || wg_run_with_moments(report) != NULL) {
        return *report;
    }
    folding.runs = sim_must_zeros(report->run_count * sizeof *folding.runs);
    json_t *plan = sim_must(json_deep_copy(report->variation)), *rows = fold_rows(&folding);
    json_int_t moments = (json_int_t)(json_array_size(folding.rows) / json_array_size(rows));
    json_int_t seeds = (uint32_t)wg_count_field(plan, "seeds");
    json_object_update_new(plan, json_pack("{s:o, s:o, s:I, s:I}", "keys",
                                           without_times(&folding, folding.keys), "rows", rows,
                                           "moments", moments, "seeds", moments * seeds));
    struct wg_report folded = *report;
    folded.runs = folding.runs;
    folded.run_count = folding.run_count;
    folded.variation = plan;
    return folded;
}

void wg_folded_done(struct wg_report *folded, const struct wg_report *original) {
    if (folded->variation == original->variation) {
        return;
    }
    struct wg_run_result *runs = (struct wg_run_result *)(uintptr_t)folded->runs;
    for (uint32_t i = 0; i < folded->run_count; i++) {
        free(runs[i].scenario);
        wg_moments_free(&runs[i]);
    }
    free(runs);
    json_decref((json_t *)(uintptr_t)folded->variation);
}
