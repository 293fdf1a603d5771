/* Sums, words and JSON of the counts of records (see figures.h). */
#include "reports/figures/figures.h"

#include "reports/fields.h"
#include "reports/text.h"

static const struct {
    const char *key, *label, *meaning;
} names[WG_FIGURE_KINDS] = {
    [WG_FIGURE_DELIVERED_AGAIN] = {"delivered_again", "delivered again",
                                   "The broker handed these records to the exporter more than "
                                   "once, as it does after a failover or\na restart. That is "
                                   "normal, and the exporter cannot prevent it."},
    [WG_FIGURE_STORED_TWICE] = {"stored_twice", "stored twice",
                                "The sink holds more than one copy of these records at the end, so "
                                "its readers see duplicates.\nAn idempotent exporter stores none "
                                "twice."},
    [WG_FIGURE_SKIPPED] = {"skipped", "skipped",
                           "The exporter or `cluster.skipRecords` deliberately left these records "
                           "out of the sink."},
    [WG_FIGURE_LOST] = {"lost", "lost",
                        "The sink lacks these records at the end, although the exporter's position "
                        "has passed them."},
    [WG_FIGURE_MISSED] = {"missed", "missed while disabled",
                          "The sink lacks these records because the exporter was disabled when "
                          "they were written."}};

const char *wg_figure_meaning(enum wg_figure_kind kind) {
    return names[kind].meaning;
}

const char *wg_figure_label(enum wg_figure_kind kind) {
    return names[kind].label;
}

struct wg_figures wg_figures_zero(void) {
    struct wg_figures zero = {0};
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        zero.of[kind].known = true;
    }
    return zero;
}

void wg_figures_add(struct wg_figures *sum, const struct wg_figures *part) {
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        sum->of[kind].value += part->of[kind].value;
        sum->of[kind].known = sum->of[kind].known && part->of[kind].known;
    }
    sum->extra_copies += part->extra_copies;
    sum->skipped_by_design += part->skipped_by_design;
}

bool wg_run_has_counts(const struct wg_run_result *run) {
    return run->hash != 0;
}

struct wg_figures wg_export_figures(const struct wg_run_result *run, uint32_t i) {
    if (run->export_figures != NULL) {
        return run->export_figures[i];
    }
    return (struct wg_figures){
        .of = {[WG_FIGURE_DELIVERED_AGAIN] = {run->exports[i].duplicates, true},
               [WG_FIGURE_LOST] = {run->exports[i].lost.count, false}}};
}

struct wg_figures wg_run_figures(const struct wg_run_result *run, const char *exporter) {
    if (!wg_run_has_counts(run)) {
        return (struct wg_figures){0};
    }
    struct wg_figures sum = wg_figures_zero();
    for (uint32_t i = 0; i < run->export_count; i++) {
        if (exporter == NULL || strcmp(exporter, run->exports[i].exporter) == 0) {
            struct wg_figures part = wg_export_figures(run, i);
            wg_figures_add(&sum, &part);
        }
    }
    if (exporter == NULL) {
        uint64_t added = 0;
        for (uint32_t i = 0; i < run->export_count; i++) {
            added += run->exports[i].added.duplicates;
        }
        sum.of[WG_FIGURE_DELIVERED_AGAIN].value = run->duplicates - added;
    }
    return sum;
}

struct wg_phrase wg_figure_phrase(struct wg_figure figure) {
    if (figure.known) {
        return wg_count(figure.value);
    }
    return figure.value == 0 ? wg_phrase("unknown")
                             : wg_phrase("at least %s", wg_count(figure.value).text);
}

void wg_figures_to_json(const struct wg_figures *figures, json_t *object) {
    json_t *all = json_object(), *at_least = json_object();
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        struct wg_figure figure = figures->of[kind];
        json_t *value = json_integer((json_int_t)figure.value);
        json_object_set(all, names[kind].key, figure.known ? value : json_null());
        if (!figure.known && figure.value > 0) {
            json_object_set(at_least, names[kind].key, value);
        }
        json_decref(value);
    }
    json_object_set_new(all, "extra_copies",
                        figures->of[WG_FIGURE_STORED_TWICE].known
                            ? json_integer((json_int_t)figures->extra_copies)
                            : json_null());
    if (figures->skipped_by_design > 0) {
        json_object_set_new(all, "skipped_by_design",
                            json_integer((json_int_t)figures->skipped_by_design));
    }
    if (json_object_size(at_least) > 0) {
        json_object_set(all, "at_least", at_least);
    }
    json_decref(at_least);
    json_object_set_new(object, "figures", all);
}

static uint64_t count_field(const json_t *object, const char *key) {
    int64_t value = wg_int_field(object, key);
    return value > 0 ? (uint64_t)value : 0;
}

struct wg_figures wg_figures_from_json(const json_t *object) {
    const json_t *all = json_object_get(object, "figures");
    struct wg_figures figures = {0};
    for (uint32_t kind = 0; kind < WG_FIGURE_KINDS; kind++) {
        bool known = json_is_integer(json_object_get(all, names[kind].key));
        const json_t *from = known ? all : json_object_get(all, "at_least");
        figures.of[kind] = (struct wg_figure){count_field(from, names[kind].key), known};
    }
    figures.extra_copies = count_field(all, "extra_copies");
    figures.skipped_by_design = count_field(all, "skipped_by_design");
    return figures;
}

uint64_t wg_run_deliveries(const struct wg_run_result *run) {
    uint64_t added = 0;
    for (uint32_t i = 0; i < run->export_count; i++) {
        added += run->exports[i].added.delivered;
    }
    return run->exported - added;
}

uint64_t wg_export_ratio(const struct wg_result_export *row) {
    return wg_per_million(row->duplicates - row->added.duplicates,
                          row->delivered - row->added.delivered);
}

void wg_duplicate_ratios_add(struct wg_duplicate_ratios *sum, const struct wg_run_result *run,
                             uint32_t i) {
    const struct wg_result_export *row = &run->exports[i];
    bool listed = row->sink == WG_SINK_TOLD;
    uint64_t again = row->duplicates - row->added.duplicates;
    uint64_t deliveries = row->delivered - row->added.delivered;
    uint64_t copies = listed ? row->stored_again - row->added.stored_again : again;
    sum->again += again;
    sum->deliveries += deliveries;
    sum->copies += copies;
    sum->records += (listed ? row->stored - row->added.stored : deliveries) - copies;
    sum->per_record_unknown |=
        listed && !wg_export_figures(run, i).of[WG_FIGURE_STORED_TWICE].known;
}
