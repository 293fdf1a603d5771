/* Where a figure was worst: its seed, partition, broker and exporter. Headlines, rows, charts, JSON
 * and experiments all take the place from here. */
#ifndef WG_REPORTS_PLACE_H
#define WG_REPORTS_PLACE_H

#include "reports/figures/figure_table.h"

struct json_t;

/* A part of the cluster. Members that do not apply to a figure are 0, -1 and NULL. */
struct wg_place {
    uint32_t partition;
    int32_t broker;
    const char *exporter; /* borrowed from the run */
};

struct wg_worst_place {
    const struct wg_run_result *run; /* with the highest value of the figure; NULL = no run */
    struct wg_place place;           /* that has the largest share in that run */
    struct wg_figure value;          /* at that place */
    /* Whether another partition, broker or exporter has as much, or has any share. */
    bool partitions_tie, brokers_tie, exporters_tie;
    bool has_other_partitions, has_other_exporters;
};

/* Whether it has parts by partition, broker or exporter. */
bool wg_figure_has_places(const struct wg_named_figure *figure);
/* Of one exporter or (NULL) of all. An exporter that only waited for another one yields to it. A
 * figure that is 0, or that has no parts, has an empty place. */
struct wg_worst_place wg_worst_place_of(const struct wg_named_figure *figure,
                                        const struct wg_run_result *runs, uint32_t count,
                                        const char *exporter);
/* The figure within that place: counts of records are added up, and others are the highest. */
struct wg_figure wg_figure_at(const struct wg_named_figure *figure, const struct wg_run_result *run,
                              struct wg_place place);

/* "partition 1", "partition 1 on broker 0" or "broker 0". Empty if others have as much. */
struct wg_phrase wg_place_phrase(const struct wg_worst_place *worst);

/* Whether the exporter's backlog was due to another exporter, which did not wait itself. */
bool wg_only_waited(const struct wg_run_result *run, const char *exporter);
uint32_t wg_partition_count(const struct wg_run_result *run);
/* Fills in up to `most` different partitions that a reader should see, the most important first:
 * that of the failure, the worst of each figure, and then the other damaged ones, beginning with
 * the targets of faults. Returns their number, which can be 0. */
uint32_t wg_notable_partitions(const struct wg_run_result *run, uint32_t *partitions,
                               uint32_t most);
/* The exporter of the failure, or else of the most important figure; or NULL. */
const char *wg_notable_exporter(const struct wg_run_result *run);

/* A new object with the worst place of each figure that has parts and is above 0. */
struct json_t *wg_worst_places_json(const struct wg_run_result *runs, uint32_t count);

#endif
