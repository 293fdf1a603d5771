/* Exporters whose sink nobody has seen, so that readers know what a green run says. */
#ifndef WG_REPORTS_SINKS_H
#define WG_REPORTS_SINKS_H

#include "reports/overview/overview.h"
#include "reports/report.h"

/* What is said of each, behind its name. */
#define WG_SINK_NOT_SEEN                                                                           \
    "sink not seen, so successful export calls count as stored (with `sink: { contents }`, "       \
    "Waggle checks the external storage)"

/* Adds a section with a line per scenario and exporter, in the order of the runs. */
void wg_add_unseen_sink_details(struct wg_overview *overview, const struct wg_report *report);
/* Whether every sink whose lost records cannot be counted, such as a table of entities, had the
 * same state as without faults. */
bool wg_states_stand_for_records(const struct wg_report *part);

#endif
