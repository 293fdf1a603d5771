/* Finds the secrets of a scenario while it is loaded (docs/reference/secrets.md). */
#ifndef SIM_SCENARIO_LOAD_SECRETS_H
#define SIM_SCENARIO_LOAD_SECRETS_H

#include "sim/scenario/loader.h"

/* After sim_load_origin and before the keys are read: resolves each ${secret.NAME} in the document,
 * and collects its literal secrets and the variables that it refers to. */
void sim_load_secrets(struct sim_loader *loader);
/* After the keys are read: adds the secrets of `exportersFrom` and of the inherited environment. */
void sim_load_outside_secrets(struct sim_scenario *scenario);
/* The secrets that an error message could quote from `source`, which need not be valid YAML. */
struct sim_secrets *sim_secrets_of_source(const char *source, size_t len);

#endif
