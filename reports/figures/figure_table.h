/* Every figure of a run by name: the table behind `expect: figure`, `waggle list --figures`, the
 * manual's list and the distributions of sweeps. */
#ifndef WG_REPORTS_FIGURE_TABLE_H
#define WG_REPORTS_FIGURE_TABLE_H

#include "reports/phrase.h"
#include "reports/result.h"

enum wg_unit { WG_UNIT_COUNT, WG_UNIT_NS, WG_UNIT_BYTES, WG_UNIT_PER_MILLION };

/* Why a figure has no value. */
enum wg_absence : uint8_t { WG_NEVER_ENDED, WG_NOTHING_TO_MEASURE, WG_NOT_MEASURED, WG_ABSENCES };

#define WG_UNCOUNTED "Waggle cannot count the sink's records"

struct wg_measurement {
    struct wg_figure value;
    enum wg_absence absence; /* if the value is unknown */
    const char *cause;       /* likewise; it follows "because" */
};

/* Reads a family of figures from a result. */
struct wg_figure_source {
    /* `exporter` is an ID if `is_per_exporter`. */
    struct wg_figure (*read)(const struct wg_run_result *run, const char *exporter, uint32_t which);
    bool is_per_exporter;
    const char *unknown_if[WG_ABSENCES]; /* apart from a run that ended early; NULL = never */
    /* Chooses among several of these, for an unknown value. */
    enum wg_absence (*explain)(const struct wg_run_result *run, const char *exporter);
};

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): members are grouped by meaning */
struct wg_named_figure {
    const char *name;
    enum wg_unit unit;
    const struct wg_figure_source *source;
    uint32_t which;
    const char *label; /* follows "the" */
};

extern const struct wg_named_figure wg_named_figures[];
extern const uint32_t wg_named_figure_count;

/* NULL if there is none of that name. */
const struct wg_named_figure *wg_figure_named(const char *name);
/* The name of a count of records: "deliveredAgain". */
const char *wg_record_figure_name(enum wg_figure_kind kind);
struct wg_figure wg_figure_read(const struct wg_named_figure *figure,
                                const struct wg_run_result *run, const char *exporter);
/* The same for a limit. In a stored result, only the percentiles have all that explains them. */
struct wg_measurement wg_figure_measure(const struct wg_named_figure *figure,
                                        const struct wg_run_result *run, const char *exporter);
/* All cases in which it is unknown, to follow "if"; or empty. */
struct wg_phrase wg_figure_unknown_if(const struct wg_named_figure *figure);
/* One of the run's `counters`; unknown if it has none of that name. */
struct wg_figure wg_run_counter(const struct wg_run_result *run, const char *name);
/* Whether it is unknown because it grows without a limit, or is a percentile that falls among
 * those that never finished. */
bool wg_figure_is_unbounded(const struct wg_named_figure *figure, const struct wg_run_result *run,
                            const char *exporter);

/* In results: "ns". For people: "duration". */
const char *wg_unit_key(enum wg_unit unit);
const char *wg_unit_name(enum wg_unit unit);
/* "4.1 min", "at least 3 s" or "unknown" */
struct wg_phrase wg_amount_phrase(enum wg_unit unit, struct wg_figure amount);

#endif
