/* Warns of settings with which a deployment keeps more data than its files seem to say. */
#ifndef SIM_SCENARIO_EXPORTER_PITFALLS_H
#define SIM_SCENARIO_EXPORTER_PITFALLS_H

#include "sim/zeebe/deployment/deployment.h"

/* `bound` has the exporters as configured, by ID. */
void sim_note_debug_exporter(struct sim_deployment *deployment, json_t *bound);
/* For the Camunda exporter of 8.8. `args` are its own, without those of the secondary storage;
 * they may be NULL. */
void sim_note_partial_retention(struct sim_deployment *deployment, json_t *args);

#endif
