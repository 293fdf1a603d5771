/* The parts of which overview_runs.c builds a summary. Unless noted otherwise, `part` holds the
 * runs of one scenario. */
#ifndef WG_REPORTS_OVERVIEW_PARTS_H
#define WG_REPORTS_OVERVIEW_PARTS_H

#include "reports/findings/failure_groups.h"
#include "reports/verdict/limits.h"
#include "reports/overview/overview_runs.h"

/* --- overview_values.c: figures over the seeds */

/* Over the runs that were not skipped. */
struct wg_range {
    uint64_t least, most;
    uint32_t runs, nonzero_runs, unknown_runs;
    const struct wg_run_result *worst; /* the first with `most` */
};

void wg_range_add(struct wg_range *range, const struct wg_run_result *run, struct wg_figure value);
/* Of one exporter or (NULL) of all together. */
struct wg_range wg_records_range(const struct wg_report *part, enum wg_figure_kind kind,
                                 const char *exporter);
/* Of a figure of figure_table.h that is not per exporter. */
struct wg_range wg_named_range(const struct wg_report *part, const char *figure);
/* "768 MiB", "15 s", "1,144" */
struct wg_phrase wg_short_amount(enum wg_unit unit, struct wg_figure amount);
/* "988 to 1,144", "0 to at least 20", "1,144" or "unknown" */
struct wg_phrase wg_range_phrase(struct wg_range range);
/* Whether the seeds differ, and the headline has that range already. */
bool wg_answer_has_range(const struct wg_overview *overview, struct wg_range range);
/* " per run" if there are several runs. */
const char *wg_per_run(struct wg_range range);
/* "failover and restart": the causes of repeated deliveries in these runs; may be empty. */
struct wg_phrase wg_duplicate_causes(const struct wg_run_result *runs, uint32_t count,
                                     const char *exporter);
/* A skipped run says little about its scenario. The first run if all were skipped. */
const struct wg_run_result *wg_first_completed(const struct wg_report *part);
/* Whether each seed has its own scenario, so that lines, faults and disks cannot be compared. */
bool wg_scenarios_vary(const struct wg_report *part);
bool wg_has_several_exporters(const struct wg_run_result *run);
/* "broker 1 killed for 30 s", for all faults that start together with recovery `first`. Sets
 * *ret_next to the first recovery after them. */
struct wg_phrase wg_simultaneous_faults(const struct wg_availability *all, uint32_t first,
                                        bool names_brokers, uint32_t *ret_next);

/* --- overview_limits.c */

/* Whether the row of a limit describes the violation. */
bool wg_is_broken_limit(const struct wg_run_result *run,
                        const struct wg_result_violation *violation);
/* "discarded time was 5.7 min, above its limit of 3 min", for the first that was not met. */
struct wg_phrase wg_broken_limit_phrase(const struct wg_report *part);
/* Each is followed by the command for its worst seed. */
void wg_add_broken_limits(struct wg_overview *overview, const struct wg_report *part);
void wg_add_held_limits(struct wg_overview *overview, const struct wg_report *part);
bool wg_has_limit_on(const struct wg_report *part, const char *figure);

/* --- overview_failures.c */

/* The sentence about a failure, for its worst seed. */
struct wg_phrase wg_group_finding(const struct wg_failure_group *group);
/* The story of the worst seed, advice, and the command. */
void wg_add_story(struct wg_overview *overview, const struct wg_report *part,
                  const struct wg_failure_group *group);
/* Whether the failure is flaky, and its shrunk scenario. */
void wg_add_extra_runs(struct wg_overview *overview, const struct wg_report *part,
                       const struct wg_failure_group *group);
/* To be freed; NULL if the run has none. */
char *wg_repeat_command(const struct wg_report *part, const struct wg_run_result *run);
/* If the last command of the summary is the same, it moves to the end instead. */
void wg_add_repeat(struct wg_overview *overview, const struct wg_report *part,
                   const struct wg_run_result *run);

/* --- overview_figures.c */

void wg_add_rejected_load(struct wg_overview *overview, const struct wg_report *part);
void wg_add_figures(struct wg_overview *overview, const struct wg_report *part);

/* --- overview_shown.c: each is empty if there is nothing to say */

/* "backlog 69,664, time until stored 11.6 min" */
struct wg_phrase wg_shown_figures_phrase(const struct wg_report *part);
/* "archive was up to 69,664 records and 12 min behind" */
struct wg_phrase wg_lateness_phrase(const struct wg_report *part);

/* --- overview_places.c */

/* " in partition 5", " for audit" or both, if nothing else in any run has a share of the count. */
struct wg_phrase wg_only_place(const struct wg_report *part, enum wg_figure_kind kind);
/* Whether a count of records in the headline is a sum over exporters. */
bool wg_counts_several_exporters(const struct wg_report *part);
/* Where broken limits and the headline's figures were worst, unless the headline says so. */
void wg_add_places(struct wg_overview *overview, const struct wg_report *part);

/* --- overview_instances.c: each is empty if there is nothing to say */

/* "3 instances were created twice" */
struct wg_phrase wg_created_twice_phrase(const struct wg_report *part);
/* "2 banned after an error; 1 cancelled by Waggle in an endless loop" */
struct wg_phrase wg_instance_fates_phrase(const struct wg_report *part);

/* --- overview_removals.c */

/* For the headline: discarded records and premature expiry. Empty if there was neither. */
struct wg_phrase wg_removals_answer(const struct wg_report *part);
void wg_add_removals(struct wg_overview *overview, const struct wg_report *part);
/* The exporter's sink in the run that kept a document shortest; NULL after the last exporter. */
const struct wg_growth *wg_worst_expiry(const struct wg_report *part, uint32_t exporter);

/* --- overview_times.c */

/* Long steps, the leaders after steps, restarted brokers, and the visibility of incidents. */
void wg_add_times(struct wg_overview *overview, const struct wg_report *part);

/* --- overview_caveats.c */

/* Why runs that lost records have passed, and violations that were expected or tolerated. */
void wg_add_accepted(struct wg_overview *overview, const struct wg_report *part);
/* The same as a list of names; `report` holds any number of scenarios. */
void wg_add_accepting_scenarios(struct wg_overview *overview, const struct wg_report *report);

/* --- overview_cluster.c ----------------------------------------------------------------------- */

void wg_add_clusters(struct wg_overview *overview, const struct wg_report *report);
/* How many runs compacted a log. */
uint32_t wg_compacting_runs(const struct wg_report *report);

#endif
