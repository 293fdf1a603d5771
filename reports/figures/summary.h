/* Who and why, summed over the runs of one scenario: duplicates, losses, the largest log, the time
 * to the sink, refused restores. JSON has the sums; summaries and pages share the phrases. */
#ifndef WG_REPORTS_SUMMARY_H
#define WG_REPORTS_SUMMARY_H

#include "reports/figures/availability_summary.h"
#include "reports/figures/figures.h"
#include "reports/figures/growth_summary.h"
#include "reports/figures/latency.h"
#include "reports/phrase.h"
#include "reports/text.h"
#include "reports/figures/usage_summary.h"

struct json_t;

struct wg_exporter_sum {
    const char *id;
    uint64_t accepted, lost_acknowledged;
    struct wg_figures figures;
    struct wg_duplicate_ratios ratios;
    uint64_t causes[WG_CAUSE_COUNT];
    struct wg_latency latency;
    bool unseen;
};

/* Instances of general BPMN processes, from the counters `bpmn.*`. */
struct wg_instance_sum {
    const char *version; /* of Zeebe at the start of the last run; NULL = no run had any */
    uint64_t completed, terminated, open, open_incidents;
    struct wg_phrase incident_causes; /* empty if there are none, or the models were drawn */
};

/* Borrows from the runs. */
struct wg_summary {
    const char *scenario;
    uint32_t runs;           /* that were not skipped */
    uint32_t uncounted_runs; /* of these: crashed, so that they have no counts */
    /* The first run, if there are several and each has drawn its cluster. Usage and refusals are
     * then left out. */
    const struct wg_run_result *drawn;
    bool exporters_vary;
    struct wg_exporter_sum *exporters;
    uint32_t exporter_count;
    struct wg_figures figures;
    uint64_t least[WG_FIGURE_KINDS], most[WG_FIGURE_KINDS]; /* of each figure in one run */
    uint64_t causes[WG_CAUSE_COUNT];
    const struct wg_result_retention *largest; /* log; NULL = none is known */
    uint64_t largest_seed;
    const struct wg_result_answer *refusal; /* of a restore: the first, or NULL */
    uint32_t refused_runs;
    struct wg_usage_summary usage;
    struct wg_availability_summary availability;
    struct wg_growth_summary growth;
    struct wg_instance_sum instances;
};

struct wg_summary wg_summary_of(const struct wg_run_result *runs, uint32_t count);
void wg_summary_done(struct wg_summary *summary);

/* Whether the run has drawn its exporters, so that their IDs mean nothing in other runs. */
bool wg_has_drawn_exporters(const struct wg_run_result *run);
/* "each seed drew its own cluster, load, operator actions and faults" */
struct wg_phrase wg_drawn_phrase(const struct wg_run_result *run);
/* "slow 26,432, prompt unknown" */
struct wg_phrase wg_summary_by_exporter(const struct wg_summary *summary, enum wg_figure_kind kind);
/* "lost: mine 239 of 2,393 records", "delivered again: mine 20; all due to failover" */
struct wg_phrase wg_summary_figure_line(const struct wg_summary *summary, enum wg_figure_kind kind);
/* "all due to failover", "20 due to failover and 3 due to restart" */
struct wg_phrase wg_causes_phrase(const uint64_t causes[WG_CAUSE_COUNT]);
/* "power loss" */
struct wg_phrase wg_cause_phrase(uint32_t cause);
/* Whether something kept a notable part of the log beyond the last snapshot. */
bool wg_peak_is_held(const struct wg_result_peak *peak);
/* The order in which the largest log is chosen. Any log is larger than NULL. */
bool wg_log_is_larger(const struct wg_result_retention *a, const struct wg_result_retention *b);
/* "up to 7.2 MiB held by slow", "kept until the next snapshot" */
struct wg_phrase wg_holder_phrase(const struct wg_result_peak *peak);
/* "largest log: 14.0 MiB (12.0 MiB used) on broker 1, ..." */
struct wg_phrase wg_largest_log_line(const struct wg_result_retention *log);
/* "restore rejected at 1:00: no backup is complete"; there must be a refusal. */
struct wg_phrase wg_refusal_phrase(const struct wg_summary *summary);

/* A new reference. */
struct json_t *wg_summary_json(const struct wg_summary *summary);

#endif
