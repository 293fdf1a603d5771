/* The commonest causes of the incidents that were open at the end of runs. */
#ifndef WG_REPORTS_INCIDENT_CAUSES_H
#define WG_REPORTS_INCIDENT_CAUSES_H

#include "reports/phrase.h"
#include "reports/result.h"

/* A counter's name continues with the cause: "ERROR_TYPE.elementId". */
#define WG_INCIDENT_COUNTER "bpmn.openIncidents."

/* NULL for other counters. */
const char *wg_incident_cause_of(const struct wg_result_counter *counter);
/* A line for the summary; it is empty if no incident was open. */
struct wg_phrase wg_incident_causes_phrase(const struct wg_run_result *runs, uint32_t count);

#endif
