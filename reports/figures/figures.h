/* The counts of records that every report and `expect` use, per exporter:
 *
 *   delivered again  successful export calls for a record that the exporter had accepted before
 *   stored twice     records of which the sink holds more than one copy at the end of the run
 *   skipped          records that the exporter (`skip`) or `skipRecords` left out of the sink
 *   lost             records that are not skipped, and that the sink lacks at the end although the
 *                    exporter's position has passed them; and alerts that never came
 *   missed           records that the sink lacks at the end because the exporter was disabled
 *
 * A figure that was not observed is unknown. A sum with an unknown part is unknown too, and its
 * value is then a lower bound. */
#ifndef WG_REPORTS_FIGURES_H
#define WG_REPORTS_FIGURES_H

#include "reports/phrase.h"
#include "reports/result.h"

struct json_t;

/* "stored twice" */
const char *wg_figure_label(enum wg_figure_kind kind);
/* One or two sentences for `waggle explain`. */
const char *wg_figure_meaning(enum wg_figure_kind kind);

/* Reports leave out the missed records unless there are some. */
static inline bool wg_figure_is_shown(const struct wg_figures *figures, enum wg_figure_kind kind) {
    return kind != WG_FIGURE_MISSED || figures->of[kind].value > 0;
}

/* All known and 0: the start of a sum. */
struct wg_figures wg_figures_zero(void);
void wg_figures_add(struct wg_figures *sum, const struct wg_figures *part);
/* Whether the run produced counts at all; one that crashed or was skipped has none. */
bool wg_run_has_counts(const struct wg_run_result *run);
/* Of export `i`. Results of earlier versions have no figures: then only what their other fields
 * prove is known. */
struct wg_figures wg_export_figures(const struct wg_run_result *run, uint32_t i);
/* Summed over all partitions, of one exporter or (NULL) of all. */
struct wg_figures wg_run_figures(const struct wg_run_result *run, const char *exporter);

/* "2,393", "at least 239" or "unknown" */
struct wg_phrase wg_figure_phrase(struct wg_figure figure);

/* Sets `figures` in the object: null where unknown, with lower bounds above 0 in `at_least`. */
void wg_figures_to_json(const struct wg_figures *figures, struct json_t *object);
/* The reverse; the object must have `figures`. */
struct wg_figures wg_figures_from_json(const struct json_t *object);

/* Until the end of the scenario: deliveries to all exporters, and one row's share of repeated
 * deliveries in millionths. */
uint64_t wg_run_deliveries(const struct wg_run_result *run);
uint64_t wg_export_ratio(const struct wg_result_export *row);

/* Duplicates in relation to something else, for one or more rows of one exporter. */
struct wg_duplicate_ratios {
    uint64_t again, deliveries; /* per delivery: the `ratio` of results */
    uint64_t copies, records;   /* per record: `expect: duplicates.ratio` */
    bool per_record_unknown;
};
/* Adds export `i`. With `sink.contents`, the ratio per record counts rows and not deliveries. */
void wg_duplicate_ratios_add(struct wg_duplicate_ratios *sum, const struct wg_run_result *run,
                             uint32_t i);

#endif
