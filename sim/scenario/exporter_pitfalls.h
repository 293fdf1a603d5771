/* Warns of settings with which a deployment keeps more data than its files seem to say. */
#ifndef SIM_SCENARIO_EXPORTER_PITFALLS_H
#define SIM_SCENARIO_EXPORTER_PITFALLS_H

#include "sim/zeebe/deployment/deployment.h"

/* `class_name` may be NULL. */
bool sim_is_debug_exporter(const char *class_name);
/* The name of the variable that makes a broker add such an exporter, or NULL. */
const char *sim_debug_variable(struct sim_deployment *deployment);
/* `bound` has the exporters as configured, by ID. */
void sim_note_debug_exporter(struct sim_deployment *deployment, json_t *bound);
/* For the Camunda exporter of 8.8. `args` are its own, without those of the secondary storage;
 * they may be NULL. */
void sim_note_partial_retention(struct sim_deployment *deployment, json_t *args);

#endif
