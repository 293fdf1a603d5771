/* Writes the scenario of `waggle init --from`. */
#ifndef SIM_SCENARIO_DEPLOYMENT_SCENARIO_H
#define SIM_SCENARIO_DEPLOYMENT_SCENARIO_H

#include "sim/zeebe/deployment/deployment.h"

#include <stdio.h>

#define SIM_DEFAULT_RATE "10/s"
#define SIM_DEFAULT_VARIABLES "1KiB"

/* What a deployment's files do not say. */
struct sim_scenario_wishes {
    const char *name;             /* a valid name */
    const char *rate, *variables, *lifetime; /* valid quantities, or NULL */
    const char *processes; /* the entries of that list in YAML; NULL = `one-task` */
    const char *process;   /* the ID of the one that the load starts */
};

/* The text of a scenario, to be freed; it begins with the notes as comments. NULL: the deployment's
 * `why`. `ret_summary` gets one line about the cluster and its exporters, to be freed. */
char *sim_deployment_scenario(struct sim_deployment *deployment,
                              const struct sim_scenario_wishes *wishes, char **ret_summary);
/* The form of a deployment file, such as "Helm values"; NULL for a scenario or any other text. */
const char *sim_deployment_form_of(const char *text, size_t len);
/* Whether something that could change a figure was not read. */
bool sim_deployment_is_partial(const struct sim_deployment *deployment);
/* The notes under their headings, in lines that begin with `prefix`. */
void sim_deployment_print_notes(const struct sim_deployment *deployment, const char *prefix,
                                FILE *out);
/* Whether it cannot be read as a deployment's YAML, so that its form is unknown. */
bool sim_is_malformed_yaml(const char *text, size_t len);

#endif
