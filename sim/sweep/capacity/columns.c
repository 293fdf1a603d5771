/* See columns.h. */
#include "sim/sweep/capacity/columns.h"

#include "reports/figures/shown_figures.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"

#include <jansson.h>
#include <string.h>

/* Where a run has the same figure, the name is that of the run's. */
static const struct {
    const char *name, *label;
} figures[] = {{"steadyDiskUse", "steady disk use"},
               {"longestOutage", "longest outage"},
               {"catchUp", "catch-up"},
               {"diskSizeNeeded", "disk size needed"},
               {"deliveredAgain", "duplicates"},
               {"sinkSteadySize", "sink size"},
               {"searchEngine", "search engine"},
               {"backupStore", "backup store"},
               {"discardedTime", "restore discards"}};

/* Of the exporter that gets most. */
static struct wg_phrase most_duplicates(const struct capacity_answer *answer) {
    double highest = 0;
    for (uint32_t e = 0; e < answer->scenario->exporter_count; e++) {
        double own = capacity_duplicates_of(answer->scenario, &answer->rates, e).most;
        if (own < 0) {
            return wg_phrase("unknown");
        }
        highest = most(highest, own);
    }
    return wg_phrase("up to %s", capacity_count(highest).text);
}

static void set_cell(json_t *columns, const char *label, uint32_t row, const char *value) {
    json_t *cells = json_object_get(columns, label);
    if (cells == NULL) {
        json_object_set_new(columns, label, cells = sim_must(json_array()));
    }
    while (json_array_size(cells) <= row) { /* a second figure with that label is left out */
        json_array_append_new(cells, json_string(json_array_size(cells) == row ? value : "none"));
    }
}

static bool are_equal(json_t *cells, uint32_t rows) {
    bool is_equal = json_array_size(cells) == rows;
    for (size_t i = 1; is_equal && i < rows; i++) {
        is_equal = json_equal(json_array_get(cells, 0), json_array_get(cells, i));
    }
    return is_equal;
}

static bool has_row_with_several_sinks(const struct capacity_table *table) {
    bool has_several = false;
    for (uint32_t row = 0; row < table->count; row++) {
        has_several |= table->answers[row].scenario->exporter_count > 1;
    }
    return has_several;
}

static void set_sink_cells(json_t *columns, const struct capacity_table *table, uint32_t row) {
    const struct capacity_answer *answer = &table->answers[row];
    bool is_alone = !has_row_with_several_sinks(table);
    for (uint32_t e = 0; answer->rates.known && e < answer->scenario->exporter_count; e++) {
        const struct wg_growth *sink = &answer->rates.exporters[e].sink;
        enum wg_steady steady = wg_growth_steady(sink);
        double bytes = sink->state != WG_GROWTH_MEASURED || steady == WG_STEADY_UNKNOWN
                           ? CAPACITY_UNKNOWN
                       : steady == WG_STEADY_BOUNDED ? (double)wg_growth_steady_bytes(sink)
                                                     : CAPACITY_NEVER;
        set_cell(columns, is_alone ? "sink size" : wg_phrase("size of %s", sink->exporter).text,
                 row, capacity_size(bytes).text);
    }
}

const char *capacity_find_figure(const char *name) {
    struct text names = {0};
    for (size_t i = 0; i < sizeof figures / sizeof *figures; i++) {
        if (strcmp(figures[i].name, name) == 0) {
            text_free(&names);
            return figures[i].label;
        }
        text_format(&names, "%s%s", i > 0 ? ", " : "", figures[i].name);
    }
    fprintf(stderr, "waggle: --show: an estimate has no figure `%s`, but these: %s\n", name,
            text_terminate(&names));
    text_free(&names);
    return NULL;
}

/* A new object with the columns of --show. Each sink has its own. */
static json_t *shown_columns(json_t *columns, json_t *sinks) {
    json_t *shown = sim_must(json_object());
    const char *label;
    for (uint32_t i = 0; (label = wg_shown_figure(i)) != NULL; i++) {
        if (strcmp(label, "sink size") == 0) {
            json_object_update(shown, sinks);
        } else {
            json_t *cells = json_object_get(columns, label);
            json_object_set_new(shown, label, cells != NULL ? json_incref(cells) : json_array());
        }
    }
    return shown;
}

json_t *capacity_columns_of(const struct capacity_table *table, bool only_shown) {
    json_t *columns = sim_must(json_object()), *sinks = sim_must(json_object()), *cells;
    const char *label;
    for (uint32_t row = 0; row < table->count; row++) {
        const struct capacity_answer *answer = &table->answers[row];
        struct capacity_figure own[CAPACITY_FIGURES];
        for (uint32_t i = 0, count = capacity_figures_of(answer, own); i < count; i++) {
            set_cell(columns, own[i].label, row, own[i].value.text);
        }
        if (answer->scenario->exporter_count > 0) {
            set_cell(columns, "duplicates", row, most_duplicates(answer).text);
        }
        set_sink_cells(sinks, table, row);
    }
    json_object_foreach(sinks, label, cells) {
        if (!are_equal(cells, table->count) &&
            !json_equal(cells, json_object_get(columns, "search engine"))) {
            json_object_set(columns, label, cells);
        }
    }
    json_t *ordered = shown_columns(columns, sinks);
    if (!only_shown) {
        json_object_update_missing(ordered, columns);
    }
    json_decref(sinks);
    json_decref(columns);
    return ordered;
}
