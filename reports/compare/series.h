/* Every figure of several groups of runs, with its distribution over the seeds of each group. A
 * group is a value of --vary, or one side of a comparison. */
#ifndef WG_REPORTS_COMPARE_SERIES_H
#define WG_REPORTS_COMPARE_SERIES_H

#include "reports/verdict/limits.h"
#include "reports/report.h"

/* The probability that a report calls any difference a change although only the seeds differ. */
#define WG_FALSE_CHANGE_RATE 0.01
#define WG_FEWEST_MOMENTS 10u /* that leave no wide gap */

struct wg_sample {
    uint64_t *values; /* the known ones, ascending */
    struct wg_seed_value {
        uint64_t seed, value;
    } *by_seed;
    uint32_t count, unknown;
    uint32_t unbounded;        /* of the unknown ones */
    uint64_t at_least;         /* their least lower bound, if that meets a limit; or 0 */
    uint64_t min, median, max; /* 0 without values */
    double mean;
    uint64_t limit_min, limit_max; /* of all its limits together; 0 and WG_NO_MAXIMUM if none */
    uint32_t broken;               /* runs that did not meet them */
    bool has_moments;              /* the seeds choose the times of faults or steps */
};

struct wg_series {
    const struct wg_named_figure *figure; /* NULL if only a limit measures it */
    const char *name, *exporter;          /* borrowed; the exporter may be NULL */
    const char *former_exporter;          /* its ID in the first group, if that differs */
    struct wg_phrase limit_name, label;   /* the label names the exporter if there are several */
    enum wg_unit unit;
    int worse; /* 1 if higher values are worse, -1 if lower ones are, otherwise 0 */
    bool has_limit;
    struct wg_sample *samples; /* one per group */
};

/* One exporter's IDs in the first group and in the others. All-zero: none was renamed. */
struct wg_renaming {
    const char *from, *to;
};

struct wg_series_set {
    struct wg_series *all; /* without figures that have neither a value nor a limit */
    uint32_t count, group_count;
    struct wg_renaming renaming;
};

/* From one sample to another. */
struct wg_shift {
    double base, amount; /* of the medians; of the means if the medians are equal */
    bool is_of_means;
    double size;       /* the amount as a share of the larger value, from 0 to 1 */
    double p, least_p; /* the second is the lowest that so many seeds can give */
    uint32_t pairs, rises, falls; /* of the seeds that both have */
    bool is_consistent; /* every seed that both have moved in the same direction */
};

/* The runs of that scenario, which must be adjacent; may be none. */
struct wg_report wg_group_named(const struct wg_report *report, const char *scenario);
uint32_t wg_group_completed(const struct wg_report *group);
uint32_t wg_group_failed(const struct wg_report *group);
/* True for NULL. */
bool wg_group_has_exporter(const struct wg_report *group, const char *id);

struct wg_series_set wg_series_of(const struct wg_report *groups, uint32_t group_count);
struct wg_series_set wg_series_with(const struct wg_report *groups, uint32_t group_count,
                                    struct wg_renaming renaming);
/* Of one group: only the figures that are needed, and those that have a limit. */
struct wg_series_set wg_series_of_some(const struct wg_report *group,
                                       bool (*is_needed)(const char *figure));
void wg_series_done(struct wg_series_set *set);
/* Call it before reading their arrays, which may be in a file (sim/base/offload.h). */
void wg_samples_read(const struct wg_sample *one, const struct wg_sample *other);
struct wg_shift wg_shift_of(const struct wg_sample *from, const struct wg_sample *to);
/* Orders changes, with values below 500: lost data first, then by size. Among changes of a similar
 * size, the figure that costs an operator most comes first. */
double wg_shift_importance(const struct wg_series *series, const struct wg_shift *shift);

/* The ID that its exporter has in this run. */
const char *wg_series_exporter_in(const struct wg_series *series, const struct wg_run_result *run);
bool wg_is_limit_of(const struct wg_limit *limit, const struct wg_series *series);
struct wg_phrase wg_series_amount(const struct wg_series *series, uint64_t value);
/* "1,652", "unknown" or "unbounded" */
struct wg_phrase wg_median_phrase(const struct wg_series *series, const struct wg_sample *sample);
/* "1,197 to 2,549; 2 unknown"; empty if all seeds agree. */
struct wg_phrase wg_spread_phrase(const struct wg_series *series, const struct wg_sample *sample);
/* "max 500" or "limit varies"; empty without a limit. */
struct wg_phrase wg_bounds_phrase(const struct wg_series *series, uint32_t groups);
/* New objects: what the figure is, and its distribution in one group. */
struct json_t *wg_series_json(const struct wg_series *series);
struct json_t *wg_sample_json(const struct wg_sample *sample);

#endif
