/* Derives the notices of runs from their results. */
#ifndef WG_REPORTS_RUN_NOTICES_H
#define WG_REPORTS_RUN_NOTICES_H

#include "reports/verdict/notices.h"
#include "reports/report.h"

/* Of the runs of one scenario, or of a single run. */
struct wg_notices wg_notices_of_scenario(const struct wg_report *part);
/* Of any runs. Their scenarios are the places, if there are several. */
struct wg_notices wg_notices_of_report(const struct wg_report *report);
/* Its unmet requirements, with their reasons. */
struct wg_unmet_list wg_unmet_of_report(const struct wg_report *report);

/* Who wrote the scenario of a test case. Waggle's own scenarios provoke outages, full disks and
 * failed steps on purpose, and the case itself decides whether its faults were enough. */
enum wg_author { WG_BY_USER, WG_BY_WAGGLE };
/* For a run that tests an exporter. The caller decides what its verdict means. */
struct wg_notices wg_notices_of_trial(const struct wg_run_result *run, enum wg_author author);
/* With some seeds, a step may fail, a check may be skipped, and a fault may miss its target or the
 * load. That is a gap only if it happens in all `runs` of a scenario. */
void wg_notices_weigh_idle_faults(struct wg_notices *notices, uint32_t runs);

#endif
