/* The JSON writers: one object, its timing apart, one line per run. */
#include "reports/compare/variation.h"
#include "reports/compare/worst_moment.h"
#include "reports/figures/place.h"
#include "reports/verdict/not_checked.h"
#include "reports/report.h"
#include "reports/report_table.h"
#include "reports/result_file.h"
#include "reports/result_json.h"
#include "reports/verdict/run_notices.h"
#include "reports/figures/summary.h"
#include "reports/why/why.h"
#include "sim/base/memory.h"

#include <jansson.h>
#include <stdlib.h>

#define TIMING_SCHEMA "waggle.timing/1"

static json_t *timing(const struct wg_report *report) {
    json_t *runs = sim_must(json_array());
    for (uint32_t i = 0; i < report->run_count; i++) {
        const struct wg_run_result *run = &report->runs[i];
        json_t *object =
            sim_must(json_pack("{s:o, s:I, s:I}", "scenario", wg_json_text(run->scenario), "seed",
                               (json_int_t)run->seed, "wall_ns", (json_int_t)run->wall_ns));
        json_array_append_new(runs, object);
    }
    return sim_must(json_pack("{s:o, s:I, s:i, s:o}", "started", wg_json_text(report->started),
                              "wall_ns", (json_int_t)report->wall_ns, "jobs", (int)report->jobs,
                              "runs", runs));
}

static json_t *reached(const struct wg_reached *all) {
    json_t *object = sim_must(json_object());
    for (uint32_t kind = 0; kind < WG_REACHED_KINDS; kind++) {
        json_t *rows = sim_must(json_object());
        for (uint32_t i = 0; i < all->counts[kind]; i++) {
            const struct wg_reached_row *row = &all->rows[kind][i];
            json_object_set_new(rows, row->name,
                                sim_must(json_pack("{s:I, s:I}", "count", (json_int_t)row->count,
                                                   "runs", (json_int_t)row->runs)));
        }
        json_object_set_new(object, wg_reached_kind_name(kind), rows);
    }
    return object;
}

/* Only a whole scenario can be incomplete: another run may have the evidence that one lacks. */
static void add_notices(json_t *object, const struct wg_report *part, bool is_whole) {
    struct wg_notices notices = wg_notices_of_scenario(part);
    if (notices.count > 0) {
        json_object_set_new(object, "notices", wg_notices_json(&notices));
    }
    struct wg_report_totals totals = wg_report_count(part);
    if (is_whole && totals.passed > 0 && totals.failed + totals.errors == 0 &&
        wg_notices_first_gap(&notices) != NULL) {
        json_object_set_new(object, "incomplete", json_true());
    }
    wg_notices_done(&notices);
}

static json_t *run_json(const struct wg_run_result *run) {
    json_t *object = wg_run_result_to_json(run);
    add_notices(object, &(struct wg_report){.runs = run, .run_count = 1}, false);
    return object;
}

static json_t *summaries(const struct wg_report *report) {
    json_t *list = sim_must(json_array());
    for (uint32_t i = 0; i < report->run_count; i += wg_table_part(report, i)) {
        struct wg_summary summary = wg_summary_of(&report->runs[i], wg_table_part(report, i));
        json_t *object = sim_must(wg_summary_json(&summary));
        json_t *not_checked =
            sim_must(wg_not_checked_json(&report->runs[i], wg_table_part(report, i)));
        if (json_array_size(not_checked) > 0) {
            json_object_set(object, "not_checked", not_checked);
        }
        json_decref(not_checked);
        if (wg_any_excused(&report->runs[i], wg_table_part(report, i))) {
            json_object_set_new(object, "excused",
                                wg_excused_json(&report->runs[i], wg_table_part(report, i)));
        }
        struct wg_report part = wg_report_part(report, i);
        add_notices(object, &part, true);
        wg_set_worst_moments(object, &part);
        json_object_set_new(object, "worst_places",
                            wg_worst_places_json(part.runs, part.run_count));
        json_array_append_new(list, object);
        wg_summary_done(&summary);
    }
    return list;
}

static void dump(json_t *object, FILE *out) {
    if (json_dumpf(object, out, JSON_INDENT(2)) == 0) {
        fputc('\n', out);
    }
    json_decref(object);
}

static void add_causes(json_t *object, const struct wg_report *report) {
    json_t *answers = wg_why_of_report(report), *runs = json_object_get(object, "runs");
    for (uint32_t i = 0; i < report->run_count; i++) {
        wg_why_set_leading_causes(&report->runs[i], json_array_get(runs, i));
    }
    if (json_array_size(answers) > 0) {
        json_object_set(object, "why", answers);
    }
    json_decref(answers);
}

void wg_report_json(const struct wg_report *report, bool with_timing, FILE *out) {
    json_t *object = sim_must(json_pack("{s:s, s:o, s:o}", "schema", WG_RESULT_SCHEMA, "version",
                                    wg_json_text(report->version), "runs", sim_must(json_array())));
    json_t *runs = json_object_get(object, "runs");
    for (uint32_t i = 0; i < report->run_count; i++) {
        json_array_append_new(runs, run_json(&report->runs[i]));
    }
    json_object_set_new(object, "summary", summaries(report));
    if (report->variation != NULL) {
        json_object_set_new(object, "variation", wg_variation_json(report));
    }
    if (report->reached != NULL) {
        json_object_set_new(object, "reached", reached(report->reached));
    }
    json_t *unmet = wg_unmet_to_json(report->unmet);
    if (unmet != NULL) {
        json_object_set_new(object, WG_UNMET_KEY, unmet);
    }
    if (with_timing) {
        add_causes(object, report);
        json_object_set_new(object, "timing", timing(report));
    }
    dump(object, out);
}

void wg_report_timing(const struct wg_report *report, FILE *out) {
    json_t *object = timing(report);
    json_object_set_new(object, "schema", json_string(TIMING_SCHEMA));
    dump(object, out);
}

void wg_report_ndjson(const struct wg_report *report, FILE *out) {
    for (uint32_t i = 0; i < report->run_count; i++) {
        json_t *object = run_json(&report->runs[i]);
        if (json_dumpf(object, out, JSON_COMPACT) == 0) {
            fputc('\n', out);
        }
        json_decref(object);
    }
}
