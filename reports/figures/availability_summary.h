/* Availability over the runs of one scenario, in words and as JSON. */
#ifndef WG_REPORTS_AVAILABILITY_SUMMARY_H
#define WG_REPORTS_AVAILABILITY_SUMMARY_H

#include "reports/figures/availability.h"
#include "reports/figures/figure_table.h"

/* From here on, an outage is mentioned even where there is little space. */
#define WG_NOTABLE_OUTAGE_NS UINT64_C(30000000000)

/* A figure over the seeds. A quantile is that of the nearest rank; if any seed's value is unknown,
 * all three are lower bounds. */
struct wg_distribution {
    const struct wg_named_figure *figure;
    const char *title;
    bool applies; /* some run had what it takes to measure it, such as a fault and an exporter */
    struct wg_figure median, p99, worst;
    uint64_t worst_seed, unknown_seed;
    uint32_t unknown_runs;
};

enum wg_availability_figure {
    WG_WITHOUT_LEADER,
    WG_FAILED_REQUESTS,
    WG_PROCESSING_RECOVERY,
    WG_EXPORTING_RECOVERY,
    WG_AVAILABILITY_FIGURES
};

/* Borrows from the runs. */
struct wg_availability_summary {
    struct wg_distribution of[WG_AVAILABILITY_FIGURES];
    const struct wg_run_result *only; /* if one run was made */
    bool is_eventful; /* there was a fault, a failed request or a partition without a leader */
};

struct wg_availability_summary wg_availability_summary_of(const struct wg_run_result *runs,
                                                          uint32_t count);
/* "4.1 min" */
struct wg_phrase wg_worst_phrase(const struct wg_distribution *distribution);
/* What follows that value: "of 5,120 (1,236 timed out, 3 rejected)", or the seed and quantiles. */
struct wg_phrase wg_availability_detail(const struct wg_availability_summary *summary,
                                        enum wg_availability_figure kind);
/* "broker.kill on broker 1" */
struct wg_phrase wg_recovery_fault_phrase(const struct wg_recovery *recovery);
/* "12 s", "unaffected" or "unknown" */
struct wg_phrase wg_recovery_phrase(const struct wg_recovery *recovery, enum wg_activity activity);
/* A new reference, or NULL if no run has these figures. */
struct json_t *wg_availability_summary_json(const struct wg_availability_summary *summary);

#endif
