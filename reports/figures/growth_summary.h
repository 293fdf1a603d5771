/* The growth of each exporter's sink over the runs of one scenario. Every figure is the largest of
 * any run. */
#ifndef WG_REPORTS_GROWTH_SUMMARY_H
#define WG_REPORTS_GROWTH_SUMMARY_H

#include "reports/figures/usage.h"

/* All-zero is empty. It borrows the exporters' names; the owner frees `sinks`. */
struct wg_growth_summary {
    struct wg_growth *sinks;
    uint32_t count, runs;
};

/* `usage` may be NULL. */
void wg_growth_summary_add(struct wg_growth_summary *summary, const struct wg_usage *usage);
/* WG_SINK_BYTES_NOTE, and which run the figures are from; empty if none was measured. */
struct wg_phrase wg_growth_note(const struct wg_growth_summary *summary);
/* The first sink whose task cannot keep up, or NULL. */
const struct wg_growth *wg_growth_first_behind(const struct wg_growth_summary *summary);
/* "the archiver of webapps cannot keep up: ..." */
struct wg_phrase wg_task_pace_line(const struct wg_growth *growth);

#endif
