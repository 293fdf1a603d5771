/* See table.h. */
#include "sim/sweep/capacity/table.h"

#include "reports/compare/variation.h"
#include "reports/fields.h"
#include "reports/html/compare_page.h"
#include "reports/html/html.h"
#include "reports/html/overview.h"
#include "reports/verdict/doubts.h"
#include "sim/base/memory.h"
#include "sim/sweep/setup_sentence.h"
#include "sim/sweep/capacity/columns.h"

#define VALUES_NAMED 6u

/* Enough of a variation for its keys and labels. */
static struct wg_variation variation_of(const struct capacity_table *table) {
    json_t *keys = json_object_get(table->plan, "keys");
    return (struct wg_variation){.keys = keys,
                                 .rows = json_object_get(table->plan, "rows"),
                                 .key_count = (uint32_t)json_array_size(keys),
                                 .row_count = table->count};
}

static bool has_exporters(const struct capacity_table *table) {
    return table->answers->scenario->exporter_count > 0;
}

static void add_headings(struct wg_grid *grid, const struct capacity_table *table,
                         json_t *columns) {
    struct wg_variation variation = variation_of(table);
    const char *label;
    json_t *cells;
    for (uint32_t key = 0; key < variation.key_count; key++) {
        wg_grid_add(grid, wg_variation_short_key(&variation, key), "", WG_TONE_PLAIN);
    }
    wg_grid_add(grid, "disks", "", WG_TONE_PLAIN);
    json_object_foreach(columns, label, cells) {
        wg_grid_add(grid, label, "", WG_TONE_PLAIN);
    }
    grid->key_columns = variation.key_count;
    grid->columns = grid->cell_count;
}

static void add_row(struct wg_grid *grid, const struct capacity_table *table, json_t *columns,
                    uint32_t row) {
    struct wg_variation variation = variation_of(table);
    struct capacity_verdict verdict = capacity_verdict_of(&table->answers[row]);
    const char *label;
    json_t *cells;
    for (uint32_t key = 0; key < variation.key_count; key++) {
        wg_grid_add(grid, wg_variation_value(&variation, row, key), "", WG_TONE_PLAIN);
    }
    wg_grid_add(grid,
                !verdict.is_bad               ? "ok"
                : verdict.doubt != DOUBT_NONE ? "unknown"
                                              : "too small",
                "", verdict.is_bad ? WG_TONE_BAD : WG_TONE_GOOD);
    json_object_foreach(columns, label, cells) {
        const char *value = json_string_value(json_array_get(cells, row));
        wg_grid_add(grid, value != NULL ? value : "none", "", WG_TONE_PLAIN);
    }
}

static bool have_same_outage(const struct capacity_table *table) {
    bool is_same = true;
    for (uint32_t row = 1; row < table->count; row++) {
        is_same &= table->answers[row].forecast.outage == table->answers->forecast.outage;
    }
    return is_same;
}

static struct wg_phrase answer_of(const struct capacity_table *table) {
    struct wg_variation variation = variation_of(table);
    double outage = table->answers->forecast.outage;
    uint32_t good = 0, unknown = 0;
    for (uint32_t row = 0; row < table->count; row++) {
        good += !capacity_verdict_of(&table->answers[row]).is_bad;
        unknown += capacity_verdict_of(&table->answers[row]).doubt != DOUBT_NONE;
    }
    struct wg_phrase text = wg_phrase(
        "the disks are %slarge enough for %s with %u of %s", unknown > 0 ? "known to be " : "",
        !have_same_outage(table) ? "the outage"
        : outage > 0             ? wg_phrase("an outage of %s", capacity_time(outage).text).text
                                 : "normal operation",
        good, wg_counted(table->count, variation.key_count > 1 ? "combination" : "value").text);
    for (uint32_t row = 0, named = 0;
         row < table->count && good < table->count && good <= VALUES_NAMED; row++) {
        if (!capacity_verdict_of(&table->answers[row]).is_bad) {
            wg_phrase_add(&text, "%s%s", named == 0 ? ", namely " : wg_joint(named, good),
                          wg_variation_label(&variation, row).text);
            named++;
        }
    }
    return text;
}

static void add_once(struct wg_overview *notes, const char *label, const char *text) {
    for (uint32_t i = 0; i < notes->row_count; i++) {
        if (strcmp(notes->rows[i].text, text) == 0) {
            return;
        }
    }
    wg_overview_add(notes, WG_ROW_NOT_CHECKED, label, "%s", text);
}

/* Only what withholds a verdict. The estimate of one row has all notes. */
static void add_doubts(struct wg_overview *notes, const struct capacity_answer *answer) {
    struct capacity_verdict verdict = capacity_verdict_of(answer);
    if (verdict.doubt != DOUBT_NONE) {
        add_once(notes, "unknown", verdict.text.text);
    }
    if (answer->rates.problem.text[0] != '\0') {
        add_once(notes, "note", answer->rates.problem.text);
    }
    for (uint32_t i = 0; i < answer->note_count; i++) {
        if (capacity_note_is_decisive(&answer->notes[i])) {
            add_once(notes, "note", answer->notes[i].text.text);
        }
    }
}

static struct wg_phrase setup_of(const struct capacity_table *table) {
    const struct capacity_answer *first = table->answers;
    struct wg_phrase text =
        wg_phrase("Each row is estimated from a short simulation; the first is of %s",
                  sim_cluster_phrase(first->scenario).text);
    if (first->deployment != NULL) {
        wg_phrase_add(&text, ", assuming %s", capacity_assumed_load(first).text);
    } else if (first->rates.known) {
        wg_phrase_add(&text, ", at %s instances/s", capacity_count(first->rates.instances).text);
    }
    wg_phrase_add(&text, ".");
    return text;
}

static struct wg_grid grid_of(const struct capacity_table *table) {
    struct wg_grid grid = {.label = "ESTIMATE", .notes.verdict = WG_OVERVIEW_NOT_TESTED};
    struct wg_overview *notes = &grid.notes;
    wg_overview_set_subject(notes, "%s", wg_text_field(table->plan, "scenario"));
    wg_overview_set_answer(notes, "%s", answer_of(table).text);
    json_t *columns = capacity_columns_of(table, false);
    add_headings(&grid, table, columns);
    wg_overview_add(notes, WG_ROW_FIGURE, "figures",
                    "extrapolated with `costs: production`; sizes are per "
                    "broker%s",
                    has_exporters(table) ? ", and duplicates per failure of a broker" : "");
    for (uint32_t row = 0; row < table->count; row++) {
        add_row(&grid, table, columns, row);
        add_doubts(notes, &table->answers[row]);
    }
    json_decref(columns);
    return grid;
}

static void add_advice(struct wg_grid *grid, const char *missing) {
    wg_overview_add(&grid->notes, WG_ROW_ADVICE, "details",
                    "for the %s and exact run of one row, use `--set` in place of `--vary`",
                    missing);
}

static bool has_note(const struct capacity_answer *answer, const struct capacity_note *note) {
    for (uint32_t i = 0; i < answer->note_count; i++) {
        if (strcmp(answer->notes[i].sentence.text, note->sentence.text) == 0) {
            return true;
        }
    }
    return false;
}

/* With the rows that have it, unless all do. Nothing if an earlier row has it. */
static void put_note_of_rows(const struct capacity_table *table, uint32_t first,
                             const struct capacity_note *note, FILE *out) {
    struct wg_variation variation = variation_of(table);
    struct wg_phrase labels = {""};
    uint32_t count = 0;
    for (uint32_t row = 0; row < table->count; row++) {
        if (!has_note(&table->answers[row], note)) {
            continue;
        }
        if (row < first) {
            return;
        }
        wg_phrase_add(&labels, "%s%s", count++ > 0 ? "; " : "",
                      wg_variation_label(&variation, row).text);
    }
    wg_html(out, count < table->count ? "<li><b>With %s:</b> " : "<li>", labels.text);
    wg_html(out, "%-s<span class=\"soft\">%-s</span></li>\n", note->sentence.text,
            capacity_effects_phrase(&table->answers[first], note).text);
}

static void put_notes_of_rows(const struct capacity_table *table, FILE *out) {
    fputs("<h2>Assumptions and notes</h2>\n<p>The figures are extrapolated from short runs of a "
          "simulated cluster under a constant load.</p>\n<ol class=\"notes\">\n",
          out);
    for (uint32_t row = 0; row < table->count; row++) {
        for (uint32_t i = 0; i < table->answers[row].note_count && ftell(out) < WG_PAGE_ROOM; i++) {
            put_note_of_rows(table, row, &table->answers[row].notes[i], out);
        }
    }
    fputs("</ol>\n", out);
}

void capacity_print_table(const struct capacity_table *table, FILE *out) {
    struct wg_grid grid = grid_of(table);
    add_advice(&grid, "ranges, assumptions");
    wg_overview_add(&grid.notes, WG_ROW_FIGURE, "simulated", "%s", setup_of(table).text);
    wg_grid_print(&grid, out);
    wg_grid_done(&grid);
}

void capacity_write_table_page(const struct capacity_table *table, const char *version, FILE *out) {
    struct wg_grid grid = grid_of(table);
    wg_html_begin(out, wg_phrase("Capacity estimates for %s", grid.notes.subject).text);
    wg_put_grid(&grid, setup_of(table).text, out);
    add_advice(&grid, "ranges");
    wg_html_overview_rows(&grid.notes, out);
    put_notes_of_rows(table, out);
    wg_html_end(out, wg_phrase("Waggle %s", version).text);
    wg_grid_done(&grid);
}

void capacity_print_table_json(const struct capacity_table *table, FILE *out) {
    struct wg_variation variation = variation_of(table);
    json_t *keys = json_array(), *rows = json_array();
    for (uint32_t key = 0; key < variation.key_count; key++) {
        json_array_append_new(keys, json_string(wg_variation_key(&variation, key)));
    }
    for (uint32_t row = 0; row < table->count; row++) {
        const struct capacity_answer *answer = &table->answers[row];
        struct capacity_verdict verdict = capacity_verdict_of(answer);
        json_array_append_new(
            rows, json_pack("{s:O, s:o, s:o}", "values",
                            json_object_get(json_array_get(variation.rows, row), "values"),
                            "disks_suffice",
                            verdict.doubt != DOUBT_NONE ? json_null()
                                                        : json_boolean(!verdict.is_bad),
                            "estimate", capacity_json(answer)));
    }
    json_t *object = sim_must(
        json_pack("{s:s, s:s, s:o, s:o}", "schema", "waggle.capacity-variation/1", "scenario",
                  wg_text_field(table->plan, "scenario"), "keys", keys, "rows", rows));
    capacity_dump_json(object, out);
}
