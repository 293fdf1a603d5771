/* The JSON writers: one object, its timing apart, one line per run. */
#include "reports/compare/variation.h"
#include "reports/compare/worst_moment.h"
#include "reports/figures/place.h"
#include "reports/result_parts.h"
#include "reports/verdict/not_checked.h"
#include "reports/report.h"
#include "reports/report_table.h"
#include "reports/result_file.h"
#include "reports/result_json.h"
#include "reports/verdict/run_notices.h"
#include "reports/figures/summary.h"
#include "reports/why/why.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define TIMING_SCHEMA "waggle.timing/1"

/* Writes an object or array entry by entry, in the layout of JSON_INDENT(2), so that only one run
 * at a time needs a tree. */
struct container {
    FILE *out;
    int indent; /* of its entries */
    bool has_entries;
};

/* `key` needs no escapes, and is NULL in an array. */
static void begin_entry(struct container *container, const char *key) {
    fprintf(container->out, "%s\n%*s", container->has_entries ? "," : "", container->indent, "");
    if (key != NULL) {
        fprintf(container->out, "\"%s\": ", key);
    }
    container->has_entries = true;
}

/* Takes the reference. NULL is left out. */
static void put_entry(struct container *container, const char *key, json_t *value) {
    if (value == NULL) {
        return;
    }
    char *text = sim_must(json_dumps(value, JSON_INDENT(2) | JSON_ENCODE_ANY));
    struct text indented = {0};
    const char *line = text;
    for (const char *end; (end = strchr(line, '\n')) != NULL; line = end + 1) {
        text_put(&indented, text_between(line, end + 1));
        text_put(&indented, (text_view){"        ", (size_t)container->indent});
    }
    text_add(&indented, line);
    begin_entry(container, key);
    fwrite(indented.ptr, 1, indented.len, container->out);
    text_free(&indented);
    free(text);
    json_decref(value);
}

static struct container open_entry(struct container *parent, const char *key, char bracket) {
    begin_entry(parent, key);
    fputc(bracket, parent->out);
    return (struct container){.out = parent->out, .indent = parent->indent + 2};
}

static void close_container(const struct container *container, char bracket) {
    if (container->has_entries) {
        fprintf(container->out, "\n%*s", container->indent - 2, "");
    }
    fputc(bracket, container->out);
}

static struct container open_document(FILE *out) {
    fputc('{', out);
    return (struct container){.out = out, .indent = 2};
}

static void close_document(const struct container *document) {
    close_container(document, '}');
    fputc('\n', document->out);
}

static void put_timing(struct container *object, const struct wg_report *report) {
    put_entry(object, "started", wg_json_text(report->started));
    put_entry(object, "wall_ns", sim_must(json_integer(report->wall_ns)));
    put_entry(object, "jobs", sim_must(json_integer(report->jobs)));
    struct container runs = open_entry(object, "runs", '[');
    for (uint32_t i = 0; i < report->run_count; i++) {
        const struct wg_run_result *run = &report->runs[i];
        put_entry(&runs, NULL,
                  sim_must(json_pack("{s:o, s:I, s:I}", "scenario", wg_json_text(run->scenario),
                                     "seed", (json_int_t)run->seed, "wall_ns",
                                     (json_int_t)run->wall_ns)));
    }
    close_container(&runs, ']');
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

static void put_summaries(struct container *document, const struct wg_report *report) {
    struct container list = open_entry(document, "summary", '[');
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
        put_entry(&list, NULL, object);
        wg_summary_done(&summary);
    }
    close_container(&list, ']');
}

static void put_runs(struct container *document, const struct wg_report *report, bool with_causes) {
    struct container list = open_entry(document, "runs", '[');
    WG_FOR_RUNS(run, report->runs, report->run_count) {
        json_t *object = run_json(run);
        if (with_causes) {
            wg_why_set_leading_causes(run, object);
        }
        put_entry(&list, NULL, object);
    }
    close_container(&list, ']');
}

void wg_report_json(const struct wg_report *report, bool with_timing, FILE *out) {
    struct container document = open_document(out);
    put_entry(&document, "schema", wg_json_text(WG_RESULT_SCHEMA));
    put_entry(&document, "version", wg_json_text(report->version));
    put_runs(&document, report, with_timing);
    put_summaries(&document, report);
    if (report->variation != NULL) {
        put_entry(&document, "variation", wg_variation_json(report));
    }
    if (report->reached != NULL) {
        put_entry(&document, "reached", reached(report->reached));
    }
    put_entry(&document, WG_UNMET_KEY, wg_unmet_to_json(report->unmet));
    if (with_timing) {
        json_t *answers = wg_why_of_report(report);
        put_entry(&document, "why", json_array_size(answers) > 0 ? json_incref(answers) : NULL);
        json_decref(answers);
        struct container timing = open_entry(&document, "timing", '{');
        put_timing(&timing, report);
        close_container(&timing, '}');
    }
    close_document(&document);
}

void wg_report_timing(const struct wg_report *report, FILE *out) {
    struct container document = open_document(out);
    put_timing(&document, report);
    put_entry(&document, "schema", wg_json_text(TIMING_SCHEMA));
    close_document(&document);
}

void wg_report_ndjson(const struct wg_report *report, FILE *out) {
    WG_FOR_RUNS(run, report->runs, report->run_count) {
        json_t *object = run_json(run);
        char *line = sim_must(json_dumps(object, JSON_COMPACT));
        fputs(line, out);
        fputc('\n', out);
        free(line);
        json_decref(object);
    }
}
