/* The time from the commit of an incident until the incident task of a `camunda` exporter has
 * handled it. From then on, web applications show it, unless it has been resolved. */
#ifndef SIM_STORY_INCIDENT_MARKS_H
#define SIM_STORY_INCIDENT_MARKS_H

#include "reports/result.h"
#include "sim/base/facts.h"

struct sim_cluster;
struct sim_incident_marks;

struct sim_incident_marks *sim_incident_marks_new(const struct sim_cluster *c);
void sim_incident_marks_free(struct sim_incident_marks *marks);
void sim_incident_marks_fact(struct sim_incident_marks *marks, const struct sim_fact *fact);
/* Whether a task has yet to handle an incident. False from some minutes after the first call. */
bool sim_incident_marks_are_awaited(struct sim_incident_marks *marks);
/* The result must have its latencies. */
void sim_incident_marks_fill(const struct sim_incident_marks *marks, struct wg_run_result *result);

#endif
