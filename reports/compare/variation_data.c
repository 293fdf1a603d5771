/* The answer of --vary for programs. The CSV is the JSON, flattened to one line per figure. */
#include "reports/compare/variation.h"

#include "reports/compare/variation_moments.h"
#include "reports/compare/worst_moment.h"
#include "reports/fields.h"
#include "reports/text.h"
#include "sim/base/safe_output.h"
#include "sim/base/text.h"

#include <stdlib.h>

static const char *const row_fields[] = {"result", "runs", "failed_runs", NULL};
static const char *const figure_fields[] = {
    "figure",       "exporter",  "unit",      "median",             "min", "max",
    "unknown_runs", "limit_min", "limit_max", "runs_outside_limit", NULL};

static json_t *results_of(const struct wg_variation *variation, uint32_t row) {
    static const char *const names[] = {"passed", "failed", "incomplete"};
    json_t *figures = json_array();
    for (uint32_t i = 0; i < variation->series.count; i++) {
        const struct wg_series *series = &variation->series.all[i];
        json_t *figure = wg_series_json(series);
        json_object_update_new(figure, wg_sample_json(&series->samples[row]));
        json_array_append_new(figures, figure);
    }
    return json_pack("{s:s, s:i, s:i, s:o, s:o}", "result",
                     names[wg_variation_result(variation, row)], "runs",
                     (int)wg_group_completed(&variation->groups[row]), "failed_runs",
                     (int)wg_group_failed(&variation->groups[row]), "figures", figures, "notices",
                     wg_notices_json(&variation->notices[row]));
}

json_t *wg_variation_json(const struct wg_report *report) {
    struct wg_variation variation = wg_variation_of(report);
    for (uint32_t row = 0; row < variation.row_count; row++) {
        json_object_update_new(json_array_get(variation.rows, row), results_of(&variation, row));
        wg_set_worst_moments(json_array_get(variation.rows, row), &variation.groups[row]);
    }
    json_t *object = json_incref(variation.plan);
    if (wg_variation_caveat(&variation)[0] != '\0') {
        json_object_set_new(object, "caveat", json_string(wg_variation_caveat(&variation)));
    }
    wg_variation_done(&variation);
    return object;
}

/* A spreadsheet evaluates a cell that begins with one of = + - @, even in quotes. In some locales,
 * it also begins a cell after a semicolon. */
static void put_text(const char *text, FILE *out) {
    char *safe = wg_safe_copy(text);
    fputc('"', out);
    for (const char *at = safe; *at != '\0'; at++) {
        if ((at == safe || at[-1] == ';') && strspn(at + strspn(at, " \""), "=+-@") > 0) {
            fputc('\'', out);
        }
        fputs(*at == '"' ? "\"" : "", out);
        fputc(*at, out);
    }
    fputc('"', out);
    free(safe);
}

/* Their names if `object` is NULL. */
static void put_fields(const json_t *object, const char *const *fields, FILE *out) {
    for (; *fields != NULL; fields++) {
        const json_t *value = json_object_get(object, *fields);
        fprintf(out, ",%s", object == NULL ? *fields : "");
        if (json_is_integer(value)) {
            fprintf(out, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
        } else if (json_is_string(value)) {
            put_text(json_string_value(value), out);
        }
    }
}

/* One cell, which every line of the row repeats. To be freed. */
static char *notices_cell(const json_t *results) {
    const json_t *list = json_object_get(results, "notices");
    struct text text = {0};
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *notice = json_array_get(list, i);
        text_format(&text, "%s%s: %s", i > 0 ? " | " : "", wg_text_field(notice, "kind"),
                    wg_text_field(notice, "text"));
    }
    return text_terminate(&text);
}

/* The headings if `results` is NULL. */
static void put_line(const struct wg_variation *variation, uint32_t row, const json_t *results,
                     const json_t *figure, FILE *out) {
    const char *scenario = wg_text_field(json_array_get(variation->rows, row), "scenario");
    put_text(results == NULL ? "scenario" : scenario, out);
    for (uint32_t key = 0; key < variation->key_count; key++) {
        fputc(',', out);
        put_text(results == NULL ? wg_variation_key(variation, key)
                                 : wg_variation_value(variation, row, key),
                 out);
    }
    put_fields(results, row_fields, out);
    put_fields(figure, figure_fields, out);
    char *notices = notices_cell(results);
    fputs(results == NULL ? ",notices" : ",", out);
    if (notices[0] != '\0') {
        put_text(notices, out);
    }
    free(notices);
    fputc('\r', sim_output_raw(out)); /* CSV's own line end */
    fputc('\n', out);
}

void wg_variation_csv(const struct wg_report *report, FILE *out) {
    struct wg_variation variation = wg_variation_of(report);
    put_line(&variation, 0, NULL, NULL, out);
    for (uint32_t row = 0; row < variation.row_count; row++) {
        json_t *results = results_of(&variation, row), *figure;
        size_t i;
        json_array_foreach(json_object_get(results, "figures"), i, figure) {
            put_line(&variation, row, results, figure, out);
        }
        json_decref(results);
    }
    wg_variation_done(&variation);
}
