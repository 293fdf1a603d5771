/* Writes the scenario of `waggle init --from`. */
#ifndef SIM_SCENARIO_DEPLOYMENT_SCENARIO_H
#define SIM_SCENARIO_DEPLOYMENT_SCENARIO_H

#include "sim/zeebe/deployment/deployment.h"

#include <stdio.h>

/* What a deployment's files do not say. */
struct sim_scenario_wishes {
    const char *name;             /* a valid name */
    const char *rate, *variables; /* valid quantities, or NULL */
};

/* The text of a scenario, to be freed; it begins with the notes as comments. NULL: the deployment's
 * `why`. `ret_summary` gets one line about the cluster and its exporters, to be freed. */
char *sim_deployment_scenario(struct sim_deployment *deployment,
                              const struct sim_scenario_wishes *wishes, char **ret_summary);
/* Whether something that could change a figure was not read. */
bool sim_deployment_is_partial(const struct sim_deployment *deployment);
/* The notes under their headings, in lines that begin with `prefix`. */
void sim_deployment_print_notes(const struct sim_deployment *deployment, const char *prefix,
                                FILE *out);

#endif
